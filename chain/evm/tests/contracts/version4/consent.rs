//! Tests of consent, independence, admission and adoption (V7, V8).

use super::organisations::*;
use super::prelude::*;
use crate::bytecode::{SELFDESTRUCT, STOP, push};
use AccountStatus::{Active, Closed, Frozen};
use quorate_types::execution::InvalidTransaction;

/// The ways in which the client can act for the first time.
const FIRST_ACTS: [fn(&mut World) -> receipt::Receipt; 3] = [
    |world| world.ok(CLIENT, idle()),
    |world| world.check(CLIENT, failing(), "condition_height"),
    |world| world.jointly(&[CAROL, CLIENT], vec![idle().by(CLIENT.id())]),
];

#[test]
fn acting_is_not_consent_even_after_the_setting_returns_to_0() {
    for open in [true, false] {
        for first_act in FIRST_ACTS {
            let mut world = consortium(open);
            first_act(&mut world);
            world.check(BANK_ADMIN, replace_keys(CLIENT), "not_permitted");
            world.require_consent(false);
            for act in FIRST_ACTS.into_iter().rev() {
                act(&mut world);
                world.check(BANK_ADMIN, replace_keys(CLIENT), "not_permitted");
            }
            let receipt = world.ok(CLIENT, consent(bank()));
            assert_eq!(logged(&receipt, REGISTRY, "Consented"), [CLIENT.id().0, bank().0].map(Word));
            world.ok(BANK_ADMIN, replace_keys(CLIENT));
            assert!(
                !world.entries.keys().any(|key| matches!(key, StateKey::Slot(REGISTRY, _))),
                "the mark is removed"
            );
        }
    }
}

#[test]
fn consent_from_before_the_setting_stands() {
    for first_act in FIRST_ACTS {
        let mut world = World::new();
        add_organisations(&mut world);
        first_act(&mut world);
        world.activate();
        world.require_consent(true);
        world.ok(CLIENT, idle());
        world.ok(BANK_ADMIN, replace_keys(CLIENT));
    }
}

#[test]
fn signing_a_registration_or_an_assignment_is_consent() {
    let assignment = Instruction::SetAccountOrganisation { account: CAROL.id(), organisation: bank() };
    for (party, step) in
        [(Native(30), register(Native(30), Some(bank()), Roles::MEMBER)), (CAROL, assignment)]
    {
        for (signers, expected) in [(&[CHAIN_ADMIN, party][..], "ok"), (&[CHAIN_ADMIN], "not_permitted")] {
            let mut world = consortium(true);
            assert_eq!(verdict(&world.jointly(signers, vec![step.clone().into()])), "ok");
            world.ok(party, idle());
            world.check(BANK_ADMIN, replace_keys(party), expected);
        }
    }
}

#[test]
fn consent_names_the_own_active_organisation_in_a_successful_transaction() {
    let mut world = consortium(true);
    assert_eq!(
        verdict(&world.jointly(&[CLIENT], vec![consent(bank()).into(), failing().into()])),
        "condition_height"
    );
    world.check(CLIENT, consent(fund()), "WrongOrganisation");
    world.check(CAROL, consent(bank()), "WrongOrganisation");
    world.check(CAROL, consent(OrganisationId([0; 32])), "WrongOrganisation");
    world.ok(CHAIN_ADMIN, set_bank_status(Frozen));
    world.check(CLIENT, consent(bank()), "WrongOrganisation");
    assert!(!world.has_consented(CLIENT));
}

#[test]
fn consent_in_another_accounts_transaction_outlasts_later_steps() {
    let mut world = consortium(true);
    world.jointly(&[CAROL, CLIENT], vec![consent(bank()).by(CLIENT.id()), idle().by(CLIENT.id())]);
    world.ok(CLIENT, idle());
    world.ok(BANK_ADMIN, replace_keys(CLIENT));
}

#[test]
fn an_organisation_has_some_powers_without_consent_only_on_a_permissioned_chain() {
    for (open, is_marked) in [(true, false), (true, true), (false, false), (false, true)] {
        let mut world = consortium(open);
        let last = if is_marked { idle() } else { failing() };
        world.jointly(&[CAROL, CLIENT], vec![idle().by(CLIENT.id()), last.into()]);
        for (step, is_permitted) in [
            (replace_keys(CLIENT), false),
            (set_status(CLIENT, Frozen), !open),
            (set_status(CLIENT, Active), !open),
            (set_roles(CLIENT, Roles::AUDITOR), !open && is_marked),
            (set_status(CLIENT, Closed), !open && is_marked),
        ] {
            world.check(FUND_ADMIN, step.clone(), "not_permitted");
            if !is_permitted {
                world.check(BANK_ADMIN, step.clone(), "not_permitted");
            }
            world.ok(if is_permitted { BANK_ADMIN } else { CHAIN_ADMIN }, step);
        }
    }
}

