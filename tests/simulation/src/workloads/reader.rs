//! A client that asks single nodes for their status, for accounts and for blocks.

use super::payments::PAYERS;
use crate::Result;
use crate::activity::Activity;
use crate::checks::observations::{saw_account, saw_block, saw_hashes};
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::address;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, sleep_ms};
use quorate_kernel::Random;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::{At, state};
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// The faults that cannot make a node return to an earlier block.
const HARMLESS: [Fault; 8] = [
    Fault::Network,
    Fault::Stop,
    Fault::Freeze,
    Fault::Stall,
    Fault::Clock,
    Fault::MemoryPressure,
    Fault::Reindexed,
    Fault::Previous,
];

/// Asks a random node after each pause.
#[derive(Serialize, Deserialize)]
pub(super) struct Reader {
    pause_ms: u64,
}

impl Activity for Reader {
    const NAME: &str = "reader";
    const SHARE: f64 = 0.9;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(100, 300) });
    }

    fn run(&self, world: &World) -> Result {
        let random = &mut world.random(Self::NAME);
        let mut latest = BTreeMap::new();
        while !world.is_over() {
            sleep_ms(self.pause_ms);
            let node = random.pick(&world.nodes());
            let asked = now();
            let Ok(status) = node.client.status() else { continue };
            saw_hashes(&node.name, status.height, status.block_hash, status.state_root);
            if let Some((height, since)) = latest.insert(&node.name, (status.height, asked)) {
                check_not_back(node, status.height, height, since);
            }
            let highest = latest.values().map(|(height, _)| *height).max().unwrap_or_default();
            match read(random, node, status.height, highest) {
                Ok(what) => count(format_args!("read: {what}")),
                Err(ClientError::Rpc(error)) if error.reason() == "not_found" => {
                    check_not_back(node, Height::ZERO, status.height, asked);
                }
                Err(ClientError::Rpc(error)) => count(format_args!("read: {}", error.reason())),
                Err(error @ ClientError::NotANode { status: 200, .. }) => fail("wrong-answer", error),
                Err(_) => {}
            }
        }
        Ok(())
    }
}

fn check_not_back(node: &Node, height: Height, before: Height, since: Duration) {
    let is_intact = || {
        node.faults_since(since).iter().all(|fault| HARMLESS.contains(fault))
            && !node.has_suffered(Fault::DAMAGE, Duration::ZERO)
            && !node.has_suffered(&[Fault::Cloned, Fault::LedgerReplaced], Duration::ZERO)
    };
    if height < before && is_intact() {
        fail(
            "read-went-back",
            format_args!("{} no longer has height {before}, which it has reported", node.name),
        );
    }
}

/// Makes one request to a node that has reported the height `own`, and returns what it has read.
fn read(
    random: &mut Random,
    node: &Node,
    own: Height,
    highest: Height,
) -> std::result::Result<&'static str, ClientError> {
    let past = Height(own.0 - random.below(own.0.min(40)));
    let mut call = state::Account::new(address(random.pick(&PAYERS)));
    let (what, allowed) = match random.below(3) {
        0 if own > Height::ZERO => {
            let view = node.client.block(Some(past))?;
            if view.block.header.height != past {
                fail("wrong-answer", format_args!("{} returned another block for height {past}", node.name));
            }
            saw_block(&node.name, &view);
            return Ok("block");
        }
        1 => {
            call.height = At::Height(past);
            ("past account", past..=past)
        }
        _ => {
            call.min_height = Some(highest);
            ("latest account", highest..=Height(u64::MAX))
        }
    };
    let answer = node.client.ask(&call)?;
    if !allowed.contains(&answer.height) || answer.value.address != call.address {
        fail("wrong-answer", format_args!("{} answered {call:?} with {answer:?}", node.name));
    }
    saw_account(&node.name, answer.height, &answer.value);
    Ok(what)
}
