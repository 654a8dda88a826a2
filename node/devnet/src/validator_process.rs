//! Starts and stops the process of one validator.

use crate::error::DevnetError;
use crate::topology::Plan;
use quorate_platform::ErrorContext;
use rustix::io::Errno;
use rustix::process::{Pid, Signal, kill_process, test_kill_process};
use std::ffi::OsStr;
use std::fs::OpenOptions;
use std::io::{Read, Seek, SeekFrom};
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::process::Stdio;
use tokio::process::{Child, ChildStdin, Command};

/// The number of bytes from the end of a validator's log that are shown when it fails to start.
const LOG_TAIL_BYTES: u64 = 1500;
/// The environment variables that validators inherit from the devnet. Other `QUORATE_…` variables are meant
/// for a single node, and are removed.
const SHARED_ENVIRONMENT: [&str; 8] = [
    "QUORATE_COMPACT_JOURNAL",
    "QUORATE_ETHEREUM_CALL_GAS",
    "QUORATE_HISTORY",
    "QUORATE_LOG",
    "QUORATE_LOG_JSON",
    "QUORATE_MEMORY_BYTES",
    "QUORATE_MEMPOOL_WAIT_MS",
    "QUORATE_WORKERS",
];

/// The environment variable that controls whether the allocator uses huge pages.
const HUGE_PAGES: &str = "MIMALLOC_ALLOW_THP";

/// A devnet's validator, with its home directory and, while it runs, its process.
#[derive(Debug)]
pub(crate) struct Validator {
    pub(crate) index: u16,
    pub(crate) home: PathBuf,
    /// The address of the validator's Ethereum API, if it serves one.
    pub(crate) ethereum: Option<SocketAddr>,
    /// The id of the validator's current or most recent process.
    pub(crate) pid: u32,
    running: Option<Running>,
}

/// A running validator process. It exits when its standard input closes, so that it does not outlive the devnet. That
/// input is held separately, because waiting for a child would close it.
#[derive(Debug)]
struct Running {
    child: Child,
    _stdin: Option<ChildStdin>,
}

impl Validator {
    /// Starts the validator at `index`.
    pub(crate) fn start(
        program: &Path,
        dir: &Path,
        index: u16,
        ethereum: Option<SocketAddr>,
        options: &[String],
    ) -> Result<Self, DevnetError> {
        let mut validator =
            Self { index, home: dir.join(Plan::name(index)), ethereum, pid: 0, running: None };
        validator.start_again(program, options)?;
        Ok(validator)
    }

    /// Starts a new process for the validator. The previous one must have exited.
    pub(crate) fn start_again(&mut self, program: &Path, options: &[String]) -> Result<(), DevnetError> {
        // A validator whose directory was deleted exits at once and logs why.
        std::fs::create_dir_all(&self.home).map_err(DevnetError::file("create the directory", &self.home))?;
        let path = self.log();
        let log = OpenOptions::new().create(true).append(true).open(&path);
        let log = log.map_err(DevnetError::file("write", &path))?;
        let mut command = Command::from(command(program));
        command.arg("node").arg("--home").arg(&self.home).arg("--stop-on-stdin-eof").args(options);
        if let Some(address) = self.ethereum {
            command.arg("--ethereum-listen").arg(address.to_string());
        }
        // The validators share this machine, and those of an older devnet have no memory budget that would disable huge pages.
        if std::env::var_os(HUGE_PAGES).is_none() {
            command.env(HUGE_PAGES, "0");
        }
        command.stdin(Stdio::piped()).stdout(Stdio::null()).stderr(log).kill_on_drop(true);
        // Ctrl-C goes to the terminal's whole group; the devnet alone decides when its validators stop.
        command.process_group(0);
        let mut child = command.spawn().map_err(DevnetError::file("start", program))?;
        self.pid = child.id().unwrap_or(self.pid);
        let _stdin = child.stdin.take();
        self.running = Some(Running { child, _stdin });
        Ok(())
    }

