//! Checks that no validator has rejected the proposal of an honest primary, which a view change would otherwise hide.

use crate::world::World;
use crate::world::suffering::Fault;
use crate::world::timeline::fail;
use std::time::Duration;

/// The messages that blame a proposal. The logs are searched, because a restart resets the metric.
const REJECTIONS: [&str; 2] = ["refused a proposed block", "far more disk writes than its size justifies"];

pub(crate) fn check(world: &World) {
    // A node with a damaged store may propose an invalid block, or misjudge a valid one.
    if world.has_ever_suffered(&[Fault::StoreDamage]) {
        return;
    }
    for node in world.nodes() {
        if let Some(line) = REJECTIONS.iter().find_map(|message| node.logged(message, Duration::ZERO)) {
            fail("invalid-proposal", format_args!("{}: {line}", node.name));
        }
    }
}
