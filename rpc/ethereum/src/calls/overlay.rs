//! The state that a call sees: a committed state with the request's overrides.
//! Numbers such as C18 name the rules in `docs/internals/contracts.md`.

use super::request::AccountOverride;
use crate::error::{Error, Result};
use crate::workers::Deadline;
use quorate_access::AccountLimit;
use quorate_ledger::Reader;
use quorate_types::contracts::AssetSlot;
use quorate_types::state::{
    Account, ContractReader, Holding, Roles, StateError, StateKey, StateReader, StateValue, code_bytes_max,
    code_entries, evm_account,
};
use quorate_types::{AccountId, Address, Amount, AssetId, BlockHash, Nonce, Word};
use std::collections::{BTreeMap, BTreeSet};

pub(crate) struct Overlay<'a> {
    base: &'a dyn StateReader,
    entries: BTreeMap<StateKey, Option<StateValue>>,
    /// The addresses whose committed storage is hidden.
    cleared: BTreeSet<Address>,
    /// The ledger whose latest state supplies the address links that `base` lacks. A link maps an Ethereum
    /// address to the Quorate account or asset that owns it.
    pub(super) links: Option<&'a Reader>,
    /// The accounts to which the credential is limited, and the ledger whose latest state decides what that limit
    /// covers.
    limit: Option<(&'a AccountLimit, &'a Reader)>,
    /// The time after which state reads fail, which is the only way to stop a running call.
    deadline: Deadline,
}

impl<'a> Overlay<'a> {
    pub(crate) const fn new(base: &'a dyn StateReader, deadline: Deadline) -> Self {
        Self { base, entries: BTreeMap::new(), cleared: BTreeSet::new(), links: None, limit: None, deadline }
    }

    /// Records a block's hash in the simulated state, as the start of the next block would (C18).
    pub(super) fn record_block(&mut self, number: u64, hash: BlockHash) {
        // The state keeps the last 256 hashes, each under the lowest byte of its block number.
        let key = StateKey::RecentBlock(number.to_le_bytes()[0]);
        self.entries.insert(key, Some(StateValue::RecentBlock(number, hash)));
    }

    /// Makes the asset balances of the accounts that `limit` does not cover read as zero. A transfer to a new holder costs more
    /// gas, so an estimate or a gas limit would otherwise show who holds an asset. The estimate suffices for any receiver.
    pub(super) const fn hide_other_balances(&mut self, limit: &'a AccountLimit, reader: &'a Reader) {
        self.limit = Some((limit, reader));
    }

    /// Returns the committed balance entry of `holder` at `key`, without its amount if that is hidden.
    fn balance(&self, key: &StateKey, holder: AccountId) -> Result<Option<StateValue>, StateError> {
        let mut entry = self.base.get(key)?;
        if let (Some(StateValue::Balance(holding)), Some((limit, reader))) = (&mut entry, self.limit)
            && !limit.covers(reader, holder)?
        {
            holding.amount = Amount(0);
        }
        Ok(entry)
    }

    /// Returns the link from an Ethereum address to its Quorate account or asset, if it was made after the
    /// state on which the call runs. Links are permanent. A linked asset must exist in that earlier state.
    fn later_link(&self, address: Address) -> Result<Option<StateValue>, StateError> {
        let Some(reader) = self.links else { return Ok(None) };
        match reader.get(&StateKey::Link(address)).map_err(|error| StateError::Store(error.to_string()))? {
            Some(StateValue::Link(id)) if address.is_asset() => {
                Ok(self.base.get(&StateKey::Asset(AssetId(id.0)))?.map(|_| StateValue::Link(id)))
            }
            link => Ok(link),
        }
    }

    /// Returns the account of `owner`, or else the new account that an unknown address gets when it receives
    /// something (C22).
    fn account_or_new(&self, owner: AccountId) -> Result<Account> {
        let roles = if self.base.parameters()?.open { Roles::MEMBER } else { Roles::NONE };
        Ok(self.account_entry(owner)?.unwrap_or_else(|| Account::new(None, roles)))
    }

