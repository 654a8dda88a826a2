//! The vote log of a consensus key on disk, which protects it from signing twice (R10–R14).
//!
//! An open log has its whole state in memory. It checks its files, and writes them again from that state if they are
//! damaged or gone (R47). Damage that opening finds cannot be repaired. Rules such as R10 are in
//! `docs/internals/protocol.md`.

#[cfg(test)]
mod tests;

use crate::error::SignerError;
use quorate_consensus::{DurableState, Record};
use quorate_genesis::{HotKeyFiles, vote_record};
use quorate_journal::{
    DamageScan, Disk, Entry, FsDisk, Journal, Options, Owner, ResourceShortage, ScanItem, Verification,
};
use quorate_ledger::LedgerError;
use quorate_platform::{ErrorContext, files};
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, Height};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The journal record kind of all vote log entries.
const RECORD: u8 = 1;
/// The number of records that one periodic check reads. A vote waits for at most one check.
const CHECKED_RECORDS: usize = 1_024;
/// The name of the file that records which chain the vote log belongs to.
const CHAIN: &str = "CHAIN";

/// An open vote log, with the state that its records add up to.
pub struct VoteJournal {
    journal: Journal,
    state: DurableState,
    verification: Verification,
    /// The path and content of each file that ties the log to its chain and its key, in the order in which they are restored.
    markers: Vec<(PathBuf, Vec<u8>)>,
    /// Discards old votes before a compaction.
    forget: fn(&mut DurableState),
    /// An injected bug, which only builds with debug assertions can set.
    skips_sync: bool,
}

impl VoteJournal {
    /// Opens the vote log of a consensus key and binds it to a chain. Set `new` if the node had no ledger before.
    ///
    /// # Errors
    /// Returns [`SignerError::VotedElsewhere`] if the key has voted on another chain, and fails if the log cannot be
    /// opened.
    pub fn of(keys: &HotKeyFiles, chain: ChainId, new: bool) -> Result<Self, SignerError> {
        // `keys` locates the files of one consensus key. Their methods call the vote log the key's "record".
        let directory = keys.record();
        let mut votes = Self::open(&directory, keys.owner())?;
        votes.belong_to(&directory, chain, new)?;
        for path in [directory.join(CHAIN), vote_record::mark(&directory)] {
            let content = std::fs::read(&path).map_err(SignerError::file("read", &path))?;
            votes.markers.push((path, content));
        }
        Ok(votes)
    }

    /// Opens or creates a vote log and reads its records.
    pub fn open(directory: &Path, owner: Owner) -> Result<Self, LedgerError> {
        Self::open_on(Arc::new(FsDisk), directory, owner)
    }

    /// Opens or creates a vote log on the given disk, which may be a simulated one.
    pub fn open_on(disk: Arc<dyn Disk>, directory: &Path, owner: Owner) -> Result<Self, LedgerError> {
        let (journal, recovered) = Journal::open(disk, directory, owner, Options::votes())?;
        if let Some(torn) = recovered.torn_tail {
            tracing::warn!(
                position = %torn.position,
                bytes = torn.bytes,
                "discarded an incomplete write at the end of the vote log, which an unclean shutdown left \
                 behind"
            );
        }
        let state = replay(directory, journal.scan(recovered.first), recovered.records)?;
        Ok(Self {
            journal,
            state,
            verification: Verification::default(),
            markers: Vec::new(),
            forget: forget_committed,
            skips_sync: false,
        })
    }

    /// Injects a bug: records are reported as durable without being synced. Only the engine's tests call this.
    #[cfg(debug_assertions)]
    #[doc(hidden)]
    pub const fn skip_sync(&mut self) {
        self.skips_sync = true;
    }

