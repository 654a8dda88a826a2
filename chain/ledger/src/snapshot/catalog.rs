//! The catalog of complete state snapshots, the last header of each epoch, and the lowest height that is not
//! pruned. Any thread can read it, and one thread writes.

use super::file::SnapshotFile;
use super::files::{Kind, SnapshotDirectory, Throttle};
use super::manifest_file::{EpochBoundary, SnapshotHeaders, SnapshotId, ends_digest};
use super::status::{SnapshotStatus, Task, TaskProgress};
use crate::data_directory::{check_chain_file, journal_directory};
use crate::error::LedgerError;
use crate::locks::{Mutex, Rank};
use crate::tip::Tip;
use quorate_journal::Disk;
use quorate_types::genesis::GenesisState;
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::{ChainId, Epoch, Height, ValidatorSet};
use std::collections::BTreeMap;
use std::path::Path;
use std::sync::atomic::{AtomicU64, Ordering};
use std::sync::{Arc, OnceLock};
use std::time::{Duration, Instant};

/// Number of intact state snapshots that are kept.
const KEPT: usize = 2;
/// Interval between two progress messages in the log.
const LOG_INTERVAL: Duration = Duration::from_secs(5);

/// The first words of every report in [`SnapshotStatus::missing_blocks`], by which a client finds it among a node's health notes.
pub const MISSING_BLOCKS_PREFIX: &str = "This node lacks blocks below";

/// Returns the report on missing blocks below `first`, until a [`Backfill`](crate::Backfill) decides whether to fetch them.
fn unexamined_gap(first: Height) -> String {
    format!(
        "{MISSING_BLOCKS_PREFIX} {first}, and has not yet checked whether its retention settings cover them."
    )
}

/// A complete state snapshot, which was read back and verified once.
#[derive(Debug)]
pub(crate) struct Snapshot {
    pub(crate) id: SnapshotId,
    /// The certified headers that prove the snapshot, from its manifest file ([`Kind::Note`]).
    pub(crate) manifest: SnapshotHeaders,
    damage: OnceLock<String>,
}

impl Snapshot {
    fn new(id: SnapshotId, manifest: SnapshotHeaders) -> Arc<Self> {
        Arc::new(Self { id, manifest, damage: OnceLock::new() })
    }

    pub(crate) fn is_intact(&self) -> bool {
        self.damage.get().is_none()
    }

    /// Passes on the result of reading this snapshot, and marks the snapshot as damaged if the error reports
    /// damage.
    pub(crate) fn mark_if_damaged<T>(&self, read: Result<T, LedgerError>) -> Result<T, LedgerError> {
        if let Err(LedgerError::Damaged { what, .. }) = &read
            && self.damage.set(what.clone()).is_ok()
        {
            tracing::error!(height = self.id.height.0, what, "a state snapshot is damaged");
        }
        read
    }
}

/// The catalog of a ledger's state snapshots (the `bases/` directory). It can be read and repaired without
/// opening the journal or the state store.
#[derive(Debug)]
pub struct SnapshotCatalog {
    pub(crate) directory: SnapshotDirectory,
    /// The validator set of the genesis document.
    pub(crate) first_validators: ValidatorSet,
    first: AtomicU64,
    snapshots: Mutex<BTreeMap<Height, Arc<Snapshot>>>,
    /// The status of the state snapshots that is reported to operators, except for the list of snapshots,
    /// which `status` adds.
    reported: Mutex<SnapshotStatus>,
}

impl SnapshotCatalog {
    /// Opens the snapshot catalog in the journal directory `journal` of any `Disk`. Snapshots with a damaged
    /// manifest are left out.
    ///
    /// # Errors
    /// Fails if the disk cannot be read.
    pub fn open_with(
        disk: Arc<dyn Disk>,
        journal: &Path,
        genesis: &GenesisState,
    ) -> Result<Self, LedgerError> {
        let directory = SnapshotDirectory::new(disk, journal, genesis.chain);
        let first = directory.list(Kind::First)?.pop().unwrap_or_default().max(1);
        let mut snapshots = BTreeMap::new();
        // An older snapshot is useless, because the blocks between it and the tip are pruned.
        for height in directory.list(Kind::Note)?.into_iter().filter(|height| *height >= first - 1) {
            if let Some((id, manifest)) = directory.read(Kind::Note, height)? {
                snapshots.insert(Height(height), Snapshot::new(id, manifest));
            }
        }
        let missing_blocks = directory.has_gap()?.then(|| unexamined_gap(Height(first)));
        Ok(Self {
            directory,
            first_validators: genesis.validators.clone(),
            first: AtomicU64::new(first),
            snapshots: Mutex::new(Rank::Snapshots, snapshots),
            reported: Mutex::new(
                Rank::Snapshots,
                SnapshotStatus { missing_blocks, ..SnapshotStatus::default() },
            ),
        })
    }

