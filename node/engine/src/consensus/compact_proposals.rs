//! Compact proposals, which carry short transaction ids instead of transactions.
//!
//! The receiver usually has most of the transactions already, and requests the rest.
//!
//! ```text
//!   core ──proposal──► frame ──short ids──► verifier ──► cached? ──all of them─────────────────────────► core
//!                                                         └──some missing──► ask the sender, then others ──┘
//! ```
//!
//! A proposal that cannot be reconstructed is dropped. The core requests any block that others vote for, and
//! retransmits proposals (R33, R34). Those are compact too.

use super::core_queue::hand_over;
use crate::mempool::transaction_cache::{LookupResult, Verdict, VerifiedTransactions};
use crate::messages::PeerEvent;
use crate::network::link_limits::grace;
use crate::network::wire_format::{Frame, Positions, Request, TransactionsResponse};
use crate::runtime::claims::{Claim, Claims};
use crate::sync::block_sync;
use crate::telemetry::commit_latency::CommitLatency;
use crate::telemetry::metrics::{Metrics, Reconstruction};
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

/// If a block's transactions total at most this many bytes, they are sent in full with the proposal, because
/// looking them up would cost more.
const WHOLE_BYTES_MAX: usize = 2_048;
/// Replaces `WHOLE_BYTES_MAX` while transactions are sent only to the primary and not gossiped, because every
/// backup would have to request them.
const UNGOSSIPED_BYTES_MAX: usize = 256 * 1024;
/// The maximum number of one peer's proposals that are reconstructed in the background. Further ones are
/// dropped, even honest ones if the chain allows more blocks in flight.
const ASKED_MAX: usize = 16;
/// The number of heights above the tip for which the consensus core keeps a proposal, however many blocks the
/// chain allows in flight.
const REACH: u64 = WINDOW_MAX as u64 + AHEAD_MAX;
/// The maximum number of a proposal's transactions whose signatures the verifier thread checks itself. It is
/// small because other messages wait for that thread.
const VERIFIED_HERE_MAX: usize = 256;
/// How long a compact proposal that cannot be reconstructed keeps occupying one of its sender's slots for
/// concurrent reconstructions.
const GIVEN_UP_FOR: Duration = Duration::from_secs(1);
/// The time that an earlier sender of a compact proposal gets to supply its missing transactions, before a
/// validator that has relayed it is asked.
const RELAY_TIMEOUT: Duration = Duration::from_secs(1);
/// The interval at which a compact proposal's missing transactions are looked up again while they are
/// probably on their way.
const POLL_INTERVAL: Duration = Duration::from_millis(2);
/// The reason for banning a peer that proposes transactions with invalid signatures, which no honest primary
/// does.
const FORGED: &str = "it sent a block proposal that contains transactions with invalid signatures";

/// Returns the frame to broadcast when one of this node's consensus messages is sent for the first time.
pub(crate) fn first_frame(
    message: Message,
    known: &VerifiedTransactions,
    commit_latency: &CommitLatency,
) -> Frame {
    if let Message::Proposal(proposal) = &message
        && let Some(compact) = compact_of(proposal, known.has_ungossiped(commit_latency.gossip_delay_max()))
    {
        known.proposed(proposal.block.hash(), proposal.block.block());
        return Frame::Proposal(compact);
    }
    Frame::Consensus(message)
}

/// Returns the compact form (transaction ids only) of a block proposal that is sent again, unless it is
/// better sent whole.
pub(crate) fn repeated_frame(proposal: &Proposal, known: &VerifiedTransactions) -> Option<Frame> {
    let compact = compact_of(proposal, false)?;
    known.proposed(proposal.block.hash(), proposal.block.block());
    Some(Frame::Proposal(compact))
}

/// Returns the compact form of a proposal, or `None` if it is small enough to be sent in full.
fn compact_of(proposal: &Proposal, has_ungossiped: bool) -> Option<CompactProposal> {
    let bytes: usize = proposal.block.block().transactions.iter().map(|one| one.bytes().len()).sum();
    let whole_max = if has_ungossiped { UNGOSSIPED_BYTES_MAX } else { WHOLE_BYTES_MAX };
    (bytes > whole_max).then(|| CompactProposal::of(proposal)).flatten()
}

