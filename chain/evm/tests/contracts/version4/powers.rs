//! Tests of opting in to an issuer's controls, and of each power in calls and native instructions (V4, V10).

use super::prelude::*;

#[test]
fn an_issuer_opts_in_once_while_it_holds_the_whole_supply() {
    let mut world = World::version_4();
    let bond = Token::unlinked(&mut world, "BOND");
    world.check(OFFICE, bond.control(ALL_POWERS), "unknown_asset");
    world.ok(OFFICE, bond.link());
    world.check(OFFICE, bond.control(32), "InvalidCall");
    world.ok(OFFICE, bond.pay(ALICE.id(), 1));
    world.check(OFFICE, bond.control(ALL_POWERS), "SupplyNotHeld");
    world.ok(ALICE, bond.pay(OFFICE.id(), 1));
    world.ok(ALICE, bond.allow(BOB, 5));
    world.ok(CHAIN_ADMIN, set_roles(OFFICE, Roles::MEMBER));
    world.ok(CHAIN_ADMIN, set_roles(CAROL, Roles::ISSUER));
    for party in [OFFICE, CAROL, CHAIN_ADMIN] {
        world.check(party, bond.control(ALL_POWERS), "not_permitted");
    }
    world.ok(CHAIN_ADMIN, set_roles(OFFICE, Roles::ISSUER));
    let receipt = world.ok(OFFICE, bond.control(ALL_POWERS));
    assert_eq!(
        receipt.events[0],
        Event::AddressLinked { address: OFFICE.address(), id: Digest(OFFICE.id().0) }
    );
    assert_eq!(
        logged(&receipt, REGISTRY, "AssetControlled"),
        [bond.address.into(), OFFICE.word(), word(ALL_POWERS)]
    );
    let views =
        ["office()", "powers()", "paused()", "burnable()", "cap()"].map(|name| bond.view(&world, name, &[]));
    assert_eq!(views, [OFFICE.word(), word(ALL_POWERS), word(false), word(true), word(u128::MAX)]);
    assert_eq!(bond.view(&world, "approvedHolder(address)", &[OFFICE.word()]), word(true));
    assert_eq!(bond.view(&world, "allowance(address,address)", &[ALICE.word(), BOB.word()]), 5.into());
    world.check(OFFICE, bond.mint(OFFICE, u128::MAX), "ERC20ExceededCap");
    world.ok(OFFICE, bond.renounce(ALL_POWERS));
    world.check(OFFICE, bond.control(ALL_POWERS), "AlreadyControlled");
}

#[test]
fn the_assets_rules_remain_upper_bounds() {
    let (mut world, bond) = with_bond(MINT);
    world.ok(OFFICE, bond.mint(BOB, CAP - SUPPLY));
    world.check(OFFICE, bond.mint(BOB, 1), "ERC20ExceededCap");
    world.check(OFFICE, bond.mint_natively(BOB.id(), 1), "supply_exceeded");
    let unfreezable = world.issue("A", AssetRules { freeze: false, ..ALL_RULES });
    world.check(OFFICE, unfreezable.control(0), "against_rules");
    let fixed = world.issue("B", AssetRules { mint: false, burn: false, freeze: true });
    world.check(OFFICE, fixed.control(MINT), "against_rules");
    world.ok(OFFICE, fixed.control(FORCE));
    world.check(OFFICE, fixed.burn(1), "NotBurnable");
    world.check(OFFICE, fixed.burn_natively(1), "against_rules");
    world.check(OFFICE, fixed.force(At(Address::default()), BOB, 1, "mint"), "ERC20InvalidSender");
}

#[test]
fn controls_apply_from_the_next_step_unless_they_are_rolled_back() {
    let mut world = World::version_4();
    let bond = world.issue("BOND", ALL_RULES);
    let steps = vec![bond.mint_natively(OFFICE.id(), 1), bond.control(APPROVE), bond.pay(BOB.id(), 1)];
    let later = world.signed(&[CAROL, OFFICE], vec![bond.pay(BOB.id(), 1).by(OFFICE.id())]);
    assert_eq!(verdicts(&world.commit(vec![world.native(ISSUER, steps), later])), ["not_permitted", "ok"]);
}

