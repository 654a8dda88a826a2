//! Compares the health reports and the readiness probe with what has really happened to the nodes.

use super::{access, damage_reports, observations, pages, recovery};
use crate::Result;
use crate::faults::damage::{JOURNAL, STORE};
use crate::operators::damaged_node::SET_ASIDE;
use crate::world::World;
use crate::world::node::{Node, REQUEST_TIMEOUT};
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now};
use quorate_rpc_types::node::{ConsensusState, Health, HealthStatus};
use quorate_types::Height;
use quorate_types::quorum::Quorum;
use std::collections::BTreeMap;
use std::time::Duration;

/// The milliseconds between two questions, each of which goes to the next node.
pub(crate) const INTERVAL_MS: u64 = 200;
/// The time within which a node's condition cannot change and change back.
pub(super) const INSTANT: Duration = Duration::from_millis(20);
/// The time in which a node must notice that a validator is down. A dead link takes up to 8 seconds.
const NOTICE_LIMIT: Duration = Duration::from_secs(10);
/// The number of blocks that a ready node may lack.
const BEHIND_MAX: u64 = 10;
/// The reason that a node gives for every validator just after the validator set has changed.
const UNCONFIRMED: &str = "is running but does not vote (it has not sent a signed message yet)";

/// Asks the nodes for their health in turn.
#[derive(Default)]
pub(crate) struct Watch {
    turn: usize,
    statuses: BTreeMap<String, HealthStatus>,
    /// The time since which each running validator has not voted, according to its own consensus state.
    silent: BTreeMap<String, Duration>,
    damage: damage_reports::Watch,
}

impl Watch {
    pub(crate) fn poll(&mut self, world: &World) {
        let asked = now();
        self.turn += 1;
        let nodes = world.nodes();
        let node = nodes[self.turn % nodes.len()];
        node.collect_incidents();
        // An outage can prolong a view change, in which nobody votes, and a node that returns needs time to notice a silent one.
        if nodes.iter().any(|node| node.down_since().is_some()) {
            self.silent.clear();
        }
        let silent = self.silent.remove(&node.name);
        let is_up = node.down_since().is_none();
        if is_up {
            access::check(node, self.turn / nodes.len());
        }
        // The clients are cut off from a node with wrong settings.
        let is_reachable = is_up && !node.has_suffered(&[Fault::SetupDamage], asked);
        let Some(health) = is_reachable.then(|| node.client.health().ok()).flatten() else {
            return self.damage.forget(node);
        };
        if node.client.ask(&ConsensusState {}).is_ok_and(|state| !state.voting) {
            self.silent.insert(node.name.clone(), silent.unwrap_or(asked));
        }
        let before = self.statuses.insert(node.name.clone(), health.status);
        if before.unwrap_or(HealthStatus::Ok) != health.status {
            count(format_args!("health: {}", health.status.name()));
            note(describe(node, &health));
        }
        check_sums(node, &health);
        check_readiness(node, &health, before != Some(health.status), asked);
        self.damage.check(node, &health, asked);
        if health.status == HealthStatus::Ok && !node.has_suffered(Fault::RESTARTS, asked) {
            node.forget_first_peers();
        }
        if !is_justified(world, node, &health, asked) {
            fail("false-alarm", describe(node, &health));
        }
        if let Some(note) = health.notes.iter().find(|note| !has_cause(world, note)) {
            fail("false-alarm", format_args!("{} warns: {note}", node.name));
        }
        check_absent(world, node, &health, &self.silent, asked);
        if before != Some(health.status) {
            pages::check(node, &health, asked);
        }
    }
}

pub(super) fn describe(node: &Node, health: &Health) -> String {
    let reason = health.reason.as_deref().unwrap_or_default();
    format!("{} reports {} at height {}. {reason}", node.name, health.status.name(), health.height)
}

/// Returns whether `/readyz` tells a load balancer that the node is usable. `query` adds conditions.
pub(super) fn is_ready(node: &Node, query: &str) -> Result<bool> {
    let config =
        ureq::Agent::config_builder().http_status_as_error(false).timeout_global(Some(REQUEST_TIMEOUT));
    Ok(config.build().new_agent().get(node.url() + "/readyz" + query).call()?.status() == 200)
}

