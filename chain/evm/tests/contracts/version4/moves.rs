//! Tests of leaving an organisation, moving to another and being dismissed (V9).

use super::organisations::*;
use super::prelude::*;

/// Returns a transaction in which each party makes the same call.
fn agreed(world: &World, parties: &[Party], step: &Instruction) -> Transaction {
    world.signed(parties, parties.iter().map(|party| step.clone().by(party.id())).collect())
}

fn agree(world: &mut World, parties: &[Party], step: &Instruction) -> receipt::Receipt {
    world.commit(vec![agreed(world, parties, step)]).remove(0)
}

#[test]
fn every_set_of_parties_moves_an_account_exactly_if_the_rule_allows_it() {
    for (open, consents) in [(true, false), (true, true), (false, false), (false, true)] {
        let mut world = consortium(open);
        world.ok(CLIENT, if consents { consent(bank()) } else { idle() });
        let start = world.entries.clone();
        for (account, to) in [(CLIENT, Some(fund())), (CLIENT, None), (CAROL, Some(fund()))] {
            for set in 1..16 {
                world.entries = start.clone();
                let all = [BANK_ADMIN, account, FUND_ADMIN, CHAIN_ADMIN];
                let parties: Vec<_> = (0..4).filter(|bit| set >> bit & 1 == 1).map(|bit| all[bit]).collect();
                let has = |party| parties.contains(&party);
                let may_arrive = if to.is_some() { has(FUND_ADMIN) } else { open };
                let may_leave = if account == CLIENT { has(BANK_ADMIN) || (open && !consents) } else { open };
                let moves = has(account) && (has(CHAIN_ADMIN) || (may_arrive && may_leave));
                let found = verdict(&agree(&mut world, &parties, &move_to(account, to)));
                assert_eq!(
                    found,
                    if moves { "ok" } else { "AgreementMissing" },
                    "{open} {consents} {to:?} {parties:?}"
                );
                assert_eq!(world.account(account.id()).organisation == to, moves);
            }
        }
    }
}

#[test]
fn only_the_same_call_is_an_agreement() {
    let mut world = consortium(true);
    let wanted = move_to(CLIENT, Some(fund()));
    for (other, expected) in [
        (idle(), "AgreementMissing"),
        (move_to(CLIENT, None), "AgreementMissing"),
        (call_step(BOB.address(), 0, &input_of(&wanted)), "AgreementMissing"),
        (call_step(REGISTRY, 1, &input_of(&wanted)), "InvalidCall"),
    ] {
        let steps = vec![wanted.clone().into(), other.by(FUND_ADMIN.id())];
        assert_eq!(verdict(&world.jointly(&[CLIENT, FUND_ADMIN], steps)), expected);
    }
    world.check(BANK_ADMIN, move_to(CLIENT, None), "AgreementMissing");
}

#[test]
fn the_new_organisation_is_another_one_and_active() {
    let mut world = consortium(true);
    world.ok(CHAIN_ADMIN, set_bank_status(AccountStatus::Frozen));
    for (account, to, expected) in [
        (CAROL, None, "WrongOrganisation"),
        (FUND_ADMIN, Some(fund()), "WrongOrganisation"),
        (CAROL, Some(bank()), "WrongOrganisation"),
        (CAROL, Some(OrganisationId([1; 32])), "unknown_organisation"),
    ] {
        assert_eq!(verdict(&agree(&mut world, &[account, CHAIN_ADMIN], &move_to(account, to))), expected);
    }
}

#[test]
fn a_move_takes_the_consent_and_the_storage_charge_along() {
    let mut world = consortium(true);
    let charged = |world: &World| [bank(), fund()].map(|id| world.quota_of(id).state_bytes);
    let [of_bank, of_fund] = charged(&world);
    world.ok(CLIENT, link(CLIENT));
    world.ok(CLIENT, consent(bank()));
    let receipt = agree(&mut world, &[CLIENT, BANK_ADMIN, FUND_ADMIN], &move_to(CLIENT, Some(fund())));
    assert_eq!(
        receipt.events[0],
        Event::AccountOrganisationSet { account: CLIENT.id(), organisation: fund() }
    );
    assert_eq!(logged(&receipt, REGISTRY, "Moved"), [CLIENT.id().0, bank().0, fund().0].map(Word));
    assert_eq!(charged(&world), [of_bank, of_fund + world.stored_bytes(CLIENT)]);
    world.check(BANK_ADMIN, replace_keys(CLIENT), "not_permitted");
    world.ok(FUND_ADMIN, replace_keys(CLIENT));
    agree(&mut world, &[CLIENT, FUND_ADMIN], &move_to(CLIENT, None));
    assert_eq!(charged(&world), [of_bank, of_fund]);
}

#[test]
fn an_old_consent_does_not_cover_a_later_assignment() {
    let mut world = consortium(true);
    assert_eq!(verdict(&agree(&mut world, &[CAROL, FUND_ADMIN], &move_to(FUND_ADMIN, None))), "ok");
    world.ok(
        CHAIN_ADMIN,
        Instruction::SetAccountOrganisation { account: FUND_ADMIN.id(), organisation: bank() },
    );
    world.check(BANK_ADMIN, replace_keys(FUND_ADMIN), "not_permitted");
}

