//! Checks that the chain commits, and that every node is healthy and serves its blocks, once the faults have ended.

use super::chain::Chain;
use super::health::{describe, is_ready};
use super::{access, observations};
use crate::Result;
use crate::faults::damage::SNAPSHOTS;
use crate::operators::{damaged_node, new_keys, stranded_archive, stranded_validator};
use crate::plan::ARCHIVE;
use crate::world::genesis::key;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now, retry, sleep_ms};
use crate::world::{World, block_on};
use quorate_rpc_client::ClientError;
use quorate_rpc_types::At;
use quorate_rpc_types::block::BlockResults;
use quorate_rpc_types::idempotency::unique_marker;
use quorate_rpc_types::node::{Health, HealthStatus, Status};
use quorate_rpc_types::sync::SyncOf;
use quorate_sdk::{ClientBuilder, SendOptions};
use quorate_types::Height;
use quorate_types::quorum::Quorum;
use std::collections::BTreeSet;
use std::fs;
use std::sync::Arc;
use std::time::Duration;

/// The account that shows whether the chain commits.
pub(crate) const PROBE: &str = "probe";
/// The health report of a node that can neither compute nor fetch the receipts of a damaged block.
const NO_RECEIPTS: &str = "cannot be computed again";
/// The health report of a node that lacks old blocks which its retention covers, and that of one that cannot get them.
pub(super) const LACKS_BLOCKS: &str = "This node lacks blocks below";
const NO_BLOCKS: &str = "cannot fetch block";
/// The health report of a node that needs a restart to serve its fetched blocks, and that of one whose restart has not added them.
const AWAITS_RESTART: &str = "serves the fetched blocks after a restart";
const MERGE_FAILED: &str = "Adding the fetched blocks failed";
/// The distance between the blocks that are read from a node whose disk has never failed.
const SAMPLE_BLOCKS: u64 = 8;
/// The time in which a node must recover from a failed system call or from damage. Some work pauses for a minute.
const SLOW_LIMIT: Duration = Duration::from_secs(120);

/// Returns the time in which the network must recover.
pub fn limit(world: &World) -> Duration {
    if world.nodes().into_iter().any(may_be_slow) { SLOW_LIMIT } else { Duration::from_secs(40) }
}

/// Returns the time in which a node must complete its background work, once the network has recovered.
pub fn settling_limit(node: &Node) -> Duration {
    if may_be_slow(node) { SLOW_LIMIT } else { Duration::from_secs(10) }
}

fn may_be_slow(node: &Node) -> bool {
    [Fault::FAILED_CALLS, Fault::DAMAGE, &[Fault::LedgerReplaced]]
        .iter()
        .any(|faults| node.has_ever_suffered(faults))
}

pub(crate) fn await_first_health(world: &World) {
    for node in world.nodes() {
        if let Err(why) = retry(limit(world), || require_health(world, node, Height::ZERO)) {
            fail("first-start", why);
        }
    }
}

/// Waits until a new transaction has been committed, and all nodes have it and are healthy.
pub(crate) fn check(world: &World) -> Result {
    let limit = limit(world);
    let mut deadline = now() + limit;
    let mut patience = Duration::from_secs(1);
    loop {
        stranded_archive::rescue(world)?;
        damaged_node::rescue(world)?;
        acknowledge_evidence(world);
        delete_damaged_older_snapshot(world)?;
        // A validator that has missed proposals needs a new block to show that it votes again.
        let (check, result) = match commit(world) {
            Ok(_) if replace_lost_keys(world)? => {
                deadline = now() + limit;
                continue;
            }
            Ok(height) => ("not-healthy", retry(patience, || require_all_healthy(world, height))),
            Err(error) => ("no-progress", Err(error)),
        };
        match result {
            Ok(()) => break,
            Err(why) if now() > deadline => fail(check, format_args!("{limit:?} after the last step, {why}")),
            Err(_) => stranded_validator::rescue(world),
        }
        sleep_ms(patience.as_millis() as u64 / 2);
        patience = (patience + Duration::from_millis(250)).min(Duration::from_secs(2));
    }
    note("the chain commits, and all nodes are healthy");
    Ok(())
}

