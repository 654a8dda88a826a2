//! Converts the source chain's accounts, code and slots to state entries, and writes them as `genesis.state` (rule V16
//! in `docs/internals/version-4.md`).

use crate::choices::Choices;
use crate::error::{ImportError, Result, invalid};
use crate::kinds::is_used_by_quorate;
use crate::progress::Progress;
use crate::snapshot::Snapshot;
use crate::survey::Survey;
use crate::work::{self, Work};
use quorate_genesis::{Genesis, Inheritance, Predecessor};
use quorate_types::codec::{List, Text, encode};
use quorate_types::contracts::{PREINSTALLED, REGISTRY};
use quorate_types::ids::{MerkleRoot, ValidatorSetHash};
use quorate_types::installation::system_entries;
use quorate_types::registry::Setting;
use quorate_types::state::tree::{KeyHash, Tree, ValueHash};
use quorate_types::state::{Account, Roles, StateKey, StateValue, code_entries, value_hash};
use quorate_types::{
    Address, Amount, AssetId, BlockHash, BlockResult, ChainId, Height, Nonce, StateRoot, Word,
};
use rusqlite::params;
use std::collections::{BTreeMap, HashSet};
use std::io::Write;

/// The state entries of the new chain, in a temporary table in which SQLite sorts them.
struct Entries<'a> {
    work: &'a Work,
    progress: &'a Progress<'a>,
    count: u64,
    /// The entries of a chain without the import, which the imported ones extend or replace.
    first: BTreeMap<StateKey, StateValue>,
    stored_code: HashSet<Word>,
}

impl Entries<'_> {
    fn add(&mut self, key: &StateKey, value: &StateValue) -> Result<()> {
        self.first.remove(key);
        let mut insert = self.work.database.prepare_cached("INSERT INTO entries VALUES (?, ?, ?)")?;
        insert.execute(params![key.hash().0, value_hash(key, value).0, encode(&(key, value))])?;
        self.count += 1;
        self.progress.update(|| format!("converting the state: {} entries", self.count));
        Ok(())
    }

    fn add_account(&mut self, source: &work::Account, choices: &Choices) -> Result<()> {
        let work::Account { address, code_hash, .. } = *source;
        let key = StateKey::Account(address.account());
        let mut account = match self.first.get(&key) {
            Some(StateValue::Account(account)) => account.clone(),
            _ => Account::new(None, Roles::NONE),
        };
        if let Some(hash) = code_hash {
            if account.roles != Roles::NONE {
                return invalid(format!(
                    "{address} is a contract, which cannot have a role. Remove it from --role"
                ));
            }
            self.add(&StateKey::Contract(address), &StateValue::Contract(hash))?;
            if self.stored_code.insert(hash) {
                let entries = code_entries(hash, &choices.code(self.work, address, hash)?);
                entries.iter().try_for_each(|(key, value)| self.add(key, value))?;
            }
        } else if !is_preinstalled(address) && choices.admits(address) {
            account.roles = account.roles | Roles::MEMBER;
        }
        if code_hash.is_some() || !is_preinstalled(address) {
            account.nonce = Nonce(source.nonce);
        }
        account.balance = Amount(source.balance.saturating_to());
        self.add(&key, &StateValue::Account(account))
    }

    fn root(&self) -> Result<StateRoot> {
        let mut query =
            self.work.database.prepare("SELECT key_hash, value_hash FROM entries ORDER BY key_hash")?;
        let pairs = query.query_map([], |row| Ok((KeyHash(row.get(0)?), ValueHash(row.get(1)?))))?;
        let mut failure = None;
        let tree =
            Tree::build(pairs.map_while(|pair| pair.map_err(|error| failure = Some(error)).ok()).fuse());
        failure.map_or(Ok(()), Err)?;
        Ok(StateRoot(tree.map_err(|error| ImportError::Work(error.to_string()))?.root()))
    }
}

fn is_preinstalled(address: Address) -> bool {
    PREINSTALLED.iter().any(|(preinstalled, _)| *preinstalled == address)
}

