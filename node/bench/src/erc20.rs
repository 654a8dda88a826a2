//! The `erc20` workload: deploys an OpenZeppelin token, gives some to every sender and builds the transfers.
//!
//! The transfers are signed Ethereum transactions. The benchmark wraps them as `eth_sendRawTransaction` does, and
//! submits them in bulk like every other workload.

use crate::accounts::{Account, Accounts};
use crate::error::BenchError;
use crate::options::{Kind, Options};
use crate::setup::commit;
use crate::target_network::Network;
use quorate_platform::output::Output;
use quorate_rpc_client::types::contracts::ContractSettingsView;
use quorate_types::codec::DecodeError;
use quorate_types::contracts::{ContractMode, account_address, sign_ethereum_transaction};
use quorate_types::receipt::Event;
use quorate_types::{AccountId, Address, ChainId, Nonce, Transaction, Word};
use std::sync::atomic::AtomicBool;

/// The creation code of `erc20/Token.sol`, which mints the whole supply to its deployer.
const CREATION_CODE: &str = include_str!("erc20/token.hex");
/// The selector of `transfer(address,uint256)`.
const TRANSFER: [u8; 4] = [0xa9, 0x05, 0x9c, 0xbb];
const DEPLOY_GAS: u64 = 1_000_000;
/// The gas limit of an ERC-20 transfer to an account that has no tokens yet.
const FIRST_TRANSFER_GAS: u64 = 60_000;
/// The gas limit of a transfer between holders, which uses about 34,500 gas.
const TRANSFER_GAS: u64 = 40_000;
/// The tokens that each sender gets. No run can use them up.
const SHARE: u128 = 1 << 64;

/// The ERC-20 token contract that the `erc20` workload has deployed.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Token {
    chain: ChainId,
    evm_chain_id: u64,
    /// The token contract's address, or `None` until the contract is created.
    address: Option<Address>,
}

/// Checks that the `erc20` workload can run on this network, and returns the EVM chain id.
pub(crate) fn chain_id(options: &Options, network: &Network) -> Result<u64, BenchError> {
    if options.mix != [Kind::Erc20] || options.payload > 0 {
        return Err(BenchError::Invalid(
            "--mix erc20 cannot be combined with another kind or with --payload".into(),
        ));
    }
    let settings: ContractSettingsView =
        network.first_node().client.call("contract_settings", &serde_json::json!({}))?;
    if settings.mode == ContractMode::Off {
        return Err(BenchError::Invalid(
            "contracts are not enabled on this chain. Run the benchmark on a new devnet".into(),
        ));
    }
    Ok(settings.evm_chain_id)
}

impl Token {
    /// Deploys a new ERC-20 token from the first sending account, and gives some tokens to every other
    /// sending account.
    pub(crate) fn deploy(
        network: &Network,
        evm_chain_id: u64,
        accounts: &mut Accounts,
        output: Output,
        stop: &AtomicBool,
    ) -> Result<Self, BenchError> {
        let invalid =
            |error: DecodeError| BenchError::Invalid(format!("cannot deploy the token: {}", error.0));
        let mut token = Self { chain: network.chain, evm_chain_id, address: None };
        let Some((first, others)) = accounts.0.split_first() else {
            return Ok(token);
        };
        output.progress(&format!("deploying an ERC-20 token for {} accounts", accounts.0.len()));
        let code = hex::decode(CREATION_CODE).map_err(|error| invalid(DecodeError(error.to_string())))?;
        let creation = token.sign(first, first.nonce, DEPLOY_GAS, &code).map_err(invalid)?;
        commit(network, [Ok(creation.clone())], stop)?;
        let events = network.first_node().client.tx(creation.id())?.committed.receipt.events;
        token.address = events
            .iter()
            .find_map(|event| if let Event::ContractRan { created, .. } = event { *created } else { None });
        let share = |(to, nonce): (&Account, u64)| {
            token.sign(first, Nonce(nonce), FIRST_TRANSFER_GAS, &call_data(to.address, SHARE))
        };
        commit(network, others.iter().zip(first.nonce.0 + 1..).map(share), stop)?;
        accounts.refresh(network, stop)?;
        Ok(token)
    }

    /// Signs a transfer to an account that already holds tokens.
    pub(crate) fn transfer(
        self,
        from: &Account,
        nonce: Nonce,
        to: AccountId,
        amount: u128,
    ) -> Result<Transaction, DecodeError> {
        self.sign(from, nonce, TRANSFER_GAS, &call_data(to, amount))
    }

    fn sign(self, from: &Account, nonce: Nonce, gas: u64, input: &[u8]) -> Result<Transaction, DecodeError> {
        let wallet = from.wallet.as_ref().zip(from.address.wallet_address());
        let (key, sender) = wallet.ok_or_else(|| DecodeError("the sender is not a wallet".into()))?;
        let raw = sign_ethereum_transaction(key, self.evm_chain_id, nonce.0, gas, self.address, 0, input);
        Transaction::wrap_ethereum(self.chain, sender, &raw)
    }
}

fn call_data(to: AccountId, amount: u128) -> Vec<u8> {
    let to = account_address(to);
    [&TRANSFER[..], &Word::from(to).0, &Word::from(amount).0].concat()
}
