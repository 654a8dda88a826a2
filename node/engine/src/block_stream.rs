//! Streams of committed blocks with their state changes, for indexers and other code that follows the chain.
//!
//! A stream reads each block from the ledger when its owner asks for it. A slow reader therefore needs no queue and cannot delay
//! a commit.

use crate::error::EngineError;
use crate::lifecycle::main_loop::Running;
use quorate_ledger::{BlockWithChanges, Reader, StreamError};
use quorate_types::Height;
use tokio::sync::watch;

/// Access to a node's ledger for as long as the node runs. It does not keep the ledger open by itself.
#[derive(Clone)]
pub(crate) struct LedgerAccess(pub(crate) watch::Receiver<Option<Running>>);

impl LedgerAccess {
    /// Calls `read`, which must not block, on the running node.
    pub(crate) fn with<T>(&self, read: impl FnOnce(&Running) -> T) -> Result<T, EngineError> {
        self.0.borrow().as_ref().map(read).ok_or(EngineError::NotRunning)
    }

    /// Runs disk I/O on the node's thread pool. The node waits for that pool when it stops, so the ledger is closed by then.
    pub(crate) async fn blocking<T: Send + 'static>(
        &self,
        work: impl FnOnce(&Reader) -> Result<T, StreamError> + Send + 'static,
    ) -> Result<T, EngineError> {
        let task = self.with(|node| {
            let reader = node.view.reader.clone();
            node.clients.spawn_blocking(move || work(&reader))
        })?;
        match task.await {
            Ok(result) => Ok(result?),
            Err(error) if error.is_panic() => std::panic::resume_unwind(error.into_panic()),
            Err(_) => Err(EngineError::NotRunning),
        }
    }
}

/// The committed blocks from one height on, in order and without gaps. [`Node::blocks`](crate::Node::blocks) creates one.
#[derive(derive_more::Debug)]
pub struct BlockStream {
    #[debug(skip)]
    pub(crate) ledger: LedgerAccess,
    pub(crate) position: Height,
}

impl BlockStream {
    /// Returns the height of the block that [`Self::next`] returns next.
    pub const fn position(&self) -> Height {
        self.position
    }

    /// Waits until the next block is committed and durable on this node, and returns it.
    ///
    /// The call is cancel safe. If it fails or its future is dropped, the position does not change.
    ///
    /// # Errors
    /// Returns [`EngineError::NotRunning`] once the node has stopped or cannot write its ledger. Returns
    /// [`EngineError::Stream`] if the block was pruned or cannot be read.
    pub async fn next(&mut self) -> Result<BlockWithChanges, EngineError> {
        let height = self.position;
        let mut durable = self.ledger.with(|node| node.durable.clone())?;
        loop {
            durable.wait_for(|durable| *durable >= height).await.map_err(|_| EngineError::NotRunning)?;
            if let Some(block) = self.ledger.blocking(move |reader| reader.block_with_changes(height)).await?
            {
                self.position = height.next();
                return Ok(block);
            }
            durable.changed().await.map_err(|_| EngineError::NotRunning)?;
        }
    }
}

/// The block stream of a registered consumer, which is a named reader such as an indexer.
/// [`Node::subscribe`](crate::Node::subscribe) creates one.
///
/// The node stores the consumer's position and does not prune unacknowledged blocks, up to the limits
/// [`CONSUMER_LAG_BLOCKS_MAX`](quorate_ledger::CONSUMER_LAG_BLOCKS_MAX) and
/// [`CONSUMER_LAG_BYTES_MAX`](quorate_ledger::CONSUMER_LAG_BYTES_MAX). Dropping this value leaves the consumer registered.
#[derive(Debug)]
pub struct Subscription {
    pub(crate) name: String,
    pub(crate) blocks: BlockStream,
}

impl Subscription {
    /// Returns the height of the block that [`Self::next`] returns next.
    pub const fn position(&self) -> Height {
        self.blocks.position()
    }

    /// Returns the next block, as [`BlockStream::next`] does. It does not acknowledge any block.
    ///
    /// # Errors
    /// As [`BlockStream::next`].
    pub async fn next(&mut self) -> Result<BlockWithChanges, EngineError> {
        self.blocks.next().await
    }

    /// Records that all blocks up to and including `height` have been processed, so that the node may prune them.
    ///
    /// The call does no I/O. The node saves the position about once a second and when it stops, so the last blocks may be
    /// delivered again after a crash.
    ///
    /// # Errors
    /// Fails if the node has stopped, if the consumer was unregistered, or if the block is not durable yet.
    pub fn acknowledge(&self, height: Height) -> Result<(), EngineError> {
        Ok(self.blocks.ledger.with(|node| node.view.reader.consumers().acknowledge(&self.name, height))??)
    }
}
