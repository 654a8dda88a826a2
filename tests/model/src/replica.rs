//! The actions of an honest replica, and the conditions under which the protocol permits them.
//!
//! The conditions ask whether a certificate exists, not whether the replica has received it. No action is ever forced,
//! so a timer may expire at any moment.

use crate::message::{Block, Height, Kind, Message, NewView, Seat, ViewChange, Vote};
use crate::network::{Bug, Network};
use crate::vote_log::VoteLog;
use std::fmt;

/// A step of an honest replica.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum Action {
    /// Record that the replica may propose up to this height in its view (R10).
    Lease(Height),
    /// Propose a new block as the primary.
    Propose {
        /// The parent of the new block.
        parent: Block,
    },
    /// Accept a block and cast a Prepare for it.
    Prepare(Vote),
    /// Cast a Commit.
    Commit {
        /// The Commit that is cast.
        vote: Vote,
        /// The P that justifies the Commit (R11).
        prepared: Vote,
    },
    /// Append a block to the committed chain.
    Finalize {
        /// The new tip.
        block: Block,
        /// The C of the block or of a descendant (R22).
        certificate: Vote,
    },
    /// Stop voting and send a ViewChange.
    ViewChange(ViewChange),
    /// Enter the view of a NewView.
    Enter(NewView),
    /// Begin the next epoch (R45).
    NextEpoch,
    /// Lose everything except the vote log, and start again (R14).
    Restart {
        /// The tip of the ledger after the start. It is lower than before if the ledger has lost blocks.
        tip: Block,
    },
}

impl Action {
    /// Returns the Prepare, Commit or ViewChange that the replica sends once the action's record is durable.
    #[must_use]
    pub const fn message(&self) -> Option<Message> {
        match self {
            Self::Prepare(vote) | Self::Commit { vote, .. } => Some(Message::Vote(*vote)),
            Self::ViewChange(view_change) => Some(Message::ViewChange(*view_change)),
            _ => None,
        }
    }
}

/// The reason why the protocol forbids an action. The text starts with the number of the rule.
pub type Refusal = &'static str;

const fn require(condition: bool, refusal: Refusal) -> Result<(), Refusal> {
    if condition { Ok(()) } else { Err(refusal) }
}

/// The state of an honest replica.
#[derive(Clone, Debug)]
pub struct Replica {
    /// The replica's position in the validator set.
    pub seat: Seat,
    /// The replica's vote log.
    pub log: VoteLog,
    /// The highest committed block.
    pub tip: Block,
    /// The highest height that the replica has proposed in its view, or may have proposed before a restart.
    proposed: Height,
}

impl Replica {
    /// Starts a replica from its vote log and the tip of its ledger (R14).
    #[must_use]
    pub const fn start(seat: Seat, log: VoteLog, tip: Block) -> Self {
        Self { seat, proposed: log.lease, log, tip }
    }

    /// Takes an action.
    ///
    /// # Errors
    /// Fails without changing the replica if the protocol forbids the action.
    pub fn step(&mut self, network: &Network, action: &Action) -> Result<(), Refusal> {
        self.check(network, action)?;
        self.log.write(action);
        match *action {
            Action::Propose { parent } => self.proposed = parent.height + 1,
            Action::Finalize { block, .. } => self.tip = block,
            Action::Enter(_) => self.proposed = 0,
            Action::NextEpoch => {
                *self = Self::start(self.seat, VoteLog::new(self.log.epoch + 1, self.tip), self.tip)
            }
            Action::Restart { tip } => {
                if network.bug == Some(Bug::LogNotDurable) {
                    self.log = VoteLog::new(self.log.epoch, self.log.start);
                }
                (self.tip, self.proposed) = (tip, self.log.lease);
            }
            Action::Lease(_) | Action::Prepare(_) | Action::Commit { .. } | Action::ViewChange(_) => {}
        }
        Ok(())
    }

