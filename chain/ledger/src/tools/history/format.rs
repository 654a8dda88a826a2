//! The file format of the block history of a predecessor chain, which disaster recovery has replaced with a
//! new one.

use crate::tools::error::ToolError;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::encode;
use quorate_types::receipt::Receipt;
use quorate_types::{Block, BlockResult, ChainId, Header, Height};

// The encoded sizes of the file's `head`, of a `Row` and of an index `Entry`.
pub(super) const HEAD_BYTES: u64 = 50;
pub(super) const ROW_BYTES: u64 = 144;
pub(super) const ENTRY_BYTES: u64 = 16;
/// An index run (a sorted section of the history file's index) ends with the block that brings it to this
/// many entries, so the writer sorts 4 MiB at a time.
pub(super) const RUN_ENTRIES: u64 = 1 << 18;

/// Why the block history file of a chain that has ended cannot be written or read.
#[derive(Debug, thiserror::Error)]
pub enum HistoryError {
    /// Reading or writing the file failed.
    #[error(transparent)]
    Io(#[from] std::io::Error),
    /// The ledger failed, or the work was stopped.
    #[error(transparent)]
    Tool(#[from] Box<ToolError>),
    /// The file is not a block history, or is that of another chain or final height.
    #[error("the file is not the block history of the predecessor chain that the genesis document names")]
    Other,
    /// The data at this height does not match the hashes that lead to the chain's last block.
    #[error("the predecessor chain's history is damaged or truncated at block {0}")]
    Damaged(Height),
}

/// A block of a predecessor chain (one that disaster recovery has replaced), with its execution result and
/// receipts.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct PastBlock {
    /// The block.
    pub block: Block,
    /// The result of executing the block, including the state root.
    pub result: BlockResult,
    /// The receipts of the block's transactions, in block order.
    pub receipts: Vec<Receipt>,
}

/// A block header, and the location of the block's record in the history file.
#[derive(BorshSerialize, BorshDeserialize)]
pub(super) struct Row {
    pub(super) header: Header,
    pub(super) offset: u64,
    pub(super) length: u64,
}

/// An index entry: the first bytes of a block hash or transaction id, and the height of its block.
pub(super) type Entry = ([u8; 8], Height);

pub(super) fn head(chain: ChainId, last: Height) -> Vec<u8> {
    encode(&(b"QUORPAST", 1u16, chain, last))
}

/// Returns the file offset of a block's header row in the history file, for a height, which must be at least
/// 1.
pub(super) const fn row_at(height: u64) -> u64 {
    HEAD_BYTES + (height - 1) * ROW_BYTES
}

pub(super) fn prefix(id: [u8; 32]) -> [u8; 8] {
    std::array::from_fn(|at| id[at])
}

/// Returns the ids under which a block is indexed: its hash and the ids of its transactions.
pub(super) fn ids(block: &Block) -> impl Iterator<Item = [u8; 32]> {
    [block.hash().0].into_iter().chain(block.transactions.iter().map(|transaction| transaction.id().0))
}

/// Collects the entries of the next index run, a sorted section of the history file's index.
#[derive(Default)]
pub(super) struct NextRun(Vec<Entry>);

impl NextRun {
    /// Adds a block's hash and transaction ids. If a sorted section (run) of the index ends with this block,
    /// it returns that section's encoding.
    pub(super) fn after(&mut self, block: &Block, last: Height) -> Option<Vec<u8>> {
        self.0.extend(ids(block).map(|id| (prefix(id), block.header.height)));
        (self.0.len() as u64 >= RUN_ENTRIES || block.header.height == last).then(|| {
            self.0.sort_unstable();
            self.0.drain(..).flat_map(|(id, height)| id.into_iter().chain(height.0.to_le_bytes())).collect()
        })
    }
}
