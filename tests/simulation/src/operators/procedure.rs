//! The parts that the procedures of the manual share.

use super::stranded_validator;
use crate::Result;
use crate::checks::recovery;
use crate::faults::{LONE_CLOCK_AHEAD, any_crash};
use crate::plan::{ARCHIVE, Choose, LENGTH_MS, Plan};
use crate::world::World;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{fail, note, now, plan_time, sleep_ms};
use quorate_kernel::Random;
use quorate_kernel::control::{Crash, Request, request};
use quorate_types::Height;
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::fs;
use std::sync::MutexGuard;
use std::time::Duration;

/// The time in the plan at which even the longest outage has ended.
const FAULTS_END: Duration = Duration::from_millis(LENGTH_MS + 5_000);
/// The pause before an operator repeats a procedure.
const REPEAT_MS: u64 = 700;

/// A crash of a host at one of its next disk operations.
#[derive(Clone, Copy, Serialize, Deserialize)]
pub(super) struct Interruption {
    pub(super) crash: Crash,
    pub(super) at_operation: u32,
}

impl Interruption {
    pub(super) fn sometimes(random: &mut Random) -> Option<Self> {
        let crash = any_crash(random);
        let latest = random.pick(&[20, 100]);
        random.chance(0.5).then(|| Self { crash, at_operation: random.between(1, latest) as u32 })
    }
}

/// Repeats a procedure until it succeeds, which it must do soon after the faults have ended.
pub(crate) fn persist<T>(world: &World, procedure: &str, mut attempt: impl FnMut() -> Result<T>) -> T {
    let calm = plan_time().max(FAULTS_END);
    let mut reported = String::new();
    loop {
        let error = match attempt() {
            Ok(done) => return done,
            Err(error) => format!("{procedure} is not complete: {error}"),
        };
        let is_chain_ahead = error.contains("quota_spent")
            && world.plan.has_one_validator()
            && world.has_ever_suffered(&[Fault::Clock]);
        if plan_time() > calm + recovery::limit(world) + LONE_CLOCK_AHEAD * is_chain_ahead.into() {
            fail("procedure", error);
        }
        if error != reported {
            note(error.lines().collect::<Vec<_>>().join(" "));
            reported = error;
        }
        if plan_time() > calm {
            stranded_validator::rescue(world);
        }
        sleep_ms(REPEAT_MS);
    }
}

/// Returns the options for the first start of a node without a ledger, from `validator status`.
pub(super) fn first_start_options(world: &World) -> Result<String> {
    let archive = world.node(ARCHIVE)?;
    start_options(&archive.run(&format!("validator status --rpc {}", archive.url()))?)
}

/// Returns the options for `quorate node` that a command has printed.
pub(super) fn start_options(result: &Value) -> Result<String> {
    let options: Vec<String> = serde_json::from_value(result["start_with"].clone())?;
    Ok(options.join(" "))
}

/// Runs a command on the node's host. It may fail only because of a fault, or if `is_excused` says so.
pub(super) fn run_tool(node: &Node, arguments: &str, is_excused: impl Fn() -> bool) -> Option<Value> {
    let started = now();
    let result = node.run(arguments).inspect_err(|error| {
        let text = format!("`{arguments}` fails on {}: {error}", node.name);
        if node.has_sound_host(started) && !is_excused() {
            fail("ledger-tool", text);
        }
        note(text);
    });
    result.ok()
}

/// Runs a command on a stopped node's host, which crashes during the command or else just after it.
pub(super) fn run_interrupted(
    node: &Node,
    arguments: &str,
    interruption: Option<Interruption>,
) -> Result<Option<Value>> {
    let Some(Interruption { crash, at_operation }) = interruption else {
        return Ok(run_tool(node, arguments, || false));
    };
    request(&node.name, &Request::Crash(crash, at_operation))?;
    let result = run_tool(node, arguments, || false);
    node.crash(crash, 0)?;
    // The crash must not excuse what follows.
    sleep_ms(100);
    Ok(result)
}

/// Flips a bit in a file or cuts its end off, but spares the given number of bytes at its start.
pub(super) fn spoil(path: &str, spared: usize, random: &mut Random) -> Result {
    let mut bytes = fs::read(path)?;
    let offset = spared + random.index(bytes.len() - spared);
    if random.chance(0.3) {
        bytes.truncate(offset);
    } else {
        bytes[offset] ^= 1 << random.below(8);
    }
    Ok(fs::write(path, bytes)?)
}

/// Returns a height from a command's result.
pub(super) fn height_in(result: &Value, field: &str) -> Result<Height> {
    Ok(Height::deserialize(&result[field])?)
}

/// Returns a node that may lose its ledger.
pub(super) fn pick_replaceable(random: &mut Random, plan: &Plan) -> String {
    let mut names = plan.names();
    names.retain(|name| name != ARCHIVE);
    random.pick(&names)
}

/// Moves the ledger of a stopped node out of its way, and leaves the vote log in place.
pub(super) fn move_ledger_aside(node: &Node) -> Result {
    let data = node.home.join("data");
    let old = data.join(format!("old-{}", now().as_nanos()));
    fs::create_dir_all(&old)?;
    for (from, to) in [("chain", "chain"), ("state", "state"), ("journal/chain", "journal")] {
        // Damage may have deleted it.
        if data.join(from).exists() {
            fs::rename(data.join(from), old.join(to))?;
        }
    }
    request(&node.name, &Request::Sync)?;
    Ok(())
}

/// Gives a node the options for a first start, if the archive node responds.
pub(super) fn trust_archive(world: &World, node: &Node) {
    if let Ok(options) = first_start_options(world) {
        node.set_start_options(&options);
    }
}

/// Reserves a node whose ledger is to be deleted, unless it has a supervisor or may have the only copy of a block.
pub(super) fn reserve_ledger<'a>(world: &World, node: &'a Node) -> Option<MutexGuard<'a, ()>> {
    node.reserve().filter(|_| node.launch().supervisor.is_none() && world.is_archive_complete())
}
