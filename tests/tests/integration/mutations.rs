//! Checks that the simulator detects its injected bugs. The table in `docs/internals/simulator.md` gives the
//! simulation seed that detects each and the checker's message.

use quorate_tests::sim::{
    Find, Mutation, Outcome, Scenario, Settings, deviation, guided, hunt, run_scenario,
};
use std::path::Path;

/// These tests search only for the bugs that are detected within this many simulation runs with fault plans
/// that aim to expose them.
const SOON: u64 = 300;

/// Every injected bug must be listed as detected within this many simulation runs with fault plans that aim
/// to expose it.
const LATEST: u64 = 20_000;

/// A row of the table of injected bugs in `docs/internals/simulator.md`.
struct Row {
    mutation: Mutation,
    /// The first seed that detects the bug, or `None` if none did.
    seed: Option<u64>,
    /// The invariant or rule whose breach the checker reports.
    breach: String,
    line: String,
}

/// Parses the table of injected bugs in `docs/internals/simulator.md`.
fn rows() -> Vec<Row> {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../docs/internals/simulator.md");
    let text = std::fs::read_to_string(path).unwrap();
    let lines = text.lines().filter(|line| line.starts_with("| `"));
    let row = |line: &str| {
        let cells: Vec<_> = line.split('|').map(str::trim).collect();
        let mutation = Mutation::named(cells.get(1)?.trim_matches('`'))?;
        let breach = cells[6].split(':').next()?.to_owned();
        Some(Row { mutation, seed: cells[5].parse().ok(), breach, line: line.to_owned() })
    };
    lines.filter_map(row).collect()
}

/// Runs a seed of a bug's scenario. The bug is injected only if `made` is true.
fn run(mutation: Mutation, seed: u64, made: bool) -> Outcome {
    let settings = guided::settings(mutation);
    run_scenario(seed, Settings { mutation: made.then_some(mutation), ..settings }, mutation.scenario())
}

#[test]
fn the_table_has_every_mutation() {
    let rows = rows();
    let named: Vec<_> = rows.iter().map(|row| row.mutation.name()).collect();
    assert_eq!(
        named,
        Mutation::all().map(Mutation::name).collect::<Vec<_>>(),
        "sim --mutations prints the table"
    );
    for Row { mutation, seed, line, .. } in rows {
        assert!(seed.is_some_and(|seed| seed <= LATEST), "not found in {LATEST} guided runs: {line}");
        let schedule = mutation.schedule().map(|number| number.to_string()).unwrap_or_default();
        let cells: Vec<_> = line.split('|').map(str::trim).collect();
        let of = [mutation.rule(), mutation.made_by(), &mutation.replicas().to_string()].map(str::to_owned);
        assert_eq!((cells[2], cells[3], cells[4]), (&*of[0], &*of[1], &*of[2]), "{line}");
        assert_eq!((cells[7], cells[8]), (&*schedule, mutation.scenario().name), "{line}");
    }
}

#[test]
fn those_that_are_found_soon_are_found() {
    let mut count = 0;
    for Row { mutation, seed, breach, .. } in rows() {
        let Some(seed) = seed.filter(|seed| *seed <= SOON) else { continue };
        let name = mutation.name();
        let told = run(mutation, seed, true).violation.map(|violation| Find { seed, violation: violation.0 });
        // A change to the simulator or the core changes what a seed does, but the first seeds must still
        // detect the bug.
        let found = told.or_else(|| hunt(mutation, SOON, 2));
        let found = found.unwrap_or_else(|| panic!("{name} was not found in {SOON} runs"));
        println!("{name}: seed {}, {}", found.seed, found.violation);
        assert!(found.seed != seed || found.violation.starts_with(&breach), "{name}: {}", found.violation);
        let right = run(mutation, found.seed, false);
        assert_eq!(right.violation, None, "{name}: seed {} without it", found.seed);
        count += 1;
    }
    assert!(count >= 20, "only {count} are found soon");
}

/// The injected bugs of the core and the driver that break safety without any step that the model forbids.
/// `docs/internals/model.md` explains each.
const OUTSIDE_THE_MODEL: [&str; 4] =
    ["counter-restarts", "late-votes", "leaver-hears-nothing", "old-keys-kept"];

/// Prints the rows of the table in `docs/internals/model.md`.
#[test]
fn the_model_exposes_those_that_break_safety() {
    for Row { mutation, breach, .. } in rows() {
        let name = mutation.name();
        let location = mutation.made_by();
        // The checker first notices `prepare-without-parent` as a stall, but that bug can also fork.
        let breaks_safety = !["L", "R60"].contains(&&*breach) || name == "prepare-without-parent";
        if !breaks_safety || !["core", "driver"].contains(&location) || OUTSIDE_THE_MODEL.contains(&name) {
            continue;
        }
        // These variants also remove the limit of R7. The monitor would report that even if it missed the bug.
        if name.ends_with("-long-chains") {
            continue;
        }
        let settings = guided::settings(mutation);
        let scenario = mutation.scenario();
        let found = (1..=SOON).find_map(|seed| Some((seed, deviation(seed, settings, scenario)?)));
        let (seed, text) = found.unwrap_or_else(|| panic!("the model permits {SOON} runs with {name}"));
        let without = deviation(seed, Settings { mutation: None, ..settings }, scenario);
        assert_eq!(without, None, "{name}: seed {seed} without it");
        println!("| `{name}` | {location} | {seed} | {} |", text.split(": ").nth(2).unwrap());
    }
}

/// Runs a scenario with the named bug injected, and returns the violation, if any.
fn scripted(name: &str, seed: u64, scenario: &str) -> Option<String> {
    let mutation = Mutation::named(name);
    let scenario = Scenario::named(scenario).unwrap_or_else(|| panic!("there is no scenario {scenario}"));
    let settings = Settings { mutation, ..Settings::new(4, 4) };
    run_scenario(seed, settings, scenario).violation.map(|violation| violation.0)
}

#[test]
fn power_loss_of_all_finds_bodies_that_were_not_durable() {
    let found = (0..60).find_map(|seed| scripted("body-before-persist", seed, "power-loss-of-all"));
    assert!(found.is_some_and(|violation| violation.starts_with("L: ")), "the forced anchor is gone");
}

#[test]
fn slow_disks_find_votes_that_leave_late() {
    let found = scripted("late-votes", 0, "late-votes");
    assert!(found.is_some_and(|violation| violation.starts_with("R13")));
}

/// Checks that guided simulation runs, whose faults aim at forks, without an injected bug find no violation,
/// for several network sizes and numbers of heights in flight.
#[test]
fn guided_runs_of_the_right_core_find_nothing() {
    for (replicas, window) in [(4, 8), (4, 1), (5, 4), (7, 8)] {
        for seed in 1..=12 {
            let outcome = run_scenario(seed, Settings::new(replicas, window), guided::scenario());
            assert_eq!(outcome.violation, None, "seed {seed}, n = {replicas}, W = {window}");
        }
    }
}