    /// Binds the vote log to a chain. A key votes on only one chain, because its votes on another would block
    /// it here. A vote log that names no chain belongs to the chain in its data directory, unless that
    /// directory is `new`.
    ///
    /// # Errors
    /// Returns [`SignerError::VotedElsewhere`] if the key has voted on another chain. Also fails if the file
    /// that names the chain cannot be read or cannot be written.
    fn belong_to(&self, directory: &Path, chain: ChainId, new: bool) -> Result<(), SignerError> {
        let path = directory.join(CHAIN);
        let ours = chain.to_string();
        let found = match std::fs::read(&path) {
            Ok(found) if found.trim_ascii() == ours.as_bytes() => return Ok(()),
            Ok(found) => Some(String::from_utf8_lossy(&found).into_owned()),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                new.then(|| "that data/ previously belonged to".to_owned())
            }
            Err(error) => return Err(SignerError::file("read", &path)(error)),
        };
        match found {
            Some(found) if !self.state.is_unused() => {
                Err(SignerError::VotedElsewhere { marker: path, found, expected: chain })
            }
            _ => Ok(files::replace(&path, ours.as_bytes())?),
        }
    }

    /// Returns whether a node has ever selected these keys for voting, which happens only once they are in the validator
    /// set.
    pub fn was_taken_up(keys: &HotKeyFiles) -> bool {
        keys.record().join(CHAIN).try_exists().unwrap_or(true)
    }

    /// Returns whether a running node or signer has the vote log of these keys open.
    pub fn is_open(keys: &HotKeyFiles) -> bool {
        let open = || Journal::open(Arc::new(FsDisk), &keys.record(), keys.owner(), Options::votes());
        // Check that the log exists first, because opening a missing one would create it.
        keys.check_record().is_ok() && matches!(open(), Err(quorate_journal::Error::Locked { .. }))
    }

    /// Returns whether the vote log of these keys exists, but is corrupt or unreadable. A log that is in use does not
    /// count, and neither does a resource shortage.
    pub fn is_damaged(keys: &HotKeyFiles) -> bool {
        // Check that the log exists first, because opening a missing one would create it.
        keys.check_record().is_ok()
            && Self::open(&keys.record(), keys.owner()).is_err_and(|error| is_damage(&error))
    }

    /// Returns a description of the damage for which these keys cannot vote, if there is any. It changes nothing, and does not
    /// read a log that a signer has open.
    ///
    /// # Errors
    /// Fails if a resource shortage keeps the log from being read.
    pub fn find_damage(keys: &HotKeyFiles) -> Result<Option<String>, SignerError> {
        if let Err(error) = keys.check_record() {
            return if keys.is_lost() { Ok(Some(error.to_string())) } else { Err(error.into()) };
        }
        let directory = keys.record();
        let read = || {
            let mut entries = Vec::new();
            for found in DamageScan::open(Arc::new(FsDisk), &directory, keys.owner())? {
                match found {
                    ScanItem::Record(entry) => entries.push(entry),
                    ScanItem::Damaged(error) => return Err(error.into()),
                    ScanItem::Torn(_) => {}
                }
            }
            let written = entries.last().map_or(0, |last| last.sequence);
            replay(&directory, entries.into_iter().map(Ok), written)
        };
        match read() {
            Ok(_) | Err(LedgerError::Locked(_)) => Ok(None),
            Err(error) if is_damage(&error) => Ok(Some(error.to_string())),
            Err(error) => Err(error.into()),
        }
    }

    /// Returns the validator's voting state, which results from applying all records of the vote log. It lacks the old
    /// votes that a replica no longer needs (R42).
    pub fn state(&self) -> DurableState {
        let mut state = self.state.clone();
        // A replica that has lost its ledger would otherwise send each old vote again while it catches up.
        forget_committed(&mut state);
        state
    }

    /// Returns the state with every vote that the log still has, including those that are not synced yet.
    pub(crate) const fn remembered(&self) -> &DurableState {
        &self.state
    }

    /// Adds a record, which is not durable before the next [`Self::sync`].
    pub(crate) fn append(&mut self, record: Record) -> Result<(), LedgerError> {
        let appended = self.journal.append(RECORD, &encode(&record));
        self.state.apply(record);
        self.repair_after(appended.map(drop))
    }

    /// Discards old votes with `forget`, now and before each compaction.
    pub(crate) fn forget_with(&mut self, forget: fn(&mut DurableState)) {
        self.forget = forget;
        forget(&mut self.state);
    }

    /// Durably replaces all records with their state.
    fn snapshot(&mut self) -> Result<(), LedgerError> {
        (self.forget)(&mut self.state);
        let snapshot = Record::Snapshot(Box::new(self.state.clone()));
        self.verification = Verification::default();
        Ok(self.journal.replace_all(RECORD, &encode(&snapshot))?)
    }

    /// Writes the log again if a call of the journal has found damage, and passes other errors on.
    fn repair_after(&mut self, called: Result<(), quorate_journal::Error>) -> Result<(), LedgerError> {
        match called {
            Err(error) if error.is_damage() => self.repair(&error),
            called => Ok(called?),
        }
    }

    /// Writes the log again from the state in memory. The markers come last, because they declare a log usable.
    fn repair(&mut self, cause: &dyn std::fmt::Display) -> Result<(), LedgerError> {
        self.snapshot()?;
        tracing::error!(%cause, "the vote log was damaged or missing, and was written again from memory. Check the disk");
        for (path, content) in self.markers.iter().filter(|marker| is_changed(marker)) {
            let failed = |error| LedgerError::Io { path: path.clone(), source: io::Error::other(error) };
            files::replace(path, content).map_err(failed)?;
        }
        Ok(())
    }

    /// Checks the log's files and the next of its records, and repairs any damage. Call it periodically.
    pub(crate) fn check_part(&mut self) -> Result<(), LedgerError> {
        self.check(CHECKED_RECORDS)
    }

    /// Checks the whole log, and repairs any damage. Call it before the log is closed, which ends the chance of a repair.
    pub(crate) fn check_all(&mut self) -> Result<(), LedgerError> {
        self.verification = Verification::default();
        self.check(usize::MAX)
    }

    fn check(&mut self, records_max: usize) -> Result<(), LedgerError> {
        if let Some((path, _)) = self.markers.iter().find(|marker| is_changed(marker)) {
            return self.repair(&format!("{} has changed", path.display()));
        }
        match self.verification.step(&self.journal, records_max) {
            // A resource shortage, such as too many open files, is no sign of damage. The next check tries again.
            Err(error @ quorate_journal::Error::Io { .. }) if !error.is_damage() => Ok(()),
            checked => self.repair_after(checked),
        }
    }

    /// Makes records durable, with one sync.
    pub(crate) fn write(&mut self, records: impl IntoIterator<Item = Record>) -> Result<(), LedgerError> {
        for record in records {
            self.append(record)?;
        }
        self.sync()
    }

    /// Makes all records durable, and compacts the log if that is due.
    pub(crate) fn sync(&mut self) -> Result<(), LedgerError> {
        if cfg!(debug_assertions) && self.skips_sync {
            return Ok(());
        }
        let synced = self.journal.sync();
        self.repair_after(synced)?;
        // Compact as soon as the journal has a second segment file. With several, the loss of the newest one could
        // not be detected when the log is opened (R47).
        if self.journal.first().segment < self.journal.end().segment { self.snapshot() } else { Ok(()) }
    }
}

