//! Serves `similar_payments`, with which a client avoids paying twice. It finds an equal pending payment, and used
//! references (idempotency keys) that differ from the given ones only in their spelling.

use super::Api;
use crate::errors::ApiError;
use quorate_ledger::Reader;
use quorate_rpc_types::idempotency::{IdempotencyKey, keyed_payments};
use quorate_rpc_types::node::Trust;
use quorate_rpc_types::similar_payments::{
    REFERENCES_MAX, SimilarPayments, SimilarPaymentsView, Spelling, folded, payment_fingerprint,
};
use quorate_types::state::StateKey;
use quorate_types::{AccountId, Transaction};
use std::collections::{BTreeMap, BTreeSet};

impl Api {
    pub(crate) async fn similar_payments(
        self,
        call: SimilarPayments,
    ) -> Result<SimilarPaymentsView, ApiError> {
        let SimilarPayments { address, references, fingerprint } = call;
        if references.len() > REFERENCES_MAX {
            return Err(ApiError::BadParameters(format!(
                "a request can have at most {REFERENCES_MAX} references"
            )));
        }
        // A transaction moves from the mempool to the ledger, so reading them in this order cannot miss it.
        let queue = self.queue_of(address).await?.transactions;
        let equal = |wanted| queue.iter().find(|one| payment_fingerprint(one.body()) == Some(wanted));
        let pending = fingerprint.and_then(equal).map(Transaction::id);
        // A reference that is recorded exactly needs no search, so repeating a payment works without the index.
        let references = self.reads.run(move |reader| unused(reader, address, references)).await?;
        let mut spellings = Vec::new();
        if !references.is_empty() {
            let wanted = references.clone();
            let mut used =
                self.clone().indexed(move |query| query.similar_references(address, &wanted)).await?;
            let payments = queue.iter().flat_map(|transaction| keyed_payments(transaction.body()));
            used.extend(payments.filter(|payment| payment.payer == address).map(|payment| payment.key));
            spellings = other_spellings(&references, &used);
        }
        Ok(SimilarPaymentsView { spellings, pending, height: self.height(), trust: Trust::Node })
    }
}

fn unused(
    reader: &Reader,
    payer: AccountId,
    references: Vec<IdempotencyKey>,
) -> Result<Vec<IdempotencyKey>, ApiError> {
    let mut unused = Vec::new();
    for reference in references {
        if reader.get(&StateKey::Data(payer, reference.entry_key()))?.is_none() {
            unused.push(reference);
        }
    }
    Ok(unused)
}

/// Leaves out a reference that is used in its own spelling too, because the chain does not pay it again.
fn other_spellings(references: &[IdempotencyKey], used: &[IdempotencyKey]) -> Vec<Spelling> {
    let exact: BTreeSet<_> = used.iter().collect();
    let by_folded: BTreeMap<_, _> = used.iter().map(|key| (folded(key.as_str()), key)).collect();
    let spelling = |reference: &IdempotencyKey| {
        let used = *by_folded.get(&folded(reference.as_str()))?;
        Some(Spelling { reference: reference.clone(), used: used.clone() })
    };
    references.iter().filter(|reference| !exact.contains(reference)).filter_map(spelling).collect()
}
