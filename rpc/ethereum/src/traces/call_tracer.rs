//! Writes frames as the nested JSON of geth's `callTracer`, without recursion.

use super::options::TracerConfig;
use super::replay::contract_steps;
use crate::calls::revert_reason;
use crate::chain::transactions::VisibleTransaction;
use crate::encoding::{BigQuantity, Data, Json, Quantity};
use crate::error::{Error, Result};
use quorate_history::logs;
use quorate_rpc_types::traces::{Frame, FrameLog, TraceView};
use quorate_types::contracts::{FrameKind, account_address};
use quorate_types::receipt::Event;
use quorate_types::{Address, Word};
use serde::Serialize;
use serde_json::value::RawValue;

/// A call frame without its callees.
#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct CallObject<'a> {
    r#type: &'static str,
    from: Address,
    #[serde(skip_serializing_if = "Option::is_none")]
    to: Option<Address>,
    #[serde(skip_serializing_if = "Option::is_none")]
    value: Option<BigQuantity>,
    gas: Quantity,
    gas_used: Quantity,
    input: Data<&'a [u8]>,
    #[serde(skip_serializing_if = "Option::is_none")]
    output: Option<Data<&'a [u8]>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    error: Option<&'a str>,
    #[serde(skip_serializing_if = "Option::is_none")]
    revert_reason: Option<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    logs: Vec<LogObject<'a>>,
}

#[derive(Serialize)]
struct LogObject<'a> {
    address: Address,
    topics: &'a [Word],
    data: Data<&'a [u8]>,
    index: Quantity,
    position: Quantity,
}

impl<'a> CallObject<'a> {
    fn new(frame: &'a Frame, log_indexes: &[usize], config: TracerConfig) -> Self {
        let log = |(FrameLog { position, log, .. }, index): (&'a FrameLog, &usize)| LogObject {
            address: log.address,
            topics: &log.topics,
            data: Data(&log.data),
            index: (*index).into(),
            position: Quantity(if config.only_top_call { 0 } else { u64::from(*position) }),
        };
        Self {
            r#type: frame.kind.name(),
            from: frame.from,
            to: frame.to,
            value: (frame.kind != FrameKind::StaticCall).then_some(BigQuantity(frame.value)),
            gas: Quantity(frame.gas),
            gas_used: Quantity(frame.gas_used),
            input: Data(&frame.input),
            output: (!frame.output.is_empty()).then_some(Data(&frame.output)),
            error: frame.error.as_deref(),
            revert_reason: frame.error.as_ref().and_then(|_| revert_reason::decode(&frame.output)),
            logs: frame.logs.iter().zip(log_indexes).filter(|_| config.with_log).map(log).collect(),
        }
    }
}

/// Numbers the logs of each frame in the order in which they were emitted, starting at `first`.
fn log_indexes(frames: &[Frame], first: usize) -> Vec<Vec<usize>> {
    let mut indexes = vec![Vec::new(); frames.len()];
    let mut next = first..;
    let mut number_until = |frame: usize, position: u32| {
        let rest = frames[frame].logs.iter().skip(indexes[frame].len());
        indexes[frame].extend(next.by_ref().take(rest.take_while(|log| log.position <= position).count()));
    };
    // The running frames, each with the number of frames that it has started.
    let mut running: Vec<(usize, u32)> = Vec::new();
    for (at, frame) in frames.iter().enumerate() {
        running.drain(frame.depth as usize..).rev().for_each(|(ended, _)| number_until(ended, u32::MAX));
        if let Some((caller, started)) = running.last_mut() {
            number_until(*caller, *started);
            *started += 1;
        }
        running.push((at, 0));
    }
    running.into_iter().rev().for_each(|(ended, _)| number_until(ended, u32::MAX));
    indexes
}

/// Returns the tree of frames whose first one is the root. `first_log` is the index in its block of the first log.
pub(super) fn tree(frames: &[Frame], first_log: usize, config: TracerConfig) -> Result<Json> {
    let mut text = Vec::new();
    let mut depth = None;
    let close = |text: &mut Vec<u8>, levels: u32| {
        text.push(b'}');
        text.extend(b"]}".repeat(levels as usize));
    };
    let numbered = frames.iter().zip(log_indexes(frames, first_log));
    for (frame, log_indexes) in numbered.take(if config.only_top_call { 1 } else { usize::MAX }) {
        match depth.replace(frame.depth) {
            None => {}
            Some(previous) if frame.depth > previous => text.extend(b",\"calls\":["),
            Some(previous) => {
                close(&mut text, previous - frame.depth);
                text.push(b',');
            }
        }
        serde_json::to_writer(&mut text, &CallObject::new(frame, &log_indexes, config))
            .map_err(Error::internal)?;
        // The object stays open for its callees.
        text.pop();
    }
    close(&mut text, depth.unwrap_or_default());
    RawValue::from_string(String::from_utf8(text).map_err(Error::internal)?).map_err(Error::internal)
}

/// Returns the frames of a transaction as one tree.
///
/// The root is the frame of its only instruction that runs in the EVM. If it has none or several, or logs
/// from asset transfers outside the EVM, the root is a frame for the transaction itself.
pub(super) fn of_transaction(shown: &VisibleTransaction<'_>, mut view: TraceView) -> Vec<Frame> {
    let mut native_logs = Vec::new();
    let mut calls = 0;
    for event in shown.receipt.events.iter() {
        if matches!(event, Event::ContractRan { .. }) {
            calls += 1;
        } else {
            native_logs.extend(logs::of_event(event).map(|log| FrameLog::new(calls, log.into_owned())));
        }
    }
    if contract_steps(shown.transaction).count() == 1
        && native_logs.is_empty()
        && let Some(mut step) = view.steps.pop()
    {
        if let Some((root, cause)) = step.frames.first_mut().zip(view.error) {
            fail(root, &cause);
        }
        return step.frames;
    }
    let mut root = Frame::default();
    root.from = account_address(shown.transaction.body().account);
    root.to = Some(native_logs.first().filter(|_| calls == 0).map_or(root.from, |first| first.log.address));
    root.gas = shown.transaction.gas_limit();
    root.gas_used = shown.gas_used;
    root.error = view.error;
    root.logs = native_logs;
    let mut frames = vec![root];
    frames.extend(view.steps.into_iter().flat_map(|step| step.frames));
    frames.iter_mut().skip(1).for_each(|frame| frame.depth += 1);
    frames
}

/// Marks a root frame as failed if it succeeded in the EVM, but its transaction failed afterwards.
pub(super) fn fail(root: &mut Frame, cause: &str) {
    if root.error.is_none() {
        root.error = Some(format!("the call succeeded, but was undone: {cause}"));
        root.output = Default::default();
        root.to = root.to.filter(|_| root.kind == FrameKind::Call);
    }
}
