//! `debug_traceTransaction`, `debug_traceBlockByNumber`, `debug_traceBlockByHash` and `debug_traceCall`.

use super::call_tracer::{fail, of_transaction, tree};
use super::options::TracerConfig;
use super::replay::Replayer;
use super::{Tracer, frames};
use crate::calls::{self, CallRequest};
use crate::chain::transactions::{hash_of, shown};
use crate::context::Context;
use crate::encoding::{Json, json};
use crate::error::{Error, Result};
use crate::params::{BlockId, Params};
use crate::workers::Deadline;
use quorate_types::Word;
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

pub(crate) async fn transaction(tracer: &Tracer, client: IpAddr, params: &Params<'_>) -> Result<Json> {
    let (hash, config) = (params.required(0)?, TracerConfig::parse(params, 1)?);
    let job = move |replayer: &Replayer, deadline| {
        let missing = || Error::rejected("transaction not found");
        let (head, record) = replayer.chain.find_by_any_hash(hash)?.ok_or_else(missing)?;
        let block = replayer.chain.block(head, record.height)?.ok_or_else(missing)?;
        let position = record.index as usize;
        let one = shown(&block).find(|one| one.position == position).ok_or_else(missing)?;
        tree(
            &of_transaction(&one, replayer.transaction(head, &block, position, deadline)?),
            one.first_log_index,
            config,
        )
    };
    tracer.run(client, job).await
}

pub(crate) async fn block(tracer: &Tracer, client: IpAddr, id: BlockId, params: &Params<'_>) -> Result<Json> {
    let config = TracerConfig::parse(params, 1)?;
    tracer.run(client, move |replayer, deadline| trace_block(replayer, id, config, deadline)).await
}

fn trace_block(replayer: &Replayer, id: BlockId, config: TracerConfig, deadline: Deadline) -> Result<Json> {
    let head = replayer.chain.head()?;
    let height = replayer.chain.resolve(head, id)?.ok_or_else(|| Error::rejected("block not found"))?;
    let block =
        replayer.chain.block(head, height)?.ok_or_else(|| Error::rejected("genesis is not traceable"))?;
    let mut views = replayer.transactions(head, &block, 0..block.receipts.len(), deadline)?;
    let mut traces = Vec::new();
    for one in shown(&block) {
        let frames = of_transaction(&one, std::mem::take(&mut views[one.position]));
        traces.push(TransactionTrace {
            tx_hash: hash_of(one.transaction),
            result: tree(&frames, one.first_log_index, config)?,
        });
    }
    json(&traces)
}

pub(crate) async fn call(context: &Arc<Context>, client: IpAddr, params: &Params<'_>) -> Result<Json> {
    let (request, config) = (CallRequest::parse_traced(params)?, TracerConfig::parse(params, 2)?);
    calls::simulate(context, client, request, move |simulation| {
        let (recorded, failure) = simulation.trace()?;
        let mut frames = frames::convert(recorded, failure.is_some())?;
        if let Some((root, cause)) = frames.first_mut().zip(failure) {
            fail(root, &cause);
        }
        tree(&frames, 0, config)
    })
    .await
}
