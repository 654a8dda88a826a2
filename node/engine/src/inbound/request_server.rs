//! Responds to peers' requests for blocks, transactions, snapshots and status.
//!
//! Requests that consensus waits for are never queued behind requests for old blocks.

mod scheduler;

use crate::health::proactive_recovery;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::messages::{Job, MempoolJob, find_validator};
use crate::network::peer_reports::OwnReport;
use crate::network::wire_format::{
    ANSWER_BLOCKS_MAX, ANSWER_BYTES_MAX, BATCH_BYTES_MAX, Batch, Body, Ids, Positions, Request,
    TransactionsResponse, bytes_in_batch,
};
use crate::runtime::mailbox::Mailbox;
use bytes::Bytes;
use parking_lot::Mutex;
use quorate_config::TRANSFER_BYTES_PER_SECOND;
use quorate_ledger::Reader;
use quorate_p2p::{NetworkKey, Responder};
use quorate_rpc::Recoveries;
use quorate_types::codec::{List, decode, encode, encode_into};
use quorate_types::{BlockHash, Height};
use scheduler::{ClassLimits, RequestScheduler};
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{oneshot, watch};

/// The maximum number of concurrent lookups of block bodies and transactions, which consensus waits for.
const REQUESTS_MAX: usize = 8;
/// The maximum number of one peer's pending requests for block bodies and transactions.
const REQUESTS_OF_PEER_MAX: usize = 12;
/// The maximum number of block ranges that are read concurrently.
const RANGES_MAX: usize = 4;
/// The maximum number of one peer's pending requests for block ranges. An honest peer has at most eight.
const RANGES_OF_PEER_MAX: usize = 10;

/// The limits for serving block bodies and transactions that consensus waits for.
const URGENT: ClassLimits = ClassLimits {
    at_once: REQUESTS_MAX,
    of_peer: REQUESTS_MAX / 4,
    waiting_of_peer: REQUESTS_OF_PEER_MAX,
    bytes_per_second: 64 * 1024 * 1024,
    pause_factor: 0,
};
/// The limits for serving old blocks, which can take much longer to read than to send.
const PAST: ClassLimits = ClassLimits {
    at_once: RANGES_MAX,
    of_peer: 1,
    waiting_of_peer: RANGES_OF_PEER_MAX,
    bytes_per_second: 8 * 1024 * 1024,
    pause_factor: 3,
};

/// The limits for serving state snapshots. Each range (part of a snapshot) is verified before it is sent, and
/// a peer gets at most a third of a core for that.
const SNAPSHOTS: ClassLimits = ClassLimits {
    at_once: 2,
    of_peer: 1,
    waiting_of_peer: 8,
    bytes_per_second: TRANSFER_BYTES_PER_SECOND,
    pause_factor: 3,
};
/// The minimum interval between two log messages about the same peer requesting pruned blocks.
const WARN_EVERY: Duration = Duration::from_secs(600);

/// The server that responds to peers' requests for blocks, transactions, state snapshots and status.
#[derive(Clone)]
pub(crate) struct Server {
    reader: Reader,
    executor: std::sync::mpsc::Sender<Job>,
    mempool: Mailbox<MempoolJob>,
    known: VerifiedTransactions,
    urgent: RequestScheduler,
    past: RequestScheduler,
    snapshots: RequestScheduler,
    recoveries: watch::Receiver<Recoveries>,
    /// This node's health report for its peers. It is `None` until the status task has gathered one.
    report: watch::Receiver<Option<OwnReport>>,
    /// The peers that were recently logged for requesting pruned blocks, with the time of each message.
    warned: Arc<Mutex<BTreeMap<NetworkKey, Instant>>>,
}

impl Server {
    pub(crate) fn new(
        reader: Reader,
        executor: std::sync::mpsc::Sender<Job>,
        mempool: Mailbox<MempoolJob>,
        known: VerifiedTransactions,
    ) -> Self {
        let [urgent, past, snapshots] = [URGENT, PAST, SNAPSHOTS].map(RequestScheduler::new);
        let recoveries = watch::channel(Recoveries::default()).1;
        Self {
            reader,
            executor,
            mempool,
            known,
            urgent,
            past,
            snapshots,
            recoveries,
            report: watch::channel(None).1,
            warned: Arc::default(),
        }
    }

