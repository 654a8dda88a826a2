//! The state and index entries that a commit writes into the store. They are absolute values, so writing them
//! twice is harmless.

use crate::error::StoreError;
use crate::journal_records::CommitRef;
use crate::options::IndexLevel;
use crate::store::{Index, Table};
use arrayvec::ArrayVec;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_journal::Position;
use quorate_types::block::Block;
use quorate_types::codec::{decode, encode};
use quorate_types::crypto::Domain;
use quorate_types::ids::{AccountId, BlockHash, Epoch, Height};
use quorate_types::receipt::{Receipt, accounts_of};
use quorate_types::state::tree::ValueHash;
use quorate_types::state::{Changes, StateKey, StateValue};
use quorate_types::validator::ValidatorSet;
use std::cmp::Ordering;

/// A key of the store's index tables.
pub(super) type IndexKey = (Table, Vec<u8>);
/// Maximum key length in the index files, in bytes. The longest key is an account, a height and an index in
/// the block.
pub(super) const RUN_KEY_BYTES_MAX: usize = 44;
/// Maximum value length in the index files, in bytes. The longest value is a height and an index in the
/// block.
const RUN_VALUE_BYTES_MAX: usize = 12;

/// A key in one of the indexes that are stored as sorted files (runs). Each transaction has several, so keys
/// and values are stored inline to avoid allocations.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct RunKey {
    pub(super) index: Index,
    pub(super) key: ArrayVec<u8, RUN_KEY_BYTES_MAX>,
}
/// A value in one of the indexes that are stored as sorted files (runs).
pub(super) type RunValue = ArrayVec<u8, RUN_VALUE_BYTES_MAX>;

impl RunKey {
    /// Creates a key from at most [`RUN_KEY_BYTES_MAX`] bytes.
    pub(super) fn new(index: Index, key: &[u8]) -> Self {
        Self { index, key: key.iter().copied().collect() }
    }
}

/// Orders keys by index and then by bytes. Keys start with a hash, so the first eight bytes usually decide.
impl Ord for RunKey {
    fn cmp(&self, other: &Self) -> Ordering {
        let words = self.key.first_chunk().zip(other.key.first_chunk());
        let by_word =
            words.map_or(Ordering::Equal, |(a, b)| u64::from_be_bytes(*a).cmp(&u64::from_be_bytes(*b)));
        self.index.cmp(&other.index).then(by_word).then_with(|| self.key.cmp(&other.key))
    }
}

impl PartialOrd for RunKey {
    fn partial_cmp(&self, other: &Self) -> Option<Ordering> {
        Some(self.cmp(other))
    }
}

/// A committed block's hash, and the journal positions of its body and its commit record.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct BlockPlace {
    pub(super) hash: BlockHash,
    pub(super) body: Position,
    pub(super) commit: Position,
}

/// The height of a committed transaction's block, and its index in that block.
#[derive(Clone, Copy, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct TransactionPlace {
    pub(super) height: Height,
    pub(super) index: u32,
}

/// The first height of an epoch, and its validator set.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct EpochStart {
    pub(super) first: Height,
    pub(super) validators: ValidatorSet,
}

/// Returns the next epoch and its validator set, if these changes end an epoch (rule R45 in `docs/internals/protocol.md`).
pub(super) fn next_epoch(changes: &Changes) -> Option<(Epoch, &ValidatorSet)> {
    match changes.value(&StateKey::Validators) {
        Some(StateValue::Validators(epoch, validators)) => Some((*epoch, validators)),
        _ => None,
    }
}

/// The parts of a commit that the indexes need.
#[derive(Clone, Copy, Debug)]
pub(super) struct Commit<'a> {
    pub(super) record: CommitRef<'a>,
    /// The position of the commit record in the journal.
    pub(super) position: Position,
    pub(super) block: &'a Block,
}

/// Returns a commit's entries for the block and epoch tables: the block's location, and the start of a new
/// epoch if it ends one.
pub(super) fn index_entries(commit: &Commit<'_>) -> Vec<(IndexKey, Option<Vec<u8>>)> {
    let Commit { record, position, block } = commit;
    let mut entries = Vec::with_capacity(2);
    if let Some((epoch, validators)) = next_epoch(record.changes) {
        entries.push(epoch_entry(epoch, record.height.next(), validators));
    }
    let place = BlockPlace { hash: block.hash(), body: record.body, commit: *position };
    entries.push(((Table::Blocks, record.height.0.to_be_bytes().to_vec()), Some(encode(&place))));
    entries
}

impl Commit<'_> {
    /// Returns the committed block's entries for the indexes that are stored as sorted files (see
    /// [`run_entries`]).
    pub(super) fn run_entries(&self, level: IndexLevel) -> Vec<(RunKey, RunValue)> {
        run_entries(self.record.block, self.block, self.record.receipts, level)
    }
}

