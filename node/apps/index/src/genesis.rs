//! Converts the state at height 0 into rows. After a disaster recovery, that is the whole last state of the old chain.

use crate::batch::{ActionFact, PositionedMovement, Rows};
use crate::error::{IndexError, Result};
use crate::private_data::{collection_row, record_row};
use crate::rows::{account_row, asset_row, data_row, document_row, organisation_row};
use crate::tables::Value::{self, Bool, Id, Integer, Null, Text};
use crate::tables::{
    ACCOUNT_NAMES, ACCOUNTS, ASSETS, CHAIN, COLLECTIONS, DATA_ENTRIES, DOCUMENTS, FROZEN_HOLDERS,
    ORGANISATIONS, PRIVATE_RECORDS,
};
use quorate_genesis::Genesis;
use quorate_rpc_client::types::movements::Movement;
use quorate_rpc_client::types::state::{After, StateCall};
use quorate_rpc_client::types::system_state::HoldOf;
use quorate_types::contracts::{ESCROW, SERVICE};
use quorate_types::genesis::GenesisState;
use quorate_types::state::{
    ContractReader, DataEntry, Holdings, StateError, StateKey, StateReader, StateValue,
};
use quorate_types::{AccountId, Amount, AssetId, Height};
use std::collections::BTreeSet;

/// The rows of a large state are written in parts of this many entries, to limit memory.
const ENTRIES_PER_PART: usize = 5_000;

/// Passes all rows of height 0 to `write`, in several parts.
pub(crate) fn write_rows(
    genesis: &Genesis,
    state: &GenesisState,
    mut write: impl FnMut(Rows) -> Result<()>,
) -> Result<()> {
    // Assets come first, because each balance adds to the supply of its asset.
    let is_asset = |(key, _): &(&StateKey, &StateValue)| matches!(key, StateKey::Asset(_));
    let entries =
        state.entries.iter().filter(is_asset).chain(state.entries.iter().filter(|entry| !is_asset(entry)));
    let mut rows = Rows::default();
    for (count, (key, value)) in (1_usize..).zip(entries) {
        add_entry(&mut rows, state, key, value);
        if count.is_multiple_of(ENTRIES_PER_PART) {
            write(std::mem::take(&mut rows))?;
        }
    }
    write(std::mem::take(&mut rows))?;
    write_holds(state, &mut write)?;
    for account in genesis.accounts() {
        if let Some(name) = &account.name {
            rows.changes.update(
                &ACCOUNT_NAMES,
                vec![Id(account.address.0)],
                &[("name", Text(name.to_string()))],
            );
        }
    }
    let result = state.result().map_err(|error| IndexError::Inconsistent(error.to_string()))?;
    let chain = Id(state.chain.0);
    let time = Value::integer(state.timestamp_ms.0);
    // Height 0 has no real block. Its hash is the chain id, and it has epoch 0, no proposer and no transactions.
    rows.blocks.push(vec![
        Integer(0),
        chain.clone(),
        Id(result.hash().0),
        time,
        Integer(0),
        Null,
        Integer(0),
    ]);
    let predecessor = Value::optional_id(genesis.predecessor().map(|old| old.chain.0));
    let name = Text(genesis.name().to_owned());
    let is_open =
        matches!(state.entries.get(&StateKey::Parameters), Some(StateValue::Parameters(all)) if all.open);
    // The three heights and the time of the last check start at 0.
    rows.changes.put(
        &CHAIN,
        vec![chain, name, predecessor, Integer(0), Integer(0), Integer(0), Integer(0), Bool(is_open)],
    );
    write(rows)
}

struct GenesisReader<'a>(&'a GenesisState);

impl StateReader for GenesisReader<'_> {
    fn get(&self, key: &StateKey) -> Result<Option<StateValue>, StateError> {
        Ok(self.0.entries.get(key).cloned())
    }
}

impl Holdings for GenesisReader<'_> {
    fn held(&self, _: AccountId) -> Result<BTreeSet<AssetId>, StateError> {
        Err(StateError::Store("the indexer does not list an account's assets".to_owned()))
    }
}

