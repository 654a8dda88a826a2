//! The state that all page handlers share, and their access to blocking reads.

use crate::account_names::Names;
use crate::backend::Backend;
use crate::config::ExplorerConfig;
use crate::error::ExplorerError;
use crate::live_pages::Renderings;
use quorate_ledger::Reader;
use quorate_ledger::tools::{History, HistoryError};
use std::sync::Arc;
use tokio::sync::oneshot;

/// The shared state of the explorer. Cloning it is cheap.
#[derive(Clone)]
pub(crate) struct Explorer {
    pub(crate) backend: Arc<dyn Backend>,
    pub(crate) config: Arc<ExplorerConfig>,
    pub(crate) names: Arc<Names>,
    pub(crate) renderings: Arc<Renderings>,
}

impl Explorer {
    pub(crate) fn new(backend: Arc<dyn Backend>, config: ExplorerConfig) -> Self {
        let names = Arc::new(Names::of(&config.genesis_json));
        Self { backend, config: Arc::new(config), names, renderings: Arc::default() }
    }

    /// Returns the ledger, for reads that take microseconds. Use [`Self::read`] for longer ones.
    pub(crate) fn reader(&self) -> &Reader {
        self.backend.reader()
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
