//! Fills the tables of schema version 5 from the rows that an earlier release has written.
//!
//! Release 0.5.0 can index blocks of protocol version 4. It stores their contract logs, but misses the actions in them
//! (such as forced transfers), the accounts of the system contracts, and that an account has left its organisation.

use super::stored::{for_each_id, from_json};
use crate::batch::{ActionFact, NO_ORGANISATION, Rows};
use crate::error::Result;
use crate::rows::{SYSTEM_CONTRACTS_VERSION, add_actions};
use crate::store::{Store, parsed};
use crate::tables::ACCOUNTS;
use crate::tables::Value::Id;
use crate::writer::write;
use quorate_types::receipt::Event;
use quorate_types::{AccountId, AssetId, Height};
use std::collections::BTreeSet;

/// The schema version whose migration needs this backfill.
pub(super) const SCHEMA_VERSION: u64 = 5;
/// The number of events that are read at a time. One can have 4 MiB of logs.
const EVENTS_PER_PAGE: usize = 100;

pub(super) fn run(store: &mut dyn Store) -> Result<()> {
    for_each_id(store, "accounts", "address", |rows, id| {
        rows.actions.extend(ActionFact::from_account(AccountId(id.0)))
    })?;
    for_each_id(store, "assets", "id", |rows, id| {
        rows.actions.extend(ActionFact::from_asset(AssetId(id.0)))
    })?;
    // Find the block whose governance proposal set the protocol version, which the stored JSON calls `rules`.
    let vote = store.first_row(&format!(
        "SELECT height FROM events WHERE type = 'parameters_set' AND height < (SELECT height FROM chain) \
         AND CAST(data AS TEXT) LIKE '%\"rules\":{SYSTEM_CONTRACTS_VERSION}%' ORDER BY height LIMIT 1"
    ))?;
    if vote.is_empty() { Ok(()) } else { replay(store, Height(parsed(vote.first())?).next()) }
}

/// Reads the stored events again, from the first block of protocol version 4.
fn replay(store: &mut dyn Store, first: Height) -> Result<()> {
    let mut departed = BTreeSet::new();
    let mut after = format!("{first}, -1, -1");
    loop {
        let page = store.rows(&format!(
            "SELECT height, tx_index, event_index, data FROM events WHERE (height, tx_index, event_index) > ({after}) \
             AND type IN ('contract_ran', 'account_registered', 'account_organisation_set') \
             ORDER BY height, tx_index, event_index LIMIT {EVENTS_PER_PAGE}"
        ))?;
        if page.is_empty() {
            break;
        }
        let mut rows = Rows::default();
        for row in page {
            let height = Height(parsed(row.first())?);
            let position: (usize, usize) = (parsed(row.get(1))?, parsed(row.get(2))?);
            after = format!("{height}, {}, {}", position.0, position.1);
            match from_json(row.get(3))? {
                Event::AccountRegistered { account, .. } | Event::AccountOrganisationSet { account, .. } => {
                    departed.remove(&account);
                }
                event => departed.extend(add_actions(&mut rows.actions, &event, height, position)),
            }
        }
        write(store, rows)?;
    }
    let mut rows = Rows { actions: vec![ActionFact::SystemContracts(first)], ..Rows::default() };
    for account in departed {
        rows.changes.update(&ACCOUNTS, vec![Id(account.0)], &[("organisation", NO_ORGANISATION)]);
    }
    write(store, rows)
}
