//! The simulated disk of an honest replica, and the checks that a message is backed by durable data
//! (R10–R14).

use quorate_consensus::{DurableState, Message, Record, SealedBlock};
use quorate_types::codec::{decode, encode};
use quorate_types::{BlockHash, CommitCertificate, Height, ResultHash};
use std::collections::BTreeMap;

/// A block of the committed chain.
#[derive(Clone, Debug)]
pub(super) struct Committed {
    pub(super) block: SealedBlock,
    /// The commit certificate of this block or of a descendant.
    pub(super) certificate: CommitCertificate,
    pub(super) result: ResultHash,
    pub(super) ends_epoch: bool,
}

/// A replica's vote records, block bodies and committed chain, each of which is durable up to some point.
#[derive(Debug, Default)]
pub(super) struct Disk {
    records: Vec<Record>,
    records_synced: usize,
    /// The consensus state that results from applying the synced records.
    durable: DurableState,
    bodies: BTreeMap<BlockHash, (SealedBlock, bool)>,
    /// The committed blocks. Height h is at index h − 1.
    chain: Vec<Committed>,
    chain_synced: usize,
}

impl Disk {
    /// Appends a record to the replica's vote log without syncing, and returns the number of records.
    pub(super) fn write_record(&mut self, record: Record) -> usize {
        self.records.push(record);
        self.records.len()
    }

    pub(super) fn sync_records(&mut self, count: usize) {
        while self.records_synced < count.min(self.records.len()) {
            self.durable.apply(self.records[self.records_synced].clone());
            self.records_synced += 1;
        }
    }

    pub(super) fn write_body(&mut self, block: &SealedBlock) {
        self.bodies.entry(block.hash()).or_insert_with(|| (block.clone(), false));
    }

    pub(super) fn sync_body(&mut self, hash: BlockHash) {
        if let Some((_, synced)) = self.bodies.get_mut(&hash) {
            *synced = true;
        }
    }

    /// Appends a committed block without syncing, and returns the number of blocks.
    pub(super) fn write_block(&mut self, committed: Committed) -> usize {
        self.chain.push(committed);
        self.chain.len()
    }

    pub(super) fn sync_chain(&mut self, count: usize) {
        self.chain_synced = self.chain_synced.max(count);
        // A body is needed until the certificate of its height is durable (R43).
        let height = self.chain_synced as u64;
        self.bodies.retain(|_, (body, _)| body.height().0 > height);
    }

    /// Simulates a crash, and returns the recovered consensus state, compacted if `make_short` is set. A
    /// prefix of the unsynced records and blocks survives, and any subset of the unsynced bodies. `choose(n)`
    /// makes each choice by returning a number up to `n`.
    pub(super) fn restart(
        &mut self,
        mut choose: impl FnMut(usize) -> usize,
        make_short: bool,
    ) -> DurableState {
        let kept = self.records_synced + choose(self.records.len() - self.records_synced);
        self.records.truncate(kept);
        self.sync_records(kept);
        let kept = self.chain_synced + choose(self.chain.len() - self.chain_synced);
        self.chain.truncate(kept);
        self.bodies.retain(|_, (_, synced)| *synced || choose(1) == 1);
        self.bodies.values_mut().for_each(|(_, synced)| *synced = true);
        self.sync_chain(kept);
        if make_short {
            let mut state = self.durable.clone();
            state.forget(Height(self.chain.len() as u64));
            let snapshot = Record::Snapshot(Box::new(state));
            let decoded = decode::<Record>(&encode(&snapshot));
            assert!(decoded.as_ref() == Ok(&snapshot), "a snapshot decodes to what was encoded");
            (self.records, self.records_synced) = (vec![snapshot], 0);
            self.sync_records(1);
        }
        self.durable.clone()
    }

    /// Discards all bodies and all but the first `kept` committed blocks. The vote records are kept.
    pub(super) fn lose_chain(&mut self, kept: usize) {
        self.chain.truncate(kept);
        self.chain_synced = self.chain_synced.min(kept);
        self.bodies.clear();
    }

    pub(super) fn bodies(&self) -> impl Iterator<Item = &SealedBlock> {
        self.bodies.values().map(|(block, _)| block)
    }

    pub(super) fn body(&self, hash: BlockHash) -> Option<SealedBlock> {
        let committed = || self.chain.iter().map(|c| &c.block).find(|block| block.hash() == hash);
        self.bodies.get(&hash).map(|(block, _)| block).or_else(committed).cloned()
    }

    pub(super) fn chain(&self) -> &[Committed] {
        &self.chain
    }

    /// Returns whether the bodies of a block and of its ancestors down to the tip are durable (R9, R10).
    fn is_stored(&self, height: Height, mut hash: BlockHash) -> bool {
        let tip = self.chain.len() as u64;
        for height in (tip + 1..=height.0).rev() {
            let Some((block, true)) = self.bodies.get(&hash) else { return false };
            if block.height().0 != height {
                return false;
            }
            hash = block.header().parent;
        }
        true
    }

    /// Returns whether all data that must be durable before the replica sends this message is durable
    /// (R10–R12).
    pub(super) fn allows(&self, message: &Message) -> bool {
        // R46: a replica that lost its chain passes through the previous epoch again.
        let previous = self.durable.previous.as_deref();
        let of_epoch = [Some(&self.durable), previous].into_iter().flatten();
        let Some(durable) = of_epoch.into_iter().find(|durable| durable.epoch == message.epoch()) else {
            return matches!(message, Message::Ask(_) | Message::Status(_) | Message::Suspect(_))
                || matches!(message, Message::Certificate(_) | Message::Recall(_) | Message::Newest(_));
        };
        match message {
            Message::Proposal(p) => p.view == durable.view && durable.lease >= Some(p.block.height()),
            Message::Prepare(vote) => {
                let vote = &vote.payload;
                let recorded = vote.view == durable.view && durable.prepares.get(&vote.height) == Some(vote);
                recorded && self.is_stored(vote.height, vote.block)
            }
            Message::Commit(vote) => {
                let vote = &vote.payload;
                let justified = durable
                    .highest_prepared
                    .as_ref()
                    .is_some_and(|p| (p.vote.view, p.vote.height) >= (vote.view, vote.height));
                let recorded = vote.view == durable.view && durable.commits.get(&vote.height) == Some(vote);
                recorded && justified && self.is_stored(vote.height, vote.block)
            }
            Message::Ask(ask) => self.durable.starts >= ask.payload.counter.start,
            Message::ViewChange(v) => durable.view_change.as_ref().is_some_and(|record| {
                record.claims == v.claims.payload
                    && record.committed == v.committed
                    && record.prepared == v.prepared
            }),
            Message::NewView(new_view) => durable.new_view.as_ref() == Some(new_view),
            Message::Status(_)
            | Message::Certificate(_)
            | Message::Suspect(_)
            | Message::Recall(_)
            | Message::Newest(_) => true,
        }
    }
}
