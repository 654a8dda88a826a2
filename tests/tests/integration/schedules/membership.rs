//! Thirteen schedules of validator set changes, the sixth in two parts. They run in the simulator with the
//! real ledger and real changes, and are defined in `tests/src/sim/membership/schedules.rs`.

use quorate_tests::sim::{Mutation, Scenario, Settings, run_scenario};

const STALLS: &str = "L: it never happens";
const LOCKED_OUT: &str = "has a seat and is locked out";
const UNWANTED: &str = "S7: ";

/// Number of seeds, one of which must detect an injected bug. A random checkpoint or crash can hide it in any
/// one seed.
const SEEDS: u64 = 4;

/// Checks that a scripted scenario of validator set changes passes with 4 to 10 validators, and that each of
/// the injected bugs causes the violation `harm`.
fn play(schedule: &str, mistakes: &[&str], harm: &str) {
    let scenario = Scenario::named(schedule).expect("a schedule");
    for n in 4..=10 {
        let run = |seed, mutation| {
            let settings = Settings { mutation, verify: n == 4, ..Settings::new(n, 4) };
            run_scenario(seed, settings, scenario).violation.map(|violation| violation.0)
        };
        for name in mistakes {
            let mutation = Some(Mutation::named(name).expect("a mutation"));
            let shown = (1..=SEEDS).any(|seed| {
                assert_eq!(run(seed, None), None, "n = {n}, seed {seed}");
                run(seed, mutation).is_some_and(|violation| violation.contains(harm))
            });
            assert!(shown, "n = {n}, {name}: {:?}", run(1, mutation));
        }
    }
}

#[test]
fn r46_the_leaver_took_it_along() {
    play("leaver-took-it-along", &["leaver-gone-at-once"], STALLS);
}

#[test]
fn r45_the_power_fails_as_the_leaver_goes() {
    play("power-fails-as-leaver-goes", &["end-not-durable"], "0: Honest epoch 0");
}

#[test]
fn r46_each_waits_for_the_other() {
    play("each-waits-for-the-other", &["new-key-waits"], STALLS);
}

#[test]
fn r46_through_its_own_past() {
    play("through-its-own-past", &["unseated-key-erased"], LOCKED_OUT);
}

#[test]
fn r46_the_blind_leaver() {
    play("blind-leaver", &["leaver-hears-nothing"], "S1: a quorum of the keys of epoch 0");
}

#[test]
fn r46b_the_newcomer_that_gave_up() {
    play("newcomer-that-gave-up", &["newcomer-does-not-sign"], UNWANTED);
}

#[test]
fn r46b_the_newcomer_behind_a_firewall() {
    play("newcomer-behind-a-firewall", &["command-does-not-look"], STALLS);
}

#[test]
fn r53_the_older_card() {
    play("older-card", &["older-renewal-counts"], UNWANTED);
}

#[test]
fn r53_removed_back_removed_again() {
    play("removed-back-removed", &["old-removal-counts"], UNWANTED);
}

#[test]
fn r47_lost_renewed_mute() {
    play("lost-renewed-mute", &["loss-follows-node"], LOCKED_OUT);
}

#[test]
fn r55_years_apart() {
    play("years-apart", &["f-at-a-time", "old-keys-kept"], "S1: stolen keys complete a C");
}

#[test]
fn r50_two_epochs_in_a_second() {
    play("two-epochs-in-a-second", &["two-sets-admitted"], STALLS);
}

#[test]
fn r49_the_end_that_the_dead_saw() {
    play("end-that-the-dead-saw", &["next-set-not-counted"], "S3: a successor");
}

#[test]
fn r51_one_old_program() {
    play("one-old-program", &["unreadable-proposed"], "holds up payments");
}
