//! The remedy for an archive node that has missed the key rotation of the only other one, as in
//! `docs/operating/state-sync.md`.

use super::procedure::start_options;
use crate::Result;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::suffering::Fault;
use crate::world::timeline::count;

/// The message of a node whose connected peers lack its next block.
const STRANDED: &str = "its peers have pruned the blocks below";

/// Restarts the archive node with the validators' current network keys, if its log asks for that.
pub(crate) fn rescue(world: &World) -> Result {
    let archive = world.node(ARCHIVE)?;
    let stranded = archive.last_logged(STRANDED);
    if stranded.is_zero() || archive.has_suffered(Fault::RESTARTS, stranded) {
        return Ok(());
    }
    let mut others = world.nodes_in_service();
    others.retain(|node| {
        node.name != ARCHIVE && !node.prunes() && node.has_ever_suffered(&[Fault::Reconfigured])
    });
    let mut statuses = others
        .into_iter()
        .filter_map(|node| node.run(&format!("validator status --rpc {}", node.url())).ok());
    if let Some(status) = statuses.next()
        && let Some(_reservation) = archive.reserve()
    {
        archive.stop();
        archive.set_start_options(&start_options(&status)?);
        archive.start();
        count("operator: named an archive node with --peer");
    }
    Ok(())
}
