//! The validator set and parameters as a node reports them, and the changes that a governance proposal would make.
//! Rules such as R53 are in `docs/internals/protocol.md`.

use crate::error::GovernanceError;
use quorate_config::load_genesis;
use quorate_genesis::Genesis;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::board::Source;
use quorate_rpc_client::types::node::{NetInfo, Status};
use quorate_rpc_client::types::proposals::{Governance, Rows, Subject};
use quorate_rpc_client::types::service::AvailableServices;
use quorate_rpc_client::types::state::{
    ConsensusParams, Rules, RulesView, SeatOf, SeatView, StateCall, Validators,
};
use quorate_types::contracts::ContractSettings;
use quorate_types::decision::GovernanceProposal;
use quorate_types::parameters::Parameters;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::service::ServiceId;
use quorate_types::validator::{VALIDATORS_MAX, Validator, ValidatorSetChange};
use quorate_types::{ChainId, Instruction, PublicKey, TimestampMs, ValidatorSet};
use std::path::Path;

/// The number of members' nodes that a new node is given as peers for its first start. One would be enough if
/// it stayed up.
const PEERS_NAMED: usize = 2;

/// The current validator set, parameters and protocol version, as one node reports them.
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
    pub pin: TrustedCheckpoint,
}

/// Joins the names of validators with commas.
pub fn validator_names<'a>(validators: impl IntoIterator<Item = &'a Validator>) -> String {
    validators.into_iter().map(|validator| &*validator.name).collect::<Vec<_>>().join(", ")
}

impl Source for ChainState {
    type Error = GovernanceError;

    fn state<C: StateCall>(&self, call: C) -> Result<Option<C::Value>, GovernanceError> {
        match self.node.ask(&call) {
            Ok(answer) => Ok(Some(answer.value)),
            Err(error) if error.reason() == Some("not_found") => Ok(None),
            Err(error) => Err(error.into()),
        }
    }

    fn invalid(message: String) -> GovernanceError {
        GovernanceError::Invalid(message)
    }
}

impl ChainState {
    /// Queries a node for the current state.
    pub fn ask(node: &Client) -> Result<Self, GovernanceError> {
        let first = node.ask(&Validators::default())?;
        let height = Some(first.height).into();
        let mut all = first.value;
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
        let set =
            ValidatorSet::new(all.validators.into_iter().map(|validator| validator.validator).collect());
        let set = set.map_err(|error| GovernanceError::Invalid(error.to_string()))?;
        let status = node.status()?;
        Ok(Self {
            node: node.clone(),
            id: status.chain_id,
            status,
            parameters: node.ask(&ConsensusParams::new())?.value,
            rules: node.ask(&Rules::new())?.value,
            pin: TrustedCheckpoint { epoch: all.epoch, set: set.hash() },
            set,
        })
    }

    /// Returns this state in the form against which proposals are judged. It requests further state from the node.
    pub fn governance(&self) -> Governance<'_, Self> {
        Governance::new(self, self.id, self.parameters.clone(), self.rules, self.set.clone())
    }

    /// Requests the contract mode, which says whether and by whom contracts may be deployed, and the EVM
    /// chain id. A chain before protocol version 3 has the default settings.
    pub fn contracts(&self) -> Result<ContractSettings, GovernanceError> {
        self.governance().contracts()
    }

    /// Requests the setting `explicit_consent`, which is off before protocol version 4.
    pub fn explicit_consent(&self) -> Result<bool, GovernanceError> {
        self.governance().explicit_consent()
    }

    /// Requests the service that the chain runs, if it has one.
    pub fn service(&self) -> Result<Option<ServiceId>, GovernanceError> {
        self.governance().service()
    }

    /// Requests the services that the node's program can run, in ascending order.
    pub fn available_services(&self) -> Result<Vec<ServiceId>, GovernanceError> {
        Ok(self.node.ask(&AvailableServices::default())?.services)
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
        let validators = self.set.validators();
        let key = name.parse().ok();
        let by_key = key.and_then(|key| self.set.find_by_identity(key));
        let by_name: Vec<_> = validators.iter().filter(|validator| &*validator.name == name).collect();
        match (by_key, &by_name[..]) {
            (Some((_, validator)), _) | (None, &[validator]) => Ok(validator),
            (None, []) => Err(GovernanceError::Invalid(format!(
                "{name:?} is not in the validator set. The current validators are: {}",
                validator_names(validators)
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
    pub fn after(&self, change: ValidatorSetChange<'_>) -> Result<ValidatorSet, GovernanceError> {
        self.governance().after(change)
    }

    /// Returns the time after which the validators' approvals (signatures) of a governance proposal must be
    /// dated (R53).
    pub fn approved_after(&self, decision: GovernanceProposal<'_>) -> Result<TimestampMs, GovernanceError> {
        self.governance().approved_after(decision.into())
    }

    /// Returns the command-line options with which a new node joins this chain and no other (R50).
    pub fn first_start(&self) -> Result<Vec<String>, GovernanceError> {
        let connected = self.node.ask(&NetInfo {})?.peers;
        // The queried node comes first. The caller queries a member that has approved the new node, and so admits it.
        let up = self.status.validator.into_iter().chain(connected.iter().filter_map(|peer| peer.validator));
        let mut options = vec!["--trust".to_owned(), self.pin.to_string()];
        for validator in up.filter_map(|index| self.set.get(index)).take(PEERS_NAMED) {
            // A validator without an address in the state has the one in the genesis document.
            if let Some(address) = self.seat(validator.identity)?.address {
                options.extend(["--peer".to_owned(), format!("{}@{}", validator.network, &*address)]);
            }
        }
        Ok(options)
    }

    /// Describes the changes that a governance proposal's instruction would make, one per row.
    pub fn changes(&self, instruction: &Instruction) -> Result<Rows, GovernanceError> {
        Subject::of(instruction).map_or(Ok(Vec::new()), |subject| self.governance().effect(subject))
    }
}

/// Returns the address of a validator's node, or an empty string if it has none.
pub fn validator_address(validator: &SeatView, genesis: &Genesis) -> String {
    let identity = validator.seat.validator.identity;
    let in_genesis = genesis.members().iter().find(|descriptor| descriptor.validator.identity == identity);
    let address = validator.address.as_ref().or(in_genesis.map(|descriptor| &descriptor.address));
    address.map(|address| address.to_string()).unwrap_or_default()
}
