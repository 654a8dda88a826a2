//! An outage in which thousands of views fail, each leaving a prepared block behind.
//!
//! One validator is stopped, and a second one rejects every proposal because of its clock. The other two still prepare the
//! proposals, and three validators are enough to change views. The consensus timers run faster meanwhile.

use super::consortium::{Consortium, validators};
use crate::cluster::invariants;
use crate::cluster::settings::patience;
use crate::runtime::clock::SimulatedClock;
use quorate_ledger::BODIES_MAX;
use quorate_types::parameters::Parameters;
use std::time::{Duration, Instant};

/// The validator that is stopped during the outage.
const STOPPED: usize = 0;
/// The validator whose clock is wrong during the outage.
const WRONG_CLOCK: usize = 1;
/// The validators that prepare proposals during the outage.
const SOUND: [usize; 2] = [2, 3];
/// A clock that is this far ahead keeps its validator from voting, in milliseconds.
const FAR_AHEAD_MS: i64 = 3 * 3_600_000;
/// The highest speed of the timers, at which a view of one second lasts four milliseconds.
const TOP_SPEED: f64 = 250.0;
const ADJUST_EVERY: Duration = Duration::from_millis(500);
/// The number of views that fail after the number of stored block bodies has reached [`BODIES_MAX`].
const FURTHER_VIEWS: u64 = 200;

impl Consortium {
    /// Returns the number of block bodies that a running node has stored.
    fn stored_bodies(&self, node: usize) -> u64 {
        let name = "quorate_stage_seconds_count{stage=\"Store\"}";
        let text = (self.doors.get(node).unwrap().metrics.0)();
        text.lines().find_map(|line| line.strip_prefix(name)?.trim().parse().ok()).unwrap_or(0)
    }

    /// Fails views until the table of stored bodies has overflowed, and then repairs the wrong clock.
    async fn fail_views(&mut self) {
        self.stop(STOPPED, true).await;
        self.machines[WRONG_CLOCK].clock.advance(FAR_AHEAD_MS);
        let stored = |this: &Self| this.stored_bodies(SOUND[0]).min(this.stored_bodies(SOUND[1]));
        let view = |this: &Self| this.doors.get(SOUND[0]).unwrap().status.borrow().view.0;
        let enough = stored(self) + BODIES_MAX as u64 - 8;
        let height = self.ledger().tip().height;
        let waiting = self.payment();
        for _ in validators() {
            self.offer(&waiting).await;
        }
        let mut speed = TOP_SPEED / 4.0;
        let mut last_view = None;
        let mut progress_at = Instant::now();
        while last_view.is_none_or(|last| view(self) < last) {
            self.machines.iter().for_each(|machine| machine.clock.set_speed(speed));
            let bodies = stored(self);
            let views = view(self);
            tokio::time::sleep(ADJUST_EVERY).await;
            // Half of the views can leave a block body behind. If far fewer do, the timeout is too short for
            // this machine.
            let bodies = stored(self) - bodies;
            let views = view(self) - views;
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
        println!("{} views have failed", view(self));
        assert_eq!(self.ledger().tip().height, height, "the outage was none");
        self.machines.iter().for_each(|machine| machine.clock.set_speed(1.0));
        self.machines[WRONG_CLOCK].clock.advance(-FAR_AHEAD_MS);
    }
}

#[tokio::test]
#[ignore = "manual: it computes for several minutes"]
async fn the_chain_resumes_after_thousands_of_failed_views() {
    SimulatedClock::default().enter();
    // The timers run faster, so they must all be of the same order.
    let parameters = Parameters {
        timeout_base_ms: 1_000,
        timeout_max_ms: 1_000,
        status_ms: 1_000,
        ..Parameters::default()
    };
    let mut consortium = Box::pin(Consortium::found(parameters, false)).await;
    for restarts in [false, true] {
        consortium.fail_views().await;
        if restarts {
            for node in SOUND {
                consortium.stop(node, true).await;
                consortium.start(node).await;
            }
        }
        consortium.start(STOPPED).await;
        consortium.pay_until_all_vote().await;
    }
    invariants::agree(&consortium.doors, &[]).await;
    invariants::is_whole(&consortium.doors, None).await;
    consortium.stop_all().await;
}
