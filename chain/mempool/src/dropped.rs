//! Remembers the transactions that recently left the mempool without being committed, so that clients can learn why.

use hashbrown::HashMap;
use quorate_types::ids::TransactionId;
use quorate_types::transaction::Transaction;
use std::collections::VecDeque;

/// The maximum memory of the remembered transactions, in bytes. That is about 8,000 payments.
const DROPPED_BYTES_MAX: usize = 8 * 1024 * 1024;

/// The most recently dropped transactions.
#[derive(Debug, Default)]
pub(super) struct Dropped {
    transactions: HashMap<TransactionId, Transaction>,
    oldest_first: VecDeque<TransactionId>,
    bytes: usize,
}

impl Dropped {
    pub(super) fn remember(&mut self, transaction: &Transaction) {
        if self.transactions.insert(transaction.id(), transaction.clone()).is_some() {
            return;
        }
        self.oldest_first.push_back(transaction.id());
        self.bytes += transaction.footprint();
        while self.bytes > DROPPED_BYTES_MAX
            && let Some(oldest) = self.oldest_first.pop_front()
        {
            self.bytes -= self.transactions.remove(&oldest).as_ref().map_or(0, Transaction::footprint);
        }
    }

    pub(super) fn get(&self, id: TransactionId) -> Option<&Transaction> {
        self.transactions.get(&id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::{
        AccountId, ChainId, Height, Instruction, Nonce, PublicKey, Signature, TransactionBody,
    };

    fn transaction(nonce: usize) -> Transaction {
        let step = Instruction::RequireHeightBelow { height: Height(1) };
        let body =
            TransactionBody::new(ChainId([1; 32]), AccountId([2; 32]), Nonce(nonce as u64), vec![step]);
        Transaction::with_signatures(body.unwrap(), vec![(PublicKey([2; 32]), Signature([3; 64]))]).unwrap()
    }

    #[test]
    fn the_oldest_dropped_transaction_is_forgotten_at_the_memory_limit() {
        let mut dropped = Dropped::default();
        let fitting = DROPPED_BYTES_MAX / transaction(0).footprint();
        (0..=fitting).for_each(|nonce| dropped.remember(&transaction(nonce)));
        assert_eq!(dropped.get(transaction(0).id()), None);
        assert_eq!(dropped.get(transaction(1).id()), Some(&transaction(1)));
    }
}
