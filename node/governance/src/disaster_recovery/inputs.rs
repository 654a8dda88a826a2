//! Reads the files that members bring to a disaster recovery, and merges all of their blocks into one ledger.

use crate::epoch;
use crate::error::GovernanceError;
use quorate_consensus::EpochContext;
use quorate_consensus::disaster_recovery::{FinalStatement, SEAL_BLOCKS_MAX, SEAL_MAGIC};
use quorate_evm::EvmExecutor;
use quorate_genesis::{Genesis, member};
use quorate_input::FileKind;
use quorate_ledger::tools::{
    ARCHIVE_MAGIC, ArchiveError, ArchiveFault, ArchiveReader, Progress, Range, ToolError, export, import,
};
use quorate_ledger::{GenesisState, LedgerError, LedgerOptions, Opened};
use quorate_platform::ErrorContext;
use quorate_types::block::BLOCK_BYTES_MAX;
use quorate_types::validator::Card;
use quorate_types::{Height, ResultHash};
use std::fs::File;
use std::io::{BufReader, Read, Seek};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The file kind of a validator's final signed statement, which reports its last blocks for a disaster
/// recovery. Its size limit allows for a statement with the largest possible blocks.
const SEAL_FILE: FileKind =
    FileKind::binary("a final signed statement", SEAL_BLOCKS_MAX * (BLOCK_BYTES_MAX + 128 * 1024));

/// The files that the chain's members provide for a disaster recovery, classified by their content.
#[derive(Debug, Default)]
pub struct Inputs {
    /// The validator descriptors (signed names, addresses and public keys), in the order in which they were
    /// given.
    pub cards: Vec<Card>,
    /// The surviving validators' signed statements of their last blocks, with their paths. They are not
    /// verified yet.
    pub(super) seals: Vec<(PathBuf, FinalStatement)>,
    /// The block archives, ordered by their first height.
    archives: Vec<(Height, PathBuf)>,
    /// The home directories of other nodes.
    directories: Vec<PathBuf>,
}

impl Inputs {
    /// Reads and classifies the given files.
    ///
    /// # Errors
    /// Fails for a path that is not a validator descriptor, a final signed statement, an archive or a node's directory.
    pub fn sort(paths: &[PathBuf]) -> Result<Self, GovernanceError> {
        let mut inputs = Self::default();
        for path in paths {
            let is_named = |ending| path.extension().is_some_and(|found| found == ending);
            if path.is_dir() {
                inputs.directories.push(path.clone());
            } else if is_named("seal") || begins_with(path, SEAL_MAGIC)? {
                inputs.seals.push((path.clone(), read_seal(path)?));
            } else if begins_with(path, ARCHIVE_MAGIC)? {
                let archive = ArchiveReader::open(open(path)?)
                    .map_err(|error| GovernanceError::in_file(path, error))?;
                inputs.archives.push((archive.first(), path.clone()));
            } else {
                inputs.cards.push(member::load_card(path)?);
            }
        }
        inputs.archives.sort();
        Ok(inputs)
    }

    /// Returns the directories of other nodes, whose ledgers [`OldChain::open`] opens too.
    pub fn homes(&self) -> impl Iterator<Item = &Path> {
        self.directories.iter().map(PathBuf::as_path)
    }

    /// Returns whether all files given for the disaster recovery are validator descriptors (signed names,
    /// addresses and public keys).
    pub const fn are_only_descriptors(&self) -> bool {
        self.seals.is_empty() && self.archives.is_empty() && self.directories.is_empty()
    }
}

fn open(path: &Path) -> Result<File, GovernanceError> {
    File::open(path).map_err(GovernanceError::file("read", path))
}

/// Checks whether a regular file starts with `magic`. A pipe is never read, because it can be read only once.
pub(super) fn begins_with(path: &Path, magic: &[u8]) -> Result<bool, GovernanceError> {
    let mut start = Vec::new();
    if path.is_file() {
        open(path)?
            .take(magic.len() as u64)
            .read_to_end(&mut start)
            .map_err(GovernanceError::file("read", path))?;
    }
    Ok(start == magic)
}

