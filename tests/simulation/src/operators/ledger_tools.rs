//! The procedures of `docs/operating/ledger-tools.md`, which keep a validator's keys and vote log.

use super::backup;
use super::procedure::{
    Interruption, height_in, move_ledger_aside, pick_replaceable, reserve_ledger, run_interrupted, run_tool,
    spoil, trust_archive,
};
use crate::Result;
use crate::activity::Activity;
use crate::checks::chain::Chain;
use crate::plan::{Choose, Plan};
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, retry};
use quorate_kernel::Random;
use quorate_rpc_types::sync::SyncOf;
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fs;
use std::time::Duration;

/// The time for which an operator waits for a node's first response.
const START_LIMIT: Duration = Duration::from_secs(3);
/// An upper bound for the header of an archive, without which an export cannot be resumed.
const ARCHIVE_HEADER_BYTES: usize = 256;

/// Rebuilds a node's store with `ledger repair-index`. If that is interrupted, the next start finishes it.
#[derive(Serialize, Deserialize)]
pub(super) struct RepairIndex {
    node: String,
    interruption: Option<Interruption>,
}

impl Activity for RepairIndex {
    const NAME: &str = "repair_index";
    const SHARE: f64 = 0.12;
    /// The result of `ledger stats` after the rebuild.
    type Record = Option<Value>;

    fn generate(random: &mut Random, plan: &mut Plan) {
        let step = Self { node: random.pick(&plan.names()), interruption: Interruption::sometimes(random) };
        plan.add_sometime(random, 500, step);
    }

    fn run(&self, world: &World) -> Result<Option<Value>> {
        let node = world.node(&self.node)?;
        let Some(_reservation) = node.reserve() else { return Ok(None) };
        let asked = now();
        let Ok(status) = node.client.status() else { return Ok(None) };
        node.stop();
        if let Some(result) = run_interrupted(node, "ledger repair-index --home .", self.interruption)? {
            count("operator: repair-index");
            if height_in(&result, "height")? < status.height && node.has_sound_host(asked) {
                fail(
                    "ledger-tool",
                    format_args!("{} had height {}, but now {result}", node.name, status.height),
                );
            }
        }
        let is_repaired = self.interruption.is_none();
        let stats = is_repaired.then(|| run_tool(node, "ledger stats --home .", || false)).flatten();
        node.start();
        Ok(stats.filter(|_| node.has_sound_host(asked)))
    }

    fn check(&self, stats: Option<Value>, _: &World, chain: &Chain) -> Result {
        let Some(stats) = stats else { return Ok(()) };
        let heights = height_in(&stats, "first_block")?..=height_in(&stats, "height")?;
        let expected = chain.transactions().filter(|(_, commit)| heights.contains(&commit.height)).count();
        if stats["transactions"] != expected {
            fail("ledger-tool", format_args!("{} has {expected} transactions, but {stats}", self.node));
        }
        count("operator: ledger stats");
        Ok(())
    }
}

/// Moves a node's ledger aside, and perhaps loads a file. The node fetches the rest from its peers.
#[derive(Serialize, Deserialize)]
pub(super) struct ReplaceLedger {
    node: String,
    source: Source,
    /// Whether an export is resumed over damage, and the operator first tries a damaged copy of the file.
    #[serde(default)]
    meets_damage: bool,
    interruption: Option<Interruption>,
}

#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Source {
    Peers,
    BackupOf(String),
    ExportOf(String),
}

