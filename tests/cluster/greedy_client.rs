//! Clients that submit valid transactions beyond their fair share.

use super::endpoints::Endpoints;
use super::members;
use super::settings::MUCH;
use quorate_rpc::{NodeQuery, Submission};
use quorate_types::codec::Bytes;
use quorate_types::crypto::{Domain, SecretKey};
use quorate_types::instruction::{DATA_VALUE_BYTES_MAX, Instruction};
use quorate_types::transaction::TransactionBody;
use quorate_types::{AccountId, Amount, AssetId, ChainId, Digest, Nonce, Transaction};
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::sleep;

/// The abusive behaviour of a test client.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Greed {
    /// Submits a few large transactions behind a nonce gap that is never filled.
    Gap,
    /// Fills the mempool with large transactions behind a nonce gap.
    Fill,
    /// Submits many payments at once.
    Flood,
    /// Submits conflicting transactions with the same nonce, each to a different node.
    Rivals,
    /// Repeatedly transfers the ownership of large data entries, which makes nodes rewrite them.
    Rewrite,
    /// Submits payments from the first client's account without having its key.
    Theft,
    /// Requests the whole mempool and never reads the responses.
    Curious,
}

impl Greed {
    pub(super) const ALL: [Self; 7] =
        [Self::Gap, Self::Fill, Self::Flood, Self::Rivals, Self::Rewrite, Self::Theft, Self::Curious];
}

/// The number of the first abusive client's test account, from which its key is derived.
const ACCOUNTS_FROM: u8 = 100;
/// The number of key-value entries on the ledger whose ownership an abusive test client transfers repeatedly.
const ENTRIES: u16 = 24 * MUCH as u16;
/// The number of key-value entries on the ledger whose ownership one transaction of an abusive test client
/// transfers.
const GIVEN_AT_ONCE: usize = 64;

/// A test client that tries to use more than its fair share of a node.
pub(super) struct Greedy {
    doors: Endpoints,
    chain: ChainId,
    key: SecretKey,
}

/// Returns the account numbers of all abusive clients.
pub(super) fn accounts() -> impl Iterator<Item = u8> {
    (ACCOUNTS_FROM..).take(Greed::ALL.len())
}

impl Greedy {
    /// Runs one abusive behaviour until it is complete or the task is aborted.
    pub(super) async fn run(doors: Endpoints, chain: ChainId, greed: Greed) {
        let key = members::client(ACCOUNTS_FROM + greed as u8);
        let this = Self { doors, chain, key };
        match greed {
            Greed::Gap => this.gap(10 * MUCH).await,
            Greed::Fill => this.gap(230 * MUCH).await,
            Greed::Flood => this.flood(300 * MUCH).await,
            Greed::Rivals => this.rivals(30 * MUCH).await,
            Greed::Rewrite => this.rewrite().await,
            Greed::Theft => this.steal(20 * MUCH).await,
            Greed::Curious => this.ask().await,
        }
    }

    fn account(&self) -> AccountId {
        self.key.public().into()
    }

    fn signed(&self, nonce: u64, steps: Vec<Instruction>) -> Transaction {
        let body = TransactionBody::new(self.chain, self.account(), Nonce(nonce), steps).unwrap();
        Transaction::sign(body, self.chain, &[&self.key]).unwrap()
    }

    fn put(&self, key: u16, bytes: usize) -> Instruction {
        let key = Bytes::new(key.to_le_bytes().to_vec()).unwrap();
        Instruction::PutData { namespace: self.account(), key, value: Bytes::new(vec![3; bytes]).unwrap() }
    }

    fn pay(&self, amount: u128) -> Vec<Instruction> {
        let to = self.account();
        let asset = AssetId::NATIVE;
        let memo = Bytes::default();
        vec![Instruction::Transfer { to, asset, amount: Amount(amount), memo }]
    }

    /// Submits a transaction to a running node without waiting for the result.
    async fn submit(&self, node: usize, transaction: Transaction) {
        loop {
            let open = self.doors.all();
            if !open.is_empty() {
                let submission =
                    Submission { transaction: transaction.clone(), answer: oneshot::channel().0 };
                if open[node % open.len()].1.submit.try_send(submission).is_ok() {
                    return;
                }
            }
            drop(open);
            sleep(Duration::from_millis(2)).await;
        }
    }

    async fn gap(&self, count: u64) {
        for nonce in 1..=count {
            self.submit(0, self.signed(nonce, vec![self.put(1, 15_000), self.put(2, 15_000)])).await;
        }
    }

    async fn flood(&self, count: u64) {
        for nonce in 0..count {
            self.submit(nonce as usize, self.signed(nonce, self.pay(1))).await;
        }
    }

    async fn rivals(&self, count: u64) {
        for nonce in 0..count {
            for node in 0..self.doors.count() {
                self.submit(node, self.signed(nonce, self.pay(1 + node as u128))).await;
            }
            sleep(Duration::from_millis(2)).await;
        }
    }

    async fn rewrite(&self) {
        let mut nonce = 0;
        for key in 0..ENTRIES {
            self.submit(0, self.signed(nonce, vec![self.put(key, DATA_VALUE_BYTES_MAX)])).await;
            nonce += 1;
        }
        let give = |key: &u16| Instruction::TransferData {
            namespace: self.account(),
            key: Bytes::new(key.to_le_bytes().to_vec()).unwrap(),
            to: self.account(),
        };
        let keys: Vec<_> = (0..ENTRIES).collect();
        for _ in 0..2 * MUCH {
            for some in keys.chunks(GIVEN_AT_ONCE) {
                self.submit(0, self.signed(nonce, some.iter().map(give).collect())).await;
                nonce += 1;
            }
        }
    }

    async fn steal(&self, count: u64) {
        let victim = members::client(1).public();
        for at in 0..count {
            let body =
                TransactionBody::new(self.chain, victim.into(), Nonce(at / 8), self.pay(1_000)).unwrap();
            let own = self.key.sign(Domain::Transaction, self.chain, &body);
            let stolen = Transaction::with_signatures(body, vec![(victim, own)]).unwrap();
            self.submit(at as usize, stolen).await;
            sleep(Duration::from_millis(5)).await;
        }
    }

    async fn ask(&self) {
        let mut unread = Vec::new();
        loop {
            for (_, view) in self.doors.all() {
                let (answer, waiting) = oneshot::channel();
                unread.push(waiting);
                let _ = view.ask.try_send(NodeQuery::Waiting { skip: 0, take: 10_000, answer });
                let _ = view.ask.try_send(NodeQuery::Dump { answer: oneshot::channel().0 });
                let attest = NodeQuery::Attest { challenge: Digest([7; 32]), answer: oneshot::channel().0 };
                let _ = view.ask.try_send(attest);
            }
            if unread.len() > 64 {
                unread.clear();
            }
            sleep(Duration::from_millis(1)).await;
        }
    }
}
