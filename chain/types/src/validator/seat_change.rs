//! The change of one seat, by which one epoch's validators become the next one's (R45, R46b).

use super::{Card, Validator, ValidatorError, ValidatorSet};
use crate::crypto::{Domain, SecretKey, verify_strict};
use crate::ids::{ChainId, PublicKey, Signature, TimestampMs};
use crate::mistakes::Mistake;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// How far the time of a [`Presence`] may be from its block's, either way, milliseconds.
pub const PRESENCE_MS: u64 = 60_000;
/// How long a seat keeps its keys, milliseconds: new ones are approved so long after its last change at the earliest (R53).
pub const KEYS_KEPT_MS: u64 = 600_000;

/// A seat is given, taken away, given to another validator, or gets new keys.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SeatChange<'a> {
    /// The identity that loses its seat.
    pub leaves: Option<PublicKey>,
    /// Who gets one: in the place of whoever loses it, and maybe the same with new keys.
    pub card: Option<&'a Card>,
}

/// What a new consensus key signs of its change: that somebody holds it, and is there (R46b).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct Presence {
    /// When.
    pub time_ms: TimestampMs,
    /// Over the change and the time.
    pub signature: Signature,
}

/// Why a seat cannot change so.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum SeatError {
    /// Neither is one lost nor gained.
    #[error("it changes no seat")]
    Nothing,
    /// Who is to lose it has none.
    #[error("{0} has no seat")]
    NoSeat(PublicKey),
    /// The next set, or the card, is unsound.
    #[error("{0}")]
    Set(#[from] ValidatorError),
    /// A card of a validator that is marked as recovering, as none is any more.
    #[error("the card of {0} has the mark \"recovering\"")]
    Marked(String),
    /// A key that had a seat, whoever's: what it signed then must stay all that it signed.
    #[error("the consensus key {0} had a seat before; make new keys")]
    KeyUsed(PublicKey),
    /// Nobody shows that the new consensus key is in use, or not lately.
    #[error(
        "the new consensus key has not signed the change within a minute of the block: send it again from its validator"
    )]
    Absent,
}