#[test]
fn no_admin_keeps_that_role() {
    let mut world = consortium(true);
    world.check(CHAIN_ADMIN, move_to(CHAIN_ADMIN, Some(bank())), "last_admin");
    world.ok(CHAIN_ADMIN, set_roles(CLIENT, Roles::ADMIN | Roles::ISSUER));
    world.ok(CHAIN_ADMIN, set_roles(CAROL, Roles::ADMIN));
    for (actor, step, account, roles) in [
        (BANK_ADMIN, dismiss(CLIENT), CLIENT.id(), Roles::MEMBER | Roles::ISSUER),
        (BANK_ADMIN, move_to(BANK_ADMIN, None), BANK_ADMIN.id(), Roles::MEMBER),
        (CHAIN_ADMIN, move_to(CHAIN_ADMIN, Some(bank())), CHAIN_ADMIN.id(), Roles::MEMBER),
    ] {
        assert_eq!(world.ok(actor, step).events[0], Event::AccountRolesSet { account, roles });
        assert_eq!(world.account(account).roles, roles);
    }
    world.check(CAROL, move_to(CAROL, Some(bank())), "last_admin");
}

#[test]
fn later_transactions_of_the_block_see_the_move() {
    let mut world = consortium(true);
    let block = vec![
        agreed(&world, &[BANK_ADMIN, CAROL], &move_to(CAROL, Some(bank()))),
        world.transaction(CHAIN_ADMIN, set_bank_status(AccountStatus::Frozen)),
        world.transaction(CAROL, idle()),
    ];
    assert_eq!(verdicts(&world.commit(block)), ["ok", "ok", "unauthorised"]);
}

#[test]
fn an_account_without_consent_is_dismissed_and_keeps_its_status() {
    for (open, is_explicit) in [(true, true), (true, false), (false, true), (false, false)] {
        let is_independent = open && is_explicit;
        let mut world = consortium(open);
        world.ok(CHAIN_ADMIN, set_status(CLIENT, AccountStatus::Frozen));
        world.require_consent(is_explicit);
        world.check(CHAIN_ADMIN, dismiss(FUND_ADMIN), "AgreementMissing");
        world.check(CHAIN_ADMIN, dismiss(CAROL), "WrongOrganisation");
        world.check(CHAIN_ADMIN, dismiss(Native(30)), "unknown_account");
        for party in [CAROL, if is_independent { FUND_ADMIN } else { BANK_ADMIN }] {
            world.check(party, dismiss(CLIENT), "not_permitted");
        }
        let receipt = world.ok(if is_independent { BANK_ADMIN } else { CHAIN_ADMIN }, dismiss(CLIENT));
        assert_eq!(logged(&receipt, REGISTRY, "Moved"), [CLIENT.id().0, bank().0, [0; 32]].map(Word));
        let account = world.account(CLIENT.id());
        assert_eq!((account.organisation, account.status), (None, AccountStatus::Frozen));
    }
}

#[test]
fn asking_to_move_is_not_consent_even_without_the_setting() {
    let mut world = World::version_4();
    add_organisations(&mut world);
    let [wallet, sponsored] = [Wallet(30), Native(31)];
    for party in [wallet, sponsored] {
        world.ok(BANK_ADMIN, register(party, Some(bank()), Roles::MEMBER));
    }
    world.check(CLIENT, move_to(CLIENT, Some(fund())), "AgreementMissing");
    world.check(BANK_ADMIN, replace_keys(CLIENT), "not_permitted");
    for party in [CLIENT, wallet] {
        world.ok(party, move_to(party, None));
    }
    let step = move_to(sponsored, None).by(sponsored.id());
    assert_eq!(verdict(&world.jointly(&[CAROL, sponsored], vec![step])), "ok");
}

#[test]
fn an_organisation_dismisses_a_marked_account_after_the_setting_has_ended() {
    let mut world = consortium(true);
    world.ok(CLIENT, idle());
    world.require_consent(false);
    world.ok(BANK_ADMIN, dismiss(CLIENT));
}

#[test]
fn a_chain_admins_freeze_is_forgotten_when_it_ends_without_an_organisation() {
    let mut world = consortium(true);
    world.ok(CHAIN_ADMIN, set_status(CLIENT, AccountStatus::Frozen));
    world.ok(CHAIN_ADMIN, dismiss(CLIENT));
    world.ok(CHAIN_ADMIN, set_status(CLIENT, AccountStatus::Active));
    agree(&mut world, &[CLIENT, FUND_ADMIN], &move_to(CLIENT, Some(fund())));
    world.ok(FUND_ADMIN, set_status(CLIENT, AccountStatus::Frozen));
    world.ok(FUND_ADMIN, set_status(CLIENT, AccountStatus::Active));
}

#[test]
fn a_receipt_holds_64_steps_with_the_most_events() {
    let mut world = consortium(true);
    let bond = world.issue_controlled("BOND", ALL_RULES, 0);
    // Each payment registers, links and pays an account.
    let receipt = world.steps(ISSUER, (100..164).map(|seed| bond.pay(id(seed), 1)).collect());
    assert_eq!(receipt.events.len(), 3 * 64);
    assert_eq!(codec::decode(&codec::encode(&receipt)), Ok(receipt));

    // The move of an unlinked admin is the call with the most events.
    let admins: Vec<_> = (200..216).map(Native).collect();
    world.steps(ADMIN, admins.iter().map(|admin| register(*admin, None, Roles::ADMIN)).collect());
    let moves = admins.iter().map(|admin| move_to(*admin, Some(bank())).by(admin.id()));
    assert_eq!(world.jointly(&admins, moves.collect()).events.len(), 3 * admins.len());
}
