//! State sync of an empty or outdated ledger, as in `docs/operating/state-sync.md`.

use super::procedure::{Interruption, move_ledger_aside, pick_replaceable, reserve_ledger, trust_archive};
use crate::Result;
use crate::activity::Activity;
use crate::checks::recovery;
use crate::plan::{ARCHIVE, Choose, Plan};
use crate::world::World;
use crate::world::conditions::impose;
use crate::world::node::Node;
use crate::world::service::Launch;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, now, sleep_ms, wait_until};
use quorate_kernel::Random;
use quorate_kernel::control::{Link, Request};
use quorate_rpc_types::sync::SyncOf;
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// The distance from a snapshot at which a node prefers it to blocks that its peers still have.
const FAR_BLOCKS: u64 = 64;
/// The time for which the step waits for the peers, for the download, and for the node's restart.
const LIMIT: Duration = Duration::from_secs(5);
/// The time in which a node concludes that it cannot get its next block.
const STUCK_LIMIT: Duration = Duration::from_secs(15);

/// Starts a node once with `--state-transfer`, or in a situation in which it needs that option.
#[derive(Serialize, Deserialize)]
pub(super) struct StateSync {
    node: String,
    situation: Situation,
    /// A crash after the download has begun.
    interruption: Option<Interruption>,
}

#[derive(Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Situation {
    /// The ledger is empty, the snapshots are far ahead, and the links are too narrow to fetch the blocks first.
    Far,
    /// The ledger is empty, and the node reaches only peers that have pruned the first block.
    Empty,
    /// The node's blocks have expired, and it reaches only peers that have pruned its next one.
    Outdated,
    /// The node reaches only peers that have pruned its next block, but has no consent to delete its own blocks.
    Stranded,
}

impl Activity for StateSync {
    const NAME: &str = "state_sync";
    const SHARE: f64 = 0.25;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let node = pick_replaceable(random, plan);
        let situation = random.pick(&[
            Situation::Far,
            Situation::Empty,
            Situation::Outdated,
            Situation::Outdated,
            Situation::Stranded,
        ]);
        if situation != Situation::Far {
            plan.settings.insert("base_distance_bytes".to_owned(), 8_192.into());
            for planned in plan.nodes.iter_mut().filter(|planned| planned.name != ARCHIVE) {
                planned.keep_all_blocks();
                if planned.name != node {
                    planned.settings.insert("retain_blocks".to_owned(), random.pick(&[1, 10]).into());
                }
            }
        }
        let at_ms = match situation {
            Situation::Far => random.between(6_000, 9_000),
            Situation::Empty => random.between(3_000, 8_000),
            Situation::Outdated | Situation::Stranded => random.between(500, 4_000),
        };
        plan.add(at_ms, Self { node, situation, interruption: Interruption::sometimes(random) });
    }

    fn run(&self, world: &World) -> Result {
        if self.situation == Situation::Far {
            lengthen_chain(world)?;
        }
        let node = world.node(&self.node)?;
        let Some(_reservation) = reserve_ledger(world, node) else {
            return Ok(());
        };
        let mut height = node.client.status().map_or(Height::ZERO, |status| status.height);
        if self.situation == Situation::Stranded {
            node.stop();
            // The check `pruned-too-much` fails if the node gives its blocks up.
            return self.sync(world, node, height);
        }
        let _replaced = node.suffer(Fault::LedgerReplaced);
        node.stop();
        trust_archive(world, node);
        let usual = node.launch();
        let mut arguments = format!("{} --state-transfer", usual.arguments);
        if self.situation == Situation::Outdated {
            arguments += " --retain-blocks 1";
            drop(node.suffer(Fault::PrunedOnRequest));
        } else {
            move_ledger_aside(node)?;
            height = Height::ZERO;
        }
        node.set_launch(Launch { arguments, ..usual.clone() });
        self.sync(world, node, height)?;
        node.stop();
        node.set_launch(usual);
        node.start();
        Ok(())
    }
}

impl StateSync {
    /// Starts a node that has blocks up to `height`, and waits until it has loaded or refused a snapshot.
    fn sync(&self, world: &World, node: &Node, height: Height) -> Result {
        let mut peers = world.nodes();
        peers.retain(|peer| peer.name != node.name);
        // The node may have committed some more blocks before it stopped.
        let beyond = Height(height.0 + 4);
        let has_pruned =
            |peer: &Node| peer.client.ask(&SyncOf {}).is_ok_and(|sync| sync.first_block > beyond);
        if self.situation != Situation::Far {
            wait_until(LIMIT, || peers.iter().filter(|peer| peer.prunes()).all(|peer| has_pruned(peer)));
        }
        let _slowed = node.suffer(Fault::Network);
        let mut conditions = Vec::new();
        for peer in peers {
            let link = match self.situation {
                Situation::Far => Link { bytes_per_second: Some(20_000), ..Link::default() },
                _ if has_pruned(peer) => Link { delay_ms: 20, ..Link::default() },
                _ => Link { loss: 1.0, ..Link::default() },
            };
            conditions.push((
                peer.suffer(Fault::Network),
                impose(&peer.name, Request::Link(node.name.clone(), link))?,
            ));
        }
        // The node would otherwise reach the other peers through those that have pruned.
        node.set("relaying", false.into())?;
        let started = now();
        node.start();
        if self.situation == Situation::Stranded {
            let reason = || node.client.ask(&SyncOf {}).ok()?.waits;
            if wait_until(STUCK_LIMIT, || reason().is_some_and(|reason| reason.contains("--state-transfer")))
            {
                count("state sync: refused");
            }
            return Ok(());
        }
        if let Some(Interruption { crash, at_operation }) = self.interruption {
            if !node.await_log("fetching a state snapshot", started, LIMIT) {
                return Ok(());
            }
            node.crash(crash, at_operation)?;
            count("state sync: interrupted");
            node.start();
        }
        let is_loaded = || node.client.ask(&SyncOf {}).is_ok_and(|sync| sync.height >= beyond);
        if wait_until(LIMIT, || node.has_synced_state(started) && is_loaded()) {
            count(format_args!("state sync: {}", serde_json::json!(self.situation)));
        }
        Ok(())
    }
}

/// Commits blocks until the archive node has a snapshot that is far from genesis, unless the chain is stuck.
fn lengthen_chain(world: &World) -> Result {
    let archive = world.node(ARCHIVE)?;
    let deadline = now() + LIMIT;
    while now() < deadline {
        let Ok(sync) = archive.client.ask(&SyncOf {}) else { break };
        if sync.bases.last().is_some_and(|base| base.height.0 >= FAR_BLOCKS)
            || recovery::commit(world).is_err()
        {
            break;
        }
        sleep_ms(30);
    }
    Ok(())
}
