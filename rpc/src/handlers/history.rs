//! Runs queries of the index for lists, searches, account statements and historical state.

use super::Api;
use crate::errors::ApiError;
use crate::narrow::rules::STATE_PROOF;
use quorate_history::{History, HistoryError, Query};
use quorate_ledger::Reader;
use quorate_rpc_types::state::ReadOptions;
use quorate_rpc_types::statement::{StatementAnswer, StatementOf};
use quorate_types::Height;
use quorate_types::rejection::Rejection;
use std::sync::Arc;
use std::time::Duration;

/// The longest time for which a request waits for the index to reach the latest block.
const INDEX_WAIT: Duration = Duration::from_secs(3);

impl Api {
    /// Runs a query as of the latest block, so that a client sees every transaction that it knows to be committed.
    pub(crate) async fn indexed<T: Send + 'static>(
        self,
        query: impl Fn(&Query<'_>) -> Result<T, HistoryError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let height = self.view.reader.tip().height;
        self.indexed_at(height, true, move |index| index.retry_if_pruned(query)).await
    }

    /// Runs a query of blocks or transactions. It waits for the index to reach the latest block only if the
    /// node indexes its history.
    pub(crate) async fn searched_or_scanned<T: Send + 'static>(
        self,
        query: impl Fn(&Query<'_>) -> Result<T, HistoryError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let height = self.view.reader.tip().height;
        let wait = self.has_history();
        self.indexed_at(height, wait, move |index| index.retry_if_pruned(query)).await
    }

    /// Returns an account statement. A proof can take seconds, so only one is built at a time, and the others
    /// wait without holding up ledger reads.
    pub(crate) async fn statement(self, call: StatementOf) -> Result<StatementAnswer, ApiError> {
        let mut turn = None;
        if call.prove {
            // A narrow credential is limited to some accounts, and a proof would reveal the entries of others.
            self.refuse_narrow(STATE_PROOF)?;
            let _waiting = self.waiting.try_acquire().map_err(|_| Rejection::Busy)?;
            turn = Some(Arc::clone(&self.proving).acquire_owned().await.map_err(|_| ApiError::Stopping)?);
        }
        let stale = self.staleness(ReadOptions::default());
        self.indexed(move |query| {
            let _turn = &turn;
            let mut answer = query.statement(&call)?;
            answer.stale = stale.filter(|_| !answer.statement.period_ended);
            Ok(answer)
        })
        .await
    }

    pub(super) fn has_history(&self) -> bool {
        self.sources.history.as_ref().is_some_and(History::has_history)
    }

    /// Runs a query as of `height`. With `wait`, it first waits briefly for the index to reach that height.
    pub(super) async fn indexed_at<T: Send + 'static>(
        &self,
        height: Height,
        wait: bool,
        query: impl FnOnce(&Query<'_>) -> Result<T, HistoryError> + Send + 'static,
    ) -> Result<T, ApiError> {
        let history = self.sources.history.clone();
        if let Some(history) = history.as_ref().filter(|_| wait)
            && let Ok(_waiting) = self.waiting.try_acquire()
        {
            history.wait_for(height, INDEX_WAIT).await;
        }
        let genesis_time = self.genesis_time.unwrap_or_default();
        let has_predecessor = self.has_predecessor;
        let read = move |reader: &Reader| {
            let mut index = Query::new(reader, history.as_ref(), height, genesis_time);
            index.has_predecessor = has_predecessor;
            match query(&index) {
                // The index is rebuilt after it has found damage.
                Err(HistoryError::Unusable(_)) => {
                    Err(ApiError::Behind { wanted: height, height: Height::ZERO })
                }
                result => Ok(result?),
            }
        };
        self.reads.run(read).await
    }
}

impl From<HistoryError> for ApiError {
    fn from(error: HistoryError) -> Self {
        match error {
            HistoryError::Invalid(message) => Self::BadParameters(message),
            HistoryError::NotFound { what, height } => {
                Self::NotFound { what, height, proof: None, stale: None }
            }
            HistoryError::NotIndexed(message) => Self::NotIndexed(message.to_owned()),
            HistoryError::Behind { wanted, height } => Self::Behind { wanted, height },
            HistoryError::Pruned { first, last } => Self::Pruned { first, last },
            HistoryError::Overtaken | HistoryError::Unusable(_) => Self::Rejected(Rejection::Busy),
            HistoryError::Ledger(error) => error.into(),
            error => {
                tracing::error!(%error, "cannot read the index for an API request");
                Self::Internal
            }
        }
    }
}