/// Reconstructs full proposals from compact ones.
pub(crate) struct ProposalAssembler {
    runtime: Handle,
    sources: Sources,
    commit_latency: CommitLatency,
    core: mpsc::Sender<PeerEvent>,
    /// The resource limits of each peer. The map is small because only allowlisted peers can connect.
    shares: HashMap<NetworkKey, PeerLimits>,
    /// The blocks that are being reconstructed.
    blocks: Claims<BlockHash>,
    /// The same reconstructions by sender, so that a repeated proposal does not start a second one.
    by_sender: Claims<(NetworkKey, BlockHash)>,
}

/// The limits on the resources that one peer's proposals may use.
#[derive(Clone)]
struct PeerLimits {
    asked: Arc<Semaphore>,
    /// Allows only one of the peer's proposals to be verified at a time.
    verified: Arc<Semaphore>,
}

impl Default for PeerLimits {
    fn default() -> Self {
        Self { asked: Semaphore::new(ASKED_MAX).into(), verified: Semaphore::new(1).into() }
    }
}

/// The reason why a list of transactions does not complete a compact proposal.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Incomplete {
    /// The proposal's header commits to different transactions than those that were found.
    Mismatch,
    /// A transaction has an invalid signature, which no honest primary proposes.
    Signatures,
}

impl ProposalAssembler {
    /// Creates the assembler that reconstructs full proposals from compact ones. Call it on the async runtime
    /// that will request missing transactions from peers.
    pub(crate) fn new(
        sources: Sources,
        commit_latency: CommitLatency,
        core: mpsc::Sender<PeerEvent>,
        blocks: Claims<BlockHash>,
    ) -> Self {
        Self {
            runtime: Handle::current(),
            sources,
            commit_latency,
            core,
            shares: HashMap::new(),
            blocks,
            by_sender: Claims::default(),
        }
    }

