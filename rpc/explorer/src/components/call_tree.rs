//! Shows the internal calls of a transaction as nested lists.

use crate::components::decoded::{self, address, first_bytes};
use crate::components::formatting::count;
use crate::components::labels::Labels;
use maud::{Html, html};
use quorate_rpc_types::traces::{Frame, TraceView};
use quorate_types::contracts::FrameKind;
use quorate_types::{Amount, AssetId};

/// The maximum number of calls that a page shows of one transaction.
pub(crate) const FRAMES_MAX: usize = 200;
/// The maximum depth to which calls are indented. Deeper calls show their depth as a number.
const INDENT_MAX: u32 = 8;
/// The number of bytes shown of an input or output that no ABI can decode. That is enough for a selector and
/// three words.
const RAW_BYTES: usize = 100;

pub(crate) fn call_tree(labels: &Labels<'_>, trace: &TraceView) -> Html {
    let total: usize = trace.steps.iter().map(|step| step.frames.len()).sum();
    let mut room = FRAMES_MAX;
    let shown = trace.steps.iter().map_while(|step| {
        let frames = &step.frames[..step.frames.len().min(room)];
        let had_room = room > 0;
        room -= frames.len();
        had_room.then_some((step.step, frames))
    });
    html! {
        @for (step, frames) in shown {
            @if trace.steps.len() > 1 { h3 { "Instruction " (step) } }
            (list(labels, frames, 0))
        }
        p.note {
            @if total > FRAMES_MAX { "Only the first " (FRAMES_MAX) " of " (count(total, "call")) " are shown. " }
            "The node executed the transaction again to find these calls, so they have no proof. A failed call undoes "
            "the calls below it. " a href={ "/v1/transactions/" (trace.id) "/trace" } { "Trace as JSON" }
        }
    }
}

/// Renders call frames as a nested list. The first frame has the given `depth`.
fn list(labels: &Labels<'_>, frames: &[Frame], depth: u32) -> Html {
    let groups = frames.chunk_by(|_, next| next.depth > depth && depth < INDENT_MAX);
    html! {
        ul.calls { @for (first, callees) in groups.filter_map(<[Frame]>::split_first) { li {
            (frame(labels, first))
            @if !callees.is_empty() { (list(labels, callees, depth + 1)) }
        } } }
    }
}

fn frame(labels: &Labels<'_>, frame: &Frame) -> Html {
    let is_call = !matches!(frame.kind, FrameKind::Create | FrameKind::Create2 | FrameKind::SelfDestruct);
    // A delegate call only inherits the value of its caller.
    let value = frame.value.to_u128().filter(|value| *value > 0 && frame.kind != FrameKind::DelegateCall);
    let callee = frame.to.filter(|_| is_call);
    let raw = |bytes: &[u8]| first_bytes(bytes, RAW_BYTES);
    html! {
        div {
            span.tag { (frame.kind.name()) } " "
            @if let Some(to) = frame.to { (address(labels, to)) }
            @if let Some(value) = value { " with " (labels.amount(Amount(value), AssetId::NATIVE)) }
            " " small { (frame.gas_used) " gas" @if frame.depth > INDENT_MAX { ", depth " (frame.depth) } }
        }
        @if let Some(to) = callee.filter(|_| !frame.input.is_empty()) {
            div { (decoded::call(labels, to, &frame.input).unwrap_or_else(|| raw(&frame.input))) }
        }
        @if let Some(error) = &frame.error {
            div {
                span.bad { "✗ " (error) }
                @if !frame.output.is_empty() {
                    ": " (decoded::revert(labels, frame.to, &frame.output).unwrap_or_else(|| raw(&frame.output)))
                }
            }
        } @else if let Some(to) = callee.filter(|_| !frame.output.is_empty()) {
            div {
                small { "returned " }
                (decoded::output(labels, to, &frame.input, &frame.output).unwrap_or_else(|| raw(&frame.output)))
            }
        }
    }
}
