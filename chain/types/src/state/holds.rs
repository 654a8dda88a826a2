//! Reads holds from the storage of `Escrow.sol` (rules V13, V14 in `docs/internals/version-4.md`).
//!
//! A *hold* is an amount that a payer has locked for a beneficiary, until a hash preimage, an arbiter or a deadline
//! decides who gets it.

use super::contract_reads::ContractReader;
use super::version::{StateError, StateReader};
use crate::contracts::ESCROW;
use crate::contracts::solidity::{element, mapped, offset, packed};
use crate::ids::{Address, Amount, Word};
use serde::{Deserialize, Serialize};
use sha2::{Digest as _, Sha256};

// The slots of the contract's two mappings.
const HOLDS_SLOT: u128 = 0;
const LISTS_SLOT: u128 = 1;

/// The decision on a hold.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(rename_all = "snake_case")]
pub enum HoldState {
    /// The hold is not decided.
    Open,
    /// The preimage has decided the hold for its beneficiary.
    Claimed,
    /// The arbiter has decided the hold for its beneficiary.
    Released,
    /// The hold is decided for its payer.
    Refunded,
}

impl HoldState {
    /// Returns the state that the escrow writes as this number.
    #[must_use]
    pub const fn from_number(number: u128) -> Option<Self> {
        match number {
            1 => Some(Self::Open),
            2 => Some(Self::Claimed),
            3 => Some(Self::Released),
            4 => Some(Self::Refunded),
            _ => None,
        }
    }
}

/// An amount in the escrow. All methods with a state fail if it cannot be read.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Hold {
    /// The address that funded the hold.
    pub payer: Address,
    /// The address that a claim or the arbiter's release pays.
    pub beneficiary: Address,
    /// The address that may decide the hold, if any.
    pub arbiter: Option<Address>,
    /// The asset's address, or `None` for the native unit.
    pub token: Option<Address>,
    /// The amount with which the hold was created.
    pub amount: Amount,
    /// The part of the amount that the asset's issuer has taken by forced transfers.
    pub seized: Amount,
    /// The block time from which the hold can only be refunded, in Unix seconds.
    pub deadline: u64,
    /// The SHA-256 digest whose preimage claims the hold, if any.
    pub digest: Option<Word>,
    /// The preimage, if it has claimed the hold.
    pub preimage: Option<Word>,
    /// The decision on the hold.
    pub state: HoldState,
    /// Whether the escrow has paid according to the decision.
    pub paid: bool,
}

impl Hold {
    /// Reads a hold, or returns `None` if it was never created or its payer has deleted it.
    pub fn read(state: &impl StateReader, id: Word) -> Result<Option<Self>, StateError> {
        let first = mapped(HOLDS_SLOT, id);
        let field = |index| state.storage(ESCROW, offset(first, index));
        let optional = |index| field(index).map(|word| Some(word).filter(|word| *word != Word::ZERO));
        // These positions are the storage layout of the contract's `struct Hold`. `packed` takes a byte offset and a size.
        let head = field(0)?;
        let Some(decision) = HoldState::from_number(packed(head, 28, 1)) else { return Ok(None) };
        let amounts = field(4)?;
        // This slot has the digest, until a claim replaces it with the preimage.
        let lock = optional(5)?;
        let preimage = (decision == HoldState::Claimed).then(|| lock.unwrap_or_default());
        Ok(Some(Self {
            payer: Address::from_word(head),
            beneficiary: Address::from_word(field(1)?),
            token: optional(2)?.map(Address::from_word),
            arbiter: optional(3)?.map(Address::from_word),
            amount: Amount(packed(amounts, 0, 16)),
            seized: Amount(packed(amounts, 16, 16)),
            deadline: packed(head, 20, 8) as u64,
            digest: preimage.map(Self::digest_of).or(lock),
            preimage,
            state: decision,
            paid: packed(head, 29, 1) != 0,
        }))
    }

    /// Returns the digest of the holds that a preimage claims.
    #[must_use]
    pub fn digest_of(preimage: Word) -> Word {
        Word(Sha256::digest(preimage.0).into())
    }

    /// Returns the amount that the escrow still keeps for this hold.
    #[must_use]
    pub const fn remaining(&self) -> Amount {
        Amount(if self.paid { 0 } else { self.amount.0.saturating_sub(self.seized.0) })
    }

    /// Returns the number of holds that are not empty, and that an address has funded or that may still pay it.
    pub fn count(state: &impl StateReader, party: Address) -> Result<u64, StateError> {
        Ok(packed(state.storage(ESCROW, mapped(LISTS_SLOT, party))?, 0, 8) as u64)
    }

    /// Returns the id of one of the holds that [`Self::count`] counts. When a hold leaves that list, the last one takes its index.
    pub fn listed(state: &impl StateReader, party: Address, index: u64) -> Result<Word, StateError> {
        state.storage(ESCROW, element(mapped(LISTS_SLOT, party), index))
    }
}
