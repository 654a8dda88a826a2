//! Answers Ethereum's JSON-RPC requests for a native account, so that viem, ethers and web3.py can send through it.
//!
//! A transaction becomes a native `call_contract`, whose id the Ethereum API accepts as a hash. Requests that do not
//! concern the account go to the Ethereum API unchanged.

use crate::ethereum_port::{self, Reply, data, quantity};
use crate::simulation;
use crate::stakes::Stake;
use crate::tasks::{EffectHost, Outcome, argument, set_stake};
use quorate_sdk::api::block::ReceiptView;
use quorate_sdk::api::contract_calls::{
    ESTIMATED_GAS, contract_address, deployment, revert_data, revert_details, revert_reason,
};
use quorate_sdk::api::contracts::ContractSettingsOf;
use quorate_sdk::api::operations::explain_system_failure;
use quorate_sdk::types::codec::Bytes;
use quorate_sdk::types::contracts::{CREATE2_FACTORY, account_address};
use quorate_sdk::types::receipt::ExecutionError;
use quorate_sdk::types::{Address, Amount, Instruction, Word};
use quorate_sdk::{Account, Client, Error, ErrorKind, Host, SendOptions};
use serde::Deserialize;
use serde_json::{Value, json};

/// The error code of a revert, whose `data` libraries decode.
const REVERTED: i64 = 3;
/// The error code of EIP-1193 for a method that the provider does not support.
const UNSUPPORTED: i64 = 4200;
/// The error code of EIP-1474 for a rejected transaction. viem sends a transaction again after some other codes.
const REJECTED: i64 = -32003;

#[derive(Deserialize)]
struct Request {
    #[serde(default)]
    id: Value,
    method: String,
    #[serde(default)]
    params: Value,
}

struct Provider<'a> {
    client: &'a Client,
    account: &'a Account,
    address: Address,
}

/// Takes the text of a JSON-RPC request and returns the response. It fails only if there is no response to give.
pub(crate) async fn run(client: &Client, account: &Account, arguments: &Value) -> Outcome {
    let Request { id, method, params } = serde_json::from_str(&argument::<String>(arguments, "request")?)
        .map_err(|error| Error::invalid(format_args!("invalid JSON-RPC request: {error}")))?;
    let params = if params.is_null() { json!([]) } else { params };
    let provider = Provider { client, account, address: account_address(account.address()) };
    Ok(match provider.answer(&method, &params).await? {
        Ok(result) => json!({ "jsonrpc": "2.0", "id": id, "result": result }),
        Err(error) => json!({ "jsonrpc": "2.0", "id": id, "error": error }),
    })
}

