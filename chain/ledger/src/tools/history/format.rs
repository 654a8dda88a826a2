//! What the writer and the reader of a history agree on.

use crate::tools::error::ToolError;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::encode;
use quorate_types::receipt::Receipt;
use quorate_types::{Block, BlockResult, ChainId, Header, Height};

pub(super) const HEAD_BYTES: u64 = 50;
pub(super) const ROW_BYTES: u64 = 144;
pub(super) const ENTRY_BYTES: u64 = 16;
/// A run ends with the block that brings it to so many entries: the writer sorts 4 MiB at a time.
pub(super) const RUN_ENTRIES: u64 = 1 << 18;

/// Why a history cannot be written or read.
#[derive(Debug, thiserror::Error)]
pub enum HistoryError {
    /// The file failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    /// The ledger failed, or the work was stopped.
    #[error(transparent)]
    Tool(#[from] Box<ToolError>),
    /// Of another chain or height, or no history at all.
    #[error("the file is not the block history of the predecessor chain that the genesis document names")]
    Other,
    /// The last block does not bind these bytes.
    #[error("the predecessor chain's history is damaged or truncated at block {0}")]
    Damaged(Height),
}

/// A block with what it did.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PastBlock {
    /// The block.
    pub block: Block,
    /// The state after it.
    pub result: BlockResult,
    /// What became of its transactions, in order.
    pub receipts: Vec<Receipt>,
}

/// A header, and where its record is.
#[derive(BorshSerialize, BorshDeserialize)]
pub(super) struct Row {
    pub(super) header: Header,
    pub(super) offset: u64,
    pub(super) length: u64,
}

/// The first bytes of an id, and the height of its block.
pub(super) type Entry = ([u8; 8], Height);

pub(super) fn head(chain: ChainId, last: Height) -> Vec<u8> {
    encode(&(b"QUORPAST", 1u16, chain, last))
}

/// Where the row of a height from 1 is.
pub(super) const fn row_at(height: u64) -> u64 {
    HEAD_BYTES + (height - 1) * ROW_BYTES
}

pub(super) fn prefix(id: [u8; 32]) -> [u8; 8] {
    std::array::from_fn(|at| id[at])
}

/// What a block is found by: its hash, and the ids of its transactions.
pub(super) fn ids(block: &Block) -> impl Iterator<Item = [u8; 32]> {
    [block.hash().0].into_iter().chain(block.transactions.iter().map(|transaction| transaction.id().0))
}

/// Collects entries until they are a run.
#[derive(Default)]
pub(super) struct NextRun(Vec<Entry>);

impl NextRun {
    /// Gives the bytes of the run that stands behind this block, if one does.
    pub(super) fn after(&mut self, block: &Block, last: Height) -> Option<Vec<u8>> {
        self.0.extend(ids(block).map(|id| (prefix(id), block.header.height)));
        (self.0.len() as u64 >= RUN_ENTRIES || block.header.height == last).then(|| {
            self.0.sort_unstable();
            self.0.drain(..).flat_map(|(id, height)| id.into_iter().chain(height.0.to_le_bytes())).collect()
        })
    }
}
