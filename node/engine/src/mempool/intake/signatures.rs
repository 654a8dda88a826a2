//! Verifies the signatures of a group of incoming transactions, and passes the valid ones to the mempool.

use super::Intake;
use crate::mempool::forwarding::Reservation;
use crate::mempool::prefetch::prefetch;
use crate::mempool::transaction_cache::Verdict;
use crate::mempool::verification::{Candidate, Checked, VerificationGroup};
use crate::messages::{Insertion, MempoolJob};
use crate::telemetry::metrics::Outcome;
use crate::telemetry::transaction_trace;
use quorate_types::execution::InvalidTransaction;

impl Intake {
    /// Verifies the signatures of a group of transactions, and loads the state that they will change.
    /// Several threads can do so at once.
    pub(super) fn verify_signatures(&self, group: &VerificationGroup) -> Vec<Verdict> {
        let by = |candidate: &Candidate| Some(group.deliveries.get(candidate.delivery?)?.delivery.from);
        let with_origins: Vec<_> =
            group.candidates.iter().map(|candidate| (&candidate.transaction, by(candidate))).collect();
        let verdicts = self.known.verify_with_origins(self.reader.chain(), &with_origins, &self.metrics);
        self.known.checked(with_origins.iter().map(|(transaction, _)| *transaction));
        let new = with_origins.iter().zip(&verdicts).filter(|(_, verdict)| **verdict == Verdict::New);
        new.for_each(|((transaction, _), _)| prefetch(transaction, |key| self.reader.prefetch(&key)));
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
        // `inserting` is a bounded channel for back-pressure. Sending blocks while the mempool has enough batches to insert.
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
