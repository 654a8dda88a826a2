//! A monitor of the blocks that each node stores. Pruning must respect the settings, and must free disk space.

use super::chain::Chain;
use super::recovery::{self, LACKS_BLOCKS};
use crate::Result;
use crate::faults::damage::JOURNAL;
use crate::workloads::webhook;
use crate::world::World;
use crate::world::files::list;
use crate::world::log::BACKFILLED;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, retry};
use quorate_rpc_types::sync::{SyncOf, SyncView};
use quorate_types::Height;
use std::collections::BTreeMap;
use std::time::Duration;

const PAUSE_MS: u64 = 1_000;
/// The time in which a healthy node reports that it lacks blocks.
const REPORT_LIMIT: Duration = Duration::from_secs(2);
/// A lower bound for the bytes of a block and its commit in the journal.
const BLOCK_BYTES_MIN: u64 = 400;
/// An upper bound for the pruned blocks that share segments with the body of a retained one, because of the window.
const OVERLAP_BLOCKS: u64 = 16;
/// An upper bound for the age of any block, even on a wrong clock.
const AGE_MS_MAX: u64 = 86_400_000;

/// The observations of each node, oldest first.
pub(crate) type Samples = BTreeMap<String, Vec<Sample>>;

pub(crate) struct Sample {
    asked: Duration,
    policy: Policy,
    sync: SyncView,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
struct Policy {
    blocks: Option<u64>,
    time_ms: Option<u64>,
}

/// Asks every node for its range of blocks, until the workloads end.
pub(crate) fn monitor(world: &World) -> Samples {
    let mut samples = Samples::new();
    while !world.is_over() {
        add_samples(world, &mut samples);
        world.pause(PAUSE_MS);
    }
    samples
}

/// Checks the observations and a last one. It may commit further blocks.
pub(crate) fn check(mut samples: Samples, world: &World, chain: &Chain) -> Result {
    add_samples(world, &mut samples);
    for (name, samples) in &samples {
        let node = world.node(name)?;
        samples.windows(2).for_each(|pair| check_deletion(node, &pair[0], &pair[1], chain));
        let Some(last) = samples.last().filter(|_| node.is_in_service()) else { continue };
        check_kept(node, samples, chain);
        let has_webhook = !list(&node.home.join("data/consumers")).is_empty();
        // A webhook that has lost blocks never acknowledges them.
        if has_webhook
            && (node.has_synced_state(Duration::ZERO) || node.has_ever_suffered(&[Fault::LedgerReplaced]))
        {
            continue;
        }
        let limit = if has_webhook { recovery::limit(world) } else { recovery::settling_limit(node) };
        let pruned = retry(limit, || {
            let pruned = require_pruning(node, last);
            // Pruning that has waited for a webhook may need new blocks to go on.
            if pruned.is_err() && has_webhook {
                recovery::commit(world)?;
            }
            pruned
        });
        // The same holds for one that has lost its cursor, and starts again below the first kept block.
        if let Err(why) = pruned
            && !(has_webhook && webhook::cannot_deliver(node))
        {
            fail("not-pruned", format_args!("{name} has {:?} and {:?}, but {why}", last.policy, last.sync));
        }
    }
    Ok(())
}

fn add_samples(world: &World, samples: &mut Samples) {
    for node in world.nodes_in_service() {
        let asked = now();
        let policy = Policy::of(node);
        let Ok(sync) = node.client.ask(&SyncOf {}) else { continue };
        if policy == Policy::of(node) {
            samples.entry(node.name.clone()).or_default().push(Sample { asked, policy, sync });
        }
    }
}

impl Policy {
    /// Reads a node's settings. `retain_time` must be in seconds.
    fn of(node: &Node) -> Self {
        let time = node.setting("retain_time");
        let seconds = time.as_str().map(|time| time.trim_end_matches('s').parse().unwrap_or(0));
        Self {
            blocks: node.setting("retain_blocks").as_u64(),
            time_ms: seconds.map(|seconds: u64| seconds * 1_000),
        }
    }

    fn prunes(self) -> bool {
        self.blocks.is_some() || self.time_ms.is_some()
    }

