//! Verifies, repairs, exports, imports and measures the ledger of a stopped node.

use crate::error::{Error, reject};
use crate::session::User;
use quorate_evm::EvmExecutor;
use quorate_genesis::{Genesis, HotKeyFiles};
use quorate_ledger::tools::{
    self, Exported, Imported, Part, Range, Repaired, Stats, ToolError, Verified, VerifyOptions,
};
use quorate_ledger::{GenesisState, LedgerError, LedgerOptions, Opened, Shelf};
use quorate_platform::ErrorContext;
use quorate_platform::data_permissions::restrict_data;
use quorate_platform::interruption::{Temporary, create_file, passively};
use quorate_platform::ownership::OwnerGuard;
use quorate_signer::VoteJournal;
use std::fs::File;
use std::io::{self, BufRead, BufReader};
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Adds advice if a running node holds the ledger.
impl From<ToolError> for Error {
    fn from(error: ToolError) -> Self {
        match error {
            ToolError::Ledger(LedgerError::Locked(path)) => Self::Usage(format!(
                "{} is in use by another process: stop the node first, and start it again afterwards",
                path.display()
            )),
            ToolError::Ledger(error) => error.into(),
            other => Self::LedgerTool(Box::new(other)),
        }
    }
}

/// Loads the state at height 0 that a genesis document defines.
pub(crate) fn genesis_state(document: &Path) -> Result<GenesisState, Error> {
    Ok(Genesis::load(document)?.load_state(document)?)
}

/// Checks whether a path is `-`, which stands for standard input or output.
pub fn is_piped(path: &Path) -> bool {
    path.as_os_str() == "-"
}

/// Opens a file or standard input, and returns it with its length in bytes, which is 0 if it is unknown.
pub(crate) fn open_input(path: &Path) -> Result<(Box<dyn BufRead>, u64), Error> {
    if is_piped(path) {
        return Ok((Box::new(io::stdin().lock()), 0));
    }
    let file = File::open(path).map_err(Error::file("open", path))?;
    let length = file.metadata().map_err(Error::file("read", path))?.len();
    Ok((Box::new(BufReader::new(file)), length))
}

/// The ledger in the directory of a stopped node.
pub struct StoppedLedger {
    home: PathBuf,
    data: PathBuf,
    genesis: GenesisState,
    /// Keeps the ledger's files with the node's user. Even a procedure that only reads writes some when it opens the store.
    _owner: OwnerGuard,
}

impl StoppedLedger {
    /// Reads the genesis document in a node directory.
    pub fn new(home: &Path) -> Result<Self, Error> {
        let data = home.join("data");
        let genesis = genesis_state(&home.join("genesis.json"))?;
        restrict_data(home);
        Ok(Self { _owner: OwnerGuard::new(data.clone()), home: home.to_owned(), data, genesis })
    }

    /// Checks the blocks in `range` and the vote logs for damage. With `execute`, it also executes the blocks again and compares
    /// the results.
    pub fn verify(&self, range: Range, execute: bool, user: &dyn User) -> Result<Verified, Error> {
        let options =
            VerifyOptions { from: range.from, to: range.to, execute_in: execute.then(|| self.data.clone()) };
        let mut meter = user.meter()?;
        let register = || Temporary::register(self.data.join("verify-scratch"));
        let _scratch = execute.then(|| passively(register)).transpose()?;
        let options = options.with_executor(Arc::new(EvmExecutor::default()));
        let mut verified = options.verify(&self.data, &self.genesis, &mut *meter)?;
        // An auditor may be allowed to read the ledger, but not the keys.
        let keys = HotKeyFiles::found(&self.home)
            .inspect_err(|error| user.warn(&format!("the vote log is not verified: {error}")));
        for keys in keys.iter().flatten() {
            if let Some(what) = VoteJournal::find_damage(keys)? {
                verified.findings.add(Part::VoteLog, None, what);
            }
        }
        Ok(verified)
    }

    /// Rebuilds the state store and the indexes from the stored blocks.
    pub fn repair_index(&self, user: &dyn User) -> Result<Repaired, Error> {
        Ok(tools::repair_index(&self.data, &self.genesis, &mut *user.meter()?)?)
    }

    /// Counts the ledger's contents, and lists its state snapshots.
    pub fn stats(&self, user: &dyn User) -> Result<(Stats, Shelf), Error> {
        let stats = tools::stats(&self.data, &self.genesis, &mut *user.meter()?)?;
        Ok((stats, Shelf::open(&self.data, &self.genesis)?))
    }

    /// Exports blocks to a new archive file, or to standard output if `to` is `-`. With `resume`, it appends to the file.
    pub fn export(&self, to: &Path, range: Range, resume: bool, user: &dyn User) -> Result<Exported, Error> {
        if is_piped(to) && resume {
            return reject("--resume does not work with standard output. Use --to to name a file");
        }
        let opened = self.open(user)?;
        if !is_piped(to) && !resume && to.symlink_metadata().is_ok() {
            return reject(format!(
                "{} already exists. Add --resume to append to it, or choose another file",
                to.display()
            ));
        }
        let mut meter = user.meter()?;
        if is_piped(to) {
            let sink = io::stdout().lock();
            return Ok(tools::export(&opened.reader, &self.genesis, sink, range, &mut *meter)?);
        }
        let mut append = |file: &mut File| {
            tools::resume_export(&opened.reader, &self.genesis, file, range, &mut *meter).map_err(Error::from)
        };
        if resume {
            let file =
                File::options().read(true).write(true).create(true).truncate(false).mode(0o600).open(to);
            append(&mut file.map_err(Error::file("open", to))?)
        } else {
            passively(|| create_file(to, 0o600, append))
        }
    }

    /// Verifies, executes and commits the blocks of an archive file, or of standard input if `from` is `-`.
    pub fn import(&self, from: &Path, user: &dyn User) -> Result<Imported, Error> {
        let (archive, length) = open_input(from)?;
        let mut opened = self.open(user)?;
        let imported = tools::import(&mut opened.ledger, archive, length, &mut *user.meter()?);
        imported.map_err(Error::from).inspect_err(|_| {
            let height = opened.ledger.tip().height;
            user.progress(&format!(
                "the ledger is now at height {height}. Running the import again continues from there"
            ));
        })
    }

    /// Opens the ledger, and reports any recovery that this has needed.
    fn open(&self, user: &dyn User) -> Result<Opened, Error> {
        let options = LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default()));
        let opened = options.open(&self.data, &self.genesis).map_err(ToolError::Ledger)?;
        let report = &opened.report;
        if let Some(why) = &report.rebuilt {
            user.progress(&format!("rebuilt the state store from the journal: {why}"));
        } else if report.replayed > 0 {
            user.progress(&format!(
                "replayed {} blocks from the journal into the state store",
                report.replayed
            ));
        }
        if let Some(tail) = &report.torn_tail {
            user.progress(&format!(
                "discarded {} bytes of an incomplete write at the end of the journal ({})",
                tail.bytes, tail.position
            ));
        }
        Ok(opened)
    }
}
