//! The initial state of a chain.

use crate::block::BlockResult;
use crate::codec::Text;
use crate::ids::{Amount, AssetId, ChainId, Epoch, StateRoot, TimestampMs};
use crate::parameters::Parameters;
use crate::receipt::receipts_root;
use crate::state::tree::{Error, Tree};
use crate::state::{Asset, AssetRules, StateKey, StateValue, value_hash};
use crate::validator::ValidatorSet;
use std::collections::BTreeMap;

/// The symbol of the native asset. The native asset has no decimals.
pub const NATIVE_SYMBOL: &str = "UNIT";

/// The state at height 0, as defined by the genesis document.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct GenesisState {
    /// The chain id, which is the hash of the genesis document.
    pub chain: ChainId,
    /// The genesis time. Every block has a later timestamp.
    pub timestamp_ms: TimestampMs,
    /// The validator set of epoch 0.
    pub validators: ValidatorSet,
    /// All state entries, including the chain parameters, the validator set and the record of used consensus
    /// keys.
    pub entries: BTreeMap<StateKey, StateValue>,
}

impl GenesisState {
    /// Creates the initial state from the entries of its accounts.
    ///
    /// This adds the chain parameters, the validator set, the record of used consensus keys and the native
    /// asset. The supply of the native asset is the sum of the accounts' balances.
    #[must_use]
    pub fn new(
        chain: ChainId,
        timestamp_ms: TimestampMs,
        validators: ValidatorSet,
        parameters: Parameters,
        mut entries: BTreeMap<StateKey, StateValue>,
    ) -> Self {
        entries.insert(StateKey::Asset(AssetId::NATIVE), StateValue::Asset(native_asset(&entries)));
        entries.insert(StateKey::Parameters, StateValue::Parameters(parameters));
        let set = StateValue::Validators(Epoch::ZERO, validators.clone());
        entries.insert(StateKey::Validators, set);
        for validator in validators.validators() {
            entries.insert(StateKey::Seated(validator.consensus), StateValue::Seated(Epoch::ZERO));
        }
        Self { chain, timestamp_ms, validators, entries }
    }

    /// Computes the execution result of height 0, whose hash is the `parent_result` of the first block.
    ///
    /// # Errors
    /// Fails only if two state keys have the same hash, which is computationally infeasible.
    pub fn result(&self) -> Result<BlockResult, Error> {
        let mut pairs: Vec<_> =
            self.entries.iter().map(|(key, value)| (key.hash(), value_hash(key, value))).collect();
        pairs.sort_unstable();
        Ok(BlockResult {
            state_root: StateRoot(Tree::build(pairs)?.root()),
            receipts_root: receipts_root(&[]),
            next_set_hash: self.validators.hash(),
        })
    }
}

/// Returns the definition of the native asset, which the `mint` and `burn` instructions reject. Its supply is
/// the sum of the genesis balances, and validation of the genesis document has ruled out an overflow.
fn native_asset(entries: &BTreeMap<StateKey, StateValue>) -> Asset {
    let supply = entries.values().fold(0u128, |supply, value| match value {
        StateValue::Account(account) => supply.saturating_add(account.balance.0),
        _ => supply,
    });
    let supply = Amount(supply);
    let symbol = Text::literal(NATIVE_SYMBOL);
    Asset {
        issuer: None,
        symbol,
        decimals: 0,
        rules: AssetRules::default(),
        supply_max: Some(supply),
        supply,
    }
}
