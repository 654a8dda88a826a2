//! Tests that fill each queue between the engine's tasks and exceed it by one.

use super::dispatcher::Dispatcher;
use super::request_server::Server;
use crate::consensus::compact_proposals;
use crate::consensus::core_queue::{LONG_WAITING_MAX, MESSAGES_WAITING_MAX};
use crate::consensus::message_verifier::MessageVerifier;
use crate::mempool::intake::{IntakeHandle, WAITING_MAX};
use crate::mempool::transaction_cache::{Delivery, VerifiedTransactions};
use crate::messages::{Incoming, PeerEvent};
use crate::network::wire_format::{Batch, Frame};
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use crate::telemetry::metrics::Metrics;
use crate::test_support::{CHAIN, Chain, PATIENCE, Wire, context, lone, proposal, transactions, until};
use bytes::Bytes;
use quorate_consensus::message::{Proposal, Status};
use quorate_consensus::{Message, Unsigned};
use quorate_p2p::{Event, NetworkKey};
use quorate_types::codec::encode;
use quorate_types::validator::fixture::consensus_key;
use quorate_types::{Epoch, Height, ValidatorIndex, View};
use std::sync::Arc;
use tokio::sync::{mpsc, watch};
use tokio::time::timeout;

const PEER: NetworkKey = NetworkKey([9; 32]);
const OTHER: NetworkKey = NetworkKey([10; 32]);

fn from(from: NetworkKey, frame: &Frame) -> Event {
    Event::Direct { from, frame: encode(frame).into() }
}

/// Builds a short message of the given epoch. The core is notified of the sender's epoch immediately.
fn short(epoch: u64) -> Frame {
    let tip_block = CHAIN.genesis_block();
    let tip = Height::ZERO;
    let status = Status { epoch: Epoch(epoch), view: View(0), tip, tip_block, prepared: tip };
    Frame::Consensus(Unsigned::Status(status).sign(CHAIN, ValidatorIndex(0), &consensus_key(0)))
}

/// Builds a 1 MiB proposal of the given epoch, which goes through the verifier thread.
fn long(epoch: u64) -> Frame {
    let (message, _) = proposal(transactions(0..64, 16_384));
    let Message::Proposal(proposal) = message else { panic!("no proposal") };
    let of_epoch = Proposal { epoch: Epoch(epoch), ..(*proposal).clone() };
    Frame::Consensus(Message::Proposal(Arc::new(of_epoch)))
}

/// A test fixture with the message verifier between its input and output queues.
struct Between {
    events: mpsc::Sender<Event>,
    messages: mpsc::Receiver<PeerEvent>,
    ingest: mpsc::Receiver<Incoming>,
    core: mpsc::Sender<PeerEvent>,
    known: VerifiedTransactions,
    metrics: Metrics,
    _wire: Wire,
    _chain: Chain,
}

impl Between {
    async fn start() -> Self {
        let (events, incoming) = mpsc::channel(1);
        let (to_ingest, ingest) = mpsc::channel(WAITING_MAX);
        let chain = Chain::open();
        let server = Server::new(
            chain.reader.clone(),
            std::sync::mpsc::channel().0,
            Mailbox::channel().0,
            VerifiedTransactions::default(),
        );
        let context = watch::channel(Arc::new(context())).1;
        let (core, messages) = mpsc::channel(MESSAGES_WAITING_MAX);
        let known = VerifiedTransactions::default();
        let wire = lone().await;
        let metrics = Metrics::new();
        let dispatcher = Dispatcher {
            network: wire.0.clone(),
            reader: chain.reader.clone(),
            wants_gossip: Box::new(|| true),
            message_verifier: MessageVerifier { context, metrics: metrics.clone() },
            core: core.clone(),
            intake: IntakeHandle { known: known.clone(), ingest: to_ingest, metrics: metrics.clone() },
            mempool: Mailbox::channel().0,
            server,
            commit_latency: Default::default(),
            completing: Default::default(),
        };
        dispatcher.start(incoming, &Fatal::new().0).unwrap();
        Self { events, messages, ingest, core, known, metrics, _wire: wire, _chain: chain }
    }

    async fn send(&self, event: Event) {
        assert!(timeout(PATIENCE, self.events.send(event)).await.unwrap().is_ok());
    }

    /// Returns the peer and the epoch of the next notification that the core receives.
    async fn heard(&mut self) -> (NetworkKey, u64) {
        match timeout(PATIENCE, self.messages.recv()).await.unwrap() {
            Some(PeerEvent::OtherEpoch(from, epoch)) => (from, epoch.0),
            _ => panic!("something else"),
        }
    }

    /// Waits until the dispatcher of network events has queued all frames that were sent before.
    async fn sorted(&self) {
        for _ in 0..2 {
            // This message is of the current epoch but not from its signer, so it is dropped.
            self.send(from(OTHER, &short(0))).await;
        }
    }
}

