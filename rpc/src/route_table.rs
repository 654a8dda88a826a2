//! The table of calls, with one line per call. JSON-RPC, REST and their specifications are derived from it.
//!
//! Each line also says how the call treats a credential that is limited to some accounts (a *narrow* one).

use crate::errors::ApiError;
use crate::handlers::Api;
use crate::narrow::Narrow::{Closed, InHandler, Own, Public, Sender};
use crate::narrow::rules::{CODE, OPERATIONS, OTHERS, PRIVATE};
use crate::narrow::{Narrow, rules};
use crate::private_params;
use crate::typed_handler::{Handler, handler, run_within_limit};
use quorate_access::{Allowed, Scope};
use quorate_rpc_types::Call;
use quorate_rpc_types::account_names::AccountName;
use quorate_rpc_types::block::{Block, BlockByHash, BlockResults, Commit, HeaderAt, Light, SentTx, Tx};
use quorate_rpc_types::building::{AssembleTx, DecodeTx, PrepareTx};
use quorate_rpc_types::contracts::{
    ContractRead, ContractSettingsOf, ContractStorage, EthereumAddress, FullContractCode,
};
use quorate_rpc_types::epochs::Epochs;
use quorate_rpc_types::folder::FileAt;
use quorate_rpc_types::history::{BalanceHistory, BlockAt, OrganisationActivity};
use quorate_rpc_types::links::Links;
use quorate_rpc_types::lists::{
    ListAccounts, ListAssets, ListBlocks, ListData, ListHolders, ListOrganisations, ListTransactions,
};
use quorate_rpc_types::node::{
    Attest, AttestSettled, ConsensusState, Genesis, HealthOf, NetInfo, NumUnconfirmedTxs, StatusOf,
    UnconfirmedTxs,
};
use quorate_rpc_types::private::{
    CollectionOf, CollectionRecord, CollectionRecords, ListCollections, PrivateDisclose, PrivateErase,
    PrivateExport, PrivateGet, PrivateImport, PrivateList, PrivateOpen, PrivatePut, PrivateStatus, VaultsOf,
};
use quorate_rpc_types::proposals::ListProposals;
use quorate_rpc_types::publishers::ListPublishers;
use quorate_rpc_types::recovery::RecoveryOf;
use quorate_rpc_types::schemas::{CallSchemas, SCHEMAS};
use quorate_rpc_types::search::{BlockSearch, Blockchain, PollEvents, TxSearch};
use quorate_rpc_types::service::{AvailableServices, ServiceQuery};
use quorate_rpc_types::similar_payments::SimilarPayments;
use quorate_rpc_types::state::{
    Account, Asset, ConsensusParams, Data, DataMany, Document, Organisation, QueryState, Rules, SeatOf,
    Validators,
};
use quorate_rpc_types::statement::StatementOf;
use quorate_rpc_types::status::{PaymentStatus, PendingNonce, SignedTxStatus, TxStatus};
use quorate_rpc_types::submit::{
    BroadcastEvidence, BroadcastTxAsync, BroadcastTxCommit, BroadcastTxSync, CheckTx, SimulateTx,
};
use quorate_rpc_types::sync::{Search, SyncOf};
use quorate_rpc_types::system_state::{AssetControls, HoldOf, HoldsOf, Membership, RegistrySettings};
use quorate_rpc_types::traces::TraceTx;
use serde_json::value::RawValue;
use serde_json::{Map, Value};
use std::borrow::Cow;
use std::collections::BTreeMap;
use std::sync::Arc;

/// The parameters of a call before they are parsed.
pub(crate) enum Params<'a> {
    /// JSON text with an object of named parameters or an array of positional ones.
    Text(&'a str),
    /// Named parameters, such as those from a URL path and query string.
    Named(Map<String, Value>),
}

/// Whether a call's response is immutable, which decides how HTTP clients may cache it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Cacheability {
    /// The response can change at any time.
    Never,
    /// The response never changes on this chain, because it concerns a fixed height or the genesis.
    OnChain,
    /// The response never changes, because a hash or an id addresses it.
    Always,
}

