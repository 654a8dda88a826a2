//! A Byzantine primary that proposes a different block for one slot to each half of the validators. It votes
//! for both blocks, to bring each half as close to a quorum as possible.

use super::scene::Scene;
use super::{Fate, Fixture, Letter, own};
use crate::sim::wire::Wire;
use quorate_consensus::{Message, Unsigned};
use quorate_types::certificate::PrepareVote;

pub(super) struct Equivocator;

impl Fixture for Equivocator {
    fn fate(&mut self, scene: &mut Scene<'_>, to: usize, wire: &Wire) -> Fate {
        let Wire::Consensus(message) = wire else { return Fate::Pass };
        match message.get() {
            Message::Proposal(proposal) if scene.halves(proposal.view.0)[1].contains(&to) => Fate::Drop,
            _ => Fate::Pass,
        }
    }

    fn says(&mut self, scene: &mut Scene<'_>, message: &Message) -> Vec<Letter> {
        let Message::Proposal(proposal) = message else { return Vec::new() };
        let view = proposal.view;
        let height = proposal.block.height();
        let block = proposal.block.block();
        let mut transactions = block.transactions.to_vec();
        if scene.random.chance(50) {
            transactions.truncate(1);
        }
        let Some(sibling) = scene.sibling(&proposal.block, block.header.timestamp_ms.0 + 1, transactions)
        else {
            return Vec::new();
        };
        let [_, half] = scene.halves(view.0);
        let vote = PrepareVote { epoch: proposal.epoch, view, height, block: sibling.hash() };
        scene.lies += 1;
        vec![
            own(half.clone(), Unsigned::Proposal(proposal.epoch, view, sibling)),
            own(half, Unsigned::Prepare(vote)),
        ]
    }
}
