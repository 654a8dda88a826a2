//! Returns one committed transaction, by its id, its Ethereum hash, or its sender and nonce.

use super::blocks::find;
use super::recent_submissions::find_form;
use super::{Api, not_found};
use crate::errors::ApiError;
use quorate_ledger::{CommittedBlock, LedgerError, Reader, TransactionRecord};
use quorate_rpc_types::At;
use quorate_rpc_types::block::{BlockAnswer, SentTx, TransactionAnswer, Tx};
use quorate_rpc_types::status::{TxState, TxStatus};
use quorate_types::{Height, TimestampMs, Transaction, TransactionBody, TransactionId};

impl Api {
    /// Returns the committed transaction with this id or Ethereum hash, and its block's timestamp if the node still has that.
    ///
    /// # Errors
    /// Fails if the node has no such transaction.
    pub async fn committed_transaction(
        &self,
        id: TransactionId,
    ) -> Result<(TransactionRecord, Option<TimestampMs>), ApiError> {
        let read = move |reader: &Reader| {
            let missing = || not_found(reader, format!("committed transaction {id}"));
            let record = by_id_or_hash(reader, id)?.ok_or_else(missing)?;
            let time = reader.header(record.height)?.map(|header| header.timestamp_ms);
            Ok((record, time))
        };
        self.reads.run(read).await
    }

    pub(crate) async fn transaction(self, call: Tx) -> Result<BlockAnswer<TransactionAnswer>, ApiError> {
        if let Some(answer) = self.find_committed(call.id, call.prove).await? {
            return Ok(answer);
        }
        let status = self.clone().tx_status(TxStatus { id: call.id, prove: false }).await;
        let note = match status.map(|status| status.status) {
            Ok(TxState::Pending) => " (it is pending in the mempool, and tx_status gives the reason)",
            Ok(TxState::Never) => " (it can never be committed, and tx_status gives the reason)",
            _ => "",
        };
        // The error names the latest height, so it is created first. The transaction could be committed after the
        // lookup.
        let missing = not_found(&self.view.reader, format!("committed transaction {}{note}", call.id));
        self.find_committed(call.id, call.prove).await?.ok_or(missing)
    }

    async fn find_committed(
        &self,
        id: TransactionId,
        prove: bool,
    ) -> Result<Option<BlockAnswer<TransactionAnswer>>, ApiError> {
        // A proof covers one exact id, so the same transaction with other signatures cannot be substituted.
        let submitted = self.recent_submissions.get(id).filter(|_| !prove);
        let read = move |reader: &Reader| {
            let found = match (by_id_or_hash(reader, id)?, &submitted) {
                // The same body may have been committed with another set of signatures, and so under another id.
                (None, Some(transaction)) => find_form(reader, transaction)?,
                (found, _) => found,
            };
            found.map(|found| show_transaction(reader, &found, prove)).transpose()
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

/// Returns the committed transaction with this id, or else the Ethereum transaction with this hash.
pub(crate) fn by_id_or_hash(
    reader: &Reader,
    id: TransactionId,
) -> Result<Option<TransactionRecord>, ApiError> {
    let found = reader.transaction(id)?;
    if found.is_none() {
        return Ok(reader.ethereum_transaction(quorate_types::Word(id.0))?);
    }
    Ok(found)
}

pub(super) fn show_transaction(
    reader: &Reader,
    found: &TransactionRecord,
    proven: bool,
) -> Result<BlockAnswer<TransactionAnswer>, ApiError> {
    let at = At::Height(found.height);
    let header = find(reader, at, Reader::header)?;
    let mut value = TransactionAnswer::new(&header, found.index, &found.transaction, &found.receipt);
    // A verifier rejects a response that has more than its proof shows.
    if !proven {
        value.identify(reader)?;
    }
    let prove = || find(reader, at, |reader, _| reader.prove_transaction(found));
    Ok(BlockAnswer { value, proof: proven.then(prove).transpose()?.map(Box::new) })
}

/// Finds the committed transaction that has the same sender and nonce, with whichever indexes the node has.
pub(super) fn user_of_nonce(
    reader: &Reader,
    transaction: &Transaction,
) -> Result<Option<TransactionRecord>, LedgerError> {
    let if_indexed = |found| match found {
        Err(LedgerError::NotIndexed { .. } | LedgerError::Pruned { .. }) => Ok(None),
        found => found,
    };
    let body = transaction.body();
    if let Some(found) = if_indexed(reader.transaction(transaction.id()))? {
        return Ok(Some(found));
    }
    if let Some(found) = if_indexed(reader.sent(body.account, body.nonce))? {
        return Ok(Some(found));
    }
    let mut in_memory =
        (1..=reader.tip().height.0).rev().map_while(|height| reader.recent_block(Height(height)));
    Ok(in_memory.find_map(|block| user_of_nonce_in(&block, body)))
}

/// Finds the transaction in one block that has the same sender and nonce as `body`.
pub(super) fn user_of_nonce_in(block: &CommittedBlock, body: &TransactionBody) -> Option<TransactionRecord> {
    let is_user = |one: &Transaction| one.body().account == body.account && one.body().nonce == body.nonce;
    let index = block.block.transactions.iter().position(is_user)?;
    block.transaction(u32::try_from(index).ok()?)
}

#[cfg(test)]
#[cfg(target_os = "linux")]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;
    use quorate_ledger::fixture::bytes_read_by;
    use quorate_types::Height;

    #[test]
    fn a_proven_answer_from_a_large_block_reads_at_most_twice_as_much_as_from_a_block_of_one() {
        let mut chain = TestChain::new();
        chain.commit(1);
        chain.commit(2_000);
        let reader = chain.api.view.reader.clone();
        let [small, large] = [1, 2].map(|height| reader.block(Height(height)).unwrap().unwrap());
        chain.evict_recent_blocks();
        let cost = |transaction: &quorate_types::Transaction| {
            bytes_read_by(|| {
                let found = by_id_or_hash(&reader, transaction.id()).unwrap().unwrap();
                let answer = show_transaction(&reader, &found, true).unwrap();
                assert_eq!(answer.value.committed.id, transaction.id());
                answer.proof.unwrap().verify_content().unwrap();
            })
        };
        let small = &small.block.transactions;
        let large = &large.block.transactions;
        // The first lookup in a block reads all of it.
        let [_, _, in_small, in_large] = [&small[0], &large[0], &small[0], &large[1_500]].map(cost);
        assert!(in_small > 0 && in_large <= 2 * in_small, "{in_large} bytes instead of {in_small}");
    }
}
