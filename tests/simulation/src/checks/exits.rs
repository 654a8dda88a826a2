//! Checks that a node's process ends only for a reason that the manual gives.

use crate::operators::damaged_node;
use crate::world::log::REWRITTEN;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, or_fail};
use crate::world::vaults;
use rustix::process::Signal;
use std::fs;
use std::os::unix::process::ExitStatusExt;
use std::process::ExitStatus;
use std::time::Duration;

/// The age up to which a process may still be starting.
const STARTING: Duration = Duration::from_secs(1);
/// The time in which an undisturbed validator writes a damaged vote log again. It checks the log every second.
pub(crate) const REWRITE_LIMIT: Duration = Duration::from_millis(2_500);
/// The message of a node that has almost completed its start.
const SERVING: &str = "listening for clients";
/// The errors of a start that may follow that message.
const LAST_STEPS: [&str; 3] = ["cannot start the threads", "cannot open /dev/null", vaults::REFUSED];
/// The message of a supervisor that has started its node.
const SUPERVISED_START: &str = "started the node";
/// The message of a node that refuses the format of its data directory.
const OTHER_FORMAT: &str = "but this release uses data format";
/// The advice of a node that cannot build more indexes from its damaged journal. The previous level follows it.
const LOWER_INDEX: &str = "Start with index = ";
/// The exit code of the dynamic loader if it cannot load a library.
const LOADER_FAILED: i32 = 127;

/// The messages with which a running node may exit after a failed system call.
const CAUSES: [&str; 6] = [
    "the ledger failed",
    "the vote log failed",
    STOPPED,
    "lacks a resource",
    "cannot start a thread",
    "cannot open a file descriptor",
];
const STOPPED: &str = "the ledger has stopped";
/// The messages that show that a node has recovered from damage to its store before.
const REBUILT: [&str; 2] = ["so it is being rebuilt", RESTARTED];
/// The message of a node whose store has lost its directory.
const STORE_GONE: &str = "cannot mark the state store as damaged";
/// The message of a process that replaces itself.
const RESTARTED: &str = "restarting the node process";
/// The time for which the old program keeps running after that message.
const RESTART_PAUSE: Duration = Duration::from_millis(300);

/// Whether a node may restart after an exit.
#[derive(PartialEq, Eq)]
pub(crate) enum Next {
    /// It starts again if it is in service.
    Continue,
    /// It cannot run again without new keys.
    Retire,
}

/// Fails unless the exit of the process that started at the given time has a valid reason.
pub(crate) fn judge(node: &Node, status: ExitStatus, started: Duration) -> Next {
    let suffered = |faults: &[Fault]| node.has_suffered(faults, started);
    let ever = |fault| node.has_ever_suffered(&[fault]);
    let has_failed = status.code() == Some(1);
    record_unrepaired_votes(node, status, started);
    if has_failed
        && (damaged_node::put_back_named(node, started) || damaged_node::correct_chain_marker(node, started))
    {
        return Next::Continue;
    }
    if has_failed
        && node.has_damaged_keys()
        && node.logged("error: ", started).is_some_and(|line| line.contains("keys/"))
    {
        count("node: exited with a damaged key");
        return Next::Retire;
    }
    if lacks_votes(node, status, started) {
        count("node: exited with a damaged vote log");
        return Next::Retire;
    }
    if has_failed && node.logged(vaults::REFUSED, started).is_some() {
        if suffered(&[Fault::VaultMismatch]) {
            return Next::Continue;
        } else if ever(Fault::VaultDamage) {
            count("vault: rebuilt after damage");
            or_fail("rebuilding a vault", node.wipe_vault());
            return Next::Continue;
        }
    }
    // Only the index files show that a lower format in `data/chain` is damage. The manual says to remove that file.
    if has_failed
        && ever(Fault::FileDamage)
        && node.logged(OTHER_FORMAT, started).is_some()
        && !node.home.join("data/state/runs").exists()
    {
        count("node: exited with a damaged format number");
        or_fail("deleting data/chain", fs::remove_file(node.home.join("data/chain")).map_err(Into::into));
        return Next::Continue;
    }
    if has_failed && follows_index_advice(node, started) {
        return Next::Continue;
    }
    // A supervisor ends at any failed system call.
    let is_supervisor_failure =
        has_failed && node.launch().supervisor.is_some() && suffered(Fault::FAILED_CALLS);
    if !is_supervisor_failure && !has_reason(node, status, started) {
        let last = node.logged("", started).unwrap_or_default();
        fail("exit", format_args!("{} has ended with {status}. Its last line is: {last}", node.name));
    }
    Next::Continue
}

/// Fails unless the exit of a supervised node, which its supervisor has logged in `line`, has a valid reason.
pub(crate) fn judge_supervised(node: &Node, line: &str) {
    let started = node.last_logged(SUPERVISED_START);
    let lacks_key = node.has_ever_suffered(&[Fault::VoteLogDamage])
        && node.logged("the file is empty", started).is_some();
    let is_valid =
        |status| lacks_key || lacks_votes(node, status, started) || has_reason(node, status, started);
    if !follows_index_advice(node, started) && !logged_status(line).is_some_and(is_valid) {
        fail("exit", format_args!("{}: {line}", node.name));
    }
    count("node: exited under its supervisor");
    drop(node.suffer(Fault::Exit));
}

