//! Remembers recently submitted transactions that have several signatures, by id. Removing a surplus
//! signature changes a transaction's id, and this cache lets a client still find the committed transaction by
//! the id that it submitted.

use hashlink::LinkedHashMap;
use parking_lot::Mutex;
use quorate_ledger::{LedgerError, Reader, TransactionRecord};
use quorate_types::{Transaction, TransactionId};
use std::hash::RandomState;

/// The maximum memory used by remembered transactions, in bytes.
const REMEMBERED_BYTES_MAX: usize = 8 * 1024 * 1024;
/// The estimated memory overhead per remembered transaction, in bytes.
const OVERHEAD_BYTES: usize = 512;

/// Returns whether a third party might remove a surplus signature and so change the id.
fn has_several_signatures(transaction: &Transaction) -> bool {
    transaction.signers().nth(1).is_some()
}

/// Finds a committed transaction that has the same body as this one and shares a signature with it, if this
/// one has several. Also returns `None` if the node has no index by sender and nonce.
pub(crate) fn find_form(
    reader: &Reader,
    transaction: &Transaction,
) -> Result<Option<TransactionRecord>, LedgerError> {
    if !has_several_signatures(transaction) {
        return Ok(None);
    }
    let body = transaction.body();
    match reader.sent(body.account, body.nonce) {
        Err(LedgerError::NotIndexed { .. }) => Ok(None),
        found => Ok(found?.filter(|found| found.transaction.is_another_form_of(transaction))),
    }
}

#[derive(Debug, Default)]
pub(crate) struct RecentSubmissions(Mutex<Entries>);

#[derive(Debug, Default)]
struct Entries {
    /// The transactions, oldest first.
    transactions: LinkedHashMap<TransactionId, Transaction, RandomState>,
    bytes: usize,
}

fn footprint(transaction: &Transaction) -> usize {
    // Count both the encoded and the decoded form.
    2 * transaction.bytes().len() + OVERHEAD_BYTES
}

impl RecentSubmissions {
    pub(crate) fn remember(&self, transaction: &Transaction) {
        if !has_several_signatures(transaction) {
            return;
        }
        let mut kept = self.0.lock();
        if kept.transactions.replace(transaction.id(), transaction.clone()).is_some() {
            return;
        }
        kept.bytes += footprint(transaction);
        while kept.bytes > REMEMBERED_BYTES_MAX
            && let Some((_, oldest)) = kept.transactions.pop_front()
        {
            kept.bytes -= footprint(&oldest);
        }
    }

    pub(crate) fn get(&self, id: TransactionId) -> Option<Transaction> {
        self.0.lock().transactions.get(&id).cloned()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_ledger::{GenesisState, IndexLevel, LedgerOptions};
    use quorate_types::crypto::SecretKey;
    use quorate_types::parameters::Parameters;
    use quorate_types::validator::fixture::validator_set;
    use quorate_types::{
        AccountId, ChainId, Height, Instruction, Nonce, Signature, TimestampMs, TransactionBody,
    };
    use std::collections::BTreeMap;

    const CHAIN: ChainId = ChainId([7; 32]);

    fn made(nonce: usize, signers: usize) -> Transaction {
        let keys = [1, 2].map(|seed| SecretKey::from_seed(&[seed; 32]).public());
        let step = Instruction::RequireHeightBelow { height: Height(1) };
        let body = TransactionBody::new(CHAIN, AccountId([9; 32]), Nonce(nonce as u64), vec![step]).unwrap();
        let signatures = keys[..signers].iter().map(|key| (*key, Signature([1; 64]))).collect();
        Transaction::with_signatures(body, signatures).unwrap()
    }

    #[test]
    fn where_accounts_have_no_index_nothing_is_found_and_nothing_fails() {
        let parameters = Parameters::default();
        let genesis = GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), parameters, BTreeMap::new());
        let folder = tempfile::tempdir().unwrap();
        let options = LedgerOptions { index: IndexLevel::Tx, ..LedgerOptions::default() };
        let opened = options.open(folder.path(), &genesis).unwrap();
        assert!(find_form(&opened.reader, &made(0, 2)).unwrap().is_none());
    }

    #[test]
    fn so_many_are_remembered_and_those_that_nobody_can_cut_need_not_be() {
        let recent_submissions = RecentSubmissions::default();
        let fit = REMEMBERED_BYTES_MAX / footprint(&made(0, 2));
        for nonce in 0..=fit {
            recent_submissions.remember(&made(nonce, 2));
        }
        assert_eq!(recent_submissions.get(made(0, 2).id()), None, "the oldest has gone");
        assert_eq!(recent_submissions.get(made(1, 2).id()), Some(made(1, 2)));
        recent_submissions.remember(&made(1, 1));
        assert_eq!(recent_submissions.get(made(1, 1).id()), None);
    }
}
