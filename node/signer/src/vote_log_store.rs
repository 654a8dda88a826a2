//! The vote log of a consensus key on disk, which protects it from signing twice (R10–R14).

use crate::error::SignerError;
use quorate_consensus::{DurableState, Record};
use quorate_genesis::HotKeyFiles;
use quorate_journal::{Disk, FsDisk, Journal, Options, Owner, Position};
use quorate_ledger::LedgerError;
use quorate_platform::ErrorContext;
use quorate_platform::files;
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, Height};
use std::io::ErrorKind;
use std::path::Path;
use std::sync::Arc;

/// The journal record kind of all vote log entries.
const RECORD: u8 = 1;
/// The number of records after which the vote log is compacted, by writing its state as one record and
/// pruning the earlier ones.
const SNAPSHOT_RECORDS: usize = 50_000;
/// The name of the file that records which chain the vote log belongs to.
const CHAIN: &str = "CHAIN";

/// An open vote log, with the state that its records add up to.
pub struct VoteJournal {
    journal: Journal,
    state: DurableState,
    records: usize,
    /// Discards old votes before a compaction.
    forget: fn(&mut DurableState),
    #[cfg(debug_assertions)]
    skips_sync: bool,
}

impl VoteJournal {
    /// Opens the vote log of a consensus key and binds it to a chain. Set `new` if the node had no ledger before.
    ///
    /// # Errors
    /// Returns [`SignerError::VotedElsewhere`] if the key has voted on another chain, and fails if the log cannot be
    /// opened.
    pub fn of(keys: &HotKeyFiles, chain: ChainId, new: bool) -> Result<Self, SignerError> {
        let folder = keys.record();
        let votes = Self::open(&folder, keys.owner())?;
        votes.belong_to(&folder, chain, new)?;
        Ok(votes)
    }

    /// Opens or creates a vote log and reads its records.
    pub fn open(folder: &Path, owner: Owner) -> Result<Self, LedgerError> {
        Self::open_on(Arc::new(FsDisk), folder, owner)
    }

