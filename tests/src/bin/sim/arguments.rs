//! The command line, and the command that repeats a run.

use clap::Parser;
use quorate_tests::sim::{Mutation, Plan, Scenario, Settings, plan_of};
use std::path::PathBuf;
use std::time::{Duration, Instant};

/// One out of this many simulation seeds runs with real signatures, verified as in a node.
const VERIFIED_EVERY: u64 = 16;

/// Default number of guided runs (simulations whose faults aim at forks) within which each injected bug must
/// be found.
const GUIDED_RUNS: u64 = 20_000;

/// Simulates a network of nodes in virtual time, deterministically from a seed.
#[derive(Parser)]
pub(crate) struct Arguments {
    /// Number of seeds to run. The default is 100, unless a duration is given.
    #[arg(long, conflicts_with = "time")]
    seeds: Option<u64>,
    /// How long to run seeds: 30s, 10m, 1h.
    #[arg(long = "for", value_name = "TIME", value_parser = duration, conflicts_with = "seed")]
    time: Option<Duration>,
    /// The first seed to run.
    #[arg(long, default_value_t = 1)]
    pub(crate) from: u64,
    /// Run only this seed, twice, and compare the two traces.
    #[arg(long)]
    pub(crate) seed: Option<u64>,
    /// Run the seed with the fault plan in this file, in the JSON format that is printed for a failure.
    #[arg(long, value_name = "FILE", requires = "seed")]
    plan: Option<PathBuf>,
    /// Print the run as a sequence diagram, and do not shrink its fault plan.
    #[arg(long, requires = "seed")]
    pub(crate) trace: bool,
    /// The scenario that generates the faults. `list` prints the names of all scenarios.
    #[arg(long, value_parser = scenario, default_value = "random")]
    pub(crate) scenario: Scenario,
    /// Number of validators, from 4 to 100. By default, the seeds cycle through 4 to 10.
    #[arg(long, value_parser = clap::value_parser!(u64).range(4..=100))]
    replicas: Option<u64>,
    /// Maximum number of heights in flight. By default, the seeds cycle through 1, 4 and 8.
    #[arg(long, value_parser = clap::value_parser!(u64).range(1..=64))]
    window: Option<u64>,
    /// Number of nodes that stay offline, in addition to those that the fault plan stops.
    #[arg(long, default_value_t = 0)]
    silent: usize,
    /// Inject the named bug, which the run must then detect.
    #[arg(long, value_parser = mutation)]
    pub(crate) mutation: Option<Mutation>,
    /// Search for every injected bug, or only the named one, with guided runs and print a table of the
    /// results. By default, each search ends after 20,000 runs.
    #[arg(long, conflicts_with_all = ["seed", "time"])]
    pub(crate) mutations: bool,
    /// How long to search for a smaller fault plan that violates the same rule. 0s disables the search.
    #[arg(long, value_name = "TIME", value_parser = duration, default_value = "60s")]
    pub(crate) shrink_for: Duration,
    /// Number of seeds to run in parallel. The default is the number of cores.
    #[arg(long)]
    pub(crate) jobs: Option<usize>,
    /// Print the totals as JSON.
    #[arg(long)]
    pub(crate) json: bool,
}

fn mutation(name: &str) -> Result<Mutation, String> {
    let names = || Mutation::all().map(Mutation::name).collect::<Vec<_>>().join(", ");
    Mutation::named(name).ok_or_else(|| format!("one of {}", names()))
}

fn scenario(name: &str) -> Result<Scenario, String> {
    let names =
        || Scenario::all().map(|one| format!("  {}: {}", one.name, one.about)).collect::<Vec<_>>().join("\n");
    Scenario::named(name).ok_or_else(|| format!("one of\n{}", names()))
}

/// Parses a duration that consists of a whole number and the unit `s`, `m` or `h`.
fn duration(text: &str) -> Result<Duration, String> {
    let wrong = || format!("{text} is not a time like 30s, 10m or 1h");
    let (number, seconds) = [("s", 1), ("m", 60), ("h", 3_600)]
        .into_iter()
        .find_map(|(unit, seconds)| Some((text.strip_suffix(unit)?, seconds)))
        .ok_or_else(wrong)?;
    let digits = !number.is_empty() && number.bytes().all(|byte| byte.is_ascii_digit());
    let number: u64 = number.parse().ok().filter(|_| digits).ok_or_else(wrong)?;
    number.checked_mul(seconds).map(Duration::from_secs).ok_or_else(wrong)
}

impl Arguments {
    /// Returns the exclusive end of the range of seeds to run.
    pub(crate) fn end(&self) -> u64 {
        let default = if self.time.is_some() { u64::MAX } else { 100 };
        self.from.saturating_add(self.seeds.unwrap_or(default))
    }

    /// Describes which seeds cover the scenario's fault plans, if the scenario enumerates a finite number of
    /// plans.
    pub(crate) fn plans(&self) -> Option<String> {
        let plans = self.scenario.enumeration()?.plans;
        let again =
            if self.end() > plans { "; from there on they come again, with other delays" } else { "" };
        Some(format!("{} has {plans} plans, the seeds below {plans}{again}", self.scenario.name))
    }

    /// Returns the maximum number of guided runs (simulations whose faults aim at forks) in the search for
    /// one injected bug.
    pub(crate) fn runs(&self) -> u64 {
        self.seeds.unwrap_or(GUIDED_RUNS)
    }

