//! The display names that organisations give their own accounts. They are stored in ordinary data entries (the key-value
//! pairs that each account has in its own namespace), so the ledger does not check them.
//!
//! An account can create entries only in its own namespace, and the state has no list of an organisation's admins. A name
//! therefore takes two entries:
//!
//! - The account's entry `display-name-admin` holds the address of one admin, as 64 hexadecimal digits.
//! - That admin's entry `display-name/ADDRESS`, with the account's address in the same form, holds the name.
//!
//! The name is valid while that admin is an active admin of the account's organisation, and owns its entry. A reader needs
//! five state entries to check this.

use crate::address::visible;
use crate::state::state_call;
use quorate_types::codec::{Bytes, Text};
use quorate_types::instruction::DATA_KEY_BYTES_MAX;
use quorate_types::state::{
    Account, AccountStatus, DataEntry, Roles, StateError, StateKey, StateReader, StateValue,
};
use quorate_types::text::{is_hidden, shown};
use quorate_types::validator::NAME_BYTES_MAX;
use quorate_types::{AccountId, Digest, Instruction, OrganisationId};
use serde::{Deserialize, Serialize};
use std::fmt;
use std::str::FromStr;

/// The maximum length of an account's display name, in bytes.
pub const DISPLAY_NAME_BYTES_MAX: usize = 64;
/// The start of the key of each data entry that holds a display name.
pub const NAME_PREFIX: &str = "display-name/";
const ADMIN_KEY: &str = "display-name-admin";

state_call! {
    /// Returns the display name that an account's organisation has given it. An account without one is not found.
    #[non_exhaustive]
    AccountName = "account_name" -> AccountNameView {
        /// The account's address.
        address: AccountId,
    }
    named |this| format!("display name of account {}", visible(this.address));
    read |call, state, _| AccountNameView::read(state, call.address)
}

/// An account's display name, as returned by `account_name`. Names are not unique, so always show the organisation and the
/// address too.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[non_exhaustive]
pub struct AccountNameView {
    /// The account's address.
    pub address: AccountId,
    /// The account's display name.
    pub display_name: DisplayName,
    /// The id of the account's organisation.
    pub organisation: OrganisationId,
    /// The name of the account's organisation.
    pub organisation_name: Text<NAME_BYTES_MAX>,
    /// The admin that has written the display name.
    pub admin: AccountId,
}

/// A name of 1 to 64 bytes that has no invisible characters or surrounding spaces, and does not imitate an address.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "schema", derive(schemars::JsonSchema))]
#[serde(try_from = "String")]
pub struct DisplayName(String);

impl TryFrom<String> for DisplayName {
    type Error = String;

    fn try_from(text: String) -> Result<Self, String> {
        let length = text.len();
        if !(1..=DISPLAY_NAME_BYTES_MAX).contains(&length) {
            return Err(format!(
                "a display name must have 1 to {DISPLAY_NAME_BYTES_MAX} bytes, not {length}"
            ));
        }
        if text.trim() != text || text.contains(is_hidden) || shown(&text) != text.as_str() {
            return Err("a display name must not have surrounding spaces or invisible characters".to_owned());
        }
        let lower_case = text.to_ascii_lowercase();
        let mut words = lower_case.split(|character: char| !character.is_ascii_alphanumeric());
        if words.any(|word| word.starts_with("quorate1") || word.starts_with("0x")) {
            return Err(
                "a display name must not have a word that starts like an address, with quorate1 or 0x"
                    .to_owned(),
            );
        }
        Ok(Self(text))
    }
}

impl FromStr for DisplayName {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        text.to_owned().try_into()
    }
}

impl fmt::Display for DisplayName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.0)
    }
}

impl DisplayName {
    /// Returns the name in a data entry, if the entry has the key of a display name and a valid value.
    #[must_use]
    pub fn of_entry(key: &[u8], value: &[u8]) -> Option<Self> {
        key.strip_prefix(NAME_PREFIX.as_bytes())?;
        std::str::from_utf8(value).ok()?.parse().ok()
    }

    /// Returns the instruction with which `admin` gives this name to `account`.
    #[must_use]
    pub fn give(&self, admin: AccountId, account: AccountId) -> Instruction {
        Instruction::PutData { namespace: admin, key: name_key(account), value: bytes(&self.0) }
    }
}

/// Converts a text to the key or value of a data entry. No text in this module is too long for either.
fn bytes<const MAX: usize>(text: &str) -> Bytes<MAX> {
    Bytes::new(text.as_bytes().to_vec()).unwrap_or_default()
}

