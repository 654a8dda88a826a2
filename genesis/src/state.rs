//! The state that a ledger starts with.
//!
//! The numbered rules are in `docs/internals/`: `private-data.md` (P14), `contracts.md` (C17) and `protocol.md` (R46b).

use crate::inheritance::{Inheritance, invalid_state};
use crate::{Genesis, GenesisAccount, GenesisError};
use quorate_types::codec::List;
use quorate_types::contracts::{ContractSettings, ContractsEntry};
use quorate_types::genesis::GenesisState;
use quorate_types::installation::{preinstalled_entries, system_entries};
use quorate_types::registry::Setting;
use quorate_types::state::{ADMINS_MAX, Account, Organisation, Roles, RulesEntry, StateKey, StateValue};
use quorate_types::{Epoch, Height};
use std::collections::BTreeMap;
use std::fs::File;
use std::io::BufReader;
use std::path::Path;

/// An account's entry at height 0.
fn entry(of: &GenesisAccount) -> Account {
    let account = Account::new(of.organisation, of.roles);
    Account { balance: of.balance, keys: of.keys.clone(), threshold: of.threshold, ..account }
}

impl Genesis {
    /// Returns the state at height 0 of the chain whose genesis file is `document`. After disaster recovery,
    /// the new chain's state comes from the file beside it, which is `genesis.state` for `genesis.json`.
    ///
    /// # Errors
    /// Fails if that file is missing or does not hold the state that the document names.
    pub fn load_state(&self, document: &Path) -> Result<GenesisState, GenesisError> {
        match self.load_inheritance(document)? {
            Some(inheritance) => self.inherit(inheritance),
            None => Ok(self.to_state()),
        }
    }

    /// Reads the old chain's last state from the file beside `document`. Returns `None` unless disaster
    /// recovery created this chain.
    ///
    /// # Errors
    /// Fails like [`Self::load_state`].
    pub fn load_inheritance(&self, document: &Path) -> Result<Option<Inheritance>, GenesisError> {
        let Some(old) = self.predecessor() else { return Ok(None) };
        let path = document.with_extension("state");
        let file = File::open(&path).map_err(|error| error.to_string());
        let read = file
            .and_then(|file| Inheritance::read(old, BufReader::new(file)).map_err(|error| error.to_string()));
        read.map(Some).map_err(|why| GenesisError::NotExact {
            place: path.display().to_string(),
            what: format!(
                "{why}. This chain starts from the last state of a predecessor chain, so copy that file \
                 from another member"
            ),
        })
    }

    /// Returns the state at height 0 of a successor chain, which disaster recovery creates from an old
    /// chain's last state. Accounts, nonces, balances, assets, data and quotas are kept. The parameters are
    /// those of the genesis document, which may differ from the old chain's.
    ///
    /// # Errors
    /// Fails if the document names another state or protocol version, or a consensus key that was used on the old chain.
    pub fn inherit(&self, inheritance: Inheritance) -> Result<GenesisState, GenesisError> {
        let rules = inheritance.rules();
        let Inheritance { root, mut entries, .. } = inheritance;
        if self
            .predecessor()
            .is_none_or(|old| old.result.state_root != root || !old.matches_protocol_version(rules))
        {
            return Err(invalid_state("it has another state root or another protocol version"));
        }
        // `Seat` entries describe the old validators. `Seated` entries list every consensus key that was ever used.
        entries.retain(|key, _| !matches!(key, StateKey::Seat(_)));
        // The descriptors of vaults (members' stores of private data) are signed for the old chain id, and their keys
        // may be what was lost (P14).
        entries.retain(|key, _| !matches!(key, StateKey::Vaults(_)));
        entries.values_mut().for_each(|value| self.carry_over(value));
        for seat in self.validator_set().validators() {
            if entries.insert(StateKey::Seated(seat.consensus), StateValue::Seated(Epoch::ZERO)).is_some() {
                let what = "its consensus key was already used on the predecessor chain. Create new keys in a \
                            new directory with `quorate keys new`";
                return Err(GenesisError::at(&format!("the validator descriptor of {}", &*seat.name), what));
            }
        }
        self.add_organisations(&mut entries);
        // EVM block numbers continue where the predecessor ended (C17).
        if let Some((StateValue::Contracts(entry), old)) =
            entries.get_mut(&StateKey::Contracts).zip(self.predecessor())
        {
            entry.number_offset = entry.number(old.height);
        }
        Ok(self.state_of(entries))
    }

