//! The identity of a state snapshot, and the certified headers that prove it.

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::certificate::CertifiedHeader;
use quorate_types::codec::List;
use quorate_types::state::tree::Digest;
use quorate_types::{Epoch, Header, Height, ValidatorSet};

/// Maximum number of ancestor headers stored with a snapshot's own header. Each header has its parent's hash and result, so a
/// node that starts from the snapshot knows those of the 64 blocks before it. Consensus may have to vote again for such a
/// block (rule R17 in `docs/internals/protocol.md`).
pub(crate) const EARLIER_MAX: usize = 63;

/// The identity of a state snapshot. All honest nodes compute the same value for the same height.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct SnapshotId {
    /// The height of the last block that the snapshot includes.
    pub height: Height,
    /// The epoch of the next block.
    pub epoch: Epoch,
    /// Total size of the snapshot's entries, in bytes.
    pub bytes: u64,
    /// Number of ranges (chunks) into which the entries are split.
    pub ranges: u32,
    /// The hash of the snapshot's table of ranges (chunks), which holds the location and digest of each.
    pub table: Digest,
    /// The hash of the last headers and results of all earlier epochs.
    pub ends: Digest,
}

/// The certified header of a snapshot's height, with its ancestors. It can differ between nodes, because
/// certificates do.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(crate) struct SnapshotHeaders {
    pub(crate) certified: CertifiedHeader,
    /// The ancestor headers in descending order, starting with the parent of the certified header.
    pub(crate) earlier: List<Header, 0, EARLIER_MAX>,
}

impl SnapshotHeaders {
    /// Returns the certified header and its ancestors, in descending order of height.
    pub(crate) fn headers(&self) -> impl Iterator<Item = &Header> {
        std::iter::once(&self.certified.header).chain(self.earlier.iter())
    }
}

/// The last block of an epoch, and the validators of the next.
pub(crate) type EpochBoundary = (CertifiedHeader, ValidatorSet);

/// Hashes the last headers and results of epochs. Certificates are left out, so the hash does not depend on
/// the signers.
pub(crate) fn ends_digest(ends: &[EpochBoundary]) -> Digest {
    let mut hasher = blake3::Hasher::new();
    for (last, _) in ends {
        hasher.update(&last.header.hash().0).update(&last.result.hash().0);
    }
    hasher.finalize().into()
}
