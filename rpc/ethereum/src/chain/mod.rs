//! Presents Quorate's chain as Ethereum tools expect it (rules C34 and C35 in `docs/internals/contracts.md`).
//! Everything here may block on the disk.
//!
//! This file resolves block numbers and opens states. `transactions.rs` selects the transactions and logs that are
//! shown, and `objects.rs` and `blocks.rs` turn them into JSON. `computed_hashes.rs` remembers the hashes that
//! go-ethereum computes for the returned headers.

pub(crate) mod blocks;
pub(crate) mod bloom;
mod computed_hashes;
pub(crate) mod objects;
pub(crate) mod transactions;

use crate::error::{Error, Result};
use crate::params::BlockId;
use blocks::Summaries;
use computed_hashes::ComputedHashes;
use quorate_history::{History, LegacyForm, Query};
use quorate_ledger::{BlockCache, CommittedBlock, Reader, StateAt, TransactionRecord};
use quorate_rpc::ApiError;
use quorate_types::state::{ContractReader, StateReader};
use quorate_types::{BlockHash, Header, Height, ResultHash, TimestampMs, TransactionId, Word};
use std::sync::Arc;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Duration;
use tokio::time::Instant;
use transactions::{PrecedingTotals, VisibleTransaction, shown};

/// The number of attempts to read the latest state. An attempt fails if newer states replace that state
/// during the read.
const LATEST_ATTEMPTS: usize = 4;

/// The time for which a lookup waits for the history index to reach the latest block.
const INDEX_WAIT: Duration = Duration::from_millis(100);
/// The time for which a request waits for the history index to reach the state that it needs.
const STATE_WAIT: Duration = Duration::from_secs(3);

/// The committed chain.
#[derive(Debug)]
pub(crate) struct Chain {
    pub(crate) reader: Reader,
    history: Option<History>,
    /// The height of the history index at which a lookup last waited for it in vain.
    index_stalled_at: AtomicU64,
    /// The height of the history index at which a request for a state last waited for it in vain.
    states_stalled_at: AtomicU64,
    genesis_time: TimestampMs,
    summaries: Summaries,
    computed_hashes: ComputedHashes,
    /// For each transaction that the API shows, its position in its block and the totals of those before it.
    numberings: BlockCache<Box<[(usize, PrecedingTotals)]>>,
}

/// The latest height, and the offset between Quorate's heights and EVM block numbers, which is 0 unless the
/// chain continues another one after an import or a disaster recovery (C17).
#[derive(Clone, Copy, Debug)]
pub(crate) struct Head {
    pub(crate) height: Height,
    pub(crate) offset: u64,
}

impl Head {
    pub(crate) const fn number_of(self, height: Height) -> u64 {
        height.0.saturating_add(self.offset)
    }

    pub(crate) const fn number(self) -> u64 {
        self.number_of(self.height)
    }

    /// Returns the height of a block number, which may be in the future.
    pub(crate) fn height_of(self, number: u64) -> Result<Height> {
        number.checked_sub(self.offset).map(Height).ok_or_else(|| {
            Error::pruned(format_args!(
                "the blocks up to {last} belong to the previous chain, so request them from its nodes. This chain \
                 continues from the state of block {last}, and its first new block is {first}",
                last = self.offset,
                first = self.number_of(Height(1)),
            ))
        })
    }
}

/// The state after one block.
pub(crate) struct StateView<'a> {
    pub(crate) state: &'a dyn StateReader,
    pub(crate) height: Height,
    pub(crate) timestamp_ms: TimestampMs,
    /// The hash of the parent block's execution result, if the history index has supplied it.
    parent_result: Option<ResultHash>,
}

impl Chain {
    pub(crate) fn new(reader: Reader, history: Option<History>, genesis_time: TimestampMs) -> Self {
        let history = history.filter(History::has_history);
        Self {
            reader,
            history,
            index_stalled_at: AtomicU64::new(u64::MAX),
            states_stalled_at: AtomicU64::new(u64::MAX),
            genesis_time,
            summaries: Summaries::default(),
            computed_hashes: ComputedHashes::default(),
            numberings: BlockCache::default(),
        }
    }

    pub(crate) const fn has_history(&self) -> bool {
        self.history.is_some()
    }

