//! Stops the nodes, and checks what they have left behind.

use super::{recovery, repair};
use crate::Result;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::node::Node;
use crate::world::programs::Failed;
use crate::world::suffering::Fault;
use crate::world::timeline::{fail, retry};
use quorate_rpc_types::epochs::EpochView;
use std::time::Duration;

/// The messages with which a node accuses another.
const ACCUSATIONS: [&str; 3] =
    ["equivocation detected", "banned a peer that violated the protocol", "are running with the same key"];

pub(crate) fn check(world: &World) -> Result {
    let epochs = retry(recovery::limit(world), || world.epochs())?;
    repair::check(world)?;
    let nodes = world.nodes_in_service();
    nodes.iter().for_each(|node| node.stop());
    check_accusations(world, &epochs)?;
    for node in nodes.into_iter().filter(|node| !repair::may_stay_damaged(node)) {
        if let Some(report) = verify(node)? {
            fail("ledger-verify", format_args!("{}: {report}", node.name));
        }
    }
    Ok(())
}

/// Verifies the ledger of a stopped node, and returns the report if it is damaged.
pub(super) fn verify(node: &Node) -> Result<Option<Failed>> {
    let execute = if node.name == ARCHIVE { "--execute" } else { "" };
    let Err(error) = node.run(&format!("ledger verify --home . {execute}")) else { return Ok(None) };
    let failed = error.downcast::<Failed>()?;
    if failed.status.code() != Some(1) {
        fail("ledger-verify", format_args!("{}: {failed}", node.name));
    }
    Ok(Some(*failed))
}

/// Checks that evidence names only a validator with lost or copied votes, and that no log accuses anyone without one.
fn check_accusations(world: &World, epochs: &[EpochView]) -> Result {
    let victim = world.node(&world.plan.victim())?;
    let is_faulty = victim.has_suffered(&[Fault::Cloned, Fault::VoteLogDamage], Duration::ZERO);
    let against_victim = epochs.iter().filter(|_| is_faulty).filter_map(|epoch| {
        let index = epoch.names.iter().position(|name| *name == victim.name)?;
        Some(format!("epoch-{}-validator-{index}-", epoch.epoch))
    });
    let against_victim: Vec<_> = against_victim.collect();
    for node in world.nodes() {
        let logged = ACCUSATIONS.iter().find_map(|message| node.logged(message, Duration::ZERO));
        let files = std::fs::read_dir(node.home.join("data/evidence")).into_iter().flatten().flatten();
        let mut files = files.map(|file| file.file_name().display().to_string());
        let evidence = files.find(|file| {
            file.starts_with("epoch-") && !against_victim.iter().any(|start| file.starts_with(start))
        });
        if let Some(accusation) = logged.filter(|_| !is_faulty).or(evidence) {
            fail("accusation", format_args!("{} accuses an honest node: {accusation}", node.name));
        }
    }
    Ok(())
}
