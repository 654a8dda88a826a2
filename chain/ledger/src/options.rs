//! The ledger settings that a node's operator can choose.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::Options;
use std::fmt;
use std::path::Path;
use std::str::FromStr;
use std::sync::Arc;
use std::time::Duration;

/// Maximum value of [`LedgerOptions::retain_states`], the number of recent states that stay readable.
pub const RETAIN_STATES_MAX: u32 = 4_096;
/// Minimum number of retained states. A reader of the tip must be able to finish while the next block is
/// committed.
const RETAIN_STATES_MIN: u32 = 2;
/// Default number of committed blocks by which the state store may lag behind the journal.
pub const LAG_HEIGHTS_MAX: u32 = 512;
/// Default memory, in bytes, for commits that are not in the state store yet.
pub const LAG_BYTES_MAX: u64 = 32 * MIB;
const MIB: u64 = 1024 * 1024;
/// Maximum size of a journal record in bytes, which is enough for a full block's receipts and state changes.
const RECORD_BYTES_MAX: u64 = 32 * MIB;

/// The optional indexes that a node keeps. Each level includes the lower ones. Blocks (by height and hash)
/// and epochs are always indexed.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub enum IndexLevel {
    /// No transaction index.
    None,
    /// Transactions are indexed by id.
    Tx,
    /// Transactions are indexed by id, and by the accounts that send them or that they affect.
    #[default]
    Full,
}

impl fmt::Display for IndexLevel {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::None => "none",
            Self::Tx => "tx",
            Self::Full => "full",
        })
    }
}

impl FromStr for IndexLevel {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        match text {
            "none" => Ok(Self::None),
            "tx" => Ok(Self::Tx),
            "full" => Ok(Self::Full),
            _ => Err(format!("unknown index level {text:?}: expected full, tx or none")),
        }
    }
}

/// A callback that checks whether the state store in a directory opens. It must run the check where a crash
/// does no harm, such as in a child process.
pub type Probe = Arc<dyn Fn(&Path) -> Result<(), String> + Send + Sync>;

/// The local settings of a ledger. None of them affects consensus.
#[derive(Clone, derive_more::Debug)]
pub struct LedgerOptions {
    /// Number of recent heights whose state can be read, including the tip, from 2 to [`RETAIN_STATES_MAX`].
    /// These states are in memory, so fewer are kept if they are too large, and only the tip's is available
    /// after a start.
    pub retain_states: u32,
    /// Memory for the state's entries, in bytes. An account takes about 190, and the entries that do not fit are read from the
    /// store. The store's own cache gets a sixteenth more, up to 32 MiB.
    pub cache_bytes: u64,
    /// Maximum number of blocks by which the indexes in the store may lag behind. At the limit, a commit waits for the store.
    pub lag_heights: u32,
    /// Maximum size in bytes of the index entries that are not in the store yet. Unwritten state entries may take as much, or
    /// half of `cache_bytes` if that is more. At either limit, a commit waits for the store.
    pub lag_bytes: u64,
    /// The transaction indexes to keep.
    pub index: IndexLevel,
    /// Time between two background checks (scrubs) of all stored data. Zero disables them.
    pub scrub_interval: Duration,
    /// Whether the ledger starts its own threads to write the state store and to scrub. If not, that work
    /// happens only in explicit calls and when a commit reaches the lag limit, which makes runs reproducible.
    pub background: bool,
    /// An optional check that runs before a state store that was not closed cleanly is opened.
    #[debug(skip)]
    pub probe: Option<Probe>,
    /// The size limits for new journal segments. The record limit must be large enough for a block's receipts
    /// and changes.
    pub segments: Options,
}

impl Default for LedgerOptions {
    fn default() -> Self {
        Self {
            retain_states: 32,
            cache_bytes: 512 * MIB,
            lag_heights: LAG_HEIGHTS_MAX,
            lag_bytes: LAG_BYTES_MAX,
            index: IndexLevel::default(),
            scrub_interval: Duration::from_hours(24),
            background: true,
            probe: None,
            segments: Options { record_bytes_max: RECORD_BYTES_MAX, ..Options::bodies() },
        }
    }
}

impl LedgerOptions {
    pub(super) fn states(&self) -> usize {
        self.retain_states.clamp(RETAIN_STATES_MIN, RETAIN_STATES_MAX) as usize
    }

    /// Returns the size of the state store's own page cache, in bytes.
    #[must_use]
    pub fn store_cache_bytes(&self) -> u64 {
        (self.cache_bytes / 16).clamp(MIB, 32 * MIB)
    }

    pub(super) fn leaves_bytes(&self) -> usize {
        usize::try_from(self.cache_bytes).unwrap_or(usize::MAX)
    }
}
