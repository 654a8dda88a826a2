//! Transactions from peers that wait for verification, in one queue (lane) per peer. Compact proposals are also reconstructed
//! from here.

use crate::mempool::limits::signature_weight;
use crate::runtime::fair_queue::{Lanes, Load};
use bytes::Bytes;
use hashbrown::HashMap;
use quorate_p2p::{GossipVerdict, NetworkKey};
use quorate_types::{ShortId, Transaction};

/// The maximum memory for one peer's transactions that wait for verification. Further ones are dropped.
pub(crate) const ARRIVED_BYTES_MAX: usize = 32 * 1024 * 1024;
/// The bytes that each peer's queue of unverified transactions may hold, whatever the memory budget. It holds
/// the largest response to a request for transactions.
const ARRIVED_BYTES_MIN: usize = 16 * 1024 * 1024;

/// Transactions that a peer has sent at once.
#[derive(Debug)]
pub(crate) struct Delivery {
    pub(crate) from: NetworkKey,
    pub(crate) transactions: Vec<Transaction>,
    /// For a gossiped batch, the handle through which the gossip layer learns whether the batch is valid.
    pub(crate) verdict: Option<DueVerdict>,
    /// The frame from which the transactions were decoded. It counts against the peer's receive limit until
    /// it is dropped.
    pub(crate) bytes: Bytes,
}

/// The handle that decides whether a gossiped batch is propagated.
#[derive(Debug)]
pub(crate) struct DueVerdict {
    pub(crate) handle: GossipVerdict,
    /// Whether all of the batch's transactions are validated. Only then may it be propagated.
    pub(crate) is_whole: bool,
}

/// The transactions that have arrived from peers and are not verified yet.
#[derive(Debug)]
pub(super) struct Arrived {
    pub(super) lanes: Lanes<Delivery>,
    /// An index of the transactions that are queued for any peer or are being verified.
    pub(super) by_id: HashMap<ShortId, Transaction>,
}

impl Default for Arrived {
    fn default() -> Self {
        Self { lanes: Lanes::new(ARRIVED_BYTES_MAX), by_id: HashMap::new() }
    }
}

impl Arrived {
    /// Sets the capacity of each peer's queue of unverified transactions as close to `bytes` as the bounds
    /// allow, and returns it.
    pub(super) fn resize(&mut self, bytes: u64) -> u64 {
        let bytes = bytes.clamp(ARRIVED_BYTES_MIN as u64, ARRIVED_BYTES_MAX as u64);
        self.lanes.resize(bytes as usize);
        bytes
    }

    /// Adds a batch of transactions to the queue of the peer that sent it. Returns `false` if the queue has
    /// no room.
    pub(super) fn add(&mut self, delivery: Delivery) -> bool {
        let from = delivery.from;
        let transactions = &delivery.transactions;
        let bytes = delivery.bytes.len() + transactions.iter().map(Transaction::footprint).sum::<usize>();
        if !self.lanes.has_room(from, bytes) {
            return false;
        }
        let work = transactions.iter().map(signature_weight).sum();
        self.by_id.extend(transactions.iter().map(|one| (one.id().short(), one.clone())));
        self.lanes.push(from, Load { what: delivery, bytes, work }).is_ok()
    }

    pub(super) fn remove(&mut self, transaction: &Transaction) {
        self.by_id.remove(&transaction.id().short());
    }

    /// Drops all queued transactions of a peer.
    pub(super) fn forget(&mut self, from: NetworkKey) {
        for delivery in self.lanes.clear(from) {
            for transaction in &delivery.transactions {
                self.by_id.remove(&transaction.id().short());
            }
        }
    }
}
