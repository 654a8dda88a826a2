//! The table of calls: one line each. JSON-RPC, REST and the documents that describe them are made from it.

use crate::errors::ApiError;
use crate::handlers::Api;
use crate::permission::Scope;
use crate::schemas::step_input;
use quorate_rpc_types::Call;
use quorate_rpc_types::block::{Block, BlockByHash, BlockResults, Commit, HeaderAt, Light, SentTx, Tx};
use quorate_rpc_types::building::{AssembleTx, DecodeTx, PrepareTx};
use quorate_rpc_types::epochs::Epochs;
use quorate_rpc_types::folder::FileAt;
use quorate_rpc_types::links::Links;
use quorate_rpc_types::node::{
    Attest, AttestSettled, ConsensusState, Genesis, HealthOf, NetInfo, NumUnconfirmedTxs, StatusOf,
    UnconfirmedTxs,
};
use quorate_rpc_types::recovery::RecoveryOf;
use quorate_rpc_types::search::{BlockSearch, Blockchain, PollEvents, TxSearch};
use quorate_rpc_types::state::{
    Account, Asset, ConsensusParams, Data, DataMany, Document, Organisation, QueryState, Rules, SeatOf,
    Validators,
};
use quorate_rpc_types::status::{PaymentStatus, PendingNonce, SignedTxStatus, TxStatus};
use quorate_rpc_types::submit::{
    BroadcastEvidence, BroadcastTxAsync, BroadcastTxCommit, BroadcastTxSync, CheckTx, SimulateTx,
};
use quorate_rpc_types::sync::{Search, SyncOf};
use schemars::generate::{SchemaGenerator, SchemaSettings};
use schemars::{JsonSchema, Schema};
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Map, Value};
use std::collections::BTreeMap;
use std::pin::Pin;
use std::sync::Arc;

/// An answer under way.
pub(crate) type Answering = Pin<Box<dyn Future<Output = Result<Box<RawValue>, ApiError>> + Send>>;
type Run = dyn Fn(Api, Params<'_>) -> Answering + Send + Sync;

/// Parameters as they came.
pub(crate) enum Params<'a> {
    /// JSON: an object of parameters by name, or an array of them in their order.
    Text(&'a str),
    /// From a path and a query.
    Named(Map<String, Value>),
}

/// Which answers never change, so that they may be kept.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Lasting {
    /// None.
    Never,
    /// Those that are of one height, or of the chain's start: on this chain.
    OnChain,
    /// All: a hash or an id names them.
    Always,
}

/// One call.
pub(crate) struct Entry {
    pub(crate) method: &'static str,
    /// Its path under `/v1`; parameters in braces.
    pub(crate) path: &'static str,
    /// Whether parameters come in the body, as JSON.
    pub(crate) posted: bool,
    pub(crate) scope: Scope,
    pub(crate) lasting: Lasting,
    /// Of an object of parameters by name.
    pub(crate) params: Schema,
    pub(crate) answer: Schema,
    run: Box<Run>,
}

impl Entry {
    pub(crate) fn run(&self, api: Api, params: Params<'_>) -> Answering {
        (self.run)(api, params)
    }

    /// The parameters in their order, with their schemas.
    pub(crate) fn parameters(&self) -> impl Iterator<Item = (&String, &Value)> {
        self.params.get("properties").and_then(Value::as_object).into_iter().flatten()
    }

    pub(crate) fn is_required(&self, name: &str) -> bool {
        let required = self.params.get("required").and_then(Value::as_array);
        required.is_some_and(|required| required.iter().any(|one| one == name))
    }
}

/// All calls by their names.
pub(crate) struct Calls {
    pub(crate) entries: BTreeMap<&'static str, Arc<Entry>>,
    /// What the answers' schemas refer to.
    pub(crate) schemas: Map<String, Value>,
}

/// The table while it grows.
struct Growing {
    entries: BTreeMap<&'static str, Arc<Entry>>,
    /// Puts what a schema refers to in its place.
    of_params: SchemaGenerator,
    of_answers: SchemaGenerator,
}

impl std::fmt::Debug for Calls {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_set().entries(self.entries.keys()).finish()
    }
}

