//! Prints the costs of the state's Merkle tree: µs per updated key, the time of a full build, and
//! the size of proofs.

use crate::Outcome;
use quorate_types::codec::encode;
use quorate_types::state::tree::{Error, KeyHash, LeafSource, Pair, Prefix, Tree, ValueHash};
use std::collections::BTreeMap;
use std::time::{Duration, Instant};

/// The number of keys that a block of 2,000 transfers changes.
const UPDATES: u64 = 4_000;
const ROUNDS: u64 = 20;

/// An in-memory source of Merkle tree leaves that holds all (key hash, value hash) pairs in ascending order.
struct Sorted(Vec<Pair>);

impl LeafSource for Sorted {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, Error> {
        let (first, last) = prefix.range();
        let from = self.0.partition_point(|pair| pair.0 < first);
        Ok(self.0[from..].iter().take_while(|pair| pair.0 <= last).copied().collect())
    }
}

fn pair(i: u64) -> Pair {
    (KeyHash::of(&i.to_le_bytes()), ValueHash([7; 32]))
}

/// Returns one block's changes, which give new values to keys from all over the tree.
fn block(round: u64, keys: u64) -> BTreeMap<KeyHash, Option<ValueHash>> {
    let value = Some(ValueHash([round as u8; 32]));
    (0..UPDATES).map(|i| (pair((round * UPDATES + i).wrapping_mul(7_919) % keys).0, value)).collect()
}

fn per_key(total: Duration) -> f64 {
    total.as_secs_f64() * 1e6 / (ROUNDS * UPDATES) as f64
}

pub(crate) fn run() -> Outcome<()> {
    println!("keys      build ms  stored µs/key  loaded µs/key  prove µs  proof bytes");
    for keys in [200_000, 1_000_000] {
        let mut sorted: Vec<Pair> = (0..keys).map(pair).collect();
        sorted.sort_unstable();
        let store = Sorted(sorted);
        let start = Instant::now();
        let base = Tree::build(store.0.iter().copied())?;
        let build = start.elapsed();

        let mut stored = Duration::ZERO;
        let mut loaded = Duration::ZERO;
        let all = (0..keys).map(|i| (pair(i).0, Some(ValueHash([0; 32])))).collect();
        let mut warm = base.update(&store, &all)?;
        for round in 1..=ROUNDS {
            let changes = block(round, keys);
            let start = Instant::now();
            base.update(&store, &changes)?;
            stored += start.elapsed();
            let start = Instant::now();
            warm = warm.update(&store, &changes)?;
            loaded += start.elapsed();
        }
        let start = Instant::now();
        let mut bytes = 0;
        for i in 0..UPDATES {
            bytes += encode(&base.prove(&store, &pair(i).0)?).len() as u64;
        }
        println!(
            "{keys:<9} {:<9.1} {:<14.2} {:<14.2} {:<9.2} {}",
            build.as_secs_f64() * 1e3,
            per_key(stored),
            per_key(loaded),
            start.elapsed().as_secs_f64() * 1e6 / UPDATES as f64,
            bytes / UPDATES,
        );
    }
    Ok(())
}
