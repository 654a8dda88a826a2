//! The vote journal: a thread that makes records durable in order and says so (R10–R14).

use super::fatal::Fatal;
use super::metrics::{Metrics, Stage};
#[cfg(test)]
use super::world::{Mistake, makes};
use crate::error::NodeError;
use crate::files;
use quorate_consensus::{DurableState, Input, PersistId, Record};
use quorate_genesis::HotKeys;
use quorate_journal::{Disk, FsDisk, Journal, Options, Owner, Position};
use quorate_ledger::LedgerError;
use quorate_types::codec::{decode, encode};
use quorate_types::{ChainId, Height};
use std::io::ErrorKind;
use std::path::Path;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::mpsc;

/// Kind of the journal's only records.
const RECORD: u8 = 1;
/// Records after which the state is written as one and what was before is pruned.
const SNAPSHOT_RECORDS: usize = 50_000;
/// Most records of one sync.
const GROUP_MAX: usize = 256;

/// What the thread does, in this order.
pub(super) enum VoteJob {
    /// Make a record of the key that votes durable.
    Record(PersistId, Record),
    /// From now on records are of this journal: another key votes.
    Journal(VoteJournal),
    /// Erase keys with their record.
    Erase(HotKeys),
}

/// The journal with the state that its records add up to.
pub(super) struct VoteJournal {
    owner: Owner,
    journal: Journal,
    state: DurableState,
    records: usize,
}

impl VoteJournal {
    /// That of a consensus key, which votes on this chain and no other; `new`: there was none in its folder before.
    ///
    /// # Errors
    /// As [`Self::open`] and [`Self::belong_to`].
    pub(super) fn of(keys: &HotKeys, chain: ChainId, new: bool) -> Result<Self, NodeError> {
        let folder = keys.record();
        let votes = Self::open(&folder, keys.owner())?;
        votes.belong_to(&folder, chain, new)?;
        Ok(votes)
    }

    /// Opens or makes the journal of a vote record and reads it.
    pub(super) fn open(folder: &Path, owner: Owner) -> Result<Self, LedgerError> {
        Self::open_on(Arc::new(FsDisk), folder, owner)
    }

    /// The same on any disk.
    pub(super) fn open_on(disk: Arc<dyn Disk>, folder: &Path, owner: Owner) -> Result<Self, LedgerError> {
        let (journal, recovered) = Journal::open(disk, folder, owner, Options::votes())?;
        if let Some(torn) = recovered.torn_tail {
            tracing::warn!(position = %torn.position, bytes = torn.bytes, "discarded unsynced votes");
        }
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
        Ok(Self { owner, journal, state, records })
    }

    /// Binds the record to a chain. A key votes on one: what it has signed on another would hold it back here. A record
    /// that names none is of the chain in its data folder, if that is not new.
    ///
    /// # Errors
    /// [`NodeError::VotedElsewhere`]; when the file that says so can be neither read nor written.
    pub(super) fn belong_to(&self, folder: &Path, chain: ChainId, new: bool) -> Result<(), NodeError> {
        let (path, ours) = (folder.join("CHAIN"), chain.to_string());
        let found = match std::fs::read_to_string(&path) {
            Ok(found) if found == ours => return Ok(()),
            Ok(found) => Some(found),
            Err(error) if error.kind() == ErrorKind::NotFound => {
                new.then(|| "that data/ was of before".to_owned())
            }
            Err(error) => return Err(NodeError::file("read", &path)(error)),
        };
        match found {
            Some(found) if !self.state.is_unused() => {
                Err(NodeError::VotedElsewhere { found, expected: chain })
            }
            _ => files::replace(&path, ours.as_bytes()),
        }
    }

    /// What the records add up to.
    pub(super) fn state(&self) -> DurableState {
        self.state.clone()
    }

    fn append(&mut self, record: Record) -> Result<Position, LedgerError> {
        let position = self.journal.append(RECORD, &encode(&record))?;
        self.state.apply(record);
        self.records += 1;
        Ok(position)
    }

