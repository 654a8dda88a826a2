//! Damage to files at rest, on several nodes at once. Every block keeps one good copy.

mod copies;
mod harm;
mod inspection;

use super::disk::BadWrites;
use crate::activity::Activity;
use crate::checks::audit::Audit;
use crate::checks::chain::Chain;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::{count, sleep_ms};
use crate::{Result, operators};
use copies::Copies;
pub(crate) use harm::{Harm, SNAPSHOTS, corrupt_value};
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};

/// The number of times that each damaged node is queried, and the pause before each time.
const AUDITS: usize = 6;
const AUDIT_PAUSE_MS: u64 = 300;

/// Damages some files, and then queries the damaged nodes.
#[derive(Serialize, Deserialize)]
pub(super) struct Damage {
    /// The nodes that are stopped meanwhile. The archive node can be damaged only if all validators are among them.
    stopped: Vec<String>,
    harms: Vec<Harm>,
    /// Whether an operator uses the ledger tools on the first damaged node that is stopped.
    #[serde(default)]
    inspects: bool,
}

impl Activity for Damage {
    const NAME: &str = "damage";
    const SHARE: f64 = 0.3;
    const LONE_SHARE: f64 = 0.2;
    type Record = Audit;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut victims = random.shuffled(plan.names());
        let mut stopped = victims.clone();
        if random.chance(0.25) || plan.has_one_validator() {
            protect_last_copies(plan);
        } else {
            victims.retain(|name| name != ARCHIVE);
            victims.truncate(random.pick(&[1, 2]));
            stopped.retain(|name| victims.contains(name) && random.chance(0.5));
        }
        let mut harms = Vec::new();
        for node in plan.nodes.iter_mut().filter(|node| victims.contains(&node.name)) {
            if !stopped.contains(&node.name) && random.chance(0.8) {
                node.settings.insert("scrub_interval_s".to_owned(), 2.into());
            }
            let is_stopped = stopped.contains(&node.name);
            let mut own: Vec<_> =
                (0..random.between(1, 3)).map(|_| Harm::generate(random, &node.name, is_stopped)).collect();
            if is_stopped && random.chance(0.3) {
                own.extend(Harm::to_store_and_sources(random, &node.name));
            }
            for harm in own {
                // Without its snapshots, a node that is pruned by then may need its operator's consent to recover.
                if harm.is_to_snapshots() {
                    node.settings.insert("state_transfer".to_owned(), true.into());
                }
                harms.push(harm);
            }
        }
        plan.add(random.between(2_000, 8_000), Self { stopped, harms, inspects: random.chance(0.5) });
    }

    fn run(&self, world: &World) -> Result<Audit> {
        let random = &mut world.random(Self::NAME);
        let mut audit = Audit::default();
        if self.inflict(world, random)? {
            for _ in 0..AUDITS {
                sleep_ms(AUDIT_PAUSE_MS);
                self.victims(world).for_each(|node| audit.try_node(node, random));
            }
        }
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

    /// Returns whether all nodes were available.
    fn inflict(&self, world: &World, random: &mut Random) -> Result<bool> {
        let stopped = self.stopped.iter().map(|name| world.node(name)).collect::<Result<Vec<_>>>()?;
        let running = self.victims(world).filter(|node| !self.stopped.contains(&node.name));
        let nodes = running.chain(stopped.iter().copied());
        let reservations: Option<Vec<_>> = nodes.map(|node| node.reserve()).collect();
        let is_everywhere = self.stopped.iter().any(|name| name == ARCHIVE);
        if reservations.is_none() || !(is_everywhere || world.is_archive_complete()) {
            return Ok(false);
        }
        stopped.iter().for_each(|node| node.stop());
        let mut copies = Copies::default();
        if is_everywhere {
            count("damage: all nodes");
            copies = Copies::find(&stopped)?;
        }
        for harm in &self.harms {
            harm.inflict(world.node(&harm.node)?, &mut copies, random);
        }
        let inspected = self.victims(world).find(|node| self.inspects && self.stopped.contains(&node.name));
        inspected.into_iter().for_each(inspection::inspect);
        stopped.iter().for_each(|node| node.start());
        Ok(true)
    }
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
