//! The arguments that the `quorate ledger` commands share.

use crate::error::CliError;
use clap::Args;
use quorate_genesis::Genesis;
use quorate_ledger::GenesisState;
use quorate_platform::ownership::OwnerGuard;
use quorate_types::Height;
use std::path::{Path, PathBuf};

#[derive(Debug, Args)]
pub(crate) struct HomeArgs {
    /// The node directory, which contains genesis.json and data/. The node must be stopped.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    pub(super) home: PathBuf,
}

impl HomeArgs {
    pub(super) fn data(&self) -> PathBuf {
        self.home.join("data")
    }

    /// Keeps the ledger's files with the node's user. Even a command that only reads writes some when it opens the store.
    pub(super) fn keep_owner(&self) -> OwnerGuard {
        OwnerGuard::new(self.data())
    }

    pub(super) fn genesis(&self) -> Result<GenesisState, CliError> {
        genesis_state(&self.home.join("genesis.json"))
    }
}

/// Loads the state at height 0 that a genesis document defines.
pub(crate) fn genesis_state(document: &Path) -> Result<GenesisState, CliError> {
    Ok(Genesis::load(document)?.load_state(document)?)
}

/// Parses a block height argument, which must be at least 1.
pub(crate) fn height(text: &str) -> Result<Height, String> {
    match text.parse() {
        Ok(height) if height > 0 => Ok(Height(height)),
        _ => Err("expected a block height, which is a whole number of at least 1".into()),
    }
}