    /// Opens the snapshot catalog of a node's data directory. A caller that changes it must hold the
    /// journal's lock.
    ///
    /// # Errors
    /// Fails like [`Self::open_with`], or if the directory has another chain or an unsupported format.
    pub fn open(data: &Path, genesis: &GenesisState) -> Result<Self, LedgerError> {
        check_chain_file(data, genesis.chain)?;
        Self::open_with(Arc::new(quorate_journal::FsDisk), &journal_directory(data), genesis)
    }

    /// Syncs the state snapshots' manifest files before anything relies on them, because a killed process may
    /// have left them unsynced.
    pub(crate) fn sync_manifests(&self) -> Result<(), LedgerError> {
        for snapshot in self.snapshots() {
            self.directory.write_once(
                Kind::Note,
                snapshot.id.height.0,
                &(snapshot.id, snapshot.manifest.clone()),
            )?;
            self.directory.sync()?;
        }
        Ok(())
    }

    pub(crate) const fn chain(&self) -> ChainId {
        self.directory.chain
    }

    /// Returns the lowest height whose block is kept.
    #[must_use]
    pub fn first(&self) -> Height {
        Height(self.first.load(Ordering::SeqCst))
    }

    /// Returns the lowest height whose block is kept or may be fetched again, which is 1 while the ledger lacks retained
    /// blocks. Only data about the blocks below it may be deleted.
    #[must_use]
    pub fn first_retained(&self) -> Height {
        // A gap is reported before the first block rises, so this order cannot miss it.
        let first = self.first();
        if self.reported.lock().missing_blocks.is_some() { Height(1) } else { first }
    }

    /// Returns whether the first blocks are pruned, so that the state cannot be rebuilt from genesis.
    #[must_use]
    pub fn is_pruned(&self) -> bool {
        self.first() > Height(1)
    }

    /// Returns whether the state cannot be rebuilt locally, because blocks are pruned and no snapshot is
    /// intact. A snapshot must then come from peers.
    #[must_use]
    pub fn cannot_rebuild_state(&self) -> bool {
        self.is_pruned() && self.intact().is_empty()
    }

    pub(crate) fn no_snapshot(&self) -> LedgerError {
        let what = "cannot rebuild the state, because earlier blocks are pruned and no state snapshot is intact. \
             Start the node to fetch a snapshot from its peers. If it has no peers, keep its data directory, \
             because a backup lacks the later blocks. Export those with `quorate ledger export`, and import them after the \
             restore, as docs/operating/ledger-tools.md#recover-a-node-without-snapshots-or-peers describes";
        LedgerError::Damaged { height: self.first(), what: what.into() }
    }

    /// Returns all state snapshots, in ascending order of height.
    pub(crate) fn snapshots(&self) -> Vec<Arc<Snapshot>> {
        self.snapshots.lock().values().cloned().collect()
    }

    /// Returns the state snapshots in which no damage has been found, in ascending order of height.
    pub(crate) fn intact(&self) -> Vec<Arc<Snapshot>> {
        self.snapshots().into_iter().filter(|snapshot| snapshot.is_intact()).collect()
    }

    pub(crate) fn at(&self, height: Height) -> Option<Arc<Snapshot>> {
        self.snapshots.lock().get(&height).cloned()
    }

    fn missing(&self, height: Height, kind: Kind, number: u64) -> LedgerError {
        let what = format!("{} is damaged or missing", self.directory.path(kind, number).display());
        LedgerError::Damaged { height, what }
    }

