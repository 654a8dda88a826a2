//! The safety checks before a validator set change (R46b) or another governance proposal (R51).
//!
//! Enough validators must be voting to commit the change, and to keep committing after it. Their releases must support
//! it. Rules such as R46 are in `docs/internals/protocol.md`.

use crate::chain_state::{ChainState, validator_names};
use crate::error::GovernanceError;
use quorate_consensus::readiness::{NotReady, ValidatorState, check_readiness};
use quorate_platform::clock::now;
use quorate_platform::output::quoted;
use quorate_rpc_client::types::node::NetInfo;
use quorate_rpc_client::types::proposals::{ValidatorReports, can_decode};
use quorate_types::decision::APPROVAL_AHEAD_MS;
use quorate_types::text::shown;
use quorate_types::validator::Validator;
use quorate_types::{Instruction, PublicKey, TimestampMs, ValidatorIndex, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet};

/// The validators and peers that one node can reach.
pub struct Reachability {
    /// The release and the voting state of each validator.
    pub reports: ValidatorReports,
    /// The latest clock reading of each voting validator, by identity key.
    clocks: BTreeMap<PublicKey, TimestampMs>,
    /// This machine's time at the start of the query.
    asked_at: TimestampMs,
    /// The network keys of all connected peers.
    pub peers: BTreeSet<PublicKey>,
}

impl Reachability {
    /// Queries the node for its peers and their program versions.
    pub fn ask(chain: &ChainState) -> Result<Self, GovernanceError> {
        let asked_at = now();
        let absent = chain.node.health()?.absent;
        let peers = chain.node.ask(&NetInfo {})?.peers;
        let reports = ValidatorReports::new(&chain.set, &chain.status, &absent, &peers);
        // `said` is a peer's latest status report. It has the time of its arrival, and the offset of the peer's clock.
        let report = |validator: &Validator| {
            peers.iter().find(|peer| peer.network == validator.network)?.said.as_ref()
        };
        let clock = |(index, validator): (ValidatorIndex, &Validator)| {
            let time = if chain.status.validator == Some(index) {
                // The queried node's own clock is known from the latest arrival time that it has recorded.
                peers.iter().flat_map(|peer| &peer.said).map(|reported| reported.at_ms).max()
            } else {
                report(validator).map(|reported| {
                    TimestampMs(reported.at_ms.0.saturating_add_signed(reported.clock_ahead_ms))
                })
            };
            Some((validator.identity, time?))
        };
        Ok(Self {
            clocks: chain
                .set
                .enumerate()
                .filter(|(_, validator)| reports.votes(validator))
                .filter_map(clock)
                .collect(),
            reports,
            asked_at,
            peers: peers.iter().map(|peer| peer.network).collect(),
        })
    }

    /// Returns whether a current validator counts towards the quorum.
    pub fn reply(&self, validator: &Validator) -> ValidatorState {
        if self.reports.program(validator).is_some() && self.reports.votes(validator) {
            ValidatorState::Up
        } else {
            ValidatorState::Down
        }
    }

    /// Explains why a validator does not count towards the quorum.
    pub fn explain_absence(&self, validator: &Validator) -> String {
        let name = &*validator.name;
        match (self.reports.program(validator), self.reports.votes(validator)) {
            (None, true) => format!("{name} is not connected to the queried node"),
            (None, false) => format!("{name} is unreachable or does not vote"),
            (Some(_), false) => format!("{name} is running but does not vote"),
            (Some(_), true) => format!("{name} does not vote until its node runs with the new keys"),
        }
    }

    /// Checks that the current validator set can commit the change, and that the next one can continue.
    ///
    /// # Errors
    /// Names the missing validators and the next step.
    pub fn check(
        &self,
        present: &ValidatorSet,
        next: &ValidatorSet,
        reply: impl Fn(&Validator) -> ValidatorState,
    ) -> Result<(), String> {
        let voters = present.validators().iter().filter(|validator| self.reports.votes(validator)).count();
        let last_resort = if voters < present.quorum().q() {
            ". If a quorum is permanently lost, see docs/operating/disaster-recovery.md"
        } else {
            ""
        };
        let why = |set: &ValidatorSet, when: &str, missing| match missing {
            // These validators do not receive the messages of the joining validator.
            NotReady::Deaf(unconnected) => {
                let unconnected = || unconnected.iter().filter_map(|index| set.get(*index));
                let without: Vec<_> = unconnected()
                    .map(|validator| format!("--without {}", quoted(&*validator.name)))
                    .collect();
                format!(
                    "the new node is not connected to {}. Each member must admit it with `quorate validator \
                     approve` and open its firewall. Run `quorate why` to see the connection errors. If a \
                     listed validator is down, or its member declines to approve, add {}",
                    validator_names(unconnected()),
                    without.join(" ")
                )
            }
            NotReady::Quorum(down) => {
                let quorum = set.quorum();
                let down = down.iter().filter_map(|index| set.get(*index));
                let down: Vec<_> = down.map(|validator| self.explain_absence(validator)).collect();
                format!(
                    "{when}, {} of {} validators are needed, but {}. Fix that first. Run `quorate why` for \
                     details{last_resort}",
                    quorum.q(),
                    quorum.n(),
                    down.join(", ")
                )
            }
        };
        check_readiness(next, reply).map_err(|missing| why(next, "after the change", missing))?;
        check_readiness(present, |validator| self.reply(validator))
            .map_err(|missing| why(present, "to commit the change", missing))
    }

