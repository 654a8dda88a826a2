//! Tests of the cache of uncommitted transactions and recent proposals.

use super::unverified::ARRIVED_BYTES_MAX;
use super::*;
use crate::test_support::{CHAIN, PATIENCE, pair, proposal, transaction, transactions};
use bytes::Bytes;
use quorate_p2p::Event;
use quorate_types::crypto::{Domain, SecretKey};
use std::time::Duration;
use tokio::time::timeout;

const PEERS: [NetworkKey; 2] = [NetworkKey([1; 32]), NetworkKey([2; 32])];

fn verify(known: &VerifiedTransactions, transactions: &[Transaction]) -> Vec<Verdict> {
    known.verify(CHAIN, &transactions.iter().collect::<Vec<_>>(), &Metrics::new())
}

fn delivery(from: NetworkKey, transactions: &[Transaction]) -> Delivery {
    Delivery { from, transactions: transactions.to_vec(), verdict: None, bytes: Bytes::new() }
}

#[tokio::test]
async fn trimmed_gossip_remains_gossip_and_is_not_propagated() {
    let [(_network, mut events), (peer, _events)] = pair().await;
    // A subscription arrives slightly after the connection.
    let mut number = 0_u32;
    let gossip = async {
        loop {
            number += 1;
            peer.publish(number.to_le_bytes().to_vec().into()).unwrap();
            if let Ok(Some(Event::Gossip { verdict, .. })) =
                timeout(Duration::from_millis(20), events.recv()).await
            {
                break verdict;
            }
        }
    };
    let handle = timeout(PATIENCE, gossip).await.unwrap();
    let known = VerifiedTransactions::default();
    let short = transactions(0..1, 200);
    known.apply_measurement(true);
    let batch = [transactions(1..20, 16_384), short.clone()].concat();
    let verdict = Some(DueVerdict { handle, is_whole: true });
    assert!(known.arrived(Delivery { verdict, ..delivery(PEERS[0], &batch) }));
    let queued = known.next().unwrap();
    assert_eq!(queued.transactions, short);
    assert_eq!(queued.verdict.map(|verdict| verdict.is_whole), Some(false));
}

#[test]
fn what_is_known_is_found_until_it_is_committed() {
    let known = VerifiedTransactions::default();
    let all = transactions(0..4, 200);
    verify(&known, &all[..3]);
    let ids: Vec<_> = all.iter().map(|one| one.id().short()).collect();
    let found = |known: &VerifiedTransactions| {
        let LookupResult { transactions, unverified } = known.find(&ids);
        (transactions.iter().map(Option::is_some).collect::<Vec<_>>(), unverified)
    };
    assert_eq!(found(&known), (vec![true, true, true, false], 0));
    assert_eq!(known.uncommitted(all.clone()), all[..3]);
    known.committed(&all[1..2]);
    assert_eq!(found(&known), (vec![true, false, true, false], 0));
    assert!(known.arrived(delivery(PEERS[0], &all)));
    assert_eq!(found(&known), (vec![true; 4], 2), "also what nobody has verified yet");
    assert_eq!(known.next().unwrap().transactions, all);
    assert_eq!(found(&known), (vec![true; 4], 2), "while it is being checked too");
    known.checked(&all);
    assert_eq!(found(&known), (vec![true, false, true, false], 0));
}

/// One peer sends faster than the node verifies. Only its own queue fills, and other peers' transactions
/// are still served in turn.
#[test]
fn so_much_of_a_peer_waits_and_nobody_else_notices() {
    let known = VerifiedTransactions::default();
    let long = transactions(0..100, 16_384);
    let deliver = |from, some: &[Transaction]| known.arrived(delivery(from, some));
    let fit = ARRIVED_BYTES_MAX / (100 * long[0].footprint());
    assert_eq!((0..=fit).filter(|_| deliver(PEERS[0], &long)).count(), fit);
    let short = transactions(200..201, 200);
    let rest = ARRIVED_BYTES_MAX % (100 * long[0].footprint());
    let fill = (0..=rest).take_while(|_| deliver(PEERS[0], &short)).count();
    assert_eq!(fill, rest / short[0].footprint());
    assert!(known.has_room(PEERS[1]) && deliver(PEERS[1], &short));
    assert_eq!([(); 2].map(|()| known.next().unwrap().from), PEERS);
    known.forget(PEERS[0]);
    assert!(known.next().is_none());
    assert!(known.find(&[long[99].id().short()]).transactions[0].is_none());
    assert!(deliver(PEERS[0], &long));
}

