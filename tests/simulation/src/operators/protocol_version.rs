//! The votes for protocol version 4 and for a service, as in `docs/operating/upgrades.md` and `docs/building/services.md`.

use super::governance::{self, Proposal, TURN};
use super::procedure::persist;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::count;
use crate::{Result, lock};
use quorate_rpc_types::system_state::RegistrySettings;
use serde_json::Value;

/// The greatest number of proposals that the upgrade needs.
const PROPOSALS: usize = 3;

/// Takes the chain of `members` to version 4, unless it has started with that version. It starts no service.
pub(crate) fn vote_for_version_4(world: &World, members: impl Fn() -> Result<Vec<&'static Node>>) {
    let is_done = |report: &Value| report["complete"] == true || report["remaining"][0]["name"] == "service";
    upgrade(world, "the vote for version 4", members, is_done);
    count("operator: protocol version 4");
}

/// Makes a chain of version 4 run a service such as `kv:1`, with `quorate validator approve`.
pub(crate) fn vote_for_service(world: &World, service: &str) {
    let proposal = Proposal::begin(world, format!("--service {service}"));
    persist(world, &format!("the vote for {service}"), || {
        let archive = world.node(ARCHIVE)?;
        let current = archive.client.ask(&RegistrySettings::new())?.value.service;
        if current.is_none_or(|current| current.to_string() != service) {
            let apply =
                format!("validator apply {} {}", proposal.approve()?.files.join(" "), governance::sender());
            archive.run(&format!("{apply} --rpc {}", archive.url()))?;
        }
        Ok(())
    });
    count("operator: service started");
}

/// Upgrades the chain's service to the latest version that the program has.
pub(crate) fn vote_for_latest_service(world: &World) {
    upgrade(world, "the upgrade of the service", || world.validators(), |report| report["complete"] == true);
    count("operator: service upgraded");
}

/// Has the members run `quorate validator upgrade`, until `is_done` accepts one of its reports.
fn upgrade(
    world: &World,
    procedure: &str,
    members: impl Fn() -> Result<Vec<&'static Node>>,
    is_done: fn(&Value) -> bool,
) {
    let _turn = lock(&TURN);
    persist(world, procedure, || {
        let members = members()?;
        for _ in 0..PROPOSALS {
            if decide_next(&members, is_done)? {
                return Ok(());
            }
        }
        Err("too few members have approved".into())
    });
}

/// Collects the approvals of the next proposal, and submits them. Returns whether the upgrade is complete.
fn decide_next(members: &[&Node], is_done: fn(&Value) -> bool) -> Result<bool> {
    let mut submission = format!("validator upgrade {}", governance::sender());
    let mut collector = None;
    for member in members {
        let file = format!("/tmp/{}.yes", member.name);
        let own = format!("--home . --identity {} --rpc {}", member.identity_file(), member.url());
        match member.run(&format!("validator upgrade {own} --out {file}")) {
            Ok(report) if is_done(&report) => return Ok(true),
            Ok(_) => {
                submission += &format!(" {file}");
                collector.get_or_insert(member);
            }
            Err(_) => submission += &format!(" --without {}", member.name),
        }
    }
    let collector = collector.ok_or("no member can approve")?;
    Ok(is_done(&collector.run(&format!("{submission} --rpc {}", collector.url()))?))
}
