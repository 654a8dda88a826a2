//! Tests of the mempool's ordering and limits. `fairness.rs` tests eviction, and `shares.rs` the shares of
//! organisations and payers.

mod ethereum;
mod fairness;
mod replacement;
mod shares;

use super::*;
use quorate_types::codec::Bytes;
use quorate_types::crypto::SecretKey;
use quorate_types::ids::{Amount, AssetId, ChainId};
use quorate_types::instruction::Instruction;
use quorate_types::transaction::TransactionBody;

const NOW: TimestampMs = TimestampMs(1_000);

fn transaction(from: u8, nonce: u64, valid_until: u64) -> Transaction {
    let key = SecretKey::from_seed(&[from; 32]);
    let transfer = Instruction::Transfer {
        to: AccountId([9; 32]),
        asset: AssetId::NATIVE,
        amount: Amount(1),
        memo: Bytes::default(),
    };
    let chain = ChainId([1; 32]);
    let account = key.public().into();
    let body = TransactionBody::new(chain, account, Nonce(nonce), vec![transfer]).unwrap();
    let body = TransactionBody { valid_until: Height(valid_until), ..body };
    Transaction::sign(body, chain, &[&key]).unwrap()
}

impl Mempool {
    /// Inserts a transaction without a claim, and ignores evictions.
    fn add(&mut self, transaction: Transaction, next: Nonce, now: TimestampMs) -> Result<(), Refused> {
        self.insert(transaction, None, next, now).map(drop)
    }
}

fn small() -> Mempool {
    Mempool::new(Limits {
        transactions_max: 8,
        bytes_max: 1 << 20,
        per_account_max: 4,
        gapped_max: 3,
        age_max_ms: 100,
    })
}

fn nonces(batch: &[Transaction]) -> Vec<u64> {
    batch.iter().map(|t| t.body().nonce.0).collect()
}

#[test]
fn accounts_take_turns_and_nonces_keep_their_order() {
    let mut mempool = small();
    for nonce in [2, 0, 1] {
        mempool.add(transaction(1, nonce, 0), Nonce(0), NOW).unwrap();
    }
    mempool.add(transaction(2, 0, 0), Nonce(0), NOW).unwrap();
    mempool.add(transaction(3, 1, 0), Nonce(0), NOW).unwrap();
    let batch = mempool.batch(Height(1), 100, 1 << 20, |_| Some(Nonce(0)), |_| true);
    assert_eq!(nonces(&batch), [0, 0, 1, 2], "one of each account first; a gap waits");
    let first = mempool.batch(Height(1), 1, 1 << 20, |_| Some(Nonce(0)), |_| true)[0].body().account;
    assert_eq!(first, batch[0].body().account, "it stands first in the line");
    assert!(mempool.batch(Height(1), 100, 10, |_| Some(Nonce(0)), |_| true).is_empty(), "bytes are bounded");
    let includable = |nonce: u64, admitted: bool| {
        let found = mempool.includable(Height(1), move |_| Some(Nonce(nonce)), move |_| admitted);
        found.map(Transaction::id).collect::<Vec<_>>()
    };
    assert_eq!(includable(0, true), [transaction(1, 0, 0).id(), transaction(2, 0, 0).id()]);
    assert_eq!(includable(2, true), [transaction(1, 2, 0).id()]);
    assert_eq!(includable(2, false), []);
    assert_eq!(includable(3, true), []);
    mempool.committed(Height(1), &batch[..1], |_| None);
    let second = mempool.batch(Height(2), 1, 1 << 20, |_| Some(Nonce(0)), |_| true)[0].body().account;
    assert_ne!(first, second, "and then last");
}

#[test]
fn r33_relayed_transactions_come_after_their_predecessors_whenever_they_arrived() {
    let mut mempool = small();
    for (from, nonce) in [(1, 2), (2, 0), (1, 1), (1, 0)] {
        mempool.add(transaction(from, nonce, 0), Nonce(0), NOW).unwrap();
    }
    let relayed: Vec<_> = mempool.relayed(None, NOW).cloned().collect();
    assert_eq!(relayed, [(1, 0), (2, 0), (1, 1), (1, 2)].map(|(from, nonce)| transaction(from, nonce, 0)));
}