    /// Sets the maximum snapshot upload rate per peer, and the sources of the two statuses that peers can request.
    pub(crate) fn configured(
        self,
        bytes_per_second: u32,
        recoveries: watch::Receiver<Recoveries>,
        report: watch::Receiver<Option<OwnReport>>,
    ) -> Self {
        let snapshots = RequestScheduler::new(ClassLimits { bytes_per_second, ..SNAPSHOTS });
        Self { snapshots, recoveries, report, ..self }
    }

    /// Logs a peer that requests a pruned block. The peer gets an empty response.
    fn warn_if_pruned(&self, peer: NetworkKey, height: Height) {
        let first = self.reader.first_block();
        if !(Height(1)..first).contains(&height) {
            return;
        }
        let mut warned = self.warned.lock();
        warned.retain(|_, at| at.elapsed() < WARN_EVERY);
        warned.entry(peer).or_insert_with(|| {
            let tip = self.reader.tip();
            let name = find_validator(&tip.validators, peer).map(|validator| &*validator.name);
            tracing::warn!(
                %peer,
                name,
                height = height.0,
                first = first.0,
                "a peer requested blocks that this node has pruned. The peer needs an archive node, or \
                 state sync (state_transfer) enabled"
            );
            Instant::now()
        });
    }

    /// Responds to a request when it is the peer's turn. A dropped request gets no response, and the
    /// requester tries another peer.
    pub(crate) fn answer(&self, from: NetworkKey, request: &[u8], responder: Responder) {
        let request = match decode::<Request>(request) {
            Ok(request) => request,
            // A later release may have kinds of request that this one does not know.
            Err(error) => {
                return tracing::debug!(
                    peer = %from,
                    %error,
                    "ignored a peer's request that this release cannot decode"
                );
            }
        };
        let scheduler = match request {
            Request::Hello => return responder.respond(self.hello()),
            Request::Report | Request::Routes => {
                let Some(report) = self.report.borrow().as_ref().map(|own| own.to(from)) else { return };
                let routes = report.routes.as_ref().filter(|_| request == Request::Routes).map(encode);
                let parts = [self.hello().to_vec(), encode(&report), routes.unwrap_or_default()];
                return responder.respond(parts.concat().into());
            }
            Request::Recovery => {
                return responder.respond(proactive_recovery::encode_status(&self.recoveries.borrow()));
            }
            Request::Blocks(height) | Request::Range { from: height, .. } => {
                self.warn_if_pruned(from, height);
                &self.past
            }
            Request::Outcome(..) => &self.past,
            Request::Snapshot(_) => &self.snapshots,
            Request::Body(_) | Request::Transactions(..) | Request::Pending(_) => &self.urgent,
        };
        let Some(waiting) = scheduler.enter(from) else { return };
        let this = self.clone();
        tokio::spawn(async move {
            let is_validator = find_validator(&this.reader.tip().validators, from).is_some();
            let Some(turn) = waiting.turn(is_validator).await else { return };
            let answer = this.find(request).await;
            #[cfg(test)]
            if is_injected(InjectedBug::AnswerKeepsPlace) {
                return std::mem::forget(turn);
            }
            turn.end(answer.as_ref().map_or(0, Bytes::len));
            if let Some(answer) = answer {
                responder.respond(answer);
            }
        });
    }

    async fn find(&self, request: Request) -> Option<Bytes> {
        match request {
            Request::Blocks(from) => {
                self.read(move |reader| collect(reader, from, Height(u64::MAX), ANSWER_BYTES_MAX)).await
            }
            Request::Range { from, to, bytes } => {
                self.read(move |reader| collect(reader, from, to, ANSWER_BYTES_MAX.min(bytes as usize))).await
            }
            Request::Body(hash) => self.body(hash).await,
            Request::Transactions(block, places) => self.transactions(block, places).await,
            Request::Pending(ids) => self.pending(ids).await,
            Request::Snapshot(ask) => self.read(move |reader| reader.answer(ask).into()).await,
            Request::Outcome(height, offset) => {
                self.read(move |reader| encode(&reader.outcome_part(height, offset)).into()).await
            }
            // `answer` responds to these without queueing them.
            Request::Hello | Request::Recovery | Request::Report | Request::Routes => None,
        }
    }

