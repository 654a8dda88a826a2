//! Domain separation tags, which prevent a hash or signature for one purpose from being used for another.

use crate::codec::encode_into;
use crate::ids::ChainId;
use borsh::BorshSerialize;

/// Defines [`Domain`] from a table of the domains and their tags.
macro_rules! domains {
    ($($(#[doc = $doc:literal])* $domain:ident => $tag:literal,)*) => {
        /// The purpose of a hash or signature. Each purpose has its own tag, so that a hash or signature that was
        /// made for one purpose is never valid for another.
        #[derive(Clone, Copy, Debug, PartialEq, Eq)]
        pub enum Domain {
            $($(#[doc = $doc])* $domain,)*
        }

        impl Domain {
            /// The list of all domains.
            pub const ALL: [Self; 35] =
                [$(Self::$domain,)*];

            /// Returns the domain's tag. It ends with a zero byte, so no tag is a prefix of another.
            #[must_use]
            pub const fn tag(self) -> &'static [u8] {
                match self {
                    $(Self::$domain => $tag,)*
                }
            }
        }
    };
}

domains! {
    /// The hash of a block header.
    Header => b"quorate/header/1\0",
    /// The hash of a block's execution result.
    Result => b"quorate/result/1\0",
    /// The hash of a transaction receipt.
    Receipt => b"quorate/receipt/1\0",
    /// The hash of a validator set.
    ValidatorSet => b"quorate/validator-set/1\0",
    /// The hash of the genesis document, which is the chain id.
    Genesis => b"quorate/genesis/1\0",
    /// The hash of a state key, which determines the entry's position in the Merkle tree.
    StateKey => b"quorate/state-key/1\0",
    /// The hash of a state entry's key and value.
    StateValue => b"quorate/state-value/1\0",
    /// The hash of an issuer and a symbol, which is the asset id.
    Asset => b"quorate/asset/1\0",
    /// A signature on a transaction body.
    Transaction => b"quorate/transaction/1\0",
    /// A primary's signature on a block proposal.
    Proposal => b"quorate/proposal/1\0",
    /// A signature on a Prepare vote.
    Prepare => b"quorate/prepare/1\0",
    /// A signature on a Commit vote.
    Commit => b"quorate/commit/1\0",
    /// A signature on a view change request (`Ask`).
    Ask => b"quorate/ask/1\0",
    /// A signature on a ViewChange message.
    ViewChange => b"quorate/view-change/1\0",
    /// A signature on a NewView message.
    NewView => b"quorate/new-view/1\0",
    /// A signature on a Suspect message, which reports that the primary is delaying a transaction.
    Suspect => b"quorate/suspect/1\0",
    /// A signature on a validator's progress report (`Status`).
    Status => b"quorate/status/1\0",
    /// A signature on a Recall message, in which a restarted validator requests the latest messages that its
    /// peers have seen it sign.
    // Protocol rule R47 in `docs/internals/protocol.md`.
    Recall => b"quorate/recall/1\0",
    /// A signature on the reply to a restarted validator's request for the latest messages that it has signed
    /// (`Recall`).
    Newest => b"quorate/newest/1\0",
    /// The signature of a validator's offline identity key on its descriptor (its name, address and public
    /// keys).
    Card => b"quorate/card/1\0",
    /// The signature of a consensus or network key on a validator descriptor, which proves possession of that
    /// key.
    CardPossession => b"quorate/card-possession/1\0",
    /// A signature on a validator set change, made with an identity key or with the new consensus key.
    // Protocol rules R46b, R52.
    Seat => b"quorate/seat/1\0",
    /// A validator's signature on an attestation of its latest block.
    Attest => b"quorate/attest/1\0",
    /// A validator's approval, signed with its offline identity key, of new chain parameters and a protocol
    /// version.
    // Protocol rule R52.
    Parameters => b"quorate/parameters/1\0",
    /// A validator's approval, signed with its offline identity key, of a new chain admin.
    // Protocol rule R52.
    Admin => b"quorate/admin/1\0",
    /// A validator's approval, signed with its offline identity key, of the contract mode and the EVM chain
    /// id.
    Contracts => b"quorate/contracts/1\0",
    /// The hash of a native account's id, from which its Ethereum address is derived.
    Address => b"quorate/address/1\0",
    /// An organisation's signature on its vault descriptor, which lists the servers that store its private
    /// data.
    Vaults => b"quorate/vaults/1\0",
    /// The hash of a private data collection's first terms (its members and rules), which is the collection's
    /// id.
    Collection => b"quorate/collection/1\0",
    /// An organisation's signature on the terms (members and rules) of a private data collection.
    Terms => b"quorate/terms/1\0",
    /// The salted hash of a field of a private record.
    PrivateField => b"quorate/private-field/1\0",
    /// The digest of a private record's fields.
    PrivateContents => b"quorate/private-contents/1\0",
    /// The on-chain hash (commitment) that identifies a private record.
    PrivateRecord => b"quorate/private-record/1\0",
    /// The signature with which a private data vault confirms that it has stored a record.
    PrivateHeld => b"quorate/private-held/1\0",
    /// The signature with which a private data vault agrees to erase a record.
    PrivateErase => b"quorate/private-erase/1\0",
}

/// Computes the BLAKE3 hash of the domain's tag followed by the canonical encoding of `value`.
pub fn hash<T: BorshSerialize + ?Sized>(domain: Domain, value: &T) -> [u8; 32] {
    // For values this short, hashing one contiguous buffer takes half the time of an incremental hasher.
    let mut bytes = Vec::with_capacity(256);
    bytes.extend_from_slice(domain.tag());
    encode_into(value, &mut bytes);
    *blake3::hash(&bytes).as_bytes()
}

/// Returns the bytes that a signature covers: the domain's tag, the chain id and the canonical encoding of
/// `payload`. A validator descriptor is signed with the all-zero chain id, because it can be created before
/// the chain exists.
pub fn signed_bytes<T: BorshSerialize + ?Sized>(domain: Domain, chain: ChainId, payload: &T) -> Vec<u8> {
    let mut bytes = Vec::with_capacity(256);
    bytes.extend_from_slice(domain.tag());
    bytes.extend_from_slice(&chain.0);
    encode_into(payload, &mut bytes);
    bytes
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::collections::BTreeSet;

    #[test]
    fn tags_are_distinct_and_prefix_free() {
        let tags: BTreeSet<_> = Domain::ALL.iter().map(|d| d.tag()).collect();
        assert_eq!(tags.len(), Domain::ALL.len());
        for tag in &tags {
            assert_eq!(tag.iter().position(|b| *b == 0), Some(tag.len() - 1), "one closing zero");
        }
    }

    #[test]
    fn golden_signed_bytes() {
        let bytes = signed_bytes(Domain::Prepare, ChainId([7; 32]), &(1u64, 2u64));
        let expected = [&b"quorate/prepare/1\0"[..], &[7; 32], &1u64.to_le_bytes(), &2u64.to_le_bytes()];
        assert_eq!(bytes, expected.concat());
        assert_eq!(
            hex::encode(hash(Domain::Header, &5u8)),
            hex::encode(blake3::hash(b"quorate/header/1\0\x05").as_bytes())
        );
    }
}
