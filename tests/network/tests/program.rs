//! Helpers that locate, run and stop the `quorate` binary, and wait for conditions.

use crate::artifacts;
use rustix::process::{Pid, Signal, kill_process};
use std::ffi::OsStr;
use std::fs;
use std::path::{Path, PathBuf};
use std::process::{Command, Output, Stdio};
use std::sync::OnceLock;
use std::time::{Duration, Instant, SystemTime};

/// Time limit for any condition that a test waits for. It is generous, to allow for a busy machine.
pub(crate) const DEADLINE: Duration = Duration::from_secs(60);
/// Polling interval while waiting for a condition.
const LOOK_EVERY: Duration = Duration::from_millis(20);
/// Number of bytes from the end of a log that are shown when a test fails.
const LOG_TAIL_BYTES: usize = 4_000;
/// The directories whose crates, at any depth, are compiled into the binary.
const SOURCES: [&str; 6] = ["chain", "consensus", "p2p", "rpc", "genesis", "node"];
/// The directories among those that are not compiled into it. The SDKs' builds write the last three.
const NOT_SOURCES: [&str; 5] = ["tests", "examples", "node_modules", "dist", "target"];

/// Polls `look` until it returns a value, and fails the test after the deadline.
pub(crate) fn wait_for<T>(what: &str, look: impl FnMut() -> Option<T>) -> T {
    wait_for_within(DEADLINE, what, look)
}

/// Polls `look` until it returns a value, and fails the test after `limit`.
pub(crate) fn wait_for_within<T>(limit: Duration, what: &str, mut look: impl FnMut() -> Option<T>) -> T {
    let deadline = Instant::now() + limit;
    loop {
        if let Some(found) = look() {
            return found;
        }
        assert!(Instant::now() < deadline, "waited {limit:?} for this: {what}");
        std::thread::sleep(LOOK_EVERY);
    }
}

/// Polls `look` until it returns true, and fails the test after the deadline.
pub(crate) fn wait_until(what: &str, mut look: impl FnMut() -> bool) {
    wait_for(what, || look().then_some(()));
}

/// Returns the absolute path of a file of the repository. It contains no `..`, which Chromium refuses in uploads.
pub(crate) fn in_repository(path: &str) -> String {
    let root = Path::new(env!("CARGO_MANIFEST_DIR")).ancestors().nth(2).unwrap();
    root.join(path).display().to_string()
}

/// Returns the path of the binary in this test's target directory and profile. Builds it if it is missing or
/// outdated.
pub(crate) fn program() -> &'static Path {
    static PROGRAM: OnceLock<PathBuf> = OnceLock::new();
    let built = || find_or_build("quorate", None, &[]);
    PROGRAM.get_or_init(|| std::env::var_os("QUORATE_PROGRAM").map_or_else(built, PathBuf::from))
}

/// Returns the path of one of the node's examples, and builds it if it is missing or outdated.
pub(crate) fn example(name: &str) -> PathBuf {
    let source = fs::metadata(in_repository(&format!("node/examples/{name}.rs"))).unwrap();
    find_or_build(&format!("examples/{name}"), source.modified().ok(), &["--example", name])
}

fn find_or_build(path: &str, own_change: Option<SystemTime>, target: &[&str]) -> PathBuf {
    let program = artifacts::profile_directory().unwrap().join(path);
    let built = fs::metadata(&program).and_then(|metadata| metadata.modified()).ok();
    let changed =
        SOURCES.iter().filter_map(|name| newest(in_repository(name).as_ref())).chain(own_change).max();
    if built < changed {
        artifacts::build(target).unwrap();
    }
    program
}

/// Returns the time of the last change in a directory, leaving out code that is not compiled into the binary.
fn newest(folder: &Path) -> Option<SystemTime> {
    let times = fs::read_dir(folder).ok()?.filter_map(|entry| {
        let entry = entry.ok()?;
        if NOT_SOURCES.iter().any(|name| entry.file_name() == *name) {
            return None;
        }
        let metadata = entry.metadata().ok()?;
        if metadata.is_dir() { newest(&entry.path()) } else { metadata.modified().ok() }
    });
    times.max()
}