/// Acknowledges evidence of double signing, which keeps a node degraded. A later check finds evidence against an honest node.
fn acknowledge_evidence(world: &World) {
    let reports_evidence = |health: Health| reports(&health, "evidence acknowledge");
    for node in world.nodes_in_service() {
        if node.client.health().is_ok_and(reports_evidence)
            && node.run("evidence acknowledge --home .").is_ok()
        {
            count("operator: acknowledged evidence");
        }
    }
}

/// Deletes the older snapshot of a node without peers if it is damaged, because only a peer can repair it.
fn delete_damaged_older_snapshot(world: &World) -> Result {
    let node = world.node(ARCHIVE)?;
    if world.nodes_in_service().len() > 1 || !node.has_ever_suffered(&[Fault::FileDamage]) {
        return Ok(());
    }
    let snapshots = node.client.ask(&SyncOf {}).map(|sync| sync.bases).unwrap_or_default();
    if let [older, newer] = &snapshots[..]
        && older.damaged
        && !newer.damaged
    {
        node.stop();
        let name = format!("{SNAPSHOTS}/{:012}", older.height.0);
        for file in ["note", "base"].map(|extension| node.home.join(&name).with_extension(extension)) {
            if file.exists() {
                fs::remove_file(file)?;
            }
        }
        node.start();
        count("operator: deleted a damaged snapshot");
    }
    Ok(())
}

/// Gives the victim new keys if it cannot vote without them, and returns whether it runs again.
fn replace_lost_keys(world: &World) -> Result<bool> {
    let victim = world.node(&world.plan.victim())?;
    let lacks_key =
        |status: &Status| status.validator.is_none() && victim.has_ever_suffered(&[Fault::KeyDamage]);
    let cannot_vote = || {
        !victim.is_in_service()
            || victim.client.status().is_ok_and(|status| status.record_lost.is_some() || lacks_key(&status))
    };
    Ok(victim.may_have_lost_votes() && cannot_vote() && new_keys::replace(world, victim)?)
}

/// Commits a transaction without effect, and returns its height.
pub fn commit(world: &World) -> Result<Height> {
    commit_through(world.sdk(&mut world.random(&format!("{:?}", now()))))
}

/// Commits a transaction as [`commit`] does, with the nodes and the time limit of the given client.
pub fn commit_through(client: ClientBuilder) -> Result<Height> {
    block_on(async {
        let client = client.build()?;
        let receipt =
            client.account(Arc::new(key(PROBE))).send(vec![unique_marker(0)], SendOptions::default()).await?;
        observations::saw_commit(PROBE, &receipt.committed);
        Ok(receipt.committed.height)
    })
}

fn require_all_healthy(world: &World, height: Height) -> Result {
    let nodes = world.nodes_in_service();
    nodes.iter().try_for_each(|node| require_health(world, node, height))?;
    let mut views = BTreeSet::new();
    for node in nodes {
        access::check(node, 0);
        if !is_ready(node, "?quorum=true")? {
            return Err(format!("{} is healthy, but /readyz fails", node.name).into());
        }
        // Health reports show this only after several blocks.
        let status = node.client.status()?;
        if status.validator.is_some() && !status.voting {
            return Err(format!("{} is healthy, but does not vote", node.name).into());
        }
        views.extend(status.validator.map(|_| status.view));
    }
    if views.len() > 1 {
        return Err(format!("all validators are counted as voting, but are in the views {views:?}").into());
    }
    Ok(())
}

fn require_health(world: &World, node: &Node, height: Height) -> Result {
    let health = node.client.health().map_err(|error| format!("{}: {error}", node.name))?;
    restart_for_fetched_blocks(world, node, &health)?;
    require_history(world, node, &health)?;
    let is_gone = |name: &str| world.node(name).is_ok_and(|other| !other.is_in_service());
    let is_excused = health.absent.iter().all(|absent| is_gone(&absent.name))
        && (reports_lasting_damage(node, &health)
            // The check of the history decides whether the node was allowed to lose it.
            || reports(&health, "lacks its history")
            || !(health.absent.is_empty() || reports(&health, "damaged")));
    let is_healthy =
        health.status == HealthStatus::Ok || (health.status == HealthStatus::Degraded && is_excused);
    if is_healthy && health.height >= height { Ok(()) } else { Err(describe(node, &health).into()) }
}

