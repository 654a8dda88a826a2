//! The state that a supervisor keeps across its own restarts.

use crate::clean_copies::Directory;
use crate::error::SupervisorError;
use quorate_genesis::{Genesis, member};
use quorate_platform::clock::now;
use quorate_rpc_client::types::recovery::Recovered;
use quorate_types::codec::Text;
use quorate_types::proof::Pin;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Validator};
use quorate_types::{TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};
use std::path::Path;

const FILE: &str = "memory.json";

/// But for `peers`, all of it is from the first start, the own clock, or a clean node with a verified ledger.
#[derive(Debug, Serialize, Deserialize)]
pub(crate) struct Memory {
    /// The seat as it was seen last.
    pub(crate) validator: Validator,
    pub(crate) address: Text<ADDRESS_BYTES_MAX>,
    pub(crate) keys_made_ms: TimestampMs,
    pub(crate) place: ValidatorIndex,
    pub(crate) seats: usize,
    pub(crate) trust: Option<Pin>,
    /// When the last recovery had its new keys, or else supervising began.
    pub(crate) since_ms: TimestampMs,
    /// The other validators as the node named them last, `KEY@HOST:PORT`.
    pub(crate) peers: Vec<String>,
    /// Whether the identity key's file was there while the node may have been broken into.
    pub(crate) identity_was_here: bool,
    /// The recovery that is under way.
    pub(crate) unfinished: Option<Recovered>,
    pub(crate) last: Option<Recovered>,
}

impl Memory {
    /// The first time, the card in the node's folder says whose seat it is.
    pub(crate) fn load(folder: &Directory, home: &Path, genesis: &Genesis) -> Result<Self, SupervisorError> {
        if let Some(memory) = folder.read(FILE)? {
            return Ok(memory);
        }
        let card = member::load_card(&member::card_path(home)).map_err(|error| {
            SupervisorError::Invalid(format!(
                "{error}. At its first start, the supervisor needs the validator descriptor (card.json) in \
                 the node's directory to identify the validator"
            ))
        })?;
        let set = genesis.validator_set();
        let memory = Self {
            place: set.seat_of(card.validator.identity).map(|(place, _)| place).unwrap_or_default(),
            seats: set.quorum().n(),
            validator: card.validator,
            address: card.address,
            keys_made_ms: TimestampMs::ZERO,
            trust: None,
            since_ms: now(),
            peers: Vec::new(),
            identity_was_here: false,
            unfinished: None,
            last: None,
        };
        memory.keep(folder).map(|()| memory)
    }

    pub(crate) fn keep(&self, folder: &Directory) -> Result<(), SupervisorError> {
        folder.write(FILE, self)
    }
}
