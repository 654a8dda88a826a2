//! The state changes of the block that is being executed. A transaction's changes can be rolled
//! back until it succeeds.
//!
//! Numbers such as V5 are rules in `docs/internals/version-4.md`.

use hashbrown::{DefaultHashBuilder, HashTable};
use quorate_types::codec::encode;
use quorate_types::ids::{AccountId, Amount, AssetId, ChainId, Height, OrganisationId, TimestampMs};
use quorate_types::parameters::Parameters;
use quorate_types::receipt::{Event, ExecutionError};
use quorate_types::rules::{Limits, ProtocolVersion};
use quorate_types::state::membership::{explicit_consent, is_independent, member_has_consented};
use quorate_types::state::{
    Account, Asset, Changes, Holding, HoldingNote, MembershipFlags, Organisation, RulesEntry, StateError,
    StateKey, StateReader, StateValue,
};
use quorate_types::{contracts::REGISTRY, ids::Word};
use std::hash::BuildHasher;

/// The reason why an instruction ends early.
#[derive(Debug, thiserror::Error)]
pub(super) enum Abort {
    /// The instruction failed, and the receipt reports this error.
    #[error(transparent)]
    Failed(#[from] ExecutionError),
    /// The state could not be read, so the instruction's outcome is unknown.
    #[error(transparent)]
    State(#[from] StateError),
}

/// The result of executing an instruction, or a part of one.
pub(super) type Outcome<T = ()> = Result<T, Abort>;

pub(super) fn ensure(holds: bool, error: ExecutionError) -> Outcome {
    if holds { Ok(()) } else { Err(error.into()) }
}

/// A state entry that the block has read or changed.
struct Slot {
    key: StateKey,
    /// The entry's current value, or `None` if it does not exist.
    value: Option<StateValue>,
    /// Whether the value is still that of the parent's state, because it was only read or its
    /// changes were rolled back.
    is_unchanged: bool,
}

/// An undo log record, which holds a slot's contents from before a change.
struct Undo {
    slot: usize,
    value: Option<StateValue>,
    is_unchanged: bool,
}

/// The working state while a block executes: the parent's state plus the block's changes so far.
pub(super) struct Draft<'a> {
    parent: &'a dyn StateReader,
    pub(super) rules: &'static ProtocolVersion,
    pub(super) parameters: &'a Parameters,
    pub(super) height: Height,
    pub(super) timestamp_ms: TimestampMs,
    slots: Vec<Slot>,
    /// An index from state keys to positions in `slots`. Its hash is randomly seeded, so that an
    /// attacker cannot cause collisions.
    places: HashTable<usize>,
    hasher: DefaultHashBuilder,
    /// The position in `slots` of the last entry that was loaded or changed. A step often uses one entry several times in a row.
    last_slot: usize,
    undo: Vec<Undo>,
    events: Vec<Event>,
    /// Whether a transaction in this block has changed keys, roles or a status. If so, the
    /// authorisation of later transactions is checked again, because it was validated against the
    /// parent's state.
    pub(super) authority_changed: bool,
    /// The chain setting `explicit_consent`: whether an account must explicitly agree to be managed by its
    /// organisation, instead of agreeing by its first transaction. It changes only between blocks.
    pub(super) explicit_consent: bool,
    pub(super) contracts: super::engine::BlockContext<'a>,
}

impl StateReader for Draft<'_> {
    fn chain_id(&self) -> Option<ChainId> {
        self.parent.chain_id()
    }

    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        match self.place(self.hasher.hash_one(key), key).map(|at| &self.slots[at]) {
            Some(slot) => Ok(slot.value.clone()),
            None => self.parent.get(key),
        }
    }
}

impl<'a> Draft<'a> {
    pub(super) fn new(
        parent: &'a dyn StateReader,
        rules: &'static ProtocolVersion,
        parameters: &'a Parameters,
        height: Height,
        timestamp_ms: TimestampMs,
        transactions: usize,
    ) -> Result<Self, StateError> {
        Ok(Self {
            parent,
            rules,
            parameters,
            height,
            timestamp_ms,
            // Most transactions change two entries.
            slots: Vec::with_capacity(2 * transactions),
            places: HashTable::with_capacity(2 * transactions),
            hasher: DefaultHashBuilder::default(),
            last_slot: 0,
            undo: Vec::new(),
            events: Vec::new(),
            authority_changed: false,
            explicit_consent: rules.system_contracts && explicit_consent(parent)?,
            contracts: super::engine::BlockContext::default(),
        })
    }

