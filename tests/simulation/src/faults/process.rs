//! Kills, power losses and freezes.

use super::{any_crash, durations};
use crate::Result;
use crate::activity::Activity;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, sleep_ms};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Request};
use serde::{Deserialize, Serialize};

/// Crashes some hosts together, and starts their nodes again later.
#[derive(Serialize, Deserialize)]
pub(crate) struct Outage {
    nodes: Vec<String>,
    crash: Crash,
    /// The disk operation at which the first host crashes, or 0 for at once. The others follow it.
    at_operation: u32,
    for_ms: u64,
}

impl Activity for Outage {
    const NAME: &str = "outage";
    const SHARE: f64 = 0.5;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        if plan.has_one_validator() && random.chance(0.7) {
            return Self::generate_series(random, plan);
        }
        for mut for_ms in durations(random, 3) {
            let mut nodes = random.shuffled(plan.names());
            nodes.truncate(random.pick(&[1, 1, 1, 1, 2, usize::MAX]));
            // A long outage leaves the nodes far behind, and the others must report them.
            if nodes.len() <= 2 && random.chance(0.15) && !plan.has_one_validator() {
                for_ms = 12_000;
            }
            let step = Self::choose(random, nodes, for_ms);
            plan.add_sometime(random, for_ms.min(9_000), step);
        }
    }

    fn run(&self, world: &World) -> Result {
        self.strike(&world.nodes())
    }
}

impl Outage {
    /// Carries the outage out in the network of these nodes.
    pub(crate) fn strike(&self, network: &[&Node]) -> Result {
        let mut crashed = Vec::new();
        for name in &self.nodes {
            let node =
                network.iter().find(|node| node.name == *name).ok_or(format!("there is no node {name}"))?;
            let Some(reservation) = node.reserve() else { continue };
            node.crash(self.crash, if crashed.is_empty() { self.at_operation } else { 0 })?;
            count(format_args!("outage: {:?}", self.crash));
            crashed.push((node, reservation));
        }
        if !network.iter().any(|node| node.is_in_service()) {
            count("outage: all nodes");
        }
        sleep_ms(self.for_ms);
        crashed.iter().for_each(|(node, _)| node.start());
        Ok(())
    }

    pub(crate) fn choose(random: &mut Random, nodes: Vec<String>, for_ms: u64) -> Self {
        let crash = any_crash(random);
        let at_operation = if random.chance(0.6) { 1 + random.below(40) as u32 } else { 0 };
        Self { nodes, crash, at_operation, for_ms }
    }

    /// Crashes the archive node about ten times, so that each start finds what several crashes have left on its disk.
    fn generate_series(random: &mut Random, plan: &mut Plan) {
        for _ in 0..random.between(8, 16) {
            let step = Self::choose(random, vec![ARCHIVE.to_owned()], 0);
            plan.add_sometime(random, 0, step);
        }
    }
}

/// Suspends a host's processes, as when a virtual machine is migrated.
#[derive(Serialize, Deserialize)]
pub(super) struct Freeze {
    node: String,
    for_ms: u64,
}

impl Activity for Freeze {
    const NAME: &str = "freeze";
    const SHARE: f64 = 0.25;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        for for_ms in durations(random, 3) {
            let node = random.pick(&plan.names());
            plan.add_sometime(random, for_ms, Self { node, for_ms });
        }
    }

    fn run(&self, world: &World) -> Result {
        count("host: Freeze");
        world.node(&self.node)?.endure(Fault::Freeze, Request::Freeze(true), self.for_ms)
    }
}
