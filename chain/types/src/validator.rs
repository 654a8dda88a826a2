//! Validators, validator descriptors and validator sets.
//!
//! A validator has three keys. The *identity key* identifies it permanently, signs its descriptors and
//! approvals, and is kept offline. The *consensus key* signs proposals and votes. The *network key*
//! authenticates peer connections. Key rotation replaces the last two.
//!
//! A [`ValidatorSet`] contains all three public keys of each validator, so it determines both who can vote
//! and which peers are validators.

mod set_change;

pub use set_change::{KEYS_KEPT_MS, PRESENCE_MS, Presence, SetChangeError, ValidatorSetChange};

use crate::codec::{DecodeError, List, Text};
use crate::crypto::{Domain, KeyError, SecretKey, check_registrable, hash, verify_strict};
use crate::ids::{
    ChainId, Epoch, OrganisationId, PublicKey, Signature, ValidatorIndex, ValidatorSetHash, View,
};
use crate::quorum::Quorum;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// Maximum number of validators in a validator set.
pub const VALIDATORS_MAX: usize = 128;
/// Maximum length of the name of a validator or organisation, in bytes.
pub const NAME_BYTES_MAX: usize = 64;
/// Maximum length of a node's `host:port` address, in bytes.
pub const ADDRESS_BYTES_MAX: usize = 256;

/// A member of a validator set, with its public keys.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Validator {
    /// The validator's display name.
    pub name: Text<NAME_BYTES_MAX>,
    /// The organisation that runs the validator.
    pub organisation: OrganisationId,
    /// The public identity key, which permanently identifies the validator and signs its descriptors and
    /// approvals.
    pub identity: PublicKey,
    /// The public consensus key, which signs proposals and votes.
    pub consensus: PublicKey,
    /// The public network key, which authenticates peer connections.
    pub network: PublicKey,
    /// A reserved flag that is always false. A validator with this flag would come last in the order of
    /// primaries.
    pub recovering: bool,
}

/// A validator descriptor, which contains a validator's name, public keys and address. The identity key signs
/// it, and the consensus and network keys sign it to prove their possession.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Card {
    /// The validator's name, organisation and public keys.
    pub validator: Validator,
    /// The address at which the validator's node accepts peers, as `host:port`.
    pub address: Text<ADDRESS_BYTES_MAX>,
    /// The identity key's signature on `validator` and `address`.
    pub identity_signature: Signature,
    /// The consensus key's signature on `validator` and `address`, which proves possession of that key.
    pub consensus_signature: Signature,
    /// The network key's signature on `validator` and `address`, which proves possession of that key.
    pub network_signature: Signature,
}

