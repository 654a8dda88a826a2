//! Tests of the replacement of Ethereum transactions, and of their lookup by hash.

use super::*;
use proptest::prelude::*;
use proptest::test_runner::RngSeed;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, Roles};
use quorate_types::{Address, Word};
use std::collections::BTreeMap;

const SENDER: Address = Address([1; 20]);

/// Returns a legacy contract creation with `input` bytes of code. The mempool does not verify its signature.
fn offer(nonce: u8, fee: u8, input: u8) -> Transaction {
    let number = |value| if value == 0 { 0x80 } else { value };
    let start = [0xc9 + input, number(nonce), number(fee), 1, 0x80, 0x80, 0x80 + input];
    let raw = [&start[..], &vec![0xff; input.into()], &[37, 1, 1]].concat();
    Transaction::wrap_ethereum(ChainId([1; 32]), SENDER, &raw).unwrap()
}

fn hash(transaction: &Transaction) -> Word {
    Word::keccak(transaction.ethereum_raw().unwrap())
}

#[test]
fn c32_only_a_higher_fee_replaces_an_ethereum_transaction() {
    let mut mempool = small();
    let first = offer(1, 5, 0);
    let higher = offer(1, 6, 0);
    mempool.add(first.clone(), Nonce(0), NOW).unwrap();
    let body = TransactionBody { account: SENDER.account(), ..transaction(1, 1, 0).body().clone() };
    let native = Transaction::sign(body, ChainId([1; 32]), &[&SecretKey::from_seed(&[1; 32])]).unwrap();
    for other in [offer(1, 4, 0), offer(1, 5, 2), native.clone()] {
        assert_eq!(mempool.add(other, Nonce(0), NOW), Err(Refused::NonceTaken(Nonce(1))));
    }
    assert_eq!(mempool.check(&higher, None, Nonce(0)), Ok(()));
    assert_eq!(mempool.insert(higher.clone(), None, Nonce(0), NOW), Ok(Vec::new()));
    assert_eq!(
        (mempool.dropped(first.id()), mempool.ethereum_transaction(hash(&first))),
        (Some(&first), None)
    );
    assert_eq!(mempool.add(first, Nonce(0), NOW), Err(Refused::NonceTaken(Nonce(1))));

    mempool.remove(higher.id());
    mempool.add(native, Nonce(0), NOW).unwrap();
    assert_eq!(mempool.add(higher, Nonce(0), NOW), Err(Refused::NonceTaken(Nonce(1))));
}

#[test]
fn c32_a_native_cancellation_replaces_an_ethereum_transaction_and_yields_to_no_fee() {
    let mut mempool = small();
    let chain = ChainId([1; 32]);
    let marker = quorate_types::transaction::replacement_marker(NOW).instruction;
    let body = TransactionBody::new(chain, SENDER.account(), Nonce(1), vec![marker]).unwrap();
    let cancellation = Transaction::sign(body, chain, &[&SecretKey::from_seed(&[1; 32])]).unwrap();
    mempool.add(offer(1, 5, 0), Nonce(0), NOW).unwrap();
    mempool.add(cancellation, Nonce(0), NOW).unwrap();
    assert_eq!((mempool.len(), mempool.ethereum_ids.len()), (1, 0));
    assert_eq!(mempool.add(offer(1, 6, 0), Nonce(0), NOW), Err(Refused::NonceTaken(Nonce(1))));
}

#[test]
fn a_replacement_in_a_full_mempool_must_fit_into_its_rival_s_place() {
    let bytes_max = 3 * offer(1, 0, 0).bytes().len() + 10;
    let mut mempool = Mempool::new(Limits { transactions_max: 3, bytes_max, ..Limits::default() });
    (1..4).for_each(|nonce| mempool.add(offer(nonce, 0, 0), Nonce(0), NOW).unwrap());
    assert!(mempool.add(offer(1, 1, 11), Nonce(0), NOW).is_err());
    assert_eq!(mempool.with_nonce(SENDER.account(), Nonce(1)), Some(&offer(1, 0, 0)));
    assert_eq!(mempool.insert(offer(1, 1, 10), None, Nonce(0), NOW), Ok(Vec::new()));
}

