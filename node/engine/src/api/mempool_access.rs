//! Passes the API's queries about single transactions and accounts to the thread that owns the mempool.

use crate::messages::{DiskLow, MempoolJob, MempoolQuery};
use crate::runtime::mailbox::Mailbox;
use quorate_rpc::{AccountQueue, MempoolAccess, MempoolAnswer, MempoolContent};
use quorate_types::{AccountId, Rejection, Transaction, TransactionId, Word};
use std::sync::Arc;
use tokio::sync::{Semaphore, oneshot, watch};

/// The maximum number of queries in the mempool's queue, so that clients cannot delay its work on blocks.
const QUEUED_QUERIES_MAX: usize = 16;

/// The node's implementation of [`MempoolAccess`].
#[derive(Clone, Debug)]
pub(crate) struct MempoolQueries {
    mempool: Mailbox<MempoolJob>,
    disk_low: watch::Receiver<DiskLow>,
    places: Arc<Semaphore>,
}

impl MempoolQueries {
    pub(crate) fn new(mempool: Mailbox<MempoolJob>, disk_low: watch::Receiver<DiskLow>) -> Self {
        Self { mempool, disk_low, places: Arc::new(Semaphore::new(QUEUED_QUERIES_MAX)) }
    }

    fn ask<T: Send + 'static>(
        &self,
        query: impl FnOnce(oneshot::Sender<T>) -> MempoolQuery,
    ) -> MempoolAnswer<T> {
        let (answer, answered) = oneshot::channel();
        let query = query(answer);
        let mempool = self.mempool.clone();
        let places = Arc::clone(&self.places);
        Box::pin(async move {
            // The job holds the permit, so a client that disconnects does not free it early.
            mempool.send(MempoolJob::Query(query, places.acquire_owned().await.ok()?)).ok()?;
            answered.await.ok()
        })
    }
}

impl MempoolAccess for MempoolQueries {
    fn find(&self, id: TransactionId) -> MempoolAnswer<Option<Transaction>> {
        self.ask(|answer| MempoolQuery::Find(id, answer))
    }

    fn account(&self, account: AccountId) -> MempoolAnswer<AccountQueue> {
        self.ask(|answer| MempoolQuery::Account(account, answer))
    }

    fn check(&self, transaction: Transaction) -> MempoolAnswer<Result<(), Rejection>> {
        if self.disk_low.borrow().is_some() {
            return Box::pin(async { Some(Err(Rejection::DiskLow)) });
        }
        self.ask(|answer| MempoolQuery::Check(transaction, answer))
    }

    fn find_ethereum(&self, hash: Word) -> MempoolAnswer<Option<Transaction>> {
        self.ask(|answer| MempoolQuery::FindEthereum(hash, answer))
    }

    fn content(&self, account: Option<AccountId>, limit: usize) -> MempoolAnswer<MempoolContent> {
        self.ask(|answer| MempoolQuery::Content(account, limit, answer))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::task::{Context, Waker};

    #[tokio::test]
    async fn abandoned_queries_keep_their_places_until_the_executor_has_taken_them() {
        let (mempool, jobs) = Mailbox::channel();
        let queries = MempoolQueries::new(mempool, watch::channel(None).1);
        let start_and_abandon = || {
            let mut query = queries.find(TransactionId([1; 32]));
            assert!(query.as_mut().poll(&mut Context::from_waker(Waker::noop())).is_pending());
        };
        (0..2 * QUEUED_QUERIES_MAX).for_each(|_| start_and_abandon());
        assert_eq!(jobs.try_iter().count(), QUEUED_QUERIES_MAX);
        start_and_abandon();
        assert_eq!(jobs.try_iter().count(), 1);
    }
}
