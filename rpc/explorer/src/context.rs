//! The state that all page handlers share, and their access to blocking reads.

use crate::account_names::Names;
use crate::components::labels::Labels;
use crate::decoder::{Decoder, KnownAbis};
use crate::demo_orders::DemoOrders;
use crate::error::{ExplorerError, Result};
use crate::latest_transactions::EmptyBlocks;
use crate::previous_chain::PreviousChain;
use maud::Html;
use quorate_access::DemoAccount;
use quorate_ledger::Reader;
use quorate_rpc::{Api, ApiError, Calls, Reads};
use quorate_rpc_types::lists::ListAssets;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_rpc_types::{Call, Time};
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{AssetId, TimestampMs};
use serde_json::value::RawValue;
use std::sync::Arc;
use tokio::sync::Mutex;

/// The number of items on a page of a list.
pub(crate) const PER_PAGE: u32 = 25;
/// The number of intervals in a chart that fills the page's width.
pub(crate) const CHART_INTERVALS: u32 = 60;

/// The shared state of the explorer. Cloning it is cheap.
#[derive(Clone)]
pub(crate) struct Explorer {
    /// The API's handlers, whose limits on concurrent reads the pages share.
    pub(crate) api: Api,
    pub(crate) calls: Arc<Calls>,
    /// The accounts from which visitors may send transfers. Without any, the page `/explorer/send` does not exist.
    pub(crate) demo_accounts: Arc<[DemoAccount]>,
    /// The chain whose state this one took over in a disaster recovery or an import.
    pub(crate) previous_chain: Option<Arc<PreviousChain>>,
    /// Reads of the previous chain's history run one at a time and do not count as ledger reads, because the first read of a
    /// long history takes seconds.
    pub(crate) previous_chain_reads: Reads,
    /// The account names from the genesis document, and the display names that were read recently.
    pub(crate) names: Arc<Names>,
    pub(crate) empty_blocks: Arc<EmptyBlocks>,
    /// The contract ABIs that lists of transactions have looked up recently.
    pub(crate) listed_abis: Arc<Mutex<KnownAbis>>,
    /// The latest transfers that visitors have ordered from the demo accounts, with their signed transactions.
    pub(crate) demo_orders: Arc<DemoOrders>,
    /// Whether the visitor may see only some accounts.
    pub(crate) is_limited: bool,
}

impl Explorer {
    pub(crate) fn new(
        api: Api,
        calls: Arc<Calls>,
        demo_accounts: &[DemoAccount],
        previous_chain: Option<Arc<PreviousChain>>,
    ) -> Self {
        Self {
            previous_chain_reads: Reads::new(api.view.reader.clone(), 1),
            names: Arc::new(Names::of(&api.view.genesis_json)),
            api,
            calls,
            demo_accounts: demo_accounts.into(),
            previous_chain,
            empty_blocks: Arc::default(),
            listed_abis: Arc::default(),
            demo_orders: Arc::default(),
            is_limited: false,
        }
    }

    /// Returns the ledger, for reads that take microseconds. Use [`Self::read`] for longer ones.
    pub(crate) fn reader(&self) -> &Reader {
        &self.api.view.reader
    }

    /// Returns whether the chain uses a protocol version that has private data.
    pub(crate) fn has_private_data(&self) -> bool {
        matches!(self.reader().get(&StateKey::Rules), Ok(Some(StateValue::Rules(rules))) if rules.version >= 3)
    }

    /// Returns the names of accounts, organisations and assets for one page. Use [`Self::render`] for a long list.
    pub(crate) fn labels(&self) -> Labels<'_> {
        Labels::new(self.reader(), &self.names, self.is_limited)
    }

    /// Renders a list that may need hundreds of names on a blocking thread.
    pub(crate) async fn render(
        &self,
        render: impl FnOnce(&Labels<'_>) -> Html + Send + 'static,
    ) -> Result<Html> {
        self.render_decoded(Decoder::default(), render).await
    }

    /// Renders calls, logs or token amounts on a blocking thread, with the ABIs and tokens in `decoder`.
    pub(crate) async fn render_decoded(
        &self,
        decoder: Decoder,
        render: impl FnOnce(&Labels<'_>) -> Html + Send + 'static,
    ) -> Result<Html> {
        let names = Arc::clone(&self.names);
        let is_limited = self.is_limited;
        self.read(move |reader| {
            let mut labels = Labels::new(reader, &names, is_limited);
            labels.decoder = decoder;
            Ok(render(&labels))
        })
        .await
    }

    /// Runs an API method that reads public data, within the visitor's account limit.
    pub(crate) async fn call<C: Call + Sync>(&self, call: &C) -> Result<C::Answer> {
        self.call_with::<C>(serde_json::to_value(call).map_err(unconvertible::<C>)?).await
    }

    /// Runs an API method with its parameters in JSON.
    pub(crate) async fn call_with<C: Call>(&self, params: serde_json::Value) -> Result<C::Answer> {
        C::decode_answer(self.call_json(C::METHOD, &params).await?.get().as_bytes())
            .map_err(unconvertible::<C>)
    }

    /// Runs an API method whose response can have megabytes, and parses that on a blocking thread.
    pub(crate) async fn call_large<C: Call<Answer: Send + 'static> + Sync + 'static>(
        &self,
        call: &C,
    ) -> Result<C::Answer> {
        let params = serde_json::to_value(call).map_err(unconvertible::<C>)?;
        let json = self.call_json(C::METHOD, &params).await?;
        self.read(move |_| C::decode_answer(json.get().as_bytes()).map_err(unconvertible::<C>)).await
    }

    async fn call_json(&self, method: &str, params: &serde_json::Value) -> Result<Box<RawValue>> {
        match self.calls.run_read(self.api.clone(), method, &params.to_string()).await {
            Ok(answer) => Ok(answer),
            Err(error) => Err(self.with_earliest_time(error).await),
        }
    }

    /// Converts an API error. One about pruned history also gets the earliest available time, because forms take dates.
    async fn with_earliest_time(&self, error: ApiError) -> ExplorerError {
        let ApiError::Pruned { first, .. } = error else { return error.into() };
        // The node may have pruned further since the error.
        let header =
            self.api.reads.run(move |reader| Ok(reader.header(first.max(reader.first_block()))?)).await;
        let Ok(Some(header)) = header else { return error.into() };
        // The proof of an account statement needs a block before its period, so the period starts after the first
        // block.
        let start = Time::from(TimestampMs(header.timestamp_ms.0.saturating_add(1)));
        let message = format!("{error}. Its history starts at {start}");
        ExplorerError::Other { status: error.kind().status(), message }
    }

    /// Returns all assets for a menu, or `None` if the node cannot list them on one page.
    pub(crate) async fn asset_ids(&self) -> Option<Vec<AssetId>> {
        let mut call = ListAssets::default();
        call.limit = Some(PER_PAGE_MAX);
        let page = self.call(&call).await.ok().filter(|page| page.next.is_none())?;
        Some(page.items.iter().map(|asset| asset.id).collect())
    }

    /// Runs a ledger read on a blocking thread.
    pub(crate) async fn read<T: Send + 'static>(
        &self,
        read: impl FnOnce(&Reader) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        self.api.reads.run(move |reader| Ok(read(reader))).await?
    }
}

#[allow(clippy::needless_pass_by_value, reason = "it is an argument of `map_err`")]
fn unconvertible<C: Call>(error: serde_json::Error) -> ExplorerError {
    tracing::error!(%error, method = C::METHOD, "cannot convert a query of an explorer page");
    ExplorerError::Internal
}
