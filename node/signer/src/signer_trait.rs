//! The interface through which a node uses its consensus keys, wherever they are stored. Rules such as R47 are in
//! `docs/internals/protocol.md`.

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

    /// Returns the keys that the signer holds now. An operator's command may have added some since the last
    /// call.
    fn keys(&mut self) -> Result<HeldKeys, SignerError>;

    /// Selects this consensus key for voting from now on. Set `new` if the node had no ledger before.
    fn take_up(&mut self, key: PublicKey, new: bool) -> Result<Voter, SignerError>;

    /// Makes records durable in the vote log of the selected key. If no key is selected, nothing is signed,
    /// so nothing needs to be stored. A call without records checks a part of the log, and repairs any damage (R47).
    fn write(&mut self, records: Vec<Record>) -> Result<(), SignerError>;

    /// Checks the whole vote log of the selected key, and repairs any damage. Call it before the signer is dropped. A remote
    /// signer does that itself when its node disconnects.
    fn check_vote_log(&mut self) -> Result<(), SignerError> {
        Ok(())
    }

    /// Signs with the consensus key that is selected for voting.
    fn sign(&mut self, what: Signable) -> Result<Signature, SignerError>;

    /// Erases a consensus key, together with its vote log and its network key (R46). The network key is kept
    /// if it is the signer's only one.
    fn erase(&mut self, key: PublicKey) -> Result<(), SignerError>;

    /// Selects for voting the consensus key that is in this validator set, if the signer holds one.
    fn select_key(&mut self, set: &ValidatorSet, new: bool) -> Result<Option<Voter>, SignerError> {
        let in_set = self.keys()?.consensus.into_iter().find(|key| set.index_of(*key).is_some());
        in_set.map(|key| self.take_up(key, new)).transpose()
    }
}

/// The keys that a signer holds.
#[derive(Clone, Debug)]
pub struct HeldKeys {
    /// The public consensus keys, including retired ones and those that are not in the validator set yet.
    pub consensus: Vec<PublicKey>,
    /// The secret network keys, of which there is at least one. The node needs them to open its own connections.
    pub network: Vec<SecretKey>,
}

impl HeldKeys {
    /// Returns the network key that belongs to a validator of the set.
    pub fn network_in(&self, set: &ValidatorSet) -> Option<&SecretKey> {
        self.network
            .iter()
            .find(|key| set.validators().iter().any(|validator| validator.network == key.public()))
    }
}

/// The consensus key that has been selected for voting.
#[derive(Debug)]
pub struct Voter {
    /// The public key.
    pub key: PublicKey,
    /// The secret key, if it is in this process. Signing then need not queue behind writes to the vote log.
    pub secret: Option<SecretKey>,
    /// The content of the key's vote log, which records its votes to prevent double signing.
    pub record: DurableState,
}