/// Returns the entries of a block in the indexes that are stored as sorted files (runs), in ascending order
/// of key.
pub(super) fn run_entries(
    hash: BlockHash,
    block: &Block,
    receipts: &[Receipt],
    level: IndexLevel,
) -> Vec<(RunKey, RunValue)> {
    let height = block.header.height;
    let mut entries = vec![hash_entry(hash, height)];
    if level == IndexLevel::None {
        return entries;
    }
    entries.reserve(3 * block.transactions.len());
    for (transaction, index) in block.transactions.iter().zip(0u32..) {
        let place: RunValue = encode(&TransactionPlace { height, index }).into_iter().collect();
        if let Some(hash) = transaction.ethereum_raw().map(quorate_types::Word::keccak) {
            entries.push((RunKey::new(Index::Transactions, &hash.0), place.clone()));
        }
        entries.push((RunKey::new(Index::Transactions, &transaction.id().0), place));
        let receipt = receipts.get(index as usize);
        if let Some(receipt) = receipt.filter(|_| level == IndexLevel::Full) {
            let accounts = accounts_of(transaction, receipt).into_iter();
            let keys = accounts.map(|account| history_key(account, height, index));
            entries.extend(keys.map(|key| (RunKey::new(Index::History, &key), RunValue::new())));
        }
    }
    entries.sort_unstable_by(|one, other| one.0.cmp(&other.0));
    entries
}

/// Returns a block's entry in [`Index::Hashes`].
pub(super) fn hash_entry(hash: BlockHash, height: Height) -> (RunKey, RunValue) {
    (RunKey::new(Index::Hashes, &hash.0), encode(&height).into_iter().collect())
}

/// Builds a key of the index of accounts' transaction histories from an account, a height and an index in the
/// block. An account's keys sort in commit order.
pub(super) fn history_key(account: AccountId, height: Height, index: u32) -> [u8; RUN_KEY_BYTES_MAX] {
    let mut key = [0; RUN_KEY_BYTES_MAX];
    key[..32].copy_from_slice(&account.0);
    key[32..40].copy_from_slice(&height.0.to_be_bytes());
    key[40..].copy_from_slice(&index.to_be_bytes());
    key
}

/// Decodes the block height and the transaction's index in that block from a key of [`Index::History`].
pub(super) fn history_place(key: &[u8]) -> Option<(Height, u32)> {
    let (height, index) = key.get(32..)?.split_at_checked(8)?;
    Some((Height(u64::from_be_bytes(height.try_into().ok()?)), u32::from_be_bytes(index.try_into().ok()?)))
}

pub(super) fn epoch_entry(
    epoch: Epoch,
    first: Height,
    validators: &ValidatorSet,
) -> (IndexKey, Option<Vec<u8>>) {
    let start = EpochStart { first, validators: validators.clone() };
    ((Table::Epochs, epoch.0.to_be_bytes().to_vec()), Some(encode(&start)))
}

/// Returns the entry for a balance's state key in the index of each account's assets, or `None` for other
/// keys. If `held` is false, the entry is a removal.
pub(super) fn holding(key: &StateKey, held: bool) -> Option<(IndexKey, Option<Vec<u8>>)> {
    let StateKey::Balance(account, asset) = key else { return None };
    Some(((Table::Holdings, [account.0, asset.0].concat()), held.then(Vec::new)))
}

/// A state entry's bytes in the store.
pub(super) fn state_entry(key: &StateKey, value: &StateValue) -> Vec<u8> {
    encode(&(key, value))
}

/// Decodes the value from the bytes that [`state_entry`] produces. Returns `None` if they are invalid or hold
/// another key.
pub(super) fn state_value(key: &StateKey, entry: &[u8]) -> Option<StateValue> {
    let (found, value) = decode::<(StateKey, StateValue)>(entry).ok()?;
    (found == *key).then_some(value)
}

/// Computes the value hash of a state entry directly from its stored bytes, without decoding them.
pub(super) fn state_value_hash(entry: &[u8]) -> ValueHash {
    // For an entry of the usual size, hashing one buffer takes half the time of an incremental hasher.
    ValueHash(blake3::hash(&[Domain::StateValue.tag(), entry].concat()).into())
}

/// Decodes the value of an index entry, if there is one. A value that cannot be decoded is reported as
/// damage.
pub(super) fn decoded<T: BorshDeserialize>(
    bytes: Option<Vec<u8>>,
    index: &'static str,
    key: &[u8],
) -> Result<Option<T>, StoreError> {
    let Some(bytes) = bytes else { return Ok(None) };
    let damaged = |_| StoreError::Damaged { table: index, key: hex::encode(key) };
    decode(&bytes).map(Some).map_err(damaged)
}
