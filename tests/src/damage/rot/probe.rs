//! Opens a corrupted copy of a data directory and classifies the outcome.

use super::folder::{Folder, read_votes, votes};
use super::harm::Harm;
use crate::damage::story::{Failure, Plan, Story};
use crate::damage::truth::Trouble;
use quorate_ledger::{Ledger, LedgerOptions};
use quorate_types::Height;
use std::any::Any;
use std::fmt;
use std::fs;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::{Path, PathBuf};

/// Height of the test chain in the data directory that is corrupted.
const HEIGHT: Height = Height(200);
/// Number of blocks that are committed after the damaged ledger has been opened.
const MORE: u64 = 6;

/// The outcome of opening and reading a corrupted data directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Verdict {
    /// All reads are correct, because the damaged bytes are not in use.
    Harmless,
    /// The ledger detected the damage, rebuilt the state store or an index file, and reported that. All reads
    /// are then correct.
    Repaired,
    /// Opening treated the damage as a partially written journal tail and reported that. The ledger is
    /// correct at an earlier height. This is permitted only for corruption that leaves no trace of the
    /// written data.
    Shortened,
    /// The ledger returned an error (the `String`) instead of a value, and worked again after the repair (the
    /// `Mend`).
    Refused(String, Mend),
    /// The ledger panicked with this message, and worked again after this repair.
    Panicked(String, Mend),
    /// The ledger returned a wrong value, did not report the damage, or could not be repaired.
    Wrong(String),
}

/// The repair that makes a ledger work again after it has reported corruption.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mend {
    /// Restart the ledger. It has recorded the damage, so opening rebuilds the store.
    Restart,
    /// Move the damaged state store away, and rebuild it from the journal of committed blocks.
    Rebuild,
    /// Move the chain's data away, and fetch the blocks from a peer.
    Peer,
    /// Rotate the validator's key, because the damage is in the vote log and not in the ledger (R47).
    NewKey,
}

impl fmt::Display for Verdict {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Harmless => f.write_str("harmless"),
            Self::Repaired => f.write_str("repaired"),
            Self::Shortened => f.write_str("shortened"),
            Self::Refused(why, mend) => write!(f, "refused {mend:?}: {why}"),
            Self::Panicked(why, mend) => write!(f, "panicked {mend:?}: {why}"),
            Self::Wrong(what) => write!(f, "wrong: {what}"),
        }
    }
}

/// The scripted chain and the undamaged data directories that all corruption tests of a campaign share.
#[derive(Debug)]
pub struct Probe {
    story: Story,
    /// One data directory that was closed cleanly, and one that a killed process left behind.
    folders: [Folder; 2],
    dir: PathBuf,
}

enum Outcome {
    Opened { rebuilt: bool, shortened: bool },
    Trouble(Trouble),
    Panic(String),
}

impl Probe {
    /// Creates the undamaged data directories below `dir`, or loads them if another process has created them.
    ///
    /// # Errors
    /// Fails on a file system or ledger error.
    pub fn new(dir: &Path) -> Result<Self, Failure> {
        let plan = Plan { seed: 4_711, heights: HEIGHT.0 + MORE, checkpoint_percent: 2, epoch_heights: 40 };
        let story = Story::write(plan)?;
        let folder = |name: &str, killed| {
            let path = dir.join(name);
            if path.exists() { Folder::load(&path) } else { made(&path, &story, killed) }
        };
        let folders = [folder("closed", false)?, folder("killed", true)?];
        Ok(Self { story, folders, dir: dir.to_path_buf() })
    }

    /// Returns the corruption for `number`. Odd numbers apply to the data directory of a killed process.
    #[must_use]
    pub fn harm(&self, number: u64) -> Harm {
        Harm::of(number, self.folder(number))
    }

    fn folder(&self, number: u64) -> &Folder {
        &self.folders[(number % 2) as usize]
    }

    /// Applies the corruption `number` to a copy, opens the ledger, reads everything and commits more blocks.
    ///
    /// # Errors
    /// Fails if the copy cannot be made.
    pub fn run(&self, number: u64) -> Result<Verdict, Failure> {
        let harm = self.harm(number);
        let damaged = harm.done_to(self.folder(number));
        if let Some(verdict) = self.votes(number, &damaged, &harm)? {
            return Ok(verdict);
        }
        Ok(match self.attempt(number, &damaged, true, 1)? {
            Outcome::Opened { rebuilt: true, shortened: false } => Verdict::Repaired,
            Outcome::Opened { rebuilt: false, shortened: false } => Verdict::Harmless,
            Outcome::Opened { shortened: true, .. } if harm.can_look_unwritten() => Verdict::Shortened,
            Outcome::Opened { .. } => Verdict::Wrong("the tail was discarded".into()),
            Outcome::Trouble(Trouble::Wrong(what)) => Verdict::Wrong(what),
            Outcome::Trouble(Trouble::Refused(why)) => match self.mend(number, &damaged)? {
                Some(mend) => Verdict::Refused(why, mend),
                None => Verdict::Wrong(format!("nothing helps: {why}")),
            },
            Outcome::Panic(why) => match self.mend(number, &damaged)? {
                Some(mend) => Verdict::Panicked(why, mend),
                None => Verdict::Wrong(format!("nothing helps: {why}")),
            },
        })
    }