    /// Returns the time at which the simulator stops starting new seeds, if a duration was given.
    pub(crate) fn deadline(&self) -> Option<Instant> {
        self.time.and_then(|time| Instant::now().checked_add(time))
    }

    /// Returns the campaign's duration or number of seeds as text for the progress line.
    pub(crate) fn goal(&self) -> String {
        let time = self.time.map(|time| format!("{} s", time.as_secs()));
        time.unwrap_or_else(|| format!("{} seeds", self.end() - self.from))
    }

    pub(crate) fn settings(&self, seed: u64) -> Settings {
        let all = self.scenario.enumeration();
        let (replicas, window) = all.map_or_else(
            || (4 + seed as usize % 7, [1, 4, 8][(seed / 7 % 3) as usize]),
            |all| (all.replicas, all.window),
        );
        let replicas = self.replicas.map_or(replicas, |replicas| replicas as usize);
        let window = self.window.unwrap_or(window);
        Settings {
            verify: seed.is_multiple_of(VERIFIED_EVERY),
            silent: self.silent,
            mutation: self.mutation,
            ..Settings::new(replicas, window)
        }
    }

    /// Returns the fault plan from the `--plan` file, or else the plan that the scenario generates for the
    /// seed.
    pub(crate) fn plan(&self, seed: u64) -> Result<Plan, String> {
        let settings = self.settings(seed);
        let Some(path) = &self.plan else { return Ok(plan_of(seed, settings, self.scenario)) };
        let failed = |error: &dyn std::fmt::Display| format!("{}: {error}", path.display());
        let text = std::fs::read_to_string(path).map_err(|error| failed(&error))?;
        let plan: Plan = serde_json::from_str(&text).map_err(|error| failed(&error))?;
        plan.check(settings.replicas).map_err(|error| failed(&error))?;
        Ok(plan)
    }

    /// Returns the command line that repeats the simulation run of this seed.
    pub(crate) fn repeat(&self, seed: u64) -> String {
        let Settings { replicas, window, silent, mutation, .. } = self.settings(seed);
        let mut command = format!(
            "cargo run --profile optimised -p quorate-tests --bin sim -- --seed {seed} --scenario {} --replicas {replicas} \
             --window {window}",
            self.scenario.name
        );
        if silent > 0 {
            command += &format!(" --silent {silent}");
        }
        if let Some(mutation) = mutation {
            command += &format!(" --mutation {}", mutation.name());
        }
        if let Some(path) = &self.plan {
            command += &format!(" --plan {}", path.display());
        }
        command
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_are_a_number_and_a_unit() {
        for (text, seconds) in [("0s", 0), ("30s", 30), ("10m", 600), ("1h", 3_600), ("100h", 360_000)] {
            assert_eq!(duration(text), Ok(Duration::from_secs(seconds)));
        }
        for text in ["", "s", "30", "+3s", "-3s", "1.5h", "3 s", "3d", "10ms", "1h30m", "9999999999999999h"] {
            assert!(duration(text).is_err_and(|error| error.starts_with(text)), "{text}");
        }
    }

    #[test]
    fn seeds_or_a_time_and_one_of_them_is_enough() {
        let parse = |text: &str| Arguments::try_parse_from(text.split(' '));
        let end = |text| parse(text).ok().map(|arguments| (arguments.end(), arguments.deadline().is_some()));
        assert_eq!(end("sim"), Some((101, false)));
        assert_eq!(end("sim --seeds 7 --from 3"), Some((10, false)));
        assert_eq!(end("sim --for 10m"), Some((u64::MAX, true)));
        assert!(parse("sim --for 10m --seeds 7").is_err() && parse("sim --for 10").is_err());
        assert!(parse("sim --plan x.json").is_err() && parse("sim --trace").is_err());
    }

    #[test]
    fn an_enumeration_has_its_size_and_an_end() {
        let parse = |text: &str| Arguments::try_parse_from(text.split(' ')).unwrap();
        let given = parse("sim --scenario twins-enumerated --seeds 100000 --from 0");
        assert!((0..50).all(|seed| (given.settings(seed).replicas, given.settings(seed).window) == (4, 4)));
        assert_eq!(parse("sim --scenario twins-enumerated --replicas 7").settings(1).replicas, 7);
        assert!(given.plans().unwrap().contains("come again"));
        let first = parse("sim --scenario twins-enumerated --seeds 9 --from 0").plans();
        assert!(!first.unwrap().contains("again") && parse("sim").plans().is_none());
    }

    #[test]
    fn the_command_that_repeats_a_run_is_one() {
        let given = "sim --seeds 9 --silent 1 --mutation late-votes --scenario late-votes --window 8";
        let arguments = Arguments::try_parse_from(given.split(' ')).unwrap();
        let repeat = arguments.repeat(33);
        let (_, after) = repeat.split_once(" -- ").unwrap();
        let again = Arguments::try_parse_from(["sim"].into_iter().chain(after.split(' '))).unwrap();
        assert_eq!(again.seed, Some(33));
        assert_eq!(again.repeat(33), repeat);
        assert_eq!(format!("{:?}", again.settings(33)), format!("{:?}", arguments.settings(33)));
    }
}