    /// Returns the chain id that signatures in steps cover. If the state does not provide it, execution must abort instead of
    /// producing a receipt.
    pub(super) fn required_chain_id(&self) -> Result<ChainId, StateError> {
        let problem =
            "the block has a step for private data or a setting, but its state does not provide the chain id";
        self.chain_id().ok_or_else(|| StateError::Store(problem.into()))
    }

    fn place(&self, hash: u64, key: &StateKey) -> Option<usize> {
        self.places.find(hash, |at| self.slots[*at].key == *key).copied()
    }

    /// Starts a group of changes that can be rolled back. All earlier changes become permanent.
    pub(super) fn begin(&mut self) {
        self.undo.clear();
        self.events.clear();
    }

    /// Undoes everything since [`Self::begin`].
    pub(super) fn roll_back(&mut self) {
        while let Some(Undo { slot, value, is_unchanged }) = self.undo.pop() {
            let slot = &mut self.slots[slot];
            (slot.value, slot.is_unchanged) = (value, is_unchanged);
        }
        self.events.clear();
    }

    /// Keeps all changes since [`Self::begin`], and returns their events.
    pub(super) fn finish(&mut self) -> Vec<Event> {
        self.undo.clear();
        #[expect(clippy::drain_collect, reason = "receipts stay in memory, so they get no spare capacity")]
        self.events.drain(..).collect()
    }

    pub(super) fn into_changes(self) -> Changes {
        self.slots.into_iter().filter(|slot| !slot.is_unchanged).map(|slot| (slot.key, slot.value)).collect()
    }

    pub(super) fn emit(&mut self, event: Event) {
        self.events.push(event);
    }

    pub(super) fn put(&mut self, key: StateKey, value: Option<StateValue>) -> Result<(), StateError> {
        let slot = self.slot(key)?;
        let Slot { value: now, is_unchanged, .. } = &mut self.slots[slot];
        let value = std::mem::replace(now, value);
        let is_unchanged = std::mem::take(is_unchanged);
        self.undo.push(Undo { slot, value, is_unchanged });
        Ok(())
    }

    pub(super) fn put_all(&mut self, entries: Vec<(StateKey, StateValue)>) -> Result<(), StateError> {
        entries.into_iter().try_for_each(|(key, value)| self.put(key, Some(value)))
    }

    /// Returns the position of an entry in `slots`. On first access, loads it from the parent's state.
    fn slot(&mut self, key: StateKey) -> Result<usize, StateError> {
        if self.slots.get(self.last_slot).is_none_or(|slot| slot.key != key) {
            self.last_slot = self.find_or_load(key)?;
        }
        Ok(self.last_slot)
    }

    fn find_or_load(&mut self, key: StateKey) -> Result<usize, StateError> {
        let hash = self.hasher.hash_one(&key);
        if let Some(slot) = self.place(hash, &key) {
            return Ok(slot);
        }
        let slot = self.slots.len();
        let value = self.parent.get(&key)?;
        self.places.insert_unique(hash, slot, |at| self.hasher.hash_one(&self.slots[*at].key));
        self.slots.push(Slot { key, value, is_unchanged: true });
        Ok(slot)
    }

    /// Returns an entry, and keeps it so that a following change does not read the parent's state again.
    pub(super) fn load(&mut self, key: StateKey) -> Result<Option<&StateValue>, StateError> {
        let slot = self.slot(key)?;
        Ok(self.slots[slot].value.as_ref())
    }

    /// Returns a reference to an account, or `None` if it does not exist.
    pub(super) fn account(&mut self, id: AccountId) -> Result<Option<&Account>, StateError> {
        match self.load(StateKey::Account(id))? {
            Some(StateValue::Account(account)) => Ok(Some(account)),
            _ => Ok(None),
        }
    }

    /// Returns a mutable reference to an entry, or `None` if it does not exist. An existing entry counts as changed.
    fn entry_mut(&mut self, key: StateKey) -> Result<Option<&mut StateValue>, StateError> {
        let at = self.slot(key)?;
        let slot = &mut self.slots[at];
        if slot.value.is_some() {
            let is_unchanged = std::mem::take(&mut slot.is_unchanged);
            self.undo.push(Undo { slot: at, value: slot.value.clone(), is_unchanged });
        }
        Ok(slot.value.as_mut())
    }

