//! The machines on which a cluster test script runs, and the means to start them, wait for them and submit
//! transactions to them.

use super::model::Model;
use super::script::{Keeps, Script};
use crate::cluster::byzantine::ByzantineValidator;
use crate::cluster::endpoints::Doors;
use crate::cluster::honest_client::submit;
use crate::cluster::links::Wires;
use crate::cluster::machine::Machine;
use crate::cluster::runner::left;
use crate::cluster::settings::patience;
use crate::cluster::{invariants, members};
use quorate_genesis::member;
use quorate_ledger::Reader;
use quorate_types::codec::Bytes;
use quorate_types::parameters::Parameters;
use quorate_types::state::StateReader;
use quorate_types::transaction::TransactionBody;
use quorate_types::{Amount, AssetId, ChainId, Height, Instruction, Nonce, Transaction};
use std::ops::RangeInclusive;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// The number of the test account that sends payments.
pub(super) const PAYER: u8 = 1;
/// The number of the test account that sends governance proposals.
pub(super) const SECRETARY: u8 = 2;
/// The numbers of the test accounts from which the Byzantine validator submits key rotations that are about
/// to expire. Each attempt uses a fresh account.
pub(super) const ATTACKERS: RangeInclusive<u8> = 10..=20;
/// How long a client waits for a commit before it turns to the next validator.
const RESUBMIT_AFTER: Duration = Duration::from_secs(1);

pub(super) struct Consortium {
    pub(super) chain: ChainId,
    pub(super) model: Model,
    pub(super) machines: Vec<Machine>,
    pub(super) keeps: Vec<Keeps>,
    /// The range of block heights that each node had when it was last checked.
    pub(super) held: Vec<Option<RangeInclusive<Height>>>,
    pub(super) wires: Wires,
    pub(super) doors: Doors,
    pub(super) attacker: Option<ByzantineValidator>,
    pub(super) unused_attackers: RangeInclusive<u8>,
    pub(super) seed: u64,
    /// The number of transactions submitted so far, which selects the validator that gets the next one.
    submissions: usize,
}

fn configure(machine: &mut Machine, keeps: Keeps) {
    // About ten blocks lie between two snapshots.
    machine.settings.base_distance_bytes = Some(12 * 1024);
    machine.settings.journal_segment_bytes = Some(256 * 1024);
    match keeps {
        Keeps::All => {}
        Keeps::TenYears => machine.settings.retain_time = Some("10y".to_owned()),
        Keeps::Last(blocks) => machine.settings.retain_blocks = Some(blocks),
    }
}

pub(super) fn payment() -> Instruction {
    let to = members::client(SECRETARY).public().into();
    Instruction::Transfer { to, asset: AssetId::NATIVE, amount: Amount(1), memo: Bytes::default() }
}

impl Consortium {
    /// Creates the chain and starts its nodes.
    pub(super) async fn found(script: &Script) -> Self {
        // An outage is played with faster timers, which must all be of the same order.
        let parameters = match script.has_outage() {
            true => Parameters {
                timeout_base_ms: 1_000,
                timeout_max_ms: 1_000,
                status_ms: 1_000,
                ..Parameters::default()
            },
            false => Parameters { status_ms: 100, ..members::parameters() },
        };
        let (wires, accounts) = (Wires::default(), [PAYER, SECRETARY].into_iter().chain(ATTACKERS));
        let (chain, mut machines) = members::found(accounts, parameters, &wires, (true, script.seed));
        if script.keeps.len() > machines.len() {
            let home = tempfile::tempdir().unwrap();
            let key = member::create_observer(home.path()).unwrap();
            std::fs::copy(machines[0].home.path().join("genesis.json"), home.path().join("genesis.json"))
                .unwrap();
            machines.iter_mut().for_each(|machine| machine.settings.peers = Some(vec![key.to_string()]));
            machines.push(Machine::new(machines.len(), home, (true, script.seed), wires.clone()));
        }
        machines.iter_mut().zip(&script.keeps).for_each(|(machine, keeps)| configure(machine, *keeps));
        let mut consortium = Self {
            chain,
            model: Model::new(script.byzantine),
            keeps: script.keeps.clone(),
            held: vec![None; machines.len()],
            doors: Doors::new(machines.len()),
            machines,
            wires,
            attacker: None,
            unused_attackers: ATTACKERS,
            seed: script.seed,
            submissions: 0,
        };
        for node in 0..consortium.machines.len() {
            consortium.start(node).await;
        }
        consortium.check().await;
        consortium
    }

