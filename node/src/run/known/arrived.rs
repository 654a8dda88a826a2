//! What peers have sent and nobody has checked yet: a lane for each. A proposal that names it is made whole from here.

use crate::run::dispatch::lanes::{Lanes, Load};
use bytes::Bytes;
use hashbrown::HashMap;
use quorate_p2p::{GossipVerdict, NetworkKey};
use quorate_types::{ShortId, Transaction};

/// What a peer's transactions that wait to be checked may take in memory; more are dropped.
pub(in crate::run) const ARRIVED_BYTES_MAX: usize = 32 * 1024 * 1024;

/// Transactions that a peer has sent at once.
#[derive(Debug)]
pub(in crate::run) struct Delivery {
    pub(in crate::run) from: NetworkKey,
    pub(in crate::run) transactions: Vec<Transaction>,
    /// Of gossip: decides whether they are passed on.
    pub(in crate::run) verdict: Option<GossipVerdict>,
    /// What they were read from. It counts for its peer until it is dropped.
    pub(in crate::run) bytes: Bytes,
}

#[derive(Debug)]
pub(super) struct Arrived {
    lanes: Lanes<Delivery>,
    /// Of all lanes, and of what is being checked.
    by_id: HashMap<ShortId, Transaction>,
}

impl Default for Arrived {
    fn default() -> Self {
        Self { lanes: Lanes::new(ARRIVED_BYTES_MAX), by_id: HashMap::new() }
    }
}

impl Arrived {
    pub(super) fn get(&self, id: ShortId) -> Option<&Transaction> {
        self.by_id.get(&id)
    }

    pub(super) fn has_room(&self, from: NetworkKey) -> bool {
        self.lanes.has_room(from, 1)
    }

    /// Deliveries that wait, and their signatures.
    pub(super) const fn waiting(&self) -> (usize, u64) {
        (self.lanes.len(), self.lanes.work())
    }

    /// Puts it into its peer's lane, if there is room.
    pub(super) fn add(&mut self, delivery: Delivery) -> bool {
        let (from, transactions) = (delivery.from, &delivery.transactions);
        let bytes = delivery.bytes.len() + transactions.iter().map(Transaction::footprint).sum::<usize>();
        if !self.lanes.has_room(from, bytes) {
            return false;
        }
        let work = transactions.iter().map(|one| one.signers().count() as u64).sum();
        self.by_id.extend(transactions.iter().map(|one| (one.id().short(), one.clone())));
        self.lanes.push(from, Load { what: delivery, bytes, work }).is_ok()
    }

    pub(super) fn next(&mut self) -> Option<Delivery> {
        self.lanes.pop().map(|(_, delivery)| delivery)
    }

    pub(super) fn remove(&mut self, transaction: &Transaction) {
        self.by_id.remove(&transaction.id().short());
    }

    /// Nobody will check what this peer has sent.
    pub(super) fn forget(&mut self, from: NetworkKey) {
        for delivery in self.lanes.clear(from) {
            for transaction in &delivery.transactions {
                self.by_id.remove(&transaction.id().short());
            }
        }
    }
}
