//! Tests that batch verification gives the same results as individual verification, for any mix and
//! order of signatures.

use crate::signatures::{Case, forged, taming};
use proptest::prelude::*;
use quorate_types::ChainId;
use quorate_types::crypto::{Domain, SecretKey, SignedMessage, signed_bytes, verify_batch, verify_zip215};
use std::sync::LazyLock;

const CHAIN: ChainId = ChainId([1; 32]);

/// Returns a valid signature by one of a few keys, so that a batch contains several from the same key.
fn good(i: u8) -> Case {
    let key = SecretKey::from_seed(&[i % 5 + 1; 32]);
    let message = signed_bytes(Domain::Transaction, CHAIN, &i);
    let signature = key.sign(Domain::Transaction, CHAIN, &i);
    Case { name: format!("good {i}"), key: key.public(), message, signature, valid: true }
}

/// Returns a valid case with one bit of its signature, key or message flipped. The resulting key
/// may not be a curve point.
fn corrupted(i: u8) -> Case {
    let mut case = good(i);
    match i % 4 {
        0 => case.signature.0[usize::from(i) % 32] ^= 1,
        1 => case.signature.0[32 + usize::from(i) % 31] ^= 4,
        2 => case.key.0[usize::from(i) % 32] ^= 2,
        _ => case.message[20] ^= 1,
    }
    Case { name: format!("corrupted {i}"), valid: false, ..case }
}

static POOL: LazyLock<Vec<Case>> = LazyLock::new(|| {
    let plain = (0..40).flat_map(|i| [good(i), corrupted(i)]);
    plain.chain(taming::cases()).chain(forged::mixed()).chain(forged::pairs()).collect()
});

#[test]
fn the_pool_has_the_verdicts_it_claims() {
    for case in POOL.iter() {
        assert_eq!(verify_zip215(case.signed()), case.valid, "{}", case.name);
    }
}

fn agree(picked: &[&Case]) {
    let signed: Vec<SignedMessage<'_>> = picked.iter().map(|case| case.signed()).collect();
    let expected: Vec<_> = picked.iter().map(|case| case.valid).collect();
    let names: Vec<_> = picked.iter().map(|case| &case.name).collect();
    assert_eq!(verify_batch(&signed), expected, "{names:?}");
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 200, failure_persistence: None, ..ProptestConfig::default() })]

    /// The kind of each signature is drawn first, because otherwise nearly all would use small-order points.
    #[test]
    fn a_batch_of_anything_has_the_verdicts_of_its_members(
        picks in prop::collection::vec((0..5_usize, any::<prop::sample::Index>()), 0..=64),
    ) {
        let pool = &*POOL;
        let (good, rest): (Vec<_>, Vec<_>) = pool[..80].iter().partition(|case| case.valid);
        let kinds: [Vec<&Case>; 5] = [
            good, rest, pool[80..92].iter().collect(), pool[92..156].iter().collect(),
            pool[156..].iter().collect(),
        ];
        let picked: Vec<_> = picks.iter().map(|(kind, at)| *at.get(&kinds[*kind])).collect();
        agree(&picked);
    }

    /// Covers fully valid batches and those with one invalid signature, which take different code paths.
    #[test]
    fn a_batch_of_valid_ones_with_at_most_one_bad(
        picks in prop::collection::vec(any::<prop::sample::Index>(), 0..=64),
        bad in prop::option::of((any::<prop::sample::Index>(), any::<prop::sample::Index>())),
    ) {
        let (valid, invalid): (Vec<_>, Vec<_>) = POOL.iter().partition(|case| case.valid);
        let mut picked: Vec<_> = picks.iter().map(|at| *at.get(&valid)).collect();
        if let Some((which, place)) = bad {
            let place = place.index(picked.len() + 1);
            picked.insert(place, *which.get(&invalid));
        }
        agree(&picked);
    }
}
