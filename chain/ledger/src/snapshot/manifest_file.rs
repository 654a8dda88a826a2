//! What names a base, and what certifies it.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::certificate::CertifiedHeader;
use quorate_types::codec::List;
use quorate_types::state::tree::Digest;
use quorate_types::{Epoch, Header, Height, ValidatorSet};

/// Headers before a base's own. Each header has its parent's hash and result, so that 64 of those are known (R17).
pub(crate) const EARLIER_MAX: usize = 63;

/// A base, as all honest nodes name it.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct BaseId {
    /// The block after which it is the state.
    pub height: Height,
    /// The epoch of the next block.
    pub epoch: Epoch,
    /// Of all its entries.
    pub bytes: u64,
    /// How many ranges they are in.
    pub ranges: u32,
    /// Hash of its table.
    pub table: Digest,
    /// Hash of the ends of all epochs before.
    pub ends: Digest,
}

/// What certifies a base. It differs from node to node, as certificates do.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct Note {
    pub(crate) certified: CertifiedHeader,
    /// Descending from its parent.
    pub(crate) earlier: List<Header, 0, EARLIER_MAX>,
}

impl Note {
    /// Descending.
    pub(crate) fn headers(&self) -> impl Iterator<Item = &Header> {
        std::iter::once(&self.certified.header).chain(self.earlier.iter())
    }
}

/// The last block of an epoch, and the validators of the next.
pub(crate) type End = (CertifiedHeader, ValidatorSet);

/// What names the ends of epochs, whoever signed them.
pub(crate) fn ends_digest(ends: &[End]) -> Digest {
    let mut hasher = blake3::Hasher::new();
    for (last, _) in ends {
        hasher.update(&last.header.hash().0).update(&last.result.hash().0);
    }
    hasher.finalize().into()
}
