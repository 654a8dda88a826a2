//! [`BlockState`], the state after one block as a value that other threads can use.

use super::Ledger;
use super::speculative_execution::Context;
use crate::executor::ParentState;
use crate::reader::Reader;
use crate::shared::Shared;
use quorate_types::block::Block;
use quorate_types::execution::{BlockError, Parent};
use quorate_types::ids::{BlockHash, ChainId, Height, TransactionId};
use quorate_types::parameters::Parameters;
use quorate_types::rules::ProtocolVersion;
use quorate_types::state::{StateError, StateKey, StateReader, StateValue, Version};
use quorate_types::validator::ValidatorSet;
use std::sync::Arc;

/// The state after the tip or after an executed block, on which another thread can select and check transactions.
///
/// It stays the same while the ledger commits further blocks, for as long as the ledger retains the state on which it
/// is based (`retain_states`). After that, entries that it does not hold itself are read at the tip. Do not decide a vote
/// by it, and drop it soon, because it keeps its block's changes in memory.
#[derive(Clone, derive_more::Debug)]
#[debug("BlockState {{ block: {parent:?}, .. }}")]
pub struct BlockState {
    reader: Reader,
    shared: Arc<Shared>,
    /// The changes of the blocks above the committed height `committed`.
    version: Version,
    /// The height of the ledger's tip when this value was created.
    committed: Height,
    context: Context,
    parent: Parent,
    /// Whether the block ends its epoch and is not committed.
    ending: bool,
}

impl BlockState {
    /// Returns the chain id.
    #[must_use]
    pub fn chain(&self) -> ChainId {
        self.shared.chain
    }

    /// Returns the block's height, hash, time and result, and the epoch of its children.
    #[must_use]
    pub const fn block(&self) -> &Parent {
        &self.parent
    }

    /// Returns the chain parameters for the block's children.
    #[must_use]
    pub fn chain_parameters(&self) -> &Parameters {
        &self.context.parameters
    }

    /// Returns the validators of the block's children.
    #[must_use]
    pub fn validators(&self) -> &ValidatorSet {
        &self.context.validators
    }

    /// Returns the protocol rules for the block's children.
    ///
    /// # Errors
    /// Returns [`StateError::Rules`] if this release does not support their protocol version.
    pub fn rules(&self) -> Result<&'static ProtocolVersion, StateError> {
        ProtocolVersion::known(self.context.rules)
    }

    /// Returns the services that the ledger's executor can run.
    #[must_use]
    pub fn services(&self) -> &quorate_types::service::Services {
        self.reader.executor().services()
    }

    /// Checks a child of the block, as [`Ledger::validate`] does.
    ///
    /// # Errors
    /// Returns the errors of [`Ledger::validate`].
    pub fn validate(
        &self,
        block: &Block,
        authentic: impl Fn(TransactionId) -> bool,
    ) -> Result<(), BlockError> {
        let state = ParentState::new(self, self.chain_parameters(), self.chain());
        self.reader.executor().validate(&state, &self.parent, block, &authentic)?;
        if self.ending { Err(BlockError::EpochEnd(self.parent.block)) } else { Ok(()) }
    }
}

impl StateReader for BlockState {
    fn chain_id(&self) -> Option<ChainId> {
        Some(self.chain())
    }

    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        if let Some(change) = self.version.overlaid(key) {
            return Ok(change.value.clone());
        }
        match self.shared.read(Some(self.committed), key) {
            Err(StateError::Pruned { .. }) => StateReader::get(&self.reader, key),
            found => found,
        }
    }
}

impl Ledger {
    /// Returns the state after the tip or an executed block, or `None` for any other block.
    #[must_use]
    pub fn state_after(&self, block: BlockHash) -> Option<BlockState> {
        self.base(block).map(|base| self.block_state(&base))
    }

    /// Returns the state after the tip.
    #[must_use]
    pub fn tip_state(&self) -> BlockState {
        self.block_state(&self.tip_base())
    }

    fn block_state(&self, base: &super::speculative_execution::Base<'_>) -> BlockState {
        BlockState {
            reader: self.reader(),
            shared: Arc::clone(&self.shared),
            version: base.version.clone(),
            committed: self.tip.height,
            context: base.context.clone(),
            parent: base.parent,
            ending: base.ending,
        }
    }
}