    fn snapshot(&mut self) -> Result<(), LedgerError> {
        if let Some((height, _)) = self.state.commits.last_key_value() {
            let height = *height;
            self.state.forget(height);
        }
        let snapshot = Record::Snapshot(Box::new(self.state.clone()));
        let position = self.append(snapshot)?;
        self.journal.sync()?;
        self.journal.prune_before(position)?;
        self.records = 1;
        Ok(())
    }

    fn write(&mut self, records: impl Iterator<Item = Record>) -> Result<(), LedgerError> {
        for record in records {
            self.append(record)?;
        }
        #[cfg(test)]
        if makes(Mistake::VotesNotDurable) {
            return Ok(());
        }
        self.journal.sync()?;
        if self.records >= SNAPSHOT_RECORDS { self.snapshot() } else { Ok(()) }
    }
}

/// The thread's own: the journal of the key that votes. Without one nothing is signed, and nothing has to last.
pub(super) struct Votes(pub(super) Option<VoteJournal>);

impl Votes {
    /// Starts the thread; gives where its jobs go.
    pub(super) fn start(
        self,
        core: mpsc::UnboundedSender<Input>,
        fatal: &Fatal,
        metrics: Metrics,
    ) -> Result<mpsc::UnboundedSender<VoteJob>, NodeError> {
        let ((jobs, queue), failed) = (mpsc::unbounded_channel(), fatal.clone());
        fatal.thread("votes", move || self.run(queue, &core, &failed, &metrics))?;
        Ok(jobs)
    }

    /// Makes what comes in durable, as many records with one sync as are there, until the core is gone.
    pub(super) fn run(
        mut self,
        mut jobs: mpsc::UnboundedReceiver<VoteJob>,
        core: &mpsc::UnboundedSender<Input>,
        fatal: &Fatal,
        metrics: &Metrics,
    ) {
        let (mut group, mut records) = (Vec::with_capacity(GROUP_MAX), Vec::with_capacity(GROUP_MAX));
        while jobs.blocking_recv_many(&mut group, GROUP_MAX) > 0 {
            for job in group.drain(..) {
                let other = match job {
                    VoteJob::Record(id, record) => {
                        records.push((id, record));
                        continue;
                    }
                    other => other,
                };
                // What came before is the last key's.
                if !self.write(&mut records, core, fatal, metrics) {
                    return;
                }
                match other {
                    VoteJob::Journal(journal) => self.0 = Some(journal),
                    VoteJob::Erase(keys) => self.erase(&keys),
                    VoteJob::Record(..) => {}
                }
            }
            if !self.write(&mut records, core, fatal, metrics) {
                return;
            }
        }
    }

    /// Whether it can go on.
    fn write(
        &mut self,
        records: &mut Vec<(PersistId, Record)>,
        core: &mpsc::UnboundedSender<Input>,
        fatal: &Fatal,
        metrics: &Metrics,
    ) -> bool {
        let Some(last) = records.last().map(|(id, _)| *id) else { return true };
        let (began, records) = (Instant::now(), records.drain(..).map(|(_, record)| record));
        let written = match &mut self.0 {
            Some(journal) => journal.write(records),
            None => Ok(drop(records)),
        };
        match written {
            Ok(()) => {
                metrics.stage(Stage::Persist, began);
                let _ = core.send(Input::Persisted(last));
            }
            #[cfg(test)]
            Err(_) if makes(Mistake::FailedDiskIgnored) => drop(core.send(Input::Persisted(last))),
            Err(error) => {
                fatal.failed("the vote journal", &error);
                return false;
            }
        }
        true
    }