    /// Applies a request's storage overrides to the balances and allowances of a ledger asset that is linked
    /// to the ERC-20 address `address` (C21).
    fn apply_to_asset(&mut self, address: Address, changes: &AccountOverride) -> Result<()> {
        let invalid = |cause: &str| cannot_override(address, cause);
        let asset = self.base.linked_asset(address)?;
        let asset = asset.ok_or_else(|| invalid("no asset is linked to it at that block"))?;
        let AccountOverride { balance: None, nonce: None, code: None, state: None, state_diff } = changes
        else {
            return Err(invalid(
                "it is a native asset. Use stateDiff to override its balances and allowances",
            ));
        };
        for (slot, value) in state_diff.iter().flatten() {
            match AssetSlot::of(*slot) {
                None => self.set_slot(address, *slot, *value, address.account()),
                Some(AssetSlot::Balance(holder)) => {
                    let unlinked = || invalid(&format!("the holder {holder} is not linked to an account"));
                    let owner = self.base.address_owner(holder)?.ok_or_else(unlinked)?;
                    self.set_balance(owner, asset, capped(*value))?;
                }
                Some(_) => return Err(invalid(&format!("the slot {slot} of a native asset is read-only"))),
            }
        }
        Ok(())
    }

    /// Overrides an account's balance of an asset. A balance that the issuer has frozen stays frozen.
    fn set_balance(&mut self, owner: AccountId, asset: AssetId, amount: Amount) -> Result<()> {
        let key = StateKey::Balance(owner, asset);
        let frozen = match self.base.get(&key)? {
            Some(StateValue::Balance(holding)) => holding.frozen,
            _ => {
                matches!(self.base.get(&StateKey::HoldingNote(owner, asset))?, Some(StateValue::HoldingNote(note)) if note.frozen)
            }
        };
        self.entries.insert(key, Some(StateValue::Balance(Holding { amount, frozen })));
        let account = self.account_or_new(owner)?;
        self.entries.insert(StateKey::Account(owner), Some(StateValue::Account(account)));
        Ok(())
    }

    fn set_slot(&mut self, address: Address, slot: Word, value: Word, payer: AccountId) {
        let entry = (value != Word::ZERO).then_some(StateValue::Slot(value, payer));
        self.entries.insert(StateKey::Slot(address, slot), entry);
    }

    pub(super) fn apply(&mut self, address: Address, changes: &AccountOverride) -> Result<()> {
        if address.is_asset() {
            return self.apply_to_asset(address, changes);
        }
        let invalid = |cause: &str| cannot_override(address, cause);
        if changes.state.is_some() && changes.state_diff.is_some() {
            return Err(invalid("it has both state and stateDiff"));
        }
        let owner = evm_account(self.base, address)?.owner;
        let owner = owner.filter(|_| !address.is_reserved() || changes.code.is_none());
        let owner = owner.ok_or_else(|| invalid("the address is reserved for a native account"))?;
        let mut account = self.account_or_new(owner)?;
        if let Some(balance) = changes.balance {
            account.balance = capped(balance.0);
        }
        account.nonce = changes.nonce.map_or(account.nonce, |nonce| Nonce(nonce.0));
        if let Some(code) = &changes.code {
            let limit = code_bytes_max(self.base)?;
            if code.0.len() > limit {
                return Err(invalid(&format!("its code is longer than {limit} bytes")));
            }
            let hash = (!code.0.is_empty()).then(|| Word::keccak(&code.0));
            self.entries.insert(StateKey::Contract(address), hash.map(StateValue::Contract));
            if let Some(hash) = hash {
                self.entries
                    .extend(code_entries(hash, &code.0).into_iter().map(|(key, value)| (key, Some(value))));
                // The engine looks for code only on accounts without roles (C13).
                account.roles = Roles::NONE;
            }
        }
        self.entries.insert(StateKey::Account(owner), Some(StateValue::Account(account)));
        if changes.state.is_some() {
            self.cleared.insert(address);
        }
        for (slot, value) in changes.state.iter().chain(&changes.state_diff).flatten() {
            self.set_slot(address, *slot, *value, owner);
        }
        Ok(())
    }
}

fn cannot_override(address: Address, cause: &str) -> Error {
    Error::invalid_params(format!("cannot override {address}, because {cause}"))
}

/// Limits a balance to 128 bits. Tools ask for the largest word to mean "enough".
fn capped(balance: Word) -> Amount {
    Amount(balance.to_u128().unwrap_or(u128::MAX))
}

impl StateReader for Overlay<'_> {
    fn chain_id(&self) -> Option<quorate_types::ChainId> {
        self.base.chain_id()
    }

    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        if self.deadline.has_passed() {
            return Err(StateError::Store("the call has timed out".into()));
        }
        match (self.entries.get(key), key) {
            (Some(entry), _) => Ok(entry.clone()),
            (None, StateKey::Slot(address, _)) if self.cleared.contains(address) => Ok(None),
            (None, StateKey::Link(address)) => {
                self.base.get(key)?.map_or_else(|| self.later_link(*address), |link| Ok(Some(link)))
            }
            (None, StateKey::Balance(holder, _)) => self.balance(key, *holder),
            (None, _) => self.base.get(key),
        }
    }
}
