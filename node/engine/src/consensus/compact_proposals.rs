//! Compact proposals, which carry short transaction ids instead of transactions.
//!
//! The receiver usually has most of the transactions already, and requests the rest.
//!
//! ```text
//!   core ──proposal──► first ──short ids──► verifier ──► cached? ──all of them─────────────────────────► core
//!                                                         └──some missing──► ask the sender, then others ──┘
//! ```
//!
//! A proposal that cannot be reconstructed is dropped. The core requests any block that others vote for, and
//! retransmits proposals (R33, R34). Those are compact too, except for peers of older releases.

use super::core_queue::hand_over;
use crate::mempool::transaction_cache::{Named, Verdict, VerifiedTransactions};
use crate::messages::PeerNews;
use crate::network::link_limits::grace;
use crate::network::wire_format::{Found, Frame, Places, Request};
use crate::runtime::claims::{Claim, Claims};
use crate::sync::block_sync;
use crate::telemetry::commit_latency::Tempo;
use crate::telemetry::metrics::{Arrived, Metrics};
use bytes::Bytes;
use quorate_consensus::message::{CompactProposal, Proposal};
use quorate_consensus::replica::AHEAD_MAX;
use quorate_consensus::{Message, Verified};
use quorate_p2p::{Network, NetworkKey};
use quorate_types::codec::{List, decode, encode};
use quorate_types::parameters::WINDOW_MAX;
use quorate_types::{BlockHash, ChainId, Transaction};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tokio::runtime::Handle;
use tokio::sync::{Semaphore, mpsc};

/// Transactions with no more bytes are sent with their proposal: a look for them costs more.
const WHOLE_BYTES_MAX: usize = 2_048;
/// The same while transactions come to the primary alone: everybody would have to ask for them.
const UNTOLD_BYTES_MAX: usize = 256 * 1024;
/// Proposals of one peer that are being made whole, beside the thread that reads them; it has no more in flight, and
/// further ones are dropped.
const ASKED_MAX: usize = 16;
/// Heights above the tip for which the core keeps a proposal, whatever the window is.
const REACH: u64 = WINDOW_MAX as u64 + AHEAD_MAX;
/// Transactions of a proposal whose signatures that thread verifies itself: others wait for it.
const VERIFIED_HERE_MAX: usize = 256;
/// How long a proposal that can't be made whole takes up its peer's place.
const GIVEN_UP_FOR: Duration = Duration::from_secs(1);
/// The time that an earlier sender of a proposal gets to complete it, before a validator that has relayed it is asked.
const RELAY_PATIENCE: Duration = Duration::from_secs(1);
/// The interval at which missing transactions are looked up again while they are probably on their way.
const LOOK_EVERY: Duration = Duration::from_millis(2);
/// What no honest primary does.
const FORGED: &str = "it sent a block proposal that contains transactions with invalid signatures";

/// What goes to all validators for an own message that is sent for the first time.
pub(crate) fn first(message: Message, known: &VerifiedTransactions, tempo: &Tempo) -> Frame {
    if let Message::Proposal(proposal) = &message
        && let Some(compact) = compact_of(proposal, known.has_untold(tempo.untold_for()))
    {
        known.proposed(proposal.block.hash(), proposal.block.block());
        return Frame::Proposal(compact);
    }
    Frame::Consensus(message)
}

/// Returns the compact form of a proposal that is sent again, unless it is better sent whole.
pub(crate) fn again(proposal: &Proposal, known: &VerifiedTransactions) -> Option<Frame> {
    let compact = compact_of(proposal, false)?;
    known.proposed(proposal.block.hash(), proposal.block.block());
    Some(Frame::Proposal(compact))
}

/// `None` for what is better sent whole.
fn compact_of(proposal: &Proposal, has_untold: bool) -> Option<CompactProposal> {
    let bytes: usize = proposal.block.block().transactions.iter().map(|one| one.bytes().len()).sum();
    let whole_max = if has_untold { UNTOLD_BYTES_MAX } else { WHOLE_BYTES_MAX };
    (bytes > whole_max).then(|| CompactProposal::of(proposal)).flatten()
}