/// Reads a field such as `status=exit status: 1` or `status=signal: 6 (SIGABRT)`.
fn logged_status(line: &str) -> Option<ExitStatus> {
    let number_after = |text| line.split_once(text)?.1.split(' ').next()?.parse::<i32>().ok();
    let exit = number_after("exit status: ").map(|code| code << 8);
    exit.or_else(|| number_after("signal: ")).map(ExitStatus::from_raw)
}

/// Restores the node's previous `index` if damage keeps it from raising it. Returns whether that was the case.
fn follows_index_advice(node: &Node, started: Duration) -> bool {
    let line = node.logged(LOWER_INDEX, started).filter(|_| node.has_ever_suffered(&[Fault::FileDamage]));
    let Some(level) = line.as_deref().and_then(|line| line.split_once(LOWER_INDEX)?.1.split(',').next())
    else {
        return false;
    };
    count("node: could not raise its index");
    or_fail("lowering the index", node.set("index", level.into()));
    true
}

/// Records the loss of a vote log that was damaged while it was open, if the process had no chance to write it again.
fn record_unrepaired_votes(node: &Node, status: ExitStatus, started: Duration) {
    let damaged = node.last_suffered(&[Fault::OpenVoteLogDamage]);
    if damaged <= started || had_time_to_rewrite(node, started, damaged) {
        return;
    }
    let is_unrepaired = node.logged(REWRITTEN, damaged).is_none();
    if node.has_suffered(Fault::FAILED_CALLS, damaged) || (is_unrepaired && !status.success()) {
        drop(node.suffer(Fault::VoteLogDamage));
    }
}

/// Checks whether a process had its vote log open when that was damaged, and then ran undisturbed for long enough.
fn had_time_to_rewrite(node: &Node, started: Duration, damaged: Duration) -> bool {
    let due = damaged.saturating_add(REWRITE_LIMIT);
    let is_harmless = |fault: &Fault| matches!(fault, Fault::OpenVoteLogDamage | Fault::Network);
    now() > due
        && (started..damaged).contains(&node.last_logged(SERVING))
        && node.logged(RESTARTED, started).is_none()
        && !node.has_ever_suffered(&[Fault::Reconfigured])
        && node.faults_between(damaged, due).iter().all(is_harmless)
}

fn lacks_votes(node: &Node, status: ExitStatus, started: Duration) -> bool {
    status.code() == Some(1) && node.may_have_lost_votes() && node.logged("journal/votes", started).is_some()
}

/// Checks whether a fault explains an exit after which the node can simply start again.
fn has_reason(node: &Node, status: ExitStatus, started: Duration) -> bool {
    let suffered = |faults: &[Fault]| node.has_suffered(faults, started);
    let was_stopped = suffered(&[Fault::Stop]);
    let restarted = node.last_logged(RESTARTED);
    let executed = if restarted < started { started } else { restarted + RESTART_PAUSE };
    let has_logged = |message: &str| node.logged(message, executed).is_some();
    let is_young = now() < executed + STARTING;
    // A slow disk or a freeze makes the start take longer.
    let is_starting = is_young || !has_logged(SERVING) || LAST_STEPS.into_iter().any(has_logged);
    match status.signal().and_then(Signal::from_named_raw) {
        Some(Signal::KILL) => suffered(&[Fault::Crash]),
        // The signal has arrived before the process could install its handler.
        Some(Signal::TERM) => was_stopped && (is_young || suffered(&[Fault::Freeze, Fault::Stall])),
        Some(Signal::ABORT) => suffered(&[Fault::Memory]),
        // Without memory, the dynamic loader crashes. The program's first message is that of its ledger.
        Some(Signal::SEGV) => suffered(&[Fault::Memory]) && !has_logged("quorate_ledger"),
        _ if status.code() == Some(LOADER_FAILED) => suffered(&[Fault::Memory, Fault::Descriptors]),
        _ if status.code() == Some(1) => {
            let has_cause = is_starting || CAUSES.iter().any(|cause| node.logged(cause, started).is_some());
            let cannot_rebuild = node.has_ever_suffered(&[Fault::StoreDamage])
                && node.logged(STOPPED, started).is_some()
                && (has_logged(STORE_GONE)
                    || REBUILT.iter().any(|message| node.logged(message, Duration::ZERO).is_some()));
            // A file has changed in the middle of the start. The next one has to cope with that.
            let has_lost_file = node.has_suffered(Fault::DAMAGE, executed)
                && !has_logged(SERVING)
                && node.logged("error: ", executed).is_some_and(|line| line.contains("data/"));
            // A running node pauses if it lacks space or descriptors.
            (suffered(&[Fault::IoError, Fault::Threads, Fault::Memory]) && (has_cause || was_stopped))
                || (suffered(&[Fault::FullDisk, Fault::Descriptors]) && (is_starting || was_stopped))
                || cannot_rebuild
                || has_lost_file
        }
        _ => status.success() && was_stopped,
    }
}
