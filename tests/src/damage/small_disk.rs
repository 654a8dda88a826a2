//! A real file system that is small enough to be filled.

use std::fs::{self, File};
use std::io::{self, ErrorKind, Write};
use std::path::{Path, PathBuf};
use std::process::Command;
use tempfile::TempDir;

/// Size of each write that fills the file system.
const CHUNK_BYTES: usize = 64 * 1024;

/// A mounted in-memory file system, which is unmounted on drop.
#[derive(Debug)]
pub struct SmallDisk(TempDir);

impl SmallDisk {
    /// Mounts a file system of the given size in bytes.
    ///
    /// # Panics
    /// Panics if this user may not mount one. The message starts with `skipped:`, so `tests/run` reports the test as
    /// skipped.
    #[must_use]
    #[allow(clippy::expect_used, reason = "a panic is how a test reports that it cannot run")]
    pub fn mount(bytes: u64) -> Self {
        let mount = || -> io::Result<TempDir> {
            let folder = tempfile::tempdir()?;
            let size = format!("size={bytes}");
            let done = Command::new("mount")
                .args(["-t", "tmpfs", "-o", &size, "tmpfs"])
                .arg(folder.path())
                .output()?;
            let said = String::from_utf8_lossy(&done.stderr).trim().to_owned();
            if done.status.success() { Ok(folder) } else { Err(io::Error::other(said)) }
        };
        Self(mount().expect("skipped: cannot mount a tmpfs"))
    }

    /// Returns the mount point.
    #[must_use]
    pub fn path(&self) -> &Path {
        self.0.path()
    }

    fn ballast(&self) -> PathBuf {
        self.path().join("ballast")
    }

    /// Fills the file system completely with a ballast file.
    ///
    /// # Errors
    /// Fails on any file system error other than lack of space.
    pub fn fill(&self) -> io::Result<()> {
        let mut ballast = File::options().append(true).create(true).open(self.ballast())?;
        loop {
            match ballast.write(&[1; CHUNK_BYTES]) {
                Ok(_) => {}
                Err(error) if error.kind() == ErrorKind::StorageFull => return Ok(()),
                Err(error) => return Err(error),
            }
        }
    }

    /// Frees the space that [`Self::fill`] used.
    ///
    /// # Errors
    /// Fails if the ballast file cannot be removed.
    pub fn make_space(&self) -> io::Result<()> {
        fs::remove_file(self.ballast())
    }
}

impl Drop for SmallDisk {
    fn drop(&mut self) {
        // The lazy unmount completes when the last open file is closed.
        let _ = Command::new("umount").arg("--lazy").arg(self.path()).status();
    }
}
