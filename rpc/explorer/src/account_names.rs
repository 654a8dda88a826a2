//! The names of accounts, which come from their organisations or from the genesis document.

use crate::error::Result;
use quorate_rpc_types::account_names::AccountNameView;
use quorate_types::AccountId;
use serde::Deserialize;
use std::collections::BTreeMap;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::Mutex;

/// The time for which searches share one reading of all display names.
const DIRECTORY_LIFETIME: Duration = Duration::from_secs(10);

/// The display names that organisations have given their accounts, which the search box compares.
#[derive(Debug)]
pub(crate) struct Directory {
    pub(crate) names: Vec<AccountNameView>,
    /// Whether all accounts of all organisations were read.
    pub(crate) is_complete: bool,
}

/// The latest [`Directory`] and its time. Reading one takes thousands of state entries, and anybody can search.
#[derive(Debug, Default)]
pub(crate) struct DirectoryCache(Mutex<Option<(Instant, Arc<Directory>)>>);

impl DirectoryCache {
    /// Returns a recent directory, and runs `read` only if there is none. Other searches wait for that.
    pub(crate) async fn get(
        &self,
        now: Instant,
        read: impl Future<Output = Result<Directory>>,
    ) -> Result<Arc<Directory>> {
        let mut latest = self.0.lock().await;
        if let Some((_, directory)) = latest.as_ref().filter(|(time, _)| now < *time + DIRECTORY_LIFETIME) {
            return Ok(Arc::clone(directory));
        }
        let directory = Arc::new(read.await?);
        *latest = Some((now, Arc::clone(&directory)));
        Ok(directory)
    }
}

/// The names of the accounts that the genesis document names, and the recently read display names.
#[derive(Debug, Default, Deserialize)]
pub(crate) struct Names {
    #[serde(default)]
    accounts: Vec<Named>,
    /// The position of each account in `accounts`.
    #[serde(skip)]
    positions: BTreeMap<AccountId, usize>,
    #[serde(skip)]
    pub(crate) directory: DirectoryCache,
}

#[derive(Debug, Deserialize)]
struct Named {
    #[serde(default)]
    name: Option<String>,
    address: AccountId,
}

impl Names {
    /// Reads the account names from a genesis document in JSON.
    pub(crate) fn of(genesis: &str) -> Self {
        let mut names: Self = serde_json::from_str(genesis).unwrap_or_default();
        names.positions = names.accounts().zip(0..).collect();
        names
    }

    pub(crate) fn of_account(&self, account: AccountId) -> Option<&str> {
        self.accounts.get(*self.positions.get(&account)?)?.name.as_deref()
    }

    /// Returns the account with this name, ignoring case.
    pub(crate) fn account(&self, name: &str) -> Option<AccountId> {
        let same = |one: &&Named| one.name.as_ref().is_some_and(|known| known.eq_ignore_ascii_case(name));
        self.accounts.iter().find(same).map(|one| one.address)
    }

    pub(crate) fn accounts(&self) -> impl Iterator<Item = AccountId> {
        self.accounts.iter().map(|one| one.address)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn searches_share_one_reading_until_it_is_too_old() {
        let cache = DirectoryCache::default();
        let start = Instant::now();
        let read = |is_complete| async move { Ok(Directory { names: Vec::new(), is_complete }) };
        assert!(cache.get(start, read(true)).await.unwrap().is_complete);
        assert!(cache.get(start + DIRECTORY_LIFETIME / 2, read(false)).await.unwrap().is_complete);
        assert!(!cache.get(start + DIRECTORY_LIFETIME, read(false)).await.unwrap().is_complete);
    }
}