#[test]
fn r41_a_transaction_is_overdue_by_its_own_arrival_and_not_by_its_turn() {
    let mut mempool = small();
    let at = TimestampMs;
    let [first, second, gapped, other] =
        [(1, 0), (1, 1), (2, 1), (3, 0)].map(|(from, n)| transaction(from, n, 0));
    for (transaction, ms) in [(&gapped, 1), (&first, 10), (&second, 10), (&other, 20)] {
        mempool.add(transaction.clone(), Nonce(0), at(ms)).unwrap();
    }
    assert_eq!([9, 10].map(|ms| mempool.overdue(at(ms), |_| true)), [None, Some(&first)]);
    mempool.committed(Height(1), &[first], |_| None);
    assert_eq!(mempool.overdue(at(10), |_| true), Some(&second));
    assert_eq!(mempool.overdue(at(20), |one| *one != other), Some(&second));
    mempool.excuse(second.id());
    assert_eq!(mempool.overdue(at(10), |_| true), None);
}

#[test]
fn the_search_for_an_overdue_transaction_looks_at_a_limited_number_of_deferred_accounts() {
    let mut mempool = Mempool::new(Limits::default());
    let template = transaction(1, 0, 0);
    let mut checked = 0;
    for number in 0..=block_selection::DEFERRED_MAX as u64 {
        let mut account = AccountId([0; 32]);
        account.0[..8].copy_from_slice(&number.to_le_bytes());
        let body = TransactionBody { account, ..template.body().clone() };
        let signatures = vec![(quorate_types::PublicKey(account.0), quorate_types::Signature([3; 64]))];
        mempool.add(Transaction::with_signatures(body, signatures).unwrap(), Nonce(0), NOW).unwrap();
        mempool.defer(&[account]);
    }
    let reject = |_: &Transaction| {
        checked += 1;
        false
    };
    assert_eq!(mempool.overdue(NOW, reject), None);
    assert_eq!(checked, block_selection::DEFERRED_MAX);
}

#[test]
fn r38_the_first_of_each_account_stands_in_line() {
    let mut mempool = small();
    let oldest = |mempool: &Mempool, next: [u64; 3]| {
        let next = move |id: AccountId| {
            (1..=3u8)
                .find(|from| transaction(*from, 0, 0).body().account == id)
                .map(|from| Nonce(next[usize::from(from) - 1]))
        };
        let found = mempool.includable(Height(1), next, |_| true).map(Transaction::id);
        found.collect::<Vec<_>>()
    };
    for (from, nonce) in [(3, 1), (3, 0), (1, 0), (2, 0), (2, 1)] {
        mempool.add(transaction(from, nonce, 0), Nonce(0), NOW).unwrap();
    }
    let [one, two, three] = [1, 2, 3].map(|from| transaction(from, 0, 0).id());
    assert_eq!(oldest(&mempool, [0; 3]), [three, one, two]);
    mempool.committed(Height(1), &[transaction(3, 0, 0), transaction(2, 0, 0)], |_| None);
    let [second, third] = [2, 3].map(|from| transaction(from, 1, 0).id());
    assert_eq!(oldest(&mempool, [0, 1, 1]), [one, third, second], "who was served is last");
    mempool.excuse(one);
    mempool.excuse(two);
    assert!(mempool.is_excused(one) && !mempool.is_excused(two), "that one is gone");
    mempool.committed(Height(2), &[transaction(1, 0, 0)], |_| None);
    assert!(!mempool.is_excused(one), "nothing is kept of what has left");
    assert_eq!(oldest(&mempool, [1; 3]), [third, second]);
    assert_eq!(mempool.round_robin.order().count(), 2);
}

#[test]
fn what_does_not_fit_is_refused_with_its_reason() {
    let mut mempool = small();
    mempool.add(transaction(1, 5, 0), Nonce(5), NOW).unwrap();
    assert_eq!(mempool.add(transaction(1, 5, 0), Nonce(5), NOW), Err(Refused::Duplicate));
    assert_eq!(mempool.add(transaction(1, 5, 7), Nonce(5), NOW), Err(Refused::NonceTaken(Nonce(5))));
    for nonce in [4, 9] {
        let refused = Refused::Nonce { expected: Nonce(5), found: Nonce(nonce), ahead_max: 4 };
        assert_eq!(mempool.add(transaction(1, nonce, 0), Nonce(5), NOW), Err(refused));
    }
    for from in 2..9 {
        mempool.add(transaction(from, 0, 0), Nonce(0), NOW).unwrap();
    }
    assert_eq!(mempool.add(transaction(9, 0, 0), Nonce(0), NOW), Err(Refused::Full));
    assert_eq!(mempool.len(), 8);
}