/// Returns a command for the binary, without this process's `QUORATE_…` environment.
pub(crate) fn command() -> Command {
    command_of(program())
}

/// Returns a command for any release of the binary, without this process's `QUORATE_…` environment.
pub(crate) fn command_of(program: &Path) -> Command {
    let mut command = Command::new(program);
    for (name, _) in std::env::vars_os() {
        if name.to_string_lossy().starts_with("QUORATE_") {
            command.env_remove(name);
        }
    }
    command.stdin(Stdio::null());
    command
}

/// Runs the binary until it exits. If it does not exit in time, it is killed and the test fails.
pub(crate) fn run<S: AsRef<OsStr>>(arguments: &[S]) -> Output {
    let mut command = command();
    command.args(arguments).stdout(Stdio::piped()).stderr(Stdio::piped());
    let mut child = command.spawn().unwrap();
    let deadline = Instant::now() + DEADLINE;
    while child.try_wait().unwrap().is_none() {
        if Instant::now() >= deadline {
            child.kill().unwrap();
            let output = child.wait_with_output().unwrap();
            panic!("did not end: {:?}\n{}", command, text(&output));
        }
        std::thread::sleep(LOOK_EVERY);
    }
    child.wait_with_output().unwrap()
}

/// Runs the binary, which must succeed, and returns its standard output.
pub(crate) fn succeed<S: AsRef<OsStr>>(arguments: &[S]) -> String {
    let output = run(arguments);
    assert!(output.status.success(), "{}", text(&output));
    String::from_utf8(output.stdout).unwrap()
}

/// Runs the binary, which must fail with an error message, and returns that message.
pub(crate) fn fail<S: AsRef<OsStr>>(arguments: &[S]) -> String {
    let output = run(arguments);
    assert_eq!(output.status.code(), Some(1), "{}", text(&output));
    String::from_utf8(output.stderr).unwrap()
}

#[track_caller]
pub(crate) fn assert_says(text: &str, words: &[&str]) {
    for word in words {
        assert!(text.contains(word), "{word:?} is not in: {text}");
    }
}

pub(crate) fn text(output: &Output) -> String {
    let Output { status, stdout, stderr } = output;
    format!("{status}\n{}\n{}", String::from_utf8_lossy(stdout), String::from_utf8_lossy(stderr))
}

/// Prints the end of a log.
pub(crate) fn show_log(path: &Path) {
    let bytes = fs::read(path).unwrap_or_default();
    let tail = &bytes[bytes.len().saturating_sub(LOG_TAIL_BYTES)..];
    eprintln!("--- the end of {}:\n{}", path.display(), String::from_utf8_lossy(tail));
}

/// Returns whether a process is running. A zombie does not count.
pub(crate) fn is_alive(pid: u32) -> bool {
    // The main thread can be a zombie while another one, for example in a sync, still holds the process's file locks.
    let threads = fs::read_dir(format!("/proc/{pid}/task")).into_iter().flatten().flatten();
    threads.filter_map(|thread| fs::read_to_string(thread.path().join("stat")).ok()).any(|stat| {
        // The state stands behind the name, which is in brackets and may hold anything.
        stat.rsplit_once(") ").is_some_and(|(_, rest)| !rest.starts_with(['Z', 'X']))
    })
}

/// Sends a signal to a process, provided that it is still a node with this directory.
pub(crate) fn signal_node(pid: u32, home: &Path, signal: Signal) {
    let arguments = fs::read(format!("/proc/{pid}/cmdline")).unwrap_or_default();
    let home = home.as_os_str().as_encoded_bytes();
    if arguments.split(|byte| *byte == 0).any(|argument| argument == home) {
        send(pid, signal);
    }
}

/// Sends a signal to a process of ours, unless it has ended already.
pub(crate) fn send(pid: u32, signal: Signal) {
    let pid = Pid::from_raw(i32::try_from(pid).unwrap()).unwrap();
    let _ = kill_process(pid, signal);
}
