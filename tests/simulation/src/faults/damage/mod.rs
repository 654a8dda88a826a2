//! Damage to any file or directory, on several nodes at once. Every block keeps one good copy.

mod aftermath;
mod copies;
mod harm;
mod inspection;
mod limits;

use super::disk::{BadWrites, FullDisk, IoErrors};
use super::host::Lack;
use crate::activity::Activity;
use crate::checks::audit::Audit;
use crate::checks::chain::Chain;
use crate::operators::damaged_node;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, now, or_fail, sleep_ms, wait_until};
use crate::{Result, operators};
use copies::Copies;
pub(crate) use harm::{Harm, JOURNAL, SNAPSHOTS, STORE, corrupt_value};
use limits::Limits;
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use std::sync::MutexGuard;
use std::thread;
use std::time::Duration;

/// The steps that can end the process of a reserved node.
const FATAL_STEPS: [&str; 3] = [FullDisk::NAME, IoErrors::NAME, Lack::NAME];
/// The time for which the step waits for another one to release a node, and for a node to start.
const WAIT_LIMIT: Duration = Duration::from_secs(2);
/// The time for which a running node keeps a damaged file that it reads only at a start, and that time if its operator is slow.
const RUNS_ON_MS: u64 = 1_200;
const RUNS_ON_LONG_MS: u64 = 7_000;
/// The number of times that each damaged node is queried, and the pause before each time.
const AUDITS: usize = 6;
const AUDIT_PAUSE_MS: u64 = 300;

/// Damages some files, and then queries the damaged nodes.
#[derive(Serialize, Deserialize)]
pub(super) struct Damage {
    /// The nodes that are stopped meanwhile. The archive node can be damaged only if all nodes are among them, or if it is alone.
    stopped: Vec<String>,
    harms: Vec<Harm>,
    /// Whether an operator uses the ledger tools on the first damaged node that is stopped.
    #[serde(default)]
    inspects: bool,
    /// Whether the operator of a running node reacts only after the node has suspended its tokens.
    #[serde(default)]
    is_slow: bool,
}

impl Activity for Damage {
    const NAME: &str = "damage";
    const SHARE: f64 = 0.5;
    const LONE_SHARE: f64 = 0.5;
    type Record = Audit;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut victims = random.shuffled(plan.names());
        let mut stopped = victims.clone();
        if plan.nodes.len() == 1 {
            protect_last_copies(plan);
            stopped.retain(|_| random.chance(0.5));
        } else if random.chance(if plan.has_one_validator() { 0.5 } else { 0.2 }) {
            protect_last_copies(plan);
        } else {
            victims.retain(|name| name != ARCHIVE);
            victims.truncate(random.pick(&[1, 2]));
            stopped.retain(|name| victims.contains(name) && random.chance(0.5));
        }
        let mut harms = Vec::new();
        for node in plan.nodes.iter_mut().filter(|node| victims.contains(&node.name)) {
            let is_stopped = stopped.contains(&node.name);
            if !is_stopped && random.chance(0.8) {
                node.settings.insert("scrub_interval_s".to_owned(), 2.into());
            }
            if random.chance(0.3) {
                node.settings.insert("audit".to_owned(), true.into());
            }
            harms.extend((0..random.between(1, 4)).map(|_| Harm::generate(random, &node.name)));
            if is_stopped && random.chance(0.2) {
                harms.extend(Harm::to_store_and_sources(random, &node.name));
            }
            if plan.requires_tokens && random.chance(0.2) {
                harms.push(Harm::to_tokens(random, &node.name));
            }
        }
        let at_ms = random.between(2_000, 8_000);
        plan.add(at_ms, Self { stopped, harms, inspects: random.chance(0.5), is_slow: random.chance(0.25) });
    }

    fn run(&self, world: &World) -> Result<Audit> {
        let random = &mut world.random(&format!("{} {:?}", Self::NAME, now()));
        let mut audit = Audit::default();
        let Some(mut reserved) = self.reserve(world) else { return Ok(audit) };
        self.stopped(world).for_each(Node::stop);
        let mut limits = self.limits(world)?;
        let began = now();
        for harm in &self.harms {
            harm.inflict(world.node(&harm.node)?, &mut limits, random);
        }
        // Other steps may interrupt the repairs that need no operator.
        let needs_restart = |node: &Node| {
            !node.spares().is_empty()
                || node.has_suffered(&[Fault::KeyDamage], began)
                || (node.has_suffered(&[Fault::OpenVoteLogDamage], began) && !limits.is_replaceable(node))
        };
        let attended: Vec<_> = self.victims(world).filter(|node| needs_restart(node)).collect();
        let misconfigured = attended.iter().filter(|node| !node.spares().is_empty());
        let _cuts = misconfigured.map(|node| aftermath::cut_off_clients(node)).collect::<Result<Vec<_>>>()?;
        let _excuses: Vec<_> = attended.iter().map(|node| aftermath::excuse_forgotten_tokens(node)).collect();
        let inspected = self.victims(world).find(|node| !node.is_in_service() && !needs_restart(node));
        inspected.into_iter().filter(|_| self.inspects).for_each(inspection::inspect);
        self.stopped(world).for_each(Node::start);
        reserved.retain(|(node, _)| attended.iter().any(|other| other.name == node.name));
        thread::scope(|scope| {
            for node in &attended {
                scope.spawn(|| or_fail("attending to a damaged node", self.attend(world, node, began)));
            }
            for _ in 0..AUDITS {
                sleep_ms(AUDIT_PAUSE_MS);
                let reachable =
                    self.victims(world).filter(|node| !node.has_suffered(&[Fault::SetupDamage], now()));
                reachable.for_each(|node| audit.try_node(node, random));
            }
        });
        Ok(audit)
    }

    fn check(&self, answers: Audit, _: &World, chain: &Chain) -> Result {
        answers.check(chain);
        Ok(())
    }
}

