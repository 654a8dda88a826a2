//! Read access to the committed chain from any thread. Calls block on disk I/O.
//!
//! | file | content |
//! | --- | --- |
//! | `blocks.rs` | committed blocks, and the cache of recent ones |
//! | `transactions.rs` | finds and proves one transaction by its id |
//! | `outline.rs` | reads one transaction of a block without the others |
//! | `merkle_paths.rs` | [`MerklePaths`]: the Merkle proofs of many transactions in a block |
//! | `block_cache.rs` | [`BlockCache`]: a cache for data that is derived from a block |
//! | `stream.rs` | [`BlockWithChanges`]: durable blocks with their state changes, for indexers |
//! | `consumers.rs` | [`Consumers`]: registering as a consumer of those blocks, and acknowledging them |
//! | `audit.rs` | verifies the stored data against genesis and the certificates |
//! | `audit_changes.rs` | verifies the journal's state changes against the certified state roots |
//! | `pruned_blocks.rs` | the headers and epoch ends that remain after pruning |
//! | `snapshot_entries.rs` | the entries of a state snapshot |
//! | `state_at.rs` | [`StateAt`]: the state at one height |
//! | `journal_damage.rs` | reports the damage that has been found in the journal |
//! | `outcome_upload.rs` | [`OutcomePart`]: a block's receipts and state changes for a peer |
//! | `memory.rs` | reporting and limiting the ledger's memory |
//! | `nonce_lookup.rs` | finds a transaction by account and nonce |
//! | `state_proofs.rs` | [`RecordingReader`]: reads the state, and proves every entry that was read |

mod audit;
mod audit_changes;
mod block_cache;
pub(super) mod blocks;
mod consumers;
mod journal_damage;
mod memory;
mod merkle_paths;
mod nonce_lookup;
pub(super) mod outcome_upload;
mod outline;
mod pruned_blocks;
mod snapshot_entries;
mod state_at;
mod state_proofs;
mod store_usage;
mod stream;
mod transactions;

pub use block_cache::BlockCache;
pub use blocks::{CommittedBlock, TransactionRecord};
pub use consumers::Consumers;
pub use merkle_paths::MerklePaths;
pub use outcome_upload::OutcomePart;
pub use state_at::{AccountRecord, StateAt, StateProof};
pub use state_proofs::RecordingReader;
pub use stream::BlockWithChanges;

use crate::error::{LedgerError, damaged};
use crate::executor::BlockExecutor;
use crate::journal_records::{CommitRecord, read_body, read_commit};
use crate::options::IndexLevel;
use crate::scrub::{Scrub, ScrubStatus};
use crate::shared::Shared;
use crate::state_and_index_updates::{history_key, history_place};
use crate::tip::Tip;
use blocks::RecentBlocks;
use quorate_types::ids::{AccountId, BlockHash, ChainId, Epoch, Height};
use quorate_types::state::{StateError, StateKey, StateReader, StateValue};
use quorate_types::validator::ValidatorSet;
use std::collections::BTreeSet;
use std::sync::Arc;
use transactions::LookupCaches;

/// Maximum number of attempts to read at the tip. A read is repeated if its height stops being retained while
/// it runs.
const TIP_READS_MAX: usize = 16;
/// Maximum number of entries that one call of [`Reader::history`] returns.
pub const HISTORY_PAGE_MAX: usize = 1_000;

/// A handle for reading committed blocks and state from any thread. It is cheap to clone.
#[derive(Clone, derive_more::Debug)]
#[debug("Reader {{ chain: {:?} }}", shared.chain)]
pub struct Reader {
    shared: Arc<Shared>,
    recent: Arc<RecentBlocks>,
    lookups: Arc<LookupCaches>,
    scrub: Arc<Scrub>,
    executor: Arc<dyn BlockExecutor>,
    outcome_upload: Arc<outcome_upload::OutcomeUpload>,
}

impl Reader {
    pub(super) fn new(shared: Arc<Shared>, scrub: Arc<Scrub>, executor: Arc<dyn BlockExecutor>) -> Self {
        Self {
            shared,
            recent: Arc::new(RecentBlocks::new()),
            lookups: Arc::default(),
            scrub,
            executor,
            outcome_upload: Arc::new(outcome_upload::OutcomeUpload::new()),
        }
    }

    /// Adds a newly committed block to the in-memory cache.
    pub(super) fn remember(&self, block: &Arc<CommittedBlock>) {
        self.recent.remember(block);
    }