#[test]
fn an_organisation_cannot_register_a_stranger_who_could_not_transact() {
    let mut world = consortium(true);
    let auditor = |seed| register(Native(seed), Some(bank()), Roles::AUDITOR);
    world.check(BANK_ADMIN, auditor(30), "not_permitted");
    world.check(BANK_ADMIN, register(Wallet(30), Some(bank()), Roles::NONE), "not_permitted");
    assert_eq!(verdict(&world.jointly(&[BANK_ADMIN, Native(30)], vec![auditor(30).into()])), "ok");
    world.ok(CHAIN_ADMIN, auditor(31));
    consortium(false).ok(BANK_ADMIN, auditor(30));
}

#[test]
fn only_an_independent_account_is_free_of_its_organisations_status() {
    for (open, is_explicit, consents) in
        [(true, true, false), (false, true, false), (true, false, false), (true, true, true)]
    {
        let mut world = consortium(open);
        let euro = Token::new(&mut world, "EUR");
        world.ok(OFFICE, euro.pay(CLIENT.id(), 9));
        world.ok(CLIENT, euro.allow(BOB, 9));
        world.ok(CLIENT, if consents { consent(bank()) } else { idle() });
        world.require_consent(is_explicit);
        for status in [Frozen, Closed] {
            world.ok(CHAIN_ADMIN, set_bank_status(status));
            if open && is_explicit && !consents {
                world.ok(CLIENT, euro.transfer(BOB, 1));
                world.ok(BOB, euro.transfer_from(CLIENT, BOB, 1));
            } else {
                assert_eq!(
                    world.rejection(vec![world.transaction(CLIENT, idle())]),
                    InvalidTransaction::Inactive(CLIENT.id())
                );
                world.check(BOB, euro.transfer_from(CLIENT, BOB, 1), "ERC20InvalidSender");
            }
        }
    }
}

#[test]
fn an_independent_account_adds_only_its_storage_to_the_organisation() {
    let mut world = consortium(true);
    let before = world.quota_of(bank());
    world.ok(CLIENT, call_step(BOB.address(), 0, &[]));
    assert!(world.stored_bytes(CLIENT) > 0);
    let state_bytes = before.state_bytes + world.stored_bytes(CLIENT);
    assert_eq!(world.quota_of(bank()), Quota { state_bytes, ..before });

    world.change_parameters(|parameters| parameters.organisation_state_bytes_max = state_bytes);
    world.check(BANK_ADMIN, link(CAROL), "state_quota");
    world.change_parameters(|parameters| parameters.organisation_work_max = 1);
    assert!(matches!(
        world.rejection(vec![world.transaction(BANK_ADMIN, idle())]),
        InvalidTransaction::Quota { .. }
    ));
    // The block is not committed, because `check_state` rejects an organisation above its quota.
    let block = world.block(vec![world.transaction(CLIENT, link(CAROL))]);
    assert_eq!(world.validate(&block), Ok(()));
    assert_eq!(verdict(&world.executor.trace_block(&world, &block, 0..1, None).unwrap()[0].receipt), "ok");
}

#[test]
fn an_independent_admin_is_no_chain_admin_and_needs_an_active_organisation() {
    let mut world = consortium(true);
    world.ok(CHAIN_ADMIN, set_roles(CLIENT, Roles::ADMIN));
    world.ok(CLIENT, admit(Wallet(30)));
    world.check(CLIENT, set_status(CAROL, Frozen), "not_permitted");
    world.ok(CHAIN_ADMIN, set_bank_status(Frozen));
    for step in
        [admit(Wallet(31)), dismiss(Wallet(30)), set_status(BANK_ADMIN, Frozen), set_bank_status(Active)]
    {
        world.check(CLIENT, step, "not_permitted");
    }
}

#[test]
fn only_a_chain_admins_freeze_prevents_a_contract_at_an_address_without_consent() {
    let future = At(Address(revm::primitives::Address::from(wallet(1).0).create(0).0.0));
    for (admin, expected) in [(BANK_ADMIN, "ok"), (CHAIN_ADMIN, "halted")] {
        let mut world = consortium(false);
        world.ok(BANK_ADMIN, admit(future));
        world.ok(admin, set_status(future, Frozen));
        assert_eq!(verdict(&world.send(1, None, 0, &crate::bytecode::deploying(&[STOP]))), expected);
        assert_eq!(world.account(future.id()).status == Active, admin == BANK_ADMIN);
    }
}

