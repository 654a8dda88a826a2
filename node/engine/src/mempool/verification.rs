//! Verifies the signatures of a group of incoming transactions, and passes the valid ones to the mempool.

use super::forwarding::{Forwarder, Reservation};
use super::limits::signature_weight;
use super::prefetch::prefetch;
use super::transaction_cache::{Delivery, Verdict, VerifiedTransactions};
use crate::messages::{Insertion, MempoolJob};
use crate::runtime::mailbox::Mailbox;
use crate::telemetry::metrics::{Metrics, Outcome};
use crate::telemetry::transaction_trace;
use quorate_ledger::Reader;
use quorate_types::execution::InvalidTransaction;
use quorate_types::{Rejection, Transaction};
use std::sync::Arc;
use tokio::sync::oneshot;

/// A transaction under validation, with the client or peer delivery that it came from.
pub(super) struct Candidate {
    pub(super) transaction: Transaction,
    pub(super) client: Option<oneshot::Sender<Result<(), Rejection>>>,
    /// The index of the peer's batch in which the transaction arrived, if it came from a peer.
    delivery: Option<usize>,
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
    delivery: Delivery,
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

/// The handles that a thread needs to verify a group of transactions and to pass it to the mempool.
pub(super) struct Verification {
    pub(super) reader: Reader,
    pub(super) forwarder: Arc<Forwarder>,
    pub(super) mempool: Mailbox<MempoolJob>,
    /// A bounded channel that applies back-pressure. Sending blocks while the mempool has enough batches to
    /// insert.
    pub(super) inserting: std::sync::mpsc::SyncSender<()>,
    pub(super) known: VerifiedTransactions,
    pub(super) metrics: Metrics,
}

impl Verification {
    /// Verifies the signatures of a group of transactions, and loads the state that they will change into the cache.
    /// Several threads can do so at once.
    pub(super) fn verify(&self, group: &VerificationGroup) -> Vec<Verdict> {
        let by = |candidate: &Candidate| Some(group.deliveries.get(candidate.delivery?)?.delivery.from);
        let with_origins: Vec<_> =
            group.candidates.iter().map(|candidate| (&candidate.transaction, by(candidate))).collect();
        let verdicts = self.known.verify_with_origins(self.reader.chain(), &with_origins, &self.metrics);
        self.known.checked(with_origins.iter().map(|(transaction, _)| *transaction));
        let new = with_origins.iter().zip(&verdicts).filter(|(_, verdict)| **verdict == Verdict::New);
        new.for_each(|((transaction, _), _)| prefetch(&self.reader, transaction));
        verdicts
    }

    /// Passes the valid transactions to the mempool, rejects the others, and judges the peers that brought them.
    pub(super) fn deliver(&self, group: VerificationGroup, verdicts: &[Verdict], room: Reservation) {
        let VerificationGroup { candidates, mut deliveries, .. } = group;
        let forged = verdicts.iter().filter(|verdict| **verdict == Verdict::Forged).count();
        self.metrics.incoming(Outcome::Forged, forged);
        let mut insert: Vec<Insertion> = Vec::with_capacity(candidates.len());
        for (candidate, verdict) in candidates.into_iter().zip(verdicts) {
            transaction_trace::trace_one(candidate.transaction.id(), verdict.name(), None);
            if *verdict == Verdict::Forged {
                VerificationGroup::blame(&mut deliveries, &candidate, &InvalidTransaction::Signature);
                candidate.refuse(InvalidTransaction::Signature.into());
                continue;
            }
            let Candidate { transaction, client, .. } = candidate;
            insert.push(Insertion { transaction, client });
        }
        if !insert.is_empty() && self.inserting.send(()).is_ok() {
            self.mempool.send_or_do(MempoolJob::Insert(insert, Box::new(|accepted| room.forward(accepted))));
        }
        deliveries.into_iter().for_each(|checked| self.settle(checked));
    }

    /// Propagates a peer's validated batch of transactions or penalises its sender, since honest nodes verify
    /// transactions before relaying them.
    fn settle(&self, Checked { delivery, sound }: Checked) {
        match (delivery.verdict, sound) {
            (Some(verdict), true) if verdict.is_whole => verdict.handle.accept(),
            (_, true) => {}
            (verdict, false) => {
                self.known.forget(delivery.from);
                match verdict {
                    // After a few rejections, the peer's gossip is ignored for a while.
                    Some(verdict) => verdict.handle.reject(),
                    None => self.forwarder.network().refuse(
                        delivery.from,
                        "it forwarded invalid transactions, which a correct node never does",
                    ),
                }
            }
        }
    }
}