    /// A key that is not erased is tried again with the next start, and with the next epoch.
    fn erase(&mut self, keys: &HotKeys) {
        if self.0.as_ref().is_some_and(|journal| journal.owner == keys.owner()) {
            self.0 = None;
        }
        match keys.erase() {
            Ok(()) => {
                tracing::info!(key = %keys.consensus().public(), "erased a consensus key whose time is over")
            }
            Err(error) => tracing::error!(%error, "a consensus key whose time is over is still there"),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_journal::MemDisk;
    use quorate_types::certificate::PrepareVote;
    use quorate_types::{BlockHash, Epoch, View};

    const OWNER: Owner = Owner::Votes([7; 16]);

    #[test]
    fn a_sync_makes_so_many_records_durable_and_the_next_waits_for_its_own() {
        let folder = tempfile::tempdir().unwrap();
        let votes = VoteJournal::open(folder.path(), OWNER).unwrap();
        let (records, queue) = mpsc::unbounded_channel();
        for number in 1..=GROUP_MAX as u64 + 1 {
            records.send(VoteJob::Record(PersistId(number), Record::Start(number))).unwrap();
        }
        drop(records);
        let ((core, mut told), (fatal, mut failed)) = (mpsc::unbounded_channel(), Fatal::new());
        Votes(Some(votes)).run(queue, &core, &fatal, &Metrics::new());
        for number in [GROUP_MAX as u64, GROUP_MAX as u64 + 1] {
            assert!(matches!(told.try_recv(), Ok(Input::Persisted(PersistId(last))) if last == number));
        }
        assert!(told.try_recv().is_err() && failed.try_recv().is_err());
        let again = VoteJournal::open(folder.path(), OWNER).unwrap();
        assert_eq!(again.state().starts, GROUP_MAX as u64 + 1, "all are there");
    }

    /// Nothing is said to be durable that is not, and the node waits for what it lacks.
    #[test]
    fn votes_that_do_not_fit_on_the_disk_are_never_said_to_be_durable() {
        let disk = MemDisk::new(1);
        let votes = VoteJournal::open_on(Arc::new(disk.clone()), Path::new("votes"), OWNER).unwrap();
        disk.fail_writes_after(Some(0));
        let (records, queue) = mpsc::unbounded_channel();
        records.send(VoteJob::Record(PersistId(1), Record::Start(1))).unwrap();
        drop(records);
        let ((core, mut told), (fatal, mut failed)) = (mpsc::unbounded_channel(), Fatal::new());
        Votes(Some(votes)).run(queue, &core, &fatal, &Metrics::new());
        assert!(told.try_recv().is_err() && failed.try_recv().is_err());
        assert!(
            fatal.shortage().borrow().as_ref().is_some_and(|shortage| shortage.why.contains("vote journal"))
        );
    }

    #[test]
    fn a_key_that_has_voted_stays_on_its_chain() {
        let folder = tempfile::tempdir().unwrap();
        let mut votes = VoteJournal::open(folder.path(), OWNER).unwrap();
        let [wrong, right] = [ChainId([1; 32]), ChainId([2; 32])];
        votes.write([Record::Start(1)].into_iter()).unwrap();
        votes.belong_to(folder.path(), wrong, true).unwrap();
        votes.belong_to(folder.path(), right, true).unwrap();
        let vote =
            PrepareVote { epoch: Epoch(0), view: View(0), height: Height(1), block: BlockHash([1; 32]) };
        votes.write([Record::Prepare(vote)].into_iter()).unwrap();
        votes.belong_to(folder.path(), right, true).unwrap();
        let refused =
            |new| matches!(votes.belong_to(folder.path(), wrong, new), Err(NodeError::VotedElsewhere { .. }));
        assert!(refused(true) && refused(false));
        // One that does not say where it has voted.
        std::fs::remove_file(folder.path().join("CHAIN")).unwrap();
        assert!(refused(true));
        votes.belong_to(folder.path(), right, false).unwrap();
        assert!(refused(false));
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
        votes.write([Record::Start(1), Record::Prepare(vote(1))].into_iter()).unwrap();
        votes.snapshot().unwrap();
        votes.write([Record::Prepare(vote(2))].into_iter()).unwrap();
        let state = votes.state();
        drop(votes);
        let again = VoteJournal::open(folder.path(), OWNER).unwrap();
        assert_eq!(again.state(), state);
        assert_eq!((again.state().starts, again.state().prepares.len()), (1, 2));
    }
}
