//! Decides which validators vote.
//!
//! A connection proves little, so several sources are combined. A validator's own report names the cause at once. The votes
//! that this node receives cover validators that misreport. An observer receives no votes, and relies on
//! the reports of the validators that it is connected to.

use crate::network::wire_format::{Report, Role};
use quorate_rpc::NotVoting;
use quorate_types::ValidatorIndex;
use quorate_types::quorum::Quorum;

/// Validators reject each other's blocks when their clocks differ by more than this, in milliseconds (rule R6 in
/// `docs/internals/protocol.md`).
const CLOCKS_APART_MS: u64 = 2 * 3_600_000;

/// A clock that differs by more than this can explain missed proposals, in milliseconds.
const CLOCK_SKEW_MS: u64 = 1_000;

/// The evidence from which this node judges whether one validator votes.
#[derive(Clone, Debug, Default)]
pub(super) struct VotingSigns {
    /// How far the validator's clock is ahead of this node's. It is `None` if the validator is unreachable.
    pub(super) clock_ahead_ms: Option<i64>,
    /// The voting role (such as observer or halted) that the validator reports for itself. It is `None` if
    /// the validator has sent no report.
    pub(super) role: Option<Role>,
    /// The validator's health report, if it is another node, reachable, and in the same epoch.
    pub(super) report: Option<Report>,
    /// The reason why the validator does not vote, if the votes that this node has received show one. This node's
    /// own reason counts only once its peers report that it does not vote.
    pub(super) tracked: Option<NotVoting>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Participation {
    Voting,
    /// The validator is unreachable from this observer, but votes according to other validators.
    VotingIndirectly,
    NotVoting(NotVoting),
    Unreachable,
}

/// Decides for each validator whether it votes. `own` is this node's index, if it is one of them.
/// `is_stalled` says that transactions have waited for seconds without a commit.
pub(super) fn assess(
    all: &[VotingSigns],
    own: Option<ValidatorIndex>,
    is_stalled: bool,
) -> Vec<Participation> {
    let mut verdicts = classify_each(all, own);
    // If no quorum seems to vote, the validators that would vote once it does are counted too, so that they are not blamed.
    let is_willing = |one: &VotingSigns, verdict: &Participation| {
        let is_excused = match verdict {
            // A Byzantine primary can withhold its proposals from an honest validator, and then report itself as halted.
            // Missed proposals therefore prove the loss of the quorum only if the chain has really stalled.
            Participation::NotVoting(NotVoting::MissesVotes | NotVoting::AwaitsView) => {
                !is_stalled && one.clock_ahead_ms.is_some_and(|ahead| ahead.unsigned_abs() <= CLOCK_SKEW_MS)
            }
            // A restarted validator signs nothing until a quorum is connected (R47).
            Participation::NotVoting(NotVoting::Unconfirmed) => true,
            _ => false,
        };
        is_excused && one.role == Some(Role::Voting)
    };
    let voting =
        verdicts.iter().filter(|one| matches!(one, Participation::Voting | Participation::VotingIndirectly));
    if voting.count() < Quorum::of(all.len().max(1)).q() {
        let willing = all.iter().zip(&mut verdicts).filter(|(one, verdict)| is_willing(one, verdict));
        willing.for_each(|(_, verdict)| *verdict = Participation::Voting);
    }
    verdicts
}

/// Completes the verdicts of an observer that reaches only other observers, such as relays. An observer reports only
/// the validators that it is connected to itself, so outdated information cannot circle between observers.
pub(super) fn follow_observers<'a>(
    verdicts: &mut [Participation],
    reports: impl Iterator<Item = &'a Report>,
) {
    for index in reports.flat_map(|report| report.voting.iter()) {
        if let Some(verdict @ Participation::Unreachable) = verdicts.get_mut(usize::from(index.0)) {
            *verdict = Participation::VotingIndirectly;
        }
    }
}

