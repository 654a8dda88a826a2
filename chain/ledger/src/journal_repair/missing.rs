//! Finds the committed blocks whose records a damaged segment lacks, from the store's index of blocks.

use crate::error::LedgerError;
use crate::journal_records::{BODY, CHANGES, LongCommit, decode_front, is_commit, read_commit_of};
use crate::shared::Shared;
use crate::snapshot::{Throttle, pause_or_cancel};
use crate::state_and_index_updates::BlockPlace;
use quorate_journal::{Position, SegmentRepair};
use quorate_types::Height;
use quorate_types::block::Header;

/// A committed block of which a damaged segment lacks at least one record.
pub(super) struct DamagedBlock {
    pub(super) height: Height,
    pub(super) place: BlockPlace,
    pub(super) lacks_body: bool,
    /// Whether the segment lacks the commit record, or a record with the commit's further changes.
    pub(super) lacks_commit: bool,
    /// The commit record, if it is intact and only further changes are missing.
    pub(super) commit: Option<LongCommit>,
}

/// Returns whether the index of blocks confirms that a record is at its own position, and was not misplaced by the disk.
/// It returns `false` if a lookup in that index fails, which only makes the repair restore the record. A record of
/// changes is accepted, however, if the index has its commit but that commit cannot be read from the journal.
pub(super) fn belongs(shared: &Shared, position: Position, kind: u8, payload: &[u8]) -> bool {
    let place = |height: Height| shared.block_place(height).ok().flatten();
    match kind {
        BODY => decode_front::<Header>(payload, position).is_ok_and(|header| {
            place(header.height).is_some_and(|place| place.body == position && place.hash == header.hash())
        }),
        // Changes directly precede their commit, so they need their own confirmation only if it is in a later segment.
        CHANGES => {
            let height = first_committed_from(shared, position.segment + 1, shared.tip().height);
            height.ok().and_then(place).is_some_and(|place| {
                match read_commit_of(&shared.journal, place.hash, place.commit) {
                    Ok(found) => found.others.contains(&position),
                    // The repair of that commit needs its changes, and compares them.
                    Err(_) => true,
                }
            })
        }
        _ => {
            let height = decode_front::<Height>(payload, position).ok().filter(|_| is_commit(kind));
            height.and_then(place).is_some_and(|place| place.commit == position)
        }
    }
}

/// Returns the blocks that segment `number` lacks, in ascending order, and reserves their records with [`SegmentRepair::require`].
pub(super) fn blocks(
    shared: &Shared,
    number: u64,
    segment: &mut SegmentRepair,
    pace: Throttle<'_>,
) -> Result<Vec<DamagedBlock>, LedgerError> {
    let tip = shared.tip().height;
    let mut missing = Vec::new();
    // A commit's changes lie between the previous commit and itself, but a body can be stored at any earlier time.
    let mut may_have_changes = true;
    for height in (first_committed_from(shared, number, tip)?.0..=tip.0).map(Height) {
        if segment.knows_all_records() {
            break;
        }
        pause_or_cancel(pace)?;
        let Some(place) = shared.block_place(height)? else { continue };
        let lacks_body = segment.require(place.body);
        let mut lacks_commit = segment.require(place.commit);
        let mut commit = None;
        if may_have_changes && !lacks_commit {
            let found = match read_commit_of(&shared.journal, place.hash, place.commit) {
                // The commit is restored with the segment that holds it.
                Err(LedgerError::Journal(error)) if error.is_damage() && place.commit.segment > number => {
                    None
                }
                found => Some(found?),
            };
            for position in found.iter().flat_map(|found| &found.others) {
                lacks_commit |= segment.require(*position);
            }
            commit = found.filter(|_| lacks_commit);
        }
        may_have_changes = place.commit.segment == number;
        if lacks_body || lacks_commit {
            missing.push(DamagedBlock { height, place, lacks_body, lacks_commit, commit });
        }
    }
    Ok(missing)
}

/// Returns the lowest height from whose state the blocks of segment `number` can be reached by replaying the journal. That is the
/// height of the last commit before the segment if this commit is known to be damaged, and otherwise 0. Damage that is not known
/// yet is reported by the replay.
pub(super) fn lowest_usable_state(shared: &Shared, number: u64) -> Result<Height, LedgerError> {
    let last = first_committed_from(shared, number, shared.tip().height)?.previous();
    let damaged = shared.journal.damaged_segments();
    let is_lost = shared.block_place(last)?.is_some_and(|place| {
        damaged.contains(&place.commit.segment)
            && matches!(
                read_commit_of(&shared.journal, place.hash, place.commit),
                Err(LedgerError::Journal(error)) if error.is_damage()
            )
    });
    Ok(if is_lost { last } else { Height::ZERO })
}

/// Returns the first kept block whose commit is in segment `number` or later, or else the height above `tip`.
fn first_committed_from(shared: &Shared, number: u64, tip: Height) -> Result<Height, LedgerError> {
    let mut low = shared.catalog.first();
    let mut high = tip.next();
    while low < high {
        let middle = Height(low.0.midpoint(high.0));
        match shared.block_place(middle)? {
            Some(place) if place.commit.segment >= number => high = middle,
            _ => low = middle.next(),
        }
    }
    Ok(low)
}
