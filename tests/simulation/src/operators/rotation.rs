//! The key rotation of a running validator, as in `docs/operating/key-rotation.md`.

use super::procedure::persist;
use crate::Result;
use crate::activity::Activity;
use crate::plan::{ARCHIVE, Choose, LENGTH_MS, Plan};
use crate::world::World;
use crate::world::conditions::impose;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now, sleep_ms};
use quorate_kernel::Random;
use quorate_kernel::control::{DiskFaults, Request};
use quorate_rpc_types::node::NetInfo;
use quorate_types::validator::Validator;
use serde::{Deserialize, Serialize};
use std::thread;
use std::time::{Duration, SystemTime};

/// The time from the rotation's commit until the validator votes through its new network key, if nothing else is wrong.
/// The manual promises a few seconds, of which observers get two.
const VOTING_LIMIT: Duration = Duration::from_secs(5);
/// The longest wait for the faults to end and the validators to connect.
const SETTLING_LIMIT: Duration = Duration::from_secs(8);
const POLL_MS: u64 = 250;

/// Runs `validator renew` beside a node that is not reserved, so a crash of its host can interrupt the command.
#[derive(Serialize, Deserialize)]
pub(super) struct Rotation {
    node: String,
    /// The largest delay of the node's syncs, with which its peers commit the rotation before it does.
    sync_delay_ms: u64,
    /// Whether the operator first waits until all is well, so that [`VOTING_LIMIT`] applies.
    is_careful: bool,
}

impl Activity for Rotation {
    const NAME: &str = "rotation";
    const SHARE: f64 = 0.25;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        // The archive node keeps its keys, so that a node which has missed all rotations can still connect to it.
        let candidates = lasting(plan).into_iter().filter(|name| name != ARCHIVE).collect();
        for (node, is_careful) in random.shuffled(candidates).into_iter().zip([false, true]) {
            let step = Self { node, sync_delay_ms: random.pick(&[0, 20, 40, 60, 100]), is_careful };
            if random.chance(0.7) {
                plan.add(if is_careful { LENGTH_MS } else { random.below(LENGTH_MS - 2_000) }, step);
            }
        }
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let calm = self.is_careful.then(|| await_calm(world)).flatten();
        if !node.claim_rotation() {
            return Ok(());
        }
        let _rotating = (node.suffer(Fault::Reconfigured), node.suffer(Fault::Stall));
        let slow = DiskFaults { sync_delay_ms: self.sync_delay_ms, ..DiskFaults::default() };
        let _slow = impose(&node.name, Request::Disk(slow))?;
        let is_calm = || calm.is_some_and(|since| is_alone(world, node, since));
        let procedure = &format!("the rotation of {}", node.name);
        thread::scope(|scope| {
            scope.spawn(|| persist(world, procedure, || renew(world, node, is_calm)));
            let keys = await_commit(world, node);
            let committed = now();
            while let Err(why) = require_votes(world, &keys) {
                if now() > committed + VOTING_LIMIT {
                    if is_calm() {
                        fail("cut-off", format_args!("{VOTING_LIMIT:?} after {procedure}, {why}"));
                    }
                    persist(world, procedure, || require_votes(world, &keys));
                    break;
                }
                sleep_ms(POLL_MS);
            }
            note(format_args!("{} votes with its new keys", node.name));
        });
        count(if is_calm() { "operator: rotation without faults" } else { "operator: rotation" });
        Ok(())
    }
}

/// Returns the validators that stay in the set and keep their votes.
pub(super) fn lasting(plan: &Plan) -> Vec<String> {
    plan.validators().into_iter().filter(|name| *name != plan.victim()).collect()
}

/// Waits until the lasting validators have heard from all their peers since the last fault, and returns its end.
fn await_calm(world: &World) -> Option<Duration> {
    let deadline = now() + SETTLING_LIMIT;
    let mut since = now();
    let mut clock = SystemTime::now();
    while now() < deadline {
        sleep_ms(POLL_MS);
        if world.nodes().iter().any(|node| !node.faults_since(since).is_empty()) {
            (since, clock) = (now(), SystemTime::now());
        } else if lasting(&world.plan).iter().all(|name| is_settled(world, name, clock).unwrap_or(false)) {
            return Some(since);
        }
    }
    None
}

fn is_settled(world: &World, name: &str, since: SystemTime) -> Result<bool> {
    let client = &world.node(name)?.client;
    let since_ms = u64::try_from(since.duration_since(SystemTime::UNIX_EPOCH)?.as_millis())?;
    let mut peers = client.ask(&NetInfo {})?.peers.into_iter();
    Ok(peers.all(|peer| peer.said.is_some_and(|said| said.at_ms.0 > since_ms))
        && client.health()?.absent.iter().all(|absent| absent.name == world.plan.victim()))
}

/// Checks that nothing but the rotation has happened since the given time.
fn is_alone(world: &World, rotating: &Node, since: Duration) -> bool {
    world.nodes().into_iter().all(|node| {
        let is_own =
            |fault| node.name == rotating.name && [Fault::Reconfigured, Fault::Stall].contains(&fault);
        node.faults_since(since).into_iter().all(is_own)
    })
}

fn renew(world: &World, node: &Node, is_calm: impl Fn() -> bool) -> Result {
    if node.rotated_keys(world)?.is_some() {
        count("operator: rotation by a command that failed");
        return Ok(());
    }
    let result =
        node.run(&format!("validator renew --home . {} --rpc {}", node.rotation_options(), node.url()))?;
    if result["old_keys_erased"] != true && is_calm() {
        fail("old-keys", format_args!("{} has not erased its old keys: {result}", node.name));
    }
    Ok(())
}

fn await_commit(world: &World, node: &Node) -> Validator {
    loop {
        if let Ok(Some(keys)) = node.rotated_keys(world) {
            note(format_args!("the rotation of {} is committed", node.name));
            return keys;
        }
        sleep_ms(POLL_MS);
    }
}

/// Fails unless the other lasting validators are connected to the new network key, and receive the new votes.
fn require_votes(world: &World, keys: &Validator) -> Result {
    for other in lasting(&world.plan).iter().filter(|other| **other != *keys.name) {
        let client = &world.node(other)?.client;
        if !client.ask(&NetInfo {})?.peers.iter().any(|peer| peer.network == keys.network) {
            return Err(format!("{other} is not connected to its new network key").into());
        }
        if client.health()?.absent.iter().any(|absent| *absent.name == *keys.name) {
            return Err(format!("{other} reports that it does not vote").into());
        }
    }
    Ok(())
}