/// When several threads verify the same transactions at once, each transaction is verified once and all
/// threads get the same result.
#[test]
fn what_several_ask_for_is_verified_once() {
    let known = VerifiedTransactions::default();
    let all = transactions(0..300, 200);
    let metrics = Metrics::new();
    let ask = |_| {
        let known = known.clone();
        let all = all.clone();
        let metrics = metrics.clone();
        std::thread::spawn(move || known.verify(CHAIN, &all.iter().collect::<Vec<_>>(), &metrics))
    };
    let asked: Vec<_> = (0..8).map(ask).collect();
    let verdicts: Vec<_> = asked.into_iter().flat_map(|asked| asked.join().unwrap()).collect();
    assert_eq!(metrics.verified.get(), 300);
    let count = |of| verdicts.iter().filter(|verdict| **verdict == of).count();
    assert_eq!([Verdict::New, Verdict::Known, Verdict::Forged].map(count), [300, 7 * 300, 0]);
}

/// If the first of a transaction's two signatures is invalid, both results are consumed, so that the next
/// transaction is judged by its own signatures.
#[test]
fn each_transaction_is_judged_by_its_own_signatures() {
    let signed = |nonce: u64, seeds: &[u8], wrong: Option<usize>| {
        let body = transaction(nonce, 1).body().clone();
        let mut keys: Vec<_> = seeds.iter().map(|seed| SecretKey::from_seed(&[*seed; 32])).collect();
        keys.sort_by_key(SecretKey::public);
        let sign = |(at, key): (usize, &SecretKey)| {
            let mut signature = key.sign(Domain::Transaction, CHAIN, &body);
            signature.0[40] ^= u8::from(wrong == Some(at));
            (key.public(), signature)
        };
        Transaction::with_signatures(body.clone(), keys.iter().enumerate().map(sign).collect()).unwrap()
    };
    let all = [
        signed(0, &[1, 2], Some(0)),
        signed(1, &[1], Some(0)),
        signed(2, &[1], None),
        signed(3, &[1, 2, 3], Some(1)),
        signed(4, &[1, 2], None),
        signed(5, &[1], Some(0)),
    ];
    let right = all.each_ref().map(|one| one.verify_signatures(CHAIN));
    let known = VerifiedTransactions::default();
    for seen in [Verdict::New, Verdict::Known] {
        assert_eq!(verify(&known, &all), right.map(|right| if right { seen } else { Verdict::Forged }));
    }
    // A duplicate within one call must not wait for another thread.
    let twice = [signed(6, &[1], None), signed(6, &[1], None), all[0].clone(), all[0].clone()];
    let expected = [Verdict::New, Verdict::Known, Verdict::Forged, Verdict::Forged];
    assert_eq!(verify(&known, &twice), expected);
}

#[test]
fn r63_any_number_of_workers_finds_the_same_forged_transactions() {
    let mut block = transactions(0..3 * SHARE_MIN as u64, 200);
    let places = [0, SHARE_MIN + 10, 3 * SHARE_MIN - 1];
    places.into_iter().for_each(|place| block[place] = crate::test_support::forged(place as u64));
    for count in [1, 2, 8] {
        let known = VerifiedTransactions::default();
        let metrics = Metrics::new();
        verify(&known, &block[1..10]);
        let forged = known.forged(CHAIN, &known.unknown(&block), &Workers::start(count).unwrap(), &metrics);
        assert_eq!(forged, places.iter().map(|place| block[*place].id()).collect());
        assert_eq!(metrics.verified.get(), block.len() as u64 - 9);
    }
}

#[test]
fn only_committed_proposals_are_discarded_for_their_size() {
    let known = VerifiedTransactions::default();
    let blocks = [0, 3].map(|first| proposal(transactions(first..first + 3, 200)).1);
    for block in &blocks {
        known.proposed(block.hash(), &Arc::new(block.clone()));
    }
    let kept = || blocks.each_ref().map(|block| known.of_proposal(block.hash(), &[0]).is_some());
    let height = blocks[1].header.height;
    assert_eq!((known.trim_proposals(Height(height.0 - 1), 0), kept()), (0, [true, true]));
    let both = known.trim_proposals(height, u64::MAX);
    assert_eq!((known.trim_proposals(height, both - 1), kept()), (both / 2, [false, true]));
}

#[test]
fn so_many_own_proposals_are_kept_and_their_transactions_are_given_by_place() {
    let known = VerifiedTransactions::default();
    let blocks: Vec<_> =
        (0..=PROPOSED_MAX as u64).map(|first| proposal(transactions(first..first + 3, 200)).1).collect();
    for block in &blocks {
        known.proposed(block.hash(), &Arc::new(block.clone()));
    }
    assert_eq!(known.of_proposal(blocks[0].hash(), &[0]), None, "the first has gone");
    let ids = |all: Vec<Transaction>| all.iter().map(Transaction::id).collect::<Vec<_>>();
    for block in &blocks[1..] {
        let given = known.of_proposal(block.hash(), &[2, 0]).unwrap();
        assert_eq!(ids(given), [block.transactions[2].id(), block.transactions[0].id()]);
        assert_eq!(known.of_proposal(block.hash(), &[3]), None, "it has no such place");
    }
}
