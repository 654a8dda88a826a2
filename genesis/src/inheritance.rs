//! The file `genesis.state`, in which a successor chain (created by disaster recovery) keeps the last state
//! of the chain that it replaces.
//!
//! The file has the old chain's entries unchanged, so they hash to the state root that its validators
//! certified or its members computed. The genesis document has that root and the number of entries, so the
//! file needs no checksum.

use crate::error::GenesisError;
use crate::predecessor::Predecessor;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::invalid;
use quorate_types::parameters::Parameters;
use quorate_types::state::tree::Tree;
use quorate_types::state::{StateKey, StateValue, value_hash};
use quorate_types::{ChainId, StateRoot};
use std::collections::BTreeMap;
use std::io::{self, ErrorKind, Read, Write};

/// The magic bytes and the format version at the start of `genesis.state`, the file with the old chain's last
/// state after disaster recovery.
const HEAD: [u8; 10] = *b"QUORSTAT\x01\x00";

/// State entries that have been verified to be the last state of a predecessor chain, which disaster recovery
/// replaces.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Inheritance {
    chain: ChainId,
    pub(crate) root: StateRoot,
    pub(crate) entries: BTreeMap<StateKey, StateValue>,
}

impl Inheritance {
    /// Verifies that the entries are the last state of the chain `of`, which disaster recovery replaces.
    ///
    /// # Errors
    /// Fails if the entries do not hash to the predecessor's state root.
    pub fn new(of: &Predecessor, entries: BTreeMap<StateKey, StateValue>) -> Result<Self, GenesisError> {
        let mut pairs: Vec<_> =
            entries.iter().map(|(key, value)| (key.hash(), value_hash(key, value))).collect();
        pairs.sort_unstable();
        let root = of.result.state_root;
        if Tree::build(pairs).is_ok_and(|tree| tree.root() == root.0) {
            Ok(Self { chain: of.chain, root, entries })
        } else {
            Err(invalid_state(&format!("its entries do not match the state root {root}")))
        }
    }

    /// Reads and verifies an untrusted file with the last state of the chain `of`, which disaster recovery
    /// replaces. It reads no more entries than that chain had.
    ///
    /// # Errors
    /// Fails if the source cannot be read, or does not hold exactly the predecessor's last state.
    pub fn read(of: &Predecessor, mut source: impl Read) -> Result<Self, GenesisError> {
        let entries = read_entries(of, &mut source).map_err(|error| match error.kind() {
            ErrorKind::InvalidData => invalid_state(&format!("it is damaged or truncated ({error})")),
            _ => invalid_state(&error.to_string()),
        })?;
        Self::new(of, entries)
    }

    /// Returns the last parameters of the old chain, which disaster recovery replaces.
    #[must_use]
    pub fn parameters(&self) -> Option<&Parameters> {
        match self.entries.get(&StateKey::Parameters)? {
            StateValue::Parameters(parameters) => Some(parameters),
            _ => None,
        }
    }

    /// Returns the old chain's last protocol version, which the new chain keeps.
    #[must_use]
    pub fn rules(&self) -> u16 {
        match self.entries.get(&StateKey::Rules) {
            Some(StateValue::Rules(rules)) => rules.version,
            _ => 1,
        }
    }

    /// Writes the old chain's last state in the format of the `genesis.state` file.
    ///
    /// # Errors
    /// Fails if writing to `sink` fails.
    pub fn write(&self, mut sink: impl Write) -> io::Result<()> {
        Self::write_head(self.chain, self.entries.len() as u64, &mut sink)?;
        self.entries.iter().try_for_each(|entry| entry.serialize(&mut sink))?;
        sink.flush()
    }

    /// Writes the start of a `genesis.state` file. The encoded keys and values of `entries` entries must follow, in ascending
    /// order of their keys.
    ///
    /// # Errors
    /// Fails if writing to `sink` fails.
    pub fn write_head(chain: ChainId, entries: u64, mut sink: impl Write) -> io::Result<()> {
        (HEAD, chain, entries).serialize(&mut sink)
    }
}

fn read_entries(of: &Predecessor, source: &mut impl Read) -> io::Result<BTreeMap<StateKey, StateValue>> {
    if <[u8; 10]>::deserialize_reader(source)? != HEAD {
        return Err(io::Error::other("it is not a Quorate genesis state file"));
    }
    let (chain, count) = <(ChainId, u64)>::deserialize_reader(source)?;
    if (chain, count) != (of.chain, of.entries) {
        return Err(io::Error::other(format!(
            "it has {count} entries of the chain {chain}, which is the wrong number or chain"
        )));
    }
    let mut entries: Vec<(StateKey, StateValue)> = Vec::new();
    for _ in 0..count {
        let (key, value) = BorshDeserialize::deserialize_reader(source)?;
        if entries.last().is_some_and(|(last, _)| *last >= key) {
            return Err(invalid("the state entries are out of order"));
        }
        entries.push((key, value));
    }
    if source.read(&mut [0])? > 0 {
        return Err(invalid("there is unexpected data after the last state entry"));
    }
    Ok(entries.into_iter().collect())
}

pub(crate) fn invalid_state(what: &str) -> GenesisError {
    GenesisError::at("the file is not the state that the genesis document names", what)
}
