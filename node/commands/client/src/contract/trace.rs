//! `quorate contract trace`, which shows the EVM calls of a transaction's steps (instructions) as an indented tree or as JSON.

use crate::contract_output::{abi_at, log_json, log_text, results_text, revert_text};
use crate::error::Error;
use crate::options::abi_files::AbiFiles;
use crate::options::node::NodeAddress;
use crate::reads::explain_pruned;
use crate::terminal::Terminal;
use clap::Args;
use quorate_abi::{Abi, Decoded};
use quorate_platform::output::Output;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::parse_id_or_hash;
use quorate_rpc_client::types::idempotency::{GUARD_STEPS, IdempotencyKey, is_unique_marker};
use quorate_rpc_client::types::traces::{Frame, TraceView};
use quorate_types::contracts::FrameKind;
use quorate_types::text::shown;
use quorate_types::{Address, TransactionId, Word};
use serde_json::{Value, json};

/// The number of bytes of undecoded data that the text shows.
const SHOWN_BYTES: usize = 36;

/// The depth from which the text is indented no further.
const INDENTED_LEVELS: usize = 24;

#[derive(Debug, Args)]
pub struct TraceArgs {
    /// The transaction's id, or the 0x hash of an Ethereum transaction.
    #[arg(value_parser = parse_id_or_hash)]
    id: TransactionId,
    #[command(flatten)]
    abis: AbiFiles,
    #[command(flatten)]
    node: NodeAddress,
}

pub(super) fn trace(args: &TraceArgs, output: Output) -> Result<(), Error> {
    let abi = args.abis.read()?;
    let node = args.node.client()?;
    let trace = node.trace_tx(args.id).map_err(|error| explain_pruned(error.into(), &node))?;
    if output.is_json() {
        return Ok(output.answer("", &trace_json(&trace, &abi))?);
    }
    let mut lines = Vec::new();
    let hidden = unnumbered_steps(&node, args.id).unwrap_or_default();
    for step in &trace.steps {
        let sender = step.frames.first().map(|frame| format!(", from {}", frame.from.checksummed()));
        let index = step.step as usize;
        let number = index + 1 - hidden.iter().filter(|at| **at < index).count();
        lines.push(format!("step {number}{}", sender.unwrap_or_default()));
        tree(&step.frames, &abi, &mut lines);
    }
    if trace.steps.is_empty() {
        lines.push("the transaction ran no contract".to_owned());
    }
    lines.push(match &trace.error {
        Some(error) => format!("at height {}, undone because {}", trace.height, shown(error)),
        None => format!("at height {}, succeeded", trace.height),
    });
    output.text(&lines.join("\n"))?;
    Terminal::new(output).note_unverified();
    Ok(())
}

/// Returns the indexes of a transaction's steps (instructions) whose only purpose is to make it unique, which
/// `tx sign` does not count either.
fn unnumbered_steps(node: &Client, id: TransactionId) -> Option<Vec<usize>> {
    let answer = node.tx(id).ok()?;
    let body = answer.transaction.body_without_chain()?;
    // The first steps of a payment with an idempotency key check and record that key.
    let guards = IdempotencyKey::of(&body).map_or(0, |_| GUARD_STEPS);
    let steps = body.instructions.iter().enumerate();
    Some(steps.filter(|(at, step)| *at < guards || is_unique_marker(step)).map(|(at, _)| at).collect())
}

const fn is_creation(frame: &Frame) -> bool {
    matches!(frame.kind, FrameKind::Create | FrameKind::Create2)
}

fn call_of(frame: &Frame, abi: &Abi) -> Option<Decoded> {
    abi_at(frame.to.filter(|_| !is_creation(frame))?, abi).decode_call(&frame.input)
}

fn result_of(frame: &Frame, abi: &Abi) -> Option<Decoded> {
    let to = frame.to.filter(|_| !is_creation(frame) && frame.error.is_none())?;
    abi_at(to, abi).decode_output(&frame.input, &frame.output)
}

