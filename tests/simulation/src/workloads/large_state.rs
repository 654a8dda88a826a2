//! A client that writes so many data entries that a node with a small cache evicts leaves and splits pages (R73).

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::observations::saw_commit;
use crate::plan::{Choose, Plan};
use crate::world::genesis::{Genesis, address, key};
use crate::world::timeline::{count, fail};
use crate::world::{World, block_on};
use quorate_kernel::Random;
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::state::{DATA_KEYS_MAX, DataMany};
use quorate_sdk::{SendOptions, steps};
use quorate_types::codec::{Bytes, List};
use quorate_types::{Instruction, Step};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

const ACCOUNT: &str = "large-state";
/// The number of different keys, which fill many leaves and pages.
const KEYS: u16 = 1_024;
const WRITES_PER_TRANSACTION: usize = 48;

/// Writes, overwrites and deletes entries, and in the end compares every node's entries with the chain's transactions.
#[derive(Serialize, Deserialize)]
pub(super) struct LargeState {
    pause_ms: u64,
}

impl Activity for LargeState {
    const NAME: &str = "large_state";
    const SHARE: f64 = 0.05;
    const LONE_SHARE: f64 = 0.3;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(100, 200) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        genesis.add_account(ACCOUNT, "member");
        Ok(())
    }

    fn run(&self, world: &World) -> Result {
        let random = &mut world.random(Self::NAME);
        let client = world.sdk(random);
        block_on(async {
            let account = client.build()?.account(Arc::new(key(ACCOUNT)));
            while world.pause(self.pause_ms) {
                if let Ok(receipt) = account.send(writes(random)?, SendOptions::default()).await {
                    saw_commit(ACCOUNT, &receipt.committed);
                }
            }
            Ok(())
        })
    }

    fn check(&self, (): (), world: &World, chain: &Chain) -> Result {
        let expected = entries_after(chain);
        let all = Vec::from_iter((0..KEYS).map(u16::to_be_bytes));
        for node in world.nodes_in_service() {
            for keys in all.chunks(DATA_KEYS_MAX) {
                let list =
                    keys.iter().map(|key| Bytes::new(key.to_vec())).collect::<std::result::Result<_, _>>()?;
                let answer = node.client.ask(&DataMany::new(address(ACCOUNT), List::new(list)?))?;
                let found =
                    answer.value.entries.iter().map(|entry| entry.as_ref().map(|entry| &entry.value[..]));
                if answer.height <= chain.height()
                    && !found.eq(keys.iter().map(|key| expected.get(&key[..]).copied()))
                {
                    fail("wrong-answer", format_args!("{} has a wrong entry among {keys:?}", node.name));
                }
            }
            if !expected.is_empty() {
                count("large state: entries compared");
            }
        }
        Ok(())
    }
}

/// Draws the steps of a transaction. A few values are large enough for a page of their own, and a few are deleted again.
fn writes(random: &mut Random) -> Result<Vec<Step>> {
    let mut writes = Vec::new();
    for _ in 0..WRITES_PER_TRANSACTION {
        let key = u16::try_from(random.below(KEYS.into()))?.to_be_bytes();
        let words = if random.chance(0.03) { 200 } else { random.between(1, 60) };
        writes.push(steps::put_data(
            address(ACCOUNT),
            key,
            random.bits().to_le_bytes().repeat(words.try_into()?),
        )?);
        if random.chance(0.1) {
            writes.push(steps::delete_data(address(ACCOUNT), key)?);
        }
    }
    Ok(writes)
}

/// Returns the entries that the account's successful transactions have left.
fn entries_after(chain: &Chain) -> BTreeMap<&[u8], &[u8]> {
    let mut entries = BTreeMap::new();
    let own = chain.transactions().filter(|(transaction, committed)| {
        transaction.account == address(ACCOUNT) && committed.receipt.status == Outcome::Success
    });
    for step in own.flat_map(|(transaction, _)| &transaction.instructions) {
        match &step.instruction {
            Instruction::PutData { key, value, .. } => entries.insert(&key[..], &value[..]),
            Instruction::DeleteData { key, .. } => entries.remove(&key[..]),
            _ => None,
        };
    }
    entries
}
