//! Tests of the vote for version 4, the system addresses and the contract modes (V1 to V5).

use super::organisations::*;
use super::prelude::*;
use crate::activation::upgrade;
use crate::bytecode::{SETTER, set};
use quorate_types::state::evm_account;

const CONTROLLED_CODE: &[u8] = include_bytes!("../../../../types/src/contracts/controlled_token.bin");
const ESCROW_CODE: &[u8] = include_bytes!("../../../../types/src/contracts/escrow.bin");

#[test]
fn the_first_block_takes_over_the_system_addresses_from_any_version() {
    assert_eq!(hex::encode(REGISTRY.0), "51756f7261746500000000000000000000000001");
    assert_eq!(hex::encode(ESCROW.0), "51756f7261746500000000000000000000000002");
    for version in 1..=3 {
        let mut world = World::at_version(version, Parameters::default());
        // Before version 3, only a name that happens to be an ed25519 key could be registered.
        let squatter =
            Account { roles: Roles::ADMIN, status: AccountStatus::Frozen, ..world.account(BOB.id()) };
        world.entries.remove(&StateKey::Account(BOB.id()));
        world.entries.insert(StateKey::Account(ESCROW.account()), StateValue::Account(squatter));
        let vote = upgrade(&world, Parameters::default(), 4, 0);
        assert_eq!(vote.readable_since(), 5);
        assert_eq!(verdicts(&world.commit(vec![vote])), ["ok"]);
        assert_eq!(world.code_hash(REGISTRY), Ok(None));
        world.require_consent(true);
        assert_eq!(explicit_consent(&world), Ok(true), "the first block can use the registry");
        for (address, code, balance) in [(REGISTRY, &[0x5f, 0x5f, 0xfd][..], 0), (ESCROW, ESCROW_CODE, FUNDS)]
        {
            let expected =
                Account { nonce: Nonce(1), balance: Amount(balance), ..Account::new(None, Roles::NONE) };
            assert_eq!(world.account(address.account()), expected);
            assert_eq!(world.code(world.code_hash(address).unwrap().unwrap()).unwrap(), code);
        }
        assert_eq!(world.code(Word::keccak(CONTROLLED_CODE)).unwrap(), CONTROLLED_CODE);
        world.set_mode(ContractMode::Deployers);
        let bond = world.issue("BOND", ALL_RULES);
        world.ok(OFFICE, bond.control(PAUSE));
        assert_eq!(evm_account(&world, bond.address).unwrap().code_hash, Some(Word::keccak(CONTROLLED_CODE)));
        world.hold(OFFICE, Terms { token: Some(bond.address), ..TERMS });
    }
}

#[test]
fn version_3_treats_the_system_addresses_as_empty() {
    let mut world = World::new();
    for step in [world.consent_setting(true), escrow("pay", Word::ZERO)] {
        assert!(logs(&world.ok(ALICE, step)).is_empty());
    }
    world.activate();
    assert_eq!(explicit_consent(&world), Ok(false));
}

#[test]
fn no_native_instruction_manages_or_pays_a_system_address() {
    let mut world = World::version_4();
    add_organisations(&mut world);
    let tokens = [Token::new(&mut world, "EUR"), world.issue_controlled("BOND", ALL_RULES, MINT | FREEZE)];
    for system in [At(REGISTRY), At(ESCROW)] {
        let account = system.id();
        let approvals = world.approvals(decision::GovernanceProposal::Admin(account), 0);
        for step in [
            Instruction::NameAdmin { account, approvals },
            Instruction::SetAccountOrganisation { account, organisation: bank() },
            set_status(system, AccountStatus::Frozen),
            set_status(system, AccountStatus::Closed),
            set_roles(system, Roles::MEMBER),
            replace_keys(system),
            pay(account, 1),
        ] {
            world.check(CHAIN_ADMIN, step, "not_permitted");
        }
        for token in tokens {
            for step in [token.pay(account, 1), token.mint_natively(account, 1), token.freeze(account, true)]
            {
                world.check(OFFICE, step, "not_permitted");
            }
        }
        world.check(CHAIN_ADMIN, admit(system), "account_exists");
    }
}

