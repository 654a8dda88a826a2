//! An outage in which thousands of views fail, each leaving a prepared block behind.
//!
//! One validator is stopped, and a second one rejects every proposal because of its clock. The other two still prepare the
//! proposals, and three validators are enough to change views. The consensus timers run faster meanwhile.

use super::consortium::{Consortium, PAYER, payment};
use super::model::{FAR_AHEAD_MS, validators};
use crate::cluster::settings::patience;
use quorate_ledger::BODIES_MAX;
use std::time::{Duration, Instant};

/// The highest speed of the timers, at which a view of one second lasts four milliseconds.
const TOP_SPEED: f64 = 250.0;
const ADJUST_EVERY: Duration = Duration::from_millis(500);
/// The number of views that fail after the number of stored block bodies has reached [`BODIES_MAX`].
const FURTHER_VIEWS: u64 = 200;

impl Consortium {
    pub(super) async fn long_outage(&mut self, stopped: usize, wrong_clock: usize) {
        self.stop(stopped, true).await;
        self.machines[wrong_clock].clock.advance(FAR_AHEAD_MS);
        let others: Vec<_> = validators().filter(|node| ![stopped, wrong_clock].contains(node)).collect();
        let stored = |this: &Self| {
            others
                .iter()
                .map(|node| this.metric(*node, "quorate_stage_seconds_count{stage=\"Store\"}"))
                .min()
                .unwrap()
        };
        let view = |this: &Self| this.doors.get(others[0]).unwrap().status.borrow().view.0;
        let (enough, height) = (stored(self) + BODIES_MAX as u64 - 8, self.ledger().tip().height);
        let waiting = self.sign(PAYER, self.nonce(PAYER), payment());
        for _ in validators() {
            self.offer(&waiting).await;
        }
        let (mut speed, mut last_view, mut progress_at) = (TOP_SPEED / 4.0, None, Instant::now());
        while last_view.is_none_or(|last| view(self) < last) {
            self.machines.iter().for_each(|machine| machine.clock.set_speed(speed));
            let (bodies, views) = (stored(self), view(self));
            self.within(ADJUST_EVERY, |_| false).await;
            // Half of the views can leave a block body behind. If far fewer do, the timeout is too short for
            // this machine.
            let (bodies, views) = (stored(self) - bodies, view(self) - views);
            speed = if 3 * bodies >= views { (1.25 * speed).min(TOP_SPEED) } else { (speed / 1.5).max(4.0) };
            if last_view.is_none() && stored(self) >= enough {
                last_view = Some(view(self) + FURTHER_VIEWS);
            }
            if bodies > 0 || last_view.is_some() && views > 0 {
                progress_at = Instant::now();
            } else if progress_at.elapsed() > patience() {
                self.fail("views keep failing during the outage").await;
            }
        }
        println!("seed {}: {} views have failed", self.seed, view(self));
        assert_eq!(self.ledger().tip().height, height, "the outage was none");
        self.machines.iter().for_each(|machine| machine.clock.set_speed(1.0));
        self.machines[wrong_clock].clock.advance(-FAR_AHEAD_MS);
        if self.seed % 200 >= 100 {
            for node in &others {
                self.stop(*node, true).await;
                self.start(*node).await;
            }
        }
        self.start(stopped).await;
    }
}
