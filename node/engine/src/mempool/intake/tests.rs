//! Tests of batching, back-pressure and priorities in transaction intake.

use super::*;
use crate::mempool::overload::tests::{backlog, unlimited, without_room};
use crate::mempool::service::INSERTS_WAITING_MAX;
use crate::test_support::{
    Chain, PATIENCE, Wire, broadcaster, ethereum, forged, lone, primary, transaction, transactions, until,
};
use std::sync::mpsc::{Receiver, SyncSender, TrySendError};
use std::time::Duration;
use tokio::sync::oneshot;

/// A test fixture with the transaction intake and the mempool's ends of its channels.
struct Bench {
    ingest: Intake,
    jobs: Receiver<MempoolJob>,
    places: SyncSender<()>,
    taken: Receiver<()>,
    low: watch::Sender<DiskLow>,
    wire: Wire,
    _chain: Chain,
}

impl Bench {
    async fn start() -> Self {
        let chain = Chain::open();
        let wire = lone().await;
        let (mempool, jobs) = Mailbox::channel();
        let (places, taken) = std::sync::mpsc::sync_channel(INSERTS_WAITING_MAX);
        let reader = chain.reader.clone();
        let (low, disk_low) = watch::channel(None);
        let inserting = places.clone();
        let known = VerifiedTransactions::default();
        let metrics = Metrics::new();
        let core = watch::channel(primary(wire.0.local_key())).1;
        let forwarder = Forwarder::start(
            broadcaster(&wire.0),
            core,
            known.clone(),
            CommitLatency::default(),
            &Fatal::new().0,
        )
        .into();
        let ingest = Intake {
            commit_latency: CommitLatency::default(),
            reader,
            runtime: Handle::current(),
            forwarder,
            mempool,
            workers: 1,
            inserting,
            disk_low,
            known,
            metrics,
        };
        Self { ingest, jobs, places, taken, low, wire, _chain: chain }
    }
}

const PEERS: [NetworkKey; 2] = [NetworkKey([1; 32]), NetworkKey([2; 32])];

fn workers() -> WorkerPool {
    WorkerPool::start("signatures", 1, &Fatal::new().0).unwrap()
}

fn submitted(nonce: u64) -> Submission {
    Submission { transaction: transaction(nonce, 1), answer: oneshot::channel().0 }
}

/// Creates the channel for client submissions, together with an empty channel for other input.
fn clients() -> (mpsc::Sender<Submission>, mpsc::Receiver<Submission>, mpsc::Receiver<Incoming>) {
    let (clients, queue) = mpsc::channel(SUBMISSIONS_WAITING_MAX);
    (clients, queue, mpsc::channel(1).1)
}

/// Returns the receiver of a closed channel.
fn closed<T>() -> mpsc::Receiver<T> {
    mpsc::channel(1).1
}

impl Bench {
    /// Delivers transactions as if the peer `from` had sent them.
    fn deliver(&self, from: NetworkKey, transactions: Vec<Transaction>) {
        let bytes = bytes::Bytes::new();
        assert!(self.ingest.known.arrived(Delivery { from, transactions, verdict: None, bytes }));
    }

    /// Runs the intake until all queued input is processed.
    fn check(&self, others: mpsc::Receiver<Incoming>, clients: mpsc::Receiver<Submission>) {
        let ingest = self.ingest.clone();
        let checking =
            std::thread::spawn(move || Arc::new(ingest).run(unlimited(), workers(), others, clients));
        while !checking.is_finished() {
            let _ = self.taken.recv_timeout(Duration::from_millis(1));
        }
        checking.join().unwrap();
    }
}

/// Returns the nonces of the next batch of transactions that is sent to the mempool.
fn inserted(jobs: &Receiver<MempoolJob>) -> Vec<u64> {
    let Ok(MempoolJob::Insert(all, _)) = jobs.recv_timeout(PATIENCE) else { panic!("no insertion") };
    all.iter().map(|one| one.transaction.body().nonce.0).collect()
}