    /// Adds the contract settings, and the preinstalled contracts if contracts are enabled.
    fn add_contracts(&self, entries: &mut BTreeMap<StateKey, StateValue>) {
        let Some(settings) = self.contracts().filter(|chosen| *chosen != ContractSettings::default()) else {
            return;
        };
        entries.insert(StateKey::Contracts, StateValue::Contracts(ContractsEntry::new(settings, 0)));
        if settings.is_enabled() {
            let existing = |id| self.accounts().iter().find(|account| account.address == id).map(entry);
            let Ok(installed) = preinstalled_entries(|id| Ok::<_, std::convert::Infallible>(existing(id)));
            entries.extend(installed);
        }
    }

    /// Adapts a state entry of the old chain to the new chain that disaster recovery creates. Heights and
    /// epochs restart, so those of the old chain become 0. Timestamps are kept.
    fn carry_over(&self, value: &mut StateValue) {
        match value {
            StateValue::Validators(..) => {
                *value = StateValue::Validators(Epoch::ZERO, self.validator_set().clone())
            }
            // The entry stays, so that a lost key of the old chain can never become a validator key again
            // (R46b).
            StateValue::Seated(epoch) => *epoch = Epoch::ZERO,
            StateValue::Parameters(parameters) => parameters.clone_from(self.parameters()),
            StateValue::Rules(rules) => rules.decided = self.timestamp_ms(),
            StateValue::Data(entry) => entry.height = Height::ZERO,
            StateValue::DataHead(head) => head.height = Height::ZERO,
            StateValue::Document(document) => document.height = Height::ZERO,
            // There is no wildcard arm, so that adding a kind of entry forces a decision here.
            StateValue::Seat(_)
            | StateValue::Admins(_)
            | StateValue::Organisation(_)
            | StateValue::Account(_)
            | StateValue::Standing(_)
            | StateValue::Balance(_)
            | StateValue::Asset(_)
            | StateValue::HoldingNote(_)
            | StateValue::DataValue(_)
            | StateValue::Contracts(_)
            | StateValue::DebitsByOthers(_)
            | StateValue::Contract(_)
            | StateValue::Code(_)
            | StateValue::Slot(..)
            | StateValue::Link(_)
            | StateValue::RecentBlock(..)
            | StateValue::Vaults(_)
            | StateValue::Collection(_)
            | StateValue::CollectionHead(_)
            | StateValue::PrivateRecord(_) => {}
        }
    }

    fn state_of(&self, entries: BTreeMap<StateKey, StateValue>) -> GenesisState {
        let chain = self.chain_id();
        let timestamp_ms = self.timestamp_ms();
        GenesisState { chain, timestamp_ms, validators: self.validator_set().clone(), entries }
    }

    fn add_organisations(&self, entries: &mut BTreeMap<StateKey, StateValue>) {
        for card in self.members() {
            let organisation = Organisation::new(card.validator.name.clone());
            // An organisation with several validators takes the name of the first one.
            let key = StateKey::Organisation(card.validator.organisation);
            entries.entry(key).or_insert(StateValue::Organisation(organisation));
        }
    }

    /// Returns the state at height 0 of a chain that starts from scratch. For a chain that disaster recovery
    /// creates, it returns an empty state, from which no ledger can start.
    /// [`Self::load_state`] handles all cases.
    #[must_use]
    pub fn to_state(&self) -> GenesisState {
        let mut entries = BTreeMap::new();
        if self.predecessor().is_some() {
            return self.state_of(entries);
        }
        self.add_organisations(&mut entries);
        for account in self.accounts() {
            entries.insert(StateKey::Account(account.address), StateValue::Account(entry(account)));
        }
        // `rules` is the protocol version.
        if self.rules() > 1 {
            let rules = RulesEntry { version: self.rules(), decided: self.timestamp_ms() };
            entries.insert(StateKey::Rules, StateValue::Rules(rules));
            let admin = |of: &&GenesisAccount| of.organisation.is_none() && of.roles.has(Roles::ADMIN);
            let admins = self.accounts().iter().filter(admin).map(|of| of.address).take(ADMINS_MAX);
            if let Ok(admins) = List::new(admins.collect()) {
                entries.insert(StateKey::Admins, StateValue::Admins(admins));
            }
        }
        self.add_contracts(&mut entries);
        if self.rules() >= 4 {
            entries.extend(system_entries(&[Setting::ExplicitConsent(true)]));
        }
        let validators = self.validator_set().clone();
        let parameters = self.parameters().clone();
        GenesisState::new(self.chain_id(), self.timestamp_ms(), validators, parameters, entries)
    }
}
