//! A Byzantine validator that asks for ever higher views, suspects every primary, sends ViewChanges, and then
//! withdraws its requests.

use super::scene::Scene;
use super::{Fixture, Letter, own};
use crate::forge;
use quorate_consensus::Unsigned;
use quorate_consensus::message::{Ask, AskCounter, Suspect};
use quorate_types::{TransactionId, View};

#[derive(Default)]
pub(super) struct AskStorm {
    sequence: u64,
}

impl Fixture for AskStorm {
    fn idles(&mut self, scene: &mut Scene<'_>) -> Vec<Letter> {
        self.sequence += 1;
        scene.lies += 1;
        let epoch = scene.context.epoch;
        let view = scene.view;
        let higher = View(view.0 + scene.random.between(1, 5));
        let target = if scene.random.chance(25) { View::ZERO } else { higher };
        let counter = AskCounter { start: 1_000, sequence: self.sequence };
        let mut letters = vec![own(scene.honest(), Unsigned::Ask(Ask { epoch, target, counter }))];
        let suspect =
            |byte| Unsigned::Suspect(Suspect { epoch, view, transaction: TransactionId([byte; 32]) });
        letters.push(own(scene.honest(), suspect(self.sequence as u8)));
        if self.sequence.is_multiple_of(8) {
            // R58: it gives up the view, whether that is its own or not, and tells only one.
            letters.push(own(scene.honest().into_iter().take(1).collect(), suspect(0)));
        }
        if scene.random.chance(20) {
            letters.push(own(scene.honest(), forge::view_change(scene.context, higher, None, None)));
        }
        letters
    }
}
