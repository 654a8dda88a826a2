//! Repairs the journal with blocks from peers, beside the writer and on a thread that the caller provides (rule R70 in
//! `docs/internals/protocol.md`).
//!
//! ```text
//!  damaged segment ─► missing blocks ─► verified copy from a peer ─► body ──────────────────────┬─► repaired segment
//!                                       past state ─► execution ─► certified result ─► commit ──┘
//! ```
//!
//! A damaged commit's receipts and state changes come from executing its block again, or from other validators if the state
//! before the block is pruned or lies behind other damage. Every record keeps its position, so the state store does not change.
//!
//! If the state cannot be restored past a damaged segment, opening the ledger takes that segment and all later ones out of
//! the journal (R71). Those segments are *set aside*, and their intact blocks are later committed again.
//!
//! | file | content |
//! | --- | --- |
//! | `obstacle.rs` | the reasons why a segment is not repaired |
//! | `missing.rs` | finds the blocks whose records a segment lacks |
//! | `downloads.rs` | asks one peer after the other for a block, and verifies it |
//! | `outcomes.rs` | obtains a block's receipts and state changes from validators |
//! | `past_state.rs` | restores the state before a block in a temporary store, and executes the block |
//! | `commit_layout.rs` | encodes a commit so that it fits where the damaged one was |
//! | `set_aside.rs` | reads the blocks in the segments that opening has set aside |
//! | `backfill.rs` | fetches the retained blocks below the ledger's first one |

mod backfill;
mod commit_layout;
mod downloads;
mod missing;
mod obstacle;
mod outcomes;
mod past_state;
mod set_aside;

pub use backfill::{Backfill, BackfillStep};
pub use downloads::UnverifiedBlock;

use crate::error::LedgerError;
use crate::journal_records::{BODY, CHANGES};
use crate::reader::Reader;
use crate::shared::Shared;
use crate::snapshot::Throttle;
use crate::writer::Ledger;
use downloads::{Downloads, Fetch};
use missing::DamagedBlock;
use obstacle::Obstacle;
use outcomes::FetchOutcome;
use past_state::PastStates;
use quorate_journal::{Repairer, SegmentRepair};
use quorate_types::block::Block;
use quorate_types::codec::encode;
use quorate_types::genesis::GenesisState;
use quorate_types::{Height, TimestampMs};
use set_aside::{KeptBodies, SetAside};
use std::path::PathBuf;
use std::sync::Arc;

/// Repairs a ledger's journal. It keeps the store open, so drop it with the ledger.
#[derive(derive_more::Debug)]
#[debug("JournalRepair {{ scratch: {scratch:?}, .. }}")]
pub struct JournalRepair {
    shared: Arc<Shared>,
    reader: Reader,
    repairer: Repairer,
    /// The genesis state. It is dropped once the first blocks are pruned.
    genesis: Option<Arc<GenesisState>>,
    scratch: PathBuf,
    reserve_bytes: u64,
    /// The segments that were set aside, or `None` until they have been read.
    set_aside: Option<SetAside>,
    kept_bodies: KeptBodies,
}

/// Reports on the journal segments that opening has set aside because of damage. `last` is the last block that they are known to
/// hold, and `bounds` has upper bounds for the height and time of their blocks.
fn report_set_aside(shared: &Shared, last: Height, bounds: (Height, TimestampMs)) {
    let mut status = shared.repair.lock();
    (status.set_aside_up_to, status.set_aside_bounds) = (last, bounds);
}

impl JournalRepair {
    /// Creates the repair service of a ledger. A ledger must have at most one.
    ///
    /// `scratch` is a directory for a temporary copy of the state. It is deleted now and after each use. A repair starts
    /// only if twice `reserve_bytes` of the disk stay free.
    #[must_use]
    pub fn new(ledger: &Ledger, genesis: Arc<GenesisState>, scratch: PathBuf, reserve_bytes: u64) -> Self {
        // A failure is reported when the directory is needed.
        let _ = crate::file_io::remove_directory(&scratch);
        let repairer = ledger.journal.repairer();
        // Reading the segments takes long, and until then at least the next block counts as missing.
        if repairer.set_aside_segments().is_ok_and(|segments| !segments.is_empty()) {
            report_set_aside(
                &ledger.shared,
                ledger.tip().height.next(),
                (Height(u64::MAX), TimestampMs(u64::MAX)),
            );
        }
        Self {
            shared: Arc::clone(&ledger.shared),
            reader: ledger.reader(),
            repairer,
            genesis: Some(genesis),
            scratch,
            reserve_bytes,
            set_aside: None,
            kept_bodies: KeptBodies { journal: ledger.journal.reader(), positions: ledger.bodies.clone() },
        }
    }

