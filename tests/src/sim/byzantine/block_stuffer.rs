//! A Byzantine primary that proposes already committed transactions, duplicates, and nonces out of order.

use super::scene::Scene;
use super::{Fate, Fixture, Letter, own};
use crate::sim::wire::Wire;
use quorate_consensus::{Message, SealedBlock, Unsigned};
use quorate_types::View;

/// Percentage of its views in which the primary stuffs blocks with transactions that make them invalid. At
/// 100, each of its views would end after one timeout.
const VIEWS_PERCENT: u64 = 50;
/// Percentage of idle ticks at which the Byzantine primary proposes another block with invalid transactions,
/// in a view in which it does so at all.
const AGAIN_PERCENT: u64 = 30;
/// Maximum number of transactions of earlier blocks that the Byzantine primary inserts into a new block.
const OLD_MAX: u64 = 3;

#[derive(Default)]
pub(super) struct BlockStuffer {
    /// The latest proposal of the validator's own consensus core.
    last: Option<(View, SealedBlock)>,
}

fn stuffs(view: View) -> bool {
    view.0.wrapping_mul(0x9e37_79b9_7f4a_7c15) >> 32 & 0xff < VIEWS_PERCENT * 256 / 100
}

/// Returns proposals of a copy of `block` with old transactions inserted.
fn stuffed(scene: &mut Scene<'_>, view: View, block: &SealedBlock) -> Vec<Letter> {
    let known: Vec<_> = scene.library.transactions().cloned().collect();
    let mut transactions = block.block().transactions.to_vec();
    for _ in 0..scene.random.between(1, OLD_MAX).min(known.len() as u64) {
        let old = known[scene.random.below(known.len() as u64) as usize].clone();
        let place = scene.random.below(transactions.len() as u64 + 1) as usize;
        transactions.insert(place, old);
    }
    let epoch = block.header().epoch;
    let time = block.header().timestamp_ms.0;
    let Some(block) = scene.sibling(block, time, transactions) else { return Vec::new() };
    scene.lies += 1;
    vec![own(scene.honest(), Unsigned::Proposal(epoch, view, block))]
}

impl Fixture for BlockStuffer {
    fn fate(&mut self, _: &mut Scene<'_>, _: usize, wire: &Wire) -> Fate {
        let Wire::Consensus(message) = wire else { return Fate::Pass };
        match message.get() {
            Message::Proposal(proposal) if stuffs(proposal.view) => Fate::Drop,
            _ => Fate::Pass,
        }
    }

    fn says(&mut self, scene: &mut Scene<'_>, message: &Message) -> Vec<Letter> {
        let Message::Proposal(proposal) = message else { return Vec::new() };
        self.last = Some((proposal.view, proposal.block.clone()));
        if !stuffs(proposal.view) {
            return Vec::new();
        }
        stuffed(scene, proposal.view, &proposal.block)
    }

    fn idles(&mut self, scene: &mut Scene<'_>) -> Vec<Letter> {
        let Some((view, block)) = &self.last else { return Vec::new() };
        if *view != scene.view || !stuffs(*view) || !scene.random.chance(AGAIN_PERCENT) {
            return Vec::new();
        }
        stuffed(scene, *view, block)
    }
}
