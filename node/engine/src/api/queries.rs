//! Responds to API calls that the ledger cannot serve, such as mempool contents, attestations (signed
//! statements of this validator's position) and evidence of double signing.

use super::mempool_pages::{self, Page, READERS_MAX};
use crate::consensus::evidence_store;
use crate::consensus::vote_log_writer::VoteLogHandle;
use crate::messages::{CoreStatus, MempoolJob, ReplicaRequest};
use crate::options::SetLog;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{CommittedTip, Evidence, InFlight};
use quorate_ledger::Reader;
use quorate_rpc::NodeQuery;
use quorate_rpc_client::types::node::InFlightView;
use quorate_rpc_client::types::submit::EvidenceView;
use quorate_types::codec::decode;
use quorate_types::proof::{Attestation, SignedAttestation};
use quorate_types::{BlockHash, Digest, Height};
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, Semaphore, mpsc, oneshot, watch};

/// The maximum number of queued API queries. Further ones are rejected.
const WAITING_MAX: usize = 64;
/// The time for which a request for an attestation waits while the vote log is being checked.
const CONFIRMATION_WAIT: Duration = Duration::from_secs(2);

/// The task that responds to API queries in order. Each query takes microseconds or is passed to another
/// task.
pub(crate) struct QueryServer {
    pub(crate) reader: Reader,
    /// The handle to the signer, which signs attestations (this validator's statements of its current
    /// position, for light clients).
    pub(crate) votes: VoteLogHandle,
    pub(crate) status: watch::Receiver<CoreStatus>,
    pub(crate) mempool: Mailbox<MempoolJob>,
    pub(crate) replica_requests: mpsc::Sender<ReplicaRequest>,
    /// The directory that holds evidence of double signing.
    pub(crate) evidence: PathBuf,
    pub(crate) set_log: SetLog,
}

impl QueryServer {
    /// Starts the task and returns the sender for queries.
    pub(crate) fn start(self, fatal: &Fatal) -> mpsc::Sender<NodeQuery> {
        let (ask, asked) = mpsc::channel(WAITING_MAX);
        let (pages, readers) = mpsc::channel(READERS_MAX);
        tokio::spawn(mempool_pages::run(readers, self.mempool.clone()));
        tokio::spawn(fatal.task("queries", Arc::new(self).run(asked, pages)));
        ask
    }

    /// Responds to queries until all senders are dropped.
    async fn run(self: Arc<Self>, mut queries: mpsc::Receiver<NodeQuery>, pages: mpsc::Sender<Page>) {
        let unconfirmed = Arc::new(Semaphore::new(WAITING_MAX));
        while let Some(query) = queries.recv().await {
            match query {
                // A page of the mempool.
                NodeQuery::Waiting { skip, take, answer } => {
                    let _ = pages.send(Page { skip, take, answer }).await;
                }
                NodeQuery::Attest { challenge, answer } => {
                    let is_confirmed = self.status.borrow().is_confirmed;
                    if !is_confirmed && let Ok(permit) = Arc::clone(&unconfirmed).try_acquire_owned() {
                        tokio::spawn(Arc::clone(&self).attest_when_confirmed(challenge, answer, permit));
                    } else {
                        let _ = answer.send(self.attest(challenge).await);
                    }
                }
                NodeQuery::Evidence { bytes, answer } => {
                    let reader = self.reader.clone();
                    let directory = self.evidence.clone();
                    tokio::spawn(async move {
                        let verified =
                            tokio::task::spawn_blocking(move || verify_evidence(&reader, &bytes)).await;
                        let verified = verified.unwrap_or_else(|_| {
                            Err("an internal error interrupted the verification of the evidence".to_owned())
                        });
                        let _ = answer.send(verified.map(|(evidence, view)| {
                            tracing::warn!(
                                validator = view.validator.0,
                                kind = view.kind,
                                "a client submitted valid evidence that a validator signed two conflicting \
                                 messages (equivocation)"
                            );
                            evidence_store::keep(directory, evidence);
                            view
                        }));
                    });
                }
                // The stored evidence of double signing.
                NodeQuery::Convictions { answer } => {
                    let directory = self.evidence.clone();
                    tokio::task::spawn_blocking(move || answer.send(evidence_store::kept(&directory)));
                }
                // The blocks that are still being voted on, which the consensus core reports between two of its steps.
                NodeQuery::InFlight { answer } => {
                    let (seen, in_flight) = oneshot::channel();
                    let _ = self.replica_requests.send(ReplicaRequest::InFlight(seen)).await;
                    let _ = in_flight.await.map(|(tip, seen)| {
                        answer.send(self.unstored(&tip).into_iter().chain(seen).map(in_flight_view).collect())
                    });
                }
                NodeQuery::Dump { answer } => {
                    drop(self.replica_requests.send(ReplicaRequest::Summary(answer)).await)
                }
                NodeQuery::Log { filter, answer } => {
                    let _ = answer.send((self.set_log)(&filter));
                }
            }
        }
    }

