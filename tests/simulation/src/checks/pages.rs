//! Checks that the explorer's pages agree with the node's health report.

use super::health::{INSTANT, describe};
use crate::Result;
use crate::world::node::Node;
use crate::world::timeline::{count, fail, now};
use crate::world::tokens;
use quorate_rpc_types::node::{Health, HealthStatus};
use std::time::Duration;

/// Fails if a live page or another page contradicts two equal reports around it. The first of them was requested at `asked`.
pub(super) fn check(node: &Node, health: &Health, asked: Duration) {
    for (path, claim, is_expected) in [
        ("/explorer", "✓ Healthy", health.status == HealthStatus::Ok),
        ("/explorer/blocks", "This page may be out of date", health.status.is_stale()),
    ] {
        // The previous release warns of a halt only on its overview.
        if node.is_previous() || now() >= asked + INSTANT {
            return;
        }
        let Ok(page) = load(node, path) else { continue };
        let is_shown = page.contains(claim);
        count(format_args!("pages: {claim:?} is shown: {is_shown}"));
        if is_shown != is_expected
            && node
                .client
                .health()
                .is_ok_and(|again| (again.status, again.height) == (health.status, health.height))
            && now() < asked + INSTANT
        {
            let report = describe(node, health);
            fail("wrong-page", format_args!("{path} shows {claim:?}: {is_shown}, but {report}"));
        }
    }
}

fn load(node: &Node, path: &str) -> Result<String> {
    let agent = ureq::Agent::config_builder().timeout_global(Some(INSTANT)).build().new_agent();
    let mut request = agent.get(node.url() + path);
    if let Some(authorization) = tokens::authorization() {
        request = request.header("Authorization", authorization);
    }
    Ok(request.call()?.into_body().read_to_string()?)
}
