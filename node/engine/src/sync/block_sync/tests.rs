//! Tests the block sync task against peers on real sockets.

use super::scheduler::AHEAD_MAX;
use super::*;
use crate::inbound::request_server::Server;
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::network::wire_format::{Blocks, Body, Request};
use crate::runtime::mailbox::Mailbox;
use crate::test_support::{Chain, PATIENCE, Wire, context, primary, request, star, transaction};
use quorate_p2p::{Event, Responder};
use quorate_types::codec::{decode, encode};
use tokio::time::timeout;

/// A test fixture with a node that syncs from peers, which either the test or a real request server
/// plays.
struct Bench {
    jobs: mpsc::Sender<SyncJob>,
    core: mpsc::UnboundedReceiver<Input>,
    committed: watch::Sender<Height>,
    catching_up: watch::Receiver<bool>,
    peers: Vec<Wire>,
    _own: Wire,
}

impl Bench {
    async fn start(peers: u8) -> Self {
        let (own, peers) = star(peers).await;
        let (core_tx, core) = mpsc::unbounded_channel();
        let (committed, seen) = watch::channel(Height::ZERO);
        let (catching_up_tx, catching_up) = watch::channel(false);
        let sync = Fetcher {
            context: watch::channel(Arc::new(context())).1,
            network: own.0.clone(),
            core: core_tx,
            committed: seen,
            catching_up: Arc::new(catching_up_tx),
            status: watch::channel(primary(own.0.local_key())).1,
            neighbours: watch::channel(PeerStatuses::new()).1,
            executor: std::sync::mpsc::channel().0,
            trusted: None,
            is_transferring: watch::Sender::new(false),
            verify_all: false,
            is_supervised: false,
            completing: Claims::default(),
            stripes_from: Duration::MAX,
        };
        // No validator by its key, but nobody is asked where it is while it has not been told of any.
        Self { jobs: sync.start(&Fatal::new().0), core, committed, catching_up, peers, _own: own }
    }

    /// Tells block sync that a peer has blocks up to height `to`.
    async fn note_claim(&self, peer: usize, to: u64) {
        let peer = Some(self.peers[peer].0.local_key());
        self.jobs.send(SyncJob::Blocks { peer, to: Height(to) }).await.unwrap();
    }

    /// Returns the next request to a peer, skipping status requests.
    async fn asked(&mut self, peer: usize) -> (Request, Responder) {
        loop {
            let (_, bytes, responder) = request(&mut self.peers[peer].1).await;
            match decode(&bytes).unwrap() {
                Request::Hello => {}
                request => return (request, responder),
            }
        }
    }

    /// The height of the next block that the core is handed.
    async fn handed(&mut self) -> u64 {
        match timeout(PATIENCE, self.core.recv()).await.unwrap() {
            Some(Input::Certified { block, .. }) => block.height().0,
            _ => panic!("no block"),
        }
    }

    /// Commits the blocks that block sync delivers, up to `height`.
    async fn commit_up_to(&mut self, height: u64) {
        for expected in 1..=height {
            assert_eq!(self.handed().await, expected);
            self.committed.send_replace(Height(expected));
        }
    }
}

/// Builds a chain of `height` blocks.
fn chain(height: u64) -> Chain {
    let mut chain = Chain::open();
    (0..height).for_each(|nonce| chain.commit(vec![transaction(nonce, 1)]));
    chain
}

/// Answers as an honest node does, until it is aborted.
fn serve(chain: &Chain, (network, mut events): Wire) -> tokio::task::JoinHandle<()> {
    let server = Server::new(
        chain.reader.clone(),
        std::sync::mpsc::channel().0,
        Mailbox::channel().0,
        VerifiedTransactions::default(),
    );
    tokio::spawn(async move {
        let _network = network;
        while let Some(event) = events.recv().await {
            if let Event::Request { from, request, responder } = event {
                server.answer(from, &request, responder);
            }
        }
    })
}

/// A job that finds the queue full is dropped. The core does not wait for room, and repeats the job
/// later.
#[tokio::test]
async fn so_many_jobs_wait_and_the_next_is_refused() {
    let bench = Bench::start(1).await;
    let job = SyncJob::Blocks { peer: None, to: Height(0) };
    // The task has its turn when this one waits.
    for _ in 0..JOBS_WAITING_MAX {
        assert!(bench.jobs.try_send(job).is_ok());
    }
    assert!(bench.jobs.try_send(job).is_err());
    timeout(PATIENCE, bench.jobs.send(job)).await.unwrap().unwrap();
}

