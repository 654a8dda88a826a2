//! Records which faults have touched a node and when, so that a check can excuse exactly what the manual allows.

use super::node::Node;
use super::timeline::{count, note_at, now, or_fail};
use crate::lock;
use quorate_kernel::control::{Incident, IncidentKind, Request, request};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The paths of the ledger, apart from its store.
const LEDGER: [&str; 4] = ["data/journal", "data/chain", "data/history", "data/repair-scratch"];

/// Something that has happened to a node.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Fault {
    /// A link of the host was slow, lossy, cut or reset.
    Network,
    /// The node was stopped with SIGTERM.
    Stop,
    /// The node was killed, or its host lost power.
    Crash,
    /// The node exited by itself.
    Exit,
    /// The host's processes were suspended.
    Freeze,
    /// Threads were descheduled, or the disk was slow.
    Stall,
    /// The host's wall clock was wrong.
    Clock,
    /// The host could start no threads.
    Threads,
    /// The host could map no memory.
    Memory,
    /// The node's resident size was above its budget.
    MemoryPressure,
    /// The host's processes could open few files and sockets.
    Descriptors,
    /// The disk was full or nearly full.
    FullDisk,
    /// A read, write or sync failed.
    IoError,
    /// The state store or its indexes were damaged.
    StoreDamage,
    /// The vote log was damaged, lost or replaced by an old copy.
    VoteLogDamage,
    /// The vote log was damaged while the node had it open, so the node can write it again.
    OpenVoteLogDamage,
    /// The file that names the vote log's chain was damaged on a stopped node, which has lost no vote by that.
    MarkerDamage,
    /// A validator's key file was damaged, and its operator has no copy.
    KeyDamage,
    /// Another file of the ledger was damaged, such as a journal segment, a state snapshot or the index of the history.
    FileDamage,
    /// A file was damaged that the operator has to put back, such as `config.toml`.
    SetupDamage,
    /// A file was damaged without which the node works as before, such as the audit log or a webhook's cursor.
    SideDamage,
    /// The node had lost both its tokens and its record that it requires them.
    TokensForgotten,
    /// A file of the vault was damaged.
    VaultDamage,
    /// An operator deleted the vault's directory, or replaced it with an old copy.
    VaultReplaced,
    /// The vault's database and its keys did not match, until an operator put the right files back.
    VaultMismatch,
    /// An operator deleted or replaced the ledger.
    LedgerReplaced,
    /// An operator started the node with a shorter retention than its settings have.
    PrunedOnRequest,
    /// An operator changed the node's keys, its role or its program.
    Reconfigured,
    /// An operator turned the history on or off.
    Reindexed,
    /// The node depended on a remote signer, which may have failed.
    RemoteSigner,
    /// A second node ran with the same keys.
    Cloned,
}

impl Fault {
    /// The faults that damage the ledger or its indexes.
    pub const DAMAGE: &[Self] = &[Self::StoreDamage, Self::FileDamage];
    /// The faults that end a node's process.
    pub const RESTARTS: &[Self] = &[Self::Stop, Self::Crash, Self::Exit];
    /// The faults in which a system call fails.
    pub const FAILED_CALLS: &[Self] =
        &[Self::Threads, Self::Memory, Self::Descriptors, Self::FullDisk, Self::IoError];

    /// Returns the fault that damage to this file is.
    pub fn damage_to(path: &Path) -> Self {
        match path.to_string_lossy() {
            path if path.contains("data/journal/votes") => Self::VoteLogDamage,
            path if path.contains("data/state") => Self::StoreDamage,
            path if LEDGER.iter().any(|part| path.contains(part)) => Self::FileDamage,
            path if path.contains("/vault/") || path.ends_with("/vault") => Self::VaultDamage,
            path if path.contains("/keys") => Self::KeyDamage,
            path if path.contains("/data") || path.contains("/audit") => Self::SideDamage,
            _ => Self::SetupDamage,
        }
    }
}

pub(super) struct Episode {
    fault: Fault,
    /// The file that the fault has struck, if it is about one.
    file: Option<PathBuf>,
    began: Duration,
    /// The end of the fault, which is `Duration::MAX` while it lasts.
    until: Duration,
}

/// A fault that lasts until this value is dropped.
pub struct Suffering<'a> {
    node: &'a Node,
    episode: usize,
}

impl Drop for Suffering<'_> {
    fn drop(&mut self) {
        lock(&self.node.episodes)[self.episode].until = now();
    }
}