    /// Tries once to repair the segments that [`Ledger::release_damaged_segments`] has returned.
    /// [`Reader::journal_damage`] then reports those that remain, and why.
    ///
    /// `fetch` asks the peer with an index below `peers` for the blocks from a height on, and returns none if the peer
    /// fails. `outcome` asks it for [`Reader::outcome_part`], and must return `None` unless the peer is a current validator.
    /// No single peer is trusted. `pace` may sleep, or cancel the attempt.
    pub fn repair(
        &self,
        segments: &[u64],
        peers: usize,
        fetch: Fetch<'_>,
        outcome: FetchOutcome<'_>,
        pace: Throttle<'_>,
    ) {
        let mut downloads = Downloads::new(&self.reader, peers, fetch, outcome);
        let mut states = PastStates::new(&self.shared, &self.reader, self.genesis.as_deref(), &self.scratch);
        let before = self.shared.repair.lock().obstacle.clone();
        let report = |first: Option<&(&u64, Obstacle)>| {
            let reason = first.map(|(segment, obstacle)| (**segment, obstacle.for_clients()));
            self.shared.repair.lock().obstacle.clone_from(&reason);
            reason
        };
        let mut first_obstacle = None;
        self.shared.log_journal_damage();
        // Segments are repaired in ascending order. Missing ones without an intact predecessor wait for their successors.
        let mut pending: Vec<_> = segments.iter().rev().collect();
        let mut waiting: Vec<&u64> = Vec::new();
        while let Some(segment) = pending.pop() {
            // An attempt that only repeats a failed one is not logged.
            if before.is_none() {
                tracing::info!(segment, "repairing a damaged journal segment from the peers");
            }
            let on_start = || drop(report(first_obstacle.as_ref()));
            match self.repair_segment(*segment, &mut downloads, &mut states, &on_start, pace) {
                Ok(()) => {
                    tracing::info!(segment, "repaired a damaged journal segment");
                    // Further damage in this segment then counts as new.
                    self.shared.log_journal_damage();
                    pending.extend(waiting.pop_if(|earlier| **earlier == segment - 1));
                }
                Err(_) if pace().is_break() => return,
                Err(_) if *segment < self.shared.journal.first().segment => {}
                Err(Obstacle::NeedsSuccessor) => waiting.push(segment),
                Err(obstacle) => first_obstacle = first_obstacle.or(Some((segment, obstacle))),
            }
        }
        let is_shortage = |obstacle: &Obstacle| match obstacle {
            Obstacle::Failed(error) => error.is_temporary_shortage(),
            obstacle => matches!(obstacle, Obstacle::DiskSpace(_)),
        };
        if first_obstacle.as_ref().is_some_and(|(_, obstacle)| !is_shortage(obstacle)) {
            self.shared.repair.lock().failed_attempts += 1;
        }
        let reason = report(first_obstacle.as_ref());
        if let Some((segment, obstacle)) = first_obstacle.filter(|_| before != reason) {
            tracing::error!(segment, %obstacle, "cannot repair a segment of the journal yet");
        }
    }

    /// Reports that a repair cannot start because [`Ledger::release_damaged_segments`] has failed.
    pub fn report_failure(&self, error: LedgerError) {
        let reason = Obstacle::Failed(error).for_clients();
        let segment = self.shared.journal.damaged_segments().first().copied();
        self.shared.repair.lock().obstacle = segment.map(|segment| (segment, reason));
    }

