//! The vote for protocol version 4 with `quorate validator upgrade`, as in `docs/operating/upgrades.md`.

use super::governance::{self, TURN};
use super::procedure::{has_previous_release, persist};
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::{count, sleep_ms};
use crate::{Result, lock};

/// The greatest number of proposals that the upgrade needs.
const PROPOSALS: usize = 3;

/// Waits until no node runs the previous release, and then takes the chain of `members` to version 4.
pub(crate) fn vote_for_version_4(world: &World, members: impl Fn() -> Result<Vec<&'static Node>>) {
    while has_previous_release(world) {
        sleep_ms(100);
    }
    let _turn = lock(&TURN);
    persist(world, "the vote for version 4", || {
        let members = members()?;
        for _ in 0..PROPOSALS {
            if decide_next(&members)? {
                return Ok(());
            }
        }
        Err("too few members have approved".into())
    });
    count("operator: protocol version 4");
}

/// Collects the approvals of the next proposal, and submits them. Returns whether the upgrade is complete.
fn decide_next(members: &[&Node]) -> Result<bool> {
    let mut submission = format!("validator upgrade {}", governance::sender());
    let mut collector = None;
    for member in members {
        let file = format!("/tmp/{}.yes", member.name);
        let own = format!("--home . --identity {} --rpc {}", member.identity_file(), member.url());
        match member.run(&format!("validator upgrade {own} --out {file}")) {
            Ok(report) if report["complete"] == true => return Ok(true),
            Ok(_) => {
                submission += &format!(" {file}");
                collector.get_or_insert(member);
            }
            Err(_) => submission += &format!(" --without {}", member.name),
        }
    }
    let collector = collector.ok_or("no member can approve")?;
    Ok(collector.run(&format!("{submission} --rpc {}", collector.url()))?["complete"] == true)
}
