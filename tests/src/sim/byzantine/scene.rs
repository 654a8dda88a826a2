//! The information that is available to the code that decides how a simulated Byzantine validator misbehaves
//! (its `Fixture`).

use super::library::Library;
use crate::sim::random::Random;
use crate::sim::roster::Roster;
use quorate_consensus::{EpochContext, Message, SealedBlock};
use quorate_types::block::transactions_root;
use quorate_types::codec::List;
use quorate_types::{Block, Header, Height, TimestampMs, Transaction, ValidatorIndex, View};

/// The information from which a simulated Byzantine validator decides how to misbehave.
pub(in super::super) struct Scene<'a> {
    pub(super) seat: ValidatorIndex,
    /// The current epoch of the validator's core.
    pub(super) context: &'a EpochContext,
    /// The current view of the validator's core.
    pub(super) view: View,
    /// The committed height of the validator's core.
    pub(super) tip: Height,
    pub(super) clock_ms: u64,
    pub(super) roster: &'a Roster,
    /// All Byzantine nodes.
    pub(super) coalition: &'a [usize],
    pub(super) library: &'a Library,
    pub(super) random: &'a mut Random,
    /// Number of misbehaving actions that the Byzantine validator took while handling the current event.
    pub(super) lies: u64,
}

impl Scene<'_> {
    /// The honest validators of the epoch.
    pub(super) fn honest(&self) -> Vec<usize> {
        let all = self.roster.nodes(self.context.epoch);
        all.filter(|node| !self.coalition.contains(node)).collect()
    }

    /// Splits the honest validators into two halves. The same `number` always gives the same split.
    pub(super) fn halves(&self, number: u64) -> [Vec<usize>; 2] {
        let mut halves = [Vec::new(), Vec::new()];
        let shift = number as usize;
        for (place, node) in self.honest().into_iter().enumerate() {
            halves[(place + shift) % 2].push(node);
        }
        halves
    }

    pub(super) fn quorum(&self) -> usize {
        self.context.set.quorum().q()
    }

    pub(super) fn leads(&self, view: View) -> bool {
        self.context.set.primary(self.context.epoch, view) == self.seat
    }

    /// Returns whether this validator has already signed the same vote.
    pub(super) fn has_signed(&self, vote: &Message) -> bool {
        self.library.has_signed(self.seat, vote)
    }

    /// Returns a copy of the block `of` with a different timestamp and different transactions.
    pub(super) fn sibling(
        &self,
        of: &SealedBlock,
        timestamp_ms: u64,
        transactions: Vec<Transaction>,
    ) -> Option<SealedBlock> {
        let header = Header {
            timestamp_ms: TimestampMs(timestamp_ms),
            transactions_root: transactions_root(&transactions),
            transaction_count: u32::try_from(transactions.len()).ok()?,
            ..of.header().clone()
        };
        SealedBlock::new(Block { header, transactions: List::new(transactions).ok()? })
    }
}