    /// Repairs one segment. `on_start` is called once the disk space and the blocks are available, before the long
    /// part of the work, during which the obstacle of an earlier attempt must not be reported.
    fn repair_segment(
        &self,
        number: u64,
        downloads: &mut Downloads<'_>,
        states: &mut PastStates<'_>,
        on_start: &dyn Fn(),
        pace: Throttle<'_>,
    ) -> Result<(), Obstacle> {
        let belongs =
            |position, kind, payload: &[u8]| missing::belongs(&self.shared, position, kind, payload);
        let mut segment = self.repairer.begin(number, &belongs, pace)?;
        if !segment.can_number_records() {
            return Err(Obstacle::NeedsSuccessor);
        }
        let missing = missing::blocks(&self.shared, number, &mut segment, pace)?;
        if missing.is_empty() && self.shared.journal.check_segment(number).is_ok() {
            return Ok(());
        }
        let lowest = missing::lowest_usable_state(&self.shared, number)?;
        let last_executed = missing.iter().rfind(|block| block.lacks_commit).map(|block| block.height);
        let last_executed = last_executed.filter(|height| states.can_execute(lowest, *height));
        let state_bytes = last_executed.map_or(0, |_| states.disk_bytes_needed());
        let segment_bytes = self.shared.options.segments.segment_bytes;
        let copy_bytes = segment.copy_bytes().max(segment_bytes);
        // The copy of the segment must leave room for the writer's next segment.
        let needed = state_bytes + copy_bytes + segment_bytes + 2 * self.reserve_bytes;
        if self.shared.catalog.directory.free_bytes()? < needed {
            return Err(Obstacle::DiskSpace(needed.div_ceil(1 << 20)));
        }
        // Restoring a state can take hours, which one unavailable block would waste.
        for block in &missing {
            downloads.next(block, &mut 0, pace)?.ok_or(Obstacle::Unavailable(block.height))?;
        }
        on_start();
        for block in &missing {
            // The state changes of a block whose body is damaged cannot be read for a later execution.
            let is_executed = Some(block.height) <= last_executed && states.can_execute(lowest, block.height);
            let states = is_executed.then_some(&mut *states);
            self.restore(block, &mut segment, downloads, states, pace)?;
        }
        Ok(segment.finish(CHANGES, pace)?)
    }

    /// Supplies the records of one block. The block is executed if there are `states`, and they reach it.
    fn restore(
        &self,
        missing: &DamagedBlock,
        segment: &mut SegmentRepair,
        downloads: &mut Downloads<'_>,
        states: Option<&mut PastStates<'_>>,
        pace: Throttle<'_>,
    ) -> Result<(), Obstacle> {
        let height = missing.height;
        let mut asked = 0;
        let mut copy = downloads.next(missing, &mut asked, pace)?.ok_or(Obstacle::Unavailable(height))?;
        if missing.lacks_body {
            segment.supply(missing.place.body, BODY, &encode(&copy.block))?;
        }
        let certified = copy.certified_result();
        let executed = match states {
            Some(states) => states.execute(&copy.block, certified, pace),
            None => Err(Obstacle::NoState(height)),
        };
        let outcome = match executed {
            Err(obstacle) if obstacle.is_missing_state() && !missing.lacks_commit => return Ok(()),
            Err(obstacle) if obstacle.is_missing_state() => {
                downloads.outcome_sources.outcome(height, certified, pace)?.ok_or(obstacle)?
            }
            executed => executed?,
        };
        while missing.lacks_commit && !commit_layout::supply(&self.shared, segment, missing, &copy, &outcome)?
        {
            copy = downloads.next(missing, &mut asked, pace)?.ok_or(Obstacle::NoRoom(height))?;
        }
        Ok(())
    }

    /// Returns a few blocks above the tip from the segments that [opening](crate::WithExecutor::open_for_repair) has
    /// set aside, and deletes the segments that the ledger has passed. Verify and commit the blocks like those of a
    /// peer. The result is empty while the next block must come from a peer.
    ///
    /// # Errors
    /// Fails if a file cannot be read or deleted, or if `pace` cancels.
    pub fn set_aside_blocks(&mut self, pace: Throttle<'_>) -> Result<Vec<UnverifiedBlock>, LedgerError> {
        self.genesis.take_if(|_| self.shared.catalog.is_pruned());
        let tip = self.reader.tip().height;
        let durable = self.reader.durable_height();
        let set_aside =
            self.set_aside.take().map_or_else(|| SetAside::read(&self.repairer, tip, pace), Ok)?;
        let set_aside = self.set_aside.insert(set_aside);
        report_set_aside(&self.shared, set_aside.last_commit, (set_aside.last_commit, set_aside.last_time));
        set_aside.remove_below(self.reader.first_block(), durable)?;
        set_aside.blocks_above(tip, &self.kept_bodies, pace)
    }

    /// Returns the uncommitted bodies in the segments that were set aside, once the ledger has all the blocks before
    /// them. Store them again, because the validator may have voted for them (R43). Each is returned only once.
    ///
    /// # Errors
    /// Fails like [`Self::set_aside_blocks`].
    pub fn set_aside_bodies(&mut self, pace: Throttle<'_>) -> Result<Vec<Block>, LedgerError> {
        let tip = self.reader.tip().height;
        self.set_aside.as_mut().map_or(Ok(Vec::new()), |set_aside| set_aside.take_bodies_above(tip, pace))
    }
}
