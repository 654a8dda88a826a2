//! Commands that are interrupted or fail halfway leave no files behind, and succeed when they are run again.

use rustix::process::{Pid, Signal, kill_process};
use std::collections::BTreeSet;
use std::fs;
use std::io::Write;
use std::net::{SocketAddr, TcpListener};
use std::path::{Path, PathBuf};
use std::process::{Child, ChildStdin, Command, Stdio};
use std::time::{Duration, Instant};
use tempfile::TempDir;

const PROGRAM: &str = env!("CARGO_BIN_EXE_quorate");
/// The capacity of a pipe.
const PIPE_BYTES: usize = 64 * 1024;
/// The command that runs the validator `v` until its standard input is closed.
const RUN_NODE: &str = "node --home v --stop-on-stdin-eof --rpc-listen 127.0.0.1:0 --p2p-listen 127.0.0.1:0";

/// A directory with a validator `v` that has an empty ledger, its `backup`, and a node directory `new`.
pub(crate) struct Workspace {
    directory: TempDir,
    /// The socket at the validator's address, which never answers.
    silent: TcpListener,
}

impl Workspace {
    pub(crate) fn new() -> Self {
        let silent = TcpListener::bind("127.0.0.1:0").unwrap();
        let workspace = Self { directory: tempfile::tempdir().unwrap(), silent };
        workspace.succeed(&format!("keys new --home v --name v --address {}", workspace.address()));
        workspace.succeed("genesis merge v/card.json --out v/genesis.json");
        workspace.succeed("ledger export --home v --to archive");
        workspace.succeed("backup create --home v --to backup");
        fs::create_dir_all(workspace.path("new/data/journal")).unwrap();
        fs::copy(workspace.path("v/genesis.json"), workspace.path("new/genesis.json")).unwrap();
        workspace
    }

    pub(crate) fn path(&self, name: &str) -> PathBuf {
        self.directory.path().join(name)
    }

    pub(crate) fn address(&self) -> SocketAddr {
        self.silent.local_addr().unwrap()
    }

    fn command(&self, arguments: &str) -> Command {
        let mut command = Command::new(PROGRAM);
        command.env_clear().current_dir(&self.directory).args(arguments.split(' '));
        command
    }

    /// Runs a command that must succeed, and returns its standard output.
    #[track_caller]
    pub(crate) fn succeed(&self, arguments: &str) -> String {
        let output = self.command(arguments).output().unwrap();
        assert!(output.status.success(), "{arguments}: {}", String::from_utf8_lossy(&output.stderr));
        String::from_utf8(output.stdout).unwrap()
    }

    /// Runs the node of `v` until it has written its first index of lists.
    pub(crate) fn run_node(&self) {
        let mut node = self.command(RUN_NODE).stdin(Stdio::piped()).spawn().unwrap();
        wait_until(|| self.path("v/data/history/manifest").exists());
        drop(node.stdin.take());
        assert!(node.wait().unwrap().success());
    }

