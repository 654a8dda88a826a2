//! The state at one committed height.

use crate::error::{LedgerError, StoreError};
use crate::shared::Shared;
use crate::shared::state::TreeContent;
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
    /// The account's balances, in ascending order of asset. At most 1,000 are listed.
    pub balances: Vec<(AssetId, Holding)>,
    /// The height at which the account was read.
    pub height: Height,
}

/// A state entry's value or absence, with a Merkle proof against the state root of one height.
#[derive(Clone, Debug)]
pub struct StateProof {
    /// The block at which the entry was read. Its result holds the state root, and its certificate proves
    /// that result.
    pub tip: Arc<Tip>,
    /// The value; `None` if there is none.
    pub value: Option<StateValue>,
    /// The Merkle proof from the value's hash, or from its absence, to the state root.
    pub proof: Proof,
}

/// Reads the state at one height, from any thread. Calls block on disk I/O. Once the height is no longer
/// retained, every read returns [`LedgerError::Pruned`].
#[derive(Clone, derive_more::Debug)]
#[debug("StateAt {{ height: {:?} }}", tip.height)]
pub struct StateAt {
    shared: Arc<Shared>,
    tip: Arc<Tip>,
    tree: Tree,
}

impl StateAt {
    /// Opens the state at `height`, or at the tip for `None`.
    pub(super) fn new(shared: &Arc<Shared>, height: Option<Height>) -> Result<Self, LedgerError> {
        let (tip, tree) = {
            let history = &shared.state.read().history;
            let past = history.at(height.unwrap_or_else(|| history.last()))?;
            (Arc::clone(&past.tip), past.tree.clone())
        };
        Ok(Self { shared: Arc::clone(shared), tip, tree })
    }

    /// Returns the height of this state.
    #[must_use]
    pub fn height(&self) -> Height {
        self.tip.height
    }

    /// Returns the block hash, result and certificate of this state's height.
    #[must_use]
    pub const fn tip(&self) -> &Arc<Tip> {
        &self.tip
    }

    /// Returns the value of a state entry.
    ///
    /// # Errors
    /// Returns [`LedgerError::Pruned`] if the height is no longer retained, and otherwise fails if the store
    /// cannot be read.
    pub fn get(&self, key: &StateKey) -> Result<Option<StateValue>, LedgerError> {
        Ok(self.shared.read(Some(self.tip.height), key)?)
    }

    /// An account with its balances.
    ///
    /// # Errors
    /// Fails like [`Self::get`].
    pub fn account(&self, id: AccountId) -> Result<Option<AccountRecord>, LedgerError> {
        let Some(StateValue::Account(account)) = self.get(&StateKey::Account(id))? else { return Ok(None) };
        let balances = self.convert_read(balances(self, id, &account))?;
        Ok(Some(AccountRecord { account, balances, height: self.tip.height }))
    }

    /// Converts the result of a state read into a ledger result. If a required entry is missing, the store is
    /// damaged and the ledger stops.
    ///
    /// # Errors
    /// Fails like [`Self::get`].
    pub fn convert_read<T>(&self, read: Result<T, StateError>) -> Result<T, LedgerError> {
        match read {
            Err(StateError::Missing(what)) => {
                Err(self.shared.missing(format!("the state is incomplete: {what}")))
            }
            read => Ok(read?),
        }
    }

    /// Returns a state entry with its Merkle proof under this height's state root.
    ///
    /// # Errors
    /// Fails like [`Self::get`]. A store that does not match the state root is reported as damaged.
    pub fn prove(&self, key: &StateKey) -> Result<StateProof, LedgerError> {
        let value = self.get(key)?;
        let hash = key.hash();
        let leaves = TreeContent { shared: &self.shared, height: Some(self.tip.height) };
        let proof = self.tree.prove(&leaves, &hash).map_err(|error| self.not_proven(&error.into()))?;
        let proven = proof.verify(&self.tree.root(), &hash).map_err(StateError::from)?;
        if proven != value.as_ref().map(|value| value_hash(key, value)) {
            let what = format!("the stored entry {key:?} does not match the state root");
            return Err(self.not_proven(&StateError::Tree(what)));
        }
        Ok(StateProof { tip: Arc::clone(&self.tip), value, proof })
    }

    /// Returns the error for a failed proof: `Pruned` if the height is no longer retained. Otherwise the
    /// store is damaged, and the ledger stops.
    fn not_proven(&self, error: &StateError) -> LedgerError {
        if let Err(pruned) = self.shared.state.read().history.at(self.tip.height) {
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

/// Lists the assets that an account may hold at this height. It combines the holdings index, its unwritten
/// updates, and the balances that later blocks removed.
impl Holdings for StateAt {
    fn held(&self, id: AccountId) -> Result<BTreeSet<AssetId>, StateError> {
        let first = [id.0, [0; 32]].concat();
        let last = [id.0, [0xff; 32]].concat();
        let asset = |key: &[u8]| key.get(32..).and_then(|asset| asset.try_into().ok()).map(AssetId);
        let mut assets = BTreeSet::new();
        {
            let first = (Table::Holdings, first.clone());
            let last = (Table::Holdings, last.clone());
            let inner = self.shared.inner();
            for batch in inner.batches() {
                assets.extend(batch.index_range(&first, &last).filter_map(|((_, key), _)| asset(key)));
            }
        }
        // Read extra rows, because each asset found so far may be absent from the store or at this height.
        let stored = self.shared.store.range(Table::Holdings, &first, &last, BALANCES_MAX + assets.len());
        let stored = stored.map_err(|error| self.shared.failed(error))?;
        assets.extend(stored.iter().filter_map(|(key, _)| asset(key)));
        // This comes last, because a block may remove a balance from the store at any time before it is read.
        let history = &self.shared.state.read().history;
        history.at(self.tip.height)?;
        assets.extend(history.removed(self.tip.height, id));
        Ok(assets)
    }
}
