//! A mobile attacker that compromises one validator after another, against proactive recovery (a restart from
//! clean software with new keys) on the product's real schedule, [`RecoverySchedule`] (R54, R55, R58).
//!
//! The attacker breaks in as often as the window of vulnerability allows, and keeps every key and signature.
//! Its nodes falsely report a missing validator to delay their recovery. Validators recover only on the
//! schedule.

use super::Step;
use super::verbs::MOMENT_MS;
use crate::sim::checker::Violation;
use crate::sim::settings::TIMEOUT_BASE_MS;
use crate::sim::slip::Slip;
use crate::sim::world::World;
use quorate_consensus::Replica;
use quorate_consensus::recovery_schedule::RecoverySchedule;
use quorate_types::quorum::Quorum;
use quorate_types::{TimestampMs, ValidatorIndex};

/// The period T of proactive recovery in milliseconds, in which each validator is restarted and rotates its
/// keys once.
const EVERY_MS: u64 = 28 * 24 * 3_600_000;
/// The maximum duration Tr of one validator's proactive recovery (restart and key rotation) in milliseconds.
/// It exceeds any wait in the simulator.
const RECOVERY_MS: u64 = 3_600_000;
/// Percentage of honest validators' proactive recoveries (scheduled restarts with key rotation) that coincide
/// with random faults.
const STORMY_PERCENT: u64 = 8;
/// After this many epochs, most honest validators rotate keys without a restart, because the cost of
/// simulating a restart grows with the chain.
const RESTARTS_UNTIL: u64 = 300;
/// Percentage of proactive recoveries (scheduled key rotations) that still include a restart after
/// `RESTARTS_UNTIL` epochs.
const LATE_RESTARTS_PERCENT: u64 = 3;

impl World {
    /// Alternates an attacker's break-ins into validators with their scheduled proactive recoveries until the
    /// attacker has broken in f + `more` times.
    pub(super) fn mobile(&mut self, more: usize) -> Step {
        let n = self.seated().len();
        let mut leapt = 0;
        let mut break_ins = Vec::new();
        let rota = RecoverySchedule { began: TimestampMs::ZERO, every_ms: EVERY_MS, seats: n };
        let f = Quorum::of(n).f();
        let window = rota.window_ms(RECOVERY_MS) / if self.slips(Slip::HalfWindow) { 2 } else { 1 };
        // For each validator: the time of its last recovery, and whether a peer will really be missing at its
        // next turn.
        let mut seats = vec![(TimestampMs::ZERO, false); n];
        let first = self.random.below(2 * rota.share_ms());
        while break_ins.len() < f + more {
            let begins = |(node, (since, misses)): (usize, &(TimestampMs, bool))| {
                let begins = rota.begins(
                    rota.due(ValidatorIndex(node as u16), *since),
                    *misses || self.is_byzantine(node),
                );
                (!(self.is_byzantine(node) && self.slips(Slip::WaitsForEver))).then_some((begins.0, node))
            };
            let (turn, node) = seats.iter().enumerate().filter_map(begins).min().unwrap_or_default();
            let strike =
                break_ins.len().checked_sub(f).map_or(first, |before| break_ins[before] + window + 1);
            let ms = turn.min(strike).saturating_sub(leapt + self.now_ms);
            self.leap(ms);
            leapt += ms;
            if strike < turn {
                break_ins.push(leapt + self.now_ms);
                let mut honest: Vec<_> = (0..n).filter(|node| !self.is_byzantine(*node)).collect();
                honest.sort_by_key(|node| seats[*node].0);
                // The oldest keys reach furthest back, the newest furthest ahead.
                let places = [0, honest.len() - 1, self.random.below(honest.len() as u64) as usize];
                let victim = honest[places[self.random.below(3) as usize]];
                self.strike(victim)?;
            } else {
                self.take_turn(node)?;
                seats[node] = (TimestampMs(leapt + self.now_ms), self.random.chance(20));
            }
        }
        Ok(())
    }

    fn strike(&mut self, node: usize) -> Step {
        let key = self.roster.seat(self.roster.last(), node).map(|(_, key)| key);
        self.members.spent.extend(key);
        let kind = self.some_kind();
        self.intrude(node, kind)?;
        self.checker.has_few_stolen()?;
        self.replay()?;
        self.pay(1)?;
        self.until_level()
    }

    fn take_turn(&mut self, node: usize) -> Step {
        if self.is_byzantine(node) {
            self.lose_card(node);
            self.recover(node)?;
            return self.storm(Some(node));
        }
        if self.roster.last().0 > RESTARTS_UNTIL && !self.random.chance(LATE_RESTARTS_PERCENT) {
            self.renew(node);
            return self.until_level();
        }
        self.fired("recovery by the clock");
        self.pay(1)?;
        let [before, down] = [MOMENT_MS / 8, MOMENT_MS].map(|ms| self.random.below(ms));
        self.pass(before)?;
        if self.hand_over(node)? {
            self.fired("view handed over in time");
        }
        self.switch_off(&[node]);
        self.pass(down)?;
        self.switch_on(&[node])?;
        self.renew(node);
        if self.random.chance(STORMY_PERCENT) { self.storm(None) } else { self.until_level() }
    }

    /// Lets a primary hand over its view before it stops (R58). Returns whether the node was the primary and
    /// was replaced before any timeout could expire. The wait is random, so the node is sometimes stopped
    /// mid-way.
    fn hand_over(&mut self, node: usize) -> Result<bool, Violation> {
        let now = self.nodes[node].now(self.now_ms);
        let Some(process) = self.nodes[node].process.as_mut() else { return Ok(false) };
        let effects = process.replica.hand_over(now);
        let is_needed = |world: &Self| world.nodes[node].replica().is_some_and(Replica::is_handing_over);
        let has_led = is_needed(self);
        self.carry_out(node, effects)?;
        self.schedule_tick(node);
        let patience = self.random.below(TIMEOUT_BASE_MS / 2);
        Ok(self.run_for(patience, |world| !is_needed(world))? && has_led)
    }
}
