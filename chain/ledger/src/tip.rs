//! The tip, which describes the last committed block, and how a commit advances it.

use crate::error::LedgerError;
use crate::journal_records::CommitRef;
use crate::state_and_index_updates::next_epoch;
use quorate_types::block::{BlockResult, Header};
use quorate_types::certificate::CommitCertificate;
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{BlockHash, Epoch, Height, TimestampMs};
use quorate_types::state::StateError;
use quorate_types::validator::ValidatorSet;
use std::sync::Arc;

/// The last committed block, and the epoch and validators of the next one.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Tip {
    /// The block's height, which is 0 at genesis.
    pub height: Height,
    /// The block's hash, or the chain id at height 0.
    pub block: BlockHash,
    /// The block's timestamp, or that of the genesis document at height 0.
    pub timestamp_ms: TimestampMs,
    /// The result of executing the block, including the state root.
    pub result: BlockResult,
    /// The commit certificate of the block or of a descendant (rule R22 in `docs/internals/protocol.md`). It is `None` at
    /// height 0.
    pub certificate: Option<CommitCertificate>,
    /// Whether the block is the last of its epoch (R45).
    pub ends_epoch: bool,
    /// Epoch of the next height.
    pub epoch: Epoch,
    /// Validators of the next height.
    pub validators: Arc<ValidatorSet>,
}

impl Tip {
    pub(super) fn genesis(genesis: &GenesisState) -> Result<Self, LedgerError> {
        Ok(Self {
            height: Height::ZERO,
            block: genesis.chain.genesis_block(),
            timestamp_ms: genesis.timestamp_ms,
            result: genesis.result().map_err(StateError::from)?,
            certificate: None,
            ends_epoch: false,
            epoch: Epoch::ZERO,
            validators: Arc::new(genesis.validators.clone()),
        })
    }

    /// Returns the tip that results from committing a child block on this one.
    pub(super) fn after(&self, header: &Header, record: &CommitRef<'_>) -> Self {
        let next = next_epoch(record.changes);
        let (epoch, validators) = match next {
            Some((epoch, validators)) => (epoch, Arc::new(validators.clone())),
            None => (self.epoch, Arc::clone(&self.validators)),
        };
        Self {
            height: record.height,
            block: record.block,
            timestamp_ms: header.timestamp_ms,
            result: record.result,
            certificate: Some(record.certificate.clone()),
            ends_epoch: next.is_some(),
            epoch,
            validators,
        }
    }
}
