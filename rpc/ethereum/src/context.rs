//! The state that all methods share.

use crate::chain::Chain;
use crate::error::{Error, Result};
use crate::metrics::Metrics;
use crate::recent_submissions::RecentSubmissions;
use crate::workers::{Deadline, Workers, thread_count};
use quorate_evm::EvmExecutor;
use quorate_rpc::{MempoolAccess, MempoolAnswer, NodeView};
use quorate_types::{AccountId, Address, Transaction};
use std::net::IpAddr;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::Semaphore;

/// The time limit of a call or gas estimate.
const CALL_TIME: Duration = Duration::from_secs(5);
/// The time limit of a log query.
const LOG_QUERY_TIME: Duration = Duration::from_secs(10);
/// The time for which a request waits for the mempool.
pub(crate) const MEMPOOL_TIME: Duration = Duration::from_secs(10);
/// The number of ordinary ledger reads that run at once. Others wait for their turn.
const CONCURRENT_READS: usize = 8;

#[derive(Debug)]
pub(crate) struct Context {
    pub(crate) node: NodeView,
    pub(crate) chain: Chain,
    /// A separate EVM engine, so that calls cannot evict the code that is cached for executing blocks.
    pub(crate) evm: EvmExecutor,
    /// The gas of a call that is no estimate, or `None` if it has that of a transaction.
    pub(crate) call_gas: Option<u64>,
    pub(crate) calls: Workers,
    log_queries: Workers,
    pub(crate) submissions: RecentSubmissions,
    pub(crate) metrics: Metrics,
    mempool: Box<dyn MempoolAccess>,
    reads: Arc<Semaphore>,
}

impl Context {
    pub(crate) fn start(
        node: NodeView,
        chain: Chain,
        mempool: Box<dyn MempoolAccess>,
        call_gas: Option<u64>,
        metrics: Metrics,
    ) -> std::io::Result<Self> {
        let threads = thread_count();
        Ok(Self {
            node,
            chain,
            evm: EvmExecutor::default(),
            call_gas,
            calls: Workers::start("eth-call", threads, CALL_TIME, metrics.pool("calls"))?,
            log_queries: Workers::start("eth-logs", threads, LOG_QUERY_TIME, metrics.pool("logs"))?,
            submissions: RecentSubmissions::default(),
            metrics,
            mempool,
            reads: Arc::new(Semaphore::new(CONCURRENT_READS)),
        })
    }

    /// Runs a short ledger read, which may block on the disk, outside the async threads.
    pub(crate) async fn read<T: Send + 'static>(
        self: &Arc<Self>,
        read: impl FnOnce(&Chain) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let turn = Arc::clone(&self.reads).acquire_owned().await.map_err(|_| Error::stopping())?;
        let context = Arc::clone(self);
        let task = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            read(&context.chain)
        });
        task.await
            .map_err(|error| if error.is_panic() { Error::internal(error) } else { Error::stopping() })?
    }

    /// Runs a read of many blocks on the threads for log queries, within their time limit.
    pub(crate) async fn scan_blocks<T: Send + 'static>(
        self: &Arc<Self>,
        client: IpAddr,
        scan: impl FnOnce(&Chain, Deadline) -> Result<T> + Send + 'static,
    ) -> Result<T> {
        let context = Arc::clone(self);
        self.log_queries.run(client, move |deadline| scan(&context.chain, deadline)).await
    }

    /// Sends a query to the mempool, and waits for its response.
    pub(crate) async fn ask_mempool<T>(
        &self,
        query: impl FnOnce(&dyn MempoolAccess) -> MempoolAnswer<T>,
    ) -> Result<T> {
        let answer = tokio::time::timeout(MEMPOOL_TIME, query(&*self.mempool)).await;
        let answer =
            answer.map_err(|_| Error::limit("the node is too busy to read its mempool. Retry shortly"))?;
        answer.ok_or_else(Error::stopping)
    }

    /// Returns the account that an address belongs to.
    pub(crate) fn owner_of(&self, address: Address) -> Result<Option<AccountId>> {
        self.chain.with_latest(|state| Ok(quorate_types::state::evm_account(state, address)?.owner))
    }

    /// Returns the transactions of an address in the mempool, in ascending order of nonce.
    pub(crate) async fn pending_of(&self, address: Address) -> Result<Vec<Transaction>> {
        let Some(account) = self.owner_of(address)? else { return Ok(Vec::new()) };
        Ok(self.ask_mempool(|mempool| mempool.account(account)).await?.transactions)
    }
}
