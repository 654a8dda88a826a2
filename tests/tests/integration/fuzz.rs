//! The fuzz targets as plain tests: on their committed corpora, each with a fixed number of mutations.
//!
//! ```text
//! cargo test -p quorate-tests --test integration fuzz::                                  what every run of the tests does
//! QUORATE_WRITE_CORPUS=1 cargo test --profile optimised -p quorate-tests --test integration fuzz::write -- --ignored   rewrites the corpora
//! QUORATE_FUZZ=replica_step QUORATE_FUZZ_RUNS=1000000 \
//!     cargo test --profile optimised -p quorate-tests --test integration fuzz::campaign -- --ignored --nocapture
//! ```

use quorate_tests::fuzz::{self, CORPUS_BYTES_MAX, CORPUS_FILES_MAX, Novelty, Reach, TARGETS};
use quorate_tests::sim::Random;
use std::collections::BTreeSet;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// Maximum length of a mutated input, in bytes.
const INPUT_BYTES_MAX: usize = 8 * 1024;

fn folder(target: &str) -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("fuzz/corpus").join(target)
}

/// The committed inputs of a fuzz target (its corpus), in the order of their names.
fn corpus(target: &str) -> Vec<Vec<u8>> {
    let folder = folder(target);
    let listed = std::fs::read_dir(&folder).unwrap_or_else(|error| panic!("{}: {error}", folder.display()));
    let mut paths: Vec<_> = listed.map(|entry| entry.unwrap().path()).collect();
    paths.sort();
    paths.iter().map(|path| std::fs::read(path).unwrap()).collect()
}

/// Boundary values that mutations write into inputs.
const EDGES: [u64; 8] = [0, 1, 0x7f, 0xff, 0x7fff_ffff, 0xffff_ffff, i64::MAX as u64, u64::MAX];

/// Returns a copy of `input` with a few bytes changed, removed, duplicated or taken from `other`.
fn mutate(input: &[u8], other: &[u8], random: &mut Random) -> Vec<u8> {
    let mut bytes = input.to_vec();
    for _ in 0..=random.below(4) {
        let at = random.below(bytes.len() as u64 + 1) as usize;
        let length = random.below(16) as usize;
        let end = (at + length).min(bytes.len());
        match random.below(8) {
            0 => drop(bytes.drain(at..end)),
            1 => {
                let doubled = bytes[at..end].to_vec();
                drop(bytes.splice(at..at, doubled));
            }
            2 => {
                let new: Vec<_> = (0..length).map(|_| random.next() as u8).collect();
                drop(bytes.splice(at..end, new));
            }
            3 => {
                let from = random.below(other.len() as u64 + 1) as usize;
                drop(bytes.splice(at.., other[from..].to_vec()));
            }
            4 => {
                let edge = EDGES[random.below(EDGES.len() as u64) as usize].to_le_bytes();
                let length = (1 << random.below(4)).min(bytes.len() - at);
                bytes[at..at + length].copy_from_slice(&edge[..length]);
            }
            _ => {
                if let Some(byte) = bytes.get_mut(at) {
                    *byte ^= if random.chance(50) { 1 << random.below(8) } else { random.next() as u8 };
                }
            }
        }
    }
    bytes.truncate(INPUT_BYTES_MAX);
    bytes
}

/// Runs a fuzz target, and reports the input if it panics.
fn run(name: &str, target: fn(&[u8]), input: &[u8]) {
    if catch_unwind(AssertUnwindSafe(|| target(input))).is_err() {
        panic!("{name} fails on {} bytes: {input:?}", input.len());
    }
}

/// Runs the named targets on every input of their corpora, and on `mutations` mutations of each.
fn check(names: &[&str], mutations: u64) {
    for (name, target) in TARGETS.iter().filter(|(name, _)| names.contains(name)) {
        let inputs = corpus(name);
        assert!(!inputs.is_empty(), "{name} has no corpus");
        let mut random = Random::new(name.len() as u64);
        for (place, input) in inputs.iter().enumerate() {
            run(name, *target, input);
            for _ in 0..mutations {
                let other = &inputs[random.below(inputs.len() as u64) as usize];
                run(name, *target, &mutate(input, other, &mut random));
            }
            assert!(input.len() <= CORPUS_BYTES_MAX && place < CORPUS_FILES_MAX, "{name} is not small");
        }
    }
}

#[test]
fn decoders() {
    check(&["chain_value", "ethereum_transaction", "evidence", "message", "record", "transaction"], 60);
    check(&["private_contents"], 200);
    check(&["hostile_lengths"], 0);
}

#[test]
fn contract_interfaces() {
    check(&["contract_abi", "storage_path"], 200);
}

#[test]
fn proofs() {
    check(&["certificates", "list_proof", "state_proof"], 60);
}

#[test]
fn instructions() {
    check(&["instructions"], 40);
}

#[test]
fn the_corpus_of_instructions_reaches_every_step_for_private_data() {
    let events: BTreeSet<_> =
        corpus("instructions").iter().flat_map(|input| fuzz::instruction_events(input)).collect();
    for name in ["vaults_set", "collection_set", "private_put", "private_erased", "transferred"] {
        assert!(events.contains(name), "no {name} among {events:?}");
    }
}

