//! Compares updates and proofs for keys that an attacker has crafted into one subtree with those
//! for random keys. It measures only an in-memory tree, because finding 10,000 accounts whose
//! hashes share 24 bits would take too long.

use super::meter::{Span, timed};
use super::table::{Budget, Table, median};
use super::{Options, WARM_UP};
use quorate_ledger::Workers;
use quorate_types::codec::encode;
use quorate_types::state::tree::{Error, KeyHash, LeafSource, Pair, Prefix, RangeSource, Tree, ValueHash};

pub(crate) const ROWS: [&str; 7] = [
    "tree, a key by chance",
    "tree, a ground key",
    "tree, a ground key alone",
    "ground against chance, update",
    "ground against chance, update of one key",
    "ground against chance, proof size",
    "proof of a ground key",
];

const GROUND: usize = 10_000;
const CHANGED: usize = 4_000;
/// The number of single-key updates in one round of the benchmark.
const LONE: usize = 400;

/// A source of Merkle tree leaves that holds all (key hash, value hash) pairs in ascending order, indexed by
/// their first two bytes. Lookups cost almost nothing, so only the tree is measured.
struct Sorted {
    pairs: Vec<Pair>,
    starts: Vec<usize>,
}

impl Sorted {
    fn new(mut pairs: Vec<Pair>) -> Self {
        pairs.sort_unstable();
        let begin = |bytes: usize| pairs.partition_point(|pair| first_two(&pair.0) < bytes);
        let starts = (0..=0x1_0000).map(begin).collect();
        Self { pairs, starts }
    }
}

fn first_two(key: &KeyHash) -> usize {
    usize::from(u16::from_be_bytes([key.0[0], key.0[1]]))
}

impl RangeSource for Sorted {
    fn pairs_below(&self, prefix: &Prefix, into: &mut Vec<Pair>) -> Result<(), Error> {
        let (first, last) = prefix.range();
        let near = &self.pairs[self.starts[first_two(&first)]..self.starts[first_two(&last) + 1]];
        let from = near.partition_point(|pair| pair.0 < first);
        into.extend(near[from..].iter().take_while(|pair| pair.0 <= last));
        Ok(())
    }
}

impl LeafSource for Sorted {
    fn leaf(&self, prefix: &Prefix) -> Result<Vec<Pair>, Error> {
        let mut pairs = Vec::new();
        self.pairs_below(prefix, &mut pairs).map(|()| pairs)
    }
}

fn key(i: usize) -> KeyHash {
    KeyHash::of(&i.to_le_bytes())
}

fn ground_key(i: usize) -> KeyHash {
    let mut key = KeyHash::of(&(i + 1_000_000_000).to_le_bytes());
    key.0[..3].fill(0x5a);
    key
}

/// Returns `count` of the given keys in ascending order, choosing different keys in each round.
fn changes(keys: &[KeyHash], round: usize, count: usize) -> Vec<KeyHash> {
    let mut changed: Vec<_> =
        (0..count).map(|i| keys[(round * count + i).wrapping_mul(7_919) % keys.len()]).collect();
    changed.sort_unstable();
    changed
}

struct Measured {
    block: Vec<Span>,
    alone: Vec<Span>,
    bytes: f64,
}

fn measure(options: &Options, base: &Tree, store: &Sorted, keys: &[KeyHash]) -> Measured {
    let mut block = Vec::new();
    let mut alone = Vec::new();
    for round in 0..WARM_UP + options.blocks {
        let many = changes(keys, round, CHANGED);
        let (_, span) = timed(|| base.refreshed(store, &many, &Workers::default()).unwrap());
        let single: Vec<_> = (0..LONE).map(|i| changes(keys, round * LONE + i, 1)).collect();
        let ((), lone) = timed(|| {
            for one in &single {
                base.refreshed(store, one, &Workers::default()).unwrap();
            }
        });
        if round >= WARM_UP {
            block.push(span.per(many.len()));
            alone.push(lone.per(LONE));
        }
    }
    let proofs = keys.iter().step_by(keys.len() / 1_000).map(|key| base.prove(store, key).unwrap());
    let sizes: Vec<_> = proofs.map(|proof| encode(&proof).len() as f64).collect();
    Measured { block, alone, bytes: sizes.iter().sum::<f64>() / sizes.len() as f64 }
}

pub(crate) fn run(options: &Options, table: &mut Table) {
    let chance: Vec<_> = (0..2 * options.accounts).map(key).collect();
    let ground: Vec<_> = (0..GROUND).map(ground_key).collect();
    let store = Sorted::new(chance.iter().chain(&ground).map(|key| (*key, ValueHash([255; 32]))).collect());
    let base = Tree::build(store.pairs.iter().copied()).unwrap();
    let by_chance = measure(options, &base, &store, &chance);
    let by_grinding = measure(options, &base, &store, &ground);
    let ratio = |one: fn(&Measured) -> &Vec<Span>| {
        let cpu = |measured| median(&one(measured).iter().map(|span| span.cpu_us).collect::<Vec<_>>());
        vec![cpu(&by_grinding) / cpu(&by_chance)]
    };
    table.times(ROWS[0], &by_chance.block, Budget::Cpu(2.0));
    table.times(ROWS[1], &by_grinding.block, Budget::None);
    table.times("tree, a key by chance alone", &by_chance.alone, Budget::None);
    table.times(ROWS[2], &by_grinding.alone, Budget::None);
    table.values(ROWS[3], "×", ratio(|measured| &measured.block), Budget::Value(2.0));
    table.values(ROWS[4], "×", ratio(|measured| &measured.alone), Budget::Value(2.0));
    table.values(ROWS[5], "×", vec![by_grinding.bytes / by_chance.bytes], Budget::Value(2.0));
    table.values(ROWS[6], "bytes", vec![by_grinding.bytes], Budget::Value(4096.0));
}
