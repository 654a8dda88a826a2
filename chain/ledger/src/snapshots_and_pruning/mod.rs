//! Making bases, pruning below them and reading them again, beside the writer, on a thread of the caller's.
//!
//! | file | what |
//! | --- | --- |
//! | `snapshot_schedule.rs` | when the next snapshot is due |
//! | `sort.rs` | changes by the hashes of their keys: sorted runs, merged |
//! | `range_split.rs` | sorted entries into ranges |
//! | `snapshot_builder.rs` | a base from the one before and the journal |
//! | `prune.rs` | R56: which blocks go |
//! | `consumer_holds.rs` | the blocks that are retained for registered consumers |

mod consumer_holds;
mod prune;
mod range_split;
mod snapshot_builder;
mod snapshot_schedule;
mod sort;

pub use consumer_holds::{CONSUMER_LAG_BLOCKS_MAX, CONSUMER_LAG_BYTES_MAX};

use crate::error::LedgerError;
use crate::journal_records::{length, read_long_commit};
use crate::reader::Reader;
use crate::replay::damaged;
use crate::shared::Shared;
use crate::snapshot::{Base, RANGE_BYTES_MAX, file_bytes};
use crate::writer::Ledger;
use consumer_holds::Saving;
use prune::Pruning;
use quorate_types::Height;
use quorate_types::genesis::GenesisState;
use quorate_types::state::Changes;
use std::sync::Arc;
use std::time::Duration;

/// When bases are made, and which blocks are kept. With neither `retain_blocks` nor `retain_time` all are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UpkeepOptions {
    /// At least so many blocks are kept.
    pub retain_blocks: Option<u64>,
    /// At least the blocks of so much time before the tip's are kept.
    pub retain_time: Option<Duration>,
    /// A base is begun only if twice so many bytes stay free.
    pub reserve_bytes: u64,
    /// Fewest bytes of changes between two bases. Nodes have the same bases only with the same number.
    pub distance_bytes: u64,
    /// Most bytes of a range, 1 MiB or fewer. Nodes have the same bases only with the same number.
    pub range_bytes: usize,
    /// Memory in which changes are sorted, bytes.
    pub sort_bytes: usize,
    /// Maximum number of unacknowledged blocks that are retained for a registered consumer. Pruning ignores a consumer
    /// that is further behind the tip. The default is [`CONSUMER_LAG_BLOCKS_MAX`].
    pub consumer_lag_blocks_max: u64,
    /// Maximum size of the journal after a consumer's first unacknowledged block, in bytes. Pruning ignores a consumer
    /// that is further behind. The default is [`CONSUMER_LAG_BYTES_MAX`].
    pub consumer_lag_bytes_max: u64,
    /// Minimum time between two periodic writes of the consumers' positions. The default is one second.
    pub consumer_save_interval: Duration,
}

impl Default for UpkeepOptions {
    fn default() -> Self {
        Self {
            retain_blocks: None,
            retain_time: None,
            reserve_bytes: 0,
            distance_bytes: 64 * 1024 * 1024,
            range_bytes: RANGE_BYTES_MAX,
            sort_bytes: 16 * 1024 * 1024,
            consumer_lag_blocks_max: CONSUMER_LAG_BLOCKS_MAX,
            consumer_lag_bytes_max: CONSUMER_LAG_BYTES_MAX,
            consumer_save_interval: Duration::from_secs(1),
        }
    }
}

impl UpkeepOptions {
    /// Whether all blocks are kept.
    #[must_use]
    pub const fn is_archive(&self) -> bool {
        self.retain_blocks.is_none() && self.retain_time.is_none()
    }
}

/// Blocks since a base, or since genesis.
#[derive(Clone, Copy, Debug, Default)]
struct Stretch {
    after: Height,
    last: Height,
    /// Bytes of their changes.
    changed: u64,
}

/// Keeps a ledger's bases. It holds the store open: drop it with the ledger.
pub struct Upkeep {
    shared: Arc<Shared>,
    reader: Reader,
    options: UpkeepOptions,
    /// With the bytes of its entries; given up with the first blocks.
    genesis: Option<(Arc<GenesisState>, u64)>,
    counted: Stretch,
    pruning: Pruning,
    saving: Saving,
    /// The base that the scrub is at, and its next range.
    scrubbed: (Height, u32),
}

impl std::fmt::Debug for Upkeep {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Upkeep").field("options", &self.options).field("counted", &self.counted).finish()
    }
}

impl Upkeep {
    /// A ledger has one at most.
    #[must_use]
    pub fn new(ledger: &Ledger, genesis: Arc<GenesisState>, options: UpkeepOptions) -> Self {
        let bytes = genesis.entries.iter().map(|entry| length(&entry)).sum();
        Self {
            shared: Arc::clone(&ledger.shared),
            reader: ledger.reader(),
            options,
            genesis: Some((genesis, bytes)),
            counted: Stretch::default(),
            pruning: Pruning::new(ledger),
            saving: Saving::new(),
            scrubbed: (Height::ZERO, 0),
        }
    }

    /// What a block changed, record by record.
    fn changes(
        &self,
        height: Height,
        mut take: impl FnMut(&Changes) -> Result<(), LedgerError>,
    ) -> Result<(), LedgerError> {
        let journal = &self.shared.journal;
        let found = self.shared.read_block(height, |place| read_long_commit(journal, place.commit))?;
        let found = found.ok_or_else(|| damaged(height, "the block is missing from the ledger"))?;
        take(&found.commit.changes)?;
        found.others(journal).try_for_each(|changes| take(&changes?))
    }

    /// The older base goes first if only that makes the room.
    fn make_room(&self, bytes: u64, older: Option<&Base>) -> Result<(), LedgerError> {
        let shelf = &self.shared.shelf;
        shelf.sweep(None)?;
        let needed = bytes.saturating_add(self.options.reserve_bytes.saturating_mul(2));
        let free = shelf.folder.free_bytes()?;
        match older {
            _ if free >= needed => Ok(()),
            Some(older) if free + file_bytes(&older.id) >= needed => shelf.remove(older.id.height),
            _ => Err(shelf.folder.no_room(self.counted.last, needed)),
        }
    }

    /// Reads the next range of the bases; whether the walk goes on. What is damaged shows in [`Shelf::status`](crate::Shelf::status).
    ///
    /// # Errors
    /// When the system refuses something.
    pub fn scrub(&mut self) -> Result<bool, LedgerError> {
        let (shelf, (height, next)) = (&self.shared.shelf, std::mem::take(&mut self.scrubbed));
        let Some(base) = shelf.good().into_iter().find(|base| base.id.height >= height) else {
            return Ok(false);
        };
        let next = if base.id.height == height { next } else { 0 };
        let read = shelf.file(&base).and_then(|file| match next < base.id.ranges {
            true => file.range(next).map(|_| (base.id.height, next + 1)),
            false => file.table().and_then(|_| shelf.ends(&base.id)).map(|_| (base.id.height.next(), 0)),
        });
        self.scrubbed = match base.judge(read) {
            Err(_) if !base.is_good() => (base.id.height.next(), 0),
            read => read?,
        };
        Ok(true)
    }
}