#[test]
fn each_power_permits_only_its_own_operations() {
    let check = |world: &mut World, bond: Token, party, held: u8| {
        for (power, step, refusal) in [
            (APPROVE, bond.list(CAROL, true), "PowerMissing"),
            (PAUSE, bond.pause(true), "PowerMissing"),
            (PAUSE, bond.pause(false), "PowerMissing"),
            (FORCE, bond.force(ALICE, BOB, 1, "order"), "PowerMissing"),
            (MINT, bond.mint(BOB, 1), "PowerMissing"),
            (MINT, bond.mint_natively(BOB.id(), 1), "not_permitted"),
            (FREEZE, bond.freeze(CAROL.id(), true), "not_permitted"),
        ] {
            world.check(party, step, if held & power != 0 { "ok" } else { refusal });
        }
    };
    for power in [APPROVE, PAUSE, FORCE, MINT, FREEZE] {
        let (mut world, bond) = with_bond(ALL_POWERS);
        let narrow = world.issue_controlled("NARROW", ALL_RULES, power);
        check(&mut world, narrow, OFFICE, power);
        check(&mut world, narrow, CHAIN_ADMIN, 0);
        world.ok(OFFICE, bond.delegate(BOB, power, 10));
        check(&mut world, bond, BOB, power);
        world.ok(OFFICE, bond.renounce(power));
        check(&mut world, bond, BOB, 0);
        check(&mut world, bond, OFFICE, !power);
        world.check(OFFICE, bond.delegate(BOB, power, 10), "PowerMissing");
    }
}

#[test]
fn only_an_approved_holder_that_is_not_frozen_receives() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    world.ok(ALICE, bond.allow(OFFICE, 9));
    let check = |world: &mut World, of_calls: &str, of_instructions: &str| {
        for step in [
            bond.transfer(BOB, 1),
            bond.transfer_from(ALICE, BOB, 1),
            bond.mint(BOB, 1),
            bond.force(ALICE, BOB, 1, "order"),
        ] {
            world.check(OFFICE, step, of_calls);
        }
        for step in [bond.pay(BOB.id(), 1), bond.mint_natively(BOB.id(), 1)] {
            world.check(OFFICE, step, of_instructions);
        }
        assert_eq!(bond.view(world, "canReceive(address)", &[BOB.word()]), word(of_calls == "ok"));
    };
    check(&mut world, "ok", "ok");
    world.ok(OFFICE, bond.list(BOB, false));
    check(&mut world, "ERC7943CannotReceive", "not_permitted");
    world.ok(BOB, bond.transfer(ALICE, 1));
    world.ok(BOB, bond.pay(ALICE.id(), 1));
    world.ok(OFFICE, bond.renounce(APPROVE));
    check(&mut world, "ok", "ok");
    world.ok(OFFICE, bond.freeze(BOB.id(), true));
    check(&mut world, "HolderFrozen", "holder_frozen");
}

#[test]
fn approval_does_not_make_an_address_able_to_receive() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    let [closed, unknown] = [30, 31].map(Wallet);
    world
        .steps(ADMIN, vec![register(closed, None, Roles::MEMBER), set_status(closed, AccountStatus::Closed)]);
    world.change_parameters(|parameters| parameters.open = false);
    for to in [At(ESCROW), At(REGISTRY), At(Address::default()), At(bond.address), CAROL, closed, unknown] {
        world.ok(OFFICE, bond.list(to, true));
        for step in [bond.transfer(to, 1), bond.mint(to, 1), bond.force(ALICE, to, 1, "order")] {
            world.check(OFFICE, step, "ERC20InvalidReceiver");
        }
    }
}

#[test]
fn a_pause_stops_everything_but_forced_transfers_until_it_is_renounced() {
    let (mut world, bond) = with_bond(ALL_POWERS);
    world.ok(ALICE, bond.allow(OFFICE, 9));
    let hold = Terms { token: Some(bond.address), ..TERMS };
    for (change, of_calls, of_instructions) in
        [(bond.pause(true), "EnforcedPause", "against_rules"), (bond.renounce(PAUSE), "ok", "ok")]
    {
        world.ok(OFFICE, change);
        for step in [
            bond.transfer(BOB, 1),
            bond.transfer_from(ALICE, BOB, 1),
            bond.mint(BOB, 1),
            bond.burn(1),
            hold.create(),
        ] {
            world.check(OFFICE, step, of_calls);
        }
        for step in [bond.pay(BOB.id(), 1), bond.mint_natively(BOB.id(), 1), bond.burn_natively(1)] {
            world.check(OFFICE, step, of_instructions);
        }
        world.ok(OFFICE, bond.force(ALICE, BOB, 1, "order"));
        let can_transfer =
            bond.view(&world, "canTransfer(address,address,uint256)", &[ALICE.word(), BOB.word(), 1.into()]);
        assert_eq!(can_transfer, word(of_calls == "ok"));
    }
}

