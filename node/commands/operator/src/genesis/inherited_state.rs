//! Summarises the state that a chain inherits from its predecessor in a disaster recovery, or from an imported Ethereum chain.
//! That state is in a separate file, and not in the genesis document.

use crate::error::Error;
use quorate_genesis::{Genesis, GenesisAccount, Inheritance, Predecessor};
use quorate_rpc_client::types::proposals::differences;
use quorate_types::Amount;
use quorate_types::contracts::ContractSettings;
use quorate_types::state::{
    ContractReader, Roles, StateError, StateKey, StateReader, StateValue, block_interval_ms, code_bytes_max,
};
use serde::Serialize;
use serde_json::{Value, json};
use std::collections::BTreeMap;

/// The results of creating or checking a successor chain that its genesis document does not contain.
pub(super) struct InheritedState {
    /// The protocol version of the inherited state.
    pub rules: u16,
    /// The number of inherited accounts.
    pub accounts: usize,
    /// The sum of the inherited balances in the native asset.
    pub supply: Amount,
    /// Whether the document was verified against the old ledger and the surviving validators' final signed statements.
    pub is_derived: bool,
    /// Whether the file with the old chain's blocks exists and was verified.
    pub has_history: bool,
    /// The parameters that differ from the old chain's, each with its old and its new value.
    pub changed_parameters: BTreeMap<String, [Value; 2]>,
    /// The roles and settings in the state, if the chain was imported from an Ethereum chain.
    pub imported: Option<ImportedSettings>,
}

impl InheritedState {
    pub(super) fn of(
        genesis: &Genesis,
        inheritance: Inheritance,
        is_derived: bool,
        has_history: bool,
    ) -> Result<Self, Error> {
        let changed = differences(&json!(inheritance.parameters()), &json!(genesis.parameters()));
        let rules = inheritance.rules();
        let state = genesis.inherit(inheritance)?;
        let is_import = genesis.predecessor().is_some_and(Predecessor::is_import);
        let imported =
            is_import.then(|| ImportedSettings::read(&state.entries)).transpose().map_err(Error::other)?;
        let balances = state.entries.values().filter_map(|value| match value {
            StateValue::Account(account) => Some(account.balance.0),
            _ => None,
        });
        let accounts = balances.clone().count();
        let supply = Amount(balances.fold(0, u128::saturating_add));
        let changed_parameters = changed.into_iter().collect();
        Ok(Self { rules, accounts, supply, is_derived, has_history, changed_parameters, imported })
    }
}

/// The roles and settings with which an imported chain starts.
#[derive(Clone, Debug, Serialize)]
pub(super) struct ImportedSettings {
    /// The contract mode and the EVM chain id.
    #[serde(flatten)]
    pub contracts: ContractSettings,
    /// The limit on a contract's code, in bytes.
    #[serde(rename = "code_bytes_max")]
    pub code_bytes: usize,
    /// The minimum block interval in milliseconds.
    pub block_interval_ms: u64,
    /// The address, balance and roles of each account that has a role other than `member`.
    pub roles: Vec<GenesisAccount>,
}

struct Entries<'a>(&'a BTreeMap<StateKey, StateValue>);

impl StateReader for Entries<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.0.get(key).cloned())
    }
}

impl ImportedSettings {
    pub(crate) fn read(entries: &BTreeMap<StateKey, StateValue>) -> Result<Self, StateError> {
        let mut roles = Vec::new();
        for entry in entries {
            if let (StateKey::Account(address), StateValue::Account(account)) = entry
                && !Roles::MEMBER.has(account.roles)
            {
                let member = GenesisAccount::member(*address, account.balance);
                roles.push(GenesisAccount { roles: account.roles, ..member });
            }
        }
        let state = Entries(entries);
        Ok(Self {
            contracts: state.contracts_entry()?.settings,
            code_bytes: code_bytes_max(&state)?,
            block_interval_ms: block_interval_ms(&state)?,
            roles,
        })
    }
}
