//! Returns the internal calls of a committed transaction.

use super::transactions::by_id_or_hash;
use super::{Api, not_found};
use crate::errors::ApiError;
use quorate_ledger::Reader;
use quorate_rpc_types::contracts::{ContractRead, ContractReadView};
use quorate_rpc_types::traces::{TraceTx, TraceView};

impl Api {
    pub(crate) async fn contract_read(self, call: ContractRead) -> Result<ContractReadView, ApiError> {
        self.wait_for_height(call.min_height.unwrap_or_default()).await?;
        let absent = || ApiError::NotIndexed("this server does not run contracts. Use a node".to_owned());
        self.sources.traces.as_ref().ok_or_else(absent)?.read(self.client, call).await
    }

    pub(crate) async fn trace_tx(self, call: TraceTx) -> Result<TraceView, ApiError> {
        let find = move |reader: &Reader| {
            let missing = not_found(reader, format!("committed transaction {}", call.id));
            by_id_or_hash(reader, call.id)?.ok_or(missing)
        };
        let record = self.reads.run(find).await?;
        let absent =
            || ApiError::NotIndexed("this server does not trace transactions. Use a node".to_owned());
        self.sources.traces.as_ref().ok_or_else(absent)?.trace(self.client, record.height, record.index).await
    }
}