/// Restarts a node that cannot restart itself to serve its fetched blocks, as its operator would. Returns an error if it has.
fn restart_for_fetched_blocks(world: &World, node: &Node, health: &Health) -> Result {
    let is_needed_for_quorum = || {
        world.validators().is_ok_and(|all| {
            let others = all.iter().filter(|other| other.name != node.name && other.is_in_service());
            others.count() < Quorum::of(all.len()).q()
        })
    };
    if !(reports(health, MERGE_FAILED) || (reports(health, AWAITS_RESTART) && is_needed_for_quorum())) {
        return Ok(());
    }
    node.stop();
    node.start();
    count("operator: restarted a node for its fetched blocks");
    Err(format!("{} was restarted to add its fetched blocks", node.name).into())
}

/// Requires that the node has fetched its old blocks and receipts again, unless too few validators can vouch for them.
fn require_history(world: &World, node: &Node, health: &Health) -> Result {
    let has_good_copies = || {
        let is_archive = |other: &&&Node| {
            other.name != node.name
                && !other.is_previous()
                && other.client.ask(&SyncOf {}).is_ok_and(|sync| sync.first_block <= Height(1))
        };
        world.validators().is_ok_and(|all| all.iter().filter(is_archive).count() > Quorum::of(all.len()).f())
    };
    let is_blocked = reports(health, NO_BLOCKS) || reports(health, NO_RECEIPTS);
    let is_pending =
        if is_blocked { !node.is_previous() && has_good_copies() } else { reports(health, LACKS_BLOCKS) };
    if is_pending { Err(format!("{} lacks history: {:?}", node.name, health.notes).into()) } else { Ok(()) }
}

/// Checks whether a note of the health report contains the text.
pub(crate) fn reports(health: &Health, text: &str) -> bool {
    health.notes.iter().any(|note| note.contains(text))
}

/// Checks whether a running node reports damage that the manual allows to last until the block is pruned or the
/// ledger is replaced.
pub fn has_lasting_damage(node: &Node) -> bool {
    node.has_ever_suffered(&[Fault::FileDamage])
        && node.client.health().is_ok_and(|health| reports_lasting_damage(node, &health))
}

/// Checks whether an error is the one that the manual gives for a block with lasting damage.
pub(super) fn is_about_lasting_damage(node: &Node, error: &ClientError) -> bool {
    error.reason() == Some("busy") && has_lasting_damage(node)
}

fn reports_lasting_damage(node: &Node, health: &Health) -> bool {
    let is_pruned = || node.client.ask(&SyncOf {}).is_ok_and(|sync| sync.first_block > Height(1));
    node.has_ever_suffered(&[Fault::FileDamage])
        && (reports(health, "does not fit") || (reports(health, NO_RECEIPTS) && is_pruned()))
}

/// Checks that each node serves the final chain with its receipts from its oldest block on. The archive node has just done that.
pub(crate) fn check_blocks_are_served(world: &World, chain: &Chain) {
    for node in world.nodes_in_service().into_iter().filter(|node| node.name != ARCHIVE || node.prunes()) {
        let mut next = Height(1);
        if let Err(why) = retry(settling_limit(node), || read_blocks(node, chain, &mut next)) {
            fail("lost-block", format_args!("{} does not serve block {next}: {why}", node.name));
        }
    }
}

fn read_blocks(node: &Node, chain: &Chain, next: &mut Height) -> Result {
    let first = node.client.ask(&SyncOf {})?.first_block;
    *next = first.max(*next);
    let stride = if may_be_slow(node) { 1 } else { SAMPLE_BLOCKS };
    while let Some(expected) = chain.block(*next) {
        let receipts = BlockResults { height: At::Height(*next), prove: false };
        match node.client.block(Some(*next)).and_then(|view| Ok((view, node.client.ask(&receipts)?.value))) {
            Ok((view, results)) => {
                observations::saw_block(&node.name, &view);
                if (&view.block.header, &view.transactions)
                    != (&expected.view.block.header, &expected.view.transactions)
                    || !results
                        .receipts
                        .iter()
                        .map(|of| &of.receipt)
                        .eq(expected.receipts.iter().map(|of| &of.receipt))
                {
                    fail(
                        "wrong-answer",
                        format_args!("{} serves other contents for block {next}", node.name),
                    );
                }
            }
            Err(error) if is_about_lasting_damage(node, &error) => {}
            Err(error) => return Err(error.into()),
        }
        *next = Height(next.0 + stride).min(chain.height()).max(next.next());
    }
    Ok(())
}