impl Provider<'_> {
    async fn answer(&self, method: &str, params: &Value) -> Result<Reply, Error> {
        let transaction = &params[0];
        match method {
            "eth_accounts" | "eth_requestAccounts" => Ok(Ok(json!([self.address.checksummed()]))),
            "eth_sendTransaction" => self.send(transaction).await.or_else(rejection),
            // The Ethereum API would estimate a plain creation, instead of a call of the CREATE2 factory, and sees no
            // balances until the account is linked to its Ethereum address. A request with state overrides (the third
            // parameter) is still forwarded.
            "eth_estimateGas" if self.is_sender(transaction) && params[2].is_null() => {
                self.estimate(transaction).await.or_else(rejection)
            }
            "eth_getTransactionReceipt" => self.receipt(params).await,
            _ if method == "personal_sign" || method.starts_with("eth_sign") => {
                let message = format!(
                    "{method} is not supported, because a native account cannot make Ethereum signatures. Send a \
                     transaction instead, such as approve in place of permit"
                );
                Ok(Err(json!({ "code": UNSUPPORTED, "message": message })))
            }
            _ => self.forward(method, params).await,
        }
    }

    /// Passes a request to the Ethereum API. A dry run such as `eth_call` could reveal the secret preimage that claims a
    /// hash-locked hold, so such a claim is checked first.
    async fn forward(&self, method: &str, params: &Value) -> Result<Reply, Error> {
        if let Ok(call) = instruction(&params[0], ESTIMATED_GAS)
            && let Err(error) = self.client.check_claims(&[call.into()]).await
        {
            return rejection(error);
        }
        if method.starts_with("eth_sendRawTransaction") {
            // If the caller is interrupted from here on, it must report that the outcome is unknown.
            set_stake(Stake::PRESIGNED);
        }
        ethereum_port::request(method, params).await
    }

    fn is_sender(&self, object: &Value) -> bool {
        data(&object["from"]).is_some_and(|from| from == self.address.0)
    }

    async fn estimate(&self, transaction: &Value) -> Result<Reply, Error> {
        let call = instruction(transaction, ESTIMATED_GAS)?;
        Ok(self.gas_limit(&call).await?.map(|gas| json!(format!("{gas:#x}"))))
    }

    /// Returns the gas limit of a call, or else the JSON-RPC error that says why the call would fail.
    async fn gas_limit(&self, call: &Instruction) -> Result<Result<u64, Value>, Error> {
        let sender = self.account.address();
        let receipt = match simulation::gas_limit(self.client, sender, call).await? {
            Ok(gas) => return Ok(Ok(gas)),
            Err(receipt) => receipt,
        };
        if receipt.error == Some(ExecutionError::Reverted)
            && let Some((cause, data)) = simulation::constructor_failure(self.client, sender, call).await
        {
            let message = format!("the constructor failed: {cause}");
            return Ok(Err(if data.is_empty() {
                json!({ "code": REJECTED, "message": message })
            } else {
                reverted(&data, None)
            }));
        }
        Ok(Err(failure(call, &receipt)))
    }

    async fn send(&self, transaction: &Value) -> Result<Reply, Error> {
        self.check(transaction).await?;
        let given = field(transaction, "gas", |gas| u64::try_from(quantity(gas)?).ok())?;
        let mut call = instruction(transaction, given.unwrap_or(ESTIMATED_GAS))?;
        // `ESTIMATED_GAS` is a placeholder for a limit that a simulation has yet to find.
        if call.gas_limit() == Some(ESTIMATED_GAS) {
            match (self.gas_limit(&call).await?, &mut call) {
                (Err(error), _) => return Ok(Err(error)),
                (Ok(limit), Instruction::CallContract { gas, .. }) => *gas = limit,
                _ => {}
            }
        }
        let id = match self.account.send(vec![call.into()], SendOptions::default()).await {
            Ok(receipt) => receipt.committed.id,
            Err(error) => match (error.kind(), error.receipt(), error.transaction()) {
                // As on Ethereum, the caller learns the outcome from the receipt. An error could lead to a second payment.
                (ErrorKind::Failed, Some(receipt), _) => receipt.committed.id,
                (ErrorKind::OutcomeUnknown, _, Some(sent)) => sent.id(),
                _ => return Err(error),
            },
        };
        Ok(Ok(json!(Word(id.0))))
    }

    /// Rejects the fields that a native transaction cannot honour. Fees and access lists affect only costs, and are ignored.
    async fn check(&self, transaction: &Value) -> Result<(), Error> {
        if !transaction["from"].is_null() && !self.is_sender(transaction) {
            let own = self.address.checksummed();
            return Err(Error::invalid(format_args!(
                "this provider sends only for {own}. Use that as `from`"
            )));
        }
        if !transaction["nonce"].is_null() {
            return Err(Error::invalid("the SDK chooses the nonces of a native account. Remove `nonce`"));
        }
        let Some(wanted) = field(transaction, "chainId", quantity)? else { return Ok(()) };
        let actual = self.client.ask(&ContractSettingsOf::new()).await?.value.evm_chain_id;
        if wanted == u128::from(actual) {
            return Ok(());
        }
        Err(Error::invalid(format_args!(
            "the transaction is for the EVM chain id {wanted}, but the client's chain has {actual}. Check the URLs"
        )))
    }

    /// Returns a receipt, with the `contractAddress` of a contract that the account has deployed through the factory.
    async fn receipt(&self, params: &Value) -> Result<Reply, Error> {
        let mut receipt = match ethereum_port::request("eth_getTransactionReceipt", params).await? {
            Ok(receipt) => receipt,
            failed => return Ok(failed),
        };
        let is_to_factory = data(&receipt["to"]).is_some_and(|to| to == CREATE2_FACTORY.0);
        if is_to_factory && self.is_sender(&receipt) && receipt["status"] == "0x1" {
            let input = match ethereum_port::request("eth_getTransactionByHash", params).await? {
                Ok(transaction) => data(&transaction["input"]).unwrap_or_default(),
                failed => return Ok(failed),
            };
            // A server behind a load balancer may not have the transaction yet, and the caller then asks again.
            let Some((salt, init_code)) = input.split_first_chunk() else { return Ok(Ok(Value::Null)) };
            receipt["contractAddress"] = json!(contract_address(init_code, Word(*salt)));
        }
        Ok(Ok(receipt))
    }
}

