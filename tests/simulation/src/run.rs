//! Carries out a plan. This is the first program inside the simulated kernel.

use crate::Result;
use crate::activity::{FinalCheck, Kind};
use crate::checks::chain::Chain;
use crate::checks::{audit, health, history, ledgers, observations, proposals, recovery, retention};
use crate::operators::{damaged_node, stranded_archive};
use crate::plan::{Plan, Step};
use crate::world::genesis::Genesis;
use crate::world::timeline::{self, fail, note, now, or_fail, sleep_ms};
use crate::world::{World, programs};
use std::thread;
use std::time::Duration;

/// The time after which a step that is still running counts as stuck.
const STEPS_LIMIT: Duration = Duration::from_secs(200);

/// Runs the plan that the kernel provides, prints the timeline and the verdict, and exits.
///
/// `environment` holds the `NAME=VALUE` pairs for every `quorate` process.
pub(crate) fn main(environment: Vec<String>) -> ! {
    timeline::now();
    std::panic::set_hook(Box::new(|panic| fail("simulator", panic)));
    programs::set_environment(environment);
    or_fail("the run", run());
    timeline::finish(None)
}

fn run() -> Result {
    let plan: Plan = serde_json::from_slice(&std::fs::read(programs::PLAN)?)?;
    let world = &World::create(plan)?;
    let mut genesis = Genesis::new(world);

    for step in &world.plan.steps {
        (Kind::named(&step.run)?.prepare)(step, world, &mut genesis)?;
    }
    let accounts = genesis.write(world)?;
    world.nodes().iter().for_each(|node| node.start());
    recovery::await_first_health(world);
    timeline::start_plan();

    let (final_checks, samples) = thread::scope(|scope| {
        let monitor = scope.spawn(|| retention::monitor(world));
        (run_steps(world), monitor.join().unwrap_or_default())
    });
    note("all steps have ended");
    recovery::check(world)?;
    let chain = Chain::fetch(world, &accounts)?;
    recovery::check_blocks_are_served(world, &chain);
    history::check(world, &chain);
    audit::check(world, &chain);
    proposals::check(world);
    for check in final_checks {
        check(world, &chain)?;
    }
    observations::check(&chain);
    retention::check(samples, world, &chain)?;
    ledgers::check(world)?;
    timeline::require_counts(&world.plan.expects);
    Ok(())
}

/// Runs all steps, and watches the nodes' health reports meanwhile.
fn run_steps(world: &World) -> Vec<FinalCheck> {
    thread::scope(|scope| {
        let start =
            |step| (step, scope.spawn(move || or_fail(&Step::to_string(step), run_step(world, step))));
        let threads: Vec<_> = world.plan.steps.iter().map(start).collect();
        let running = || threads.iter().find(|(_, thread)| !thread.is_finished()).map(|(step, _)| step);
        let mut watch = health::Watch::default();
        let deadline = now() + STEPS_LIMIT;
        while let Some(step) = running() {
            if now() > deadline {
                fail("stuck-step", format_args!("{step} has not ended after {STEPS_LIMIT:?}"));
            }
            watch.poll(world);
            or_fail("rescuing the archive node", stranded_archive::rescue(world));
            or_fail("rescuing a damaged node", damaged_node::rescue(world));
            sleep_ms(health::INTERVAL_MS);
        }
        threads.into_iter().filter_map(|(_, thread)| thread.join().ok()).collect()
    })
}

fn run_step(world: &World, step: &Step) -> Result<FinalCheck> {
    sleep_ms(step.at_ms);
    note(step);
    (Kind::named(&step.run)?.run)(step, world)
}

impl std::fmt::Display for Step {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(formatter, "{} {}", self.run, self.with)
    }
}
