//! Crash images: a scripted chain is written until the power fails at a chosen write, and the ledger is then
//! recovered from the surviving data and checked.

use super::store::FragileStore;
use super::story::{Failure, Plan, Step, Story};
use crate::sim::Random;
use quorate_journal::{CompressionBug, Disk, MemDisk, Options, PowerLoss};
use quorate_ledger::{LedgerError, LedgerOptions, Opened};
use quorate_types::{BlockHash, Height};
use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Debug;
use std::path::Path;
use std::sync::Arc;

/// Number of scripted test chains that consecutive crash images (simulated power losses) cycle through.
const STORIES: u64 = 8;
/// Maximum number of further power losses while the ledger recovers from the first simulated one.
const AGAIN_MAX: u64 = 3;
/// Number of bytes by which a journal segment is larger than its largest record.
const SEGMENT_OVERHEAD_BYTES: u64 = 1_024;

/// The data that all crash images (simulated power losses) of a campaign share: the scripted test chains and
/// their numbers of write operations.
#[derive(Debug)]
pub struct Images {
    told: Vec<Told>,
}

#[derive(Debug)]
struct Told {
    story: Story,
    options: LedgerOptions,
    /// Whether values are stored once and closed segments are compressed.
    is_compact: bool,
    bug: Option<CompressionBug>,
    /// Number of write operations on the disk and the store during the whole scripted chain.
    points: u64,
    /// The hash of every block whose body the test script appends to the journal, committed or not.
    bodies: BTreeSet<BlockHash>,
}

/// Statistics of one crash image (a simulated power loss and the ledger's recovery from it), or the sum over
/// several.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Tally {
    /// Number of crash images (simulated power losses with recovery) that were checked.
    pub images: u64,
    /// Total number of power losses.
    pub losses: u64,
    /// Number of power losses that occurred while the ledger was being opened.
    pub in_recovery: u64,
    /// Number of recoveries from a power loss that discarded a partially written end of the journal.
    pub torn_tails: u64,
    /// Number of recoveries from a power loss that replayed committed blocks from the journal into the state
    /// store.
    pub replays: u64,
    /// Number of recoveries from a power loss that loaded the saved Merkle tree instead of rebuilding it from
    /// the state.
    pub kept_trees: u64,
    /// Number of recoveries from a power loss that found more committed blocks than had been acknowledged.
    pub ahead: u64,
    /// Number of recoveries from a power loss that found a compressed journal segment.
    pub compressed: u64,
}

impl Tally {
    /// Returns the sum of two tallies.
    #[must_use]
    pub const fn and(self, other: Self) -> Self {
        Self {
            images: self.images + other.images,
            losses: self.losses + other.losses,
            in_recovery: self.in_recovery + other.in_recovery,
            torn_tails: self.torn_tails + other.torn_tails,
            replays: self.replays + other.replays,
            kept_trees: self.kept_trees + other.kept_trees,
            ahead: self.ahead + other.ahead,
            compressed: self.compressed + other.compressed,
        }
    }
}

impl Images {
    /// Generates the scripted chains and counts their write operations.
    ///
    /// # Errors
    /// Fails if a chain cannot be generated.
    pub fn new() -> Result<Self, Failure> {
        Ok(Self { told: (0..STORIES).map(Told::new).collect::<Result<_, _>>()? })
    }

    /// Injects a bug into the journal compression of every scripted chain.
    #[must_use]
    pub fn with_bug(mut self, bug: CompressionBug) -> Self {
        self.told.iter_mut().for_each(|told| told.bug = Some(bug));
        self
    }

    /// Returns the number of consecutive crash images (simulated power losses) that it takes to cut the power
    /// once at every write of every scripted test chain.
    #[must_use]
    pub fn points(&self) -> u64 {
        self.told.iter().map(|told| told.points).max().unwrap_or(0) * STORIES
    }

    /// Describes at which write of which scripted test chain the simulated power loss (crash image) with this
    /// number occurs.
    #[must_use]
    pub fn describe(&self, number: u64) -> String {
        let (told, point) = self.place(number);
        let story = number % STORIES;
        let points = told.points;
        format!("image {number}: story {story}, cut at operation {point} of {points}")
    }