    /// Opens or creates a vote log on the given disk, which may be a simulated one.
    pub fn open_on(disk: Arc<dyn Disk>, folder: &Path, owner: Owner) -> Result<Self, LedgerError> {
        let (journal, recovered) = Journal::open(disk, folder, owner, Options::votes())?;
        if let Some(torn) = recovered.torn_tail {
            tracing::warn!(
                position = %torn.position,
                bytes = torn.bytes,
                "discarded an incomplete write at the end of the vote log, which an unclean shutdown left \
                 behind"
            );
        }
        let mut state = DurableState::default();
        let mut records = 0;
        for entry in journal.scan(recovered.first) {
            let entry = entry?;
            let record: Record = decode(&entry.payload).map_err(|error| LedgerError::Damaged {
                height: Height::ZERO,
                what: format!("cannot decode the vote log record at position {}: {error}", entry.position),
            })?;
            state.apply(record);
            records += 1;
        }
        Ok(Self {
            journal,
            state,
            records,
            forget: forget_committed,
            #[cfg(debug_assertions)]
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
    fn belong_to(&self, folder: &Path, chain: ChainId, new: bool) -> Result<(), SignerError> {
        let (path, ours) = (folder.join(CHAIN), chain.to_string());
        let found = match std::fs::read_to_string(&path) {
            Ok(found) if found == ours => return Ok(()),
            Ok(found) => Some(found),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                new.then(|| "that data/ previously belonged to".to_owned())
            }
            Err(error) => return Err(SignerError::file("read", &path)(error)),
        };
        match found {
            Some(found) if !self.state.is_unused() => {
                Err(SignerError::VotedElsewhere { found, expected: chain })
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
        // Opening one that is missing would make it.
        keys.check_record().is_ok() && matches!(open(), Err(quorate_journal::Error::Locked { .. }))
    }

    /// Returns whether the vote log of these keys exists, but is corrupt or unreadable. A log that is in use does not
    /// count, and neither does a resource shortage.
    pub fn is_damaged(keys: &HotKeyFiles) -> bool {
        // Opening one that is missing would make it.
        keys.check_record().is_ok()
            && Self::open(&keys.record(), keys.owner()).is_err_and(|error| is_damage(&error))
    }

    /// Returns the validator's voting state, which results from applying all records of the vote log. It lacks the old
    /// votes that a replica no longer needs (R42).
    pub fn state(&self) -> DurableState {
        let mut state = self.state.clone();
        // A replica that has lost its chain would otherwise send each old vote again on its way up.
        forget_committed(&mut state);
        state
    }

    /// Returns the state with every vote that the log still has, including those that are not synced yet.
    pub(crate) const fn remembered(&self) -> &DurableState {
        &self.state
    }

    /// Adds a record, which is not durable before the next [`Self::sync`].
    pub(crate) fn append(&mut self, record: Record) -> Result<Position, LedgerError> {
        let position = self.journal.append(RECORD, &encode(&record))?;
        self.state.apply(record);
        self.records += 1;
        Ok(position)
    }

    /// Discards old votes with `forget`, now and before each compaction.
    pub(crate) fn forget_with(&mut self, forget: fn(&mut DurableState)) {
        self.forget = forget;
        forget(&mut self.state);
    }

    fn snapshot(&mut self) -> Result<(), LedgerError> {
        (self.forget)(&mut self.state);
        let snapshot = Record::Snapshot(Box::new(self.state.clone()));
        let position = self.append(snapshot)?;
        self.journal.sync()?;
        self.journal.prune_before(position)?;
        self.records = 1;
        Ok(())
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
        #[cfg(debug_assertions)]
        if self.skips_sync {
            return Ok(());
        }
        self.journal.sync()?;
        if self.records >= SNAPSHOT_RECORDS { self.snapshot() } else { Ok(()) }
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
        _ => error.lack().is_none(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_genesis::HotKeys;
    use quorate_types::certificate::PrepareVote;
    use quorate_types::{BlockHash, Epoch, View};

    const OWNER: Owner = Owner::Votes([7; 16]);

    #[test]
    fn a_key_that_has_voted_stays_on_its_chain() {
        let folder = tempfile::tempdir().unwrap();
        let mut votes = VoteJournal::open(folder.path(), OWNER).unwrap();
        let [wrong, right] = [ChainId([1; 32]), ChainId([2; 32])];
        votes.write([Record::Start(1)]).unwrap();
        votes.belong_to(folder.path(), wrong, true).unwrap();
        votes.belong_to(folder.path(), right, true).unwrap();
        let vote =
            PrepareVote { epoch: Epoch(0), view: View(0), height: Height(1), block: BlockHash([1; 32]) };
        votes.write([Record::Prepare(vote)]).unwrap();
        votes.belong_to(folder.path(), right, true).unwrap();
        let refused = |new| {
            matches!(votes.belong_to(folder.path(), wrong, new), Err(SignerError::VotedElsewhere { .. }))
        };
        assert!(refused(true) && refused(false));
        // Simulate a vote log that does not name its chain.
        std::fs::remove_file(folder.path().join("CHAIN")).unwrap();
        assert!(refused(true));
        votes.belong_to(folder.path(), right, false).unwrap();
        assert!(refused(false));
    }

    #[test]
    fn a_corrupt_vote_log_counts_as_damaged_and_its_error_names_the_next_step() {
        let home = tempfile::tempdir().unwrap();
        let keys = HotKeys::make(home.path()).unwrap().files().clone();
        let open = || VoteJournal::open(&keys.record(), keys.owner());
        let mut votes = open().unwrap();
        (1..=2).for_each(|start| votes.write([Record::Start(start)]).unwrap());
        assert!(!VoteJournal::is_damaged(&keys), "it is in use");
        drop(votes);
        assert!(!VoteJournal::is_damaged(&keys));

        let segment = keys.record().join("0000000001.journal");
        let mut bytes = std::fs::read(&segment).unwrap();
        // The first record follows the segment's header of 512 bytes.
        bytes[520] ^= 1;
        std::fs::write(&segment, bytes).unwrap();
        assert!(VoteJournal::is_damaged(&keys));
        let error = open().err().unwrap().to_string();
        assert!(error.contains("the vote log") && error.contains("quorate validator renew"), "{error}");
    }

    #[test]
    fn an_unreadable_vote_log_counts_as_damaged_but_a_failed_sync_does_not() {
        const EIO: i32 = 5;
        for (operation, expected) in [("read", true), ("sync", false)] {
            let path = "journal/votes/0000000001.journal".into();
            let source = std::io::Error::from_raw_os_error(EIO);
            let error = LedgerError::Journal(quorate_journal::Error::Io { operation, path, source });
            assert_eq!(is_damage(&error), expected);
            assert_eq!(error.to_string().contains("quorate validator renew"), expected, "{error}");
        }
    }

    #[test]
    fn r42_a_local_vote_log_discards_no_vote_above_its_highest_commit() {
        let folder = tempfile::tempdir().unwrap();
        let mut votes = VoteJournal::open(folder.path(), OWNER).unwrap();
        let (epoch, view, block) = (Epoch(0), View(0), BlockHash([1; 32]));
        let prepare = |height| Record::Prepare(PrepareVote { epoch, view, height: Height(height), block });
        votes.write((1..=300).map(prepare)).unwrap();
        votes.snapshot().unwrap();
        assert_eq!(votes.state().prepares.len(), 300);
    }

    #[test]
    fn what_is_said_to_be_durable_is_there_again_and_snapshots_keep_it() {
        let folder = tempfile::tempdir().unwrap();
        let mut votes = VoteJournal::open(folder.path(), OWNER).unwrap();
        let vote = |height| PrepareVote {
            epoch: Epoch(0),
            view: View(0),
            height: Height(height),
            block: BlockHash([u8::try_from(height).unwrap(); 32]),
        };
        votes.write([Record::Start(1), Record::Prepare(vote(1))]).unwrap();
        votes.snapshot().unwrap();
        votes.write([Record::Prepare(vote(2))]).unwrap();
        let state = votes.state();
        drop(votes);
        let again = VoteJournal::open(folder.path(), OWNER).unwrap();
        assert_eq!(again.state(), state);
        assert_eq!((again.state().starts, again.state().prepares.len()), (1, 2));
    }
}
