//! The most recent verified transactions from each peer and from local clients. No source can evict another's entries.

use hashbrown::HashMap;
use quorate_p2p::NetworkKey;
use quorate_types::{ShortId, Transaction};
use std::collections::VecDeque;

/// The peer that sent a transaction, or `None` if it came from a local client, from the saved mempool, or
/// from the executor's validation of a block.
pub(crate) type Origin = Option<NetworkKey>;

/// The number of most recent transactions from each source (a peer, or all local clients) that stay cached
/// until they are committed. It exceeds the mempool's capacity.
const EACH_MAX: usize = 131_072;
/// The maximum memory for the cached transactions of one source (a peer, or all local clients), in bytes.
const EACH_BYTES_MAX: usize = 32 * 1024 * 1024;
/// The memory for the cached transactions of one source while the node is above its memory budget, in bytes.
/// It holds a full block of the default size.
const EACH_BYTES_REDUCED: usize = 8 * 1024 * 1024;

#[derive(Debug, Default)]
pub(super) struct Verified {
    all: HashMap<ShortId, (Origin, Transaction)>,
    /// The cached transactions of each source (a peer, or all local clients). The map is small because only
    /// allowlisted peers can connect.
    shares: HashMap<Origin, Share>,
    is_reduced: bool,
}

#[derive(Debug, Default)]
struct Share {
    /// The ids in order of arrival, including some whose transactions have since been removed.
    order: VecDeque<ShortId>,
    bytes: usize,
}

impl Verified {
    pub(super) fn get(&self, id: ShortId) -> Option<&Transaction> {
        self.all.get(&id).map(|(_, transaction)| transaction)
    }

    pub(super) fn bytes(&self) -> usize {
        self.shares.values().map(|share| share.bytes).sum()
    }

    /// Checks whether this exact transaction is cached. Its id is the hash of all its bytes, including the
    /// signatures.
    pub(super) fn has(&self, transaction: &Transaction) -> bool {
        self.get(transaction.id().short()).is_some_and(|known| known.id() == transaction.id())
    }

    pub(super) fn add(&mut self, by: Origin, transaction: &Transaction) {
        let id = transaction.id().short();
        self.remove(id);
        self.all.insert(id, (by, transaction.clone()));
        let share = self.shares.entry(by).or_default();
        share.bytes += transaction.footprint();
        share.order.push_back(id);
        self.trim(by);
    }

    /// Switches between the reduced and the full size of the cache.
    pub(super) fn reduce(&mut self, is_reduced: bool) {
        self.is_reduced = is_reduced;
        let sources: Vec<_> = self.shares.keys().copied().collect();
        sources.into_iter().for_each(|by| self.trim(by));
    }

    /// Removes the oldest transactions of a source that exceeds its limits.
    fn trim(&mut self, by: Origin) {
        let bytes_max = if self.is_reduced { EACH_BYTES_REDUCED } else { EACH_BYTES_MAX };
        while let Some(share) = self.shares.get_mut(&by)
            && let Some(oldest) = share.order.front().copied()
        {
            // The transaction may have been removed, and then added again by another source.
            let is_there = self.all.get(&oldest).is_some_and(|(of, _)| *of == by);
            if is_there && share.bytes <= bytes_max && share.order.len() <= EACH_MAX {
                return;
            }
            share.order.pop_front();
            if is_there {
                self.remove(oldest);
            }
        }
    }

    pub(super) fn remove(&mut self, id: ShortId) {
        if let Some((by, transaction)) = self.all.remove(&id)
            && let Some(share) = self.shares.get_mut(&by)
        {
            share.bytes -= transaction.footprint();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::transactions;
    use quorate_p2p::NetworkKey;

    const PEER: Origin = Some(NetworkKey([1; 32]));

    #[test]
    fn so_many_of_each_are_remembered_with_those_that_were_committed() {
        let all = transactions(0..EACH_MAX as u64 + 1, 180);
        let mut verified = Verified::default();
        verified.add(None, &all[0]);
        verified.add(PEER, &all[1]);
        for one in &all[2..] {
            assert!(verified.has(&all[1]));
            verified.add(PEER, one);
            verified.remove(one.id().short());
        }
        assert!(verified.has(&all[1]), "with it there are just as many");
        verified.add(PEER, &all[2]);
        assert_eq!([0, 1, 2].map(|at| verified.has(&all[at])), [true, false, true], "its own goes first");
        assert_eq!(verified.shares[&PEER].bytes, all[2].footprint());
    }

    #[test]
    fn what_is_committed_in_its_order_takes_no_room() {
        let all = transactions(0..100, 180);
        let mut verified = Verified::default();
        for (one, committed) in all[1..].iter().zip(&all) {
            verified.add(PEER, one);
            verified.remove(committed.id().short());
        }
        assert_eq!(verified.shares[&PEER].order.len(), 2);
    }

    #[test]
    fn so_many_bytes_of_each_are_known() {
        const BYTES: usize = 16_384;
        let all = transactions(0..(EACH_BYTES_MAX / BYTES) as u64, BYTES);
        let mut verified = Verified::default();
        verified.add(None, &all[0]);
        for one in &all[1..] {
            verified.add(PEER, one);
            assert!(verified.shares[&PEER].bytes <= EACH_BYTES_MAX);
        }
        let each = all[0].footprint();
        assert_eq!(verified.all.len(), EACH_BYTES_MAX / each + 1);
        assert!(verified.has(&all[0]) && !verified.has(&all[1]));
    }
}
