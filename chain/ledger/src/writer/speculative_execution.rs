//! Executes blocks before they are committed, each on its parent's state and with its parent's parameters and
//! epoch.

use super::Ledger;
use crate::error::LedgerError;
use crate::executor::ParentState;
use crate::shared::VersionReader;
use crate::shared::state::TreeContent;
use crate::state_and_index_updates::next_epoch;
use crate::tip::Tip;
use crate::workers::Workers;
use quorate_types::block::{Block, BlockResult};
use quorate_types::execution::{BlockError, Parent};
use quorate_types::ids::{BlockHash, Epoch, Height, ResultHash, TransactionId, ValidatorSetHash};
use quorate_types::parameters::{Parameters, WINDOW_MAX};
use quorate_types::receipt::{Receipt, receipts_root_parallel};
use quorate_types::state::{Changes, StateError, StateKey, StateValue, Version};
use quorate_types::validator::ValidatorSet;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

/// Maximum number of executed blocks that wait for their commit. At the limit, a block without executed
/// children is evicted for the next one, and can be executed again later.
pub const OVERLAYS_MAX: usize = 128;
const _: () =
    assert!(OVERLAYS_MAX >= 2 * WINDOW_MAX as usize, "a full consensus window and an abandoned one must fit");

/// The parameters, protocol version and validator set that a block's state defines for its children.
#[derive(Clone, Debug)]
pub(crate) struct Context {
    pub(crate) parameters: Arc<Parameters>,
    /// The protocol version.
    pub(crate) rules: u16,
    pub(crate) epoch: Epoch,
    pub(crate) validators: Arc<ValidatorSet>,
    pub(crate) validators_hash: ValidatorSetHash,
}

impl Context {
    /// Returns the parameters, protocol version and validator set that apply after a block with these
    /// changes.
    pub(crate) fn after(&self, changes: &Changes) -> Self {
        let mut next = self.clone();
        if let Some(StateValue::Parameters(parameters)) = changes.value(&StateKey::Parameters) {
            next.parameters = Arc::new(parameters.clone());
        }
        if let Some(StateValue::Rules(rules)) = changes.value(&StateKey::Rules) {
            next.rules = rules.version;
        }
        if let Some((epoch, validators)) = next_epoch(changes) {
            next.epoch = epoch;
            next.validators_hash = validators.hash();
            next.validators = Arc::new(validators.clone());
        }
        next
    }
}

/// The outcome of executing a block.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ExecutedBlock {
    /// The block's execution result, including the state root.
    pub result: BlockResult,
    /// Whether the block changed the validator set, which makes it the last block of its epoch (rule R45 in
    /// `docs/internals/protocol.md`).
    pub ends_epoch: bool,
}

impl ExecutedBlock {
    /// The result's hash, as votes and headers carry it.
    #[must_use]
    pub fn hash(&self) -> ResultHash {
        self.result.hash()
    }
}

/// A block executed on its parent's state but not committed.
pub(crate) struct Overlay {
    pub(crate) parent: BlockHash,
    pub(crate) version: Version,
    pub(crate) receipts: Vec<Receipt>,
    pub(crate) executed: ExecutedBlock,
    /// The parameters, protocol version and validators that apply to the block's children.
    pub(crate) context: Context,
    pub(crate) block: Block,
    /// The value of the ledger's execution counter when this block was last executed or requested again.
    used: u64,
}

/// Executed blocks above the tip.
pub(crate) type Overlays = BTreeMap<BlockHash, Overlay>;

impl Overlay {
    pub(super) const fn height(&self) -> Height {
        self.block.header.height
    }
}

/// The tip or an executed block, in its role as the parent of further blocks.
pub(super) struct Base<'a> {
    pub(super) version: &'a Version,
    pub(super) context: &'a Context,
    pub(super) parent: Parent,
    /// Whether the block ends its epoch and is not committed yet. It cannot have children until it is (R45).
    pub(super) ending: bool,
}

