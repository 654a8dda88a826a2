//! Blocks, block headers and execution results.
//!
//! A header does not contain the view, so a block that is proposed again in a later view keeps its hash. It
//! does not contain the block's own execution result either, because validators order a block while they
//! execute it. The block's commit certificate and the next block's header commit to that result.

use crate::codec::List;
use crate::crypto::{Domain, hash};
use crate::ids::{
    BlockHash, Epoch, Height, MerkleRoot, ResultHash, StateRoot, TimestampMs, ValidatorIndex,
    ValidatorSetHash,
};
use crate::merkle;
use crate::transaction::Transaction;
use borsh::{BorshDeserialize, BorshSerialize};
use serde::{Deserialize, Serialize};

/// Hard limit on the number of transactions in a block. The chain parameters can set a lower limit.
pub const BLOCK_TRANSACTIONS_MAX: usize = 20_000;
/// Hard limit on the total size of a block's transactions, in bytes. The chain parameters can set a lower
/// limit.
pub const BLOCK_BYTES_MAX: usize = 3 * 1024 * 1024;
/// The first protocol version. [`crate::rules::ProtocolVersion::of`] knows the later ones.
pub const PROTOCOL_VERSION: u16 = 1;

/// A block header. The hash of the header is the block's hash.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct Header {
    /// The protocol version under which the block is validated and executed.
    pub version: u16,
    /// The block's position in the chain, starting at 1.
    pub height: Height,
    /// The epoch whose validator set certifies the block.
    pub epoch: Epoch,
    /// The hash of the previous block, or the chain id if this is the first block.
    pub parent: BlockHash,
    /// The time at which the block was first proposed, in Unix milliseconds. It is later than the previous
    /// block's time.
    pub timestamp_ms: TimestampMs,
    /// The Merkle root of the ids of the block's transactions.
    pub transactions_root: MerkleRoot,
    /// The number of transactions in the block.
    pub transaction_count: u32,
    /// The hash of the previous block's execution result.
    pub parent_result: ResultHash,
    /// The index of the validator that first proposed the block.
    pub proposer: ValidatorIndex,
}

impl Header {
    /// Returns the block's hash.
    #[must_use]
    pub fn hash(&self) -> BlockHash {
        BlockHash(hash(Domain::Header, self))
    }
}

/// A block, consisting of a header and the transactions that the header commits to.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Block {
    /// The block's header.
    pub header: Header,
    /// The block's transactions, in execution order.
    pub transactions: List<Transaction, 0, BLOCK_TRANSACTIONS_MAX>,
}

impl Block {
    /// Returns the block's hash, which is the hash of its header.
    #[must_use]
    pub fn hash(&self) -> BlockHash {
        self.header.hash()
    }

    /// Returns whether the transactions match the count and the Merkle root in the header.
    #[must_use]
    pub fn is_bound(&self) -> bool {
        self.transactions.len() == self.header.transaction_count as usize
            && transactions_root(&self.transactions) == self.header.transactions_root
    }
}

/// Computes the Merkle root of the ids of the given transactions.
#[must_use]
pub fn transactions_root(transactions: &[Transaction]) -> MerkleRoot {
    let ids: Vec<_> = transactions.iter().map(|t| t.id().0).collect();
    merkle::root(&ids)
}

/// The execution result of a block. Every Commit vote for the block and the next block's header contain its
/// hash.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
pub struct BlockResult {
    /// The Merkle root of the state after the block.
    pub state_root: StateRoot,
    /// The Merkle root of the hashes of the block's receipts.
    pub receipts_root: MerkleRoot,
    /// The hash of the validator set that certifies the next block.
    pub next_set_hash: ValidatorSetHash,
}

impl BlockResult {
    /// Returns the hash of the execution result.
    #[must_use]
    pub fn hash(&self) -> ResultHash {
        ResultHash(hash(Domain::Result, self))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn golden_header_bytes() {
        let header = Header {
            version: 1,
            height: Height(2),
            epoch: Epoch(3),
            parent: BlockHash([4; 32]),
            timestamp_ms: TimestampMs(5),
            transactions_root: MerkleRoot([6; 32]),
            transaction_count: 7,
            parent_result: ResultHash([8; 32]),
            proposer: ValidatorIndex(9),
        };
        let expected = [
            &1u16.to_le_bytes()[..],
            &2u64.to_le_bytes(),
            &3u64.to_le_bytes(),
            &[4; 32],
            &5u64.to_le_bytes(),
            &[6; 32],
            &7u32.to_le_bytes(),
            &[8; 32],
            &9u16.to_le_bytes(),
        ]
        .concat();
        assert_eq!(crate::codec::encode(&header), expected);
        let tagged = [&b"quorate/header/1\0"[..], &expected].concat();
        assert_eq!(header.hash().0, *blake3::hash(&tagged).as_bytes());
    }
}