fn classify_each(all: &[VotingSigns], own: Option<ValidatorIndex>) -> Vec<Participation> {
    let enough = Quorum::of(all.len().max(1)).one_honest();
    let reports: Vec<_> = all.iter().filter_map(|one| one.report.as_ref()).collect();
    let is_clock_wrong = |one: &VotingSigns| {
        let others = all.iter().filter_map(|other| other.clock_ahead_ms.zip(one.clock_ahead_ms));
        others.filter(|(other, own)| other.abs_diff(*own) > CLOCKS_APART_MS).count() >= enough.max(2)
    };
    // With a wrong clock, this node's proposals get no votes through its own fault.
    let tracks = own.and_then(|own| all.get(usize::from(own.0))).is_some_and(|own| !is_clock_wrong(own));
    let classify = |(index, one): (ValidatorIndex, &VotingSigns)| {
        if one.clock_ahead_ms.is_none() {
            let confirmed = reports.iter().filter(|report| report.voting.contains(&index)).count();
            let is_voting = own.is_none() && confirmed >= reports.len().clamp(1, enough);
            return if is_voting { Participation::VotingIndirectly } else { Participation::Unreachable };
        }
        let denied = reports.iter().filter(|report| report.not_voting.contains(&index)).count();
        let why = match one.role {
            Some(Role::Observer) => Some(NotVoting::NoKey),
            Some(Role::VoteLogLost) => Some(NotVoting::VoteLogLost),
            Some(Role::Halted) => Some(NotVoting::Halted),
            Some(Role::CatchingUp) => Some(NotVoting::CatchingUp),
            _ if is_clock_wrong(one) => Some(NotVoting::WrongClock),
            _ if own.is_none() => (denied >= enough).then_some(NotVoting::MissesVotes),
            _ if own == Some(index) => {
                (denied >= enough).then(|| one.tracked.unwrap_or(NotVoting::MissesVotes))
            }
            _ => one.tracked.filter(|_| tracks),
        };
        why.map_or(Participation::Voting, Participation::NotVoting)
    };
    (0..).map(ValidatorIndex).zip(all).map(classify).collect()
}

#[cfg(test)]
mod tests {
    use super::Participation::{Unreachable, Voting, VotingIndirectly};
    use super::*;
    use quorate_types::codec::List;

    const OWN: Option<ValidatorIndex> = Some(ValidatorIndex(0));

    fn reachable() -> VotingSigns {
        VotingSigns { clock_ahead_ms: Some(0), role: Some(Role::Voting), ..VotingSigns::default() }
    }

    fn reporting(voting: &[u16], not_voting: &[u16]) -> VotingSigns {
        let list =
            |validators: &[u16]| List::new(validators.iter().copied().map(ValidatorIndex).collect()).unwrap();
        let report = Report { voting: list(voting), not_voting: list(not_voting), ..Report::default() };
        VotingSigns { report: Some(report), ..reachable() }
    }

    #[test]
    fn a_reachable_validator_counts_only_if_it_votes() {
        for (last, why) in [
            (VotingSigns { role: Some(Role::VoteLogLost), ..reachable() }, NotVoting::VoteLogLost),
            (VotingSigns { role: Some(Role::Observer), ..reachable() }, NotVoting::NoKey),
            (VotingSigns { clock_ahead_ms: Some(3 * 3_600_000), ..reachable() }, NotVoting::WrongClock),
            (VotingSigns { role: None, tracked: Some(NotVoting::Silent), ..reachable() }, NotVoting::Silent),
            (VotingSigns { tracked: Some(NotVoting::MissesVotes), ..reachable() }, NotVoting::MissesVotes),
        ] {
            let all = [reachable(), reachable(), VotingSigns::default(), last];
            assert_eq!(
                classify_each(&all, OWN),
                [Voting, Voting, Unreachable, Participation::NotVoting(why)]
            );
        }
    }

    #[test]
    fn an_observer_behind_relays_follows_their_reports() {
        let mut verdicts = [Voting, Unreachable, Unreachable, Unreachable];
        let relays = [reporting(&[0, 1], &[3]), reporting(&[2, 9], &[])];
        follow_observers(&mut verdicts, relays.iter().filter_map(|relay| relay.report.as_ref()));
        assert_eq!(verdicts, [Voting, VotingIndirectly, VotingIndirectly, Unreachable]);
    }

