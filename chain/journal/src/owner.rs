//! The owner of a journal, which is either a chain or a validator's vote log (its double-sign protection).

use std::fmt;

use quorate_types::ids::ChainId;

/// Size of the owner field in a segment's header, in bytes.
pub(super) const OWNER_BYTES: usize = 33;
const CHAIN: u8 = 1;
const VOTES: u8 = 2;

/// The chain or vote log (a validator's double-sign protection) that a journal belongs to. Every segment's
/// header names it and the record checksums depend on it, so the files of one owner never open as those of
/// another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub enum Owner {
    /// The journal holds this chain's blocks. Blocks are certified, so any node's journal of the chain is
    /// acceptable.
    Chain(ChainId),
    /// The journal is the vote log (a validator's double-sign protection) with this id (rule R47 in
    /// `docs/internals/protocol.md`). The id is all zeros on a node without a consensus key.
    Votes([u8; 16]),
}

impl Owner {
    /// Encodes the owner as one byte for the kind and 32 bytes for the id. A shorter id is padded with zeros.
    pub(super) fn encode(&self) -> [u8; OWNER_BYTES] {
        let mut out = [0; OWNER_BYTES];
        match self {
            Self::Chain(chain) => {
                out[0] = CHAIN;
                out[1..].copy_from_slice(&chain.0);
            }
            Self::Votes(id) => {
                out[0] = VOTES;
                out[1..17].copy_from_slice(id);
            }
        }
        out
    }

    /// Decodes an owner without checking the padding. The caller checks it by encoding the header again.
    pub(super) fn decode(bytes: [u8; OWNER_BYTES]) -> Option<Self> {
        match bytes[0] {
            CHAIN => Some(Self::Chain(ChainId(*bytes[1..].first_chunk()?))),
            VOTES => Some(Self::Votes(*bytes[1..].first_chunk()?)),
            _ => None,
        }
    }
}

impl fmt::Display for Owner {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Chain(chain) => write!(f, "the chain {chain}"),
            Self::Votes(id) if *id == [0; 16] => f.write_str("a node without a consensus key"),
            Self::Votes(id) => write!(f, "the vote log {}", hex::encode(id)),
        }
    }
}