    /// Returns a mutable reference to an account, or `None` if it does not exist.
    pub(super) fn account_mut(&mut self, id: AccountId) -> Result<Option<&mut Account>, StateError> {
        match self.entry_mut(StateKey::Account(id))? {
            Some(StateValue::Account(account)) => Ok(Some(account)),
            _ => Ok(None),
        }
    }

    pub(super) fn put_account(&mut self, id: AccountId, account: Account) -> Result<(), StateError> {
        self.put(StateKey::Account(id), Some(StateValue::Account(account)))
    }

    pub(super) fn put_organisation(
        &mut self,
        id: OrganisationId,
        organisation: Organisation,
    ) -> Result<(), StateError> {
        self.put(StateKey::Organisation(id), Some(StateValue::Organisation(organisation)))
    }

    pub(super) fn asset(&self, id: AssetId) -> Result<Option<Asset>, StateError> {
        match self.get(&StateKey::Asset(id))? {
            Some(StateValue::Asset(asset)) => Ok(Some(asset)),
            _ => Ok(None),
        }
    }

    pub(super) fn put_asset(&mut self, id: AssetId, asset: Asset) -> Result<(), StateError> {
        self.put(StateKey::Asset(id), Some(StateValue::Asset(asset)))
    }

    /// Returns an account's balance of an asset other than the native one. It is zero if there is no entry.
    pub(super) fn holding(&self, account: AccountId, asset: AssetId) -> Result<Holding, StateError> {
        if let Some(StateValue::Balance(holding)) = self.get(&StateKey::Balance(account, asset))? {
            return Ok(holding);
        }
        let frozen =
            self.rules.holding_notes && self.holding_note(account, asset)?.is_some_and(|note| note.frozen);
        Ok(Holding { frozen, ..Holding::default() })
    }

    /// Returns the additional entry for an account's balance of an asset. It exists only if another account's quota pays for
    /// the balance entry, or if the holder is frozen without a balance.
    pub(super) fn holding_note(
        &self,
        account: AccountId,
        asset: AssetId,
    ) -> Result<Option<HoldingNote>, StateError> {
        match self.get(&StateKey::HoldingNote(account, asset))? {
            Some(StateValue::HoldingNote(note)) => Ok(Some(note)),
            _ => Ok(None),
        }
    }

    pub(super) fn membership_flags(&self, id: AccountId) -> Result<MembershipFlags, StateError> {
        match self.get(&StateKey::Standing(id))? {
            Some(StateValue::Standing(membership_flags)) => Ok(membership_flags),
            _ => Ok(MembershipFlags::default()),
        }
    }

    /// Stores an account's `MembershipFlags`, the flags that limit its organisation's power over it. No quota is
    /// charged, because an account has at most one, and an exhausted quota must not prevent a freeze.
    pub(super) fn put_membership_flags(
        &mut self,
        id: AccountId,
        membership_flags: MembershipFlags,
    ) -> Result<(), StateError> {
        let value = (membership_flags != MembershipFlags::default())
            .then_some(StateValue::Standing(membership_flags));
        self.put(StateKey::Standing(id), value)
    }

    /// Stores a number in a storage slot of the registry, the system contract for memberships and settings, for which
    /// no quota is charged (V5).
    pub(super) fn put_registry_value(&mut self, slot: [u8; 32], number: u128) -> Result<(), StateError> {
        if self.rules.system_contracts {
            self.put_registry_word(Word(slot), number.into())?;
        }
        Ok(())
    }

    pub(super) fn put_registry_word(&mut self, slot: Word, word: Word) -> Result<(), StateError> {
        let key = StateKey::Slot(REGISTRY, slot);
        let value = (word != Word::ZERO).then(|| StateValue::Slot(word, REGISTRY.account()));
        if self.get(&key)? == value { Ok(()) } else { self.put(key, value) }
    }

    /// Records the time at which a governance proposal was applied, which invalidates the validators' earlier
    /// approvals of all proposals except validator set changes.
    pub(super) fn put_decided(&mut self) -> Result<(), StateError> {
        let version = self.rules_entry()?.version;
        self.put_rules(version)
    }

    /// Sets the protocol version of the next block.
    pub(super) fn put_rules(&mut self, version: u16) -> Result<(), StateError> {
        let rules = RulesEntry { version, decided: self.timestamp_ms };
        self.put(StateKey::Rules, Some(StateValue::Rules(rules)))
    }