/// One API call, with its method name, REST path, permission, schemas and handler.
pub struct CallEntry {
    /// The JSON-RPC method.
    pub method: &'static str,
    /// The REST path under `/v1`, with parameters in braces.
    pub path: &'static str,
    /// Whether the REST route is a POST with the parameters in a JSON body.
    pub posted: bool,
    pub(crate) scope: Scope,
    pub(crate) cacheability: Cacheability,
    /// The JSON Schemas of the parameters and the result.
    pub schemas: &'static CallSchemas,
    handler: Handler,
}

impl CallEntry {
    /// Parses the parameters, runs the call, and returns its JSON response.
    pub(crate) async fn run(&self, api: Api, params: Params<'_>) -> Result<Box<RawValue>, ApiError> {
        let text = match params {
            Params::Text(text) => Cow::Borrowed(text),
            Params::Named(_) if self.scope == Scope::Private => {
                let message = "a private call must have the header Content-Type: application/json";
                return Err(ApiError::BadParameters(message.to_owned()));
            }
            Params::Named(named) => Cow::Owned(Value::Object(named).to_string()),
        };
        let request = if self.scope == Scope::Private {
            let is_parameter = |name: &str| self.parameters().any(|(known, _)| known == name);
            private_params::parse(&text, is_parameter, |text| (self.handler.parse)(text))?
        } else {
            (self.handler.parse)(&text).map_err(|error| bad_parameters(&error))?
        };
        run_within_limit(request, api).await
    }

    /// Checks that a request may make this call. It comes before the parameters are parsed.
    pub(crate) fn authorise(&self, api: &Api, allowed: Allowed) -> Result<(), ApiError> {
        self.handler.closed.map_or(Ok(()), |reason| api.refuse_narrow(reason))?;
        if self.scope == Scope::Private {
            api.private_grant.authenticated()?;
            return Ok(());
        }
        api.authorise(allowed, self.scope)
    }

    /// Returns the parameters in their order, with their schemas.
    pub fn parameters(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.schemas.params.get("properties").and_then(Value::as_object).into_iter().flatten()
    }

    /// Returns whether a call must give the parameter with this name.
    #[must_use]
    pub fn is_required(&self, name: &str) -> bool {
        let required = self.schemas.params.get("required").and_then(Value::as_array);
        required.is_some_and(|required| required.iter().any(|one| one == name))
    }
}

/// The table of all API calls, by method name.
#[derive(derive_more::Debug)]
#[debug("{:?}", entries.keys())]
pub struct Calls {
    /// The calls in the order of their names.
    pub entries: BTreeMap<&'static str, Arc<CallEntry>>,
}

impl Calls {
    /// Builds the table of all API calls.
    pub(crate) fn new() -> Self {
        let mut calls = Self { entries: BTreeMap::new() };
        calls.add_reads();
        calls.add_index_queries();
        calls.add_posts();
        calls.add_private();
        calls
    }

    /// Runs a call that reads public data, within the account limit of `api`. The parameters and the result are JSON.
    ///
    /// # Errors
    /// Fails if no such call has the name `method`, or if the call fails.
    pub async fn run_read(&self, api: Api, method: &str, params: &str) -> Result<Box<RawValue>, ApiError> {
        let entry = self.entries.get(method).filter(|entry| entry.scope == Scope::Read);
        let entry = entry.ok_or_else(|| ApiError::UnknownMethod(format!("method {method:?}")))?;
        entry.run(api, Params::Text(params)).await
    }

    /// Registers a call as a JSON-RPC method and as `GET /v1{path}`.
    fn read<C, Fut>(
        &mut self,
        path: &'static str,
        cacheability: Cacheability,
        narrow: Narrow<C>,
        call: fn(Api, C) -> Fut,
    ) where
        C: Call<Answer: Send> + Send + 'static,
        Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
    {
        self.add(path, false, Scope::Read, cacheability, handler(narrow, call));
    }

