//! Cleanup for commands that are interrupted or fail halfway, so that they leave no partial or temporary files.
//!
//! The first use of this module starts a thread that handles Ctrl-C, SIGTERM and SIGHUP for the rest of the
//! process. At a signal, the thread waits for [`uninterrupted`] work, removes all [`Temporary`] paths and exits
//! with code 130. After a call of [`stop_flag`], the first signal only sets that flag, and the second one exits.
//! After SIGKILL or a power loss, the next run cleans up instead (see [`leftovers`]).

use crate::error::{ErrorContext, PlatformError};
use crate::files::{parent_directory, persist_new, temporary_file_in};
use crate::leftovers;
use crate::signals::stop_signals;
use parking_lot::Mutex;
use std::fs::{self, File};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, OnceLock};
use tempfile::{NamedTempFile, TempDir};

/// The exit code that shells report for a program that Ctrl-C has ended.
const INTERRUPTED: i32 = 130;
/// How often the removal of a directory is tried. The command's threads may still be adding files to it.
const REMOVAL_ATTEMPTS: usize = 8;

static IS_LISTENING: Mutex<bool> = Mutex::new(false);
static STOP: OnceLock<Arc<AtomicBool>> = OnceLock::new();
/// Held during work that a signal must not cut short. It is always locked before [`TEMPORARY`].
static WORKING: Mutex<()> = Mutex::new(());
static TEMPORARY: Mutex<Vec<PathBuf>> = Mutex::new(Vec::new());

/// Starts the thread that handles the signals, unless it runs already.
///
/// # Errors
/// Fails if the signal handlers or their thread cannot be set up.
pub fn listen() -> Result<(), PlatformError> {
    let mut is_listening = IS_LISTENING.lock();
    if *is_listening {
        return Ok(());
    }
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(PlatformError::system("cannot install the signal handlers"))?;
    let first = {
        let _context = runtime.enter();
        stop_signals()?
    };
    let wait = move || {
        runtime.block_on(async {
            first.received().await;
            if let Some(stop) = STOP.get()
                && let Ok(second) = stop_signals()
            {
                stop.store(true, Ordering::Relaxed);
                second.received().await;
            }
        });
        clean_up_and_exit();
    };
    let spawned = std::thread::Builder::new().name("signals".into()).spawn(wait);
    spawned.map_err(PlatformError::system("cannot start a thread"))?;
    *is_listening = true;
    Ok(())
}

fn clean_up_and_exit() {
    let _working = WORKING.lock();
    let temporary = TEMPORARY.lock();
    for path in temporary.iter() {
        remove(path);
    }
    std::process::exit(INTERRUPTED);
}

/// Removes a file or a directory tree as far as possible. The caller is already reporting another failure.
fn remove(path: &Path) {
    for _ in 0..REMOVAL_ATTEMPTS {
        let Ok(found) = path.symlink_metadata() else { return };
        let _ = if found.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) };
    }
}

/// Returns a flag that the first signal sets, for a command that stops by itself at its next step.
///
/// # Errors
/// Fails if the signal handlers or their thread cannot be set up.
pub fn stop_flag() -> Result<Arc<AtomicBool>, PlatformError> {
    let stop = Arc::clone(STOP.get_or_init(Arc::default));
    listen().map(|()| stop)
}

/// Runs short work to its end, even if a signal arrives meanwhile. Calls must not be nested.
///
/// # Errors
/// Returns the error of `work`, and fails as [`stop_flag`] does.
pub fn uninterrupted<T, E: From<PlatformError>>(work: impl FnOnce() -> Result<T, E>) -> Result<T, E> {
    listen()?;
    let _working = WORKING.lock();
    work()
}

/// Runs [`uninterrupted`] work that creates several paths, and removes the new ones if it fails.
///
/// Paths that existed before are kept. If `should_undo` rejects the error, everything is kept. Use that for
/// errors which mean that another process has created the paths.
///
/// # Errors
/// As [`uninterrupted`].
pub fn all_or_nothing<T, E: From<PlatformError>>(
    paths: &[PathBuf],
    work: impl FnOnce() -> Result<T, E>,
    should_undo: impl FnOnce(&E) -> bool,
) -> Result<T, E> {
    uninterrupted(|| {
        let is_absent =
            |path: &Path| path.symlink_metadata().is_err_and(|error| error.kind() == ErrorKind::NotFound);
        let absent: Vec<&PathBuf> = paths.iter().filter(|path| is_absent(path)).collect();
        let result = work();
        if result.as_ref().err().is_some_and(should_undo) {
            absent.into_iter().for_each(|path| remove(path));
        }
        result
    })
}

/// A registration of a path that is removed if a signal ends the process. Dropping it only ends the registration.
#[derive(Debug)]
#[must_use]
pub struct Temporary {
    path: PathBuf,
    /// The lock that keeps other processes from removing a directory as abandoned. A file holds its own.
    _lock: Option<File>,
}

impl Temporary {
    /// Registers a path that other code creates and removes.
    ///
    /// # Errors
    /// As [`stop_flag`].
    pub fn register(path: PathBuf) -> Result<Self, PlatformError> {
        listen()?;
        TEMPORARY.lock().push(path.clone());
        Ok(Self { path, _lock: None })
    }

    /// Creates and registers a hidden temporary file in a directory.
    ///
    /// # Errors
    /// Fails if the file cannot be created.
    pub fn file(directory: &Path, mode: u32) -> Result<(Self, NamedTempFile), PlatformError> {
        uninterrupted(|| {
            let file =
                temporary_file_in(directory, mode).map_err(PlatformError::file("write to", directory))?;
            Ok((Self::register(file.path().to_owned())?, file))
        })
    }

    /// Creates and registers a temporary directory whose name starts with `prefix`.
    ///
    /// # Errors
    /// Fails if the directory cannot be created.
    pub fn directory(parent: &Path, prefix: &str) -> Result<(Self, TempDir), PlatformError> {
        uninterrupted(|| {
            let (directory, lock) =
                leftovers::directory(parent, prefix).map_err(PlatformError::file("write to", parent))?;
            let mut registered = Self::register(directory.path().to_owned())?;
            registered._lock = Some(lock);
            Ok((registered, directory))
        })
    }
}

impl Drop for Temporary {
    fn drop(&mut self) {
        TEMPORARY.lock().retain(|path| *path != self.path);
    }
}

/// Creates a file that appears under its name only when `write` has succeeded and the content is durable.
///
/// # Errors
/// Returns [`PlatformError::OutputExists`] if the path exists, and any error of `write` or of the disk.
pub fn create_file<T, E: From<PlatformError>>(
    path: &Path,
    mode: u32,
    write: impl FnOnce(&mut File) -> Result<T, E>,
) -> Result<T, E> {
    if path.symlink_metadata().is_ok() {
        return Err(PlatformError::OutputExists(path.to_owned()).into());
    }
    let (_registered, mut file) = Temporary::file(parent_directory(path), mode)?;
    let written = write(file.as_file_mut())?;
    persist_new(file, path).map_err(PlatformError::file("write", path))?;
    Ok(written)
}