impl Ledger {
    pub(super) fn tip_base(&self) -> Base<'_> {
        let Tip { height, block, timestamp_ms, result, .. } = self.tip;
        let parent = Parent { height, block, timestamp_ms, result: result.hash(), epoch: self.context.epoch };
        Base { version: &self.version, context: &self.context, parent, ending: false }
    }

    pub(super) fn base(&self, block: BlockHash) -> Option<Base<'_>> {
        if block == self.tip.block {
            return Some(self.tip_base());
        }
        let Overlay { version, context, executed, block: Block { header, .. }, .. } =
            self.overlays.get(&block)?;
        let height = header.height;
        let timestamp_ms = header.timestamp_ms;
        let parent = Parent { height, block, timestamp_ms, result: executed.hash(), epoch: context.epoch };
        Some(Base { version, context, parent, ending: executed.ends_epoch })
    }

    /// Lets these threads hash the entries and subtrees of large blocks.
    pub fn set_workers(&mut self, workers: Workers) {
        self.workers = workers;
    }

    /// Returns whether any executed block waits for its commit.
    #[must_use]
    pub fn has_executed_blocks(&self) -> bool {
        !self.overlays.is_empty()
    }

    fn parent_state<'a>(&'a self, base: &Base<'a>) -> ParentState<'a> {
        let reader = VersionReader { version: base.version, shared: &self.shared };
        ParentState::of_version(reader, &base.context.parameters, self.chain)
    }

    /// Returns the chain parameters for the children of `block`, which must be the tip or an executed block.
    #[must_use]
    pub fn parameters_at(&self, block: BlockHash) -> Option<&Parameters> {
        self.base(block).map(|base| &*base.context.parameters)
    }

    /// Returns the protocol version for the children of the tip or of an executed block, even if this release
    /// does not support it. For any other block, it returns the version for the tip's children.
    #[must_use]
    pub fn version_at(&self, block: BlockHash) -> u16 {
        self.base(block).map_or(self.context.rules, |base| base.context.rules)
    }

    /// Checks whether a block is valid on its parent's state (R6). `authentic` returns true for the
    /// transactions whose signatures the caller has already verified.
    ///
    /// # Errors
    /// Returns the reason why the block is invalid, or a failure of this node's disk. Returns
    /// [`BlockError::EpochEnd`] if the block starts a new epoch and its parent is not committed yet.
    pub fn validate(
        &self,
        block: &Block,
        authentic: impl Fn(TransactionId) -> bool,
    ) -> Result<(), BlockError> {
        let Some(base) = self.base(block.header.parent) else {
            return Err(BlockError::Header("parent"));
        };
        self.reader.executor().validate(&self.parent_state(&base), &base.parent, block, &authentic)?;
        if base.ending { Err(BlockError::EpochEnd(block.header.parent)) } else { Ok(()) }
    }

    /// Executes a block on its parent's state, and keeps the outcome in memory until the commit. Calling it
    /// again for the same block returns the kept outcome. At most [`OVERLAYS_MAX`] outcomes are kept.
    ///
    /// # Errors
    /// Returns [`LedgerError::NotExecuted`] if the parent was not executed, [`LedgerError::EpochEnd`] if the
    /// parent ends its epoch and is not committed, and [`LedgerError::OverlaysFull`] if no outcome can be
    /// evicted. It also fails if the state cannot be read.
    ///
    /// # Panics
    /// Panics if a custom [`BlockExecutor`](crate::BlockExecutor) does not return one receipt per transaction.
    pub fn execute(&mut self, block: &Block) -> Result<ExecutedBlock, LedgerError> {
        let hash = block.hash();
        let parent = block.header.parent;
        self.executions += 1;
        self.shared.check()?;
        if let Some(overlay) = self.overlays.get_mut(&hash) {
            overlay.used = self.executions;
            return Ok(overlay.executed);
        }
        let base = self.base(parent).ok_or(LedgerError::NotExecuted(parent))?;
        if base.ending {
            return Err(LedgerError::EpochEnd(parent));
        }
        let displaced = self.displaced(parent)?;
        let execution = self.reader.executor().execute(&self.parent_state(&base), block)?;
        assert_eq!(
            execution.receipts.len(),
            block.transactions.len(),
            "the block executor must return one receipt per transaction"
        );
        let version = self.child(base.version, execution.changes)?;
        #[cfg(debug_assertions)]
        let version = self.with_injected_bug(base.version, version)?;
        let context = base.context.after(version.changes());
        let workers = self.workers.for_items(execution.receipts.len());
        let result = BlockResult {
            state_root: version.root(),
            receipts_root: receipts_root_parallel(&execution.receipts, &workers),
            next_set_hash: context.validators_hash,
        };
        let executed = ExecutedBlock { result, ends_epoch: next_epoch(version.changes()).is_some() };
        let overlay = Overlay {
            parent,
            version,
            receipts: execution.receipts,
            executed,
            context,
            block: block.clone(),
            used: self.executions,
        };
        if let Some(displaced) = displaced {
            self.overlays.remove(&displaced);
        }
        self.overlays.insert(hash, overlay);
        Ok(executed)
    }

    /// Returns the version of the state after a block's changes.
    pub(super) fn child(&self, parent: &Version, changes: Changes) -> Result<Version, StateError> {
        let workers = self.workers.for_items(changes.len());
        parent.child(&TreeContent { shared: &self.shared, height: None }, changes, &workers)
    }

    /// Chooses the executed block to evict for a child of `parent`, if the limit is reached. It is the least
    /// recently used block without children.
    fn displaced(&self, parent: BlockHash) -> Result<Option<BlockHash>, LedgerError> {
        if self.overlays.len() < OVERLAYS_MAX {
            return Ok(None);
        }
        let mut needed: BTreeSet<_> = self.overlays.values().map(|overlay| overlay.parent).collect();
        needed.insert(parent);
        let spare = self.overlays.iter().filter(|(hash, _)| !needed.contains(hash));
        let oldest = spare.min_by_key(|(_, overlay)| overlay.used).map(|(hash, _)| *hash);
        oldest.map(Some).ok_or(LedgerError::OverlaysFull(self.overlays.len()))
    }

    /// Returns the outcome of executing `block`, if it is the tip or an executed block.
    #[must_use]
    pub fn executed(&self, block: BlockHash) -> Option<ExecutedBlock> {
        if block == self.tip.block {
            return Some(ExecutedBlock { result: self.tip.result, ends_epoch: self.tip.ends_epoch });
        }
        self.overlays.get(&block).map(|overlay| overlay.executed)
    }

    /// Reads the state after the tip or an executed block.
    #[must_use]
    pub fn reader_at(&self, block: BlockHash) -> Option<VersionReader<'_>> {
        let base = self.base(block)?;
        Some(VersionReader { version: base.version, shared: &self.shared })
    }

    /// Discards the execution of a block that a view change dropped, and of all its descendants (R23). Their
    /// bodies stay, so they can be executed again. Does nothing for the tip or an unknown block.
    pub fn discard(&mut self, block: BlockHash) {
        if !self.overlays.contains_key(&block) {
            return;
        }
        let mut dropped = BTreeSet::from([block]);
        for (hash, overlay) in self.take_overlays() {
            if dropped.contains(&hash) || dropped.contains(&overlay.parent) {
                dropped.insert(hash);
            } else {
                self.overlays.insert(hash, overlay);
            }
        }
    }

    /// Removes and returns all executed but uncommitted blocks, parents before children.
    fn take_overlays(&mut self) -> Vec<(BlockHash, Overlay)> {
        let mut overlays: Vec<_> = std::mem::take(&mut self.overlays).into_iter().collect();
        overlays.sort_unstable_by_key(|(_, overlay)| overlay.height());
        overlays
    }

    /// Rebases the executed descendants of the new tip onto its version, so that old versions do not accumulate while blocks are
    /// in flight. Other executed blocks can never be committed, and are dropped (R23).
    pub(super) fn rebase_overlays(&mut self) {
        for (hash, mut overlay) in self.take_overlays() {
            let parent = if overlay.parent == self.tip.block {
                Some(&self.version)
            } else {
                self.overlays.get(&overlay.parent).map(|parent| &parent.version)
            };
            if let Some(parent) = parent {
                overlay.version = overlay.version.rebased(parent);
                self.overlays.insert(hash, overlay);
            }
        }
    }
}