    fn place(&self, number: u64) -> (&Told, u64) {
        let told = &self.told[(number % STORIES) as usize];
        (told, 1 + number / STORIES % told.points)
    }

    /// Creates the crash image `number` (the disk contents after a simulated power loss), recovers the ledger
    /// and checks it. If `mistaken` is set, the store has an injected bug: it records a checkpoint before the
    /// data is durable.
    ///
    /// # Errors
    /// Returns a description of the first check that failed.
    pub fn run(&self, number: u64, mistaken: bool) -> Result<Tally, String> {
        let (told, point) = self.place(number);
        let disk = MemDisk::new(number);
        let mut store = FragileStore::beside(&disk);
        if mistaken {
            store = store.that_notes_first();
        }
        let mut run = Run {
            told,
            random: Random::new(number),
            store,
            disk,
            acknowledged: Acknowledged::default(),
            tally: Tally { images: 1, ..Tally::default() },
        };
        run.all(point).map_err(|what| format!("{}: {what}", self.describe(number)))?;
        Ok(run.tally)
    }
}

impl Told {
    fn new(number: u64) -> Result<Self, Failure> {
        let plan = Plan {
            seed: number,
            heights: 24 + 2 * number,
            checkpoint_percent: [20, 0, 45, 10][(number % 4) as usize],
            epoch_heights: [7, 1_000, 5][(number % 3) as usize],
        };
        let segment_bytes = [64, 96, 24, 1_024][(number % 4) as usize] * 1_024;
        let options = LedgerOptions {
            // With a small lag, commits wait for the store.
            lag_heights: [512, 4, 10, 6][(number % 4) as usize],
            retain_states: [32, 4][(number % 2) as usize],
            background: false,
            segments: Options { segment_bytes, record_bytes_max: segment_bytes - SEGMENT_OVERHEAD_BYTES },
            ..LedgerOptions::default()
        };
        let story = Story::write(plan)?;
        let bodies = story.steps.iter().filter_map(|step| match step {
            Step::Body(block) => Some(block.hash()),
            _ => None,
        });
        let bodies = bodies.collect();
        let mut told = Self { story, options, is_compact: number < 6, bug: None, points: 0, bodies };
        let disk = MemDisk::new(0);
        let mut opened = told.open(&disk, &FragileStore::beside(&disk))?;
        told.story.tell_rest(&mut opened.ledger)?;
        told.points = disk.operations();
        Ok(told)
    }

    fn open(&self, disk: &MemDisk, store: &FragileStore) -> Result<Opened, LedgerError> {
        let disk: Arc<dyn Disk> = Arc::new(disk.clone());
        let store = Box::new(store.clone());
        let mut opened = self.options.open_with(disk, Path::new("/chain"), store, &self.story.genesis)?;
        opened.ledger.set_compact_journal(self.is_compact)?;
        if let Some(bug) = self.bug {
            opened.ledger.inject_compression_bug(bug);
        }
        Ok(opened)
    }
}

/// The writes that the ledger has acknowledged, which must survive any power loss.
#[derive(Debug, Default)]
struct Acknowledged {
    height: Height,
    appended: BTreeMap<BlockHash, Height>,
    synced: BTreeMap<BlockHash, Height>,
}

impl Acknowledged {
    fn done(&mut self, step: &Step) {
        match step {
            Step::Body(block) => {
                self.appended.insert(block.hash(), block.header.height);
            }
            Step::Execute(_)
            | Step::Write(..)
            | Step::Scrub(..)
            | Step::Checkpoint(_)
            | Step::Compress(_) => {}
            Step::Sync(_) => self.synced.append(&mut self.appended),
            Step::Commit(height) => {
                self.height = *height;
                self.synced.append(&mut self.appended);
            }
        }
    }
}

struct Run<'a> {
    told: &'a Told,
    random: Random,
    disk: MemDisk,
    store: FragileStore,
    acknowledged: Acknowledged,
    tally: Tally,
}