    /// Returns this node's status, encoded as `wire_format::StatusResponse`.
    fn hello(&self) -> Bytes {
        let version = env!("CARGO_PKG_VERSION").to_owned();
        encode(&(crate::runtime::clock::now(), self.reader.tip().height, version)).into()
    }

    /// Builds a response from the ledger, on a thread that may block.
    async fn read(&self, build: impl FnOnce(&Reader) -> Bytes + Send + 'static) -> Option<Bytes> {
        let reader = self.reader.clone();
        tokio::task::spawn_blocking(move || build(&reader)).await.ok()
    }

    async fn body(&self, hash: BlockHash) -> Option<Bytes> {
        let (answer, body) = oneshot::channel();
        self.executor.send(Job::Body(hash, answer)).ok()?;
        let body: Body = body.await.ok()?;
        Some(encode(&body).into())
    }

    async fn pending(&self, ids: Ids) -> Option<Bytes> {
        let pooled = self.mempool.ask(|answer| MempoolJob::Pooled(ids.into_inner(), answer));
        let mut bytes = 0;
        let fitting = pooled.await.ok()?.into_iter().take_while(|transaction| {
            bytes += bytes_in_batch(transaction);
            bytes <= BATCH_BYTES_MAX
        });
        Some(encode(&Batch::new(fitting.collect()).ok()).into())
    }

    async fn transactions(&self, block: BlockHash, places: Positions) -> Option<Bytes> {
        let known = self.known.clone();
        let found = move || {
            let found: TransactionsResponse =
                known.of_proposal(block, &places).and_then(|found| List::new(found).ok());
            encode(&found).into()
        };
        tokio::task::spawn_blocking(found).await.ok()
    }
}

