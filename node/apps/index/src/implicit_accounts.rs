//! Adds the accounts that contract calls create without an `account_registered` event.

use crate::batch::ImplicitAccountFact;
use crate::error::Result;
use crate::rows::account_row;
use crate::store::{Change, Store};
use crate::tables::ACCOUNTS;
use crate::tables::Value::Id;
use quorate_types::state::{Account, Roles};
use std::collections::BTreeMap;

/// Inserts the accounts that the table lacks, and records the chain parameter `open`, which allows accounts
/// to be created without an admin. Call it before applying the other changes of the same blocks, because
/// those may update or replace these rows.
pub(crate) fn write(store: &mut dyn Store, facts: &[ImplicitAccountFact]) -> Result<()> {
    if facts.is_empty() {
        return Ok(());
    }
    let mut is_open = store.first_row("SELECT count(*) FROM chain WHERE is_open")? == ["1"];
    let mut accounts = BTreeMap::new();
    for fact in facts {
        let (account, height, roles) = match *fact {
            ImplicitAccountFact::Open(open) => {
                is_open = open;
                continue;
            }
            // `Funded` is an empty wallet account that a call has credited. `Preinstalled` is a contract that exists as
            // soon as contracts are enabled.
            ImplicitAccountFact::Funded(account, height) if is_open => (account, height, Roles::MEMBER),
            ImplicitAccountFact::Funded(account, height)
            | ImplicitAccountFact::Preinstalled(account, height) => (account, height, Roles::NONE),
        };
        accounts.entry(account).or_insert_with(|| account_row(account, &Account::new(None, roles), height));
    }
    store.execute(&format!("UPDATE chain SET is_open = {is_open}"))?;
    let keys: Vec<_> = accounts.keys().map(|account| vec![Id(account.0)]).collect();
    let stored = store.look_up(&ACCOUNTS, "status", &keys)?;
    let missing = accounts.into_values().zip(stored).filter(|(_, stored)| stored.is_none());
    store.change(&ACCOUNTS, Change::Put, &missing.map(|(row, _)| row).collect::<Vec<_>>()).map(drop)
}
