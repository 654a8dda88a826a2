//! Deploys, calls and reads contracts with an ABI.

use crate::account::{Account, SendOptions};
use crate::client::Client;
use crate::error::Error;
use crate::receipt::Receipt;
use crate::steps;
use quorate_abi::{Abi, Artifact, Decoded};
use quorate_rpc_types::At;
use quorate_rpc_types::contract_calls::{GasEstimate, contract_address, factory_grant};
use quorate_rpc_types::contracts::{AnyAddress, ContractRead, EthereumAddress};
use quorate_types::codec::Bytes;
use quorate_types::contracts::asset_address;
use quorate_types::{Address, Amount, AssetId, Nonce, Step, TransactionBody, Word};
use serde_json::Value;

/// A contract's address and ABI. The crate [`abi`](crate::abi) describes the JSON forms of arguments and results.
///
/// ```no_run
/// use quorate_sdk::abi::Artifact;
/// use quorate_sdk::types::Word;
/// use quorate_sdk::{Account, Client, Error, ReadContractOptions, SendOptions};
/// use serde_json::json;
///
/// async fn run(client: &Client, me: &Account, artifact: &Artifact) -> Result<(), Error> {
///     let owner = json!(me.address());
///     let (vault, _) = me.deploy(artifact, &[owner], Word::ZERO, SendOptions::default()).await?;
///     let receipt = me.call(&vault, "setLimit", &[json!(500)], SendOptions::default()).await?;
///     vault.logs(&receipt).iter().for_each(|log| println!("{log}"));
///     let limit = client.read_contract(&vault, "limit", &[], ReadContractOptions::default()).await?;
///     assert_eq!(limit.value(), "500");
///     Ok(())
/// }
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct Contract {
    /// The contract's Ethereum address.
    pub address: Address,
    /// The contract's functions, events and errors.
    pub abi: Abi,
}

/// The options of [`Client::read_contract`].
#[derive(Clone, Copy, Debug, Default)]
#[non_exhaustive]
pub struct ReadContractOptions {
    /// The call's `msg.sender`. The default is address 0.
    pub from: Option<Address>,
    /// The block in whose resulting state the call runs. The default is the latest.
    pub height: At,
}

impl Contract {
    /// Describes the contract at an address.
    #[must_use]
    pub const fn new(address: Address, abi: Abi) -> Self {
        Self { address, abi }
    }

    /// Describes the ERC-20 token of a native asset that is linked to an Ethereum address, with the functions of
    /// issuer's controls.
    #[must_use]
    pub fn of_asset(asset: AssetId) -> Self {
        let address = asset_address(asset);
        Self::new(address, Abi::built_in(address).unwrap_or(Abi::asset()).clone())
    }

    /// Returns the transaction step (instruction) that deploys an artifact through the CREATE2 factory, and
    /// the contract that it will create.
    ///
    /// # Errors
    /// Fails if the arguments do not fit the constructor, or if the code is too large.
    pub fn deployment(
        artifact: &Artifact,
        arguments: &[Value],
        salt: Word,
        value: Amount,
    ) -> Result<(Self, Step), Error> {
        let code = artifact.init_code(arguments)?;
        let step = steps::deploy_contract(&code, salt, value, None)?;
        Ok((Self::new(contract_address(&code, salt), artifact.abi.clone()), step))
    }

    /// Returns the transaction step (instruction) that calls the function with a name or signature, and sends
    /// it `value` native units. Use it to combine the call with other steps, or for a multisig account. Its
    /// gas limit is estimated when it is sent. A step does not show whether the payee of an ERC-20 transfer had a checksum, so
    /// pass that payee to [`Client::check_token_payees`].
    ///
    /// # Errors
    /// Fails if the function is unknown, or if the arguments do not fit it.
    pub fn step(&self, function: &str, arguments: &[Value], value: Amount) -> Result<Step, Error> {
        steps::call_contract(self.address, self.abi.encode_call(function, arguments)?.data, value, None)
    }

    /// Decodes the logs that this contract emitted in a transaction. Logs that match no event of the ABI are omitted.
    #[must_use]
    pub fn logs(&self, receipt: &Receipt) -> Vec<Decoded> {
        let own = receipt.logs().filter(|log| log.address == self.address);
        own.filter_map(|log| self.abi.decode_log(&log.topics, &log.data)).collect()
    }

    /// Decodes the error with which a transaction, its simulation or a read has reverted.
    #[must_use]
    pub fn revert(&self, error: &Error) -> Option<Decoded> {
        self.abi.decode_revert(&error.revert_data()?)
    }

