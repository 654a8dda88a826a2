//! Checks the programs and directories that the command line names.

use crate::Result;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::SystemTime;

/// A program with its modification time at the start. A run that mixes two builds could not be replayed.
pub(super) struct Stamp {
    path: PathBuf,
    modified: SystemTime,
}

impl Stamp {
    pub(super) fn of(path: &Path) -> Result<Self> {
        Ok(Self { path: path.to_owned(), modified: fs::metadata(path)?.modified()? })
    }

    pub(super) fn require_unchanged(&self) -> Result {
        if Self::of(&self.path).is_ok_and(|now| now.modified == self.modified) {
            return Ok(());
        }
        Err(format!("{} has changed during the run. Test a copy of it", self.path.display()).into())
    }
}

/// Fails unless the file is a `quorate` program that this machine can run.
pub(super) fn require_quorate(path: &Path) -> Result {
    // A program that counts its executed lines would leave a profile in the working directory.
    let run = |path| Command::new(path).arg("--version").env("LLVM_PROFILE_FILE", "/dev/null").output();
    match path.canonicalize().and_then(run) {
        Ok(output) if output.stdout.starts_with(b"quorate ") => Ok(()),
        Ok(_) => Err(format!("{} is not a quorate program", path.display()).into()),
        Err(error) => Err(format!("cannot run {}: {error}", path.display()).into()),
    }
}

/// Creates a directory if it is missing, and fails unless it is writable.
pub(super) fn require_writable(directory: &Path) -> Result {
    let probe = fs::create_dir_all(directory).and_then(|()| tempfile::tempfile_in(directory));
    Ok(probe.map(drop).map_err(|error| format!("cannot write to {}: {error}", directory.display()))?)
}

/// Fails if a directory has entries, because the files of two runs together look like a damaged ledger.
pub(super) fn require_empty(directory: &Path) -> Result {
    match directory.read_dir()?.next() {
        None => Ok(()),
        Some(_) => Err(format!("{} is not empty. Delete it, or choose another", directory.display()).into()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_rebuilt_program_is_noticed() {
        let program = tempfile::NamedTempFile::new().unwrap();
        let stamp = Stamp::of(program.path()).unwrap();
        stamp.require_unchanged().unwrap();
        program.as_file().set_modified(SystemTime::UNIX_EPOCH).unwrap();
        assert!(stamp.require_unchanged().is_err());
    }

    #[test]
    fn unusable_programs_and_directories_are_refused() {
        let directory = tempfile::tempdir().unwrap();
        let kept = directory.path().join("kept");
        require_writable(&kept).unwrap();
        require_empty(&kept).unwrap();
        let file = kept.join("file");
        fs::write(&file, "").unwrap();
        assert!(require_empty(&kept).is_err());
        assert!(require_writable(&file).is_err());
        assert!(require_quorate(&file).is_err());
        assert!(require_quorate(Path::new("/bin/sh")).is_err());
    }
}
