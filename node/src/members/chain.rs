//! What a node says of the chain now, and what a decision would change of that.

use crate::config::load_genesis;
use crate::error::NodeError;
use quorate_genesis::Genesis;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::node::{NetInfo, Status};
use quorate_rpc_client::types::state::{ConsensusParams, Rules, RulesView, SeatOf, SeatView, Validators};
use quorate_types::decision::Decision;
use quorate_types::parameters::Parameters;
use quorate_types::proof::Pin;
use quorate_types::validator::{KEYS_KEPT_MS, SeatChange, VALIDATORS_MAX, Validator};
use quorate_types::{ChainId, Instruction, PublicKey, TimestampMs, ValidatorSet};
use serde_json::json;
use std::path::Path;

/// Members' nodes that a first start is told of. One would do, if it stayed up.
const PEERS_NAMED: usize = 2;

/// Lines of a table.
pub(crate) type Rows = Vec<(&'static str, String)>;

/// What there is now.
pub(crate) struct Chain {
    pub(crate) node: Client,
    pub(crate) status: Status,
    pub(crate) id: ChainId,
    pub(crate) parameters: Parameters,
    pub(crate) rules: RulesView,
    pub(crate) set: ValidatorSet,
    /// The set's epoch and hash.
    pub(crate) pin: Pin,
}

/// What a set survives.
pub(crate) fn quorum(set: &ValidatorSet) -> String {
    let quorum = set.quorum();
    format!("{} of {}; {} may be faulty", quorum.q(), quorum.n(), quorum.f())
}

/// Their names in a row.
pub(crate) fn names<'a>(seats: impl IntoIterator<Item = &'a Validator>) -> String {
    seats.into_iter().map(|seat| &*seat.name).collect::<Vec<_>>().join(", ")
}

impl Chain {
    pub(crate) fn ask(node: &Client) -> Result<Self, NodeError> {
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
        let (set, status) = (set.map_err(|error| NodeError::Usage(error.to_string()))?, node.status()?);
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

    /// The genesis document, as the node has it.
    pub(crate) fn genesis(&self) -> Result<Genesis, NodeError> {
        Ok(Genesis::from_json(&self.node.genesis()?.to_string())?)
    }

    /// The one in a folder, which must be of this chain.
    pub(crate) fn genesis_in(&self, home: &Path) -> Result<Genesis, NodeError> {
        let (genesis, _) = load_genesis(home)?;
        if genesis.chain_id() == self.id {
            return Ok(genesis);
        }
        Err(NodeError::Usage(format!(
            "{} is of chain {}, the node of {}: name a node of the same chain with --rpc",
            home.display(),
            genesis.chain_id(),
            self.id
        )))
    }

    /// The validator with this name or identity key.
    pub(crate) fn named(&self, name: &str) -> Result<&Validator, NodeError> {
        let (seats, key) = (self.set.validators(), name.parse().ok());
        let by_key = key.and_then(|key| self.set.seat_of(key));
        let by_name: Vec<_> = seats.iter().filter(|seat| &*seat.name == name).collect();
        match (by_key, &by_name[..]) {
            (Some((_, seat)), _) | (None, &[seat]) => Ok(seat),
            (None, []) => {
                Err(NodeError::Usage(format!("{name:?} has no seat; these have: {}", names(seats))))
            }
            (None, _) => Err(NodeError::Usage(format!("several are called {name:?}: give the identity key"))),
        }
    }

    pub(crate) fn seat(&self, identity: PublicKey) -> Result<SeatView, NodeError> {
        Ok(self.node.ask(&SeatOf::new(identity))?.value)
    }

    /// The validators after a change.
    pub(crate) fn after(&self, change: SeatChange<'_>) -> Result<ValidatorSet, NodeError> {
        let seated = change.card.and_then(|card| self.set.seat_of(card.validator.identity));
        if let Some((_, seat)) = seated.filter(|_| !change.keeps_seat()) {
            let name = &*seat.name;
            return Err(NodeError::Usage(format!(
                "{name} has a seat already; for new keys: quorate validator renew"
            )));
        }
        change
            .apply(&self.set)
            .map_err(|error| NodeError::Usage(format!("the seats cannot change so: {error}")))
    }

    /// After which time a decision must have been approved (R53).
    pub(crate) fn approved_after(&self, decision: Decision<'_>) -> Result<TimestampMs, NodeError> {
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

    /// The options with which a node that starts from genesis finds this chain and no other (R50).
    pub(crate) fn first_start(&self) -> Result<Vec<String>, NodeError> {
        let connected = self.node.ask(&NetInfo {})?.peers;
        // The node that was asked comes first: it has approved, or it would not be asked.
        let up = self.status.validator.into_iter().chain(connected.iter().filter_map(|peer| peer.validator));
        let mut options = vec!["--trust".to_owned(), self.pin.to_string()];
        for seat in up.filter_map(|index| self.set.get(index)).take(PEERS_NAMED) {
            // Without an address of its own it is as the genesis document has it.
            if let Some(address) = self.seat(seat.identity)?.address {
                options.extend(["--peer".to_owned(), format!("{}@{}", seat.network, &*address)]);
            }
        }
        Ok(options)
    }

    /// What an instruction would change, a row each.
    pub(crate) fn changes(&self, instruction: &Instruction) -> Result<Rows, NodeError> {
        Ok(match instruction.decision().map(|(decision, _)| decision) {
            Some(Decision::Parameters(parameters, rules)) => self.parameter_changes(parameters, rules),
            Some(Decision::Admin(account)) => {
                vec![("admin", format!("{account} becomes an admin of the chain"))]
            }
            Some(Decision::Seat(change)) => self.seat_changes(change)?,
            None => Vec::new(),
        })
    }

    fn parameter_changes(&self, parameters: &Parameters, rules: u16) -> Rows {
        let (now, then) = (json!(self.parameters), json!(parameters));
        let other = now.as_object().into_iter().flatten().filter(|(name, value)| **value != then[name]);
        let mut rows: Rows = other
            .map(|(name, value)| ("parameter", format!("{name}: {value} becomes {}", then[name])))
            .collect();
        if rules != self.rules.version {
            rows.push(("rules", format!("version {} becomes {rules}", self.rules.version)));
        }
        if rows.is_empty() {
            rows.push(("changes", "nothing: all of it is so already".to_owned()));
        }
        rows
    }

    fn seat_changes(&self, change: SeatChange<'_>) -> Result<Rows, NodeError> {
        let (next, mut rows) = (self.after(change)?, Vec::new());
        if let Some((_, seat)) = change.leaves.and_then(|identity| self.set.seat_of(identity)) {
            rows.push(("leaves", format!("{}, identity key {}", &*seat.name, seat.identity)));
        }
        if let Some(card) = change.card {
            let (new, address) = (&card.validator, &*card.address);
            rows.push(("joins", format!("{} at {address}, identity key {}", &*new.name, new.identity)));
        }
        rows.extend([("quorum now", quorum(&self.set)), ("quorum then", quorum(&next))]);
        Ok(rows)
    }
}

/// Where a seat's node listens.
pub(crate) fn address(seat: &SeatView, genesis: &Genesis) -> String {
    let first = genesis.members().iter().find(|card| card.validator.identity == seat.seat.validator.identity);
    seat.address
        .as_ref()
        .or(first.map(|card| &card.address))
        .map(|address| address.to_string())
        .unwrap_or_default()
}
