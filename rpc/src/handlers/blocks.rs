//! Returns blocks, headers, ranges of headers, receipts and the last blocks of epochs, with their proofs.

use super::{Api, not_found};
use crate::errors::ApiError;
use quorate_ledger::{CommittedBlock, LedgerError, Reader};
use quorate_rpc_types::block::{
    Block, BlockAnswer, BlockByHash, BlockResults, BlockView, Commit, CommitView, EPOCH_ENDS_MAX, HeaderAt,
    HeaderView, Light, LightView, ResultsView,
};
use quorate_rpc_types::node::Trust;
use quorate_rpc_types::search::{Blockchain, Cursor, FoundBlocks};
use quorate_rpc_types::state::PER_PAGE_MAX;
use quorate_rpc_types::{At, SavedProof};
use quorate_types::codec::List;
use quorate_types::proof::{Content, HexEncoded, Proof};
use quorate_types::{Epoch, Height};
use std::sync::Arc;

impl Api {
    /// Returns a committed block.
    ///
    /// # Errors
    /// Fails if the block is pruned or does not exist.
    pub async fn committed_block(&self, at: At) -> Result<Arc<CommittedBlock>, ApiError> {
        if let Some(block) = at.height().and_then(|height| self.view.reader.recent_block(height)) {
            return Ok(block);
        }
        self.reads.run(move |reader| find_block(reader, at)).await
    }

    pub(crate) async fn block(self, call: Block) -> Result<BlockAnswer<BlockView>, ApiError> {
        self.reads.run(move |reader| block_answer(&*find_block(reader, call.height)?, call.prove)).await
    }

    pub(crate) async fn block_by_hash(self, call: BlockByHash) -> Result<BlockAnswer<BlockView>, ApiError> {
        let read = move |reader: &Reader| match reader.block_by_hash(call.hash)? {
            Some(block) => block_answer(&block, call.prove),
            None => Err(not_found(reader, format!("block {}", call.hash))),
        };
        self.reads.run(read).await
    }

    pub(crate) async fn block_results(
        self,
        call: BlockResults,
    ) -> Result<BlockAnswer<ResultsView>, ApiError> {
        let read = move |reader: &Reader| {
            let block = find_block(reader, call.height)?;
            let value = ResultsView::new(&block.block.header, &block.receipts);
            let receipts = || block.receipts.iter().cloned().map(HexEncoded).collect();
            prove(&block, call.prove, value, || listed(receipts()).map(Content::Receipts))
        };
        self.reads.run(read).await
    }

    pub(crate) async fn header(self, call: HeaderAt) -> Result<BlockAnswer<HeaderView>, ApiError> {
        let read = move |reader: &Reader| {
            let block = find(reader, call.height, Reader::certified)?;
            let value = (&block).into();
            Ok(BlockAnswer {
                value,
                proof: call.prove.then(|| Box::new(Proof { block, content: Content::Header })),
            })
        };
        self.reads.run(read).await
    }

    pub(crate) async fn commit(self, call: Commit) -> Result<CommitView, ApiError> {
        self.reads.run(move |reader| Ok(find(reader, call.height, Reader::certified)?.into())).await
    }

    pub(crate) async fn blockchain(self, call: Blockchain) -> Result<FoundBlocks, ApiError> {
        let read = move |reader: &Reader| {
            let tip = reader.tip().height;
            let last = call.max_height.unwrap_or(tip).min(tip);
            let first = call.min_height.max(reader.first_block());
            let mut blocks = Vec::new();
            let mut height = last;
            while height >= first && blocks.len() < PER_PAGE_MAX as usize {
                if let Some(block) = reader.block(height)? {
                    blocks.push(HeaderView::from(&block.certified()));
                }
                height = height.previous();
            }
            let next = (height >= first).then_some(Cursor { height, index: None });
            Ok(FoundBlocks { blocks, next, trust: Trust::Node })
        };
        self.reads.run(read).await
    }

    /// Adds the validator set changes that a downloadable proof file needs to be verified from genesis.
    pub(crate) async fn with_epoch_ends(&self, mut saved: SavedProof) -> Result<SavedProof, ApiError> {
        while let Some(from) = saved.missing_epoch_end() {
            let ends = self.clone().light(Light { from }).await?.ends;
            if ends.is_empty() {
                break;
            }
            saved.add_ends(ends);
        }
        Ok(saved)
    }

    pub(crate) async fn light(self, call: Light) -> Result<LightView, ApiError> {
        let read = move |reader: &Reader| {
            let mut ends = Vec::new();
            let mut epoch: Epoch = call.from;
            while ends.len() < EPOCH_ENDS_MAX
                && let Some(end) = reader.end_of(epoch)?
            {
                epoch = epoch.next();
                ends.push(end);
            }
            Ok(LightView { ends })
        };
        self.reads.run(read).await
    }
}

/// Builds a response about a block, with a proof if `wanted` is true.
fn prove<T>(
    block: &CommittedBlock,
    wanted: bool,
    value: T,
    content: impl FnOnce() -> Result<Content, ApiError>,
) -> Result<BlockAnswer<T>, ApiError> {
    let proof = match wanted {
        true => Some(Box::new(Proof { block: block.certified(), content: content()? })),
        false => None,
    };
    Ok(BlockAnswer { value, proof })
}

/// Converts a block's items into a bounded list for a proof. A valid block never exceeds the bound.
fn listed<T, const MIN: usize, const MAX: usize>(items: Vec<T>) -> Result<List<T, MIN, MAX>, ApiError> {
    List::new(items).map_err(|_| ApiError::Internal)
}

fn block_answer(block: &CommittedBlock, wanted: bool) -> Result<BlockAnswer<BlockView>, ApiError> {
    let transactions = &block.block.transactions;
    let value = BlockView::new(block.certified(), transactions.iter());
    let all = || transactions.iter().cloned().map(HexEncoded).collect();
    prove(block, wanted, value, || listed(all()).map(Content::Transactions))
}

/// Returns the block at a height, or an error that says whether it is pruned or does not exist.
pub(crate) fn find_block(reader: &Reader, at: At) -> Result<Arc<CommittedBlock>, ApiError> {
    find(reader, at, Reader::block)
}

/// Reads a part of the block at a height with `read`, or fails like [`find_block`].
pub(super) fn find<T>(
    reader: &Reader,
    at: At,
    read: impl FnOnce(&Reader, Height) -> Result<Option<T>, LedgerError>,
) -> Result<T, ApiError> {
    let height = at.height().unwrap_or_else(|| reader.tip().height);
    if height == Height::ZERO {
        // Height 0 is the genesis state, which no block made.
        return Err(not_found(reader, "block at height 0 (the genesis state has no block)".to_owned()));
    }
    // The error names the latest height. It is created first, because the block could be committed after the lookup.
    let missing = not_found(reader, format!("block at height {height}"));
    read(reader, height)?.ok_or_else(|| match reader.first_block() {
        first if height < first => ApiError::Pruned { first, last: reader.tip().height },
        _ => missing,
    })
}
