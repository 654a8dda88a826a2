//! Validator set changes, each of which affects one validator and starts a new epoch (rules R45, R46b in
//! `docs/internals/protocol.md`).

use super::{Card, Validator, ValidatorError, ValidatorSet};
use crate::crypto::{Domain, SecretKey, verify_strict};
use crate::ids::{ChainId, PublicKey, Signature, TimestampMs};
use crate::injected_bugs::InjectedBug;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Maximum difference between the time of a new consensus key's signature on a validator set change
/// ([`Presence`]) and the time of its block, in milliseconds.
pub const PRESENCE_MS: u64 = 60_000;
/// Minimum time between a validator's last key change and the approval of its next key rotation, in
/// milliseconds.
// Protocol rule R53.
pub const KEYS_KEPT_MS: u64 = 600_000;

/// A validator set change, which adds, removes or replaces one validator, or rotates its keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct ValidatorSetChange<'a> {
    /// The identity key of the validator to remove or replace, if any.
    pub leaves: Option<PublicKey>,
    /// The signed descriptor (name, address and public keys) of the validator to add, if any. In a key
    /// rotation, its identity key equals `leaves`.
    pub card: Option<&'a Card>,
}

/// The new consensus key's signature on a validator set change. It proves that someone holds the key at the
/// time of the change.
// Protocol rule R46b.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Presence {
    /// The time of signing, in Unix milliseconds. It must be within one minute of the block's time.
    pub time_ms: TimestampMs,
    /// The signature on the change and the time.
    pub signature: Signature,
}

/// The reason why a validator set change is invalid.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SetChangeError {
    /// The change neither adds nor removes a validator.
    #[error("the validator set change neither adds nor removes a validator")]
    Nothing,
    /// The identity key to remove is not in the validator set.
    #[error("the identity key {0} is not in the validator set")]
    NoSeat(PublicKey),
    /// The new validator's descriptor (its name, address and public keys) or the resulting validator set is
    /// invalid.
    #[error("{0}")]
    Set(#[from] ValidatorError),
    /// The descriptor of the named validator has the reserved `recovering` flag.
    #[error("the validator descriptor of {0} has `recovering` set, but it must be false")]
    Marked(String),
    /// The consensus key is or was in the validator set. A consensus key can be registered only once.
    #[error("the consensus key {0} has already been used on this chain. Create new keys")]
    KeyUsed(PublicKey),
    /// The new consensus key's signature on the change is missing, invalid or not recent.
    #[error(
        "the new consensus key has not signed the validator set change within a minute of the block's time. \
         Submit the change again from the validator that holds the key"
    )]
    Absent,
}

impl ValidatorSetChange<'_> {
    /// Returns whether the change is a key rotation, in which the validator keeps its identity key, name and
    /// organisation. Only that validator approves such a change.
    // Protocol rule R52.
    #[must_use]
    pub fn is_key_rotation(&self, present: &ValidatorSet) -> bool {
        let validator = self.leaves.and_then(|identity| present.find_by_identity(identity));
        validator.zip(self.card).is_some_and(|((_, now), descriptor)| {
            let new = &descriptor.validator;
            (new.identity, &new.name, new.organisation) == (now.identity, &now.name, now.organisation)
        })
    }

    /// Returns whether the removed and the added validator have the same identity key.
    #[must_use]
    pub fn keeps_identity(&self) -> bool {
        self.leaves.is_some() && self.leaves == self.card.map(|descriptor| descriptor.validator.identity)
    }

    /// Returns the validator set after the change. A new validator takes the position of the one that it
    /// replaces, or is otherwise appended.
    ///
    /// # Errors
    /// Fails if the change is empty, if the validator to remove is not in the set, or if the new set is
    /// empty, too large or has a repeated key.
    pub fn apply(&self, present: &ValidatorSet) -> Result<ValidatorSet, SetChangeError> {
        let place = |identity| present.find_by_identity(identity).ok_or(SetChangeError::NoSeat(identity));
        let place = self.leaves.map(place).transpose()?.map(|(index, _)| usize::from(index.0));
        let mut seats: Vec<Validator> = present.validators().to_vec();
        match (place, self.card.map(|descriptor| descriptor.validator.clone())) {
            (Some(place), Some(new)) => seats[place] = new,
            (Some(place), None) => drop(seats.remove(place)),
            (None, Some(new)) => seats.push(new),
            (None, None) => return Err(SetChangeError::Nothing),
        }
        Ok(ValidatorSet::distinct(seats)?)
    }

    /// Signs the change with the new consensus key at the given time.
    #[must_use]
    pub fn attend(&self, chain: ChainId, time_ms: TimestampMs, consensus: &SecretKey) -> Presence {
        let signature = consensus.sign(Domain::Seat, chain, &self.payload(time_ms));
        Presence { time_ms, signature }
    }

    /// Returns the payload that the approving validators and the new consensus key sign.
    pub(crate) const fn payload(
        &self,
        time_ms: TimestampMs,
    ) -> (Option<PublicKey>, Option<&Card>, TimestampMs) {
        (self.leaves, self.card, time_ms)
    }

    /// Verifies the new validator's descriptor (its name, address and public keys), and that its consensus
    /// key signed the change within [`PRESENCE_MS`] of the block time `at`. A change without a descriptor
    /// must have no `presence`.
    ///
    /// # Errors
    /// Fails if the descriptor is invalid, or if `presence` is missing, unexpected, invalid or not recent.
    pub fn check_descriptor(
        &self,
        presence: Option<&Presence>,
        chain: ChainId,
        at: TimestampMs,
    ) -> Result<(), SetChangeError> {
        let Some(descriptor) = self.card else {
            return if presence.is_none() { Ok(()) } else { Err(SetChangeError::Absent) };
        };
        if descriptor.validator.recovering {
            return Err(SetChangeError::Marked(descriptor.validator.name.to_string()));
        }
        if InjectedBug::NoPresence.is_injected() {
            return Ok(descriptor.verify()?);
        }
        let recent = presence.filter(|presence| presence.time_ms.0.abs_diff(at.0) <= PRESENCE_MS);
        let Presence { time_ms, signature } = recent.ok_or(SetChangeError::Absent)?;
        descriptor.verify()?;
        let key = descriptor.validator.consensus;
        let is_signed = verify_strict(key, Domain::Seat, chain, &self.payload(*time_ms), signature);
        if is_signed { Ok(()) } else { Err(SetChangeError::Absent) }
    }
}

