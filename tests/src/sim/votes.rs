//! The vote journal of a simulated node: real records in a real journal on its disk (R10–R14).

use super::slip::Slip;
use quorate_consensus::{DurableState, Record};
use quorate_journal::{Disk, Journal, Options, Owner};
use quorate_ledger::LedgerError;
use quorate_types::Height;
use quorate_types::codec::{decode, encode};
use std::path::Path;
use std::sync::Arc;

/// The record kind of all entries in the vote log.
const RECORD: u8 = 1;
/// Number of records after which the log is compacted into one snapshot record.
const SNAPSHOT_RECORDS: usize = 150;

/// A key's vote log, and the consensus state that results from its records.
pub(super) struct VoteJournal {
    /// The number of the key whose votes these are.
    pub(super) key: u16,
    journal: Journal,
    state: DurableState,
    records: usize,
}

impl VoteJournal {
    /// Opens or creates the vote log of a consensus key, and replays its records.
    pub(super) fn open(
        disk: Arc<dyn Disk>,
        folder: &Path,
        options: Options,
        key: u16,
    ) -> Result<Self, LedgerError> {
        let (journal, recovered) =
            Journal::open(disk, folder, Owner::Votes(u128::from(key).to_le_bytes()), options)?;
        let mut state = DurableState::default();
        let mut records = 0;
        for entry in journal.scan(recovered.first) {
            let entry = entry?;
            let record: Record = decode(&entry.payload).map_err(|error| LedgerError::Damaged {
                height: Height::ZERO,
                what: format!("vote journal at {}: {error}", entry.position),
            })?;
            state.apply(record);
            records += 1;
        }
        Ok(Self { key, journal, state, records })
    }

    /// Returns the state that a restarted node reads from the log, after applying the injected bug, if any.
    pub(super) fn recall(&self, slip: Option<Slip>) -> DurableState {
        let state = self.state.clone();
        match slip {
            Some(slip) => slip.forget(state),
            None => state,
        }
    }

    /// Number of the last record that is known to be durable.
    pub(super) fn synced(&self) -> u64 {
        self.journal.synced_sequence()
    }

    pub(super) fn append(&mut self, record: Record) -> Result<(), LedgerError> {
        self.journal.append(RECORD, &encode(&record))?;
        self.state.apply(record);
        self.records += 1;
        Ok(())
    }

    /// Makes all appended records durable, and periodically compacts the log, as a node does.
    pub(super) fn sync(&mut self) -> Result<(), LedgerError> {
        self.journal.sync()?;
        if self.records >= SNAPSHOT_RECORDS { self.snapshot() } else { Ok(()) }
    }

    fn snapshot(&mut self) -> Result<(), LedgerError> {
        if let Some((height, _)) = self.state.commits.last_key_value() {
            let height = *height;
            self.state.forget(height);
        }
        let snapshot = Record::Snapshot(Box::new(self.state.clone()));
        let position = self.journal.append(RECORD, &encode(&snapshot))?;
        self.journal.sync()?;
        self.journal.prune_before(position)?;
        self.records = 1;
        Ok(())
    }
}
