//! A test in which a reference model predicts random operations on assets and holds (V4, V10 to V14).
//!
//! The model predicts the outcome of each step, the balances after each transaction and the state after each block.
//! `QUORATE_V4_OPERATIONS` sets the number of operations. Each seed runs a new chain with about 2,000 of them, and
//! `QUORATE_V4_SEED` sets the first seed.
//!
//! The whole-program simulator includes `operation.rs`, `model.rs` and `generator.rs` too. They may therefore use only one
//! another, and the `Random` and the powers of their parent module.

mod chain;
mod comparison;
mod generator;
mod model;
mod operation;

use super::setup::{Random, configured};
use super::steps::{APPROVE, FORCE, FREEZE, MINT, PAUSE};
use super::verdict::verdict;
use chain::Chain;
use model::{Balances, Model};
use operation::{ASSETS, Kind, Operation, Route};
use quorate_types::receipt::{ExecutionError, ReceiptStatus};
use std::collections::BTreeMap;
use std::panic::{AssertUnwindSafe, catch_unwind};

const BLOCKS_PER_CHAIN: usize = 33;
/// The number of operations after which a block takes no further transaction. It leaves gas for the longest one.
const OPERATIONS_PER_BLOCK: usize = 60;

/// The numbers of failed and of successful operations, by kind, route and asset. Steps that were rolled back do not count.
#[derive(Default)]
struct Tally(BTreeMap<(Kind, Route, usize), [u64; 2]>);

impl Tally {
    fn add(&mut self, operations: &[Operation], succeeded: bool) {
        for operation in operations {
            self.0.entry((operation.kind, operation.route, operation.asset)).or_default()
                [usize::from(succeeded)] += 1;
        }
    }

    fn total(&self) -> u64 {
        self.0.values().flatten().sum()
    }

    fn assert_both_outcomes(&self, name: &str, selects: impl Fn(Kind, Route, usize) -> bool) {
        let selected = || self.0.iter().filter(|((kind, route, asset), _)| selects(*kind, *route, *asset));
        let [failed, succeeded] =
            [0, 1].map(|index| selected().map(|(_, counts)| counts[index]).sum::<u64>());
        println!("{succeeded:>8} succeeded {failed:>8} failed  {name}");
        assert!(failed > 0 && succeeded > 0, "{name} needs both outcomes, so run more operations");
    }

    fn assert_coverage(&self) {
        for (wanted, _) in generator::WEIGHTS {
            self.assert_both_outcomes(&format!("{wanted:?}"), |kind, _, _| kind == wanted);
        }
        for route in [Route::NativeStep, Route::CallContract, Route::Ethereum, Route::Contract] {
            for wanted in [Kind::Transfer, Kind::Mint, Kind::Burn].map(|kind| (kind, route)) {
                self.assert_both_outcomes(&format!("{wanted:?}"), |kind, route, _| (kind, route) == wanted);
            }
        }
        for wanted in 0..ASSETS {
            self.assert_both_outcomes(&format!("Pay of asset {wanted}"), |kind, _, asset| {
                kind == Kind::Pay && asset == wanted
            });
        }
    }
}

/// The steps of a transaction with their predicted effect.
struct Prediction {
    operations: Vec<Operation>,
    failed_step: Option<usize>,
    balances: Balances,
}

fn run_block(random: &mut Random, chain: &mut Chain, model: &mut Model, tally: &mut Tally) {
    model.now = chain.world.next_time().0 / 1_000;
    let mut books = model.balances();
    // A sender that was frozen before the block would make it invalid.
    let was_frozen = model.is_frozen;
    let mut predictions = Vec::new();
    let mut count = 0;
    while count < OPERATIONS_PER_BLOCK {
        if let Some(first) =
            generator::operation(random, model, None).filter(|first| !was_frozen[first.actor])
        {
            let operations = generator::transaction(random, model, first);
            let failed_step = model.execute(&operations);
            count += operations.len();
            predictions.push(Prediction { operations, failed_step, balances: model.balances() });
        }
    }
    let transactions =
        predictions.iter().map(|prediction| chain.transaction(&prediction.operations)).collect();
    for (receipt, prediction) in chain.world.commit_with(transactions, true).iter().zip(predictions) {
        let operations = &prediction.operations;
        let failed_step = match receipt.status {
            ReceiptStatus::Success => None,
            ReceiptStatus::Failed {
                error: error @ (ExecutionError::EngineFault | ExecutionError::Halted),
                ..
            } => {
                panic!("{error:?} in {operations:#?}")
            }
            ReceiptStatus::Failed { instruction, .. } => Some(usize::from(instruction)),
        };
        assert_eq!(failed_step, prediction.failed_step, "{} for {operations:#?}", verdict(receipt));
        chain.book(&mut books, &receipt.events);
        assert_eq!(books, prediction.balances, "{operations:#?}");
        tally.add(&operations[failed_step.unwrap_or(0)..], failed_step.is_none());
    }
    chain.compare(model);
}

fn run_chain(seed: u64, tally: &mut Tally) {
    let mut random = Random::new(seed);
    let (mut chain, mut model) = Chain::new(&mut random);
    for _ in 0..BLOCKS_PER_CHAIN {
        run_block(&mut random, &mut chain, &mut model, tally);
    }
}

#[test]
fn every_route_agrees_with_the_reference_model() {
    let wanted = configured("QUORATE_V4_OPERATIONS", 7_000);
    let first = configured("QUORATE_V4_SEED", 0);
    let mut tally = Tally::default();
    let mut seed = first;
    while tally.total() < wanted {
        let run = catch_unwind(AssertUnwindSafe(|| run_chain(seed, &mut tally)));
        assert!(run.is_ok(), "repeat this failure with QUORATE_V4_SEED={seed}");
        seed += 1;
    }
    println!("{} operations with the seeds {first}..{seed}", tally.total());
    tally.assert_coverage();
}
