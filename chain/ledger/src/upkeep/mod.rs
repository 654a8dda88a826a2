//! Making bases, pruning below them and reading them again, beside the writer, on a thread of the caller's.
//!
//! | file | what |
//! | --- | --- |
//! | `sort.rs` | changes by the hashes of their keys: sorted runs, merged |
//! | `cut.rs` | sorted entries into ranges |
//! | `make.rs` | a base from the one before and the journal |
//! | `prune.rs` | R56: which blocks go |
//! | `consumer_holds.rs` | the blocks that are retained for registered consumers |

mod consumer_holds;
mod cut;
mod make;
mod prune;
mod sort;

pub use consumer_holds::{CONSUMER_LAG_BLOCKS_MAX, CONSUMER_LAG_BYTES_MAX};

use crate::base::{Base, Pace, RANGE_BYTES_MAX, file_bytes, rest};
use crate::error::LedgerError;
use crate::reader::Reader;
use crate::record::{length, read_long_commit};
use crate::replay::damaged;
use crate::shared::Shared;
use crate::shared::changed::changed_bytes;
use crate::writer::Ledger;
use consumer_holds::Saving;
use prune::Pruning;
use quorate_types::Height;
use quorate_types::genesis::GenesisState;
use quorate_types::state::Changes;
use std::sync::Arc;
use std::time::Duration;

/// What a block counts for beside its changes, so that a chain of empty blocks is pruned too.
const BLOCK_BYTES: u64 = 1024;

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

    /// Saves the consumers' positions, prunes old blocks, and makes the next snapshot if it is due. Returns whether it
    /// made one.
    ///
    /// # Errors
    /// None of them harms the ledger, and the next call tries again. A full disk is one.
    pub fn step(&mut self, pace: Pace<'_>) -> Result<bool, LedgerError> {
        self.shared.check()?;
        self.save_positions_if_due();
        let durable = self.shared.durable_height();
        self.shared.shelf.trim(durable)?;
        let mut good = self.shared.shelf.good();
        good.retain(|base| base.id.height <= durable);
        let (newer, older) = (good.pop(), good.pop());
        self.prune(older.as_deref(), pace)?;
        self.genesis.take_if(|_| self.shared.shelf.is_pruned());
        let (after, bytes) = match (&newer, &self.genesis) {
            (Some(base), _) => (base.id.height, base.id.bytes),
            (None, Some((_, bytes))) => (Height::ZERO, *bytes),
            (None, None) => return Ok(false),
        };
        if !self.count(after, durable, bytes.max(self.options.distance_bytes), pace)? {
            return Ok(false);
        }
        // Every change may be a new entry, and is sorted on the disk with the hash of its key.
        self.make_room(bytes + 3 * self.counted.changed, older.as_deref())?;
        let made = self.make(newer.as_deref(), pace);
        self.shared.shelf.sweep(None)?;
        made?;
        self.shared.shelf.trim(durable).map(|()| true)
    }

    /// Goes on to the first block at which so much has changed after a height; whether there is one yet.
    fn count(&mut self, after: Height, tip: Height, due: u64, pace: Pace<'_>) -> Result<bool, LedgerError> {
        if self.counted.after != after {
            self.counted = Stretch { after, last: after, changed: 0 };
        }
        while self.counted.changed + (self.counted.last.0 - after.0) * BLOCK_BYTES < due {
            let Stretch { last, changed, .. } = self.counted;
            if last >= tip {
                return Ok(false);
            }
            let changed = changed + self.changed_at(last.next(), pace)?;
            self.counted = Stretch { after, last: last.next(), changed };
        }
        Ok(true)
    }

    /// Bytes of a block's changes.
    fn changed_at(&self, height: Height, pace: Pace<'_>) -> Result<u64, LedgerError> {
        let known = self.shared.inner().changed.at(height);
        if let Some(bytes) = known {
            return Ok(bytes);
        }
        let mut bytes = 0;
        self.changes(height, |changes| {
            bytes += changed_bytes(changes);
            rest(pace)
        })?;
        Ok(bytes)
    }

    /// What a block changed, record by record.
    fn changes(
        &self,
        height: Height,
        mut take: impl FnMut(&Changes) -> Result<(), LedgerError>,
    ) -> Result<(), LedgerError> {
        let journal = &self.shared.journal;
        let found = self.shared.read_block(height, |place| read_long_commit(journal, place.commit))?;
        let found = found.ok_or_else(|| damaged(height, "the block is missing"))?;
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