    pub(super) async fn start(&mut self, node: usize) {
        self.doors.open(node, self.machines[node].start().await);
    }

    pub(super) async fn stop(&mut self, node: usize, kills: bool) {
        self.check_proposals(node);
        let view = self.doors.shut(node);
        if kills {
            self.machines[node].kill().await
        } else {
            self.machines[node].stop().await
        }
        left(view).await;
    }

    /// Waits up to `limit` for a condition, and meanwhile restarts the nodes that ask for it. Returns whether it holds.
    pub(super) async fn within(&mut self, limit: Duration, holds: impl Fn(&Self) -> bool) -> bool {
        let began = Instant::now();
        loop {
            for node in 0..self.machines.len() {
                if self.machines[node].wants_restart() {
                    println!("seed {}: node {node} continues from a snapshot", self.seed);
                    self.stop(node, false).await;
                    self.start(node).await;
                }
            }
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
    pub(super) async fn until(&mut self, what: &str, holds: impl Fn(&Self) -> bool) {
        if !self.within(patience(), holds).await {
            self.fail(what).await;
        }
    }

    pub(super) async fn fail(&self, what: &str) -> ! {
        let reports: Vec<_> = self.machines.iter().map(Machine::health).collect();
        panic!(
            "seed {}: never: {what}\n{:?}\n{reports:?}\n{}",
            self.seed,
            self.model,
            invariants::describe(&self.doors).await
        );
    }

    /// Returns the ledger of the node with the highest block height.
    pub(super) fn ledger(&self) -> Reader {
        self.doors.furthest().unwrap().reader.clone()
    }

    pub(super) fn nonce(&self, account: u8) -> Nonce {
        self.ledger().account_entry(members::client(account).public().into()).unwrap().unwrap().nonce
    }

    pub(super) fn sign(&self, account: u8, nonce: Nonce, instruction: Instruction) -> Transaction {
        let key = members::client(account);
        let body = TransactionBody::new(self.chain, key.public().into(), nonce, vec![instruction]).unwrap();
        Transaction::sign(body, self.chain, &[&key]).unwrap()
    }

    /// Submits a transaction to the next voting validator, which may reject it or be restarting.
    pub(super) async fn offer(&mut self, transaction: &Transaction) {
        let voters = self.model.voters();
        self.submissions += 1;
        let view = voters.get(self.submissions % voters.len().max(1)).and_then(|node| self.doors.get(*node));
        if let Some(view) = view {
            let verdict = timeout(RESUBMIT_AFTER, submit(&view, transaction)).await;
            tracing::debug!(?verdict, "submitted");
        }
    }

    /// Submits a transaction with one instruction until it is committed. `instruction` is called for each
    /// attempt, so that it can sign afresh.
    pub(super) async fn commit(&mut self, account: u8, instruction: impl Fn() -> Instruction) {
        let (nonce, began) = (self.nonce(account), Instant::now());
        while began.elapsed() < patience() {
            self.offer(&self.sign(account, nonce, instruction())).await;
            if self.within(RESUBMIT_AFTER, |this| this.nonce(account) > nonce).await {
                return;
            }
        }
        self.fail(&format!("{:?} is committed by a quorum of voting validators", instruction())).await;
    }

    pub(super) async fn pay(&mut self) {
        self.commit(PAYER, payment).await;
    }

    /// Waits until every running node has the blocks that any of them has now.
    pub(super) async fn wait_until_level(&mut self) {
        let height = self.ledger().tip().height;
        let is_level =
            |this: &Self| this.doors.all().iter().all(|(_, view)| view.reader.tip().height >= height);
        self.until("all running nodes catch up", is_level).await;
    }
}