/// A body beyond the limit is not requested, and none is requested twice. The core asks again later.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn so_many_bodies_are_fetched_at_once_and_the_next_is_left() {
    let mut bench = Bench::start(1).await;
    let chain = chain(BODIES_MAX as u64);
    let body = |height| chain.reader.block(Height(height)).unwrap().unwrap().block.clone();
    let mut blocks: Vec<_> = (1..=BODIES_MAX as u64).map(body).collect();
    let mut wanted: Vec<_> = blocks.iter().map(|block| block.hash()).collect();
    wanted.insert(1, wanted[0]);
    wanted.push(BlockHash([0xff; 32]));
    for hash in &wanted {
        bench.jobs.send(SyncJob::Body(*hash)).await.unwrap();
    }
    // Jobs are taken in order: when this one is asked for, the last body has been left.
    bench.note_claim(0, 1).await;
    let mut asked = Vec::new();
    let mut history = None;
    while asked.len() < BODIES_MAX || history.is_none() {
        match bench.asked(0).await {
            (Request::Body(hash), responder) => asked.push((hash, responder)),
            (Request::Range { from: Height(1), .. }, responder) => history = Some(responder),
            (other, _) => panic!("{other:?}"),
        }
    }
    // Nobody answers what is asked of the past; what consensus waits for comes all the same.
    for (hash, responder) in asked {
        let at = blocks.iter().position(|block| block.hash() == hash).expect("one of the first, once");
        responder.respond(encode(&Body::Some(blocks.remove(at))).into());
    }
    for _ in 0..BODIES_MAX {
        let come = timeout(PATIENCE, bench.core.recv()).await.unwrap();
        assert!(matches!(come, Some(Input::Block(_))));
    }
}

/// At the limit, the core gets another block only after it has committed one. All blocks arrive in order.
#[tokio::test]
async fn so_many_blocks_are_handed_over_ahead_of_the_tip() {
    let mut bench = Bench::start(1).await;
    let to = AHEAD_MAX + 2;
    bench.note_claim(0, to).await;
    let _serving = serve(&chain(to), bench.peers.remove(0));
    for height in 1..=AHEAD_MAX {
        assert_eq!(bench.handed().await, height);
    }
    for height in AHEAD_MAX + 1..=to {
        assert!(bench.core.is_empty(), "{height} waits");
        bench.committed.send_replace(Height(height - AHEAD_MAX));
        assert_eq!(bench.handed().await, height);
    }
    assert!(bench.core.is_empty());
}

/// The first peer claims to have every block but never responds. Its range is fetched from the other
/// peers.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_holds_up_the_others() {
    let mut bench = Bench::start(3).await;
    bench.note_claim(0, u64::MAX).await;
    let (_, _held) = bench.asked(0).await;
    let chain = chain(300);
    let _serving = [serve(&chain, bench.peers.remove(2)), serve(&chain, bench.peers.remove(1))];
    bench.commit_up_to(300).await;
    assert!(!*bench.catching_up.borrow(), "one alone is not believed");
}

/// The peer's blocks are signed by the validators of an epoch that this node has left since it sent the
/// request.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn nobody_is_blamed_for_blocks_of_an_epoch_that_has_ended_since() {
    let ((own, _events), mut peers) = star(1).await;
    let peer = peers[0].0.local_key();
    let from = Height(1);
    let to = Height(3);
    let _serving = serve(&chain(3), peers.remove(0));
    let next = EpochContext { epoch: Epoch(1), start_height: to, ..context() };
    let asked = scheduler::RangeRequest { peer, from, to, bytes: 1 << 20, stripes: Default::default() };
    let answer = requests::range(own, watch::channel(Arc::new(next)).1, asked, false).await;
    assert_eq!(answer.blocks.err(), Some(scheduler::Fault::None));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn only_an_auditor_verifies_what_a_quorum_has_verified() {
    let ((own, _events), mut peers) = star(1).await;
    let mut chain = chain(1);
    let true_one = transaction(1, 1);
    let signatures = true_one.signers().map(|key| (key, quorate_types::Signature([1; 64]))).collect();
    chain.commit(vec![
        quorate_types::Transaction::with_signatures(true_one.body().clone(), signatures).unwrap(),
    ]);
    let peer = peers[0].0.local_key();
    let _serving = serve(&chain, peers.remove(0));
    for (to, verify_all, is_taken) in [(1, true, true), (2, true, false), (2, false, true)] {
        let asked = scheduler::RangeRequest {
            peer,
            from: Height(1),
            to: Height(to),
            bytes: 1 << 20,
            stripes: Default::default(),
        };
        let answer =
            requests::range(own.clone(), watch::channel(Arc::new(context())).1, asked, verify_all).await;
        assert_eq!(answer.blocks.is_ok(), is_taken);
    }
}

/// If a peer's blocks have the wrong signers, no signatures or the wrong height, the next peer is asked.
#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn what_proves_nothing_is_not_used() {
    let mut bench = Bench::start(2).await;
    bench.note_claim(0, 5).await;
    let other = chain(6);
    let chain = chain(5);
    let (_, responder) = bench.asked(0).await;
    let wrong = other.reader.block(Height(6)).unwrap().unwrap();
    let block = wrong.block.clone();
    let path = wrong.path.clone();
    let certificate = wrong.certificate.clone();
    let wrong = crate::network::wire_format::CertifiedBlock { block, path, certificate };
    responder.respond(encode(&Blocks::new(vec![wrong]).unwrap()).into());
    let _serving = serve(&chain, bench.peers.remove(1));
    bench.commit_up_to(5).await;
}