fn signed(nonces: std::ops::Range<u64>) -> Vec<Transaction> {
    nonces.map(|nonce| transaction(nonce, 1)).collect()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn so_many_are_checked_together_and_the_next_with_the_next() {
    let bench = Bench::start().await;
    let (clients, queue) = mpsc::channel(GROUP_SIGNATURES_MAX + 1);
    let others = closed();
    let all = GROUP_SIGNATURES_MAX as u64 + 1;
    for nonce in 0..all {
        assert!(clients.try_send(submitted(nonce)).is_ok());
    }
    drop(clients);
    bench.check(others, queue);
    assert_eq!(inserted(&bench.jobs), (0..all - 1).collect::<Vec<_>>());
    assert_eq!(inserted(&bench.jobs), [all - 1]);
    assert!(bench.jobs.try_recv().is_err());
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn long_transactions_close_a_group_early_and_peers_leave_clients_their_part() {
    let bench = Bench::start().await;
    let (clients, queue, others) = clients();
    for long in transactions(0..65, GROUP_BYTES / 64) {
        bench.deliver(PEERS[0], vec![long]);
    }
    for transaction in transactions(100..165, GROUP_BYTES / 64) {
        assert!(clients.try_send(Submission { transaction, answer: oneshot::channel().0 }).is_ok());
    }
    drop(clients);
    bench.check(others, queue);
    assert_eq!(inserted(&bench.jobs), (0..64).chain(100..164).collect::<Vec<_>>());
    assert_eq!(inserted(&bench.jobs), [64, 164]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn deliveries_are_checked_together_up_to_so_many_signatures() {
    let bench = Bench::start().await;
    let half = GROUP_SIGNATURES_MAX as u64 / 2;
    for batch in 0..3 {
        bench.deliver(PEERS[0], signed(batch * half..(batch + 1) * half));
    }
    bench.check(closed(), closed());
    assert_eq!(inserted(&bench.jobs), (0..GROUP_SIGNATURES_MAX as u64).collect::<Vec<_>>());
    assert_eq!(inserted(&bench.jobs).len() as u64, half);
}

/// Transactions restored after a restart pass through a small queue that makes their sender wait.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_was_kept_comes_in_batch_by_batch() {
    let bench = Bench::start().await;
    let (kept, queue) = mpsc::channel(WAITING_MAX);
    for nonce in 0..WAITING_MAX as u64 {
        assert!(kept.try_send(Incoming::Relayed(signed(nonce..nonce + 1))).is_ok());
    }
    assert!(kept.try_send(Incoming::Delivered).is_err(), "it is full");
    drop(kept);
    bench.check(queue, closed());
    for nonce in 0..WAITING_MAX as u64 {
        assert_eq!(inserted(&bench.jobs), [nonce]);
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn clients_are_refused_while_the_disk_is_nearly_full() {
    let bench = Bench::start().await;
    for low in [true, false] {
        bench.low.send_replace(low.then(|| "full".to_owned()));
        let (clients, queue, others) = clients();
        let (answer, mut verdict) = oneshot::channel();
        let submission = Submission { transaction: transaction(0, 1), answer };
        assert!(clients.try_send(submission).is_ok());
        drop(clients);
        bench.check(others, queue);
        assert_eq!(verdict.try_recv().ok(), low.then_some(Err(Rejection::DiskLow)));
    }
    assert_eq!(inserted(&bench.jobs), [0]);
}

/// A stalled mempool blocks the intake, and no transaction is lost.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn so_many_insertions_wait_and_then_the_checks_do() {
    let Bench { ingest, jobs, places, taken, low: _low, wire: _wire, _chain } = Bench::start().await;
    let (clients, queue, others) = clients();
    let checking = std::thread::spawn(move || Arc::new(ingest).run(unlimited(), workers(), others, queue));
    for nonce in 0..INSERTS_WAITING_MAX as u64 {
        assert!(clients.try_send(submitted(nonce)).is_ok());
        assert_eq!(inserted(&jobs), [nonce]);
    }
    assert_eq!(places.try_send(()), Err(TrySendError::Full(())));
    let next = INSERTS_WAITING_MAX as u64;
    assert!(clients.try_send(submitted(next)).is_ok());
    until("it has been taken to be checked", || clients.capacity() == SUBMISSIONS_WAITING_MAX).await;
    assert!(jobs.try_recv().is_err(), "it waits");
    let all = SUBMISSIONS_WAITING_MAX as u64;
    for nonce in 1..=all {
        assert!(clients.try_send(submitted(next + nonce)).is_ok());
    }
    let refused = clients.try_send(submitted(0));
    assert!(matches!(refused, Err(mpsc::error::TrySendError::Full(_))));
    drop(clients);
    let mut order = Vec::new();
    while order.len() <= all as usize {
        taken.recv().unwrap();
        order.extend(inserted(&jobs));
    }
    assert_eq!(order, (next..=next + all).collect::<Vec<_>>());
    checking.join().unwrap();
}

/// Peers' transactions get most of each group, but clients keep their share however much the peers send.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn other_nodes_go_first_and_clients_have_their_share() {
    let bench = Bench::start().await;
    let (clients, queue, others) = clients();
    let share = CLIENTS_SHARE as u64;
    let each = 32;
    for first in (0..3 * GROUP_SIGNATURES_MAX as u64).step_by(each) {
        bench.deliver(PEERS[0], signed(first..first + each as u64));
    }
    for nonce in 3_500..3_500 + 2 * share {
        assert!(clients.try_send(submitted(nonce)).is_ok());
    }
    drop(clients);
    bench.check(others, queue);
    let of_others = GROUP_SIGNATURES_MAX as u64 - share;
    for group in 0..2 {
        let expected = (group * of_others..(group + 1) * of_others)
            .chain((0..share).map(|nonce| 3_500 + group * share + nonce));
        assert_eq!(inserted(&bench.jobs), expected.collect::<Vec<_>>());
    }
}

/// A peer that has sent much is checked in turn with one that has sent a little.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_peer_that_sends_much_makes_nobody_else_wait() {
    let bench = Bench::start().await;
    for first in (0..2 * GROUP_SIGNATURES_MAX as u64).step_by(64) {
        bench.deliver(PEERS[0], signed(first..first + 64));
    }
    bench.deliver(PEERS[1], signed(5_000..5_001));
    bench.check(closed(), closed());
    assert!(inserted(&bench.jobs).contains(&5_000));
}

/// Honest nodes verify transactions before relaying them, so all further transactions from a peer that relays
/// a forged one are dropped.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn who_brings_a_forged_transaction_is_not_heard_any_more() {
    let bench = Bench::start().await;
    for first in (0..6 * GROUP_SIGNATURES_MAX as u64).step_by(GROUP_SIGNATURES_MAX) {
        bench.deliver(PEERS[0], (first..first + GROUP_SIGNATURES_MAX as u64).map(forged).collect());
    }
    bench.deliver(PEERS[1], signed(0..1));
    let (clients, queue, others) = clients();
    assert!(clients.try_send(submitted(1)).is_ok());
    drop(clients);
    bench.check(others, queue);
    let verified = bench.ingest.metrics.verified.get();
    // One group waits for the worker while the first is being verified.
    assert!(verified <= 2 * GROUP_SIGNATURES_MAX as u64 + 2, "{verified} signatures");
    let mut nonces: Vec<_> = (0..2).flat_map(|_| inserted(&bench.jobs)).collect();
    nonces.sort_unstable();
    assert_eq!(nonces, [0, 1]);
}

#[tokio::test]
async fn c1_a_delivery_that_needs_version_3_is_not_blamed_before_it() {
    let bench = Bench::start().await;
    let mut group = VerificationGroup::default();
    for (from, transaction) in PEERS.into_iter().zip([ethereum(0, 21_000), transaction(0, 1)]) {
        group.deliver(Delivery {
            from,
            transactions: vec![transaction],
            verdict: None,
            bytes: bytes::Bytes::new(),
        });
    }
    assert_eq!(group.signatures, 4 + 1, "a secp256k1 signature weighs four Ed25519 signatures");
    let checked = bench.ingest.check_all(group, None).deliveries;
    let verdicts: Vec<_> = checked.iter().map(|checked| checked.sound).collect();
    assert_eq!(verdicts, [true, true]);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn r75_an_overloaded_node_rejects_clients_unverified_but_neither_peers_nor_repetitions() {
    let bench = Bench::start().await;
    let pending = transaction(1, 1);
    let Intake { known, reader, metrics, .. } = &bench.ingest;
    known.verify(reader.chain(), &[&pending], metrics);
    let mut group = VerificationGroup::default();
    let (answer, mut verdict) = oneshot::channel();
    group.add(forged(0), Some(answer), None);
    group.add(pending, Some(oneshot::channel().0), None);
    group.add(transaction(2, 1), None, None);

    let passed = bench.ingest.check_all(group, Some(without_room(backlog(&[(0, 0..100, 1)]))));
    assert_eq!(
        passed.candidates.iter().map(|one| one.transaction.body().nonce.0).collect::<Vec<_>>(),
        [1, 2]
    );
    assert_eq!((verdict.try_recv(), metrics.overloaded.get()), (Ok(Err(Rejection::PoolFull)), 1));
}
