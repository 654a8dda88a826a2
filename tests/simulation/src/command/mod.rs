//! The command line, which runs outside the simulated kernel.
//!
//! For each run, `job.rs` starts this program again as the kernel, which starts it a third time inside.

mod hunt;
mod job;
mod paths;
mod shrink;
mod validate;

use crate::activity::Kind;
use crate::plan::Plan;
use crate::{Result, run};
use clap::{ArgGroup, Parser};
use std::collections::BTreeSet;
use std::io::{self, Write};
use std::ops::Range;
use std::path::PathBuf;
use std::process::ExitCode;

/// The first argument that makes this program the kernel.
const AS_KERNEL: &str = "--as-kernel";
/// The first argument of this program inside the kernel.
const INSIDE: &str = "--inside";

/// The exit code of a process that SIGPIPE has ended.
const OUTPUT_CLOSED: u8 = 141;

/// Test a network of quorate processes in a deterministic simulation, with random workloads and faults
#[derive(Parser)]
#[command(name = "simulate", group(ArgGroup::new("plans").required(true).multiple(true)))]
#[command(
    override_usage = "simulate <PROGRAM> <--seed <SEED>|--seeds <A..B>|--plan <FILE>...|--list> [OPTIONS]"
)]
struct Options {
    /// The quorate program to test
    program: PathBuf,
    /// The program of the previous release, for upgrades. It changes the plans of some seeds
    #[arg(long, value_name = "PROGRAM")]
    previous: Option<PathBuf>,
    /// Run one seed, and print its timeline
    #[arg(long, group = "plans", conflicts_with = "seeds")]
    seed: Option<u64>,
    /// Run the seeds from A up to but excluding B, and print one line for each
    #[arg(long, group = "plans", value_name = "A..B", value_parser = range)]
    seeds: Option<Range<u64>>,
    /// Run saved plans, with other seeds if --seed or --seeds is given. A single plan prints its timeline
    #[arg(long, group = "plans", value_name = "FILE", num_args = 1..)]
    plan: Vec<PathBuf>,
    /// Print an example step of each workload, operator and fault
    #[arg(long, group = "plans")]
    list: bool,
    /// Enable this workload, operator or fault in every seed
    #[arg(long, value_name = "NAME", conflicts_with = "plan")]
    with: Vec<String>,
    /// Print the plans instead of running them
    #[arg(long)]
    print_plan: bool,
    /// The number of simulations that run at once. By default, one for each processor
    #[arg(long)]
    jobs: Option<std::num::NonZeroUsize>,
    /// Run each plan twice, and fail if the executions differ
    #[arg(long)]
    twice: bool,
    /// Start no further run after a failure
    #[arg(long)]
    fail_fast: bool,
    /// Save the plan and the timeline of each failure in this directory
    #[arg(long, value_name = "DIR")]
    out: Option<PathBuf>,
    /// Reduce a failing plan within this many runs, and print the result
    #[arg(long, value_name = "RUNS", num_args = 0..=1, default_missing_value = "60", conflicts_with = "seeds")]
    shrink: Option<usize>,
    /// Copy the nodes' directories and logs into this empty directory at the end
    #[arg(long, value_name = "DIR", conflicts_with_all = ["seeds", "shrink"])]
    keep: Option<PathBuf>,
    /// Write every system call, with its x86-64 number, to this file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["seeds", "shrink"])]
    trace: Option<PathBuf>,
    /// Collect the profiles of a program that counts its executed lines in this directory
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
    /// Set an environment variable in every quorate process
    #[arg(long, value_name = "NAME=VALUE", value_parser = variable)]
    env: Vec<String>,
    /// The programs, which must not change while plans run.
    #[arg(skip)]
    stamps: Vec<paths::Stamp>,
}

/// A plan with the name under which its result is printed and saved.
struct Named {
    name: String,
    plan: Plan,
}

impl Named {
    fn with_seed(&self, seed: u64) -> Self {
        let mut plan = self.plan.clone();
        plan.seed = seed;
        Self { name: format!("{}-seed-{seed}", self.name), plan }
    }
}

fn range(text: &str) -> Result<Range<u64>> {
    let (start, end) = text.split_once("..").ok_or("expected A..B")?;
    let range = start.parse()?..end.parse()?;
    if range.is_empty() { Err("B must be greater than A".into()) } else { Ok(range) }
}

fn variable(text: &str) -> Result<String> {
    if text.contains('=') { Ok(text.to_owned()) } else { Err("expected NAME=VALUE".into()) }
}

/// Runs the program. It exits with 1 if a check fails, with 2 on other errors, and with 77 if the machine
/// cannot run simulations.
pub fn main() -> ExitCode {
    match std::env::args().nth(1).as_deref() {
        Some(AS_KERNEL) => quorate_kernel::run(&Parser::parse_from(std::env::args_os().skip(1))),
        Some(INSIDE) => run::main(std::env::args().skip(2).collect()),
        _ => match simulate(&mut Options::parse()) {
            Ok(has_passed) => ExitCode::from(u8::from(!has_passed)),
            Err(error) if error.downcast_ref().map(io::Error::kind) == Some(io::ErrorKind::BrokenPipe) => {
                ExitCode::from(OUTPUT_CLOSED)
            }
            Err(error) if error.is::<job::Unavailable>() => {
                eprintln!("{error}");
                ExitCode::from(quorate_kernel::UNAVAILABLE)
            }
            Err(error) => {
                eprintln!("error: {error}");
                ExitCode::from(2)
            }
        },
    }
}

