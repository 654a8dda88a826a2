//! A block whose transactions are known to match its header.

use borsh::io::{Read, Result as IoResult, Write};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::invalid;
use quorate_types::{Block, BlockHash, Header, Height};
use std::sync::Arc;

/// A block whose transactions are known to match its header, together with its cached hash.
///
/// Cloning is cheap because the block is reference-counted. This type is unrelated to the final signed statements
/// of the [`disaster_recovery`](crate::disaster_recovery) module.
#[derive(Clone, Debug)]
pub struct SealedBlock {
    hash: BlockHash,
    block: Arc<Block>,
}

impl SealedBlock {
    /// Checks and wraps a block. Returns `None` if the block's transactions do not match its header.
    #[must_use]
    pub fn new(block: Block) -> Option<Self> {
        block.is_bound().then(|| Self { hash: block.hash(), block: Arc::new(block) })
    }

    /// Returns the block hash, which is the hash of the header.
    #[must_use]
    pub const fn hash(&self) -> BlockHash {
        self.hash
    }

    /// Returns the height of the block.
    #[must_use]
    pub fn height(&self) -> Height {
        self.block.header.height
    }

    /// Returns the header of the block.
    #[must_use]
    pub fn header(&self) -> &Header {
        &self.block.header
    }

    /// Returns the complete block, with its header and transactions.
    #[must_use]
    pub const fn block(&self) -> &Arc<Block> {
        &self.block
    }
}

impl PartialEq for SealedBlock {
    fn eq(&self, other: &Self) -> bool {
        self.hash == other.hash
    }
}

impl Eq for SealedBlock {}

impl BorshSerialize for SealedBlock {
    fn serialize<W: Write>(&self, writer: &mut W) -> IoResult<()> {
        self.block.serialize(writer)
    }
}

impl BorshDeserialize for SealedBlock {
    fn deserialize_reader<R: Read>(reader: &mut R) -> IoResult<Self> {
        let block = Block::deserialize_reader(reader)?;
        Self::new(block).ok_or_else(|| invalid("the block's transactions do not match its header"))
    }
}
