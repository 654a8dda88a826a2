//! A clean restart.

use crate::Result;
use crate::activity::Activity;
use crate::faults::durations;
use crate::plan::{Choose, LENGTH_MS, Plan};
use crate::world::World;
use crate::world::timeline::{count, now, sleep_ms};
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use std::time::Duration;

/// Stops a node with SIGTERM, and starts it again later.
#[derive(Serialize, Deserialize)]
pub(super) struct Restart {
    node: String,
    down_ms: u64,
    /// A text that the node must log first, with which a saved plan aims the signal. Without that line, nothing happens.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    after_log: Option<String>,
}

impl Activity for Restart {
    const NAME: &str = "restart";
    const SHARE: f64 = 0.3;
    type Record = ();

    fn generate(random: &mut Random, plan: &mut Plan) {
        for down_ms in durations(random, 3) {
            let node = random.pick(&plan.names());
            plan.add_sometime(random, down_ms, Self { node, down_ms, after_log: None });
        }
    }

    fn run(&self, world: &World) -> Result {
        let node = world.node(&self.node)?;
        if let Some(text) = &self.after_log
            && !node.await_log(text, now(), Duration::from_millis(LENGTH_MS))
        {
            return Ok(());
        }
        let Some(_reservation) = node.reserve() else { return Ok(()) };
        node.stop();
        count("operator: restart");
        sleep_ms(self.down_ms);
        node.start();
        Ok(())
    }
}
