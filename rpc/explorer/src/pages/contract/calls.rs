//! Prepares the parts of a transaction's page that concern contracts: the ABIs, the tokens and the internal calls.

use crate::components::call_tree::{FRAMES_MAX, call_tree};
use crate::components::decoded::abi_notes;
use crate::components::error_page::notice;
use crate::components::labels::Labels;
use crate::context::Explorer;
use crate::contract_data::history::{logs_of, runs_contract};
use crate::contract_data::publications::PublicationFinder;
use crate::error::Result;
use crate::filters::Filters;
use crate::token_transfers::Transfer;
use axum::http::StatusCode;
use maud::{Html, html};
use quorate_ledger::TransactionRecord;
use quorate_rpc_types::At;
use quorate_rpc_types::traces::{TraceTx, TraceView};
use quorate_types::receipt::{Event, ReceiptStatus};

/// The maximum gas that the node executes again for a page, unless the visitor asks for the internal calls.
const UNASKED_GAS_MAX: u64 = 3_000_000;
/// The fixed cost in gas that each transaction adds to the estimate of a replay, beside the gas of its
/// contracts.
const TRANSACTION_GAS: u64 = 5_000;

/// Renders `body` with the ABIs of the transaction's contracts, and appends its internal calls. The node finds those by
/// executing the block again, up to this transaction.
pub(crate) async fn with_calls(
    explorer: &Explorer,
    record: TransactionRecord,
    filters: &Filters,
    body: impl FnOnce(&Labels<'_>, &TransactionRecord) -> Html + Send + 'static,
) -> Result<Html> {
    let steps = &record.transaction.body().instructions;
    if !steps.iter().any(runs_contract) {
        return Ok(body(&explorer.labels(), &record));
    }
    let finder = PublicationFinder::new(explorer, filters.parse("publisher")?);
    let id = record.transaction.id();
    let trace = if filters.get("calls").is_some() || is_cheap(explorer, &record).await {
        Some(explorer.call_large(&TraceTx::new(id)).await)
    } else {
        None
    };
    let frames = trace.iter().flatten().flat_map(|trace| &trace.steps).flat_map(|step| &step.frames);
    let callees = frames.take(FRAMES_MAX).filter_map(|frame| frame.to);
    let emitters = logs_of(&record.receipt).map(|log| log.address);
    let called = steps.iter().filter_map(|step| step.instruction.called_address());
    let addresses = called.chain(emitters).chain(callees).collect();
    let tokens = logs_of(&record.receipt).filter_map(Transfer::of).map(|transfer| transfer.token).collect();
    let mut decoder = finder.decoder(addresses, tokens).await;
    if let ReceiptStatus::Failed { instruction, .. } = record.receipt.status {
        decoder.failed_callee =
            steps.get(usize::from(instruction)).and_then(|step| step.instruction.called_address());
    }
    let predates_system_contracts = predates_system_contracts(explorer, &record).await?;

    let request =
        filters.only(&["publisher"]).with("calls", "show").url(&format!("/explorer/transactions/{id}"));
    let render = move |labels: &Labels<'_>| {
        html! {
            @if predates_system_contracts {
                p.badge.warn {
                    "⚠ This transaction is older than protocol version 4. The registry and the escrow did not exist yet, "
                    "so its calls to their addresses ran no code."
                }
            }
            (body(labels, &record))
            h2 #calls { "Internal calls" }
            @if let Some(trace) = &trace { (calls(labels, trace)) } @else {
                p {
                    a rel="nofollow" href={ (request) "#calls" } { "Show the internal calls" }
                    ". The node executes the block again to find them, which can take a few seconds."
                }
            }
            (abi_notes(labels))
        }
    };
    explorer.render_decoded(decoder, render).await
}

/// Returns whether the transaction called the address of a system contract that the chain installed only later.
async fn predates_system_contracts(explorer: &Explorer, record: &TransactionRecord) -> Result<bool> {
    let is_system = |address| explorer.labels().system_name(address).is_some();
    let steps = &record.transaction.body().instructions;
    if !steps.iter().filter_map(|step| step.instruction.called_address()).any(is_system) {
        return Ok(false);
    }
    let height = record.height;
    explorer.read(move |reader| Ok(reader.header(height)?.is_some_and(|header| header.version < 4))).await
}

/// Returns whether the transaction and those before it in its block are quick to execute again.
async fn is_cheap(explorer: &Explorer, record: &TransactionRecord) -> bool {
    // Without the block, the trace fails at once and names the reason.
    let Ok(block) = explorer.api.committed_block(At::Height(record.height)).await else { return true };
    let receipts = block.receipts.iter().take(record.index as usize + 1);
    let gas = receipts.flat_map(|receipt| receipt.events.iter()).map(|event| match event {
        Event::ContractRan { gas_used, .. } | Event::ContractFailed { gas_used, .. } => *gas_used,
        _ => 0,
    });
    gas.sum::<u64>() + TRANSACTION_GAS * u64::from(record.index) <= UNASKED_GAS_MAX
}

fn calls(labels: &Labels<'_>, trace: &Result<TraceView>) -> Html {
    match trace {
        Ok(trace) if trace.steps.iter().all(|step| step.frames.is_empty()) => {
            html! { p { "No contract code ran." } }
        }
        Ok(trace) => call_tree(labels, trace),
        Err(error) if [StatusCode::GONE, StatusCode::NOT_IMPLEMENTED].contains(&error.status()) => html! {
            p {
                "This node cannot show the internal calls, because it no longer has the state before this block. Use a "
                "node that has " code { "history" } " turned on and keeps this block."
            }
        },
        Err(error) => notice("Cannot show the internal calls", error),
    }
}
