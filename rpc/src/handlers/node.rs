//! The calls that report the node's own status, health, peers, mempool and consensus state.

use super::Api;
use super::health::{IndexCondition, max_behind};
use crate::errors::ApiError;
use crate::view::NodeQuery;
use quorate_ledger::Tip;
use quorate_rpc_types::block::TransactionView;
use quorate_rpc_types::links::LinksView;
use quorate_rpc_types::node::{
    Attest, AttestSettled, ConsensusView, Health, HealthStatus, NetInfoView, NumUnconfirmedView, Status,
    Trust, UnconfirmedTxs, UnconfirmedView,
};
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_rpc_types::submit::{BroadcastEvidence, EvidenceView};
use quorate_types::proof::SignedAttestation;
use quorate_types::rejection::Rejection;
use quorate_types::{Digest, Epoch, Height};
use serde_json::value::RawValue;
use tokio::sync::oneshot;

/// The readiness conditions that a request to `/readyz` sets in its query string. The aliases are Besu's names.
#[derive(Clone, Copy, Debug, serde::Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Ready {
    /// The maximum number of blocks by which the node may lag behind the highest height that it knows of.
    #[serde(default = "max_behind", alias = "maxBlocksBehind")]
    pub(crate) max_behind: u64,
    /// The minimum number of connected peers.
    #[serde(default, alias = "minPeers")]
    pub(crate) min_peers: usize,
    /// Whether a quorum of validators must be reachable and voting. Without one, no transaction is committed.
    #[serde(default)]
    pub(crate) quorum: bool,
}

/// The epoch in which [`Api::settle`] has waited for the blocks in progress to be committed.
pub(super) struct Settled(Epoch);

impl Settled {
    /// Refuses an attestation for a later epoch. A node that has caught up meanwhile may have voted in that epoch before it lost
    /// its ledger, and has not waited for those blocks.
    pub(super) fn check(self, signed: SignedAttestation) -> Result<SignedAttestation, ApiError> {
        if signed.attestation.epoch == self.0 { Ok(signed) } else { Err(Rejection::Busy.into()) }
    }
}

impl Api {
    /// Returns whether the chain is committing blocks, and the reason if it is not.
    #[must_use]
    pub fn health(&self) -> Health {
        let history = self.sources.history.as_ref();
        let index = IndexCondition {
            is_damaged: history.is_some_and(quorate_history::History::is_damaged),
            missing_before: history.and_then(quorate_history::History::missing_before),
        };
        let mut health = self.view.health_with(&self.diagnosis(), index);
        if let Some(warning) = self.monitor.audit_warning() {
            if health.status == HealthStatus::Ok {
                health.status = HealthStatus::Degraded;
                health.reason = Some(warning.clone());
            }
            health.notes.push(warning);
        }
        if let Some(vault) = &self.sources.vault {
            return Health { notes: [health.notes, vault.notes()].concat(), ..health };
        }
        health
    }

    pub(crate) fn diagnosis(&self) -> crate::Diagnosis {
        self.sources.diagnosis.as_ref().map(|diagnosis| diagnosis.borrow().clone()).unwrap_or_default()
    }

