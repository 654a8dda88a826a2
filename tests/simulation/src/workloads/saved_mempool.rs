//! A transaction that waits in a node's mempool across a clean restart.

use crate::Result;
use crate::activity::Activity;
use crate::checks::observations::saw_commit;
use crate::plan::{Choose, Plan};
use crate::world::genesis::{Genesis, address, key};
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, retry, sleep_ms};
use crate::world::{World, block_on};
use quorate_kernel::Random;
use quorate_rpc_types::idempotency::unique_marker;
use quorate_rpc_types::status::{TxState, TxStatus};
use quorate_sdk::{Sending, Sent};
use quorate_types::{ChainId, Nonce, Transaction, TransactionBody};
use serde::{Deserialize, Serialize};
use std::time::Duration;

const ACCOUNT: &str = "saved-mempool";
/// The time in which a node that responds must have restored its mempool.
const RESTORE_LIMIT: Duration = Duration::from_secs(3);
/// The faults that cannot excuse the loss of the mempool.
const HARMLESS: [Fault; 6] =
    [Fault::Freeze, Fault::Reindexed, Fault::Network, Fault::Stop, Fault::Stall, Fault::Clock];

/// Submits an account's second transaction, restarts the node, and then submits the first one.
#[derive(Serialize, Deserialize)]
pub(super) struct SavedMempool {
    node: String,
    wait_ms: u64,
    down_ms: u64,
}

impl Activity for SavedMempool {
    const NAME: &str = "saved_mempool";
    const SHARE: f64 = 0.25;
    const LONE_SHARE: f64 = 0.7;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let step = Self {
            node: random.pick(&plan.names()),
            wait_ms: random.below(500),
            down_ms: random.below(1_000),
        };
        plan.add_sometime(random, 3_000, step);
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        genesis.add_modelled_account(ACCOUNT);
        Ok(())
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let Some(reservation) = node.reserve() else { return Ok(()) };
        let submitted = now();
        let Ok(status) = node.client.status() else { return Ok(()) };
        let waiting = sign(status.chain_id, Nonce(1))?;
        if node.client.broadcast_tx_sync(&waiting).is_err() {
            return Ok(());
        }
        sleep_ms(self.wait_ms);
        node.stop();
        sleep_ms(self.down_ms);
        node.start();
        check_restored(node, &waiting, submitted);
        drop(reservation);
        block_on(async {
            let client = world.sdk(&mut world.random(Self::NAME)).build()?;
            for transaction in [sign(status.chain_id, Nonce(0))?, waiting] {
                let sent = client.send_signed(&transaction, Sending::default()).await;
                let Ok(Sent::Committed(receipt)) = sent else { break };
                saw_commit(ACCOUNT, &receipt.committed);
            }
            Ok(())
        })
    }
}

fn sign(chain: ChainId, nonce: Nonce) -> Result<Transaction> {
    let body = TransactionBody::new(chain, address(ACCOUNT), nonce, vec![unique_marker(0).instruction])?;
    Ok(Transaction::sign(body, chain, &[&key(ACCOUNT)])?)
}

fn check_restored(node: &Node, waiting: &Transaction, submitted: Duration) {
    let state = || node.client.ask(&TxStatus { id: waiting.id(), prove: false }).map(|view| view.status);
    if retry(Duration::from_secs(8), state).is_err() {
        return;
    }
    let restored = retry(RESTORE_LIMIT, || match state() {
        Ok(TxState::Pending) => Ok(()),
        other => Err(other),
    });
    let is_excused = !node.has_suffered_only(&HARMLESS, submitted) || node.has_ever_suffered(Fault::DAMAGE);
    match restored {
        Ok(()) => count("mempool: restored"),
        Err(Ok(state)) if !is_excused => fail(
            "lost-mempool",
            format_args!("{} is {state:?} on {} after a clean restart", waiting.id(), node.name),
        ),
        Err(_) => {}
    }
}
