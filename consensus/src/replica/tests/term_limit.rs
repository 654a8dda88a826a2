//! Tests of ending the term of a primary that keeps transactions waiting or backdates blocks (R41, R72).

use super::fixture::*;
use crate::replica::term_limit::{LAG_MS, TERM_TIMEOUTS};
use crate::{Hint, Input, Pending, Phase, SealedBlock};
use quorate_types::TransactionId;

const TERM_MS: u64 = TERM_TIMEOUTS * TIMEOUT_MS;

fn commit(rig: &mut Rig, block: &SealedBlock) {
    let effects = rig.certified(block, &c(0, block));
    rig.settle(effects);
    assert_eq!(rig.replica.tip().block, block.hash());
}

/// Returns a validator whose view has committed a block.
fn working(me: u16) -> Rig {
    let mut rig = Rig::new(me, 1);
    commit(&mut rig, &first(0, 1));
    rig
}

/// Advances only the wall clock, as while the node executes contracts. Returns whether the primary is then suspected.
fn suspects_after(rig: &mut Rig, ms: u64) -> bool {
    rig.step(Input::Tick);
    rig.now.clock.0 += ms;
    rig.step(Input::Tick);
    rig.replica.view.own_suspect.is_some()
}

#[test]
fn r41_serving_some_overdue_transactions_does_not_extend_the_term() {
    let mut rig = working(1);
    for byte in 1..TERM_TIMEOUTS {
        rig.hint(Hint::Overdue(Some(TransactionId([byte as u8; 32]))));
        assert!(!suspects_after(&mut rig, TIMEOUT_MS));
    }
    assert!(suspects_after(&mut rig, TIMEOUT_MS));
}

#[test]
fn r41_the_count_restarts_when_nothing_is_overdue() {
    let mut rig = working(1);
    for overdue in [Some(WAITING), None, Some(WAITING)] {
        rig.hint(Hint::Overdue(overdue));
        assert!(!suspects_after(&mut rig, TERM_MS - 1));
    }
    assert!(suspects_after(&mut rig, 1));
}

#[test]
fn r41_a_primary_does_not_suspect_itself() {
    let mut primary = working(0);
    primary.hint(Hint::Overdue(Some(WAITING)));
    assert!(!suspects_after(&mut primary, 2 * TERM_MS));
}

#[test]
fn r41_failed_views_lengthen_the_term_and_slow_commits_do_not() {
    let mut failing = Rig::new(1, 1);
    let mut slow = Rig::new(1, 1);
    (0..2).for_each(|_| failing.replica.epoch.timeout.failed());
    slow.replica.epoch.timeout.committed(Some(10 * TIMEOUT_MS), 0);
    let suspects = [&mut failing, &mut slow].map(|rig| {
        rig.hint(Hint::Overdue(Some(WAITING)));
        suspects_after(rig, TERM_MS)
    });
    assert_eq!(suspects, [false, true]);
    assert!(suspects_after(&mut failing, TERM_MS));
}

#[test]
fn r32_a_commit_does_not_prolong_a_view_change() {
    let mut rig = Rig::new(2, 1);
    let block = first(0, 1);
    rig.accept(&block);
    for from in [0, 3] {
        rig.settled(from, ask(1, 1, 0));
    }
    rig.wait(TIMEOUT_MS - 1);
    let timer = |rig: &Rig| (rig.replica.view.timer.progress, rig.replica.timeout_ms());
    let before = timer(&rig);
    assert!(before.0.is_some() && rig.replica.phase() != Phase::Normal);
    commit(&mut rig, &block);
    assert_eq!(timer(&rig), before);
}

#[test]
fn r41_a_clock_that_is_set_back_does_not_extend_the_term() {
    let mut rig = working(1);
    rig.hint(Hint::Overdue(Some(WAITING)));
    rig.step(Input::Tick);
    rig.now.clock.0 -= CLOCK / 2;
    assert!(suspects_after(&mut rig, TERM_MS));
}

#[test]
fn r41_a_full_block_counts_as_overdue_only_if_the_driver_makes_no_reports() {
    let mut silent = working(1);
    let mut reporting = working(1);
    reporting.hint(Hint::Overdue(None));
    let suspects = [&mut silent, &mut reporting].map(|rig| {
        rig.step(Input::Pending(Pending::Some { oldest: Some(WAITING), full: true }));
        suspects_after(rig, TERM_MS)
    });
    assert_eq!(suspects, [true, false]);
}

#[test]
fn r72_a_backdated_block_is_committed_and_its_primary_suspected() {
    let mut rig = Rig::new(1, 1);
    let old = first(0, 1);
    rig.now.clock.0 += LAG_MS;
    commit(&mut rig, &old);
    assert!(!suspects_after(&mut rig, LAG_MS), "the time before the start does not count");
    let recent = child(&old, 0, CLOCK + LAG_MS);
    commit(&mut rig, &recent);
    assert!(!suspects_after(&mut rig, 2));
    commit(&mut rig, &child(&recent, 0, CLOCK + LAG_MS + 1));
    assert!(suspects_after(&mut rig, 0));
}
