//! Wrong clocks, shortages and stalled threads.

use super::durations;
use crate::Result;
use crate::activity::Activity;
use crate::plan::{Choose, LENGTH_MS, Plan};
use crate::world::World;
use crate::world::suffering::Fault;
use crate::world::timeline::count;
use quorate_kernel::Random;
use quorate_kernel::control::{Request, Shortage};
use serde::{Deserialize, Serialize};

/// Makes a host's wall clock jump, and later jump back. A plan has at most two victims, and errors of up to an hour.
#[derive(Serialize, Deserialize)]
pub(super) struct WrongClock {
    node: String,
    ahead_ms: i64,
    for_ms: u64,
}

impl Activity for WrongClock {
    const NAME: &str = "wrong_clock";
    const SHARE: f64 = 0.2;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        // Two wrong clocks must not be a quorum of the three validators that remain if the plan's victim leaves.
        let dispensable = [plan.observers(), vec![plan.victim()]].concat();
        let victims = [random.pick(&plan.names()), random.pick(&dispensable)];
        for for_ms in durations(random, 3) {
            let for_ms = if random.chance(0.3) { LENGTH_MS } else { for_ms };
            let ahead_ms = random.pick(&[300, 1_900, 5_000, 90_000, 3_600_000]) * random.pick(&[-1, 1]);
            let ahead_ms = if plan.has_one_validator() {
                ahead_ms.min(super::LONE_CLOCK_AHEAD.as_millis() as i64)
            } else {
                ahead_ms
            };
            let node = random.pick(&victims);
            plan.add_sometime(random, for_ms, Self { node, ahead_ms, for_ms });
        }
    }

    fn run(&self, world: &World) -> Result {
        count("host: Clock");
        world.node(&self.node)?.endure(Fault::Clock, Request::ClockOffset(self.ahead_ms), self.for_ms)
    }
}

/// Denies a host's processes a resource.
#[derive(Serialize, Deserialize)]
pub(super) struct Lack {
    node: String,
    of: Resource,
    for_ms: u64,
}

#[derive(Clone, Copy, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Resource {
    Threads,
    Memory,
    MemoryBudget,
    Descriptors { spare: usize },
}

impl Activity for Lack {
    const NAME: &str = "shortage";
    const SHARE: f64 = 0.3;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        for for_ms in durations(random, 3) {
            let descriptors = Resource::Descriptors { spare: random.index(3) };
            let of = random.pick(&[
                Resource::Threads,
                Resource::Threads,
                Resource::Memory,
                Resource::MemoryBudget,
                descriptors,
            ]);
            let node = random.pick(&plan.names());
            plan.add_sometime(random, for_ms, Self { node, of, for_ms });
        }
        // A library may start its threads at its first use, which can come at any time.
        if random.chance(0.5) {
            let node = random.pick(&plan.names());
            let for_ms = LENGTH_MS - 500;
            plan.add_sometime(random, for_ms, Self { node, of: Resource::Threads, for_ms });
        }
    }

    fn run(&self, world: &World) -> Result {
        let plenty = Shortage::default();
        let (fault, shortage) = match self.of {
            Resource::Threads => (Fault::Threads, Shortage { threads: true, ..plenty }),
            Resource::Memory => (Fault::Memory, Shortage { memory: true, ..plenty }),
            Resource::MemoryBudget => {
                (Fault::MemoryPressure, Shortage { resident_bytes: Some(300 << 20), ..plenty })
            }
            Resource::Descriptors { spare } => {
                (Fault::Descriptors, Shortage { spare_descriptors: Some(spare), ..plenty })
            }
        };
        count(format_args!("host: {fault:?}"));
        world.node(&self.node)?.endure(fault, Request::Shortage(shortage), self.for_ms)
    }
}

/// Deschedules a host's threads at random system calls, so that other threads overtake them.
#[derive(Serialize, Deserialize)]
pub(super) struct Stalls {
    node: String,
    probability: f64,
    longest_ms: u64,
    for_ms: u64,
}

impl Activity for Stalls {
    const NAME: &str = "stalls";
    const SHARE: f64 = 0.4;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        let is_background = random.chance(0.6);
        for node in plan.names() {
            let (probability, longest_ms) = random.pick(&[(0.001, 400), (0.004, 100), (0.03, 5)]);
            let for_ms = if is_background { LENGTH_MS } else { random.between(500, 4_000) };
            plan.add_sometime(random, for_ms, Self { node, probability, longest_ms, for_ms });
        }
    }

    fn run(&self, world: &World) -> Result {
        count("host: Stall");
        let stalls = Shortage { stall: self.probability, stall_ms: self.longest_ms, ..Shortage::default() };
        world.node(&self.node)?.endure(Fault::Stall, Request::Shortage(stalls), self.for_ms)
    }
}
