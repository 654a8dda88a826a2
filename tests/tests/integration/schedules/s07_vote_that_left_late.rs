//! Schedule 7: a vote is sent after its validator has left the view (R13, R11).
//!
//! Validator A proposes block b1 in view 0, and A, Z and D prepare it. D's Commit is still waiting for the
//! disk when D leaves for view 1. That Commit must not be sent after the ViewChange.
//!
//! In this core, a ViewChange names every prepared certificate that the replica holds, durable or not. The
//! injected bug keeps the vote and names only durable certificates. B, Z and D then certify a different b1 in
//! view 1, after which the Commits of view 0 arrive. The same fork occurs if a vote is sent before its record
//! is durable and the power fails, because D then forgets its prepared certificate.

use quorate_consensus::InjectedBug;
use quorate_tests::schedule::{Kind, Setup, Slip, Stage, Violation, all, of};

const A: usize = 0;
const Z: usize = 1;
const B: usize = 2;
const D: usize = 3;

/// Returns a network in which validators A, Z and D have prepared block b1, and D's Commit is waiting for its
/// disk.
fn prepared(mistakes: &[InjectedBug], slips: &[Slip]) -> Stage {
    let mut stage = Stage::new(Setup::of(4).byzantine(Z).mistakes(mistakes).slips(slips));
    stage.submit(&[A]);
    stage.run(&of(&[Kind::Proposal]).to(&[D]));
    stage.hold_disk(D);
    let b1 = stage.proposed(0, 1);
    let prepare = stage.forge_prepare(Z, 0, &b1);
    stage.tell(&[A, D], Z, &prepare);
    stage.run(&of(&[Kind::Prepare]).among(&[A, D]));
    assert!(stage.prepared(0, &b1).is_some());
    stage
}

fn falls_silent(mistakes: &[InjectedBug]) -> Stage {
    let mut stage = prepared(mistakes, &[]);
    let ask = stage.forge_ask(Z, 1, 0);
    stage.tell(&[D], Z, &ask);
    stage.pass_for(&[D], 3_000);
    assert_eq!(stage.target(D), Some(1));
    stage.release_disk(D);
    let b1 = stage.proposed(0, 1);
    stage.forge_commit(Z, 0, &b1);
    stage
}

fn loses_power(slips: &[Slip]) -> Stage {
    let mut stage = prepared(&[], slips);
    let b1 = stage.proposed(0, 1);
    stage.forge_commit(Z, 0, &b1);
    stage.lose_power(&[D]);
    stage.restart(D);
    stage.recall(D, &[B]);
    let newest = stage.forge_newest(Z, D);
    stage.tell(&[D], Z, &newest);
    without_a(&mut stage);
    stage
}

/// Starts view 1 without validator A. In it, validators B, Z and D certify a different block at height 1.
fn without_a(stage: &mut Stage) {
    let ask = stage.forge_ask(Z, 1, 0);
    stage.tell(&[B, D], Z, &ask);
    stage.pass_for(&[B, D], 3_000);
    assert_eq!([B, D].map(|seat| stage.target(seat)), [Some(1), Some(1)]);
    let nothing = stage.forge_view_change(Z, 1, None, None);
    let view_changes = [nothing, stage.view_change_of(B, 1), stage.view_change_of(D, 1)];
    let new_view = stage.forge_new_view(Z, 1, &view_changes);
    stage.tell(&[B, D], Z, &new_view);
    let other = stage.make_block(Z, None, 7, Vec::new());
    stage.forge_round(Z, 1, &other, &[B, D]);
}

#[test]
fn r13_what_waits_for_the_disk_never_leaves_after_the_view() {
    let mut stage = falls_silent(&[]);
    without_a(&mut stage);
    assert_eq!(stage.violations(), []);
    assert_eq!(stage.heal(20), Ok(()));
    assert_eq!(stage.violations(), []);
}

#[test]
fn r13_forks_if_withheld_votes_are_kept() {
    let mut stage = falls_silent(&[InjectedBug::KeepsWithheldVotes]);
    let late = |violation: &Violation| matches!(violation, Violation::LateVote(D, ..));
    assert!(stage.violations().iter().any(late), "{:?}", stage.violations());
    without_a(&mut stage);
    assert_eq!(stage.forks(), [1]);
}

#[test]
fn r13_that_no_late_vote_leaves_holds_even_if_the_view_change_names_no_p() {
    let mut stage = falls_silent(&[InjectedBug::LosesPrepared]);
    without_a(&mut stage);
    assert!(stage.forks().is_empty());
}

#[test]
fn r11_a_vote_leaves_only_when_its_record_is_durable() {
    let mut stage = loses_power(&[]);
    assert_eq!(stage.violations(), []);
    stage.run(&all());
    assert_eq!(stage.heal(20), Ok(()));
    assert_eq!(stage.violations(), []);
}

#[test]
fn r11_forks_if_a_vote_leaves_before_its_record_is_durable() {
    let stage = loses_power(&[Slip::AnswersBeforeSync]);
    assert_eq!(stage.forks(), [1]);
}