/// Returns the entries of a new chain as they would be with these settings and this native supply.
fn first_entries(plain: &Genesis, settings: &[Setting], supply: Amount) -> BTreeMap<StateKey, StateValue> {
    let mut entries = plain.to_state().entries;
    // `Seated` entries record used consensus keys. The new chain adds them for its validators when it loads this state,
    // and rejects a key that already has one.
    entries.retain(|key, _| !matches!(key, StateKey::Seated(_)));
    entries.extend(system_entries(settings));
    if let Some(StateValue::Asset(native)) = entries.get_mut(&StateKey::Asset(AssetId::NATIVE)) {
        (native.supply, native.supply_max) = (supply, Some(supply));
    }
    entries
}

impl Snapshot {
    /// Writes the file `genesis.state` to `sink`, and returns its description for the genesis document.
    ///
    /// `plain` is the document of the same chain without the import, with contracts enabled and no balances. `survey` must be the
    /// result of [`Self::survey`] for these choices. `show` receives lines that report the progress.
    ///
    /// # Errors
    /// Fails if the survey has misfits (findings that prevent the import), if `plain` gives a role to a contract, or if
    /// a file cannot be written.
    pub fn write(
        self,
        (choices, survey): (&Choices, &Survey),
        plain: &Genesis,
        settings: &[Setting],
        mut sink: impl Write,
        show: &dyn Fn(&str),
    ) -> Result<Predecessor> {
        if !survey.misfits.is_empty() {
            return invalid("parts of the state do not fit");
        }
        let work = &self.work;
        let progress = &Progress::new(show);
        progress.show("converting the state");
        work.database
            .execute("CREATE TEMP TABLE entries (key_hash BLOB, value_hash BLOB, entry BLOB)", [])?;
        let first = first_entries(plain, settings, survey.supply);
        let mut entries = Entries { work, progress, count: 0, first, stored_code: HashSet::new() };
        // An account at an address that Quorate uses is empty, or the survey would have prevented the import.
        work.accounts(|account| {
            match choices.apply(account).filter(|account| !is_used_by_quorate(account.address)) {
                Some(account) => entries.add_account(&account, choices),
                None => Ok(()),
            }
        })?;
        for &address in choices.allowlist.iter().flatten() {
            if work.row_of(address)?.is_none() {
                entries.add_account(&work::Account { address, ..work::Account::default() }, choices)?;
            }
        }
        work.slots(|slot| match choices.drops(slot.address) {
            true => Ok(()),
            // No account's storage quota pays for an imported slot, so it names the registry (a system contract) as its
            // payer.
            false => entries.add(
                &StateKey::Slot(slot.address, slot.key),
                &StateValue::Slot(slot.value, REGISTRY.account()),
            ),
        })?;
        std::mem::take(&mut entries.first).iter().try_for_each(|(key, value)| entries.add(key, value))?;

        progress.show("writing the state file");
        // The source has no Quorate chain id, so its state root serves as one.
        let chain = ChainId(self.state_root.0);
        Inheritance::write_head(chain, entries.count, &mut sink)?;
        // All these keys have a fixed size, so their encodings sort as they do.
        work.each("SELECT entry FROM entries ORDER BY entry", |row| {
            Ok(sink.write_all(&row.get::<_, Vec<u8>>(0)?)?)
        })?;
        sink.flush()?;
        let result = BlockResult {
            state_root: entries.root()?,
            receipts_root: MerkleRoot::default(),
            next_set_hash: ValidatorSetHash::default(),
        };
        Ok(Predecessor {
            chain,
            name: Text::new("Ethereum chain").map_err(|error| ImportError::Invalid(error.0))?,
            height: Height(self.block),
            block: BlockHash(self.block_hash.unwrap_or_default().0),
            result,
            entries: entries.count,
            rules: plain.rules(),
            sealed_by: List::default(),
            // Disaster recovery always needs signed statements (seals), so 0 marks an import.
            seals_needed: 0,
            liars: 0,
        })
    }
}