#[test]
fn committed_and_expired_transactions_leave() {
    let mut mempool = small();
    let rival = transaction(1, 1, 50);
    for t in [transaction(1, 0, 0), rival.clone(), transaction(1, 2, 0), transaction(2, 0, 6)] {
        mempool.add(t, Nonce(0), NOW).unwrap();
    }
    mempool.committed(Height(5), &[transaction(1, 0, 0), transaction(1, 1, 0)], |_| None);
    assert!(!mempool.contains(rival.id()), "its nonce was used by another");
    assert_eq!(mempool.len(), 2);
    assert!(mempool.batch(Height(7), 9, 1 << 20, |_| Some(Nonce(0)), |_| true).is_empty(), "expired at 7");
    mempool.committed(Height(6), &[], |_| None);
    assert_eq!(mempool.len(), 1);
    mempool.committed(Height(7), &[transaction(1, 2, 0)], |_| None);
    assert!(mempool.is_empty());
    assert_eq!((mempool.bytes(), mempool.accounts.len()), (0, 0));
}

#[test]
fn a_pool_is_filled_with_bytes_and_takes_no_more() {
    let bytes = |count| (1..=count).map(|from| transaction(from, 0, 0).bytes().len()).sum();
    let limits =
        |bytes_max| Limits { transactions_max: 8, bytes_max, per_account_max: 4, ..Limits::default() };
    for (bytes_max, last) in [(bytes(3), Ok(())), (bytes(3) - 1, Err(Refused::Full))] {
        let mut mempool = Mempool::new(limits(bytes_max));
        for from in 1..3 {
            mempool.add(transaction(from, 0, 0), Nonce(0), NOW).unwrap();
        }
        assert_eq!(mempool.add(transaction(3, 0, 0), Nonce(0), NOW), last);
        assert!(mempool.bytes() <= bytes_max);
    }
}

fn ids(mempool: &Mempool) -> Vec<(u8, u64)> {
    let key = |from| SecretKey::from_seed(&[from; 32]).public().into();
    let name = |t: &Transaction| (1..9).find(|from| t.body().account == key(*from)).unwrap();
    mempool.oldest().map(|(_, t)| (name(t), t.body().nonce.0)).collect()
}

#[test]
fn so_many_wait_for_one_that_is_missing_and_then_it_must_come_first() {
    let mut mempool = small();
    for (from, nonce) in [(1, 1), (1, 2), (2, 3)] {
        mempool.add(transaction(from, nonce, 0), Nonce(0), NOW).unwrap();
    }
    assert_eq!((mempool.gapped(), mempool.len()), (3, 3));
    let refused = Refused::Gapped { missing: Nonce(0), found: Nonce(1) };
    assert_eq!(mempool.add(transaction(3, 1, 0), Nonce(0), NOW), Err(refused));
    assert!(mempool.batch(Height(1), 9, 1 << 20, |_| Some(Nonce(0)), |_| true).is_empty());
    assert!(ids(&mempool).is_empty());
    mempool.add(transaction(1, 0, 0), Nonce(0), NOW).unwrap();
    assert_eq!(mempool.gapped(), 1, "those behind it have what they waited for");
    mempool.add(transaction(3, 1, 0), Nonce(0), NOW).unwrap();
    mempool.add(transaction(1, 3, 0), Nonce(0), NOW).unwrap();
    let refused = Refused::Gapped { missing: Nonce(0), found: Nonce(2) };
    mempool.add(transaction(4, 3, 0), Nonce(0), NOW).unwrap();
    assert_eq!(mempool.add(transaction(4, 2, 0), Nonce(0), NOW), Err(refused));
    // A nonce that a committed block has used does not count as missing.
    mempool.committed(Height(1), &[transaction(4, 2, 0)], |_| None);
    assert_eq!(mempool.gapped(), 2);
    assert_eq!(ids(&mempool), [(1, 1), (1, 2), (1, 0), (1, 3), (4, 3)], "as they came");
}

