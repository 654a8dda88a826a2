//! Starts `quorate` processes on the simulated hosts.

use super::timeline::fail;
use super::tokens;
use crate::Result;
use quorate_kernel::control::{FIRST_HOST, on_host};
use serde_json::Value;
use std::fs::{self, File};
use std::path::Path;
use std::process::{Command, ExitStatus};
use std::sync::OnceLock;
use std::sync::atomic::{AtomicUsize, Ordering};

/// The program under test.
pub const CURRENT: &str = "/tmp/bin/quorate";
/// The previous release, which exists if [`Plan::has_previous`](crate::plan::Plan::has_previous) is set.
pub const PREVIOUS: &str = "/tmp/bin/previous";
pub(crate) const PLAN: &str = "/tmp/bin/plan.json";
/// The directory for the output of nodes and commands, which no disk fault reaches.
pub(crate) const LOGS: &str = "/tmp/logs";
/// The texts with which Rust and the program's log report a panic.
const PANICS: [&str; 2] = ["panicked at", "a thread panicked because of a bug"];
/// The file in which the standard library panics and aborts if it has no memory for a new thread's signal stack.
const SIGNAL_STACK: &str = "std/src/sys/pal/unix/stack_overflow.rs";

static ENVIRONMENT: OnceLock<Vec<String>> = OnceLock::new();
static COMMANDS: AtomicUsize = AtomicUsize::new(0);

/// The error of a command that has run and failed.
#[derive(Debug)]
pub struct Failed {
    /// How the command ended.
    pub status: ExitStatus,
    /// Its standard error, followed by its standard output.
    pub output: String,
}

impl std::fmt::Display for Failed {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{}: {}", self.status, self.output.trim())
    }
}

impl std::error::Error for Failed {}

pub(crate) fn set_environment(pairs: Vec<String>) {
    ENVIRONMENT.get_or_init(|| pairs);
}

/// Prepares a process whose arguments are the words of `arguments`.
pub fn command(program: &str, directory: &Path, arguments: &str) -> Command {
    let mut command = Command::new(program);
    command.current_dir(directory).args(arguments.split_whitespace());
    command.envs(ENVIRONMENT.get().into_iter().flatten().filter_map(|pair| pair.split_once('=')));
    if let Some(token) = tokens::token() {
        command.env("QUORATE_TOKEN", token).env("QUORATE_VIA_TOKEN", token);
    }
    command
}

/// Runs a command with `--json` on a host, and returns its result. If it fails, the error is a [`Failed`].
pub fn run(host: &str, mut command: Command) -> Result<Value> {
    let path = Path::new(LOGS).join(format!("command-{}", COMMANDS.fetch_add(1, Ordering::Relaxed)));
    let [out, err] = ["out", "err"].map(|extension| path.with_extension(extension));
    command.arg("--json").stdout(File::create(&out)?).stderr(File::create(&err)?);
    let status = on_host(host, || command.spawn())??.wait()?;
    let result = fs::read_to_string(out)?;
    let errors = fs::read_to_string(err)?;
    // The ledger reports a panic of sled as damage.
    let is_caught = |panic: &str| status.code() == Some(1) && panic.contains("/sled-");
    if find_panic(&errors).is_some_and(|panic| !is_caught(panic)) {
        fail("panic", format_args!("{command:?} on {host}: {errors}"));
    }
    if !status.success() {
        return Err(Failed { status, output: errors + &result }.into());
    }
    Ok(serde_json::from_str(&result)?)
}

/// Runs a command of the program under test on the clients' host, as [`run`] does.
pub fn run_as_client(arguments: &str) -> Result<Value> {
    run(FIRST_HOST, command(CURRENT, Path::new("/tmp"), arguments))
}

/// Returns a process's output from the report of a panic on, if it has one. A failed allocation does not count.
pub(crate) fn find_panic(output: &str) -> Option<&str> {
    let mut reports =
        PANICS.iter().flat_map(|text| output.match_indices(*text)).map(|(start, _)| &output[start..]);
    reports.find(|report| report.lines().next().is_some_and(|line| !line.contains(SIGNAL_STACK)))
}
