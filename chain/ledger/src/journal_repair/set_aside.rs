//! Reads the blocks in journal segments that were *set aside*. If the state cannot be restored past a damaged segment, opening the
//! ledger takes that segment and all later ones out of the journal (rule R71 in `docs/internals/protocol.md`). They may hold
//! the last intact copies of their blocks.

use super::downloads::UnverifiedBlock;
use crate::error::LedgerError;
use crate::journal_records::{BODY, decode_commit, is_commit, read_body};
use crate::snapshot::Throttle;
use crate::writer::BODIES_MAX;
use borsh::BorshDeserialize;
use quorate_journal::{Position, Reader, Repairer, SetAsideSegment};
use quorate_types::block::{Block, Header};
use quorate_types::codec::decode;
use quorate_types::ids::{BlockHash, Height, TimestampMs};
use std::collections::BTreeMap;

/// Number of blocks that are returned at once.
const BATCH_BLOCKS: usize = 16;

/// The uncommitted bodies with which the ledger was opened. A commit that was set aside may belong to one of them.
pub(super) struct KeptBodies {
    pub(super) journal: Reader,
    pub(super) positions: BTreeMap<BlockHash, (Height, Position)>,
}

/// The segments that were set aside and are still needed.
pub(super) struct SetAside {
    segments: Vec<Segment>,
    /// The highest block whose commit is intact in one of the segments.
    pub(super) last_commit: Height,
    /// The latest time of an intact body in one of the segments.
    pub(super) last_time: TimestampMs,
    are_bodies_taken: bool,
}

/// One segment that was set aside.
struct Segment {
    file: SetAsideSegment,
    /// The lowest height of an intact record, if there is one.
    lowest: Option<Height>,
    /// The highest height that the segment may hold.
    highest: Height,
    /// The offsets of the records. They are in memory only while the ledger is within the segment's heights.
    offsets: Option<Offsets>,
}

/// The offsets of the intact records in a segment.
#[derive(Default)]
struct Offsets {
    bodies: BTreeMap<(Height, BlockHash), u64>,
    commits: BTreeMap<Height, u64>,
    /// The latest time of a body.
    last_time: TimestampMs,
}

impl Offsets {
    fn read(file: &SetAsideSegment, pace: Throttle<'_>) -> Result<Self, LedgerError> {
        let mut offsets = Self::default();
        let mut visit = |offset: u64, kind: u8, mut payload: &[u8]| {
            if kind == BODY {
                let Ok(header) = Header::deserialize(&mut payload) else { return };
                offsets.bodies.insert((header.height, header.hash()), offset);
                offsets.last_time = offsets.last_time.max(header.timestamp_ms);
            } else if is_commit(kind) {
                offsets.commits.extend(Height::deserialize(&mut payload).ok().map(|height| (height, offset)));
            }
        };
        file.walk(&mut visit, pace)?;
        Ok(offsets)
    }
}

impl Segment {
    /// Reads the record at the offset that `find` selects, if the segment may have records of this height.
    fn record(
        &mut self,
        height: Height,
        find: impl FnOnce(&Offsets) -> Option<u64>,
        pace: Throttle<'_>,
    ) -> Result<Option<(u8, Vec<u8>)>, LedgerError> {
        if self.lowest.is_none_or(|lowest| !(lowest..=self.highest).contains(&height)) {
            return Ok(None);
        }
        let offsets = self.offsets.take().map_or_else(|| Offsets::read(&self.file, pace), Ok)?;
        let offset = find(self.offsets.insert(offsets));
        Ok(offset.map(|offset| self.file.read(offset)).transpose()?)
    }
}

impl SetAside {
    /// Reads all segments that were set aside, to learn their heights. `tip` is the ledger's height.
    pub(super) fn read(repairer: &Repairer, tip: Height, pace: Throttle<'_>) -> Result<Self, LedgerError> {
        let mut segments = Vec::new();
        let mut last_commit = Height::ZERO;
        let mut last_time = TimestampMs(0);
        for file in repairer.set_aside_segments()? {
            let Offsets { bodies, commits, last_time: time } = Offsets::read(&file, pace)?;
            last_time = last_time.max(time);
            let heights = bodies.keys().map(|(height, _)| *height).chain(commits.keys().copied());
            let lowest = heights.clone().min();
            let highest = heights.max().unwrap_or_default();
            last_commit = last_commit.max(commits.keys().next_back().copied().unwrap_or_default());
            segments.push(Segment { file, lowest, highest, offsets: None });
        }
        // A file without an intact record is read again at each start, until the chain has passed all the others.
        let end = segments.iter().map(|segment| segment.highest).fold(tip, Height::max);
        for segment in segments.iter_mut().filter(|segment| segment.highest == Height::ZERO) {
            segment.highest = end;
        }
        Ok(Self { segments, last_commit, last_time, are_bodies_taken: false })
    }

