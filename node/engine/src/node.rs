//! The handle through which a program starts, uses and stops a node.

use crate::block_stream::{BlockStream, LedgerAccess, Subscription};
use crate::error::EngineError;
use crate::lifecycle::thread::NodeThread;
use crate::options::Options;
use quorate_config::NodeConfig;
use quorate_ledger::Consumer;
use quorate_rpc::Submission;
use quorate_types::{ChainId, Height, Rejection, Transaction};
use std::net::SocketAddr;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::oneshot;

/// A running validator or observer.
///
/// The node runs on its own threads. Dropping the handle stops it in the background, and [`Node::stop`] also waits for that.
#[must_use = "the node stops when its handle is dropped"]
#[derive(derive_more::Debug)]
pub struct Node {
    #[debug(skip)]
    thread: NodeThread,
    chain_id: ChainId,
    rpc_address: SocketAddr,
    p2p_address: SocketAddr,
}

impl Node {
    /// Starts a node in this process, and returns when it serves peers and clients.
    ///
    /// The call waits for the chain's start time and for a remote signer, but not for a quorum. Dropping the future cancels
    /// the start.
    ///
    /// # Errors
    /// Fails if the ledger or the keys cannot be opened, if another node uses the directory, or if a port is in use.
    pub async fn start(config: NodeConfig) -> Result<Self, EngineError> {
        Self::start_with(config, Options::default()).await
    }

    /// Starts a node as [`Node::start`] does, with the given options.
    ///
    /// # Errors
    /// As [`Node::start`].
    pub async fn start_with(config: NodeConfig, options: Options) -> Result<Self, EngineError> {
        let chain_id = config.genesis.chain_id();
        let mut thread = NodeThread::spawn(config, options)?;
        let running = thread.running.wait_for(Option::is_some).await.ok();
        match running.and_then(|running| running.as_ref().map(|node| (node.rpc_address, node.p2p_address))) {
            Some((rpc_address, p2p_address)) => Ok(Self { thread, chain_id, rpc_address, p2p_address }),
            None => Err(thread.stop().await.err().unwrap_or(EngineError::NotRunning)),
        }
    }

    /// Returns the id of the node's chain.
    pub const fn chain_id(&self) -> ChainId {
        self.chain_id
    }

    /// Returns the address of the API. If the configuration has port 0, this has the port that the system chose.
    pub const fn rpc_address(&self) -> SocketAddr {
        self.rpc_address
    }

    /// Returns the address on which the node accepts peers.
    pub const fn p2p_address(&self) -> SocketAddr {
        self.p2p_address
    }

    /// Submits a transaction, and returns when it is in the mempool. It is not committed yet at that point.
    ///
    /// # Errors
    /// Returns [`EngineError::Rejected`] if the node does not accept the transaction. After [`EngineError::NotRunning`] the
    /// transaction may still be committed, so retry with the same transaction and not with a new one.
    pub async fn submit(&self, transaction: Transaction) -> Result<(), EngineError> {
        let (answer, verdict) = oneshot::channel();
        let submission = Submission { transaction, answer };
        match self.ledger().with(|node| node.view.submit.try_send(submission))? {
            Ok(()) => Ok(verdict.await.map_err(|_| EngineError::NotRunning)??),
            Err(TrySendError::Full(_)) => Err(Rejection::Busy.into()),
            Err(TrySendError::Closed(_)) => Err(EngineError::NotRunning),
        }
    }

    /// Returns the height of the last committed block, which is 0 for a new chain.
    ///
    /// # Errors
    /// Fails if the node has stopped.
    pub fn height(&self) -> Result<Height, EngineError> {
        self.ledger().with(|node| *node.view.committed.borrow())
    }

    /// Streams the committed blocks from the height `from` on. The first block has height 1.
    ///
    /// The node does not remember this stream, and pruning does not wait for it. Use [`Node::subscribe`] for that.
    pub fn blocks(&self, from: Height) -> BlockStream {
        BlockStream { ledger: self.ledger(), position: from }
    }

    /// Registers a consumer (a named reader whose position the node stores), and streams the blocks that it
    /// has not acknowledged.
    ///
    /// A new consumer starts at `from`. A consumer that is already registered resumes after its last acknowledged block, and
    /// `from` is ignored. A name has 1 to 64 ASCII letters, digits, hyphens, underscores and dots.
    ///
    /// # Errors
    /// Fails if the name is invalid, if 32 consumers are registered already, or if the node no longer has the block `from`.
    pub async fn subscribe(&self, name: &str, from: Height) -> Result<Subscription, EngineError> {
        let consumer = name.to_owned();
        let from = self.ledger().blocking(move |reader| reader.consumers().register(&consumer, from)).await?;
        Ok(Subscription { name: name.to_owned(), blocks: self.blocks(from) })
    }

    /// Removes a registered consumer of the block stream, so that pruning no longer waits for it. Returns
    /// whether it was registered.
    ///
    /// # Errors
    /// Fails if the node has stopped or the change cannot be written.
    pub async fn unsubscribe(&self, name: &str) -> Result<bool, EngineError> {
        let name = name.to_owned();
        self.ledger().blocking(move |reader| reader.consumers().unregister(&name)).await
    }

    /// Returns the registered consumers of the block stream and their positions in the chain.
    ///
    /// # Errors
    /// Fails if the node has stopped.
    pub fn consumers(&self) -> Result<Vec<Consumer>, EngineError> {
        self.ledger().with(|node| node.view.reader.consumers().list())
    }

    fn ledger(&self) -> LedgerAccess {
        LedgerAccess(self.thread.running.clone())
    }

    /// Waits until the node stops by itself. Call [`Node::stop`] afterwards to get the reason.
    pub async fn stopped(&self) {
        self.thread.ended().await;
    }

    /// Stops the node, and waits until its data is durable and its files and ports are released.
    ///
    /// # Errors
    /// Returns the reason if the node had already stopped by itself, or if a write to its disk has failed.
    /// After [`EngineError::RestartRequired`], start it again.
    pub async fn stop(self) -> Result<(), EngineError> {
        self.thread.stop().await
    }
}

#[cfg(test)]
mod tests;
