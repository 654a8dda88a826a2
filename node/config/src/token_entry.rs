//! One token in `tokens.toml`.

use quorate_access::{AccountLimit, PrivateAccess, Rights, Token};
use quorate_types::{AccountId, OrganisationId};
use serde::de::DeserializeOwned;
use serde::{Deserialize, Serialize, Serializer};
use std::collections::BTreeSet;
use std::time::SystemTime;

/// A token in `tokens.toml`.
// It is read from a table only. Serde would also fill it from a list, and so grant rights by position.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "toml::Table")]
pub struct TokenEntry {
    /// The token's name, hash and permissions for the public API calls (all but those for private data). Decide on
    /// access with [`Self::rights`], which includes the token's limit and expiry.
    #[serde(flatten)]
    pub token: Token,
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    metrics: bool,
    #[serde(skip_serializing_if = "Option::is_none")]
    accounts: Option<BTreeSet<AccountId>>,
    #[serde(skip_serializing_if = "Option::is_none")]
    organisation: Option<OrganisationId>,
    /// The time from which the token is refused.
    #[serde(skip_serializing_if = "Option::is_none", serialize_with = "write_time")]
    pub expires: Option<SystemTime>,
    /// The token's rights to private data.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub private: Option<PrivateAccess>,
}

impl TokenEntry {
    /// Creates the entry for a new secret.
    pub(crate) fn new(name: &str, secret: &str, rights: Rights) -> Self {
        let (accounts, organisation) = match rights.limit {
            None => (None, None),
            Some(AccountLimit::Accounts(accounts)) => (Some(accounts), None),
            Some(AccountLimit::Organisation(organisation)) => (None, Some(organisation)),
        };
        Self {
            token: Token::new(name, secret, rights.read, rights.submit),
            metrics: rights.metrics,
            accounts,
            organisation,
            expires: rights.expires,
            private: rights.private,
        }
    }

    /// Returns everything that the token allows, with its limit and expiry.
    #[must_use]
    pub fn rights(&self) -> Rights {
        let mut rights = Rights::new(self.token.read, self.token.submit);
        rights.metrics = self.metrics;
        rights.private.clone_from(&self.private);
        let accounts = self.accounts.clone().map(AccountLimit::Accounts);
        rights.limit = accounts.or(self.organisation.map(AccountLimit::Organisation));
        rights.expires = self.expires;
        rights
    }
}

impl TryFrom<toml::Table> for TokenEntry {
    type Error = toml::de::Error;

    fn try_from(mut table: toml::Table) -> Result<Self, Self::Error> {
        let private = take::<toml::Table>(&mut table, "private")?;
        let entry = Self {
            private: private.map(toml::Table::try_into).transpose()?,
            metrics: take::<bool>(&mut table, "metrics")?.unwrap_or(false),
            accounts: take(&mut table, "accounts")?,
            organisation: take(&mut table, "organisation")?,
            expires: table.remove("expires").map(read_time).transpose()?,
            token: table.try_into()?,
        };
        let wrong = |cause: &str| invalid(&format!("token {:?}: {cause}", entry.token.name));
        if entry.accounts.is_some() && entry.organisation.is_some() {
            return Err(wrong("it has both `accounts` and `organisation`. Keep one of them"));
        }
        entry.rights().validate().map_err(|error| wrong(&error.to_string()))?;
        Ok(entry)
    }
}

fn invalid(cause: &str) -> toml::de::Error {
    serde::de::Error::custom(cause)
}

fn take<T: DeserializeOwned>(table: &mut toml::Table, field: &str) -> Result<Option<T>, toml::de::Error> {
    table.remove(field).map(toml::Value::try_into::<T>).transpose()
}

/// Reads a time in UTC, with or without quotes.
fn read_time(value: toml::Value) -> Result<SystemTime, toml::de::Error> {
    let text = match value {
        toml::Value::String(text) => text,
        toml::Value::Datetime(time) => time.to_string(),
        _ => String::new(),
    };
    humantime::parse_rfc3339(&text)
        .map_err(|_| invalid("`expires` must be a time in UTC, such as \"2030-01-31T12:00:00Z\""))
}

fn write_time<S: Serializer>(time: &Option<SystemTime>, serializer: S) -> Result<S::Ok, S::Error> {
    time.map(|time| humantime::format_rfc3339_seconds(time).to_string()).serialize(serializer)
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    fn read(fields: &str) -> Result<TokenEntry, toml::de::Error> {
        toml::from_str(&format!("name = 'a'\nblake3 = '00'\nread = true\n{fields}"))
    }

    #[test]
    fn restrictions_survive_the_file() {
        let id = "01".repeat(32);
        let restrictions = [
            format!("accounts = ['{id}']"),
            format!("organisation = '{id}'"),
            "expires = '2030-01-01T00:00:00Z'".to_owned(),
        ];
        for fields in restrictions {
            let entry = read(&fields).unwrap();
            assert_ne!(entry.rights(), Rights::new(true, false), "{fields}");
            let written = toml::to_string(&entry).unwrap();
            assert_eq!(toml::from_str::<TokenEntry>(&written).unwrap(), entry);
        }
        let end = SystemTime::UNIX_EPOCH + Duration::from_secs(1_893_456_000);
        assert_eq!(read("expires = 2030-01-01T00:00:00Z").unwrap().expires, Some(end));
    }

    #[test]
    fn a_restriction_that_cannot_be_applied_is_an_error() {
        let id = "01".repeat(32);
        for fields in [
            "accounts = []".to_owned(),
            "accounts = ['nobody']".to_owned(),
            "expires = 'soon'".to_owned(),
            "expires = 5".to_owned(),
            format!("account = '{id}'"),
            format!("accounts = ['{id}']\norganisation = '{id}'"),
            format!("organisation = '{id}'\nmetrics = true"),
            format!("organisation = '{id}'\nprivate = {{ collections = ['all'], rights = ['read'] }}"),
        ] {
            assert!(read(&fields).is_err(), "{fields}");
        }
    }
}
