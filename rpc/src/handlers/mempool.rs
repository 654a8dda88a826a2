//! Queries the node's mempool for one transaction or one account, and serves `pending_nonce`.

use super::{Api, not_found};
use crate::errors::ApiError;
use crate::mempool_access::{AccountQueue, MempoolAccess, MempoolAnswer};
use quorate_ledger::StateAt;
use quorate_rpc_types::address::visible;
use quorate_rpc_types::status::{PendingNonce, PendingNonceView};
use quorate_types::rejection::Rejection;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::{AccountId, Height, Nonce};
use tokio::time::timeout;

impl Api {
    /// Sends a request to the mempool. Returns `None` if the node has not given the server access to it.
    pub(super) async fn ask_mempool<T>(
        &self,
        request: impl FnOnce(&dyn MempoolAccess) -> MempoolAnswer<T>,
    ) -> Result<Option<T>, ApiError> {
        let Some(mempool) = &self.sources.mempool else { return Ok(None) };
        match timeout(self.check_timeout, request(mempool.as_ref())).await {
            Ok(answer) => answer.map(Some).ok_or(ApiError::Stopping),
            Err(_) => Err(Rejection::Busy.into()),
        }
    }

    /// Returns the latest height, and an account's next nonce at that height if the account exists.
    pub(super) fn committed_nonce(&self, account: AccountId) -> Result<(Height, Option<Nonce>), ApiError> {
        let read = |state: &StateAt| match state.get(&StateKey::Account(account))? {
            Some(StateValue::Account(account)) => Ok((state.height(), Some(account.nonce))),
            _ => Ok((state.height(), None)),
        };
        Ok(self.view.reader.at_tip(read)?)
    }

    pub(super) async fn queue_of(&self, account: AccountId) -> Result<AccountQueue, ApiError> {
        Ok(self.ask_mempool(|mempool| mempool.account(account)).await?.unwrap_or_default())
    }

    pub(crate) async fn pending_nonce(self, call: PendingNonce) -> Result<PendingNonceView, ApiError> {
        // A transaction moves from the mempool to the ledger, so reading them in this order cannot miss it.
        let queue = self.queue_of(call.address).await?;
        match self.committed_nonce(call.address)? {
            (height, Some(nonce)) => Ok(nonces(&queue, nonce, height)),
            (_, None) => Err(not_found(&self.view.reader, format!("account {}", visible(call.address)))),
        }
    }
}

/// Summarises an account's transactions in the mempool, given its next nonce at `height`.
pub(super) fn nonces(queue: &AccountQueue, next: Nonce, height: Height) -> PendingNonceView {
    let pending: Vec<_> = queue.transactions.iter().map(|transaction| transaction.body().nonce).collect();
    let blocked = queue.obstacle.as_ref().filter(|_| queue.is_replaceable && pending.first() == Some(&next));
    PendingNonceView::new(next, &pending, blocked.map(ToString::to_string), height)
}
