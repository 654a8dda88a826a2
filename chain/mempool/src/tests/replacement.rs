//! Tests of the replacement of native transactions, and of the room that a replacement takes.

use super::*;
use quorate_types::parameters::Parameters;
use quorate_types::state::{Account, Roles};
use quorate_types::transaction::replacement_marker;

/// Returns the first payment of account 1, with a memo of this length and, if `time_ms` is given, a replacement marker.
fn payment(memo_bytes: usize, time_ms: Option<u64>) -> Transaction {
    let key = SecretKey::from_seed(&[1; 32]);
    let chain = ChainId([1; 32]);
    let memo = Bytes::new(vec![7; memo_bytes]).unwrap();
    let mut steps = vec![Instruction::Transfer {
        to: AccountId([9; 32]),
        asset: AssetId::NATIVE,
        amount: Amount(1),
        memo,
    }];
    steps.extend(time_ms.map(|time_ms| replacement_marker(TimestampMs(time_ms)).instruction));
    let body = TransactionBody::new(chain, key.public().into(), Nonce(0), steps).unwrap();
    Transaction::sign(body, chain, &[&key]).unwrap()
}

/// Returns a mempool that has no byte to spare.
fn filled_with(transactions: &[Transaction]) -> Mempool {
    let bytes_max = transactions.iter().map(|one| one.bytes().len()).sum();
    let mut mempool = Mempool::new(Limits { bytes_max, ..Limits::default() });
    transactions.iter().for_each(|one| mempool.add(one.clone(), Nonce(0), NOW).unwrap());
    mempool
}

#[test]
fn only_a_later_marker_replaces_a_native_transaction() {
    let mut mempool = small();
    let taken = Err(Refused::NonceTaken(Nonce(0)));
    let [first, second, third] = [None, Some(5), Some(6)].map(|time_ms| payment(0, time_ms));
    mempool.add(first.clone(), Nonce(0), NOW).unwrap();
    assert_eq!(mempool.add(payment(1, None), Nonce(0), NOW), taken);
    assert_eq!([&first, &second].map(|one| mempool.is_replacement(one)), [false, true]);
    assert_eq!(mempool.insert(second.clone(), None, Nonce(0), NOW), Ok(Vec::new()));
    assert_eq!(mempool.dropped(first.id()), Some(&first));
    for other in [first, payment(0, Some(4)), payment(1, Some(5))] {
        assert_eq!(mempool.add(other, Nonce(0), NOW), taken);
    }
    mempool.add(third.clone(), Nonce(0), NOW).unwrap();
    assert_eq!(mempool.add(second, Nonce(0), NOW), taken);
    assert_eq!(mempool.batch(Height(1), 9, 1 << 20, |_| Some(Nonce(0)), |_| true), [third]);
}

#[test]
fn a_replacement_evicts_only_for_its_growth() {
    let [one, two, three] = [1, 2, 3].map(|nonce| transaction(2, nonce, 0));
    let mut mempool = filled_with(&[payment(200, None), one, two, three.clone()]);
    // The whole replacement is longer than one of the others.
    assert_eq!(mempool.insert(payment(200, Some(1)), None, Nonce(0), NOW), Ok(vec![three]));
}

#[test]
fn a_replacement_whose_rival_is_evicted_makes_room_for_its_whole_length() {
    let rival = payment(100, None);
    let other = transaction(2, 0, 0);
    let longer = payment(150, Some(1));
    let mut mempool = filled_with(&[rival.clone(), other.clone()]);
    mempool.defer(&[rival.body().account, other.body().account]);
    assert_eq!(mempool.insert(longer.clone(), None, Nonce(0), NOW), Ok(vec![rival, other]));
    assert_eq!((mempool.len(), mempool.bytes()), (1, longer.bytes().len()));
}

#[test]
fn a_committed_transaction_is_charged_although_its_replacement_has_left() {
    let mut mempool = small();
    let parameters = Parameters::default();
    let costly = payment(0, None);
    let replacement = payment(0, Some(1));
    let payer = Account::new(None, Roles::MEMBER);
    let whole_block = Claim::new(&costly, &payer, parameters.block_work_max, &parameters);
    for one in [transaction(2, 0, 0), costly.clone(), replacement.clone()] {
        mempool.add(one, Nonce(0), NOW).unwrap();
    }
    mempool.remove(replacement.id());
    mempool.committed(Height(1), &[costly], |_| Some(whole_block));
    assert!(!mempool.fair.had_room);
}
