//! The writer's part in the repair of the journal: opening a ledger in spite of damage, and releasing the damaged
//! segments.

use super::Ledger;
use super::open::{OnDamage, Opened, open_directory};
use crate::data_directory::{journal_directory, store_directory};
use crate::error::LedgerError;
use crate::executor::WithExecutor;
use crate::file_io::failed;
use crate::journal_records::read_body_of;
use crate::options::LedgerOptions;
use crate::store::SledStore;
use quorate_journal::{Disk, Error, FsDisk, Journal};
use quorate_types::Epoch;
use quorate_types::genesis::GenesisState;
use std::ops::ControlFlow;
use std::path::Path;

impl WithExecutor<LedgerOptions> {
    /// Opens the ledger in a node's data directory even if its journal or its `chain` file is damaged or missing.
    /// Use it only if a [`JournalRepair`](crate::JournalRepair) runs afterwards.
    ///
    /// Damage in blocks that the state store already holds is only reported. If the state cannot be restored without a
    /// damaged block, the store and the segments from that block on are set aside, and the ledger opens at a lower height.
    ///
    /// The journal's last segment is closed if it has more room than a new one, as after a restore with other options.
    ///
    /// # Errors
    /// Returns the same errors as [`LedgerOptions::open`].
    pub fn open_for_repair(&self, data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
        let store = store_directory(data);
        let stored = SledStore::read_checkpoint(&store);
        let mut opened = self.open_damaged(data, genesis);
        // Bringing an old saved tree up to date reads blocks that nothing else needs.
        if first_unusable(&opened).is_some()
            && SledStore::remove_saved_tree(&store).map_err(failed(&store))?
        {
            opened = self.open_damaged(data, genesis);
        }
        let mut set_aside_from = None;
        while let Some((from, cause)) = first_unusable(&opened)
            && set_aside_from.is_none_or(|before| from < before)
        {
            tracing::error!(
                %cause,
                "cannot restore the state from the journal, so its damaged end is set aside. The node continues from \
                 an earlier block, and takes the later ones from those files and from its peers"
            );
            // The store goes first, because it may hold changes of the blocks that are set aside (rule R71 in
            // `docs/internals/protocol.md`).
            discard_store(data, &store, set_aside_from.is_none())?;
            Journal::set_aside(&FsDisk, &journal_directory(data), from)?;
            set_aside_from = Some(from);
            opened = self.open_damaged(data, genesis);
        }
        let mut opened = opened?;
        // If the journal has lost its end, only the store shows how far the ledger was.
        opened.ledger.shared.repair.lock().stored_up_to =
            stored.map(|applied| applied.height).unwrap_or_default();
        if let Some(from) = set_aside_from {
            opened.ledger.shared.repair.lock().files_found += 1;
            opened.report.rebuilt =
                Some(format!("the journal was damaged or missing from segment {from} on"));
        }
        let ledger = &mut opened.ledger;
        if ledger.journal.room_bytes() > self.options.segments.segment_bytes {
            ledger.journal.start_segment()?;
            // The closed segment can be repaired from now on, so the next replay must not start at its end.
            ledger.checkpoint().map_err(|error| ledger.cause(error))?;
        }
        Ok(opened)
    }

    fn open_damaged(&self, data: &Path, genesis: &GenesisState) -> Result<Opened, LedgerError> {
        let opened =
            open_directory(data, genesis, self, &mut |_| ControlFlow::Continue(()), OnDamage::Repair)?;
        // Consensus cannot start without the last block of the previous epoch.
        let epoch = opened.ledger.tip().epoch;
        if epoch > Epoch::ZERO {
            opened.reader.end_of(epoch.previous())?;
        }
        Ok(opened)
    }
}

/// Returns the first segment that must leave the journal before the ledger can be opened, and the cause.
fn first_unusable(opened: &Result<Opened, LedgerError>) -> Option<(u64, &Error)> {
    let Err(LedgerError::Journal(error)) = opened else { return None };
    let segment = match error {
        // The journal has lost its end, so only the store must go.
        Error::OutOfRange { end, .. } => end.segment + 1,
        Error::Pruned { first, .. } => first.segment,
        _ => error.corrupt_segment()?,
    };
    Some((segment, error))
}

/// Durably removes the state store, if there is one. `keeps` moves it aside instead of deleting it.
fn discard_store(data: &Path, store: &Path, keeps: bool) -> Result<(), LedgerError> {
    let lock = journal_directory(data).join("lock");
    let _lock = FsDisk.lock(&lock).map_err(failed(&lock))?;
    if !store.exists() {
        return Ok(());
    }
    let discard = || {
        let aside = SledStore::move_aside(store)?;
        FsDisk.sync_dir(data)?;
        if keeps {
            tracing::warn!(aside = %aside.display(), "moved the state store aside. Delete it once the node has caught up");
            return Ok(());
        }
        std::fs::remove_dir_all(aside)
    };
    discard().map_err(failed(store))
}

impl Ledger {
    /// Stops using the journal's damaged segments for new blocks, and returns their numbers for
    /// [`JournalRepair::repair`](crate::JournalRepair::repair).
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be written.
    pub fn release_damaged_segments(&mut self) -> Result<Vec<u64>, LedgerError> {
        let damaged = self.shared.journal.damaged_segments();
        let end = self.journal.end();
        if damaged.contains(&end.segment) {
            self.journal.start_segment()?;
        }
        // A repair restores only committed blocks. A body that cannot be copied is stored again with its commit.
        let mut uncommitted: Vec<_> =
            self.bodies.iter().map(|(hash, (_, position))| (*hash, *position)).collect();
        uncommitted.retain(|(_, position)| damaged.contains(&position.segment));
        for (hash, position) in &uncommitted {
            let body = match read_body_of(&self.shared.journal, *hash, *position) {
                Err(LedgerError::Journal(error)) if error.is_damage() => None,
                body => Some(body?),
            };
            self.bodies.remove(hash);
            body.map_or(Ok(()), |body| self.append_body(&body))?;
        }
        // The next opening must not start its replay in a repaired segment, where a record may have another length.
        if self.journal.end() != end || !uncommitted.is_empty() || self.would_replay(&damaged) {
            self.checkpoint()?;
        }
        Ok(damaged)
    }
}
