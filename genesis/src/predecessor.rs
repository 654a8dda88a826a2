//! What the genesis document of a successor says of the chain before it (R49).

use borsh::BorshSerialize;
use quorate_types::codec::{List, Text};
use quorate_types::validator::{NAME_BYTES_MAX, VALIDATORS_MAX};
use quorate_types::{BlockHash, BlockResult, ChainId, Height};
use serde::{Deserialize, Serialize};

/// A chain that has lost its quorum for good, and where it ends. The block's hash binds all its history, and the state root
/// all that its successor starts with.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, Serialize, Deserialize)]
pub struct Predecessor {
    /// Its id.
    pub chain: ChainId,
    /// What people called it.
    pub name: Text<NAME_BYTES_MAX>,
    /// The height of its last block.
    pub height: Height,
    /// That block; the chain id at height 0.
    pub block: BlockHash,
    /// What executing it gave.
    pub result: BlockResult,
    /// How many entries the state has after it.
    pub entries: u64,
    /// The version of the rules in that state, by which the successor begins.
    pub rules: u16,
    /// The seats that have sealed. If the last block changed the set: of the set that is worse off.
    pub sealed_by: List<Text<NAME_BYTES_MAX>, 0, VALIDATORS_MAX>,
    /// How many of that set R49 asks for, with one more for each liar.
    pub seals_needed: u16,
    /// How many of the seals may lie.
    pub liars: u16,
}

impl Predecessor {
    /// Whether enough have sealed. If not, blocks above [`Self::height`] may have been certified, and are lost.
    #[must_use]
    pub fn is_complete(&self) -> bool {
        self.sealed_by.len() >= usize::from(self.seals_needed)
    }
}