    /// Returns an account's balance of any asset, including the native one.
    pub(super) fn amount(&self, account: AccountId, asset: AssetId) -> Result<Amount, StateError> {
        if asset == AssetId::NATIVE {
            return Ok(self.account_entry(account)?.map_or(Amount::default(), |account| account.balance));
        }
        Ok(self.holding(account, asset)?.amount)
    }

    /// Charges a transaction's cost in work units to the quotas of an account and of its organisation.
    pub(super) fn charge_work(&mut self, id: AccountId, work: u64) -> Result<(), StateError> {
        let parameters = self.parameters;
        let at = self.timestamp_ms;
        let Some(account) = self.account_mut(id)? else { return Ok(()) };
        Limits::of_account(parameters).charge(&mut account.quota, at, work);
        let Some(key) = account.organisation else { return Ok(()) };
        let nonce = account.nonce;
        // On an open chain, an organisation does not pay for an account that has not consented to it (V7).
        if self.explicit_consent && parameters.open && !member_has_consented(self, id, nonce)? {
            return Ok(());
        }
        if let Some(StateValue::Organisation(organisation)) = self.entry_mut(StateKey::Organisation(key))? {
            Limits::of_organisation(parameters).charge(&mut organisation.quota, at, work);
        }
        Ok(())
    }

    /// Stores an entry and charges its size to the storage quota of `payer`. The size of the entry
    /// that it replaces is refunded to `payer_before`.
    pub(super) fn put_paid(
        &mut self,
        key: StateKey,
        value: Option<StateValue>,
        payer: AccountId,
        payer_before: Option<AccountId>,
    ) -> Outcome {
        if let Some(before) = payer_before
            && let Some(old) = self.get(&key)?
        {
            let bytes = entry_bytes(&key, &old);
            self.change_state_bytes(before, |held, _| Some(held.saturating_sub(bytes)))?;
        }
        if let Some(value) = &value {
            self.charge_state(payer, 0, entry_bytes(&key, value))?;
        }
        Ok(self.put(key, value)?)
    }

    /// Replaces a charge of `before` bytes with one of `after` bytes in an account's storage quota.
    pub(super) fn charge_state(&mut self, id: AccountId, before: u64, after: u64) -> Outcome {
        let change = |held: u64, limits: Limits| {
            let now = held.saturating_sub(before).checked_add(after)?;
            (after <= before || now <= limits.state_bytes).then_some(now)
        };
        if self.change_state_bytes(id, change)? { Ok(()) } else { Err(ExecutionError::StateQuota.into()) }
    }

    /// Charges an organisation's storage quota for the bytes that a joining account has already stored.
    pub(super) fn charge_organisation(&mut self, id: OrganisationId, bytes: u64) -> Outcome {
        let Some(mut organisation) = self.organisation_entry(id)? else { return Ok(()) };
        let held = organisation.quota.state_bytes.saturating_add(bytes);
        if held > Limits::of_organisation(self.parameters).state_bytes {
            return Err(ExecutionError::StateQuota.into());
        }
        organisation.quota.state_bytes = held;
        Ok(self.put_organisation(id, organisation)?)
    }

    /// Applies `change` to the storage usage of an account and of its organisation. Returns `false`
    /// and changes nothing if the account does not exist or `change` rejects either update.
    fn change_state_bytes(
        &mut self,
        id: AccountId,
        change: impl Fn(u64, Limits) -> Option<u64>,
    ) -> Result<bool, StateError> {
        let Some(mut account) = self.account_entry(id)? else { return Ok(false) };
        let Some(held) = change(account.quota.state_bytes, Limits::of_account(self.parameters)) else {
            return Ok(false);
        };
        account.quota.state_bytes = held;
        if let Some(key) = account.organisation
            && let Some(mut organisation) = self.organisation_entry(key)?
        {
            let mut limits = Limits::of_organisation(self.parameters);
            // An account that has not consented counts towards the total, but is not limited by it (V7).
            if change(organisation.quota.state_bytes, limits).is_none() && is_independent(self, id, &account)?
            {
                limits.state_bytes = u64::MAX;
            }
            let Some(held) = change(organisation.quota.state_bytes, limits) else { return Ok(false) };
            organisation.quota.state_bytes = held;
            self.put_organisation(key, organisation)?;
        }
        self.put_account(id, account)?;
        Ok(true)
    }
}

/// Returns the bytes of storage quota that an entry costs, which is the size of its encoded key and value.
pub(super) fn entry_bytes(key: &StateKey, value: &StateValue) -> u64 {
    (encode(key).len() + encode(value).len()) as u64
}
