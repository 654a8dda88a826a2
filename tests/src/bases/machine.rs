//! A node's disk and ledger, with sizes so small that a hundred blocks fill many segments, bases and runs.

use super::chain::Chain;
use super::lies::Source;
use super::sources::go_on;
use crate::damage::FragileStore;
use quorate_journal::{Disk, MemDisk, Options, PowerLoss};
use quorate_ledger::tools::{VerifyOptions, verify_with};
use quorate_ledger::{
    IndexLevel, Lack, LedgerError, LedgerOptions, Opened, Pace, Reader, Shelf, Store, Table, Upkeep,
    UpkeepOptions,
};
use quorate_types::state::StateKey;
use quorate_types::{AccountId, Epoch, Height};
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

const JOURNAL: &str = "chain";
pub(super) const BASES: &str = "chain/bases";

/// It runs or not.
#[derive(Debug)]
pub struct Machine<'a> {
    chain: &'a Chain,
    /// Its store has the same power.
    pub disk: MemDisk,
    store: FragileStore,
    /// For the next start.
    pub upkeep: UpkeepOptions,
    ledger: LedgerOptions,
    running: Option<(Opened, Upkeep)>,
    /// The highest block that is durable.
    acknowledged: u64,
    /// Blocks whose bodies are durable, as for a vote (R43).
    prepared: BTreeSet<u64>,
}

impl<'a> Machine<'a> {
    /// With an empty disk.
    #[must_use]
    pub fn new(chain: &'a Chain, retain_blocks: Option<u64>) -> Self {
        let (disk, mut upkeep) = (MemDisk::new(1), UpkeepOptions::default());
        (upkeep.retain_blocks, upkeep.reserve_bytes) = (retain_blocks, 8 * 1024);
        (upkeep.distance_bytes, upkeep.range_bytes, upkeep.sort_bytes) = (12 * 1024, 1024, 1024);
        let segments = Options { segment_bytes: 8 * 1024, record_bytes_max: 7 * 1024 };
        let ledger =
            LedgerOptions { background: false, lag_heights: 4, segments, ..LedgerOptions::default() };
        let store = FragileStore::beside(&disk);
        Self { chain, disk, store, upkeep, ledger, running: None, acknowledged: 0, prepared: BTreeSet::new() }
    }

    /// Opens the ledger, unless it is open. Nothing durable may be lost, and it must be fit to vote.
    ///
    /// # Errors
    /// The ledger's.
    pub fn start(&mut self) -> Result<(), LedgerError> {
        if self.running.is_some() {
            return Ok(());
        }
        let (disk, store) = (Arc::new(self.disk.clone()), Box::new(self.store.clone()));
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

    /// Opens and closes a ledger that does not run with other indexes.
    pub fn reindex(&self, index: IndexLevel) {
        let (disk, store) = (Arc::new(self.disk.clone()), Box::new(self.store.clone()));
        LedgerOptions { index, ..self.ledger.clone() }
            .open_with(disk, Path::new(JOURNAL), store, &self.chain.genesis)
            .unwrap();
    }

    /// Ends the process, or takes the power.
    pub fn stop(&mut self, loss: PowerLoss) {
        self.running = None;
        self.disk.power_loss(loss);
        self.store.lose_power(loss);
    }

    /// While it runs.
    #[must_use]
    pub fn reader(&self) -> Option<Reader> {
        self.running.as_ref().map(|(opened, _)| opened.reader.clone())
    }

    /// Of one that runs.
    #[must_use]
    pub fn height(&self) -> u64 {
        self.reader().unwrap().tip().height.0
    }

    /// As they are on the disk, all read.
    #[must_use]
    pub fn shelf(&self) -> Shelf {
        let shelf =
            Shelf::open_with(Arc::new(self.disk.clone()), Path::new(JOURNAL), &self.chain.genesis).unwrap();
        shelf.check(&mut go_on).unwrap();
        shelf
    }

    /// Answers honestly, whether its ledger opens or not.
    #[must_use]
    pub fn source(&self) -> Source<'static> {
        match self.reader() {
            Some(reader) => Box::new(move |ask| Some(reader.answer(ask))),
            None => {
                let shelf = self.shelf();
                Box::new(move |ask| Some(shelf.answer(ask)))
            }
        }
    }

