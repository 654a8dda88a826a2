//! The two signatures that a proactive recovery needs from the validator's long-term identity key: on the new
//! validator descriptor, and on the key rotation (R52).
//!
//! A signing command receives the bytes on standard input and prints their Ed25519 signature, as 64 bytes or in hex.
//! Rules such as R52 are in `docs/internals/protocol.md`.

use crate::error::SupervisorError;
use quorate_platform::ErrorContext;
use quorate_signer::MemberKey;
use quorate_types::codec::{Text, decode};
use quorate_types::crypto::Domain;
use quorate_types::decision::APPROVAL_AHEAD_MS;
use quorate_types::validator::{ADDRESS_BYTES_MAX, Card, Validator};
use quorate_types::{ChainId, PublicKey, Signature, TimestampMs};
use std::io::Read;
use std::path::PathBuf;

/// The maximum size of a message to sign, in bytes. It exceeds the size of the validator descriptor and of
/// the key rotation, which a proactive recovery needs signed.
const MESSAGE_BYTES: u64 = 4 * 1024;

/// The location of the validator's identity key.
#[derive(Clone, Debug)]
pub enum Identity {
    /// A key file. It is read only for signing, so it may be on a disk that is attached just for that. If it names a PKCS#11
    /// token or a command, a child process signs, so that the supervisor itself never loads a token's library.
    File(PathBuf),
    /// A signing command, which is run with `sh -c`.
    Command(String),
}

/// Parses the signature from the output of a signing command.
pub(crate) fn signature_in(answer: &[u8]) -> Option<Signature> {
    let bytes = answer.try_into().ok().or_else(|| hex::decode(answer.trim_ascii()).ok()?.try_into().ok());
    bytes.map(Signature)
}

/// Uses an identity key to sign a descriptor of its own validator, or a rotation of that validator's keys
/// that is not dated too far ahead, and rejects everything else. A caller therefore gains no vote on other
/// validators or parameters, and no approval that stays valid after the next rotation (R53).
pub fn sign_rotation(
    key: &MemberKey,
    input: impl Read,
    now: TimestampMs,
) -> Result<Signature, SupervisorError> {
    let own = key.public();
    let mut message = Vec::new();
    input
        .take(MESSAGE_BYTES)
        .read_to_end(&mut message)
        .map_err(SupervisorError::system("cannot read the message to sign"))?;
    // `Domain::Card` tags a validator descriptor, and `Domain::Seat` a validator set change, which consists of the
    // leaving validator's identity key, the joining validator's descriptor and a date.
    let payload_in = |domain: Domain| message.strip_prefix(domain.tag()).unwrap_or_default();
    if let Ok((chain, descriptor)) =
        decode::<(ChainId, (Validator, Text<ADDRESS_BYTES_MAX>))>(payload_in(Domain::Card))
        && descriptor.0.identity == own
    {
        return Ok(key.sign(Domain::Card, chain, &descriptor)?);
    }
    let change = decode::<(ChainId, Option<PublicKey>, Option<Card>, TimestampMs)>(payload_in(Domain::Seat));
    let why = match change {
        Ok((_, _, _, time)) if time.0 > now.0.saturating_add(APPROVAL_AHEAD_MS) => {
            format!(
                "the key rotation is dated {}, which is in the future. The time on this machine is {}",
                time.utc(),
                now.utc()
            )
        }
        Ok((chain, Some(leaves), Some(descriptor), time))
            if leaves == own && descriptor.validator.identity == own =>
        {
            return Ok(key.sign(Domain::Seat, chain, &(Some(leaves), Some(descriptor), time))?);
        }
        _ => format!("the message is not a key rotation for the validator with the identity key {own}"),
    };
    Err(SupervisorError::Invalid(format!("refusing to sign: {why}")))
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_genesis::{KeyFile, KeyKind};
    use quorate_types::ValidatorIndex;
    use quorate_types::crypto::signed_bytes;
    use quorate_types::decision::GovernanceProposal;
    use quorate_types::validator::ValidatorSetChange;
    use quorate_types::validator::fixture::{card, consensus_key, network_key};

    #[test]
    fn only_new_keys_for_the_own_seat_are_signed_and_not_ahead_of_time() {
        let chain = ChainId([1; 32]);
        let now = TimestampMs(1_000);
        let file = KeyFile::generate(KeyKind::Identity);
        let key = file.secret();
        let member = MemberKey::from(file.clone());
        let sign = |message: Vec<u8>| sign_rotation(&member, &message[..], now).ok();
        let other = card(1, 9);
        let validator = Validator { identity: key.public(), ..other.validator.clone() };
        let own = Card::sign(validator, other.address.clone(), key, &consensus_key(9), &network_key(9));
        let of = |descriptor: &Card| {
            signed_bytes(Domain::Card, ChainId::default(), &(&descriptor.validator, &descriptor.address))
        };
        assert_eq!((sign(of(&own)), sign(of(&other))), (Some(own.identity_signature), None));

        let seat = |leaves: &Card, descriptor: Option<&Card>, time| {
            signed_bytes(Domain::Seat, chain, &(Some(leaves.validator.identity), descriptor, time))
        };
        let rotation =
            GovernanceProposal::Seat(ValidatorSetChange { leaves: Some(key.public()), card: Some(&own) });
        let wanted = rotation.approve(chain, ValidatorIndex(0), now, key).signature;
        assert_eq!(sign(seat(&own, Some(&own), now)), Some(wanted));
        for refused in [
            seat(&other, Some(&own), now),
            seat(&own, Some(&other), now),
            seat(&own, None, now),
            seat(&own, Some(&own), TimestampMs(now.0 + APPROVAL_AHEAD_MS + 1)),
            signed_bytes(Domain::Admin, chain, &(key.public(), now)),
        ] {
            assert_eq!(sign(refused), None);
        }
        assert!(sign_rotation(&member, std::io::repeat(0), now).is_err());
        let in_hex = hex::encode(wanted.0) + "\r\n";
        assert_eq!([&wanted.0, in_hex.as_bytes(), b""].map(signature_in), [Some(wanted), Some(wanted), None]);
    }
}