#[test]
fn an_earlier_freeze_of_the_escrow_stays_until_it_is_thawed() {
    let mut world = World::new();
    let euro = Token::new(&mut world, "EUR");
    world.ok(OFFICE, euro.pay(ESCROW.account(), 5));
    world.ok(OFFICE, euro.freeze(ESCROW.account(), true));
    world.activate();
    let terms = Terms { token: Some(euro.address), ..TERMS };
    world.ok(ALICE, euro.allow(At(ESCROW), 100));
    world.check(ALICE, terms.create(), "HolderFrozen");
    world.ok(OFFICE, euro.freeze(ESCROW.account(), false));
    world.hold(ALICE, terms);
    assert_eq!(euro.held(&world, ESCROW.account()), 105);
}

#[test]
fn the_vote_alone_changes_no_receipt_and_no_cost() {
    let run = |version, open| {
        let mut world = World::with(ContractMode::Open, Parameters { open, ..Parameters::default() });
        world.commit(vec![upgrade(&world, world.parameters().unwrap(), version, 0)]);
        add_organisations(&mut world);
        let euro = Token::new(&mut world, "EUR");
        let setter = world.deploy(&SETTER);
        let steps = [
            (CLIENT, idle()),
            (BANK_ADMIN, replace_keys(CLIENT)),
            (BANK_ADMIN, register(Native(30), Some(bank()), Roles::AUDITOR)),
            (OFFICE, euro.mint_natively(CLIENT.id(), 5)),
            (CLIENT, euro.transfer(BOB, 2)),
            (CLIENT, euro.burn_natively(3)),
            (OFFICE, euro.freeze(CAROL.id(), true)),
            (CHAIN_ADMIN, euro.freeze(CAROL.id(), false)),
            (ALICE, call_step(setter, 1, &set(1, 2))),
            (BANK_ADMIN, set_status(CLIENT, AccountStatus::Closed)),
        ];
        steps.map(|(party, step)| (world.ok(party, step), world.account(party.id()), world.quota_of(bank())))
    };
    for open in [true, false] {
        assert_eq!(run(3, open), run(4, open));
    }
}

#[test]
fn mode_off_stops_the_token_the_escrow_and_delegates_but_not_the_registry_or_the_controls() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let euro = world.issue("EUR", ALL_RULES);
    let hold = world.hold(ALICE, TERMS);
    world.ok(OFFICE, bond.delegate(BOB, MINT | FREEZE, 10));
    world.set_mode(ContractMode::Off);
    for transaction in [
        world.transaction(CAROL, claim(hold, PREIMAGE)),
        world.transaction(OFFICE, bond.pause(true)),
        world.transaction(ALICE, admit(Wallet(30))),
        world.native(ISSUER, vec![admit(Wallet(30)), bond.pause(true)]),
    ] {
        assert_eq!(world.rejection(vec![transaction]), ContractRejection::Disabled.into());
    }
    world.ok(CHAIN_ADMIN, admit(Wallet(30)));
    assert_eq!(world.link(CHAIN_ADMIN.address()), Ok(None));
    world.check(OFFICE, euro.control(PAUSE), "ContractsDisabled");
    world.ok(ALICE, bond.pay(BOB.id(), 1));
    world.check(ALICE, bond.pay(CAROL.id(), 1), "not_permitted");
    for step in [bond.mint_natively(BOB.id(), 1), bond.freeze(BOB.id(), true), bond.freeze(BOB.id(), false)] {
        world.check(BOB, step.clone(), "not_permitted");
        world.ok(OFFICE, step);
    }
    world.set_next_time_ms(TERMS.deadline * 1_000);
    world.set_mode(ContractMode::Open);
    world.check(CAROL, claim(hold, PREIMAGE), "DeadlinePassed");
    world.ok(BOB, bond.mint_natively(BOB.id(), 1));
}