    /// Checks whether a block may be deleted that is this many blocks and milliseconds behind the chain.
    fn has_expired(self, depth: u64, age_ms: u64) -> bool {
        self.prunes()
            && self.blocks.is_none_or(|retained| depth >= retained)
            && self.time_ms.is_none_or(|retained| age_ms > retained)
    }
}

/// Fails if a node has deleted a block that its settings cover.
fn check_deletion(node: &Node, before: &Sample, after: &Sample, chain: &Chain) {
    if after.sync.first_block <= before.sync.first_block {
        return;
    }
    count("node: pruned");
    let policies = [before.policy, after.policy];
    let is_pruned = policies.iter().any(|policy| policy.prunes()) || before.sync.first_block > Height(1);
    let has_consent = node.setting("state_transfer") == true;
    let has_synced = node.has_synced_state(Duration::ZERO);
    if node.has_suffered(&[Fault::LedgerReplaced, Fault::Cloned], before.asked)
        // Such a node may lack blocks for a while, and `check_kept` requires them in the end.
        || (is_pruned && node.has_ever_suffered(&[Fault::FileDamage]))
        || (has_consent && has_synced)
    {
        return;
    }
    let lost = after.sync.first_block.previous().min(before.sync.height);
    if lost == Height::ZERO {
        return;
    }
    // The node's own height is the measure, unless it has skipped blocks or may have lost its last ones.
    let is_exact = !has_synced && node.has_sound_host(before.asked);
    let tip = if is_exact { after.sync.height } else { chain.height().max(after.sync.highest) };
    let age_ms =
        time_ms(chain, tip).zip(time_ms(chain, lost)).filter(|_| is_exact).map(|(tip, lost)| tip - lost);
    let depth = tip.0.saturating_sub(lost.0);
    if !policies.iter().any(|policy| policy.has_expired(depth, age_ms.unwrap_or(AGE_MS_MAX))) {
        let text = format!("{} has deleted block {lost} at height {tip} despite {policies:?}", node.name);
        fail("pruned-too-much", text);
    }
}

fn time_ms(chain: &Chain, height: Height) -> Option<u64> {
    chain.block(height).map(|block| block.view.block.header.timestamp_ms.0)
}

/// Fails if a node lacks a block that it once had and that its settings cover, unless it reports that it cannot fetch it.
fn check_kept(node: &Node, samples: &[Sample], chain: &Chain) {
    // An archive node uses state sync only if its operator gives the earlier blocks up.
    let has_consent = node.setting("state_transfer") == true
        || node.has_synced_state(Duration::ZERO)
        || node.has_ever_suffered(&[Fault::PrunedOnRequest]);
    if node.is_previous() || (!node.prunes() && has_consent) {
        return;
    }
    let require_kept = || -> Result {
        let sync = node.client.ask(&SyncOf {})?;
        let health = node.client.health()?;
        let is_covered = |height: &Height| {
            let depth = sync.height.0.saturating_sub(height.0);
            let age_ms =
                time_ms(chain, *height).map_or(AGE_MS_MAX, |time| health.timestamp_ms.0.saturating_sub(time));
            samples.iter().all(|sample| !sample.policy.has_expired(depth, age_ms))
        };
        let had = samples.iter().flat_map(|sample| sample.sync.first_block.0.max(1)..=sample.sync.height.0);
        match had.map(Height).filter(|height| *height < sync.first_block).find(is_covered) {
            Some(lost) if !recovery::reports(&health, LACKS_BLOCKS) => {
                return Err(format!("it lacks block {lost} at height {}", sync.height).into());
            }
            Some(_) => count("history: too few validators have the lost blocks"),
            None if node.prunes() && node.has_suffered_in(JOURNAL) => {
                count("history: kept by a damaged pruned node")
            }
            None => {}
        }
        Ok(())
    };
    if let Err(why) = retry(REPORT_LIMIT, require_kept) {
        fail("history-shrank", format_args!("{} has not restored its history: {why}", node.name));
    }
}

/// Requires that the node prunes up to its older snapshot if that has expired, and deletes the segments below.
fn require_pruning(node: &Node, Sample { policy, sync, .. }: &Sample) -> Result {
    if !policy.prunes() || node.has_ever_suffered(Fault::DAMAGE) {
        return Ok(());
    }
    if let [older, _] = &sync.bases[..]
        && policy.has_expired(sync.height.0.saturating_sub(older.height.0), 0)
        && sync.first_block < older.height
        && node.client.ask(&SyncOf {})?.first_block < older.height
    {
        return Err("it keeps blocks below its older snapshot".into());
    }
    // Otherwise the segments have other sizes or numbers.
    if node.has_synced_state(Duration::ZERO)
        || node.has_ever_suffered(&[Fault::LedgerReplaced])
        || node.logged(BACKFILLED, Duration::ZERO).is_some()
    {
        return Ok(());
    }
    let pruned_bytes = sync.first_block.0.saturating_sub(OVERLAP_BLOCKS) * BLOCK_BYTES_MIN;
    let expected = pruned_bytes / node.setting("journal_segment_bytes").as_u64().unwrap_or(u64::MAX);
    for number in 1..=expected {
        if node.home.join(format!("data/journal/chain/{number:010}.journal")).exists() {
            return Err(format!("it keeps segment {number}").into());
        }
        count("node: deleted a pruned segment");
    }
    Ok(())
}
