//! The outcome of a transaction, and its description as text and as JSON.

use super::checks::failure_of;
use crate::contract_output::{abi_at, log_json, log_text, logs_of, results_text};
use crate::error::Error;
use crate::receipts::private_event_row;
use quorate_abi::{Abi, Decoded};
use quorate_platform::output::table;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{CommittedView, Outcome, ReceiptView};
use quorate_rpc_client::types::contract_calls::{created_address, revert_data, revert_reason};
use quorate_rpc_client::types::status::TxStatusView;
use quorate_rpc_client::types::traces::TraceTx;
use quorate_types::receipt::Event;
use quorate_types::{Address, Instruction, Step, TransactionBody, TransactionId};
use serde_json::{Value, json};

/// What is known of a transaction that was sent.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub enum Sent {
    /// A node has accepted the transaction, and its commit was not waited for.
    Accepted(TransactionId),
    /// The transaction is committed. Its receipt says whether it has succeeded.
    Committed(Box<CommittedView>),
    /// An earlier payment with the same idempotency key has succeeded, but the node no longer has its receipt.
    MadeBefore(Box<TxStatusView>),
}

impl Sent {
    /// Returns the outcome as text and as JSON, and an error if the transaction has failed. `abi` decodes its result and logs.
    pub fn describe(
        &self,
        node: &Client,
        body: &TransactionBody,
        abi: Option<&Abi>,
    ) -> (String, Value, Option<Error>) {
        let (steps, mut failure) = (&body.instructions[..], None);
        let mut contracts = created(steps);
        let (text, mut json) = match self {
            Self::Accepted(id) => (id.to_string(), json!({ "id": id })),
            Self::MadeBefore(status) => return (status.message.clone(), json!(status), None),
            Self::Committed(committed) => {
                let CommittedView { id, height, index, receipt, .. } = &**committed;
                let mut status = "success".to_owned();
                if receipt.status == Outcome::Failed {
                    let reason = failure_of(node, body.account, steps, receipt, abi);
                    status = format!("failed: {reason}");
                    failure = Some(Error::ReceiptFailed { height: height.0, reason });
                    contracts.clear();
                }
                let mut rows = vec![("height", height.to_string()), ("index", index.to_string())];
                for event in &receipt.events {
                    if let Event::AssetCreated { asset, .. } = event {
                        rows.push(("asset", asset.to_string()));
                    }
                    rows.extend(private_event_row(event));
                }
                rows.extend(contracts.iter().map(|address| ("contract", address.checksummed())));
                rows.extend(contract_rows(receipt, abi));
                let mut json = json!(committed);
                rows.extend(abi.and_then(|abi| add_decoded(&mut json, node, steps, committed, abi)));
                rows.push(("receipt", status));
                (format!("{id}\n{}", table(&rows)), json)
            }
        };
        if !contracts.is_empty() {
            json["contracts"] = json!(contracts);
        }
        (text, json, failure)
    }
}

/// Returns the addresses of the contracts that a transaction's steps (instructions) deploy if they succeed.
fn created(steps: &[Step]) -> Vec<Address> {
    steps.iter().filter_map(|step| created_address(&step.instruction)).collect()
}

/// Returns the table rows for the events in a receipt that record contract calls, or the linking of an
/// account or asset to an Ethereum address.
fn contract_rows(receipt: &ReceiptView, abi: Option<&Abi>) -> Vec<(&'static str, String)> {
    let mut rows = Vec::new();
    for event in &receipt.events {
        match event {
            Event::AddressLinked { address, .. } => rows.push(("linked", address.checksummed())),
            Event::ContractFailed { gas_used, .. } => rows.push(("gas used", gas_used.to_string())),
            Event::ContractRan { gas_used, logs, .. } => {
                rows.push(("gas used", gas_used.to_string()));
                rows.extend(logs.iter().map(|log| ("log", log_text(log, abi))));
            }
            _ => {}
        }
    }
    if let Some(data) = revert_data(receipt) {
        rows.extend(revert_reason(data).map(|reason| ("reason", reason)));
        rows.push(("revert data", hex::encode_prefixed(data)));
    }
    rows
}

/// Adds the fields `logs`, `revert` and `result` to a receipt's JSON, and returns the row with the result.
fn add_decoded(
    json: &mut Value,
    node: &Client,
    steps: &[Step],
    committed: &CommittedView,
    abi: &Abi,
) -> Option<(&'static str, String)> {
    let result = result_of(node, steps, committed, abi);
    json["logs"] = logs_of(&committed.receipt).map(|log| log_json(log, abi)).collect();
    json["revert"] = json!(revert_data(&committed.receipt).and_then(|data| abi.decode_revert(data)));
    json["result"] = json!(result);
    Some(("result", results_text(&result?)))
}

/// Returns the results of the last call. Receipts lack them, so they are missing if the node cannot trace the transaction.
fn result_of(node: &Client, steps: &[Step], committed: &CommittedView, abi: &Abi) -> Option<Decoded> {
    let (address, input) = steps.iter().rev().find_map(|step| match &step.instruction {
        Instruction::CallContract { address, input, .. } => Some((*address, input)),
        _ => None,
    })?;
    let abi = abi_at(address, abi);
    let has_results =
        abi.items().iter().any(|item| !item.outputs.is_empty() && input.starts_with(&item.selector()));
    if !has_results || committed.receipt.status != Outcome::Success {
        return None;
    }
    let trace = node.ask(&TraceTx::new(committed.id)).ok()?;
    abi.decode_output(input, &trace.steps.last()?.frames.first()?.output)
}
