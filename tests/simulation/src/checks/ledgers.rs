//! Stops the nodes, and checks what they have left behind.

use super::{recovery, repair};
use crate::Result;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::files::list;
use crate::world::node::Node;
use crate::world::programs::Failed;
use crate::world::suffering::Fault;
use crate::world::timeline::{fail, retry};
use quorate_rpc_types::epochs::EpochView;

/// The messages with which a node accuses another.
const ACCUSATIONS: [&str; 3] =
    ["equivocation detected", "banned a peer that violated the protocol", "are running with the same key"];

pub(crate) fn check(world: &World) -> Result {
    let epochs = retry(recovery::limit(world), || world.epochs())?;
    repair::check(world)?;
    let nodes = world.nodes_in_service();
    let whole: Vec<_> = nodes.iter().filter(|node| !recovery::has_lasting_damage(node)).collect();
    // A primary hands over to the next validator, so the other order would cause a view change for each node.
    nodes.iter().rev().for_each(|node| node.stop());
    check_accusations(world, &epochs)?;
    for node in whole {
        if let Some(report) = verify(node)? {
            fail("ledger-verify", format_args!("{}: {report}", node.name));
        }
    }
    Ok(())
}

/// Verifies the ledger of a stopped node, and returns the report if it is damaged.
pub(super) fn verify(node: &Node) -> Result<Option<Failed>> {
    let execute = if node.name == ARCHIVE && !node.prunes() { "--execute" } else { "" };
    let Err(error) = node.run(&format!("ledger verify --home . {execute}")) else { return Ok(None) };
    let failed = error.downcast::<Failed>()?;
    if failed.status.code() != Some(1) {
        fail("ledger-verify", format_args!("{}: {failed}", node.name));
    }
    Ok(Some(*failed))
}

/// Checks that evidence and logs accuse only a validator with lost or copied votes.
fn check_accusations(world: &World, epochs: &[EpochView]) -> Result {
    let victim = world.node(&world.plan.victim())?;
    let is_faulty = victim.has_ever_suffered(&[Fault::Cloned, Fault::VoteLogDamage]);
    let marks = if is_faulty { marks_of(victim, epochs) } else { Vec::new() };
    let is_against_other = |text: &String| !marks.iter().any(|mark| format!("{text} ").contains(mark));
    for node in world.nodes() {
        let is_confused = is_faulty && (node.name == victim.name || node.has_ever_suffered(&[Fault::Cloned]));
        let lines = ACCUSATIONS.iter().filter(|_| !is_confused).flat_map(|message| node.all_logged(message));
        let files = ["data/evidence", "data/evidence/acknowledged"].map(|name| list(&node.home.join(name)));
        let files = files.into_iter().flatten().map(|path| path.display().to_string());
        if let Some(accusation) =
            lines.chain(files.filter(|path| path.contains("/epoch-"))).find(is_against_other)
        {
            fail("accusation", format_args!("{} accuses an honest node: {accusation}", node.name));
        }
    }
    Ok(())
}

/// Returns the texts with which logs and the names of evidence files refer to a validator.
fn marks_of(validator: &Node, epochs: &[EpochView]) -> Vec<String> {
    let mut marks =
        vec![format!("that of {}", validator.name), format!("peer={}", validator.first_network_key())];
    for epoch in epochs {
        if let Some(index) = epoch.names.iter().position(|name| *name == validator.name) {
            marks
                .extend([format!("epoch-{}-validator-{index}-", epoch.epoch), format!("validator={index} ")]);
        }
        let joined = epoch.change.iter().filter_map(|change| change.joined.as_ref());
        marks.extend(
            joined.filter(|keys| *keys.name == *validator.name).map(|keys| format!("peer={}", keys.network)),
        );
    }
    marks
}