/// Passes to `write` the holds (amounts in the escrow contract) that the chain has inherited and that are not empty.
fn write_holds(state: &GenesisState, mut write: impl FnMut(Rows) -> Result<()>) -> Result<()> {
    let unreadable = |error: StateError| IndexError::Inconsistent(error.to_string());
    if GenesisReader(state).code_hash(ESCROW).map_err(unreadable)?.is_none() {
        return Ok(());
    }
    let after = After { height: Height::ZERO, timestamp_ms: state.timestamp_ms };
    let mut rows = Rows { actions: vec![ActionFact::SystemContracts(Height::ZERO)], ..Rows::default() };
    for entry in &state.entries {
        // The escrow lists each hold that is not empty under its payer, so the hold's id is the value of one of its
        // storage slots. Other values name no hold, and are skipped.
        let (StateKey::Slot(ESCROW, _), StateValue::Slot(id, _)) = entry else { continue };
        let hold = HoldOf::new(*id).read(&GenesisReader(state), after).map_err(unreadable)?;
        rows.actions
            .extend(hold.filter(|hold| hold.remaining.0 > 0).map(Box::new).map(ActionFact::InheritedHold));
        if rows.actions.len() == ENTRIES_PER_PART {
            write(std::mem::take(&mut rows))?;
        }
    }
    write(rows)
}

fn add_holding(rows: &mut Rows, account: AccountId, asset: AssetId, amount: Amount, frozen: bool) {
    if frozen {
        rows.changes.put(&FROZEN_HOLDERS, vec![Id(account.0), Id(asset.0), Integer(0)]);
    }
    if amount.0 > 0 {
        let mut movement = Movement::default();
        movement.to = Some(account);
        movement.asset = asset;
        movement.amount = amount;
        rows.movements.push(PositionedMovement { height: Height::ZERO, position: None, movement });
    }
}

fn add_entry(rows: &mut Rows, state: &GenesisState, key: &StateKey, value: &StateValue) {
    let height = Height::ZERO;
    match (key, value) {
        (StateKey::Organisation(id), StateValue::Organisation(organisation)) => {
            rows.changes.put(&ORGANISATIONS, organisation_row(*id, organisation, height));
        }
        (StateKey::Account(address), StateValue::Account(account)) => {
            rows.changes.put(&ACCOUNTS, account_row(*address, account, height));
            rows.actions.extend(ActionFact::from_account(*address));
            add_holding(rows, *address, AssetId::NATIVE, account.balance, false);
        }
        (StateKey::Balance(account, asset), StateValue::Balance(holding)) => {
            add_holding(rows, *account, *asset, holding.amount, holding.frozen);
        }
        (StateKey::HoldingNote(account, asset), StateValue::HoldingNote(note)) => {
            add_holding(rows, *account, *asset, Amount(0), note.frozen);
        }
        (StateKey::Asset(id), StateValue::Asset(asset)) => {
            rows.changes.put(&ASSETS, asset_row(*id, asset, height));
            rows.actions.extend(ActionFact::from_asset(*id));
        }
        // These entries belong to the chain's replicated service (custom code in the nodes). No event reports their
        // changes, so their rows would go out of date.
        (StateKey::Data(namespace, _) | StateKey::DataValue(namespace, _), _)
            if *namespace == SERVICE.account() => {}
        (StateKey::Data(namespace, key), StateValue::Data(entry)) => {
            rows.changes.put(&DATA_ENTRIES, data_row(*namespace, key, entry));
        }
        (StateKey::DataValue(namespace, key), StateValue::DataValue(value)) => {
            if let Some(StateValue::DataHead(head)) =
                state.entries.get(&StateKey::Data(*namespace, key.clone()))
            {
                let entry = DataEntry { owner: head.owner, payer: head.payer, value: value.clone(), height };
                rows.changes.put(&DATA_ENTRIES, data_row(*namespace, key, &entry));
            }
        }
        (StateKey::Document(account, digest), StateValue::Document(document)) => {
            rows.changes.put(&DOCUMENTS, document_row(*account, *digest, document));
        }
        (StateKey::Collection(id), StateValue::Collection(entry)) => {
            let records = match state.entries.get(&StateKey::CollectionHead(*id)) {
                Some(StateValue::CollectionHead(head)) => head.count,
                _ => 0,
            };
            rows.changes.put(&COLLECTIONS, collection_row(*id, &entry.terms, records, height));
        }
        (StateKey::PrivateRecord(collection, commitment), StateValue::PrivateRecord(record)) => {
            rows.changes.put(&PRIVATE_RECORDS, record_row(*collection, *commitment, record, height));
        }
        _ => {}
    }
}