    /// Checks whether the protocol permits an action.
    ///
    /// # Errors
    /// Returns the first rule that forbids the action.
    pub fn check(&self, network: &Network, action: &Action) -> Result<(), Refusal> {
        let has_ended = self.is_last(network, self.tip);
        match action {
            Action::Restart { tip } => require(
                *tip == self.log.start || network.proof(self.log.epoch, *tip).is_some(),
                "R14: no C commits the tip",
            ),
            Action::Lease(height) => {
                require(*height >= self.proposed, "R10: a proposal lies above the lease")
            }
            Action::NextEpoch => require(has_ended, "R45: the tip does not end the epoch"),
            _ if has_ended => Err("R45: the epoch has ended"),
            Action::Propose { parent } => self.may_propose(network, *parent),
            Action::Prepare(vote) => self.may_prepare(network, *vote),
            Action::Commit { vote, prepared } => self.may_commit(network, *vote, *prepared),
            Action::Finalize { block, certificate } => self.may_finalize(network, *block, *certificate),
            Action::ViewChange(view_change) => self.may_leave(network, view_change),
            Action::Enter(new_view) => self.may_enter(network, new_view),
        }
    }

    /// Checks whether the replica may send a message, for the first time or again.
    ///
    /// # Errors
    /// Returns the rule that forbids sending the message.
    pub fn may_send(&self, message: Message) -> Result<(), Refusal> {
        if let Message::Vote(vote) = message {
            self.votes_in(vote)?;
        }
        require(self.log.covers(message), "R10–R12: the vote log lacks the message")
    }

    /// Returns whether a block is the last of the replica's epoch (R45).
    pub(crate) fn is_last(&self, network: &Network, block: Block) -> bool {
        block != self.log.start && network.ends_epoch(block)
    }

    fn is_prepared_anchor(&self, block: Block) -> bool {
        self.log.anchor.is_prepared && self.log.anchor.block == block
    }

    /// Returns whether a block is the tip, or lies above it on the one chain that the replica has accepted in its view
    /// (R3, R5). That chain begins at the anchor, or at the tip once the tip has reached the anchor's height (R8, R21).
    fn is_accepted(&self, network: &Network, block: Block) -> bool {
        if block.height <= self.tip.height {
            return block == self.tip && block.height >= self.log.anchor.block.height;
        }
        let is_linked = if self.is_prepared_anchor(block) {
            network.extends(block, self.tip)
        } else {
            network.parent(block).is_some_and(|parent| self.is_accepted(network, parent))
        };
        is_linked && self.log.prepares.get(&block.height) == Some(&block)
    }

    fn votes_in(&self, vote: Vote) -> Result<(), Refusal> {
        require(vote == self.log.vote(vote.kind, vote.block), "R13: the replica is not in the vote's view")?;
        require(self.log.view_change.is_none(), "R13: the replica has started a view change")
    }

    /// Checks the conditions for a fresh child of `parent`, which are the same for the primary and the backups.
    fn may_extend(&self, network: &Network, parent: Block) -> Result<(), Refusal> {
        let VoteLog { epoch, view, anchor, .. } = self.log;
        require(parent.height >= anchor.block.height, "R21: the block is not above the anchor")?;
        require(self.is_accepted(network, parent), "R5: the parent is neither the tip nor accepted")?;
        require(!self.is_last(network, parent), "R45: the parent ends the epoch")?;
        require(parent.height < self.tip.height + network.window, "R7: the block is outside the window")?;
        require(
            parent.height == anchor.block.height
                || network.certificates(epoch, Kind::Commit, view).next().is_some(),
            "R7: only one block may follow the anchor until the view has a C",
        )
    }

    fn may_propose(&self, network: &Network, parent: Block) -> Result<(), Refusal> {
        let height = parent.height + 1;
        self.votes_in(self.log.vote(Kind::Proposal, parent))?;
        require(
            network.primary(self.log.epoch, self.log.view) == self.seat,
            "R4: the replica is not the primary",
        )?;
        require(height <= self.log.lease, "R10: the lease does not cover the height")?;
        require(height > self.proposed, "R10: the height may already have a proposal")?;
        require(!self.log.prepares.contains_key(&height), "R8: the height already has a Prepare")?;
        self.may_extend(network, parent)
    }

    fn may_prepare(&self, network: &Network, vote: Vote) -> Result<(), Refusal> {
        let block = vote.block;
        self.votes_in(vote)?;
        require(!self.log.prepares.contains_key(&block.height), "R8: the height already has a Prepare")?;
        if self.is_prepared_anchor(block) && network.bug != Some(Bug::AnchorNotPrepared) {
            // R17, R20: the anchor is an implicit proposal, even at or below the tip.
            return require(
                network.are_compatible(block, self.tip),
                "R36: the anchor conflicts with the tip",
            );
        }
        self.may_extend(network, network.parent(block).ok_or("R5: the block has no known parent")?)?;
        require(network.is_proposed(vote), "R4: the primary has not proposed the block")
    }

