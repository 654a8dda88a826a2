//! Keeps the consensus core from voting until the check after a start has finished (`sync/startup_check.rs`).
//!
//! The core signs nothing before its vote log records are durable (rules R10 to R12 in `docs/internals/protocol.md`), and
//! before a quorum of validators has sent it the newest votes of its own that they hold, which would reveal an outdated vote
//! log (rule R47 in `docs/internals/protocol.md`). The gate delays both inputs, which to the core is the same as a slow
//! disk and a slow network. Committed blocks from peers pass. If their certificates contain votes of this validator
//! that its vote log lacks, the core notices the loss.

use quorate_consensus::{Input, Message};
use quorate_types::ValidatorIndex;
use std::collections::BTreeMap;
use tokio::sync::oneshot;

pub(crate) struct StartGate {
    /// Completes when the startup check for blocks that only observers have is finished. It is `None` once
    /// the validator may vote.
    check: Option<oneshot::Receiver<()>>,
    /// The latest held-back confirmation that vote log records are durable, which covers all earlier ones.
    persisted: Option<Input>,
    /// Each validator's latest held-back response to this node's startup query for its own newest votes.
    answers: BTreeMap<ValidatorIndex, Input>,
}

impl StartGate {
    /// Creates a gate that keeps the consensus core from voting until the startup `check` completes. Without
    /// a check, the gate is open.
    pub(crate) const fn new(check: Option<oneshot::Receiver<()>>) -> Self {
        Self { check, persisted: None, answers: BTreeMap::new() }
    }

    /// Returns an input for the consensus core, or holds it back if it would let the core vote before the
    /// startup check has finished.
    pub(super) fn pass(&mut self, input: Input) -> Option<Input> {
        if self.check.is_none() {
            return Some(input);
        }
        match &input {
            Input::Persisted(_) => self.persisted = Some(input),
            Input::Message(message) => match message.get() {
                Message::Newest(answer) => drop(self.answers.insert(answer.signer, input.clone())),
                _ => return Some(input),
            },
            _ => return Some(input),
        }
        None
    }

    /// Waits until the startup check opens the gate, and returns the consensus core's inputs that were held
    /// back. Never completes on an open gate.
    pub(super) async fn opened(&mut self) -> Vec<Input> {
        let Some(check) = &mut self.check else { return std::future::pending().await };
        let _ = check.await;
        self.check = None;
        std::mem::take(&mut self.answers).into_values().chain(self.persisted.take()).collect()
    }
}