#[test]
fn admitting_is_a_registration_without_consent() {
    for open in [true, false] {
        let mut world = consortium(open);
        for (admin, party, organisation) in
            [(BANK_ADMIN, Wallet(30), Some(bank())), (CHAIN_ADMIN, Wallet(31), None)]
        {
            let receipt = world.ok(admin, admit(party));
            assert_eq!(
                receipt.events[0],
                Event::AccountRegistered { account: party.id(), organisation, roles: Roles::MEMBER }
            );
            let named = organisation.map_or(Word::ZERO, |id| Word(id.0));
            assert_eq!(logged(&receipt, REGISTRY, "Admitted"), [party.word(), named]);
            world.ok(party, call_step(BOB.address(), 0, &[]));
            assert!(!world.has_consented(party));
        }
        world.check(CLIENT, admit(Wallet(32)), "not_permitted");
        world.check(ALICE, admit(Wallet(32)), if open { "ok" } else { "not_permitted" });
        world.check(BANK_ADMIN, admit(CAROL), "weak_key");
    }
}

#[test]
fn a_registration_adopts_an_unused_wallet_from_version_4() {
    let mut world = World::with(ContractMode::Open, Parameters { open: false, ..Parameters::default() });
    add_organisations(&mut world);
    let paid = Wallet(30);
    world.send(1, None, 7, &[push(paid.address()), vec![SELFDESTRUCT]].concat());
    world.jointly(&[CAROL, BOB], vec![link(CAROL).by(BOB.id())]);
    world.ok(CHAIN_ADMIN, set_roles(BOB, Roles::NONE));
    world.check(BANK_ADMIN, register(paid, Some(bank()), Roles::MEMBER), "account_exists");
    world.activate();
    assert!(world.stored_bytes(BOB) > 0);
    let organisation = Some(bank());
    let roles = Roles::MEMBER;
    for (party, step) in [(paid, admit(paid)), (BOB, register(BOB, organisation, roles))] {
        let before = world.account(party.id());
        let charged = world.quota_of(bank()).state_bytes;
        assert_eq!(
            world.ok(BANK_ADMIN, step).events[0],
            Event::AccountRegistered { account: party.id(), organisation, roles }
        );
        assert_eq!(world.account(party.id()), Account { organisation, roles, ..before });
        assert_eq!(world.quota_of(bank()).state_bytes, charged + world.stored_bytes(party));
        assert!(!world.has_consented(party));
    }
    world.ok(paid, pay(CAROL.id(), 7));
}

#[test]
fn no_other_account_is_adopted_and_an_open_chain_needs_a_chain_admin() {
    let mut world = consortium(true);
    let contract = At(world.deploy(&[STOP]));
    let [frozen, of_fund, unused] = [30, 31, 32].map(Wallet);
    for step in [
        set_roles(ALICE, Roles::NONE),
        set_roles(CAROL, Roles::NONE),
        register(frozen, None, Roles::NONE),
        set_status(frozen, Frozen),
        register(of_fund, Some(fund()), Roles::NONE),
        register(unused, None, Roles::NONE),
    ] {
        world.ok(CHAIN_ADMIN, step);
    }
    for party in [ALICE, BOB, CAROL, contract, frozen, of_fund] {
        world.check(CHAIN_ADMIN, register(party, Some(bank()), Roles::MEMBER), "account_exists");
    }
    world.check(BOB, admit(unused), "account_exists");
    world.check(BANK_ADMIN, admit(unused), "account_exists");
    world.ok(CHAIN_ADMIN, admit(unused));
}

#[test]
fn an_organisation_cannot_thaw_an_account_that_was_frozen_before_its_assignment() {
    let mut world = consortium(false);
    world.require_consent(false);
    let frozen = Wallet(30);
    world.ok(CHAIN_ADMIN, admit(frozen));
    world.ok(CHAIN_ADMIN, set_status(frozen, Frozen));
    world.ok(CHAIN_ADMIN, Instruction::SetAccountOrganisation { account: frozen.id(), organisation: bank() });
    world.require_consent(true);
    world.check(BANK_ADMIN, set_status(frozen, Active), "not_permitted");
}

#[test]
fn version_3_keeps_the_record_of_a_freeze_that_the_installation_of_a_contract_ended() {
    let mut world = World::with(ContractMode::Open, Parameters::default());
    let key = StateKey::Standing(CAROL.id());
    let standing = StateValue::Standing(MembershipFlags { agreed: false, frozen_by_chain: true });
    world.entries.insert(key.clone(), standing.clone());
    world.ok(CHAIN_ADMIN, set_status(CAROL, Active));
    assert_eq!(world.get(&key), Ok(Some(standing)));
}
