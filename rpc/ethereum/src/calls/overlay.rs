//! The state that a call sees: a committed state with the request's overrides.

use super::request::AccountOverride;
use crate::error::{Error, Result};
use crate::workers::Deadline;
use quorate_types::codec::Bytes;
use quorate_types::contracts::CODE_BYTES_MAX;
use quorate_types::execution::evm_account;
use quorate_types::state::{Account, Roles, StateError, StateKey, StateReader, StateValue};
use quorate_types::{Address, Amount, BlockHash, Nonce, Word};
use std::collections::{BTreeMap, BTreeSet};

pub(super) struct Overlay<'a> {
    base: &'a dyn StateReader,
    entries: BTreeMap<StateKey, Option<StateValue>>,
    /// The addresses whose committed storage is hidden.
    cleared: BTreeSet<Address>,
    /// Reads fail after this time, which is the only way to stop a running call.
    deadline: Deadline,
}

impl<'a> Overlay<'a> {
    pub(super) const fn new(base: &'a dyn StateReader, deadline: Deadline) -> Self {
        Self { base, entries: BTreeMap::new(), cleared: BTreeSet::new(), deadline }
    }

    /// Records a block's hash, as the start of the next block would (C18).
    pub(super) fn record_block(&mut self, number: u64, hash: BlockHash) {
        let key = StateKey::RecentBlock(number.to_le_bytes()[0]);
        self.entries.insert(key, Some(StateValue::RecentBlock(number, hash)));
    }

    pub(super) fn apply(&mut self, address: Address, changes: &AccountOverride) -> Result<()> {
        let invalid =
            |cause: &str| Error::invalid_params(format!("cannot override {address}, because {cause}"));
        if changes.state.is_some() && changes.state_diff.is_some() {
            return Err(invalid("it has both state and stateDiff"));
        }
        let owner = evm_account(self.base, address)?.owner;
        let owner = owner.filter(|_| !address.is_reserved() || changes.code.is_none());
        let owner =
            owner.ok_or_else(|| invalid("the address is reserved for a native account or an asset"))?;
        let mut account = self.base.account_entry(owner)?.unwrap_or_else(|| Account::new(None, Roles::NONE));
        if let Some(balance) = changes.balance {
            // Tools ask for the largest word to mean "enough".
            account.balance = Amount(balance.0.to_u128().unwrap_or(u128::MAX));
        }
        account.nonce = changes.nonce.map_or(account.nonce, |nonce| Nonce(nonce.0));
        if let Some(code) = &changes.code {
            let bytes = Bytes::new(code.0.clone());
            let bytes =
                bytes.map_err(|_| invalid(&format!("its code is longer than {CODE_BYTES_MAX} bytes")))?;
            let hash = (!code.0.is_empty()).then(|| Word::keccak(&code.0));
            self.entries.insert(StateKey::Contract(address), hash.map(StateValue::Contract));
            if let Some(hash) = hash {
                self.entries.insert(StateKey::Code(hash), Some(StateValue::Code(bytes)));
                // The engine looks for code only on accounts without roles (C13).
                account.roles = Roles::NONE;
            }
        }
        self.entries.insert(StateKey::Account(owner), Some(StateValue::Account(account)));
        if changes.state.is_some() {
            self.cleared.insert(address);
        }
        for (slot, value) in changes.state.iter().chain(&changes.state_diff).flatten() {
            let entry = (*value != Word::ZERO).then_some(StateValue::Slot(*value, owner));
            self.entries.insert(StateKey::Slot(address, *slot), entry);
        }
        Ok(())
    }
}

impl StateReader for Overlay<'_> {
    fn get(&self, key: &StateKey) -> std::result::Result<Option<StateValue>, StateError> {
        if self.deadline.has_passed() {
            return Err(StateError::Store("the call has timed out".into()));
        }
        match (self.entries.get(key), key) {
            (Some(entry), _) => Ok(entry.clone()),
            (None, StateKey::Slot(address, _)) if self.cleared.contains(address) => Ok(None),
            (None, _) => self.base.get(key),
        }
    }
}
