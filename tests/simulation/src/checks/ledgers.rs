//! Stops the nodes, and checks what they have left behind.

use crate::Result;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::programs::Failed;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail};
use std::time::Duration;

/// The messages with which a node accuses another.
const ACCUSATIONS: [&str; 3] =
    ["equivocation detected", "banned a peer that violated the protocol", "are running with the same key"];

pub(crate) fn check(world: &World) -> Result {
    let nodes = world.nodes_in_service();
    nodes.iter().for_each(|node| node.stop());
    check_accusations(world);
    for node in nodes {
        let execute = if node.name == ARCHIVE { "--execute" } else { "" };
        let Err(error) = node.run(&format!("ledger verify --home . {execute}")) else { continue };
        let failed = error.downcast::<Failed>()?;
        // A node cannot repair damage that it has not read yet.
        if failed.status.code() != Some(1) || !node.has_suffered(Fault::DAMAGE, Duration::ZERO) {
            fail("ledger-verify", format_args!("{}: {failed}", node.name));
        }
        count("node: stopped with damage");
    }
    Ok(())
}

fn check_accusations(world: &World) {
    if world.has_suffered(&[Fault::Cloned, Fault::VoteLogDamage], Duration::ZERO) {
        return;
    }
    for node in world.nodes() {
        let logged = ACCUSATIONS.iter().find_map(|message| node.logged(message, Duration::ZERO));
        let evidence =
            std::fs::read_dir(node.home.join("data/evidence")).into_iter().flatten().flatten().next();
        if let Some(accusation) = logged.or(evidence.map(|file| file.path().display().to_string())) {
            fail("accusation", format_args!("{} accuses an honest node: {accusation}", node.name));
        }
    }
}
