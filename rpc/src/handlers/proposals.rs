//! Lists the governance proposals that members have approved on the chain's board.

use super::{Api, now};
use crate::errors::ApiError;
use quorate_history::HistoryError;
use quorate_ledger::Reader;
use quorate_rpc_types::board::Source;
use quorate_rpc_types::proposals::{Governance, ProposalsView, Subject};
use quorate_rpc_types::state::{After, StateCall};
use quorate_types::Instruction;
use quorate_types::decision::Decision;
use quorate_types::validator::Validator;

/// The ledger's latest state.
struct Latest(Reader);

impl Source for Latest {
    type Error = HistoryError;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, HistoryError> {
        Ok(self.0.at_tip(|state| {
            let after = After { height: state.height(), timestamp_ms: state.tip().timestamp_ms };
            state.judge(call.read(state, after))
        })?)
    }

    fn invalid(message: String) -> HistoryError {
        HistoryError::Invalid(message)
    }
}

impl Api {
    pub(crate) async fn proposals(self) -> Result<ProposalsView, ApiError> {
        let (state, chain) = (Latest(self.view.reader.clone()), self.status().chain_id);
        self.indexed(move |query| {
            Governance::read(&state, chain)?.pending(|call| query.list_publishers(call), now())
        })
        .await
    }

    /// Returns the warnings about a proposal, from the chain's state and from what this node knows of the validators.
    pub(crate) async fn proposal_warnings(&self, proposal: Instruction) -> Result<Vec<String>, ApiError> {
        let (status, peers, absent) = (self.status(), self.net_info().peers, self.health().absent);
        let read = move |reader: &Reader| {
            let Some(subject) = Subject::of(&proposal) else { return Ok(Vec::new()) };
            let state = Latest(reader.clone());
            let chain = Governance::read(&state, status.chain_id)?;
            let index = |seat: &Validator| chain.set.seat_of(seat.identity).map(|(index, _)| index);
            let votes = |seat: &Validator| absent.iter().all(|one| Some(one.validator) != index(seat));
            let program = |seat: &Validator| {
                let peer = peers.iter().find(|peer| peer.network == seat.network)?;
                Some(peer.said.as_ref()?.version.clone())
            };
            let mut warnings = chain.warnings(subject)?;
            match subject {
                Subject::Decision(Decision::Parameters(_, version)) => {
                    warnings.extend(chain.outdated_validators(version, &program));
                }
                Subject::Decision(Decision::Seat(change)) => {
                    warnings.extend(chain.missing_quorum(change, &votes)?)
                }
                _ => {}
            }
            Ok(warnings)
        };
        self.reads.run(read).await
    }
}
