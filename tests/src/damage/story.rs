//! A scripted sequence of ledger operations that is generated once and then replayed many times, on disks
//! that lose power or corrupt data.

use super::truth::Truth;
use quorate_journal::Options;
use quorate_ledger::{GenesisState, Ledger, LedgerError, LedgerOptions};
use quorate_types::{Block, Height};
use std::ops::ControlFlow;

/// An error that occurred while generating or replaying a scripted chain.
pub type Failure = Box<dyn std::error::Error + Send + Sync>;

/// Parameters for generating a scripted chain: its length and the frequency of its events.
#[derive(Clone, Copy, Debug)]
pub struct Plan {
    /// The random seed. Equal seeds generate equal chains.
    pub seed: u64,
    /// Number of blocks to commit.
    pub heights: u64,
    /// Percentage of heights that are followed by a checkpoint, which makes the state store durable.
    pub checkpoint_percent: u64,
    /// Number of heights per epoch.
    pub epoch_heights: u64,
}

/// One scripted operation on the ledger.
#[derive(Clone, Debug)]
pub enum Step {
    /// A block's body is appended to the ledger's journal; it may be one that is never committed.
    Body(Block),
    /// All appended data is synced to disk.
    Sync(Height),
    /// A block is executed; it may be one that is never committed.
    Execute(Block),
    /// The block of a height is committed.
    Commit(Height),
    /// Up to this many pending state entries are written to the store.
    Write(Height, usize),
    /// This many steps of the background integrity check (scrub) are run.
    Scrub(Height, usize),
    /// The state store makes its writes durable (a checkpoint) at this height.
    Checkpoint(Height),
    /// A closed journal segment is compressed, if there is one and the ledger has compaction turned on.
    Compress(Height),
}

impl Step {
    /// The height that this scripted ledger operation refers to.
    #[must_use]
    pub const fn height(&self) -> Height {
        match self {
            Self::Body(block) | Self::Execute(block) => block.header.height,
            Self::Sync(height) | Self::Commit(height) | Self::Checkpoint(height) => *height,
            Self::Write(height, _) | Self::Scrub(height, _) | Self::Compress(height) => *height,
        }
    }
}

/// A scripted sequence of ledger operations, with the expected ledger contents at each height.
#[derive(Debug)]
pub struct Story {
    /// The chain's genesis state.
    pub genesis: GenesisState,
    /// All ledger operations, in order.
    pub steps: Vec<Step>,
    /// The expected ledger contents at each height.
    pub truth: Truth,
}

/// Returns a short, fixed scripted chain, and options that keep its ledger small.
///
/// # Errors
/// Fails if the story cannot be written.
pub fn small_ledger() -> Result<(Story, LedgerOptions), Failure> {
    let story = Story::write(Plan { seed: 1, heights: 6, checkpoint_percent: 20, epoch_heights: 5 })?;
    let segments = Options { segment_bytes: 256 * 1024, record_bytes_max: 128 * 1024 };
    Ok((story, LedgerOptions { background: false, segments, ..LedgerOptions::default() }))
}

impl Story {
    /// Commits the scripted block at `height`, which the ledger must already have executed.
    ///
    /// # Errors
    /// Fails if the script has no such height or the ledger rejects the commit.
    pub fn commit(&self, ledger: &mut Ledger, height: Height) -> Result<(), LedgerError> {
        let Some(told) = self.truth.block(height) else {
            return Err(LedgerError::Damaged { height, what: "the story has no such height".into() });
        };
        ledger.commit(told.block.hash(), told.path.clone(), told.certificate.clone()).map(|_| ())
    }

    /// Applies one scripted operation to the ledger.
    ///
    /// # Errors
    /// Returns the ledger's error if the operation fails.
    pub fn tell(&self, ledger: &mut Ledger, step: &Step) -> Result<(), LedgerError> {
        match step {
            Step::Body(block) => ledger.append_body(block),
            Step::Sync(_) => ledger.sync(),
            Step::Execute(block) => ledger.execute(block).map(|_| ()),
            Step::Commit(height) => self.commit(ledger, *height),
            Step::Write(_, entries) => ledger.write_behind(*entries).map(|_| ()),
            Step::Scrub(_, steps) => (0..*steps).try_for_each(|_| ledger.scrub().map(|_| ())),
            Step::Checkpoint(_) => ledger.checkpoint(),
            Step::Compress(_) => ledger.compress_journal(&mut || ControlFlow::Continue(())).map(drop),
        }
    }

    /// Applies every scripted operation for the heights above the ledger's tip.
    ///
    /// # Errors
    /// Returns the ledger's error if an operation fails.
    pub fn tell_rest(&self, ledger: &mut Ledger) -> Result<(), LedgerError> {
        let from = ledger.tip().height;
        self.steps.iter().filter(|step| step.height() > from).try_for_each(|step| self.tell(ledger, step))
    }
}
