//! Clients that submit open-loop, and wait for the acknowledgement of each transfer.

use crate::{DEADLINE, Failure, LOOK_EVERY, Run};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::block::{CommittedView, Outcome};
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::instruction::Instruction;
use quorate_types::transaction::TransactionBody;
use quorate_types::{AccountId, Amount, AssetId, ChainId, Nonce, Transaction, TransactionId};
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread::sleep;
use std::time::{Duration, Instant};

/// Maximum number of a client's transfers that await acknowledgement. It is below the mempool's limit per
/// account.
const UNCONFIRMED_MAX: usize = 4_000;

/// An account that sends transfers.
pub(crate) struct Wallet {
    key: SecretKey,
}

impl Wallet {
    pub(crate) fn generate() -> Self {
        Self { key: SecretKey::generate() }
    }

    pub(crate) fn address(&self) -> AccountId {
        self.key.public().into()
    }

    /// Submits a transfer every `interval` until the run ends, without waiting for earlier ones. Returns the
    /// transfers that were acknowledged as committed.
    pub(crate) fn send(
        &self,
        run: &Run,
        chain: ChainId,
        to: AccountId,
        nodes: &[Client],
        interval: Duration,
    ) -> Result<Vec<CommittedView>, Failure> {
        let (submitted, queue) = sync_channel(UNCONFIRMED_MAX);
        std::thread::scope(|scope| {
            let submitting = scope.spawn(move || self.submit(run, chain, to, nodes, interval, &submitted));
            let confirmed = confirm(run, nodes, queue);
            submitting.join().map_err(|_| "a client's thread panicked")??;
            confirmed
        })
    }

    fn submit(
        &self,
        run: &Run,
        chain: ChainId,
        to: AccountId,
        nodes: &[Client],
        interval: Duration,
        submitted: &SyncSender<Transaction>,
    ) -> Result<(), Failure> {
        let mut due = Instant::now();
        let mut nonce = Nonce::ZERO;
        for turn in 0.. {
            sleep(due.saturating_duration_since(Instant::now()));
            if run.is_over() {
                break;
            }
            let transaction = self.transfer(chain, nonce, to)?;
            // If no node accepts the transfer now, `confirm` submits it again.
            let mut from_turn = nodes.iter().cycle().skip(turn % nodes.len()).take(nodes.len());
            from_turn.any(|node| node.broadcast_tx_sync(&transaction).is_ok());
            if submitted.send(transaction).is_err() {
                break;
            }
            nonce = nonce.next();
            due += interval;
        }
        Ok(())
    }

    fn transfer(&self, chain: ChainId, nonce: Nonce, to: AccountId) -> Result<Transaction, Failure> {
        let memo = Bytes::default();
        let transfer = Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo };
        let body = TransactionBody::new(chain, self.address(), nonce, vec![transfer])?;
        Ok(Transaction::sign(body, chain, &[&self.key])?)
    }
}

/// Waits for each queued transaction to commit, by submitting it again to the node that first received it and
/// then to the others in turn.
fn confirm(run: &Run, nodes: &[Client], queue: Receiver<Transaction>) -> Result<Vec<CommittedView>, Failure> {
    let mut acknowledged: Vec<CommittedView> = Vec::new();
    for transaction in queue {
        let deadline = Instant::now() + DEADLINE;
        let mut from_turn = nodes.iter().cycle().skip(acknowledged.len() % nodes.len());
        let committed = loop {
            let Some(node) = from_turn.next() else { return Ok(acknowledged) };
            match node.broadcast_tx_commit(&transaction) {
                Ok(committed) => break committed,
                Err(error) => {
                    run.check(&format!("the commit of {}, last: {error}", transaction.id()), deadline)?;
                    sleep(LOOK_EVERY);
                }
            }
        };
        if committed.id != transaction.id() || committed.receipt.status != Outcome::Success {
            return Err(format!("{} was answered with {committed:?}", transaction.id()).into());
        }
        acknowledged.push(committed);
    }
    Ok(acknowledged)
}

/// Returns the acknowledged transactions that a node lacks or has at a different position in the chain.
pub(crate) fn missing(
    run: &Run,
    node: &Client,
    acknowledged: &[CommittedView],
) -> Result<Vec<TransactionId>, Failure> {
    let mut missing = Vec::new();
    for committed in acknowledged {
        let found = run.wait_for("the answer for a transaction", || match node.tx(committed.id) {
            Ok(info) => Some(info.committed == *committed),
            Err(error) if error.reason() == Some("not_found") => Some(false),
            Err(_) => None,
        })?;
        if !found {
            missing.push(committed.id);
        }
    }
    Ok(missing)
}
