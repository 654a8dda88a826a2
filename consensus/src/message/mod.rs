//! The messages that replicas exchange, and their signing and verification.
//!
//! A [`Message`] is one of the following:
//!
//! - A [`Proposal`], a Prepare vote or a Commit vote, which form the normal case of PBFT.
//! - An [`Ask`], [`Suspect`], [`ViewChange`] or [`NewView`], which replace the primary.
//! - A [`Status`] or a commit certificate, which help a lagging replica to catch up.
//! - A [`Recall`] or its response [`Newest`], which detect an outdated vote log after a restart.
//!
//! Messages are encoded with Borsh. Check each incoming message with [`verify()`], which returns the [`Verified`]
//! wrapper that the replica requires. The replica emits its own messages as [`Unsigned`] values, which the driver
//! signs with [`Unsigned::sign`].
//!
//! Every signature covers a domain tag for the kind of message, the chain id and the payload. Signers are identified by
//! their index in the epoch's validator set. Any peer may relay a message, unless [`Message::is_first_hand`] returns
//! `true` for it (R34). Rules such as R34 are in `docs/internals/protocol.md`.

mod compact;
mod context;
#[cfg(test)]
pub(crate) mod fixture;
mod newest;
mod sealed;
mod signable;
#[cfg(test)]
mod tests;
mod verify;
mod view_change;

pub use compact::CompactProposal;
pub use context::{EpochContext, Invalid, Verified};
pub use newest::{Newest, NewestSigned, Recall};
pub use sealed::SealedBlock;
pub use signable::Signable;
pub use verify::{verify, verify_by};
pub(crate) use view_change::HighestCertificates;
pub use view_change::{
    Anchor, AnchorKind, CommitClaim, KeyCertificate, NewView, NewViewContents, PrepareClaim,
    SignedViewChange, ViewChange, ViewChangeClaims,
};

use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::certificate::{CommitVote, PrepareVote};
use quorate_types::crypto::{Domain, SecretKey};
use quorate_types::{
    BlockHash, ChainId, CommitCertificate, Epoch, Height, Signature, TransactionId, ValidatorIndex, View,
};
use std::sync::Arc;

/// A payload with its signer and signature.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Signed<T> {
    /// The content that was signed.
    pub payload: T,
    /// The signer's index in the validator set of the payload's epoch.
    pub signer: ValidatorIndex,
    /// The signature over the domain tag, the chain id and the payload.
    pub signature: Signature,
}

/// The part of a proposal that the primary signs. The block hash commits to the rest of the block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ProposalClaim {
    /// The epoch in which the block is proposed.
    pub epoch: Epoch,
    /// The view in which the block is proposed.
    pub view: View,
    /// The height of the proposed block.
    pub height: Height,
    /// The hash of the proposed block.
    pub block: BlockHash,
}

/// A block that the primary of a view has proposed and signed. PBFT calls this message a pre-prepare.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Proposal {
    /// The epoch in which the block is proposed.
    pub epoch: Epoch,
    /// The view in which the block is proposed.
    pub view: View,
    /// The proposed block, with all its transactions.
    pub block: SealedBlock,
    /// The signature of the view's primary over the [`ProposalClaim`].
    pub signature: Signature,
}

impl Proposal {
    /// Returns the part of the proposal that the signature covers.
    #[must_use]
    pub fn claim(&self) -> ProposalClaim {
        ProposalClaim {
            epoch: self.epoch,
            view: self.view,
            height: self.block.height(),
            block: self.block.hash(),
        }
    }

    /// Returns the signed part of the proposal with its signature, without the block.
    ///
    /// `primary` must be the primary of the proposal's view.
    #[must_use]
    pub fn signed_claim(&self, primary: ValidatorIndex) -> Signed<ProposalClaim> {
        Signed { payload: self.claim(), signer: primary, signature: self.signature }
    }
}

/// A counter that orders the view change requests ([`Ask`]) of one validator, first by `start` and then by
/// `sequence`.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct AskCounter {
    /// The number of times that the validator has started, which is stored in its vote log.
    pub start: u64,
    /// The sequence number of the view change request (`Ask`) since the validator's latest start, counted
    /// from 0.
    pub sequence: u64,
}

/// A validator's request for a view change.
///
/// A validator sends an Ask when its view timer expires, and continues to vote. If only transactions were
/// waiting and the primary is reachable, it sends a `Suspect` first. It stops voting and sends a
/// [`ViewChange`] only when f + 1 validators have asked for a later view. An Ask whose target is the sender's
/// current view withdraws the sender's earlier request (R26).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Ask {
    /// The epoch to which the requested view belongs.
    pub epoch: Epoch,
    /// The requested view.
    pub target: View,
    /// The position of this view change request among those of its sender. Only the Ask with the highest
    /// counter counts.
    pub counter: AskCounter,
}

