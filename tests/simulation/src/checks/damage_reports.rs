//! Checks that the health reports neither invent nor hide damage, and claim no repair that does not happen.

use super::health::describe;
use crate::faults::damage::{JOURNAL, SNAPSHOTS, STORE};
use crate::operators::damaged_node::SET_ASIDE;
use crate::world::files::list;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail};
use quorate_rpc_types::node::{Health, HealthStatus};
use quorate_rpc_types::sync::SyncOf;
use std::collections::BTreeMap;
use std::time::Duration;

const JOURNAL_NOTE: &str = "journal is damaged";
const SNAPSHOT_NOTE: &str = "The state snapshot at height";
/// The reason of a node that has halted, and is about to restart or exit.
const FAILED_LEDGER: &str = "its ledger is damaged or cannot be written";
/// The parts of the notes that report damage, each with the directory that it blames.
const NOTES: [(&str, &str); 5] = [
    (JOURNAL_NOTE, JOURNAL),
    (SET_ASIDE, JOURNAL),
    ("indexes are damaged", STORE),
    ("history is damaged", "data/history"),
    (SNAPSHOT_NOTE, SNAPSHOTS),
];
/// The parts of the notes that claim a repair which needs no other repair first.
const CLAIMS: [&str; 3] = ["It is repairing them", "It is rebuilding them", "This node is repairing it"];
/// The time in which an undisturbed node completes a repair or reports its obstacle.
const REPAIR_LIMIT: Duration = Duration::from_secs(20);
/// The time in which a node notices a missing file. It looks about every five seconds.
const NOTICE_LIMIT: Duration = Duration::from_secs(7);

/// The claims and omissions in each node's latest report, with the time since which all its reports had them.
#[derive(Default)]
pub(super) struct Watch(BTreeMap<String, BTreeMap<String, Duration>>);

impl Watch {
    /// Forgets the reports of a node that has not responded.
    pub(super) fn forget(&mut self, node: &Node) {
        self.0.remove(&node.name);
    }

    pub(super) fn check(&mut self, node: &Node, health: &Health, asked: Duration) {
        let note_with = |text: &str| health.notes.iter().find(|note| note.contains(text));
        for (text, directory) in NOTES {
            let Some(note) = note_with(text) else { continue };
            count(format_args!("health: reported damage in {directory}"));
            let is_replaced = text == SET_ASIDE && node.has_ever_suffered(&[Fault::LedgerReplaced]);
            if !node.has_suffered_in(directory) && !node.has_ever_suffered(&[Fault::Cloned]) && !is_replaced {
                fail("false-alarm", format_args!("{directory} is intact, but {} warns: {note}", node.name));
            }
            if health.status == HealthStatus::Ok {
                fail("hidden-damage", format_args!("{} reports ok, but warns: {note}", node.name));
            }
        }
        let before = self.0.remove(&node.name).unwrap_or_default();
        let latest = self.0.entry(node.name.clone()).or_default();
        let mut has_lasted = |finding: &str, limit: Duration| {
            let since = before.get(finding).copied().unwrap_or(asked);
            latest.insert(finding.to_owned(), since);
            asked > since + limit && node.faults_since(asked - limit).is_empty()
        };
        for (claim, note) in CLAIMS.into_iter().filter_map(|claim| Some((claim, note_with(claim)?))) {
            if has_lasted(claim, REPAIR_LIMIT) {
                fail("false-repair", format_args!("{} has claimed for {REPAIR_LIMIT:?}: {note}", node.name));
            }
        }
        if has_failed_ledger(health) && has_lasted(FAILED_LEDGER, NOTICE_LIMIT) {
            fail("not-repaired", format_args!("for {NOTICE_LIMIT:?}, {}", describe(node, health)));
        }
        let segment = missing_segment(node)
            .filter(|_| note_with(JOURNAL_NOTE).or_else(|| note_with(SET_ASIDE)).is_none());
        let snapshot = missing_snapshot(node).filter(|_| note_with(SNAPSHOT_NOTE).is_none());
        for file in segment.into_iter().chain(snapshot) {
            if has_lasted(&file, NOTICE_LIMIT) {
                let report = describe(node, health);
                fail("hidden-damage", format_args!("{file} is missing for {NOTICE_LIMIT:?}, but {report}"));
            }
        }
    }
}

/// Checks whether a node reports that its ledger has stopped.
pub(super) fn has_failed_ledger(health: &Health) -> bool {
    health.reason.as_ref().is_some_and(|reason| reason.contains(FAILED_LEDGER))
}

/// Names the file of a snapshot that the node lists, although damage has removed it.
fn missing_snapshot(node: &Node) -> Option<String> {
    if !node.has_suffered_in(SNAPSHOTS) {
        return None;
    }
    let snapshots = node.client.ask(&SyncOf {}).ok()?.bases;
    let mut files = snapshots.iter().map(|snapshot| format!("{SNAPSHOTS}/{:012}.base", snapshot.height.0));
    files.find(|file| !node.home.join(file).exists())
}

/// Names a journal segment that damage has removed from between two others.
fn missing_segment(node: &Node) -> Option<String> {
    if !node.has_suffered_in(JOURNAL) {
        return None;
    }
    let files = list(&node.home.join(JOURNAL));
    let numbers =
        files.iter().filter_map(|path| path.file_name()?.to_str()?.strip_suffix(".journal")?.parse().ok());
    let numbers: Vec<u64> = numbers.collect();
    let [lower, _] = numbers.array_windows().find(|[lower, higher]| lower + 1 < *higher)?;
    Some(format!("segment {}", lower + 1))
}
