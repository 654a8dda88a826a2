//! Four simulated nodes (machines) that prune old blocks, and the faults that a seed injects into them. After
//! each fault, all machines must return to the tip with undamaged data.

use super::chain::Chain;
use super::lies::{Lie, Source};
use super::machine::{BASES, Machine, rot};
use super::sources::{go_on, transfer};
use crate::sim::Random;
use quorate_journal::{Disk, PowerLoss};
use quorate_ledger::state_sync::{SnapshotRequest, SyncReason};
use quorate_ledger::{LedgerError, Reader, ResourceShortage, SnapshotCatalog, SnapshotId};
use quorate_types::{Epoch, Height};
use std::collections::BTreeMap;
use std::path::Path;

/// Number of times that each kind of event occurred, by name.
pub type Tally = BTreeMap<&'static str, u64>;

struct World<'a> {
    chain: &'a Chain,
    /// The forked chain of an attacker who has stolen the genesis keys.
    thief: &'a Reader,
    random: Random,
    /// The machines. A machine is removed from this list while a fault is injected into it.
    machines: Vec<Machine<'a>>,
    height: u64,
    bases: BTreeMap<Height, SnapshotId>,
    tally: &'a mut Tally,
}

/// Runs the simulation for one seed, and counts its events in `tally`.
pub fn run(chain: &Chain, thief: &Reader, seed: u64, tally: &mut Tally) {
    let mut random = Random::new(seed);
    let machines = (0..4).map(|_| Machine::new(chain, Some(random.between(1, 30)))).collect();
    let mut world = World { chain, thief, random, machines, height: 0, bases: BTreeMap::new(), tally };
    world.advance(30);
    while world.height < Chain::HEIGHT {
        let mut one = world.machines.remove(world.random.below(4) as usize);
        world.strike(&mut one);
        world.heal(&mut one);
        world.machines.push(one);
        if world.random.chance(15) {
            world.damage_all_stores();
        }
    }
    world.machines.iter_mut().for_each(Machine::verify);
}

impl<'a> World<'a> {
    fn count(&mut self, what: &'static str) {
        *self.tally.entry(what).or_default() += 1;
    }

    fn advance(&mut self, blocks: u64) {
        self.height = Chain::HEIGHT.min(self.height + blocks);
        self.machines.iter_mut().for_each(|machine| machine.advance(self.height).unwrap());
    }

    fn loss(&mut self) -> PowerLoss {
        let seed = self.random.next();
        [PowerLoss::Drop, PowerLoss::Keep, PowerLoss::Tear { seed }, PowerLoss::Tear { seed }]
            [seed as usize % 4]
    }

    fn strike(&mut self, one: &mut Machine<'a>) {
        let blow = self.random.below(7);
        let blocks = self.random.between(1, 12);
        self.advance(if blow == 0 { 35 } else { blocks });
        match blow {
            0 => self.count("long absences"),
            1 => {
                *one = Machine::new(self.chain, one.upkeep.retain_blocks);
                self.count("wiped disks");
            }
            2 => {
                one.damage_store(self.random.chance(50));
                self.count("damaged stores");
            }
            3 => {
                let files = [".base", ".note", ".end"].map(|kind| one.files(kind)).concat();
                for _ in 0..self.random.between(1, 4) {
                    one.rot(&files[self.random.below(files.len() as u64) as usize], self.random.next());
                }
                if self.random.chance(50) {
                    one.damage_store(false);
                }
                self.count("rotten bases");
            }
            4 => self.lie_on_disk(one),
            5 => {
                one.commit_up_to(self.height).unwrap();
                one.fill_disk(self.random.below(50_000));
                assert!(
                    one.keep_up(&mut go_on)
                        .err()
                        .is_none_or(|error| error.resource_shortage() == Some(ResourceShortage::Space))
                );
                one.fill_disk(u64::MAX);
                assert!(!one.snapshot_catalog().cannot_rebuild_state(), "the last base went for space");
                self.count("disks nearly full");
            }
            _ => {}
        }
    }