/// Returns the key of the entry, in an admin's namespace, that holds an account's display name.
#[must_use]
pub fn name_key(account: AccountId) -> Bytes<DATA_KEY_BYTES_MAX> {
    bytes(&format!("{NAME_PREFIX}{account}"))
}

/// Returns the key of the entry in which an account chooses the admin that names it.
#[must_use]
pub fn admin_key() -> Bytes<DATA_KEY_BYTES_MAX> {
    bytes(ADMIN_KEY)
}

/// Returns the instruction with which `account` lets `admin` name it.
#[must_use]
pub fn choose_admin(account: AccountId, admin: AccountId) -> Instruction {
    Instruction::PutData { namespace: account, key: admin_key(), value: bytes(&admin.to_string()) }
}

/// Returns the admin in the value of the entry with [`admin_key`].
#[must_use]
pub fn chosen_admin(value: &[u8]) -> Option<AccountId> {
    // Only hexadecimal is accepted, because the SQL index compares the text with its addresses.
    std::str::from_utf8(value).ok()?.parse().ok().map(|Digest(id)| AccountId(id))
}

/// Returns a data entry, or `None` if it is absent or its value is so long that the state stores it in a second entry.
fn short_entry(
    state: &impl StateReader,
    namespace: AccountId,
    key: Bytes<DATA_KEY_BYTES_MAX>,
) -> Result<Option<DataEntry>, StateError> {
    let Some(StateValue::Data(entry)) = state.get(&StateKey::Data(namespace, key))? else { return Ok(None) };
    Ok(Some(entry))
}

impl AccountNameView {
    /// Reads an account's display name, or returns `None` if it has no valid one.
    ///
    /// # Errors
    /// Fails if the state cannot be read.
    pub fn read(state: &impl StateReader, address: AccountId) -> Result<Option<Self>, StateError> {
        let Some(organisation) = state.account_entry(address)?.and_then(|account| account.organisation)
        else {
            return Ok(None);
        };
        let choice = short_entry(state, address, admin_key())?;
        let Some(admin) = choice.and_then(|entry| chosen_admin(&entry.value)) else { return Ok(None) };
        let may_name = |admin: Account| {
            admin.organisation == Some(organisation)
                && admin.roles.has(Roles::ADMIN)
                && admin.status == AccountStatus::Active
        };
        if !state.account_entry(admin)?.is_some_and(may_name) {
            return Ok(None);
        }
        let entry = short_entry(state, admin, name_key(address))?.filter(|entry| entry.owner == admin);
        let Some(display_name) =
            entry.and_then(|entry| DisplayName::of_entry(&name_key(address), &entry.value))
        else {
            return Ok(None);
        };
        let found = state.organisation_entry(organisation)?;
        Ok(found.map(|found| Self {
            address,
            display_name,
            organisation,
            organisation_name: found.name,
            admin,
        }))
    }
}

/// Writes the organisation's name first, so that a display name cannot imitate another organisation, even if it is cut off.
impl fmt::Display for AccountNameView {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}: {}", shown(&self.organisation_name), self.display_name)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_display_name_is_bounded_visible_and_no_address() {
        let longest = "n".repeat(DISPLAY_NAME_BYTES_MAX);
        for good in ["Treasury", "Löhne 10x <b>", "給与", &longest] {
            assert_eq!(good.parse::<DisplayName>().unwrap().to_string(), good);
        }
        let stacked = format!("a{}", "\u{301}".repeat(6));
        let too_long = longest + "n";
        for bad in
            ["", " a", "a\u{a0}", "a\nb", "a\u{202e}b", "a (Quorate1x8)", "a 0xAb", &stacked, &too_long]
        {
            assert!(bad.parse::<DisplayName>().is_err(), "{bad:?}");
        }
    }

    /// Every release, and the SQL index, must read the same entries.
    #[test]
    fn the_entries_have_fixed_keys_and_values() {
        let account = AccountId([0xaa; 32]);
        let admin = AccountId([0xbb; 32]);
        let key = bytes("display-name-admin");
        assert_eq!(
            choose_admin(account, admin),
            Instruction::PutData { namespace: account, key, value: bytes(&"b".repeat(64)) }
        );
        assert_eq!(name_key(account), bytes(&format!("display-name/{}", "a".repeat(64))));
        assert_eq!(chosen_admin(admin.to_string().as_bytes()), Some(admin));
        assert_eq!(chosen_admin(admin.bech32m().as_bytes()), None);
    }
}