    pub(crate) fn file(&self, Snapshot { id, manifest, .. }: &Snapshot) -> Result<SnapshotFile, LedgerError> {
        let file = self.directory.open(Kind::Snapshot, id.height.0)?;
        let file = file.ok_or_else(|| self.missing(id.height, Kind::Snapshot, id.height.0))?;
        Ok(SnapshotFile { file, chain: self.chain(), id: *id, root: manifest.certified.result.state_root })
    }

    /// Reads the certified last header of an epoch and the next validator set, unless their file is missing or damaged.
    pub(crate) fn end(&self, epoch: Epoch) -> Result<Option<EpochBoundary>, LedgerError> {
        self.directory.read(Kind::End, epoch.0)
    }

    /// Reads the file that records the end of an epoch. If it is missing or damaged, all snapshots of later
    /// epochs are marked as damaged.
    pub(crate) fn needed_end(&self, epoch: Epoch) -> Result<EpochBoundary, LedgerError> {
        let end = self.end(epoch)?.ok_or_else(|| self.missing(self.first(), Kind::End, epoch.0));
        self.snapshots()
            .iter()
            .filter(|snapshot| snapshot.id.epoch > epoch)
            .fold(end, |end, snapshot| snapshot.mark_if_damaged(end))
    }

    /// Reads the certified last headers of all epochs before a state snapshot. Fails if one of them or the
    /// snapshot's manifest is missing or damaged.
    pub(crate) fn ends(&self, id: &SnapshotId) -> Result<Vec<EpochBoundary>, LedgerError> {
        let ends: Vec<_> =
            (0..id.epoch.0).map(|epoch| self.needed_end(Epoch(epoch))).collect::<Result<_, _>>()?;
        let manifest = self.directory.read::<(SnapshotId, SnapshotHeaders)>(Kind::Note, id.height.0)?;
        let is_whole = manifest.is_some() && ends_digest(&ends) == id.ends;
        if is_whole { Ok(ends) } else { Err(self.missing(id.height, Kind::Note, id.height.0)) }
    }

    /// Returns the epoch of `height` and its validator set, as far as the stored last headers of epochs show.
    /// Without a later record, the result is the last known epoch.
    ///
    /// # Errors
    /// Fails if a file cannot be read.
    pub fn validators_at(&self, height: Height) -> Result<(Epoch, ValidatorSet), LedgerError> {
        for epoch in self.directory.list(Kind::End)?.into_iter().rev().map(Epoch) {
            if let Some((_, set)) = self.end(epoch)?.filter(|(last, _)| last.header.height < height) {
                return Ok((epoch.next(), set));
            }
        }
        Ok((Epoch::ZERO, self.first_validators.clone()))
    }

    /// Returns the tip that the ledger has at a snapshot's height.
    pub(crate) fn tip(&self, Snapshot { id, manifest, .. }: &Snapshot) -> Result<Tip, LedgerError> {
        let header = &manifest.certified.header;
        let validators = match id.epoch {
            Epoch::ZERO => self.first_validators.clone(),
            epoch => self.needed_end(epoch.previous())?.1,
        };
        Ok(Tip {
            height: id.height,
            block: header.hash(),
            timestamp_ms: header.timestamp_ms,
            result: manifest.certified.result,
            certificate: Some(manifest.certified.commit.clone()),
            ends_epoch: header.epoch != id.epoch,
            epoch: id.epoch,
            validators: Arc::new(validators),
        })
    }

    /// Reads and verifies a whole snapshot, and marks it if it is damaged.
    pub(crate) fn read(&self, snapshot: &Snapshot, pace: Throttle<'_>) -> Result<(), LedgerError> {
        snapshot.mark_if_damaged(self.ends(&snapshot.id).and_then(|_| self.file(snapshot)?.check(drop, pace)))
    }

    /// Reads and verifies all snapshots. Afterwards, [`Self::status`] reports which ones are damaged.
    ///
    /// # Errors
    /// Fails on an I/O error that is not damage, or if `pace` cancels the check.
    pub fn check(&self, pace: Throttle<'_>) -> Result<(), LedgerError> {
        // Damage is recorded in the snapshot, so only other errors end the check.
        self.intact().iter().try_for_each(|snapshot| match self.read(snapshot, pace) {
            Err(error) if snapshot.is_intact() => Err(error),
            _ => Ok(()),
        })
    }

