//! Reads a node's log as it is written, so that each line has the true time even if the node's clock is wrong.

use super::node::Node;
use super::programs::{LOGS, find_panic};
use super::suffering::Fault;
use super::timeline::{count, fail, note_warning, now, sleep_ms};
use crate::checks::exits;
use crate::lock;
use std::fs::{self, File};
use std::io::{self, BufRead, BufReader, PipeWriter, Write};
use std::time::Duration;

const FETCHING: &str = "fetching a state snapshot";
const STATE_SYNCED: &str = "downloaded and verified a state snapshot";
/// The message of a node that writes a new journal, with the old blocks that it has fetched.
pub(crate) const BACKFILLED: &str = "adding the fetched earlier blocks";
/// The message of a validator that has repaired its vote log.
pub(crate) const REWRITTEN: &str = "written again from memory";
/// The messages that show that a seed has reached a rare part of the node.
const COUNTED: &[&str] = &[
    "repaired a damaged journal segment",
    STATE_SYNCED,
    "restarting the node process",
    "its damaged end is set aside",
    "moved the unusable ledger aside",
    "the ledger is damaged",
    "an index file is damaged",
    "a state snapshot is damaged",
    "equivocation detected",
    "two nodes are running with the same key",
    "vote log is incomplete",
    REWRITTEN,
    BACKFILLED,
    "the API is closed",
    "make space on that disk",
    "waiting for free disk space",
];

/// The messages that no fault excuses, each with the check that it fails.
const FORBIDDEN: [(&str, &str); 3] = [
    ("the internal task", "exit"),
    ("validators computed different execution results", "wrong-execution"),
    ("execution result contradicts a certificate", "wrong-execution"),
];

/// Returns the pipe for the output of the node's processes, and copies its lines into a file.
pub(super) fn follow(node: &'static Node) -> io::Result<PipeWriter> {
    fs::create_dir_all(LOGS)?;
    let mut file = File::create(format!("{LOGS}/{}.log", node.name))?;
    let (reader, writer) = io::pipe()?;
    std::thread::spawn(move || {
        for line in BufReader::new(reader).split(b'\n').map_while(Result::ok) {
            let line = String::from_utf8_lossy(&line).into_owned();
            let _ = file.write_all(format!("{line}\n").as_bytes());
            read(node, &line);
            lock(&node.log).push((now(), line));
        }
    });
    Ok(writer)
}

fn read(node: &'static Node, line: &str) {
    match line.split_once("Z ").filter(|(time, _)| !time.contains(' ')).map(|(_, rest)| rest.trim_start()) {
        Some(rest) if rest.starts_with("WARN") || rest.starts_with("ERROR") => note_warning(&node.name, rest),
        Some(_) => {}
        None => note_warning(&node.name, line),
    }
    for message in COUNTED.iter().filter(|message| line.contains(**message)) {
        count(format_args!("log: {message}"));
    }
    if line.contains("the node exited unexpectedly") {
        exits::judge_supervised(node, line);
    }
    if let Some((_, check)) = FORBIDDEN.iter().find(|(message, _)| line.contains(message)) {
        fail(check, format_args!("{}: {line}", node.name));
    }
    if find_panic(line).is_some() && !is_caught(node, line) {
        let text = format!("{}: {line}", node.name);
        // The cause follows on the next line.
        std::thread::spawn(move || {
            sleep_ms(1);
            fail("panic", text)
        });
    }
}

/// Checks whether a panic is one of sled after a fault, which the ledger turns into an error.
fn is_caught(node: &Node, line: &str) -> bool {
    line.contains("/sled-")
        && (node.has_ever_suffered(&[Fault::StoreDamage]) || node.has_ever_suffered(Fault::FAILED_CALLS))
}

impl Node {
    /// Returns all lines of the node's log that contain the text.
    pub fn all_logged(&self, text: &str) -> Vec<String> {
        lock(&self.log).iter().map(|(_, line)| line).filter(|line| line.contains(text)).cloned().collect()
    }

    /// Returns the latest line of the node's log that contains the text, if it was written at or after `since`.
    pub fn logged(&self, text: &str, since: Duration) -> Option<String> {
        let log = lock(&self.log);
        let mut recent = log.iter().rev().take_while(|(at, _)| *at >= since);
        recent.find(|(_, line)| line.contains(text)).map(|(_, line)| line.clone())
    }

    /// Returns the time of the latest line of the node's log that contains the text, or zero if there is none.
    pub fn last_logged(&self, text: &str) -> Duration {
        lock(&self.log).iter().rfind(|(_, line)| line.contains(text)).map_or(Duration::ZERO, |(at, _)| *at)
    }

    /// Waits for a line as [`Self::logged`] finds it, and returns whether it came within `limit` of `since`. It polls
    /// so often that the caller can interrupt the work that the line announces.
    pub fn await_log(&self, text: &str, since: Duration, limit: Duration) -> bool {
        while self.logged(text, since).is_none() {
            if now() > since + limit {
                return false;
            }
            sleep_ms(10);
        }
        true
    }

    /// Checks whether the node has downloaded a state snapshot at or after `since`.
    pub fn has_synced_state(&self, since: Duration) -> bool {
        // A node that crashes just before it reports the download loads that snapshot at its next start.
        let has_loaded = |line: String| {
            let height = line.split(' ').find(|field| field.starts_with("height=")).unwrap_or("height=?");
            self.logged(&format!("loading a state snapshot {height} "), self.last_logged(FETCHING)).is_some()
        };
        self.logged(STATE_SYNCED, since).is_some() || self.logged(FETCHING, since).is_some_and(has_loaded)
    }
}
