//! A client that asks single nodes for their status, for accounts and for blocks.

use super::payments::PAYERS;
use crate::Result;
use crate::activity::Activity;
use crate::checks::history::{Needs, check_refusal};
use crate::checks::observations::{saw_account, saw_block, saw_hashes};
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::address;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now};
use quorate_kernel::Random;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::{At, state};
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::time::Duration;

/// The faults that cannot make a node return to an earlier block.
const HARMLESS: [Fault; 7] = [
    Fault::Network,
    Fault::Stop,
    Fault::Freeze,
    Fault::Stall,
    Fault::Clock,
    Fault::MemoryPressure,
    Fault::Reindexed,
];

/// The number of fetched blocks that may share a sync of the journal.
const FETCHED_UNSYNCED: u64 = 32;

/// Asks a random node after each pause.
#[derive(Serialize, Deserialize)]
pub(super) struct Reader {
    pause_ms: u64,
}

#[derive(Clone, Copy, Debug)]
enum Wanted {
    Block(Height),
    PastAccount(Height),
    /// An account at this height or a later one.
    LatestAccount(Height),
}

impl Wanted {
    fn needs(self) -> Needs {
        match self {
            Self::Block(height) | Self::LatestAccount(height) => Needs::Blocks(height),
            Self::PastAccount(height) => Needs::States(height),
        }
    }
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
        while world.pause(self.pause_ms) {
            let node = random.pick(&world.nodes());
            let asked = now();
            let Ok(status) = node.client.status() else { continue };
            saw_hashes(&node.name, status.height, status.block_hash, status.state_root);
            if let Some((height, since)) = latest.insert(&node.name, (status.height, asked)) {
                check_not_back(world, node, status.height, height, since);
            }
            let highest = latest.values().map(|(height, _)| *height).max().unwrap_or_default();
            let past = Height(status.height.0 - random.below(status.height.0.min(40)));
            let wanted = match random.below(3) {
                0 if past > Height::ZERO => Wanted::Block(past),
                1 => Wanted::PastAccount(past),
                _ => Wanted::LatestAccount(highest),
            };
            match read(random, node, wanted) {
                Ok(what) => count(format_args!("read: {what}")),
                Err(ClientError::Rpc(error)) if error.reason() == "not_found" => {
                    check_not_back(world, node, past.previous(), status.height, asked);
                }
                Err(ClientError::Rpc(error)) => {
                    check_refusal(node, format_args!("{wanted:?}"), wanted.needs(), &error, asked)
                }
                Err(error @ ClientError::NotANode { status: 200, .. }) => fail("wrong-answer", error),
                Err(_) => {}
            }
        }
        Ok(())
    }
}

fn check_not_back(world: &World, node: &Node, height: Height, before: Height, since: Duration) {
    if height >= before
        || node.has_ever_suffered(Fault::DAMAGE)
        || node.has_suffered(&[Fault::Cloned, Fault::LedgerReplaced], since)
    {
        return;
    }
    // The last block is visible before it is durable, and so are more if they were fetched from a peer.
    let unsynced = if world.nodes().len() > 1 { FETCHED_UNSYNCED } else { 1 };
    if height.0 + unsynced < before.0 || node.has_suffered_only(&HARMLESS, since) {
        fail(
            "read-went-back",
            format_args!("{} no longer has height {before}, which it has reported", node.name),
        );
    }
}

/// Makes one request, and returns what it has read.
fn read(random: &mut Random, node: &Node, wanted: Wanted) -> std::result::Result<&'static str, ClientError> {
    let mut call = state::Account::new(address(random.pick(&PAYERS)));
    let (what, allowed) = match wanted {
        Wanted::Block(past) => {
            let view = node.client.block(Some(past))?;
            if view.block.header.height != past {
                fail("wrong-answer", format_args!("{} returned another block for height {past}", node.name));
            }
            saw_block(&node.name, &view);
            return Ok("block");
        }
        Wanted::PastAccount(past) => {
            call.height = At::Height(past);
            ("past account", past..=past)
        }
        Wanted::LatestAccount(highest) => {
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
