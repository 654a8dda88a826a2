//! Tests of the executor's responses to other tasks.

use super::*;
use crate::messages::Insertion;
use crate::network::wire_format::{BATCH_BYTES_MAX, Batch};
use crate::test_support::{Chain, links, transaction, transactions};
use quorate_types::codec::encode;
use tokio::sync::{mpsc, oneshot};

/// One that nobody listens to.
fn executor(ledger: Ledger) -> Executor {
    Executor::new(ledger, links(mpsc::unbounded_channel().0))
}

/// With so long transactions fifteen fill a batch to the last byte.
#[test]
fn what_others_are_told_of_fits_into_a_batch() {
    let each = BATCH_BYTES_MAX / 15 - 4;
    for (longer, told) in [(0, 15), (1, 14)] {
        let mut executor = executor(Chain::open().ledger);
        let mut all = transactions(0..1, each + longer);
        all.extend(transactions(1..16, each));
        for transaction in &all {
            assert!(executor.insert_one(transaction.clone()).is_ok());
        }
        let oldest = executor.oldest(None, Duration::ZERO);
        assert_eq!(oldest, all[..told], "in their order");
        let batch = encode(&Batch::new(oldest).unwrap());
        assert!(batch.len() <= quorate_p2p::GOSSIP_BATCH_BYTES_MAX);
    }
}

#[test]
fn what_clients_brought_is_sent_again_and_what_others_sent_is_not() {
    let mut executor = executor(Chain::open().ledger);
    let all = transactions(0..40, BATCH_BYTES_MAX / 15 - 4);
    let client = |at: u64| at.is_multiple_of(2).then(|| oneshot::channel().0);
    let insertion = |(at, transaction): (u64, &Transaction)| Insertion {
        transaction: transaction.clone(),
        client: client(at),
    };
    let first = executor.insert((0..).zip(&all).map(insertion).collect());
    assert!(first.iter().eq(all.iter().step_by(2)));
    let sent = executor.sent_before(Duration::ZERO, 2);
    let own: Vec<_> = all.into_iter().step_by(2).collect();
    assert_eq!(sent, [own[..15].to_vec(), own[15..].iter().chain(&own[..10]).cloned().collect()]);
    assert!(executor.sent_before(Duration::from_secs(3_600), 2).is_empty());
}

/// Its client may pay by another transaction then, and must not pay twice.
#[test]
fn what_the_pool_refuses_goes_to_nobody() {
    let mut executor = executor(Chain::open().ledger);
    for (bytes, is_taken) in [(1, true), (2, false), (1, false)] {
        let (client, mut verdict) = oneshot::channel();
        let transaction = transaction(0, bytes);
        let passed_on = executor.insert(vec![Insertion { transaction, client: Some(client) }]);
        assert_eq!((passed_on.len(), verdict.try_recv().unwrap().is_ok()), (usize::from(is_taken), is_taken));
    }
}

#[test]
fn a_block_is_cut_to_what_the_links_allow() {
    let ((inputs, mut core), chain) = (mpsc::unbounded_channel(), Chain::open());
    let mut executor = Executor::new(chain.ledger, links(inputs));
    transactions(0..10, 1_000).into_iter().for_each(|transaction| executor.insert_one(transaction).unwrap());
    let (parent, proposer) = (executor.ledger.tip().block, quorate_types::ValidatorIndex(0));
    executor.batch(crate::messages::BatchRequest {
        parent,
        height: Height(1),
        proposer,
        clock: now(),
        bytes: 3_500,
    });
    assert!(matches!(core.try_recv(), Ok(Input::Batch { transactions, .. }) if transactions.len() == 3));
    assert!(matches!(core.try_recv(), Ok(Input::Pending(_))), "the core learns that more is waiting");
}