impl Node {
    /// Records a fault, which lasts until the result is dropped.
    pub fn suffer(&self, fault: Fault) -> Suffering<'_> {
        let mut episodes = lock(&self.episodes);
        episodes.push(Episode { fault, file: None, began: now(), until: Duration::MAX });
        Suffering { node: self, episode: episodes.len() - 1 }
    }

    /// Records damage to a file as [`Self::suffer`] does.
    pub fn suffer_in(&self, file: &Path, fault: Fault) -> Suffering<'_> {
        let suffering = self.suffer(fault);
        lock(&self.episodes)[suffering.episode].file = Some(file.to_owned());
        suffering
    }

    /// Checks whether damage or a failed disk operation has ever struck a file in this directory, such as `data/state`.
    pub fn has_suffered_in(&self, directory: &str) -> bool {
        self.collect_incidents();
        let directory = self.home.join(directory);
        lock(&self.episodes)
            .iter()
            .filter(|episode| episode.fault != Fault::Crash)
            .any(|episode| episode.file.as_ref().is_some_and(|file| file.starts_with(&directory)))
    }

    /// Checks whether the node has suffered one of the faults at or after the given [time](now).
    pub fn has_suffered(&self, faults: &[Fault], since: Duration) -> bool {
        self.faults_since(since).iter().any(|fault| faults.contains(fault))
    }

    /// Checks whether the node has ever suffered one of the faults.
    pub fn has_ever_suffered(&self, faults: &[Fault]) -> bool {
        self.has_suffered(faults, Duration::ZERO)
    }

    /// Checks whether the node has suffered no other faults than these at or after the given [time](now).
    pub fn has_suffered_only(&self, faults: &[Fault], since: Duration) -> bool {
        self.faults_since(since).iter().all(|fault| faults.contains(fault))
    }

    /// Checks whether the node's files were never damaged, and its host has had no crash and no failed system call
    /// since the given [time](now).
    pub fn has_sound_host(&self, since: Duration) -> bool {
        !self.has_ever_suffered(Fault::DAMAGE)
            && !self.has_suffered(&[Fault::SetupDamage], since)
            && !self.has_suffered(Fault::FAILED_CALLS, since)
            && !self.has_suffered(&[Fault::Crash], since)
    }

    /// Checks whether the node has a reason to report damage. A failed read counts as an unreadable sector.
    pub fn may_report_damage(&self) -> bool {
        self.has_ever_suffered(Fault::DAMAGE) || self.has_ever_suffered(&[Fault::IoError])
    }

    /// Returns the [time](now) at which the last of these faults ended, or zero if there was none.
    pub fn last_suffered(&self, faults: &[Fault]) -> Duration {
        self.collect_incidents();
        let episodes = lock(&self.episodes);
        let ends =
            episodes.iter().filter(|episode| faults.contains(&episode.fault)).map(|episode| episode.until);
        ends.max().unwrap_or_default()
    }

    /// Returns the faults that the node has suffered at or after the given [time](now).
    pub fn faults_since(&self, since: Duration) -> Vec<Fault> {
        self.faults_between(since, Duration::MAX)
    }

    /// Returns the faults that the node has suffered between two [times](now), inclusive.
    pub fn faults_between(&self, since: Duration, until: Duration) -> Vec<Fault> {
        self.collect_incidents();
        lock(&self.episodes)
            .iter()
            .filter(|episode| episode.until >= since && episode.began <= until)
            .map(|episode| episode.fault)
            .collect()
    }

    /// Records the faults that the kernel has injected at times of its own choice.
    pub(crate) fn collect_incidents(&self) {
        // Another thread must not find the incidents gone from the kernel, but not yet recorded.
        let mut episodes = lock(&self.episodes);
        loop {
            let reply = request(&self.name, &Request::TakeIncidents);
            let incidents = or_fail("taking the incidents", reply.map_err(Into::into)).incidents;
            if incidents.is_empty() {
                return;
            }
            for Incident { at, kind, path } in incidents {
                let file = self.relative(&path);
                note_at(at, format_args!("{} suffers {kind:?} in {file}", self.name));
                count(format_args!("disk: {kind:?}"));
                let fault = match kind {
                    IncidentKind::ReadError | IncidentKind::WriteError | IncidentKind::SyncError => {
                        Fault::IoError
                    }
                    IncidentKind::FlippedBit | IncidentKind::MisplacedWrite => Fault::damage_to(&path),
                    IncidentKind::Crash => Fault::Crash,
                };
                episodes.push(Episode { fault, file: Some(path), began: at, until: at });
            }
        }
    }
}
