//! Checks that no validator has rejected the proposal of an honest primary, which a view change would otherwise hide.

use super::recovery;
use crate::Result;
use crate::world::World;
use crate::world::node::{Node, REQUEST_TIMEOUT};
use crate::world::suffering::Fault;
use crate::world::timeline::{fail, retry};
use std::time::Duration;

const METRIC: &str = "quorate_invalid_proposals_total";
/// The faults with which a node may propose an invalid block, or misjudge a valid one.
const EXCUSES: [Fault; 2] = [Fault::StoreDamage, Fault::Previous];

pub(crate) fn check(world: &World) {
    if world.has_ever_suffered(&EXCUSES) {
        return;
    }
    for node in world.nodes_in_service() {
        match retry(recovery::settling_limit(node), || read_metric(node)) {
            Ok(0) => {}
            Ok(rejected) => {
                let line = node.logged("a proposed block", Duration::ZERO).unwrap_or_default();
                fail("invalid-proposal", format_args!("{} has rejected {rejected} blocks: {line}", node.name))
            }
            Err(error) => fail("no-answer", format_args!("{} does not report {METRIC}: {error}", node.name)),
        }
    }
}

fn read_metric(node: &Node) -> Result<u64> {
    let request = ureq::get(node.url() + "/metrics").config().timeout_global(Some(REQUEST_TIMEOUT)).build();
    let text = request.call()?.body_mut().read_to_string()?;
    Ok(text.lines().find_map(|line| line.strip_prefix(METRIC)).ok_or("it is missing")?.trim().parse()?)
}
