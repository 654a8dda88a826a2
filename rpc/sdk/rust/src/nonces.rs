//! Hands out the nonces of one account to concurrent calls.
//!
//! A wrong guess here costs only time. Whether a payment may be signed again is decided in `delivery.rs`, by proofs.

use crate::lock::lock;
use quorate_rpc_types::status::PendingNonceView;
use quorate_types::Nonce;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// An account that has been idle for this long asks a node for its nonce again, because others may have used it.
const IDLE: Duration = Duration::from_secs(1);

#[derive(Debug, Default)]
pub(crate) struct Nonces {
    /// The lowest nonce that has not been handed out.
    next: Nonce,
    /// All nonces below this one are committed.
    committed: Nonce,
    /// The nonces that running calls have reserved.
    held: BTreeSet<Nonce>,
    /// The nonces below `next` that were given back. They are handed out first, because later ones wait for them.
    free: BTreeSet<Nonce>,
    /// The time of the last activity, or `None` if a node must be asked before the next nonce is handed out.
    active_at: Option<Duration>,
}

impl Nonces {
    pub(crate) fn is_stale(&self, now: Duration) -> bool {
        self.active_at.is_none_or(|at| self.held.is_empty() && now.saturating_sub(at) > IDLE)
    }

    /// Updates the nonce state from a node's report of the account's committed and pending nonces.
    pub(crate) fn observe(&mut self, view: &PendingNonceView, now: Duration) {
        if self.held.is_empty() {
            self.free.clear();
            self.next = self.committed;
        }
        self.free.retain(|nonce| *nonce >= view.nonce);
        self.next = self.next.max(view.pending_nonce);
        self.active_at = Some(now);
    }

    fn take(&mut self) -> Nonce {
        let nonce = self.free.pop_first().unwrap_or_else(|| {
            while self.held.contains(&self.next) && self.next.0 < u64::MAX {
                self.next = self.next.next();
            }
            let nonce = self.next;
            self.next = nonce.next();
            nonce
        });
        self.held.insert(nonce);
        nonce
    }

    fn give_back(&mut self, nonce: Nonce, is_taken: bool) {
        self.held.remove(&nonce);
        if !is_taken && (self.committed..self.next).contains(&nonce) {
            self.free.insert(nonce);
        }
        while self.next > Nonce::ZERO && self.free.remove(&self.next.previous()) {
            self.next = self.next.previous();
        }
    }
}

/// A nonce that one call holds. Dropping it gives the nonce back, unless it was marked as used.
#[derive(Debug)]
pub(crate) struct Reserved {
    pub(crate) nonce: Nonce,
    nonces: Arc<Mutex<Nonces>>,
    is_taken: bool,
}

impl Reserved {
    /// Reserves the next nonce.
    pub(crate) fn next(nonces: &Arc<Mutex<Nonces>>) -> Self {
        Self { nonce: lock(nonces).take(), nonces: Arc::clone(nonces), is_taken: false }
    }

    /// Reserves a particular nonce, unless a running call holds it.
    pub(crate) fn claim(nonces: &Arc<Mutex<Nonces>>, nonce: Nonce) -> Option<Self> {
        let mut state = lock(nonces);
        state.free.remove(&nonce);
        state.held.insert(nonce).then(|| Self { nonce, nonces: Arc::clone(nonces), is_taken: false })
    }

    /// Records that a transaction with this nonce is in a mempool.
    pub(crate) fn submitted(mut self) {
        self.is_taken = true;
    }

    /// Records that the nonce is committed. Pass the time if it was this call's transaction, and `None` if another
    /// process has used it, so that a node is asked for the next one.
    pub(crate) fn committed(self, own_at: Option<Duration>) {
        let mut state = lock(&self.nonces);
        let committed = state.committed.max(self.nonce.next());
        state.free.retain(|nonce| *nonce >= committed);
        (state.committed, state.next) = (committed, state.next.max(committed));
        state.active_at = state.active_at.and(own_at);
    }
}

impl Drop for Reserved {
    fn drop(&mut self) {
        lock(&self.nonces).give_back(self.nonce, self.is_taken);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::Height;

    fn synced(nonce: u64) -> Arc<Mutex<Nonces>> {
        let nonces = Arc::default();
        observe(&nonces, nonce);
        nonces
    }

    fn observe(nonces: &Arc<Mutex<Nonces>>, nonce: u64) {
        lock(nonces).observe(&PendingNonceView::new(Nonce(nonce), &[], None, Height(1)), Duration::ZERO);
    }

    #[test]
    fn a_nonce_that_is_given_back_is_handed_out_before_new_ones() {
        let nonces = synced(5);
        let [first, second, third] = [(); 3].map(|()| Reserved::next(&nonces));
        assert_eq!([first.nonce, second.nonce, third.nonce], [5, 6, 7].map(Nonce));
        assert!(Reserved::claim(&nonces, Nonce(6)).is_none(), "a running call's nonce is no gap");
        drop(second);
        let (refill, new) = (Reserved::next(&nonces), Reserved::next(&nonces));
        assert_eq!([refill.nonce, new.nonce], [6, 8].map(Nonce));
    }

    #[test]
    fn a_node_that_lags_cannot_turn_the_nonce_back_and_a_lost_nonce_asks_again() {
        let nonces = synced(5);
        Reserved::next(&nonces).committed(Some(Duration::ZERO));
        assert!(!lock(&nonces).is_stale(IDLE) && lock(&nonces).is_stale(2 * IDLE));
        observe(&nonces, 3);
        let lost = Reserved::next(&nonces);
        assert_eq!(lost.nonce, Nonce(6));
        lost.committed(None);
        assert!(lock(&nonces).is_stale(Duration::ZERO));
    }
}
