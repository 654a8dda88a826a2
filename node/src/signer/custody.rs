//! What a node asks of whoever has its keys.

use crate::error::NodeError;
use quorate_consensus::message::Signable;
use quorate_consensus::{DurableState, Record};
use quorate_types::crypto::SecretKey;
use quorate_types::{PublicKey, Signature, ValidatorSet};

/// Keeps hot keys and their vote records. Each call blocks; [`NodeError::SignerGone`] ends its use.
pub(crate) trait Signer: Send {
    /// The keys as they are now: an operator's command may have made more.
    fn keys(&mut self) -> Result<Held, NodeError>;

    /// Votes with this consensus key from now on. `new`: the node had no ledger before.
    fn take_up(&mut self, key: PublicKey, new: bool) -> Result<Voter, NodeError>;

    /// Makes records of the key that votes durable. Without one nothing is signed, so nothing has to last.
    fn write(&mut self, records: Vec<Record>) -> Result<(), NodeError>;

    /// Signs with the key that votes.
    fn sign(&mut self, what: Signable) -> Result<Signature, NodeError>;

    /// Erases a consensus key with its record and network key (R46).
    fn erase(&mut self, key: PublicKey) -> Result<(), NodeError>;

    /// Votes with the key that has a seat in this set, if one has.
    fn take_seat(&mut self, set: &ValidatorSet, new: bool) -> Result<Option<Voter>, NodeError> {
        let seated = self.keys()?.consensus.into_iter().find(|key| set.index_of(*key).is_some());
        seated.map(|key| self.take_up(key, new)).transpose()
    }
}

/// The keys that a signer has.
#[derive(Clone, Debug)]
pub(crate) struct Held {
    /// Whether they have a seat, had one or will.
    pub(crate) consensus: Vec<PublicKey>,
    /// One at least. The node opens connections itself, so it gets these whole.
    pub(crate) network: Vec<SecretKey>,
}

impl Held {
    /// The network key by which a set knows this node.
    pub(crate) fn network_in(&self, set: &ValidatorSet) -> Option<&SecretKey> {
        self.network.iter().find(|key| set.validators().iter().any(|seat| seat.network == key.public()))
    }
}

/// A consensus key that votes from now on.
#[derive(Debug)]
pub(crate) struct Voter {
    pub(crate) key: PublicKey,
    /// If it is in this process: then no signature has to wait for a record before it.
    pub(crate) secret: Option<SecretKey>,
    /// What it has signed.
    pub(crate) record: DurableState,
}
