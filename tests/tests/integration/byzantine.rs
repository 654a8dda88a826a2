//! Byzantine validators in the simulated network: each kind alone, coalitions of f, and one too many.

use quorate_tests::sim::{
    Byzantine, Outcome, Plan, RESUMED_TIMEOUTS, Scenario, Settings, TIMEOUT_BASE_MS, run_plan, run_scenario,
};
use std::collections::{BTreeMap, BTreeSet};

/// Runs seeds of a simulator scenario, which must violate no protocol rule. Returns how often each kind of
/// fault took effect.
fn all_of(name: &str, sizes: &[(usize, u64)], seeds: u64) -> BTreeMap<&'static str, u64> {
    let scenario = Scenario::named(name).unwrap();
    let mut shown = BTreeMap::new();
    for (replicas, window) in sizes {
        for seed in 1..=seeds {
            let settings = Settings { verify: seed == 1, ..Settings::new(*replicas, *window) };
            let outcome = run_scenario(seed, settings, scenario);
            assert_eq!(
                outcome.violation, None,
                "seed {seed} of {name}, {replicas} replicas, window {window}"
            );
            assert!(
                outcome.resumed_ms <= RESUMED_TIMEOUTS * TIMEOUT_BASE_MS,
                "seed {seed} of {name}: the first commit came {} ms after healing",
                outcome.resumed_ms
            );
            outcome.faults.into_iter().for_each(|(kind, times)| *shown.entry(kind).or_default() += times);
        }
    }
    shown
}

/// Checks that each kind of Byzantine validator really misbehaves and violates no rule, with four and seven
/// validators.
#[test]
fn each_kind_alone() {
    let names: Vec<_> = Scenario::all().filter(|s| s.name.starts_with("byzantine-")).collect();
    for (scenario, kind) in names.iter().zip(Byzantine::ALL) {
        let shown = all_of(scenario.name, &[(4, 8), (7, 4)], 2);
        assert!(shown.get(kind.name()) >= Some(&1), "{}: {shown:?}", scenario.name);
    }
}

#[test]
fn coalitions_of_different_kinds() {
    let shown = all_of("byzantine-coalition", &[(7, 8), (10, 4)], 6);
    let kinds = shown.keys().filter(|kind| kind.starts_with("byzantine: "));
    assert!(kinds.count() >= 10, "{shown:?}");
}

/// Checks that honest validators produce evidence against a validator that signs two conflicting messages for
/// one position, such as one view and height (R37).
#[test]
fn contradictions_are_named() {
    let cases: [(_, _, _, &[_]); 5] = [
        ("byzantine-equivocator", (4, 8), 8, &["evidence of two proposals"]),
        ("byzantine-double-voter", (4, 8), 8, &["evidence of two Commits"]),
        ("byzantine-view-liar", (4, 8), 8, &["evidence of two ViewChanges", "evidence of two NewViews"]),
        ("byzantine-mutator", (4, 8), 8, &["evidence of two Prepares"]),
        // In most runs, no honest node receives the messages of both twins.
        ("byzantine-twins", (10, 4), 24, &["evidence of two "]),
    ];
    for (name, size, seeds, evidence) in cases {
        let shown = all_of(name, &[size], seeds);
        for one in evidence {
            assert!(shown.keys().any(|kind| kind.starts_with(one)), "{name}, {one}: {shown:?}");
        }
    }
}

/// Checks that a node that is catching up rejects every block, body or message with an invalid proof and asks
/// another peer, even in seeds without real signatures (R22, R34).
#[test]
fn forged_answers_are_refused() {
    let shown = all_of("byzantine-sync-liar", &[(4, 4), (7, 8)], 4);
    for kind in ["byzantine: refused answer", "byzantine: refused by verification"] {
        assert!(shown.get(kind) >= Some(&8), "{kind}: {shown:?}");
    }
}

/// Checks that the Byzantine scenarios include validator set changes.
#[test]
fn liars_see_epochs_end() {
    let scenario = Scenario::named("byzantine-coalition").unwrap();
    let epochs = (20..32).map(|seed| {
        let outcome = run_scenario(seed, Settings::new(7, 4), scenario);
        assert_eq!(outcome.violation, None, "seed {seed}");
        outcome.epoch
    });
    assert!(epochs.filter(|epoch| *epoch > 0).count() >= 2, "hardly any set changed");
}

/// Checks that a Byzantine primary manages to sign two NewViews that start one view on different blocks (R19,
/// R25).
#[test]
fn a_liar_starts_one_view_on_two_blocks() {
    let scenario = Scenario::named("byzantine-view-liar").unwrap();
    let lies = |seed| {
        let outcome = run_scenario(seed, Settings { trace: true, ..Settings::new(4, 8) }, scenario);
        assert_eq!(outcome.violation, None, "seed {seed}");
        let starts = outcome.trace.iter().filter_map(|line| line.split("lies: NewView ").nth(1));
        let starts: BTreeSet<_> = starts.filter_map(|start| start.split_once(" on ")).collect();
        let views: BTreeSet<_> = starts.iter().map(|(view, _)| *view).collect();
        starts.len() > views.len()
    };
    assert!((1..=40).any(lies), "no view had two anchors");
}

fn with(byzantine: &[(usize, Byzantine)], seed: u64) -> Outcome {
    let plan = Plan { byzantine: byzantine.to_vec(), heal_ms: 2_500, ..Plan::default() };
    run_plan(seed, Settings::new(4, 4), &plan)
}

/// Checks that f+1 Byzantine validators can cause a fork, and that the checker detects it.
#[test]
fn one_too_many_forks_and_is_seen() {
    let pair = [(0, Byzantine::Equivocator), (2, Byzantine::DoubleVoter)];
    let found = (1..=20).find_map(|seed| with(&pair, seed).violation.map(|violation| (seed, violation.0)));
    println!("equivocator and double voter of four: {found:?}");
    assert!(found.is_some_and(|(_, violation)| violation.starts_with("S1")), "no fork was seen");
}

/// Checks that f+1 silent validators stop all commits, and that the checker detects it.
#[test]
fn one_too_many_that_are_silent_stop_the_network() {
    let pair = [(1, Byzantine::Silent), (2, Byzantine::Silent)];
    let outcome = with(&pair, 1);
    assert!(outcome.violation.is_some_and(|violation| violation.0.starts_with("L: ")));
    assert_eq!(outcome.height, 0);
}

/// Checks that the network tolerates each single Byzantine validator that the tests with f+1 Byzantine
/// validators use together.
#[test]
fn one_of_them_is_survived() {
    for one in [(0, Byzantine::Equivocator), (2, Byzantine::DoubleVoter), (1, Byzantine::Silent)] {
        for seed in 1..=3 {
            assert_eq!(with(&[one], seed).violation, None, "{one:?}, seed {seed}");
        }
    }
}
