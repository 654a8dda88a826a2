//! Replays runs of the protocol's model against real replicas (`docs/internals/model.md`).
//!
//! The other direction needs no test of its own, because every run of the simulator checks its replicas against the
//! model. `mutations.rs` shows that this check detects the injected bugs.

use quorate_consensus::InjectedBug;
use quorate_model::search::{BYZANTINE, Bounds, Property, search};
use quorate_model::{Action, Block, Bug};
use quorate_tests::schedule::{EpochEnd, Replay, Setup};
use quorate_types::Height;
use quorate_types::validator::fixture::validator_set;
use std::collections::BTreeMap;

/// The number of random walks, unless the environment variable `QUORATE_WALKS` gives another.
const WALKS: u64 = 100;
/// The number of steps in each walk.
const STEPS: usize = 150;
/// The lowest accepted average of actions that the replicas take on request in a walk. A walk skips an action that
/// another one has ruled out, so without this limit it could pass while replaying almost nothing.
const ACTIONS_MIN: u64 = 50;

fn walk(seed: u64, mistakes: &[InjectedBug]) -> Result<Vec<Action>, String> {
    let end = EpochEnd { height: Height(4), next: validator_set(4) };
    let mut replay = Replay::new(Setup::of(4).epoch_ends(end).mistakes(mistakes), 2, seed as usize % 4);
    let taken = replay.walk(seed, STEPS);
    if mistakes.is_empty() {
        // A panic here makes the stage print its events.
        assert_eq!((taken.as_ref().err(), replay.stage.violations()), (None, &[][..]), "seed {seed}");
    }
    taken
}

/// Returns the name under which an action is counted.
fn kind(action: &Action) -> &'static str {
    match action {
        Action::Propose { .. } => "proposal",
        Action::Prepare(vote) if vote.epoch > 0 => "Prepare in the second epoch",
        Action::Prepare(_) => "Prepare",
        Action::Commit { vote, prepared } if vote.block != prepared.block => {
            "Commit for an anchor's ancestor"
        }
        Action::Commit { .. } => "Commit",
        Action::Finalize { .. } => "commit",
        Action::ViewChange(view_change) if view_change.prepared.is_some() => "ViewChange with a P",
        Action::ViewChange(_) => "ViewChange without a P",
        Action::Enter(new_view) if new_view.anchor(Block::default()).is_prepared => "entry on a P",
        Action::Enter(_) => "entry on a C",
        Action::Lease(_) | Action::NextEpoch | Action::Restart { .. } => "restart",
    }
}

#[test]
fn real_replicas_follow_random_walks_of_the_model() {
    let walks: u64 = std::env::var("QUORATE_WALKS").map_or(WALKS, |walks| walks.parse().unwrap());
    let mut counts = BTreeMap::<_, u64>::new();
    for seed in 0..walks {
        walk(seed, &[]).unwrap().iter().for_each(|action| *counts.entry(kind(action)).or_default() += 1);
    }
    println!("{counts:#?}");
    assert_eq!(counts.len(), 11, "some kind of action never occurred");
    let total: u64 = counts.values().sum();
    assert!(total >= ACTIONS_MIN * walks, "the replicas took only {total} actions in {walks} walks");
}

#[test]
fn the_walks_detect_injected_bugs() {
    use InjectedBug::{ChildOfLastBlock, LosesPrepared, NoWindowBound, PrepareBelowAnchor, QuorumOf2f};
    for mistake in [QuorumOf2f, LosesPrepared, PrepareBelowAnchor, NoWindowBound, ChildOfLastBlock] {
        let failure = (0..WALKS).find_map(|seed| walk(seed, &[mistake]).err());
        println!("{mistake:?}: {}", failure.unwrap_or_else(|| panic!("no walk detects {mistake:?}")));
    }
}

/// Replays the fork that the search finds with a bug in the model. It must fork real replicas that have the same bug.
/// Returns the action at which correct replicas stop following it.
fn replay_fork(bug: Bug, mistakes: &[InjectedBug]) -> Action {
    // The Byzantine validator is the primary of views 0 and 4.
    let bounds = Bounds { name: "replay", views: &[4], window: 1, blocks: &["a", "b"], goals: &[] };
    let run = search(&bounds, &[Property::Agreement], Some(bug)).unwrap_err();
    println!("{run}");
    let mut broken = Replay::new(Setup::of(4).mistakes(mistakes), 1, BYZANTINE);
    broken.loses_vote_logs = bug == Bug::LogNotDurable;
    assert_eq!(broken.follow(&run), Ok(()));
    assert_eq!(broken.stage.forks(), [1]);
    assert!(broken.stage.deviation().is_some());
    let mut correct = Replay::new(Setup::of(4), 1, BYZANTINE);
    let refused = correct.follow(&run).unwrap_err();
    assert_eq!((correct.stage.deviation(), correct.stage.violations()), (None, &[][..]));
    refused
}

#[test]
fn r2_only_replicas_with_a_small_quorum_follow_its_counterexample() {
    let refused = replay_fork(Bug::SmallQuorum, &[InjectedBug::QuorumOf2f]);
    assert!(matches!(refused, Action::Commit { .. }), "{refused}");
}

#[test]
fn r18_only_replicas_that_forget_a_prepared_block_follow_its_counterexample() {
    let refused = replay_fork(Bug::ForgetsPrepared, &[InjectedBug::LosesPrepared]);
    assert!(matches!(refused, Action::ViewChange(_)), "{refused}");
}

#[test]
fn r14_only_replicas_that_lose_their_vote_log_follow_its_counterexample() {
    let refused = replay_fork(Bug::LogNotDurable, &[]);
    assert!(matches!(refused, Action::Prepare(_)), "{refused}");
}
