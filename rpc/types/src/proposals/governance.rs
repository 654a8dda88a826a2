//! Reads the part of the chain's state against which governance proposals are checked.
//!
//! In names, a *seat* is a validator, a *card* is the signed descriptor of one that joins, and the *rules* are the protocol
//! version. The *registry* is the built-in contract that stores the settings which protocol version 4 adds.

use super::subject::Subject;
use crate::board::Source;
use crate::state::{ConsensusParams, QueryState, Rules, RulesView, SeatOf};
use crate::system_state::{RegistrySettings, RegistrySettingsView};
use quorate_types::contracts::ContractSettings;
use quorate_types::decision::GovernanceProposal;
use quorate_types::parameters::Parameters;
use quorate_types::proof::HexEncoded;
use quorate_types::service::ServiceId;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::validator::{KEYS_KEPT_MS, ValidatorSetChange};
use quorate_types::{ChainId, TimestampMs, ValidatorSet};

/// The validator set, the parameters and the protocol version, with a source for the state that only some proposals need.
#[derive(Debug)]
pub struct Governance<'a, S> {
    /// The source of further state.
    pub source: &'a S,
    /// The chain id.
    pub id: ChainId,
    /// The chain's parameters.
    pub parameters: Parameters,
    /// The protocol version, and the time of the last governance proposal other than a validator set change.
    pub rules: RulesView,
    /// The validator set.
    pub set: ValidatorSet,
}

fn entry<S: Source>(source: &S, key: StateKey) -> Result<Option<StateValue>, S::Error> {
    Ok(source.state(QueryState::new(HexEncoded(key)))?.and_then(|entry| entry.value).map(|value| value.0))
}

impl<'a, S: Source> Governance<'a, S> {
    /// Combines values that have already been read from `source`.
    pub const fn new(
        source: &'a S,
        id: ChainId,
        parameters: Parameters,
        rules: RulesView,
        set: ValidatorSet,
    ) -> Self {
        Self { source, id, parameters, rules, set }
    }

    /// Reads the state of the chain with this id.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn read(source: &'a S, id: ChainId) -> Result<Self, S::Error> {
        let parameters = source.state(ConsensusParams::new())?;
        let rules = source.state(Rules::new())?;
        match (parameters, rules, entry(source, StateKey::Validators)?) {
            (Some(parameters), Some(rules), Some(StateValue::Validators(_, set))) => {
                Ok(Self::new(source, id, parameters, rules, set))
            }
            _ => Err(S::invalid(
                "the state lacks the parameters, the protocol version or the validator set".to_owned(),
            )),
        }
    }

    /// Reads the contract mode and the EVM chain id. A chain before protocol version 3 has the default settings.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn contracts(&self) -> Result<ContractSettings, S::Error> {
        if self.rules.version < 3 {
            return Ok(ContractSettings::default());
        }
        Ok(match entry(self.source, StateKey::Contracts)? {
            Some(StateValue::Contracts(entry)) => entry.settings,
            _ => ContractSettings::default(),
        })
    }

    /// Reads the registry's settings, or returns `None` before protocol version 4.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn settings(&self) -> Result<Option<RegistrySettingsView>, S::Error> {
        if self.rules.version < 4 {
            return Ok(None);
        }
        self.source.state(RegistrySettings::new())
    }

    /// Reads the setting `explicit_consent`, which is off before protocol version 4.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn explicit_consent(&self) -> Result<bool, S::Error> {
        Ok(self.settings()?.is_some_and(|settings| settings.explicit_consent))
    }

    /// Reads the service that the chain runs, if it has one.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn service(&self) -> Result<Option<ServiceId>, S::Error> {
        Ok(self.settings()?.and_then(|settings| settings.service))
    }

    /// Returns the validator set that a change would produce.
    ///
    /// # Errors
    /// Fails if the change is impossible.
    pub fn after(&self, change: ValidatorSetChange<'_>) -> Result<ValidatorSet, S::Error> {
        let seated = change.card.and_then(|card| self.set.find_by_identity(card.validator.identity));
        if let Some((_, seat)) = seated.filter(|_| !change.keeps_identity()) {
            let name = &*seat.name;
            return Err(S::invalid(format!(
                "{name} is already a validator. To rotate its keys, run `quorate validator renew`"
            )));
        }
        change.apply(&self.set).map_err(|error| S::invalid(format!("invalid validator set change: {error}")))
    }

    /// Checks whether a validator set change needs a quorum's approval and can still be made. A consensus key that has ever
    /// been in the set cannot join again.
    pub(super) fn is_open(&self, change: ValidatorSetChange<'_>) -> Result<bool, S::Error> {
        if change.is_key_rotation(&self.set) || self.after(change).is_err() {
            return Ok(false);
        }
        let Some(card) = change.card else { return Ok(true) };
        Ok(entry(self.source, StateKey::Seated(card.validator.consensus))?.is_none())
    }

    /// Returns the time after which the approvals of a proposal must be dated, so that old ones cannot be replayed (rule
    /// R53 in `docs/internals/protocol.md`). For a validator set change, it depends on when the affected validator joined
    /// or last rotated its keys. For other proposals, it is when the previous one took effect.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn approved_after(&self, subject: Subject<'_>) -> Result<TimestampMs, S::Error> {
        let Subject::Decision(GovernanceProposal::Seat(change)) = subject else {
            return Ok(self.rules.decided_ms);
        };
        let Some(leaver) = change.leaves else { return Ok(TimestampMs::default()) };
        Ok(match self.source.state(SeatOf::new(leaver))? {
            None => TimestampMs::default(),
            Some(seat) if change.keeps_identity() => {
                TimestampMs(seat.changed_ms.0.saturating_add(KEYS_KEPT_MS))
            }
            Some(seat) => seat.taken_ms,
        })
    }
}
