//! Tests of the mempool's responses to other tasks.

mod shares;

use super::test_pipeline::{Pipeline, commit};
use super::*;
use crate::messages::{BatchRequest, Insertion};
use crate::network::wire_format::{BATCH_BYTES_MAX, Batch};
use crate::test_support::{CHAIN, transaction, transactions};
use quorate_ledger::fixture::next_block;
use quorate_types::codec::encode;
use quorate_types::crypto::SecretKey;
use quorate_types::transaction::replacement_marker;
use quorate_types::{Rejection, TransactionBody};
use tokio::sync::oneshot;

/// The transactions are sized so that fifteen fill a batch exactly.
#[test]
fn what_others_are_told_of_fits_into_a_batch() {
    let each = BATCH_BYTES_MAX / 15 - 4;
    for (longer, told) in [(0, 15), (1, 14)] {
        let mut mempool = Pipeline::open().mempool;
        let mut all = transactions(0..1, each + longer);
        all.extend(transactions(1..16, each));
        for transaction in &all {
            assert!(mempool.insert_one(transaction.clone()).is_ok());
        }
        let oldest = mempool.oldest(None, Duration::ZERO);
        assert_eq!(oldest, all[..told], "in their order");
        let batch = encode(&Batch::new(oldest).unwrap());
        assert!(batch.len() <= quorate_p2p::GOSSIP_BATCH_BYTES_MAX);
    }
}

#[test]
fn what_clients_brought_is_sent_again_and_what_others_sent_is_not() {
    let mut mempool = Pipeline::open().mempool;
    let all = transactions(0..40, BATCH_BYTES_MAX / 15 - 4);
    let client = |at: u64| at.is_multiple_of(2).then(|| oneshot::channel().0);
    let insertion = |(at, transaction): (u64, &Transaction)| Insertion {
        transaction: transaction.clone(),
        client: client(at),
    };
    let first = mempool.insert((0..).zip(&all).map(insertion).collect());
    assert!(first.iter().eq(all.iter().step_by(2)));
    let sent = mempool.sent_before(Duration::ZERO, 2);
    let own: Vec<_> = all.into_iter().step_by(2).collect();
    assert_eq!(sent, [own[..15].to_vec(), own[15..].iter().chain(&own[..10]).cloned().collect()]);
    assert!(mempool.sent_before(Duration::from_secs(3_600), 2).is_empty());
}

/// A rejected transaction must not be forwarded, because its client may pay with another one and would then
/// pay twice.
#[test]
fn what_the_pool_refuses_goes_to_nobody() {
    let mut mempool = Pipeline::open().mempool;
    for (bytes, is_taken) in [(1, true), (2, false), (1, false)] {
        let (client, mut verdict) = oneshot::channel();
        let transaction = transaction(0, bytes);
        let passed_on = mempool.insert(vec![Insertion { transaction, client: Some(client) }]);
        assert_eq!((passed_on.len(), verdict.try_recv().unwrap().is_ok()), (usize::from(is_taken), is_taken));
    }
}

#[test]
fn a_cancellation_is_forwarded_and_counted_but_only_the_sender_can_sign_one() {
    let mut mempool = Pipeline::open().mempool;
    let payment = transaction(1, 1);
    let account = payment.body().account;
    let marker = replacement_marker(now()).instruction;
    let body = TransactionBody::new(CHAIN, account, Nonce(1), vec![marker]).unwrap();
    let [own, foreign] = [1, 2]
        .map(|seed| Transaction::sign(body.clone(), CHAIN, &[&SecretKey::from_seed(&[seed; 32])]).unwrap());
    for (transaction, expected) in [
        (payment.clone(), Ok(())),
        (foreign, Err(Rejection::Unauthorised(account))),
        (own, Ok(())),
        (payment, Err(Rejection::NonceTaken(Nonce(1)))),
    ] {
        let (client, mut verdict) = oneshot::channel();
        let forwarded = mempool.insert(vec![Insertion { transaction, client: Some(client) }]);
        assert_eq!(forwarded.len(), usize::from(expected.is_ok()));
        assert_eq!(verdict.try_recv().unwrap(), expected);
    }
    assert_eq!((mempool.pool.len(), mempool.links.metrics.pool_replaced.get()), (1, 1));
}

#[test]
fn a_restart_keeps_the_transactions_behind_a_nonce_gap() {
    let limits = Limits { gapped_max: 2, ..mempool_limits() };
    let [mut before, mut after] = [(); 2].map(|()| Pipeline::open().mempool.with_limits(limits));
    let all = transactions(0..8, 200);
    let directory = tempfile::tempdir().unwrap();
    for nonce in [1, 0, 3, 2, 7, 6] {
        before.insert_one(all[nonce].clone()).unwrap();
    }
    let path = directory.path().join("pool");
    before.work(MempoolJob::Stop(Some(path.clone())));
    for transaction in crate::mempool::mempool_store::take(&path).unwrap() {
        after.insert_one(transaction).unwrap();
    }
    assert_eq!((after.pool.len(), after.pool.gapped()), (6, 2));
}

#[test]
fn a_block_is_cut_to_what_the_links_allow() {
    let mut node = Pipeline::open();
    transactions(0..10, 1_000)
        .into_iter()
        .for_each(|transaction| node.mempool.insert_one(transaction).unwrap());
    assert_eq!(node.batch(BatchRequest { bytes: 3_500, ..node.request(now()) }).len(), 3);
    assert!(matches!(node.core.try_recv(), Ok(Input::Pending(_))), "the core learns that more is waiting");
}

#[test]
fn r62_a_job_sees_every_commit_that_clients_can_see() {
    let Pipeline { mut executor, mut mempool, .. } = Pipeline::open();
    let all = transactions(0..COMMITS_WAITING_MAX as u64 + 2, 200);
    all.iter().for_each(|transaction| mempool.insert_one(transaction.clone()).unwrap());
    let reader = executor.ledger.reader();
    let (pending, committed) = all.split_last().unwrap();
    std::thread::scope(|scope| {
        scope.spawn(move || {
            for transaction in committed {
                let block = next_block(&executor.ledger, vec![transaction.clone()]);
                commit(&mut executor, block);
            }
        });
        // The queue of commits is full, so the last one is visible before the mempool has been told of it.
        while reader.tip().height.0 < committed.len() as u64 {
            std::thread::sleep(Duration::from_millis(1));
        }
        let (answer, mut page) = oneshot::channel();
        mempool.work(MempoolJob::Page(0, all.len(), answer));
        drop(mempool);
        assert_eq!(page.try_recv().unwrap(), std::slice::from_ref(pending));
    });
}

#[test]
fn r62_a_batch_is_selected_on_its_parent_whatever_is_committed_meanwhile() {
    let mut node = Pipeline::open();
    let all = transactions(0..3, 200);
    all.iter().for_each(|transaction| node.mempool.insert_one(transaction.clone()).unwrap());
    let stale = node.request(now());
    let first = next_block(&node.executor.ledger, all[..1].to_vec());
    node.executor.ledger.execute(&first).unwrap();
    let request = BatchRequest { parent: first.hash(), height: Height(2), ..stale };
    let parents = [stale, request].map(|request| (request, node.executor.parent_of(request)));
    node.commit(first);
    for ((request, parent), expected) in parents.into_iter().zip([&[], &all[1..]]) {
        node.mempool.work(MempoolJob::Batch(request, parent));
        assert!(
            matches!(node.core.try_recv(), Ok(Input::Batch { transactions, .. }) if transactions == expected)
        );
    }
}
