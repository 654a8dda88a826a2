//! Writes the table `movements`, which has each amount that was transferred, minted or burned with the running
//! balances, and the balances and supplies that result.

use crate::batch::{ActionFact, Changes, PositionedMovement};
use crate::error::{IndexError, Result};
use crate::store::{Store, parsed, stored};
use crate::tables::Value::{self, Id, Null, Number};
use crate::tables::{ASSETS, BALANCES, ETHEREUM_ADDRESSES, Row, text_key};
use quorate_types::{AccountId, AssetId, Digest};

/// Returns the rows of movements, and adds the new balances and supplies to `changes`. `facts` has the Ethereum addresses
/// that are not stored yet.
pub(crate) fn rows(
    store: &mut dyn Store,
    mut movements: Vec<PositionedMovement>,
    facts: &[ActionFact],
    changes: &mut Changes,
) -> Result<Vec<Row>> {
    if movements.is_empty() {
        return Ok(Vec::new());
    }
    identify(store, &mut movements, facts)?;
    let all = || movements.iter().map(|positioned| &positioned.movement);
    let balance_key = |(account, asset): (AccountId, AssetId)| vec![Id(account.0), Id(asset.0)];
    let holders =
        all().flat_map(|one| one.from.into_iter().chain(one.to).map(|account| (account, one.asset)));
    let mut balances = stored(store, &BALANCES, "amount", holders, balance_key)?;
    let issued = all().filter(|one| one.from.is_none() || one.to.is_none());
    let mut supplies =
        stored(store, &ASSETS, "supply", issued.map(|one| one.asset), |asset| vec![Id(asset.0)])?;
    let last_id: u64 = parsed(store.first_row("SELECT coalesce(max(id), 0) FROM movements")?.first())?;
    let mut rows = Vec::with_capacity(movements.len());
    for (id, positioned) in (last_id + 1..).zip(movements) {
        let movement = &positioned.movement;
        let asset = movement.asset;
        let apply = |total: &mut u128, operation: fn(u128, u128) -> Option<u128>| {
            *total = operation(*total, movement.amount.0).ok_or_else(|| {
                let height = positioned.height;
                IndexError::Inconsistent(format!(
                    "block {height} moves more of asset {asset} than the stored amounts allow"
                ))
            })?;
            Ok::<_, IndexError>(Number(*total))
        };
        let sender_balance = match movement.from {
            Some(sender) => apply(balances.entry((sender, asset)).or_default(), u128::checked_sub)?,
            None => apply(supplies.entry(asset).or_default(), u128::checked_add).map(|_| Null)?,
        };
        let recipient_balance = match movement.to {
            Some(recipient) => apply(balances.entry((recipient, asset)).or_default(), u128::checked_add)?,
            None => apply(supplies.entry(asset).or_default(), u128::checked_sub).map(|_| Null)?,
        };
        rows.push(row(id, positioned, sender_balance, recipient_balance));
    }
    for ((account, asset), amount) in balances {
        match amount {
            0 => changes.delete(&BALANCES, balance_key((account, asset))),
            _ => changes.put(&BALANCES, vec![Id(account.0), Id(asset.0), Number(amount)]),
        }
    }
    for (asset, supply) in supplies {
        changes.update(&ASSETS, vec![Id(asset.0)], &[("supply", Number(supply))]);
    }
    Ok(rows)
}

/// Replaces the Ethereum addresses that stand in for the ids of accounts and assets.
fn identify(store: &mut dyn Store, movements: &mut [PositionedMovement], facts: &[ActionFact]) -> Result<()> {
    let addresses: Vec<_> =
        movements.iter().flat_map(|positioned| positioned.movement.unidentified()).collect();
    if addresses.is_empty() {
        return Ok(());
    }
    let mut ids = stored(store, &ETHEREUM_ADDRESSES, "id", addresses, text_key)?;
    for fact in facts {
        if let ActionFact::Address(address, id) = fact {
            ids.insert(*address, Digest(*id));
        }
    }
    for positioned in movements {
        positioned.movement.identify(&|address| ids.get(&address).map(|id| id.0));
    }
    Ok(())
}

fn row(id: u64, positioned: PositionedMovement, sender_balance: Value, recipient_balance: Value) -> Row {
    let PositionedMovement { height, position, movement } = positioned;
    let kind = match (movement.from, movement.to) {
        _ if position.is_none() => "genesis",
        _ if movement.contract => "contract",
        (None, _) => "mint",
        (_, None) => "burn",
        _ => "transfer",
    };
    let memo = (kind == "transfer").then_some(&movement.memo);
    vec![
        Value::integer(id),
        Value::height(height),
        position.map_or(Null, |(transaction, _)| Value::integer(transaction)),
        position.map_or(Null, |(_, event)| Value::integer(event)),
        Value::Word(kind),
        Id(movement.asset.0),
        Value::optional_id(movement.from.map(|account| account.0)),
        Value::optional_id(movement.to.map(|account| account.0)),
        Number(movement.amount.0),
        sender_balance,
        recipient_balance,
        memo.map_or(Null, |memo| Value::Bytes(memo.to_vec())),
        memo.map_or(Null, |memo| Value::text_of(memo)),
        movement.reference.map_or(Null, Value::Text),
    ]
}