    /// Makes the disk acknowledge the write of the next state snapshot without storing it correctly.
    fn lie_on_disk(&mut self, one: &mut Machine<'a>) {
        one.commit_up_to(self.height).unwrap();
        let disk = one.disk.clone();
        let known = one.files(".base");
        let mut has_lied = false;
        let _ = one.keep_up(&mut || {
            for path in disk.list(Path::new(BASES)).unwrap().iter().map(|name| Path::new(BASES).join(name)) {
                // The snapshot's header is written last.
                let is_written = || disk.contents(&path).unwrap().first() == Some(&0);
                if !has_lied && path.extension().unwrap() == "base" && !known.contains(&path) && is_written()
                {
                    rot(&disk, &path, 60);
                    has_lied = true;
                }
            }
            go_on()
        });
        let new =
            one.snapshot_catalog().status().bases.into_iter().rfind(|(id, _)| id.height.0 <= self.height);
        assert!(new.is_none_or(|(_, damage)| damage.is_none()), "a base counts that was never whole");
        self.count(if has_lied { "lying disks" } else { "quiet turns" });
    }

    /// Deletes the state stores of all machines. In half of the cases, also damages a different byte in each
    /// machine's snapshots. Then no ledger opens, and the machines must repair each other's snapshots.
    fn damage_all_stores(&mut self) {
        let with_bases = self.random.chance(50);
        for (place, machine) in (0..).zip(&mut self.machines) {
            machine.damage_store(false);
            machine
                .files(".base")
                .iter()
                .filter(|_| with_bases)
                .for_each(|path| machine.rot(path, 100 + 1_500 * place));
        }
        for place in 0..4 {
            let mut one = self.machines.remove(place);
            if one.start().is_err() {
                assert!(with_bases, "its own base is enough");
                let mut sources: Vec<_> = self.machines.iter().map(Machine::source).collect();
                assert!(
                    transfer(&one.snapshot_catalog(), SyncReason::Repair(None), None, &mut sources)
                        .unwrap()
                        .is_some()
                );
                one.start().unwrap();
            }
            self.machines.insert(place, one);
        }
        for _ in 0..4 {
            let mut one = self.machines.remove(0);
            self.heal(&mut one);
            self.machines.push(one);
        }
        self.count("all stores damaged at once");
    }

    /// Retries the repair of a damaged or lagging machine until it has the chain's latest block. The first
    /// attempts may lose power at any write, and may lose the peers from which they download.
    fn heal(&mut self, one: &mut Machine<'a>) {
        for attempt in 0.. {
            assert!(
                attempt < 12,
                "it does not come back: {:?}",
                one.reader().map(|reader| reader.snapshot_catalog().status())
            );
            let is_cut = attempt < 4 && self.random.chance(50);
            one.disk.cut_power_after(is_cut.then(|| self.random.below(250)));
            let done = self.recover(one, attempt < 4);
            if one.disk.operate().is_err() {
                one.stop(self.loss());
                self.count("losses of power");
            } else if done.unwrap_or_else(|error| panic!("it fails on a sound disk: {error}")) {
                break;
            }
        }
        one.disk.cut_power_after(None);
        one.check();
        for (id, _) in one.reader().unwrap().snapshot_catalog().status().bases {
            assert_eq!(*self.bases.entry(id.height).or_insert(id), id, "nodes have different bases");
            let near = self.bases.range(Height(id.height.0.saturating_sub(2))..=Height(id.height.0 + 2));
            assert_eq!(near.count(), 1, "nodes have bases at different heights");
        }
    }

