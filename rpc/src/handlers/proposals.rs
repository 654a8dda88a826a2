//! Lists the governance proposals that members have approved on the chain, and reviews proposals for risks.

use super::{Api, now};
use crate::errors::ApiError;
use quorate_history::HistoryError;
use quorate_ledger::Reader;
use quorate_rpc_types::board::Source;
use quorate_rpc_types::proposals::{Governance, ProposalsView, Subject, ValidatorReports};
use quorate_rpc_types::state::{After, StateCall};
use quorate_types::Instruction;

/// The ledger's latest state.
struct LatestState(Reader);

impl Source for LatestState {
    type Error = HistoryError;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, HistoryError> {
        Ok(self.0.at_tip(|state| {
            let after = After { height: state.height(), timestamp_ms: state.tip().timestamp_ms };
            state.convert_read(call.read(state, after))
        })?)
    }

    fn invalid(message: String) -> HistoryError {
        HistoryError::Invalid(message)
    }
}

impl Api {
    pub(crate) async fn proposals(self) -> Result<ProposalsView, ApiError> {
        let state = LatestState(self.view.reader.clone());
        let chain = self.status().chain_id;
        self.indexed(move |query| {
            Governance::read(&state, chain)?.pending(|call| query.list_publishers(call), now())
        })
        .await
    }

    /// Returns the warnings about each proposal, from the chain's state and from this node's knowledge of the validators. A proposal
    /// that cannot be reviewed has an error of its own.
    ///
    /// # Errors
    /// Fails if the chain's governance state cannot be read.
    pub async fn proposal_warnings(
        &self,
        proposals: Vec<Instruction>,
    ) -> Result<Vec<Result<Vec<String>, ApiError>>, ApiError> {
        let status = self.status();
        let absent = self.health().absent;
        let peers = self.net_info().peers;
        let read = move |reader: &Reader| {
            let state = LatestState(reader.clone());
            let chain = Governance::read(&state, status.chain_id)?;
            let reports = || Ok(ValidatorReports::new(&chain.set, &status, &absent, &peers));
            let review = |proposal: &Instruction| {
                let Some(subject) = Subject::of(proposal) else { return Ok(Vec::new()) };
                let mut warnings = chain.warnings(subject)?;
                warnings.extend(chain.node_warnings(subject, reports)?);
                Ok(warnings)
            };
            Ok(proposals.iter().map(review).collect())
        };
        self.reads.run(read).await
    }
}
