//! Runs one plan under the kernel, and reads its result.

use super::paths::Stamp;
use super::{AS_KERNEL, INSIDE, Named, Options};
use crate::Result;
use crate::plan::Plan;
use crate::world::timeline::{Failure, Verdict};
use quorate_kernel::{DIGEST_LINE, FILES, UNAVAILABLE};
use rustix::process::{Pid, WaitId, WaitIdOptions, waitid};
use std::fs::{self, File};
use std::path::Path;
use std::process::{Child, Command};

/// The error if this machine cannot run simulations, with the kernel's message.
#[derive(Debug)]
pub(super) struct Unavailable(String);

impl std::fmt::Display for Unavailable {
    fn fmt(&self, formatter: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        formatter.write_str(self.0.trim())
    }
}

impl std::error::Error for Unavailable {}

/// The result of a run.
pub(super) struct Report {
    pub(super) verdict: Verdict,
    pub(super) timeline: String,
    pub(super) cpu_seconds: f64,
    /// The kernel's digest of the execution, with the number of system calls and the virtual time.
    execution: String,
}

impl Report {
    pub(super) fn failed_check(&self) -> Option<&str> {
        self.verdict.failure.as_ref().map(|failure| failure.check.as_str())
    }

    pub(super) fn line(&self, name: &str) -> String {
        let figures = format!("{:.1} CPU seconds, {DIGEST_LINE}{}", self.cpu_seconds, self.execution);
        match &self.verdict.failure {
            None => format!("{name} passed, {figures}"),
            Some(Failure { check, text }) => {
                format!("{name} FAILED {check}, {figures}: {}", text.replace('\n', " "))
            }
        }
    }

    pub(super) fn save_failure(&self, options: &Options, Named { name, plan }: &Named) -> Result {
        if let (Some(out), Some(_)) = (&options.out, self.failed_check()) {
            let command: Vec<_> = std::env::args().collect();
            let text = format!("found by: {}\n{}{}\n", command.join(" "), self.timeline, self.line(name));
            fs::write(out.join(format!("{name}.json")), plan.to_json())?;
            fs::write(out.join(format!("{name}.txt")), text)?;
        }
        Ok(())
    }
}

/// Runs a plan, twice if the options ask for that.
pub(super) fn run(options: &Options, plan: &Plan, cpu: Option<usize>) -> Result<Report> {
    let mut report = run_once(options, plan, cpu)?;
    if options.twice {
        let again = run_once(options, plan, cpu)?;
        report.cpu_seconds += again.cpu_seconds;
        if again.execution != report.execution {
            let text = format!("the second run was {DIGEST_LINE}{}", again.execution);
            report.verdict.failure = Some(Failure { check: "replay".to_owned(), text });
        }
    }
    Ok(report)
}

fn run_once(options: &Options, plan: &Plan, cpu: Option<usize>) -> Result<Report> {
    let directory = tempfile::tempdir()?;
    let [plan_file, out, err] = ["plan.json", "out", "err"].map(|name| directory.path().join(name));
    fs::write(&plan_file, plan.to_json())?;
    let mut command = kernel(options, plan.seed, &plan_file, cpu)?;
    let mut child = command.stdout(File::create(&out)?).stderr(File::create(&err)?).spawn()?;
    let cpu_seconds = await_cpu_seconds(&child)?;
    let status = child.wait()?;
    options.stamps.iter().try_for_each(Stamp::require_unchanged)?;
    let errors = fs::read_to_string(err)?;
    if status.code() == Some(UNAVAILABLE.into()) {
        return Err(Unavailable(errors).into());
    }
    let mut timeline = fs::read_to_string(out)?;
    let last_line = timeline.split_off(timeline.trim_end().rfind('\n').map_or(0, |end| end + 1));
    let execution = errors.lines().find_map(|line| line.strip_prefix(DIGEST_LINE));
    let verdict = execution.and_then(|_| serde_json::from_str(&last_line).ok()).unwrap_or_else(|| {
        let failure = Failure { check: "kernel".to_owned(), text: format!("{status}: {}", errors.trim()) };
        Verdict { failure: Some(failure), ..Verdict::default() }
    });
    Ok(Report { verdict, timeline, cpu_seconds, execution: execution.unwrap_or("unfinished").to_owned() })
}

fn kernel(options: &Options, seed: u64, plan_file: &Path, cpu: Option<usize>) -> Result<Command> {
    let this = std::env::current_exe()?;
    let mut command = Command::new(&this);
    command.args([AS_KERNEL, &format!("--seed={seed}")]).args(cpu.map(|cpu| format!("--cpu={cpu}")));
    let files = [("simulate", &*this), ("quorate", &options.program), ("plan.json", plan_file)];
    for (name, path) in files.into_iter().chain(options.previous.as_deref().map(|path| ("previous", path))) {
        let path = path.canonicalize().map_err(|error| format!("cannot find {}: {error}", path.display()))?;
        command.arg(format!("--file={name}={}", path.display()));
    }
    command.args(options.keep.iter().map(|path| format!("--keep={}", path.display())));
    command.args(options.trace.iter().map(|path| format!("--trace={}", path.display())));
    let mut environment = options.env.clone();
    // This hides the instruction `rdrand` from the TLS library, because the kernel cannot replace its results.
    environment.push("OPENSSL_ia32cap=~0x4000000000000000".to_owned());
    if let Some(profiles) = &options.profiles {
        // The counters are not atomic, so each job has its own.
        let directory = profiles.join(cpu.unwrap_or_default().to_string());
        fs::create_dir_all(&directory)?;
        command.arg(format!("--file=profiles={}", directory.canonicalize()?.display()));
        // All processes of one program map the same file.
        environment.push(format!("LLVM_PROFILE_FILE={FILES}/profiles/%m%c.profraw"));
    }
    command.args(["--", &format!("{FILES}/simulate"), INSIDE]).args(environment);
    Ok(command)
}

/// Waits until the child has ended, and returns the processor time of its descendants.
///
/// It lacks the time of the nodes that are still running when a check fails.
fn await_cpu_seconds(child: &Child) -> Result<f64> {
    waitid(WaitId::Pid(Pid::from_child(child)), WaitIdOptions::EXITED | WaitIdOptions::NOWAIT)?;
    let status = fs::read_to_string(format!("/proc/{}/stat", child.id())).unwrap_or_default();
    let fields = status.rsplit(')').next().unwrap_or_default().split_whitespace();
    // The fields `utime`, `stime`, `cutime` and `cstime`.
    let ticks: f64 = fields.skip(11).take(4).filter_map(|field| field.parse::<f64>().ok()).sum();
    Ok(ticks / rustix::param::clock_ticks_per_second() as f64)
}
