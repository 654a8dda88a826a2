//! Schedule 15: censoring and slow primaries (R38–R41).
//!
//! Other clients' transactions commit continuously, so no timer ever expires. The first primary leaves out a
//! transaction that only validator D holds. D relays it to all, they suspect the primary, and the next
//! primary includes it. A transaction that no primary includes costs f+1 views and no more. A primary that
//! proposes just before each timeout while transactions wait is replaced.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Setup, Stage, all};
use quorate_types::Transaction;

const D: usize = 3;
const ALL: [usize; 4] = [0, 1, 2, 3];
const TIMEOUT_MS: u64 = 100;

fn stage(mistakes: &[InjectedBug]) -> Stage {
    Stage::new(Setup::of(4).timeouts(TIMEOUT_MS, 64 * TIMEOUT_MS).mistakes(mistakes))
}

/// Submits other clients' transactions for `timeouts` timeouts, or until the transaction `until` is
/// committed. Returns whether it was.
fn others_go_on(stage: &mut Stage, timeouts: u64, until: Option<&Transaction>) -> bool {
    const EVERY_MS: u64 = 5;
    for _ in 0..timeouts * TIMEOUT_MS / EVERY_MS {
        stage.submit(&ALL);
        stage.flow(EVERY_MS, &all());
        if until.is_some_and(|transaction| stage.has_committed(transaction)) {
            return true;
        }
    }
    false
}

fn views(stage: &Stage) -> [u64; 4] {
    ALL.map(|seat| stage.view(seat))
}

/// Returns a network and a transaction that only validator D holds and the first primary leaves out.
fn censored(mistakes: &[InjectedBug]) -> (Stage, Transaction) {
    let mut stage = stage(mistakes);
    others_go_on(&mut stage, 2, None);
    let victim = stage.fresh_transaction();
    stage.leaves_out(&[0], &victim);
    stage.submit_this(&[D], &victim);
    (stage, victim)
}

#[test]
fn r38_what_a_primary_leaves_out_the_next_one_takes() {
    let (mut stage, victim) = censored(&[]);
    assert!(others_go_on(&mut stage, 20, Some(&victim)));
    assert_eq!(views(&stage), [1; 4]);
    assert!(!others_go_on(&mut stage, 20, None));
    assert_eq!(views(&stage), [1; 4], "nobody has a reason to go on");
    assert_eq!(stage.violations(), []);
}

#[test]
fn r38_is_never_taken_if_only_timers_suspect() {
    let (mut stage, victim) = censored(&[InjectedBug::PassedOverUnnoticed]);
    assert!(!others_go_on(&mut stage, 60, Some(&victim)));
    assert_eq!(views(&stage), [0; 4]);
}

/// Returns a network with a transaction that all validators hold and none includes in a block.
fn unwanted(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = stage(mistakes);
    let unwanted = stage.fresh_transaction();
    stage.leaves_out(&ALL, &unwanted);
    stage.submit_this(&ALL, &unwanted);
    others_go_on(&mut stage, 60, None);
    stage
}

#[test]
fn r40_what_nobody_takes_costs_as_many_views_as_may_be_faulty_and_one_more() {
    let mut stage = unwanted(&[]);
    let after = views(&stage);
    assert!(after.iter().all(|view| (1..=2).contains(view)), "{after:?}");
    others_go_on(&mut stage, 60, None);
    assert_eq!(views(&stage), after);
    assert_eq!(stage.violations(), []);
}

#[test]
fn r40_goes_on_for_ever_if_nothing_is_excused() {
    let stage = unwanted(&[InjectedBug::ExcusesNothing]);
    assert!(views(&stage).iter().all(|view| *view > 4), "{:?}", views(&stage));
}

/// Returns a network with a backlog, whose first primary proposes just before each timeout.
fn slow(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = stage(mistakes);
    stage.proposes_late(0, TIMEOUT_MS * 9 / 10);
    for _ in 0..200 {
        stage.submit(&ALL);
    }
    stage.flow(7 * TIMEOUT_MS, &all());
    assert_eq!(views(&stage), [0; 4]);
    stage.flow(3 * TIMEOUT_MS, &all());
    stage
}

#[test]
fn r41_a_slow_primary_is_replaced() {
    let mut stage = slow(&[]);
    assert_eq!(views(&stage), [1; 4]);
    assert_eq!(stage.heal(4), Ok(()));
    assert_eq!(stage.violations(), []);
}

#[test]
fn r41_stays_if_its_term_is_unlimited() {
    assert_eq!(views(&slow(&[InjectedBug::SlownessUnnoticed])), [0; 4]);
}
