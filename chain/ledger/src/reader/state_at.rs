//! The state at one committed height.

use crate::error::{LedgerError, StoreError};
use crate::shared::Shared;
use crate::shared::leaves::Leaves;
use crate::store::Table;
use crate::tip::Tip;
use quorate_types::ids::{AccountId, AssetId, Height};
use quorate_types::state::tree::{Proof, Tree};
use quorate_types::state::{
    Account, BALANCES_MAX, Holding, Holdings, StateError, StateKey, StateReader, StateValue, balances,
    value_hash,
};
use std::collections::BTreeSet;
use std::sync::Arc;

/// An account at one height.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct AccountRecord {
    /// The account.
    pub account: Account,
    /// What it holds, ascending by asset; at most 1,000 are listed.
    pub balances: Vec<(AssetId, Holding)>,
    /// The height at which it was read.
    pub height: Height,
}

/// An entry, or that there is none, with what proves it under the state root of a height.
#[derive(Clone, Debug)]
pub struct StateProof {
    /// The tip at which it was read: its result holds the state root, its certificate proves that.
    pub tip: Arc<Tip>,
    /// The value; `None` if there is none.
    pub value: Option<StateValue>,
    /// From the value's hash, or its absence, up to the state root.
    pub proof: Proof,
}

/// Reads the state at one height, from any thread. Calls block on the disk. Once the height is no longer kept,
/// whatever is asked answers [`LedgerError::Pruned`].
#[derive(Clone)]
pub struct StateAt {
    shared: Arc<Shared>,
    tip: Arc<Tip>,
    tree: Tree,
}

impl std::fmt::Debug for StateAt {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("StateAt").field("height", &self.tip.height).finish()
    }
}

impl StateAt {
    /// The state at a height, or at the tip.
    pub(super) fn new(shared: &Arc<Shared>, height: Option<Height>) -> Result<Self, LedgerError> {
        let (tip, tree) = {
            let inner = shared.inner();
            let past = inner.history.at(height.unwrap_or_else(|| inner.history.last()))?;
            (Arc::clone(&past.tip), past.tree.clone())
        };
        Ok(Self { shared: Arc::clone(shared), tip, tree })
    }

    /// The height.
    #[must_use]
    pub fn height(&self) -> Height {
        self.tip.height
    }

    /// The tip as it was at this height: the block, its result, its certificate.
    #[must_use]
    pub const fn tip(&self) -> &Arc<Tip> {
        &self.tip
    }

    /// An entry.
    ///
    /// # Errors
    /// [`LedgerError::Pruned`]; else when the store fails.
    pub fn get(&self, key: &StateKey) -> Result<Option<StateValue>, LedgerError> {
        Ok(self.shared.read(Some(self.tip.height), key)?)
    }

    /// An account with its balances.
    ///
    /// # Errors
    /// As [`Self::get`].
    pub fn account(&self, id: AccountId) -> Result<Option<AccountRecord>, LedgerError> {
        let Some(StateValue::Account(account)) = self.get(&StateKey::Account(id))? else { return Ok(None) };
        let balances = self.judge(balances(self, id, &account))?;
        Ok(Some(AccountRecord { account, balances, height: self.tip.height }))
    }

    /// What reading gave. A store that lacks what must be there is damaged, and the ledger stops.
    ///
    /// # Errors
    /// As [`Self::get`].
    pub fn judge<T>(&self, read: Result<T, StateError>) -> Result<T, LedgerError> {
        match read {
            Err(StateError::Missing(what)) => {
                Err(self.shared.missing(format!("the state is incomplete: {what}")))
            }
            read => Ok(read?),
        }
    }

    /// An entry with its proof under the height's state root.
    ///
    /// # Errors
    /// As [`Self::get`]; when the store does not fit the root, it is damaged.
    pub fn prove(&self, key: &StateKey) -> Result<StateProof, LedgerError> {
        let value = self.get(key)?;
        let hash = key.hash();
        let leaves = Leaves { shared: &self.shared, height: Some(self.tip.height) };
        let proof = self.tree.prove(&leaves, &hash).map_err(|error| self.not_proven(&error.into()))?;
        let proven = proof.verify(&self.tree.root(), &hash).map_err(StateError::from)?;
        if proven != value.as_ref().map(|value| value_hash(key, value)) {
            let what = format!("the stored entry {key:?} does not match the state root");
            return Err(self.not_proven(&StateError::Tree(what)));
        }
        Ok(StateProof { tip: Arc::clone(&self.tip), value, proof })
    }

    /// Either the height was given up meanwhile, or the store is damaged.
    fn not_proven(&self, error: &StateError) -> LedgerError {
        if let Err(pruned) = self.shared.inner().history.at(self.tip.height) {
            return pruned.into();
        }
        self.shared.fail(&error.to_string());
        LedgerError::Store(StoreError::Failed(error.to_string()))
    }
}

impl StateReader for StateAt {
    fn chain_id(&self) -> Option<quorate_types::ChainId> {
        Some(self.shared.chain)
    }

    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        self.shared.read(Some(self.tip.height), key)
    }
}

/// What is indexed, what is on its way there, and what was removed since.
impl Holdings for StateAt {
    fn held(&self, id: AccountId) -> Result<BTreeSet<AssetId>, StateError> {
        let (first, last) = ([id.0, [0; 32]].concat(), [id.0, [0xff; 32]].concat());
        let asset = |key: &[u8]| key.get(32..).and_then(|asset| asset.try_into().ok()).map(AssetId);
        let mut assets = BTreeSet::new();
        {
            let (first, last) = ((Table::Holdings, first.clone()), (Table::Holdings, last.clone()));
            let inner = self.shared.inner();
            for batch in inner.batches() {
                assets.extend(batch.index_range(&first, &last).filter_map(|((_, key), _)| asset(key)));
            }
        }
        assets.extend(self.shared.inner().history.removed(self.tip.height, id));
        // Any of those may be gone from the store, or gone at this height.
        let stored = self.shared.store.range(Table::Holdings, &first, &last, BALANCES_MAX + assets.len());
        let stored = stored.inspect_err(|error| self.shared.fail(&error.to_string()));
        let stored = stored.map_err(|error| StateError::Store(error.to_string()))?;
        assets.extend(stored.iter().filter_map(|(key, _)| asset(key)));
        Ok(assets)
    }
}