impl Growing {
    /// Adds `GET /v1{path}` and the method.
    fn read<C, F, Fut>(&mut self, path: &'static str, lasting: Lasting, call: F)
    where
        C: Call<Answer: JsonSchema> + JsonSchema + Send + 'static,
        F: Fn(Api, C) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
    {
        self.add(path, false, Scope::Read, lasting, call);
    }

    /// Adds `POST /v1{path}` and the method.
    fn post<C, F, Fut>(&mut self, path: &'static str, scope: Scope, call: F)
    where
        C: Call<Answer: JsonSchema> + JsonSchema + Send + 'static,
        F: Fn(Api, C) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
    {
        self.add(path, true, scope, Lasting::Never, call);
    }

    fn add<C, F, Fut>(&mut self, path: &'static str, posted: bool, scope: Scope, lasting: Lasting, call: F)
    where
        C: Call<Answer: JsonSchema> + JsonSchema + Send + 'static,
        F: Fn(Api, C) -> Fut + Send + Sync + 'static,
        Fut: Future<Output = Result<C::Answer, ApiError>> + Send + 'static,
    {
        let call = Arc::new(call);
        let run = move |api: Api, params: Params<'_>| -> Answering {
            let (params, call) = (parse::<C>(params), Arc::clone(&call));
            Box::pin(async move {
                let answer = call(api, params?).await?;
                to_raw_value(&answer).map_err(|error| {
                    tracing::error!(%error, method = C::METHOD, "cannot encode an API response as JSON");
                    ApiError::Internal
                })
            })
        };
        let entry = Entry {
            method: C::METHOD,
            path,
            posted,
            scope,
            lasting,
            params: self.of_params.subschema_for::<C>(),
            answer: self.of_answers.subschema_for::<C::Answer>(),
            run: Box::new(run),
        };
        self.entries.insert(C::METHOD, Arc::new(entry));
    }
}

impl Calls {
    /// The table.
    #[rustfmt::skip]
    pub(crate) fn new() -> Self {
        use Lasting::{Always, OnChain, Never};
        let answers = SchemaSettings::draft2020_12().for_serialize();
        let answers = answers.with(|settings| settings.definitions_path = "/components/schemas".into());
        let params = SchemaSettings::draft2020_12().with(|settings| settings.inline_subschemas = true);
        let mut calls = Growing {
            entries: BTreeMap::new(),
            of_params: params.into_generator(),
            of_answers: answers.into_generator(),
        };
        calls.read("/health", Never, |api, _: HealthOf| async move { Ok(api.health()) });
        calls.read("/status", Never, |api, _: StatusOf| async move { Ok(api.status()) });
        calls.read("/net_info", Never, |api, _: NetInfo| async move { Ok(api.net_info()) });
        calls.read("/links", Never, |api, _: Links| async move { Ok(api.links()) });
        calls.read("/sync", Never, |api, _: SyncOf| async move { Ok(api.sync()) });
        calls.read("/recovery", Never, |api, _: RecoveryOf| async move { api.recovery() });
        calls.read("/genesis", OnChain, |api, _: Genesis| async move { Ok(api.genesis()) });
        calls.read("/consensus_state", Never, |api, _: ConsensusState| api.consensus_state());
        calls.read("/consensus_params", Never, |api, call: ConsensusParams| api.state(call));
        calls.read("/rules", Never, |api, call: Rules| api.state(call));
        calls.read("/validators", Never, |api, call: Validators| api.state(call));
        calls.read("/seats/{identity}", Never, |api, call: SeatOf| api.state(call));
        calls.read("/epochs", Never, |api, call: Epochs| api.epochs(call));
        calls.read("/accounts/{address}", Never, |api, call: Account| api.state(call));
        calls.read("/assets/{id}", Never, |api, call: Asset| api.state(call));
        calls.read("/organisations/{id}", Never, |api, call: Organisation| api.state(call));
        calls.read("/data/{namespace}/{key}", Never, |api, call: Data| api.state(call));
        calls.read("/folders/{folder}", Never, |api, call: FileAt| api.much_state(call));
        calls.read("/documents/{account}/{digest}", Never, |api, call: Document| api.state(call));
        calls.read("/state/{key}", Never, |api, call: QueryState| api.state(call));
        calls.read("/blocks/{height}", OnChain, |api, call: Block| api.block(call));
        calls.read("/blocks/by_hash/{hash}", Always, |api, call: BlockByHash| api.block_by_hash(call));
        calls.read("/blocks/{height}/results", OnChain, |api, call: BlockResults| api.block_results(call));
        calls.read("/blocks/{height}/header", OnChain, |api, call: HeaderAt| api.header(call));
        calls.read("/commits/{height}", OnChain, |api, call: Commit| api.commit(call));
        calls.read("/blocks", Never, |api, call: Search<Blockchain>| api.clone().searched(api.blockchain(call.0)));
        calls.read("/block_search", Never, |api, call: Search<BlockSearch>| api.clone().searched(api.block_search(call.0)));
        calls.read("/transactions", Never, |api, call: Search<TxSearch>| api.clone().searched(api.tx_search(call.0)));
        calls.read("/transactions/{id}", Always, |api, call: Tx| api.transaction(call));
        calls.read("/accounts/{address}/sent/{nonce}", OnChain, |api, call: SentTx| api.sent(call));
        calls.read("/transactions/{id}/status", Never, |api, call: TxStatus| api.tx_status(call));
        calls.read("/accounts/{address}/payment", Never, |api, call: PaymentStatus| api.payment_status(call));
        calls.read("/accounts/{address}/nonce", Never, |api, call: PendingNonce| api.pending_nonce(call));
        calls.read("/events/poll", Never, |api, call: PollEvents| api.poll_events(call));
        calls.read("/light/{from}", Never, |api, call: Light| api.light(call));
        calls.read("/mempool", Never, |api, call: UnconfirmedTxs| api.unconfirmed(call));
        calls.read("/mempool/count", Never, |api, _: NumUnconfirmedTxs| async move { Ok(api.unconfirmed_count()) });
        calls.post("/attest", Scope::Read, |api, call: Attest| api.attest(call));
        calls.post("/attest/settled", Scope::Read, |api, call: AttestSettled| api.attest_settled(call));
        calls.post("/data", Scope::Read, |api, call: DataMany| api.data_many(call));
        calls.post("/transactions/prepare", Scope::Read, |api, call: PrepareTx| api.prepare_tx(call));
        calls.post("/transactions/assemble", Scope::Read, |api, call: AssembleTx| api.assemble_tx(call));
        calls.post("/transactions/decode", Scope::Read, |api, call: DecodeTx| api.decode_tx(call));
        calls.post("/transactions/status", Scope::Read, |api, call: SignedTxStatus| api.signed_tx_status(call));
        calls.post("/transactions/check", Scope::Read, |api, call: CheckTx| api.check_tx(call));
        calls.post("/transactions/simulate", Scope::Read, |api, call: SimulateTx| api.simulate_tx(call));
        calls.post("/transactions/async", Scope::Submit, |api, call: BroadcastTxAsync| api.submit_async(call));
        calls.post("/transactions", Scope::Submit, |api, call: BroadcastTxSync| api.submit_sync(call));
        calls.post("/transactions/commit", Scope::Submit, |api, call: BroadcastTxCommit| api.submit_commit(call));
        calls.post("/evidence", Scope::Submit, |api, call: BroadcastEvidence| api.evidence(call));
        let mut schemas = calls.of_answers.take_definitions(true);
        schemas.insert("StepInput".to_owned(), step_input(&schemas["Step"]));
        Self { schemas, entries: calls.entries }
    }
}

fn parse<C: Call>(params: Params<'_>) -> Result<C, ApiError> {
    let parsed = match params {
        Params::Text(text) => serde_json::from_str(text),
        Params::Named(named) => serde_json::from_value(Value::Object(named)),
    };
    parsed.map_err(|error| bad_parameters(&error))
}

/// What is wrong with parameters.
pub(crate) fn bad_parameters(error: &serde_json::Error) -> ApiError {
    // The position in the text says nothing to who sees only the parameters.
    let message = error.to_string();
    ApiError::BadParameters(message.split(" at line ").next().unwrap_or("malformed").to_owned())
}