    /// Registers a call as a JSON-RPC method and as `POST /v1{path}`.
    fn post<C, Fut>(&mut self, path: &'static str, scope: Scope, narrow: Narrow<C>, call: fn(Api, C) -> Fut)
    where
        C: Call<Answer: Send> + Send + 'static,
        Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
    {
        self.add(path, true, scope, Cacheability::Never, handler(narrow, call));
    }

    fn add(
        &mut self,
        path: &'static str,
        posted: bool,
        scope: Scope,
        cacheability: Cacheability,
        handler: Handler,
    ) {
        let method = handler.method;
        let Some(schemas) = SCHEMAS.calls.get(method) else {
            unreachable!(
                "{method} has no schema. Add it to rpc/types/bin/schemas.rs, and run rpc/sdk/build.sh"
            )
        };
        self.entries.insert(
            method,
            Arc::new(CallEntry { method, path, posted, scope, cacheability, schemas, handler }),
        );
    }
}

#[rustfmt::skip]
impl Calls {
    fn add_reads(&mut self) {
        use Cacheability::{Always, Never, OnChain};
        self.read("/health", Never, Closed(OPERATIONS), |api, _: HealthOf| async move { Ok(api.health()) });
        self.read("/status", Never, Public, |api, _: StatusOf| async move { Ok(api.status()) });
        self.read("/net_info", Never, Closed(OPERATIONS), |api, _: NetInfo| async move { Ok(api.net_info()) });
        self.read("/links", Never, Closed(OPERATIONS), |api, _: Links| async move { Ok(api.links()) });
        self.read("/sync", Never, Public, |api, _: SyncOf| async move { Ok(api.sync()) });
        self.read("/recovery", Never, Closed(OPERATIONS), |api, _: RecoveryOf| async move { api.recovery() });
        self.read("/genesis", OnChain, Closed(OTHERS), |api, _: Genesis| async move { Ok(api.genesis()) });
        self.read("/consensus_state", Never, Closed(OPERATIONS), |api, _: ConsensusState| api.consensus_state());
        self.read("/consensus_params", Never, Public, |api, call: ConsensusParams| api.state(call));
        self.read("/rules", Never, Public, |api, call: Rules| api.state(call));
        self.read("/contract_settings", Never, Public, |api, call: ContractSettingsOf| api.state(call));
        self.read("/ethereum_addresses/{address}", Never, rules::ETHEREUM_ADDRESS, |api, call: EthereumAddress| api.state(call));
        self.read("/contracts/{address}/code", Never, Closed(CODE), |api, call: FullContractCode| api.state(call));
        self.read("/vaults/{organisation}", Never, Closed(PRIVATE), |api, call: VaultsOf| api.state(call));
        self.read("/collections/{collection}", Never, Closed(PRIVATE), |api, call: CollectionOf| api.state(call));
        self.read("/collections/{collection}/records", Never, Closed(PRIVATE), |api, call: CollectionRecords| api.large_state(call));
        self.read("/collections/{collection}/records/{commitment}", Never, Closed(PRIVATE), |api, call: CollectionRecord| api.state(call));
        self.read("/registry_settings", Never, Public, |api, call: RegistrySettings| api.state(call));
        self.read("/accounts/{address}/membership", Never, Own(|call: &Membership| call.address), |api, call: Membership| api.state(call));
        self.read("/accounts/{address}/holds", Never, Own(|call: &HoldsOf| call.address), |api, call: HoldsOf| api.large_state(call));
        self.read("/assets/{id}/controls", Never, Closed(OTHERS), |api, call: AssetControls| api.state(call));
        self.read("/holds/{id}", Never, rules::HOLD, |api, call: HoldOf| api.state(call));
        self.read("/services", Never, Closed(CODE), |api, _: AvailableServices| async move { Ok(api.available_services()) });
        self.read("/validators", Never, Closed(OPERATIONS), |api, call: Validators| api.state(call));
        self.read("/seats/{identity}", Never, Closed(OPERATIONS), |api, call: SeatOf| api.state(call));
        self.read("/epochs", Never, Closed(OPERATIONS), |api, call: Epochs| api.epochs(call));
        self.read("/accounts/{address}", Never, Own(|call: &Account| call.address), |api, call: Account| api.state(call));
        self.read("/accounts/{address}/name", Never, Own(|call: &AccountName| call.address), |api, call: AccountName| api.state(call));
        self.read("/assets/{id}", Never, Public, |api, call: Asset| api.state(call));
        self.read("/organisations/{id}", Never, Public, |api, call: Organisation| api.state(call));
        self.read("/data/{namespace}/{key}", Never, Own(|call: &Data| call.namespace), |api, call: Data| api.state(call));
        self.read("/folders/{folder}", Never, Closed(OTHERS), |api, call: FileAt| api.large_state(call));
        self.read("/documents/{account}/{digest}", Never, Own(|call: &Document| call.account), |api, call: Document| api.state(call));
        self.read("/state/{key}", Never, rules::STATE_ENTRY, |api, call: QueryState| api.state(call));
        self.read("/blocks/{height}", OnChain, Closed(OTHERS), |api, call: Block| api.block(call));
        self.read("/blocks/by_hash/{hash}", Always, Closed(OTHERS), |api, call: BlockByHash| api.block_by_hash(call));
        self.read("/blocks/{height}/results", OnChain, Closed(OTHERS), |api, call: BlockResults| api.block_results(call));
        self.read("/blocks/{height}/header", OnChain, Public, |api, call: HeaderAt| api.header(call));
        self.read("/commits/{height}", OnChain, Public, |api, call: Commit| api.commit(call));
        self.read("/blocks", Never, Public, |api, call: Search<Blockchain>| api.clone().searched(api.blockchain(call.0)));
        self.read("/block_search", Never, Closed(OTHERS), |api, call: Search<BlockSearch>| api.clone().searched(api.block_search(call.0)));
        self.read("/transactions", Never, InHandler, |api, call: Search<TxSearch>| api.clone().searched(api.tx_search(call.0)));
        self.read("/transactions/{id}", Always, rules::TRANSACTION, |api, call: Tx| api.transaction(call));
        self.read("/accounts/{address}/sent/{nonce}", OnChain, rules::SENT, |api, call: SentTx| api.sent(call));
        self.read("/transactions/{id}/status", Never, rules::STATUS, |api, call: TxStatus| api.tx_status(call));
        self.read("/transactions/{id}/trace", Never, Closed(CODE), |api, call: TraceTx| api.trace_tx(call));
        self.read("/accounts/{address}/payment", Never, rules::PAYMENT_STATUS, |api, call: PaymentStatus| api.payment_status(call));
        self.read("/accounts/{address}/nonce", Never, Sender(|call: &PendingNonce| call.address), |api, call: PendingNonce| api.pending_nonce(call));
        self.read("/events/poll", Never, InHandler, |api, call: PollEvents| api.poll_events(call));
        self.read("/light/{from}", Never, Public, |api, call: Light| api.light(call));
        self.read("/mempool", Never, Closed(OTHERS), |api, call: UnconfirmedTxs| api.unconfirmed(call));
        self.read("/mempool/count", Never, Closed(OPERATIONS), |api, _: NumUnconfirmedTxs| async move { Ok(api.unconfirmed_count()) });
    }

