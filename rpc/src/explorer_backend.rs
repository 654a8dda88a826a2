//! Connects the explorer in `quorate-explorer` to the API.
//!
//! The explorer uses the same functions and the same limits as JSON-RPC and REST, through its [`Backend`] trait.

use crate::config::ServerConfig;
use crate::errors::ApiError;
use crate::handlers::blocks::find_block;
use crate::handlers::reads::Reads;
use crate::handlers::recent_activity::{Second, Signers, VIEWS_MAX};
use crate::handlers::transactions::by_id_or_hash;
use crate::handlers::{Api, PAGE_TIME_MAX, SEARCH_TIME_MAX, not_found, now};
use crate::live_tokens::Grant;
use crate::permission::{Allowed, Scope};
use crate::previous_chain::Before;
use crate::route_table::{Calls, Entry, Params};
use crate::saved_proof;
use crate::view::Question;
use axum::Router;
use axum::http::Extensions;
use quorate_explorer::{
    Backend, BlockSigners, CallDescription, DemoAccount, ExplorerConfig, ExplorerError, HistoryJob,
    LedgerJob, Pending, PreviousChain, SecondStats, ValidatorSets, ValidatorStatus,
};
use quorate_ledger::{CommittedBlock, Reader, Tip, TransactionRecord};
use quorate_rpc_types::epochs::{Epochs, EpochsView};
use quorate_rpc_types::links::LinksView;
use quorate_rpc_types::node::{ConsensusView, Health, NetInfoView, Status, UnconfirmedTxs, UnconfirmedView};
use quorate_rpc_types::private::CollectionStatus;
use quorate_rpc_types::recovery::RecoveryView;
use quorate_rpc_types::search::{FoundTransactions, TxSearch};
use quorate_rpc_types::state::{Account, Asset, ConsensusParams, Data, Organisation, Rules};
use quorate_rpc_types::status::{TxStatus, TxStatusView};
use quorate_rpc_types::submit::EvidenceView;
use quorate_rpc_types::sync::SyncView;
use quorate_rpc_types::{At, Call, SavedProof, Time};
use quorate_types::{CollectionId, OrganisationId};
use quorate_types::{Epoch, Instruction, TimestampMs, Transaction, TransactionId};
use std::collections::BTreeSet;
use std::sync::Arc;
use std::time::Duration;

/// Starts the explorer and returns its routes.
pub(crate) fn routes(
    server: &ServerConfig,
    api: &Api,
    calls: &Arc<Calls>,
    before: Option<Arc<Before>>,
) -> Router<Api> {
    let describe = |call: &Arc<Entry>| {
        let params = call.schemas.params.clone();
        let answer = call.schemas.answer.clone();
        CallDescription { method: call.method, path: call.path, posted: call.posted, params, answer }
    };
    let config = ExplorerConfig {
        genesis_json: Arc::clone(&api.view.genesis_json),
        genesis_time: api.began,
        demo_accounts: server
            .demo_accounts
            .iter()
            .map(|one| DemoAccount { name: one.name.clone(), key: one.key.clone() })
            .collect(),
        previous_chain: before.as_ref().map(|old| PreviousChain {
            name: old.name.clone(),
            last: old.last,
            is_complete: old.is_complete,
            is_import: old.is_import,
        }),
        calls: calls.entries.values().map(describe).collect(),
        schemas: quorate_rpc_types::schemas::SCHEMAS.named.clone(),
        search_time: SEARCH_TIME_MAX,
        first_page_search_time: PAGE_TIME_MAX,
        recent_views: VIEWS_MAX,
    };
    let history_reads = Reads::new(api.view.reader.clone(), 1);
    let backend = ApiBackend { api: api.clone(), calls: Arc::clone(calls), before, history_reads };
    quorate_explorer::router(Arc::new(backend), config)
}

#[derive(Clone)]
struct ApiBackend {
    api: Api,
    calls: Arc<Calls>,
    before: Option<Arc<Before>>,
    /// Reads of the history of the chain that this one replaced run one at a time and do not count as ledger
    /// reads, because the first read of a long history takes seconds.
    history_reads: Reads,
}

