//! Disks that are full, slow, failing or silently wrong.

use super::{durations, without_defaults};
use crate::Result;
use crate::activity::Activity;
use crate::plan::{Choose, LENGTH_MS, Plan};
use crate::workloads::private_records::vault_nodes;
use crate::world::World;
use crate::world::conditions::impose;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, sleep_ms};
use quorate_kernel::Random;
use quorate_kernel::control::{DiskFaults, Request};
use serde::{Deserialize, Serialize};

/// Leaves little or no space on a disk.
#[derive(Serialize, Deserialize)]
pub(super) struct FullDisk {
    node: String,
    free_bytes: u64,
    for_ms: u64,
}

impl Activity for FullDisk {
    const NAME: &str = "full_disk";
    const SHARE: f64 = 0.15;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        for for_ms in durations(random, 2) {
            let node = random.pick(&plan.names());
            let free_bytes = random.pick(&[0, 0, 16_384, 500_000]);
            plan.add_sometime(random, for_ms, Self { node, free_bytes, for_ms });
        }
    }

    fn run(&self, world: &World) -> Result {
        count("disk: full");
        world.node(&self.node)?.endure(
            Fault::FullDisk,
            Request::FreeBytes(Some(self.free_bytes)),
            self.for_ms,
        )
    }
}

/// Delays a disk's syncs, or some of its reads. A slow read lets other threads overtake a query.
#[derive(Serialize, Deserialize)]
pub(super) struct SlowDisk(Faulty);

impl Activity for SlowDisk {
    const NAME: &str = "slow_disk";
    const SHARE: f64 = 0.45;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        if random.chance(0.6) {
            for node in plan.names() {
                let (slow_read, read_delay_ms) = random.pick(&[(0.01, 500), (0.03, 200), (0.1, 30)]);
                let faults = DiskFaults { slow_read, read_delay_ms, ..DiskFaults::default() };
                plan.add(0, Self(Faulty { node, faults, for_ms: LENGTH_MS }));
            }
            return;
        }
        for for_ms in durations(random, 3) {
            let node = random.pick(&plan.names());
            let faults = DiskFaults { sync_delay_ms: random.pick(&[10, 100, 500]), ..DiskFaults::default() };
            plan.add_sometime(random, for_ms, Self(Faulty { node, faults, for_ms }));
        }
    }

    fn run(&self, world: &World) -> Result {
        count(if self.0.faults.slow_read > 0.0 { "disk: slow reads" } else { "disk: slow syncs" });
        let _suffering = world.node(&self.0.node)?.suffer(Fault::Stall);
        self.0.run(world)
    }
}

/// Makes a few reads, writes or syncs of a node's data fail.
#[derive(Serialize, Deserialize)]
pub(super) struct IoErrors(Faulty);

impl Activity for IoErrors {
    const NAME: &str = "io_errors";
    const SHARE: f64 = 0.2;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        for for_ms in durations(random, 2) {
            let mut faults =
                few_faults(random, &["data/", "data/", "data/journal/chain", "data/state", "data/history"]);
            let probability = random.pick(&[0.05, 0.3, 1.0]);
            match random.below(3) {
                0 => faults.read_error = probability,
                1 => faults.write_error = probability,
                _ => faults.sync_error = probability,
            }
            let node = random.pick(&plan.names());
            plan.add_sometime(random, for_ms, Self(Faulty { node, faults, for_ms }));
        }
    }

    fn run(&self, world: &World) -> Result {
        self.0.run(world)
    }
}

/// Flips bits in a few writes, or misplaces them. A plan has one victim, because only one validator may be faulty.
#[derive(Serialize, Deserialize)]
pub(super) struct BadWrites(Faulty);

impl Activity for BadWrites {
    const NAME: &str = "bad_writes";
    const SHARE: f64 = 0.2;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let faulty = plan.victim();
        let mut victims: Vec<_> =
            plan.nodes.iter_mut().filter(|node| node.name == faulty || !node.is_validator).collect();
        let victim = victims.swap_remove(random.index(victims.len()));
        if random.chance(0.7) {
            victim.settings.insert("scrub_interval_s".to_owned(), 2.into());
        }
        let node = victim.name.clone();
        for for_ms in durations(random, 2) {
            let journal = "data/journal/chain";
            let paths =
                [journal, journal, journal, "data/state", "data/state", "data/history", "data/journal/votes"];
            let mut faults = few_faults(random, &paths);
            if random.chance(0.7) {
                faults.flipped_bit = 0.3;
            } else {
                faults.misplaced_write = 0.3;
            }
            plan.add_sometime(random, for_ms, Self(Faulty { node: node.clone(), faults, for_ms }));
        }
    }

    fn run(&self, world: &World) -> Result {
        self.0.run(world)
    }
}

/// Makes a few operations on the files of one vault fail or go wrong, if the plan has vaults.
#[derive(Serialize, Deserialize)]
pub(super) struct VaultDisk(Faulty);

impl Activity for VaultDisk {
    const NAME: &str = "vault_disk";
    const SHARE: f64 = 0.45;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let Some(node) = random.shuffled(vault_nodes(plan)).pop() else { return };
        for for_ms in durations(random, 2).into_iter().map(|for_ms| for_ms + 1_000) {
            let mut faults = few_faults(random, &["/vault/", "/vault/record-keys", "/vault/records.sqlite"]);
            let probability = random.pick(&[0.1, 0.5, 1.0]);
            match random.below(6) {
                0 => faults.read_error = probability,
                1 => faults.write_error = probability,
                2 => faults.sync_error = probability,
                3 => faults.misplaced_write = probability,
                _ => faults.flipped_bit = probability,
            }
            plan.add_sometime(random, for_ms, Self(Faulty { node: node.clone(), faults, for_ms }));
        }
    }

    fn run(&self, world: &World) -> Result {
        self.0.run(world)
    }
}

/// Faults that strike at times of the kernel's choice. The node's record of faults gets each single incident.
#[derive(Serialize, Deserialize)]
struct Faulty {
    node: String,
    #[serde(serialize_with = "without_defaults")]
    faults: DiskFaults,
    for_ms: u64,
}

impl Faulty {
    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let _imposed = impose(&node.name, Request::Disk(self.faults.clone()))?;
        sleep_ms(self.for_ms);
        node.collect_incidents();
        Ok(())
    }
}

fn few_faults(random: &mut Random, paths: &[&str]) -> DiskFaults {
    DiskFaults {
        path: random.pick(paths).to_owned(),
        count: Some(random.pick(&[1, 1, 3])),
        ..DiskFaults::default()
    }
}