    fn may_commit(&self, network: &Network, vote: Vote, prepared: Vote) -> Result<(), Refusal> {
        let block = vote.block;
        self.votes_in(vote)?;
        require(!self.log.commits.contains_key(&block.height), "R8: the height already has a Commit")?;
        require(
            prepared == self.log.vote(Kind::Prepare, prepared.block)
                && self.log.covers(Message::Vote(prepared)),
            "R15: the replica has not prepared the block in this view",
        )?;
        require(network.is_certified(prepared), "R2: no quorum has prepared the block")?;
        let is_anchor = self.is_prepared_anchor(prepared.block);
        require(
            block == prepared.block || is_anchor && network.extends(prepared.block, block),
            "R16: the P is neither for the block nor for an anchor above it",
        )?;
        if block.height <= self.tip.height {
            return require(
                self.is_prepared_anchor(block) && network.extends(self.tip, block),
                "R17: only the anchor gets a Commit at or below the tip",
            );
        }
        require(self.is_accepted(network, prepared.block), "R15: the block is not on the accepted chain")?;
        require(
            block.height == self.tip.height + 1 || self.log.commits.contains_key(&(block.height - 1)),
            "R15: the parent has no Commit yet",
        )
    }

    fn may_finalize(&self, network: &Network, block: Block, certificate: Vote) -> Result<(), Refusal> {
        require(network.parent(block) == Some(self.tip), "R22: the block is not a child of the tip")?;
        require(
            network.extends(certificate.block, block),
            "R22: the C is not for the block or a descendant",
        )?;
        require(certificate.epoch == self.log.epoch, "R45: the C belongs to another epoch")?;
        require(network.is_certified(certificate), "R2: no quorum has cast the Commit")
    }

    fn may_leave(&self, network: &Network, view_change: &ViewChange) -> Result<(), Refusal> {
        let ViewChange { epoch, target, prepared, committed } = *view_change;
        require(
            epoch == self.log.epoch && target > self.log.target(),
            "R27: the target is not a later view",
        )?;
        for claim in view_change.claims() {
            require(
                claim.epoch == epoch && network.is_certified(claim),
                "R18: the epoch has no such certificate",
            )?;
            require(claim.view < target, "R18: a certificate is not from a view below the target")?;
        }
        require(
            prepared.map(Vote::key) >= self.log.prepared.map(Vote::key)
                || network.bug == Some(Bug::ForgetsPrepared),
            "R19: the P is lower than the one in the vote log",
        )?;
        let reported = committed.map_or(self.log.start, |c| c.block);
        require(reported.height >= self.tip.height, "R18: the C is below the tip")
    }

    fn may_enter(&self, network: &Network, new_view: &NewView) -> Result<(), Refusal> {
        let epoch = self.log.epoch;
        let view = new_view.view;
        require(view > self.log.view && view >= self.log.target(), "R29: the replica has left the view")?;
        let mut signers = 0;
        for (seat, view_change) in &new_view.view_changes {
            let is_for_view = (view_change.epoch, view_change.target) == (epoch, view);
            require(
                is_for_view && network.has_sent(*seat, Message::ViewChange(*view_change)),
                "R24: a ViewChange was not signed for this view",
            )?;
            require(
                view_change.claims().all(|claim| claim.epoch == epoch && claim.view < view),
                "R18: a certificate is not from a view below the target",
            )?;
            signers |= 1 << seat;
        }
        require(network.is_quorum(epoch, signers), "R24: the ViewChanges are no quorum")?;
        require(
            new_view.certificate().is_none_or(|certificate| network.is_certified(certificate)),
            "R25: the anchor has no certificate",
        )
    }
}

impl fmt::Display for Action {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Lease(height) => write!(f, "sets its lease to height {height}"),
            Self::Propose { parent } => write!(f, "proposes a child of {parent}"),
            Self::Prepare(vote) | Self::Commit { vote, .. } => write!(f, "signs {vote}"),
            Self::Finalize { block, .. } => write!(f, "commits {block}"),
            Self::ViewChange(view_change) => write!(f, "signs {}", Message::ViewChange(*view_change)),
            Self::Enter(new_view) => match new_view.certificate() {
                Some(certificate) => write!(f, "enters view {} on {}", new_view.view, certificate.block),
                None => write!(f, "enters view {} on the start of the epoch", new_view.view),
            },
            Self::NextEpoch => write!(f, "begins the next epoch"),
            Self::Restart { tip } => write!(f, "restarts with {tip} as its tip"),
        }
    }
}
