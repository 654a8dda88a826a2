//! Describes the changes that a governance proposal would make. In names, a *seat* is a validator, a *card* is its signed
//! descriptor, and the *rules* are the protocol version.

use super::governance::Governance;
use super::subject::Subject;
use crate::address::visible;
use crate::board::Source;
use quorate_types::ValidatorSet;
use quorate_types::contracts::ContractSettings;
use quorate_types::decision::GovernanceProposal;
use quorate_types::parameters::Parameters;
use quorate_types::registry::Setting;
use quorate_types::validator::ValidatorSetChange;
use serde_json::{Value, json};

/// The names and values of a table.
pub type Rows = Vec<(&'static str, String)>;

/// Describes the quorum of a validator set and the number of faults that it tolerates.
#[must_use]
pub fn describe_quorum(set: &ValidatorSet) -> String {
    let quorum = set.quorum();
    format!("{} of {}; {} may be faulty", quorum.q(), quorum.n(), quorum.f())
}

/// Compares two JSON objects, and returns each field of `new` that differs, with its old and its new value.
#[must_use]
pub fn differences(old: &Value, new: &Value) -> Vec<(String, [Value; 2])> {
    let changed = new.as_object().into_iter().flatten().filter(|(name, value)| old[name] != **value);
    changed.map(|(name, value)| (name.clone(), [old[name].clone(), value.clone()])).collect()
}

impl<S: Source> Governance<'_, S> {
    /// Describes the changes that a proposal would make, one per row.
    ///
    /// # Errors
    /// Fails if the source does, or if a validator set change is impossible.
    pub fn effect(&self, subject: Subject<'_>) -> Result<Rows, S::Error> {
        Ok(match subject {
            Subject::Decision(GovernanceProposal::Parameters(parameters, rules)) => {
                self.parameter_changes(parameters, rules)
            }
            Subject::Decision(GovernanceProposal::Admin(account)) => {
                vec![("admin", format!("{} becomes an administrator of the chain", visible(account)))]
            }
            Subject::Decision(GovernanceProposal::Seat(change)) => self.seat_changes(change)?,
            Subject::Decision(GovernanceProposal::Contracts(settings)) => {
                contract_changes(self.contracts()?, settings)
            }
            Subject::Setting(Setting::Service(id)) => {
                let old = self.service()?.map_or_else(|| "none".to_owned(), String::from);
                vec![("service", format!("{old} becomes {id}"))]
            }
            Subject::Setting(setting) => {
                vec![("setting", format!("{} becomes {}", setting.name(), setting.value()))]
            }
        })
    }

    fn parameter_changes(&self, parameters: &Parameters, rules: u16) -> Rows {
        let changed = differences(&json!(self.parameters), &json!(parameters)).into_iter();
        let mut rows: Rows =
            changed.map(|(name, [old, new])| ("parameter", format!("{name}: {old} becomes {new}"))).collect();
        if rules != self.rules.version {
            rows.push(("protocol", format!("version {} becomes {rules}", self.rules.version)));
        }
        if rows.is_empty() {
            rows.push(("changes", "none, because the chain already has these values".to_owned()));
        }
        rows
    }

    fn seat_changes(&self, change: ValidatorSetChange<'_>) -> Result<Rows, S::Error> {
        let next = self.after(change)?;
        let mut rows = Vec::new();
        if let Some((_, seat)) = change.leaves.and_then(|identity| self.set.find_by_identity(identity)) {
            rows.push(("leaves", format!("{}, identity key {}", &*seat.name, seat.identity)));
        }
        if let Some(card) = change.card {
            let new = &card.validator;
            let address = &*card.address;
            rows.push(("joins", format!("{} at {address}, identity key {}", &*new.name, new.identity)));
        }
        rows.extend([("quorum now", describe_quorum(&self.set)), ("next quorum", describe_quorum(&next))]);
        Ok(rows)
    }
}

fn contract_changes(old: ContractSettings, new: ContractSettings) -> Rows {
    let mode = match old.mode == new.mode {
        true => format!("stay {}", new.mode),
        false => format!("{} becomes {}", old.mode, new.mode),
    };
    let id = match (old.evm_chain_id, new.evm_chain_id) {
        (0, id) => id.to_string(),
        (old, id) if old == id => format!("stays {id}"),
        (old, id) => format!("{old} becomes {id}"),
    };
    vec![("contracts", mode), ("EVM chain id", id)]
}
