//! Tests that contracts and wallets can use the chain's native assets at their ERC-20 addresses (C11, C21 to
//! C24).

use crate::puppet::*;
use crate::token::*;
use crate::world::*;
use quorate_chain::{AccountChange, Effects, check_effects};
use quorate_types::contracts::*;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::Event;
use quorate_types::receipt::ExecutionError::*;
use quorate_types::state::*;
use quorate_types::*;

/// Sends a call from a wallet, and returns its revert data if it fails.
fn send(world: &mut World, seed: u8, token: Token, input: &[u8]) -> Result<(), Vec<u8>> {
    match &*world.send(seed, Some(token.address), 0, input).events {
        [Event::ContractFailed { revert_data, .. }] => Err(revert_data.to_vec()),
        _ => Ok(()),
    }
}

fn error(name: &str, address: Address) -> Result<(), Vec<u8>> {
    Err(abi(&format!("{name}(address)"), &[address.into()]))
}

fn permissioned() -> World {
    World::with(ContractMode::Open, Parameters { open: false, ..Parameters::default() })
}

#[test]
fn an_asset_is_a_token_with_the_same_balances_once_its_issuer_links_it() {
    let mut world = World::new();
    let token = Token::unlinked(&mut world, "sixteen-bytes-xy");
    assert_eq!(world.step(ISSUER, token.pay(wallet(1).account(), 70)), Ok(()));
    assert_eq!(token.read(&world, "totalSupply()", &[]), [0u8; 0], "it has no code yet");
    assert_eq!(world.step(2, token.link()), Err(NotPermitted));
    assert_eq!(world.step(ISSUER, token.link()), Ok(()));
    assert_eq!(token.read(&world, "totalSupply()", &[]), Word::from(1_000_000).0);
    assert_eq!(token.read(&world, "decimals()", &[]), Word::from(2).0);
    let text = [&Word::from(32).0[..], &Word::from(16).0, b"sixteen-bytes-xy", &[0; 16]].concat();
    assert_eq!(
        [token.read(&world, "symbol()", &[]), token.read(&world, "name()", &[])],
        [text.clone(), text]
    );
    let issuer = account_address(id(ISSUER));
    assert_eq!((token.balance_of(&world, wallet(1)), token.balance_of(&world, issuer)), (70, 0));
    let receipt = world.steps(ISSUER, vec![call_step(token.address, 0, &transfer(wallet(1), 5))]);
    let Some(Event::ContractRan { balances, .. }) = receipt.events.last() else { panic!("{receipt:?}") };
    let change = |account, before, after| BalanceChange {
        account,
        asset: token.id,
        before: Amount(before),
        after: Amount(after),
    };
    let mut expected = [change(id(ISSUER), 999_930, 999_925), change(wallet(1).account(), 70, 75)];
    expected.sort_by_key(|change| change.account);
    assert_eq!(**balances, expected);
    assert_eq!((token.balance_of(&world, issuer), token.held(&world, wallet(1).account())), (999_925, 75));
    assert!(
        world.entries.keys().all(|key| !matches!(key, StateKey::Slot(..))),
        "balances are not stored twice"
    );
}

#[test]
fn a_frozen_holder_neither_sends_nor_receives() {
    let mut world = World::new();
    let token = Token::new(&mut world, "EUR");
    let empty = world.deploy(&puppet());
    let holder = wallet(2);
    assert_eq!(send(&mut world, 2, token, &approve(wallet(1), 50)), Ok(()));
    world.steps(ISSUER, [holder, empty].map(|address| token.freeze(address.account(), true)).into());
    assert_eq!(send(&mut world, 2, token, &transfer(wallet(1), 1)), error("HolderFrozen", holder));
    assert_eq!(
        send(&mut world, 1, token, &transfer_from(holder, wallet(1), 1)),
        error("HolderFrozen", holder)
    );
    for to in [holder, empty] {
        assert_eq!(send(&mut world, 1, token, &transfer(to, 1)), error("HolderFrozen", to));
    }
    assert_eq!(world.step(ISSUER, token.freeze(holder.account(), false)), Ok(()));
    assert_eq!(send(&mut world, 1, token, &transfer_from(holder, wallet(1), 50)), Ok(()));
    assert_eq!(world.debits_by_others(holder.account()), Ok(1));
}

#[test]
fn an_allowance_is_useless_while_its_owner_cannot_transact() {
    let mut world = World::new();
    let token = Token::new(&mut world, "EUR");
    let contract = world.deploy(&puppet());
    let script = [Action::Call.with(token.address, 0, &approve(wallet(1), 9)), Action::Stop.alone()].concat();
    world.send(2, Some(contract), 0, &script);
    for input in [approve(wallet(1), 9), transfer(contract, 9)] {
        assert_eq!(send(&mut world, 2, token, &input), Ok(()));
    }
    let status = |owner: Address, status| Instruction::SetAccountStatus { account: owner.account(), status };
    let roles = |roles| Instruction::SetAccountRoles { account: wallet(2).account(), roles };
    for (owner, block, unblock) in [
        (contract, status(contract, AccountStatus::Frozen), status(contract, AccountStatus::Active)),
        (wallet(2), status(wallet(2), AccountStatus::Frozen), status(wallet(2), AccountStatus::Active)),
        (wallet(2), roles(Roles::NONE), roles(Roles::MEMBER)),
        (wallet(2), roles(Roles::AUDITOR), roles(Roles::MEMBER)),
    ] {
        let input = transfer_from(owner, wallet(1), 1);
        assert_eq!(world.step(ADMIN, block), Ok(()));
        assert_eq!(send(&mut world, 1, token, &input), error("ERC20InvalidSender", owner));
        assert_eq!(world.step(ADMIN, unblock), Ok(()));
        assert_eq!(send(&mut world, 1, token, &input), Ok(()));
    }
}