impl SeatChange<'_> {
    /// Whether a validator gets new keys and nothing else changes: that is for itself to decide (R52).
    #[must_use]
    pub fn is_renewal(&self, present: &ValidatorSet) -> bool {
        let seat = self.leaves.and_then(|identity| present.seat_of(identity));
        seat.zip(self.card).is_some_and(|((_, now), card)| {
            let new = &card.validator;
            (new.identity, &new.name, new.organisation) == (now.identity, &now.name, now.organisation)
        })
    }

    /// Whether the same member keeps the seat.
    #[must_use]
    pub fn keeps_seat(&self) -> bool {
        self.leaves.is_some() && self.leaves == self.card.map(|card| card.validator.identity)
    }

    /// The validators of the next epoch: a new one comes last, or into the place of whoever leaves.
    ///
    /// # Errors
    /// Says why there can be no such set.
    pub fn apply(&self, present: &ValidatorSet) -> Result<ValidatorSet, SeatError> {
        let place = |identity| present.seat_of(identity).ok_or(SeatError::NoSeat(identity));
        let place = self.leaves.map(place).transpose()?.map(|(index, _)| usize::from(index.0));
        let mut seats: Vec<Validator> = present.validators().to_vec();
        match (place, self.card.map(|card| card.validator.clone())) {
            (Some(place), Some(new)) => seats[place] = new,
            (Some(place), None) => drop(seats.remove(place)),
            (None, Some(new)) => seats.push(new),
            (None, None) => return Err(SeatError::Nothing),
        }
        Ok(ValidatorSet::distinct(seats)?)
    }

    /// Signs it with the new consensus key.
    #[must_use]
    pub fn attend(&self, chain: ChainId, time_ms: TimestampMs, consensus: &SecretKey) -> Presence {
        let signature = consensus.sign(Domain::Seat, chain, &self.payload(time_ms));
        Presence { time_ms, signature }
    }

    /// What is signed, by whoever approves and by the new consensus key.
    pub(crate) const fn payload(
        &self,
        time_ms: TimestampMs,
    ) -> (Option<PublicKey>, Option<&Card>, TimestampMs) {
        (self.leaves, self.card, time_ms)
    }

    /// Whether the card is sound, and whoever holds its consensus key was there at about the time `at`.
    ///
    /// # Errors
    /// Says what is wrong.
    pub fn check_card(
        &self,
        presence: Option<&Presence>,
        chain: ChainId,
        at: TimestampMs,
    ) -> Result<(), SeatError> {
        let Some(card) = self.card else {
            return if presence.is_none() { Ok(()) } else { Err(SeatError::Absent) };
        };
        if card.validator.recovering {
            return Err(SeatError::Marked(card.validator.name.to_string()));
        }
        if Mistake::NoPresence.is_made() {
            return Ok(card.verify()?);
        }
        let recent = presence.filter(|presence| presence.time_ms.0.abs_diff(at.0) <= PRESENCE_MS);
        let Presence { time_ms, signature } = recent.ok_or(SeatError::Absent)?;
        card.verify()?;
        if verify_strict(card.validator.consensus, Domain::Seat, chain, &self.payload(*time_ms), signature) {
            Ok(())
        } else {
            Err(SeatError::Absent)
        }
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
        set.validators().iter().map(|seat| seat.name.to_string()).collect()
    }

    #[test]
    fn r46b_one_seat_changes_and_the_others_keep_their_order() {
        let present = validator_set(4);
        let (new, own) = (card(7, 7), card(1, 9));
        let apply = |leaves, card| SeatChange { leaves, card }.apply(&present);
        let after = |leaves, card| names(&apply(leaves, card).unwrap()).join(" ").replace("validator-", "");
        assert_eq!(after(None, Some(&new)), "0 1 2 3 7");
        assert_eq!(after(identity(1), None), "0 2 3");
        assert_eq!(after(identity(1), Some(&new)), "0 7 2 3");
        assert_eq!(after(identity(1), Some(&own)), "0 1 2 3");
        assert_eq!(apply(None, None), Err(SeatError::Nothing));
        assert_eq!(apply(identity(4), None), Err(SeatError::NoSeat(identity(4).unwrap())));
        assert!(matches!(apply(None, Some(&own)), Err(SeatError::Set(ValidatorError::Repeated(_)))));
        assert!(matches!(apply(identity(2), Some(&own)), Err(SeatError::Set(_))), "a second seat");
        let last = SeatChange { leaves: identity(0), card: None }.apply(&validator_set(1));
        assert!(matches!(last, Err(SeatError::Set(ValidatorError::Size(_)))), "nobody would be left");
    }

    #[test]
    fn r52_a_renewal_changes_keys_and_nothing_else() {
        let present = validator_set(4);
        let own = card(1, 9);
        let is_renewal =
            |card: &Card| SeatChange { leaves: identity(1), card: Some(card) }.is_renewal(&present);
        assert!(is_renewal(&own) && !is_renewal(&card(5, 5)));
        let mut renamed = own.clone();
        renamed.validator.name = present.validators()[0].name.clone();
        assert!(!is_renewal(&renamed), "nobody takes another's name by itself");
        let mut moved = own;
        moved.validator.organisation = present.validators()[0].organisation;
        assert!(!is_renewal(&moved));
    }

    #[test]
    fn r46b_the_new_key_signs_the_change_within_a_minute_of_the_block() {
        let (new, at) = (card(7, 7), TimestampMs(9 * PRESENCE_MS));
        let change = SeatChange { leaves: None, card: Some(&new) };
        let check = |presence: Option<&Presence>| change.check_card(presence, CHAIN, at);
        let signed = |time_ms| change.attend(CHAIN, TimestampMs(time_ms), &consensus_key(7));
        for apart in [PRESENCE_MS, 0] {
            assert_eq!(check(Some(&signed(at.0 - apart))), Ok(()));
            assert_eq!(check(Some(&signed(at.0 + apart))), Ok(()));
        }
        for wrong in [at.0 - PRESENCE_MS - 1, at.0 + PRESENCE_MS + 1] {
            assert_eq!(check(Some(&signed(wrong))), Err(SeatError::Absent));
        }
        assert_eq!(check(None), Err(SeatError::Absent));
        let by_identity = change.attend(CHAIN, at, &identity_key(7));
        assert_eq!(check(Some(&by_identity)), Err(SeatError::Absent), "another key");
        let other = SeatChange { leaves: identity(2), card: Some(&new) };
        assert_eq!(
            other.check_card(Some(&signed(at.0)), CHAIN, at),
            Err(SeatError::Absent),
            "another change"
        );
        assert_eq!(change.check_card(Some(&signed(at.0)), ChainId([8; 32]), at), Err(SeatError::Absent));
        let removal = SeatChange { leaves: identity(2), card: None };
        assert_eq!(removal.check_card(None, CHAIN, at), Ok(()));
        assert!(removal.check_card(Some(&signed(at.0)), CHAIN, at).is_err(), "one encoding of each change");
        let mut forged = new.clone();
        forged.address = crate::codec::Text::new("thief.example:1").unwrap();
        let change = SeatChange { leaves: None, card: Some(&forged) };
        let presence = change.attend(CHAIN, at, &consensus_key(7));
        assert!(matches!(change.check_card(Some(&presence), CHAIN, at), Err(SeatError::Set(_))));
        let mut marked = new;
        marked.validator.recovering = true;
        let change = SeatChange { leaves: None, card: Some(&marked) };
        assert!(matches!(change.check_card(Some(&presence), CHAIN, at), Err(SeatError::Marked(_))));
    }
}
