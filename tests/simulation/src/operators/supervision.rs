//! A proactive recovery, as in `docs/operating/proactive-recovery.md`.

use super::procedure::persist;
use crate::Result;
use crate::activity::Activity;
use crate::faults::any_crash;
use crate::faults::damage::{Harm, corrupt_value};
use crate::plan::{ARCHIVE, Choose, LENGTH_MS, Plan};
use crate::workloads::service::{LASTING_VALUE, Service};
use crate::world::World;
use crate::world::conditions::impose;
use crate::world::files::list;
use crate::world::node::Node;
use crate::world::service::Launch;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, fail, now, or_fail, sleep_ms, wait_until};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Link, Request};
use quorate_rpc_types::recovery::{Recovered, RecoveryOf, Supervised};
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::fs;
use std::thread;
use std::time::Duration;

/// The time for which the operator waits for another step to release the node.
const RESERVE_LIMIT: Duration = Duration::from_secs(4);
/// The time in which a recovery gives up on a journal that no peer repairs.
const GIVE_UP_LIMIT: Duration = Duration::from_secs(14);

/// Puts a validator under `quorate supervise` for the rest of the run, and requests a recovery.
///
/// The node stays reserved, because the supervisor ignores other steps' changes of its settings and its program.
#[derive(Serialize, Deserialize)]
pub(super) struct ProactiveRecovery {
    node: String,
    /// Whether the supervisor may submit the key rotation through the archive node.
    via: bool,
    /// A crash of the host, with its time since the request in milliseconds.
    interruption: Option<(Crash, u64)>,
    #[serde(default)]
    mishap: Option<Mishap>,
}

/// Something that happens to a node just before its recovery.
#[derive(Clone, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Mishap {
    Damage(Harm),
    /// The journal is damaged while no peer is reachable, so the supervisor must move it aside.
    DamageWithoutPeers,
    /// The consensus key's file becomes empty.
    LostKey,
    /// A value of the workload `service` is changed in the state store.
    CorruptValue,
}

impl Activity for ProactiveRecovery {
    const NAME: &str = "proactive_recovery";
    const SHARE: f64 = 0.2;
    const LONE_SHARE: f64 = 0.0;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let mut validators: Vec<_> =
            plan.nodes.iter_mut().filter(|node| node.is_validator && node.name != ARCHIVE).collect();
        let node = validators.swap_remove(random.index(validators.len()));
        let mut name = node.name.clone();
        let mut mishap = None;
        // The history is at risk only on a node that has pruned, and has blocks below its older snapshot.
        if random.chance(0.7) {
            node.settings.insert("history".to_owned(), json!(true));
            node.settings.insert("retain_blocks".to_owned(), json!(random.pick(&[25, 35])));
            plan.settings.insert("base_distance_bytes".to_owned(), json!(8_192));
        } else if random.chance(0.8) {
            name = plan.victim();
            let [journal, store] = [Harm::to_journal(&name), Harm::to_store(&name)].map(Mishap::Damage);
            mishap = Some(random.pick(&[journal, store, Mishap::DamageWithoutPeers, Mishap::LostKey]));
        }
        if plan.steps.iter().any(|step| step.run == Service::NAME) && random.chance(0.5) {
            mishap = Some(Mishap::CorruptValue);
        }
        let crash = (any_crash(random), random.below(800));
        let step = Self {
            node: name,
            via: random.chance(0.5),
            // Outside a recovery, a node does not start with a damaged key.
            interruption: (random.chance(0.3) && !matches!(mishap, Some(Mishap::LostKey))).then_some(crash),
            mishap,
        };
        plan.add(random.between(4_000, 9_000), step);
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        let Some(_reservation) = node.reserve_within(RESERVE_LIMIT) else { return Ok(()) };
        // A supervisor would refuse the program of a later upgrade.
        if node.is_previous() || !node.claim_rotation() {
            return Ok(());
        }
        let _supervised = node.suffer(Fault::Reconfigured);
        let via = if self.via { format!("--via {}", world.node(ARCHIVE)?.url()) } else { String::new() };
        node.stop();
        let supervisor = Some(format!("--every 28d {} {via}", node.rotation_options()));
        node.set_launch(Launch { supervisor, ..node.launch() });
        node.start();
        wait_until(Duration::from_secs(2), || node.client.live().is_ok());

