//! Forwards transactions from local clients to the other nodes.
//!
//! ```text
//!   low load, nearby primary ────► the primary, which proposes them in full ──┐
//!                │                                                            ├─ not committed soon ──► gossip
//!                │                 (the primary itself sends nothing) ────────┘
//!                └─ otherwise ──► gossip at once, so that proposals carry only their ids
//! ```
//!
//! The first path costs one message instead of n − 1, and backups verify the block's signatures in one batch. The second
//! spreads the bytes over all links, and lets backups verify signatures before the block arrives.

use super::token_bucket::TokenBucket;
use super::transaction_cache::VerifiedTransactions;
use crate::messages::CoreStatus;
use crate::network::link_limits::ValidatorLinks;
use crate::network::transaction_broadcast::{TransactionSender, is_common};
use crate::network::wire_format::{Batch, Frame};
use crate::runtime::failure::Fatal;
use crate::telemetry::commit_latency::CommitLatency;
use parking_lot::Mutex;
use quorate_p2p::Network;
use quorate_types::Transaction;
use quorate_types::codec::encode;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep_until};

/// The maximum number of uncommitted transaction batches that were sent only to the primary and not gossiped.
const DIRECT_BATCHES_MAX: usize = 512;
/// The charge for one batch in the rate limit on sending transactions directly to the primary. It is charged
/// again for every [`SHARE_BYTES`]. The resulting rate is less than half of what the primary allows a peer
/// (`inbound/peer_rate_limit.rs`). Above about 500 transfers per second, batches are large enough for gossip
/// to be faster.
const SHARE: Duration = Duration::from_micros(1_250);
const SHARE_BYTES: usize = 256;
/// The burst allowance of the rate limit on sending directly to the primary.
const BURST: Duration = Duration::from_millis(100);
/// The maximum time after a burst of load until batches are sent directly to the primary again.
const REMEMBERED_FOR: Duration = Duration::from_secs(1);

/// A batch that was sent only to the primary, with the deadline after which it is gossiped.
type DirectBatch = (Instant, Vec<Transaction>);

/// A rate limiter that decides whether clients' transactions go directly to the primary or are gossiped
/// (GCRA, ITU-T I.371). Gossiped batches are charged too, so that a steady load always takes the same path.
#[derive(Debug, Default)]
struct DirectRateLimiter(Option<Instant>);

impl DirectRateLimiter {
    /// Charges for a batch, and returns whether the load is still low enough to send it directly to the
    /// primary.
    fn add(&mut self, bytes: usize, now: Instant) -> bool {
        let shares = u32::try_from(1 + bytes / SHARE_BYTES).unwrap_or(u32::MAX);
        let before = self.0.map_or(Duration::ZERO, |until| until - now);
        let ahead = before + SHARE * shares;
        // Without this hysteresis, a load near the threshold would switch paths with every batch.
        let crosses = before <= BURST && ahead > BURST;
        self.0 = Some(now + if crosses { REMEMBERED_FOR } else { ahead.min(REMEMBERED_FOR) });
        ahead <= BURST
    }
}

/// A cloneable handle that forwards local clients' transactions to other nodes.
#[derive(Clone)]
pub(crate) struct Forwarder {
    broadcaster: TransactionSender,
    core: watch::Receiver<CoreStatus>,
    known: VerifiedTransactions,
    commit_latency: CommitLatency,
    load: Arc<Mutex<DirectRateLimiter>>,
    direct_batches: mpsc::Sender<DirectBatch>,
    /// The bytes of clients' transactions that are on their way to the mempool, and will be sent from there.
    reserved: Arc<AtomicUsize>,
    /// Limits the rate of gossip to what the links carry.
    bucket: Arc<Mutex<TokenBucket>>,
}

/// Send capacity on the links to other validators, reserved for clients' transactions that are on their way
/// to the mempool. It is released when this is dropped.
pub(crate) struct Reservation {
    forwarder: Arc<Forwarder>,
    bytes: usize,
}

impl Reservation {
    /// Forwards the transactions that the mempool has accepted, and then releases the capacity.
    pub(crate) fn forward(self, transactions: Vec<Transaction>) {
        self.forwarder.send(transactions);
    }
}

impl Drop for Reservation {
    fn drop(&mut self) {
        self.forwarder.reserved.fetch_sub(self.bytes, Ordering::Relaxed);
    }
}

