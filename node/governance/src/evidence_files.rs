//! The files with evidence of double signing in a node directory, and their acknowledgement by the operator.
//!
//! The node writes evidence to `data/evidence/`, and reports it for as long as it is there. An acknowledgement moves it to
//! `data/evidence/acknowledged/`. Only the names are read here, so a damaged file is still reported.

use quorate_platform::files::sync_parent_directory;
use quorate_platform::{ErrorContext, PlatformError};
use quorate_types::{Epoch, ValidatorIndex};
use std::fs;
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};

/// The directory for evidence, relative to the node directory.
pub const DIRECTORY: &str = "data/evidence";
/// The subdirectory of [`DIRECTORY`] for acknowledged evidence.
pub const ACKNOWLEDGED: &str = "acknowledged";

/// The name of a file with evidence. A node keeps one file for each epoch, validator and kind of message.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct EvidenceFile {
    /// The epoch of the conflicting messages.
    pub epoch: Epoch,
    /// The index of their signer in the validator set of that epoch.
    pub validator: ValidatorIndex,
    /// The kind of the messages, such as `prepare`.
    pub kind: String,
}

impl EvidenceFile {
    fn parse(name: &str) -> Option<Self> {
        let (epoch, rest) = name.strip_prefix("epoch-")?.strip_suffix(".borsh")?.split_once("-validator-")?;
        let (validator, kind) = rest.split_once('-')?;
        let file = Self {
            epoch: Epoch(epoch.parse().ok()?),
            validator: ValidatorIndex(validator.parse().ok()?),
            kind: kind.to_owned(),
        };
        (kind.bytes().all(|byte| byte.is_ascii_lowercase()) && file.name() == name).then_some(file)
    }

    fn name(&self) -> String {
        format!("epoch-{}-validator-{}-{}.borsh", self.epoch, self.validator, self.kind)
    }

    /// Returns the path of this file in a directory.
    #[must_use]
    pub fn path(&self, directory: &Path) -> PathBuf {
        directory.join(self.name())
    }

    /// Lists the evidence in a directory, oldest epoch first. A missing directory has none.
    ///
    /// # Errors
    /// Fails if the directory cannot be read.
    pub fn list(directory: &Path) -> Result<Vec<Self>, PlatformError> {
        let read =
            || fs::read_dir(directory)?.map(|entry| Ok(entry?.file_name())).collect::<io::Result<Vec<_>>>();
        let names = match read() {
            Err(error) if error.kind() == ErrorKind::NotFound => Vec::new(),
            names => names.map_err(PlatformError::file("list", directory))?,
        };
        let mut files: Vec<_> = names.iter().filter_map(|name| Self::parse(name.to_str()?)).collect();
        files.sort();
        Ok(files)
    }

    /// Moves this file from the directory for evidence to the acknowledged files, and returns its new path.
    ///
    /// # Errors
    /// Fails if the file cannot be moved.
    pub fn acknowledge(&self, directory: &Path) -> Result<PathBuf, PlatformError> {
        let acknowledged = directory.join(ACKNOWLEDGED);
        let from = self.path(directory);
        let to = self.path(&acknowledged);
        let rename = || {
            fs::create_dir_all(&acknowledged)?;
            sync_parent_directory(&acknowledged)?;
            fs::rename(&from, &to)?;
            sync_parent_directory(&to)?;
            sync_parent_directory(&from)
        };
        rename().map_err(PlatformError::file("move", &from))?;
        Ok(to)
    }
}
