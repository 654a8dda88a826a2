//! [`Consumers`], the handle through which consumers of the block stream register and acknowledge blocks.

use super::Reader;
use crate::consumers::{Consumer, StreamError};
use crate::shared::Shared;
use quorate_types::Height;
use std::sync::Arc;

/// The registry of named consumers of the stream of committed blocks, such as indexers, with positions that
/// survive restarts.
///
/// Pruning keeps the blocks that a registered consumer has not acknowledged, up to the limits in
/// [`UpkeepOptions`](crate::UpkeepOptions). Delivery is at least once: after a crash a consumer resumes at the last saved
/// position, which can be slightly before its last acknowledgement.
///
/// The handle is cheap to clone and can be used from any thread. Like a [`Reader`], it keeps the store open.
///
/// # Example
/// ```
/// use quorate_ledger::{Reader, StreamError};
///
/// fn index_new_blocks(reader: &Reader) -> Result<(), StreamError> {
///     let consumers = reader.consumers();
///     let mut next = consumers.register("indexer", reader.first_block())?;
///     while let Some(block) = reader.block_with_changes(next)? {
///         println!("block {next} changed {} entries", block.changes.len());
///         consumers.acknowledge("indexer", next)?;
///         next = next.next();
///     }
///     Ok(())
/// }
/// ```
#[derive(Clone, derive_more::Debug)]
#[debug("Consumers({:?})", shared.consumers.list())]
pub struct Consumers {
    shared: Arc<Shared>,
}

impl Reader {
    /// Returns the registry of the block stream's consumers.
    #[must_use]
    pub fn consumers(&self) -> Consumers {
        Consumers { shared: Arc::clone(&self.shared) }
    }

    /// Keeps the blocks from `height` on from being pruned, or releases them with `None`. Waits for a running step of pruning.
    ///
    /// A ledger has one such hold, which a node uses to rebuild its history. Unlike a registered consumer, the hold has no
    /// lag limit, does not delay state sync, and ends when the ledger is closed.
    pub fn hold_blocks_from(&self, height: Option<Height>) {
        if let Some(mut registry) = self.shared.consumers.lock() {
            registry.stored.held_from = height;
        }
    }
}

impl Consumers {
    /// Registers a block stream consumer (such as an indexer) durably, and returns the height of the first
    /// block that it should read. Blocks on disk I/O.
    ///
    /// A new consumer starts at `from`, which may be above the tip. If the name is already registered, `from` is ignored
    /// and the stored position is returned. To move a consumer back, unregister it first.
    ///
    /// # Errors
    /// Returns [`StreamError::InvalidName`] or [`StreamError::TooManyConsumers`] if a limit is exceeded, and
    /// [`StreamError::Pruned`] or [`StreamError::Genesis`] if `from` is below the first stored block. Also fails if the
    /// ledger is closed or the positions cannot be written.
    pub fn register(&self, name: &str, from: Height) -> Result<Height, StreamError> {
        let mut registry = self.shared.consumers.lock().ok_or(StreamError::Closed)?;
        registry.register(name, from, self.shared.catalog.first())
    }

    /// Records that a block stream consumer has processed all blocks up to and including `height`. This call
    /// does no I/O.
    ///
    /// A position never moves back, so acknowledging an earlier block has no effect. The position is saved by
    /// [`Upkeep::step`](crate::Upkeep::step), by [`Self::flush`], and when the ledger is dropped.
    ///
    /// # Errors
    /// Returns [`StreamError::UnknownConsumer`] if the name is not registered, [`StreamError::NotDelivered`] above
    /// [`Reader::durable_height`], and [`StreamError::Closed`] if the ledger is closed.
    pub fn acknowledge(&self, name: &str, height: Height) -> Result<(), StreamError> {
        self.shared.consumers.acknowledge(name, height, self.shared.durable_height())
    }

    /// Removes a block stream consumer durably, and returns whether it was registered. Blocks on disk I/O.
    ///
    /// # Errors
    /// Fails if the ledger is closed or the positions cannot be written.
    pub fn unregister(&self, name: &str) -> Result<bool, StreamError> {
        Ok(self.shared.consumers.lock().ok_or(StreamError::Closed)?.unregister(name)?)
    }

    /// Returns all registered consumers of the block stream, sorted by name. This call does no I/O.
    #[must_use]
    pub fn list(&self) -> Vec<Consumer> {
        self.shared.consumers.list()
    }

    /// Makes durable all acknowledgements of blocks that consumers have made so far. Blocks on disk I/O.
    ///
    /// # Errors
    /// Fails if the ledger is closed or the positions cannot be written.
    pub fn flush(&self) -> Result<(), StreamError> {
        Ok(self.shared.consumers.lock().ok_or(StreamError::Closed)?.save()?)
    }
}
