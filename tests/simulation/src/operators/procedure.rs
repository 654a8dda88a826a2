//! The parts that the procedures of the manual share.

use crate::Result;
use crate::checks::recovery;
use crate::plan::{ARCHIVE, LENGTH_MS};
use crate::world::World;
use crate::world::timeline::{fail, note, plan_time, sleep_ms};
use serde_json::Value;
use std::time::Duration;

/// The time in the plan at which even the longest outage has ended.
const FAULTS_END: Duration = Duration::from_millis(LENGTH_MS + 5_000);
/// The pause before an operator repeats a procedure.
const REPEAT_MS: u64 = 700;

/// Repeats a procedure until it succeeds, which it must do soon after the faults have ended.
pub(super) fn persist<T>(world: &World, procedure: &str, mut attempt: impl FnMut() -> Result<T>) -> T {
    let calm = plan_time().max(FAULTS_END);
    let mut reported = String::new();
    loop {
        let error = match attempt() {
            Ok(done) => return done,
            Err(error) => format!("{procedure} is not complete: {error}"),
        };
        if plan_time() > calm + recovery::limit(world) {
            fail("procedure", error);
        }
        if error != reported {
            note(error.lines().collect::<Vec<_>>().join(" "));
            reported = error;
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

/// Checks whether a node runs the previous release, in which a rotation can cut a running validator off.
pub(super) fn has_previous_release(world: &World) -> bool {
    world.nodes().iter().any(|node| node.is_previous())
}
