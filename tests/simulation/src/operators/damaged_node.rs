//! The remedies of `docs/operating/troubleshooting.md` for damage that a node cannot repair by itself.

use super::procedure::run_tool;
use crate::Result;
use crate::checks::recovery;
use crate::faults::damage::SNAPSHOTS;
use crate::plan::{NodePlan, Settings};
use crate::world::World;
use crate::world::genesis::GENESIS;
use crate::world::node::{Node, SETTINGS};
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, or_fail};
use serde_json::json;
use std::fs;
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The archive of a single validator's blocks.
const EXPORTED: &str = "/tmp/single-validator.archive";
/// The observer that serves that archive.
const PEER: &str = "newcomer";
/// The start of the message with which the program exits.
const ERROR: &str = "error: ";
/// The errors for which the manual blames the genesis document, although they do not name it.
const OTHER_GENESIS: [&str; 3] = ["holds the chain", "has voted on the chain", "not in the genesis document"];
/// The advice of a node whose vote log names another chain. The path of that file follows it.
const CORRECT_MARKER: &str = "write the second into ./";
/// The words before the id of the node's own chain in that message.
const OWN_CHAIN: &str = "cannot vote on the chain ";
/// The message of a pruned node that cannot continue without deleting blocks.
const NEEDS_CONSENT: &str = "peers offer only snapshots that are newer";
/// The health report of a node that finds no copy of a block.
const NO_COPY: &str = "no connected peer has supplied block";
/// The health report of a node that has set the end of its journal aside.
pub(crate) const SET_ASIDE: &str = "restarted from an earlier block";

/// Puts back the files for whose lack a node has refused to start, and returns whether there were any.
pub(crate) fn put_back_named(node: &Node, started: Duration) -> bool {
    let Some(error) = node.logged(ERROR, started) else { return false };
    let is_named = |path: &PathBuf| {
        let is_genesis = path.ends_with("genesis.json");
        error.contains(&node.relative(path))
            || (path.ends_with(SETTINGS) && node.is_setting_named_in(&error))
            || (is_genesis && OTHER_GENESIS.iter().any(|text| error.contains(text)))
            || (Fault::damage_to(path) == Fault::VoteLogDamage && error.contains("journal/votes"))
            || (Fault::damage_to(path) == Fault::KeyDamage && error.contains("`vote_record`"))
    };
    let named: Vec<_> = node.spares().into_iter().filter(is_named).collect();
    if !named.is_empty() {
        count("node: refused to start without a file");
        or_fail("putting files back", node.put_back(&named));
    }
    !named.is_empty()
}

/// Writes the chain's id into the vote log again if a node has refused its damaged copy. Returns whether that was the case.
pub(crate) fn correct_chain_marker(node: &Node, started: Duration) -> bool {
    let error = node.logged(CORRECT_MARKER, started).unwrap_or_default();
    let after = |text| error.split_once(text).map(|(_, rest)| rest.trim_end());
    // A running node has to repair the file by itself.
    let was_unable = node.has_ever_suffered(&[Fault::MarkerDamage]) || node.may_have_lost_votes();
    let marker = after(CORRECT_MARKER).filter(|marker| was_unable && node.has_suffered_in(marker));
    let (Some(marker), Some((id, _))) = (marker, after(OWN_CHAIN).and_then(|rest| rest.split_once('.')))
    else {
        return false;
    };
    count("operator: corrected the vote log's chain");
    or_fail("correcting the vote log's chain", node.write_durably(&node.home.join(marker), id.as_bytes()));
    true
}

/// Exports the blocks of a stopped single validator. Returns whether that worked.
pub(crate) fn export(node: &Node) -> bool {
    run_tool(node, &format!("ledger export --home . --to {EXPORTED} --resume"), || false).is_some()
}

/// Helps each node that has asked for it.
pub(crate) fn rescue(world: &World) -> Result {
    world.nodes_in_service().into_iter().try_for_each(agree_to_deletion)?;
    if let [single] = world.nodes()[..]
        && Path::new(EXPORTED).exists()
    {
        add_peer(world, single)?;
    }
    Ok(())
}

/// Sets `state_transfer` on a node that has lost its snapshots and asks for it. A pruned node must still regain its retained blocks.
fn agree_to_deletion(node: &Node) -> Result {
    let Some(request) = node.logged(NEEDS_CONSENT, Duration::ZERO) else { return Ok(()) };
    if !node.has_suffered_in(SNAPSHOTS) {
        fail("false-alarm", format_args!("the snapshots of {} are intact, but: {request}", node.name));
    }
    if node.setting("state_transfer") != true
        && let Some(_reservation) = node.reserve()
    {
        node.stop();
        node.set("state_transfer", true.into())?;
        node.start();
        count("operator: agreed to the deletion of blocks");
    }
    Ok(())
}

/// Gives a single validator that reports a lack of blocks a peer that has imported them. Replacing its ledger would lose
/// the blocks since the export.
fn add_peer(world: &World, node: &Node) -> Result {
    let lacks_blocks = |health| [NO_COPY, SET_ASIDE].iter().any(|text| recovery::reports(&health, text));
    if node.client.health().is_ok_and(lacks_blocks)
        && let Some(_reservation) = node.reserve()
    {
        let planned = NodePlan { name: PEER.to_owned(), is_validator: false, settings: Settings::new() };
        let peer = world.add_node(&planned, None)?;
        let key = peer.run("keys new --home . --observer")?["network"].take();
        fs::copy(GENESIS, peer.home.join("genesis.json"))?;
        peer.run(&format!("ledger import --home . --from {EXPORTED}"))?;
        node.stop();
        node.set("peers", json!([key]))?;
        node.start();
        peer.start();
        count("operator: gave a single validator a peer");
    }
    Ok(())
}
