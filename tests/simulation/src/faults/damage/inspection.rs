//! The commands of `docs/operating/ledger-tools.md` on a damaged ledger.

use crate::world::node::Node;
use crate::world::programs::Failed;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, note, now, sleep_ms};
use std::fs;

/// Runs `verify`, `stats` and `repair-index` on a stopped node, and checks them unless a new fault interferes.
pub(super) fn inspect(node: &Node) {
    // The damage must not count as a new fault.
    sleep_ms(1);
    let began = now();
    let require = |is_kept: bool, promise: &str| {
        let faults = [Fault::FAILED_CALLS, Fault::DAMAGE, &[Fault::Crash]].concat();
        if !is_kept && !node.has_suffered(&faults, began) {
            fail("ledger-tool", format_args!("{promise}, but not on {}", node.name));
        }
    };
    let run = |command: &str| {
        let result = node.run(&format!("ledger {command} --home .")).inspect_err(|error| {
            note(format!("`ledger {command}` fails on {}: {error}", node.name).replace('\n', " "));
            let code = error.downcast_ref::<Failed>().and_then(|failed| failed.status.code());
            require(code == Some(1), "damage gives the exit code 1");
            count(format_args!("operator: {command} found damage"));
        });
        result.ok()
    };
    let is_whole = run("verify").is_some();
    let stats = run("stats");
    require(stats.is_some() || !is_whole, "`stats` can read a ledger that `verify` accepts");

    let checkpoint = || fs::read(node.home.join("data/state/applied")).ok();
    let before = checkpoint();
    let rebuilt = run("repair-index");
    let has_lost_nothing = rebuilt.as_ref().map_or_else(
        || checkpoint() == before,
        |rebuilt| rebuilt["height"].as_u64() >= stats.and_then(|stats| stats["checkpoint_height"].as_u64()),
    );
    require(has_lost_nothing, "`repair-index` keeps a store that it cannot rebuild");
    if is_whole || !node.has_ever_suffered(&[Fault::FileDamage, Fault::VoteLogDamage]) {
        require(
            rebuilt.is_some() && run("verify").is_some(),
            "`repair-index` repairs any damage to the store",
        );
    }
}