/// While the core is paused, each peer's frames wait in their own queue and the network keeps running.
/// Afterwards the peers are served in turn, and no frame is lost.
#[tokio::test]
async fn what_one_peer_has_waiting_makes_nobody_else_wait() {
    let mut between = Between::start().await;
    let all = 12;
    while between.core.try_send(PeerEvent::Connected(OTHER)).is_ok() {}
    for epoch in 1..=all {
        between.send(from(PEER, &long(epoch))).await;
    }
    between.send(from(OTHER, &short(1))).await;
    between.sorted().await;
    for _ in 0..MESSAGES_WAITING_MAX {
        assert!(matches!(between.messages.recv().await, Some(PeerEvent::Connected(OTHER))));
    }
    let mut heard = Vec::new();
    for _ in 0..=all {
        heard.push(between.heard().await);
    }
    // The verifying thread held the first, and perhaps the second.
    let place = heard.iter().position(|one| *one == (OTHER, 1)).unwrap();
    assert!(place <= 2, "{heard:?}");
    heard.remove(place);
    assert_eq!(heard, (1..=all).map(|epoch| (PEER, epoch)).collect::<Vec<_>>());
}

/// The number of block-sized messages that are queued for a paused core is bounded.
#[tokio::test]
async fn so_many_long_messages_wait_for_the_core() {
    let mut between = Between::start().await;
    let all = LONG_WAITING_MAX as u64 + 3;
    for epoch in 1..=all {
        between.send(from(PEER, &long(epoch))).await;
    }
    until("they wait", || between.messages.len() == LONG_WAITING_MAX).await;
    between.sorted().await;
    assert_eq!(between.messages.len(), LONG_WAITING_MAX);
    for epoch in 1..=all {
        assert_eq!(between.heard().await, (PEER, epoch));
    }
}

/// A peer that exceeds its burst allowance has its messages verified in turn with other peers, and none is
/// dropped.
#[tokio::test]
async fn all_that_a_peer_says_is_heard() {
    let mut between = Between::start().await;
    for epoch in 1..=2_000 {
        between.send(from(PEER, &short(epoch))).await;
    }
    let mut heard = Vec::new();
    for _ in 1..=2_000 {
        heard.push(between.heard().await.1);
    }
    heard.sort_unstable();
    assert_eq!(heard, (1..=2_000).collect::<Vec<_>>());
}

/// A compact proposal is processed if it comes from its primary, and not if another peer sends it.
#[tokio::test]
async fn nobody_but_its_primary_sends_a_proposal_for_the_first_time() {
    let mut between = Between::start().await;
    let (message, block) = proposal(transactions(0..20, 200));
    let frame = compact_proposals::first_frame(
        message.clone(),
        &VerifiedTransactions::default(),
        &Default::default(),
    );
    let transactions = block.transactions.to_vec();
    let verdict = None;
    let bytes = Bytes::new();
    assert!(between.known.arrived(Delivery { from: OTHER, transactions, verdict, bytes }));
    let primary = NetworkKey(context().set.validators()[0].network.0);
    for sender in [PEER, primary] {
        between.send(from(sender, &frame)).await;
    }
    between.send(from(primary, &long(5))).await;
    let once = timeout(PATIENCE, between.messages.recv()).await.unwrap();
    assert!(matches!(once, Some(PeerEvent::Message(heard)) if *heard.get() == message));
    assert_eq!(between.heard().await, (primary, 5));
}

/// Relayed transactions wait in their peer's queue, and the thread that validates incoming transactions is
/// notified. A full queue drops further ones.
#[tokio::test]
async fn what_a_peer_relays_waits_until_its_lane_is_full() {
    let mut between = Between::start().await;
    let batch = |nonces| Frame::Transactions(Batch::new(transactions(nonces, 16_384)).unwrap());
    let frame = batch(0..3);
    while between.known.has_room(PEER) && between.metrics.unseen.get() == 0 {
        between.send(from(PEER, &frame)).await;
    }
    between.send(from(OTHER, &batch(3..4))).await;
    until("another's has come", || {
        between.known.find(&[transactions(3..4, 16_384)[0].id().short()]).transactions[0].is_some()
    })
    .await;
    assert!(matches!(timeout(PATIENCE, between.ingest.recv()).await.unwrap(), Some(Incoming::Delivered)));
}

/// No honest node relays more than one gossip batch at once, so larger batches are not decoded.
#[tokio::test]
async fn a_longer_batch_than_anybody_relays_is_not_looked_at() {
    let mut between = Between::start().await;
    for (count, taken) in [(4, 0), (3, 1)] {
        between
            .send(from(PEER, &Frame::Transactions(Batch::new(transactions(0..count, 16_384)).unwrap())))
            .await;
        between.send(from(PEER, &long(1))).await;
        assert_eq!(between.heard().await, (PEER, 1));
        assert_eq!(between.known.queued_batches(), taken);
    }
}
