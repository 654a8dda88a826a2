//! Checks that every damaged node becomes whole again, without more help than a restart, and that no other reports damage.

use super::ledgers::verify;
use super::recovery;
use crate::Result;
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now, wait_until};
use std::time::Duration;

/// The messages with which a node reports damage.
const REPORTS: [&str; 4] = [
    "the ledger is damaged",
    "so it is being rebuilt",
    "a journal segment is damaged",
    "a state snapshot is damaged",
];
/// The text with which `ledger verify` lists damage in the journal or a snapshot.
const IN_JOURNAL: &str = r#""part": "journal""#;

/// Stops and verifies the damaged nodes. If one has not read its damaged files yet, they all start again.
pub(super) fn check(world: &World) -> Result {
    world.nodes().into_iter().for_each(check_reports);
    let mut damaged = world.nodes_in_service();
    damaged.retain(|node| node.has_ever_suffered(Fault::DAMAGE));
    let mut scrubbed = Vec::new();
    for node in &damaged {
        if let Some(seconds) = node.setting("scrub_interval_s").as_u64() {
            // The scrub of the snapshots logs nothing, and may be one interval behind.
            await_scrub(world, node, node.last_suffered(Fault::DAMAGE) + Duration::from_secs(seconds));
            scrubbed.push(&node.name);
        }
    }
    if !scrubbed.is_empty() {
        recovery::check(world)?;
    }
    let repairable: Vec<_> = damaged.iter().filter(|node| !recovery::has_lasting_damage(node)).collect();
    damaged.iter().for_each(|node| node.stop());
    let mut broken = Vec::new();
    for node in repairable {
        let Some(report) = verify(node)? else { continue };
        if scrubbed.contains(&&node.name) && report.output.contains(IN_JOURNAL) {
            fail("not-repaired", format_args!("{} was healthy after its scrub, but: {report}", node.name));
        }
        note(format_args!("{} has stopped with damage", node.name));
        count("node: stopped with damage");
        broken.push(node);
    }
    if broken.is_empty() {
        return Ok(());
    }
    let started = now();
    damaged.iter().for_each(|node| node.start());
    broken.into_iter().for_each(|node| await_scrub(world, node, started));
    recovery::check(world)
}

/// Fails if a node reports damage although its disk has never failed. Crashes and shortages must damage nothing.
fn check_reports(node: &Node) {
    if node.may_report_damage() {
        return;
    }
    if let Some(line) = REPORTS.iter().find_map(|report| node.logged(report, Duration::ZERO)) {
        fail("false-damage", format_args!("{}: {line}", node.name));
    }
}

/// Waits for the end of a whole pass of the scrub that starts after the given time.
fn await_scrub(world: &World, node: &Node, since: Duration) {
    let mut was_idle = false;
    // A pass that was only resumed is followed by a whole one at once.
    let is_done = wait_until(recovery::limit(world), || {
        let is_idle = node.logged("starting the background check", since).is_some()
            && node.logged("(scrub)", since).is_some_and(|line| line.contains("is complete"));
        std::mem::replace(&mut was_idle, is_idle) && is_idle
    });
    if !is_done {
        fail("not-repaired", format_args!("{} does not complete its scrub", node.name));
    }
}