/// Checks that the status and the quorum follow from the validators that the report counts.
fn check_sums(node: &Node, health: &Health) {
    let validators = health.present + health.absent.len() as u32;
    let tolerated = (validators - 1) / 3;
    let is_right = health.quorum == (validators + tolerated) / 2 + 1
        && (health.status != HealthStatus::Ok || health.absent.is_empty())
        && (health.present >= health.quorum || !describe(node, health).contains("Blocks can be committed"));
    if !is_right {
        fail("hidden-outage", format_args!("{} miscounts the validators: {health:?}", node.name));
    }
}

/// Fails if `/readyz` contradicts two equal reports around it. It checks a lasting status only when it is new.
fn check_readiness(node: &Node, health: &Health, is_new: bool, asked: Duration) {
    let lacks_blocks = |health: &Health| recovery::reports(health, SET_ASIDE);
    // A node that has lost its whole ledger looks like the first node of a new network, but reaches no quorum that does.
    let is_empty = health.height == Height::ZERO
        && node.has_ever_suffered(&[Fault::FileDamage, Fault::LedgerReplaced])
        && observations::highest().0 > BEHIND_MAX;
    let (query, expected) = match health.status {
        _ if lacks_blocks(health) || is_empty => ("", false),
        HealthStatus::Halted if is_new => ("", false),
        HealthStatus::NoQuorum if is_new => ("?quorum=true", false),
        // A node without any block waits for the first one as soon as a peer has it.
        HealthStatus::Ok if is_new && health.height > Height::ZERO => ("?quorum=true", true),
        _ => return,
    };
    let is_same = |again: Health| {
        (again.status, again.height, lacks_blocks(&again))
            == (health.status, health.height, lacks_blocks(health))
    };
    let Ok(is_ready) = is_ready(node, query) else { return };
    count(format_args!("health: ready is {is_ready}"));
    if is_ready != expected && node.client.health().is_ok_and(is_same) && now() < asked + INSTANT {
        let report = describe(node, health);
        fail("wrong-readiness", format_args!("/readyz{query} gives {is_ready}, but {report}"));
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
                // The check of the damage reports limits how long this may last.
                || (damage_reports::has_failed_ledger(health)
                    && [STORE, JOURNAL].iter().any(|directory| node.has_suffered_in(directory)))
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

/// Checks that a warning about a clock or a clone follows a fault of that kind.
fn has_cause(world: &World, note: &str) -> bool {
    if note.contains("with NTP") {
        world.has_ever_suffered(&[Fault::Clock])
    } else if note.contains("running with the same key") {
        world.has_ever_suffered(&[Fault::Cloned])
    } else {
        true
    }
}

/// Checks that a validator names each other validator that has been down or silent for long, and that too many end the quorum.
fn check_absent(
    world: &World,
    node: &Node,
    health: &Health,
    silent: &BTreeMap<String, Duration>,
    asked: Duration,
) {
    let Some(since) = asked.checked_sub(NOTICE_LIMIT) else { return };
    let is_validator = |node: &Node| {
        world.plan.validators().contains(&node.name)
            && !node.has_ever_suffered(&[Fault::Reconfigured, Fault::Cloned])
    };
    let mut down = world.nodes();
    // Faults can prolong a view change too.
    let is_calm =
        down.iter().all(|other| other.down_since().is_none() && other.faults_since(since).is_empty());
    let silent_since = |other: &Node| silent.get(&other.name).copied().filter(|_| is_calm);
    let gone_since = |other: &Node| other.down_since().or_else(|| silent_since(other));
    down.retain(|other| gone_since(other).is_some_and(|at| at < since) && is_validator(other));
    if down.is_empty() || !is_validator(node) || node.has_suffered(&[Fault::Freeze, Fault::Clock], since) {
        return;
    }
    count(format_args!("health: checked with {} down for long", down.len()));
    let names: Vec<_> = down.iter().map(|other| &other.name).collect();
    let is_hidden = health.status == HealthStatus::Ok
        || (health.status == HealthStatus::Degraded
            && down.len() > Quorum::of(world.plan.validators().len()).f()
            && !world.has_ever_suffered(&[Fault::Reconfigured]))
        || !names.iter().all(|name| health.absent.iter().any(|absent| absent.name == **name));
    if is_hidden {
        let report = describe(node, health);
        fail("hidden-outage", format_args!("{names:?} have not voted for {NOTICE_LIMIT:?}, but {report}"));
    }
}