    /// Checks whether the validator's process is running, as far as the devnet has noticed.
    pub(crate) const fn is_running(&self) -> bool {
        self.running.is_some()
    }

    /// Returns the path of the validator's log file.
    pub(crate) fn log(&self) -> PathBuf {
        self.home.join("node.log")
    }

    /// Waits until the validator's process exits, and returns the validator's index and exit status. Never
    /// completes if no process is running. It is cancel safe.
    pub(crate) async fn ended(&mut self) -> (u16, String) {
        let Some(running) = &mut self.running else { return std::future::pending().await };
        let status = running.child.wait().await;
        self.running = None;
        (self.index, status.map_or_else(|error| error.to_string(), |status| status.to_string()))
    }

    /// Asks the process to stop.
    pub(crate) fn terminate(&self) {
        let pid = i32::try_from(self.pid).ok().and_then(Pid::from_raw);
        if let Some(pid) = pid.filter(|_| self.is_running()) {
            // This fails only if the process has just exited by itself.
            let _ = kill_process(pid, Signal::TERM);
        }
    }

    /// Kills the validator's process.
    pub(crate) async fn kill(&mut self) {
        if let Some(mut running) = self.running.take() {
            let _ = running.child.kill().await;
        }
    }
}

/// Returns a sentence that quotes the last lines of a validator's log.
pub(crate) fn log_tail(log: &Path) -> String {
    let read = || -> std::io::Result<String> {
        let mut file = std::fs::File::open(log)?;
        let length = file.metadata()?.len();
        file.seek(SeekFrom::Start(length.saturating_sub(LOG_TAIL_BYTES)))?;
        let mut bytes = Vec::new();
        file.take(LOG_TAIL_BYTES).read_to_end(&mut bytes)?;
        Ok(String::from_utf8_lossy(&bytes).into_owned())
    };
    format!("The last lines of {} are:\n{}", log.display(), read().unwrap_or_default().trim_end())
}

/// Checks whether a process has exited, and its parent has noticed that.
pub(crate) fn has_exited(pid: u32) -> bool {
    let pid = i32::try_from(pid).ok().and_then(Pid::from_raw);
    pid.is_some_and(|pid| test_kill_process(pid) == Err(Errno::SRCH))
}

/// Returns the path of the running executable.
pub(crate) fn program() -> Result<PathBuf, DevnetError> {
    std::env::current_exe().map_err(DevnetError::system("cannot find the path of the running program"))
}

/// Runs this program with the given arguments and returns its standard output. With `shown`, the output
/// goes to the terminal instead.
pub(crate) fn run_program(arguments: &[impl AsRef<OsStr>], shown: bool) -> Result<Vec<u8>, DevnetError> {
    let program = program()?;
    let to = || if shown { Stdio::inherit() } else { Stdio::piped() };
    let done = command(&program).args(arguments).stdout(to()).stderr(to()).output();
    let done = done.map_err(DevnetError::file("start", &program))?;
    if done.status.success() {
        return Ok(done.stdout);
    }
    let words: Vec<_> = arguments.iter().take(2).map(|word| word.as_ref().to_string_lossy()).collect();
    let command = words.join(" ");
    let stderr = String::from_utf8_lossy(&done.stderr);
    let why = stderr.rsplit_once("error: ").map_or("see its output above", |(_, why)| why.trim_end());
    Err(DevnetError::State(format!(
        "`quorate {command}` failed: {why}. Fix the cause, and then repeat the `quorate devnet` command"
    )))
}

/// Returns a command that runs `program` without the environment variables that are meant for a single node.
fn command(program: &Path) -> std::process::Command {
    let mut command = std::process::Command::new(program);
    for (name, _) in std::env::vars_os() {
        let name = name.to_string_lossy();
        if name.starts_with("QUORATE_") && !SHARED_ENVIRONMENT.contains(&name.as_ref()) {
            command.env_remove(name.as_ref());
        }
    }
    command
}
