//! The scrub, a background check that finds damage before the data is needed. It checks each Merkle tree leaf
//! against its digest, and then each block against its hashes, its certified result and the indexes of block
//! hashes and transaction ids. It verifies no signature, and does not check the indexes of each account's
//! history and assets.

use crate::error::LedgerError;
use crate::journal_records::{CommitRecord, read_body, read_commit};
use crate::locks::{Mutex, Rank};
use crate::options::IndexLevel;
use crate::shared::Shared;
use crate::shared::leaves::Leaves;
use crate::state_and_index_updates::BlockPlace;
use quorate_journal::Lack;
use quorate_types::block::{Block, transactions_root};
use quorate_types::ids::Height;
use quorate_types::receipt::receipts_root;
use quorate_types::state::StateError;
use quorate_types::state::tree::{self, KeyHash, LeafSource, Pair, Prefix};
use std::sync::Arc;
use std::sync::mpsc::{Receiver, RecvTimeoutError};
use std::time::{Duration, Instant};

/// After each step, the scrub (the background check of stored data) sleeps for this multiple of the time that
/// the step took.
const PAUSE_FACTOR: u32 = 20;
/// Shortest pause between two steps of the scrub, the background check of stored data.
const PAUSE_MIN: Duration = Duration::from_millis(1);
/// The time for which the scrub (the background check of stored data) pauses after a resource shortage, such
/// as reaching the limit on open files.
const LACKING_PAUSE: Duration = Duration::from_secs(60);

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

/// The position at which the scrub (the background check of stored data) continues.
#[derive(Debug, Default)]
enum Place {
    #[default]
    Start,
    Leaf(KeyHash),
    Block(Height),
}

/// The position and progress of the current pass of the background check of stored data.
#[derive(Debug, Default)]
struct Walk {
    place: Place,
    status: ScrubStatus,
}

/// A ledger's background check of all stored data. There is only one pass at a time, whichever thread
/// advances it.
pub(super) struct Scrub {
    shared: Arc<Shared>,
    walk: Mutex<Walk>,
}

/// A source of Merkle tree leaves that bypasses the leaf cache, so that it reads what the store and the
/// unwritten commits really hold.
struct Bare<'a>(Leaves<'a>);

impl LeafSource for Bare<'_> {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, tree::Error> {
        self.0.leaf(prefix)
    }
}

impl Scrub {
    pub(super) fn new(shared: Arc<Shared>) -> Self {
        Self { shared, walk: Mutex::new(Rank::Walk, Walk::default()) }
    }

    pub(super) fn status(&self) -> ScrubStatus {
        self.walk.lock().status
    }

    /// Checks the next Merkle tree leaf or block for damage. Returns `false` when the pass is complete.
    pub(super) fn step(&self) -> Result<bool, LedgerError> {
        self.shared.check()?;
        let mut walk = self.walk.lock();
        match walk.place {
            Place::Start => {
                let rounds = walk.status.rounds;
                walk.status = ScrubStatus { running: true, rounds, ..ScrubStatus::default() };
                walk.place = Place::Leaf(KeyHash([0; 32]));
            }
            Place::Leaf(from) => match self.check_leaf(&from)? {
                Some(next) => {
                    walk.status.state_percent = (u16::from(next.0[0]) * 100 / 256) as u8;
                    walk.place = Place::Leaf(next);
                }
                None => {
                    walk.status.state_percent = 100;
                    walk.place = Place::Block(self.shared.shelf.first());
                }
            },
            Place::Block(height) if height <= self.shared.tip().height => {
                let checked = self.shared.read_block(height, |place| self.check_block(height, place));
                checked.inspect_err(|error| self.fail_by(error))?;
                walk.status.height = height;
                walk.place = Place::Block(height.next().max(self.shared.shelf.first()));
            }
            Place::Block(_) => {
                walk.place = Place::Start;
                walk.status.running = false;
                walk.status.rounds += 1;
                tracing::info!(
                    height = walk.status.height.0,
                    "the background check of stored data (scrub) found no damage"
                );
                return Ok(false);
            }
        }
        Ok(true)
    }

    /// Checks the first Merkle tree leaf at or above a key hash. Returns the hash at which to continue, or
    /// `None` at the end.
    pub(super) fn check_leaf(&self, from: &KeyHash) -> Result<Option<KeyHash>, LedgerError> {
        let (height, tree) = {
            let inner = self.shared.inner();
            let past = inner.history.at(inner.history.last())?;
            (past.tip.height, past.tree.clone())
        };
        let Some(prefix) = tree.leaf_from(from) else { return Ok(None) };
        let bare = Bare(Leaves { shared: &self.shared, height: Some(height) });
        if let Err(error) = tree.leaf(&bare, &prefix) {
            if self.shared.inner().history.at(height).is_err() {
                // The height is no longer retained, so check the same leaf again at a later one.
                return Ok(Some(*from));
            }
            let error = LedgerError::State(StateError::from(error));
            self.fail_by(&error);
            return Err(error);
        }
        Ok(prefix.range().1.successor())
    }

