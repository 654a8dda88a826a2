//! Counts the validators' signed results of a query to the chain's service, and decides when one is certain to be correct
//! and current (rule S8 in `docs/internals/services.md`).
//!
//! A result for the latest state needs a quorum of equal votes. If these differ, the validators are asked again for one
//! height, where f + 1 equal votes suffice.

use quorate_rpc_types::At;
use quorate_rpc_types::service::ServiceQueryView;
use quorate_types::quorum::Quorum;
use quorate_types::{Epoch, Height, ValidatorIndex};

/// A result whose signature has been verified.
pub(super) struct Vote {
    pub(super) epoch: Epoch,
    /// The size of the epoch's validator set.
    pub(super) quorum: Quorum,
    pub(super) validator: ValidatorIndex,
    /// The state for which the validator was asked.
    pub(super) asked: At,
    pub(super) result: ServiceQueryView,
}

/// The client's next action after a vote.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum Next {
    Wait,
    /// The latest results differ, so ask all nodes for the result at this height.
    AskAt(Height),
    Accept(Box<ServiceQueryView>),
}

#[derive(Default)]
pub(super) struct Tally {
    votes: Vec<Vote>,
}

impl Tally {
    pub(super) fn add(&mut self, vote: Vote) -> Next {
        let mut round: Vec<_> = self
            .votes
            .iter()
            .filter(|other| (other.epoch, other.asked) == (vote.epoch, vote.asked))
            .collect();
        if round.iter().any(|other| other.validator == vote.validator) {
            return Next::Wait;
        }
        let height_before = current_height(&round, vote.quorum);
        round.push(&vote);
        let ServiceQueryView { reply, error, .. } = &vote.result;
        let matching =
            round.iter().filter(|other| (&other.result.reply, &other.result.error) == (reply, error));
        // All honest validators have the same result at one height.
        let needed = if vote.asked == At::Latest { vote.quorum.q() } else { vote.quorum.one_honest() };
        if matching.count() >= needed {
            return Next::Accept(Box::new(vote.result));
        }
        let height = current_height(&round, vote.quorum).filter(|_| vote.asked == At::Latest);
        self.votes.push(vote);
        height.filter(|height| Some(*height) != height_before).map_or(Next::Wait, Next::AskAt)
    }

    /// Explains why no result was accepted, or returns `None` if there was no vote at all.
    pub(super) fn shortfall(&self) -> Option<String> {
        let last = self.votes.last()?;
        let signed =
            self.votes.iter().filter(|vote| (vote.epoch, vote.asked) == (last.epoch, At::Latest)).count();
        let needed = last.quorum.q();
        Some(if signed < needed {
            format!(
                "a verified query needs the signatures of {needed} validators, but got {signed}. Give the client the URLs of \
                 all validators"
            )
        } else {
            "the validators did not agree on the query's result. Check that the query is deterministic"
                .to_owned()
        })
    }
}

/// Returns the lowest height that is at least that of a quorum of these votes. No block above it was committed before they were
/// requested. A faulty validator can name any height, which drops out once a quorum of the others has voted.
fn current_height(votes: &[&Vote], quorum: Quorum) -> Option<Height> {
    let mut heights: Vec<_> = votes.iter().map(|vote| vote.result.height).collect();
    heights.sort_unstable();
    heights.get(quorum.q() - 1).copied()
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::TimestampMs;

    fn vote(validator: u16, height: u64, reply: &str) -> Vote {
        let result = ServiceQueryView::new(Ok(reply.into()), Height(height), TimestampMs::ZERO);
        let quorum = Quorum::of(4);
        Vote { epoch: Epoch(1), quorum, validator: ValidatorIndex(validator), asked: At::Latest, result }
    }

    fn at_height(validator: u16, height: u64, reply: &str) -> Vote {
        Vote { asked: At::Height(Height(height)), ..vote(validator, height, reply) }
    }

    fn accepts(next: &Next, reply: &str) -> bool {
        matches!(next, Next::Accept(result) if result.reply[..] == *reply.as_bytes())
    }

    #[test]
    fn s8_a_quorum_of_different_validators_of_one_epoch_must_match() {
        let mut tally = Tally::default();
        for short in
            [vote(0, 5, "a"), vote(0, 5, "a"), vote(1, 6, "a"), Vote { epoch: Epoch(0), ..vote(2, 4, "a") }]
        {
            assert_eq!(tally.add(short), Next::Wait);
        }
        assert!(accepts(&tally.add(vote(3, 7, "a")), "a"));
    }

    #[test]
    fn s8_results_that_differ_are_settled_at_a_height_that_a_liar_cannot_choose() {
        let mut tally = Tally::default();
        assert_eq!(tally.add(vote(0, 999, "lie")), Next::Wait);
        assert_eq!(tally.add(vote(1, 5, "old")), Next::Wait);
        assert_eq!(tally.add(vote(2, 5, "old")), Next::AskAt(Height(999)));
        assert_eq!(tally.add(vote(3, 6, "new")), Next::AskAt(Height(6)));
        for short in
            [at_height(0, 999, "new"), at_height(0, 6, "lie"), at_height(0, 6, "lie"), at_height(1, 6, "new")]
        {
            assert_eq!(tally.add(short), Next::Wait);
        }
        assert!(accepts(&tally.add(at_height(2, 6, "new")), "new"));
    }
}