/// Returns the node's trace, in which each frame also has the fields `call`, `result` and `revert`.
fn trace_json(trace: &TraceView, abi: &Abi) -> Value {
    let mut json = json!(trace);
    for (at, step) in trace.steps.iter().enumerate() {
        for (position, frame) in step.frames.iter().enumerate() {
            let json = &mut json["steps"][at]["frames"][position];
            json["call"] = json!(call_of(frame, abi));
            json["result"] = json!(result_of(frame, abi));
            json["revert"] = json!(frame.error.as_ref().and_then(|_| abi.decode_revert(&frame.output)));
            for (at, log) in frame.logs.iter().enumerate() {
                json["logs"][at]["log"] = log_json(&log.log, abi);
            }
        }
    }
    json
}

/// A call frame of an EVM trace whose callees are being printed.
struct OpenFrame<'a> {
    frame: &'a Frame,
    /// The number of callees that have been printed. A log's `position` is the number of callees before it.
    calls: u32,
    printed_logs: usize,
}

impl OpenFrame<'_> {
    fn line(&self, levels: usize, text: &str) -> String {
        format!("{}{text}", "  ".repeat((self.frame.depth as usize).min(INDENTED_LEVELS) + levels))
    }

    /// Prints the logs that precede the frame's next callee.
    fn logs(&mut self, abi: &Abi, lines: &mut Vec<String>) {
        while let Some(log) = self.frame.logs.get(self.printed_logs).filter(|log| log.position <= self.calls)
        {
            let text = log_text(&log.log, Some(abi));
            lines
                .push(self.line(2, &format!("emit {}", text.lines().skip(1).collect::<Vec<_>>().join(", "))));
            self.printed_logs += 1;
        }
    }

    fn close(mut self, abi: &Abi, lines: &mut Vec<String>) {
        self.calls = u32::MAX;
        self.logs(abi, lines);
        lines.extend(outcome(self.frame, abi).map(|text| self.line(2, &text)));
    }
}

fn tree(frames: &[Frame], abi: &Abi, lines: &mut Vec<String>) {
    let mut stack: Vec<OpenFrame<'_>> = Vec::new();
    for frame in frames {
        while let Some(ended) = stack.pop_if(|open| open.frame.depth >= frame.depth) {
            ended.close(abi, lines);
        }
        if let Some(caller) = stack.last_mut() {
            caller.logs(abi, lines);
            caller.calls += 1;
        }
        let open = OpenFrame { frame, calls: 0, printed_logs: 0 };
        lines.push(open.line(1, &heading(frame, abi)));
        stack.push(open);
    }
    stack.into_iter().rev().for_each(|open| open.close(abi, lines));
}

fn abridged(data: &[u8]) -> String {
    match data.get(..SHOWN_BYTES).filter(|_| data.len() > SHOWN_BYTES) {
        Some(start) => format!("{}… ({} bytes)", hex::encode_prefixed(start), data.len()),
        None => hex::encode_prefixed(data),
    }
}

fn heading(frame: &Frame, abi: &Abi) -> String {
    let mut words = vec![frame.kind.name().to_owned()];
    words.extend(frame.to.map(Address::checksummed));
    if !is_creation(frame) && !frame.input.is_empty() {
        words.push(call_of(frame, abi).map_or_else(|| abridged(&frame.input), |call| call.to_string()));
    }
    if frame.value != Word::ZERO {
        let value = frame.value.to_u128().map_or_else(|| frame.value.to_string(), |value| value.to_string());
        words.push(format!("[value {value}]"));
    }
    format!("{} [{} gas]", words.join(" "), frame.gas_used)
}

fn outcome(frame: &Frame, abi: &Abi) -> Option<String> {
    Some(match (&frame.error, &frame.output[..]) {
        (Some(error), []) => format!("failed: {}", shown(error)),
        (Some(_), data) => format!("reverted with {}", revert_text(data, abi)),
        (None, []) => return None,
        (None, code) if is_creation(frame) => format!("returned {} bytes of code", code.len()),
        (None, data) => {
            let results = result_of(frame, abi).filter(|results| !results.arguments.is_empty());
            format!("returned {}", results.map_or_else(|| abridged(data), |results| results_text(&results)))
        }
    })
}
