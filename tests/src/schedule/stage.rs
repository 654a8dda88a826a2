//! Script actions that deliver or drop messages and advance time.

use super::actor::Actor;
use super::checker::Checker;
use super::executor::start_result;
use super::letter::{Letter, Which, all};
use super::setup::{STATUS_MS, Setup};
use crate::conformance::Monitor;
use quorate_consensus::{Input, Message, Replica};
use std::collections::BTreeMap;

/// Number of events after which a script action is assumed to loop forever.
const EVENTS_MAX: usize = 2_000_000;

/// The error for a network that committed nothing within the time limit. It describes each validator's state.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Stall(pub String);

/// A network of validators that a test script controls step by step. Byzantine validators run no core.
pub struct Stage {
    pub(super) setup: Setup,
    pub(super) actors: BTreeMap<usize, Actor>,
    pub(super) mail: Vec<Letter>,
    pub(super) checker: Checker,
    pub(super) monitor: Monitor,
    pub(super) elapsed_ms: u64,
    /// The messages that Byzantine validators resend periodically, each with its sender and recipients.
    pub(super) repeated: Vec<(usize, Vec<usize>, Message)>,
    repeated_at_ms: u64,
    pub(super) nonce: u64,
    story: Vec<String>,
}

impl Stage {
    /// Starts all honest validators, and completes their startup check of previously signed messages (R47).
    #[must_use]
    pub fn new(mut setup: Setup) -> Self {
        setup.context.start_result = start_result(&setup);
        let seats = (0..setup.n()).filter(|seat| !setup.byzantine.contains(seat));
        let actors: BTreeMap<_, _> = seats.map(|seat| (seat, Actor::new(seat, &setup))).collect();
        let mut stage = Self {
            checker: Checker::new(setup.context.set.quorum().q()),
            monitor: Monitor::new(setup.window),
            actors,
            setup,
            mail: Vec::new(),
            elapsed_ms: 0,
            repeated: Vec::new(),
            repeated_at_ms: 0,
            nonce: 0,
            story: Vec::new(),
        };
        for seat in stage.honest() {
            stage.restart(seat);
        }
        stage.run(&all());
        stage
    }

    /// Returns the indices of the honest validators.
    #[must_use]
    pub fn honest(&self) -> Vec<usize> {
        self.actors.keys().copied().collect()
    }

    pub(super) fn actor(&mut self, seat: usize) -> &mut Actor {
        self.actors.get_mut(&seat).expect("an honest seat")
    }

    /// Delivers the selected messages that are currently in transit, in order. Returns their number.
    pub fn deliver(&mut self, which: &Which) -> usize {
        let (now, later) = std::mem::take(&mut self.mail).into_iter().partition(|l| which.means(l));
        self.mail = later;
        let now: Vec<Letter> = now;
        let count = now.len();
        for letter in now {
            self.arrive(letter);
        }
        count
    }

    /// Delivers the selected messages, including those sent in response, until none remain. No time passes.
    pub fn run(&mut self, which: &Which) {
        let mut events = 0;
        while let count @ 1.. = self.deliver(which) {
            events += count;
            assert!(events < EVENTS_MAX, "letters follow from letters for ever");
        }
    }

    /// Drops the selected messages that are in transit, and returns their number.
    pub fn lose(&mut self, which: &Which) -> usize {
        let before = self.mail.len();
        self.mail.retain(|letter| !which.means(letter));
        before - self.mail.len()
    }

    /// Advances the monotonic clocks of the given validators only, without delivering messages.
    pub fn pass_for(&mut self, seats: &[usize], ms: u64) {
        let mut left = ms;
        for _ in 0..EVENTS_MAX {
            self.tick(seats);
            if left == 0 {
                return;
            }
            let step = self.next_tick(seats).map_or(left, |next| next.clamp(1, left));
            self.advance(seats, step);
            left -= step;
        }
    }

    /// Advances time for all validators, and delivers the selected messages when they are due.
    pub fn flow(&mut self, ms: u64, which: &Which) {
        self.flow_until(ms, which, |_| false);
    }

