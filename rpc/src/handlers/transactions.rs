//! Returns one committed transaction, by its id or by its sender and nonce.

use super::blocks::{find_block, prove};
use super::recent_submissions::find_form;
use super::{Api, not_found};
use crate::errors::ApiError;
use quorate_ledger::{Reader, TransactionRecord};
use quorate_rpc_types::At;
use quorate_rpc_types::block::{BlockAnswer, SentTx, TransactionAnswer, Tx};
use quorate_types::proof::Content;

impl Api {
    pub(crate) async fn transaction(self, call: Tx) -> Result<BlockAnswer<TransactionAnswer>, ApiError> {
        // A proof is of one id, and of no other.
        let handed_over = self.handed_over.get(call.id).filter(|_| !call.prove);
        let read = move |reader: &Reader| {
            let found = match (reader.transaction(call.id)?, &handed_over) {
                (None, Some(transaction)) => find_form(reader, transaction)?,
                (found, _) => found,
            };
            let what = || format!("committed transaction {}", call.id);
            show_transaction(reader, &found.ok_or_else(|| not_found(reader, what()))?, call.prove)
        };
        self.reads.run(read).await
    }

    pub(crate) async fn sent(self, call: SentTx) -> Result<BlockAnswer<TransactionAnswer>, ApiError> {
        let read = move |reader: &Reader| {
            let what =
                || format!("committed transaction from account {} with nonce {}", call.address, call.nonce);
            let found = reader.sent(call.address, call.nonce)?;
            show_transaction(reader, &found.ok_or_else(|| not_found(reader, what()))?, false)
        };
        self.reads.run(read).await
    }
}

fn show_transaction(
    reader: &Reader,
    found: &TransactionRecord,
    proven: bool,
) -> Result<BlockAnswer<TransactionAnswer>, ApiError> {
    let block = find_block(reader, At::Height(found.height))?;
    let header = &block.block.header;
    let value = TransactionAnswer::new(header, found.index, &found.transaction, &found.receipt);
    prove(&block, proven, value, || {
        let one = block.prove_transaction(found.index).ok_or(ApiError::Internal)?;
        Ok(Content::Transaction(Box::new(one)))
    })
}
