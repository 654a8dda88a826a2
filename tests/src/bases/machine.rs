//! A simulated node's disk and ledger. The size limits are so small that a hundred blocks fill many journal
//! segments, state snapshots and index files.

use super::chain::Chain;
use super::lies::Source;
use super::sources::go_on;
use crate::damage::FragileStore;
use quorate_journal::{Disk, MemDisk, Options, PowerLoss};
use quorate_ledger::tools::VerifyOptions;
use quorate_ledger::{
    IndexLevel, LedgerError, LedgerOptions, NativeExecutor, Opened, Reader, ResourceShortage,
    SnapshotCatalog, Store, Table, Throttle, Upkeep, UpkeepOptions,
};
use quorate_types::state::StateKey;
use quorate_types::{AccountId, Epoch, Height};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

const JOURNAL: &str = "chain";
pub(super) const BASES: &str = "chain/bases";

/// A simulated node's disk and ledger, either running or stopped.
#[derive(Debug)]
pub struct Machine<'a> {
    chain: &'a Chain,
    /// The simulated disk. The ledger's state store loses power together with it.
    pub disk: MemDisk,
    store: FragileStore,
    /// Snapshot and pruning options that take effect at the next start.
    pub upkeep: UpkeepOptions,
    ledger: LedgerOptions,
    running: Option<(Opened, Upkeep)>,
    /// Height of the highest block that is durable.
    acknowledged: u64,
    /// Heights of the blocks whose bodies were made durable, as a validator does before it votes (R43).
    prepared: BTreeSet<u64>,
}

impl<'a> Machine<'a> {
    /// Creates a stopped machine with an empty disk.
    #[must_use]
    pub fn new(chain: &'a Chain, retain_blocks: Option<u64>) -> Self {
        let disk = MemDisk::new(1);
        let mut upkeep = UpkeepOptions::default();
        (upkeep.retain_blocks, upkeep.reserve_bytes) = (retain_blocks, 8 * 1024);
        (upkeep.distance_bytes, upkeep.range_bytes, upkeep.sort_bytes) = (12 * 1024, 1024, 1024);
        let segments = Options { segment_bytes: 8 * 1024, record_bytes_max: 7 * 1024 };
        let ledger =
            LedgerOptions { background: false, lag_heights: 4, segments, ..LedgerOptions::default() };
        let store = FragileStore::beside(&disk);
        Self { chain, disk, store, upkeep, ledger, running: None, acknowledged: 0, prepared: BTreeSet::new() }
    }

    /// Opens the ledger, unless it is open. Asserts that nothing durable was lost and that the ledger is fit
    /// for voting.
    ///
    /// # Errors
    /// Returns the ledger's error if it cannot be opened.
    pub fn start(&mut self) -> Result<(), LedgerError> {
        if self.running.is_some() {
            return Ok(());
        }
        let disk = Arc::new(self.disk.clone());
        let store = Box::new(self.store.clone());
        let mut opened = self.ledger.open_with(disk, Path::new(JOURNAL), store, &self.chain.genesis)?;
        opened.ledger.set_compact_journal(true)?;
        let tip = opened.ledger.tip().height;
        assert!(tip.0 >= self.acknowledged, "a durable block is lost");
        assert_eq!(
            *opened.ledger.tip(),
            **self.chain.reader.at(tip).unwrap().tip(),
            "the tip is of another chain"
        );
        assert_eq!(
            opened.ledger.root(),
            opened.ledger.tip().result.state_root,
            "it would vote on another state"
        );
        for height in self.prepared.range(tip.0 + 1..) {
            assert!(opened.uncommitted.contains(&self.chain.block(*height).block), "a prepared body is lost");
        }
        let upkeep = Upkeep::new(&opened.ledger, Arc::clone(&self.chain.genesis), self.upkeep);
        self.running = Some((opened, upkeep));
        self.check();
        Ok(())
    }

    /// Opens the stopped machine's ledger with a different index level, and closes it again.
    pub fn reindex(&self, index: IndexLevel) {
        let disk = Arc::new(self.disk.clone());
        let store = Box::new(self.store.clone());
        LedgerOptions { index, ..self.ledger.clone() }
            .open_with(disk, Path::new(JOURNAL), store, &self.chain.genesis)
            .unwrap();
    }

    /// Stops the machine. `loss` decides which unsynced writes survive, so it models a process exit or a
    /// power loss.
    pub fn stop(&mut self, loss: PowerLoss) {
        self.running = None;
        self.disk.power_loss(loss);
        self.store.lose_power(loss);
    }

    /// Returns a reader of the ledger, or `None` if the machine is stopped.
    #[must_use]
    pub fn reader(&self) -> Option<Reader> {
        self.running.as_ref().map(|(opened, _)| opened.reader.clone())
    }

