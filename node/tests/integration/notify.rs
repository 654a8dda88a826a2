//! Tests how a node interacts with its service manager.

use rustix::process::{Pid, Signal, kill_process};
use std::io::{BufRead, BufReader, Write};
use std::os::unix::net::UnixDatagram;
use std::path::Path;
use std::process::{Child, Command, Stdio};
use std::time::Duration;
use tempfile::TempDir;

fn quorate(home: &Path) -> Command {
    let mut command = Command::new(env!("CARGO_BIN_EXE_quorate"));
    command.current_dir(home).stdin(Stdio::piped()).stdout(Stdio::null()).stderr(Stdio::null());
    command
}

/// A running node, and the socket on which its service manager receives notifications.
struct Managed {
    node: Child,
    manager: UnixDatagram,
    _home: TempDir,
}

impl Managed {
    fn start(log: impl Into<Stdio>) -> Self {
        Self::start_with(log, |_| ())
    }

    fn start_with(log: impl Into<Stdio>, adapt: impl FnOnce(&mut Command)) -> Self {
        let home = tempfile::tempdir().unwrap();
        let make =
            |arguments: &[&str]| assert!(quorate(home.path()).args(arguments).status().unwrap().success());
        make(&["keys", "new", "--home", ".", "--name", "bank", "--address", "bank.example:26601"]);
        make(&["genesis", "merge", "card.json", "--out", "genesis.json"]);
        let path = home.path().join("manager");
        let manager = UnixDatagram::bind(&path).unwrap();
        manager.set_read_timeout(Some(Duration::from_secs(60))).unwrap();
        let mut node = quorate(home.path());
        node.args(["node", "--home", ".", "--stop-on-stdin-eof"]).env("NOTIFY_SOCKET", &path).stderr(log);
        node.args(["--rpc-listen", "127.0.0.1:0", "--p2p-listen", "127.0.0.1:0"]);
        adapt(&mut node);
        Self { node: node.spawn().unwrap(), manager, _home: home }
    }

    fn hear(&self) -> String {
        let mut bytes = [0; 1024];
        let length = self.manager.recv(&mut bytes).unwrap();
        String::from_utf8(bytes[..length].to_vec()).unwrap()
    }

    /// Asks the node to stop, and returns whether it exited successfully.
    fn stop(mut self) -> bool {
        drop(self.node.stdin.take());
        while self.hear() != "STOPPING=1\n" {}
        self.node.wait().unwrap().success()
    }
}

#[test]
fn the_manager_hears_when_a_node_serves_how_it_is_and_when_it_stops() {
    let node = Managed::start(Stdio::null());
    assert_eq!(node.hear(), "STATUS=opening the ledger\n");
    assert_eq!(node.hear(), "READY=1\n");
    let status = node.hear();
    assert!(status.starts_with("STATUS=height 0. "), "{status}");
    assert!(node.stop());
}

/// Checks that the process which the manager has started is the one that runs with the allocator's setting.
#[test]
#[cfg(target_os = "linux")]
fn a_node_with_a_small_budget_returns_freed_memory_at_once() {
    for (budget_mib, chosen, expected) in
        [(511, None, Some("0")), (511, Some("7"), Some("7")), (512, None, None)]
    {
        let node = Managed::start_with(Stdio::null(), |node| {
            node.arg(format!("--memory-bytes={}", budget_mib << 20)).env_remove("MIMALLOC_PURGE_DELAY");
            node.envs(chosen.map(|delay| ("MIMALLOC_PURGE_DELAY", delay)));
        });
        assert_eq!([node.hear(), node.hear()], ["STATUS=opening the ledger\n", "READY=1\n"]);
        let variables = std::fs::read(format!("/proc/{}/environ", node.node.id())).unwrap();
        let variables = String::from_utf8_lossy(&variables);
        let delay = variables.split('\0').find_map(|variable| variable.strip_prefix("MIMALLOC_PURGE_DELAY="));
        assert_eq!(delay, expected, "{budget_mib} MiB");
        assert!(node.stop());
    }
}

/// Checks the one limit under which Linux neither writes a core file nor runs a handler for it.
#[test]
#[cfg(target_os = "linux")]
fn a_node_allows_no_core_dump() {
    let node = Managed::start(Stdio::null());
    assert_eq!([node.hear(), node.hear()], ["STATUS=opening the ledger\n", "READY=1\n"]);
    let limits = std::fs::read_to_string(format!("/proc/{}/limits", node.node.id())).unwrap();
    let limit = limits.lines().find_map(|line| line.strip_prefix("Max core file size")).unwrap();
    let limit: Vec<_> = limit.split_whitespace().collect();
    assert!(matches!(limit[..], ["1", _, _] | ["0", "0", _]), "{limit:?}");
    assert!(node.stop());
}

/// Checks that a node keeps working while its log output is blocked, as with a stopped terminal or an unread
/// pipe.
#[test]
fn a_node_whose_log_nobody_reads_serves_and_stops() {
    const PIPE_BYTES: usize = 64 * 1024;
    let (_unread, mut log) = std::io::pipe().unwrap();
    log.write_all(&[b'\n'; PIPE_BYTES]).unwrap();
    let node = Managed::start(log);
    while node.hear() != "READY=1\n" {}
    assert!(node.stop());
}

/// Returns whether this process ignores SIGHUP, as under `nohup`. A node inherits that, and then never receives the signal.
fn ignores_hangup() -> bool {
    Command::new("/bin/sh").args(["-c", "kill -HUP $$"]).status().unwrap().success()
}

#[test]
fn a_node_without_a_terminal_keeps_running_after_sighup() {
    let (log, writer) = std::io::pipe().unwrap();
    let mut node = Managed::start(writer);
    while node.hear() != "READY=1\n" {}
    let mut lines = BufReader::new(log).lines().map(Result::unwrap);
    for _ in 0..2 {
        kill_process(Pid::from_child(&node.node), Signal::HUP).unwrap();
        assert!(ignores_hangup() || lines.any(|line| line.contains("ignoring SIGHUP")));
    }
    assert!(node.node.try_wait().unwrap().is_none());
    assert!(node.stop());
}

#[test]
#[cfg(target_os = "linux")]
fn a_node_on_a_terminal_stops_at_sighup_unless_it_runs_under_nohup() {
    let terminal = std::fs::File::options().read(true).write(true).open("/dev/ptmx").unwrap();
    let mut node = Managed::start_with(Stdio::null(), |node| {
        node.stdout(terminal);
    });
    while node.hear() != "READY=1\n" {}
    kill_process(Pid::from_child(&node.node), Signal::HUP).unwrap();
    if ignores_hangup() {
        drop(node.node.stdin.take());
    }
    while node.hear() != "STOPPING=1\n" {}
    assert!(node.node.wait().unwrap().success());
}
