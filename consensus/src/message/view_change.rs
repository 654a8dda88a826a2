//! The ViewChange and NewView messages, and the computation of the block from which a new view starts. Rules such as
//! R18 are in `docs/internals/protocol.md`.

use super::{EpochContext, Signed};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::List;
use quorate_types::validator::VALIDATORS_MAX;
use quorate_types::{
    BlockHash, CommitCertificate, Epoch, Height, PreparedCertificate, ResultHash, Signature, View,
};

/// A summary of the commit certificate with the greatest height that the sender of a [`ViewChange`] holds.
///
/// If the sender holds none of this epoch, the claim describes the last block before the epoch. That claim needs no
/// certificate, because every replica in the epoch has committed the block (R18).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct CommitClaim {
    /// The view of the commit certificate, or `None` if the claim describes the last block before the epoch.
    pub view: Option<View>,
    /// The height of the committed block.
    pub height: Height,
    /// The hash of the committed block.
    pub block: BlockHash,
    /// The hash of the committed block's execution result.
    pub result: ResultHash,
}

impl From<&CommitCertificate> for CommitClaim {
    fn from(c: &CommitCertificate) -> Self {
        Self { view: Some(c.view), height: c.height, block: c.block_hash, result: c.result_hash }
    }
}

/// A summary of the highest prepared certificate that the sender of a [`ViewChange`] holds.
///
/// Prepared certificates are compared by view first, and then by height.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PrepareClaim {
    /// The view of the prepared certificate.
    pub view: View,
    /// The height of the prepared block.
    pub height: Height,
    /// The hash of the prepared block.
    pub block: BlockHash,
}

impl From<&PreparedCertificate> for PrepareClaim {
    fn from(PreparedCertificate { vote, .. }: &PreparedCertificate) -> Self {
        Self { view: vote.view, height: vote.height, block: vote.block }
    }
}

/// The signed part of a [`ViewChange`], which summarises the sender's highest certificates.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ViewChangeClaims {
    /// The epoch in which the view change takes place.
    pub epoch: Epoch,
    /// The view that the sender is changing to.
    pub target: View,
    /// The sender's commit certificate with the greatest height.
    pub committed: CommitClaim,
    /// The sender's highest prepared certificate by view and then height, or `None` if it holds none in this epoch.
    pub prepared: Option<PrepareClaim>,
}

impl ViewChangeClaims {
    /// Builds the claims that the given certificates prove. Both certificates must belong to the epoch of
    /// `context`.
    ///
    /// If `committed` is `None`, the claims name the last block before the epoch as the highest committed block.
    #[must_use]
    pub fn of(
        context: &EpochContext,
        target: View,
        committed: Option<&CommitCertificate>,
        prepared: Option<&PreparedCertificate>,
    ) -> Self {
        let start = CommitClaim {
            view: None,
            height: context.start_height,
            block: context.start_block,
            result: context.start_result,
        };
        let committed = committed.map_or(start, CommitClaim::from);
        Self { epoch: context.epoch, target, committed, prepared: prepared.map(PrepareClaim::from) }
    }
}

/// The claims of a [`ViewChange`] with their signature but without their certificates, as a [`NewView`] carries
/// them.
pub type SignedViewChange = Signed<ViewChangeClaims>;

/// The message with which a replica stops voting in its view and reports its highest certificates.
///
/// The new primary collects these messages from a quorum to build a [`NewView`] (R18, R24).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ViewChange {
    /// The sender's signed summary of its highest certificates.
    pub claims: SignedViewChange,
    /// The commit certificate that proves the sender's claim of its highest committed block. It is `None` if
    /// and only if the claims name the last block before the epoch.
    pub committed: Option<CommitCertificate>,
    /// The prepared certificate that proves the sender's claim of its highest prepared block. It is `None` if
    /// and only if the claims name no prepared block.
    pub prepared: Option<PreparedCertificate>,
}

/// The highest certificate that the ViewChange messages in a [`NewView`] claim.
///
/// Certificates are compared by their *key*, the pair (view, height). A commit certificate wins a tie.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum KeyCertificate {
    /// No ViewChange claims a certificate of this epoch, so the view starts from the last block before the epoch.
    EpochStart,
    /// The highest certificate is this prepared certificate.
    Prepared(PreparedCertificate),
    /// The highest certificate is this commit certificate.
    Committed(CommitCertificate),
}

impl KeyCertificate {
    /// Returns the block that this certificate proves, or `None` for [`Self::EpochStart`].
    pub(crate) fn block(&self) -> Option<Anchor> {
        match self {
            Self::EpochStart => None,
            Self::Prepared(certificate) => Some(PrepareClaim::from(certificate).into()),
            Self::Committed(certificate) => Some(CommitClaim::from(certificate).into()),
        }
    }
}

