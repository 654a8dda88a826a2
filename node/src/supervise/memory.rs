//! What a supervisor keeps over its own restart.

use super::folder::Folder;
use crate::clock::now;
use crate::error::NodeError;
use quorate_genesis::{Genesis, member};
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
pub(super) struct Memory {
    /// The seat as it was seen last.
    pub(super) validator: Validator,
    pub(super) address: Text<ADDRESS_BYTES_MAX>,
    pub(super) keys_made_ms: TimestampMs,
    pub(super) place: ValidatorIndex,
    pub(super) seats: usize,
    pub(super) trust: Option<Pin>,
    /// When the last recovery had its new keys, or else supervising began.
    pub(super) since_ms: TimestampMs,
    /// The other validators as the node named them last, `KEY@HOST:PORT`.
    pub(super) peers: Vec<String>,
    /// Whether the identity key's file was there while the node may have been broken into.
    pub(super) identity_was_here: bool,
    /// The recovery that is under way.
    pub(super) unfinished: Option<Recovered>,
    pub(super) last: Option<Recovered>,
}

impl Memory {
    /// The first time, the card in the node's folder says whose seat it is.
    pub(super) fn load(folder: &Folder, home: &Path, genesis: &Genesis) -> Result<Self, NodeError> {
        if let Some(memory) = folder.read(FILE)? {
            return Ok(memory);
        }
        let card = member::load_card(&member::card_path(home)).map_err(|error| {
            NodeError::Usage(format!(
                "{error}. The first start needs the validator's card there, to know whose seat to recover"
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

    pub(super) fn keep(&self, folder: &Folder) -> Result<(), NodeError> {
        folder.write(FILE, self)
    }
}
