//! The validator set and parameters as a node reports them, and the changes that a governance proposal would make.

use crate::error::GovernanceError;
use quorate_config::load_genesis;
use quorate_genesis::Genesis;
use quorate_rpc_client::Client;

use quorate_rpc_client::types::node::{NetInfo, Status};
use quorate_rpc_client::types::service::AvailableServices;
use quorate_rpc_client::types::state::{
    ConsensusParams, QueryState, Rules, RulesView, SeatOf, SeatView, Validators,
};
use quorate_rpc_client::types::system_state::RegistrySettings;
use quorate_types::contracts::ContractSettings;
use quorate_types::decision::Decision;
use quorate_types::parameters::Parameters;
use quorate_types::proof::{Hexed, Pin};
use quorate_types::registry::{RegistryCall, Setting};
use quorate_types::service::ServiceId;
use quorate_types::state::{StateKey, StateValue};
use quorate_types::validator::{KEYS_KEPT_MS, SeatChange, VALIDATORS_MAX, Validator};
use quorate_types::{ChainId, Instruction, PublicKey, TimestampMs, ValidatorSet};
use serde_json::{Value, json};
use std::path::Path;

/// The number of members' nodes that a new node is given as peers for its first start. One would be enough if
/// it stayed up.
const PEERS_NAMED: usize = 2;

/// The names and values of a table that a command prints.
pub type Rows = Vec<(&'static str, String)>;

/// The current validator set, parameters and protocol version, as one node reports them.
#[non_exhaustive]
pub struct ChainState {
    /// The client for the node that was queried.
    pub node: Client,
    /// The node's status.
    pub status: Status,
    /// The chain id.
    pub id: ChainId,
    /// The chain's parameters.
    pub parameters: Parameters,
    /// The protocol version, and the time of the last governance proposal other than a validator set change.
    pub rules: RulesView,
    /// The validator set.
    pub set: ValidatorSet,
    /// The epoch and hash of the validator set, in the form of a trusted checkpoint.
    pub pin: Pin,
}

/// Describes the quorum of a validator set and the number of faults that it tolerates.
pub fn describe_quorum(set: &ValidatorSet) -> String {
    let quorum = set.quorum();
    format!("{} of {}; {} may be faulty", quorum.q(), quorum.n(), quorum.f())
}

/// Joins the names of validators with commas.
pub fn validator_names<'a>(seats: impl IntoIterator<Item = &'a Validator>) -> String {
    seats.into_iter().map(|seat| &*seat.name).collect::<Vec<_>>().join(", ")
}

/// Compares two JSON objects, and returns each field of `new` that differs, with its old and its new value.
pub fn differences(old: &Value, new: &Value) -> Vec<(String, [Value; 2])> {
    let changed = new.as_object().into_iter().flatten().filter(|(name, value)| old[name] != **value);
    changed.map(|(name, value)| (name.clone(), [old[name].clone(), value.clone()])).collect()
}

impl ChainState {
    /// Queries a node for the current state.
    pub fn ask(node: &Client) -> Result<Self, GovernanceError> {
        let first = node.ask(&Validators::default())?;
        let (height, mut all) = (Some(first.height).into(), first.value);
        for page in 2.. {
            if all.validators.len() >= VALIDATORS_MAX.min(all.total as usize) {
                break;
            }
            let more = node.ask(&Validators { page, height, ..Validators::default() })?.value.validators;
            if more.is_empty() {
                break;
            }
            all.validators.extend(more);
        }
        let set = ValidatorSet::new(all.validators.into_iter().map(|seat| seat.validator).collect());
        let (set, status) =
            (set.map_err(|error| GovernanceError::Invalid(error.to_string()))?, node.status()?);
        Ok(Self {
            node: node.clone(),
            id: status.chain_id,
            status,
            parameters: node.ask(&ConsensusParams::new())?.value,
            rules: node.ask(&Rules::new())?.value,
            pin: Pin { epoch: all.epoch, set: set.hash() },
            set,
        })
    }

    /// Requests the contract mode, which says whether and by whom contracts may be deployed, and the EVM
    /// chain id. A chain before protocol version 3 has the default settings.
    pub fn contracts(&self) -> Result<ContractSettings, GovernanceError> {
        if self.rules.version < 3 {
            return Ok(ContractSettings::default());
        }
        Ok(match self.node.ask(&QueryState::new(Hexed(StateKey::Contracts)))?.value.value {
            Some(Hexed(StateValue::Contracts(entry))) => entry.settings,
            _ => ContractSettings::default(),
        })
    }

    /// Requests the setting `explicit_consent`, which is off before protocol version 4.
    pub fn explicit_consent(&self) -> Result<bool, GovernanceError> {
        Ok(self.rules.version >= 4 && self.node.ask(&RegistrySettings::new())?.value.explicit_consent)
    }

    /// Requests the service that the chain runs, if it has one.
    pub fn service(&self) -> Result<Option<ServiceId>, GovernanceError> {
        if self.rules.version < 4 {
            return Ok(None);
        }
        Ok(self.node.ask(&RegistrySettings::new())?.value.service)
    }

    /// Requests the services that the node's program can run, in ascending order.
    pub fn available_services(&self) -> Result<Vec<ServiceId>, GovernanceError> {
        match self.node.ask(&AvailableServices::default()) {
            Err(error) if error.reason() == Some("unknown_method") => Ok(Vec::new()),
            answer => Ok(answer?.services),
        }
    }

    /// Requests the genesis document from the node.
    pub fn genesis(&self) -> Result<Genesis, GovernanceError> {
        Ok(Genesis::from_json(&self.node.genesis()?.to_string())?)
    }