    /// Returns a query of the history index as of the block at `height`.
    pub(crate) fn index(&self, height: Height) -> Query<'_> {
        Query::new(&self.reader, self.history.as_ref(), height, self.genesis_time)
    }

    /// Reads the latest state.
    pub(crate) fn with_latest<T>(&self, read: impl Fn(&StateAt) -> Result<T>) -> Result<T> {
        for _ in 1..LATEST_ATTEMPTS {
            match read(&self.reader.latest()?) {
                Err(error) if error.is_pruned() => {}
                result => return result,
            }
        }
        read(&self.reader.latest()?)
    }

    /// Returns the latest block whose state is readable. No method shows anything newer (C36).
    pub(crate) fn head(&self) -> Result<Head> {
        self.with_latest(|state| {
            Ok(Head { height: state.height(), offset: state.contracts_entry()?.number_offset })
        })
    }

    pub(crate) fn chain_id(&self) -> Result<u64> {
        let id = self.with_latest(|state| Ok(state.contracts_entry()?.settings.evm_chain_id))?;
        if id == 0 { Err(Error::contracts_off()) } else { Ok(id) }
    }

    /// Returns the height of a block, or `None` if there is no such block yet.
    pub(crate) fn resolve(&self, head: Head, id: BlockId) -> Result<Option<Height>> {
        let height = match id {
            BlockId::Latest | BlockId::Pending => Some(head.height),
            BlockId::Earliest => Some(Height::ZERO),
            BlockId::Number(number) => Some(head.height_of(number)?),
            BlockId::Hash(hash) if hash.0 == self.reader.chain().genesis_block().0 => Some(Height::ZERO),
            BlockId::Hash(hash) => match self.computed_hashes.height_of(hash) {
                None => self.reader.block_by_hash(BlockHash(hash.0))?.map(|found| found.block.header.height),
                found => found,
            },
        };
        Ok(height.filter(|height| *height <= head.height))
    }

    /// Returns the height of a block that must exist.
    pub(crate) fn resolve_existing(&self, head: Head, id: BlockId) -> Result<Height> {
        self.resolve(head, id)?.ok_or_else(|| Error::rejected("header not found"))
    }

    /// Returns a committed block, or `None` for height 0, which has no transactions.
    pub(crate) fn block(&self, head: Head, height: Height) -> Result<Option<Arc<CommittedBlock>>> {
        if height == Height::ZERO {
            return Ok(None);
        }
        self.reader.block(height)?.map(Some).ok_or_else(|| self.pruned_block(head))
    }

    pub(crate) fn header(&self, head: Head, height: Height) -> Result<Header> {
        self.reader.header(height)?.ok_or_else(|| self.pruned_block(head))
    }

    fn pruned_block(&self, head: Head) -> Error {
        let first = head.number_of(self.reader.first_block());
        Error::pruned(format_args!("this node has only the blocks from {first} on"))
            .or_native(ApiError::Pruned { first: self.reader.first_block(), last: head.height })
    }

    pub(crate) fn block_hash(&self, head: Head, height: Height) -> Result<Word> {
        match self.reader.at(height) {
            Ok(state) => Ok(Word(state.tip().block.0)),
            Err(_) if height == Height::ZERO => Ok(Word(self.reader.chain().genesis_block().0)),
            Err(_) => Ok(Word(self.header(head, height)?.hash().0)),
        }
    }

    /// Returns the value of `PREVRANDAO` in a committed block.
    pub(crate) fn parent_result(&self, view: &StateView<'_>) -> Result<ResultHash> {
        let height = view.height;
        if height == Height::ZERO || view.parent_result.is_some() {
            return Ok(view.parent_result.unwrap_or_default());
        }
        if let Ok(parent) = self.reader.at(height.previous()) {
            return Ok(parent.tip().result.hash());
        }
        let header = self.reader.header(height)?;
        Ok(header.ok_or_else(|| Error::pruned("this node no longer has that block"))?.parent_result)
    }

    /// Returns the committed transaction with this Keccak-256 hash or id.
    pub(crate) fn find(&self, hash: Word) -> Result<Option<(Head, TransactionRecord)>> {
        let record = match self.reader.ethereum_transaction(hash)? {
            None => self.reader.transaction(TransactionId(hash.0))?,
            found => found,
        };
        let Some(record) = record else { return Ok(None) };
        let head = self.head()?;
        Ok((record.height <= head.height).then_some((head, record)))
    }

    /// Finds a transaction like [`Self::find`], or else in the history index, by the hash that go-ethereum computes for
    /// a native one.
    pub(crate) fn find_by_any_hash(&self, hash: Word) -> Result<Option<(Head, TransactionRecord)>> {
        if let Some(found) = self.find(hash)? {
            return Ok(Some(found));
        }
        // Most hashes that get here are unknown, and a damaged index must not fail their lookups.
        let id = self.index(self.reader.tip().height).by_legacy_hash(hash).unwrap_or_else(|error| {
            tracing::warn!(%error, "cannot search the history index for a transaction's hash");
            None
        });
        let Some(id) = id else { return Ok(None) };
        Ok(self.find(Word(id.0))?.filter(|(_, record)| {
            LegacyForm::new(&record.transaction, &record.receipt).is_some_and(|form| form.hash() == hash)
        }))
    }

    /// Waits briefly for the history index to reach the latest block.
    pub(crate) async fn wait_for_index(&self) {
        self.wait_for(self.reader.tip().height, INDEX_WAIT, &self.index_stalled_at).await;
    }

    /// Waits for the history index to reach the state at `height`.
    pub(crate) async fn wait_for_state(&self, height: Height) {
        self.wait_for(height, STATE_WAIT, &self.states_stalled_at).await;
    }

    /// Waits for the history index, unless it is not open or is still at `stalled_at`, the height at which an earlier
    /// wait timed out.
    async fn wait_for(&self, height: Height, time: Duration, stalled_at: &AtomicU64) {
        let Some(history) = &self.history else { return };
        let Some(indexed) = history.height() else { return };
        if indexed < height && indexed.0 != stalled_at.load(Ordering::Relaxed) {
            let started = Instant::now();
            history.wait_for(height, time).await;
            // A wait for a distant height returns at once, which says nothing about the index.
            if history.height() == Some(indexed) && started.elapsed() >= time {
                stalled_at.store(indexed.0, Ordering::Relaxed);
            }
        }
    }

    /// Returns a committed transaction with its indexes, or `None` if the API does not show it. Only the first call
    /// for a block reads the whole block.
    pub(crate) fn show<'a>(
        &self,
        head: Head,
        record: &'a TransactionRecord,
    ) -> Result<Option<VisibleTransaction<'a>>> {
        let numbering = match self.numberings.get(record.height) {
            Some(numbering) => numbering,
            None => {
                let Some(block) = self.block(head, record.height)? else { return Ok(None) };
                let numbering: Box<[_]> = shown(&block).map(|one| (one.position, one.preceding())).collect();
                let bytes = size_of_val(&*numbering);
                self.numberings.insert(record.height, numbering, bytes)
            }
        };
        let position = record.index as usize;
        let found = numbering.binary_search_by_key(&position, |(position, _)| *position).ok();
        Ok(found.and_then(|at| {
            VisibleTransaction::new(&record.transaction, &record.receipt, position, numbering[at].1)
        }))
    }

    /// Reads the state after a block. It is never the state of another block.
    pub(crate) fn with_state<T>(&self, id: BlockId, read: impl Fn(&StateView<'_>) -> Result<T>) -> Result<T> {
        let recent = |state: &StateAt| {
            read(&StateView {
                state,
                height: state.height(),
                timestamp_ms: state.tip().timestamp_ms,
                parent_result: None,
            })
        };
        if id.is_tip() {
            return self.with_latest(recent);
        }
        let height = self.resolve_existing(self.head()?, id)?;
        match self.reader.at(height).map_err(Error::from).and_then(|state| recent(&state)) {
            Err(error) if error.is_pruned() && self.has_history() => {
                let query = self.index(height);
                let state = query.state_at(height)?;
                let parent_result = state.header.as_ref().map(|header| header.parent_result);
                read(&StateView {
                    state: &state,
                    height,
                    timestamp_ms: state.after.timestamp_ms,
                    parent_result,
                })
            }
            Err(error) if error.is_pruned() => Err(Error::without_history()),
            result => result,
        }
    }
}