    /// Returns the full proposal if all its transactions are cached. Otherwise fetches the missing ones in
    /// the background, and then passes the proposal to the consensus core.
    pub(crate) fn fill(
        &mut self,
        from: NetworkKey,
        proposal: Verified<CompactProposal>,
        is_relayed: bool,
    ) -> Option<Verified<Message>> {
        let Sources { known, metrics, .. } = &self.sources;
        // A node that is catching up would needlessly fetch and verify every new proposal. It learns how far
        // behind it is from the votes.
        if proposal.get().header.height.0.saturating_sub(self.commit_latency.tip().0) > REACH {
            return None;
        }
        let LookupResult { transactions: found, unverified } = known.find(&proposal.get().transactions);
        let missing = found.iter().filter(|transaction| transaction.is_none()).count();
        if missing == 0 && unverified <= VERIFIED_HERE_MAX {
            match self.sources.whole(from, &proposal, found.iter().flatten().cloned().collect()) {
                Ok(message) => {
                    metrics.proposal(Reconstruction::Filled);
                    return Some(message);
                }
                Err(Incomplete::Signatures) => {
                    self.sources.network.refuse(from, FORGED);
                    return None;
                }
                Err(Incomplete::Mismatch) => {}
            }
        }
        let block = proposal.get().header.hash();
        let height = proposal.get().header.height;
        if height <= self.commit_latency.tip() || self.by_sender.is_claimed((from, block)) {
            return None;
        }
        let share = self.shares.entry(from).or_default().clone();
        let Ok(place) = share.asked.try_acquire_owned() else {
            metrics.proposal(Reconstruction::Dropped);
            return None;
        };
        let claims = (self.blocks.claim(vec![block]), self.by_sender.claim(vec![(from, block)]));
        let sources = self.sources.clone();
        let core = self.core.clone();
        let commit_latency = self.commit_latency.clone();
        self.runtime.spawn(async move {
            let found = sources.wait(from, proposal.get(), found, is_relayed.then_some(&claims.0)).await;
            let missing = found.iter().filter(|transaction| transaction.is_none()).count();
            if missing > 0 && height <= commit_latency.tip() {
                return;
            }
            sources.metrics.missing.inc_by(missing as u64);
            let whole = sources.complete(from, Arc::new(proposal), found, &share.verified, is_relayed).await;
            drop(claims);
            let outcome = if missing == 0 { Reconstruction::Filled } else { Reconstruction::Fetched };
            sources.metrics.proposal(if whole.is_some() { outcome } else { Reconstruction::Dropped });
            if let Some(message) = whole {
                let _ = hand_over(&core, PeerEvent::Message(message)).await;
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

/// The handles with which a compact proposal's transactions are found in the local cache or fetched from
/// peers.
#[derive(Clone)]
pub(crate) struct Sources {
    pub(crate) chain: ChainId,
    pub(crate) known: VerifiedTransactions,
    pub(crate) network: Network,
    pub(crate) metrics: Metrics,
}

impl Sources {
    /// Builds the full proposal from these transactions if they match its header. Unverified signatures are
    /// verified here, so that the executor does not delay the next block by verifying them.
    fn whole(
        &self,
        from: NetworkKey,
        proposal: &Verified<CompactProposal>,
        transactions: Vec<Transaction>,
    ) -> Result<Verified<Message>, Incomplete> {
        let whole = proposal.whole(transactions.clone()).ok_or(Incomplete::Mismatch)?;
        let with_origins: Vec<_> = transactions.iter().map(|transaction| (transaction, Some(from))).collect();
        let verdicts = self.known.verify_with_origins(self.chain, &with_origins, &self.metrics);
        if verdicts.contains(&Verdict::Forged) { Err(Incomplete::Signatures) } else { Ok(whole) }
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
            claim.turn(RELAY_TIMEOUT).await;
        }
        loop {
            let gaps = proposal.transactions.iter().zip(&mut found).filter(|(_, found)| found.is_none());
            let (ids, gaps): (Vec<_>, Vec<_>) = gaps.map(|(id, gap)| (*id, gap)).unzip();
            gaps.into_iter().zip(self.known.find(&ids).transactions).for_each(|(gap, new)| *gap = new);
            if found.iter().all(Option::is_some) || tokio::time::Instant::now() >= deadline {
                return found;
            }
            // A lookup of many ids takes longer, so it is repeated less often.
            tokio::time::sleep(POLL_INTERVAL * (1 + ids.len() as u32 / 1_024)).await;
        }
    }

    /// Completes a proposal from the cached transactions, and requests the missing ones from peers.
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
        let answer = match Positions::new(missing.collect()) {
            Ok(places) => self.ask(from, block, places).await,
            Err(_) => Some(encode(&TransactionsResponse::None).into()),
        };
        if let Some(answer) = answer {
            let _turn = verified.acquire().await.ok()?;
            let this = self.clone();
            let of = Arc::clone(&proposal);
            // Decoding, hashing and verifying would block the async runtime.
            let whole = tokio::task::spawn_blocking(move || this.with_answer(from, &of, found, &answer));
            match whole.await.ok()? {
                Ok(message) => return Some(message),
                Err(Incomplete::Signatures) => {
                    self.network.refuse(from, FORGED);
                    return None;
                }
                Err(Incomplete::Mismatch) => {}
            }
        }
        // The primary has not signed the ids, so a relaying validator could make this node download every block again.
        if is_relayed {
            return None;
        }
        // Either the sender no longer has the proposal or a short id has collided, so fetch the whole block.
        proposal.of_block(block_sync::body(&self.network, Some(from), block).await?)
    }

    /// Builds the full proposal from the cached transactions and the sender's response with the missing ones.
    fn with_answer(
        &self,
        from: NetworkKey,
        proposal: &Verified<CompactProposal>,
        found: Vec<Option<Transaction>>,
        answer: &[u8],
    ) -> Result<Verified<Message>, Incomplete> {
        let answer = decode::<TransactionsResponse>(answer).inspect_err(|error| {
            tracing::debug!(
                peer = %from,
                %error,
                "cannot decode a peer's response with the missing transactions of a block proposal"
            );
        });
        let mut rest = answer.ok().flatten().map(List::into_inner).unwrap_or_default().into_iter();
        let transactions: Option<_> = found.into_iter().map(|one| one.or_else(|| rest.next())).collect();
        self.whole(from, proposal, transactions.ok_or(Incomplete::Mismatch)?)
    }

    /// Requests the transactions at the given positions in a block from the proposal's sender.
    async fn ask(&self, from: NetworkKey, block: BlockHash, places: Positions) -> Option<Bytes> {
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
mod tests;