    /// Runs like [`Self::flow`], but stops as soon as `done` returns true. Returns whether it did.
    pub fn flow_until(&mut self, ms: u64, which: &Which, done: impl Fn(&Self) -> bool) -> bool {
        let seats = self.honest();
        let end_ms = self.elapsed_ms + ms;
        for _ in 0..EVENTS_MAX {
            self.repeat();
            let now_ms = self.elapsed_ms;
            let due = |letter: &Letter| letter.due_ms <= now_ms && which.means(letter);
            let (now, later) = std::mem::take(&mut self.mail).into_iter().partition(due);
            self.mail = later;
            let now: Vec<Letter> = now;
            for letter in now {
                self.arrive(letter);
            }
            self.tick(&seats);
            if done(self) {
                return true;
            }
            if self.elapsed_ms >= end_ms {
                return false;
            }
            let letters = self.mail.iter().filter(|l| which.means(l)).map(|l| l.due_ms.max(now_ms + 1));
            let repeats = (!self.repeated.is_empty()).then_some(self.repeated_at_ms + STATUS_MS);
            let ticks = self.next_tick(&seats).map(|next| now_ms + next.max(1));
            let next_ms =
                letters.chain(repeats).chain(ticks).min().unwrap_or(end_ms).clamp(now_ms + 1, end_ms);
            self.elapsed_ms = next_ms;
            self.advance(&seats, next_ms - now_ms);
        }
        false
    }

    fn advance(&mut self, seats: &[usize], ms: u64) {
        seats.iter().for_each(|seat| self.actor(*seat).time_ms += ms);
    }

    fn tick(&mut self, seats: &[usize]) {
        for seat in seats {
            let due = |actor: &Actor| {
                let deadline = actor.replica.as_ref().and_then(Replica::deadline);
                deadline.is_some_and(|deadline| deadline.0 <= actor.time_ms)
            };
            if due(self.actor(*seat)) {
                self.step(*seat, Input::Tick);
            }
        }
    }

    /// Milliseconds until the next timer of these validators.
    fn next_tick(&self, seats: &[usize]) -> Option<u64> {
        let actors = seats.iter().filter_map(|seat| self.actors.get(seat));
        let next = |actor: &Actor| {
            let deadline = actor.replica.as_ref().and_then(Replica::deadline)?;
            Some(deadline.0.saturating_sub(actor.time_ms))
        };
        actors.filter_map(next).min()
    }

    /// Resends the messages that the script told Byzantine validators to repeat, if they are due.
    fn repeat(&mut self) {
        if self.repeated_at_ms + STATUS_MS > self.elapsed_ms {
            return;
        }
        self.repeated_at_ms = self.elapsed_ms;
        for (from, to, message) in self.repeated.clone() {
            self.send(from, &to, &message);
        }
    }

    pub(super) fn up(&self) -> impl Iterator<Item = &Replica> {
        self.actors.values().filter_map(|actor| actor.replica.as_ref())
    }

    /// Delivers all messages for up to `timeouts` view timeouts, until every honest validator has committed a
    /// block above the previous highest tip.
    ///
    /// # Errors
    /// Fails with a description of each validator's state if the time runs out.
    pub fn progress(&mut self, timeouts: u64) -> Result<(), Stall> {
        let highest = self.up().map(|replica| replica.tip().height.0).max().unwrap_or(0);
        self.note(|| format!("healing from height {highest}"));
        if self.flow_until(timeouts * self.setup.timeout_base_ms, &all(), |stage| stage.all_at(highest + 1)) {
            return Ok(());
        }
        Err(Stall(self.describe()))
    }

    /// Submits a transaction to all running honest validators, and then runs [`Self::progress`].
    ///
    /// # Errors
    /// Fails if [`Self::progress`] fails.
    pub fn heal(&mut self, timeouts: u64) -> Result<(), Stall> {
        let up: Vec<_> = self.actors.values().filter(|a| a.replica.is_some()).map(|a| a.seat).collect();
        self.submit(&up);
        self.progress(timeouts)
    }

    pub(super) fn note(&mut self, text: impl FnOnce() -> String) {
        self.story.push(format!("{:>7} ms  {}", self.elapsed_ms, text()));
    }
}

impl Drop for Stage {
    /// Prints the event log and the validators' states if the test is panicking.
    fn drop(&mut self) {
        if std::thread::panicking() {
            eprintln!("{}\n{}", self.story.join("\n"), self.describe());
        }
    }
}
