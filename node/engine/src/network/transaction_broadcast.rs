//! Sends transactions to peers, by gossip or directly.
//!
//! Older program versions treat a transaction that they cannot decode as damaged, and its sender as faulty (rule R51 in
//! `docs/internals/protocol.md`). Such a transaction is therefore sent only to peers that report a recent enough version.

use super::peer_status::PeerStatuses;
use super::wire_format::{BATCH_BYTES_MAX, BATCH_TRANSACTIONS_MAX, Batch, Frame, Ids, bytes_in_batch};
use crate::messages::ValidatorKeys;
use bytes::Bytes;
use quorate_p2p::{Network, NetworkKey};
use quorate_rpc_client::types::proposals::can_decode;
use quorate_types::codec::encode;
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{Transaction, TransactionId, ValidatorSet};
use tokio::sync::watch;

/// Repeated transactions up to this size are sent in full, because a request for them would cost more.
const WHOLE_BYTES: usize = 1_024;
/// The size of a peer's send backlog, in bytes, above which no transactions are repeated to it.
const BACKLOG_BYTES: usize = 256 * 1024;

// The largest transaction fits a batch, with its own length prefix and that of the list (rule C6 in
// `docs/internals/contracts.md`).
const _: () = assert!(TRANSACTION_BYTES_MAX + 8 <= BATCH_BYTES_MAX);

/// Checks whether every running peer can decode a transaction from this node's mempool.
///
/// That holds for the oldest transaction formats, and for a transaction that needs protocol version 3 or later. The
/// mempool takes one only once that version is active, and older releases stop when it becomes active (rule C1 in
/// `docs/internals/contracts.md`). The governance proposal that activates it is in neither group, so it goes only to
/// peers that are recent enough.
pub(crate) fn is_common(transaction: &Transaction) -> bool {
    transaction.readable_since() <= 1 || transaction.protocol_version() >= 3
}

/// Determines which transactions each peer can decode, from the program version that it reports.
#[derive(Clone)]
pub(crate) struct Readers(pub(crate) watch::Receiver<PeerStatuses>);

impl Readers {
    fn can(&self, peer: NetworkKey, since: u16) -> bool {
        self.0.borrow().get(&peer).is_some_and(|received| can_decode(received.version(), since))
    }

    /// Checks whether this validator and those that can decode transactions of the release generation `since`
    /// (from `readable_since`, which is not a protocol version) form a quorum.
    pub(crate) fn make_quorum(&self, set: &ValidatorSet, since: u16) -> bool {
        let others = set.validators().iter().map(|validator| NetworkKey(validator.network.0));
        1 + others.filter(|key| self.can(*key, since)).count() >= set.quorum().q()
    }
}

/// A cloneable handle that sends transactions to peers.
#[derive(Clone)]
pub(crate) struct TransactionSender {
    pub(crate) network: Network,
    pub(crate) readers: Readers,
}

impl TransactionSender {
    /// Gossips transactions in as few batches as possible.
    pub(crate) fn publish(&self, transactions: Vec<Transaction>) {
        let common = self.send_newer_formats(transactions, &self.network.connected());
        for batch in batches(common) {
            if let Err(error) = self.network.publish(encode(&batch).into()) {
                // A validator sends its oldest pending transactions to all others if they are not committed in time
                // (rule R33 in `docs/internals/protocol.md`).
                tracing::debug!(
                    %error,
                    "cannot gossip a batch of transactions. They stay in the mempool and are sent again later"
                );
            }
        }
    }

    /// Announces the ids of transactions that were gossiped before, so that peers can request those that they
    /// lack. A peer with a send backlog is skipped.
    pub(crate) fn repeat(&self, transactions: Vec<Transaction>) {
        let peers = self.network.connected();
        for batch in batches(self.send_newer_formats(transactions, &peers)) {
            self.announce(peers.iter().copied(), batch.iter().map(Transaction::id));
        }
    }

    /// Sends these transactions directly to the other validators (R33), or only their ids if the batch
    /// exceeds `WHOLE_BYTES`. A validator with a send backlog is skipped.
    pub(crate) fn relay(&self, validators: &ValidatorKeys, transactions: Vec<Transaction>) {
        let Ok(batch) = Batch::new(self.send_newer_formats(transactions, validators.keys())) else { return };
        let ids: Vec<_> = batch.iter().map(Transaction::id).collect();
        let own = self.network.present_key();
        let whole: Bytes = encode(&Frame::Transactions(batch)).into();
        for peer in validators.keys().iter().copied().filter(|key| *key != own) {
            if whole.len() > WHOLE_BYTES {
                self.announce([peer], ids.iter().copied());
            } else {
                self.send_unless_queued(peer, whole.clone());
            }
        }
    }

    /// Sends transaction ids to peers, which then request the transactions that they lack.
    fn announce(
        &self,
        peers: impl IntoIterator<Item = NetworkKey>,
        ids: impl Iterator<Item = TransactionId>,
    ) {
        let Ok(ids) = Ids::new(ids.collect()) else { return };
        let frame: Bytes = encode(&Frame::Announcement(ids)).into();
        peers.into_iter().for_each(|peer| self.send_unless_queued(peer, frame.clone()));
    }

