//! Computes Ethereum's state root from the work file.

use crate::error::{Result, invalid};
use crate::progress::Progress;
use crate::work::{Account, Slot, Work};
use alloy_primitives::U256;
use alloy_trie::{EMPTY_ROOT_HASH, HashBuilder, KECCAK_EMPTY, Nibbles, TrieAccount};
use quorate_types::{Address, Word};

/// The number of accounts with wrong storage that an error names.
const NAMED_ACCOUNTS: usize = 10;

/// A Merkle Patricia trie that is built from its leaves in ascending order of their keys' hashes.
#[derive(Default)]
struct Trie {
    builder: HashBuilder,
    last: Option<Word>,
}

impl Trie {
    /// Adds a leaf. Returns `false` if its key is repeated or out of order.
    fn add(&mut self, key: &[u8], value: &[u8]) -> bool {
        let hash = Word::keccak(key);
        let is_next = self.last.replace(hash) < Some(hash);
        if is_next {
            self.builder.add_leaf(Nibbles::unpack(hash.0), value);
        }
        is_next
    }

    fn root(mut self) -> Word {
        Word(self.builder.root().0)
    }
}

/// Returns an account's leaf in Ethereum's state trie.
pub(crate) fn account_leaf(account: &Account) -> Vec<u8> {
    let storage_root = account.storage_root.map_or(EMPTY_ROOT_HASH, |root| root.0.into());
    let code_hash = account.code_hash.map_or(KECCAK_EMPTY, |hash| hash.0.into());
    alloy_rlp::encode(TrieAccount::new(account.nonce, account.balance, storage_root, code_hash))
}

/// The result of hashing the work file.
struct Hashed {
    root: Word,
    /// Whether the source has listed a slot that is zero.
    has_zeros: bool,
    /// The first accounts whose storage root is not the one that the source states.
    differing: Vec<String>,
}

/// Stores the root of each account's storage. Returns whether a slot is zero.
fn store_storage_roots(work: &Work, with_zeros: bool, progress: &Progress<'_>) -> Result<bool> {
    work.database.execute("UPDATE accounts SET storage_root = NULL", [])?;
    let mut current: Option<(Address, Trie)> = None;
    let mut has_zeros = false;
    let mut count = 0_u64;
    work.sorted_slots(|Slot { address, key, value }| {
        has_zeros |= value == Word::ZERO;
        if value == Word::ZERO && !with_zeros {
            return Ok(());
        }
        if let Some((owner, trie)) = current.take_if(|(owner, _)| *owner != address) {
            work.set_storage_root(owner, trie.root())?;
        }
        let (_, trie) = current.get_or_insert_with(|| (address, Trie::default()));
        if !trie.add(&key.0, &alloy_rlp::encode(U256::from_be_bytes(value.0))) {
            return invalid(format!("the slot {key} of {address} occurs twice, so there is no state root"));
        }
        count += 1;
        progress.update(|| format!("computing the state root: {count} slots"));
        Ok(())
    })?;
    current.map_or(Ok(()), |(owner, trie)| work.set_storage_root(owner, trie.root()))?;
    Ok(has_zeros)
}

fn hash(work: &Work, with_zeros: bool, progress: &Progress<'_>) -> Result<Hashed> {
    let has_zeros = store_storage_roots(work, with_zeros, progress)?;
    let mut trie = Trie::default();
    let mut differing = Vec::new();
    work.accounts(|account| {
        let storage_root = account.storage_root.unwrap_or(Word(EMPTY_ROOT_HASH.0));
        if account.claimed_root.is_some_and(|root| root != storage_root) && differing.len() < NAMED_ACCOUNTS {
            differing.push(account.address.to_string());
        }
        if trie.add(&account.address.0, &account_leaf(&account)) {
            return Ok(());
        }
        invalid("the work file is damaged, so there is no state root. Run the command again")
    })?;
    Ok(Hashed { root: trie.root(), has_zeros, differing })
}

/// Returns the state root, after comparing it with the source block's if there is one.
pub(crate) fn verify(work: &Work, expected: Option<Word>, progress: &Progress<'_>) -> Result<Word> {
    progress.show("computing the state root");
    let Hashed { root, has_zeros, differing } = hash(work, false, progress)?;
    let Some(expected) = expected.filter(|expected| *expected != root) else { return Ok(root) };
    // Unlike Ethereum, anvil keeps slots that are zero in its trie.
    if has_zeros && hash(work, true, progress)?.root == expected {
        return Ok(expected);
    }
    let place = if differing.is_empty() {
        "An account, a balance, a nonce, code or a slot is changed, missing or added, or the state is that of another block"
            .to_owned()
    } else {
        format!("A slot is changed, missing or added in at least these contracts: {}", differing.join(", "))
    };
    invalid(format!(
        "the state that was read has the state root {root}, but the source block has {expected}. {place}. A dump omits \
         every key that the node has not recorded with --cache.preimages. In that case, use --trace-from. With \
         --trace-from, check that the file is this chain's genesis file. If it is, delete the work file"
    ))
}
