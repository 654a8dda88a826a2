//! The verified state of the source chain at one block.

use crate::work::Work;
use quorate_types::{TimestampMs, Word};

/// A block time above this is in nanoseconds, as with GoQuorum's Raft. In seconds, it would lie 30,000 years ahead.
const NANOSECONDS_FROM: u64 = 1_000_000_000_000;

/// The state of the source chain after one block, which [`Source::read`](crate::Source::read) has verified.
pub struct Snapshot {
    /// The block's number.
    pub block: u64,
    /// The block's hash. It is `None` for a genesis file alone, which has no state root to compare with.
    pub block_hash: Option<Word>,
    /// Ethereum's state root, computed from the state that was read.
    pub state_root: Word,
    /// The EVM chain id of the new chain.
    pub evm_chain_id: u64,
    pub(crate) source_chain_id: Option<u64>,
    /// The block's time in the source's unit.
    pub(crate) timestamp: u64,
    /// The block's gas limit, or 0 if the source does not state it.
    pub(crate) gas_limit: u64,
    pub(crate) has_later_blocks: bool,
    /// Whether the source is GoQuorum, which may also have private state.
    pub(crate) has_private_state: bool,
    /// The SQLite database that holds the state during the import.
    pub(crate) work: Work,
}

impl Snapshot {
    pub(crate) const fn counts_nanoseconds(&self) -> bool {
        self.timestamp >= NANOSECONDS_FROM
    }

    /// Returns the new chain's genesis time, which is the second after the block. Every member computes the same one.
    #[must_use]
    pub const fn genesis_time(&self) -> TimestampMs {
        let seconds = if self.counts_nanoseconds() { self.timestamp / 1_000_000_000 } else { self.timestamp };
        TimestampMs((seconds + 1) * 1_000)
    }
}
