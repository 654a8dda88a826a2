//! The description of the previous chain in the genesis document of a successor chain, which disaster
//! recovery (R49) or the import of an Ethereum chain (V16) creates.
//!
//! The numbered rules are in `docs/internals/`: `protocol.md` (R49) and `version-4.md` (V16).

use borsh::BorshSerialize;
use quorate_types::codec::{List, Text};
use quorate_types::validator::{NAME_BYTES_MAX, VALIDATORS_MAX};
use quorate_types::{BlockHash, BlockResult, ChainId, Height};
use serde::{Deserialize, Serialize};

/// A chain that has permanently lost its quorum, and the block at which it ends. The block hash commits to
/// the chain's whole history, and the state root to the initial state of the new chain that replaces it.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize)]
pub struct Predecessor {
    /// The old chain's id.
    pub chain: ChainId,
    /// The old chain's name.
    pub name: Text<NAME_BYTES_MAX>,
    /// The height of the old chain's last block.
    pub height: Height,
    /// The hash of the last block, or the chain id if the height is 0.
    pub block: BlockHash,
    /// The result of executing the last block.
    pub result: BlockResult,
    /// The number of state entries after the last block.
    pub entries: u64,
    /// The protocol version after the old chain's last block, with which the new chain starts after disaster
    /// recovery. See also [`Self::matches_protocol_version`].
    pub rules: u16,
    /// The names of the old chain's validators that signed a statement of their last block for disaster recovery. If
    /// the last block changed the validator set, these are from the outgoing or the incoming set, whichever has fewer
    /// statements to spare.
    pub sealed_by: List<Text<NAME_BYTES_MAX>, 0, VALIDATORS_MAX>,
    /// The number of validators' signed statements of their last block that disaster recovery needs in order
    /// to lose no committed block. It is the number that R49 requires from the old validator set, plus
    /// `liars`.
    pub seals_needed: u16,
    /// The number of validators that may sign a false statement of their last block without harming the
    /// disaster recovery.
    pub liars: u16,
}

impl Predecessor {
    /// Returns whether the description fits a state of this protocol version. The documents of release 0.6.0 have 3 in
    /// place of 4, and stay valid.
    #[must_use]
    pub const fn matches_protocol_version(&self, version: u16) -> bool {
        self.rules == version || matches!((self.rules, version), (3, 4))
    }

    /// Returns whether the old chain is an Ethereum chain whose state was imported. An import has a `seals_needed` of
    /// 0, which disaster recovery never has.
    ///
    /// For an import, `chain` is Ethereum's state root, `height` and `block` are the source block's number and hash, and `result`
    /// has only the root of the converted state.
    #[must_use]
    pub const fn is_import(&self) -> bool {
        self.seals_needed == 0
    }

    /// Returns whether enough validators of the old chain signed a statement of their last block for disaster
    /// recovery to find every committed block. If not, blocks above [`Self::height`] may have been committed,
    /// and are lost.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.sealed_by.len() >= usize::from(self.seals_needed)
    }
}
