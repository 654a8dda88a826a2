//! A seeded test that damages the ledger files of all four validators, so that each block keeps one good copy.
//!
//! The chain must keep committing, no node may return a wrong block, and every node must become whole by itself.
//!
//! ```console
//! $ QUORATE_SEEDS=100 cargo test --release -p quorate-engine cluster::damage -- --nocapture
//! ```

mod harm;

use super::endpoints::Doors;
use super::honest_client::{Paid, Payer};
use super::invariants::{agree, comes, is_whole};
use super::links::Wires;
use super::machine::Machine;
use super::runner::left;
use super::settings::patience;
use super::{campaign, members};
use quorate_config::NodeConfig;
use quorate_ledger::tools::{VerifyOptions, verify};
use quorate_ledger::{CommittedBlock, JournalDamage, Reader};
use quorate_types::{ChainId, Height};
use std::ops::ControlFlow;
use std::sync::Arc;
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The number of payments before the damage. Each is a block, and about ten blocks fill a segment.
const PAYMENTS: u64 = 40;

struct Trial {
    seed: u64,
    chain: ChainId,
    machines: Vec<Machine>,
    doors: Doors,
}

impl Trial {
    fn new(seed: u64) -> Self {
        let (chain, mut machines) =
            members::found(1..=2, members::parameters(), &Wires::default(), (true, seed));
        for machine in &mut machines {
            machine.segment_bytes = Some(12 * 1024);
            machine.settings.base_distance_bytes = Some(16 * 1024);
            machine.settings.scrub_interval_s = Some(1);
        }
        Self { seed, chain, doors: Doors::new(machines.len()), machines }
    }

    async fn start(&mut self) {
        for (node, machine) in self.machines.iter_mut().enumerate() {
            self.doors.open(node, machine.start().await);
        }
    }

    async fn stop(&mut self) {
        for (node, machine) in self.machines.iter_mut().enumerate() {
            let view = self.doors.shut(node);
            machine.stop().await;
            left(view).await;
        }
    }

    async fn pay(&self, account: u8, count: u64) -> Vec<Paid> {
        let payer = Payer { doors: self.doors.clone(), chain: self.chain, number: account, seed: self.seed };
        payer.pay(count).await.unwrap_or_else(|why| panic!("{why}\n{}", self.reports()))
    }

    fn readers(&self) -> Vec<Reader> {
        self.doors.all().iter().map(|(_, view)| view.reader.clone()).collect()
    }

    fn reports(&self) -> String {
        format!("{:#?}", self.machines.iter().map(Machine::health).collect::<Vec<_>>())
    }

    /// Waits until each node has all these blocks, and knows of no damage after a whole pass of its scrub.
    async fn wait_until_repaired(&self, blocks: &[Arc<CommittedBlock>]) {
        for reader in self.readers() {
            let mut last_damage = reader.scrub().rounds;
            let is_repaired = || {
                let is_damaged = reader.journal_damage() != JournalDamage::default()
                    || reader.tip().height.0 < blocks.len() as u64
                    || reader.store_usage().damaged_index_files > 0
                    || reader.shelf().status().bases.iter().any(|(_, damage)| damage.is_some());
                if is_damaged {
                    last_damage = reader.scrub().rounds;
                }
                reader.scrub().rounds >= last_damage + 2
            };
            assert!(comes(is_repaired).await, "a node stays damaged: {}", self.reports());
        }
    }
}

/// Asserts that a node returns either the true blocks and receipts, or none.
fn assert_no_wrong_block(reader: &Reader, blocks: &[Arc<CommittedBlock>]) {
    for truth in blocks {
        if let Ok(Some(found)) = reader.block(truth.block.header.height) {
            assert_eq!(
                (&found.block, found.result, &found.receipts),
                (&truth.block, truth.result, &truth.receipts)
            );
        }
    }
}

async fn play(seed: u64) -> u64 {
    let mut trial = Trial::new(seed);
    trial.start().await;
    let mut paid = trial.pay(1, PAYMENTS).await;
    let heights = (1..=agree(&trial.doors, &paid).await).map(Height);
    let blocks: Vec<_> = heights.map(|height| trial.readers()[0].block(height).unwrap().unwrap()).collect();
    trial.stop().await;

    let directories: Vec<_> = trial.machines.iter().map(|machine| machine.home.path().join("data")).collect();
    println!("seed {seed}: {}", harm::all(&directories, trial.chain, seed).join(", "));
    trial.machines.iter_mut().for_each(|machine| machine.is_damaged = true);
    trial.start().await;
    let reading = async {
        loop {
            trial.readers().iter().for_each(|reader| assert_no_wrong_block(reader, &blocks));
            sleep(Duration::from_millis(500)).await;
        }
    };
    let healing = async {
        paid.extend(trial.pay(2, 3).await);
        trial.wait_until_repaired(&blocks).await;
    };
    tokio::select! {
        () = reading => {}
        () = healing => {}
    }

    let height = agree(&trial.doors, &paid).await;
    trial.readers().iter().for_each(|reader| assert_no_wrong_block(reader, &blocks));
    is_whole(&trial.doors, None).await;
    trial.stop().await;
    for (machine, data) in trial.machines.iter().zip(&directories) {
        let genesis =
            NodeConfig::load(machine.home.path(), None, &machine.settings).unwrap().genesis.to_state();
        let verified =
            verify(data, &genesis, &VerifyOptions::default(), &mut |_, _, _| ControlFlow::Continue(()));
        let findings = verified.unwrap().findings;
        assert_eq!(findings.count(), 0, "{findings:?}");
    }
    height
}

fn play_alone(seed: &u64) -> u64 {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build().unwrap();
    let played = runtime.block_on(async { timeout(4 * patience(), Box::pin(play(*seed))).await });
    played.expect("a run does not end")
}

#[test]
fn damaged_validators_repair_each_other() {
    campaign(0..2, |seed| seed, play_alone);
}
