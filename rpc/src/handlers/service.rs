//! Answers the read-only queries of the chain's service, which is an application's native code in the node. If a query
//! has a challenge, this validator signs the result (rules S8 and S9 in `docs/internals/services.md`).

use super::Api;
use crate::errors::ApiError;
use quorate_ledger::{LedgerError, Reader, StateAt};
use quorate_rpc_types::At;
use quorate_rpc_types::service::{AvailableServicesView, ServiceQuery, ServiceQueryView};
use quorate_types::contracts::ContractRejection;
use quorate_types::rejection::Rejection;
use quorate_types::service::query;

impl Api {
    pub(crate) fn available_services(&self) -> AvailableServicesView {
        let mut view = AvailableServicesView::default();
        view.services.extend(self.view.reader.executor().services().ids());
        view
    }

    pub(crate) async fn service_query(self, call: ServiceQuery) -> Result<ServiceQueryView, ApiError> {
        let must_be_current = call.challenge.is_some() && call.height == At::Latest;
        let settled = if must_be_current { Some(self.settle().await?) } else { None };
        self.wait_for_height(call.min_height.max(call.height.height()).unwrap_or_default()).await?;
        let permit = self.service_queries.permit().await?;
        let read = move |reader: &Reader| {
            // The permit is held until the query ends, even if the client has disconnected.
            let _permit = permit;
            Ok((answer(reader, &call)?, call))
        };
        let (mut result, call) = self.reads.run(read).await?;
        if call.challenge.is_some() {
            let signed = self.sign_attestation(call.result_challenge(&result)).await?;
            result.attestation = Some(settled.map_or(Ok(signed), |settled| settled.check(signed))?);
        }
        Ok(result)
    }
}

fn answer(reader: &Reader, call: &ServiceQuery) -> Result<ServiceQueryView, ApiError> {
    let read = |state: &StateAt| -> Result<_, LedgerError> {
        let Some(service) = reader.executor().services().of_chain(state)? else { return Ok(None) };
        let time_ms = state.tip().timestamp_ms;
        let result = state.convert_read(query(service, state, time_ms, &call.query))?;
        Ok(Some(ServiceQueryView::new(result, state.height(), time_ms)))
    };
    let found = match call.height {
        At::Latest => reader.at_tip(read)?,
        At::Height(height) => read(&reader.at(height)?)?,
    };
    found.ok_or_else(|| Rejection::Contract(ContractRejection::NoService).into())
}
