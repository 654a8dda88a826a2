//! A seeded random test of five vaults, of which one is Byzantine.
//!
//! Each seed runs random actions, heals all faults except the Byzantine member's, and then checks the properties in
//! `oracle.rs`. A seed fixes the actions. The records' seeds, and so their commitments, differ from run to run.
//!
//! `QUORATE_VAULT_SEEDS=1000` runs that many seeds, and `QUORATE_VAULT_SEED=7` runs one and prints its actions.

mod actions;
mod byzantine;
mod oracle;
mod run;
mod writes;

use run::{BYZANTINE, Counts, Run};
use std::panic::catch_unwind;

const DEFAULT_SEEDS: u64 = 8;
/// The number of actions in one seed.
const ACTIONS: usize = 150;

/// The events that must occur in the runs with the default random seeds, so that no part of the test passes
/// without checking anything.
const EFFECTS: &[&str] = &[
    "small record committed",
    "large record committed",
    "record committed in parts",
    "replacement committed",
    "write failed for too few copies",
    "receipts outdated by a change of access",
    "record erased",
    "erased record not served",
    "expired record not served",
    "record withheld because of since_ms",
    "record withheld from a non-member",
    "record withheld from a revoked key",
    "record withheld from a frozen member",
    "record retained by a removed member",
    "record repaired",
    "key rotated",
    "crash during a write",
    "crash before a commit",
    "disk with records lost",
    "old copy of a directory restored",
    "unread blocks pruned",
    "ledger restored to an old height",
    "answer from a lagging node",
    "record written with a wrong clock",
    "digest front-run",
    "stolen step refused",
    "message cut off",
    "message delayed",
    "response dropped",
    "response stalled",
    "false signature sent",
    "wrong bytes sent",
    "contents withheld",
    "false size sent",
    "response dribbled",
    "transmission checked",
    "copy required and found",
];

fn run_seed(seed: u64, is_verbose: bool) -> Counts {
    let runtime = tokio::runtime::Builder::new_current_thread().enable_time().start_paused(true).build();
    runtime.unwrap().block_on(async {
        let mut run = Run::new(seed).await;
        run.rotate_key(BYZANTINE).await;
        for _ in 0..ACTIONS {
            let action = run.act().await;
            if is_verbose {
                println!("height {}: {action}", run.world.chain.height());
            }
        }
        run.heal().await;
        run.check_outcome().await;
        run.into_counts()
    })
}

#[test]
fn records_reach_all_their_readers_and_nobody_else() {
    let number = |name| std::env::var(name).ok().map(|text| text.parse::<u64>().unwrap());
    let only = number("QUORATE_VAULT_SEED");
    let seeds = number("QUORATE_VAULT_SEEDS").unwrap_or(DEFAULT_SEEDS);
    let mut total = Counts::new();
    let mut failed = Vec::new();
    for seed in only.map_or(0..seeds, |seed| seed..seed + 1) {
        match catch_unwind(|| run_seed(seed, only.is_some())) {
            Ok(counts) => {
                counts.into_iter().for_each(|(name, count)| *total.entry(name).or_default() += count)
            }
            Err(_) => failed.push(seed),
        }
    }
    total.iter().for_each(|(name, count)| println!("{count:>8} {name}"));
    assert!(failed.is_empty(), "these seeds failed: {failed:?}. Run one of them with QUORATE_VAULT_SEED");
    if only.is_none() && seeds >= DEFAULT_SEEDS {
        let absent: Vec<_> =
            EFFECTS.iter().filter(|name| total.get(*name).is_none_or(|count| *count == 0)).collect();
        assert!(absent.is_empty(), "these effects never occurred: {absent:?}");
    }
}
