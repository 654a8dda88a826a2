//! Switches to the consensus key that belongs to the new epoch's validator set, with that key's vote log (rules R46,
//! R47 in `docs/internals/protocol.md`).

use super::Core;
use quorate_consensus::Input;
use quorate_consensus::message::EpochContext;
use quorate_types::state::{StateKey, StateValue};
use std::sync::Arc;

impl Core {
    /// Returns the core's input for a new epoch. It says whether this node is a validator in that epoch, and
    /// includes the new key's vote log if the consensus key has changed.
    pub(super) async fn enter(&mut self, context: EpochContext) -> Input {
        if let Some(me) = self.votes.key().and_then(|key| context.set.index_of(key)) {
            return Input::EpochStarted { context, me: Some(me) };
        }
        match self.votes.select_key(Arc::clone(&context.set)).await {
            Some((me, record)) => {
                tracing::info!(seat = me.0, "this node now votes with a new consensus key");
                Input::KeyChanged { context, me, record: Box::new(record) }
            }
            None => {
                if self.replica.own_index().is_some() {
                    tracing::warn!(
                        "none of this node's consensus keys is in the new validator set, so it follows the \
                         chain without voting"
                    );
                }
                Input::EpochStarted { context, me: None }
            }
        }
    }

    /// Erases the keys that have left the validator set, together with their vote logs (rule R46 in
    /// `docs/internals/protocol.md`). A failed erasure is retried at the next start or epoch.
    pub(super) async fn erase_old_keys(&self) {
        let Some(held) = self.votes.keys().await else { return };
        for key in held.consensus {
            // The state records the epoch in which each key joined the validator set.
            let joined_in = match self.reader.get(&StateKey::Seated(key)) {
                Ok(Some(StateValue::Seated(epoch))) => Some(epoch),
                _ => None,
            };
            if self.replica.is_retired(key, joined_in) {
                self.votes.erase(key);
            }
        }
    }
}
