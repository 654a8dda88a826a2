//! Differences between protocol versions 1 and 2 in organisations, admins and the management of accounts.

use super::*;

#[test]
fn an_organisation_has_no_power_over_somebody_else_s_key() {
    let stolen = both(|chain| {
        chain.act(BANK_ADMIN, member(BOB)).unwrap();
        chain.act(1, pay(BOB, 10)).unwrap();
        let taken = chain.act(BANK_ADMIN, take_over(BOB, BANK_ADMIN));
        let frozen = chain.act(BANK_ADMIN, status(BOB, AccountStatus::Frozen));
        (taken, frozen)
    });
    assert_eq!(stolen, [(Ok(()), Ok(())), (Err(E::NotPermitted), Err(E::NotPermitted))]);
    // An account that was registered under version 1 has the same protection until its key has signed.
    let mut chain = Chain::new(1);
    chain.act(BANK_ADMIN, member(BOB)).unwrap();
    chain.act(1, pay(BOB, 10)).unwrap();
    chain.upgrade();
    assert_eq!(chain.act(BANK_ADMIN, take_over(BOB, BANK_ADMIN)), Err(E::NotPermitted));
    chain.act(BOB, pay(1, 1)).unwrap();
    assert_eq!(chain.act(BANK_ADMIN, take_over(BOB, BANK_ADMIN)), Ok(()));
}

#[test]
fn who_signs_its_registration_or_acts_in_another_s_transaction_has_agreed() {
    let mut chain = Chain::new(2);
    chain.signed_by(BANK_ADMIN, member(BOB), &[BANK_ADMIN, BOB]).unwrap();
    assert_eq!(chain.act(BANK_ADMIN, status(BOB, AccountStatus::Frozen)), Ok(()));
    chain.act(BANK_ADMIN, member(51)).unwrap();
    chain.act(1, pay(51, 5)).unwrap();
    let party = chain.made(1, vec![pay(1, 1).by(id(51))], &[1, 51]);
    assert_eq!(outcome(&chain.commit(vec![party])[0]), Ok(()));
    assert_eq!(chain.act(BANK_ADMIN, take_over(51, BANK_ADMIN)), Ok(()));
    // A signature by an unrelated key is still rejected.
    let odd = chain.made(BANK_ADMIN, vec![member(52).into()], &[BANK_ADMIN, 53]);
    assert_eq!(chain.refused(odd), InvalidTransaction::Unauthorised(id(BANK_ADMIN)));
}

#[test]
fn an_account_that_is_there_already_can_be_given_an_organisation() {
    let mut old = Chain::new(1);
    old.act(1, pay(BOB, 1)).unwrap();
    let given = old.made(ADMIN, vec![join(BOB).into()], &[ADMIN]);
    assert_eq!(old.refused(given), InvalidTransaction::NotYet { rules: 1 });
    old.upgrade();
    assert_eq!(old.act(BANK_ADMIN, join(BOB)), Err(E::NotPermitted));
    assert_eq!(old.act(ADMIN, join(BOB)), Ok(()));
    assert_eq!(account(&old.state, BOB).organisation, Some(organisation(20)));
    assert_eq!(old.act(BANK_ADMIN, take_over(BOB, BANK_ADMIN)), Err(E::NotPermitted), "it has not agreed");
    assert_eq!(old.act(ADMIN, join(BOB)), Err(E::NotPermitted), "it has one");
    // An account that has sent a transaction must consent.
    old.act(1, pay(2, 1)).unwrap();
    assert_eq!(old.act(ADMIN, join(1)), Err(E::Unauthorised));
    assert_eq!(old.signed_by(ADMIN, join(1), &[ADMIN, 1]), Ok(()));
    assert_eq!(old.act(BANK_ADMIN, status(1, AccountStatus::Frozen)), Ok(()));
}

#[test]
fn a_closed_organisation_locks_no_money_for_ever() {
    let spent = both(|chain| {
        chain.act(1, pay(TELLER, 10)).unwrap();
        chain.act(ADMIN, bank(AccountStatus::Closed)).unwrap();
        let opened = chain.act(ADMIN, bank(AccountStatus::Active));
        opened.and_then(|()| chain.act(TELLER, pay(1, 10)))
    });
    assert_eq!(spent, [Err(E::OrganisationClosed), Ok(())]);
}

