//! A group of incoming transactions whose signatures are verified as one batch, with the clients and peers that sent them.

use super::limits::signature_weight;
use super::transaction_cache::Delivery;
use quorate_types::execution::InvalidTransaction;
use quorate_types::{Rejection, Transaction};
use tokio::sync::oneshot;

/// A transaction under validation, with the client or peer delivery that it came from.
pub(super) struct Candidate {
    pub(super) transaction: Transaction,
    pub(super) client: Option<oneshot::Sender<Result<(), Rejection>>>,
    /// The index of the peer's batch in which the transaction arrived, if it came from a peer.
    pub(super) delivery: Option<usize>,
}

impl Candidate {
    pub(super) fn refuse(self, why: Rejection) {
        if let Some(client) = self.client {
            let _ = client.send(Err(why));
        }
    }
}

/// A group of transactions that are checked together.
#[derive(Default)]
pub(super) struct VerificationGroup {
    pub(super) candidates: Vec<Candidate>,
    /// The cost of verifying the group, as a number of Ed25519 signatures.
    pub(super) signatures: usize,
    /// The batches from peers in which some of this group's transactions arrived.
    pub(super) deliveries: Vec<Checked>,
}

/// A batch of transactions from one peer, with the results of its validation so far.
pub(super) struct Checked {
    pub(super) delivery: Delivery,
    /// Whether an honest peer could have sent this batch of transactions. Checks against the state do not
    /// count, because the peer may be ahead or behind.
    pub(super) sound: bool,
}

impl VerificationGroup {
    pub(super) fn add(
        &mut self,
        transaction: Transaction,
        client: Option<oneshot::Sender<Result<(), Rejection>>>,
        delivery: Option<usize>,
    ) {
        self.signatures += signature_weight(&transaction) as usize;
        self.candidates.push(Candidate { transaction, client, delivery });
    }

    pub(super) fn deliver(&mut self, mut delivery: Delivery) {
        let place = Some(self.deliveries.len());
        for transaction in std::mem::take(&mut delivery.transactions) {
            self.add(transaction, None, place);
        }
        self.deliveries.push(Checked { delivery, sound: true });
    }

    /// Marks the peer's batch that contained an invalid transaction as unsound, if the error is the peer's
    /// fault.
    pub(super) fn blame(deliveries: &mut [Checked], candidate: &Candidate, error: &InvalidTransaction) {
        if error.is_peer_fault()
            && let Some(checked) = candidate.delivery.and_then(|place| deliveries.get_mut(place))
        {
            checked.sound = false;
        }
    }
}