#[test]
fn a_deferred_account_stays_so_after_a_replacement_but_is_checked_first() {
    let mut mempool = Mempool::new(Limits::default());
    let next = |_| Some(Nonce(0));
    (0..=u8::MAX).for_each(|from| mempool.add(transaction(from, 0, 0), Nonce(0), NOW).unwrap());
    (0..3).for_each(|nonce| mempool.add(offer(nonce, 0, 0), Nonce(0), NOW).unwrap());
    assert!(!mempool.upcoming(Height(1), next, |_| Eligibility::None).any);
    let replacement = offer(0, 1, 0);
    mempool.add(replacement.clone(), Nonce(0), NOW).unwrap();
    assert!(!mempool.fills(1, usize::MAX));
    let eligibility =
        |one: &Transaction| if *one == replacement { Eligibility::Due } else { Eligibility::None };
    assert!(mempool.upcoming(Height(1), next, eligibility).any);
}

#[test]
fn a_replacement_of_the_next_transaction_evicts_deferred_ones() {
    let other = transaction(1, 0, 0);
    let first = offer(0, 0, 0);
    let mut mempool =
        Mempool::new(Limits { bytes_max: other.bytes().len() + first.bytes().len(), ..Limits::default() });
    [other, first].into_iter().for_each(|one| mempool.add(one, Nonce(0), NOW).unwrap());
    assert!(!mempool.upcoming(Height(1), |_| Some(Nonce(0)), |_| Eligibility::None).any);
    mempool.add(offer(0, 1, 10), Nonce(0), NOW).unwrap();
    assert_eq!(mempool.of_account(SENDER.account()).collect::<Vec<_>>(), [&offer(0, 1, 10)]);
}

#[test]
fn the_committed_transaction_is_charged_and_not_its_replacement() {
    let mut mempool = small();
    let parameters = Parameters::default();
    let payer = Account::new(None, Roles::MEMBER);
    let costly = offer(0, 0, 0);
    let cheap = offer(0, 1, 0);
    let whole_block = Claim::new(&costly, &payer, parameters.block_work_max, &parameters);
    mempool.insert(costly.clone(), Some(whole_block), Nonce(0), NOW).unwrap();
    mempool.insert(cheap.clone(), Some(Claim::new(&cheap, &payer, 1, &parameters)), Nonce(0), NOW).unwrap();
    mempool.committed(Height(1), &[costly], |_| Some(whole_block));
    assert!(mempool.is_empty() && !mempool.fair.had_room);
}

proptest! {
    #![proptest_config(ProptestConfig { cases: 64, rng_seed: RngSeed::Fixed(32), ..ProptestConfig::default() })]

    #[test]
    fn the_highest_offer_for_each_nonce_is_kept_and_counted(
        offers in prop::collection::vec((0u8..6, 0u8..20, 0u8..40), 1..40),
    ) {
        let mut pool = Mempool::new(Limits::default());
        let mut best = BTreeMap::new();
        for (nonce, fee, input) in offers {
            let new = offer(nonce, fee, input);
            let is_best = best.get(&nonce).is_none_or(|(old, _)| fee > *old);
            prop_assert_eq!(pool.add(new.clone(), Nonce(0), NOW).is_ok(), is_best);
            if is_best {
                best.insert(nonce, (fee, new));
            }
            let all: Vec<_> = best.values().map(|(_, transaction)| transaction.clone()).collect();
            let (ready, gapped) = all.split_at((0u8..).take_while(|nonce| best.contains_key(nonce)).count());
            let bytes = |some: &[Transaction]| some.iter().map(|one| one.bytes().len()).sum::<usize>();
            prop_assert_eq!((pool.len(), pool.ethereum_ids.len(), pool.bytes()), (all.len(), all.len(), bytes(&all)));
            prop_assert_eq!((pool.oldest().count(), pool.shares.total().gapped.bytes), (ready.len(), bytes(gapped)));
            prop_assert!(all.iter().all(|one| pool.ethereum_transaction(hash(one)) == Some(one)));
            prop_assert_eq!(pool.batch(Height(1), 100, 1 << 20, |_| Some(Nonce(0)), |_| true), ready);
        }
    }
}