impl Run<'_> {
    fn all(&mut self, point: u64) -> Result<(), String> {
        self.life(point)?;
        self.lose_power();
        for _ in 0..self.random.below(AGAIN_MAX + 1) {
            // Mostly in the middle of the opening, else soon after it.
            let most = if self.random.chance(70) { 12 } else { 90 };
            let operations = 1 + self.random.below(most);
            self.life(operations)?;
            self.lose_power();
        }
        let mut opened = self.open()?.map_err(|error| format!("it does not open: {error}"))?;
        self.told
            .story
            .tell_rest(&mut opened.ledger)
            .map_err(|error| format!("it does not go on: {error}"))?;
        self.check(&opened, "at the end")?;
        self.acknowledged.height = self.told.story.truth.height();
        drop(opened);
        self.disk.power_loss(PowerLoss::Drop);
        self.store.lose_power(PowerLoss::Drop);
        self.open()?.map(|_| ()).map_err(|error| format!("it does not open again: {error}"))
    }

    /// Opens the ledger and continues the scripted chain until the power fails after `operations` more
    /// writes.
    fn life(&mut self, operations: u64) -> Result<(), String> {
        self.disk.cut_power_after(Some(operations));
        let mut opened = match self.open()? {
            Ok(opened) => opened,
            Err(error) => {
                self.tally.in_recovery += 1;
                return by_power(&error);
            }
        };
        let ledger = &mut opened.ledger;
        let story = &self.told.story;
        let from = ledger.tip().height;
        for step in story.steps.iter().filter(|step| step.height() > from) {
            match story.tell(ledger, step) {
                Ok(()) => self.acknowledged.done(step),
                Err(error) => return by_power(&error),
            }
        }
        Ok(())
    }

    fn lose_power(&mut self) {
        let loss = match self.random.below(10) {
            0..2 => PowerLoss::Drop,
            2 => PowerLoss::Keep,
            _ => PowerLoss::Tear { seed: self.random.next() },
        };
        self.disk.power_loss(loss);
        self.store.lose_power(loss);
        self.acknowledged.appended.clear();
        self.tally.losses += 1;
    }

    /// Opens the ledger after a power loss. The outer error is a violated invariant, and the inner error is
    /// the ledger's.
    fn open(&mut self) -> Result<Result<Opened, LedgerError>, String> {
        let opened = match self.told.open(&self.disk, &self.store) {
            Ok(opened) => opened,
            Err(error) => return Ok(Err(error)),
        };
        self.tally.torn_tails += u64::from(opened.report.torn_tail.is_some());
        self.tally.replays += u64::from(opened.report.replayed > 0);
        self.tally.kept_trees += u64::from(opened.report.from_kept_tree);
        self.tally.ahead += u64::from(opened.ledger.tip().height > self.acknowledged.height);
        self.tally.compressed += u64::from(opened.reader.journal_size().compressed_segments > 0);
        if let Some(why) = &opened.report.rebuilt {
            return Err(format!("the store was made again after a mere loss of power: {why}"));
        }
        self.check(&opened, "after opening")?;
        Ok(Ok(opened))
    }

    fn check(&self, opened: &Opened, when: &str) -> Result<(), String> {
        let tip = opened.ledger.tip().height;
        let least = self.acknowledged.height;
        if tip < least {
            return Err(format!("{when}: height {tip}, acknowledged was {least}"));
        }
        for block in &opened.uncommitted {
            if !self.told.bodies.contains(&block.hash()) {
                return Err(format!("{when}: body {} is of no block", block.hash()));
            }
        }
        for (hash, height) in self.acknowledged.synced.iter().filter(|(_, height)| **height > tip) {
            if !opened.uncommitted.iter().any(|block| block.hash() == *hash) {
                return Err(format!("{when}: the durable body {hash} of height {height} is gone"));
            }
        }
        self.told.story.truth.check(&opened.ledger).map_err(|trouble| format!("{when}: {trouble}"))
    }
}

/// Checks that an error was caused by the simulated power loss, which is the only permitted cause.
fn by_power(error: &LedgerError) -> Result<(), String> {
    let text = error.to_string();
    if text.contains("simulated power loss") {
        Ok(())
    } else {
        Err(format!("failed before the loss: {text}"))
    }
}
