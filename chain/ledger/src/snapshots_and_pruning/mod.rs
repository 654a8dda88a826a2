//! Creates state snapshots, prunes old blocks and checks the snapshots for damage. This work runs beside the
//! writer, on a thread that the caller provides.
//!
//! | file | content |
//! | --- | --- |
//! | `snapshot_schedule.rs` | decides when the next snapshot is due |
//! | `sort.rs` | an external merge sort of state changes by key hash |
//! | `range_split.rs` | splits sorted entries into ranges |
//! | `snapshot_builder.rs` | builds a snapshot from the previous one and the journal |
//! | `prune.rs` | decides which blocks are pruned (rule R56 in `docs/internals/protocol.md`) |
//! | `consumer_holds.rs` | the blocks that are retained for registered consumers |

mod consumer_holds;
mod prune;
mod range_split;
mod snapshot_builder;
mod snapshot_schedule;
mod sort;

pub use consumer_holds::{CONSUMER_LAG_BLOCKS_MAX, CONSUMER_LAG_BYTES_MAX};

use crate::error::{LedgerError, missing_block};
use crate::journal_records::{length, read_commit_of};
use crate::reader::Reader;
use crate::shared::Shared;
use crate::snapshot::{RANGE_BYTES_MAX, Snapshot, file_bytes};
use crate::writer::Ledger;
use prune::Pruning;
use quorate_types::Height;
use quorate_types::genesis::GenesisState;
use quorate_types::state::Changes;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The settings for state snapshots and pruning. If neither `retain_blocks` nor `retain_time` is set, all
/// blocks are kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[non_exhaustive]
pub struct UpkeepOptions {
    /// Minimum number of recent blocks to keep.
    pub retain_blocks: Option<u64>,
    /// Minimum time span of blocks to keep, measured back from the tip's timestamp.
    pub retain_time: Option<Duration>,
    /// The disk space that the node keeps free, in bytes. A state snapshot is started only if twice this
    /// amount would stay free.
    pub reserve_bytes: u64,
    /// Minimum bytes of state changes between two snapshots. Nodes create identical snapshots only if they
    /// use the same value.
    pub distance_bytes: u64,
    /// Maximum size of each range (chunk) of a state snapshot in bytes, at most 1 MiB. Nodes create identical
    /// snapshots only if they use the same value.
    pub range_bytes: usize,
    /// Memory for sorting state changes while a snapshot is created, in bytes.
    pub sort_bytes: usize,
    /// Maximum number of unacknowledged blocks that are retained for a registered consumer of the block
    /// stream. Pruning ignores a consumer that is further behind the tip. The default is
    /// [`CONSUMER_LAG_BLOCKS_MAX`].
    pub consumer_lag_blocks_max: u64,
    /// Maximum size of the journal after a block stream consumer's first unacknowledged block, in bytes.
    /// Pruning ignores a consumer that is further behind. The default is [`CONSUMER_LAG_BYTES_MAX`].
    pub consumer_lag_bytes_max: u64,
    /// Minimum time between two periodic writes of the block stream consumers' positions. The default is one
    /// second.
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

/// The blocks that follow the last state snapshot (or genesis), and whose changes have been counted towards
/// the threshold for the next one.
#[derive(Clone, Copy, Debug, Default)]
struct BlocksSinceSnapshot {
    after: Height,
    last: Height,
    /// Total size of these blocks' state changes, in bytes.
    changed: u64,
}

/// Creates a ledger's state snapshots and prunes its old blocks. It keeps the store open, so drop it with the
/// ledger.
#[derive(derive_more::Debug)]
#[debug("Upkeep {{ options: {options:?}, counted: {counted:?} }}")]
pub struct Upkeep {
    shared: Arc<Shared>,
    reader: Reader,
    options: UpkeepOptions,
    /// The genesis state and the size of its entries in bytes. It is dropped once the first blocks are
    /// pruned.
    genesis: Option<(Arc<GenesisState>, u64)>,
    counted: BlocksSinceSnapshot,
    pruning: Pruning,
    /// The time of the last attempt to save the positions of the block stream's consumers.
    last_save_attempt: Instant,
    /// Whether the last attempt to save the consumers' positions failed, which is logged only once.
    is_saving_failing: bool,
    /// The height of the state snapshot that is being checked for damage, and the index of its next range
    /// (chunk).
    scrubbed: (Height, u32),
}

impl Upkeep {
    /// Creates the snapshot and pruning service of a ledger. A ledger must have at most one.
    #[must_use]
    pub fn new(ledger: &Ledger, genesis: Arc<GenesisState>, options: UpkeepOptions) -> Self {
        let bytes = genesis.entries.iter().map(|entry| length(&entry)).sum();
        Self {
            shared: Arc::clone(&ledger.shared),
            reader: ledger.reader(),
            options,
            genesis: Some((genesis, bytes)),
            counted: BlocksSinceSnapshot::default(),
            pruning: Pruning::new(ledger),
            last_save_attempt: Instant::now(),
            is_saving_failing: false,
            scrubbed: (Height::ZERO, 0),
        }
    }

    /// Reads a block's state changes from the journal, and passes them to `take` one record at a time.
    fn changes(
        &self,
        height: Height,
        mut take: impl FnMut(&Changes) -> Result<(), LedgerError>,
    ) -> Result<(), LedgerError> {
        let journal = &self.shared.journal;
        let found =
            self.shared.read_block(height, |place| read_commit_of(journal, place.hash, place.commit))?;
        let found = found.ok_or_else(|| missing_block(height))?;
        take(&found.commit.changes)?;
        found.others(journal).try_for_each(|changes| take(&changes?))
    }

    /// Ensures that the disk has room for a new snapshot of `bytes` bytes. It removes the older snapshot only
    /// if that is necessary and frees enough space.
    fn make_room(&self, bytes: u64, older: Option<&Snapshot>) -> Result<(), LedgerError> {
        let catalog = &self.shared.catalog;
        catalog.sweep(None)?;
        let needed = bytes.saturating_add(self.options.reserve_bytes.saturating_mul(2));
        let free = catalog.directory.free_bytes()?;
        match older {
            _ if free >= needed => Ok(()),
            Some(older) if free + file_bytes(&older.id) >= needed => catalog.remove(older.id.height),
            _ => Err(catalog.directory.no_room(self.counted.last, needed)),
        }
    }

    /// Verifies the next range (chunk) of the state snapshots, and returns `false` once all are checked.
    /// Damage is reported in [`SnapshotCatalog::status`](crate::SnapshotCatalog::status).
    ///
    /// # Errors
    /// Fails on an I/O error that is not damage, such as a resource shortage.
    pub fn scrub(&mut self) -> Result<bool, LedgerError> {
        let catalog = &self.shared.catalog;
        let (height, next) = std::mem::take(&mut self.scrubbed);
        let Some(snapshot) = catalog.intact().into_iter().find(|snapshot| snapshot.id.height >= height)
        else {
            return Ok(false);
        };
        let next = if snapshot.id.height == height { next } else { 0 };
        let read = catalog.file(&snapshot).and_then(|file| match next < snapshot.id.ranges {
            true => file.range(next).map(|_| (snapshot.id.height, next + 1)),
            false => {
                file.table().and_then(|_| catalog.ends(&snapshot.id)).map(|_| (snapshot.id.height.next(), 0))
            }
        });
        self.scrubbed = match snapshot.mark_if_damaged(read) {
            Err(_) if !snapshot.is_intact() => (snapshot.id.height.next(), 0),
            read => read?,
        };
        Ok(true)
    }
}