    /// Sends a frame that repeats earlier data, unless the peer has a backlog. The earlier data is then probably still in it.
    pub(crate) fn send_unless_queued(&self, peer: NetworkKey, frame: Bytes) {
        if self.network.queued_bytes(peer) <= BACKLOG_BYTES {
            self.network.send(peer, frame);
        }
    }

    /// Sends a frame to all other validators.
    pub(crate) fn to_all(&self, validators: &ValidatorKeys, frame: &Bytes) {
        let own = self.network.present_key();
        for key in validators.keys().iter().filter(|key| **key != own) {
            self.network.send(*key, frame.clone());
        }
    }

    /// Sends the transactions that older releases cannot decode to those of `peers` that can. Returns the
    /// other transactions.
    fn send_newer_formats(&self, transactions: Vec<Transaction>, peers: &[NetworkKey]) -> Vec<Transaction> {
        let (common, newer): (Vec<_>, Vec<_>) = transactions.into_iter().partition(is_common);
        for transaction in newer {
            let since = transaction.readable_since();
            let Ok(batch) = Batch::new(vec![transaction]) else { continue };
            let frame: Bytes = encode(&Frame::Transactions(batch)).into();
            for peer in peers.iter().filter(|peer| self.readers.can(**peer, since)) {
                self.network.send(*peer, frame.clone());
            }
        }
        common
    }
}

/// Splits transactions into as few batches as the size limit allows.
fn batches(transactions: Vec<Transaction>) -> Vec<Batch> {
    let mut all = Vec::new();
    let mut next = Vec::new();
    let mut bytes = 0;
    for transaction in transactions {
        let size = bytes_in_batch(&transaction);
        if bytes + size > BATCH_BYTES_MAX || next.len() == BATCH_TRANSACTIONS_MAX {
            all.push(std::mem::take(&mut next));
            bytes = 0;
        }
        bytes += size;
        next.push(transaction);
    }
    all.push(next);
    all.into_iter().filter_map(|some| Batch::new(some).ok()).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::network::peer_status::Received;
    use crate::test_support::{broadcaster, lone, transactions};
    use quorate_types::validator::fixture::validator_set;
    use quorate_types::{Height, TimestampMs};

    /// The transactions are sized so that fifteen fill a batch exactly.
    #[test]
    fn a_batch_takes_so_many_bytes_and_what_is_left_is_another() {
        let each = BATCH_BYTES_MAX / 15 - 4;
        let sizes =
            |count| batches(transactions(0..count, each)).iter().map(|batch| batch.len()).collect::<Vec<_>>();
        assert_eq!((sizes(0), sizes(15), sizes(16)), (vec![], vec![15], vec![15, 1]));
    }

    #[test]
    fn a_program_reads_what_was_there_when_it_was_made() {
        assert!(["0.2.0", "0.2.1", "0.10.0", "1.0.0"].into_iter().all(|program| can_decode(program, 2)));
        assert!(
            !["0.1.0", "0.1.9", "", "new", "0.2.0-rc1"].into_iter().any(|program| can_decode(program, 2))
        );
        assert!(can_decode("0.1.0", 1) && can_decode("anything", 1));
        assert!(can_decode("0.3.0", 3) && !can_decode("0.2.9", 3));
        assert!(can_decode("0.5.0", 4) && !can_decode("0.4.9", 4));
        assert!(!can_decode("0.5.0", 5));
        assert!(can_decode(env!("CARGO_PKG_VERSION"), 5), "this one");
    }

    #[tokio::test]
    async fn a_quorum_of_programs_must_be_able_to_read_a_decision() {
        let set = validator_set(4);
        let key = |validator: usize| NetworkKey(set.validators()[validator].network.0);
        let said = |version: &str| quorate_rpc_client::types::node::PeerSaid {
            at_ms: TimestampMs(1),
            height: Height(1),
            version: version.to_owned(),
            round_trip_us: 1,
            clock_ahead_ms: 0,
        };
        let (sender, neighbours) = watch::channel(PeerStatuses::new());
        let readers = Readers(neighbours);
        let able = || readers.make_quorum(&set, 2);
        sender.send_modify(|all| {
            all.insert(key(1), Received::new(said("0.2.0")));
            all.insert(key(2), Received::new(said("0.1.0")));
        });
        assert!(!able(), "two of four");
        assert!(!readers.can(key(2), 2) && readers.can(key(2), 1));
        sender.send_modify(|all| drop(all.insert(key(2), Received::new(said("0.2.0")))));
        assert!(able());
        // While no peer has reported its version, the transaction is held back and not gossiped.
        let network = lone().await.0;
        assert_eq!(broadcaster(&network).send_newer_formats(transactions(0..2, 200), &[]).len(), 2);
    }
}
