//! The interface through which a node uses its consensus keys, wherever they are stored.

use crate::error::SignerError;
use quorate_consensus::message::Signable;
use quorate_consensus::{DurableState, Record};
use quorate_types::crypto::SecretKey;
use quorate_types::{PublicKey, Signature, ValidatorSet};

/// A store of consensus keys and their vote logs. Every call blocks. After [`SignerError::Unavailable`], the signer must
/// not be used again.
pub trait Signer: Send {
    /// Returns the time at which a remote signer's TLS certificate expires, if it has one.
    fn certificate_expiry(&self) -> Option<quorate_types::TimestampMs> {
        None
    }

    /// The keys as they are now: an operator's command may have made more.
    fn keys(&mut self) -> Result<HeldKeys, SignerError>;

    /// Votes with this consensus key from now on. `new`: the node had no ledger before.
    fn take_up(&mut self, key: PublicKey, new: bool) -> Result<Voter, SignerError>;

    /// Makes records of the key that votes durable. Without one nothing is signed, so nothing has to last.
    fn write(&mut self, records: Vec<Record>) -> Result<(), SignerError>;

    /// Signs with the key that votes.
    fn sign(&mut self, what: Signable) -> Result<Signature, SignerError>;

    /// Erases a consensus key with its record and network key (R46).
    fn erase(&mut self, key: PublicKey) -> Result<(), SignerError>;

    /// Votes with the key that has a seat in this set, if one has.
    fn take_seat(&mut self, set: &ValidatorSet, new: bool) -> Result<Option<Voter>, SignerError> {
        let seated = self.keys()?.consensus.into_iter().find(|key| set.index_of(*key).is_some());
        seated.map(|key| self.take_up(key, new)).transpose()
    }
}

/// The keys that a signer holds.
#[derive(Clone, Debug)]
#[non_exhaustive]
pub struct HeldKeys {
    /// The public consensus keys, including retired ones and those that are not in the validator set yet.
    pub consensus: Vec<PublicKey>,
    /// The secret network keys, of which there is at least one. The node needs them to open its own connections.
    pub network: Vec<SecretKey>,
}

impl HeldKeys {
    /// Returns the network key that belongs to a validator of the set.
    pub fn network_in(&self, set: &ValidatorSet) -> Option<&SecretKey> {
        self.network.iter().find(|key| set.validators().iter().any(|seat| seat.network == key.public()))
    }
}

/// The consensus key that has been selected for voting.
#[derive(Debug)]
#[non_exhaustive]
pub struct Voter {
    /// The public key.
    pub key: PublicKey,
    /// The secret key, if it is in this process. Signing then need not queue behind writes to the vote log.
    pub secret: Option<SecretKey>,
    /// The content of the key's vote log.
    pub record: DurableState,
}