/// Reads an optional field of a transaction.
fn field<T>(transaction: &Value, name: &str, read: fn(&Value) -> Option<T>) -> Result<Option<T>, Error> {
    let invalid = || Error::invalid(format_args!("the transaction's `{name}` is malformed or too large"));
    let value = Some(&transaction[name]).filter(|value| !value.is_null());
    value.map(|value| read(value).ok_or_else(invalid)).transpose()
}

/// Converts an Ethereum transaction. A creation gets a random salt, so that each one has a new address, as on Ethereum.
fn instruction(transaction: &Value, gas: u64) -> Result<Instruction, Error> {
    if !transaction.is_object() {
        return Err(Error::invalid("the first parameter must be a transaction object"));
    }
    for name in ["authorizationList", "blobVersionedHashes", "blobs"] {
        if transaction[name].as_array().is_some_and(|list| !list.is_empty()) {
            return Err(Error::invalid(format_args!("this chain does not support `{name}`")));
        }
    }
    let input = match (field(transaction, "input", data)?, field(transaction, "data", data)?) {
        (Some(input), Some(data)) if input != data => {
            return Err(Error::invalid("the transaction's `data` and `input` differ. Give only one of them"));
        }
        (input, data) => input.or(data).unwrap_or_default(),
    };
    let value = Amount(field(transaction, "value", quantity)?.unwrap_or_default());
    if let Some(address) = field(transaction, "to", |to| to.as_str()?.parse().ok())? {
        return Ok(Instruction::CallContract { address, value, gas, input: Bytes::new(input)? });
    }
    let mut salt = Word::ZERO;
    for part in salt.0.as_chunks_mut().0 {
        *part = EffectHost.random().to_be_bytes();
    }
    deployment(&input, salt, value, gas).map_err(Error::invalid)
}

fn reverted(data: &[u8], cause: Option<String>) -> Value {
    let reason = revert_reason(data).or(cause).map(|reason| format!(": {reason}")).unwrap_or_default();
    json!({ "code": REVERTED, "message": format!("execution reverted{reason}"), "data": hex::encode_prefixed(data) })
}

/// Describes a failed simulation in geth's words, which libraries parse.
fn failure(call: &Instruction, receipt: &ReceiptView) -> Value {
    let message = match receipt.error {
        Some(ExecutionError::Reverted) => {
            let cause = explain_system_failure(&[call.clone().into()], receipt);
            return reverted(revert_data(receipt).unwrap_or_default(), cause);
        }
        Some(ExecutionError::InsufficientBalance) => "insufficient funds for transfer".to_owned(),
        error => {
            let cause = error.map(|error| error.to_string()).unwrap_or_default();
            format!("the transaction fails in a simulation: {cause}{}", revert_details(receipt))
        }
    };
    json!({ "code": REJECTED, "message": message })
}

/// Turns an error of the SDK into a JSON-RPC error, unless no node has answered.
fn rejection(error: Error) -> Result<Reply, Error> {
    if matches!(error.kind(), ErrorKind::Unavailable | ErrorKind::Unverified) {
        return Err(error);
    }
    Ok(Err(json!({ "code": REJECTED, "message": error.to_string() })))
}
