//! A client that requires the chain to commit during the faults, as long as they have spared a quorum.

use crate::Result;
use crate::activity::Activity;
use crate::checks::{observations, recovery};
use crate::plan::Plan;
use crate::world::World;
use crate::world::node::{Node, REQUEST_TIMEOUT};
use crate::world::timeline::{count, fail};
use crate::world::tokens;
use quorate_kernel::Random;
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The time without a new block in the other clients' answers after which this client sends a transaction.
const SILENCE_MS: u64 = 1_000;

/// Stays idle while the other clients see new blocks. Their silence alone proves nothing, because they may all be
/// waiting for a faulty node. So it then sends a transaction of its own to the unharmed validators.
#[derive(Serialize, Deserialize)]
pub(super) struct Progress {
    /// The time in which the next block must be committed.
    limit_ms: u64,
}

impl Activity for Progress {
    const NAME: &str = "progress";
    const SHARE: f64 = 1.0;
    type Record = ();

    fn generate(_: &mut Random, plan: &mut Plan) {
        // This is twice `timeout_max_ms`, and a second for the messages. One faulty primary costs only one timeout.
        plan.add(0, Self { limit_ms: 5_000 });
    }

    fn run(&self, world: &World) -> Result {
        let mut seen = Height::ZERO;
        while world.pause(SILENCE_MS) {
            if observations::highest() == seen
                && let Some(quorum) = unharmed_quorum(world)
            {
                self.require_commit(world, &quorum);
            }
            seen = observations::highest();
        }
        Ok(())
    }
}

impl Progress {
    fn require_commit(&self, world: &World, quorum: &[&Node]) {
        let height = || quorum[0].client.status().map(|status| status.height).ok();
        let before = height();
        let limit = Duration::from_millis(self.limit_ms);
        let client = tokens::sdk(quorum.iter().map(|node| node.url()));
        let Err(error) = recovery::commit_through(client.timeout(limit).request_timeout(REQUEST_TIMEOUT))
        else {
            return count("progress: a quorum ended a pause");
        };
        // A faulty primary may leave a transaction out of its blocks for longer than that.
        if height() <= before && unharmed_quorum(world).is_some_and(|still| still.len() == quorum.len()) {
            let names: Vec<_> = quorum.iter().map(|node| &node.name).collect();
            fail(
                "no-progress",
                format_args!("{names:?} are unharmed, but commit nothing in {limit:?}: {error}"),
            );
        }
    }
}

/// Returns the validators that have never suffered a fault, if they are a quorum. The others may take longer to
/// reconnect than the workloads last.
fn unharmed_quorum(world: &World) -> Option<Vec<&'static Node>> {
    let mut validators = world.nodes();
    validators.retain(|node| !world.plan.observers().contains(&node.name));
    let needed = validators.len() - (validators.len() - 1) / 3;
    validators.retain(|node| node.faults_since(Duration::ZERO).is_empty());
    (validators.len() >= needed).then_some(validators)
}
