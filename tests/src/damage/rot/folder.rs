//! An in-memory copy of a node's data directory.

use super::probe::options;
use crate::damage::story::{Failure, Story};
use quorate_journal::{FsDisk, Journal, Options, Owner};
use quorate_types::Height;
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Size of the chain journal's first segment. It is small so that a second segment of the normal size
/// follows.
const FIRST_SEGMENT_BYTES: u64 = 256 * 1024;
/// Number of votes in the vote log.
const VOTES: u64 = 200;
/// The owner that is recorded in the vote log's header.
const OWNER: Owner = Owner::Votes([7; 16]);
const VOTES_FOLDER: &str = "journal/votes";
const CHAIN_FOLDER: &str = "journal/chain";

/// A file's length and its content without trailing zeros.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Content {
    pub(super) bytes: Vec<u8>,
    pub(super) length: u64,
}

/// Every file of a data directory, by relative path.
#[derive(Clone, Debug, Default)]
pub struct Folder(pub(super) BTreeMap<PathBuf, Content>);

impl Folder {
    /// Creates a node's data directory with the scripted chain up to `height`. If `killed` is set, the files
    /// are as a killed process would leave them. Otherwise the ledger is closed cleanly.
    ///
    /// # Errors
    /// Fails on a file system or ledger error.
    pub fn make(dir: &Path, story: &Story, height: Height, killed: bool) -> Result<Self, Failure> {
        let votes = Journal::open(Arc::new(FsDisk), &dir.join(VOTES_FOLDER), OWNER, Options::votes())?;
        write_votes(votes.0)?;
        let small = Options { segment_bytes: FIRST_SEGMENT_BYTES, record_bytes_max: FIRST_SEGMENT_BYTES / 2 };
        drop(Journal::open(
            Arc::new(FsDisk),
            &dir.join(CHAIN_FOLDER),
            Owner::Chain(story.genesis.chain),
            small,
        )?);
        let mut opened = options().open(dir, &story.genesis)?;
        // The other folder is left as an older release writes it, and is compressed only after it has been damaged.
        opened.ledger.set_compact_journal(!killed)?;
        for step in story.steps.iter().filter(|step| step.height() <= height) {
            story.tell(&mut opened.ledger, step)?;
        }
        if killed {
            return Self::load(dir);
        }
        if opened.reader.journal_size().compressed_segments == 0 {
            return Err("the story is too short to compress a segment".into());
        }
        opened.ledger.checkpoint()?;
        drop(opened);
        Self::load(dir)
    }

    /// Reads every file below `dir` into memory.
    ///
    /// # Errors
    /// Fails on a file system error.
    pub fn load(dir: &Path) -> Result<Self, Failure> {
        let mut folder = Self::default();
        let mut folders = vec![dir.to_path_buf()];
        while let Some(next) = folders.pop() {
            for entry in fs::read_dir(&next)? {
                let path = entry?.path();
                if path.is_dir() {
                    folders.push(path);
                    continue;
                }
                let mut bytes = fs::read(&path)?;
                let length = bytes.len() as u64;
                bytes.truncate(bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1));
                folder.0.insert(path.strip_prefix(dir)?.to_path_buf(), Content { bytes, length });
            }
        }
        Ok(folder)
    }

    /// Writes the files into an empty directory, as sparse files.
    ///
    /// # Errors
    /// Fails on a file system error.
    pub fn write(&self, dir: &Path) -> std::io::Result<()> {
        for (path, content) in &self.0 {
            let path = dir.join(path);
            if let Some(parent) = path.parent() {
                fs::create_dir_all(parent)?;
            }
            let file = File::create(path)?;
            file.write_all_at(&content.bytes, 0)?;
            file.set_len(content.length)?;
        }
        Ok(())
    }

    /// Returns a copy without the files below the given path.
    #[must_use]
    pub(super) fn without(&self, below: &str) -> Self {
        let kept = self.0.iter().filter(|(path, _)| !path.starts_with(below));
        Self(kept.map(|(path, content)| (path.clone(), content.clone())).collect())
    }
}

fn vote(number: u64) -> Vec<u8> {
    number.to_le_bytes().repeat(20)
}

fn write_votes(mut journal: Journal) -> Result<(), Failure> {
    for number in 0..VOTES {
        journal.append(1, &vote(number))?;
        journal.sync()?;
    }
    Ok(())
}

/// Reads the vote log (the validator's record of its votes) of a data directory. Returns `Ok(Ok(n))` if all
/// `n` votes are as written, `Ok(Err(n))` if vote `n` differs, and `Err` if the log cannot be read.
pub(super) fn read_votes(dir: &Path) -> Result<Result<u64, u64>, quorate_journal::Error> {
    let (journal, _) = Journal::open(Arc::new(FsDisk), &dir.join(VOTES_FOLDER), OWNER, Options::votes())?;
    let mut good = 0;
    for entry in journal.scan(journal.first()) {
        if entry?.payload != vote(good) {
            return Ok(Err(good));
        }
        good += 1;
    }
    Ok(Ok(good))
}

/// Returns the number of votes in an undamaged vote log.
pub(super) const fn votes() -> u64 {
    VOTES
}
