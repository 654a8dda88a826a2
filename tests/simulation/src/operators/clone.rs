//! A validator whose virtual machine was cloned, and the remedy in `docs/operating/troubleshooting.md`.

use super::new_keys;
use crate::Result;
use crate::activity::Activity;
use crate::plan::{ARCHIVE, Choose, NodePlan, Plan};
use crate::world::conditions::{Imposed, impose};
use crate::world::genesis::GENESIS;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, sleep_ms, wait_until};
use crate::world::{World, files};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Link, Request, request};
use serde::{Deserialize, Serialize};
use std::fs;
use std::time::Duration;

const TWIN: &str = "twin";
/// The time for which the original stays suspended while its twin starts. The twin votes only if it has missed no vote.
const HEAD_START: Duration = Duration::from_secs(1);

/// The time between two restarts of a primary.
const TERM_MS: u64 = 500;

/// Runs a copy of the [victim](Plan::victim) on a second host, then stops the copy and gives the validator new keys.
#[derive(Serialize, Deserialize)]
pub(super) struct ClonedValidator {
    has_same_address: bool,
    /// The nodes that reach only the twin, while the others reach only the original. If it is empty, all reach both.
    with_twin: Vec<String>,
    /// Whether primaries are restarted until the cloned validator leads, so that both copies can propose.
    becomes_primary: bool,
    for_ms: u64,
}

impl Activity for ClonedValidator {
    const NAME: &str = "clone";
    const SHARE: f64 = 0.15;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let others = plan.names().into_iter().filter(|name| *name != plan.victim()).collect();
        let mut with_twin = random.shuffled(others);
        with_twin.truncate(random.pick(&[0, 0, 1, 2, 2]));
        let for_ms = random.between(2_000, 4_000);
        let has_same_address = random.chance(0.5);
        let becomes_primary = random.chance(0.7);
        plan.add_sometime(
            random,
            for_ms + 2_000,
            Self { has_same_address, with_twin, becomes_primary, for_ms },
        );
    }

    fn run(&self, world: &World) -> Result {
        let original = world.node(&world.plan.victim())?;
        let Some(_reservation) = original.reserve() else { return Ok(()) };
        let cloned = original.suffer(Fault::Cloned);
        let suspended = (original.suffer(Fault::Freeze), impose(&original.name, Request::Freeze(true))?);
        let twin = self.copy(world, original)?;
        let _cloned = twin.suffer(Fault::Cloned);
        twin.start();
        if self.has_same_address {
            sleep_ms(HEAD_START.as_millis() as u64 / 2);
        } else {
            wait_until(HEAD_START, || twin.client.status().is_ok_and(|status| status.voting));
        }
        let split = self.split(world, original, twin)?;
        drop(suspended);
        count("operator: clone");
        for _ in 0..self.for_ms / TERM_MS {
            if self.becomes_primary {
                // Without an answer from the archive node, the primary stays.
                let _ = restart_primary(world);
            }
            sleep_ms(TERM_MS);
        }
        drop(split);
        twin.crash(Crash::Kill, 0)?;
        drop(cloned);
        new_keys::replace(world, original).map(drop)
    }
}

impl ClonedValidator {
    /// Creates the twin from the original's keys and ledger. It gets no vault and no webhooks.
    fn copy(&self, world: &World, original: &Node) -> Result<&'static Node> {
        let planned = world.plan.nodes.iter().find(|planned| planned.name == original.name);
        let planned =
            NodePlan { name: TWIN.to_owned(), ..planned.ok_or("the victim is not in the plan")?.clone() };
        let twin = world.add_node(&planned, self.has_same_address.then_some(original.address))?;
        twin.set_launch(original.launch());
        fs::copy(GENESIS, twin.home.join("genesis.json"))?;
        for name in ["keys", "data"] {
            files::copy(&original.home.join(name), &twin.home.join(name))?;
        }
        for fault in original.faults_since(Duration::ZERO).into_iter().chain([Fault::Crash]) {
            drop(twin.suffer(fault));
        }
        Ok(twin)
    }

    fn split(&self, world: &World, original: &Node, twin: &Node) -> Result<Vec<Imposed>> {
        let mut cuts = Vec::new();
        let others = world.plan.names().into_iter().filter(|name| *name != original.name);
        for other in others.filter(|_| !self.with_twin.is_empty()) {
            let hidden = if self.with_twin.contains(&other) { &original.name } else { &twin.name };
            for (from, to) in [(&other, hidden), (hidden, &other)] {
                cuts.push(impose(from, Request::Link(to.clone(), Link { loss: 1.0, ..Link::default() }))?);
            }
            // Otherwise the node would keep its dead connection for longer than the twin lives.
            request(&other, &Request::Reset(hidden.clone()))?;
            drop(world.node(&other)?.suffer(Fault::Network));
        }
        Ok(cuts)
    }
}

/// Restarts the primary, which gives up its view, unless it is reserved as the cloned validator is.
fn restart_primary(world: &World) -> Result {
    let index = world.node(ARCHIVE)?.client.status()?.primary;
    let primary = *world.validators()?.get(usize::from(index.0)).ok_or("the validator set has changed")?;
    if let Some(_reservation) = primary.reserve() {
        primary.stop();
        primary.start();
    }
    Ok(())
}
