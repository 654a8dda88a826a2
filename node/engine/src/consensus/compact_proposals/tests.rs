//! Tests of sending and reconstructing compact proposals.

use super::*;
use crate::mempool::transaction_cache::Delivery;
use crate::test_support::{
    CHAIN, PATIENCE, Wire, context, pair, proposal, proposal_at, request, transactions, until,
};
use quorate_types::block::BLOCK_TRANSACTIONS_MAX;
use quorate_types::{Height, Signature, TimestampMs, View};
use tokio::time::timeout;

fn compact(message: &Message) -> Verified<CompactProposal> {
    let Frame::Proposal(compact) =
        first_frame(message.clone(), &VerifiedTransactions::default(), &CommitLatency::default())
    else {
        panic!("it is sent whole")
    };
    let read: CompactProposal = decode(&encode(&compact)).unwrap();
    assert_eq!(read, compact);
    read.verify(&context()).unwrap()
}

/// A test fixture with a `ProposalAssembler` and the peer from which it requests transactions.
struct Bench {
    filler: ProposalAssembler,
    heard: mpsc::Receiver<PeerEvent>,
    peer: Wire,
    _own: Wire,
}

impl Bench {
    /// Starts a fixture whose node has the `known` transactions in its cache.
    async fn start(known: &[Transaction]) -> Self {
        let [own, peer] = pair().await;
        let (core, heard) = mpsc::channel(100);
        let sources = Sources {
            chain: CHAIN,
            known: VerifiedTransactions::default(),
            network: own.0.clone(),
            metrics: Metrics::new(),
        };
        sources.known.verify(CHAIN, &known.iter().collect::<Vec<_>>(), &sources.metrics);
        let filler = ProposalAssembler::new(sources, CommitLatency::default(), core, Claims::default());
        Self { filler, heard, peer, _own: own }
    }

    fn fill(&mut self, message: &Message) -> Option<Message> {
        self.filler.fill(self.peer.0.local_key(), compact(message), false).map(Verified::into_inner)
    }

    /// Waits for the next request to the peer, responds with `answer`, and returns the request.
    async fn asked<T: borsh::BorshSerialize>(&mut self, answer: &T) -> Request {
        let (_, bytes, responder) = request(&mut self.peer.1).await;
        responder.respond(encode(answer).into());
        decode(&bytes).unwrap()
    }

    async fn heard(&mut self) -> Message {
        match timeout(PATIENCE, self.heard.recv()).await.unwrap() {
            Some(PeerEvent::Message(message)) => message.into_inner(),
            _ => panic!("something else"),
        }
    }

    fn counted(&self, outcome: &str) -> u64 {
        let text = self.filler.sources.metrics.text(None);
        let name = format!("quorate_compact_proposals_total{{outcome=\"{outcome}\"}} ");
        text.lines().find_map(|line| line.strip_prefix(&name)?.parse().ok()).unwrap_or(0)
    }
}

fn found(transactions: &[Transaction]) -> TransactionsResponse {
    Some(List::new(transactions.to_vec()).unwrap())
}

fn places(request: Request, block: BlockHash) -> Vec<u16> {
    let Request::Transactions(of, places) = request else { panic!("something else") };
    assert_eq!(of, block);
    places.into_inner()
}

#[test]
fn few_bytes_are_sent_with_their_proposal_and_more_are_named() {
    for (bytes, whole) in [(WHOLE_BYTES_MAX / 2, true), (WHOLE_BYTES_MAX / 2 + 1, false)] {
        let (message, block) = proposal(transactions(0..2, bytes));
        let known = VerifiedTransactions::default();
        assert_eq!(
            first_frame(message.clone(), &known, &CommitLatency::default()) == Frame::Consensus(message),
            whole,
            "{bytes}"
        );
        assert_eq!(known.of_proposal(block.hash(), &[0]).is_none(), whole);
    }
}

