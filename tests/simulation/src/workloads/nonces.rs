//! A client that chooses its own nonces carelessly, and asks what has become of its transactions.

use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::checks::observations::saw_commit;
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::genesis::{BALANCE, Genesis, address, key};
use crate::world::node::Node;
use crate::world::timeline::{count, fail};
use quorate_kernel::Random;
use quorate_rpc_client::ClientError;
use quorate_rpc_types::block::Outcome;
use quorate_rpc_types::status::{PendingNonce, SignedTxStatus, StatusReason, TxState, TxStatusView};
use quorate_rpc_types::submit::{CheckTx, SimulateTx};
use quorate_types::codec::{Bytes, encode};
use quorate_types::{Amount, AssetId, Height, Instruction, Nonce, Transaction, TransactionBody};
use serde::{Deserialize, Serialize};

const ACCOUNT: &str = "careless";
const PAYEE: &str = "careless-payee";

/// Sends transfers that compete for a nonce, leave gaps or expire, each to one node and only once.
#[derive(Serialize, Deserialize)]
pub(super) struct Nonces {
    pause_ms: u64,
}

/// A transfer, with all that the nodes have said about it.
pub(super) struct Transfer {
    transaction: Transaction,
    /// Whether it has been submitted and not rejected.
    may_commit: bool,
    statuses: Vec<(&'static str, TxStatusView)>,
}

impl Activity for Nonces {
    const NAME: &str = "nonces";
    const SHARE: f64 = 0.15;
    type Record = Vec<Transfer>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        plan.add(0, Self { pause_ms: random.between(800, 1_600) });
    }

    fn prepare(&self, _: &World, genesis: &mut Genesis) -> Result {
        [ACCOUNT, PAYEE].into_iter().for_each(|name| genesis.add_modelled_account(name));
        Ok(())
    }

    fn run(&self, world: &World) -> Result<Vec<Transfer>> {
        let random = &mut world.random(Self::NAME);
        let mut transfers = Vec::new();
        while world.pause(self.pause_ms) {
            let node = random.pick(&world.nodes());
            let nodes = world.nodes();
            let Ok(view) = node.client.ask(&PendingNonce { address: address(ACCOUNT) }) else { continue };
            let Ok(status) = node.client.status() else { continue };
            let recent = transfers.len().saturating_sub(3);
            for ahead in random.shuffled(vec![0, 0, 1]) {
                let amount = random.pick(&[1, 2, 3, BALANCE + 1]);
                let memo = Bytes::new(transfers.len().to_string().into_bytes())?;
                let transfer = Instruction::Transfer {
                    to: address(PAYEE),
                    asset: AssetId::NATIVE,
                    amount: Amount(amount),
                    memo,
                };
                let nonce = Nonce(view.pending_nonce.0 + ahead);
                let mut body =
                    TransactionBody::new(status.chain_id, address(ACCOUNT), nonce, vec![transfer])?;
                if random.chance(0.4) {
                    body.valid_until = Height(status.height.0 + random.between(1, 3));
                }
                let transaction = Transaction::sign(body, status.chain_id, &[&key(ACCOUNT)])?;
                let node = random.pick(&nodes);
                let may_commit = if random.chance(0.15) {
                    try_out(node, &transaction, amount <= BALANCE);
                    false
                } else {
                    submit(random, node, &transaction)
                };
                transfers.push(Transfer { transaction, may_commit, statuses: Vec::new() });
            }
            transfers[recent..].iter_mut().for_each(|transfer| transfer.ask(random.pick(&nodes)));
        }
        Ok(transfers)
    }

    fn check(&self, transfers: Vec<Transfer>, _: &World, chain: &Chain) -> Result {
        for Transfer { transaction, may_commit, statuses } in &transfers {
            let id = transaction.id();
            let body = transaction.body();
            if let Some((_, committed)) = chain.transactions().find(|(found, _)| found.id == id)
                && (!may_commit || has_expired(body, committed.height.previous()))
            {
                fail(
                    "wrong-execution",
                    format_args!("{body:?} was not accepted or had expired: {committed:?}"),
                );
            }
            if let Some((node, view)) = statuses.iter().find(|(_, view)| !is_true(view, transaction, chain)) {
                fail("wrong-status", format_args!("{node} has reported {view:?} for {id}"));
            }
        }
        Ok(())
    }
}

impl Transfer {
    fn ask(&mut self, node: &'static Node) {
        let call = SignedTxStatus { tx: hex::encode(self.transaction.bytes()), wait_ms: 0, prove: false };
        let Ok(view) = node.client.ask(&call) else { return };
        count(format_args!("status: {:?}", view.reason));
        view.committed.iter().for_each(|committed| saw_commit(&node.name, committed));
        self.statuses.push((&node.name, view));
    }
}

/// Submits a transaction in one of three ways, and returns `false` if the node has rejected it for its nonce.
fn submit(random: &mut Random, node: &Node, transaction: &Transaction) -> bool {
    let error = match random.below(3) {
        0 => node.client.broadcast_tx_sync(transaction).err(),
        1 => node.client.broadcast_tx_async(transaction).err(),
        _ => match node.client.broadcast_many(&encode(&vec![transaction.bytes()])) {
            Ok(mut many) => many.refused.pop().map(|refused| ClientError::from(refused.error)),
            Err(error) => Some(error),
        },
    };
    let reason = error.as_ref().map_or("accepted", |error| error.reason().unwrap_or("no response"));
    count(format_args!("submission: {reason}"));
    reason != "nonce_taken"
}

/// Checks and simulates a transaction, neither of which may submit it.
fn try_out(node: &Node, transaction: &Transaction, is_covered: bool) {
    let tx = hex::encode(transaction.bytes());
    if let Ok(checked) = node.client.ask(&CheckTx { tx: tx.clone() })
        && checked.next_nonce > transaction.body().nonce
    {
        fail("wrong-answer", format_args!("{} accepts the used nonce of {transaction:?}", node.name));
    }
    if let Ok(simulated) = node.client.ask(&SimulateTx { tx }) {
        count("submission: simulated");
        if (simulated.receipt.status == Outcome::Success) != is_covered {
            fail("wrong-answer", format_args!("{} simulates {transaction:?} as {simulated:?}", node.name));
        }
    }
}

fn has_expired(body: &TransactionBody, height: Height) -> bool {
    body.valid_until != Height::ZERO && body.valid_until <= height
}

/// Checks a status against the table in `docs/building/submitting.md`.
fn is_true(view: &TxStatusView, transaction: &Transaction, chain: &Chain) -> bool {
    let id = transaction.id();
    let body = transaction.body();
    let user = chain.transactions().find(|(one, _)| (one.account, one.nonce) == (body.account, body.nonce));
    let is_used = user.is_some_and(|(_, committed)| committed.height <= view.height);
    let user = user.map(|(one, _)| one.id);
    match (view.status, view.reason) {
        (TxState::Committed, _) => is_used && user == Some(id),
        (TxState::Never, StatusReason::NonceUsed) => is_used && user != Some(id) && user == view.replaced_by,
        (TxState::Never, StatusReason::Expired) => has_expired(body, view.height) && user != Some(id),
        (TxState::Unknown, StatusReason::NoHistory) => is_used,
        (TxState::Pending, _) | (TxState::Unknown, StatusReason::NotSeen) => {
            !is_used && !has_expired(body, view.height)
        }
        _ => false,
    }
}
