//! Fetches the transactions that a peer announces by id, if this node lacks them.
//!
//! A transaction is pushed once, by gossip. Every repetition is an announcement, so a transaction that has arrived or is still
//! on its way does not cross a link again.

use super::intake::IntakeHandle;
use super::transaction_cache::Delivery;
use crate::messages::MempoolJob;
use crate::network::link_limits::grace;
use crate::network::wire_format::{Batch, Ids, Request};
use crate::runtime::claims::Claims;
use crate::runtime::mailbox::Mailbox;
use bytes::Bytes;
use quorate_ledger::Reader;
use quorate_p2p::{Network, NetworkKey};
use quorate_types::codec::{decode, encode};
use quorate_types::{Transaction, TransactionId};
use std::collections::{HashMap, HashSet};
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::Semaphore;

/// The number of one peer's announcements of transaction ids that are processed at once. More are dropped,
/// and the peer repeats them.
const ANNOUNCEMENTS_MAX: usize = 16;
/// The number of requests for one peer's announced transactions that are under way at once.
const PULLS_MAX: usize = 2;
/// The time that a peer that announced a transaction earlier gets to deliver it before the next announcing
/// peer is asked. The round trip to that next peer is added.
const DELIVERY_TIMEOUT: Duration = Duration::from_millis(100);

/// The handles for fetching announced transactions and for passing them to the mempool.
#[derive(Clone)]
pub(crate) struct Sources {
    pub(crate) network: Network,
    pub(crate) intake: IntakeHandle,
    pub(crate) mempool: Mailbox<MempoolJob>,
    pub(crate) reader: Reader,
}

/// Why a peer has announced transactions.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Urgency {
    /// The transactions have been pending for a while, so one more round trip matters less than downloading a
    /// second copy.
    Repetition,
    /// The peer is measuring how fast this node, as the primary, proposes the announced transactions (rule R60 in
    /// `docs/internals/protocol.md`). Waiting for another peer to deliver them would let that peer make this node look slow.
    Probe,
}

pub(crate) struct Puller {
    runtime: Handle,
    sources: Sources,
    claims: Claims<TransactionId>,
    /// Each peer's two semaphores, which limit its announcements and the requests to it, in that order. The map is
    /// small because only allowlisted peers can connect.
    places: HashMap<NetworkKey, [Arc<Semaphore>; 2]>,
}

impl Puller {
    /// Creates the puller. Call it on the async runtime that will send the requests.
    pub(crate) fn new(sources: Sources) -> Self {
        Self { runtime: Handle::current(), sources, claims: Claims::default(), places: HashMap::new() }
    }

    /// Starts to fetch the transactions that a peer has announced by id and that this node lacks.
    pub(crate) fn announced(&mut self, from: NetworkKey, ids: Ids, urgency: Urgency) {
        let new = || [ANNOUNCEMENTS_MAX, PULLS_MAX].map(|count| Arc::new(Semaphore::new(count)));
        let [announcements, pulls] = self.places.entry(from).or_insert_with(new).clone();
        let Ok(place) = announcements.try_acquire_owned() else { return };
        let sources = self.sources.clone();
        let claims = self.claims.clone();
        self.runtime.spawn(async move {
            sources.pull(from, ids.into_inner(), urgency, &claims, &pulls).await;
            drop(place);
        });
    }
}

impl Sources {
    async fn pull(
        &self,
        from: NetworkKey,
        ids: Vec<TransactionId>,
        urgency: Urgency,
        claims: &Claims<TransactionId>,
        pulls: &Semaphore,
    ) -> Option<()> {
        let ids = self.lacking(from, ids).await?;
        // Gossip may still deliver the transactions. The wait is shorter for a probe, which times this node.
        tokio::time::sleep(grace(&self.network, from) / if urgency == Urgency::Probe { 3 } else { 1 }).await;
        let _place = pulls.acquire().await.ok()?;
        let claim = claims.claim(ids.to_vec());
        if urgency == Urgency::Repetition {
            claim.turn(DELIVERY_TIMEOUT + self.network.link(from).unwrap_or_default().round_trip).await;
        }
        let ids = self.lacking(from, ids.into_inner()).await?;
        let bytes = self.network.request(from, encode(&Request::Pending(ids)).into()).await.ok()?;
        let transactions = decode::<Option<Batch>>(&bytes).ok()??.into_inner();
        self.intake.metrics.pulled.inc_by(transactions.len() as u64);
        self.intake.enqueue(Delivery { from, transactions, verdict: None, bytes });
        Some(())
    }

