//! Checks that the health reports neither hide a missing validator nor raise a false alarm.

use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now};
use quorate_rpc_types::node::{Health, HealthStatus};
use std::collections::BTreeMap;
use std::time::Duration;

/// The time between two questions, each of which goes to the next node.
const INTERVAL: Duration = Duration::from_millis(200);
/// The time in which a node must notice that a validator is down. A dead link takes up to 8 seconds.
const NOTICE_LIMIT: Duration = Duration::from_secs(10);

/// Asks the nodes for their health in turn.
#[derive(Default)]
pub(crate) struct Watch {
    turn: usize,
    due: Duration,
    statuses: BTreeMap<String, HealthStatus>,
}

impl Watch {
    pub(crate) fn poll(&mut self, world: &World) {
        let asked = now();
        if asked < self.due {
            return;
        }
        self.due = asked + INTERVAL;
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
        }
        if !is_justified(world, node, &health) {
            fail("false-alarm", describe(node, &health));
        }
        check_absent(world, node, &health, asked);
    }
}

pub(super) fn describe(node: &Node, health: &Health) -> String {
    let reason = health.reason.as_deref().unwrap_or_default();
    format!("{} reports {} at height {}. {reason}", node.name, health.status.name(), health.height)
}

fn is_justified(world: &World, node: &Node, health: &Health) -> bool {
    let ever = |faults| node.has_suffered(faults, Duration::ZERO);
    let has_other_votes = ever(&[Fault::VoteLogDamage, Fault::Cloned]);
    match health.status {
        HealthStatus::Halted => has_other_votes || ever(Fault::FAILED_CALLS) || ever(Fault::DAMAGE),
        HealthStatus::RecordLost => has_other_votes,
        _ if health.absent.is_empty() && health.status != HealthStatus::NoQuorum => true,
        _ => world.nodes().iter().any(|other| !other.faults_since(Duration::ZERO).is_empty()),
    }
}

/// Checks that a validator names each other validator that has been down for long.
fn check_absent(world: &World, node: &Node, health: &Health, asked: Duration) {
    let Some(since) = asked.checked_sub(NOTICE_LIMIT) else { return };
    let validators = || world.plan.nodes.iter().filter(|planned| planned.is_validator);
    let is_validator = |node: &Node| {
        validators().any(|planned| planned.name == node.name)
            && !node.has_suffered(&[Fault::Reconfigured, Fault::Cloned], Duration::ZERO)
    };
    for down in world.nodes().into_iter().filter(|other| other.down_since().is_some_and(|at| at < since)) {
        let may_be_late = node.has_suffered(&[Fault::Freeze, Fault::Clock, Fault::Network], since);
        if may_be_late || !is_validator(node) || !is_validator(down) {
            continue;
        }
        count("health: checked during a long outage");
        if health.status == HealthStatus::Ok || !health.absent.iter().any(|absent| absent.name == down.name) {
            let report = describe(node, health);
            fail("hidden-outage", format_args!("{} is down for {NOTICE_LIMIT:?}, but {report}", down.name));
        }
    }
}
