//! Prints the outcome of a transaction.

use super::checks::failure_of;
use super::hold_checks::{created_holds, hold_rows};
use crate::contract_output::{abi_at, log_json, log_text, logs_of, results_text};
use crate::error::{Error, reject};
use crate::receipts::private_event_row;
use crate::session::Session;
use quorate_abi::{Abi, Decoded};
use quorate_platform::output::{Output, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{CommittedView, Outcome, ReceiptView};
use quorate_rpc_client::types::contract_calls::{created_address, revert_data, revert_reason};
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::movements::display_text;
use quorate_rpc_client::types::service::replies;
use quorate_rpc_client::types::status::TxState;
use quorate_rpc_client::types::traces::TraceTx;
use quorate_sdk::{Receipt, Sent};
use quorate_types::contracts::SERVICE;
use quorate_types::receipt::Event;
use quorate_types::{Address, Instruction, Step, TransactionBody};
use serde_json::{Value, json};

/// Prints the outcome of sending `body`, and fails if the transaction did. `abi` decodes its result and logs.
pub(super) fn print_outcome(
    sent: Result<Sent, Error>,
    session: &Session,
    body: &TransactionBody,
    abi: Option<&Abi>,
    output: Output,
) -> Result<(), Error> {
    if let Err(Error::Unknown { id, .. }) = &sent {
        output.text(&id.to_string())?;
    }
    let node = &session.node;
    let steps = &body.instructions[..];
    let report_repetition = || {
        let key = IdempotencyKey::of(body).map(|(key, _)| key.to_string()).unwrap_or_default();
        session.user.progress(&format!("the payment {key:?} was made before, so it is not made again"));
    };
    let Receipt { committed, repeated, .. } = match sent {
        Ok(Sent::Accepted(id)) => {
            let text = format!("{id}\n{}", table(&hold_rows(body)));
            return Ok(output.answer(text.trim_end(), &with_created(json!({ "id": id }), body))?);
        }
        Err(Error::Sdk(ref error))
            if let Some(status) = error.status().filter(|one| one.status == TxState::Committed) =>
        {
            report_repetition();
            return Ok(output.answer(&status.message, &json!(status))?);
        }
        sent => receipt(sent)?,
    };
    if repeated {
        report_repetition();
    }
    let CommittedView { id, height, index, receipt, .. } = &committed;
    let failed =
        (receipt.status == Outcome::Failed).then(|| failure_of(node, body.account, steps, receipt, abi));
    let mut rows = vec![("height", height.to_string()), ("index", index.to_string())];
    for event in &receipt.events {
        if let Event::AssetCreated { asset, .. } = event {
            rows.push(("asset", asset.to_string()));
        }
        rows.extend(private_event_row(event));
    }
    let deployed = if failed.is_none() { created(steps) } else { Vec::new() };
    rows.extend(deployed.iter().map(|address| ("contract", address.checksummed())));
    rows.extend(contract_rows(receipt, abi));
    let mut json = if failed.is_none() { with_created(json!(committed), body) } else { json!(committed) };
    rows.extend(abi.and_then(|abi| add_decoded(&mut json, node, steps, &committed, abi)));
    if failed.is_none() {
        rows.extend(hold_rows(body));
    }
    if replies(&receipt.events).next().is_some() {
        json["replies"] = replies(&receipt.events).map(hex::encode).collect();
    }
    json["verified"] = session.trust.is_some().into();
    let outcome = failed.as_ref().map_or_else(|| "success".to_owned(), |reason| format!("failed: {reason}"));
    rows.push(("receipt", outcome + unless_verified(session.trust.is_some())));
    output.answer(&format!("{id}\n{}", table(&rows)), &json)?;
    failed.map_or(Ok(()), |reason| Err(Error::ReceiptFailed { height: height.0, reason }))
}

/// Returns the words that follow an outcome, which warn if it comes from the node without a proof.
pub(crate) const fn unless_verified(is_verified: bool) -> &'static str {
    if is_verified { "" } else { " (unverified)" }
}

/// Returns the receipt of a transaction that was waited for, even if it has failed.
pub(super) fn receipt(sent: Result<Sent, Error>) -> Result<Receipt, Error> {
    match sent {
        Ok(Sent::Committed(receipt)) => Ok(*receipt),
        Ok(_) => reject("the node has the transaction, but has not reported its commit"),
        Err(Error::Sdk(ref error)) if let Some(receipt) = error.receipt() => Ok(receipt.clone()),
        Err(error) => Err(error),
    }
}

/// Adds the fields `contracts` and `holds` (amounts in escrow) if a transaction creates any.
fn with_created(mut json: Value, body: &TransactionBody) -> Value {
    let contracts = created(&body.instructions);
    if !contracts.is_empty() {
        json["contracts"] = json!(contracts);
    }
    let holds = created_holds(body);
    if !holds.is_empty() {
        json["holds"] = json!(holds);
    }
    json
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
                rows.extend(logs.iter().map(|log| match log.address {
                    SERVICE => ("reply", display_text(&log.data)),
                    _ => ("log", log_text(log, abi)),
                }));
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