impl Damage {
    fn victims(&self, world: &World) -> impl Iterator<Item = &'static Node> {
        world.nodes().into_iter().filter(|node| self.harms.iter().any(|harm| harm.node == node.name))
    }

    fn stopped(&self, world: &World) -> impl Iterator<Item = &'static Node> {
        world.nodes().into_iter().filter(|node| self.stopped.contains(&node.name))
    }

    /// Checks whether the archive node is among the victims, so that any node may have the last copy of a block.
    fn is_everywhere(&self) -> bool {
        self.harms.iter().any(|harm| harm.node == ARCHIVE)
    }

    /// Reserves the nodes, unless one is not available or may have blocks that the archive node lacks.
    fn reserve(&self, world: &World) -> Option<Vec<(&'static Node, MutexGuard<'static, ()>)>> {
        let running = self.victims(world).filter(|node| !self.stopped.contains(&node.name));
        let nodes = running.chain(self.stopped(world));
        let reserved =
            nodes.map(|node| Some((node, node.reserve_within(WAIT_LIMIT)?))).collect::<Option<_>>();
        reserved.filter(|_| self.is_everywhere() || world.is_archive_complete())
    }

    fn limits(&self, world: &World) -> Result<Limits> {
        let has_clean_exits = world.plan.steps.iter().all(|step| !FATAL_STEPS.contains(&step.run.as_str()));
        if !self.is_everywhere() {
            let replaceable = Some(world.plan.victim()).filter(|name| world.plan.validators().contains(name));
            return Ok(Limits { copies: Copies::default(), replaceable, has_clean_exits });
        }
        count("damage: all nodes");
        let nodes = world.nodes();
        let mut copies = if let [single] = nodes[..] { export(single)? } else { Copies::default() };
        copies.extend(Copies::find(&nodes)?);
        Ok(Limits { copies, replaceable: None, has_clean_exits })
    }

    /// Restarts a node that was damaged while it ran, and gives it the files that only its operator has.
    fn attend(&self, world: &World, node: &Node, damaged: Duration) -> Result {
        if !self.stopped.contains(&node.name) {
            sleep_ms(if self.is_slow { RUNS_ON_LONG_MS } else { RUNS_ON_MS });
            aftermath::restart(world, node, damaged)?;
        }
        aftermath::correct_files(world, node)
    }
}

/// Lets the operator of a single validator export its blocks, and returns the copies in that archive.
fn export(node: &Node) -> Result<Copies> {
    let was_running = node.is_in_service();
    node.stop();
    let copies =
        if damaged_node::export(node) { Copies::find(&[node])?.exported() } else { Copies::default() };
    if was_running {
        node.start();
        wait_until(WAIT_LIMIT, || node.client.live().is_ok());
    }
    Ok(copies)
}

/// Removes everything that could destroy the last copy of a block, because any node may have it.
fn protect_last_copies(plan: &mut Plan) {
    let is_operator = |name: &str| operators::KINDS.iter().any(|kind| kind.name == name);
    plan.steps.retain(|step| step.run != BadWrites::NAME && !is_operator(&step.run));
    for node in &mut plan.nodes {
        node.keep_all_blocks();
        node.settings.insert("compact_journal".to_owned(), false.into());
    }
}
