//! The JSON object for a block (rule C35 in `docs/internals/contracts.md`).
//!
//! The object lists only the transactions that `shown` returns: Ethereum ones, and native ones with a contract call or a log.

use super::bloom::{self, Bloom};
use super::objects::{InBlock, TransactionObject};
use super::transactions::{hash_of, shown};
use super::{Chain, Head};
use crate::encoding::{Data, Json, Quantity, json};
use crate::error::Result;
use alloy_rlp::Encodable;
use parking_lot::Mutex;
use quorate_ledger::CommittedBlock;
use quorate_types::contracts::{BLOCK_GAS_MAX, GAS_PER_WORK};
use quorate_types::state::StateReader;
use quorate_types::{Address, Height, Word};
use serde::Serialize;
use std::sync::{Arc, LazyLock};

// The hashes of the RLP encodings of an empty list and of an empty string.
static EMPTY_LIST_HASH: LazyLock<Word> = LazyLock::new(|| Word::keccak(&[0xc0]));
static EMPTY_TRIE_ROOT: LazyLock<Word> = LazyLock::new(|| Word::keccak(&[0x80]));

/// The number of block summaries that are cached.
const SUMMARY_SLOTS: usize = 16;

/// The form in which a block lists its transactions.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Detail {
    Header,
    Hashes,
    Full,
}

/// The parts of a block's object that need hashing. Libraries request the latest block before every transaction.
#[derive(Debug)]
struct Summary {
    height: Height,
    hashes: Vec<Word>,
    bloom: Bloom,
}

/// A cache of block summaries, in which each height has a fixed slot.
#[derive(Debug, Default)]
pub(super) struct Summaries([Mutex<Option<Arc<Summary>>>; SUMMARY_SLOTS]);

impl Summaries {
    fn of(&self, block: &CommittedBlock) -> Arc<Summary> {
        let height = block.block.header.height;
        // The lock is held while hashing, so that many subscribers compute a summary only once.
        let slot = &self.0[(height.0 % SUMMARY_SLOTS as u64) as usize];
        let mut slot = slot.lock();
        slot.take_if(|summary| summary.height != height);
        Arc::clone(slot.get_or_insert_with(|| {
            let hashes = shown(block).map(|one| hash_of(one.transaction)).collect();
            Arc::new(Summary {
                height,
                hashes,
                bloom: bloom::of_logs(shown(block).flat_map(|one| one.logs())),
            })
        }))
    }
}

#[derive(Default, Serialize)]
#[serde(rename_all = "camelCase")]
struct BlockObject {
    number: Quantity,
    hash: Word,
    parent_hash: Word,
    timestamp: Quantity,
    state_root: Word,
    transactions_root: Word,
    receipts_root: Word,
    logs_bloom: Data,
    gas_limit: Quantity,
    gas_used: Quantity,
    mix_hash: Word,
    size: Quantity,
    #[serde(skip_serializing_if = "Option::is_none")]
    transactions: Option<Json>,
    // The remaining fields are constant.
    sha3_uncles: Word,
    uncles: [Word; 0],
    miner: Address,
    difficulty: Quantity,
    total_difficulty: Quantity,
    nonce: Data<[u8; 8]>,
    extra_data: Data,
    base_fee_per_gas: Quantity,
    withdrawals_root: Word,
    withdrawals: [Word; 0],
    blob_gas_used: Quantity,
    excess_blob_gas: Quantity,
    parent_beacon_block_root: Word,
}

