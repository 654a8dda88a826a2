//! The next start of a node whose settings, keys or vote log were damaged, which is when such damage takes effect.

use crate::Result;
use crate::checks::access;
use crate::checks::exits::REWRITE_LIMIT;
use crate::operators::stranded_validator::STRANDED;
use crate::world::conditions::{Imposed, impose};
use crate::world::node::Node;
use crate::world::suffering::{Fault, Suffering};
use crate::world::timeline::{count, fail, now, sleep_ms, wait_until};
use crate::world::{World, tokens};
use quorate_kernel::control::{Crash, FIRST_HOST, Link, Request};
use std::time::Duration;

/// The time in which a node starts, even if it first refuses to for each of several files.
const START_LIMIT: Duration = Duration::from_secs(10);
/// The pause before each request without a token to a node that runs with wrong files.
const PROBE_PAUSE_MS: u64 = 250;
/// The time in which a node suspends its tokens. They outlast their file by five seconds.
const SUSPENSION_LIMIT: Duration = Duration::from_millis(6_500);
/// The faults that cannot keep a validator from voting once it runs again.
const HARMLESS: [Fault; 5] =
    [Fault::Stop, Fault::Exit, Fault::SetupDamage, Fault::SideDamage, Fault::TokensForgotten];

/// Keeps the clients from a node with wrong settings, as a load balancer would. The checks of its answers assume the right ones.
pub(super) fn cut_off_clients(node: &Node) -> Result<(Suffering<'_>, Imposed)> {
    let cut = Request::Link(node.name.clone(), Link { loss: 1.0, ..Link::default() });
    Ok((node.suffer(Fault::SetupDamage), impose(FIRST_HOST, cut)?))
}

/// Excuses an open API while a node has neither its tokens nor its record of them, which makes it look like a new node.
pub(super) fn excuse_forgotten_tokens(node: &Node) -> Option<Suffering<'_>> {
    let is_destroyed = |name: &str| node.has_suffered_in(name) && !node.home.join(name).exists();
    let is_forgotten = is_destroyed(tokens::FILE) && is_destroyed("data/requires-tokens");
    is_forgotten.then(|| node.suffer(Fault::TokensForgotten))
}

/// Restarts a node that has run with damaged files since the given time.
pub(super) fn restart(world: &World, node: &Node, damaged: Duration) -> Result {
    let has_only = |fault| node.has_suffered_only(&[fault, Fault::Network], damaged);
    if has_only(Fault::SetupDamage)
        && now() > damaged + SUSPENSION_LIMIT
        && node.spares() == [node.home.join(tokens::FILE)]
        && !node.home.join(tokens::FILE).exists()
    {
        access::check_suspension(node);
        check_votes(world, node);
    }
    if has_only(Fault::OpenVoteLogDamage) {
        std::thread::sleep(REWRITE_LIMIT);
    }
    if !node.is_in_service() {
        return Ok(());
    }
    // A clean stop would give the node a last chance to write its vote log again.
    if has_only(Fault::OpenVoteLogDamage) && node.has_sound_host(damaged) {
        node.crash(Crash::PowerLoss, 0)?;
        count("node: lost power after damage to its vote log");
    } else {
        node.stop();
    }
    node.start();
    Ok(())
}

/// Lets a node that has just started run with the files that it accepts, and then puts the right ones back.
///
/// A node cannot know that a valid file is the wrong one, so its operator notices that from its behaviour.
pub(super) fn correct_files(world: &World, node: &Node) -> Result {
    let is_up = || access::status_of(node, "/livez").is_ok();
    wait_until(START_LIMIT, || node.spares().is_empty() || !node.is_in_service() || is_up());
    let spares = node.spares();
    if spares.is_empty() {
        return Ok(());
    }
    if is_up() {
        count("node: ran with a wrong or missing file");
        if spares.iter().all(|path| Fault::damage_to(path) == Fault::VoteLogDamage) {
            fail("lost-votes", format_args!("{} has started without its vote log", node.name));
        }
        for turn in 0..access::PROBES.len() {
            sleep_ms(PROBE_PAUSE_MS);
            access::check(node, turn);
        }
        if spares == [node.home.join(tokens::FILE)] {
            check_votes(world, node);
        }
    }
    let was_in_service = node.is_in_service();
    node.stop();
    node.put_back(&spares)?;
    if was_in_service {
        node.start();
    }
    Ok(())
}

/// Checks that a node without its tokens becomes ready, and that the others count it as voting.
fn check_votes(world: &World, node: &Node) {
    let is_counted_by = |other: &Node| {
        other.client.health().is_ok_and(|health| {
            health.absent.iter().all(|absent| absent.name != node.name)
                || health.reason.is_some_and(|reason| reason.contains(STRANDED))
        })
    };
    let is_calm = || world.nodes().iter().all(|node| node.has_suffered_only(&HARMLESS, Duration::ZERO));
    let witness = world.nodes().into_iter().find(|other| !other.has_ever_suffered(&[Fault::SetupDamage]));
    let votes = || {
        access::status_of(node, "/readyz?quorum=true").is_ok_and(|status| status == 200)
            && witness.is_none_or(is_counted_by)
    };
    if votes() || (is_calm() && wait_until(START_LIMIT, votes)) {
        count("access: voted without its tokens");
    } else if is_calm() {
        fail("closed-node", format_args!("{} is not ready or does not vote without its tokens", node.name));
    }
}
