//! Blocks, votes and view change messages, and the choice of the block on which a view starts (R1, R18, R19).

use std::fmt;

/// The number of an epoch, which is a range of heights with one validator set.
pub type Epoch = u32;
/// The number of a view within its epoch.
pub type View = u32;
/// The distance of a block from genesis.
pub type Height = u32;
/// A validator's position in the validator set.
pub type Seat = usize;

/// A block, without its contents. The default value is genesis.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Block {
    /// The height of the block.
    pub height: Height,
    /// The number that stands for the block's hash.
    pub id: u32,
}

/// The phase to which a vote belongs.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Kind {
    /// The primary's proposal.
    Proposal,
    /// A Prepare. A quorum of them is a prepared certificate, P.
    Prepare,
    /// A Commit. A quorum of them is a commit certificate, C.
    Commit,
}

/// The payload of a proposal, a Prepare or a Commit (R1). It also stands for the certificate of that payload.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct Vote {
    /// The epoch in which the vote is cast.
    pub epoch: Epoch,
    /// The phase of the vote.
    pub kind: Kind,
    /// The view in which the vote is cast.
    pub view: View,
    /// The block that the vote is for.
    pub block: Block,
}

impl Vote {
    /// Returns the key by which certificates are compared. A C wins a tie with a P (R19).
    #[must_use]
    pub const fn key(self) -> (View, Height, Kind) {
        (self.view, self.block.height, self.kind)
    }
}

/// The message with which a replica leaves its view and reports its highest certificates (R18).
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub struct ViewChange {
    /// The epoch of the view change.
    pub epoch: Epoch,
    /// The view that the sender is changing to.
    pub target: View,
    /// The sender's highest P by key, if any.
    pub prepared: Option<Vote>,
    /// The sender's highest C by height, if any.
    pub committed: Option<Vote>,
}

impl ViewChange {
    /// Returns the certificates that the message reports.
    pub fn claims(&self) -> impl Iterator<Item = Vote> + use<> {
        self.prepared.into_iter().chain(self.committed)
    }
}

/// A signed message of a replica.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Message {
    /// A proposal, a Prepare or a Commit.
    Vote(Vote),
    /// A ViewChange.
    ViewChange(ViewChange),
}

/// The block on which a view starts.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash)]
pub struct Anchor {
    /// The block that all blocks of the view extend.
    pub block: Block,
    /// Whether a P determined the block, so that the replicas must vote for it again (R20).
    pub is_prepared: bool,
}

/// The message that starts a view. Its signer is not modelled, because the receivers check all of its contents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct NewView {
    /// The view that starts.
    pub view: View,
    /// The ViewChanges that justify the view, with their signers.
    pub view_changes: Vec<(Seat, ViewChange)>,
}

impl NewView {
    fn claims(&self) -> impl Iterator<Item = Vote> {
        self.view_changes.iter().flat_map(|(_, view_change)| view_change.claims())
    }

    /// Returns the highest C by height that the ViewChanges report.
    #[must_use]
    pub fn committed(&self) -> Option<Vote> {
        self.claims().filter(|claim| claim.kind == Kind::Commit).max_by_key(|c| (c.block.height, c.view))
    }

    /// Returns the certificate with the maximum key that the ViewChanges report.
    #[must_use]
    pub fn maximum(&self) -> Option<Vote> {
        self.claims().max_by_key(|claim| claim.key())
    }

    /// Returns the certificate that determines the anchor. It has the maximum key, unless a C lies higher (R19).
    pub(crate) fn certificate(&self) -> Option<Vote> {
        let maximum = self.maximum()?;
        self.committed().filter(|c| c.block.height > maximum.block.height).or(Some(maximum))
    }

    /// Returns the anchor of the view. Without any certificate, it is `start`, the last block before the epoch.
    #[must_use]
    pub fn anchor(&self, start: Block) -> Anchor {
        match self.certificate() {
            Some(vote) => Anchor { block: vote.block, is_prepared: vote.kind == Kind::Prepare },
            None => Anchor { block: start, is_prepared: false },
        }
    }
}

impl fmt::Display for Block {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "block {} at height {}", self.id, self.height)
    }
}

impl fmt::Display for Vote {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{:?}(epoch {}, view {}, {})", self.kind, self.epoch, self.view, self.block)
    }
}

impl fmt::Display for Message {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Vote(vote) => vote.fmt(f),
            Self::ViewChange(view_change) => {
                write!(f, "ViewChange(epoch {}, view {})", view_change.epoch, view_change.target)?;
                view_change.claims().try_for_each(|claim| write!(f, ", with a certificate for {claim}"))
            }
        }
    }
}
