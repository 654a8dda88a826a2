//! What replicas say to each other.
//!
//! | file | what |
//! | --- | --- |
//! | `mod.rs` | the messages and what of each is signed |
//! | `sealed.rs` | a block with its hash |
//! | `signable.rs` | what a key is asked to sign, wherever it is |
//! | `compact.rs` | a proposal that names its transactions |
//! | `view_change.rs` | ViewChange, NewView and the anchor that follows from them (R18–R25) |
//! | `newest.rs` | the question of a restarted replica, and its answer (R47) |
//! | `verify.rs` | the checks after which a message is [`Verified`] |
//!
//! Every signature covers `domain ‖ chain id ‖ payload`. The signer is a seat of the epoch's set; whoever
//! passes a message on need not be its signer (R34).

mod compact;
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
pub use newest::{Newest, NewestSigned, Recall};
pub use sealed::SealedBlock;
pub use signable::Signable;
pub use verify::{EpochContext, Invalid, Verified, verify, verify_by};
pub(crate) use view_change::Highest;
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
    /// What is said.
    pub payload: T,
    /// Who says it.
    pub signer: ValidatorIndex,
    /// Over domain, chain and payload.
    pub signature: Signature,
}

/// What a primary signs of a block that it proposes; the header's hash binds the rest.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct ProposalClaim {
    /// Epoch of the proposal.
    pub epoch: Epoch,
    /// View of the proposal.
    pub view: View,
    /// Height of the block.
    pub height: Height,
    /// The block.
    pub block: BlockHash,
}

/// A block proposed by the primary of its view.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Proposal {
    /// Epoch of the proposal.
    pub epoch: Epoch,
    /// View of the proposal.
    pub view: View,
    /// The block with all its transactions.
    pub block: SealedBlock,
    /// Of the primary of (epoch, view), over the [`ProposalClaim`].
    pub signature: Signature,
}

impl Proposal {
    /// What the signature covers.
    #[must_use]
    pub fn claim(&self) -> ProposalClaim {
        ProposalClaim {
            epoch: self.epoch,
            view: self.view,
            height: self.block.height(),
            block: self.block.hash(),
        }
    }

    /// What was signed, without the block.
    #[must_use]
    pub fn signed_claim(&self, primary: ValidatorIndex) -> Signed<ProposalClaim> {
        Signed { payload: self.claim(), signer: primary, signature: self.signature }
    }
}

/// Orders the asks of one validator: by the start of its process, then by sequence.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
pub struct AskCounter {
    /// Which start of the process, counted durably.
    pub start: u64,
    /// Which ask since then.
    pub sequence: u64,
}

/// "I want view `target`" — or, with `target` = the own view, "I no longer want another" (R26).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Ask {
    /// Epoch of the views.
    pub epoch: Epoch,
    /// The view asked for.
    pub target: View,
    /// Which ask of this validator it is; the highest counts.
    pub counter: AskCounter,
}

/// "This primary keeps a transaction waiting" (R39).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Suspect {
    /// Epoch of the view.
    pub epoch: Epoch,
    /// The view whose primary is suspected.
    pub view: View,
    /// The transaction that waits.
    pub transaction: TransactionId,
}

/// Where a replica is (R33, R34).
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Status {
    /// Its epoch.
    pub epoch: Epoch,
    /// The view that it has entered last.
    pub view: View,
    /// Its committed tip.
    pub tip: Height,
    /// The tip's block.
    pub tip_block: BlockHash,
    /// The highest height that it has prepared.
    pub prepared: Height,
}

/// Everything that goes over a consensus stream. The discriminants never change meaning.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum Message {
    /// PBFT's pre-prepare.
    Proposal(Arc<Proposal>) = 1,
    /// First vote.
    Prepare(Signed<PrepareVote>) = 2,
    /// Second vote.
    Commit(Signed<CommitVote>) = 3,
    /// Wish for a view, or its withdrawal.
    Ask(Signed<Ask>) = 4,
    /// What a replica knows at the end of its view.
    ViewChange(Arc<ViewChange>) = 5,
    /// Start of a view.
    NewView(Arc<NewView>) = 6,
    /// Where the sender is.
    Status(Signed<Status>) = 7,
    /// A commit certificate, which proves itself.
    Certificate(Arc<CommitCertificate>) = 8,
    /// A primary keeps a transaction waiting.
    Suspect(Signed<Suspect>) = 9,
    /// A restarted replica asks what it signed.
    Recall(Signed<Recall>) = 10,
    /// Answer to that.
    Newest(Arc<Signed<Newest>>) = 11,
}

impl Message {
    /// Epoch of what it says.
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

    /// Whether only its signer sends it. A driver passes such a message on to the core only if it came from
    /// there, so that nobody can use up what a validator is owed with its old messages (R30).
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

    /// Whose signature is on it; `None` for a certificate, which many have signed.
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

/// A message before it is signed; the driver signs it with the consensus key.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Unsigned {
    /// A proposal of this block.
    Proposal(Epoch, View, SealedBlock),
    /// A Prepare vote.
    Prepare(PrepareVote),
    /// A Commit vote.
    Commit(CommitVote),
    /// A wish for a view.
    Ask(Ask),
    /// A ViewChange: the claims are signed, the certificates attached.
    ViewChange(ViewChangeClaims, Option<CommitCertificate>, Option<quorate_types::PreparedCertificate>),
    /// A NewView.
    NewView(NewViewContents),
    /// A status.
    Status(Status),
    /// A suspicion.
    Suspect(Suspect),
    /// A question after a restart.
    Recall(Recall),
    /// An answer to another's.
    Newest(Box<Newest>),
}

impl Unsigned {
    /// Signs as validator `signer`. The same payload always gives the same bytes (R37).
    #[must_use]
    pub fn sign(self, chain: ChainId, signer: ValidatorIndex, key: &SecretKey) -> Message {
        let signature = self.signable().sign(chain, key);
        self.with_signature(signer, signature)
    }

    /// What the signature covers.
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

    /// The message, once validator `signer` has signed [`Self::signable`].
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

/// What goes out: something to be signed first, or something signed by whomever that is passed on.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Outgoing {
    /// To be signed by the own key; a copy comes back as an input.
    Own(Unsigned),
    /// Passed on as it is.
    Signed(Message),
}
