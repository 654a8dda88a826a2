//! The state that all page handlers share, and their access to blocking reads.

use crate::account_names::Names;
use crate::backend::Backend;
use crate::components::labels::Labels;
use crate::config::ExplorerConfig;
use crate::decoder::KnownAbis;
use crate::demo_orders::DemoOrders;
use crate::error::ExplorerError;
use crate::latest_transactions::EmptyBlocks;
use maud::Html;
use quorate_ledger::Reader;
use quorate_ledger::tools::{History, HistoryError};
use quorate_rpc_types::Call;
use quorate_rpc_types::lists::ListAssets;
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_types::AssetId;
use quorate_types::state::{StateKey, StateValue};
use std::sync::Arc;
use tokio::sync::{Mutex, oneshot};

/// The number of items on a page of a list.
pub(crate) const PER_PAGE: u32 = 25;
/// The number of intervals in a chart that fills the page's width.
pub(crate) const CHART_INTERVALS: u32 = 60;

/// The shared state of the explorer. Cloning it is cheap.
#[derive(Clone)]
pub(crate) struct Explorer {
    pub(crate) backend: Arc<dyn Backend>,
    pub(crate) config: Arc<ExplorerConfig>,
    pub(crate) names: Arc<Names>,
    pub(crate) empty_blocks: Arc<EmptyBlocks>,
    pub(crate) listed_abis: Arc<Mutex<KnownAbis>>,
    pub(crate) demo_orders: Arc<DemoOrders>,
    /// Whether the visitor may see only some accounts.
    pub(crate) is_limited: bool,
}

impl Explorer {
    pub(crate) fn new(backend: Arc<dyn Backend>, config: ExplorerConfig) -> Self {
        let names = Arc::new(Names::of(&config.genesis_json));
        Self {
            backend,
            config: Arc::new(config),
            names,
            empty_blocks: Arc::default(),
            listed_abis: Arc::default(),
            demo_orders: Arc::default(),
            is_limited: false,
        }
    }

    /// Returns the ledger, for reads that take microseconds. Use [`Self::read`] for longer ones.
    pub(crate) fn reader(&self) -> &Reader {
        self.backend.reader()
    }

    /// Returns whether the chain uses a protocol version that has private data.
    pub(crate) fn has_private_data(&self) -> bool {
        matches!(self.reader().get(&StateKey::Rules), Ok(Some(StateValue::Rules(rules))) if rules.version >= 3)
    }

    /// Returns the names of accounts, organisations and assets for one page. Use [`Self::render`] for a long list.
    pub(crate) fn labels(&self) -> Labels<'_> {
        Labels::new(self.reader(), &self.names).limited(self.is_limited)
    }

    /// Renders a list that may need hundreds of names on a blocking thread.
    pub(crate) async fn render(
        &self,
        render: impl FnOnce(&Labels<'_>) -> Html + Send + 'static,
    ) -> Result<Html, ExplorerError> {
        let names = Arc::clone(&self.names);
        let is_limited = self.is_limited;
        self.read(move |reader| Ok(render(&Labels::new(reader, &names).limited(is_limited)))).await
    }

    /// Renders calls, logs or token amounts on a blocking thread, with the ABIs and tokens in `decoder`.
    pub(crate) async fn render_decoded(
        &self,
        decoder: crate::decoder::Decoder,
        render: impl FnOnce(&Labels<'_>) -> Html + Send + 'static,
    ) -> Result<Html, ExplorerError> {
        let names = Arc::clone(&self.names);
        let is_limited = self.is_limited;
        self.read(move |reader| {
            let mut labels = Labels::new(reader, &names).limited(is_limited);
            labels.decoder = decoder;
            Ok(render(&labels))
        })
        .await
    }

    /// Runs an API method through [`Backend::query`].
    pub(crate) async fn call<C: Call + Sync>(&self, call: &C) -> Result<C::Answer, ExplorerError> {
        self.call_with::<C>(serde_json::to_value(call).map_err(unconvertible::<C>)?).await
    }

    /// Runs an API method with its parameters in JSON.
    pub(crate) async fn call_with<C: Call>(
        &self,
        params: serde_json::Value,
    ) -> Result<C::Answer, ExplorerError> {
        C::decode_answer(self.backend.query(C::METHOD, params).await?.as_bytes()).map_err(unconvertible::<C>)
    }

    /// Runs an API method whose response can have megabytes, and parses that on a blocking thread.
    pub(crate) async fn call_large<C: Call<Answer: Send + 'static> + Sync + 'static>(
        &self,
        call: &C,
    ) -> Result<C::Answer, ExplorerError> {
        let params = serde_json::to_value(call).map_err(unconvertible::<C>)?;
        let json = self.backend.query(C::METHOD, params).await?;
        self.read(move |_| C::decode_answer(json.as_bytes()).map_err(unconvertible::<C>)).await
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
        read: impl FnOnce(&Reader) -> Result<T, ExplorerError> + Send + 'static,
    ) -> Result<T, ExplorerError> {
        let (sender, result) = oneshot::channel();
        self.backend.read_ledger(Box::new(move |reader| drop(sender.send(read(reader))))).await?;
        result.await.map_err(|_| ExplorerError::Internal)?
    }

    /// Runs a read of the previous chain's history on a blocking thread. The inner error concerns the history file.
    pub(crate) async fn read_history<T: Send + 'static>(
        &self,
        read: impl FnOnce(&History) -> Result<T, HistoryError> + Send + 'static,
    ) -> Result<Result<T, Arc<HistoryError>>, ExplorerError> {
        let (sender, result) = oneshot::channel();
        self.backend
            .read_history(Box::new(move |history| {
                let found = history.and_then(|history| read(&history).map_err(Arc::new));
                drop(sender.send(found));
            }))
            .await?;
        result.await.map_err(|_| ExplorerError::Internal)
    }
}

#[allow(clippy::needless_pass_by_value, reason = "it is an argument of `map_err`")]
fn unconvertible<C: Call>(error: serde_json::Error) -> ExplorerError {
    tracing::error!(%error, method = C::METHOD, "cannot convert a query of an explorer page");
    ExplorerError::Internal
}