#[test]
fn a_forced_transfer_logs_a_reason_of_1_to_256_bytes() {
    let (mut world, bond) = with_bond(FORCE);
    for (bytes, expected) in [(0, "InvalidReason"), (1, "ok"), (256, "ok"), (257, "InvalidReason")] {
        world.check(OFFICE, bond.force(ALICE, BOB, 1, &"x".repeat(bytes)), expected);
    }
    let receipt = world.ok(OFFICE, bond.force(ALICE, BOB, 7, "order"));
    for name in ["Transfer", "ForcedTransfer"] {
        assert_eq!(logged(&receipt, bond.address, name), [ALICE.word(), BOB.word(), 7.into()]);
    }
    let expected =
        [ALICE.word(), BOB.word(), Word::ZERO, 7.into(), OFFICE.word(), 96.into(), 5.into(), padded("order")];
    assert_eq!(logged(&receipt, bond.address, "ForcedTransferReason"), expected);
    assert_eq!(world.debits_by_others(ALICE.id()), Ok(3));
}

#[test]
fn a_holder_stays_frozen_after_forced_transfers_until_the_office_or_a_chain_admin_thaws_it() {
    for thawer in [OFFICE, CHAIN_ADMIN] {
        let (mut world, bond) = with_bond(ALL_POWERS);
        world.ok(OFFICE, bond.delegate(BOB, FREEZE, 0));
        world.ok(BOB, bond.freeze(ALICE.id(), true));
        world.check(ALICE, bond.burn(1), "HolderFrozen");
        assert_eq!(bond.view(&world, "canSend(address)", &[ALICE.word()]), word(false));
        world.ok(CHAIN_ADMIN, set_status(ALICE, AccountStatus::Frozen));
        for left in [FUNDS / 2, 0] {
            world.ok(OFFICE, bond.force(ALICE, BOB, FUNDS / 2, "order"));
            assert_eq!(bond.view(&world, "getFrozenTokens(address)", &[ALICE.word()]), left.into());
            world.check(BOB, bond.pay(ALICE.id(), 1), "holder_frozen");
        }
        world.check(OFFICE, bond.force(ALICE, BOB, 1, "order"), "ERC20InsufficientBalance");
        world.ok(OFFICE, bond.renounce(FREEZE));
        world.check(BOB, bond.freeze(ALICE.id(), false), "not_permitted");
        world.ok(thawer, bond.freeze(ALICE.id(), false));
        world.ok(BOB, bond.transfer(ALICE, 1));
    }
}

#[test]
fn the_actor_pays_for_a_receivers_link_and_for_a_freeze() {
    let (mut world, bond) = with_bond(FORCE | MINT | FREEZE);
    world.ok(OFFICE, bond.delegate(BOB, MINT | FREEZE, 1));
    let of_office = world.stored_bytes(OFFICE);
    for (to, step) in
        [(CAROL, bond.pay(CAROL.id(), 1)), (CHAIN_ADMIN, bond.mint_natively(CHAIN_ADMIN.id(), 1))]
    {
        let before = world.stored_bytes(BOB);
        assert_eq!(
            world.ok(BOB, step).events[0],
            Event::AddressLinked { address: to.address(), id: Digest(to.id().0) }
        );
        world.ok(OFFICE, bond.force(to, BOB, 1, "order"));
        let with_link = world.stored_bytes(BOB);
        world.ok(BOB, bond.freeze(to.id(), true));
        assert!(before < with_link && with_link < world.stored_bytes(BOB));
        assert_eq!([to, OFFICE].map(|party| world.stored_bytes(party)), [0, of_office]);
    }
}
