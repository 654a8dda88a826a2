//! Verifies the validators' approvals of governance proposals that are posted on the [chain's board](crate::board), and
//! groups them by proposal. A *seat* is a validator, or its index in the validator set.

use super::governance::Governance;
use super::subject::{Subject, shortened};
use crate::board::{Source, Topic};
use crate::call::call;
use crate::lists::Page;
use crate::node::Trust;
use crate::publishers::{ListPublishers, PublisherRow};
use quorate_types::codec::{decode, encode};
use quorate_types::decision::{APPROVAL_MS, Approval, GovernanceProposal};
use quorate_types::{Digest, Instruction, PublicKey, TimestampMs, ValidatorIndex};
use serde::{Deserialize, Serialize};
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

/// The maximum size of a posted approval, in bytes.
const APPROVAL_BYTES_MAX: usize = 2048;
/// The maximum number of proposals that are listed for one validator's approvals. The newest ones are chosen.
const APPROVALS_MAX: usize = 16;

call! {
    /// Returns the governance proposals that have a valid approval on the chain's board, with their effect and approvers.
    #[derive(Default)]
    #[non_exhaustive]
    ListProposals = "proposals" -> ProposalsView {}
}

/// The pending governance proposals, as returned by `proposals`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct ProposalsView {
    /// The proposals, with the most approvals first.
    pub proposals: Vec<PendingProposal>,
    /// Whether every post on the board was examined. If it is `false`, valid approvals may be missing.
    pub complete: bool,
    /// Always `node`, because nothing proves that the list is correct and complete.
    pub trust: Trust,
}

/// A governance proposal that at least one current validator has approved.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct PendingProposal {
    /// The hash of the chain id and of the proposed change.
    pub id: Digest,
    /// The changes that the proposal would make, in words.
    pub effect: Vec<Effect>,
    /// The names of the validators that have approved.
    pub approved: Vec<String>,
    /// The identity keys of the validators that have approved.
    pub identities: Vec<PublicKey>,
    /// The names of the validators that have not approved.
    pub not_approved: Vec<String>,
    /// The number of approvals that the proposal needs.
    pub needed: u32,
    /// The time at which the oldest approval expires, in Unix milliseconds.
    pub expires_ms: TimestampMs,
    /// The proposal's instruction with its valid approvals.
    #[cfg_attr(feature = "schema", schemars(with = "quorate_types::Step"))]
    pub instruction: Instruction,
}

/// One change that a governance proposal would make.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema), schemars(rename = "ProposalEffect"))]
#[non_exhaustive]
pub struct Effect {
    /// The kind of change, such as `parameter` or `joins`.
    pub name: String,
    /// The change in words, such as `max_idle_ms: 0 becomes 60000`.
    pub change: String,
}

impl PendingProposal {
    /// Returns the digits of the id that commands show and accept.
    #[must_use]
    pub fn short_id(&self) -> String {
        shortened(self.id)
    }

    /// Returns the number of further approvals that the proposal needs.
    #[must_use]
    pub const fn missing(&self) -> usize {
        (self.needed as usize).saturating_sub(self.approved.len())
    }

    /// Returns the names and values of a table with the id, the effect and the approvers.
    #[must_use]
    pub fn rows(&self) -> Vec<(&str, String)> {
        let mut rows = vec![("proposal", self.short_id())];
        rows.extend(self.effect.iter().map(|effect| (&*effect.name, effect.change.clone())));
        rows.push(("approved by", self.approved.join(", ")));
        if self.missing() > 0 {
            rows.push(("missing", format!("{} more of {}", self.missing(), self.not_approved.join(", "))));
        }
        rows.push(("expires", self.expires_ms.utc()));
        rows
    }
}

/// Returns the post for an approval by `identity`. It names that key and not the validator's index, which shifts when another
/// validator is removed.
#[must_use]
pub fn encode_post(identity: PublicKey, subject: Subject<'_>, approval: &Approval) -> Vec<u8> {
    let approval = Approval { seat: ValidatorIndex::default(), ..approval.clone() };
    subject.with(vec![approval]).map(|instruction| encode(&(identity, instruction))).unwrap_or_default()
}