/// Converts an API error, keeping its HTTP status and its public message.
fn explorer_error(error: ApiError) -> ExplorerError {
    match error {
        ApiError::NotFound { what, height, .. } => ExplorerError::NotFound { what, height },
        ApiError::BadParameters(message) => ExplorerError::BadParameters(message),
        error => ExplorerError::Other {
            status: error.kind().status(),
            message: error.object().message().to_owned(),
        },
    }
}

fn pending<'a, T>(answer: impl Future<Output = Result<T, ApiError>> + Send + 'a) -> Pending<'a, T> {
    Box::pin(async move { answer.await.map_err(explorer_error) })
}

impl ApiBackend {
    /// Converts an API error. One about pruned history also gets the earliest available time, because forms take dates.
    async fn with_earliest_time(&self, error: ApiError) -> ExplorerError {
        let ApiError::Pruned { first, .. } = error else { return explorer_error(error) };
        // The node may have pruned further since the error.
        let header =
            self.api.reads.run(move |reader| Ok(reader.header(first.max(reader.first_block()))?)).await;
        let Ok(Some(header)) = header else { return explorer_error(error) };
        // The proof of a statement needs a block before its period.
        let start = Time::from(TimestampMs(header.timestamp_ms.0.saturating_add(1)));
        let message = format!("{error}. Its history starts at {start}");
        ExplorerError::Other { status: error.kind().status(), message }
    }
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
            let record = by_id_or_hash(reader, id)?.ok_or_else(missing)?;
            let time = reader.header(record.height)?.map(|header| header.timestamp_ms);
            Ok((record, time))
        }))
    }

    fn transaction_status(&self, id: TransactionId) -> Pending<'_, Option<TxStatusView>> {
        pending(async move { self.api.clone().tx_status(TxStatus { id, prove: false }).await.map(Some) })
    }

    fn search(&self, call: TxSearch, time: Duration) -> Pending<'_, FoundTransactions> {
        pending(self.api.clone().search_within(call, time))
    }

    fn query(&self, method: &'static str, params: serde_json::Value) -> Pending<'_, String> {
        Box::pin(async move {
            let entry = self.calls.entries.get(method).filter(|entry| entry.scope == Scope::Read);
            let entry = entry.ok_or_else(|| ExplorerError::UnknownPage(format!("method {method:?}")))?;
            match entry.run(self.api.clone(), Params::Text(&params.to_string())).await {
                Ok(answer) => Ok(answer.get().to_owned()),
                Err(error) => Err(self.with_earliest_time(error).await),
            }
        })
    }

    fn account(&self, call: Account) -> Pending<'_, <Account as Call>::Answer> {
        pending(async move {
            self.api.check_limit(|viewer| viewer.require(call.address))?;
            self.api.clone().state(call).await
        })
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
        ValidatorStatus { tip, voting: reachable, primary: node.primary, me: node.me }
    }

    fn links(&self) -> LinksView {
        self.api.links()
    }

    fn net_info(&self) -> NetInfoView {
        self.api.net_info()
    }

    fn vault_organisation(&self) -> Option<OrganisationId> {
        self.api.sources.vault.as_ref().map(|vault| vault.organisation())
    }

    fn vault_status(&self, collection: CollectionId) -> Option<CollectionStatus> {
        self.api.sources.vault.as_ref()?.last_status(collection)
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

    fn proposal_warnings(
        &self,
        proposals: Vec<Instruction>,
    ) -> Pending<'_, Vec<Result<Vec<String>, ExplorerError>>> {
        pending(async {
            let reviews = self.api.proposal_warnings(proposals).await?;
            Ok(reviews.into_iter().map(|review| review.map_err(explorer_error)).collect())
        })
    }

    fn evidence(&self) -> Pending<'_, Vec<EvidenceView>> {
        pending(self.api.ask(|answer| Question::Convictions { answer }))
    }

    fn recent_signers(&self) -> Vec<BlockSigners> {
        let convert = |block: Signers| BlockSigners {
            epoch: block.epoch,
            proposer: block.proposer,
            signers: block.seats,
        };
        self.api.recent.all_blocks().into_iter().map(convert).collect()
    }

    fn recent_seconds(&self) -> Vec<SecondStats> {
        let convert = |second: Second| SecondStats {
            transactions: second.transactions,
            latency_ms: second.latency_ms(),
        };
        self.api.recent.seconds(now()).into_iter().map(convert).collect()
    }

    fn limited_to(&self, request: &Extensions) -> Option<Arc<dyn Backend>> {
        let grant = request.get::<Grant>().filter(|grant| grant.limit.is_some())?;
        Some(Arc::new(Self { api: self.api.granted(grant), ..self.clone() }))
    }

    fn check_may_submit(&self, request: &Extensions) -> Result<(), ExplorerError> {
        let allowed = request.get::<Allowed>().copied().unwrap_or_default();
        allowed.check(Scope::Submit).map_err(explorer_error)
    }

    fn submit(&self, transaction: Transaction) -> Pending<'_, ()> {
        pending(async move { self.api.broadcast_sync(transaction).await.map(drop) })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;
    use hyper_util::rt::{TokioExecutor, TokioIo};
    use hyper_util::server::conn::auto::Builder;
    use hyper_util::service::TowerToHyperService;
    use quorate_ledger::{IndexLevel, LedgerError};
    use quorate_rpc_types::search::Cursor;
    use quorate_types::Height;
    use quorate_types::rejection::Rejection;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};

    /// Requests a page over an in-memory connection, and returns the whole HTTP response.
    async fn get(router: &Router, path: &str) -> String {
        let (mut client, server) = tokio::io::duplex(64 * 1024);
        let service = TowerToHyperService::new(router.clone());
        let builder = Builder::new(TokioExecutor::new());
        tokio::spawn(builder.serve_connection(TokioIo::new(server), service).into_owned());
        let request = format!("GET {path} HTTP/1.1\r\nhost: localhost\r\nconnection: close\r\n\r\n");
        client.write_all(request.as_bytes()).await.unwrap();
        let mut response = String::new();
        client.read_to_string(&mut response).await.unwrap();
        response
    }

    #[tokio::test]
    async fn the_first_page_of_a_list_stops_searching_early_and_links_to_the_rest() {
        let mut chain = TestChain::new();
        chain.api.use_ticking_search_clock();
        // Each transaction takes one millisecond, and the last tick only detects the deadline.
        let examined = usize::try_from(PAGE_TIME_MAX.as_millis()).unwrap() - 1;
        chain.commit(examined + 100);
        let router =
            routes(&chain.config, &chain.api, &Arc::new(Calls::new()), None).with_state(chain.api.clone());
        let path = "/transactions?query=status%3D%27failed%27";
        let stop = Cursor { height: Height(1), index: Some(100) };
        let before = serde_urlencoded::to_string([("before", stop.to_string())]).unwrap();

        let first = get(&router, path).await;
        assert!(first.contains("in the blocks searched so far."), "{first}");
        assert!(
            first.contains(&format!(
                "{before}&amp;page=2&amp;query=status%3D%27failed%27\">Search older blocks"
            )),
            "{first}"
        );

        let second = get(&router, &format!("{path}&{before}")).await;
        assert!(
            second.contains("<p>No transactions found.</p>"),
            "later pages get the full search time: {second}"
        );
    }

    #[test]
    fn the_explorer_reports_errors_with_the_status_and_message_of_the_api() {
        let pruned = || LedgerError::Pruned { first: Height(5), last: Height(9) };
        let not_indexed =
            || LedgerError::NotIndexed { what: "transactions", level: IndexLevel::Tx, own: IndexLevel::None };
        let mut pairs = vec![
            (ExplorerError::from(pruned()), ApiError::from(pruned())),
            (ExplorerError::from(not_indexed()), ApiError::from(not_indexed())),
            (ExplorerError::Internal, ApiError::Internal),
            (ExplorerError::UnknownPage("page /x".to_owned()), ApiError::UnknownMethod("page /x".to_owned())),
        ];
        let converted = [
            ApiError::NotFound { what: "block".to_owned(), height: Height(3), proof: None, stale: None },
            ApiError::BadParameters("id: too short".to_owned()),
            Rejection::Internal("/secret/path".into()).into(),
            Rejection::NonceTaken(quorate_types::Nonce(1)).into(),
        ];
        pairs.extend(converted.map(|error| (explorer_error(error.clone()), error)));
        for (explorer, api) in pairs {
            assert_eq!(explorer.status(), api.kind().status(), "{api}");
            assert_eq!(explorer.to_string(), api.object().message());
        }
    }
}