pub(super) fn read_seal(path: &Path) -> Result<FinalStatement, GovernanceError> {
    let bytes = SEAL_FILE
        .read_if_it_starts_with(&open(path)?, SEAL_MAGIC)
        .map_err(GovernanceError::file("read", path))?;
    FinalStatement::from_bytes(&bytes).map_err(|error| {
        GovernanceError::in_file(
            path,
            format!(
                "{error}. Copy the file again in binary mode. If the original is lost, `quorate validator \
                 seal` writes the same statement again"
            ),
        )
    })
}

/// The ledger of a stopped node of the chain that a disaster recovery replaces.
#[derive(Debug)]
pub struct OldChain {
    /// The genesis document of the old chain.
    pub genesis: Genesis,
    /// The open ledger.
    pub opened: Opened,
    first_result: ResultHash,
}

impl OldChain {
    /// Opens or creates the ledger in a node's directory. Then it verifies, executes and commits the
    /// certified blocks that the ledger lacks, from the files that members have brought to the disaster
    /// recovery (`inputs`), and passes a message about each import to `report`.
    ///
    /// # Errors
    /// Fails if the node is running, or if blocks belong to another chain.
    pub fn open(
        home: &Path,
        inputs: &Inputs,
        progress: &mut dyn Progress,
        report: &dyn Fn(&str),
    ) -> Result<Self, GovernanceError> {
        let document = home.join("genesis.json");
        let genesis = Genesis::load(&document)?;
        let state = genesis.load_state(&document)?;
        let mut old =
            Self { genesis, opened: ledger(home, &state)?, first_result: epoch::first_result(&state)? };
        for directory in inputs
            .directories
            .iter()
            .filter(|directory| directory.canonicalize().ok() != home.canonicalize().ok())
        {
            if !directory.join("data/chain").is_file() {
                return Err(GovernanceError::in_file(
                    directory,
                    "this directory has no ledger (data/chain is missing). Pass the directory of a node \
                     that has run on the old chain",
                ));
            }
            let other = ledger(directory, &state)?;
            // Start at a block that both ledgers have, so that the import detects a fork.
            let from = other.ledger.tip().height.min(old.opened.ledger.tip().height).max(Height(1));
            let mut file = tempfile::tempfile_in(home)
                .map_err(GovernanceError::file("create a temporary file in", home))?;
            let exported =
                export(&other.reader, &state, &file, Range { from: Some(from), to: None }, progress);
            exported.map_err(|error| GovernanceError::in_file(directory, error))?;
            file.rewind().map_err(GovernanceError::file("read a temporary file in", home))?;
            report(&old.add_file(file, directory, progress)?);
        }
        for (_, path) in &inputs.archives {
            report(&old.add_file(open(path)?, path, progress)?);
        }
        Ok(old)
    }

    fn add_file(
        &mut self,
        archive: File,
        name: &Path,
        progress: &mut dyn Progress,
    ) -> Result<String, GovernanceError> {
        let ledger = &mut self.opened.ledger;
        let total = archive.metadata().map_or(0, |file| file.len());
        let before = ledger.tip().height.0;
        let cut = match import(ledger, BufReader::new(archive), total, progress) {
            Ok(_) => "",
            // The archive may be truncated because its writer failed in the same disaster.
            Err(ToolError::Archive(ArchiveError { fault: ArchiveFault::Cut, .. })) => {
                " (the archive is truncated)"
            }
            Err(error) => return Err(GovernanceError::in_file(name, error)),
        };
        let name = name.display();
        let tip = ledger.tip().height.0;
        Ok(format!("imported {name}: the ledger advanced from height {before} to {tip}{cut}"))
    }

    /// The epoch of the ledger's next block.
    pub(super) fn context(&self) -> Result<EpochContext, GovernanceError> {
        epoch::at_tip(&self.opened.reader, self.first_result)
    }
}

fn ledger(home: &Path, state: &GenesisState) -> Result<Opened, GovernanceError> {
    let options = LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default()));
    options.open(&home.join("data"), state).map_err(|error| match error {
        LedgerError::Locked(_) => {
            GovernanceError::in_file(home, "the ledger is in use by another process, so stop the node first")
        }
        other => other.into(),
    })
}