    fn add_index_queries(&mut self) {
        use Cacheability::Never;
        self.read("/lists/blocks", Never, Closed(OTHERS), |api, call: ListBlocks| api.list(|api| api.searched_or_scanned(move |query| query.list_blocks(&call))));
        self.read("/lists/transactions", Never, InHandler, |api, call: ListTransactions| api.list(|api| api.list_transactions(call)));
        self.read("/block_at", Never, Public, |api, call: BlockAt| api.searched_or_scanned(move |query| query.block_at(&call)));
        self.read("/assets", Never, Public, |api, call: ListAssets| api.indexed_list(move |query| query.list_assets(&call)));
        self.read("/assets/{id}/holders", Never, Closed(OTHERS), |api, call: ListHolders| api.indexed_list(move |query| query.list_holders(&call)));
        self.read("/organisations", Never, Closed(OPERATIONS), |api, call: ListOrganisations| api.indexed_list(move |query| query.list_organisations(&call)));
        self.read("/organisations/{id}/activity", Never, rules::ACTIVITY, |api, call: OrganisationActivity| api.indexed(move |query| query.organisation_activity(&call)));
        self.read("/accounts", Never, InHandler, |api, call: ListAccounts| api.list(|api| api.list_accounts(call)));
        self.read("/accounts/{address}/balance_history", Never, Own(|call: &BalanceHistory| call.address), |api, call: BalanceHistory| api.indexed(move |query| query.balance_history(&call)));
        self.read("/accounts/{address}/statement", Never, Own(|call: &StatementOf| call.address), |api, call: StatementOf| api.statement(call));
        self.read("/lists/data/{namespace}", Never, Own(|call: &ListData| call.namespace), |api, call: ListData| api.indexed_list(move |query| query.list_data(&call)));
        self.read("/lists/publishers/{code_hash}", Never, Closed(CODE), |api, call: ListPublishers| api.indexed_list(move |query| query.list_publishers(&call)));
        self.read("/proposals", Never, Closed(OPERATIONS), |api, _: ListProposals| api.proposals());
        self.read("/collections", Never, Closed(PRIVATE), |api, call: ListCollections| api.indexed_list(move |query| query.list_collections(&call)));
    }

