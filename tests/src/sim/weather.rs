//! Temporary network faults: partitions, delays, and lost or duplicated messages.

use super::fault::Nodes;
use super::random::Random;

/// Maximum delay of a message without faults, in milliseconds.
const DELAY_MAX_MS: u64 = 8;
/// Maximum delay of the second copy of a duplicated message, in milliseconds.
const REPLAY_MAX_MS: u64 = 2_000;

/// A temporary network fault, its end time, and whether it has affected a message yet.
struct Condition<T> {
    what: T,
    until_ms: u64,
    kind: &'static str,
    felt: bool,
}

/// A partition that drops messages from the nodes `from` to the nodes `to`, and in reverse too if `both` is
/// set.
#[derive(Clone, Copy)]
struct Cut {
    from: Nodes,
    to: Nodes,
    both: bool,
}

impl Cut {
    const fn holds(self, from: usize, to: usize) -> bool {
        self.from >> from & self.to >> to & 1 == 1 || self.both && self.from >> to & self.to >> from & 1 == 1
    }
}

/// The network faults that are currently active.
#[derive(Default)]
pub(super) struct Weather {
    cuts: Vec<Condition<Cut>>,
    links: Vec<Condition<([usize; 2], u64)>>,
    lossy: Option<Condition<u64>>,
    slow: Option<Condition<u64>>,
    flaky: Option<(u64, u64)>,
    /// The kinds of fault that first affected a message since the last call of `take_felt`.
    felt: Vec<&'static str>,
}

impl<T: Copy> Condition<T> {
    const fn new(what: T, until_ms: u64, kind: &'static str) -> Self {
        Self { what, until_ms, kind, felt: false }
    }

    fn feel(&mut self, felt: &mut Vec<&'static str>) -> T {
        if !std::mem::replace(&mut self.felt, true) {
            felt.push(self.kind);
        }
        self.what
    }
}

impl Weather {
    pub(super) fn cut(&mut self, (from, to): (Nodes, Nodes), both: bool, until_ms: u64, kind: &'static str) {
        self.cuts.push(Condition::new(Cut { from, to, both }, until_ms, kind));
    }

    pub(super) fn slow_link(&mut self, nodes: [usize; 2], delay_ms: u64, until_ms: u64, kind: &'static str) {
        self.links.push(Condition::new((nodes, delay_ms), until_ms, kind));
    }

    pub(super) const fn lossy(&mut self, percent: u64, until_ms: u64, kind: &'static str) {
        self.lossy = Some(Condition::new(percent, until_ms, kind));
    }

    pub(super) const fn slow(&mut self, delay_ms: u64, until_ms: u64, kind: &'static str) {
        self.slow = Some(Condition::new(delay_ms, until_ms, kind));
    }

    pub(super) const fn flaky(&mut self, permille: u64, until_ms: u64) {
        self.flaky = Some((permille, until_ms));
    }

    /// Returns the kinds of fault that first affected a message since the last call.
    pub(super) fn take_felt(&mut self) -> Vec<&'static str> {
        std::mem::take(&mut self.felt)
    }

    /// Draws whether a node crashes at the action (effect) that it is about to carry out for its consensus
    /// core.
    pub(super) fn strikes(&self, now_ms: u64, random: &mut Random) -> bool {
        let permille = self.flaky.filter(|(_, until)| now_ms < *until).map_or(0, |(permille, _)| permille);
        permille > 0 && random.below(1_000) < permille
    }

    /// Returns the delay in milliseconds of each copy of a message. There are zero, one or two copies.
    pub(super) fn arrivals(
        &mut self,
        now_ms: u64,
        (from, to): (usize, usize),
        random: &mut Random,
    ) -> [Option<u64>; 2] {
        self.cuts.retain(|cut| now_ms < cut.until_ms);
        self.links.retain(|link| now_ms < link.until_ms);
        let cut = self.cuts.iter_mut().find(|cut| cut.what.holds(from, to));
        if let Some(cut) = cut {
            cut.feel(&mut self.felt);
            return [None; 2];
        }
        let mut delay_ms = random.between(1, DELAY_MAX_MS);
        if let Some(slow) = self.slow.as_mut().filter(|slow| now_ms < slow.until_ms) {
            delay_ms += random.below(slow.feel(&mut self.felt));
        }
        let link = self.links.iter_mut().find(|l| l.what.0 == [from, to] || l.what.0 == [to, from]);
        if let Some(link) = link {
            delay_ms += random.below(link.feel(&mut self.felt).1);
        }
        let Some(lossy) = self.lossy.as_mut().filter(|lossy| now_ms < lossy.until_ms) else {
            return [Some(delay_ms), None];
        };
        let percent = lossy.what;
        let lost = random.chance(percent);
        let doubled = random.chance(percent);
        if lost || doubled {
            lossy.feel(&mut self.felt);
        }
        let first = (!lost).then_some(delay_ms);
        [first, doubled.then(|| delay_ms + random.below(REPLAY_MAX_MS))]
    }
}