/// Makes proposals whole.
pub(crate) struct Filler {
    runtime: Handle,
    sources: Sources,
    tempo: Tempo,
    core: mpsc::Sender<PeerNews>,
    /// Of each peer; only peers on the allow-list get through, so these are few.
    shares: HashMap<NetworkKey, Share>,
    /// The blocks that are being completed, and the same for each sender.
    claims: (Claims<BlockHash>, Claims<(NetworkKey, BlockHash)>),
}

/// What one peer's proposals may take up.
#[derive(Clone)]
struct Share {
    asked: Arc<Semaphore>,
    /// One is verified at a time.
    verified: Arc<Semaphore>,
}

impl Default for Share {
    fn default() -> Self {
        Self { asked: Semaphore::new(ASKED_MAX).into(), verified: Semaphore::new(1).into() }
    }
}

/// Why a proposal is not whole with some transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Lacking {
    /// It is of others.
    Others,
    /// A signature does not hold: no honest primary proposes that.
    Signatures,
}

impl Filler {
    /// On the async runtime that asks others.
    pub(crate) fn new(
        sources: Sources,
        tempo: Tempo,
        core: mpsc::Sender<PeerNews>,
        blocks: Claims<BlockHash>,
    ) -> Self {
        let claims = (blocks, Claims::default());
        Self { runtime: Handle::current(), sources, tempo, core, shares: HashMap::new(), claims }
    }

    pub(crate) const fn network(&self) -> &Network {
        &self.sources.network
    }

    /// The proposal, if all of its transactions are known; else the core hears of it when others have sent the rest.
    pub(crate) fn fill(
        &mut self,
        from: NetworkKey,
        proposal: Verified<CompactProposal>,
        is_relayed: bool,
    ) -> Option<Verified<Message>> {
        let Sources { known, metrics, .. } = &self.sources;
        // A node that catches up would fetch and verify all that is committed meanwhile, for nothing. The votes tell it how far it is.
        if proposal.get().header.height.0.saturating_sub(self.tempo.tip().0) > REACH {
            return None;
        }
        let Named { transactions: found, unverified } = known.find(&proposal.get().transactions);
        let missing = found.iter().filter(|transaction| transaction.is_none()).count();
        if missing == 0 && unverified <= VERIFIED_HERE_MAX {
            match self.sources.whole(from, &proposal, found.iter().flatten().cloned().collect()) {
                Ok(message) => {
                    metrics.proposal(Arrived::Filled);
                    return Some(message);
                }
                Err(Lacking::Signatures) => {
                    self.sources.network.refuse(from, FORGED);
                    return None;
                }
                Err(Lacking::Others) => {}
            }
        }
        let (block, height) = (proposal.get().header.hash(), proposal.get().header.height);
        if height <= self.tempo.tip() || self.claims.1.is_claimed((from, block)) {
            return None;
        }
        let share = self.shares.entry(from).or_default().clone();
        let Ok(place) = share.asked.try_acquire_owned() else {
            metrics.proposal(Arrived::Dropped);
            return None;
        };
        let claims = (self.claims.0.claim(vec![block]), self.claims.1.claim(vec![(from, block)]));
        let (sources, core, tempo) = (self.sources.clone(), self.core.clone(), self.tempo.clone());
        self.runtime.spawn(async move {
            let found = sources.wait(from, proposal.get(), found, is_relayed.then_some(&claims.0)).await;
            let missing = found.iter().filter(|transaction| transaction.is_none()).count();
            if missing > 0 && height <= tempo.tip() {
                return;
            }
            sources.metrics.missing.inc_by(missing as u64);
            let whole = sources.complete(from, Arc::new(proposal), found, &share.verified, is_relayed).await;
            drop(claims);
            let outcome = if missing == 0 { Arrived::Filled } else { Arrived::Fetched };
            sources.metrics.proposal(if whole.is_some() { outcome } else { Arrived::Dropped });
            if let Some(message) = whole {
                let _ = hand_over(&core, PeerNews::Message(message)).await;
            } else {
                tracing::debug!(
                    %from,
                    "dropped a compact block proposal because its missing transactions could not be fetched"
                );
                tokio::time::sleep(GIVEN_UP_FOR).await;
            }
            drop(place);
        });
        None
    }
}

/// Where a proposal's transactions come from.
#[derive(Clone)]
pub(crate) struct Sources {
    pub(crate) chain: ChainId,
    pub(crate) known: VerifiedTransactions,
    pub(crate) network: Network,
    pub(crate) metrics: Metrics,
}

