//! Replaces the node's process with a new one of the same program.
//!
//! The new process has the same arguments and process id. A restart is safe at any moment, because a node must survive
//! being killed at any moment.

use crate::error::EngineError;
use quorate_platform::ErrorContext;
use std::ffi::OsString;
use std::fs::metadata;
use std::os::unix::fs::MetadataExt;
use std::os::unix::process::CommandExt;
use std::path::PathBuf;
use std::process::Command;
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;

/// The pause before a restart, which lets the logging thread flush its lines.
const LOG_PAUSE: Duration = Duration::from_millis(300);

/// Whether this process has been asked to stop. A new process would not know of the request.
static IS_STOPPING: AtomicBool = AtomicBool::new(false);

/// Cancels every restart that has not replaced the process yet.
pub(crate) fn cancel_restarts() {
    IS_STOPPING.store(true, Ordering::SeqCst);
}

/// Replaces this process with a new one of the same program and arguments. It returns only if that fails, or with
/// [`EngineError::NotRunning`] if the process has been asked to stop.
pub fn restart_process() -> EngineError {
    tracing::info!("restarting the node process");
    std::thread::sleep(LOG_PAUSE);
    if IS_STOPPING.load(Ordering::SeqCst) { EngineError::NotRunning } else { restart_process_with(&[]) }
}

/// Replaces this process like [`restart_process`], but at once and with further environment variables. If that
/// fails, the process must exit, because its handling of signals may have been reset.
pub fn restart_process_with(variables: &[(&str, &str)]) -> EngineError {
    let mut arguments = std::env::args_os();
    let name = arguments.next().unwrap_or_else(|| OsString::from("quorate"));
    EngineError::system("cannot restart the node process")(
        Command::new(program()).arg0(name).args(arguments).envs(variables.iter().copied()).exec(),
    )
}

/// Returns a path to the running executable, even if the file at its original path has been replaced.
fn program() -> PathBuf {
    let running = PathBuf::from("/proc/self/exe");
    let identity = |path: &PathBuf| metadata(path).map(|file| (file.dev(), file.ino())).ok();
    match std::env::current_exe() {
        // Prefer the real path, so that process listings show the program's name.
        Ok(path) if identity(&path) == identity(&running) => path,
        // Only Linux can execute a program whose file has been replaced. Elsewhere the file at its path is started.
        Ok(path) if !cfg!(target_os = "linux") => path,
        _ => running,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_program_is_the_running_one() {
        assert_eq!(program(), std::env::current_exe().unwrap());
    }

    #[test]
    fn a_process_that_was_asked_to_stop_does_not_restart() {
        cancel_restarts();
        assert!(matches!(restart_process(), EngineError::NotRunning));
    }
}