    /// Adds a custom error to the message, which already has the text of an `Error(string)`.
    fn explain(&self, error: Error) -> Error {
        match self.revert(&error).filter(|decoded| decoded.name != "Error" && decoded.name != "Panic") {
            Some(decoded) => error.with_note(format_args!("The contract's error is {decoded}")),
            None => error,
        }
    }

    fn missing(&self) -> Error {
        Error::invalid(format_args!(
            "there is no contract or linked asset at {}, so the call would run no code. Check the address",
            self.address.checksummed()
        ))
    }
}

impl Account {
    /// Deploys an artifact through the CREATE2 factory, which is therefore the constructor's `msg.sender`.
    ///
    /// # Errors
    /// Fails like [`Contract::deployment`] and [`Self::send`]. Also fails if a standard log in a simulation shows that
    /// the factory would receive tokens, ownership or a role.
    pub async fn deploy(
        &self,
        artifact: &Artifact,
        arguments: &[Value],
        salt: Word,
        options: SendOptions,
    ) -> Result<(Contract, Receipt), Error> {
        let (contract, step) = Contract::deployment(artifact, arguments, salt, Amount(0))?;
        let chain = self.client.chain_id().await?;
        let body = TransactionBody::new(chain, self.address(), Nonce::ZERO, vec![step.instruction.clone()])?;
        self.client.check_version(&body, Vec::new()).await?;
        if let Some(estimate) = GasEstimate::new(&body) {
            self.client.catch_up().await?;
            let simulated = self.client.ask(&estimate.request().map_err(Error::invalid)?).await?;
            if let Some(what) = factory_grant(&simulated.receipt) {
                return Err(Error::invalid(format_args!(
                    "the transaction was not sent, because it would give {what} to the CREATE2 factory forever. The \
                     factory is the constructor's msg.sender, so let the constructor take the owner as an argument"
                )));
            }
        }
        let receipt = self.send(vec![step], options).await?;
        Ok((contract, receipt))
    }

    /// Calls a function in a transaction of its own. To send value too, pass a [`Contract::step`] to [`Self::send`].
    ///
    /// # Errors
    /// Fails like [`Contract::step`] and [`Self::send`], and if the address has no code. [`Contract::revert`] decodes
    /// the contract's error.
    pub async fn call(
        &self,
        contract: &Contract,
        function: &str,
        arguments: &[Value],
        options: SendOptions,
    ) -> Result<Receipt, Error> {
        let step = contract.step(function, arguments, Amount(0))?;
        if !self.client.has_code(contract.address, At::Latest).await? {
            return Err(contract.missing());
        }
        let written = arguments.iter().map(|argument| (&step.instruction, argument.as_str())).collect();
        self.client.check_token_payees(written).await?;
        self.send(vec![step], options).await.map_err(|error| contract.explain(error))
    }
}

impl Client {
    /// Runs a function on a node without a transaction, and decodes its results.
    ///
    /// The results have no proof, even if the client has a genesis document. [`Self::contract_variable`] is verified.
    ///
    /// # Errors
    /// Fails if the arguments or the results do not fit the ABI, or if the address has no code. If the call fails, the
    /// error has the reason `reverted` or `halted`, and [`Contract::revert`] decodes it.
    pub async fn read_contract(
        &self,
        contract: &Contract,
        function: &str,
        arguments: &[Value],
        options: ReadContractOptions,
    ) -> Result<Decoded, Error> {
        let call = contract.abi.encode_call(function, arguments)?;
        let mut request = ContractRead::new(contract.address, Bytes::new(call.data)?);
        (request.from, request.height) = (options.from, options.height);
        request.min_height = (options.height == At::Latest).then(|| self.seen_height());
        let result = self.ask(&request).await?;
        if !result.success {
            return Err(contract.explain(Error::read_failed(&result)));
        }
        if result.output.is_empty() && !self.has_code(contract.address, options.height).await? {
            return Err(contract.missing());
        }
        Ok(call.function.decode_result(&result.output)?)
    }

    /// Checks whether an address has code. The response is verified if the client has a genesis document.
    ///
    /// # Errors
    /// Fails if no node gives a valid response.
    pub async fn has_code(&self, address: Address, height: At) -> Result<bool, Error> {
        let mut call = EthereumAddress::new(AnyAddress::Ethereum(address));
        call.height = height;
        Ok(self.possibly_stale(call).await?.value.is_some_and(|view| view.code_hash.is_some()))
    }
}