#[cfg(test)]
mod tests {
    use super::super::fixture::{card, consensus_key, identity_key, validator_set};
    use super::*;

    const CHAIN: ChainId = ChainId([7; 32]);

    fn identity(number: u16) -> Option<PublicKey> {
        Some(identity_key(number).public())
    }

    fn names(set: &ValidatorSet) -> Vec<String> {
        set.validators().iter().map(|validator| validator.name.to_string()).collect()
    }

    #[test]
    fn r46b_one_seat_changes_and_the_others_keep_their_order() {
        let present = validator_set(4);
        let new = card(7, 7);
        let own = card(1, 9);
        let apply = |leaves, card| ValidatorSetChange { leaves, card }.apply(&present);
        let after = |leaves, card| names(&apply(leaves, card).unwrap()).join(" ").replace("validator-", "");
        assert_eq!(after(None, Some(&new)), "0 1 2 3 7");
        assert_eq!(after(identity(1), None), "0 2 3");
        assert_eq!(after(identity(1), Some(&new)), "0 7 2 3");
        assert_eq!(after(identity(1), Some(&own)), "0 1 2 3");
        assert_eq!(apply(None, None), Err(SetChangeError::Nothing));
        assert_eq!(apply(identity(4), None), Err(SetChangeError::NoSeat(identity(4).unwrap())));
        assert!(matches!(apply(None, Some(&own)), Err(SetChangeError::Set(ValidatorError::Repeated(_)))));
        assert!(matches!(apply(identity(2), Some(&own)), Err(SetChangeError::Set(_))), "a second seat");
        let last = ValidatorSetChange { leaves: identity(0), card: None }.apply(&validator_set(1));
        assert!(matches!(last, Err(SetChangeError::Set(ValidatorError::Size(_)))), "nobody would be left");
    }

    #[test]
    fn r52_a_renewal_changes_keys_and_nothing_else() {
        let present = validator_set(4);
        let own = card(1, 9);
        let is_key_rotation = |descriptor: &Card| {
            ValidatorSetChange { leaves: identity(1), card: Some(descriptor) }.is_key_rotation(&present)
        };
        assert!(is_key_rotation(&own) && !is_key_rotation(&card(5, 5)));
        let mut renamed = own.clone();
        renamed.validator.name = present.validators()[0].name.clone();
        assert!(!is_key_rotation(&renamed), "nobody takes another's name by itself");
        let mut moved = own;
        moved.validator.organisation = present.validators()[0].organisation;
        assert!(!is_key_rotation(&moved));
    }

    #[test]
    fn r46b_the_new_key_signs_the_change_within_a_minute_of_the_block() {
        let new = card(7, 7);
        let at = TimestampMs(9 * PRESENCE_MS);
        let change = ValidatorSetChange { leaves: None, card: Some(&new) };
        let check = |presence: Option<&Presence>| change.check_descriptor(presence, CHAIN, at);
        let signed = |time_ms| change.attend(CHAIN, TimestampMs(time_ms), &consensus_key(7));
        for apart in [PRESENCE_MS, 0] {
            assert_eq!(check(Some(&signed(at.0 - apart))), Ok(()));
            assert_eq!(check(Some(&signed(at.0 + apart))), Ok(()));
        }
        for wrong in [at.0 - PRESENCE_MS - 1, at.0 + PRESENCE_MS + 1] {
            assert_eq!(check(Some(&signed(wrong))), Err(SetChangeError::Absent));
        }
        assert_eq!(check(None), Err(SetChangeError::Absent));
        let by_identity = change.attend(CHAIN, at, &identity_key(7));
        assert_eq!(check(Some(&by_identity)), Err(SetChangeError::Absent), "another key");
        let other = ValidatorSetChange { leaves: identity(2), card: Some(&new) };
        assert_eq!(
            other.check_descriptor(Some(&signed(at.0)), CHAIN, at),
            Err(SetChangeError::Absent),
            "another change"
        );
        assert_eq!(
            change.check_descriptor(Some(&signed(at.0)), ChainId([8; 32]), at),
            Err(SetChangeError::Absent)
        );
        let removal = ValidatorSetChange { leaves: identity(2), card: None };
        assert_eq!(removal.check_descriptor(None, CHAIN, at), Ok(()));
        assert!(
            removal.check_descriptor(Some(&signed(at.0)), CHAIN, at).is_err(),
            "one encoding of each change"
        );
        let mut forged = new.clone();
        forged.address = crate::codec::Text::new("thief.example:1").unwrap();
        let change = ValidatorSetChange { leaves: None, card: Some(&forged) };
        let presence = change.attend(CHAIN, at, &consensus_key(7));
        assert!(matches!(change.check_descriptor(Some(&presence), CHAIN, at), Err(SetChangeError::Set(_))));
        let mut marked = new;
        marked.validator.recovering = true;
        let change = ValidatorSetChange { leaves: None, card: Some(&marked) };
        assert!(matches!(
            change.check_descriptor(Some(&presence), CHAIN, at),
            Err(SetChangeError::Marked(_))
        ));
    }
}