#[test]
fn only_an_address_that_can_hold_the_asset_receives_it() {
    for (mut world, is_open) in [(World::new(), true), (permissioned(), false)] {
        let token = Token::new(&mut world, "EUR");
        let closed = wallet(6);
        let unknown = wallet(7);
        let account = closed.account();
        let status = AccountStatus::Closed;
        let register = Instruction::RegisterAccount { account, organisation: None, roles: Roles::MEMBER };
        world.steps(ADMIN, vec![register, Instruction::SetAccountStatus { account, status }]);
        for to in [closed, token.address, account_address(id(2)), Address::default()] {
            assert_eq!(send(&mut world, 1, token, &transfer(to, 1)), error("ERC20InvalidReceiver", to));
        }
        let expected = if is_open { Ok(()) } else { error("ERC20InvalidReceiver", unknown) };
        assert_eq!(send(&mut world, 1, token, &transfer(unknown, 1)), expected);
        let roles = world.account_entry(unknown.account()).unwrap().map(|account| account.roles);
        assert_eq!(roles, is_open.then_some(Roles::MEMBER));
        assert!(
            world.step(ISSUER, token.pay(Address::default().account(), 1)).is_err(),
            "it would look like a burn"
        );
    }
}

#[test]
fn a_constructor_receives_sends_and_approves_on_a_permissioned_chain() {
    let mut world = permissioned();
    let token = Token::new(&mut world, "EUR");
    let helper = world.deploy(&puppet());
    assert_eq!(world.step(ISSUER, token.pay(helper.account(), 10)), Ok(()));
    let about_caller = |input: Vec<u8>| {
        let script = [Action::CallAboutCaller.with(token.address, 0, &input), Action::Stop.alone()];
        Action::Call.with(helper, 0, &script.concat())
    };
    let script = [
        about_caller(transfer(helper, 10)),
        Action::Call.with(token.address, 0, &transfer(wallet(2), 1)),
        Action::Call.with(token.address, 0, &approve(helper, 2)),
        about_caller(transfer_from(helper, wallet(2), 2)),
        Action::Stop.alone(),
    ];
    let receipt = world.send(1, None, 0, &constructor(helper, &script.concat()));
    let [Event::ContractRan { created: Some(created), .. }] = *receipt.events else { panic!("{receipt:?}") };
    assert_eq!(
        [helper, created, wallet(2)].map(|holder| token.held(&world, holder.account())),
        [0, 7, FUNDS + 3]
    );
}

#[test]
fn the_actor_pays_for_a_new_balance_and_refunds_count_first() {
    let mut world = World::new();
    let token = Token::new(&mut world, "EUR");
    let [first, second, third] = [(); 3].map(|()| world.deploy(&puppet()));
    let stored = |world: &World| world.account(wallet(1).account()).quota.state_bytes;
    let before = stored(&world);
    assert_eq!(send(&mut world, 1, token, &transfer(first, 5)), Ok(()));
    let parameters = Parameters { account_state_bytes_max: stored(&world), ..Parameters::default() };
    world.entries.insert(StateKey::Parameters, StateValue::Parameters(parameters));
    let pass = |world: &mut World, from, to, amount| {
        let script = [Action::Call.with(token.address, 0, &transfer(to, amount)), Action::Stop.alone()];
        outcome(&world.send(1, Some(from), 0, &script.concat()))
    };
    for (from, to) in [(first, second), (second, third), (third, first)] {
        assert_eq!(pass(&mut world, from, to, 4), Err(StateQuota));
        assert_eq!(pass(&mut world, from, to, 5), Ok(()));
    }
    assert_eq!(pass(&mut world, first, wallet(2), 5), Ok(()));
    assert_eq!(stored(&world), before);
}

#[test]
fn a_faulty_engine_can_neither_create_units_nor_move_frozen_ones() {
    let mut world = World::new();
    let token = Token::new(&mut world, "EUR");
    let check = |world: &World, slots: &[(AssetSlot, u128)]| {
        let mut change = AccountChange::default();
        let mut effects = Effects::default();
        change.address = token.address;
        change.slots = slots.iter().map(|(slot, value)| (slot.word(), (*value).into())).collect();
        effects.accounts.push(change);
        check_effects(world, &Parameters::default(), id(1), &effects).unwrap()
    };
    let [one, two, lost] = [wallet(1), wallet(2), token.address].map(AssetSlot::Balance);
    let moved = [(one, FUNDS + 1), (two, FUNDS - 1)];
    assert_eq!(check(&world, &moved), None);
    for slots in [&moved[..1], &moved[1..], &[moved[1], (lost, 1)], &[(AssetSlot::Supply, 1)]] {
        assert_eq!(check(&world, slots), Some(EngineFault));
    }
    assert_eq!(world.step(ISSUER, token.freeze(wallet(2).account(), true)), Ok(()));
    assert_eq!(check(&world, &moved), Some(EngineFault));
}