    /// Returns the height of the ledger's tip. The machine must be running.
    #[must_use]
    pub fn height(&self) -> u64 {
        self.reader().unwrap().tip().height.0
    }

    /// Opens the state snapshots on the disk and checks their whole contents.
    #[must_use]
    pub fn snapshot_catalog(&self) -> SnapshotCatalog {
        let catalog =
            SnapshotCatalog::open_with(Arc::new(self.disk.clone()), Path::new(JOURNAL), &self.chain.genesis)
                .unwrap();
        catalog.check(&mut go_on).unwrap();
        catalog
    }

    /// Returns a function that honestly serves this machine's state snapshots to a peer. It works even if the
    /// ledger is not open.
    pub fn source(&self) -> Source<'static> {
        match self.reader() {
            Some(reader) => Box::new(move |ask| Some(reader.answer(ask))),
            None => {
                let catalog = self.snapshot_catalog();
                Box::new(move |ask| Some(catalog.answer(ask)))
            }
        }
    }

    /// Commits blocks up to height `last`, without syncing the last one. Appends some block bodies to the
    /// journal long before their commit.
    ///
    /// # Errors
    /// Returns the ledger's error if opening or writing fails.
    pub fn commit_up_to(&mut self, last: u64) -> Result<(), LedgerError> {
        self.start()?;
        let ledger = &mut self.running.as_mut().unwrap().0.ledger;
        for height in ledger.tip().height.0 + 1..=last {
            if height % 37 == 5 && height + 33 <= Chain::HEIGHT {
                ledger.append_body(&self.chain.block(height + 33).block)?;
                ledger.sync()?;
                self.prepared.insert(height + 33);
            }
            if height % 7 == 0 {
                ledger.checkpoint()?;
            }
            let next = self.chain.block(height);
            ledger.execute(&next.block)?;
            ledger.settle(next.block.hash(), next.path.clone(), next.certificate.clone())?;
            self.acknowledged = height - 1;
        }
        Ok(())
    }

    /// Compresses one closed journal segment, makes all state snapshots that are due, and prunes. Asserts
    /// that pruning deletes only what rule R56 permits and keeps the configured number of blocks.
    ///
    /// # Errors
    /// Fails if compressing, making a snapshot or pruning fails.
    pub fn keep_up(&mut self, pace: Throttle<'_>) -> Result<(), LedgerError> {
        let (Opened { ledger, reader, .. }, upkeep) = self.running.as_mut().unwrap();
        match ledger.compress_journal(&mut go_on) {
            Err(error) if error.resource_shortage() != Some(ResourceShortage::Space) => return Err(error),
            _ => {}
        }
        loop {
            let before = reader.first_block();
            let bases = reader.snapshot_catalog().status().bases;
            let stepped = upkeep.step(pace);
            let first = reader.first_block();
            let tip = reader.tip().height;
            if first > before {
                let good = bases
                    .iter()
                    .filter(|(id, damage)| (first..=tip).contains(&id.height) && damage.is_none());
                assert!(good.count() >= 2 && !self.upkeep.is_archive(), "R56: pruned without two good bases");
                assert!(
                    tip.0 + 1 - first.0 >= self.upkeep.retain_blocks.unwrap_or(0),
                    "too few blocks are kept"
                );
            }
            if !stepped? {
                return Ok(());
            }
        }
    }

    /// Commits blocks up to `height`, then compresses the journal, makes state snapshots and prunes old
    /// blocks.
    ///
    /// # Errors
    /// Fails if a commit or the maintenance after it fails.
    pub fn advance(&mut self, height: u64) -> Result<(), LedgerError> {
        self.commit_up_to(height)?;
        self.keep_up(&mut go_on)
    }

    /// Reads and checks all stored data. Returns whether all state snapshots are undamaged.
    pub fn scrub(&mut self) -> bool {
        let (opened, upkeep) = self.running.as_mut().unwrap();
        while opened.ledger.scrub().unwrap() {}
        while upkeep.scrub().unwrap() {}
        opened.reader.snapshot_catalog().status().bases.iter().all(|(_, damage)| damage.is_none())
    }

    /// Asserts that all retained data matches the reference chain, and that reading pruned data causes no
    /// error.
    pub fn check(&self) {
        let reader = self.reader().unwrap();
        let truth = &self.chain.reader;
        let tip = reader.tip();
        for height in 1..=tip.height.0 {
            let block = self.chain.block(height);
            let kept = (Height(height) >= reader.first_block()).then_some(block);
            let found =
                reader.block(Height(height)).unwrap_or_else(|error| panic!("a kept block is lost: {error}"));
            assert_eq!(found.as_ref(), kept);
            if height % 5 == tip.height.0 % 5 {
                assert_eq!(
                    reader.transaction(block.block.transactions[0].id()).unwrap().is_some(),
                    kept.is_some()
                );
            }
        }
        assert_eq!(reader.certified(tip.height).unwrap(), truth.certified(tip.height).unwrap());
        let oldest = Height(tip.height.0.saturating_sub(63));
        assert!(
            reader.snapshot_catalog().status().bases.is_empty()
                || reader.header(oldest).unwrap() == truth.header(oldest).unwrap(),
            "R17"
        );
        for epoch in (0..tip.epoch.0).map(Epoch) {
            assert_eq!(reader.validators_of(epoch).unwrap(), truth.validators_of(epoch).unwrap());
            assert!(reader.end_of(epoch).map_or(reader.snapshot_catalog().cannot_rebuild_state(), |end| end
                == truth.end_of(epoch).unwrap()));
        }
        for key in (0..120).step_by(11).map(|id| StateKey::Account(AccountId([id; 32]))) {
            assert_eq!(reader.get(&key).unwrap(), truth.at(tip.height).unwrap().get(&key).unwrap());
        }
    }

    /// Stops the machine and runs the operator's offline verification on its ledger.
    pub fn verify(&mut self) {
        let tip = self.height();
        self.stop(PowerLoss::Keep);
        let disk = Arc::new(self.disk.clone());
        let store = Box::new(self.store.clone());
        let options = VerifyOptions { from: Some(Height(tip.saturating_sub(2))), ..VerifyOptions::default() };
        let options = options.with_executor(Arc::new(NativeExecutor));
        let verified = options
            .verify_with(disk, Path::new(JOURNAL), store, &self.chain.genesis, &mut |_, _, _| go_on())
            .unwrap();
        assert_eq!((verified.findings.listed(), verified.tip.0), (&[][..], tip));
    }

    /// Stops the machine and deletes its state store. With `silently`, the store instead loses only its
    /// Merkle tree and one entry that no block changes.
    pub fn damage_store(&mut self, silently: bool) {
        self.stop(PowerLoss::Keep);
        let old = std::mem::replace(&mut self.store, FragileStore::beside(&self.disk));
        let Some(applied) = old.applied().filter(|_| silently) else { return };
        for table in [Table::State, Table::Holdings, Table::Blocks, Table::Epochs] {
            let entries = old.range(table, &[], &[255; 99], usize::MAX).unwrap();
            entries.iter().for_each(|(key, value)| self.store.set(table, key, Some(value)).unwrap());
        }
        let lost =
            self.chain.genesis.entries.keys().find(|key| matches!(key, StateKey::Balance(..))).unwrap();
        self.store.set(Table::State, &lost.hash().0, None).unwrap();
        self.store.checkpoint(applied, &old.manifest()).unwrap();
    }

    /// Returns the number of entries in one of the state store's tables.
    #[must_use]
    pub fn stored(&self, table: Table) -> usize {
        self.store.range(table, &[], &[255; 99], usize::MAX).unwrap().len()
    }

    /// Returns the number of entries in the ledger's sorted index files (runs), as of the state store's last
    /// checkpoint.
    #[must_use]
    pub fn indexed(&self) -> u64 {
        self.store.manifest().runs().iter().map(|run| run.entries).sum()
    }

    /// Returns the sorted paths of the journal and snapshot files whose names end with `ending`.
    #[must_use]
    pub fn files(&self, ending: &str) -> Vec<PathBuf> {
        let within = |folder| {
            self.disk
                .list(Path::new(folder))
                .unwrap()
                .into_iter()
                .map(move |name| Path::new(folder).join(name))
        };
        within(JOURNAL).chain(within(BASES)).filter(|path| path.to_string_lossy().ends_with(ending)).collect()
    }

    /// Limits the disk's capacity so that only `free` bytes remain.
    pub fn fill_disk(&self, free: u64) {
        self.disk.set_capacity(u64::MAX);
        let used = u64::MAX - self.disk.free_bytes(Path::new(JOURNAL)).unwrap();
        self.disk.set_capacity(used.saturating_add(free));
    }

    /// Flips one bit of a file on the simulated disk.
    pub fn rot(&self, path: &Path, at: u64) {
        rot(&self.disk, path, at);
    }
}

pub(super) fn rot(disk: &MemDisk, path: &Path, at: u64) {
    let bytes = disk.contents(path).unwrap();
    if let Some(at) = at.checked_rem(bytes.len() as u64) {
        disk.damage(path, at, &[bytes[at as usize] ^ 1]).unwrap();
    }
}
