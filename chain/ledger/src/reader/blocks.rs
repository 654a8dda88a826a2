//! The type of a committed block, and the in-memory cache of the most recent ones.

use crate::locks::{Mutex, Rank};
use quorate_types::block::{Block, BlockResult, Header};
use quorate_types::certificate::{CertifiedHeader, CommitCertificate, PATH_HEADERS_MAX};
use quorate_types::codec::List;
use quorate_types::ids::Height;
use quorate_types::merkle;
use quorate_types::proof::{HexEncoded, TransactionProof};
use quorate_types::receipt::{Event, Receipt};
use quorate_types::transaction::Transaction;
use std::collections::VecDeque;
use std::sync::Arc;

/// Maximum number of committed blocks that are cached in memory.
pub(crate) const CACHED_BLOCKS_MAX: usize = 64;
/// Maximum memory of the cached blocks, in bytes. That is about 12,000 transfers, or one to two seconds of a
/// busy chain.
pub(crate) const CACHED_BYTES_MAX: usize = 16 * 1024 * 1024;

/// A committed block with its commit certificate, its execution result and its receipts.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct CommittedBlock {
    /// The block.
    pub block: Block,
    /// The result of executing the block, including the state root.
    pub result: BlockResult,
    /// The commit certificate of this block, or of the last header in `path` if that is not empty.
    pub certificate: CommitCertificate,
    /// The headers that lead from this block to a certified descendant (rule R22 in `docs/internals/protocol.md`). It is
    /// usually empty.
    pub path: List<Header, 0, PATH_HEADERS_MAX>,
    /// The receipts of the block's transactions, in block order.
    pub receipts: Vec<Receipt>,
}

impl CommittedBlock {
    /// Returns the transaction at an index in the block, with its receipt.
    #[must_use]
    pub fn transaction(&self, index: u32) -> Option<TransactionRecord> {
        let at = index as usize;
        let (transaction, receipt) = self.block.transactions.get(at).zip(self.receipts.get(at))?;
        Some(TransactionRecord {
            height: self.block.header.height,
            index,
            transaction: transaction.clone(),
            receipt: receipt.clone(),
        })
    }

    /// Returns the block's header and result, with the certificate that proves both.
    #[must_use]
    pub fn certified(&self) -> CertifiedHeader {
        CertifiedHeader {
            header: self.block.header.clone(),
            result: self.result,
            path: self.path.clone(),
            commit: self.certificate.clone(),
        }
    }

    /// Returns the transaction at an index and its receipt, with Merkle proofs up to the block's header and
    /// result.
    #[must_use]
    pub fn prove_transaction(&self, index: u32) -> Option<TransactionProof> {
        let at = index as usize;
        let record = self.transaction(index)?;
        let ids: Vec<_> = self.block.transactions.iter().map(|transaction| transaction.id().0).collect();
        let receipts: Vec<_> = self.receipts.iter().map(Receipt::hash).collect();
        Some(TransactionProof {
            transaction: HexEncoded(record.transaction),
            receipt: HexEncoded(record.receipt),
            transaction_path: merkle::prove(&ids, at)?,
            receipt_path: merkle::prove(&receipts, at)?,
        })
    }
}

/// A committed transaction.
#[derive(Clone, Debug)]
pub struct TransactionRecord {
    /// The block's height.
    pub height: Height,
    /// The transaction's index in the block.
    pub index: u32,
    /// The transaction.
    pub transaction: Transaction,
    /// The transaction's receipt.
    pub receipt: Receipt,
}

/// A bounded cache of the most recent blocks, each with its estimated memory (see [`weight`]).
pub(super) struct RecentBlocks(Mutex<VecDeque<(Arc<CommittedBlock>, usize)>>);

impl RecentBlocks {
    pub(super) const fn new() -> Self {
        Self(Mutex::new(Rank::Blocks, VecDeque::new()))
    }

    /// Adds the newest block, and evicts the oldest ones that exceed the limits.
    pub(super) fn remember(&self, block: &Arc<CommittedBlock>) {
        let newest = (Arc::clone(block), weight(block));
        let mut blocks = self.0.lock();
        let mut bytes = 0;
        blocks.push_back(newest);
        let latest = blocks.iter().rev().take(CACHED_BLOCKS_MAX).take_while(|(_, of_one)| {
            bytes += of_one;
            bytes <= CACHED_BYTES_MAX
        });
        let too_many = blocks.len() - latest.count();
        let oldest: Vec<_> = blocks.drain(..too_many).collect();
        // Readers need not wait until these are freed.
        drop(blocks);
        drop(oldest);
    }

    /// Returns the block at a height if it is cached.
    pub(super) fn at(&self, height: Height) -> Option<Arc<CommittedBlock>> {
        let blocks = self.0.lock();
        blocks.iter().rev().map(|(block, _)| block).find(|block| block.block.header.height == height).cloned()
    }

    /// Returns the estimated memory of the blocks.
    pub(super) fn bytes(&self) -> usize {
        self.0.lock().iter().map(|(_, bytes)| bytes).sum()
    }
}

/// Estimates the memory that a block uses, in bytes.
fn weight(CommittedBlock { block, receipts, .. }: &CommittedBlock) -> usize {
    let of_receipt = |receipt: &Receipt| {
        let fixed = size_of::<Receipt>() + size_of_val(&*receipt.events);
        // Logs and balances are on the heap. A short log takes up to three times its encoded size there.
        let ran_contract = receipt.events.iter().any(|event| matches!(event, Event::ContractRan { .. }));
        if ran_contract { fixed + 3 * borsh::object_length(receipt).unwrap_or_default() } else { fixed }
    };
    block.transactions.iter().map(Transaction::footprint).chain(receipts.iter().map(of_receipt)).sum()
}
