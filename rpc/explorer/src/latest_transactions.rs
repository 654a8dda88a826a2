//! Finds the latest transactions, however many empty blocks an idle chain has added since.
//!
//! The search needs no index. It remembers the runs of empty blocks that it has passed, so that it reads each header once.

use crate::error::Result;
use parking_lot::Mutex;
use quorate_ledger::Reader;
use quorate_rpc_types::block::TransactionAnswer;
use quorate_types::Height;
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The number of transactions that the search looks for.
const TRANSACTIONS_MAX: usize = 10;

/// Runs of empty blocks, as a map from each run's highest height to the height just below its lowest.
type Runs = BTreeMap<Height, Height>;

/// The runs of empty blocks between the latest transactions.
#[derive(Default)]
pub(crate) struct EmptyBlocks(Mutex<Runs>);

/// The result of a search.
pub(crate) struct LatestTransactions {
    /// The transactions, newest first.
    pub(crate) found: Vec<TransactionAnswer>,
    /// Whether the search has ended within its time limit. Otherwise the next one continues it.
    pub(crate) is_complete: bool,
}

impl EmptyBlocks {
    /// Searches the ledger for up to `time`.
    pub(crate) fn latest_transactions(&self, reader: &Reader, time: Duration) -> Result<LatestTransactions> {
        let known = || self.0.lock();
        let mut runs = known().clone();
        let latest = search(reader, &mut runs, Instant::now() + time)?;
        *known() = runs;
        Ok(latest)
    }
}

fn search(reader: &Reader, runs: &mut Runs, deadline: Instant) -> Result<LatestTransactions> {
    let mut found = Vec::new();
    let mut height = reader.tip().height;
    while found.len() < TRANSACTIONS_MAX {
        let is_empty =
            |height| Ok(reader.header(height)?.is_some_and(|header| header.transaction_count == 0));
        match skip_empty(runs, height, is_empty, || Instant::now() >= deadline)? {
            Some(next) => height = next,
            None => return Ok(LatestTransactions { found, is_complete: false }),
        }
        // The search ends at genesis, or below the blocks that the node stores.
        let Some(committed) = reader.block(height)? else { break };
        let header = &committed.block.header;
        let pairs = committed.block.transactions.iter().zip(&committed.receipts);
        let newest = (0..header.transaction_count).zip(pairs).rev().take(TRANSACTIONS_MAX - found.len());
        found.extend(
            newest.map(|(index, (one, receipt))| TransactionAnswer::new(header, index, one, receipt)),
        );
        height = height.previous();
    }
    runs.retain(|top, _| *top > height);
    Ok(LatestTransactions { found, is_complete: true })
}

/// Returns the highest block up to `top` that is not empty, or `None` if the time ends first. It joins the runs that it passes.
fn skip_empty(
    runs: &mut Runs,
    top: Height,
    is_empty: impl Fn(Height) -> Result<bool>,
    is_late: impl Fn() -> bool,
) -> Result<Option<Height>> {
    let mut height = top;
    let found = loop {
        if let Some(below) = runs.remove(&height) {
            height = below;
        } else if height == Height::ZERO || !is_empty(height)? {
            break Some(height);
        } else if is_late() {
            break None;
        } else {
            height = height.previous();
        }
    };
    if height < top {
        runs.insert(top, height);
    }
    Ok(found)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::cell::Cell;

    #[test]
    fn an_interrupted_search_continues_and_a_finished_one_reads_only_new_headers() {
        let mut runs = Runs::new();
        let mut search = |top| {
            let reads = Cell::new(0);
            let is_empty = |height| {
                reads.set(reads.get() + 1);
                Ok(height != Height(5))
            };
            let found = skip_empty(&mut runs, Height(top), is_empty, || reads.get() > 60).unwrap();
            (found, reads.get())
        };
        assert_eq!(search(100), (None, 61));
        assert_eq!(search(101), (Some(Height(5)), 37));
        assert_eq!(search(103), (Some(Height(5)), 3));
        assert_eq!(search(4), (Some(Height::ZERO), 4));
        assert_eq!(runs.len(), 2);
    }
}
