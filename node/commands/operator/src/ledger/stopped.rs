//! Opens the ledger of a stopped node, and the files that a command reads into it.

use crate::error::Error;
use quorate_evm::EvmExecutor;
use quorate_genesis::Genesis;
use quorate_ledger::tools::ToolError;
use quorate_ledger::{GenesisState, LedgerOptions, Opened};
use quorate_platform::ErrorContext;
use quorate_platform::data_permissions::restrict_data;
use quorate_platform::output::Output;
use quorate_platform::ownership::OwnerGuard;
use std::fs::File;
use std::io;
use std::io::{BufRead, BufReader};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// Loads the state at height 0 that a genesis document defines.
pub(crate) fn genesis_state(document: &Path) -> Result<GenesisState, Error> {
    Ok(Genesis::load(document)?.load_state(document)?)
}

/// Checks whether a path is `-`, which stands for standard input or output.
pub(crate) fn is_piped(path: &Path) -> bool {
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
pub(crate) struct StoppedLedger {
    pub(crate) data: PathBuf,
    pub(crate) genesis: GenesisState,
    /// Keeps the ledger's files with the node's user. Even a command that only reads writes some when it opens the store.
    _owner: OwnerGuard,
}

impl StoppedLedger {
    /// Reads the genesis document in a node directory.
    pub(crate) fn new(home: &Path) -> Result<Self, Error> {
        let data = home.join("data");
        let genesis = genesis_state(&home.join("genesis.json"))?;
        restrict_data(home);
        Ok(Self { _owner: OwnerGuard::new(data.clone()), data, genesis })
    }

    /// Opens the ledger, and reports any recovery that this has needed.
    pub(crate) fn open(&self, output: Output) -> Result<Opened, Error> {
        let options = LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default()));
        let opened = options.open(&self.data, &self.genesis).map_err(ToolError::Ledger)?;
        let report = &opened.report;
        if let Some(why) = &report.rebuilt {
            output.progress(&format!("rebuilt the state store from the journal: {why}"));
        } else if report.replayed > 0 {
            output.progress(&format!(
                "replayed {} blocks from the journal into the state store",
                report.replayed
            ));
        }
        if let Some(tail) = &report.torn_tail {
            output.progress(&format!(
                "discarded {} bytes of an incomplete write at the end of the journal ({})",
                tail.bytes, tail.position
            ));
        }
        Ok(opened)
    }
}
