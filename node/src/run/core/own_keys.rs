//! Which of the own keys votes: the one that has a seat in the core's epoch, by its own record (R46, R47).

use super::Core;
use quorate_consensus::Input;
use quorate_consensus::message::EpochContext;
use quorate_types::PublicKey;
use quorate_types::state::{StateKey, StateValue};
use std::sync::Arc;

impl Core {
    /// An epoch begins: tells the core whether this node has a seat in it, and if another key has that, what it has signed.
    pub(super) async fn enter(&mut self, context: EpochContext) -> Input {
        if let Some(me) = self.votes.key().and_then(|key| context.set.index_of(key)) {
            return Input::EpochStarted { context, me: Some(me) };
        }
        match self.votes.take_seat(Arc::clone(&context.set)).await {
            Some((me, record)) => {
                tracing::info!(seat = me.0, "this node votes with a new key");
                Input::KeyChanged { context, me, record: Box::new(record) }
            }
            None => {
                if self.replica.seat().is_some() {
                    tracing::warn!("no key of this node has a seat any more: it follows without voting");
                }
                Input::EpochStarted { context, me: None }
            }
        }
    }

    /// R46: keys that had a seat and have none now are erased with their records; never those whose seat is yet to come. Now is
    /// the core's epoch, of which it holds a certificate: the ledger may be in the next one by the time that it is read.
    pub(super) fn erase_old_keys(&self) {
        let (now, reader) = (Arc::clone(&self.context.borrow()), self.reader.clone());
        self.votes.erase(move |key: PublicKey| {
            let seated = reader.get(&StateKey::Seated(key));
            let had_seat = matches!(seated, Ok(Some(StateValue::Seated(since))) if since < now.epoch);
            had_seat && now.set.index_of(key).is_none()
        });
    }
}
