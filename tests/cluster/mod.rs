//! A seeded test that runs several real nodes in one process while faults are injected.
//!
//! It covers everything around the consensus core except the API server. Threads and clocks are real, so a seed determines the
//! faults but not their exact timing.
//!
//! It wires the engine's private parts to an in-memory network, so `quorate-engine` compiles it as a module of its unit tests.
//!
//! `plan.rs` chooses a Byzantine validator, greedy clients and short faults, while honest clients pay. `outages/` has two
//! scripted tests on the same machines.
//!
//! ```console
//! $ QUORATE_SEEDS=1000 cargo test --profile optimised -p quorate-engine cluster::real_nodes -- --nocapture
//! $ QUORATE_SEED=17 cargo test --profile optimised -p quorate-engine cluster::real_nodes -- --nocapture    # one seed, with its plan
//! ```

mod byzantine;
mod endpoints;
mod greedy_client;
mod honest_client;
mod invariants;
mod links;
mod machine;
mod members;
mod outages;
mod plan;
mod runner;
mod settings;

use plan::Plan;
use settings::number;
use std::sync::Mutex;
use std::sync::atomic::{AtomicU64, Ordering};
use std::time::Instant;

/// The number of seeds that a test run uses by default.
const SEEDS: u64 = 4;
/// The number of seeds that run concurrently.
const AT_ONCE: u64 = 2;

/// Prints the nodes' logs if `QUORATE_LOG` contains a log filter.
fn show_log() {
    if let Ok(filter) = std::env::var("QUORATE_LOG") {
        let _ = tracing_subscriber::fmt().with_env_filter(filter).with_thread_names(true).try_init();
    }
}

/// Returns the peak memory of this process in MiB, or 0 if the system does not report it.
fn memory_mib() -> u64 {
    let status = std::fs::read_to_string("/proc/self/status").unwrap_or_default();
    let peak = status.lines().find_map(|line| line.strip_prefix("VmHWM:")).unwrap_or_default();
    peak.trim().trim_end_matches(" kB").parse::<u64>().unwrap_or(0) / 1024
}

/// Checks whether a seeded run has already exposed the bug that was injected on purpose, in which case no
/// more seeds need to run.
fn found_mistake(failed: &Mutex<Vec<u64>>) -> bool {
    std::env::var_os("QUORATE_MISTAKE").is_some() && !failed.lock().unwrap().is_empty()
}

/// Runs the cluster test once for each of the first [`SEEDS`] seeds, or for those that the environment selects.
#[test]
fn real_nodes_agree_whatever_a_third_does() {
    let (first, count) = match number("QUORATE_SEED") {
        Some(seed) => (seed, 1),
        None => (number("QUORATE_FROM").unwrap_or(0), number("QUORATE_SEEDS").unwrap_or(SEEDS)),
    };
    show_log();
    if count == 1 {
        println!("{:#?}", Plan::of(first));
    }
    let next = AtomicU64::new(first);
    let failed = Mutex::new(Vec::new());
    let slowest = Mutex::new((0, 0));
    let work = || loop {
        let seed = next.fetch_add(1, Ordering::Relaxed);
        if seed >= first + count || found_mistake(&failed) {
            return;
        }
        let plan = Plan::of(seed);
        let begun = Instant::now();
        let played = std::panic::catch_unwind(|| runner::play_alone(&plan));
        let ms = begun.elapsed().as_millis();
        match played {
            Ok(height) => println!("seed {seed}: height {height} after {ms} ms; {} MiB", memory_mib()),
            Err(_) => {
                println!("seed {seed} failed after {ms} ms: {plan:?}");
                failed.lock().unwrap().push(seed);
            }
        }
        let mut slowest = slowest.lock().unwrap();
        *slowest = (*slowest).max((ms, seed));
    };
    std::thread::scope(|scope| {
        for _ in 0..number("QUORATE_JOBS").unwrap_or(AT_ONCE) {
            scope.spawn(work);
        }
    });
    println!("slowest: {:?}", slowest.lock().unwrap());
    let failed = failed.into_inner().unwrap();
    assert!(failed.is_empty(), "of {count} seeds these failed: {failed:?}; QUORATE_SEED=… repeats one");
}
