//! Downloads, checks and decodes blocks on several threads, while the caller writes the previous batch.
//!
//! Blocks are always decoded from their proofs and checked against their Merkle roots and their parent's hashes. A verified
//! signature therefore also authenticates everything that was indexed before it.

use crate::batch::{Batch, BlockHashes};
use crate::error::{IndexError, Result};
use crate::rows;
use quorate_rpc_client::{Client, ClientError};
use quorate_types::Height;
use quorate_types::proof::{Content, LightClient, Proof, ProofError};
use serde::Deserialize;
use serde_json::json;
use std::sync::mpsc::{Receiver, SyncSender, sync_channel};
use std::thread;
use std::time::{Duration, Instant};

/// A batch ends with the block that brings its transactions to this size, or after [`BATCH_INTERVAL`].
const BATCH_BYTES: usize = 4 * 1024 * 1024;
const BATCH_INTERVAL: Duration = Duration::from_secs(1);
/// How often a request is repeated at once if the node is busy or limits the request rate, before the failure is reported.
const QUIET_RETRIES: usize = 3;

/// The part of a node's response for one block that the indexer reads.
#[derive(Deserialize)]
struct BlockResponse {
    proof: Proof,
}

fn request(node: &Client, method: &str, height: Height) -> Result<Proof> {
    let mut retries = 0..QUIET_RETRIES;
    loop {
        match node.call::<BlockResponse>(method, &json!({ "height": height, "prove": true })) {
            Ok(response) => return Ok(response.proof),
            Err(error) if error.reason() == Some("pruned") => return Err(IndexError::Pruned(height)),
            Err(ClientError::Rpc(error)) if error.retry_after().is_some() && retries.next().is_some() => {
                thread::sleep(error.retry_after().unwrap_or_default().min(BATCH_INTERVAL));
            }
            Err(error) => return Err(error.into()),
        }
    }
}

fn fetch_block(node: &Client, height: Height, trusted: Option<&LightClient>) -> Result<Batch> {
    let unverified = |source| IndexError::Unverified { height, source };
    let other = |what: &str| unverified(ProofError::Other(what.to_owned()));
    let body = request(node, "block", height)?;
    let block = &body.block;
    if block.header.height != height {
        return Err(other("another height"));
    }
    trusted.map_or_else(|| body.verify_content(), |trusted| body.verify(trusted)).map_err(unverified)?;
    let content = match block.header.transaction_count {
        0 => Content::Receipts(Default::default()),
        _ => request(node, "block_results", height)?.content,
    };
    let results = Proof { block: block.clone(), content };
    results.verify_content().map_err(unverified)?;
    let (Content::Transactions(transactions), Content::Receipts(receipts)) =
        (&body.content, &results.content)
    else {
        return Err(other("other data than the block's transactions and receipts"));
    };
    let executed =
        transactions.iter().zip(receipts.iter()).map(|(transaction, receipt)| (&transaction.0, &receipt.0));
    rows::from_block(block, executed).ok_or_else(|| other("receipts that do not match their transactions"))
}

type Fetched = Result<Batch>;

/// Joins the workers' blocks into batches, in order of height. The blocks before an error are still delivered.
fn collect(workers: &[Receiver<Fetched>], parent: BlockHashes, batches: &SyncSender<Fetched>) {
    let mut batch = Batch::after(parent);
    let mut started = Instant::now();
    let mut failure = None;
    for block in workers.iter().cycle().map_while(|worker| worker.recv().ok()) {
        match block {
            Ok(block) if block.parent == batch.last => batch.extend(block),
            other => {
                failure = Some(other.err().unwrap_or(IndexError::Diverged(batch.last.height)));
                break;
            }
        }
        if batch.bytes >= BATCH_BYTES || started.elapsed() >= BATCH_INTERVAL {
            let next = Batch::after(batch.last);
            if batches.send(Ok(std::mem::replace(&mut batch, next))).is_err() {
                return;
            }
            started = Instant::now();
        }
    }
    let rest = (batch.last != batch.parent).then_some(Ok(batch));
    // Sending fails only if the writer has stopped.
    let _ = rest.into_iter().chain(failure.map(Err)).try_for_each(|item| batches.send(item).map_err(drop));
}

/// Passes the blocks after `parent` up to `last` to `write`, until it returns `false`. Each client gets a thread.
pub(crate) fn fetch_range(
    clients: &[Client],
    trusted: Option<&LightClient>,
    parent: BlockHashes,
    last: Height,
    mut write: impl FnMut(Batch) -> Result<bool>,
) -> Result<()> {
    thread::scope(|scope| {
        let mut workers = Vec::new();
        // With n clients, each fetches every n-th block, so reading their channels in turn yields the blocks in order.
        for (client, first) in clients.iter().zip(parent.height.next().0..=last.0) {
            let (sender, receiver) = sync_channel(1);
            workers.push(receiver);
            scope.spawn(move || {
                for height in (first..=last.0).step_by(clients.len()) {
                    let block = fetch_block(client, Height(height), trusted);
                    let failed = block.is_err();
                    if sender.send(block).is_err() || failed {
                        break;
                    }
                }
            });
        }
        let (sender, batches) = sync_channel(0);
        scope.spawn(move || collect(&workers, parent, &sender));
        for batch in batches {
            if !write(batch?)? {
                break;
            }
        }
        Ok(())
    })
}
