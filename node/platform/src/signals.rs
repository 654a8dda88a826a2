//! Shutdown signals, and the deadline after which a process that hangs during shutdown exits anyway.

use crate::error::{ErrorContext, PlatformError};
use std::io::{self, IsTerminal};
use std::sync::atomic::{AtomicBool, Ordering};
use std::time::Duration;
use tokio::signal::unix::{Signal, SignalKind, signal};

/// The time that a node may take to stop. Clients get five seconds of it, and the rest is for writing the store.
pub const STOP_TIMEOUT: Duration = Duration::from_secs(25);
/// The time that an exiting process waits for background work whose result is no longer needed.
pub const BACKGROUND_WORK_TIMEOUT: Duration = Duration::from_millis(200);

/// Whether SIGHUP leaves this process running.
static IS_SERVICE: AtomicBool = AtomicBool::new(false);

/// Makes every [`StopSignals`] of this process ignore SIGHUP, unless a standard stream is a terminal. On a terminal, that signal
/// means that the terminal was closed. A service receives it from tools such as logrotate, which expect it to keep running.
pub fn ignore_hangup_without_terminal() {
    let has_terminal = io::stdin().is_terminal() || io::stdout().is_terminal() || io::stderr().is_terminal();
    IS_SERVICE.store(!has_terminal, Ordering::Relaxed);
}

/// Exits the process after [`STOP_TIMEOUT`], even if a thread is blocked on a disk or a stopped terminal. Everything that
/// was acknowledged is already durable.
pub fn exit_after_stop_timeout() {
    let wait = || {
        std::thread::sleep(STOP_TIMEOUT);
        tracing::error!(
            seconds = STOP_TIMEOUT.as_secs(),
            "the shutdown did not finish in time, so the process exits without waiting for the remaining \
             tasks"
        );
        // Give the logging thread time to flush.
        std::thread::sleep(BACKGROUND_WORK_TIMEOUT);
        std::process::exit(1);
    };
    if let Err(error) = std::thread::Builder::new().name("deadline".into()).spawn(wait) {
        tracing::warn!(%error, "cannot start the thread that enforces the shutdown deadline");
    }
}

/// A listener for Ctrl-C, SIGTERM and SIGHUP. SIGHUP is left out if the process was started to ignore it (`nohup`).
/// See also [`ignore_hangup_without_terminal`].
pub struct StopSignals {
    interrupt: Signal,
    terminate: Signal,
    hangup: Option<Signal>,
}

/// Checks whether this process was started with SIGHUP ignored, as under `nohup`.
#[cfg(target_os = "linux")]
fn ignores_hangup() -> bool {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let ignored = status.lines().find_map(|line| line.strip_prefix("SigIgn:"));
    // The lowest bit of the mask stands for signal 1, which is SIGHUP.
    ignored.and_then(|mask| u64::from_str_radix(mask.trim(), 16).ok()).is_some_and(|mask| mask & 1 == 1)
}

/// Returns whether this process ignores SIGHUP, as it does under `nohup`.
///
/// Without `/proc`, reading a signal's disposition needs unsafe code. A child process inherits an ignored signal, so this
/// function tests whether a shell survives sending SIGHUP to itself.
#[cfg(not(target_os = "linux"))]
fn ignores_hangup() -> bool {
    let shell = std::process::Command::new("/bin/sh").args(["-c", "kill -HUP $$"]).output();
    shell.is_ok_and(|shell| shell.status.success())
}

/// Starts listening for shutdown signals. It must be called within a Tokio runtime.
///
/// # Errors
/// Fails if a signal handler cannot be installed.
pub fn stop_signals() -> Result<StopSignals, PlatformError> {
    let listen = |kind| signal(kind).map_err(PlatformError::system("cannot install the signal handlers"));
    let hangup = if ignores_hangup() { None } else { Some(listen(SignalKind::hangup())?) };
    let interrupt = listen(SignalKind::interrupt())?;
    let terminate = listen(SignalKind::terminate())?;
    Ok(StopSignals { interrupt, terminate, hangup })
}

impl StopSignals {
    /// Waits for the first shutdown signal.
    pub async fn received(self) {
        let Self { mut interrupt, mut terminate, mut hangup } = self;
        let hung_up = async {
            let Some(hangup) = &mut hangup else { return std::future::pending().await };
            while hangup.recv().await.is_some() && IS_SERVICE.load(Ordering::Relaxed) {
                tracing::info!("ignoring SIGHUP, because this process has no terminal. SIGTERM stops it");
            }
        };
        tokio::select! {
            _ = interrupt.recv() => (),
            _ = terminate.recv() => (),
            () = hung_up => (),
        }
    }
}
