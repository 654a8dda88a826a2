//! Locates and reads the files in a node's home directory that several commands need.

use crate::error::ConfigError;
use quorate_genesis::{Genesis, GenesisError};
use quorate_input::FileKind;
use quorate_platform::files::read_optional;
use std::path::{Path, PathBuf};

/// Reads `genesis.json` in a directory, and returns the document and its text.
pub fn load_genesis(home: &Path) -> Result<(Genesis, String), ConfigError> {
    let path = home.join("genesis.json");
    let json = read_optional(&path, FileKind::GENESIS)?.ok_or_else(|| {
        let path = path.display();
        ConfigError::Invalid(format!("there is no {path}. Copy the chain's genesis document to that path"))
    })?;
    let genesis =
        Genesis::from_json(&json).map_err(|e| GenesisError::InFile { path, source: Box::new(e) })?;
    Ok((genesis, json))
}

/// Returns the directory with the validator descriptors of future validators (`*.json`) and the keys of
/// observers (`*.peer`) that a node admits as peers.
pub fn newcomers_folder(home: &Path) -> PathBuf {
    home.join("peers")
}
