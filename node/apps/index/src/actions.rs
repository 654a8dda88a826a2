//! Writes the tables of actions and holds, and the accounts of the two system contracts, the registry and the escrow. A
//! hold is an amount that the escrow keeps for a payer and a beneficiary. An action is an operation that the logs of
//! built-in contracts report, such as a forced transfer or the release of a hold.
//!
//! Logs name a native account or an asset by its reserved Ethereum address. The table `ethereum_addresses` leads back to the id.

use crate::batch::{ActionFact, Changes};
use crate::error::{IndexError, Result};
use crate::rows::account_row;
use crate::store::{Store, stored};
use crate::tables::Value::{self, Bool, Id, Null, Number, Text};
use crate::tables::{ACCOUNTS, ACTIONS, ETHEREUM_ADDRESSES, HOLDS, Row, text_key};
use quorate_rpc_client::types::movements::{Action, ActionKind};
use quorate_rpc_client::types::system_state::{HoldView, PartyView};
use quorate_types::contracts::{ESCROW, REGISTRY};
use quorate_types::state::{Account, HoldState, Roles};
use quorate_types::{Address, Digest, Height, Word};
use std::collections::HashMap;

/// Adds the rows for facts, which are in the order of the chain, to `changes`.
pub(crate) fn add_rows(store: &mut dyn Store, facts: Vec<ActionFact>, changes: &mut Changes) -> Result<()> {
    let mut writer = Writer::load(store, &facts, changes)?;
    for fact in facts {
        match fact {
            ActionFact::Address(address, id) => writer.add_address(address, id),
            ActionFact::SystemContracts(height) => writer.add_system_accounts(height),
            ActionFact::InheritedHold(hold) => writer.add_inherited(&hold),
            ActionFact::Action(height, position, action) => writer.add_action(height, position, *action)?,
        }
    }
    Ok(())
}

struct Writer<'a> {
    /// The owners of the addresses that the facts name.
    ids: HashMap<Address, Digest>,
    /// The amounts in the holds that the facts name.
    remaining: HashMap<Word, u128>,
    changes: &'a mut Changes,
}

fn text(value: Option<impl ToString>) -> Value {
    value.map_or(Null, |value| Text(value.to_string()))
}

fn account(party: Option<PartyView>) -> Value {
    Value::optional_id(party.and_then(|party| party.account).map(|account| account.0))
}

impl<'a> Writer<'a> {
    fn load(store: &mut dyn Store, facts: &[ActionFact], changes: &'a mut Changes) -> Result<Self> {
        let mut addresses = Vec::new();
        let mut holds = Vec::new();
        for fact in facts {
            match fact {
                ActionFact::Address(..) => {}
                ActionFact::SystemContracts(_) => addresses.push(ESCROW),
                ActionFact::InheritedHold(hold) => {
                    addresses.extend(hold.arbiter.map(|one| one.ethereum_address))
                }
                ActionFact::Action(_, _, action) => {
                    addresses
                        .extend(action.parties().map(|party| party.ethereum_address).chain(action.token));
                    holds.extend(action.hold);
                }
            }
        }
        let ids = stored(store, &ETHEREUM_ADDRESSES, "id", addresses, text_key)?;
        Ok(Self { ids, remaining: stored(store, &HOLDS, "remaining", holds, text_key)?, changes })
    }

    fn add_address(&mut self, address: Address, id: [u8; 32]) {
        self.ids.insert(address, Digest(id));
        self.changes.put(&ETHEREUM_ADDRESSES, vec![Text(address.to_string()), Id(id)]);
    }

    /// Adds the system accounts once. They replace any accounts that were registered at their addresses.
    fn add_system_accounts(&mut self, height: Height) {
        if self.ids.contains_key(&ESCROW) {
            return;
        }
        for address in [REGISTRY, ESCROW] {
            self.add_address(address, address.account().0);
            self.changes
                .put(&ACCOUNTS, account_row(address.account(), &Account::new(None, Roles::NONE), height));
        }
    }

