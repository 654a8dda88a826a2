//! `debug_traceTransaction`, `debug_traceBlockByNumber`, `debug_traceBlockByHash` and `debug_traceCall`.

use super::call_tracer::{fail, of_transaction, tree};
use super::options::Format;
use super::replay::{Replayed, Replayer};
use super::{Tracer, frames, opcode_logger};
use crate::calls::{self, CallRequest};
use crate::chain::transactions::{VisibleTransaction, hash_of, shown};
use crate::context::Context;
use crate::encoding::{Json, json};
use crate::error::{Error, Result};
use crate::params::{BlockId, Params};
use crate::workers::Deadline;
use quorate_evm::OpcodeLog;
use quorate_rpc_types::traces::Frame;
use quorate_types::{Height, Word};
use serde::Serialize;
use std::net::IpAddr;
use std::sync::Arc;

/// One item in the trace of a block.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct TransactionTrace {
    tx_hash: Word,
    result: Json,
}

/// Returns the result of the selected tracer. `first_log` is the index in its block of the frames' first log.
fn render(format: Format, frames: &[Frame], first_log: usize, opcodes: &OpcodeLog) -> Result<Json> {
    match format {
        Format::Calls(config) => tree(frames, first_log, config),
        Format::Opcodes(_) => opcode_logger::result(frames, opcodes),
    }
}

fn render_committed(format: Format, shown: &VisibleTransaction<'_>, replayed: Replayed) -> Result<Json> {
    render(format, &of_transaction(shown, replayed.view), shown.first_log_index, &replayed.opcodes)
}

pub(crate) async fn transaction(tracer: &Tracer, client: IpAddr, params: &Params<'_>) -> Result<Json> {
    let hash = params.required(0)?;
    let format = Format::parse(params, 1)?;
    let job = move |replayer: &Replayer, deadline| {
        let missing = || Error::rejected("transaction not found");
        let (head, record) = replayer.chain.find_by_any_hash(hash)?.ok_or_else(missing)?;
        let block = replayer.chain.block(head, record.height)?.ok_or_else(missing)?;
        let position = record.index as usize;
        // The API shows only Ethereum transactions, and the native ones that have a contract call or a log.
        let one = shown(&block).find(|one| one.position == position).ok_or_else(missing)?;
        let replayed = replayer.transaction(head, &block, position, format.opcodes(), deadline)?;
        render_committed(format, &one, replayed)
    };
    tracer.run(client, job).await
}

pub(crate) async fn block(
    context: &Arc<Context>,
    tracer: &Tracer,
    client: IpAddr,
    id: BlockId,
    params: &Params<'_>,
) -> Result<Json> {
    let format = Format::parse(params, 1)?;
    // The tracer's own `Chain` returns no headers, so it does not know the hashes that go-ethereum computes from them.
    let height = context.read(move |chain| chain.resolve(chain.head()?, id)).await?;
    let height = height.ok_or_else(|| Error::rejected("block not found"))?;
    tracer.run(client, move |replayer, deadline| trace_block(replayer, height, format, deadline)).await
}

fn trace_block(replayer: &Replayer, height: Height, format: Format, deadline: Deadline) -> Result<Json> {
    let head = replayer.chain.head()?;
    let block =
        replayer.chain.block(head, height)?.ok_or_else(|| Error::rejected("genesis is not traceable"))?;
    let positions = 0..block.receipts.len();
    let mut replayed = replayer.transactions(head, &block, positions, format.opcodes(), deadline)?;
    let mut traces = Vec::new();
    for one in shown(&block) {
        let result = render_committed(format, &one, std::mem::take(&mut replayed[one.position]))?;
        traces.push(TransactionTrace { tx_hash: hash_of(one.transaction), result });
    }
    json(&traces)
}

pub(crate) async fn call(context: &Arc<Context>, client: IpAddr, params: &Params<'_>) -> Result<Json> {
    let request = CallRequest::parse_traced(params)?;
    let format = Format::parse(params, 2)?;
    calls::simulate(context, client, request, move |simulation| {
        let (recorded, opcodes, failure) = simulation.trace(format.opcodes())?;
        let mut frames = frames::convert(recorded, failure.is_some())?;
        if let Some((root, cause)) = frames.first_mut().zip(failure) {
            fail(root, &cause);
        }
        render(format, &frames, 0, &opcodes)
    })
    .await
}