/// Reads the blocks of a range until they reach `bytes` in size, and encodes them as `wire_format::Blocks`.
fn collect(reader: &Reader, from: Height, to: Height, bytes: usize) -> Bytes {
    let mut count = 0_u32;
    let mut height = from;
    let mut blocks = Vec::new();
    while (count as usize) < ANSWER_BLOCKS_MAX && blocks.len() < bytes.max(1) && height <= to {
        match reader.block(height) {
            Ok(Some(found)) => encode_into(&(&found.block, &found.path, &found.certificate), &mut blocks),
            Ok(None) => break,
            Err(error) => {
                tracing::error!(
                    height = height.0,
                    %error,
                    "cannot read a committed block that a peer requested"
                );
                break;
            }
        }
        (count, height) = (count + 1, height.next());
    }
    let mut answer = encode(&count);
    answer.append(&mut blocks);
    answer.into()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::network::wire_format::Blocks;
    use crate::test_support::{Chain, PATIENCE, pair, request, star, transactions};
    use quorate_p2p::Error;
    use tokio::time::timeout;

    /// Returns the block heights in the response to a range request, and its size without the length prefix.
    fn heights(reader: &Reader, from: u64, to: u64, bytes: usize) -> (Vec<u64>, usize) {
        let answer = collect(reader, Height(from), Height(to), bytes);
        let blocks = decode::<Blocks>(&answer).unwrap();
        assert_eq!(answer, encode(&blocks), "as a list");
        (blocks.iter().map(|block| block.block.header.height.0).collect(), answer.len() - 4)
    }

    #[test]
    fn an_answer_ends_with_the_block_that_fills_it() {
        let mut chain = Chain::open();
        for nonce in 0..5 {
            chain.commit(transactions(nonce..nonce + 1, 1_000));
        }
        let heights = |from, to, bytes| heights(&chain.reader, from, to, bytes);
        let (all, length) = heights(1, u64::MAX, ANSWER_BYTES_MAX);
        assert_eq!(all, [1, 2, 3, 4, 5]);
        let each = length / 5;
        assert_eq!(heights(1, 5, 2 * each), (vec![1, 2], 2 * each));
        assert_eq!(heights(1, 5, 2 * each + 1).0, [1, 2, 3], "a byte is left after the second");
        assert_eq!(heights(2, 3, ANSWER_BYTES_MAX).0, [2, 3]);
        assert_eq!(heights(5, u64::MAX, 0).0, [5], "one is always sent");
        assert_eq!((heights(6, 9, 1).0, heights(3, 2, 1).0), (vec![], vec![]));
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn so_many_requests_are_answered_at_once_and_no_peer_has_all_places() {
        let chain = Chain::open();
        let (jobs, queue) = std::sync::mpsc::channel();
        let server =
            Server::new(chain.reader.clone(), jobs, Mailbox::channel().0, VerifiedTransactions::default());
        let ((asked, mut events), others) = star(3).await;
        let ask = |peer: usize, number: u8| {
            let asker = others[peer].0.clone();
            let to = asked.local_key();
            let request = encode(&Request::Body(BlockHash([number; 32])));
            tokio::spawn(async move { asker.request(to, request.into()).await })
        };
        let job = || match queue.recv_timeout(PATIENCE) {
            Ok(Job::Body(hash, answer)) => (hash, answer),
            _ => panic!("no job"),
        };
        // The executor is slow, and the first peer asks for as much as it can.
        let mut asking = Vec::new();
        for number in 0..REQUESTS_OF_PEER_MAX as u8 {
            asking.push(ask(0, number));
            let (from, bytes, responder) = request(&mut events).await;
            server.answer(from, &bytes, responder);
        }
        let refused = ask(0, 99);
        let (from, bytes, responder) = request(&mut events).await;
        server.answer(from, &bytes, responder);
        let refused = timeout(PATIENCE, refused).await.unwrap().unwrap();
        assert!(matches!(refused, Err(Error::NoAnswer { .. })), "{refused:?}");
        let mut held: Vec<_> = (0..URGENT.of_peer).map(|_| job()).collect();
        // Another one does not stand behind it.
        asking.push(ask(1, 200));
        let (from, bytes, responder) = request(&mut events).await;
        server.answer(from, &bytes, responder);
        let (hash, answer) = job();
        assert_eq!(hash, BlockHash([200; 32]));
        held.push((hash, answer));
        assert!(queue.try_recv().is_err());
        held.into_iter().for_each(|(_, answer)| answer.send(None).unwrap());
        for _ in URGENT.of_peer..REQUESTS_OF_PEER_MAX {
            job().1.send(None).unwrap();
        }
        for answered in asking {
            let answer = timeout(PATIENCE, answered).await.unwrap().unwrap().unwrap();
            assert_eq!(decode::<Body>(&answer), Ok(None));
        }
    }

    /// Requests for old blocks do not delay the requests that consensus waits for.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn of_one_peer_so_many_ranges_wait_and_the_next_is_refused() {
        let chain = Chain::open();
        let (jobs, queue) = std::sync::mpsc::channel();
        let server =
            Server::new(chain.reader.clone(), jobs, Mailbox::channel().0, VerifiedTransactions::default());
        let [(asker, _events), (asked, mut events)] = pair().await;
        let _busy: Vec<_> = (1..RANGES_OF_PEER_MAX).map(|_| server.past.enter(asker.local_key())).collect();
        let ask = |request: Request| {
            let asker = asker.clone();
            let to = asked.local_key();
            tokio::spawn(async move { asker.request(to, encode(&request).into()).await })
        };
        let turn = server.past.enter(asker.local_key()).unwrap();
        let range = ask(Request::Blocks(Height(1)));
        let (from, bytes, responder) = request(&mut events).await;
        server.answer(from, &bytes, responder);
        assert!(timeout(PATIENCE, range).await.unwrap().unwrap().is_err());
        drop(turn);
        let range = ask(Request::Blocks(Height(1)));
        let body = ask(Request::Body(BlockHash([1; 32])));
        for _ in 0..2 {
            let (from, bytes, responder) = request(&mut events).await;
            server.answer(from, &bytes, responder);
        }
        let Ok(Job::Body(_, answer)) = queue.recv_timeout(PATIENCE) else { panic!("no job") };
        answer.send(None).unwrap();
        assert!(timeout(PATIENCE, body).await.unwrap().unwrap().is_ok());
        let blocks = timeout(PATIENCE, range).await.unwrap().unwrap().unwrap();
        assert_eq!(decode::<Blocks>(&blocks), Ok(Blocks::default()));
    }
}
