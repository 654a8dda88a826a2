//! A Byzantine primary that keeps the view timers quiet with empty blocks, and includes transactions only for a moment now
//! and then. It also misbehaves in the way of another fixture.

use super::scene::Scene;
use super::{Fate, Fixture, Letter};
use crate::sim::random::Random;
use crate::sim::settings::TIMEOUT_BASE_MS;
use crate::sim::wire::Wire;
use quorate_consensus::{Message, Unsigned};

pub(super) struct Staller {
    other: Box<dyn Fixture>,
    /// It includes transactions for the first `serves_ms` of every `period_ms`.
    serves_ms: u64,
    period_ms: u64,
    /// The delay of each proposal, vote and NewView.
    late_ms: u64,
}

impl Staller {
    pub(super) fn new(other: Box<dyn Fixture>, random: &mut Random) -> Self {
        Self {
            other,
            serves_ms: random.below(2 * TIMEOUT_BASE_MS),
            period_ms: random.between(TIMEOUT_BASE_MS, 25 * TIMEOUT_BASE_MS),
            late_ms: random.between(TIMEOUT_BASE_MS / 10, TIMEOUT_BASE_MS * 9 / 10),
        }
    }
}

impl Fixture for Staller {
    fn fate(&mut self, scene: &mut Scene<'_>, to: usize, wire: &Wire) -> Fate {
        let is_late = |message: &Message| {
            matches!(
                message,
                Message::Proposal(_) | Message::Prepare(_) | Message::Commit(_) | Message::NewView(_)
            )
        };
        match self.other.fate(scene, to, wire) {
            Fate::Pass if matches!(wire, Wire::Consensus(message) if is_late(message.get())) => {
                Fate::Delay(self.late_ms)
            }
            fate => fate,
        }
    }

    fn signs(&mut self, scene: &mut Scene<'_>, unsigned: Unsigned) -> Unsigned {
        match self.other.signs(scene, unsigned) {
            Unsigned::Proposal(epoch, view, block) if scene.clock_ms % self.period_ms >= self.serves_ms => {
                let empty = scene.sibling(&block, block.header().timestamp_ms.0, Vec::new());
                Unsigned::Proposal(epoch, view, empty.unwrap_or(block))
            }
            other => other,
        }
    }

    fn says(&mut self, scene: &mut Scene<'_>, message: &Message) -> Vec<Letter> {
        self.other.says(scene, message)
    }

    fn hears(&mut self, scene: &mut Scene<'_>, message: &Message) -> Vec<Letter> {
        self.other.hears(scene, message)
    }

    fn idles(&mut self, scene: &mut Scene<'_>) -> Vec<Letter> {
        self.other.idles(scene)
    }
}