    /// Deletes the segments whose blocks are all below the ledger's `durable` height. A segment with blocks below the
    /// ledger's `first` one is kept for the operator instead, because the ledger has not regained those. So is a
    /// segment without an intact record, because its blocks are unknown.
    pub(super) fn remove_below(&mut self, first: Height, durable: Height) -> Result<(), LedgerError> {
        while let Some(index) = self.segments.iter().position(|segment| segment.highest < durable) {
            let Segment { file, lowest, .. } = self.segments.remove(index);
            if lowest.is_some_and(|lowest| lowest >= first) {
                file.remove()?;
            } else {
                let kept = file.keep()?;
                tracing::warn!(
                    path = %kept.display(),
                    first = first.0,
                    "a damaged part of the journal may have blocks that the ledger lacks. Delete the file if you \
                     do not need them"
                );
            }
        }
        Ok(())
    }

    /// Returns a few consecutive blocks above `tip`.
    pub(super) fn blocks_above(
        &mut self,
        tip: Height,
        kept: &KeptBodies,
        pace: Throttle<'_>,
    ) -> Result<Vec<UnverifiedBlock>, LedgerError> {
        let mut blocks = Vec::new();
        for height in (tip.0 + 1..).take(BATCH_BLOCKS).map(Height) {
            let commit = self.record(height, |offsets| offsets.commits.get(&height).copied(), pace)?;
            let Some(found) = commit.and_then(|(kind, payload)| decode_commit(kind, &payload).ok()) else {
                break;
            };
            let hash = found.commit.block;
            let kept_body = || read_body(&kept.journal, kept.positions.get(&hash)?.1).ok();
            let Some(block) = self.body(height, hash, pace)?.or_else(kept_body) else { break };
            blocks.push((block, found.commit.path, found.commit.certificate));
        }
        Ok(blocks)
    }

    /// Returns the lowest uncommitted bodies above `tip`, the first time that `tip` has reached the last commit. The caller
    /// must store them again, because the validator may have voted for them.
    pub(super) fn take_bodies_above(
        &mut self,
        tip: Height,
        pace: Throttle<'_>,
    ) -> Result<Vec<Block>, LedgerError> {
        if self.are_bodies_taken || tip < self.last_commit {
            return Ok(Vec::new());
        }
        let mut wanted = Vec::new();
        for segment in self.segments.iter().filter(|segment| segment.highest > tip) {
            wanted.extend(
                Offsets::read(&segment.file, pace)?.bodies.into_keys().filter(|(height, _)| *height > tip),
            );
        }
        wanted.sort_unstable();
        let mut bodies = Vec::new();
        for (height, hash) in wanted.into_iter().take(BODIES_MAX) {
            bodies.extend(self.body(height, hash, pace)?);
        }
        self.are_bodies_taken = true;
        Ok(bodies)
    }

    fn body(
        &mut self,
        height: Height,
        hash: BlockHash,
        pace: Throttle<'_>,
    ) -> Result<Option<Block>, LedgerError> {
        let record = self.record(height, |offsets| offsets.bodies.get(&(height, hash)).copied(), pace)?;
        Ok(record.and_then(|(_, payload)| decode(&payload).ok()))
    }

    /// Reads the record that `find` selects from the first segment that has it.
    fn record(
        &mut self,
        height: Height,
        find: impl Fn(&Offsets) -> Option<u64>,
        pace: Throttle<'_>,
    ) -> Result<Option<(u8, Vec<u8>)>, LedgerError> {
        self.segments
            .iter_mut()
            .find_map(|segment| segment.record(height, &find, pace).transpose())
            .transpose()
    }
}
