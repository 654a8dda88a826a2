//! The scenario that checks how long faulty primaries can delay a transaction in a timely network (R41).
//!
//! Its drivers report no block as having room and send no probes, as if the primary filled every block with gas limits. The
//! limit on a primary's term is then the only defence against one that keeps committing blocks.

use super::byzantine::Kind;
use super::checker::Violation;
use super::plan::Plan;
use super::random::Random;
use super::scenario::Scenario;
use super::settings::TIMEOUT_BASE_MS;
use super::world::World;
use quorate_types::{AccountId, Block, Nonce, Transaction};
use std::collections::BTreeMap;

/// The number of base timeouts for which each faulty primary may delay a transaction.
const DELAY_TIMEOUTS: u64 = 15;
/// Counter name for transactions that waited for more than two thirds of the permitted time.
const NEAR_BOUND: &str = "wait near the bound";

pub(super) const FAULTY_PRIMARIES: Scenario = Scenario {
    name: "faulty-primaries",
    about: "R41: each delays a transaction by at most 15 timeouts",
    plan: faulty_primaries,
};

/// Returns a plan in which the first primaries, up to f of them, are Byzantine, and nothing else goes wrong.
fn faulty_primaries(random: &mut Random, _: usize, f: usize) -> Plan {
    let count = if random.chance(10) { 0 } else { random.between(1, f as u64) };
    let kind = |random: &mut Random| match random.chance(30) {
        true => Kind::Censor,
        false => Kind::ALL[random.below(Kind::ALL.len() as u64) as usize],
    };
    let byzantine = (0..count as usize).map(|node| (node, kind(random))).collect();
    Plan { byzantine, heal_ms: (2 + count) * DELAY_TIMEOUTS * TIMEOUT_BASE_MS, ..Plan::default() }
}

/// The time at which each transaction was first submitted.
#[derive(Default)]
pub(super) struct Submissions(BTreeMap<(AccountId, Nonce), u64>);

impl Submissions {
    pub(super) fn note(&mut self, transaction: &Transaction, now_ms: u64) {
        self.0.entry((transaction.body().account, transaction.body().nonce)).or_insert(now_ms);
    }

    /// Returns the time by which a transaction and all earlier ones of its account had been submitted.
    fn ready_at(&self, transaction: &Transaction) -> Option<u64> {
        let account = transaction.body().account;
        let nonce = transaction.body().nonce;
        self.0.range((account, Nonce(0))..=(account, nonce)).map(|(_, at)| *at).max()
    }
}

impl World {
    /// Returns the time by which the faulty primaries of this scenario may delay a transaction. It is 0 in other scenarios.
    pub(super) fn delay_bound_ms(&self) -> u64 {
        let faulty = self.submissions.as_ref().map_or(0, |_| self.coalition.len() - self.twins.len());
        let interval_ms = if faulty > 0 { self.longest_interval_ms() } else { 0 };
        faulty as u64 * DELAY_TIMEOUTS * TIMEOUT_BASE_MS + interval_ms
    }

    /// Checks how long the transactions of a newly committed block have waited, and that a healthy network keeps its view.
    pub(super) fn check_waiting_times(&mut self, block: &Block) -> Result<(), Violation> {
        let Some(submissions) = &self.submissions else { return Ok(()) };
        let earliest = block.transactions.iter().filter_map(|one| submissions.ready_at(one)).min();
        let waited_ms = earliest.map_or(0, |at| self.now_ms - at);
        match self.delay_bound_ms() {
            0 if self.outcome.view > 0 => {
                return Err(Violation("R41: a healthy network changed its view".into()));
            }
            0 => {}
            bound_ms if waited_ms > bound_ms => {
                return Err(Violation(format!(
                    "R41: a transaction waited {waited_ms} ms, above {bound_ms} ms"
                )));
            }
            bound_ms if 3 * waited_ms > 2 * bound_ms => self.fired(NEAR_BOUND),
            _ => {}
        }
        Ok(())
    }
}
