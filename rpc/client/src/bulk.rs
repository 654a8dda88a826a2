//! The bulk endpoints, which submit many transactions and read whether they succeeded with few requests.

use crate::client::{Client, Failed};
use crate::error::ClientError;
use quorate_rpc_types::RpcError;
use quorate_types::codec::decode;
use quorate_types::{Height, TimestampMs, TransactionId};
use serde::Deserialize;
use std::time::Duration;

/// The result of [`Client::broadcast_many`]. The node accepted every transaction that is not listed in `refused`.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Many {
    /// The number of transactions that the node accepted into its mempool.
    pub taken: u32,
    /// The transactions that the node rejected, in the order of the request.
    pub refused: Vec<Refused>,
}

/// A transaction that the node rejected in a call to [`Client::broadcast_many`].
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Refused {
    /// The transaction's index in the request, counted from 0.
    pub index: usize,
    /// The reason for the rejection. With `busy`, the node's check may have timed out, so the transaction can
    /// still be committed.
    pub error: RpcError,
}

/// The outcomes of one block's transactions, as returned by [`Client::outcomes`].
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct BlockOutcomes {
    /// The height of the block.
    pub height: Height,
    /// The timestamp of the block, in Unix milliseconds.
    pub timestamp_ms: TimestampMs,
    /// The id of each transaction in execution order, with `true` if it succeeded and `false` if it failed.
    pub transactions: Vec<(TransactionId, bool)>,
}

/// One block in the Borsh response of `/v1/outcomes`, with its height, time and transaction outcomes.
type Block = (Height, TimestampMs, Vec<(TransactionId, bool)>);

impl Client {
    /// Submits up to 1,000 transactions in one request, and returns once the node has checked them all.
    ///
    /// `list` is a Borsh list of encoded transactions. It starts with their count, and each transaction is preceded by
    /// its length. The count and the lengths are little-endian `u32` values.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`]. A rejected transaction is not an error, but is listed in
    /// [`Many::refused`].
    pub fn broadcast_many(&self, list: &[u8]) -> Result<Many, ClientError> {
        let (status, body) = self.post("/v1/transactions/batch", "application/octet-stream", list)?;
        self.json(status, &body)
    }

    /// Returns the transaction outcomes of consecutive blocks, starting at height `from`.
    ///
    /// The node limits the number of blocks in a response, so call this method again to get the rest. If block `from`
    /// is not committed yet, the node waits for up to `wait`, but at most 10 seconds. The list is empty if the block
    /// does not arrive in that time.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::call`]. The reason is `pruned` if the node no longer stores block `from`.
    pub fn outcomes(&self, from: Height, wait: Duration) -> Result<Vec<BlockOutcomes>, ClientError> {
        let url = self.path(&format!("v1/outcomes?from={from}&wait_ms={}", wait.as_millis()));
        let (status, body) = self.read(self.authorised(self.agent.get(&url)).call())?;
        if status != 200 {
            let failed: Failed = self.json(status, &body)?;
            return Err(failed.error.into());
        }
        let blocks: Vec<Block> = decode(&body).map_err(|error| self.not_a_node(status, error.0))?;
        let block =
            |(height, timestamp_ms, transactions)| BlockOutcomes { height, timestamp_ms, transactions };
        Ok(blocks.into_iter().map(block).collect())
    }

    /// Sends a POST request to a path that starts with a slash, and returns the response's HTTP status and body.
    ///
    /// # Errors
    /// Fails if no complete response arrives within the size limits, or if an HTTP error is not one of the API.
    pub fn post(&self, path: &str, content_type: &str, body: &[u8]) -> Result<(u16, Vec<u8>), ClientError> {
        let request = self.authorised(self.agent.post(self.path(path.trim_start_matches('/'))));
        self.checked(self.read(request.content_type(content_type).send(body))?)
    }

    /// Sends a GET request to a path that starts with a slash, and returns the response's HTTP status and body.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::post`].
    pub fn get(&self, path: &str) -> Result<(u16, Vec<u8>), ClientError> {
        let request = self.authorised(self.agent.get(self.path(path.trim_start_matches('/'))));
        self.checked(self.read(request.call())?)
    }

    /// Rejects an HTTP error that is not one of the API.
    fn checked(&self, (status, body): (u16, Vec<u8>)) -> Result<(u16, Vec<u8>), ClientError> {
        if status >= 300 {
            serde_json::from_slice::<Failed>(&body)
                .map_err(|error| self.not_a_node(status, error.to_string()))?;
        }
        Ok((status, body))
    }

    fn path(&self, path: &str) -> String {
        format!("{}{path}", self.url)
    }

    fn json<T: for<'de> Deserialize<'de>>(&self, status: u16, body: &[u8]) -> Result<T, ClientError> {
        if let Ok(failed) = serde_json::from_slice::<Failed>(body) {
            return Err(failed.error.into());
        }
        serde_json::from_slice(body).map_err(|error| self.not_a_node(status, error.to_string()))
    }
}