impl Forwarder {
    /// Starts the task that gossips the transactions that were sent only to the primary and are not committed
    /// in time.
    pub(crate) fn start(
        broadcaster: TransactionSender,
        core: watch::Receiver<CoreStatus>,
        known: VerifiedTransactions,
        commit_latency: CommitLatency,
        fatal: &Fatal,
    ) -> Self {
        let (direct_batches, mut sent) = mpsc::channel::<DirectBatch>(DIRECT_BATCHES_MAX);
        let (load, reserved, bucket) = Default::default();
        let this = Self {
            broadcaster: broadcaster.clone(),
            core,
            known: known.clone(),
            commit_latency,
            load,
            direct_batches,
            reserved,
            bucket,
        };
        tokio::spawn(fatal.task("forwarder", async move {
            while let Some((until, transactions)) = sent.recv().await {
                sleep_until(until).await;
                broadcaster.publish(known.uncommitted(transactions));
            }
        }));
        this
    }

    pub(crate) const fn network(&self) -> &Network {
        &self.broadcaster.network
    }

    /// Returns how many more bytes of clients' transactions the links to the validators can take now.
    pub(crate) fn room(&self) -> usize {
        let reserved = self.reserved.load(Ordering::Relaxed);
        let links = ValidatorLinks::of(self.network(), &self.core.borrow().validators);
        links
            .room()
            .min(self.bucket.lock().room(links.pace(), Instant::now().into_std()))
            .saturating_sub(reserved)
    }

    pub(crate) fn reserve(self: &Arc<Self>, bytes: usize) -> Reservation {
        self.reserved.fetch_add(bytes, Ordering::Relaxed);
        Reservation { forwarder: Arc::clone(self), bytes }
    }

    /// Forwards transactions from local clients that the mempool has accepted.
    pub(crate) fn send(&self, transactions: Vec<Transaction>) {
        if transactions.is_empty() {
            return;
        }
        let bytes = transactions.iter().map(|one| one.bytes().len()).sum();
        let now = Instant::now();
        self.bucket.lock().spend(bytes);
        let is_load_low = self.load.lock().add(bytes, now);
        if is_load_low
            && let Some(direct_period) = self.commit_latency.direct_period()
            // Transactions that older releases cannot decode take the other path, which checks each peer's version.
            && transactions.iter().all(is_common)
            && let Ok(place) = self.direct_batches.try_reserve()
            && self.to_primary(&transactions)
        {
            place.send((now + direct_period, transactions));
        } else {
            self.broadcaster.publish(transactions);
        }
    }

    /// Sends transactions directly to the primary. Returns `false` if there is no primary to send them to.
    fn to_primary(&self, transactions: &[Transaction]) -> bool {
        let core = self.core.borrow();
        // A validator that does not vote is in a view change or is paused.
        let Some(primary) = core.validators.key(core.primary).filter(|_| core.voting) else { return false };
        if primary == self.network().present_key() {
            self.known.note_ungossiped();
            return true;
        }
        if !self.network().connected().contains(&primary) {
            return false;
        }
        let Ok(batch) = Batch::new(transactions.to_vec()) else { return false };
        self.network().send(primary, encode(&Frame::Transactions(batch)).into());
        true
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::telemetry::metrics::Metrics;
    use crate::test_support::{
        CHAIN, PATIENCE, Wire, broadcaster, lone, pair, primary, transaction, transactions, until,
    };
    use quorate_p2p::Event;
    use quorate_types::Height;
    use quorate_types::codec::decode;
    use tokio::time::timeout;

    /// Returns the number of batches that were gossiped, whether or not a peer received them.
    fn gossiped(network: &Network) -> u64 {
        network.stats().publish_failed + network.stats().gossip_published
    }

    /// Returns the next transactions that are sent directly to the primary.
    async fn told(primary: &mut Wire) -> Vec<Transaction> {
        loop {
            if let Some(Event::Direct { frame, .. }) = timeout(PATIENCE, primary.1.recv()).await.unwrap() {
                let Ok(Frame::Transactions(batch)) = decode(&frame) else { panic!("something else") };
                return batch.into_inner();
            }
        }
    }

    /// Transactions that are committed quickly are never gossiped, and all others are.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn few_go_to_the_primary_and_to_all_if_they_are_not_committed_soon() {
        let [own, mut other] = pair().await;
        let known = VerifiedTransactions::default();
        let core = watch::channel(primary(other.0.local_key()));
        let forwarder = Forwarder::start(
            broadcaster(&own.0),
            core.1.clone(),
            known.clone(),
            CommitLatency::default(),
            &Fatal::new().0,
        );
        let all = transactions(0..2, 200);
        known.verify(CHAIN, &all.iter().collect::<Vec<_>>(), &Metrics::new());
        known.committed(&all[..1]);
        for one in &all {
            forwarder.send(vec![one.clone()]);
            assert_eq!(told(&mut other).await, std::slice::from_ref(one));
        }
        until("the second is gossiped", || gossiped(&own.0) > 0).await;
        assert_eq!(gossiped(&own.0), 1, "the first is in a block");
        // During a view change there is no primary to send to.
        core.0.send_modify(|core| core.voting = false);
        forwarder.send(all[..1].to_vec());
        until("at once", || gossiped(&own.0) == 2).await;
    }