/// The signed part of a [`NewView`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct NewViewContents {
    /// The epoch to which the new view belongs.
    pub epoch: Epoch,
    /// The view that starts.
    pub view: View,
    /// The signed ViewChange claims (summaries of each sender's highest certificates) of a quorum, in
    /// ascending order of validator index.
    pub view_changes: List<SignedViewChange, 1, VALIDATORS_MAX>,
    /// The highest certificate that the quorum's ViewChange messages report, compared by view and then by
    /// height.
    pub key: KeyCertificate,
    /// The commit certificate with the greatest height that the quorum's ViewChange messages report, or
    /// `None` if they name none of this epoch.
    pub committed: Option<CommitCertificate>,
}

/// The message with which the new primary starts its view.
///
/// It carries the ViewChange claims of a quorum, from which every replica computes the view's
/// [`Anchor`] (R24, R25).
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct NewView {
    /// The new view's number, with the claims and certificates that justify starting it.
    pub contents: NewViewContents,
    /// The signature of the new view's primary over `contents`.
    pub signature: Signature,
}

/// The status of the block from which a view starts.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub enum AnchorKind {
    /// The block is committed, or is the last block before the epoch. The view continues with the next height.
    Committed,
    /// The block is only prepared. The replicas vote on it again as if the new primary had proposed it (R20).
    Prepared,
}

/// The block from which a view starts.
///
/// Every replica computes the anchor from the claims in the [`NewView`], and accepts only blocks that extend it.
/// This ensures that a view change never reverts a committed block (R19).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Anchor {
    /// Whether the block from which the view starts is committed or only prepared.
    pub kind: AnchorKind,
    /// The view of the certificate of the block from which the new view starts, or `None` for the last block
    /// before the epoch.
    pub view: Option<View>,
    /// The height of the block from which the view starts.
    pub height: Height,
    /// The hash of the block from which the view starts.
    pub block: BlockHash,
}

impl From<CommitClaim> for Anchor {
    fn from(claim: CommitClaim) -> Self {
        let CommitClaim { view, height, block, result: _ } = claim;
        Self { kind: AnchorKind::Committed, view, height, block }
    }
}

impl From<PrepareClaim> for Anchor {
    fn from(PrepareClaim { view, height, block }: PrepareClaim) -> Self {
        Self { kind: AnchorKind::Prepared, view: Some(view), height, block }
    }
}

/// The two highest certificates among a set of ViewChange claims, from which a new view's starting block
/// (anchor) is selected (R19).
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) struct HighestCertificates {
    /// The claimed certificate with the highest view and then height. A commit certificate wins a tie.
    pub(crate) key: Anchor,
    /// The claimed commit certificate with the greatest height. The higher view wins a tie.
    pub(crate) committed: CommitClaim,
}

impl HighestCertificates {
    /// Finds the highest certificates that the given ViewChange messages claim. Returns `None` if there are
    /// no claims.
    pub(crate) fn of<'a>(claims: impl IntoIterator<Item = &'a ViewChangeClaims>) -> Option<Self> {
        let mut highest: Option<Self> = None;
        for claim in claims {
            let one = Self { key: claim.committed.into(), committed: claim.committed };
            let found = highest.get_or_insert(one);
            if (one.committed.height, one.committed.view) > (found.committed.height, found.committed.view) {
                found.committed = one.committed;
            }
            for candidate in [Some(one.key), claim.prepared.map(Anchor::from)].into_iter().flatten() {
                let rank = |a: &Anchor| (a.view, a.height, a.kind == AnchorKind::Committed, a.block);
                if rank(&candidate) > rank(&found.key) {
                    found.key = candidate;
                }
            }
        }
        highest
    }

    /// Returns the block from which the new view starts. It is the block of the highest certificate by view
    /// and height, unless a commit certificate has a greater height, in which case it is that certificate's
    /// block (R19).
    pub(crate) fn anchor(&self) -> Anchor {
        if self.key.height < self.committed.height { self.committed.into() } else { self.key }
    }
}

impl NewViewContents {
    /// Computes the block from which the view starts. Returns `None` if there are no claims.
    ///
    /// The anchor is the block of the highest certificate by view and then height. If a claimed commit certificate
    /// has a greater height than that, its block is the anchor instead (R19, R25).
    #[must_use]
    pub fn anchor(&self) -> Option<Anchor> {
        HighestCertificates::of(self.view_changes.iter().map(|signed| &signed.payload))
            .map(|highest| highest.anchor())
    }
}
