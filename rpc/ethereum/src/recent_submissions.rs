//! The hashes of the Ethereum transactions that this API has recently put into the mempool.
//!
//! Filters and subscriptions of pending transactions follow this record.

use parking_lot::Mutex;
use quorate_types::Word;
use std::collections::{HashSet, VecDeque};
use tokio::sync::watch;

/// Maximum number of remembered transactions. They take about 3 MiB.
const RECENT_SUBMISSIONS_MAX: usize = 25_000;

#[derive(Debug, Default)]
pub(crate) struct RecentSubmissions {
    entries: Mutex<Entries>,
    /// The number of transactions that have ever been recorded. Filters and subscriptions use it as a cursor.
    count: watch::Sender<u64>,
}

#[derive(Debug, Default)]
struct Entries {
    order: VecDeque<Word>,
    hashes: HashSet<Word>,
    /// The number of hashes that were evicted, which is the cursor of the oldest one in `order`.
    forgotten: u64,
}

impl RecentSubmissions {
    pub(crate) fn record(&self, hash: Word) {
        let mut entries = self.entries.lock();
        if !entries.hashes.insert(hash) {
            return;
        }
        if entries.order.len() == RECENT_SUBMISSIONS_MAX
            && let Some(oldest) = entries.order.pop_front()
        {
            entries.hashes.remove(&oldest);
            entries.forgotten += 1;
        }
        entries.order.push_back(hash);
        self.count.send_modify(|count| *count += 1);
    }

    pub(crate) fn contains(&self, hash: Word) -> bool {
        self.entries.lock().hashes.contains(&hash)
    }

    pub(crate) fn count(&self) -> watch::Receiver<u64> {
        self.count.subscribe()
    }

    /// Returns up to `limit` hashes from the cursor on, and advances the cursor. Also returns whether hashes after the
    /// cursor had already been forgotten.
    pub(crate) fn since(&self, cursor: &mut u64, limit: usize) -> (Vec<Word>, bool) {
        let entries = self.entries.lock();
        let has_gap = *cursor < entries.forgotten;
        let start = (*cursor).max(entries.forgotten);
        let skipped = usize::try_from(start - entries.forgotten).unwrap_or(usize::MAX);
        let hashes: Vec<_> = entries.order.iter().skip(skipped).take(limit).copied().collect();
        *cursor = start + hashes.len() as u64;
        (hashes, has_gap)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_oldest_submission_is_forgotten_and_a_cursor_notices() {
        let recent = RecentSubmissions::default();
        let hash = |n: usize| Word::from(n as u128);
        (0..=RECENT_SUBMISSIONS_MAX).for_each(|n| recent.record(hash(n)));
        assert_eq!((recent.contains(hash(0)), recent.contains(hash(1))), (false, true));
        let mut cursor = 0;
        assert_eq!(recent.since(&mut cursor, 2), (vec![hash(1), hash(2)], true));
        assert_eq!(recent.since(&mut cursor, 1), (vec![hash(3)], false));
    }
}