    /// Returns the chain id.
    #[must_use]
    pub fn chain(&self) -> ChainId {
        self.shared.chain
    }

    /// Returns the ledger's block executor. Use it with [`ParentState::new`](crate::ParentState::new) to simulate a block
    /// on any thread without changing the ledger.
    #[must_use]
    pub fn executor(&self) -> &dyn BlockExecutor {
        self.executor.as_ref()
    }

    /// The committed tip. Does not wait for the disk.
    #[must_use]
    pub fn tip(&self) -> Arc<Tip> {
        self.shared.tip()
    }

    /// Returns the block at a height. Returns `None` for height 0, above the tip, and for pruned blocks.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read.
    pub fn block(&self, height: Height) -> Result<Option<Arc<CommittedBlock>>, LedgerError> {
        if let Some(block) = self.recent_block(height) {
            return Ok(Some(block));
        }
        self.shared.read_block(height, |place| {
            let commit = read_commit(&self.shared.journal, place.commit)?;
            let block = read_body(&self.shared.journal, place.body)?;
            if commit.block != place.hash || block.hash() != place.hash {
                return Err(another_block(height, place.hash));
            }
            let CommitRecord { result, certificate, path, receipts, .. } = commit;
            Ok(Arc::new(CommittedBlock { block, result, certificate, path, receipts }))
        })
    }

    /// Returns the block at a height if it is cached in memory, as recent blocks are unless they are large.
    /// This call does no I/O.
    #[must_use]
    pub fn recent_block(&self, height: Height) -> Option<Arc<CommittedBlock>> {
        self.recent.at(height).filter(|_| height >= self.first_block())
    }

    /// Returns the committed block with this hash.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read.
    pub fn block_by_hash(&self, hash: BlockHash) -> Result<Option<Arc<CommittedBlock>>, LedgerError> {
        self.shared.block_height(hash)?.map_or(Ok(None), |height| self.block(height))
    }

    /// Returns the validator set of an epoch, or `None` for an epoch after the tip's.
    ///
    /// # Errors
    /// Returns the error of the state store.
    pub fn validators_of(&self, epoch: Epoch) -> Result<Option<ValidatorSet>, LedgerError> {
        Ok(self.shared.epoch_start(epoch)?.map(|start| start.validators))
    }

    /// Returns the epoch of a height and the validator set that certifies its block. Returns `None` for
    /// height 0 and for heights beyond the next block.
    ///
    /// # Errors
    /// Returns the error of the state store.
    pub fn validators_at(&self, height: Height) -> Result<Option<(Epoch, ValidatorSet)>, LedgerError> {
        let tip = self.tip();
        if height == Height::ZERO || height > tip.height.next() {
            return Ok(None);
        }
        // The last epoch that starts at or below the height.
        let mut epoch = Epoch::ZERO;
        let mut above = tip.epoch.next();
        while epoch.next() < above {
            let middle = Epoch(epoch.0.midpoint(above.0));
            match self.shared.epoch_start(middle)? {
                Some(start) if start.first <= height => epoch = middle,
                _ => above = middle,
            }
        }
        Ok(self.validators_of(epoch)?.map(|validators| (epoch, validators)))
    }

    /// Returns the last block of an epoch, whose certificate ended it (rule R46 in `docs/internals/protocol.md`). Returns
    /// `None` if the epoch has not ended or the block is pruned. [`Self::end_of`] also works after pruning.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read.
    pub fn epoch_end(&self, epoch: Epoch) -> Result<Option<Arc<CommittedBlock>>, LedgerError> {
        self.shared.epoch_start(epoch.next())?.map_or(Ok(None), |next| self.block(next.first.previous()))
    }

    /// The state at a committed height.
    ///
    /// # Errors
    /// Returns [`LedgerError::Pruned`], with the range of readable heights, if this height is not retained.
    pub fn at(&self, height: Height) -> Result<StateAt, LedgerError> {
        StateAt::new(&self.shared, Some(height))
    }

    /// Returns the state at the current tip.
    ///
    /// # Errors
    /// No failure is expected, because the tip's state is always retained.
    pub fn latest(&self) -> Result<StateAt, LedgerError> {
        StateAt::new(&self.shared, None)
    }

