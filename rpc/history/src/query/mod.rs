//! Queries of the index. They block on the disk, and each does a bounded amount of work.

mod actions;
mod blocks;
mod legacy_hash;
mod lists;
mod log_blocks;
mod past_state;
mod references;
mod search;
mod series;
mod statement;
mod statement_proof;

pub use log_blocks::LogBlocks;
pub use past_state::PastState;

use crate::error::{HistoryError, Result};
use crate::store::Store;
use crate::{History, Indexed};
use quorate_ledger::Reader;
use quorate_rpc_types::lists::Order;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::{Height, TimestampMs};
use std::time::Duration;

const NO_HISTORY: &str =
    "this node does not index history. Use another node, or ask its operator to set history = true";
const NO_LISTS: &str = "this server has no index of assets, accounts and data entries. Use another node";

/// A search returns a short page after this time.
const SEARCH_TIME: Duration = Duration::from_millis(250);

/// How often a query runs while pruning keeps removing the blocks that it reads.
const ATTEMPTS_MAX: usize = 4;

/// The ledger and its index as of one block.
#[derive(Debug)]
pub struct Query<'a> {
    /// The ledger that the queries read.
    pub reader: &'a Reader,
    history: Option<&'a History>,
    indexed: Option<Indexed>,
    height: Height,
    genesis_time: TimestampMs,
    /// Whether the chain replaced another one in a disaster recovery. If so, a period must not start before genesis.
    pub has_predecessor: bool,
    /// The time after which a search returns a short page. The default is 250 ms.
    pub search_time: Duration,
}

impl<'a> Query<'a> {
    /// Prepares queries as of the committed block at `height`. Call [`History::wait_for`] first, because queries fail
    /// if they need a block that is not indexed yet. Blocks and transactions can be listed without an index.
    #[must_use]
    pub fn new(
        reader: &'a Reader,
        history: Option<&'a History>,
        height: Height,
        genesis_time: TimestampMs,
    ) -> Self {
        let indexed = history.and_then(|history| history.indexed.borrow().clone());
        Self {
            reader,
            history,
            indexed,
            height,
            genesis_time,
            has_predecessor: false,
            search_time: SEARCH_TIME,
        }
    }

    /// Runs `query`, and repeats it if it has failed because the node pruned blocks while it ran. A request without a start
    /// begins at the oldest block, which is the next one to be pruned.
    ///
    /// # Errors
    /// Returns the query's error, or [`HistoryError::Overtaken`] if that happens in every attempt, or if the query's
    /// own block has been pruned.
    pub fn retry_if_pruned<T>(&self, mut query: impl FnMut(&Self) -> Result<T>) -> Result<T> {
        for _ in 0..ATTEMPTS_MAX {
            let first_block = self.reader.first_block();
            match query(self) {
                Err(HistoryError::Pruned { .. } | HistoryError::Behind { .. }) if self.is_outdated() => break,
                Err(HistoryError::Pruned { .. }) if self.reader.first_block() > first_block => {}
                result => return result,
            }
        }
        Err(HistoryError::Overtaken)
    }

    /// Checks whether the node has gone on and pruned the block of this query, so that only a new query can succeed.
    fn is_outdated(&self) -> bool {
        self.height.max(Height(1)) < self.reader.first_block().min(self.reader.tip().height)
    }

    /// Returns the index if it has reached `height`.
    fn indexed_up_to(&self, height: Height) -> Result<&Store> {
        match &self.indexed {
            Some(indexed) if indexed.height >= height => Ok(&indexed.store),
            behind => {
                let height = behind.as_ref().map_or(Height::ZERO, |indexed| indexed.height);
                Err(HistoryError::Behind { wanted: self.height, height })
            }
        }
    }

    fn lists(&self) -> Result<&Store> {
        self.history.ok_or(HistoryError::NotIndexed(NO_LISTS))?;
        self.indexed_up_to(self.height)
    }

    /// Returns the index of the history, which may be behind. [`Self::state_at`], [`Self::time_of`] and
    /// [`Self::last_before`] fail for the heights that it has not reached.
    fn past(&self) -> Result<&Store> {
        self.history.filter(|history| history.with_history).ok_or(HistoryError::NotIndexed(NO_HISTORY))?;
        self.indexed_up_to(Height::ZERO)
    }

    /// Returns the index if it covers all stored blocks. It can be behind, and a rebuilt one can start later.
    fn block_index(&self) -> Option<&Store> {
        self.past().and(self.lists()).ok().filter(|store| self.floor(Some(store)) == self.floor(None))
    }

    /// Returns the lowest height whose state can be read from `index`. The blocks above it can be searched.
    /// This height rises when the node prunes, so check it after reading.
    fn floor(&self, index: Option<&Store>) -> Height {
        self.reader.first_block().previous().max(index.map_or(Height::ZERO, |store| store.coverage().floor))
    }

    fn pruned(&self, index: Option<&Store>) -> HistoryError {
        HistoryError::Pruned { first: self.floor(index).next(), last: self.reader.tip().height }
    }

    fn check_kept(&self, index: Option<&Store>, height: Height) -> Result<()> {
        if height < self.floor(index) { Err(self.pruned(index)) } else { Ok(()) }
    }

    fn not_found(&self, what: String) -> HistoryError {
        HistoryError::NotFound { what, height: self.height }
    }
}

/// Checks a count that a client has chosen. A count above the maximum is reduced to it.
fn bounded(name: &str, value: Option<u32>, default: u32, maximum: u32) -> Result<usize> {
    match value.unwrap_or(default) {
        0 => Err(HistoryError::Invalid(format!("{name} must be from 1 to {maximum}"))),
        value => Ok(value.min(maximum) as usize),
    }
}

fn page_size(limit: Option<u32>) -> Result<usize> {
    bounded("limit", limit, 30, PER_PAGE_MAX)
}

fn is_reverse(order: Option<Order>, default: Order) -> bool {
    order.unwrap_or(default) == Order::Desc
}

fn invalid_cursor() -> HistoryError {
    HistoryError::Invalid(
        "the cursor does not belong to this list. Start again at the first page, and change no filter while you page".to_owned(),
    )
}