    /// Returns the announced transaction ids that must be requested, if there are any. A transaction that has
    /// arrived before, but for which the mempool had no room, is offered to the mempool again.
    async fn lacking(&self, from: NetworkKey, mut ids: Vec<TransactionId>) -> Option<Ids> {
        // The cache is read first, because a transaction moves from there to the mempool and then to the ledger.
        let (verified, unverified) = self.intake.known.lookup(&ids);
        let pooled = self.mempool.ask(|answer| MempoolJob::Pooled(ids.clone(), answer)).await.ok()?;
        let mut present: HashSet<_> = pooled.iter().map(Transaction::id).chain(unverified).collect();
        let transactions: Vec<_> =
            verified.into_iter().filter(|transaction| present.insert(transaction.id())).collect();
        if !transactions.is_empty() {
            self.intake.enqueue(Delivery { from, transactions, verdict: None, bytes: Bytes::new() });
        }
        ids.retain(|id| present.insert(*id));
        if ids.is_empty() || !self.intake.has_room(from) {
            return None;
        }
        let reader = self.reader.clone();
        let uncommitted = move || reader.uncommitted(&ids).unwrap_or(ids);
        Ids::new(tokio::task::spawn_blocking(uncommitted).await.ok()?).ok()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::mempool::transaction_cache::VerifiedTransactions;
    use crate::telemetry::metrics::Metrics;
    use crate::test_support::{CHAIN, Chain, Wire, request, star, transactions, until};

    /// Returns a fetcher of announced transactions whose mempool holds `pooled`, with its own network and two
    /// peers.
    async fn puller(chain: &Chain, pooled: Vec<Transaction>) -> (Puller, Wire, Vec<Wire>) {
        let (own, peers) = star(2).await;
        let (mempool, jobs) = Mailbox::channel();
        std::thread::spawn(move || {
            while let Ok(MempoolJob::Pooled(ids, answer)) = jobs.recv() {
                let _ = answer.send(pooled.iter().filter(|one| ids.contains(&one.id())).cloned().collect());
            }
        });
        let intake = IntakeHandle {
            known: VerifiedTransactions::default(),
            ingest: tokio::sync::mpsc::channel(1).0,
            metrics: Metrics::new(),
        };
        (
            Puller::new(Sources { network: own.0.clone(), intake, mempool, reader: chain.reader.clone() }),
            own,
            peers,
        )
    }

    fn ids(transactions: &[Transaction]) -> Ids {
        Ids::new(transactions.iter().map(Transaction::id).collect()).unwrap()
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn only_what_has_never_arrived_is_requested_and_a_silent_source_is_passed_over() {
        let mut chain = Chain::open();
        let all = transactions(0..4, 200);
        chain.commit(all[..1].to_vec());
        let (mut puller, _own, mut peers) = puller(&chain, all[1..2].to_vec()).await;
        let known = puller.sources.intake.known.clone();
        known.verify(CHAIN, &[&all[2]], &Metrics::new());
        let mut responders = Vec::new();
        for (network, events) in &mut peers {
            puller.announced(network.local_key(), ids(&all), Urgency::Repetition);
            let (_, asked, responder) = request(events).await;
            assert_eq!(decode::<Request>(&asked).unwrap(), Request::Pending(ids(&all[3..])));
            responders.push(responder);
        }
        assert_eq!(known.next().unwrap().transactions, all[2..3], "the mempool gets another chance at it");
        responders.pop().unwrap().respond(encode(&Batch::new(all[3..].to_vec()).ok()).into());
        until("it has arrived", || known.lookup(&[all[3].id()]).1.len() == 1).await;
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn one_peer_occupies_a_bounded_number_of_tasks_and_requests() {
        let chain = Chain::open();
        let all = transactions(0..ANNOUNCEMENTS_MAX as u64 + 1, 200);
        let (mut puller, _own, mut peers) = puller(&chain, Vec::new()).await;
        let peer = peers[0].0.local_key();
        let mut held = Vec::new();
        all.chunks(1).for_each(|one| puller.announced(peer, ids(one), Urgency::Repetition));
        for _ in 0..PULLS_MAX {
            held.push(request(&mut peers[0].1).await);
        }
        assert_eq!(puller.places[&peer].each_ref().map(|places| places.available_permits()), [0, 0]);
    }
}
