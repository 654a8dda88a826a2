//! The positions of the block stream's consumers in memory, and when they are written to disk.
//!
//! Registering and unregistering are written at once. An acknowledgement only changes memory, under a lock that is never
//! held during I/O, and is written by the next [`LockedRegistry::save`].

use super::error::StreamError;
use super::file::PositionFiles;
use super::positions::{CONSUMERS_MAX, Consumer, Positions, is_valid_name};
use crate::error::LedgerError;
use crate::locks::{Guard, Mutex, Rank};
use parking_lot::MutexGuard;
use quorate_journal::Disk;
use quorate_types::{ChainId, Height};
use std::path::PathBuf;
use std::sync::Arc;

pub(crate) struct Registry {
    stored: Mutex<Stored>,
    current: Mutex<Current>,
}

pub(crate) struct Stored {
    files: PositionFiles,
    /// The consumers' block stream positions on disk, or `None` if they are unknown because a write failed.
    positions: Option<Positions>,
    /// The height from [`Reader::hold_blocks_from`](crate::Reader::hold_blocks_from), which is never written.
    pub(crate) held_from: Option<Height>,
}

struct Current {
    positions: Positions,
    /// The ledger has released its lock on the data directory, so nothing may be written any more.
    is_closed: bool,
}

impl Registry {
    pub(crate) fn open(disk: Arc<dyn Disk>, directory: PathBuf, chain: ChainId) -> Result<Self, LedgerError> {
        let (files, positions) = PositionFiles::open(disk, directory, chain)?;
        Ok(Self {
            stored: Mutex::new(
                Rank::ConsumerFiles,
                Stored { files, positions: Some(positions.clone()), held_from: None },
            ),
            current: Mutex::new(Rank::ConsumerPositions, Current { positions, is_closed: false }),
        })
    }

    pub(crate) fn list(&self) -> Vec<Consumer> {
        let current = self.current.lock();
        current.positions.iter().map(|(name, next)| Consumer { name: name.clone(), next: *next }).collect()
    }

    pub(crate) fn acknowledge(&self, name: &str, height: Height, durable: Height) -> Result<(), StreamError> {
        let mut current = self.current.lock();
        if current.is_closed {
            return Err(StreamError::Closed);
        }
        let next =
            current.positions.get_mut(name).ok_or_else(|| StreamError::UnknownConsumer(name.into()))?;
        if height < *next {
            return Ok(());
        }
        if height > durable {
            return Err(StreamError::NotDelivered { height, durable });
        }
        *next = height.next();
        Ok(())
    }

    /// Takes the right to change the set of block stream consumers and to write their position files. Returns
    /// `None` if the ledger is closed.
    ///
    /// Pruning holds this lock from reading the positions until it has raised the first kept block. So a consumer that
    /// registers at the same time is either protected or rejected.
    pub(crate) fn lock(&self) -> Option<LockedRegistry<'_>> {
        let stored = self.stored.lock();
        let is_closed = self.current.lock().is_closed;
        (!is_closed).then_some(LockedRegistry { stored, current: &self.current })
    }
}

pub(crate) struct LockedRegistry<'a> {
    pub(crate) stored: Guard<MutexGuard<'a, Stored>>,
    current: &'a Mutex<Current>,
}

impl LockedRegistry<'_> {
    /// Adds a block stream consumer unless it exists, and returns its position. `first` is the lowest height
    /// that the ledger keeps.
    pub(crate) fn register(
        &mut self,
        name: &str,
        from: Height,
        first: Height,
    ) -> Result<Height, StreamError> {
        if !is_valid_name(name) {
            return Err(StreamError::InvalidName);
        }
        let mut positions = self.positions();
        if let Some(next) = positions.get(name) {
            return Ok(*next);
        }
        if from == Height::ZERO {
            return Err(StreamError::Genesis);
        }
        if from < first {
            return Err(StreamError::Pruned { height: from, first });
        }
        if positions.len() >= CONSUMERS_MAX {
            return Err(StreamError::TooManyConsumers);
        }
        positions.insert(name.to_owned(), from);
        self.write_both_copies(&positions)?;
        self.current.lock().positions.insert(name.to_owned(), from);
        Ok(from)
    }

    /// Removes a block stream consumer, and returns whether it was registered.
    pub(crate) fn unregister(&mut self, name: &str) -> Result<bool, LedgerError> {
        let mut positions = self.positions();
        if positions.remove(name).is_none() {
            return Ok(false);
        }
        self.write_both_copies(&positions)?;
        self.current.lock().positions.remove(name);
        Ok(true)
    }

    /// Makes durable all acknowledgements of blocks that consumers have made so far. Does no I/O if they
    /// already are.
    pub(crate) fn save(&mut self) -> Result<(), LedgerError> {
        let positions = self.positions();
        if self.stored.positions.as_ref() == Some(&positions) { Ok(()) } else { self.write(&positions) }
    }

    fn positions(&self) -> Positions {
        self.current.lock().positions.clone()
    }

    /// Writes the positions to both files, so that later damage to one of them cannot change the set of block
    /// stream consumers.
    fn write_both_copies(&mut self, positions: &Positions) -> Result<(), LedgerError> {
        self.write(positions)?;
        self.write(positions)
    }

    fn write(&mut self, positions: &Positions) -> Result<(), LedgerError> {
        self.stored.positions = None;
        self.stored.files.write(positions)?;
        self.stored.positions = Some(positions.clone());
        Ok(())
    }
}

/// A guard, owned by the ledger, that saves and closes the registry of block stream consumers when the ledger
/// is dropped.
pub(crate) struct CloseOnDrop(pub(crate) Arc<Registry>);

impl Drop for CloseOnDrop {
    fn drop(&mut self) {
        let Some(mut registry) = self.0.lock() else { return };
        registry.current.lock().is_closed = true;
        if let Err(error) = registry.save() {
            tracing::warn!(%error, "cannot save the consumer positions, so some blocks will be delivered again");
        }
    }
}
