//! A rolling upgrade from the previous release, as in `docs/operating/upgrades.md`.

use crate::Result;
use crate::activity::Activity;
use crate::plan::{Choose, Plan};
use crate::world::genesis::Genesis;
use crate::world::timeline::{count, sleep_ms, wait_until};
use crate::world::{World, programs};
use quorate_kernel::Random;
use quorate_rpc_types::node::HealthStatus;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The time for which the operator waits for another step to release a node.
const RESERVE_LIMIT: Duration = Duration::from_secs(60);
/// The time for which a member waits until no validator is missing. Other faults may prevent that for long.
const HEALTH_LIMIT: Duration = Duration::from_secs(1);

/// Starts some nodes with the previous release, and replaces their programs in this order.
#[derive(Serialize, Deserialize)]
pub(super) struct Upgrade {
    nodes: Vec<String>,
    /// The pause before each node's upgrade.
    pause_ms: u64,
}

impl Activity for Upgrade {
    const NAME: &str = "upgrade";
    const SHARE: f64 = 0.2;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        if plan.has_previous {
            let mut nodes = random.shuffled(plan.names());
            nodes.truncate(random.pick(&[1, 2, usize::MAX, usize::MAX]));
            let pause_ms = random.between(3_000, 8_000) / nodes.len() as u64;
            plan.add(0, Self { nodes, pause_ms });
        }
    }

    fn prepare(&self, world: &World, genesis: &mut Genesis) -> Result {
        // The previous release cannot read a genesis document of a later version.
        genesis.options.insert("--protocol-version", "3".to_owned());
        for name in &self.nodes {
            world.node(name)?.set_program(programs::PREVIOUS);
        }
        Ok(())
    }

    fn run(&self, world: &World) -> Result {
        for name in &self.nodes {
            let node = world.node(name)?;
            sleep_ms(self.pause_ms);
            let Some(_reservation) = node.reserve_within(RESERVE_LIMIT) else {
                node.set_program(programs::CURRENT);
                continue;
            };
            node.stop();
            node.set_program(programs::CURRENT);
            node.start();
            count("operator: upgrade");
            wait_until(HEALTH_LIMIT, || {
                node.client.health().is_ok_and(|health| health.status == HealthStatus::Ok)
            });
        }
        Ok(())
    }
}
