//! Compares the proven state and the proven statements with the models.

use super::Expected;
use super::membership::{CLIENTS, Members, organisation};
use super::model::{Balances, Model};
use super::operation::{ASSETS, CONTROLLED, ESCROW, Kind, NATIVE_UNIT, PARTIES};
use super::sender::account;
use super::steps::{self, SYMBOLS, hold_id, party, powers};
use crate::Result;
use crate::checks::history::{Needs, ask};
use crate::checks::recovery;
use crate::plan::ARCHIVE;
use crate::world::World;
use crate::world::node::Node;
use crate::world::timeline::{count, fail, retry};
use quorate_rpc_types::state::{self, StateAnswer, StateCall};
use quorate_rpc_types::statement::StatementAnswer;
use quorate_rpc_types::system_state::{AssetControls, HoldOf, Membership};
use quorate_types::Height;
use quorate_types::state::HoldState;
use serde::de::DeserializeOwned;
use serde_json::{Value, json};
use std::fmt::{Debug, Display};

pub(super) fn check(world: &World, expected: &Expected) -> Result {
    let archive = world.node(ARCHIVE)?;
    let balances = check_balances(archive, &expected.model)?;
    check_holds(archive, &expected.model, &balances)?;
    check_controls(archive, &expected.model)?;
    check_members(archive, &expected.members);
    if archive.setting("history") == true && !recovery::has_lasting_damage(archive) {
        for asset in 0..ASSETS {
            (0..PARTIES).try_for_each(|party| check_statement(archive, expected, asset, party))?;
        }
    }
    Ok(())
}

fn require_equal<T: PartialEq + Debug>(subject: impl Display, found: &T, expected: &T) {
    if found != expected {
        fail("wrong-state", format_args!("{subject}: found {found:?}, but expected {expected:?}"));
    }
}

/// Returns an answer whose proof is valid.
fn proven<T: DeserializeOwned>(node: &Node, method: &str, mut params: Value, needs: Needs) -> T {
    params["prove"] = true.into();
    retry(recovery::settling_limit(node), || ask(node, method, &params, needs)).unwrap_or_else(|error| {
        fail("no-answer", format_args!("{} does not prove {method} {params}: {error}", node.name))
    })
}

fn read<C: StateCall>(node: &Node, call: &C) -> C::Value {
    proven::<StateAnswer<C::Value>>(node, C::METHOD, json!(call), Needs::Blocks(Height::ZERO)).value
}

/// Checks that the balances are those of the model and add up to the supplies, and returns them.
fn check_balances(node: &Node, model: &Model) -> Result<Balances> {
    let accounts: [_; PARTIES] =
        std::array::from_fn(|number| read(node, &state::Account::new(party(number))));
    let mut balances = Balances::default();
    for (number, held) in balances.iter_mut().enumerate() {
        let id = steps::asset(number)?;
        *held = accounts.each_ref().map(|account| {
            account.balances.iter().find(|balance| balance.asset == id).map_or(0, |balance| balance.amount.0)
        });
        // Other workloads hold the native asset too.
        if number != NATIVE_UNIT {
            let supply = read(node, &state::Asset::new(id)).supply.0;
            require_equal(format_args!("the supply of {}", SYMBOLS[number]), &supply, &held.iter().sum());
        }
    }
    require_equal("the balances", &balances, &model.balances());
    Ok(balances)
}

/// Checks each hold, and that the escrow has exactly the amounts that remain in them.
fn check_holds(node: &Node, model: &Model, balances: &Balances) -> Result {
    let mut remaining = [0; ASSETS];
    for (terms, expected) in &model.holds {
        let hold = read(node, &HoldOf::new(hold_id(*terms)?));
        let state = match expected.decision {
            None => HoldState::Open,
            Some(Kind::Claim) => HoldState::Claimed,
            Some(Kind::Release) => HoldState::Released,
            Some(_) => HoldState::Refunded,
        };
        require_equal(
            format_args!("{terms:?}"),
            &(hold.state, hold.remaining.0),
            &(state, expected.remaining),
        );
        remaining[terms.asset] += hold.remaining.0;
    }
    require_equal("the balances of the escrow", &balances.map(|held| held[ESCROW]), &remaining);
    Ok(())
}

fn check_controls(node: &Node, model: &Model) -> Result {
    for number in CONTROLLED {
        let expected = &model.assets[number];
        let controls = read(node, &AssetControls::new(steps::asset(number)?, None));
        require_equal(
            format_args!("the office, the powers and the pause of {}", SYMBOLS[number]),
            &(controls.office.account, controls.powers, controls.paused),
            &(Some(party(expected.office)), powers(expected.powers)?, expected.is_paused),
        );
        for (delegate, holder) in expected.holders.iter().enumerate() {
            let id = Some(party(delegate));
            let grant = controls.delegates.iter().find(|grant| grant.delegate.account == id);
            require_equal(
                format_args!("the grant of {} to party {delegate}", SYMBOLS[number]),
                &grant.map(|grant| (grant.powers, grant.mint_limit.0)).unwrap_or_default(),
                &(powers(holder.granted & expected.powers)?, holder.mint_limit),
            );
        }
    }
    Ok(())
}

fn check_members(node: &Node, members: &Members) {
    for (client, member) in CLIENTS.into_iter().zip(members.0) {
        let Some(member) = member else { continue };
        let found = read(node, &Membership::new(account(client)));
        require_equal(
            format_args!("the organisation and the consent of {client}"),
            &found.organisation.map(|id| (id, found.consented)),
            &member.admin.map(|admin| (organisation(admin), member.has_consented)),
        );
    }
}

/// Checks that a statement shows the model's balance after every transaction, so that it omits no movement.
fn check_statement(node: &Node, expected: &Expected, asset: usize, number: usize) -> Result {
    let params = json!({ "address": party(number), "asset": steps::asset(asset)? });
    let statement =
        proven::<StatementAnswer>(node, "statement", params, Needs::States(Height::ZERO)).statement;
    for (position, balances) in &expected.history {
        let line = statement.movements.iter().rfind(|line| (line.height, line.index) <= *position);
        require_equal(
            format_args!("the statement of party {number} in {} at {position:?}", SYMBOLS[asset]),
            &line.map_or(statement.opening.balance, |line| line.balance).0,
            &balances[asset][number],
        );
    }
    count("version 4: proven statement");
    Ok(())
}