/// A validator's complaint that the primary is delaying or censoring a transaction.
///
/// Replicas ask for a view change once a quorum has complained or asked. A primary also sends a Suspect against
/// itself to give up its view (R39, R58).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Suspect {
    /// The epoch to which the view belongs.
    pub epoch: Epoch,
    /// The view whose primary is suspected.
    pub view: View,
    /// The id of the delayed transaction, or all zeros if the primary is giving up its own view.
    pub transaction: TransactionId,
}

/// A replica's report of its progress, which lets its peers detect who is missing blocks or messages (R33, R34).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Status {
    /// The sender's current epoch.
    pub epoch: Epoch,
    /// The view that the sender entered most recently.
    pub view: View,
    /// The height of the sender's highest committed block.
    pub tip: Height,
    /// The hash of the sender's highest committed block.
    pub tip_block: BlockHash,
    /// The highest height for which the sender holds a prepared certificate in its view, or `tip` if it holds none.
    pub prepared: Height,
}

/// A consensus message between replicas.
///
/// The discriminants are part of the wire format and never change their meaning.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Message {
    /// The primary's proposal of a block, which PBFT calls a pre-prepare.
    Proposal(Arc<Proposal>) = 1,
    /// A vote of the first round, stating that the signer has accepted the proposed block.
    Prepare(Signed<PrepareVote>) = 2,
    /// A vote of the second round, stating that the signer holds a prepared certificate and giving its execution
    /// result.
    Commit(Signed<CommitVote>) = 3,
    /// A request for a view change, or the withdrawal of such a request.
    Ask(Signed<Ask>) = 4,
    /// A replica's highest certificates, sent when it stops voting in order to move to a later view.
    ViewChange(Arc<ViewChange>) = 5,
    /// The new primary's announcement that its view has started.
    NewView(Arc<NewView>) = 6,
    /// A report of the sender's epoch, view and highest committed block.
    Status(Signed<Status>) = 7,
    /// A commit certificate. It needs no signature from the sender because it contains those of a quorum.
    Certificate(Arc<CommitCertificate>) = 8,
    /// A complaint that the primary is delaying a transaction.
    Suspect(Signed<Suspect>) = 9,
    /// A validator's request for the newest messages that its peers have seen it sign, sent before it starts to
    /// vote.
    Recall(Signed<Recall>) = 10,
    /// The response to a [`Recall`], with the newest messages that the sender has seen the requester sign.
    Newest(Arc<Signed<Newest>>) = 11,
}

impl Message {
    /// Returns the epoch to which the message belongs.
    #[must_use]
    pub fn epoch(&self) -> Epoch {
        match self {
            Self::Proposal(proposal) => proposal.epoch,
            Self::Prepare(vote) => vote.payload.epoch,
            Self::Commit(vote) => vote.payload.epoch,
            Self::Ask(ask) => ask.payload.epoch,
            Self::ViewChange(view_change) => view_change.claims.payload.epoch,
            Self::NewView(new_view) => new_view.contents.epoch,
            Self::Status(status) => status.payload.epoch,
            Self::Certificate(certificate) => certificate.epoch,
            Self::Suspect(suspect) => suspect.payload.epoch,
            Self::Recall(recall) => recall.payload.epoch,
            Self::Newest(newest) => newest.payload.recall.epoch,
        }
    }

    /// Checks whether this kind of message may be sent only by its signer, and never relayed.
    ///
    /// The driver must drop such a message unless it arrived on the signer's own connection. Responses to each
    /// validator are rate-limited, so a peer could otherwise exhaust that limit by replaying old messages (R30).
    #[must_use]
    pub const fn is_first_hand(&self) -> bool {
        match self {
            Self::Ask(_) | Self::Status(_) | Self::Suspect(_) | Self::Recall(_) | Self::Newest(_) => true,
            Self::Proposal(_)
            | Self::Prepare(_)
            | Self::Commit(_)
            | Self::ViewChange(_)
            | Self::NewView(_)
            | Self::Certificate(_) => false,
        }
    }

    /// Returns the validator that should have signed the message, without verifying the signature.
    ///
    /// Returns `None` for a commit certificate, which has many signers.
    #[must_use]
    pub fn signer(&self, context: &EpochContext) -> Option<ValidatorIndex> {
        Some(match self {
            Self::Proposal(proposal) => context.set.primary(proposal.epoch, proposal.view),
            Self::Prepare(vote) => vote.signer,
            Self::Commit(vote) => vote.signer,
            Self::Ask(ask) => ask.signer,
            Self::ViewChange(view_change) => view_change.claims.signer,
            Self::NewView(n) => context.set.primary(n.contents.epoch, n.contents.view),
            Self::Status(status) => status.signer,
            Self::Suspect(suspect) => suspect.signer,
            Self::Recall(recall) => recall.signer,
            Self::Newest(newest) => newest.signer,
            Self::Certificate(_) => return None,
        })
    }
}

