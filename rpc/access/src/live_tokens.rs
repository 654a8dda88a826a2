//! Replaces the API tokens of a running server, and records when each was last used.

use crate::tokens::{KnownToken, Tokens};
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::SystemTime;
use tokio::sync::watch;

/// The API tokens that a running server accepts. A clone is another handle to the same server.
#[derive(Clone, Debug)]
pub struct LiveTokens {
    pub(crate) current: watch::Sender<Tokens>,
    /// The time of each token's latest use, by the token's hash.
    pub(crate) uses: Arc<Mutex<BTreeMap<String, SystemTime>>>,
}

impl LiveTokens {
    /// Creates the handle with the tokens that the server accepts first.
    #[must_use]
    pub fn new(tokens: Tokens) -> Self {
        Self { current: watch::Sender::new(tokens), uses: Arc::default() }
    }

    /// Replaces the tokens for all later requests. Event streams, downloads and WebSocket connections end if their token
    /// is gone or has other permissions now. Other calls that are under way are completed.
    pub fn replace(&self, tokens: Tokens) {
        self.uses.lock().retain(|hash, _| tokens.by_hash.contains_key(hash));
        self.current.send_replace(tokens);
    }

    /// Returns the hash of every current token in lower-case hex, with the time of its latest use since the server
    /// started. A token is in use as long as it has an open stream.
    #[must_use]
    pub fn last_uses(&self) -> BTreeMap<String, Option<SystemTime>> {
        let tokens = self.current.borrow().clone();
        let uses = self.uses.lock();
        tokens.by_hash.keys().map(|hash| (hash.clone(), uses.get(hash).copied())).collect()
    }

    /// Returns whether the current tokens make calls that do not concern private data require a token.
    #[must_use]
    pub fn are_required(&self) -> bool {
        self.current.borrow().are_required()
    }

    /// Returns the reason why the tokens are [suspended](Tokens::suspended), if they are.
    #[must_use]
    pub fn suspension(&self) -> Option<&'static str> {
        self.current.borrow().suspension
    }

    pub(crate) fn note_use(&self, token: &KnownToken, now: SystemTime) {
        let mut uses = self.uses.lock();
        if let Some(used) = uses.get_mut(&token.hash) {
            *used = now;
        } else {
            uses.insert(token.hash.clone(), now);
        }
    }
}