#[test]
fn what_was_passed_on_is_passed_on_again_in_turn_until_it_has_left() {
    let mut mempool = small();
    let all: Vec<_> = (1..5).map(|from| transaction(from, 0, 0)).collect();
    for one in &all {
        mempool.add(one.clone(), Nonce(0), NOW).unwrap();
        mempool.sent(one.id(), NOW);
    }
    let at = |later| TimestampMs(NOW.0 + later);
    assert!(mempool.send_again(at(9), 10, 9, 1 << 20).is_empty(), "it was a moment ago");
    assert_eq!(mempool.send_again(at(10), 10, 3, 1 << 20), all[..3]);
    let both = all[3].bytes().len() + all[0].bytes().len() + 8;
    assert_eq!(mempool.send_again(at(25), 10, 9, both - 1), all[3..], "no room for another");
    assert_eq!(mempool.send_again(at(25), 10, 9, both), all[..2]);
    mempool.committed(Height(1), &all[2..3], |_| None);
    assert!(mempool.send_again(at(25), 10, 9, 1 << 20).is_empty());
    assert_eq!(mempool.send_again(at(35), 10, 9, 1 << 20), [all[3].clone(), all[0].clone(), all[1].clone()]);
    // Transactions that have left the mempool are forgotten, however many are relayed.
    for _ in 0..2 * LEFT_MAX {
        mempool.sent(all[2].id(), NOW);
    }
    assert!(mempool.sent.len() <= 2 * mempool.len() + LEFT_MAX);
}

#[test]
fn what_waits_too_long_is_given_up() {
    let mut mempool = small();
    for (from, at) in [(1, 0), (2, 0), (3, 60)] {
        mempool.add(transaction(from, 0, 0), Nonce(0), TimestampMs(NOW.0 + at)).unwrap();
    }
    mempool.add(transaction(1, 1, 0), Nonce(0), TimestampMs(NOW.0 + 70)).unwrap();
    mempool.committed(Height(1), &[transaction(2, 0, 0)], |_| None);
    assert!(mempool.expire(TimestampMs(NOW.0 + 99)).is_empty());
    assert_eq!(mempool.expire(TimestampMs(NOW.0 + 100)), [transaction(1, 0, 0)]);
    assert_eq!((mempool.len(), mempool.gapped()), (2, 1), "what is behind it waits for another in its place");
    mempool.add(transaction(1, 0, 5), Nonce(0), NOW).unwrap();
    assert_eq!(ids(&mempool), [(3, 0), (1, 1), (1, 0)]);
    assert_eq!(mempool.expire(TimestampMs(u64::MAX)).len(), 3);
    assert_eq!((mempool.len(), mempool.bytes(), mempool.gapped(), mempool.accounts.len()), (0, 0, 0, 0));
}

#[test]
fn what_has_left_takes_no_memory() {
    let mut mempool = small();
    for height in 1..=3 * LEFT_MAX as u64 {
        let next = transaction(1, height - 1, 0);
        mempool.add(next.clone(), Nonce(height - 1), NOW).unwrap();
        mempool.sent(next.id(), NOW);
        mempool.committed(Height(height), &[next], |_| None);
        assert!(mempool.sent.len() <= LEFT_MAX + 3);
    }
    assert!(mempool.is_empty() && mempool.accounts.is_empty());
    // This holds even if a block could have included the transaction long ago.
    let next = transaction(1, 0, u64::MAX);
    mempool.add(next.clone(), Nonce(0), NOW).unwrap();
    mempool.committed(Height(1), &[next], |_| None);
    assert!(mempool.expiries.is_empty() && mempool.arrivals.first().is_none());
}

