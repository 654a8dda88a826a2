//! Trace events that follow a transaction and its block through the node.
//!
//! The events have the target `quorate::way` and the level `trace`. While they are disabled, each costs one flag check.

use super::metrics::Stage;
use quorate_consensus::{Effect, Input, Message, Outgoing, Record, Unsigned};
use quorate_types::{Height, Transaction, TransactionId};
use tracing::{Level, Span};

/// Creates a tracing span for a stage, with the block's height if the stage concerns a block. Events that are
/// emitted during the stage belong to the span.
pub(crate) fn span(stage: Stage, height: Option<Height>) -> Span {
    let height = height.map(|height| height.0);
    tracing::debug_span!(target: "quorate::way", "stage", otel.name = ?stage, height)
}

/// Records that these transactions have reached the given stage. `height` is that of their block, if they are
/// in one.
pub(crate) fn trace<'a>(
    transactions: impl IntoIterator<Item = &'a Transaction>,
    stage: &'static str,
    height: Option<Height>,
) {
    if tracing::enabled!(target: "quorate::way", Level::TRACE) {
        for transaction in transactions {
            trace_one(transaction.id(), stage, height);
        }
    }
}

/// Records that one transaction has reached the given stage.
pub(crate) fn trace_one(id: TransactionId, stage: &'static str, height: Option<Height>) {
    let height = height.map(|height| height.0);
    tracing::trace!(target: "quorate::way", transaction = %id, stage, height);
}

/// Emits a trace event for an input of the consensus core that concerns a block.
pub(crate) fn trace_input(input: &Input) {
    let stage = match input {
        Input::Batch { .. } => "batch made",
        Input::Message(message) if matches!(message.get(), Message::Proposal(_)) => "Proposal heard",
        Input::Validated { .. } => "block valid",
        Input::BodyStored(_) => "body durable",
        Input::Persisted(_) => "vote durable",
        _ => return,
    };
    tracing::trace!(target: "quorate::way", stage);
}

/// Emits a trace event for an effect of the consensus core that concerns a block.
pub(crate) fn trace_effect(effect: &Effect) {
    let (stage, height) = match effect {
        Effect::RequestBatch { height, .. } => ("batch wanted", *height),
        Effect::Broadcast(Outgoing::Own(Unsigned::Proposal(_, _, block))) => {
            ("Proposal sent", block.height())
        }
        Effect::Broadcast(Outgoing::Own(Unsigned::Prepare(vote))) => ("Prepare sent", vote.height),
        Effect::Persist(_, Record::Commit(vote, _)) => ("prepared", vote.height),
        Effect::Broadcast(Outgoing::Own(Unsigned::Commit(vote))) => ("Commit sent", vote.height),
        Effect::Commit { block, .. } => ("certified", block.height()),
        _ => return,
    };
    tracing::trace!(target: "quorate::way", stage, height = height.0);
}
