//! Checks that the health reports neither invent nor hide damage, and claim no repair that does not happen.

use super::health::describe;
use crate::faults::damage::{JOURNAL, SNAPSHOTS, STORE};
use crate::operators::damaged_node::SET_ASIDE;
use crate::world::files::list;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail};
use quorate_rpc_types::node::{Health, HealthStatus};
use std::collections::BTreeMap;
use std::time::Duration;

const JOURNAL_NOTE: &str = "journal is damaged";
/// The parts of the notes that report damage, each with the directory that it blames.
const NOTES: [(&str, &str); 5] = [
    (JOURNAL_NOTE, JOURNAL),
    (SET_ASIDE, JOURNAL),
    ("indexes are damaged", STORE),
    ("history is damaged", "data/history"),
    ("The state snapshot at height", SNAPSHOTS),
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
        if node.has_suffered_in(JOURNAL)
            && note_with(JOURNAL_NOTE).or_else(|| note_with(SET_ASIDE)).is_none()
            && let Some(number) = missing_segment(node)
            && has_lasted(&number.to_string(), NOTICE_LIMIT)
        {
            let report = describe(node, health);
            fail(
                "hidden-damage",
                format_args!("segment {number} is missing for {NOTICE_LIMIT:?}, but {report}"),
            );
        }
    }
}

/// Returns the number of a journal segment that is missing between two others.
fn missing_segment(node: &Node) -> Option<u64> {
    let files = list(&node.home.join(JOURNAL));
    let numbers =
        files.iter().filter_map(|path| path.file_name()?.to_str()?.strip_suffix(".journal")?.parse().ok());
    let numbers: Vec<u64> = numbers.collect();
    numbers.array_windows().find(|[lower, higher]| lower + 1 < *higher).map(|[lower, _]| lower + 1)
}