    /// Checks that the vote log, which is separate from the ledger, is either intact or reports its damage.
    /// Returns `None` if it is intact.
    fn votes(&self, number: u64, damaged: &Folder, harm: &Harm) -> Result<Option<Verdict>, Failure> {
        let copy = self.copy(number, damaged)?;
        let read = caught(|| read_votes(&copy));
        fs::remove_dir_all(&copy)?;
        Ok(match read {
            Ok(Ok(Ok(count))) if count == votes() => None,
            Ok(Ok(Ok(_))) if harm.can_look_unwritten() => Some(Verdict::Shortened),
            Ok(Ok(Ok(count) | Err(count))) => {
                Some(Verdict::Wrong(format!("only {count} votes are as they were")))
            }
            Ok(Err(error)) => Some(Verdict::Refused(error.to_string(), Mend::NewKey)),
            Err(panic) => Some(Verdict::Panicked(panic, Mend::NewKey)),
        })
    }

    fn mend(&self, number: u64, damaged: &Folder) -> Result<Option<Mend>, Failure> {
        let rebuilt = damaged.without("state");
        let fetched = rebuilt.without("journal/chain").without("chain");
        let restart = (Mend::Restart, damaged, 2);
        let rebuild = (Mend::Rebuild, &rebuilt, 1);
        let peer = (Mend::Peer, &fetched, 1);
        for (mend, folder, starts) in [restart, rebuild, peer] {
            let whole = mend != Mend::Peer;
            if matches!(self.attempt(number, folder, whole, starts)?, Outcome::Opened { .. }) {
                return Ok(Some(mend));
            }
        }
        Ok(None)
    }

    /// Opens a copy of the data directory `starts` times. Each time, reads everything, commits more blocks
    /// and reads again. Returns the last outcome. If `whole` is set, no height may be missing.
    fn attempt(&self, number: u64, folder: &Folder, whole: bool, starts: usize) -> Result<Outcome, Failure> {
        let copy = self.copy(number, folder)?;
        for _ in 1..starts {
            let _ = caught(|| self.open_and_read(&copy, whole));
        }
        let outcome = caught(|| self.open_and_read(&copy, whole));
        // A store that panicked may still hold files, which must not fail the test.
        let _ = fs::remove_dir_all(&copy);
        Ok(match outcome {
            Ok(Ok(outcome)) => outcome,
            Ok(Err(trouble)) => Outcome::Trouble(trouble),
            Err(panic) => Outcome::Panic(panic),
        })
    }

    fn open_and_read(&self, copy: &Path, whole: bool) -> Result<Outcome, Trouble> {
        let mut opened = options().open(copy, &self.story.genesis)?;
        opened.ledger.set_compact_journal(true)?;
        let height = opened.ledger.tip().height;
        let shortened = whole && height < HEIGHT;
        if shortened && opened.report.torn_tail.is_none() {
            return Err(Trouble::Wrong(format!("height {height} and no word of it")));
        }
        let has_rebuilt_index = self.check_rebuilding_indexes(&opened.ledger)?;
        self.story.tell_rest(&mut opened.ledger)?;
        if opened.ledger.tip().height != self.story.truth.height() {
            return Err(Trouble::Wrong("it did not go on to the end".into()));
        }
        self.story.truth.check(&opened.ledger)?;
        while opened.ledger.scrub()? {}
        opened.ledger.checkpoint()?;
        Ok(Outcome::Opened { rebuilt: has_rebuilt_index || opened.report.rebuilt.is_some(), shortened })
    }

    /// Reads everything, and lets the ledger rebuild the index files that it finds damaged. Returns whether it did.
    fn check_rebuilding_indexes(&self, ledger: &Ledger) -> Result<bool, Trouble> {
        let is_damaged = || ledger.reader().store_usage().damaged_index_files > 0;
        let mut has_rebuilt = false;
        loop {
            match self.story.truth.check(ledger) {
                Err(Trouble::Refused(why)) if is_damaged() => {
                    while ledger.write_behind(1_000)? {}
                    if is_damaged() {
                        return Err(Trouble::Refused(why));
                    }
                    has_rebuilt = true;
                }
                checked => return checked.map(|()| has_rebuilt),
            }
        }
    }

    fn copy(&self, number: u64, folder: &Folder) -> Result<PathBuf, Failure> {
        let copy = self.dir.join(format!("copy-{number}"));
        let _ = fs::remove_dir_all(&copy);
        folder.write(&copy)?;
        Ok(copy)
    }
}

fn made(path: &Path, story: &Story, killed: bool) -> Result<Folder, Failure> {
    // The files of a killed process are read while the ledger is open, and then written back as they were.
    let folder = Folder::make(path, story, HEIGHT, killed)?;
    fs::remove_dir_all(path)?;
    folder.write(path)?;
    Ok(folder)
}

/// Returns ledger options without background threads, so that each corruption has a deterministic outcome.
pub(super) fn options() -> LedgerOptions {
    LedgerOptions { background: false, ..LedgerOptions::default() }
}

/// Runs `call` and returns its result, or the panic message if it panics.
fn caught<T>(call: impl FnOnce() -> T) -> Result<T, String> {
    catch_unwind(AssertUnwindSafe(call)).map_err(|panic: Box<dyn Any + Send>| {
        let text = panic.downcast_ref::<String>().cloned();
        text.or_else(|| panic.downcast_ref::<&str>().map(|text| (*text).into())).unwrap_or_default()
    })
}