    /// Returns the reason why the node is not ready to serve clients, or `None` if it is ready.
    pub(crate) fn not_ready(&self, wanted: Ready) -> Option<String> {
        let (node, tip) = self.view.status_with_tip();
        let height = tip.height;
        let quorum = tip.validators.quorum().q();
        let voting = node.validators.iter().filter(|presence| presence.present).count();
        let behind = node.highest.0.saturating_sub(height.0);
        // `node.highest` rises only if f + 1 validators report a height, and an observer may be connected to fewer.
        let has_peer_with_blocks = node
            .peers
            .iter()
            .filter_map(|peer| peer.said.as_ref())
            .any(|status| status.height > Height::ZERO);
        if let Some(halted) = node.halted.or_else(|| self.view.ledger_failure()) {
            Some(format!("the node has halted: {halted}"))
        } else if self.view.reader.journal_damage().set_aside_up_to.is_some() {
            // Damage made the ledger open at a lower height than it had before, and its later blocks were set aside.
            Some(format!("the node is at height {height}, and is restoring later blocks after damage"))
        } else if height == Height::ZERO && (behind > 0 || has_peer_with_blocks) {
            Some("the node has no block, but a peer reports that the chain has some".to_owned())
        } else if height == Height::ZERO && voting < quorum {
            Some("the node has no block, and no quorum has confirmed that the chain has none".to_owned())
        } else if behind > wanted.max_behind {
            Some(format!("the node is at height {height}, which is {behind} blocks behind the chain"))
        } else if node.peers.len() < wanted.min_peers {
            Some(format!(
                "the node has {} peers, but min_peers requires {}",
                node.peers.len(),
                wanted.min_peers
            ))
        } else if wanted.quorum && voting < quorum {
            Some(format!("only {voting} validators are voting, but a quorum needs {quorum}"))
        } else if wanted.quorum
            && self.sources.diagnosis.as_ref().is_some_and(|diagnosis| diagnosis.borrow().is_split)
        {
            Some(format!(
                "{voting} validators are voting, but no {quorum} of them are all connected to each other"
            ))
        } else {
            None
        }
    }

    pub(crate) fn status(&self) -> Status {
        self.status_at(&self.view.reader.tip())
    }

    /// Returns the node's status, with the height and the hashes of `tip`.
    #[must_use]
    pub fn status_at(&self, tip: &Tip) -> Status {
        let node = self.node();
        Status {
            chain_id: self.view.reader.chain(),
            name: self.view.name.to_string(),
            version: self.view.version.to_owned(),
            build: self.view.build.to_owned(),
            height: tip.height,
            block_hash: tip.block,
            result_hash: tip.result.hash(),
            state_root: tip.result.state_root,
            timestamp_ms: tip.timestamp_ms,
            epoch: node.epoch,
            view: node.view,
            primary: node.primary,
            validator: node.me,
            voting: node.voting,
            catching_up: node.catching_up,
            halted: node.halted,
            record_lost: node.record_lost,
            peers: node.peers.len(),
            mempool_transactions: node.mempool_transactions,
        }
    }

    pub(crate) fn genesis(&self) -> Box<RawValue> {
        (*self.genesis).to_owned()
    }

    /// Returns the connected peers.
    #[must_use]
    pub fn net_info(&self) -> NetInfoView {
        NetInfoView { peers: self.node().peers, trust: Trust::Node }
    }

    /// Returns the measurements of the connections to peers.
    #[must_use]
    pub fn links(&self) -> LinksView {
        let (node, tip) = self.view.status_with_tip();
        let diagnosis = self.diagnosis();
        let mut view = LinksView::default();
        view.tolerated_failures = diagnosis.tolerated_failures(&node, &tip);
        view.links = diagnosis.links;
        view
    }

    /// Returns the current view, the votes for uncommitted heights, and the recent view changes.
    ///
    /// # Errors
    /// Fails if the node is busy or stopping.
    pub async fn consensus_state(self) -> Result<ConsensusView, ApiError> {
        let in_flight = self.ask(|answer| NodeQuery::InFlight { answer }).await?;
        let (node, tip) = self.view.status_with_tip();
        let validators = tip.validators.indices().zip(&node.validators);
        Ok(ConsensusView {
            height: tip.height.next(),
            epoch: node.epoch,
            view: node.view,
            primary: node.primary,
            voting: node.voting,
            quorum: u32::try_from(tip.validators.quorum().q()).unwrap_or(u32::MAX),
            present: validators.filter(|(_, presence)| presence.present).map(|(index, _)| index).collect(),
            in_flight,
            views: self.recent.views(),
            trust: Trust::Node,
        })
    }

