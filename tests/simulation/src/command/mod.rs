//! The command line, which runs outside the simulated kernel.
//!
//! For each run, `job.rs` starts this program again as the kernel, which starts it a third time inside.

mod hunt;
mod job;
mod shrink;

use crate::activity::Kind;
use crate::plan::Plan;
use crate::{Result, run};
use clap::{ArgGroup, Parser};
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
#[command(name = "simulate", group(ArgGroup::new("plans").required(true)))]
struct Options {
    /// The quorate program to test
    program: PathBuf,
    /// The program of the previous release, for upgrades. It changes the plans of some seeds
    #[arg(long, value_name = "PROGRAM")]
    previous: Option<PathBuf>,
    /// Run one seed, and print its timeline
    #[arg(long, group = "plans")]
    seed: Option<u64>,
    /// Run the seeds from A up to but excluding B, and print one line for each
    #[arg(long, group = "plans", value_name = "A..B", value_parser = range)]
    seeds: Option<Range<u64>>,
    /// Run saved plans. A single plan prints its timeline
    #[arg(long, group = "plans", value_name = "FILE", num_args = 1..)]
    plan: Vec<PathBuf>,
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
    /// Copy the nodes' directories and logs into this directory at the end
    #[arg(long, value_name = "DIR", conflicts_with_all = ["seeds", "shrink"])]
    keep: Option<PathBuf>,
    /// Write every system call to this file
    #[arg(long, value_name = "FILE", conflicts_with_all = ["seeds", "shrink"])]
    trace: Option<PathBuf>,
    /// Collect the profiles of a program that counts its executed lines in this directory
    #[arg(long, value_name = "DIR")]
    profiles: Option<PathBuf>,
    /// Set an environment variable in every quorate process
    #[arg(long, value_name = "NAME=VALUE", value_parser = variable)]
    env: Vec<String>,
}

/// A plan with the name under which its result is printed and saved.
struct Named {
    name: String,
    plan: Plan,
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
        _ => match simulate(&Options::parse()) {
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
fn simulate(options: &Options) -> Result<bool> {
    let mut plans = plans(options)?;
    if options.print_plan {
        plans.try_for_each(|named| write!(io::stdout(), "{}", named.plan.to_json()))?;
        return Ok(true);
    }
    if options.seeds.is_some() || options.plan.len() > 1 {
        return hunt::hunt(options, plans);
    }
    let mut named = plans.next().ok_or("there is no plan")?;
    let mut report = job::run(options, &named.plan, None)?;
    if let Some(runs) = options.shrink.filter(|_| report.failed_check().is_some()) {
        (named.plan, report) = shrink::shrink(options, named.plan, report, runs)?;
        named.name += "-shrunk";
        write!(io::stdout(), "{}", named.plan.to_json())?;
    }
    report.save_failure(options, &named)?;
    writeln!(io::stdout(), "{}{}", report.timeline, report.line(&named.name))?;
    Ok(report.failed_check().is_none())
}

fn plans(options: &Options) -> Result<impl Iterator<Item = Named> + Send> {
    options.with.iter().try_for_each(|name| Kind::named(name).map(drop))?;
    let mut saved = Vec::new();
    for path in &options.plan {
        let read = || -> Result<Plan> { Ok(serde_json::from_slice(&std::fs::read(path)?)?) };
        let plan = read().map_err(|error| format!("cannot read {}: {error}", path.display()))?;
        if plan.has_previous && options.previous.is_none() {
            return Err(format!("{} needs --previous", path.display()).into());
        }
        saved.push(Named { name: path.file_stem().unwrap_or_default().display().to_string(), plan });
    }
    let seeds = options.seed.into_iter().chain(options.seeds.clone().unwrap_or_default());
    Ok(saved.into_iter().chain(seeds.map(|seed| Named {
        name: format!("seed-{seed}"),
        plan: Plan::generate(seed, options.previous.is_some(), &options.with),
    })))
}
