//! Signing requests for a consensus key, which may be held by the node or by a remote signer.

use borsh::io::{Read, Result, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{encode, invalid};
use quorate_types::crypto::{Domain, SecretKey, signed_bytes};
use quorate_types::proof::Attestation;
use quorate_types::{ChainId, Signature};

/// The signature domains that a running validator's consensus key may sign. They exclude validator
/// descriptors and validator set changes.
const DOMAINS: [Domain; 11] = [
    Domain::Proposal,
    Domain::Prepare,
    Domain::Commit,
    Domain::Ask,
    Domain::ViewChange,
    Domain::NewView,
    Domain::Status,
    Domain::Suspect,
    Domain::Recall,
    Domain::Newest,
    Domain::Attest,
];

/// A request to sign a consensus message or an attestation with the consensus key.
///
/// The encoding consists of the domain tag and the payload, each prefixed with its length. Decoding rejects all
/// other domains, so a remote signer cannot be tricked into signing a validator descriptor or a validator set
/// change.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Signable {
    domain: Domain,
    payload: Vec<u8>,
}

impl Signable {
    pub(super) fn new<T: BorshSerialize>(domain: Domain, payload: &T) -> Self {
        Self { domain, payload: encode(payload) }
    }

    /// Returns the exact bytes that a signature of this request covers on the given chain.
    #[must_use]
    pub fn signed_bytes(&self, chain: ChainId) -> Vec<u8> {
        signed_bytes(self.domain, chain, &Encoded(&self.payload))
    }

    /// Signs the request with `key` for the given chain.
    #[must_use]
    pub fn sign(&self, chain: ChainId, key: &SecretKey) -> Signature {
        key.sign(self.domain, chain, &Encoded(&self.payload))
    }
}

impl From<&Attestation> for Signable {
    fn from(attestation: &Attestation) -> Self {
        Self::new(Domain::Attest, attestation)
    }
}

/// Bytes that are already encoded, and are serialised unchanged.
struct Encoded<'a>(&'a [u8]);

impl BorshSerialize for Encoded<'_> {
    fn serialize<W: Write>(&self, writer: &mut W) -> Result<()> {
        writer.write_all(self.0)
    }
}

impl BorshSerialize for Signable {
    fn serialize<W: Write>(&self, writer: &mut W) -> Result<()> {
        (self.domain.tag(), &self.payload).serialize(writer)
    }
}

impl BorshDeserialize for Signable {
    fn deserialize_reader<R: Read>(reader: &mut R) -> Result<Self> {
        let (tag, payload) = <(Vec<u8>, Vec<u8>)>::deserialize_reader(reader)?;
        let domain = DOMAINS.into_iter().find(|domain| domain.tag() == tag);
        let why = "a signer signs only consensus messages and attestations, and this request is neither";
        Ok(Self { domain: domain.ok_or_else(|| invalid(why))?, payload })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::codec::decode;

    #[test]
    fn nobody_can_ask_for_a_signature_under_a_card_or_a_change_of_seats() {
        let sent = |domain| decode::<Signable>(&encode(&Signable::new(domain, &7u8)));
        assert_eq!(sent(Domain::Commit).unwrap(), Signable::new(Domain::Commit, &7u8));
        assert!(sent(Domain::Seat).is_err() && sent(Domain::CardPossession).is_err());
    }
}
