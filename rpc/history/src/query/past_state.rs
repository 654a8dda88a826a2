//! [`PastState`], the state at any indexed height.

use super::Query;
use crate::error::{HistoryError, Result};
use crate::keys::{Table, damaged};
use crate::past_tree;
use crate::store::Store;
use quorate_rpc_types::state::After;
use quorate_types::codec::List;
use quorate_types::proof::{Content, EntryProof, HexEncoded, Proof};
use quorate_types::state::tree::{Digest, Prefix};
use quorate_types::state::{
    BALANCES_MAX, Holdings, StateError, StateKey, StateReader, StateValue, value_hash,
};
use quorate_types::{AccountId, AssetId, Header, Height, StateRoot};
use std::cell::RefCell;
use std::collections::BTreeSet;

/// The maximum number of assets that an account can ever have held for its past balances to be listed.
const EVER_HELD_MAX: usize = 10_000;

/// The state after one block. It records the keys that are read, so that they can be proven.
#[derive(Debug)]
pub struct PastState<'a> {
    query: &'a Query<'a>,
    store: &'a Store,
    /// The height and time of the block.
    pub after: After,
    /// The header of the block, or `None` for the state with which the index starts.
    pub header: Option<Header>,
    read: RefCell<BTreeSet<StateKey>>,
}

impl Query<'_> {
    /// Returns the state after the block at `height`.
    ///
    /// # Errors
    /// Fails if the history is not indexed, or if the height is pruned, not indexed yet or above the height of this query.
    pub fn state_at(&self, height: Height) -> Result<PastState<'_>> {
        let store = self.past()?;
        if height > self.height {
            return Err(HistoryError::Behind { wanted: height, height: self.height });
        }
        self.indexed_up_to(height)?;
        self.check_kept(Some(store), height)?;
        let header = self.indexed_header(store, height).ok();
        let time =
            header.as_ref().map_or_else(|| self.time_of(Some(store), height), |it| Ok(it.timestamp_ms));
        let after = After { height, timestamp_ms: time? };
        Ok(PastState { query: self, store, after, header, read: RefCell::default() })
    }
}

impl PastState<'_> {
    /// Returns a result only if the height was not pruned while it was read.
    fn kept<T>(&self, result: Result<T>) -> Result<T> {
        self.query.check_kept(Some(self.store), self.after.height)?;
        self.store.note_damage(result)
    }

    fn value(&self, key: &StateKey) -> Result<Option<StateValue>> {
        let indexed = self.query.indexed.as_ref().map_or(self.after.height, |indexed| indexed.height);
        let bytes = self.kept(self.store.state_version(key.hash().0, self.after.height, indexed))?;
        let version = (!bytes.is_empty()).then(|| self.store.decode::<(Digest, StateValue)>(&bytes));
        Ok(version.transpose()?.map(|(_, value)| value))
    }

    pub(super) fn root(&self) -> Result<StateRoot> {
        Ok(StateRoot(self.kept(past_tree::node(self.store, &Prefix::ROOT, self.after.height))?.0))
    }

    /// Proves every entry that was read so far under `root`.
    pub(super) fn entry_proofs(&self, root: StateRoot) -> Result<Vec<EntryProof>> {
        let prove = |key: &StateKey| {
            let value = self.value(key)?;
            let path = past_tree::prove(self.store, &key.hash(), self.after.height)?;
            let expected = value.as_ref().map(|value| value_hash(key, value));
            if path.verify(&root.0, &key.hash()).ok() != Some(expected) {
                return Err(damaged("a past entry does not match the state root"));
            }
            Ok(EntryProof {
                key: HexEncoded(key.clone()),
                value: value.map(HexEncoded),
                path: HexEncoded(path),
            })
        };
        self.kept(self.read.borrow().iter().map(prove).collect())
    }

    /// Proves every entry that was read so far. Returns `None` at height 0, which has no certificate.
    ///
    /// # Errors
    /// Fails if the block is pruned, if the index is damaged, or if no entry or too many were read.
    pub fn prove(&self) -> Result<Option<Proof>> {
        if self.after.height == Height::ZERO {
            return Ok(None);
        }
        let block = self.query.certified(self.after.height)?;
        let entries = List::new(self.entry_proofs(block.result.state_root)?);
        let entries = entries.map_err(|error| HistoryError::State(error.to_string()))?;
        Ok(Some(Proof { block, content: Content::State(entries) }))
    }
}

impl StateReader for PastState<'_> {
    fn chain_id(&self) -> Option<quorate_types::ChainId> {
        Some(self.store.coverage().chain)
    }

    fn get(&self, key: &StateKey) -> std::result::Result<Option<StateValue>, StateError> {
        self.read.borrow_mut().insert(key.clone());
        Ok(self.value(key)?)
    }
}

impl Holdings for PastState<'_> {
    fn held(&self, account: AccountId) -> std::result::Result<BTreeSet<AssetId>, StateError> {
        let key = |asset: [u8; 32]| Table::EverHeld.key(&[&account.0, &asset]);
        let mut held = BTreeSet::new();
        // If this cuts the list short, the account's count of holdings reveals it and the query fails.
        for (key, _) in self.store.scan(&key([0; 32]), &key([0xff; 32]), false, EVER_HELD_MAX)? {
            let asset = AssetId(key.last_chunk().copied().unwrap_or_default());
            if held.len() < BALANCES_MAX && self.value(&StateKey::Balance(account, asset))?.is_some() {
                held.insert(asset);
            }
        }
        Ok(held)
    }
}