    /// Commits blocks up to a height; the last one is not synced. Some bodies come long before their time.
    ///
    /// # Errors
    /// The ledger's.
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

    /// Compresses one closed segment, makes all snapshots that are due, and prunes: by R56, and no more than it is told.
    ///
    /// # Errors
    /// Those of the upkeep.
    pub fn keep_up(&mut self, pace: Pace<'_>) -> Result<(), LedgerError> {
        let (Opened { ledger, reader, .. }, upkeep) = self.running.as_mut().unwrap();
        match ledger.compress_journal(&mut go_on) {
            Err(error) if error.lack() != Some(Lack::Space) => return Err(error),
            _ => {}
        }
        loop {
            let (before, bases) = (reader.first_block(), reader.shelf().status().bases);
            let (stepped, first, tip) = (upkeep.step(pace), reader.first_block(), reader.tip().height);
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

    /// Commits up to a height and keeps up.
    ///
    /// # Errors
    /// Those of both.
    pub fn advance(&mut self, height: u64) -> Result<(), LedgerError> {
        self.commit_up_to(height)?;
        self.keep_up(&mut go_on)
    }

    /// Reads everything that is stored; whether the bases are whole.
    pub fn scrub(&mut self) -> bool {
        let (opened, upkeep) = self.running.as_mut().unwrap();
        while opened.ledger.scrub().unwrap() {}
        while upkeep.scrub().unwrap() {}
        opened.reader.shelf().status().bases.iter().all(|(_, damage)| damage.is_none())
    }

    /// Whatever is kept is the truth, and what is not is no error.
    pub fn check(&self) {
        let (reader, truth) = (self.reader().unwrap(), &self.chain.reader);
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
            reader.shelf().status().bases.is_empty()
                || reader.header(oldest).unwrap() == truth.header(oldest).unwrap(),
            "R17"
        );
        for epoch in (0..tip.epoch.0).map(Epoch) {
            assert_eq!(reader.validators_of(epoch).unwrap(), truth.validators_of(epoch).unwrap());
            assert!(
                reader
                    .end_of(epoch)
                    .map_or(reader.shelf().is_bare(), |end| end == truth.end_of(epoch).unwrap())
            );
        }
        for key in (0..120).step_by(11).map(|id| StateKey::Account(AccountId([id; 32]))) {
            assert_eq!(reader.get(&key).unwrap(), truth.at(tip.height).unwrap().get(&key).unwrap());
        }
    }

    /// Stops it, and has the operator's tool look at it.
    pub fn verify(&mut self) {
        let tip = self.height();
        self.stop(PowerLoss::Keep);
        let (disk, store) = (Arc::new(self.disk.clone()), Box::new(self.store.clone()));
        let options = VerifyOptions { from: Some(Height(tip.saturating_sub(2))), ..VerifyOptions::default() };
        let verified =
            verify_with(disk, Path::new(JOURNAL), store, &self.chain.genesis, &options, &mut |_, _, _| {
                go_on()
            })
            .unwrap();
        assert_eq!((verified.findings.listed(), verified.tip.0), (&[][..], tip));
    }

    /// Stops it without a store; or with one that has silently lost its tree and an entry that no block changes.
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

    /// Entries of one of the store's tables.
    #[must_use]
    pub fn stored(&self, table: Table) -> usize {
        self.store.range(table, &[], &[255; 99], usize::MAX).unwrap().len()
    }

    /// Returns the number of entries in the index runs of the last checkpoint.
    #[must_use]
    pub fn indexed(&self) -> u64 {
        self.store.manifest().runs().iter().map(|run| run.entries).sum()
    }

    /// The files of journal and bases whose names end so, ascending.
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

    /// Leaves so many bytes free.
    pub fn fill_disk(&self, free: u64) {
        self.disk.set_capacity(u64::MAX);
        let used = u64::MAX - self.disk.free_bytes(Path::new(JOURNAL)).unwrap();
        self.disk.set_capacity(used.saturating_add(free));
    }

    /// Flips a bit of a file.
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
