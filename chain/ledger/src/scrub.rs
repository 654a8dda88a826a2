//! The scrub, a background check that finds damage before the data is needed. It checks each Merkle tree leaf
//! against its digest, each journal segment against its checksums, each block against its hashes and its certified
//! result, and every index against the data that it is derived from. It verifies no signature.
//!
//! | file | content |
//! | --- | --- |
//! | `indexes.rs` | the checks of the indexes |
//! | `position.rs` | the position of a pass, and the file that keeps it across a restart |

mod indexes;
mod position;

use crate::background::{pause, stagger};
use crate::error::{LedgerError, damaged};
use crate::journal_records::{CommitRecord, read_body, read_commit};
use crate::locks::{Mutex, Rank};
use crate::shared::Shared;
use crate::state_and_index_updates::BlockPlace;
use crate::store::SCRUB_POSITION;
use position::{Place, Position};
use quorate_journal as journal;
use quorate_types::block::{Block, transactions_root};
use quorate_types::ids::Height;
use quorate_types::receipt::receipts_root;
use quorate_types::state::tree::KeyHash;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::sync::mpsc::Receiver;
use std::time::{Duration, Instant};

/// After each step, the scrub (the background check of stored data) sleeps for this multiple of the time that
/// the step took.
const PAUSE_FACTOR: u32 = 20;
/// Shortest pause between two steps of the scrub, the background check of stored data.
const PAUSE_MIN: Duration = Duration::from_millis(1);
/// The time for which the scrub (the background check of stored data) pauses after a resource shortage, such
/// as reaching the limit on open files.
const SHORTAGE_PAUSE: Duration = Duration::from_secs(60);
/// Time between two writes of the scrub's position.
const SAVE_EVERY: Duration = Duration::from_secs(10);
/// Time between two lines of progress in the log.
const LOG_INTERVAL: Duration = Duration::from_secs(600);

/// The progress of the scrub, the background check of stored data.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct ScrubStatus {
    /// Whether a scrub (a background check of all stored data) is in progress.
    pub running: bool,
    /// The share of the state that has been checked, in percent.
    pub state_percent: u8,
    /// The height of the last block that the background check has verified; 0 before the first.
    pub height: Height,
    /// Number of complete passes over all stored data since the ledger was opened.
    pub rounds: u64,
}

/// A ledger's background check of all stored data. There is only one pass at a time, whichever thread
/// advances it.
pub(super) struct Scrub {
    shared: Arc<Shared>,
    position: Mutex<Position>,
    /// The progress under its own lock, so that a report does not wait for a step.
    status: Mutex<ScrubStatus>,
    /// The file that keeps the position across a restart, if the store has a directory.
    file: Option<PathBuf>,
}

impl Scrub {
    pub(super) fn new(shared: Arc<Shared>, store_directory: Option<&Path>) -> Self {
        Self {
            shared,
            position: Mutex::new(Rank::ScrubPosition, Position::default()),
            status: Mutex::new(Rank::Progress, ScrubStatus::default()),
            file: store_directory.map(|directory| directory.join(SCRUB_POSITION)),
        }
    }

    pub(super) fn status(&self) -> ScrubStatus {
        *self.status.lock()
    }

    /// Checks the next Merkle tree leaf, journal segment or block for damage. Returns `false` when the pass is complete.
    pub(super) fn step(&self) -> Result<bool, LedgerError> {
        self.shared.check()?;
        let mut position = self.position.lock();
        let before = *position;
        let checked = self.advance(&mut position);
        match &checked {
            // The lookup has marked a damaged index file, which is rebuilt alone.
            Err(error) if error.is_index_rebuilding() => {}
            Err(error) if error.is_temporary_shortage() => *position = before,
            Err(error) => self.handle_error(error),
            Ok(()) => {}
        }
        self.publish_progress(position.place);
        match checked {
            Err(error) if !error.is_index_rebuilding() => Err(error),
            _ => Ok(position.place != Place::Start),
        }
    }

    /// Moves the position past the next check, and makes that check.
    fn advance(&self, position: &mut Position) -> Result<(), LedgerError> {
        let Shared { catalog, journal, .. } = &*self.shared;
        match position.place {
            Place::Start => {
                *position = Position { place: Place::Leaf([0; 32]), segment: 0 };
                self.shared.runs().mark_missing_files();
                indexes::check_epochs(&self.shared)
            }
            Place::Leaf(from) => {
                let next = self.shared.check_leaf(&KeyHash(from))?;
                position.place = next.map_or(Place::Block(catalog.first()), |next| Place::Leaf(next.0));
                indexes::check_holdings(&self.shared, KeyHash(from), next)
            }
            Place::Block(height) => {
                let height = height.max(catalog.first());
                let is_committed = height <= self.shared.tip().height;
                let place = if is_committed { self.shared.block_place(height)? } else { None };
                let segment = position.segment.max(journal.first().segment);
                if segment <= place.map_or_else(|| journal.end(), |place| place.commit).segment {
                    position.segment = segment + 1;
                    return self.check_segment(segment);
                }
                if !is_committed {
                    position.place = Place::Start;
                    self.status.lock().rounds += 1;
                    return Ok(());
                }
                position.place = Place::Block(height.next());
                let check = |place| {
                    let (block, commit) = self.read_whole(height, place)?;
                    indexes::check_entries(&self.shared, &block, &commit.receipts)
                };
                self.shared.read_block(height, check).map(drop)
            }
        }
    }