    /// Makes one attempt to repair a damaged or lagging machine, as the node's background thread does.
    /// Returns whether the machine is then at the tip and undamaged.
    fn recover(&mut self, one: &mut Machine<'a>, is_hard: bool) -> Result<bool, LedgerError> {
        if let Err(error) = one.start() {
            let catalog = one.snapshot_catalog();
            self.count("ledgers that did not open");
            return if catalog.cannot_rebuild_state() {
                self.take(&catalog, SyncReason::Repair(None), is_hard).map(|_| false)
            } else {
                Err(error)
            };
        }
        let reader = one.reader().unwrap();
        let tip = reader.tip().height;
        if self.machines.iter().all(|other| other.reader().unwrap().first_block() > tip.next()) {
            let need = if self.random.chance(50) && is_hard {
                SyncReason::Behind(tip)
            } else {
                SyncReason::Stuck(tip)
            };
            if self.take(reader.snapshot_catalog(), need, is_hard)? {
                one.stop(self.loss());
                self.count("state transfers");
            }
            return Ok(false);
        }
        one.commit_up_to(self.height)?;
        let need = SyncReason::Repair(Some(reader.tip().height));
        while (!one.scrub() || reader.snapshot_catalog().cannot_rebuild_state())
            && self.take(reader.snapshot_catalog(), need, is_hard)?
        {
            self.count("bases mended");
        }
        one.advance(self.height)?;
        let is_whole = one.scrub() && !reader.snapshot_catalog().cannot_rebuild_state();
        if !is_whole && !is_hard {
            self.drop_unmendable(one);
        }
        Ok(is_whole)
    }

    /// Deletes damaged snapshots that no other machine has. A node would delete them after making two newer
    /// ones, but the simulation does not wait for that.
    fn drop_unmendable(&self, one: &mut Machine<'a>) {
        for (id, _) in one
            .reader()
            .unwrap()
            .snapshot_catalog()
            .status()
            .bases
            .into_iter()
            .filter(|(_, damage)| damage.is_some())
        {
            let has_it = |other: &Machine<'_>| other.snapshot_catalog().status().bases.contains(&(id, None));
            assert!(!self.machines.iter().any(has_it), "a base is not mended");
            one.stop(PowerLoss::Keep);
            one.disk.remove(&Path::new(BASES).join(format!("{:012}.note", id.height.0))).unwrap();
        }
    }

    /// Downloads a state snapshot while the chain grows. The sources are the three other machines, of which
    /// one may be Byzantine and one may crash, and attackers with stolen keys.
    fn take(
        &mut self,
        catalog: &SnapshotCatalog,
        need: SyncReason,
        is_hard: bool,
    ) -> Result<bool, LedgerError> {
        let trust = self.chain.pin(self.height);
        let thief = self.thief;
        let mut sources: Vec<Source<'_>> = self.machines.iter().map(Machine::source).collect();
        let liar = self.random.below(3) as usize;
        if is_hard {
            let lie = Lie::ALL[self.random.below(6) as usize].told_by(sources.remove(liar));
            sources.insert(liar, lie);
        }
        let crashes = is_hard && self.random.chance(30);
        let mut left = self.random.below(12);
        let mut honest = sources.remove(2);
        let later = if is_hard && matches!(need, SyncReason::Behind(_) | SyncReason::Stuck(_)) {
            self.random.below(10)
        } else {
            0
        };
        let later = Chain::HEIGHT.min(self.height + later);
        let machines = &mut self.machines;
        sources.push(Box::new(move |ask| {
            left = left.saturating_sub(1);
            if left == 0 && later > machines[0].height() {
                machines.iter_mut().for_each(|machine| machine.advance(later).unwrap());
            }
            honest(ask).filter(|_| left > 0 || !crashes)
        }));
        // The attackers serve the reference chain wherever their fork has no data.
        let truth = &self.chain.reader;
        let stolen = move |ask| {
            Some(
                if matches!(ask, SnapshotRequest::Opening(_) | SnapshotRequest::Headers(_)) {
                    truth
                } else {
                    thief
                }
                .answer(ask),
            )
        };
        if trust.epoch > Epoch::ZERO {
            sources.extend([Box::new(stolen) as Source<'_>, Box::new(stolen)]);
        }
        let taken = transfer(catalog, need, Some(trust), &mut sources);
        drop(sources);
        for (peer, why) in catalog.status().blamed.iter().filter(|_| matches!(taken, Ok(Some(_)))) {
            let peer: usize = peer.parse().unwrap();
            assert!(
                peer > 2 || peer == liar && is_hard || peer == 2 && crashes,
                "an honest source is blamed: {why}"
            );
        }
        self.height = self.machines[0].height().max(self.height);
        if self.chain.pin(self.height) != trust {
            self.count("epochs that ended during a transfer");
        }
        if crashes {
            self.count("sources that crashed");
        }
        taken.map(|taken| taken.is_some())
    }
}
