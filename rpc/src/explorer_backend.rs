//! Connects the explorer in `quorate-explorer` to the API.
//!
//! The explorer uses the same functions and the same limits as JSON-RPC and REST, through its [`Backend`] trait.

use crate::api::blocks::find_block;
use crate::api::reads::Reads;
use crate::api::recent::{Second, Signers, VIEWS_MAX};
use crate::api::{Api, PAGE_TIME_MAX, SEARCH_TIME_MAX, not_found, now};
use crate::calls::{Calls, Entry};
use crate::config::ServerConfig;
use crate::errors::ApiError;
use crate::permission::{Allowed, Scope};
use crate::previous_chain::Before;
use crate::saved_proof;
use crate::view::Question;
use axum::Router;
use axum::http::Extensions;
use axum::response::{IntoResponse, Response};
use quorate_explorer::{
    Backend, BlockSigners, CallDescription, DemoAccount, ExplorerConfig, ExplorerError, HistoryJob,
    LedgerJob, Pending, PreviousChain, SecondStats, ValidatorSets, ValidatorStatus,
};
use quorate_ledger::{CommittedBlock, Reader, Tip, TransactionRecord};
use quorate_rpc_types::epochs::{Epochs, EpochsView};
use quorate_rpc_types::node::{ConsensusView, Health, NetInfoView, Status, UnconfirmedTxs, UnconfirmedView};
use quorate_rpc_types::recovery::RecoveryView;
use quorate_rpc_types::search::{FoundTransactions, TxSearch};
use quorate_rpc_types::state::{Account, Asset, ConsensusParams, Data, Organisation, Rules};
use quorate_rpc_types::submit::EvidenceView;
use quorate_rpc_types::sync::SyncView;
use quorate_rpc_types::{At, Call, SavedProof};
use quorate_types::rejection::Rejection;
use quorate_types::{Epoch, TimestampMs, Transaction, TransactionId};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::{OwnedSemaphorePermit, watch};

/// Starts the explorer and returns its routes.
pub(crate) fn routes(
    server: &ServerConfig,
    api: &Api,
    calls: &Arc<Calls>,
    before: Option<Arc<Before>>,
) -> Router<Api> {
    let describe = |call: &Arc<Entry>| {
        let (params, answer) = (call.params.as_value().clone(), call.answer.as_value().clone());
        CallDescription::new(call.method, call.path, call.posted, params, answer)
    };
    let mut config = ExplorerConfig::default();
    config.genesis_json = Arc::clone(&api.view.genesis_json);
    config.genesis_time = api.began;
    config.demo_accounts =
        server.demo_accounts.iter().map(|one| DemoAccount::new(one.name.clone(), one.key.clone())).collect();
    config.previous_chain =
        before.as_ref().map(|old| PreviousChain::new(old.name.clone(), old.last, old.is_complete));
    config.calls = calls.entries.values().map(describe).collect();
    config.schemas = calls.schemas.clone();
    config.commit_timeout = api.commit_timeout;
    config.search_time = SEARCH_TIME_MAX;
    config.first_page_search_time = PAGE_TIME_MAX;
    config.recent_views = VIEWS_MAX;
    let history_reads = Reads::new(api.view.reader.clone(), 1);
    let backend = ApiBackend { api: api.clone(), calls: Arc::clone(calls), before, history_reads };
    quorate_explorer::router(Arc::new(backend), config)
}

struct ApiBackend {
    api: Api,
    calls: Arc<Calls>,
    before: Option<Arc<Before>>,
    /// Reads of the previous chain run one at a time and do not count as ledger reads, because the first read of a long
    /// history takes seconds.
    history_reads: Reads,
}

/// Converts an API error, keeping its HTTP status and its public message.
fn explorer_error(error: ApiError) -> ExplorerError {
    match error {
        ApiError::NotFound { what, height, .. } => ExplorerError::NotFound { what, height },
        ApiError::BadParameters(message) => ExplorerError::BadParameters(message),
        error => {
            let status = error.kind().status();
            let message = error.object().message().to_owned();
            if error.is_of_nonce() {
                ExplorerError::NonceConflict { status, message }
            } else {
                ExplorerError::Other { status, message }
            }
        }
    }
}

fn pending<'a, T>(answer: impl Future<Output = Result<T, ApiError>> + Send + 'a) -> Pending<'a, T> {
    Box::pin(async move { answer.await.map_err(explorer_error) })
}

impl Backend for ApiBackend {
    fn reader(&self) -> &Reader {
        &self.api.view.reader
    }

