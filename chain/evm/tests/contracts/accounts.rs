//! Tests of Ethereum wallets, contracts, and native accounts that are linked to EVM addresses (C10 to C13,
//! C19, C20, C22).

use crate::bytecode::*;
use crate::world::*;
use quorate_types::codec::List;
use quorate_types::contracts::*;
use quorate_types::crypto::{Domain, signed_bytes};
use quorate_types::execution::InvalidTransaction;
use quorate_types::parameters::Parameters;
use quorate_types::receipt::Event;
use quorate_types::receipt::ExecutionError::*;
use quorate_types::state::*;
use quorate_types::transaction::KeyWitness;
use quorate_types::*;

fn link(account: AccountId) -> Instruction {
    Instruction::LinkAddress { kind: LinkKind::Account, id: Digest(account.0) }
}

fn set_status(address: Address, status: AccountStatus) -> Instruction {
    Instruction::SetAccountStatus { account: address.account(), status }
}

#[test]
fn a_native_account_receives_from_contracts_once_it_is_linked() {
    let mut world = World::new();
    let address = account_address(id(2));
    assert_eq!(outcome(&world.send(1, Some(address), 5, &[])), Err(Reverted));
    assert_eq!(world.step(1, link(id(7))), Err(UnknownAccount));
    assert_eq!(world.step(1, link(wallet(1).account())), Err(NotPermitted));
    let native = Instruction::LinkAddress { kind: LinkKind::Asset, id: Digest(AssetId::NATIVE.0) };
    assert_eq!(world.step(ADMIN, native), Err(NotPermitted));
    assert_eq!(
        *world.steps(1, vec![link(id(2)); 2]).events,
        [Event::AddressLinked { address, id: Digest(id(2).0) }]
    );
    assert_eq!(outcome(&world.send(1, Some(address), 5, &[])), Ok(()));
    assert_eq!(world.balance(id(2)), FUNDS + 5);
    world.entries.insert(StateKey::Link(account_address(id(1))), StateValue::Link(Digest(id(2).0)));
    assert_eq!(world.step(1, link(id(1))), Err(AddressTaken));
    assert_eq!(world.step(1, call_step(wallet(1), 1, &[])), Err(AddressTaken));
    assert_eq!(world.step(1, pay(address.account(), 1)), Err(WeakKey));
}

#[test]
fn only_its_own_key_acts_for_a_wallet() {
    let mut world = World::new();
    let account = wallet(1).account();
    let keys = List::new(vec![AccountKey { key: key(5).public(), weight: 2 }]).unwrap();
    let set_keys = Instruction::SetAccountKeys { account, keys: keys.clone(), threshold: 2 };
    assert_eq!(world.step(ADMIN, set_keys), Err(NotPermitted));
    let from_version_2 = Account { keys, threshold: 2, ..world.account(account) };
    world.entries.insert(StateKey::Account(account), StateValue::Account(from_version_2));
    let body = world.body(account, vec![pay(id(1), 1)]);
    let stolen = Transaction::sign(body.clone(), CHAIN, &[&key(5)]).unwrap();
    assert_eq!(world.rejection(vec![stolen]), InvalidTransaction::Unauthorised(account));
    let misnamed =
        Transaction::with_signatures(body.clone(), vec![(PublicKey(account.0), Signature([0; 64]))]);
    assert_eq!(world.rejection(vec![misnamed.unwrap()]), InvalidTransaction::Unauthorised(account));
    let own = KeyWitness::sign_secp256k1(&wallet_key(1), &signed_bytes(Domain::Transaction, CHAIN, &body));
    assert_eq!(
        outcome(&world.commit(vec![Transaction::with_witnesses(body, vec![own]).unwrap()])[0]),
        Ok(())
    );
}

#[test]
fn a_contract_loses_its_registration_and_can_only_be_frozen() {
    let mut world = World::new();
    let future = Address(revm::primitives::Address::from(wallet(1).0).create(0).0.0);
    let account = future.account();
    let register = Instruction::RegisterAccount { account, organisation: None, roles: Roles::ADMIN };
    assert_eq!(outcome(&world.steps(ADMIN, vec![register, pay(account, 3)])), Ok(()));
    assert_eq!(world.deploy(&SETTER), future);
    assert_eq!((world.account(account).roles, world.balance(account)), (Roles::NONE, 3));
    let approvals = world.approvals(decision::GovernanceProposal::Admin(account), 0);
    for step in [
        Instruction::NameAdmin { account, approvals },
        pay(account, 1),
        Instruction::SetAccountRoles { account, roles: Roles::MEMBER },
        Instruction::SetAccountOrganisation { account, organisation: OrganisationId([1; 32]) },
        set_status(future, AccountStatus::Closed),
    ] {
        assert_eq!(world.step(ADMIN, step), Err(NotPermitted));
    }
    assert_eq!(world.step(1, set_status(future, AccountStatus::Frozen)), Err(NotPermitted));
}