/// The reason why a validator descriptor or a validator set is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum ValidatorError {
    /// A public key is malformed or weak.
    #[error("{0}")]
    Key(#[from] KeyError),
    /// A signature on a validator descriptor is invalid.
    #[error("the validator descriptor of {name} has no valid signature from its {key} key")]
    Signature {
        /// The name of the validator in the descriptor.
        name: String,
        /// The key whose signature is invalid: `identity`, `consensus` or `network`.
        key: &'static str,
    },
    /// A key belongs to two validators, or has two purposes.
    #[error("the key {0} occurs twice in the validator set")]
    Repeated(PublicKey),
    /// The validator set is empty or has more than [`VALIDATORS_MAX`] validators.
    #[error("{0}")]
    Size(#[from] DecodeError),
}

impl Card {
    /// Creates a descriptor and signs it with the validator's three keys. The signatures use the all-zero
    /// chain id, because the chain may not exist yet.
    #[must_use]
    pub fn sign(
        validator: Validator,
        address: Text<ADDRESS_BYTES_MAX>,
        identity: &SecretKey,
        consensus: &SecretKey,
        network: &SecretKey,
    ) -> Self {
        let payload = (validator, address);
        let no_chain = ChainId::default();
        Self {
            identity_signature: identity.sign(Domain::Card, no_chain, &payload),
            consensus_signature: consensus.sign(Domain::CardPossession, no_chain, &payload),
            network_signature: network.sign(Domain::CardPossession, no_chain, &payload),
            validator: payload.0,
            address: payload.1,
        }
    }

    /// Verifies the descriptor's three keys and signatures.
    ///
    /// # Errors
    /// Fails if a key is malformed or weak, or if a signature is invalid.
    pub fn verify(&self) -> Result<(), ValidatorError> {
        let payload = (&self.validator, &self.address);
        let checks = [
            ("identity", self.validator.identity, Domain::Card, &self.identity_signature),
            ("consensus", self.validator.consensus, Domain::CardPossession, &self.consensus_signature),
            ("network", self.validator.network, Domain::CardPossession, &self.network_signature),
        ];
        for (name, key, domain, signature) in checks {
            check_registrable(key)?;
            if !verify_strict(key, domain, ChainId::default(), &payload, signature) {
                return Err(ValidatorError::Signature { name: self.validator.name.to_string(), key: name });
            }
        }
        Ok(())
    }
}

/// The validators of one epoch. A validator's position in this list is its index.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct ValidatorSet(List<Validator, 1, VALIDATORS_MAX>);

impl ValidatorSet {
    /// Creates a validator set in the given order.
    ///
    /// # Errors
    /// Fails if the list is empty or too long, or if a key is malformed, weak or repeated.
    pub fn new(validators: Vec<Validator>) -> Result<Self, ValidatorError> {
        for validator in &validators {
            for key in [validator.identity, validator.consensus, validator.network] {
                check_registrable(key)?;
            }
        }
        Self::distinct(validators)
    }

    /// Creates a validator set from validators whose keys are already known to be well-formed. It
    /// still rejects repeated keys.
    fn distinct(validators: Vec<Validator>) -> Result<Self, ValidatorError> {
        let mut keys = BTreeSet::new();
        for validator in &validators {
            for key in [validator.identity, validator.consensus, validator.network] {
                if !keys.insert(key) {
                    return Err(ValidatorError::Repeated(key));
                }
            }
        }
        Ok(Self(List::new(validators)?))
    }

    /// Returns the validators in index order.
    #[must_use]
    pub fn validators(&self) -> &[Validator] {
        &self.0
    }

    /// Returns the validator with this index, or `None` if the index is out of range.
    #[must_use]
    pub fn get(&self, index: ValidatorIndex) -> Option<&Validator> {
        self.0.get(usize::from(index.0))
    }

    /// Returns each validator with its index, in index order.
    pub fn enumerate(&self) -> impl ExactSizeIterator<Item = (ValidatorIndex, &Validator)> {
        self.0.iter().enumerate().map(|(place, validator)| (ValidatorIndex(place as u16), validator))
    }

    /// Returns all validator indices in ascending order.
    pub fn indices(&self) -> impl Iterator<Item = ValidatorIndex> + use<> {
        (0..u16::try_from(self.0.len()).unwrap_or(u16::MAX)).map(ValidatorIndex)
    }

    /// Returns the index of the validator with this consensus key, if any.
    #[must_use]
    pub fn index_of(&self, consensus: PublicKey) -> Option<ValidatorIndex> {
        self.enumerate().find(|(_, validator)| validator.consensus == consensus).map(|(index, _)| index)
    }

    /// Returns the validator with this identity key and its index, if any.
    #[must_use]
    pub fn find_by_identity(&self, identity: PublicKey) -> Option<(ValidatorIndex, &Validator)> {
        self.enumerate().find(|(_, validator)| validator.identity == identity)
    }

    /// Returns the fault tolerance and the quorum size of the set.
    #[must_use]
    pub fn quorum(&self) -> Quorum {
        Quorum::of(self.0.len())
    }

    /// Returns the primary (leader) of a view, which is the validator at position (epoch + view) mod n.
    /// Validators with the `recovering` flag come last in that order.
    #[must_use]
    pub fn primary(&self, epoch: Epoch, view: View) -> ValidatorIndex {
        let n = self.0.len() as u64;
        let turn = ((epoch.0 % n) + (view.0 % n)) % n;
        let indices = |recovering: bool| {
            self.enumerate()
                .filter(move |(_, validator)| validator.recovering == recovering)
                .map(|(index, _)| index)
        };
        let mut order = indices(false).chain(indices(true));
        order.nth(usize::try_from(turn).unwrap_or(0)).unwrap_or(ValidatorIndex::ZERO)
    }

    /// Returns the set's hash, as it appears in execution results and trusted checkpoints.
    #[must_use]
    pub fn hash(&self) -> ValidatorSetHash {
        ValidatorSetHash(hash(Domain::ValidatorSet, self))
    }
}

/// Validator sets with well-known secret keys. Use them only in tests.
pub mod fixture {
    use super::{Card, SecretKey, Text, Validator, ValidatorSet};
    use crate::ids::OrganisationId;

    /// Returns the consensus key of the test validator `index` in [`validator_set`].
    #[must_use]
    pub fn consensus_key(index: u16) -> SecretKey {
        key(1, index)
    }

    /// Returns the identity key of the test validator `index`.
    #[must_use]
    pub fn identity_key(index: u16) -> SecretKey {
        key(2, index)
    }

    /// Returns the network key of the test validator `index`.
    #[must_use]
    pub fn network_key(index: u16) -> SecretKey {
        key(3, index)
    }

    fn key(kind: u8, index: u16) -> SecretKey {
        let mut seed = [kind; 32];
        seed[..2].copy_from_slice(&index.to_le_bytes());
        SecretKey::from_seed(&seed)
    }

    /// Creates a set of `n` test validators with well-known keys.
    ///
    /// # Panics
    /// Panics if `n` is 0 or above 128.
    #[must_use]
    #[allow(clippy::expect_used)]
    pub fn validator_set(n: u16) -> ValidatorSet {
        ValidatorSet::new((0..n).map(|i| validator(i, i)).collect()).expect("distinct, sound keys")
    }

    #[allow(clippy::expect_used)]
    fn validator(identity: u16, keys: u16) -> Validator {
        Validator {
            name: Text::new(format!("validator-{identity}")).expect("a short name"),
            organisation: OrganisationId(identity_key(identity).public().0),
            identity: identity_key(identity).public(),
            consensus: consensus_key(keys).public(),
            network: network_key(keys).public(),
            recovering: false,
        }
    }

    /// Creates the signed descriptor (name, address and public keys) of the test validator `identity`, with
    /// the consensus and network keys of the test validator `keys`.
    #[must_use]
    pub fn card(identity: u16, keys: u16) -> Card {
        let validator = validator(identity, keys);
        let address = Text::literal("localhost:1");
        let consensus = consensus_key(keys);
        let network = network_key(keys);
        Card::sign(validator, address, &identity_key(identity), &consensus, &network)
    }
}

#[cfg(test)]
mod tests {
    use super::fixture::validator_set;
    use super::*;

    #[test]
    fn primaries_take_turns_and_recovering_ones_come_last() {
        let mut set = validator_set(4);
        let order =
            |set: &ValidatorSet, epoch| (0..5).map(|v| set.primary(Epoch(epoch), View(v)).0).collect();
        let orders: [Vec<u16>; 2] = [order(&set, 0), order(&set, 1)];
        assert_eq!(orders, [vec![0, 1, 2, 3, 0], vec![1, 2, 3, 0, 1]]);
        let mut seats = set.validators().to_vec();
        seats[1].recovering = true;
        set = ValidatorSet::new(seats).unwrap();
        let order: Vec<u16> = order(&set, 0);
        assert_eq!(order, [0, 2, 3, 1, 0]);
    }

    #[test]
    fn a_key_has_one_seat_and_one_use() {
        let mut seats = validator_set(4).validators().to_vec();
        seats[2].network = seats[0].consensus;
        assert_eq!(ValidatorSet::new(seats.clone()), Err(ValidatorError::Repeated(seats[0].consensus)));
    }

    #[test]
    fn a_card_holds_only_as_signed() {
        let [identity, consensus, network] = [1, 2, 3].map(|i| SecretKey::from_seed(&[i; 32]));
        let validator = Validator {
            name: Text::new("bank").unwrap(),
            organisation: OrganisationId(identity.public().0),
            identity: identity.public(),
            consensus: consensus.public(),
            network: network.public(),
            recovering: false,
        };
        let address = Text::new("bank.example:26601").unwrap();
        let descriptor = Card::sign(validator, address, &identity, &consensus, &network);
        assert_eq!(descriptor.verify(), Ok(()));
        let mut moved = descriptor.clone();
        moved.address = Text::new("thief.example:1").unwrap();
        assert!(moved.verify().is_err());
        let mut stolen = descriptor;
        stolen.validator.consensus = SecretKey::from_seed(&[9; 32]).public();
        assert!(stolen.verify().is_err());
    }

    #[test]
    fn a_set_is_filled_with_seats_and_takes_no_more() {
        let mut seats = validator_set(VALIDATORS_MAX as u16).validators().to_vec();
        assert_eq!(seats.len(), VALIDATORS_MAX);
        let [identity, consensus, network] = [1, 2, 3].map(|i| SecretKey::from_seed(&[i; 32]).public());
        let name = Text::new("x".repeat(NAME_BYTES_MAX)).unwrap();
        seats.push(Validator { name, identity, consensus, network, ..seats[0].clone() });
        assert!(matches!(ValidatorSet::new(seats.clone()), Err(ValidatorError::Size(_))));
        assert!(ValidatorSet::new(seats[1..].to_vec()).is_ok());
        assert!(Text::<NAME_BYTES_MAX>::new("x".repeat(NAME_BYTES_MAX + 1)).is_err());
    }
}