#[test]
fn the_chain_s_last_admin_stays() {
    let demoted = Instruction::SetAccountRoles { account: id(ADMIN), roles: Roles::MEMBER };
    let ways = [
        status(ADMIN, AccountStatus::Frozen),
        status(ADMIN, AccountStatus::Closed),
        demoted.clone(),
        join(ADMIN),
    ];
    for way in &ways[..3] {
        let lost = both(|chain| chain.act(ADMIN, way.clone()));
        assert_eq!(lost, [Ok(()), Err(E::LastAdmin)], "{way:?}");
    }
    for way in &ways {
        let mut chain = Chain::new(2);
        assert_eq!(chain.act(ADMIN, way.clone()), Err(E::LastAdmin));
        // The admin can resign if there is another one, but a frozen admin does not count.
        chain.act(ADMIN, register(60, None, Roles::ADMIN)).unwrap();
        chain.act(ADMIN, status(60, AccountStatus::Frozen)).unwrap();
        assert_eq!(chain.act(ADMIN, way.clone()), Err(E::LastAdmin));
        chain.act(ADMIN, status(60, AccountStatus::Active)).unwrap();
        assert_eq!(chain.signed_by(ADMIN, way.clone(), &[ADMIN]), Ok(()), "{way:?}");
    }
    // An admin from before the upgrade becomes known once it acts as an admin.
    let mut chain = Chain::new(1);
    chain.act(ADMIN, register(60, None, Roles::ADMIN)).unwrap();
    chain.upgrade();
    assert_eq!(chain.act(ADMIN, demoted.clone()), Err(E::LastAdmin));
    chain.act(60, register(61, None, Roles::MEMBER)).unwrap();
    chain.act(60, status(61, AccountStatus::Frozen)).unwrap();
    assert_eq!(chain.act(ADMIN, demoted), Ok(()));
}

#[test]
fn of_many_admins_some_are_known_and_whoever_acts_takes_the_place_of_one_who_is_none() {
    let mut chain = Chain::new(2);
    let demoted = |i| Instruction::SetAccountRoles { account: id(i), roles: Roles::MEMBER };
    let others = 60..=68;
    for i in others.clone() {
        chain.act(ADMIN, register(i, None, Roles::ADMIN)).unwrap();
    }
    for i in others.clone().take(ADMINS_MAX) {
        chain.act(ADMIN, demoted(i)).unwrap();
    }
    assert_eq!(chain.act(ADMIN, demoted(ADMIN)), Err(E::LastAdmin), "of the ninth nobody has heard");
    chain.act(68, register(70, None, Roles::MEMBER)).unwrap();
    chain.act(68, status(70, AccountStatus::Frozen)).unwrap();
    assert_eq!(chain.act(ADMIN, demoted(ADMIN)), Ok(()));
}

#[test]
fn who_may_not_make_an_issuer_takes_none_over() {
    let outcomes = both(|chain| {
        chain.act(ADMIN, register(BOB, Some(20), Roles::MEMBER | Roles::ISSUER)).unwrap();
        chain.act(BOB, create("A", 1)).unwrap();
        chain.act(BANK_ADMIN, take_over(BOB, BANK_ADMIN))
    });
    assert_eq!(outcomes, [Ok(()), Err(E::NotPermitted)]);
}

#[test]
fn who_froze_an_account_or_stands_above_thaws_it() {
    let frozen = AccountStatus::Frozen;
    let active = AccountStatus::Active;
    let outcomes = both(|chain| {
        chain.act(1, pay(TELLER, 1)).unwrap();
        chain.act(TELLER, pay(1, 1)).unwrap();
        chain.act(ADMIN, status(TELLER, frozen)).unwrap();
        // The organisation's admin gains no right to unfreeze the account by freezing it again.
        chain.act(BANK_ADMIN, status(TELLER, frozen)).unwrap();
        let undone = chain.act(BANK_ADMIN, status(TELLER, active));
        chain.act(ADMIN, status(TELLER, active)).unwrap();
        chain.act(BANK_ADMIN, status(TELLER, frozen)).unwrap();
        (undone, chain.act(BANK_ADMIN, status(TELLER, active)))
    });
    assert_eq!(outcomes, [(Ok(()), Ok(())), (Err(E::NotPermitted), Ok(()))]);
}
