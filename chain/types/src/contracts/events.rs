//! The logs and balance changes that a receipt's `contract_ran` event reports for a successful contract call (rule C24
//! in `docs/internals/contracts.md`).

use super::OUTPUT_BOUND;
use crate::codec::{Bytes, List};
use crate::ids::{AccountId, Address, Amount, AssetId, Word};
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// A log that a contract emitted, which Solidity calls an event.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Log {
    /// The contract that emitted the log.
    pub address: Address,
    /// The indexed values. In Solidity, the first is the hash of the event's signature.
    pub topics: List<Word, 0, 4>,
    /// The values that are not indexed, in ABI encoding.
    pub data: Bytes<OUTPUT_BOUND>,
}

impl Log {
    /// Creates a log.
    #[must_use]
    pub const fn new(address: Address, topics: List<Word, 0, 4>, data: Bytes<OUTPUT_BOUND>) -> Self {
        Self { address, topics, data }
    }
}

/// The net change of one balance during a contract call.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BalanceChange {
    /// The account whose balance changed.
    pub account: AccountId,
    /// The asset whose balance changed.
    pub asset: AssetId,
    /// The balance before the call, in the asset's smallest unit.
    pub before: Amount,
    /// The balance after the call, in the asset's smallest unit.
    pub after: Amount,
}