/// Returns whether all checks have passed.
fn simulate(options: &mut Options) -> Result<bool> {
    if options.list {
        let mut examples = Kind::all().filter_map(|kind| kind.example(true));
        examples.try_for_each(|step| writeln!(io::stdout(), "{}", serde_json::json!(step)))?;
        return Ok(true);
    }
    if options.print_plan {
        plans(options)?.try_for_each(|named| write!(io::stdout(), "{}", named.plan.to_json()))?;
        return Ok(true);
    }
    check_paths(options)?;
    let mut plans = plans(options)?;
    if options.seeds.is_some() || options.plan.len() > 1 {
        return hunt::hunt(options, plans);
    }
    let mut named = plans.next().ok_or("there is no plan")?;
    let mut report = job::run(options, &named.plan, None)?;
    match options.shrink {
        Some(_) if report.failed_check().is_none() => {
            eprintln!("the plan passes, so there is nothing to shrink")
        }
        Some(runs) => {
            named.name += "-shrunk";
            (named, report) = shrink::shrink(options, named, report, runs)?;
            write!(io::stdout(), "{}", named.plan.to_json())?;
        }
        None => {}
    }
    report.save_failure(options, &named)?;
    writeln!(io::stdout(), "{}took effect: {:?}", report.timeline, report.verdict.counts)?;
    writeln!(io::stdout(), "{}", report.line(&named.name))?;
    Ok(report.failed_check().is_none())
}

/// Checks the programs and directories before the first run, and stamps the programs.
fn check_paths(options: &mut Options) -> Result {
    options.stamps.push(paths::Stamp::of(&std::env::current_exe()?)?);
    for program in options.previous.iter().chain([&options.program]) {
        paths::require_quorate(program)?;
        options.stamps.push(paths::Stamp::of(program)?);
    }
    options.out.iter().chain(&options.keep).try_for_each(|path| paths::require_writable(path))?;
    options.keep.as_deref().map_or(Ok(()), paths::require_empty)
}

fn plans(options: &Options) -> Result<Box<dyn Iterator<Item = Named> + Send + '_>> {
    let has_previous = options.previous.is_some();
    for name in &options.with {
        Kind::named(name)?.example(has_previous).ok_or(format!("--with {name} needs --previous"))?;
    }
    let saved = saved_plans(options)?;
    let seeds = options.seed.into_iter().chain(options.seeds.clone().unwrap_or_default());
    Ok(if saved.is_empty() {
        Box::new(seeds.map(move |seed| Named {
            name: format!("seed-{seed}"),
            plan: Plan::generate(seed, has_previous, &options.with),
        }))
    } else if options.seed.is_none() && options.seeds.is_none() {
        Box::new(saved.into_iter())
    } else {
        Box::new(
            seeds.flat_map(move |seed| saved.iter().map(|named| named.with_seed(seed)).collect::<Vec<_>>()),
        )
    })
}

fn saved_plans(options: &Options) -> Result<Vec<Named>> {
    if options.plan.len() > 1
        && (options.keep.is_some() || options.trace.is_some() || options.shrink.is_some())
    {
        return Err("--keep, --trace and --shrink take only one plan".into());
    }
    let mut names = BTreeSet::new();
    let mut saved = Vec::new();
    for path in &options.plan {
        let plan = validate::read(path)?;
        if plan.has_previous && options.previous.is_none() {
            return Err(format!("{} needs --previous", path.display()).into());
        }
        let name = path.file_stem().unwrap_or_default().display().to_string();
        if !names.insert(name.clone()) {
            return Err(format!("two plans are named {name}, so their results would be confused").into());
        }
        saved.push(Named { name, plan });
    }
    Ok(saved)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns the name and seed of each plan of a command line. Tests run in the directory of the crate.
    fn selected(arguments: &str) -> Result<Vec<(String, u64)>> {
        let options = Options::try_parse_from(format!("simulate quorate {arguments}").split(' '))?;
        Ok(plans(&options)?.map(|named| (named.name, named.plan.seed)).collect())
    }

    #[test]
    fn a_saved_plan_runs_with_other_seeds() {
        let plans = selected("--plan plans/full-disk.json --seeds 7..9").unwrap();
        assert_eq!(plans, [("full-disk-seed-7".to_owned(), 7), ("full-disk-seed-8".to_owned(), 8)]);
    }

    #[test]
    fn options_that_cannot_take_effect_are_refused() {
        for (arguments, message) in [
            ("--seed 1 --with upgrade", "needs --previous"),
            ("--plan plans/full-disk.json plans/full-disk.json", "two plans are named full-disk"),
            ("--plan a.json b.json --keep kept", "only one plan"),
        ] {
            assert!(selected(arguments).unwrap_err().to_string().contains(message), "{arguments}");
        }
    }

    #[test]
    fn every_activity_has_an_example() {
        for kind in Kind::all() {
            assert!(kind.example(true).is_some(), "{}", kind.name);
        }
    }
}