#[test]
fn more_bytes_are_sent_with_it_while_others_are_not_told_of_transactions() {
    for (bytes, whole) in [(UNGOSSIPED_BYTES_MAX / 32, true), (UNGOSSIPED_BYTES_MAX / 32 + 1, false)] {
        let Message::Proposal(proposal) = proposal(transactions(0..32, bytes)).0 else {
            panic!("no proposal")
        };
        assert_eq!(compact_of(&proposal, true).is_none(), whole, "{bytes}");
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nothing_is_asked_for_a_proposal_that_the_core_would_drop() {
    let mut bench = Bench::start(&[]).await;
    let all = transactions(0..20, 200);
    bench.filler.commit_latency.set(Height(1_000), None);
    let (far, _) = proposal_at(Height(1_001 + REACH), all.clone());
    let (near, block) = proposal_at(Height(1_000 + REACH), all.clone());
    assert_eq!((bench.fill(&far), bench.filler.sources.metrics.missing.get()), (None, 0));
    assert_eq!(bench.fill(&near), None);
    assert_eq!(places(bench.asked(&found(&all)).await, block.hash()).len(), all.len());
    assert_eq!(bench.heard().await, near);
}

#[test]
fn only_the_primary_can_have_signed_it() {
    let (message, _) = proposal(transactions(0..20, 200));
    let right = compact(&message).into_inner();
    assert!(right.clone().verify(&context()).is_ok());
    let mut other = right.clone();
    other.header.timestamp_ms = TimestampMs(3);
    assert!(other.verify(&context()).is_err(), "another block");
    let other = CompactProposal { view: View(1), ..right.clone() };
    assert!(other.verify(&context()).is_err(), "another primary");
    let other = CompactProposal { signature: Signature([9; 64]), ..right };
    assert!(other.verify(&context()).is_err(), "another signature");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_is_known_makes_a_proposal_whole() {
    let all = transactions(0..20, 200);
    let mut bench = Bench::start(&all).await;
    let (message, _) = proposal(all);
    assert_eq!(bench.fill(&message), Some(message));
    assert_eq!((bench.counted("Filled"), bench.filler.sources.metrics.missing.get()), (1, 0));
}

/// Covers a proposal whose transactions have arrived but have not been verified yet.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn so_many_signatures_are_verified_where_proposals_are_read() {
    for more in [0, 1] {
        let mut bench = Bench::start(&[]).await;
        let all = transactions(0..(VERIFIED_HERE_MAX + more) as u64, 200);
        let from = bench.peer.0.local_key();
        let delivery = Delivery { from, transactions: all.clone(), verdict: None, bytes: Bytes::new() };
        assert!(bench.filler.sources.known.arrived(delivery));
        let (message, _) = proposal(all);
        let here = bench.fill(&message);
        assert_eq!(here.is_some(), more == 0);
        if here.is_none() {
            assert_eq!(bench.heard().await, message);
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_is_missing_is_asked_of_the_sender() {
    let all = transactions(0..20, 200);
    let mut bench = Bench::start(&[&all[..3], &all[4..7], &all[8..]].concat()).await;
    let (message, block) = proposal(all.clone());
    assert_eq!(bench.fill(&message), None);
    let request = bench.asked(&found(&[all[3].clone(), all[7].clone()])).await;
    assert_eq!(places(request, block.hash()), [3, 7]);
    assert_eq!(bench.heard().await, message);
    assert_eq!((bench.counted("Fetched"), bench.filler.sources.metrics.missing.get()), (1, 2));
}

/// The sender may have discarded the transactions already. A response is accepted only if it matches the
/// block header.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_the_sender_does_not_give_comes_with_the_block_or_not_at_all() {
    let all = transactions(0..20, 200);
    let mut bench = Bench::start(&all[1..]).await;
    let (message, block) = proposal(all.clone());
    let (_, other) = proposal(transactions(0..19, 200));
    let wrong = found(&all[4..5]);
    for (given, body) in [(None, Some(block.clone())), (wrong, Some(other)), (None, None)] {
        assert_eq!(bench.fill(&message), None);
        assert_eq!(places(bench.asked(&given).await, block.hash()), [0]);
        let arrives = body.as_ref() == Some(&block);
        assert_eq!(bench.asked(&body).await, Request::Body(block.hash()));
        if arrives {
            assert_eq!(bench.heard().await, message);
        }
        until("it is over", || !bench.filler.by_sender.is_claimed((bench.peer.0.local_key(), block.hash())))
            .await;
    }
    until("both were given up", || bench.counted("Dropped") == 2).await;
    assert!(bench.heard.try_recv().is_err());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn of_so_many_proposals_of_a_peer_the_rest_is_asked_for_at_once() {
    let all = transactions(0..20, 200);
    let mut bench = Bench::start(&all[1..]).await;
    let at = |height: usize| proposal_at(Height(height as u64), all.clone()).0;
    let message = at(ASKED_MAX);
    let mut asked = Vec::new();
    for height in 1..=ASKED_MAX {
        assert_eq!(
            [bench.fill(&at(height)), bench.fill(&at(height))],
            [None, None],
            "a repetition takes no place"
        );
        asked.push(request(&mut bench.peer.1).await.2);
    }
    assert_eq!(bench.fill(&at(ASKED_MAX + 1)), None);
    assert_eq!(bench.counted("Dropped"), 1);
    asked.pop().unwrap().respond(encode(&found(&all[..1])).into());
    assert_eq!(bench.heard().await, message);
    let of_peer = Arc::clone(&bench.filler.shares[&bench.peer.0.local_key()].asked);
    until("a place is free", || of_peer.available_permits() == 1).await;
    assert_eq!(bench.fill(&message).as_ref(), Some(&message), "what was fetched is known");
    let others = transactions(20..40, 200);
    let (message, block) = proposal(others.clone());
    assert_eq!(bench.fill(&message), None);
    assert_eq!(places(bench.asked(&found(&others)).await, block.hash()), (0..20).collect::<Vec<_>>());
    assert_eq!(bench.heard().await, message);
}

#[test]
fn all_places_of_a_block_fit_a_request() {
    let places = Positions::new((0..BLOCK_TRANSACTIONS_MAX as u16).collect()).unwrap();
    let request = encode(&Request::Transactions(BlockHash([1; 32]), places));
    assert!(request.len() <= quorate_p2p::REQUEST_BYTES_MAX, "{}", request.len());
}