    #[test]
    fn a_primary_that_withholds_proposals_cannot_feign_a_lost_quorum() {
        let starved = VotingSigns { tracked: Some(NotVoting::MissesVotes), ..reachable() };
        let primary = VotingSigns { role: Some(Role::Halted), ..reachable() };
        let mut all = [reachable(), reachable(), starved, primary];
        let missing = Participation::NotVoting(NotVoting::MissesVotes);
        assert_eq!((assess(&all, OWN, false)[2], assess(&all, OWN, true)[2]), (Voting, missing));
        all[2].clock_ahead_ms = Some(-600_000);
        assert_eq!(assess(&all, OWN, false)[2], missing, "its clock explains the missed proposals");
    }

    #[test]
    fn an_unconfirmed_validator_counts_only_on_its_own_word_and_while_it_waits_for_a_quorum() {
        let restarted = |role| VotingSigns { role, tracked: Some(NotVoting::Unconfirmed), ..reachable() };
        let last = |third, role| assess(&[reachable(), reachable(), third, restarted(role)], OWN, false)[3];
        let unconfirmed = Participation::NotVoting(NotVoting::Unconfirmed);
        assert_eq!(last(reachable(), Some(Role::Voting)), unconfirmed);
        assert_eq!(last(VotingSigns::default(), Some(Role::Voting)), Voting);
        assert_eq!(last(VotingSigns::default(), None), unconfirmed);
    }

    #[test]
    fn a_validator_learns_from_enough_peers_that_its_votes_are_missing() {
        let denies = || reporting(&[1, 2, 3], &[0]);
        assert_eq!(assess(&[reachable(), denies(), reachable(), reachable()], OWN, false)[0], Voting);
        let own = assess(&[reachable(), denies(), denies(), reachable()], OWN, false)[0];
        assert_eq!(own, Participation::NotVoting(NotVoting::MissesVotes));
    }

    #[test]
    fn a_validator_in_a_view_change_awaits_the_view_only_if_its_peers_have_not_followed() {
        let changing = || VotingSigns { tracked: Some(NotVoting::AwaitsView), ..reachable() };
        let denies = || reporting(&[1, 2, 3], &[0]);
        assert_eq!(assess(&[changing(), reachable(), reachable(), reachable()], OWN, false)[0], Voting);
        let own = assess(&[changing(), denies(), denies(), reachable()], OWN, false)[0];
        assert_eq!(own, Participation::NotVoting(NotVoting::AwaitsView));
    }

    #[test]
    fn a_node_with_a_wrong_clock_blames_itself() {
        let other = VotingSigns {
            clock_ahead_ms: Some(-3 * 3_600_000),
            tracked: Some(NotVoting::MissesVotes),
            ..reachable()
        };
        let all = [reachable(), other.clone(), other.clone(), other];
        assert_eq!(
            classify_each(&all, OWN),
            [Participation::NotVoting(NotVoting::WrongClock), Voting, Voting, Voting]
        );
    }

    #[test]
    fn an_observer_relies_on_its_validators_but_not_on_one_against_others() {
        let none = VotingSigns::default;
        let behind_one = [reporting(&[0, 1, 2], &[3]), none(), none(), none()];
        assert_eq!(
            classify_each(&behind_one, None),
            [Voting, VotingIndirectly, VotingIndirectly, Unreachable]
        );
        assert_eq!(classify_each(&behind_one, OWN), [Voting, Unreachable, Unreachable, Unreachable]);
        let one_lies = [reporting(&[0, 3], &[1]), reporting(&[0, 1], &[2]), reachable(), none()];
        assert_eq!(classify_each(&one_lies, None), [Voting, Voting, Voting, Unreachable]);
        let two_agree = [reporting(&[0, 1], &[2]), reporting(&[0, 1], &[2]), reachable(), none()];
        assert_eq!(classify_each(&two_agree, None)[2], Participation::NotVoting(NotVoting::MissesVotes));
    }
}