    /// Reads a block and its commit record, and checks that their hashes match. It verifies no signature.
    pub(super) fn read_whole(
        &self,
        height: Height,
        place: BlockPlace,
    ) -> Result<(Block, CommitRecord), LedgerError> {
        let damaged = |what: &str| LedgerError::Damaged { height, what: what.to_owned() };
        let commit = read_commit(&self.shared.journal, place.commit)?;
        let block = read_body(&self.shared.journal, place.body)?;
        if block.hash() != place.hash || commit.block != place.hash || commit.height != height {
            return Err(damaged("the journal holds a different block than the index expects"));
        }
        if !fits(&block, &commit) {
            return Err(damaged(
                "the block's transactions, receipts or result do not match its header or certificate",
            ));
        }
        Ok((block, commit))
    }

    fn check_block(&self, height: Height, place: BlockPlace) -> Result<(), LedgerError> {
        let damaged = |what: &str| LedgerError::Damaged { height, what: what.to_owned() };
        let (block, commit) = self.read_whole(height, place)?;
        if self.shared.block_height(commit.block)? != Some(height) {
            return Err(damaged("the index of block hashes has a missing or wrong entry for this block"));
        }
        if self.shared.options.index >= IndexLevel::Tx {
            for (transaction, index) in block.transactions.iter().zip(0u32..) {
                let found = self.shared.transaction_place(transaction.id())?;
                if found.is_none_or(|found| (found.height, found.index) != (height, index)) {
                    return Err(damaged("the transaction index has a missing or wrong entry for this block"));
                }
            }
        }
        Ok(())
    }

    /// Stops the ledger because of an error, unless it is a temporary resource shortage. Only damage to the
    /// store marks the store for a rebuild, because a rebuild cannot repair the journal.
    fn fail_by(&self, error: &LedgerError) {
        if is_passing(error) {
            return;
        }
        let what = error.to_string();
        if error.is_of_store() {
            self.shared.fail(&what);
        } else {
            self.shared.stop(&what);
        }
    }

    /// Runs one throttled pass of the check of all stored data. Returns `false` if the ledger closes or has
    /// failed.
    fn round(&self, closes: &Receiver<()>) -> bool {
        tracing::info!("starting the background check of stored data (scrub)");
        let mut told = 0;
        loop {
            let began = Instant::now();
            match self.step() {
                Ok(true) => {}
                Ok(false) => return true,
                Err(error) if is_passing(&error) => {
                    tracing::warn!(
                        %error,
                        "the background check of stored data (scrub) is paused for a minute, because a \
                         system resource is exhausted"
                    );
                    if !pause(closes, LACKING_PAUSE) {
                        return false;
                    }
                }
                // The step has already recorded the error and stopped the ledger.
                Err(_) => return false,
            }
            let ScrubStatus { state_percent, height, .. } = self.status();
            if state_percent / 10 > told {
                told = state_percent / 10;
                tracing::info!(
                    state_percent,
                    height = height.0,
                    "the background check of stored data (scrub) is in progress"
                );
            }
            if !pause(closes, (began.elapsed() * PAUSE_FACTOR).max(PAUSE_MIN)) {
                return false;
            }
        }
    }

    /// Runs passes of the check of all stored data, separated by `interval`, until the ledger closes.
    pub(super) fn run(&self, interval: Duration, closes: &Receiver<()>) {
        while self.round(closes) && pause(closes, interval) {}
    }
}

/// Sleeps for `pause`. Returns `false` if the ledger closes, which drops the channel's sender.
pub(super) fn pause(closes: &Receiver<()>, pause: Duration) -> bool {
    closes.recv_timeout(pause) == Err(RecvTimeoutError::Timeout)
}

/// Returns whether the error is a temporary resource shortage, so that the same read may succeed later.
fn is_passing(error: &LedgerError) -> bool {
    error.lack().is_some_and(Lack::passes)
}

/// Returns whether a stored header, transactions, receipts, result and certificate all belong to the same
/// block.
fn fits(block: &Block, commit: &CommitRecord) -> bool {
    let certified = commit.path.first().map_or(commit.certificate.result_hash, |child| child.parent_result);
    block.header.transactions_root == transactions_root(&block.transactions)
        && commit.result.receipts_root == receipts_root(&commit.receipts)
        && commit.result.hash() == certified
}