    /// Marks the snapshots whose files were deleted as damaged, and records the lowest kept height again if that file was
    /// deleted. Only the thread that writes snapshots may call it.
    ///
    /// # Errors
    /// Fails if the directory cannot be read or written.
    pub fn look_for_deleted_files(&self) -> Result<(), LedgerError> {
        for kind in [Kind::Snapshot, Kind::Note] {
            let present = self.directory.list(kind)?;
            for snapshot in self.intact().iter().filter(|snapshot| !present.contains(&snapshot.id.height.0)) {
                let height = snapshot.id.height;
                let _ = snapshot.mark_if_damaged::<()>(Err(self.missing(height, kind, height.0)));
            }
        }
        self.restore_first()
    }

    /// Durably writes the end of an epoch if its file is missing.
    pub(crate) fn restore_end(&self, end: &EpochBoundary) -> Result<(), LedgerError> {
        let epoch = end.0.header.epoch;
        if self.end(epoch)?.is_none() {
            self.directory.write_once(Kind::End, epoch.0, end)?;
            self.directory.sync()?;
        }
        Ok(())
    }

    /// Durably writes the marker of a pruned ledger's first block if it is missing.
    pub(crate) fn restore_first(&self) -> Result<(), LedgerError> {
        if self.is_pruned() && !self.directory.list(Kind::First)?.contains(&self.first().0) {
            self.directory.mark(Kind::First, self.first().0)?;
        }
        Ok(())
    }

    /// Adds a snapshot to the catalog. It counts only once it is durable and has been read back, together
    /// with the last headers of all earlier epochs (rule R56 in `docs/internals/protocol.md`).
    pub(crate) fn add(
        &self,
        file: &SnapshotFile,
        manifest: SnapshotHeaders,
        ends: &[EpochBoundary],
        pace: Throttle<'_>,
    ) -> Result<(), LedgerError> {
        let id = file.id;
        if !InjectedBug::PruneBeforeReadBack.is_injected() {
            let progress = self.begin(Task::Checking, id.height, id.bytes);
            file.check(|bytes| progress.advance(bytes), pace)?;
        }
        for (epoch, end) in (0..).zip(ends) {
            // An abandoned transfer may have left an epoch end from another sequence of validator sets.
            if self.end(Epoch(epoch))?.is_some_and(|(last, _)| last.header != end.0.header) {
                self.directory.remove(Kind::End, epoch)?;
            }
            self.directory.write_once(Kind::End, epoch, end)?;
        }
        self.directory.sync()?;
        self.directory.write_once(Kind::Note, id.height.0, &(id, manifest.clone()))?;
        self.directory.sync()?;
        self.ends(&id)?;
        self.snapshots.lock().insert(id.height, Snapshot::new(id, manifest));
        // A snapshot that only lacked an epoch end may be intact again now.
        for other in self.snapshots().iter().filter(|other| !other.is_intact()) {
            if self.read(other, pace).is_ok() {
                self.snapshots
                    .lock()
                    .insert(other.id.height, Snapshot::new(other.id, other.manifest.clone()));
            }
        }
        Ok(())
    }

    /// Removes the snapshots that are older than the two newest intact ones at or below `tip`.
    pub(crate) fn trim(&self, tip: Height) -> Result<(), LedgerError> {
        let older = self
            .intact()
            .iter()
            .rev()
            .map(|snapshot| snapshot.id.height)
            .filter(|at| *at <= tip)
            .nth(KEPT - 1);
        self.remove_below(older.unwrap_or_default())
    }

    fn remove_below(&self, height: Height) -> Result<(), LedgerError> {
        let heights = self.snapshots().into_iter().map(|snapshot| snapshot.id.height);
        heights.filter(|at| *at < height).try_for_each(|at| self.remove(at))
    }

    pub(crate) fn remove(&self, height: Height) -> Result<(), LedgerError> {
        if self.snapshots.lock().remove(&height).is_some() {
            self.directory.remove(Kind::Note, height.0)?;
            self.directory.sync()?;
            self.directory.remove(Kind::Snapshot, height.0)?;
        }
        Ok(())
    }