#[test]
fn freezing_stops_a_proxy_but_not_the_users_of_an_implementation() {
    let mut world = World::new();
    let implementation = world.deploy(&[push(7), store(0)].concat());
    let proxy = world.deploy(&[call(DELEGATECALL, implementation, 0), store(1)].concat());
    assert_eq!(world.step(ADMIN, set_status(proxy, AccountStatus::Frozen)), Ok(()));
    assert_eq!(world.step(ADMIN, set_status(implementation, AccountStatus::Frozen)), Ok(()));
    assert_eq!(outcome(&world.send(1, Some(proxy), 0, &[])), Err(Halted));
    assert_eq!(outcome(&world.send(1, Some(implementation), 0, &[])), Err(Halted));
    assert_eq!(world.step(ADMIN, set_status(proxy, AccountStatus::Active)), Ok(()));
    assert_eq!(outcome(&world.send(1, Some(proxy), 0, &[])), Ok(()));
    assert_eq!((world.slot(proxy, 0), world.slot(implementation, 0)), (7.into(), Word::ZERO));
}

#[test]
fn value_for_an_address_that_cannot_receive_reverts_the_call_or_is_burned() {
    let mut world = World::with(ContractMode::Open, Parameters { open: false, ..Parameters::default() });
    let closed = wallet(6);
    let unknown = wallet(7);
    let register =
        Instruction::RegisterAccount { account: closed.account(), organisation: None, roles: Roles::MEMBER };
    assert_eq!(
        outcome(&world.steps(ADMIN, vec![register, set_status(closed, AccountStatus::Closed)])),
        Ok(())
    );
    for target in [closed, account_address(id(2)), asset_address(AssetId([1; 32])), unknown] {
        let payer = world.deploy(
            &[call(CALL, target, 1), vec![ISZERO], store(0), call(CALL, target, 0), store(1)].concat(),
        );
        assert_eq!(outcome(&world.send(1, Some(payer), 1, &[])), Ok(()), "the callee cannot fail its caller");
        assert_eq!(
            (world.slot(payer, 0), world.slot(payer, 1), world.balance(payer.account())),
            (1.into(), 1.into(), 1)
        );
        let supply = world.supply();
        assert_eq!(outcome(&world.send(1, None, 10, &[push(target), vec![SELFDESTRUCT]].concat())), Ok(()));
        assert_eq!(supply - world.supply(), if target == unknown { 0 } else { 10 });
    }
    let created = world.account(unknown.account());
    assert_eq!((created.balance, created.roles), (Amount(10), Roles::NONE));
    let supply = world.supply();
    world.send(1, None, 4, &[ADDRESS, SELFDESTRUCT]);
    assert_eq!(world.supply(), supply - 4);
    let funds_child =
        [create(&[], 0), vec![PUSH0, PUSH0, PUSH0, PUSH0, PUSH1, 1, DUP6, GAS, CALL], store(0)].concat();
    let parent = world.deploy(&funds_child);
    world.send(1, Some(parent), 1, &[]);
    assert_eq!(world.slot(parent, 0), 1.into(), "a contract that was created in the same step can receive");
}

#[test]
fn an_open_chain_creates_members_for_value_but_not_for_a_touch() {
    let mut world = World::new();
    world.send(1, Some(wallet(7)), 0, &[]);
    assert_eq!(world.account_entry(wallet(7).account()), Ok(None));
    world.send(1, Some(wallet(7)), 2, &[]);
    assert_eq!(outcome(&world.send(7, Some(wallet(1)), 2, &[])), Ok(()));
}

#[test]
fn no_contract_is_created_at_a_frozen_address() {
    let mut world = World::new();
    let future = Address(revm::primitives::Address::from(wallet(1).0).create(0).0.0);
    world.steps(ADMIN, vec![pay(future.account(), 1), set_status(future, AccountStatus::Frozen)]);
    assert_eq!(outcome(&world.send(1, None, 0, &[])), Err(Halted));
}

#[test]
fn no_account_shares_the_address_of_a_native_account() {
    let address = account_address(id(2));
    assert_ne!(account_address(address.account()), address, "its payments would appear as that account's");
}

#[test]
fn a_contract_cannot_take_an_account_out_of_a_frozen_organisation() {
    let mut world = World::new();
    let organisation = OrganisationId(key(7).public().0);
    let account = Address(revm::primitives::Address::from(wallet(1).0).create(0).0.0).account();
    let steps = vec![
        Instruction::RegisterOrganisation { organisation, name: codec::Text::new("Bank").unwrap() },
        Instruction::RegisterAccount { account, organisation: Some(organisation), roles: Roles::MEMBER },
        Instruction::SetOrganisationStatus { organisation, status: AccountStatus::Frozen },
    ];
    assert_eq!(outcome(&world.steps(ADMIN, steps)), Ok(()));
    assert_eq!(outcome(&world.send(1, None, 0, &deploying(&SETTER))), Err(Halted));
}
