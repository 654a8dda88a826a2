//! A seeded test that damages the ledger files of all four validators, so that each block keeps one good copy.
//!
//! The chain must keep committing, no node may give a wrong answer, and every node must become whole by itself.
//!
//! ```console
//! $ QUORATE_SEEDS=100 cargo test --release -p quorate-engine cluster::damage -- --nocapture
//! ```

mod answers;
mod harm;

use super::endpoints::Doors;
use super::honest_client::Payer;
use super::invariants::{agree, describe, is_whole};
use super::links::Wires;
use super::machine::Machine;
use super::runner::left;
use super::settings::patience;
use super::{campaign, members};
use answers::Answers;
use quorate_config::NodeConfig;
use quorate_ledger::tools::{VerifyOptions, verify};
use quorate_ledger::{JournalDamage, Reader};
use quorate_types::ChainId;
use quorate_types::parameters::Parameters;
use std::ops::ControlFlow;
use std::path::PathBuf;
use std::time::{Duration, Instant};
use tokio::time::{sleep, timeout};

/// The number of payments before the damage. Each is a block, and about three blocks fill a segment.
const PAYMENTS: u64 = 12;
/// The interval at which the damaged nodes are queried.
const LOOK_EVERY: Duration = Duration::from_millis(500);

struct Trial {
    seed: u64,
    chain: ChainId,
    machines: Vec<Machine>,
    doors: Doors,
}

impl Trial {
    fn new(seed: u64) -> Self {
        let (chain, mut machines) =
            members::found(1..=3, Parameters::default(), &Wires::default(), (true, seed));
        for machine in &mut machines {
            machine.settings.journal_segment_bytes = Some(4 * 1024);
            machine.settings.base_distance_bytes = Some(4 * 1024);
            machine.settings.scrub_interval_s = Some(1);
        }
        Self { seed, chain, doors: Doors::new(machines.len()), machines }
    }

    async fn start(&mut self, node: usize) {
        self.doors.open(node, self.machines[node].start().await);
    }

    async fn stop(&mut self, node: usize) {
        let view = self.doors.shut(node);
        self.machines[node].stop().await;
        left(view).await;
    }

    async fn start_all(&mut self) {
        for node in 0..self.machines.len() {
            self.start(node).await;
        }
    }

    async fn stop_all(&mut self) {
        for node in 0..self.machines.len() {
            self.stop(node).await;
        }
    }

    fn payer(&self, number: u8) -> Payer {
        Payer { doors: self.doors.clone(), chain: self.chain, number, seed: self.seed }
    }

    fn reader(&self, node: usize) -> Reader {
        self.doors.get(node).unwrap().reader.clone()
    }

    fn data(&self, node: usize) -> PathBuf {
        self.machines[node].home.path().join("data")
    }

    async fn report(&self) -> String {
        let health: Vec<_> = self.machines.iter().map(Machine::health).collect();
        format!("seed {}: {health:#?}\n{}", self.seed, describe(&self.doors).await)
    }

    /// Queries the nodes until each has all blocks again, and knows of no damage after a whole pass of its scrub. A
    /// node that has found its store damaged is started again, as its process does by itself.
    async fn wait_until_repaired(&mut self, answers: &Answers) {
        let began = Instant::now();
        // The number of passes that each node's scrub had completed when the node last knew of damage.
        let mut last_damage = vec![0; self.machines.len()];
        loop {
            let mut are_repaired = true;
            for (node, last_damage) in last_damage.iter_mut().enumerate() {
                if self.machines[node].has_ended() {
                    self.stop(node).await;
                    self.start(node).await;
                    *last_damage = 0;
                }
                let reader = self.reader(node);
                answers.assert_none_is_wrong(&reader);
                let passes = reader.scrub().rounds;
                if knows_of_damage(&reader) || reader.tip().height < answers.height() {
                    *last_damage = passes;
                }
                are_repaired &= passes >= *last_damage + 2;
            }
            if are_repaired {
                return;
            }
            assert!(began.elapsed() < patience(), "a node stays damaged: {}", self.report().await);
            sleep(LOOK_EVERY).await;
        }
    }

    /// Asserts that `ledger verify` finds no damage in a stopped node.
    fn verify(&self, node: usize) {
        let Machine { home, settings, .. } = &self.machines[node];
        let genesis = NodeConfig::load(home.path(), None, settings).unwrap().genesis.to_state();
        let verified = verify(&self.data(node), &genesis, &VerifyOptions::default(), &mut |_, _, _| {
            ControlFlow::Continue(())
        });
        let findings = verified.unwrap().findings;
        assert_eq!(findings.count(), 0, "seed {}, node {node}: {findings:?}", self.seed);
    }
}

fn knows_of_damage(reader: &Reader) -> bool {
    reader.failure().is_some()
        || reader.journal_damage() != JournalDamage::default()
        || reader.store_usage().damaged_index_files > 0
        || reader.shelf().status().bases.iter().any(|(_, damage)| damage.is_some())
}

async fn play(seed: u64) -> u64 {
    let mut trial = Trial::new(seed);
    let nodes = 0..trial.machines.len();
    trial.start_all().await;
    let mut paid = trial.payer(2).pay(PAYMENTS).await.unwrap();
    agree(&trial.doors, &paid).await;
    let answers = Answers::of(&trial.reader(0), members::client(2).public().into(), paid.clone());
    trial.stop_all().await;

    let directories: Vec<_> = nodes.clone().map(|node| trial.data(node)).collect();
    println!("seed {seed}: {}", harm::all(&directories, trial.chain, seed).join(", "));
    trial.machines.iter_mut().for_each(|machine| machine.is_damaged = true);
    trial.start_all().await;
    let (paid_meanwhile, ()) = tokio::join!(trial.payer(3).pay(2), trial.wait_until_repaired(&answers));
    match paid_meanwhile {
        Ok(more) => paid.extend(more),
        Err(why) => panic!("{why}\n{}", trial.report().await),
    }

    let height = agree(&trial.doors, &paid).await;
    is_whole(&trial.doors, None).await;
    trial.stop_all().await;
    nodes.for_each(|node| trial.verify(node));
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