    pub(crate) fn unconfirmed_count(&self) -> NumUnconfirmedView {
        NumUnconfirmedView { total: self.view.status.borrow().mempool_transactions, trust: Trust::Node }
    }

    /// Returns one page of the mempool, oldest transaction first.
    ///
    /// # Errors
    /// Fails if the node is busy or stopping.
    pub async fn unconfirmed(self, call: UnconfirmedTxs) -> Result<UnconfirmedView, ApiError> {
        let take = call.per_page.clamp(1, PER_PAGE_MAX) as usize;
        let skip = call.page.saturating_sub(1) as usize * take;
        let some = self.ask(|answer| NodeQuery::Waiting { skip, take, answer }).await?;
        Ok(UnconfirmedView {
            total: self.unconfirmed_count().total,
            transactions: some.iter().map(TransactionView::from).collect(),
            trust: Trust::Node,
        })
    }

    pub(crate) async fn attest(self, call: Attest) -> Result<SignedAttestation, ApiError> {
        if quorate_rpc_types::service::ServiceQuery::is_result_challenge(call.challenge) {
            let why = "this challenge is reserved for the results of service_query. Choose 32 random bytes";
            return Err(ApiError::BadParameters(why.to_owned()));
        }
        self.sign_attestation(call.challenge).await
    }

    pub(super) async fn sign_attestation(&self, challenge: Digest) -> Result<SignedAttestation, ApiError> {
        let signed = self.ask(|answer| NodeQuery::Attest { challenge, answer }).await?;
        signed.ok_or(ApiError::NotAValidator)
    }

    pub(crate) async fn attest_settled(self, call: AttestSettled) -> Result<SignedAttestation, ApiError> {
        let settled = self.settle().await?;
        settled.check(self.attest(Attest { challenge: call.challenge }).await?)
    }

    /// Waits until all heights that are now in progress have been committed. A quorum voted for every block that any node has
    /// committed, and each of those voters has the block in progress or committed.
    pub(super) async fn settle(&self) -> Result<Settled, ApiError> {
        // This is the consensus core's epoch, or an earlier one.
        let epoch = self.view.status.borrow().epoch;
        let in_flight = self.ask(|answer| NodeQuery::InFlight { answer }).await?;
        self.wait_for_height(in_flight.iter().map(|one| one.height).max().unwrap_or_default()).await?;
        Ok(Settled(epoch))
    }

    pub(crate) async fn evidence(self, call: BroadcastEvidence) -> Result<EvidenceView, ApiError> {
        let bytes = hex::decode(&call.evidence).map_err(|error| {
            ApiError::BadParameters(format!("the parameter evidence is not hexadecimal: {error}"))
        })?;
        let verified = self.ask(|answer| NodeQuery::Evidence { bytes, answer }).await?;
        verified.map_err(|why| {
            ApiError::BadParameters(format!("the evidence of double signing was rejected: {why}"))
        })
    }

    /// Returns the stored evidence of double signing.
    ///
    /// # Errors
    /// Fails if the node is busy or stopping.
    pub async fn stored_evidence(&self) -> Result<Vec<EvidenceView>, ApiError> {
        self.ask(|answer| NodeQuery::Convictions { answer }).await
    }

    /// Sends a query to the node and waits for the reply. Fails with `busy` if the queue is full.
    pub(crate) async fn ask<T>(
        &self,
        query: impl FnOnce(oneshot::Sender<T>) -> NodeQuery,
    ) -> Result<T, ApiError> {
        let (answer, answered) = oneshot::channel();
        match self.view.ask.try_send(query(answer)) {
            Ok(()) => answered.await.map_err(|_| ApiError::Stopping),
            Err(tokio::sync::mpsc::error::TrySendError::Full(_)) => Err(Rejection::Busy.into()),
            Err(tokio::sync::mpsc::error::TrySendError::Closed(_)) => Err(ApiError::Stopping),
        }
    }

    /// The committed height.
    pub(crate) fn height(&self) -> Height {
        self.view.reader.tip().height
    }
}