mod model {
    use super::*;
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(ProptestConfig::with_cases(64))]

        /// After any sequence of insertions and commits, the counters match the content, and a batch has each
        /// account's next transactions in nonce order.
        #[test]
        fn counts_and_batches_are_right(steps in prop::collection::vec((1u8..4, 0u64..6, 0u8..3), 1..60)) {
            let mut pool = small();
            let mut next = [0u64; 4];
            for (from, nonce, what) in steps {
                let at = usize::from(from);
                let one = transaction(from, nonce, 0);
                if what == 0 && nonce == next[at] {
                    next[at] += 1;
                    pool.committed(Height(1), &[one], |_| None);
                } else {
                    let _ = pool.add(one, Nonce(next[at]), NOW);
                }
                let all: Vec<_> = pool.ids.values().collect();
                let mut gapped = 0;
                for (account, nonce) in &all {
                    let from = (1..4).find(|i| transaction(*i, 0, 0).body().account == *account).unwrap();
                    let first = next[usize::from(from)];
                    prop_assert!(nonce.0 >= first);
                    gapped += usize::from((first..nonce.0).any(|n| !all.contains(&&(*account, Nonce(n)))));
                }
                prop_assert_eq!(pool.gapped(), gapped);
                prop_assert_eq!(pool.oldest().count(), all.len() - gapped);
                let nonces = |account| {
                    let from = (1..4).find(|i| transaction(*i, 0, 0).body().account == account).unwrap();
                    next[usize::from(from)]
                };
                let batch = pool.batch(Height(1), 9, 1 << 20, |account| Some(Nonce(nonces(account))), |_| true);
                prop_assert_eq!(batch.len(), pool.len() - gapped);
            }
        }
    }
}

/// A transaction that the `admit` callback rejects uses no space in the block, and its account moves behind
/// the others once it is deferred.
#[test]
fn what_is_not_admitted_keeps_nobody_out() {
    let mut mempool = small();
    for from in 1..=4 {
        mempool.add(transaction(from, 0, 0), Nonce(0), NOW).unwrap();
    }
    let good = transaction(4, 0, 0);
    let id = good.id();
    let bytes = good.bytes().len();
    let admit = |one: &Transaction| one.id() == id;
    assert_eq!(mempool.batch(Height(1), 1, bytes, |_| Some(Nonce(0)), admit)[..], [good]);
    let first = |mempool: &Mempool| {
        mempool.includable(Height(1), |_| Some(Nonce(0)), |_| true).next().map(|one| one.body().account)
    };
    let of = |from: u8| transaction(from, 0, 0).body().account;
    assert_eq!(first(&mempool), Some(of(1)));
    mempool.defer(&[of(1), of(2), of(3), of(9)]);
    assert_eq!(first(&mempool), Some(of(4)));
    assert_eq!(
        (mempool.round_robin.order().count(), mempool.round_robin.deferred().count(), mempool.len()),
        (1, 3, 4)
    );
}

/// Only includable transactions count towards a full block. Those behind a missing nonce do not.
#[test]
fn what_waits_behind_a_gap_fills_no_block() {
    let mut mempool = small();
    let bytes = transaction(1, 0, 0).bytes().len();
    let sum = |mempool: &Mempool| {
        let queues = mempool.accounts.values();
        let of_one = |queue: &Queue| {
            let all =
                (0..9).map(Nonce).filter(|nonce| *nonce >= queue.end()).filter_map(|nonce| queue.get(nonce));
            all.map(|one| one.bytes().len()).sum::<usize>()
        };
        queues.map(of_one).sum::<usize>()
    };
    let gapped = |mempool: &Mempool| {
        let all = mempool.shares.total().gapped;
        (all.transactions, all.bytes)
    };
    for nonce in [1, 3, 2] {
        mempool.add(transaction(1, nonce, 0), Nonce(0), NOW).unwrap();
        assert!(!mempool.fills(1, 1) && gapped(&mempool) == (mempool.len(), sum(&mempool)));
    }
    mempool.add(transaction(1, 0, 0), Nonce(0), NOW).unwrap();
    assert!(mempool.fills(4, usize::MAX) && mempool.fills(9, 4 * bytes) && !mempool.fills(5, 4 * bytes + 1));
    assert!(mempool.remove(transaction(1, 1, 0).id()).is_some());
    assert_eq!(gapped(&mempool), (2, sum(&mempool)));
    mempool.committed(Height(1), &[transaction(1, 2, 0)], |_| None);
    assert_eq!((mempool.len(), gapped(&mempool)), (1, (0, 0)));
    mempool.add(transaction(2, 2, 5), Nonce(0), NOW).unwrap();
    mempool.committed(Height(5), &[], |_| None);
    assert_eq!((gapped(&mempool).1, mempool.bytes()), (0, bytes), "expired behind its gap");
}
