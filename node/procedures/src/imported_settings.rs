//! Reads the roles and settings of an imported chain from its first state, because its genesis document omits them.

use quorate_genesis::GenesisAccount;
use quorate_types::contracts::ContractSettings;
use quorate_types::state::{
    ContractReader, Roles, StateError, StateKey, StateReader, StateValue, block_interval_ms, code_bytes_max,
};
use serde::Serialize;
use std::collections::BTreeMap;

/// The roles and settings with which an imported chain starts.
#[derive(Clone, Debug, Serialize)]
pub struct ImportedSettings {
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