        let began = now();
        let mishap = self.mishap.as_ref().filter(|_| world.is_archive_complete());
        if let Some(mishap) = mishap {
            mishap.inflict(world, node)?;
        }
        // A request lasts as long as its recovery, which this step does not always await.
        let is_requested = matches!(mishap, Some(Mishap::CorruptValue));
        let mut request = thread::spawn(move || {
            if !is_requested {
                request_recovery(node);
            }
        });
        if matches!(mishap, Some(Mishap::DamageWithoutPeers)) {
            or_fail("cutting a node off", cut_off(world, node));
        }
        if let Some((crash, after_ms)) = self.interruption {
            sleep_ms(after_ms);
            or_fail("interrupting the recovery", node.crash(crash, 0));
            count("operator: proactive recovery interrupted");
            node.start();
        }
        let recovered = persist(world, &format!("the proactive recovery of {}", node.name), || {
            // Such a node would have to wait for ten minutes, or for ever.
            if node.may_have_lost_votes() || !node.is_validator(world)? {
                node.stop();
                return Ok(None);
            }
            if waits_for_second_rotation(node, began) {
                count("operator: proactive recovery interrupted after its rotation");
                return Ok(None);
            }
            let supervised = report(node)?;
            if supervised.stage.is_none() && supervised.last.is_none() && request.is_finished() {
                request = thread::spawn(move || request_recovery(node));
            }
            let recovered = supervised.last.ok_or(format!("its stage is {:?}", supervised.stage))?;
            Ok(Some(request.is_finished().then_some(recovered).ok_or("`supervise --now` is still running")?))
        });
        if let Some(recovered) = recovered {
            check(world, node, &recovered, began);
        }
        world.pause(LENGTH_MS);
        if node.may_have_lost_votes() {
            node.stop();
        }
        Ok(())
    }
}

impl Mishap {
    fn inflict(&self, world: &World, node: &Node) -> Result {
        let random = &mut world.random(ProactiveRecovery::NAME);
        match self {
            Self::Damage(harm) => harm.inflict_on_copy(node, random),
            Self::DamageWithoutPeers => Harm::to_journal(&node.name).inflict_on_copy(node, random),
            Self::LostKey => {
                drop(node.suffer(Fault::VoteLogDamage));
                for key in list(&node.home.join("keys")) {
                    if key.to_string_lossy().contains("/consensus") {
                        fs::write(key, "")?;
                    }
                }
                // The recovery replaces the key, so the operator need not.
                sleep_ms(1);
                node.forget_old_votes();
            }
            // A running node might overwrite the damage from its cache, or repair it before the recovery begins.
            Self::CorruptValue => {
                node.stop();
                corrupt_value(node, LASTING_VALUE);
                request_recovery(node);
                node.start();
            }
        }
        Ok(())
    }
}

/// Keeps the peers' packets from a recovering node, until its ledger has passed the check or is moved aside.
fn cut_off(world: &World, node: &Node) -> Result {
    let _replaced = node.suffer(Fault::LedgerReplaced);
    let mut conditions = Vec::new();
    for host in world.nodes() {
        let cut = Request::Link(node.name.clone(), Link { loss: 1.0, ..Link::default() });
        let imposed = (host.name != node.name).then(|| impose(&host.name, cut)).transpose()?;
        conditions.push((host.suffer(Fault::Network), imposed));
    }
    let began = now();
    let ends = ["moved the unusable ledger aside", "verified a part of the ledger"];
    wait_until(GIVE_UP_LIMIT, || ends.iter().any(|end| node.logged(end, began).is_some()));
    Ok(())
}

/// Checks whether a fault has made the recovery start over after its key rotation, so that it takes ten minutes.
fn waits_for_second_rotation(node: &Node, began: Duration) -> bool {
    node.logged("only once in ten minutes", began).is_some()
        && [&[Fault::Crash, Fault::Exit], Fault::FAILED_CALLS, Fault::DAMAGE]
            .iter()
            .any(|faults| node.has_suffered(faults, began))
}

/// Runs `supervise --now`. Its failure does not matter, because the supervisor's report shows what has happened.
fn request_recovery(node: &Node) {
    let _ = node.run(&format!("supervise --dir {}.supervisor --now", node.home.display()));
}

fn report(node: &Node) -> Result<Supervised> {
    let seats = node.client.ask(&RecoveryOf {})?.seats;
    let own = seats.into_iter().find(|seat| seat.name == node.name);
    Ok(own.and_then(|seat| seat.supervised).ok_or("the node reports no supervisor")?)
}

/// Checks that the validator has new keys, and that the recovery has raised no false alarm.
fn check(world: &World, node: &Node, recovered: &Recovered, began: Duration) {
    count("operator: proactive recovery");
    let has_left = persist(world, "finding the keys of a proactive recovery", || {
        let has_left = !node.is_validator(world)?;
        Ok((has_left || node.rotated_keys(world)?.is_some())
            .then_some(has_left)
            .ok_or("they are the old ones")?)
    });
    let is_suspect = has_left
        || node.has_ever_suffered(&[Fault::VoteLogDamage])
        || node.has_ever_suffered(Fault::DAMAGE)
        || node.has_ever_suffered(Fault::FAILED_CALLS)
        || node.has_suffered(&[Fault::Freeze], began);
    // Every recovery removes a newcomer's descriptor.
    for finding in recovered.mended.iter().filter(|finding| !finding.contains("peers/")) {
        count("operator: proactive recovery with a finding");
        if !is_suspect {
            fail(
                "false-alarm",
                format_args!("the recovery of the intact node {} found: {finding}", node.name),
            );
        }
        if finding.contains("moved aside") {
            drop(node.suffer(Fault::LedgerReplaced));
        }
    }
}
