//! The calls for high throughput. One submits many transactions in a request, and the other returns the
//! outcomes of all committed transactions block by block. Both use Borsh to save clients the cost of JSON.

use super::blocks::find_block;
use super::{Api, submission};
use crate::errors::ApiError;
use quorate_ledger::{CommittedBlock, Reader};
use quorate_rpc_types::At;
use quorate_rpc_types::submit::MANY_MAX;
use quorate_types::codec::{Bytes, List, decode, encode};
use quorate_types::receipt::ReceiptStatus;
use quorate_types::rejection::Rejection;
use quorate_types::transaction::TRANSACTION_BYTES_MAX;
use quorate_types::{Height, TimestampMs, TransactionId};
use serde::Serialize;
use serde_json::{Value, json};
use std::time::Duration;
use tokio::time::{Instant, timeout_at};

/// The maximum number of blocks in one response of `/v1/outcomes`.
pub const OUTCOME_BLOCKS_MAX: usize = 64;
/// The number of transactions after which a response of `/v1/outcomes` takes no further block.
pub const OUTCOME_TRANSACTIONS_MAX: usize = 20_000;
/// The longest time for which a long-polling request waits for a block.
pub const OUTCOME_WAIT_MAX: Duration = Duration::from_secs(10);

/// A block's height and time, and for each of its transactions in order, the id and whether it succeeded.
pub type BlockOutcomes = (Height, TimestampMs, Vec<(TransactionId, bool)>);

/// The response to `POST /v1/transactions/batch`. Every transaction that is not listed as rejected was
/// accepted.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub(crate) struct ManyView {
    /// The number of accepted transactions.
    pub(crate) taken: u32,
    /// The rejected transactions, in the order of the request.
    pub(crate) refused: Vec<RefusedView>,
}

/// A rejected transaction of a batch submission.
#[derive(Clone, Debug, PartialEq, Eq, Serialize)]
pub(crate) struct RefusedView {
    /// The transaction's position in the request, counted from 0.
    pub(crate) index: u32,
    /// The reason for the rejection, as the API's usual error object.
    pub(crate) error: Value,
}

/// The body of a batch submission, which is a Borsh list of encoded transactions.
type TransactionBatch = List<Bytes<TRANSACTION_BYTES_MAX>, 1, MANY_MAX>;

/// Decodes the outer list of a batch submission. Its transactions are decoded separately, so that a malformed
/// one does not fail the others.
fn read_many(body: &[u8]) -> Result<TransactionBatch, ApiError> {
    let count = body.first_chunk().map_or(0, |length| u32::from_le_bytes(*length) as usize);
    if count > MANY_MAX {
        return Err(ApiError::BatchTooLarge(MANY_MAX));
    }
    decode(body).map_err(|error| {
        ApiError::BadParameters(format!(
            "the request body is not a valid Borsh list of transactions: {error}"
        ))
    })
}

impl Api {
    /// Submits all transactions of a batch, and then waits for the admission check of each. Transactions of
    /// one account may wait for each other, so a nonce gap causes no rejection unless the nonce is too far
    /// ahead.
    pub(crate) async fn broadcast_many(&self, body: &[u8]) -> Result<ManyView, ApiError> {
        let many = read_many(body)?;
        let deadline = Instant::now() + self.check_timeout;
        let mut enqueued = Vec::with_capacity(many.len());
        for bytes in many.into_inner() {
            enqueued.push(match submission::from_bytes(&bytes) {
                Ok(transaction) => {
                    let checked = self.enqueue_by(transaction.clone(), deadline).await;
                    checked.map(|checked| (transaction, checked))
                }
                Err(rejection) => Err(rejection.into()),
            });
        }
        let mut answer = ManyView::default();
        for (index, one) in (0..).zip(enqueued) {
            let verdict = match one {
                Ok((transaction, checked)) => self.await_admission(&transaction, checked, deadline).await,
                Err(error) => Err(error),
            };
            match verdict {
                Ok(()) => answer.taken += 1,
                Err(error) => answer.refused.push(RefusedView { index, error: json!(error.object()) }),
            }
        }
        Ok(answer)
    }

