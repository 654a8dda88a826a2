//! A Byzantine validator that votes for every block that anybody proposes or votes for, in any view,
//! sometimes with a wrong result.

use super::scene::Scene;
use super::{Fixture, Letter, own};
use quorate_consensus::{Message, Unsigned};
use quorate_types::ResultHash;
use quorate_types::certificate::{CommitVote, PrepareVote};

/// Percentage of Commits that are also sent with a wrong execution result.
const WRONG_RESULT_PERCENT: u64 = 20;

pub(super) struct DoubleVoter;

impl Fixture for DoubleVoter {
    fn hears(&mut self, scene: &mut Scene<'_>, message: &Message) -> Vec<Letter> {
        let all = scene.honest();
        match message {
            Message::Proposal(proposal) => {
                scene.lies += 1;
                let height = proposal.block.height();
                let block = proposal.block.hash();
                let vote = PrepareVote { epoch: proposal.epoch, view: proposal.view, height, block };
                vec![own(all, Unsigned::Prepare(vote))]
            }
            Message::Prepare(vote) if scene.random.chance(30) => {
                vec![own(all, Unsigned::Prepare(vote.payload))]
            }
            Message::Commit(vote) if scene.random.chance(50) => {
                let mut letters = vec![own(all, Unsigned::Commit(vote.payload))];
                if scene.random.chance(WRONG_RESULT_PERCENT) {
                    scene.lies += 1;
                    let wrong = CommitVote { result: ResultHash([0xee; 32]), ..vote.payload };
                    let [half, _] = scene.halves(vote.payload.height.0);
                    letters.push(own(half, Unsigned::Commit(wrong)));
                }
                letters
            }
            _ => Vec::new(),
        }
    }
}