#[test]
fn files() {
    check(&["archive"], 4);
    check(&["store_files"], 200);
    check(&["journal", "ledger", "base"], 20);
    check(&["genesis_document", "member_files", "succession"], 60);
}

#[test]
fn replicas() {
    check(&["replica_step"], 40);
}

#[test]
fn replicas_with_real_signatures() {
    check(&["replica_verified"], 4);
}

#[test]
fn replicas_heal() {
    check(&["replica_heals"], 20);
}

#[test]
fn replicas_are_deterministic() {
    check(&["replica_twice"], 20);
}

#[test]
fn every_target_has_a_wrapper_and_a_corpus() {
    let names: BTreeSet<_> = TARGETS.iter().map(|(name, _)| (*name).to_owned()).collect();
    let listed = |folder: &str| {
        let folder = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("fuzz").join(folder);
        let paths = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
        paths.map(|path| path.file_stem().unwrap().to_str().unwrap().to_owned()).collect::<BTreeSet<_>>()
    };
    assert_eq!(listed("corpus"), names);
    assert_eq!(listed("fuzz_targets"), names);
    let manifest = std::fs::read_to_string(concat!(env!("CARGO_MANIFEST_DIR"), "/fuzz/Cargo.toml")).unwrap();
    for name in names {
        assert!(manifest.contains(&format!("path = \"fuzz_targets/{name}.rs\"")), "{name} is no binary");
    }
}

/// Checks that the corpus reaches views led by the Byzantine replica, epoch changes, restarts and double
/// signatures.
#[test]
fn the_corpus_reaches_what_matters() {
    let reached = corpus("replica_step").iter().map(|input| fuzz::replica_reach(input)).fold(
        Reach::default(),
        |most, run| Reach {
            height: most.height.max(run.height),
            view: most.view.max(run.view),
            epoch: most.epoch.max(run.epoch),
            evidence: most.evidence.max(run.evidence),
            restarts: most.restarts.max(run.restarts),
            byzantine_views: most.byzantine_views.max(run.byzantine_views),
        },
    );
    println!("{reached:?}");
    assert!(reached.height >= 5 && reached.view >= 3 && reached.epoch >= 1, "{reached:?}");
    assert!(reached.evidence >= 1 && reached.restarts >= 2 && reached.byzantine_views >= 1, "{reached:?}");
}

/// Writes the seed corpora again. It requires `QUORATE_WRITE_CORPUS`, so that `--ignored` alone changes no files.
#[test]
#[ignore = "manual: rewrites the corpora, see the top of this file"]
fn write_corpus() {
    assert!(std::env::var_os("QUORATE_WRITE_CORPUS").is_some(), "skipped: QUORATE_WRITE_CORPUS is not set");
    let only = std::env::var("QUORATE_FUZZ").ok();
    for (name, target) in
        TARGETS.into_iter().filter(|(name, _)| only.as_ref().is_none_or(|only| only == name))
    {
        let folder = folder(name);
        std::fs::create_dir_all(&folder).unwrap();
        for (place, seed) in fuzz::seeds(name).iter().enumerate() {
            assert!(seed.len() <= CORPUS_BYTES_MAX, "{name} {place} has {} bytes", seed.len());
            run(name, target, seed);
            std::fs::write(folder.join(format!("seed-{place:02}")), seed).unwrap();
        }
    }
}

/// Runs a long fuzz campaign. `QUORATE_FUZZ` names the target, `QUORATE_FUZZ_RUNS` sets the number of
/// executions, and `QUORATE_FUZZ_SEED` the seed. Replica scripts that add coverage are mutated further.
#[test]
#[ignore = "manual: a long campaign, see the top of this file"]
fn campaign() {
    let number = |name, default| std::env::var(name).map_or(default, |text| text.parse().unwrap());
    let name = std::env::var("QUORATE_FUZZ").unwrap_or_else(|_| "replica_step".to_owned());
    let runs = number("QUORATE_FUZZ_RUNS", 1_000_000);
    let seed = number("QUORATE_FUZZ_SEED", 1);
    let target = TARGETS.iter().find(|(other, _)| *other == name).expect("a target").1;
    let mut pool = corpus(&name);
    let mut random = Random::new(seed);
    let mut seen = Novelty::default();
    let begun = Instant::now();
    let mut told = Duration::ZERO;
    for number in 1..=runs {
        // Prefer the most recently found inputs.
        let back = random.below(1 + random.clone().below(pool.len() as u64)) as usize;
        let other = &pool[random.below(pool.len() as u64) as usize];
        let input = mutate(&pool[pool.len() - 1 - back], other, &mut random);
        let mut is_new = false;
        let outcome = catch_unwind(AssertUnwindSafe(|| match name.as_str() {
            "replica_step" => is_new = fuzz::replica_is_new(&input, &mut seen),
            _ => target(&input),
        }));
        assert!(outcome.is_ok(), "{name} fails in execution {number}: {input:?}");
        if is_new {
            pool.push(input);
        }
        if begun.elapsed() >= told + Duration::from_secs(30) || number == runs {
            told = begun.elapsed();
            println!("{number} executions, {} kinds of steps, {} inputs, {told:?}", seen.len(), pool.len());
        }
    }
}