    /// Runs `read` on the state at the tip. If that height stops being retained during the call, it retries
    /// at the new tip.
    ///
    /// # Errors
    /// Returns the error of `read`.
    pub fn at_tip<T>(&self, read: impl Fn(&StateAt) -> Result<T, LedgerError>) -> Result<T, LedgerError> {
        let mut answer = read(&self.latest()?);
        for _ in 1..TIP_READS_MAX {
            if !matches!(answer, Err(LedgerError::Pruned { .. })) {
                break;
            }
            answer = read(&self.latest()?);
        }
        answer
    }

    /// Returns a state entry at the tip. Use [`Self::latest`] if you also need the height.
    ///
    /// # Errors
    /// Returns the error of the state store.
    pub fn get(&self, key: &StateKey) -> Result<Option<StateValue>, LedgerError> {
        self.at_tip(|state| state.get(key))
    }

    /// Loads the part of the state around a key from the store, unless it is in memory. A failure stops the ledger, which
    /// reports it.
    pub fn prefetch(&self, key: &StateKey) {
        let _ = self.shared.prefetch(key);
    }

    /// An account with its balances at the tip, all at one height.
    ///
    /// # Errors
    /// Returns the error of the state store.
    pub fn account(&self, id: AccountId) -> Result<Option<AccountRecord>, LedgerError> {
        self.at_tip(|state| state.account(id))
    }

    /// Returns a state entry with its proof under the tip's state root.
    ///
    /// # Errors
    /// Fails if the store cannot be read or does not match the Merkle tree.
    pub fn prove(&self, key: &StateKey) -> Result<StateProof, LedgerError> {
        self.at_tip(|state| state.prove(key))
    }

    /// Checks that the ledger indexes the transactions of each account.
    ///
    /// # Errors
    /// Returns [`LedgerError::NotIndexed`] below [`IndexLevel::Full`].
    pub fn check_account_index(&self) -> Result<(), LedgerError> {
        self.shared.needs(IndexLevel::Full, "the transactions of an account")
    }

    /// Returns the height and the index in the block of an account's transactions, newest first. These are
    /// the transactions that it sent or that affected it. For the next page, pass the last entry of the
    /// previous page as `before`.
    ///
    /// # Errors
    /// Returns [`LedgerError::NotIndexed`] below [`IndexLevel::Full`], and otherwise fails if the store
    /// cannot be read.
    pub fn history(
        &self,
        account: AccountId,
        before: Option<(Height, u32)>,
        limit: usize,
    ) -> Result<Vec<(Height, u32)>, LedgerError> {
        self.check_account_index()?;
        let limit = limit.min(HISTORY_PAGE_MAX);
        let last = match before {
            None => (Height(u64::MAX), u32::MAX),
            Some((height, 0)) if height == Height::ZERO => return Ok(Vec::new()),
            Some((height, 0)) => (height.previous(), u32::MAX),
            Some((height, index)) => (height, index - 1),
        };
        let first = history_key(account, Height::ZERO, 0);
        let last = history_key(account, last.0, last.1);
        let mut places = BTreeSet::new();
        {
            let inner = self.shared.inner();
            for batch in inner.batches() {
                let newest = batch.latest(&first, &last).take(limit);
                places.extend(newest.filter_map(history_place));
            }
        }
        let stored = self.shared.read_runs(|runs| runs.latest(&first, &last, limit))?;
        places.extend(stored.iter().filter_map(|key| history_place(key)));
        let kept = places.into_iter().rev().take_while(|(height, _)| *height >= self.first_block());
        Ok(kept.take(limit).collect())
    }

    /// Returns the progress of the background check of stored data (the scrub).
    #[must_use]
    pub fn scrub(&self) -> ScrubStatus {
        self.scrub.status()
    }

    /// Returns a description of the damage or the state store failure (such as a full disk) that has stopped
    /// the running ledger, if there is any.
    #[must_use]
    pub fn failure(&self) -> Option<String> {
        self.shared.failure().map(str::to_owned)
    }

    /// Returns whether the ledger has stopped because of damage to the state store, which the next opening
    /// rebuilds.
    #[must_use]
    pub fn is_store_damaged(&self) -> bool {
        self.shared.is_store_damaged()
    }
}

fn another_block(height: Height, hash: BlockHash) -> LedgerError {
    damaged(height, format!("the block in the journal does not have the expected hash {hash}"))
}

impl StateReader for Reader {
    fn chain_id(&self) -> Option<ChainId> {
        Some(self.shared.chain)
    }

    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        self.shared.read(None, key)
    }
}
