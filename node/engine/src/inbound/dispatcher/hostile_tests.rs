//! Tests that a node keeps serving honest peers while hostile peers flood it.

use super::*;
use crate::consensus::core_queue::MESSAGES_WAITING_MAX;
use crate::mempool::forwarding::Forwarder;
use crate::mempool::intake::{Intake, SUBMISSIONS_WAITING_MAX};
use crate::mempool::overload::tests::unlimited;
use crate::mempool::service::INSERTS_WAITING_MAX;
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::messages::{DiskLow, MempoolJob};
use crate::telemetry::metrics::Metrics;
use crate::test_support::{
    Chain, Wire, broadcaster, context, forged, primary, star, transaction, transactions, until,
};
use quorate_rpc::Submission;
use quorate_types::Transaction;
use quorate_types::codec::encode;
use std::sync::Arc;
use tokio::runtime::Handle;
use tokio::sync::{oneshot, watch};

/// The tasks between a node's network, clients, consensus core and mempool.
struct Node {
    network: Network,
    clients: mpsc::Sender<Submission>,
    jobs: std::sync::mpsc::Receiver<MempoolJob>,
    inserted: std::sync::mpsc::Receiver<()>,
    metrics: Metrics,
    _messages: mpsc::Receiver<PeerEvent>,
    _low: watch::Sender<DiskLow>,
    _chain: Chain,
}

impl Node {
    /// Starts the node under test and two peers.
    async fn start() -> (Self, [Wire; 2]) {
        let ((own, events), peers) = star(2).await;
        (Self::wire(own, events, Box::new(|| true)), peers.try_into().ok().unwrap())
    }

    fn wire(network: Network, events: mpsc::Receiver<Event>, wants_gossip: super::WantsGossip) -> Self {
        let chain = Chain::open();
        let known = VerifiedTransactions::default();
        let metrics = Metrics::new();
        let fatal = Fatal::new().0;
        let (mempool, jobs) = crate::runtime::mailbox::Mailbox::channel();
        let (inserting, inserted) = std::sync::mpsc::sync_channel(INSERTS_WAITING_MAX);
        let (low, disk_low) = watch::channel(None);
        let status = watch::channel(primary(network.local_key())).1;
        let ingest = Intake {
            reader: chain.reader.clone(),
            runtime: Handle::current(),
            forwarder: Forwarder::start(
                broadcaster(&network),
                status,
                known.clone(),
                CommitLatency::default(),
                &fatal,
            )
            .into(),
            commit_latency: CommitLatency::default(),
            mempool: mempool.clone(),
            workers: 4,
            inserting,
            disk_low,
            known: known.clone(),
            metrics: metrics.clone(),
        };
        let (clients, submitted) = mpsc::channel(SUBMISSIONS_WAITING_MAX);
        let ingest = ingest.start(unlimited(), submitted, &fatal).unwrap();
        let (core, messages) = mpsc::channel(MESSAGES_WAITING_MAX);
        let dispatcher = Dispatcher {
            network: network.clone(),
            reader: chain.reader.clone(),
            wants_gossip,
            message_verifier: MessageVerifier {
                context: watch::channel(Arc::new(context())).1,
                metrics: metrics.clone(),
            },
            core,
            intake: IntakeHandle { known: known.clone(), ingest, metrics: metrics.clone() },
            mempool: mempool.clone(),
            server: Server::new(chain.reader.clone(), std::sync::mpsc::channel().0, mempool, known),
            commit_latency: CommitLatency::default(),
            completing: Claims::default(),
        };
        dispatcher.start(events, &fatal).unwrap();
        Self { network, clients, jobs, inserted, metrics, _messages: messages, _low: low, _chain: chain }
    }

    /// Waits until the expected transactions have reached the mempool.
    async fn takes(&self, mut expected: Vec<u64>) {
        until("all are in the pool", || {
            while let Ok(job) = self.jobs.try_recv() {
                if let MempoolJob::Insert(all, _) = job {
                    let _ = self.inserted.try_recv();
                    let nonces: Vec<_> = all.iter().map(|one| one.transaction.body().nonce.0).collect();
                    expected.retain(|nonce| !nonces.contains(nonce));
                }
            }
            expected.is_empty()
        })
        .await;
    }
}

fn batch(transactions: Vec<Transaction>) -> Bytes {
    encode(&Frame::Transactions(Batch::new(transactions).unwrap())).into()
}

/// A peer floods the node with transactions that have invalid signatures. It is banned, and other senders'
/// payments still get through.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_relays_forged_transactions_is_refused_and_nobody_else_waits() {
    let (node, [(liar, _events), (honest, _more)]) = Node::start().await;
    let frame = batch((0..256).map(forged).collect());
    for _ in 0..200 {
        liar.send(node.network.local_key(), frame.clone());
    }
    honest.send(node.network.local_key(), batch(vec![transaction(0, 1)]));
    let submission = Submission { transaction: transaction(1, 1), answer: oneshot::channel().0 };
    assert!(node.clients.try_send(submission).is_ok());
    node.takes(vec![0, 1]).await;
    until("it is refused", || node.network.refused().contains_key(&liar.local_key())).await;
    until("it is gone", || node.network.connected() == [honest.local_key()]).await;
    let verified = node.metrics.verified.get();
    assert!(verified < 10_000, "{verified} of 51,200 signatures were looked at");
}

/// Meaningless frames are cheap to process, but a peer that sends them endlessly is banned.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_sends_frames_without_end_is_refused() {
    let (node, [(liar, _events), (honest, _more)]) = Node::start().await;
    let to = node.network.local_key();
    until("it is refused", || {
        (0..10_000).for_each(|_| liar.send(to, Bytes::from_static(&[1])));
        node.network.refused().contains_key(&liar.local_key())
    })
    .await;
    honest.send(to, batch(transactions(0..1, 200)));
    node.takes(vec![0]).await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn gossip_that_a_node_has_no_use_for_costs_it_no_signature() {
    let ((own, events), peers) = star(1).await;
    let (asked, was_asked) = watch::channel(false);
    let refuses = move || {
        asked.send_replace(true);
        false
    };
    let node = Node::wire(own, events, Box::new(refuses));
    let peer = &peers[0].0;
    let mut nonce = 0;
    until("gossip has come", || {
        nonce += 1;
        broadcaster(peer).publish(vec![transaction(nonce, 1)]);
        *was_asked.borrow()
    })
    .await;
    peer.send(node.network.local_key(), batch(vec![transaction(0, 1)]));
    node.takes(vec![0]).await;
    assert_eq!(node.metrics.verified.get(), 1);
}
