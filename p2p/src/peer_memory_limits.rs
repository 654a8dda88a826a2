//! Limits the memory that one peer's unprocessed frames, gossip batches and requests occupy
//! anywhere in the node.
//!
//! The bytes that the application receives hold a share of their peer's budget, and release it when
//! their last clone is dropped. A peer that has exhausted its budget is not read for a while, which
//! does not affect other peers.

use bytes::Bytes;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use tokio::sync::Notify;

/// Maximum bytes that one peer's unprocessed messages may occupy, including [`KEPT_OVERHEAD_BYTES`]
/// for each frame, batch and request. Above this limit, the peer's direct stream is not read.
pub const PEER_BYTES_MAX: usize = 16 * 1024 * 1024;
/// The assumed memory overhead of one unprocessed frame, batch or request, in bytes. It covers its
/// queue entry and its decoded form.
pub const KEPT_OVERHEAD_BYTES: usize = 512;

/// The size of a peer's unprocessed messages, in bytes, above which its requests are not answered.
pub(crate) const WITH_REQUEST_BYTES_MAX: usize = 10 * 1024 * 1024;
/// The size of a peer's unprocessed messages, in bytes, above which its gossip is ignored. Gossip
/// therefore never prevents a direct frame from being read.
pub(crate) const WITH_GOSSIP_BYTES_MAX: usize = 8 * 1024 * 1024;
/// Maximum total size of the responses that one peer has not read yet, in bytes.
pub(crate) const ANSWERS_BYTES_MAX: usize = 4 * crate::RESPONSE_BYTES_MAX;

const _: () = assert!(WITH_GOSSIP_BYTES_MAX < WITH_REQUEST_BYTES_MAX);
const _: () = assert!(
    WITH_REQUEST_BYTES_MAX + crate::FRAME_BYTES_MAX + KEPT_OVERHEAD_BYTES <= PEER_BYTES_MAX,
    "gossip and requests leave room for the longest frame"
);

/// A count of the bytes that one peer's incoming messages, or its outgoing responses, currently occupy.
#[derive(Debug, Default)]
pub(crate) struct Budget {
    waiting: AtomicUsize,
    /// The notification that is sent whenever a share of the budget is released.
    freed: Notify,
}

impl Budget {
    pub(crate) fn waiting(&self) -> usize {
        self.waiting.load(Ordering::Relaxed)
    }

    /// Reserves `bytes` of the budget. Returns `None` if the total would then exceed `max`.
    pub(crate) fn take(self: &Arc<Self>, bytes: usize, max: usize) -> Option<Share> {
        let bytes = bytes + KEPT_OVERHEAD_BYTES;
        let room = |waiting| Some(waiting + bytes).filter(|waiting| *waiting <= max);
        self.waiting.try_update(Ordering::Relaxed, Ordering::Relaxed, room).ok()?;
        Some(Share { budget: Arc::clone(self), bytes })
    }

    /// Waits until `bytes` fit within [`PEER_BYTES_MAX`], and reserves them. Only one task may wait
    /// at a time.
    pub(crate) async fn room(self: &Arc<Self>, bytes: usize) -> Share {
        loop {
            if let Some(share) = self.take(bytes, PEER_BYTES_MAX) {
                return share;
            }
            self.freed.notified().await;
        }
    }
}

/// A reservation in a peer's memory budget, which is released when it is dropped.
#[derive(Debug)]
pub(crate) struct Share {
    budget: Arc<Budget>,
    bytes: usize,
}

impl Drop for Share {
    fn drop(&mut self) {
        self.budget.waiting.fetch_sub(self.bytes, Ordering::Relaxed);
        // If no task is waiting yet, the notification is stored, so the next waiter checks again.
        self.budget.freed.notify_one();
    }
}

struct Kept<T> {
    bytes: T,
    _share: Share,
}

impl<T: AsRef<[u8]>> AsRef<[u8]> for Kept<T> {
    fn as_ref(&self) -> &[u8] {
        self.bytes.as_ref()
    }
}

impl Share {
    /// Attaches this reservation to `bytes`, so that it is released when their last clone is dropped.
    pub(crate) fn keep(self, bytes: impl AsRef<[u8]> + Send + 'static) -> Bytes {
        Bytes::from_owner(Kept { bytes, _share: self })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::FutureExt;

    #[test]
    fn bytes_count_until_their_last_clone_is_dropped() {
        let budget = Arc::new(Budget::default());
        let bytes = budget.take(3, PEER_BYTES_MAX).unwrap().keep(vec![1, 2, 3]);
        assert_eq!((&bytes[..], budget.waiting()), (&[1, 2, 3][..], 3 + KEPT_OVERHEAD_BYTES));
        let part = bytes.slice(1..2);
        drop(bytes);
        assert_eq!(budget.waiting(), 3 + KEPT_OVERHEAD_BYTES);
        drop(part);
        assert_eq!(budget.waiting(), 0);
    }

    #[test]
    fn each_kind_has_its_bound_and_empty_ones_fill_it_too() {
        for max in [WITH_GOSSIP_BYTES_MAX, WITH_REQUEST_BYTES_MAX, PEER_BYTES_MAX, ANSWERS_BYTES_MAX] {
            let budget = Arc::new(Budget::default());
            let mut shares: Vec<_> = std::iter::from_fn(|| budget.take(0, max)).collect();
            assert_eq!(shares.len(), max / KEPT_OVERHEAD_BYTES);
            assert_eq!(budget.waiting(), max, "what was refused does not count");
            shares.pop();
            assert!(budget.take(0, max).is_some(), "room again");
        }
    }

    #[test]
    fn who_waits_for_room_gets_it_when_enough_is_given_back() {
        let budget = Arc::new(Budget::default());
        let half = PEER_BYTES_MAX / 2 - KEPT_OVERHEAD_BYTES;
        let shares = [half, half].map(|bytes| budget.take(bytes, PEER_BYTES_MAX).unwrap());
        let mut waiting = Box::pin(budget.room(half + 1));
        assert!(waiting.as_mut().now_or_never().is_none());
        let [first, second] = shares;
        drop(first);
        assert!(waiting.as_mut().now_or_never().is_none(), "not enough");
        drop(second);
        assert!(waiting.as_mut().now_or_never().is_some());
    }
}
