//! A validator's simulated disk, with the vote log, block bodies and the committed chain.

use super::setup::Slip;
use quorate_consensus::{DurableState, PersistId, Record, SealedBlock};
use quorate_types::{BlockHash, CommitCertificate, Epoch, Height, ResultHash};
use std::collections::BTreeMap;

/// A block of the committed chain.
#[derive(Clone, Debug)]
pub(super) struct Committed {
    pub(super) block: SealedBlock,
    /// The commit certificate of this block or of a descendant.
    pub(super) certificate: CommitCertificate,
    pub(super) result: ResultHash,
}

#[derive(Default)]
pub(super) struct Disk {
    /// The vote log. Each record carries the epoch in which it was written.
    records: Vec<(Epoch, Record)>,
    records_synced: usize,
    bodies: BTreeMap<BlockHash, (SealedBlock, bool)>,
    /// The committed blocks. Height h is at index h − 1.
    blocks: Vec<Committed>,
    /// Whether disk syncs are held back until the test script releases them.
    pub(super) held: bool,
    /// The latest vote log write that has not yet been acknowledged as durable.
    unanswered: Option<PersistId>,
    unanswered_bodies: Vec<BlockHash>,
}

impl Disk {
    pub(super) fn write_record(&mut self, epoch: Epoch, id: PersistId, record: Option<Record>) {
        self.records.extend(record.map(|record| (epoch, record)));
        self.unanswered = Some(id);
    }

    pub(super) fn write_body(&mut self, block: &SealedBlock) {
        self.bodies.entry(block.hash()).or_insert_with(|| (block.clone(), false));
        self.unanswered_bodies.push(block.hash());
    }

    /// Makes all writes durable. Returns the vote log write and the bodies that must now be acknowledged.
    pub(super) fn sync(&mut self) -> (Option<PersistId>, Vec<BlockHash>) {
        self.records_synced = self.records.len();
        self.bodies.values_mut().for_each(|(_, synced)| *synced = true);
        (self.unanswered.take(), std::mem::take(&mut self.unanswered_bodies))
    }

    /// Stores a committed block durably at once, because the real ledger's commit returns only when it is
    /// durable.
    pub(super) fn commit(&mut self, committed: Committed) {
        self.bodies.retain(|_, (body, _)| body.height() > committed.block.height());
        self.blocks.push(committed);
    }

    /// Discards all unsynced records and bodies.
    pub(super) fn lose_power(&mut self) {
        self.records.truncate(self.records_synced);
        self.bodies.retain(|_, (_, synced)| *synced);
        (self.unanswered, self.unanswered_bodies) = (None, Vec::new());
        self.held = false;
    }

    /// Discards all blocks and bodies. The vote log survives, because it is stored with the key on another
    /// disk.
    pub(super) fn lose_ledger(&mut self) {
        self.bodies.clear();
        self.blocks.clear();
    }

    /// Compacts the vote log into one snapshot record, as a real node does. Votes that the last Commit
    /// settled are dropped.
    pub(super) fn shorten_votes(&mut self, epoch: Epoch) {
        let mut state = self.recall(epoch, &[]);
        if let Some((height, _)) = state.commits.last_key_value() {
            let height = *height;
            state.forget(height);
        }
        self.records = vec![(epoch, Record::Snapshot(Box::new(state)))];
        self.records_synced = 1;
    }

    /// Replays the vote log into the state from which the core starts in `epoch`, applying the bugs (`slips`)
    /// that the test injects into the node's I/O code.
    pub(super) fn recall(&self, epoch: Epoch, slips: &[Slip]) -> DurableState {
        let mut state = DurableState::default();
        let forgets = slips.contains(&Slip::ForgetsLaterRecord);
        for (_, record) in self.records.iter().filter(|(of, _)| !forgets || *of <= epoch) {
            state.apply(record.clone());
        }
        if slips.contains(&Slip::KeepsNewViewHashOnly) {
            state.new_view = None;
        }
        state
    }

    pub(super) fn bodies(&self) -> impl Iterator<Item = &SealedBlock> {
        self.bodies.values().map(|(block, _)| block)
    }

    pub(super) fn body(&self, hash: BlockHash) -> Option<SealedBlock> {
        let committed = || self.blocks.iter().rev().map(|c| &c.block).find(|block| block.hash() == hash);
        self.bodies.get(&hash).map(|(block, _)| block).or_else(committed).cloned()
    }

    pub(super) fn blocks(&self) -> &[Committed] {
        &self.blocks
    }

    pub(super) fn height(&self) -> Height {
        Height(self.blocks.len() as u64)
    }
}