impl<S: Source> Governance<'_, S> {
    /// Checks whether a post has an approval by a current validator that is valid at `now`.
    ///
    /// # Errors
    /// Fails if the source does.
    pub fn is_valid_post(&self, post: &[u8], now: TimestampMs) -> Result<bool, S::Error> {
        let Some((instruction, approval)) = self.signed(post) else { return Ok(false) };
        Subject::of(&instruction).map_or(Ok(false), |subject| self.counts(subject, &approval, now))
    }

    /// Returns the proposal and the approval in a post, if a current validator has signed it. An approval has only one accepted
    /// encoding, so nobody can make variants of it.
    fn signed(&self, post: &[u8]) -> Option<(Instruction, Approval)> {
        let (identity, instruction) = decode::<(PublicKey, Instruction)>(post).ok()?;
        let (subject, approvals) = Subject::split(&instruction)?;
        let approval =
            Approval { seat: self.set.find_by_identity(identity)?.0, ..approvals.first()?.clone() };
        let is_signed = encode_post(identity, subject, &approval) == post
            && subject.is_approved_by(&approval, self.id, &self.set);
        is_signed.then_some((instruction, approval))
    }

    /// Checks whether a verified approval is valid at `now`.
    fn counts(&self, subject: Subject<'_>, approval: &Approval, now: TimestampMs) -> Result<bool, S::Error> {
        if !approval.counts(self.approved_after(subject)?, now) {
            return Ok(false);
        }
        match subject {
            Subject::Decision(GovernanceProposal::Seat(change)) => self.is_open(change),
            _ => Ok(true),
        }
    }

    /// Reads the board, and returns the proposals that have an approval which is valid at `now`. `list` runs the method
    /// `list_publishers`.
    ///
    /// # Errors
    /// Fails if the source or `list` does.
    pub fn pending(
        &self,
        list: impl Fn(&ListPublishers) -> Result<Page<PublisherRow>, S::Error>,
        now: TimestampMs,
    ) -> Result<ProposalsView, S::Error> {
        let mut board = Topic::governance()
            .read(self.source, list, APPROVAL_BYTES_MAX, now, |post| self.signed(&post))?;
        board.posts.sort_by_key(|(_, approval)| Reverse(approval.time_ms));

        let mut complete = board.is_complete;
        let mut approved = BTreeMap::<ValidatorIndex, BTreeSet<Digest>>::new();
        let mut groups = BTreeMap::new();
        for (instruction, approval) in &board.posts {
            let Some(subject) = Subject::of(instruction) else { continue };
            if !self.counts(subject, approval, now)? {
                continue;
            }
            let id = subject.id(self.id);
            let own = approved.entry(approval.seat).or_default();
            if own.len() == APPROVALS_MAX {
                complete &= own.contains(&id);
            } else if own.insert(id) {
                groups.entry(id).or_insert((subject, Vec::new())).1.push(approval.clone());
            }
        }
        let proposals = groups.into_values().map(|(subject, approvals)| self.describe(subject, approvals));
        let mut proposals = proposals.collect::<Result<Vec<_>, _>>()?;
        proposals.sort_by_key(|proposal| Reverse(proposal.approved.len()));
        Ok(ProposalsView { proposals, complete, trust: Trust::Node })
    }

    /// Describes a proposal with verified approvals of distinct validators.
    fn describe(
        &self,
        subject: Subject<'_>,
        mut approvals: Vec<Approval>,
    ) -> Result<PendingProposal, S::Error> {
        approvals.sort_by_key(|approval| approval.seat);
        let (yes, no): (Vec<_>, Vec<_>) = self
            .set
            .enumerate()
            .partition(|(index, _)| approvals.iter().any(|approval| approval.seat == *index));
        let oldest = approvals.iter().map(|approval| approval.time_ms).min().unwrap_or_default();
        let effect = self.effect(subject)?.into_iter();
        Ok(PendingProposal {
            id: subject.id(self.id),
            effect: effect.map(|(name, change)| Effect { name: name.to_owned(), change }).collect(),
            approved: yes.iter().map(|(_, seat)| seat.name.to_string()).collect(),
            identities: yes.iter().map(|(_, seat)| seat.identity).collect(),
            not_approved: no.iter().map(|(_, seat)| seat.name.to_string()).collect(),
            needed: u32::try_from(subject.needed(&self.set)).unwrap_or(u32::MAX),
            expires_ms: TimestampMs(oldest.0.saturating_add(APPROVAL_MS)),
            instruction: subject.with(approvals).map_err(|error| S::invalid(error.0))?,
        })
    }
}
