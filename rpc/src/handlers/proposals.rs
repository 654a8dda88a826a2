//! Lists the governance proposals that members have approved on the chain's board.

use super::{Api, now};
use crate::errors::ApiError;
use quorate_history::HistoryError;
use quorate_ledger::Reader;
use quorate_rpc_types::board::Source;
use quorate_rpc_types::proposals::{Governance, ProposalsView};
use quorate_rpc_types::state::{After, StateCall};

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
}