    fn add_posts(&mut self) {
        self.post("/attest", Scope::Read, Closed(OPERATIONS), |api, call: Attest| api.attest(call));
        self.post("/attest/settled", Scope::Read, Closed(OPERATIONS), |api, call: AttestSettled| api.attest_settled(call));
        self.post("/data", Scope::Read, Own(|call: &DataMany| call.namespace), |api, call: DataMany| api.data_many(call));
        self.post("/contract_storage", Scope::Read, Closed(CODE), |api, call: ContractStorage| api.large_state(call));
        self.post("/contract_read", Scope::Read, Closed(CODE), |api, call: ContractRead| api.contract_read(call));
        self.post("/service_query", Scope::Read, Closed(CODE), |api, call: ServiceQuery| api.service_query(call));
        self.post("/payments/similar", Scope::Read, Sender(|call: &SimilarPayments| call.address), |api, call: SimilarPayments| api.similar_payments(call));
        self.post("/transactions/prepare", Scope::Read, Sender(|call: &PrepareTx| call.account), |api, call: PrepareTx| api.prepare_tx(call));
        self.post("/transactions/assemble", Scope::Read, Public, |api, call: AssembleTx| api.assemble_tx(call));
        self.post("/transactions/decode", Scope::Read, Public, |api, call: DecodeTx| api.decode_tx(call));
        self.post("/transactions/status", Scope::Read, rules::SIGNED_STATUS, |api, call: SignedTxStatus| api.signed_tx_status(call));
        self.post("/transactions/check", Scope::Read, InHandler, |api, call: CheckTx| api.check_tx(call));
        self.post("/transactions/simulate", Scope::Read, InHandler, |api, call: SimulateTx| api.simulate_tx(call));
        self.post("/transactions/async", Scope::Submit, InHandler, |api, call: BroadcastTxAsync| api.submit_async(call));
        self.post("/transactions", Scope::Submit, InHandler, |api, call: BroadcastTxSync| api.submit_sync(call));
        self.post("/transactions/commit", Scope::Submit, InHandler, |api, call: BroadcastTxCommit| api.submit_commit(call));
        self.post("/evidence", Scope::Submit, Closed(OPERATIONS), |api, call: BroadcastEvidence| api.evidence(call));
    }

    /// Adds the calls that the node's private data vault answers. All use POST, so that no parameter is in a
    /// URL and no response is cached.
    fn add_private(&mut self) {
        self.post("/private/put", Scope::Private, Closed(PRIVATE), |api, call: PrivatePut| api.private_put(call));
        self.post("/private/get", Scope::Private, Closed(PRIVATE), |api, call: PrivateGet| api.private_get(call));
        self.post("/private/list", Scope::Private, Closed(PRIVATE), |api, call: PrivateList| api.private_list(call));
        self.post("/private/erase", Scope::Private, Closed(PRIVATE), |api, call: PrivateErase| api.private_erase(call));
        self.post("/private/disclose", Scope::Private, Closed(PRIVATE), |api, call: PrivateDisclose| api.private_disclose(call));
        self.post("/private/open", Scope::Private, Closed(PRIVATE), |api, call: PrivateOpen| api.private_open(call));
        self.post("/private/status", Scope::Private, Closed(PRIVATE), |api, call: PrivateStatus| api.private_status(call));
        self.post("/private/export", Scope::Private, Closed(PRIVATE), |api, call: PrivateExport| api.private_export(call));
        self.post("/private/import", Scope::Private, Closed(PRIVATE), |api, call: PrivateImport| api.private_import(call));
    }
}

/// Converts a JSON parse error into `bad_parameters`.
pub(crate) fn bad_parameters(error: &serde_json::Error) -> ApiError {
    // Omit the line and column, which refer to the parameters and not to the whole request.
    let message = error.to_string();
    ApiError::BadParameters(message.split(" at line ").next().unwrap_or("malformed").to_owned())
}