    /// Runs a command for which every write to a file fails, as it does on a full disk.
    #[track_caller]
    fn fail_to_write(&self, arguments: &str) {
        let mut shell = Command::new("/bin/sh");
        shell.args(["-c", r#"trap '' XFSZ; ulimit -f 0; exec "$0" "$@""#, PROGRAM]);
        let output =
            shell.env_clear().current_dir(&self.directory).args(arguments.split(' ')).output().unwrap();
        let error = String::from_utf8_lossy(&output.stderr);
        assert!(output.status.code() == Some(1) && error.contains("too large"), "{arguments}: {error}");
    }
}

pub(crate) fn entries(directory: &Path) -> BTreeSet<PathBuf> {
    fs::read_dir(directory).unwrap().map(|entry| entry.unwrap().path()).collect()
}

/// Returns all files in a directory tree.
fn files(path: PathBuf) -> BTreeSet<PathBuf> {
    if path.is_dir() { entries(&path).into_iter().flat_map(files).collect() } else { [path].into() }
}

fn send(child: &Child, signal: Signal) {
    kill_process(Pid::from_child(child), signal).unwrap();
}

#[track_caller]
fn wait_until(mut condition: impl FnMut() -> bool) {
    let deadline = Instant::now() + Duration::from_secs(60);
    while !condition() {
        assert!(Instant::now() < deadline, "timed out");
        std::thread::yield_now();
    }
}

#[test]
fn a_failed_write_leaves_no_file() {
    let workspace = Workspace::new();
    let stopped_node = TcpListener::bind("127.0.0.1:0").unwrap().local_addr().unwrap();
    let support = format!("support-bundle --home v --log-file v/card.json --rpc http://{stopped_node}");
    for command in [
        "keys new --home w --name w --address w.example:1",
        "keys new --observer --home observer",
        "keys account --out account.json",
        "genesis merge v/card.json --out genesis.json",
        "backup create --home v --to second",
        support.as_str(),
    ] {
        let before = files(workspace.path(""));
        workspace.fail_to_write(command);
        assert_eq!(files(workspace.path("")), before, "{command}");
        workspace.succeed(command);
    }
}

#[test]
fn keys_new_removes_its_own_files_after_a_late_failure_and_no_others() {
    let workspace = Workspace::new();
    let command = "keys new --home w --name w --address w.example:1";
    // The consensus key is written after the identity key, the vote log and the network key.
    let obstacle = workspace.path("w/keys/consensus.new");
    fs::create_dir_all(&obstacle).unwrap();
    assert_eq!(workspace.command(command).output().unwrap().status.code(), Some(1));
    assert_eq!(files(workspace.path("w")), BTreeSet::new());
    fs::remove_dir(&obstacle).unwrap();
    workspace.succeed(command);

    let complete = files(workspace.path("w"));
    assert_eq!(workspace.command(command).output().unwrap().status.code(), Some(1));
    assert_eq!(files(workspace.path("w")), complete);
}

/// Returns a part of an endless gzip stream without content, which is more than a pipe holds.
fn empty_gzip_blocks() -> Vec<u8> {
    [0, 0, 0, 0xff, 0xff].repeat(PIPE_BYTES)
}

/// Starts a command that restores an endless backup, and returns when the restore has begun.
pub(crate) fn start_endless_restore(workspace: &Workspace, command: &str) -> (Child, ChildStdin) {
    let mut child = workspace.command(&format!("{command} --from -")).stdin(Stdio::piped()).spawn().unwrap();
    let mut input = child.stdin.take().unwrap();
    input.write_all(&[0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff]).unwrap();
    input.write_all(&empty_gzip_blocks()).unwrap();
    (child, input)
}

#[test]
fn an_interrupted_restore_leaves_no_directory() {
    let workspace = Workspace::new();
    for (command, signal) in [
        ("backup verify --genesis v/genesis.json --scratch new/data", Signal::TERM),
        ("backup restore --home new", Signal::INT),
    ] {
        let before = entries(&workspace.path("new/data"));
        let (mut child, mut input) = start_endless_restore(&workspace, command);
        assert_ne!(entries(&workspace.path("new/data")), before, "{command}");
        // The command keeps reading, so only a second signal ends it.
        wait_until(|| {
            send(&child, signal);
            input.write_all(&empty_gzip_blocks()).is_err()
        });
        assert_eq!(child.wait().unwrap().code(), Some(130), "{command}");
        assert_eq!(entries(&workspace.path("new/data")), before, "{command}");
        workspace.succeed(&format!("{command} --from backup"));
    }
}

#[test]
fn the_next_command_removes_the_directory_of_a_killed_restore_and_not_of_a_running_one() {
    let workspace = Workspace::new();
    for part in ["v/data/journal/chain", "v/data/state"] {
        fs::remove_dir_all(workspace.path(part)).unwrap();
    }
    for (home, next) in [("new", "backup restore --home new --from backup"), ("v", RUN_NODE)] {
        let data = workspace.path(home).join("data");
        let before = entries(&data);
        let (mut child, _input) = start_endless_restore(&workspace, &format!("backup restore --home {home}"));
        let scratch = entries(&data).difference(&before).next().unwrap().clone();
        workspace
            .succeed(&format!("backup verify --genesis v/genesis.json --scratch {home}/data --from backup"));
        child.kill().unwrap();
        child.wait().unwrap();
        assert!(scratch.exists());
        workspace.succeed(next);
        assert!(!scratch.exists(), "{next}");
    }
}

#[test]
fn a_backup_lists_what_it_leaves_out() {
    let report = Workspace::new().succeed("backup create --home v --to second");
    for part in ["left out", "keys", "vote log", "settings", "history", "webhooks", "evidence"] {
        assert!(report.contains(part), "{part}: {report}");
    }
}

#[test]
fn an_interrupted_export_leaves_no_file() {
    let workspace = Workspace::new();
    let command = "ledger export --home v --to second";
    let before = entries(&workspace.path(""));
    // The export blocks at its first progress line, because standard error is a full pipe.
    let (_unread, mut progress) = std::io::pipe().unwrap();
    progress.write_all(&[b'\n'; PIPE_BYTES]).unwrap();
    let mut child = workspace.command(command).stderr(progress).spawn().unwrap();
    wait_until(|| entries(&workspace.path("")) != before);
    assert!(!workspace.path("second").exists(), "the unfinished archive has its final name");
    wait_until(|| {
        send(&child, Signal::INT);
        child.try_wait().unwrap().is_some()
    });
    assert_eq!(child.wait().unwrap().code(), Some(130));
    assert_eq!(entries(&workspace.path("")), before);
    workspace.succeed(command);
}

#[test]
fn a_restore_asks_for_a_key_rotation_only_if_the_vote_log_is_gone() {
    let workspace = Workspace::new();
    assert!(workspace.succeed("backup restore --from backup --home new").contains("validator renew"));
    for part in ["v/data/journal/chain", "v/data/state"] {
        fs::remove_dir_all(workspace.path(part)).unwrap();
    }
    let advice = workspace.succeed("backup restore --from backup --home v");
    assert!(advice.contains("start the node") && !advice.contains("validator renew"), "{advice}");
}
