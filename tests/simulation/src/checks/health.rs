//! Checks that the health reports neither hide a missing validator nor raise a false alarm.

use crate::Result;
use crate::world::World;
use crate::world::node::{Node, REQUEST_TIMEOUT};
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now};
use quorate_rpc_types::node::{Health, HealthStatus};
use std::collections::BTreeMap;
use std::time::Duration;

/// The milliseconds between two questions, each of which goes to the next node.
pub(crate) const INTERVAL_MS: u64 = 200;
/// The time within which a node's condition cannot change and change back.
const INSTANT: Duration = Duration::from_millis(20);
/// The time in which a node must notice that a validator is down. A dead link takes up to 8 seconds.
const NOTICE_LIMIT: Duration = Duration::from_secs(10);
/// The reason that a node gives for every validator just after the validator set has changed.
const UNCONFIRMED: &str = "is running but does not vote (it has not sent a signed message yet)";
/// The parts of the notes that report damage in the ledger or its indexes.
const DAMAGE_NOTES: [&str; 5] = [
    "journal is damaged",
    "journal was damaged",
    "indexes are damaged",
    "history is damaged",
    "is damaged. This node is repairing",
];

/// Asks the nodes for their health in turn.
#[derive(Default)]
pub(crate) struct Watch {
    turn: usize,
    statuses: BTreeMap<String, HealthStatus>,
}

impl Watch {
    pub(crate) fn poll(&mut self, world: &World) {
        let asked = now();
        self.turn += 1;
        let nodes = world.nodes();
        let node = nodes[self.turn % nodes.len()];
        node.collect_incidents();
        let Some(health) = node.down_since().is_none().then(|| node.client.health().ok()).flatten() else {
            return;
        };
        let before = self.statuses.insert(node.name.clone(), health.status);
        if before.unwrap_or(HealthStatus::Ok) != health.status {
            count(format_args!("health: {}", health.status.name()));
            note(describe(node, &health));
            check_not_ready(node, &health, asked);
        }
        if health.status == HealthStatus::Ok && !node.has_suffered(Fault::RESTARTS, asked) {
            node.forget_first_peers();
        }
        if !is_justified(world, node, &health, asked) {
            fail("false-alarm", describe(node, &health));
        }
        if let Some(note) = health.notes.iter().find(|note| !has_cause(world, node, note)) {
            fail("false-alarm", format_args!("{} warns: {note}", node.name));
        }
        check_absent(world, node, &health, asked);
    }
}

pub(super) fn describe(node: &Node, health: &Health) -> String {
    let reason = health.reason.as_deref().unwrap_or_default();
    format!("{} reports {} at height {}. {reason}", node.name, health.status.name(), health.height)
}

/// Returns whether `/readyz` tells a load balancer that the node is usable and reaches a quorum.
pub(super) fn is_ready(node: &Node) -> Result<bool> {
    let config =
        ureq::Agent::config_builder().http_status_as_error(false).timeout_global(Some(REQUEST_TIMEOUT));
    Ok(config.build().new_agent().get(node.url() + "/readyz?quorum=true").call()?.status() == 200)
}

/// Fails if a node is ready between two reports that it is halted or has no quorum.
fn check_not_ready(node: &Node, health: &Health, asked: Duration) {
    if matches!(health.status, HealthStatus::Halted | HealthStatus::NoQuorum)
        && is_ready(node).unwrap_or(false)
        && node.client.health().is_ok_and(|again| again.status == health.status)
        && now() < asked + INSTANT
    {
        fail("hidden-outage", format_args!("/readyz succeeds, but {}", describe(node, health)));
    }
}

fn is_justified(world: &World, node: &Node, health: &Health, asked: Duration) -> bool {
    // On an idle chain, a validator stays absent until the next block, however old its fault is.
    let is_troubled = |node: &Node| !node.faults_since(Duration::ZERO).is_empty();
    let has_other_votes = node.has_ever_suffered(&[Fault::VoteLogDamage, Fault::Cloned]);
    let recently = asked.saturating_sub(NOTICE_LIMIT);
    let is_set_new = world.nodes().iter().any(|node| node.has_suffered(&[Fault::Reconfigured], recently));
    match health.status {
        HealthStatus::Halted => {
            has_other_votes
                || node.has_suffered(Fault::FAILED_CALLS, recently)
                || node.has_suffered(&[Fault::RemoteSigner], asked)
                || node.has_ever_suffered(Fault::DAMAGE)
        }
        HealthStatus::RecordLost => has_other_votes,
        HealthStatus::NoQuorum => world.nodes().into_iter().any(is_troubled),
        // A faulty primary can keep a sound validator from voting.
        _ if is_troubled(node) || world.has_ever_suffered(&[Fault::Clock, Fault::Cloned]) => true,
        _ => health.absent.iter().map(|absent| &absent.name).all(|name| {
            world.node(name).is_ok_and(is_troubled)
                || (is_set_new && describe(node, health).contains(&format!("({name}) {UNCONFIRMED}")))
        }),
    }
}

/// Checks that a warning about damage, a clock or a clone follows a fault of that kind.
fn has_cause(world: &World, node: &Node, note: &str) -> bool {
    if DAMAGE_NOTES.iter().any(|text| note.contains(text)) {
        node.may_report_damage()
    } else if note.contains("with NTP") {
        world.has_ever_suffered(&[Fault::Clock])
    } else if note.contains("running with the same key") {
        world.has_ever_suffered(&[Fault::Cloned])
    } else {
        true
    }
}

/// Checks that a validator names each other validator that has been down for long, and that two end the quorum.
fn check_absent(world: &World, node: &Node, health: &Health, asked: Duration) {
    let Some(since) = asked.checked_sub(NOTICE_LIMIT) else { return };
    let is_validator = |node: &Node| {
        world.plan.validators().contains(&node.name)
            && !node.has_ever_suffered(&[Fault::Reconfigured, Fault::Cloned])
    };
    let mut down = world.nodes();
    down.retain(|other| other.down_since().is_some_and(|at| at < since) && is_validator(other));
    if down.is_empty() || !is_validator(node) || node.has_suffered(&[Fault::Freeze, Fault::Clock], since) {
        return;
    }
    count(format_args!("health: checked with {} down for long", down.len()));
    let names: Vec<_> = down.iter().map(|other| &other.name).collect();
    let is_hidden = health.status == HealthStatus::Ok
        || (health.status == HealthStatus::Degraded
            && down.len() > 1
            && !world.has_ever_suffered(&[Fault::Reconfigured]))
        || !names.iter().all(|name| health.absent.iter().any(|absent| absent.name == **name));
    if is_hidden {
        let report = describe(node, health);
        fail("hidden-outage", format_args!("{names:?} are down for {NOTICE_LIMIT:?}, but {report}"));
    }
}