impl Sources {
    /// The proposal with these transactions, if it is of them. Whatever signatures nobody has verified yet are verified
    /// here, so that the executor, behind which the next block waits, finds them known.
    fn whole(
        &self,
        from: NetworkKey,
        proposal: &Verified<CompactProposal>,
        transactions: Vec<Transaction>,
    ) -> Result<Verified<Message>, Lacking> {
        let whole = proposal.whole(transactions.clone()).ok_or(Lacking::Others)?;
        let brought: Vec<_> = transactions.iter().map(|transaction| (transaction, Some(from))).collect();
        let verdicts = self.known.verify_brought(self.chain, &brought, &self.metrics);
        if verdicts.contains(&Verdict::Forged) { Err(Lacking::Signatures) } else { Ok(whole) }
    }

    /// Waits for missing transactions that are probably on their way: by gossip, or from an earlier sender of a relayed proposal.
    async fn wait(
        &self,
        from: NetworkKey,
        proposal: &CompactProposal,
        mut found: Vec<Option<Transaction>>,
        relayed: Option<&Claim<BlockHash>>,
    ) -> Vec<Option<Transaction>> {
        let deadline = tokio::time::Instant::now() + grace(&self.network, from);
        if let Some(claim) = relayed {
            claim.turn(RELAY_PATIENCE).await;
        }
        loop {
            let gaps = proposal.transactions.iter().zip(&mut found).filter(|(_, found)| found.is_none());
            let (ids, gaps): (Vec<_>, Vec<_>) = gaps.map(|(id, gap)| (*id, gap)).unzip();
            gaps.into_iter().zip(self.known.find(&ids).transactions).for_each(|(gap, new)| *gap = new);
            if found.iter().all(Option::is_some) || tokio::time::Instant::now() >= deadline {
                return found;
            }
            tokio::time::sleep(LOOK_EVERY * (1 + ids.len() as u32 / 1_024)).await;
        }
    }

    /// A proposal with what was found of its transactions, and what others have of the rest.
    async fn complete(
        &self,
        from: NetworkKey,
        proposal: Arc<Verified<CompactProposal>>,
        found: Vec<Option<Transaction>>,
        verified: &Semaphore,
        is_relayed: bool,
    ) -> Option<Verified<Message>> {
        let block = proposal.get().header.hash();
        let missing =
            (0..).zip(&found).filter(|(_, transaction)| transaction.is_none()).map(|(place, _)| place);
        let answer = match Places::new(missing.collect()) {
            Ok(places) => self.ask(from, block, places).await,
            Err(_) => Some(encode(&Found::None).into()),
        };
        if let Some(answer) = answer {
            let _turn = verified.acquire().await.ok()?;
            let (this, of) = (self.clone(), Arc::clone(&proposal));
            // Decoding, hashes and signatures, off the async threads.
            let whole = tokio::task::spawn_blocking(move || this.with_answer(from, &of, found, &answer));
            match whole.await.ok()? {
                Ok(message) => return Some(message),
                Err(Lacking::Signatures) => {
                    self.network.refuse(from, FORGED);
                    return None;
                }
                Err(Lacking::Others) => {}
            }
        }
        // The primary has not signed the ids, so a relaying validator could make this node download every block again.
        if is_relayed {
            return None;
        }
        // It was long ago for the sender, or what is known here is another transaction with that short id.
        proposal.of_block(block_sync::body(&self.network, Some(from), block).await?)
    }

    /// A proposal with what was found, and what its sender gave for the rest.
    fn with_answer(
        &self,
        from: NetworkKey,
        proposal: &Verified<CompactProposal>,
        found: Vec<Option<Transaction>>,
        answer: &[u8],
    ) -> Result<Verified<Message>, Lacking> {
        let answer = decode::<Found>(answer).inspect_err(|error| {
            tracing::debug!(
                peer = %from,
                %error,
                "cannot decode a peer's response with the missing transactions of a block proposal"
            );
        });
        let mut rest = answer.ok().flatten().map(List::into_inner).unwrap_or_default().into_iter();
        let transactions: Option<_> = found.into_iter().map(|one| one.or_else(|| rest.next())).collect();
        self.whole(from, proposal, transactions.ok_or(Lacking::Others)?)
    }

