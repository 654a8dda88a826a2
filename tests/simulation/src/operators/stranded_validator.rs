//! The remedy for a validator that has left the view alone, as in `docs/operating/troubleshooting.md`.

use crate::Result;
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::{count, sleep_ms};
use quorate_rpc_types::recovery::RecoveryOf;

/// The cause that the other validators report.
pub(crate) const STRANDED: &str = "it waits for the next view change";
/// The time in which a new view gets its first block, even on an idle chain. The reports change only then.
const FIRST_BLOCK_MS: u64 = 3_000;

/// Restarts the primary, if a health report asks for a view change.
pub(crate) fn rescue(world: &World) {
    let reports = |node: &&Node| {
        node.client.health().is_ok_and(|health| health.reason.is_some_and(|why| why.contains(STRANDED)))
    };
    if let Some(witness) = world.nodes_in_service().into_iter().find(reports)
        && let Ok(primary) = primary_of(world, witness)
        && let Some(_reservation) = primary.reserve()
    {
        primary.stop();
        primary.start();
        count("operator: forced a view change");
        sleep_ms(FIRST_BLOCK_MS);
    }
}

fn primary_of(world: &World, node: &Node) -> Result<&'static Node> {
    let primary = node.client.status()?.primary;
    let seats = node.client.ask(&RecoveryOf {})?.seats;
    world.node(&seats.iter().find(|seat| seat.validator == primary).ok_or("the set has changed")?.name)
}
