//! Schedule 13: the validators' clocks are an hour apart (R6).
//!
//! The clocks of validators A and D are an hour ahead of B's. With the Byzantine Z's vote, they commit block
//! b1 with their time. Z then falls silent, so B is needed, but it sees every proposal of A or D as an hour
//! ahead. As the primary, B proposes a time 1 ms after b1. Without the rule that this is always acceptable, B
//! would reject even its own block.
//!
//! Before the first block, B's proposal is an hour behind for A and D, or two hours if B's clock is an hour
//! slow. They must accept it, because there is no quorum without B. A Byzantine primary may backdate a block
//! by no more than that.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Kind, Setup, Stage, all, of};

const A: usize = 0;
const B: usize = 1;
const Z: usize = 2;
const D: usize = 3;

const HOUR_MS: i64 = 3_600_000;
const MONTH_MS: i64 = 30 * 24 * 3_600_000;

fn schedule(mistakes: &[InjectedBug]) -> Stage {
    let clocks = [HOUR_MS, 0, 0, HOUR_MS];
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).clocks_ahead(&clocks).mistakes(mistakes));
    stage.submit(&[A]);
    stage.run(&of(&[Kind::Proposal]));
    let b1 = stage.proposed(0, 1);
    for vote in [stage.forge_prepare(Z, 0, &b1), stage.forge_commit(Z, 0, &b1)] {
        stage.tell(&[A, B, D], Z, &vote);
    }
    stage.run(&all());
    assert!(stage.all_at(1));
    stage
}

#[test]
fn r6_a_millisecond_after_the_parent_is_never_ahead() {
    let mut stage = schedule(&[]);
    for _ in 0..3 {
        assert_eq!(stage.heal(20), Ok(()));
    }
    assert_eq!(stage.violations(), []);
}

#[test]
fn r6_stands_for_an_hour_without_that() {
    assert!(schedule(&[InjectedBug::NoParentPlusOne]).heal(60).is_err());
}

#[test]
fn r6_a_block_may_be_as_old_as_clocks_are_apart() {
    let stage = |mistakes: &[InjectedBug]| {
        let clocks = [HOUR_MS, -HOUR_MS, 0, HOUR_MS];
        Stage::new(Setup::of(4).byzantine(Z).clocks_ahead(&clocks).mistakes(mistakes))
    };
    assert_eq!(stage(&[]).heal(60), Ok(()));
    assert!(stage(&[InjectedBug::OldestTimeTooLate]).heal(60).is_err(), "nobody takes B's first block");
}

/// Has the first primary backdate a block to the chain's start, a month earlier. Returns whether the block is
/// committed.
fn dates_back(mistakes: &[InjectedBug]) -> bool {
    let liar = 0;
    let mut stage = Stage::new(Setup::of(4).byzantine(liar).clocks_ahead(&[MONTH_MS; 4]).mistakes(mistakes));
    let block = stage.make_block(liar, None, 0, Vec::new());
    let proposal = stage.forge_proposal(liar, 0, &block);
    stage.tell(&[1, 2, 3], liar, &proposal);
    stage.run(&all());
    stage.all_at(1)
}

#[test]
fn r6_nobody_dates_a_block_back_by_a_month() {
    assert!(!dates_back(&[]));
    assert!(dates_back(&[InjectedBug::NoOldestTime]));
}
