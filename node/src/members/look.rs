//! The look before a seat changes (R46b): whom the node hears, and whether they will commit the change and go on after it.

use super::chain::{Chain, names};
use crate::error::NodeError;
use crate::output::quoted;
use crate::run::program_reads;
use quorate_consensus::roll_call::{Missing, Reply, roll_call};
use quorate_rpc_client::types::node::NetInfo;
use quorate_types::validator::Validator;
use quorate_types::{PublicKey, ValidatorIndex, ValidatorSet};
use std::collections::{BTreeMap, BTreeSet};

/// See [`quorate_types::Instruction::readable_since`].
const READABLE_SINCE: u16 = 3;

/// Whom the node hears.
pub(crate) struct Heard {
    /// The versions of the validators' programs, by identity; the node's own among them.
    programs: BTreeMap<PublicKey, String>,
    /// The network keys of all its peers.
    pub(crate) peers: BTreeSet<PublicKey>,
}

impl Heard {
    pub(crate) fn ask(chain: &Chain) -> Result<Self, NodeError> {
        let (absent, peers) = (chain.node.health()?.absent, chain.node.ask(&NetInfo {})?.peers);
        let program = |(index, seat): (ValidatorIndex, &Validator)| {
            let peer = peers.iter().find(|peer| peer.network == seat.network);
            let own = (chain.status.validator == Some(index)).then_some(&chain.status.version);
            Some((seat.identity, own.or_else(|| Some(&peer?.said.as_ref()?.version))?.clone()))
        };
        let present = chain.set.seats().filter(|(index, _)| absent.iter().all(|one| one.validator != *index));
        Ok(Self {
            programs: present.filter_map(program).collect(),
            peers: peers.iter().map(|peer| peer.network).collect(),
        })
    }

    /// The version of a validator's program, if it is heard.
    pub(crate) fn program(&self, seat: &Validator) -> Option<&str> {
        self.programs.get(&seat.identity).map(String::as_str)
    }

    /// Whether a present validator can be counted on. An older program stops before the change (R51).
    pub(crate) fn reply(&self, seat: &Validator) -> Reply {
        let reads = self.program(seat).is_some_and(|program| program_reads(program, READABLE_SINCE));
        if reads { Reply::Up } else { Reply::Down }
    }

    /// Why a validator is not counted on.
    pub(crate) fn why_not(&self, seat: &Validator) -> String {
        let name = &*seat.name;
        match (self.program(seat), self.reply(seat)) {
            (None, _) => format!("{name} is not heard"),
            (Some(program), Reply::Down) => {
                format!("{name} runs {program} and stops before the change until it is upgraded")
            }
            (Some(_), _) => format!("{name} does not vote until its node runs with the new keys"),
        }
    }

    /// Whether the present set will commit the change, and the next one go on.
    ///
    /// # Errors
    /// Who is missing, and what to do.
    pub(crate) fn check(
        &self,
        present: &ValidatorSet,
        next: &ValidatorSet,
        reply: impl Fn(&Validator) -> Reply,
    ) -> Result<(), String> {
        let why = |set: &ValidatorSet, when: &str, missing| match missing {
            Missing::Deaf(deaf) => {
                let deaf = || deaf.iter().filter_map(|index| set.get(*index));
                let without: Vec<_> =
                    deaf().map(|seat| format!("--without {}", quoted(&*seat.name))).collect();
                format!(
                    "the new node is not heard by {}. Each member admits it by `quorate validator approve`, and firewalls \
                     must let it through; `quorate why` says what came of dialling. If that validator is down, or its \
                     member does not approve, add {}",
                    names(deaf()),
                    without.join(" ")
                )
            }
            Missing::Quorum(down) => {
                let (quorum, down) = (set.quorum(), down.iter().filter_map(|index| set.get(*index)));
                let down: Vec<_> = down.map(|seat| self.why_not(seat)).collect();
                format!(
                    "{when} {} of {} validators are needed, but {}. Mend that first; `quorate why` says more",
                    quorum.q(),
                    quorum.n(),
                    down.join(", ")
                )
            }
        };
        roll_call(next, reply).map_err(|missing| why(next, "after the change", missing))?;
        roll_call(present, |seat| self.reply(seat))
            .map_err(|missing| why(present, "to commit the change", missing))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::instruction::fixture::change_seat;
    use quorate_types::validator::fixture::{card, validator_set};
    use quorate_types::{ChainId, TimestampMs};

    #[test]
    fn r51_old_programs_count_as_down_and_are_named() {
        let present = validator_set(4);
        let change = change_seat(ChainId([1; 32]), &present, Some(3), None, TimestampMs(1));
        assert_eq!(change.readable_since(), READABLE_SINCE);
        let check = |programs: [&str; 4]| {
            let programs = (0..).map(|i| card(i, i).validator.identity).zip(programs.map(str::to_owned));
            let heard = Heard { programs: programs.collect(), peers: BTreeSet::new() };
            heard.check(&present, &validator_set(3), |seat| heard.reply(seat))
        };
        assert_eq!(check(["0.1.0", "0.3.0", "0.3.0", "0.3.0"]), Ok(()));
        let why = check(["0.1.0", "0.3.0", "0.3.0", "0.2.0"]).unwrap_err();
        assert!(
            why.starts_with("to commit the change 3 of 4") && why.contains("validator-3 runs 0.2.0"),
            "{why}"
        );
    }
}