/// Adds up the entries of a vote log to which `written` records have been written, including those that were compacted.
fn replay(
    directory: &Path,
    entries: impl Iterator<Item = Result<Entry, quorate_journal::Error>>,
    written: u64,
) -> Result<DurableState, LedgerError> {
    let mut state = DurableState::default();
    let mut covered = 0;
    for entry in entries {
        let entry = entry?;
        let record: Record = decode(&entry.payload).map_err(|error| LedgerError::Damaged {
            height: Height::ZERO,
            what: format!("cannot decode the vote log record at position {}: {error}", entry.position),
        })?;
        covered = if matches!(record, Record::Snapshot(_)) { entry.sequence } else { covered + 1 };
        state.apply(record);
    }
    if covered < written {
        let path = directory.join("*.journal");
        let what = quorate_journal::Corruption::MissingRecord;
        return Err(quorate_journal::Error::Corrupt { path, offset: 0, what }.into());
    }
    Ok(state)
}

/// Returns whether a marker file has lost its content. A resource shortage does not count.
fn is_changed((path, content): &(PathBuf, Vec<u8>)) -> bool {
    match std::fs::read(path) {
        Ok(found) => found != *content,
        Err(error) => !ResourceShortage::has_blocked_read(&error),
    }
}

/// Discards the old votes that the highest Commit in the vote log makes unnecessary (R42).
fn forget_committed(state: &mut DurableState) {
    if let Some(height) = state.commits.keys().next_back().copied() {
        state.forget(height);
    }
}

/// Returns whether an error from opening a vote log shows that it has lost data.
fn is_damage(error: &LedgerError) -> bool {
    match error {
        LedgerError::Journal(error) if error.is_damage() => true,
        LedgerError::Locked(_) => false,
        _ => error.resource_shortage().is_none(),
    }
}