    /// Checks that this machine's clock may date a key rotation of the validator `own`, and returns the time that it has
    /// checked. Call it once a quorum is reachable.
    ///
    /// A rotation that is dated in the future survives the next one (R53). Anyone who has seen it could submit it at its
    /// date, and so install keys that have been erased.
    ///
    /// # Errors
    /// Fails if the clock is over a minute ahead of most other validators' clocks.
    pub fn check_clock(&self, own: &Validator) -> Result<TimestampMs, String> {
        let others = || self.clocks.iter().filter(|(identity, _)| **identity != own.identity);
        let behind =
            others().filter(|(_, clock)| self.asked_at.0.saturating_sub(clock.0) > APPROVAL_AHEAD_MS);
        if behind.count() <= others().count() / 2 {
            return Ok(self.asked_at);
        }
        Err("this machine's clock is over a minute ahead of the other validators' clocks, so they would \
             reject the key rotation. Synchronise the clocks with NTP"
            .to_owned())
    }

    /// Checks that the validators' releases support a governance proposal on a chain with the given protocol version.
    /// The validators whose identity keys are in `without` need not pass, if the others form a quorum.
    ///
    /// # Errors
    /// Returns a reason that names the validators that would stop, or that would keep the proposal waiting. For a protocol
    /// upgrade, which cannot be reversed, these include the validators whose release is unknown.
    pub fn check_releases(
        &self,
        set: &ValidatorSet,
        version: u16,
        proposal: &Instruction,
        without: &[PublicKey],
    ) -> Result<(), String> {
        let is_upgrade = matches!(proposal, Instruction::SetParameters { rules, .. } if *rules > version);
        let obstacle = |validator: &Validator| match self.reports.program(validator) {
            Some(program) if can_decode(program, proposal.readable_since()) => None,
            Some(program) => Some(format!("{} runs release {}", shown(&validator.name), shown(program))),
            None => {
                is_upgrade.then(|| format!("{} is not connected to the queried node", shown(&validator.name)))
            }
        };
        let mut obstacles = Vec::new();
        let mut left_out = Vec::new();
        // The validators with an obstacle that `without` does not name, and the options that would name them.
        let mut outdated = Vec::new();
        let mut options = Vec::new();
        for validator in set.validators() {
            let is_named = without.contains(&validator.identity);
            if let Some(why) = obstacle(validator) {
                if !is_named {
                    outdated.push(why.clone());
                    options.push(format!("--without {}", quoted(&*validator.name)));
                }
                obstacles.push(why);
                left_out.push(validator);
            } else if is_named {
                left_out.push(validator);
            }
        }
        let size = set.quorum();
        if size.n() - obstacles.len() < size.q() {
            return Err(format!(
                "{} of {} validators must run a release that supports it, but {}. \
                 Upgrade or start those validators first, and use the --rpc of a node that is connected to them",
                size.q(),
                size.n(),
                obstacles.join(", ")
            ));
        }
        if size.n() - left_out.len() < size.q() {
            return Err(format!(
                "a quorum of {} of {} validators must remain, but it would continue without {}. Name fewer validators \
                 with --without",
                size.q(),
                size.n(),
                shown(&validator_names(left_out))
            ));
        }
        if outdated.is_empty() {
            return Ok(());
        }
        Err(format!(
            "it stops every outdated validator, and {}. Upgrade or start \
             those validators first. To continue without them, add {}",
            outdated.join(", "),
            options.join(" ")
        ))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::List;
    use quorate_types::decision::GovernanceProposal;
    use quorate_types::validator::fixture::{identity_key, validator_set};
    use quorate_types::{AccountId, ChainId};

    fn nobody() -> Reachability {
        Reachability {
            reports: ValidatorReports::default(),
            clocks: BTreeMap::new(),
            asked_at: TimestampMs::ZERO,
            peers: BTreeSet::new(),
        }
    }

    #[test]
    fn a_validator_that_is_connected_but_does_not_vote_counts_as_down() {
        let present = validator_set(3);
        let identities = || present.validators().iter().map(|validator| validator.identity);
        let reports = ValidatorReports {
            programs: identities().map(|identity| (identity, "0.4.0".to_owned())).collect(),
            voting: identities().filter(|identity| *identity != present.validators()[1].identity).collect(),
        };
        let heard = Reachability { reports, ..nobody() };
        let why = heard.check(&present, &validator_set(2), |validator| heard.reply(validator)).unwrap_err();
        assert!(
            why.starts_with("after the change, 2 of 2") && why.contains("validator-1 is running but"),
            "{why}"
        );
    }

    #[test]
    fn disaster_recovery_is_named_only_if_the_chain_has_no_quorum() {
        let present = validator_set(4);
        for (voters, is_halted) in [(2, true), (3, false)] {
            let voting =
                present.validators().iter().take(voters).map(|validator| validator.identity).collect();
            let reports = ValidatorReports { voting, ..ValidatorReports::default() };
            let heard = Reachability { reports, ..nobody() };
            let why = heard.check(&present, &present, |_| ValidatorState::Down).unwrap_err();
            assert_eq!(why.contains("disaster-recovery.md"), is_halted, "{why}");
        }
    }

    #[test]
    fn only_a_majority_of_slower_clocks_prevents_a_key_rotation() {
        let set = validator_set(4);
        let asked_at = TimestampMs(APPROVAL_AHEAD_MS + 1);
        let allows = |others: &[u64]| {
            let times = [asked_at].into_iter().chain(others.iter().copied().map(TimestampMs));
            let clocks = set.validators().iter().map(|validator| validator.identity).zip(times).collect();
            Reachability { clocks, asked_at, ..nobody() }.check_clock(&set.validators()[0]) == Ok(asked_at)
        };
        assert!(allows(&[]) && allows(&[0, 1]) && allows(&[0, 1, u64::MAX]));
        assert!(!allows(&[0]) && !allows(&[0, 0, u64::MAX]));
    }

    /// Checks a proposal of the protocol version `rules` on a chain of version 2. An empty release is an unknown one.
    fn check_releases(releases: [&str; 4], rules: u16, without: &[usize]) -> Result<(), String> {
        let set = validator_set(4);
        let known = set.validators().iter().zip(releases).filter(|(_, release)| !release.is_empty());
        let programs = known.map(|(validator, release)| (validator.identity, release.to_owned())).collect();
        let reports = ValidatorReports { programs, ..ValidatorReports::default() };
        let heard = Reachability { reports, ..nobody() };
        let approval = GovernanceProposal::Admin(AccountId([1; 32])).approve(
            ChainId([1; 32]),
            ValidatorIndex(0),
            TimestampMs(1),
            &identity_key(0),
        );
        let approvals = List::new(vec![approval]).unwrap();
        let proposal = Instruction::SetParameters { parameters: Box::default(), rules, approvals };
        let without: Vec<_> = without.iter().map(|index| set.validators()[*index].identity).collect();
        heard.check_releases(&set, 2, &proposal, &without)
    }

    #[test]
    fn r51_a_proposal_that_would_wait_for_outdated_validators_is_refused() {
        let why = check_releases(["0.6.0", "0.5.0", "0.4.0", ""], 3, &[2, 3]).unwrap_err();
        assert!(why.contains("but validator-2 runs release 0.4.0, validator-3 is not connected"), "{why}");
        // A change of parameters needs only 0.4.0, and can be submitted through an observer with one peer.
        assert_eq!(check_releases(["0.4.0", "", "", ""], 2, &[]), Ok(()));
        assert!(check_releases(["0.4.0", "0.1.0", "0.1.0", ""], 2, &[1, 2]).is_err());
    }

    #[test]
    fn r51_a_proposal_stops_a_validator_only_if_the_operator_names_it() {
        for last in ["0.4.0", ""] {
            let releases = ["0.6.0", "0.6.0", "0.5.0", last];
            let why = check_releases(releases, 3, &[]).unwrap_err();
            assert!(why.ends_with("add --without validator-3"), "{why}");
            assert_eq!(check_releases(releases, 3, &[3]), Ok(()));
        }
    }

    #[test]
    fn r51_a_quorum_must_remain_without_the_named_validators() {
        for (last, rules, without) in [("0.6.0", 3, &[2, 3][..]), ("", 2, &[2, 3]), ("0.4.0", 3, &[2])] {
            let why = check_releases(["0.6.0", "0.6.0", "0.6.0", last], rules, without).unwrap_err();
            assert!(why.contains("would continue without validator-2, validator-3"), "{why}");
        }
        assert_eq!(check_releases(["0.6.0"; 4], 3, &[3, 3]), Ok(()));
    }
}
