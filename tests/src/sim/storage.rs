//! A simulated node's storage: its keys, the chain journal, a vote log for each key, and the state store.

use super::random::Random;
use super::votes::VoteJournal;
use quorate_journal::{Disk, Journal, MemDisk, Options, Owner, PowerLoss};
use quorate_ledger::fixture::without_threads;
use quorate_ledger::{GenesisState, LedgerError, MemoryStore, Opened};
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

const CHAIN: &str = "/chain";
/// Number of bytes by which a journal segment is larger than its largest record.
const SEGMENT_OVERHEAD_BYTES: u64 = 1_024;

/// A simulated node's disk and state store. A power loss discards whatever is not durable.
pub(super) struct Storage {
    disk: MemDisk,
    store: MemoryStore,
    chain: Options,
    votes: Options,
    /// The consensus keys by number, each with the number of its vote records that were acknowledged as
    /// durable.
    pub(super) keys: BTreeMap<u16, u64>,
}

/// Returns the directory of a key's vote log.
fn votes_of(key: u16) -> PathBuf {
    format!("/votes-{key}").into()
}

const fn options(segment_bytes: u64) -> Options {
    Options { segment_bytes, record_bytes_max: segment_bytes - SEGMENT_OVERHEAD_BYTES }
}

impl Storage {
    /// Creates empty storage. Journal segments are as small as the records of this many replicas allow,
    /// because each new segment is a chance to hit a full disk.
    pub(super) fn new(seed: u64, replicas: usize) -> Self {
        let scale = 1 + replicas as u64 / 16;
        Self {
            disk: MemDisk::new(seed),
            store: MemoryStore::default(),
            chain: options(scale * 256 * 1024),
            votes: options(scale * 32 * 1024),
            keys: BTreeMap::new(),
        }
    }

    /// Opens the ledger as a node does.
    pub(super) fn open(&self, genesis: &GenesisState) -> Result<Opened, LedgerError> {
        let disk: Arc<dyn Disk> = Arc::new(self.disk.clone());
        let chain = Path::new(CHAIN);
        if self.disk.list(chain).is_ok_and(|names| names.is_empty()) {
            // The ledger's own first segment would have room for years, and opening it reads all of that.
            // Segments that are there keep their size.
            drop(Journal::open(Arc::clone(&disk), chain, Owner::Chain(genesis.chain), self.chain)?);
        }
        without_threads().open_with(disk, chain, Box::new(self.store.clone()), genesis)
    }

    /// Opens the vote log of a key.
    pub(super) fn open_votes(&self, key: u16) -> Result<VoteJournal, LedgerError> {
        VoteJournal::open(Arc::new(self.disk.clone()), &votes_of(key), self.votes, key)
    }

    /// Erases a key and then its vote log.
    pub(super) fn erase(&mut self, key: u16) {
        self.keys.remove(&key);
        // What a failing disk leaves of the record is never read.
        drop(self.clear(&votes_of(key)));
    }

    /// Simulates a process exit or a power loss, as `loss` selects, and clears all pending injected disk
    /// faults.
    pub(super) fn lose_power(&self, loss: PowerLoss) {
        self.disk.power_loss(loss);
        match loss {
            PowerLoss::Keep => {}
            PowerLoss::Drop => self.store.lose_power(),
            PowerLoss::Tear { seed } => self.store.tear(seed),
        }
    }

    /// Copies the files as a backup would, including unsynced data. The store is not copied, so it is rebuilt
    /// on opening.
    pub(super) fn copy(&self, seed: u64) -> io::Result<Self> {
        let disk = MemDisk::new(seed);
        let folders: Vec<_> = self.keys.keys().copied().map(votes_of).chain([CHAIN.into()]).collect();
        for folder in &folders {
            for path in self.paths(folder)? {
                let bytes = self.disk.contents(&path)?;
                let file = disk.create(&path, bytes.len() as u64)?;
                file.write_at(0, &bytes[..used(&bytes)])?;
                file.sync_all()?;
            }
            disk.sync_dir(folder)?;
        }
        Ok(Self {
            disk,
            store: MemoryStore::default(),
            chain: self.chain,
            votes: self.votes,
            keys: self.keys.clone(),
        })
    }

    /// Deletes the node's blocks and state, and keeps its vote logs.
    pub(super) fn lose_chain(&mut self) -> io::Result<()> {
        self.store = MemoryStore::default();
        self.clear(Path::new(CHAIN))
    }

    fn clear(&self, folder: &Path) -> io::Result<()> {
        for path in self.paths(folder)? {
            self.disk.remove(&path)?;
        }
        self.disk.sync_dir(folder)
    }

    /// Flips one bit in a journal record or a journal segment's header. Returns a description, or `None` if
    /// there is nothing to damage.
    pub(super) fn flip_bit(&self, random: &mut Random) -> io::Result<Option<String>> {
        let voting = self.keys.iter().rev().find(|(_, records)| **records > 0).map(|(key, _)| votes_of(*key));
        let folder = if random.chance(50) { None } else { voting };
        let paths = self.paths(&folder.unwrap_or_else(|| CHAIN.into()))?;
        let Some(path) = paths.last() else { return Ok(None) };
        let bytes = self.disk.contents(path)?;
        let used = used(&bytes);
        if used == 0 {
            return Ok(None);
        }
        // Zeros may be unused padding.
        let start = random.below(used as u64) as usize;
        let at = (start..used).find(|at| bytes[*at] != 0).unwrap_or(used - 1);
        self.disk.damage(path, at as u64, &[bytes[at] ^ 1 << random.below(8)])?;
        Ok(Some(format!("byte {at} of {}", path.display())))
    }

    fn paths(&self, folder: &Path) -> io::Result<Vec<PathBuf>> {
        let mut names = self.disk.list(folder)?;
        names.sort_unstable();
        Ok(names.iter().map(|name| folder.join(name)).collect())
    }

    /// Makes the disk report that it is full after `more_bytes` further bytes.
    pub(super) fn fill(&self, more_bytes: u64) {
        self.disk.set_capacity(0);
        self.disk.fail_writes_after(Some(more_bytes));
    }

    /// Restores free space and clears all pending injected disk faults.
    pub(super) fn repair(&self) {
        self.disk.set_capacity(u64::MAX);
        self.disk.fail_writes_after(None);
        self.disk.fail_syncs_after(None);
        self.disk.cut_power_after(None);
    }

    /// The next sync fails, and all after it until the process starts again.
    pub(super) fn fail_syncs(&self) {
        self.disk.fail_syncs_after(Some(0));
    }

    /// Makes the power fail during the disk operation that is `operations` from now.
    pub(super) fn cut_power_after(&self, operations: u64) {
        self.disk.cut_power_after(Some(operations));
    }
}

/// Returns the length of `bytes` without trailing zeros.
fn used(bytes: &[u8]) -> usize {
    bytes.iter().rposition(|byte| *byte != 0).map_or(0, |last| last + 1)
}