    /// Returns the consensus core's tip if the ledger has not stored it yet. Clients see such a block as
    /// still in flight.
    fn unstored(&self, tip: &CommittedTip) -> Option<InFlight> {
        let signatures = tip.certificate.iter().flat_map(|certificate| certificate.signatures.iter());
        let committed = signatures.map(|one| one.validator).collect();
        let in_flight = InFlight { height: tip.height, block: tip.block, prepared: Vec::new(), committed };
        (tip.height > self.reader.tip().height).then_some(in_flight)
    }

    /// Attests once the peers have confirmed the vote log, which they do after every start and in every epoch.
    async fn attest_when_confirmed(
        self: Arc<Self>,
        challenge: Digest,
        answer: oneshot::Sender<Option<SignedAttestation>>,
        _permit: OwnedSemaphorePermit,
    ) {
        let mut status = self.status.clone();
        let is_decided = |status: &CoreStatus| status.is_confirmed || status.record_lost.is_some();
        let _ = tokio::time::timeout(CONFIRMATION_WAIT, status.wait_for(is_decided)).await;
        let _ = answer.send(self.attest(challenge).await);
    }

    /// Signs an attestation, which states this validator's current position in response to a client's
    /// `challenge`. Returns `None` unless this node is a validator whose vote log is intact and confirmed (rule R47 in
    /// `docs/internals/protocol.md`).
    async fn attest(&self, challenge: Digest) -> Option<SignedAttestation> {
        let tip = self.reader.tip();
        let validator = {
            let status = self.status.borrow();
            let may_attest = status.is_confirmed
                && status.halted.is_none()
                && status.record_lost.is_none()
                && status.epoch == tip.epoch;
            status.me.filter(|_| may_attest)?
        };
        let block_hash =
            if tip.height == Height::ZERO { BlockHash(self.reader.chain().0) } else { tip.block };
        let attestation = Attestation {
            challenge,
            timestamp_ms: crate::runtime::clock::now(),
            epoch: tip.epoch,
            height: tip.height,
            block_hash,
            result_hash: tip.result.hash(),
        };
        let signature = self.votes.sign((&attestation).into()).await?;
        Some(SignedAttestation { attestation, validator, signature })
    }
}

fn in_flight_view(seen: InFlight) -> InFlightView {
    let InFlight { height, block, prepared, committed } = seen;
    InFlightView { height, block, prepared, committed }
}

/// Decodes and verifies evidence of double signing, and identifies the validator that it accuses.
fn verify_evidence(reader: &Reader, bytes: &[u8]) -> Result<(Evidence, EvidenceView), String> {
    let evidence: Evidence = decode(bytes).map_err(|error| error.to_string())?;
    let epoch = evidence.epoch();
    let set = reader
        .validators_of(epoch)
        .map_err(|_| "cannot read the validator set from the ledger to verify the evidence".to_owned())?;
    let set = set.ok_or_else(|| {
        format!(
            "cannot verify the evidence, because this node does not have the validator set of epoch {epoch}"
        )
    })?;
    let context = EpochContext {
        chain: reader.chain(),
        epoch,
        set: Arc::new(set),
        // Verification uses only the fields above, so the rest are placeholders.
        start_height: Height::ZERO,
        start_block: reader.chain().genesis_block(),
        start_result: quorate_types::ResultHash::default(),
    };
    evidence.verify(&context).map_err(|error| error.to_string())?;
    let view = evidence_store::view(&evidence);
    Ok((evidence, view))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::consensus::vote_log_writer::VoteThread;
    use crate::telemetry::metrics::Metrics;
    use crate::test_support::{CHAIN, Chain, primary};
    use quorate_p2p::NetworkKey;
    use quorate_signer::LocalSigner;

    #[tokio::test]
    async fn queries_beyond_the_queue_are_refused_and_the_queued_ones_are_served() {
        let chain = Chain::open();
        let (fatal, _failures) = Fatal::new();
        let signer = Box::new(LocalSigner::new("no keys".as_ref(), CHAIN));
        let thread = VoteThread { signer, core: mpsc::unbounded_channel().0, metrics: Metrics::new() };
        let queries = QueryServer {
            reader: chain.reader.clone(),
            votes: VoteLogHandle::start(thread, CHAIN, None, &fatal).unwrap(),
            status: watch::channel(primary(NetworkKey([1; 32]))).1,
            mempool: Mailbox::channel().0,
            replica_requests: mpsc::channel(1).0,
            evidence: PathBuf::new(),
            set_log: Arc::new(|_| Ok(())),
        };
        let queue = queries.start(&fatal);
        let ask = || {
            let (answer, answered) = oneshot::channel();
            queue.try_send(NodeQuery::Log { filter: "info".to_owned(), answer }).ok().map(|()| answered)
        };
        // The test's runtime has one thread, so the task cannot run before the first `await`.
        let queued: Vec<_> = std::iter::from_fn(ask).take(2 * WAITING_MAX).collect();
        assert_eq!(queued.len(), WAITING_MAX);
        for answered in queued {
            assert_eq!(answered.await, Ok(Ok(())));
        }
        assert!(ask().is_some());
    }
}
