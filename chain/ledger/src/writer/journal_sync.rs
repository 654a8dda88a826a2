//! Making bodies and commits durable, on the writer's thread or on another one.

use super::Ledger;
use crate::error::LedgerError;
use crate::shared::Shared;
use quorate_journal::PendingSync;
use quorate_types::ids::Height;
use std::sync::Arc;

/// A sync of the bodies and commits that the ledger had appended at [`Ledger::prepare_sync`].
#[must_use = "nothing is synced until `run` is called"]
#[derive(derive_more::Debug)]
pub struct JournalSync {
    #[debug(skip)]
    pending: PendingSync,
    #[debug(skip)]
    shared: Arc<Shared>,
    /// The height of the last commit that this sync covers.
    height: Height,
}

impl JournalSync {
    /// Returns whether the records are already durable, so that [`Self::run`] does not wait for the disk.
    #[must_use]
    pub fn is_done(&self) -> bool {
        self.pending.is_done()
    }

    /// Makes the records durable, and returns the height of the last commit among them.
    ///
    /// # Errors
    /// Fails if the journal cannot be synced. The node must then stop.
    pub fn run(&self) -> Result<Height, LedgerError> {
        self.pending.run().map_err(|error| self.pending.failure().unwrap_or(error))?;
        self.shared.synced(self.height);
        Ok(self.height)
    }
}

impl Ledger {
    /// Makes everything appended so far durable.
    ///
    /// # Errors
    /// Fails if the journal cannot be synced. The node must then stop.
    pub fn sync(&mut self) -> Result<(), LedgerError> {
        self.prepare_sync().run().map(drop)
    }

    /// Returns a sync of everything appended so far. Another thread can run it while the ledger goes on executing blocks.
    pub fn prepare_sync(&self) -> JournalSync {
        let shared = Arc::clone(&self.shared);
        JournalSync { pending: self.journal.prepare_sync(), shared, height: self.tip.height }
    }

    /// Returns whether the last commit is visible but not durable yet.
    #[must_use]
    pub fn is_unsynced(&self) -> bool {
        self.shared.inner().unsynced > 0
    }
}
