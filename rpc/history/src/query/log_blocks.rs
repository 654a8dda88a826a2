//! [`LogBlocks`], which finds the blocks that have logs with given addresses and first topics (rule C37 in
//! `docs/internals/contracts.md`).

use super::Query;
use crate::error::Result;
use crate::keys::Position;
use crate::store::Store;
use crate::terms::{Postings, Term};
use quorate_types::{Address, Height, Word};

/// A log search with more pairs of address and topic than this looks up only the addresses in the index.
const PAIRS: usize = 1_000;

/// A forward search for the blocks that may have matching logs.
///
/// It rules out only blocks that the index covers. A caller that reads all other blocks misses no log, even while the
/// index lags, starts after the oldest block, or is damaged.
pub struct LogBlocks<'a> {
    query: &'a Query<'a>,
    store: &'a Store,
    /// The index's list of matching transactions for each searched address, topic or pair of both, in ascending order.
    lists: Vec<Postings<'a>>,
    /// The last block that can be ruled out.
    last: Height,
}

impl Query<'_> {
    /// Starts a search up to the height of this query, for logs that have one of `addresses` and one of `topics` as their
    /// first topic. An empty list matches everything.
    ///
    /// Returns `None` if both lists are empty, or if there is no index of the history at the moment.
    #[must_use]
    pub fn log_blocks(&self, addresses: &[Address], topics: &[Word]) -> Option<LogBlocks<'_>> {
        let indexed = self.indexed.as_ref().filter(|indexed| indexed.store.coverage().history)?;
        let pairs = |address: &Address| {
            let address = *address;
            topics.iter().map(move |topic| Term::log(address, *topic))
        };
        let terms: Vec<_> = match addresses.len().saturating_mul(topics.len()) {
            1..=PAIRS => addresses.iter().flat_map(pairs).collect(),
            _ if addresses.is_empty() => topics.iter().copied().map(Term::log_topic).collect(),
            _ => addresses.iter().copied().map(Term::log_address).collect(),
        };
        let store = &*indexed.store;
        let last = indexed.height.min(self.height);
        let list = |term| Postings::new(store, Some(term), Position::end_of(last), false);
        let lists: Vec<_> = terms.into_iter().map(list).collect();
        (!lists.is_empty()).then_some(LogBlocks { query: self, store, lists, last })
    }
}

impl LogBlocks<'_> {
    /// Returns the first block at or after `from` that the index does not rule out. `from` must never decrease.
    pub fn next_from(&mut self, from: Height) -> Height {
        if !self.covers(from) {
            return from;
        }
        match self.seek(from) {
            // A merge may have dropped pruned blocks during the search.
            Ok(next) if self.covers(from) => next,
            Ok(_) => from,
            Err(error) => {
                tracing::warn!(%error, "cannot read the index of logs, so the query scans the blocks");
                self.last = Height::ZERO;
                from
            }
        }
    }

    fn covers(&self, height: Height) -> bool {
        // Height 0 has no logs.
        let first = height.max(Height(1));
        first <= self.last && first > self.query.floor(Some(self.store))
    }

    fn seek(&mut self, from: Height) -> Result<Height> {
        let mut next = self.last.next();
        for list in &mut self.lists {
            next = list.seek(Position::new(from, 0))?.map_or(next, |found| found.height().min(next));
        }
        Ok(next)
    }
}