    /// Reads the genesis document in a directory, and checks that it belongs to this chain.
    pub fn genesis_in(&self, home: &Path) -> Result<Genesis, GovernanceError> {
        let (genesis, _) = load_genesis(home)?;
        if genesis.chain_id() == self.id {
            return Ok(genesis);
        }
        Err(GovernanceError::Invalid(format!(
            "the directory {} belongs to chain {}, but the queried node is on chain {}. Use --rpc to select \
             a node of the same chain",
            home.display(),
            genesis.chain_id(),
            self.id
        )))
    }

    /// Finds the validator with the given name or identity key.
    pub fn named(&self, name: &str) -> Result<&Validator, GovernanceError> {
        let (seats, key) = (self.set.validators(), name.parse().ok());
        let by_key = key.and_then(|key| self.set.seat_of(key));
        let by_name: Vec<_> = seats.iter().filter(|seat| &*seat.name == name).collect();
        match (by_key, &by_name[..]) {
            (Some((_, seat)), _) | (None, &[seat]) => Ok(seat),
            (None, []) => Err(GovernanceError::Invalid(format!(
                "{name:?} is not in the validator set. The current validators are: {}",
                validator_names(seats)
            ))),
            (None, _) => Err(GovernanceError::Invalid(format!(
                "several validators are named {name:?}. Specify the identity key instead of the name"
            ))),
        }
    }

    /// Requests the details of the validator with the given identity key.
    pub fn seat(&self, identity: PublicKey) -> Result<SeatView, GovernanceError> {
        Ok(self.node.ask(&SeatOf::new(identity))?.value)
    }

    /// Returns the validator set that a change would produce.
    pub fn after(&self, change: SeatChange<'_>) -> Result<ValidatorSet, GovernanceError> {
        let seated = change.card.and_then(|card| self.set.seat_of(card.validator.identity));
        if let Some((_, seat)) = seated.filter(|_| !change.keeps_seat()) {
            let name = &*seat.name;
            return Err(GovernanceError::Invalid(format!(
                "{name} is already a validator. To rotate its keys, run `quorate validator renew`"
            )));
        }
        change
            .apply(&self.set)
            .map_err(|error| GovernanceError::Invalid(format!("invalid validator set change: {error}")))
    }

    /// Returns the time after which the validators' approvals (signatures) of a governance proposal must be
    /// dated (R53).
    pub fn approved_after(&self, decision: Decision<'_>) -> Result<TimestampMs, GovernanceError> {
        let Decision::Seat(change) = decision else { return Ok(self.rules.decided_ms) };
        let leaver = change.leaves.filter(|identity| self.set.seat_of(*identity).is_some());
        let Some(seat) = leaver.map(|identity| self.seat(identity)).transpose()? else {
            return Ok(TimestampMs::default());
        };
        Ok(if change.keeps_seat() {
            TimestampMs(seat.changed_ms.0.saturating_add(KEYS_KEPT_MS))
        } else {
            seat.taken_ms
        })
    }

    /// Returns the command-line options with which a new node joins this chain and no other (R50).
    pub fn first_start(&self) -> Result<Vec<String>, GovernanceError> {
        let connected = self.node.ask(&NetInfo {})?.peers;
        // The node that was asked comes first: it has approved, or it would not be asked.
        let up = self.status.validator.into_iter().chain(connected.iter().filter_map(|peer| peer.validator));
        let mut options = vec!["--trust".to_owned(), self.pin.to_string()];
        for seat in up.filter_map(|index| self.set.get(index)).take(PEERS_NAMED) {
            // A validator without an address in the state has the one in the genesis document.
            if let Some(address) = self.seat(seat.identity)?.address {
                options.extend(["--peer".to_owned(), format!("{}@{}", seat.network, &*address)]);
            }
        }
        Ok(options)
    }

    /// Describes the changes that a governance proposal's instruction would make, one per row.
    pub fn changes(&self, instruction: &Instruction) -> Result<Rows, GovernanceError> {
        Ok(match instruction.decision().map(|(decision, _)| decision) {
            Some(Decision::Parameters(parameters, rules)) => self.parameter_changes(parameters, rules),
            Some(Decision::Admin(account)) => {
                vec![("admin", format!("{account} becomes an administrator of the chain"))]
            }
            Some(Decision::Seat(change)) => self.seat_changes(change)?,
            Some(Decision::Contracts(settings)) => contract_changes(self.contracts()?, settings),
            None => match RegistryCall::of(instruction) {
                Some(RegistryCall::SetSetting(Setting::ExplicitConsent(is_on), _)) => {
                    vec![("setting", format!("explicit_consent becomes {is_on}"))]
                }
                Some(RegistryCall::SetSetting(Setting::Service(id), _)) => {
                    let old = self.service()?.map_or_else(|| "none".to_owned(), String::from);
                    vec![("service", format!("{old} becomes {id}"))]
                }
                _ => Vec::new(),
            },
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

    fn seat_changes(&self, change: SeatChange<'_>) -> Result<Rows, GovernanceError> {
        let (next, mut rows) = (self.after(change)?, Vec::new());
        if let Some((_, seat)) = change.leaves.and_then(|identity| self.set.seat_of(identity)) {
            rows.push(("leaves", format!("{}, identity key {}", &*seat.name, seat.identity)));
        }
        if let Some(card) = change.card {
            let (new, address) = (&card.validator, &*card.address);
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

/// Returns the address of a validator's node, or an empty string if it has none.
pub fn validator_address(seat: &SeatView, genesis: &Genesis) -> String {
    let first = genesis.members().iter().find(|card| card.validator.identity == seat.seat.validator.identity);
    seat.address
        .as_ref()
        .or(first.map(|card| &card.address))
        .map(|address| address.to_string())
        .unwrap_or_default()
}