/// A message from the local replica that the driver (the code that performs the replica's I/O) still has to
/// sign with the consensus key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unsigned {
    /// A proposal of the given block in the given epoch and view.
    Proposal(Epoch, View, SealedBlock),
    /// A Prepare vote for a block.
    Prepare(PrepareVote),
    /// A Commit vote for a block and its execution result.
    Commit(CommitVote),
    /// A request for a view change, or the withdrawal of such a request.
    Ask(Ask),
    /// A ViewChange message. The signature covers the claims (a summary of the sender's highest
    /// certificates), and the two certificates are attached to prove them.
    ViewChange(ViewChangeClaims, Option<CommitCertificate>, Option<quorate_types::PreparedCertificate>),
    /// A NewView message, which starts a view in which the local replica is the primary.
    NewView(NewViewContents),
    /// A report of the local replica's progress.
    Status(Status),
    /// A complaint that the primary is delaying a transaction.
    Suspect(Suspect),
    /// A request for the newest messages that peers have seen the local replica sign.
    Recall(Recall),
    /// A response to another validator's [`Recall`], with the newest messages that the local replica has seen
    /// it sign.
    Newest(Box<Newest>),
}

impl Unsigned {
    /// Signs the message with `key`, the consensus key of validator `signer`.
    ///
    /// Signing is deterministic, so a retransmitted message has the same bytes as the original (R37).
    #[must_use]
    pub fn sign(self, chain: ChainId, signer: ValidatorIndex, key: &SecretKey) -> Message {
        let signature = self.signable().sign(chain, key);
        self.with_signature(signer, signature)
    }

    /// Returns the data that the signature must cover, for example to send it to a remote signer.
    #[must_use]
    pub fn signable(&self) -> Signable {
        match self {
            &Self::Proposal(epoch, view, ref block) => {
                let claim = ProposalClaim { epoch, view, height: block.height(), block: block.hash() };
                Signable::new(Domain::Proposal, &claim)
            }
            Self::Prepare(vote) => Signable::new(Domain::Prepare, vote),
            Self::Commit(vote) => Signable::new(Domain::Commit, vote),
            Self::Ask(ask) => Signable::new(Domain::Ask, ask),
            Self::ViewChange(claims, ..) => Signable::new(Domain::ViewChange, claims),
            Self::NewView(contents) => Signable::new(Domain::NewView, contents),
            Self::Status(status) => Signable::new(Domain::Status, status),
            Self::Suspect(suspect) => Signable::new(Domain::Suspect, suspect),
            Self::Recall(recall) => Signable::new(Domain::Recall, recall),
            Self::Newest(newest) => Signable::new(Domain::Newest, newest),
        }
    }

    /// Builds the signed message from the signature of validator `signer` over [`Self::signable`].
    ///
    /// This does not verify the signature.
    #[must_use]
    pub fn with_signature(self, signer: ValidatorIndex, signature: Signature) -> Message {
        match self {
            Self::Proposal(epoch, view, block) => {
                Message::Proposal(Arc::new(Proposal { epoch, view, block, signature }))
            }
            Self::Prepare(payload) => Message::Prepare(Signed { payload, signer, signature }),
            Self::Commit(payload) => Message::Commit(Signed { payload, signer, signature }),
            Self::Ask(payload) => Message::Ask(Signed { payload, signer, signature }),
            Self::ViewChange(payload, committed, prepared) => {
                let claims = Signed { payload, signer, signature };
                Message::ViewChange(Arc::new(ViewChange { claims, committed, prepared }))
            }
            Self::NewView(contents) => Message::NewView(Arc::new(NewView { contents, signature })),
            Self::Status(payload) => Message::Status(Signed { payload, signer, signature }),
            Self::Suspect(payload) => Message::Suspect(Signed { payload, signer, signature }),
            Self::Recall(payload) => Message::Recall(Signed { payload, signer, signature }),
            Self::Newest(newest) => Message::Newest(Arc::new(Signed { payload: *newest, signer, signature })),
        }
    }
}

/// A message that the replica asks its driver (the code that performs its I/O) to send.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outgoing {
    /// A message of the local replica. The driver signs it, sends it, and passes a copy back as an
    /// [`Input::Message`](crate::Input::Message).
    Own(Unsigned),
    /// A message that is already signed, possibly by another validator. The driver sends it unchanged.
    Signed(Message),
}