    /// Returns a transaction forwarder for the primary itself, without the task that gossips uncommitted
    /// batches later.
    fn unwatched(own: &Wire) -> (Forwarder, mpsc::Receiver<DirectBatch>) {
        let core = watch::channel(primary(own.0.local_key())).1;
        let (direct_batches, sent) = mpsc::channel(DIRECT_BATCHES_MAX);
        let (known, commit_latency, load, reserved, bucket) = Default::default();
        (
            Forwarder {
                broadcaster: broadcaster(&own.0),
                core,
                known,
                commit_latency,
                load,
                direct_batches,
                reserved,
                bucket,
            },
            sent,
        )
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn so_many_batches_go_to_the_primary_alone_and_the_next_to_all() {
        let own = lone().await;
        let (forwarder, sent) = unwatched(&own);
        for nonce in 0..=DIRECT_BATCHES_MAX as u64 {
            assert_eq!((sent.len() as u64, gossiped(&own.0)), (nonce, 0));
            *forwarder.load.lock() = DirectRateLimiter::default();
            forwarder.send(vec![transaction(nonce, 1)]);
        }
        until("the last is gossiped", || gossiped(&own.0) == 1).await;
        assert!(forwarder.known.has_ungossiped(PATIENCE), "its proposals carry them");
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn where_commits_are_slow_all_are_told_at_once() {
        let own = lone().await;
        let (forwarder, sent) = unwatched(&own);
        for (nonce, commit_ms) in [(0, Some(200)), (1, Some(201)), (2, None)] {
            forwarder.commit_latency.set(Height(1), commit_ms);
            forwarder.send(vec![transaction(nonce, 1)]);
            assert_eq!(sent.len(), 1, "{commit_ms:?}");
        }
        until("the others are gossiped", || gossiped(&own.0) == 2).await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn only_transactions_that_are_sent_use_up_the_pace() {
        let own = lone().await;
        let forwarder = Arc::new(unwatched(&own).0);
        let now = Instant::now().into_std();
        let room = || forwarder.bucket.lock().room(Some(1.0), now);
        let sent = transaction(0, 1);
        let before = room();
        drop(forwarder.reserve(5_000));
        forwarder.reserve(sent.bytes().len()).forward(vec![sent.clone()]);
        assert_eq!(before - room(), sent.bytes().len());
    }

    #[test]
    fn a_steady_load_goes_all_one_way_and_a_flood_is_forgotten() {
        let mut load = DirectRateLimiter::default();
        let mut now = Instant::now();
        let mut little = |count: usize, bytes: usize, every: Duration| {
            let mut one = || {
                now += every;
                load.add(bytes, now)
            };
            (0..count).filter(|_| one()).count()
        };
        assert_eq!(little(10_000, SHARE_BYTES - 1, SHARE), 10_000);
        assert!(little(10_000, SHARE_BYTES, SHARE) <= 80, "twice as much");
        assert_eq!(little(1, 1, REMEMBERED_FOR), 1);
        assert_eq!(little(1, 80 * SHARE_BYTES, REMEMBERED_FOR), 0, "just too much at once");
        assert_eq!(little(1, 1, 2 * BURST), 0, "the way does not change back at once");
    }
}