    /// The sender's answer for the transactions at these places.
    async fn ask(&self, from: NetworkKey, block: BlockHash, places: Places) -> Option<Bytes> {
        let request = encode(&Request::Transactions(block, places)).into();
        let answer = self.network.request(from, request).await.inspect_err(|error| {
            tracing::debug!(
                peer = %from,
                %error,
                "a peer did not respond to a request for the missing transactions of a block proposal"
            );
        });
        answer.ok()
    }
}

#[cfg(test)]
mod tests {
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
            first(message.clone(), &VerifiedTransactions::default(), &Tempo::default())
        else {
            panic!("it is sent whole")
        };
        let read: CompactProposal = decode(&encode(&compact)).unwrap();
        assert_eq!(read, compact);
        read.verify(&context()).unwrap()
    }

    /// A filler, and the peer that it asks.
    struct Bench {
        filler: Filler,
        heard: mpsc::Receiver<PeerNews>,
        peer: Wire,
        _own: Wire,
    }

    impl Bench {
        /// Of a node that knows these.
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
            let filler = Filler::new(sources, Tempo::default(), core, Claims::default());
            Self { filler, heard, peer, _own: own }
        }

        fn fill(&mut self, message: &Message) -> Option<Message> {
            self.filler.fill(self.peer.0.local_key(), compact(message), false).map(Verified::into_inner)
        }

        /// The next request to the peer, answered so.
        async fn asked<T: borsh::BorshSerialize>(&mut self, answer: &T) -> Request {
            let (_, bytes, responder) = request(&mut self.peer.1).await;
            responder.respond(encode(answer).into());
            decode(&bytes).unwrap()
        }

        async fn heard(&mut self) -> Message {
            match timeout(PATIENCE, self.heard.recv()).await.unwrap() {
                Some(PeerNews::Message(message)) => message.into_inner(),
                _ => panic!("something else"),
            }
        }

        fn counted(&self, outcome: &str) -> u64 {
            let text = self.filler.sources.metrics.text(None);
            let name = format!("quorate_compact_proposals_total{{outcome=\"{outcome}\"}} ");
            text.lines().find_map(|line| line.strip_prefix(&name)?.parse().ok()).unwrap_or(0)
        }
    }

    fn found(transactions: &[Transaction]) -> Found {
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
            let ((message, block), known) =
                (proposal(transactions(0..2, bytes)), VerifiedTransactions::default());
            assert_eq!(
                first(message.clone(), &known, &Tempo::default()) == Frame::Consensus(message),
                whole,
                "{bytes}"
            );
            assert_eq!(known.of_proposal(block.hash(), &[0]).is_none(), whole);
        }
    }

    #[test]
    fn more_bytes_are_sent_with_it_while_others_are_not_told_of_transactions() {
        for (bytes, whole) in [(UNTOLD_BYTES_MAX / 32, true), (UNTOLD_BYTES_MAX / 32 + 1, false)] {
            let Message::Proposal(proposal) = proposal(transactions(0..32, bytes)).0 else {
                panic!("no proposal")
            };
            assert_eq!(compact_of(&proposal, true).is_none(), whole, "{bytes}");
        }
    }

    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn nothing_is_asked_for_a_proposal_that_the_core_would_drop() {
        let (mut bench, all) = (Bench::start(&[]).await, transactions(0..20, 200));
        bench.filler.tempo.set(Height(1_000), None);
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

    /// They have come, and nobody has verified them yet.
    #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
    async fn so_many_signatures_are_verified_where_proposals_are_read() {
        for more in [0, 1] {
            let mut bench = Bench::start(&[]).await;
            let all = transactions(0..(VERIFIED_HERE_MAX + more) as u64, 200);
            let (from, bytes, transactions) = (bench.peer.0.local_key(), Bytes::new(), all.clone());
            let delivery = Delivery { from, transactions, verdict: None, bytes };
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

    /// The sender may have let them go meanwhile; and nobody is believed what the header does not bind.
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
            until("it is over", || {
                !bench.filler.claims.1.is_claimed((bench.peer.0.local_key(), block.hash()))
            })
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
        let (message, mut asked) = (at(ASKED_MAX), Vec::new());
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
        let places = Places::new((0..BLOCK_TRANSACTIONS_MAX as u16).collect()).unwrap();
        let request = encode(&Request::Transactions(BlockHash([1; 32]), places));
        assert!(request.len() <= quorate_p2p::REQUEST_BYTES_MAX, "{}", request.len());
    }
}