impl BlockObject {
    /// Returns the hash that go-ethereum computes: that of these fields as a header of the Cancun fork.
    fn computed_hash(&self) -> Word {
        let logs_bloom = self.logs_bloom.0.as_slice();
        let extra_data = self.extra_data.0.as_slice();
        let fields: [&dyn Encodable; 20] = [
            &self.parent_hash.0,
            &self.sha3_uncles.0,
            &self.miner.0,
            &self.state_root.0,
            &self.transactions_root.0,
            &self.receipts_root.0,
            &logs_bloom,
            &self.difficulty.0,
            &self.number.0,
            &self.gas_limit.0,
            &self.gas_used.0,
            &self.timestamp.0,
            &extra_data,
            &self.mix_hash.0,
            &self.nonce.0,
            &self.base_fee_per_gas.0,
            &self.withdrawals_root.0,
            &self.blob_gas_used.0,
            &self.excess_blob_gas.0,
            &self.parent_beacon_block_root.0,
        ];
        let mut bytes = Vec::new();
        alloy_rlp::encode_list::<_, dyn Encodable>(&fields, &mut bytes);
        Word::keccak(&bytes)
    }
}

pub(crate) fn gas_used(block: &CommittedBlock) -> u64 {
    shown(block).last().map_or(0, |last| last.cumulative_gas_used)
}

impl Chain {
    /// Returns the block gas limit under the current chain parameters (C16).
    pub(crate) fn gas_limit(&self) -> Result<u64> {
        let work = self.with_latest(|state| Ok(state.parameters()?.block_work_max))?;
        Ok(work.saturating_mul(GAS_PER_WORK).min(BLOCK_GAS_MAX))
    }

    pub(crate) fn block_object(&self, head: Head, height: Height, detail: Detail) -> Result<Json> {
        let empty = BlockObject {
            number: Quantity(head.number_of(height)),
            transactions_root: *EMPTY_TRIE_ROOT,
            receipts_root: *EMPTY_TRIE_ROOT,
            gas_limit: Quantity(self.gas_limit()?),
            sha3_uncles: *EMPTY_LIST_HASH,
            withdrawals_root: *EMPTY_TRIE_ROOT,
            ..BlockObject::default()
        };
        let object = match self.block(head, height)? {
            Some(block) => self.fill(empty, head, &block, detail)?,
            None => BlockObject {
                hash: Word(self.reader.chain().genesis_block().0),
                timestamp: Quantity(self.genesis_time.0 / 1_000),
                logs_bloom: Data(vec![0; size_of::<Bloom>()]),
                transactions: (detail != Detail::Header).then(|| json(&[0; 0])).transpose()?,
                ..empty
            },
        };
        // go-ethereum computes its own hash from the header, which differs from `hash`. This lets it find the block by that one.
        self.computed_hashes.remember(object.computed_hash(), height);
        json(&object)
    }

    fn fill(
        &self,
        empty: BlockObject,
        head: Head,
        block: &CommittedBlock,
        detail: Detail,
    ) -> Result<BlockObject> {
        let header = &block.block.header;
        let summary = self.summaries.of(block);
        let transactions = match detail {
            Detail::Header => None,
            Detail::Hashes => Some(json(&summary.hashes)?),
            Detail::Full => {
                let place = InBlock::new(head, header);
                let objects = shown(block).map(|one| TransactionObject::committed(place, &one));
                Some(json(&objects.collect::<Result<Vec<_>>>()?)?)
            }
        };
        let root = |root| if summary.hashes.is_empty() { *EMPTY_TRIE_ROOT } else { Word(root) };
        let bytes =
            block.block.transactions.iter().map(|transaction| transaction.bytes().len()).sum::<usize>();
        let gas_used = gas_used(block);
        Ok(BlockObject {
            hash: Word(header.hash().0),
            parent_hash: Word(header.parent.0),
            timestamp: Quantity(header.timestamp_ms.0 / 1_000),
            state_root: Word(block.result.state_root.0),
            transactions_root: root(header.transactions_root.0),
            receipts_root: root(block.result.receipts_root.0),
            logs_bloom: Data(summary.bloom.to_vec()),
            // The limit may have been higher when the block was committed.
            gas_limit: Quantity(empty.gas_limit.0.max(gas_used)),
            gas_used: Quantity(gas_used),
            mix_hash: Word(header.parent_result.0),
            size: (quorate_types::codec::encode(header).len() + bytes).into(),
            transactions,
            ..empty
        })
    }
}
