//! Runs the quick searches with the correct rules, and with each bug.

use super::Property::{Agreement, Progress};
use super::*;
use crate::replica::Action;

#[test]
fn the_quick_searches_find_no_violation_and_reach_their_goals() {
    for bounds in QUICK {
        let report =
            search(bounds, &[Agreement, Progress], None).unwrap_or_else(|run| panic!("{bounds:?}\n{run}"));
        assert_eq!(report.missed, [], "{bounds:?}");
    }
}

/// Returns the run with which the first quick search shows that a bug violates a property.
fn counterexample(bug: Bug, property: Property) -> Counterexample {
    let run = search(&QUICK[0], &[property], Some(bug)).expect_err("the search detects the bug");
    println!("{run}");
    *run
}

/// Checks that a run ends with two replicas that commit conflicting blocks.
fn assert_forks(run: &Counterexample) {
    let [.., (_, Action::Finalize { block: one, .. }), (_, Action::Finalize { block: other, .. })] =
        run.steps[..]
    else {
        panic!("no two commits at the end")
    };
    assert!(!run.network.are_compatible(one, other));
}

#[test]
fn r2_a_quorum_that_is_one_too_small_forks() {
    assert_forks(&counterexample(Bug::SmallQuorum, Agreement));
}

#[test]
fn r18_a_view_change_that_forgets_a_prepared_block_forks() {
    assert_forks(&counterexample(Bug::ForgetsPrepared, Agreement));
}

#[test]
fn r14_a_vote_log_that_is_not_durable_forks() {
    assert_forks(&counterexample(Bug::LogNotDurable, Agreement));
}

#[test]
fn r20_an_anchor_that_is_not_prepared_again_stalls() {
    let run = counterexample(Bug::AnchorNotPrepared, Progress);
    assert!(run.steps.iter().any(|(_, action)| matches!(action, Action::Prepare(_))));
}

#[test]
fn r28_a_timer_that_waits_for_the_exact_view_stalls() {
    let run = counterexample(Bug::TimerForExactView, Progress);
    assert!(run.steps.iter().any(|(_, action)| matches!(action, Action::ViewChange(_))));
}
