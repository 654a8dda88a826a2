//! The machines of a scripted test, and the means to start them, wait for them and submit transactions to them.

use crate::cluster::endpoints::Endpoints;
use crate::cluster::honest_client::submit;
use crate::cluster::links::Wires;
use crate::cluster::machine::Machine;
use crate::cluster::plan::VALIDATORS;
use crate::cluster::runner::left;
use crate::cluster::settings::patience;
use crate::cluster::{invariants, members};
use quorate_genesis::member;
use quorate_ledger::Reader;
use quorate_rpc_client::types::node::{Health, HealthStatus};
use quorate_types::codec::Bytes;
use quorate_types::parameters::Parameters;
use quorate_types::state::StateReader;
use quorate_types::transaction::TransactionBody;
use quorate_types::{Amount, AssetId, ChainId, Instruction, Nonce, Transaction};
use std::ops::Range;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// The number of the test account that sends payments.
const PAYER: u8 = 1;
/// The number of the test account that receives payments.
const PAYEE: u8 = 2;
/// How long a client waits for a commit before it turns to the next validator.
const RESUBMIT_AFTER: Duration = Duration::from_secs(1);
/// How long the nodes get to become healthy before the validators are given another block to vote on.
const VERDICT_PATIENCE: Duration = Duration::from_secs(2);

pub(super) struct Consortium {
    chain: ChainId,
    pub(super) machines: Vec<Machine>,
    pub(super) doors: Endpoints,
    /// The number of transactions submitted so far, which selects the validator that gets the next one.
    submissions: usize,
}

pub(super) fn validators() -> Range<usize> {
    0..usize::from(VALIDATORS)
}

impl Consortium {
    /// Creates the chain and starts its nodes. The observer, if there is one, is the last node.
    pub(super) async fn found(parameters: Parameters, has_observer: bool) -> Self {
        let wires = Wires::default();
        let (chain, mut machines) = members::found(PAYER..=PAYEE, parameters, &wires, (true, 0));
        if has_observer {
            let home = tempfile::tempdir().unwrap();
            let key = member::create_observer(home.path()).unwrap();
            std::fs::copy(machines[0].home.path().join("genesis.json"), home.path().join("genesis.json"))
                .unwrap();
            machines.iter_mut().for_each(|machine| machine.settings.peers = Some(vec![key.to_string()]));
            machines.push(Machine::new(machines.len(), home, (true, 0), wires));
        }
        for machine in &mut machines {
            // About ten blocks lie between two snapshots.
            machine.settings.base_distance_bytes = Some(12 * 1024);
            machine.settings.journal_segment_bytes = Some(256 * 1024);
        }
        let mut consortium = Self { chain, doors: Endpoints::new(machines.len()), machines, submissions: 0 };
        for node in 0..consortium.machines.len() {
            consortium.start(node).await;
        }
        consortium.pay_until_all_vote().await;
        consortium
    }

    pub(super) async fn start(&mut self, node: usize) {
        self.doors.open(node, self.machines[node].start().await);
    }

    pub(super) async fn stop(&mut self, node: usize, kills: bool) {
        let view = self.doors.shut(node);
        if kills {
            self.machines[node].kill().await
        } else {
            self.machines[node].stop().await
        }
        left(view).await;
    }

    /// Waits up to `limit` for a condition, and returns whether it holds.
    async fn within(&self, limit: Duration, holds: impl Fn(&Self) -> bool) -> bool {
        let began = Instant::now();
        loop {
            if holds(self) {
                return true;
            }
            if began.elapsed() >= limit {
                return false;
            }
            sleep((began.elapsed() / 8).clamp(Duration::from_millis(2), Duration::from_millis(50))).await;
        }
    }

    /// Waits for a condition, and fails if it never holds.
    pub(super) async fn until(&self, what: &str, holds: impl Fn(&Self) -> bool) {
        if !self.within(patience(), holds).await {
            self.fail(what).await;
        }
    }

    pub(super) async fn fail(&self, what: &str) -> ! {
        let reports: Vec<_> = self.machines.iter().map(Machine::health).collect();
        panic!("never: {what}\n{reports:?}\n{}", invariants::describe(&self.doors).await);
    }

    /// Returns the ledger of the node with the highest block height.
    pub(super) fn ledger(&self) -> Reader {
        self.doors.furthest().unwrap().reader.clone()
    }

    fn nonce(&self) -> Nonce {
        self.ledger().account_entry(members::client(PAYER).public().into()).unwrap().unwrap().nonce
    }

    /// Signs a payment with the payer's next nonce.
    pub(super) fn payment(&self) -> Transaction {
        let key = members::client(PAYER);
        let to = members::client(PAYEE).public().into();
        let pay =
            Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo: Bytes::default() };
        let body = TransactionBody::new(self.chain, key.public().into(), self.nonce(), vec![pay]).unwrap();
        Transaction::sign(body, self.chain, &[&key]).unwrap()
    }

    /// Submits a transaction to the next validator, which may reject it or be stopped.
    pub(super) async fn offer(&mut self, transaction: &Transaction) {
        self.submissions += 1;
        if let Some(view) = self.doors.get(self.submissions % validators().len()) {
            let verdict = timeout(RESUBMIT_AFTER, submit(&view, transaction)).await;
            tracing::debug!(?verdict, "submitted");
        }
    }

    /// Submits a payment until it is committed.
    pub(super) async fn pay(&mut self) {
        let payment = self.payment();
        let began = Instant::now();
        while began.elapsed() < patience() {
            self.offer(&payment).await;
            if self.within(RESUBMIT_AFTER, |this| this.nonce() > payment.body().nonce).await {
                return;
            }
        }
        self.fail("a payment is committed").await;
    }

    /// Commits payments until every node reports that all validators vote.
    pub(super) async fn pay_until_all_vote(&mut self) {
        let is_complete = |health: Health| {
            health.absent.is_empty() && matches!(health.status, HealthStatus::Ok | HealthStatus::Degraded)
        };
        let all_vote = |this: &Self| this.machines.iter().filter_map(Machine::health).all(is_complete);
        let began = Instant::now();
        while began.elapsed() < patience() {
            self.pay().await;
            self.wait_until_level().await;
            if self.within(VERDICT_PATIENCE, all_vote).await {
                return;
            }
        }
        self.fail("all validators vote").await;
    }

    pub(super) async fn stop_all(&mut self) {
        for node in 0..self.machines.len() {
            self.stop(node, false).await;
        }
    }

    /// Waits until every running node has the blocks that any of them has now.
    pub(super) async fn wait_until_level(&self) {
        let height = self.ledger().tip().height;
        let is_level =
            |this: &Self| this.doors.all().iter().all(|(_, view)| view.reader.tip().height >= height);
        self.until("all running nodes catch up", is_level).await;
    }
}