    fn read_ledger(&self, job: LedgerJob) -> Pending<'_, ()> {
        pending(self.api.reads.run(move |reader| {
            job(reader);
            Ok(())
        }))
    }

    fn read_history(&self, job: HistoryJob) -> Pending<'_, ()> {
        let before = self.before.clone();
        pending(self.history_reads.run(move |_| {
            // The explorer calls this only if it was configured with a previous chain.
            job(before.ok_or(ApiError::Internal)?.history());
            Ok(())
        }))
    }

    fn block(&self, at: At) -> Pending<'_, Arc<CommittedBlock>> {
        pending(self.api.reads.run(move |reader| find_block(reader, at)))
    }

    fn transaction(&self, id: TransactionId) -> Pending<'_, (TransactionRecord, Option<TimestampMs>)> {
        pending(self.api.reads.run(move |reader| {
            let missing = || not_found(reader, format!("committed transaction {id}"));
            let record = reader.transaction(id)?.ok_or_else(missing)?;
            let time = reader.block(record.height)?.map(|committed| committed.block.header.timestamp_ms);
            Ok((record, time))
        }))
    }

    fn search(&self, call: TxSearch, time: Duration) -> Pending<'_, FoundTransactions> {
        pending(self.api.clone().search_within(call, time))
    }

    fn account(&self, call: Account) -> Pending<'_, <Account as Call>::Answer> {
        pending(self.api.clone().state(call))
    }

    fn organisation(&self, call: Organisation) -> Pending<'_, <Organisation as Call>::Answer> {
        pending(self.api.clone().state(call))
    }

    fn asset(&self, call: Asset) -> Pending<'_, <Asset as Call>::Answer> {
        pending(self.api.clone().state(call))
    }

    fn data(&self, call: Data) -> Pending<'_, <Data as Call>::Answer> {
        pending(self.api.clone().state(call))
    }

    fn parameters(&self) -> Pending<'_, <ConsensusParams as Call>::Answer> {
        pending(self.api.clone().state(ConsensusParams::new()))
    }

    fn rules(&self) -> Pending<'_, <Rules as Call>::Answer> {
        pending(self.api.clone().state(Rules::new()))
    }

    fn epochs(&self, call: Epochs) -> Pending<'_, EpochsView> {
        pending(self.api.clone().epochs(call))
    }

    fn validator_sets(&self, epochs: BTreeSet<Epoch>) -> Pending<'_, ValidatorSets> {
        pending(self.api.sets(epochs))
    }

    fn proof<'a>(&'a self, method: &'a str, query: &'a str) -> Pending<'a, SavedProof> {
        pending(saved_proof::build(&self.api, &self.calls, method, query))
    }

    fn status(&self, tip: &Tip) -> Status {
        self.api.status_at(tip)
    }

    fn health(&self) -> Health {
        self.api.health()
    }

    fn validator_status(&self) -> ValidatorStatus {
        let (node, tip) = self.api.view.seated();
        let reachable = node.validators.iter().map(|validator| validator.present).collect();
        ValidatorStatus::new(tip, reachable, node.primary, node.me)
    }

    fn net_info(&self) -> NetInfoView {
        self.api.net_info()
    }

    fn sync(&self) -> SyncView {
        self.api.sync()
    }

    fn recovery(&self) -> Result<RecoveryView, ExplorerError> {
        self.api.recovery().map_err(explorer_error)
    }

    fn consensus_state(&self) -> Pending<'_, ConsensusView> {
        pending(self.api.clone().consensus_state())
    }

    fn mempool(&self, call: UnconfirmedTxs) -> Pending<'_, UnconfirmedView> {
        pending(self.api.clone().unconfirmed(call))
    }

    fn evidence(&self) -> Pending<'_, Vec<EvidenceView>> {
        pending(self.api.ask(|answer| Question::Convictions { answer }))
    }

    fn recent_signers(&self) -> Vec<BlockSigners> {
        let convert = |block: Signers| BlockSigners::new(block.epoch, block.proposer, block.seats);
        self.api.recent.all_blocks().into_iter().map(convert).collect()
    }

    fn recent_seconds(&self) -> Vec<SecondStats> {
        let convert = |second: Second| SecondStats::new(second.transactions, second.latency_ms());
        self.api.recent.seconds(now()).into_iter().map(convert).collect()
    }

    fn check_may_submit(&self, request: &Extensions) -> Result<(), ExplorerError> {
        let allowed = request.get::<Allowed>().copied().unwrap_or_default();
        allowed.check(Scope::Submit).map_err(explorer_error)
    }

    fn submit(&self, transaction: Transaction) -> Pending<'_, ()> {
        pending(async move { self.api.broadcast_commit(transaction).await.map(drop) })
    }

    fn reserve_stream(&self) -> Result<OwnedSemaphorePermit, ExplorerError> {
        let permit = Arc::clone(&self.api.subscriptions).try_acquire_owned();
        permit.map_err(|_| explorer_error(Rejection::Busy.into()))
    }

    fn stopping(&self) -> watch::Receiver<bool> {
        self.api.stopping.clone()
    }

    fn reject_path(&self, message: String) -> Response {
        ApiError::BadParameters(message).into_response()
    }
}
