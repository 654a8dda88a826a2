//! The operator's explicit changes to the imported state.

use crate::error::{ImportError, Result, invalid};
use crate::kinds::{HIGHEST_NONCE, Kind, is_used_by_quorate, misfit_of_code};
use crate::values::{HexBytes, Quantity};
use crate::work::{Account, Work};
use quorate_input::FileKind;
use quorate_types::{Address, Word};
use serde::Deserialize;
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::fs::File;
use std::path::Path;

/// The names that stand for all accounts with one kind of misfit (a property that prevents the import). Any member of
/// the source chain can create more of these accounts than a file can list, even in its last block.
const GROUPS: [(&str, Kind); 3] = [
    ("reserved_address", Kind::ReservedAddress),
    ("code_size", Kind::CodeSize),
    ("delegation", Kind::Delegation),
];

/// New values for an account. Its nonce stays, so that its old transactions remain invalid.
#[derive(Clone, Debug, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct Replacement {
    balance: Option<Quantity>,
    code: Option<HexBytes>,
}

/// The accounts that the operator replaces, and the keys that may send transactions.
#[derive(Clone, Debug, Default)]
pub struct Choices {
    /// The accounts to change. An account that maps to `None` is dropped.
    pub(crate) replacements: BTreeMap<Address, Option<Replacement>>,
    groups: BTreeMap<Kind, Option<Replacement>>,
    pub(crate) allowlist: Option<BTreeSet<Address>>,
    /// The wallets that get roles, which may also send.
    pub(crate) with_roles: BTreeSet<Address>,
}

/// Reads an input file of at most the size of a genesis document.
pub(crate) fn read_text(path: &Path) -> Result<String> {
    let text = File::open(path).and_then(|file| FileKind::GENESIS.read_text(&file));
    text.map_err(|error| ImportError::file(path, error))
}

fn parse_replacements(text: &str) -> Result<Choices, String> {
    let fields: BTreeMap<String, Value> =
        quorate_input::json::parse(text, FileKind::GENESIS).map_err(|error| error.to_string())?;
    let mut choices = Choices::default();
    for (name, value) in fields {
        if !value.is_null() && value.as_object().is_none_or(serde_json::Map::is_empty) {
            return Err(format!("{name}: expected null, or an object with `balance` or `code`"));
        }
        let replacement = serde_json::from_value(value).map_err(|error| format!("{name}: {error}"))?;
        if let Some((_, kind)) = GROUPS.iter().find(|(group, _)| *group == name) {
            choices.groups.insert(*kind, replacement);
            continue;
        }
        let address = name.parse().map_err(|error| {
            format!("{name:?}: {error}. Use an address, reserved_address, code_size or delegation")
        })?;
        if choices.replacements.insert(address, replacement).is_some() {
            return Err(format!("{name} occurs twice. Keep only one"));
        }
    }
    Ok(choices)
}

fn parse_allowlist(text: &str) -> Result<BTreeSet<Address>, String> {
    #[derive(Deserialize)]
    struct Permissions {
        #[serde(rename = "accounts-allowlist", alias = "accounts-whitelist")]
        accounts: Vec<String>,
    }
    let Permissions { accounts } = toml::from_str(text).map_err(|error| {
        format!("expected TOML such as accounts-allowlist = [\"0x…\"]: {}", error.message())
    })?;
    accounts.iter().map(|text| text.parse().map_err(|error| format!("{text:?}: {error}"))).collect()
}

impl Choices {
    /// Reads a JSON file of replacements by address or group, and a Besu permissions file with `accounts-allowlist`.
    ///
    /// # Errors
    /// Fails if a file cannot be read or is invalid.
    pub fn load(replacements: Option<&Path>, allowlist: Option<&Path>) -> Result<Self> {
        fn load<T>(path: &Path, parse: fn(&str) -> Result<T, String>) -> Result<T> {
            parse(&read_text(path)?)
                .map_err(|cause| ImportError::file(path, quorate_types::text::shown(&cause)))
        }
        let replaced = replacements.map(|path| load(path, parse_replacements)).transpose()?;
        let allowlist = allowlist.map(|path| load(path, parse_allowlist)).transpose()?;
        Ok(Self { allowlist, ..replaced.unwrap_or_default() })
    }

    /// Names the wallets that get roles, so that the report before the import can point out a mistyped one.
    #[must_use]
    pub fn with_roles(self, wallets: impl IntoIterator<Item = Address>) -> Self {
        Self { with_roles: wallets.into_iter().collect(), ..self }
    }

    /// Returns whether the key of this address may send transactions.
    pub(crate) fn admits(&self, address: Address) -> bool {
        self.with_roles.contains(&address) || self.allowlist.as_ref().is_none_or(|all| all.contains(&address))
    }

    /// Gives a group's replacement to those of its accounts that have none. Fails if a key that has sent transactions is dropped.
    pub(crate) fn resolve(&mut self, work: &Work) -> Result<()> {
        if self.replacements.is_empty() && self.groups.is_empty() {
            return Ok(());
        }
        let mut misfit_codes = HashMap::new();
        work.each("SELECT hash, code FROM codes", |row| {
            if let Some(kind) = misfit_of_code(&row.get::<_, Vec<u8>>(1)?) {
                misfit_codes.insert(Word(row.get(0)?), kind);
            }
            Ok(())
        })?;
        work.accounts(|Account { address, nonce, code_hash, .. }| {
            let of_code = code_hash.and_then(|hash| misfit_codes.get(&hash).copied());
            let misfit = if is_used_by_quorate(address) { Some(Kind::ReservedAddress) } else { of_code };
            if let Some(replacement) = misfit.and_then(|kind| self.groups.get(&kind)).cloned() {
                self.replacements.entry(address).or_insert(replacement);
            }
            // A key controls the account if it has no code, or only an EIP-7702 delegation.
            let is_key = misfit.map_or(code_hash.is_none(), |kind| kind == Kind::Delegation);
            if is_key && (1..=HIGHEST_NONCE).contains(&nonce) && self.drops(address) {
                return invalid(format!(
                    "--replace drops {address}, so anybody could replay its old transactions. Replace its balance or code instead"
                ));
            }
            Ok(())
        })
    }

    pub(crate) fn drops(&self, address: Address) -> bool {
        matches!(self.replacements.get(&address), Some(None))
    }

    fn new_code(&self, address: Address) -> Option<&[u8]> {
        Some(&self.replacements.get(&address)?.as_ref()?.code.as_ref()?.0)
    }

    /// Returns an account as the new chain has it, or `None` if it is dropped.
    pub(crate) fn apply(&self, mut account: Account) -> Option<Account> {
        if let Some(replacement) = self.replacements.get(&account.address) {
            account.balance = replacement.as_ref()?.balance.map_or(account.balance, |balance| balance.0);
        }
        if let Some(code) = self.new_code(account.address) {
            account.code_hash = (!code.is_empty()).then(|| Word::keccak(code));
        }
        Some(account)
    }

    /// Returns the code of an account that [`Self::apply`] has returned with this code hash.
    pub(crate) fn code(&self, work: &Work, address: Address, hash: Word) -> Result<Vec<u8>> {
        self.new_code(address).map_or_else(|| work.code(hash), |code| Ok(code.to_vec()))
    }
}
