//! A data directory that is lost or replaced by an old copy, as in `docs/operating/replace-disk.md`.

use super::new_keys;
use super::procedure::trust_archive;
use crate::Result;
use crate::activity::Activity;
use crate::plan::{Choose, Plan};
use crate::world::node::SPACE_LIMIT;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, now, retry, sleep_ms};
use crate::world::{World, files};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Request, request};
use serde::{Deserialize, Serialize};
use std::fs;
use std::path::PathBuf;

/// Deletes a node's `data/`, and perhaps puts an old copy there. A validator then gets new keys.
#[derive(Serialize, Deserialize)]
pub(super) struct LostDisk {
    node: String,
    /// The age of the copy. It is taken after a kill, like an image of a running machine.
    copy_age_ms: Option<u64>,
    /// The time for which the node runs from the copy with its old keys, which the manual warns against.
    runs_ms: u64,
}

impl Activity for LostDisk {
    const NAME: &str = "lost_disk";
    const SHARE: f64 = 0.15;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let node = random.pick(&[plan.observers(), vec![plan.victim()]].concat());
        let copy_age_ms = random.chance(0.6).then(|| random.between(500, 4_000));
        let step = Self { node, copy_age_ms, runs_ms: copy_age_ms.map_or(0, |_| random.pick(&[0, 1_500])) };
        plan.add_sometime(random, 2_000 + copy_age_ms.unwrap_or(0), step);
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let Some(_reservation) = node.reserve() else { return Ok(()) };
        let data = node.home.join("data");
        let copy = PathBuf::from(format!("/tmp/{}-{}.image", node.name, now().as_nanos()));
        if let Some(age_ms) = self.copy_age_ms {
            node.crash(Crash::Kill, 0)?;
            files::copy(&data, &copy)?;
            node.start();
            sleep_ms(age_ms);
        }
        if !world.is_archive_complete() {
            return Ok(());
        }
        node.crash(Crash::Kill, 0)?;
        let _replaced = node.suffer(Fault::LedgerReplaced);

        fs::remove_dir_all(&data)?;
        if self.copy_age_ms.is_some() {
            retry(SPACE_LIMIT, || files::copy(&copy, &data))?;
        }
        request(&node.name, &Request::Sync)?;
        count(if self.copy_age_ms.is_some() { "disk: old copy" } else { "disk: wiped" });
        if !world.plan.validators().contains(&node.name) {
            trust_archive(world, node);
            node.start();
            return Ok(());
        }
        if self.runs_ms > 0 {
            drop(node.suffer(Fault::VoteLogDamage));
            node.start();
            sleep_ms(self.runs_ms);
        }
        new_keys::replace(world, node).map(drop)
    }
}
