//! The feedback loop that sizes the state caches from the resident memory. It does no I/O and reads no clock.

#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};

/// In each step, the state caches shrink by the memory above the target (15/16 of the budget) divided by this
/// number. The allocator returns freed memory only after about four steps.
const SHRINK_DIVISOR: u64 = 4;
/// In each step, the state caches grow by the unused part of the target (15/16 of the memory budget) divided
/// by this number.
const GROW_DIVISOR: u64 = 16;
/// The memory budget counts as exceeded after this many consecutive steps above it with the smallest caches.
const EXCESS_STEPS: u32 = if cfg!(test) { 8 } else { 80 };

/// The state of the feedback loop that sizes the state caches to keep the node within its memory budget. All
/// sizes are in bytes.
#[derive(Debug)]
pub(super) struct Governor {
    budget: u64,
    smallest: u64,
    largest: u64,
    limit: u64,
    steps_above: u32,
}

impl Governor {
    /// Creates a feedback loop that keeps the node within `budget` bytes, with caches that may grow to
    /// `largest` bytes.
    pub(super) fn new(budget: u64, largest: u64) -> Self {
        Self { budget, smallest: (budget / 64).min(largest), largest, limit: largest, steps_above: 0 }
    }

    /// Returns the new limit of the caches, given the resident memory and the part of it that the caches hold.
    pub(super) fn step(&mut self, resident: u64, cached: u64) -> u64 {
        // The margin absorbs growth between two steps.
        let target = self.budget - self.budget / 16;
        let limit = if resident > target {
            // Lowering a limit that the caches have not reached would free nothing.
            self.limit.min(cached).saturating_sub((resident - target).div_ceil(SHRINK_DIVISOR))
        } else {
            self.limit.saturating_add((target - resident) / GROW_DIVISOR)
        };
        #[cfg(test)]
        let limit = if is_injected(InjectedBug::CachesNeverShrink) { self.limit } else { limit };
        self.limit = limit.clamp(self.smallest, self.largest);
        let cannot_shrink = resident > self.budget && self.limit == self.smallest;
        self.steps_above = if cannot_shrink { self.steps_above.saturating_add(1) } else { 0 };
        self.limit
    }

    /// Returns whether the node has stayed above its budget although the caches are at their minimum size.
    pub(super) const fn is_exceeded(&self) -> bool {
        self.steps_above >= EXCESS_STEPS
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::VecDeque;

    const MIB: u64 = 1 << 20;
    const BUDGET: u64 = 512 * MIB;
    const LARGEST: u64 = 128 * MIB;

    /// A simulated busy node process. Its caches take a third more memory than they count, and freed memory
    /// stays resident for four steps.
    struct Process {
        governor: Governor,
        cached: u64,
        recent: VecDeque<u64>,
    }

    impl Process {
        fn new() -> Self {
            Self { governor: Governor::new(BUDGET, LARGEST), cached: 0, recent: VecDeque::from([0; 4]) }
        }

        /// Simulates `steps` steps of the feedback loop while everything but the caches takes `others` bytes,
        /// and returns the highest resident memory.
        fn run(&mut self, steps: u32, others: u64) -> u64 {
            let mut peak = 0;
            for _ in 0..steps {
                self.recent.pop_front();
                self.recent.push_back(others + self.cached / 3 * 4);
                let resident = *self.recent.iter().max().unwrap();
                self.cached = self.governor.step(resident, self.cached).min(self.cached + 4 * MIB);
                peak = peak.max(resident);
            }
            peak
        }
    }

    #[test]
    fn the_caches_give_room_to_other_parts_and_take_it_back() {
        let mut process = Process::new();
        process.run(100, 200 * MIB);
        assert_eq!(process.cached, LARGEST);

        process.run(8, 420 * MIB);
        assert!(process.run(400, 420 * MIB) <= BUDGET);
        assert!(process.cached >= 40 * MIB, "the caches keep the room that is left: {}", process.cached);
        assert!(!process.governor.is_exceeded());

        process.run(100, 200 * MIB);
        assert_eq!(process.cached, LARGEST);
    }

    #[test]
    fn a_state_that_grows_slowly_never_takes_the_process_above_its_budget() {
        let mut process = Process::new();
        for others in 100..490 {
            assert!(process.run(1, others * MIB) <= BUDGET, "{others} MiB");
        }
    }

    #[test]
    fn only_a_lasting_excess_is_reported_and_the_caches_keep_a_minimum() {
        let mut process = Process::new();
        process.run(EXCESS_STEPS - 1, 600 * MIB);
        assert!(!process.governor.is_exceeded());
        process.run(1, 600 * MIB);
        assert!(process.governor.is_exceeded());
        assert_eq!(process.cached, BUDGET / 64);
        process.run(4, 300 * MIB);
        assert!(!process.governor.is_exceeded());
    }

    #[test]
    fn caches_that_the_operator_has_disabled_stay_empty() {
        let mut governor = Governor::new(BUDGET, 0);
        assert_eq!([governor.step(0, 0), governor.step(2 * BUDGET, 0)], [0, 0]);
    }
}