    /// Publishes the progress of a pass that continues at `place`.
    fn publish_progress(&self, place: Place) {
        let mut status = self.status.lock();
        status.running = place != Place::Start;
        match place {
            Place::Start => {}
            Place::Leaf(next) => {
                (status.state_percent, status.height) =
                    ((u16::from(next[0]) * 100 / 256) as u8, Height::ZERO);
            }
            Place::Block(next) => (status.state_percent, status.height) = (100, next.previous()),
        }
    }

    fn check_segment(&self, number: u64) -> Result<(), LedgerError> {
        match self.shared.journal.check_segment(number) {
            Ok(_) | Err(journal::Error::Pruned { .. }) => Ok(()),
            Err(error) => Err(error.into()),
        }
    }

    /// Reads a block and its commit record, and checks that their hashes match. It verifies no signature.
    pub(super) fn read_whole(
        &self,
        height: Height,
        place: BlockPlace,
    ) -> Result<(Block, CommitRecord), LedgerError> {
        // The body is the earlier record, so its error shows how many of the journal's first segments are missing.
        let block = read_body(&self.shared.journal, place.body)?;
        let commit = read_commit(&self.shared.journal, place.commit)?;
        if block.hash() != place.hash || commit.block != place.hash || commit.height != height {
            return Err(damaged(height, "the journal holds a different block than the index expects"));
        }
        if !fits(&block, &commit) {
            return Err(damaged(
                height,
                "the block's transactions, receipts or result do not match its header or certificate",
            ));
        }
        Ok((block, commit))
    }

    /// Reacts to an error. A resource shortage passes, and damage in the journal is repaired while the ledger runs.
    /// Any other error stops the ledger, and damage to the store also marks it for a rebuild.
    fn handle_error(&self, error: &LedgerError) {
        match error {
            _ if error.is_temporary_shortage() => {}
            LedgerError::Journal(error) if error.is_damage() => {}
            // The block is not pruned, so the journal has lost its first segments.
            LedgerError::Journal(journal::Error::Pruned { position, .. }) => {
                self.shared.journal.expect_from(position.segment);
            }
            _ if error.is_of_store() => self.shared.fail(&error.to_string()),
            _ => drop(self.shared.stop(&error.to_string())),
        }
    }

    /// Runs the rest of the current pass, throttled. Returns `false` if the ledger closes or has failed.
    fn round(&self, stop: &Receiver<()>) -> bool {
        tracing::info!("starting the background check of stored data (scrub)");
        let mut saved_at = Instant::now();
        let mut logged_at = Instant::now();
        let mut damaged = 0;
        loop {
            let began = Instant::now();
            let rest = match self.step() {
                Ok(false) => break,
                Err(_) if self.shared.failure().is_some() => return false,
                Err(error) if error.is_temporary_shortage() => {
                    tracing::warn!(
                        %error,
                        "the background check of stored data (scrub) is paused for a minute, because a \
                         system resource is exhausted"
                    );
                    SHORTAGE_PAUSE
                }
                checked => {
                    let known = std::mem::replace(&mut damaged, self.shared.journal.damaged_segments().len());
                    if let Some(error) = checked.err().filter(|_| damaged > known) {
                        tracing::error!(%error, "the background check of stored data (scrub) found damage");
                    }
                    (began.elapsed() * PAUSE_FACTOR).max(PAUSE_MIN)
                }
            };
            if saved_at.elapsed() >= SAVE_EVERY {
                saved_at = Instant::now();
                self.save();
            }
            if logged_at.elapsed() >= LOG_INTERVAL {
                logged_at = Instant::now();
                let ScrubStatus { state_percent, height, .. } = self.status();
                let height = height.0;
                let of = self.shared.tip().height.0;
                tracing::info!(
                    state_percent,
                    height,
                    of,
                    "the background check of stored data (scrub) is in progress"
                );
            }
            if !pause(stop, rest) {
                return false;
            }
        }
        let height = self.status().height.0;
        tracing::info!(
            height,
            damaged_segments = damaged,
            "the background check of stored data (scrub) is complete"
        );
        self.save();
        true
    }

    /// Runs passes of the check of all stored data, separated by `interval`, until the ledger closes.
    pub(super) fn run(&self, interval: Duration, stop: &Receiver<()>) {
        // A whole pass follows a resumed one at once, because files may have changed while the node was stopped.
        if !self.resume() || self.round(stop) {
            // The passes of validators that were started together drift apart.
            while self.round(stop) && pause(stop, interval - stagger(interval / 4)) {}
        }
        self.save();
    }
}

/// Returns whether a stored header, transactions, receipts, result and certificate all belong to the same
/// block.
fn fits(block: &Block, commit: &CommitRecord) -> bool {
    let certified = commit.path.first().map_or(commit.certificate.result_hash, |child| child.parent_result);
    block.header.transactions_root == transactions_root(&block.transactions)
        && commit.result.receipts_root == receipts_root(&commit.receipts)
        && commit.result.hash() == certified
}
