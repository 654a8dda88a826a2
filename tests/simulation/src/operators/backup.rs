//! Backups of a running node, as in `docs/operating/backup.md`.

use super::procedure::{height_in, run_tool};
use crate::Result;
use crate::activity::Activity;
use crate::plan::{Choose, Plan};
use crate::world::genesis::GENESIS;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now};
use crate::world::{World, programs};
use quorate_kernel::Random;
use quorate_types::Height;
use serde::{Deserialize, Serialize};

/// Creates a backup, and verifies it on another machine.
#[derive(Serialize, Deserialize)]
pub(super) struct Backup {
    node: String,
}

impl Activity for Backup {
    const NAME: &str = "backup";
    const SHARE: f64 = 0.3;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut names = plan.names();
        names.extend(plan.nodes.iter().filter(|node| node.prunes()).map(|node| node.name.clone()));
        for _ in 0..random.between(1, 3) {
            let node = random.pick(&names);
            plan.add_sometime(random, 500, Self { node });
        }
    }

    fn run(&self, world: &World) -> Result {
        let path = format!("/tmp/{}-{}.backup", self.node, now().as_nanos());
        let Some(height) = create(world.node(&self.node)?, &path)? else { return Ok(()) };
        let arguments = format!("backup verify --from {path} --genesis {GENESIS}");
        match programs::run_as_client(&arguments) {
            Ok(result) if height_in(&result, "height")? == height => count("backup: verified"),
            result => fail("backup", format_args!("verifying a backup of height {height} gives {result:?}")),
        }
        Ok(())
    }
}

/// Creates a backup of a running node, and returns its height. Returns `None` if a fault has prevented that.
pub(super) fn create(node: &Node, path: &str) -> Result<Option<Height>> {
    let asked = now();
    let Ok(status) = node.client.status() else { return Ok(None) };
    let is_replaced =
        || node.has_suffered(&[Fault::LedgerReplaced, Fault::Cloned], asked) || node.has_synced_state(asked);
    let arguments = format!("backup create --home . --to {path}");
    let Some(result) = run_tool(node, &arguments, is_replaced) else { return Ok(None) };
    let height = height_in(&result, "height")?;
    if height < status.height && node.has_sound_host(asked) && !is_replaced() {
        fail(
            "backup",
            format_args!("{} had height {}, but its backup is {result}", node.name, status.height),
        );
    }
    count("backup: created");
    Ok(Some(height))
}
