//! An account that emits large logs slows down only itself.

use super::*;
use quorate_types::codec::List;
use quorate_types::contracts::Log;
use quorate_types::receipt::{Event, ReceiptStatus};
use quorate_types::state::StateError;
use quorate_types::{Address, Amount};

struct Empty;

impl StateReader for Empty {
    fn get(&self, _: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(None)
    }
}

fn call(seed: u8, gas: u64) -> Transaction {
    let key = SecretKey::from_seed(&[seed; 32]);
    let step = Instruction::CallContract {
        address: Address([1; 20]),
        value: Amount(0),
        gas,
        input: Bytes::default(),
    };
    let body = TransactionBody::new(CHAIN, key.public().into(), Nonce(0), vec![step]).unwrap();
    Transaction::sign(body, CHAIN, &[&key]).unwrap()
}

fn logged(transaction: &Transaction, bytes: usize) -> Receipt {
    let log = Log::new(Address([1; 20]), List::default(), Bytes::new(vec![0; bytes]).unwrap());
    let logs = List::new(vec![log]).unwrap();
    let contracts = List::default();
    let balances = List::default();
    let events =
        List::new(vec![Event::ContractRan { gas_used: 1, created: None, contracts, logs, balances }])
            .unwrap();
    Receipt { transaction: transaction.id(), status: ReceiptStatus::Success, events }
}

#[test]
fn a_heavy_writer_leaves_enough_for_the_highest_gas_limit() {
    let mut pace = WriteThrottle::new();
    let heavy = call(1, 360_000);
    let light = call(2, TRANSACTION_GAS_MAX);
    pace.find_heavy_writers(
        &Empty,
        &[heavy.clone(), light.clone()],
        &[logged(&heavy, 40_000), logged(&light, 32)],
        41_000,
    );
    // A bucket that is dated in the future does not refill during the test.
    pace.bucket = Bucket { spent: 1, at: Instant::now() + Duration::from_secs(3_600) };
    let rest =
        std::iter::successors(Some(pace.allowance()), |left| left.after(&Empty, &heavy)).last().unwrap();
    assert!(rest.expected > EXCESS_MAX / 3, "proposals in flight hold back what it may write");
    assert_eq!(rest.after(&Empty, &light).map(|after| after.expected), Some(rest.expected));
}

#[test]
fn r41_only_a_senders_own_recent_writes_excuse_its_call() {
    let mut pace = WriteThrottle::new();
    let calls = [call(1, 360_000), call(2, 360_000)];
    pace.find_heavy_writers(&Empty, &calls, &[logged(&calls[0], 40_000), logged(&calls[1], 32)], 41_000);
    pace.heavy_writers[0].1 += Duration::from_secs(3_600);
    assert_eq!(calls.each_ref().map(|call| pace.paces(&Empty, call)), [true, false]);
    pace.heavy_writers[0].1 = Instant::now() - PACED_FOR;
    assert!(
        !pace.paces(&Empty, &calls[0]),
        "a primary that keeps the bucket low cannot censor it for longer"
    );
}

#[test]
fn r41_changes_of_storage_excuse_a_caller_only_if_nobody_else_can_have_made_them() {
    let calls = [call(1, 9_000_000), call(2, 9_000_000)];
    let receipts = calls.each_ref().map(|call| logged(call, 32));
    for (count, written, expected) in [(1, 100_000, 1), (1, 1_000, 0), (2, 100_000, 0)] {
        let mut pace = WriteThrottle::new();
        pace.find_heavy_writers(&Empty, &calls[..count], &receipts[..count], written);
        assert_eq!(pace.heavy_writers.len(), expected, "{count} calls wrote {written} bytes");
    }
}

#[test]
fn r41_an_account_that_rewrites_large_entries_does_not_end_the_term() {
    let mut node = node();
    node.commit_all(vec![heaviest(0)]);
    node.mempool.pace.heavy_writers[0].1 += Duration::from_secs(3_600);
    let after = |ms: u64| TimestampMs(crate::mempool::service::jobs::mempool_time().0 + ms);
    node.insert(&[heaviest(1)]);
    assert_eq!(node.mempool.overdue(after(10_000)), None);
    node.commit_all(vec![heaviest(1)]);
    let payment = transaction(2, 100);
    node.insert(std::slice::from_ref(&payment));
    assert_eq!(
        node.mempool.overdue(after(20_000)),
        Some(payment.id()),
        "the throttle does not hold back its payment"
    );
}

#[test]
fn a_few_logs_do_not_excuse_the_omission_of_a_call() {
    let eligibility = |spent| {
        let bucket = Bucket { spent, at: Instant::now() + Duration::from_secs(3_600) };
        WriteThrottle { bucket, ..WriteThrottle::new() }.allowance().eligibility(&Empty, &call(2, 1_000_000))
    };
    let spent = [10_000, EXCESS_MAX - EXCESS_PER_SECOND, EXCESS_MAX];
    assert_eq!(spent.map(eligibility), [Eligibility::Due, Eligibility::Excused, Eligibility::None]);
}