    /// Removes the files of unfinished state snapshots, except for the one at the height `begun`, which will
    /// be resumed.
    pub(crate) fn sweep(&self, begun: Option<Height>) -> Result<(), LedgerError> {
        for kind in [Kind::Sort, Kind::Note, Kind::Snapshot] {
            for height in self.directory.list(kind)?.into_iter().map(Height) {
                let is_used = self.at(height).is_some() || (kind == Kind::Snapshot && begun == Some(height));
                if kind == Kind::Sort || !is_used {
                    self.directory.remove(kind, height.0)?;
                    // A manifest that outlives its snapshot would look like damage.
                    if kind == Kind::Note {
                        self.directory.sync()?;
                    }
                }
            }
        }
        Ok(())
    }

    /// Durably records that the blocks below `first` are pruned.
    pub(crate) fn keep_from(&self, first: Height) -> Result<(), LedgerError> {
        if first <= self.first() {
            return Ok(());
        }
        self.directory.mark(Kind::First, first.0)?;
        self.first.store(first.0, Ordering::SeqCst);
        let mut lower = self.directory.list(Kind::First)?.into_iter().filter(|height| *height < first.0);
        lower.try_for_each(|height| self.directory.remove(Kind::First, height))?;
        self.remove_below(first.previous())
    }

    /// Durably records that the ledger continues from the snapshot below `first`, and lacks the earlier blocks (R77).
    pub(crate) fn skip_to(&self, first: Height) -> Result<(), LedgerError> {
        if first > self.first() {
            self.directory.mark(Kind::Gap, 0)?;
            self.report_missing_blocks(Some(unexamined_gap(first)));
        }
        self.keep_from(first)
    }

    /// Durably records that the blocks from `first` on are kept, after earlier ones were added to a ledger that is not open.
    pub(crate) fn lower_first(&self, first: Height) -> Result<(), LedgerError> {
        self.directory.mark(Kind::First, first.0)?;
        let mut others = self.directory.list(Kind::First)?.into_iter().filter(|height| *height != first.0);
        others.try_for_each(|height| self.directory.remove(Kind::First, height))?;
        self.directory.sync()
    }

    /// Returns the state snapshots and the work that is in progress on them.
    #[must_use]
    pub fn status(&self) -> SnapshotStatus {
        let bases =
            self.snapshots().iter().map(|snapshot| (snapshot.id, snapshot.damage.get().cloned())).collect();
        SnapshotStatus { bases, ..self.reported.lock().clone() }
    }

    /// Reports why due snapshot work is delayed, or clears the report for `None`. A reason is logged only
    /// when it changes.
    pub fn wait(&self, why: Option<String>) {
        let mut reported = self.reported.lock();
        if let Some(why) = why.as_ref().filter(|_| reported.waits != why) {
            tracing::warn!(why, "work on state snapshots is delayed");
        }
        reported.waits = why;
    }

    pub(crate) fn report_missing_blocks(&self, report: Option<String>) {
        self.reported.lock().missing_blocks = report;
    }

    /// Reports the peers that failed during a state sync, each with the reason.
    pub(crate) fn blame(&self, blamed: BTreeMap<String, String>) {
        self.reported.lock().blamed = blamed;
    }

    /// Reports a long-running task in the status, until the returned guard is dropped.
    pub(crate) fn begin(&self, task: Task, height: Height, total: u64) -> TaskGuard<'_> {
        let now = Instant::now();
        self.reported.lock().work =
            Some(TaskProgress { task, height, done: 0, total, began: now, logged_at: now });
        tracing::info!(height = height.0, bytes = total, "{} a state snapshot", task.name());
        TaskGuard(self)
    }
}

/// A guard that reports the progress of a long-running snapshot task until it is dropped.
#[derive(Debug)]
pub(crate) struct TaskGuard<'a>(&'a SnapshotCatalog);

impl TaskGuard<'_> {
    pub(crate) fn advance(&self, bytes: u64) {
        let mut reported = self.0.reported.lock();
        let Some(work) = &mut reported.work else { return };
        work.done = work.total.min(work.done + bytes);
        if work.logged_at.elapsed() >= LOG_INTERVAL {
            work.logged_at = Instant::now();
            tracing::info!(
                height = work.height.0,
                bytes = work.done,
                of = work.total,
                bytes_per_s = work.rate(),
                seconds_left = work.left().map(|left| left.as_secs()),
                "{} a state snapshot",
                work.task.name()
            );
        }
    }
}

impl Drop for TaskGuard<'_> {
    fn drop(&mut self) {
        self.0.reported.lock().work = None;
    }
}