impl Activity for ReplaceLedger {
    const NAME: &str = "replace_ledger";
    const SHARE: f64 = 0.25;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let backup = Source::BackupOf(random.pick(&plan.names()));
        let archives = plan.nodes.iter().filter(|node| !node.prunes()).map(|node| node.name.clone());
        let export = Source::ExportOf(random.pick(&archives.collect::<Vec<_>>()));
        let step = Self {
            node: pick_replaceable(random, plan),
            source: random.pick(&[Source::Peers, backup.clone(), backup, export.clone(), export]),
            meets_damage: random.chance(0.4),
            interruption: Interruption::sometimes(random),
        };
        plan.add(random.between(1_000, 8_000), step);
    }

    fn run(&self, world: &World) -> Result {
        let path = format!("/tmp/{}-{}.ledger", self.node, now().as_nanos());
        let random = &mut world.random(Self::NAME);
        let saved = match &self.source {
            Source::Peers => None,
            Source::BackupOf(name) => backup::create(world.node(name)?, &path)?.zip(Some("backup restore")),
            Source::ExportOf(name) => {
                let damage = self.meets_damage.then_some(&mut *random);
                export(world.node(name)?, &path, damage)?.zip(Some("ledger import"))
            }
        };
        let node = world.node(&self.node)?;
        let Some(_reservation) = reserve_ledger(world, node) else {
            return Ok(());
        };
        node.stop();
        let _replaced = node.suffer(Fault::LedgerReplaced);
        move_ledger_aside(node)?;
        count("operator: replaced a ledger");
        match saved {
            Some((height, command)) => self.load(node, command, &path, height, random),
            None => {
                trust_archive(world, node);
                node.start();
                Ok(())
            }
        }
    }
}

impl ReplaceLedger {
    /// Loads a file that ends at `height`, and starts the node.
    fn load(&self, node: &Node, command: &str, path: &str, height: Height, random: &mut Random) -> Result {
        let arguments = format!("{command} --home . --from {path}");
        let mut result = None;
        // The command may accept the damage only if that does not change its result.
        if self.meets_damage {
            let copy = format!("{path}.damaged");
            fs::copy(path, &copy)?;
            spoil(&copy, 0, random)?;
            result = run_tool(node, &format!("{command} --home . --from {copy}"), || true);
            count(format_args!("operator: {command} of a damaged file"));
        }
        if result.is_none() {
            result = run_interrupted(node, &arguments, self.interruption)?;
        }
        if result.is_none() {
            // A restore may have been complete when it was interrupted, and then refuses to run again.
            let is_restored = command == "backup restore" && node.home.join("data/journal/chain").exists();
            result = run_tool(node, &arguments, || is_restored);
        }
        let loaded = now();
        node.start();
        let Some(result) = result else { return Ok(()) };
        count(format_args!("operator: {command}"));
        if height_in(&result, "height")? != height {
            fail("ledger-tool", format_args!("{command} of height {height} on {} gives {result}", node.name));
        }
        if let Ok(status) = retry(START_LIMIT, || node.client.status())
            && status.height < height
            && node.has_sound_host(loaded)
        {
            fail("ledger-tool", format_args!("{} starts at {} after {result}", node.name, status.height));
        }
        Ok(())
    }
}

/// Exports all blocks of an archive node in two parts, and returns the last height. With `damage`, it spoils the first part.
fn export(node: &Node, path: &str, damage: Option<&mut Random>) -> Result<Option<Height>> {
    let Some(_reservation) = node.reserve() else { return Ok(None) };
    let asked = now();
    let Ok(sync) = node.client.ask(&SyncOf {}) else { return Ok(None) };
    if sync.first_block > Height(1) || sync.height == Height::ZERO {
        return Ok(None);
    }
    node.stop();
    let arguments = format!("ledger export --home . --to {path} --resume");
    let may_have_changed = || !node.has_sound_host(asked) || node.prunes();
    let half =
        run_tool(node, &format!("{arguments} --to-height {}", sync.height.0.div_ceil(2)), may_have_changed);
    if let Some(random) = damage.filter(|_| half.is_some()) {
        spoil(path, ARCHIVE_HEADER_BYTES, random)?;
    }
    let result = half.and_then(|_| run_tool(node, &arguments, may_have_changed));
    node.start();
    let Some(result) = result.filter(|result| result["first_height"] == 1) else { return Ok(None) };
    let height = height_in(&result, "last_height")?;
    if height < sync.height && node.has_sound_host(asked) {
        fail("ledger-tool", format_args!("{} had height {}, but exports {result}", node.name, sync.height));
    }
    count("operator: ledger export");
    Ok(Some(height))
}