    /// Fills in the ids of the accounts and the asset that an action names by their Ethereum addresses.
    fn identify(&self, action: &mut Action) {
        action.identify(&mut |address| self.ids.get(&address).map(|id| id.0));
    }

    /// Adds a hold that the chain took over from its predecessor in a disaster recovery.
    fn add_inherited(&mut self, hold: &HoldView) {
        let mut created = Action::default();
        created.hold = Some(hold.id);
        created.asset = Some(hold.asset);
        created.amount = Some(hold.amount);
        created.from = Some(hold.payer);
        created.to = Some(hold.beneficiary);
        created.arbiter = hold.arbiter;
        created.deadline_ms = Some(hold.deadline_ms);
        created.digest = hold.digest;
        self.identify(&mut created);
        self.changes.put(&HOLDS, hold_row(&created, Height::ZERO));
        let columns = [
            ("remaining", Number(hold.remaining.0)),
            ("state", Value::name(&hold.state)),
            ("preimage", text(hold.preimage)),
        ];
        self.changes.update(&HOLDS, vec![text(created.hold)], &columns);
    }

    /// Adds an action's row, and updates its hold if it has one. `position` has the indexes of the transaction, of the event,
    /// and of the action within that event.
    fn add_action(&mut self, height: Height, position: [usize; 3], mut action: Action) -> Result<()> {
        self.identify(&mut action);
        let mut row = vec![Value::height(height)];
        row.extend(position.map(Value::integer));
        row.extend([
            Value::Word(action.kind.name()),
            Value::optional_id(action.asset.map(|asset| asset.0)),
            account(action.from),
            account(action.to),
            action.amount.map_or(Null, |amount| Number(amount.0)),
            text(action.hold),
            account(action.by),
            text(action.reason.as_ref()),
        ]);
        self.changes.put(&ACTIONS, row);
        action.hold.map_or(Ok(()), |id| self.change_hold(id, &action, height))
    }

    fn change_hold(&mut self, id: Word, action: &Action, height: Height) -> Result<()> {
        let amount = action.amount.unwrap_or_default().0;
        let remaining = self.remaining.entry(id).or_default();
        let decided =
            |state: HoldState| [("state", Value::name(&state)), ("preimage", text(action.preimage))];
        let columns = match action.kind {
            ActionKind::HoldCreated => {
                *remaining = amount;
                self.changes.put(&HOLDS, hold_row(action, height));
                return Ok(());
            }
            ActionKind::HoldClaimed => decided(HoldState::Claimed),
            ActionKind::HoldReleased => decided(HoldState::Released),
            ActionKind::HoldRefunded => decided(HoldState::Refunded),
            kind => {
                *remaining = remaining.checked_sub(amount).ok_or_else(|| {
                    IndexError::Inconsistent(format!(
                        "block {height} takes more out of hold {id} than is stored"
                    ))
                })?;
                [("remaining", Number(*remaining)), ("paid", Bool(kind == ActionKind::HoldPaid))]
            }
        };
        self.changes.update(&HOLDS, vec![text(action.hold)], &columns);
        Ok(())
    }
}

/// Returns the row of the open hold that an action has created.
fn hold_row(created: &Action, height: Height) -> Row {
    let amount = created.amount.unwrap_or_default().0;
    vec![
        text(created.hold),
        Value::optional_id(created.asset.map(|asset| asset.0)),
        account(created.from),
        account(created.to),
        account(created.arbiter),
        text(created.arbiter.map(|arbiter| arbiter.ethereum_address)),
        Number(amount),
        Number(amount),
        Value::integer(created.deadline_ms.unwrap_or_default().0),
        text(created.digest),
        Null,
        Value::name(&HoldState::Open),
        Bool(false),
        Value::height(height),
    ]
}