    /// Returns the encoded transaction outcomes of the blocks from height `from` on. It waits up to `wait`
    /// for the first block, and returns an empty list if that is not committed by then. It fails if that block is
    /// pruned.
    pub(crate) async fn outcomes(&self, from: Height, wait: Duration) -> Result<Vec<u8>, ApiError> {
        if from == Height::ZERO {
            return Err(ApiError::BadParameters(
                "the parameter from must be at least 1, because the first block is at height 1".to_owned(),
            ));
        }
        let _waiting = self.waiting.try_acquire().map_err(|_| Rejection::Busy)?;
        let deadline = Instant::now() + wait.min(OUTCOME_WAIT_MAX);
        let mut committed = self.view.committed.clone();
        while *committed.borrow_and_update() < from {
            match timeout_at(deadline, committed.changed()).await {
                Ok(Ok(())) => {}
                Ok(Err(_)) => return Err(ApiError::Stopping),
                Err(_) => return Ok(encode(&Vec::<BlockOutcomes>::new())),
            }
        }
        // A client that follows the chain asks for the tip, which is in memory.
        let is_last = *committed.borrow() == from;
        if let Some(block) = self.view.reader.recent_block(from).filter(|_| is_last) {
            return Ok(encode(&vec![outcomes_of(&block)]));
        }
        self.reads.run(move |reader| collect(reader, from).map(|blocks| encode(&blocks))).await
    }
}

fn outcomes_of(CommittedBlock { block, receipts, .. }: &CommittedBlock) -> BlockOutcomes {
    let succeeded = receipts.iter().map(|receipt| receipt.status == ReceiptStatus::Success);
    let outcomes = block.transactions.iter().map(|transaction| transaction.id()).zip(succeeded);
    (block.header.height, block.header.timestamp_ms, outcomes.collect())
}

fn collect(reader: &Reader, from: Height) -> Result<Vec<BlockOutcomes>, ApiError> {
    let first = find_block(reader, At::Height(from))?;
    let mut blocks = vec![outcomes_of(&first)];
    let mut height = from.next();
    let mut transactions = first.block.transactions.len();
    while blocks.len() < OUTCOME_BLOCKS_MAX && transactions < OUTCOME_TRANSACTIONS_MAX {
        let Some(found) = reader.block(height)? else { break };
        transactions += found.block.transactions.len();
        blocks.push(outcomes_of(&found));
        height = height.next();
    }
    Ok(blocks)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_chain::TestChain;

    #[tokio::test]
    async fn outcomes_end_with_the_block_that_reaches_the_transaction_limit() {
        let mut chain = TestChain::new();
        let half = OUTCOME_TRANSACTIONS_MAX / 2;
        for count in [half, half - 1, 1, 2] {
            chain.commit(count);
        }
        let sizes_from = async |height| {
            let answer = chain.api.outcomes(Height(height), Duration::ZERO).await.unwrap();
            let blocks: Vec<BlockOutcomes> = decode(&answer).unwrap();
            blocks.iter().map(|block| block.2.len()).collect::<Vec<_>>()
        };
        assert_eq!(sizes_from(1).await, [half, half - 1, 1]);
        assert_eq!(sizes_from(4).await, [2], "the next request returns the rest");
    }

    #[tokio::test]
    async fn outcomes_of_a_pruned_block_are_an_error() {
        let chain = TestChain::pruned();
        let first = chain.api.view.reader.first_block();
        let last = chain.api.height();
        assert_eq!(
            chain.api.outcomes(first.previous(), Duration::ZERO).await,
            Err(ApiError::Pruned { first, last })
        );
        let kept = chain.api.outcomes(first, Duration::ZERO).await.unwrap();
        assert_eq!(decode::<Vec<BlockOutcomes>>(&kept).unwrap()[0].0, first);
    }

    #[tokio::test(start_paused = true)]
    async fn a_longer_wait_for_outcomes_ends_at_the_limit_with_an_empty_answer() {
        let chain = TestChain::new();
        let shorter = OUTCOME_WAIT_MAX / 2;
        for (requested, expected) in [(shorter, shorter), (OUTCOME_WAIT_MAX * 100, OUTCOME_WAIT_MAX)] {
            let started = Instant::now();
            let answer = chain.api.outcomes(Height(1), requested).await.unwrap();
            assert_eq!(started.elapsed(), expected);
            assert!(decode::<Vec<BlockOutcomes>>(&answer).unwrap().is_empty());
        }
    }
}
