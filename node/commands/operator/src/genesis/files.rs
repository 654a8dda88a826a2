//! Reads the validator descriptors of a new chain, and writes its genesis files.

use crate::error::Error;
use quorate_genesis::{Genesis, GenesisError, member};
use quorate_platform::ErrorContext;
use quorate_platform::files::write_genesis;
use quorate_platform::interruption::all_or_nothing;
use quorate_types::validator::Card;
use std::path::{Path, PathBuf};
use tempfile::NamedTempFile;

/// Reads the validator descriptors of a new chain.
pub(super) fn load_descriptors(paths: &[PathBuf]) -> Result<Vec<Card>, Error> {
    let explain = |error: GenesisError| match &error {
        GenesisError::InFile { source, .. } if matches!(**source, GenesisError::Json(_)) => {
            Error::Usage(format!("{error}. Give a validator descriptor (card.json) from `quorate keys new`"))
        }
        _ => Error::from(error),
    };
    paths.iter().map(|path| member::load_card(path).map_err(explain)).collect()
}

/// Gives the new chain's finished state and history files their final names, and writes its genesis document.
/// After a failure, none of them remains.
pub(super) fn publish(
    files: Vec<(NamedTempFile, PathBuf)>,
    genesis: &Genesis,
    out: &Path,
) -> Result<(), Error> {
    let paths: Vec<PathBuf> = files.iter().map(|(_, path)| path.clone()).collect();
    let write = || -> Result<(), Error> {
        for (file, path) in files {
            file.as_file().sync_all().map_err(Error::file("write", &path))?;
            file.persist(&path).map_err(|failed| Error::file("write", &path)(failed.error))?;
        }
        Ok(write_genesis(genesis, out)?)
    };
    all_or_nothing(&paths, write, |_| true)
}
