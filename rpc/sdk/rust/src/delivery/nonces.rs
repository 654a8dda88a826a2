//! Hands out the nonces of one account to concurrent calls.
//!
//! A wrong guess here costs only time. Whether a payment may be signed again is decided in `attempts.rs`, by proofs.

use super::attempts::{Delivered, UndeliveredReason};
use crate::lock::lock;
use quorate_rpc_types::status::PendingNonceView;
use quorate_types::Nonce;
use std::collections::BTreeSet;
use std::sync::{Arc, Mutex};
use std::time::Duration;

/// An account that has been idle for this long asks a node for its nonce again, because others may have used it.
const IDLE: Duration = Duration::from_secs(1);

/// The nonces of one account.
#[derive(Debug, Default)]
pub struct Nonces(Mutex<State>);

#[derive(Debug, Default)]
struct State {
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
    /// Creates the nonces of an account that count from its committed nonce, whatever transactions are pending.
    #[must_use]
    pub fn starting_at(committed: Nonce) -> Arc<Self> {
        let state = State { next: committed, active_at: Some(Duration::ZERO), ..State::default() };
        Arc::new(Self(Mutex::new(state)))
    }

    /// Checks whether a node must be asked before the next nonce is reserved.
    #[must_use]
    pub fn is_stale(&self, now: Duration) -> bool {
        let state = lock(&self.0);
        state.active_at.is_none_or(|at| state.held.is_empty() && now.saturating_sub(at) > IDLE)
    }

    /// Updates the nonce state from a node's report of the account's committed and pending nonces.
    pub fn observe(&self, view: &PendingNonceView, now: Duration) {
        let mut state = lock(&self.0);
        if state.held.is_empty() {
            // If the pending transaction with the next nonce is invalid, it blocks all later ones. Its nonce is handed out
            // again, so that the next transaction replaces it.
            let is_replaceable = view.blocked.is_some() && view.nonce >= state.committed;
            state.free = is_replaceable.then_some(view.nonce).into_iter().collect();
            state.next = state.committed;
        }
        state.free.retain(|nonce| *nonce >= view.nonce);
        state.next = state.next.max(view.pending_nonce);
        state.active_at = Some(now);
    }

    /// Reserves the next nonce.
    #[must_use]
    pub fn reserve(self: &Arc<Self>) -> Reserved {
        let mut state = lock(&self.0);
        let nonce = state.free.pop_first().unwrap_or_else(|| {
            while state.held.contains(&state.next) && state.next.0 < u64::MAX {
                state.next = state.next.next();
            }
            let nonce = state.next;
            state.next = nonce.next();
            nonce
        });
        state.held.insert(nonce);
        Reserved { nonce, nonces: Arc::clone(self), is_taken: false }
    }

    /// Reserves a particular nonce, unless a running call holds it.
    #[must_use]
    pub fn claim(self: &Arc<Self>, nonce: Nonce) -> Option<Reserved> {
        let mut state = lock(&self.0);
        state.free.remove(&nonce);
        state.held.insert(nonce).then(|| Reserved { nonce, nonces: Arc::clone(self), is_taken: false })
    }
}

/// A nonce that one call holds. Dropping it gives the nonce back, unless it was marked as used.
#[derive(Debug)]
pub struct Reserved {
    /// The reserved nonce.
    pub nonce: Nonce,
    nonces: Arc<Nonces>,
    is_taken: bool,
}

impl Reserved {
    /// Records the result of delivering the transaction with this nonce.
    pub fn settle<E>(self, delivered: &Delivered<E>, now: Duration) {
        match delivered.as_ref().map_err(|undelivered| undelivered.reason) {
            Ok(None) => self.submitted(),
            Ok(Some(_)) => self.committed(Some(now)),
            Err(UndeliveredReason::Overtaken | UndeliveredReason::Replaced) => self.committed(None),
            Err(UndeliveredReason::Unknown) => lock(&self.nonces.0).active_at = None,
            Err(UndeliveredReason::Rejected | UndeliveredReason::Expired) => {}
        }
    }

    /// Records that a transaction with this nonce is in a mempool.
    pub fn submitted(mut self) {
        self.is_taken = true;
    }

    /// Records that the nonce is committed. Pass the time if it was this call's transaction, and `None` if another
    /// process has used it, so that a node is asked for the next one.
    pub fn committed(self, own_at: Option<Duration>) {
        let mut state = lock(&self.nonces.0);
        let committed = state.committed.max(self.nonce.next());
        state.free.retain(|nonce| *nonce >= committed);
        (state.committed, state.next) = (committed, state.next.max(committed));
        state.active_at = state.active_at.and(own_at);
    }
}

impl Drop for Reserved {
    fn drop(&mut self) {
        let state = &mut *lock(&self.nonces.0);
        state.held.remove(&self.nonce);
        if !self.is_taken && (state.committed..state.next).contains(&self.nonce) {
            state.free.insert(self.nonce);
        }
        while state.next > Nonce::ZERO && state.free.remove(&state.next.previous()) {
            state.next = state.next.previous();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::Height;

    fn synced(nonce: u64) -> Arc<Nonces> {
        let nonces = Arc::<Nonces>::default();
        observe(&nonces, nonce);
        nonces
    }

    fn observe(nonces: &Nonces, nonce: u64) {
        nonces.observe(&PendingNonceView::new(Nonce(nonce), &[], None, Height(1)), Duration::ZERO);
    }

    #[test]
    fn a_nonce_that_is_given_back_is_handed_out_before_new_ones() {
        let nonces = synced(5);
        let [first, second, third] = [(); 3].map(|()| nonces.reserve());
        assert_eq!([first.nonce, second.nonce, third.nonce], [5, 6, 7].map(Nonce));
        assert!(nonces.claim(Nonce(6)).is_none(), "a running call's nonce is no gap");
        drop(second);
        let refill = nonces.reserve();
        let new = nonces.reserve();
        assert_eq!([refill.nonce, new.nonce], [6, 8].map(Nonce));
    }

    #[test]
    fn a_node_that_lags_cannot_turn_the_nonce_back_and_a_lost_nonce_asks_again() {
        let nonces = synced(5);
        nonces.reserve().committed(Some(Duration::ZERO));
        assert!(!nonces.is_stale(IDLE) && nonces.is_stale(2 * IDLE));
        observe(&nonces, 3);
        let lost = nonces.reserve();
        assert_eq!(lost.nonce, Nonce(6));
        lost.committed(None);
        assert!(nonces.is_stale(Duration::ZERO));
    }

    #[test]
    fn the_next_transaction_replaces_a_pending_one_that_has_become_invalid() {
        let nonces = Arc::<Nonces>::default();
        let view =
            PendingNonceView::new(Nonce(5), &[Nonce(5), Nonce(6)], Some("unauthorised".into()), Height(1));
        nonces.observe(&view, Duration::ZERO);
        let reserved = [(); 2].map(|()| nonces.reserve());
        assert_eq!(reserved.each_ref().map(|one| one.nonce), [5, 7].map(Nonce));
    }
}
