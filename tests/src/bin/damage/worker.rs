//! A worker process that tests one corruption at a time and prints each verdict.

use clap::Args;
use quorate_tests::damage::{Failure, Probe};
use rustix::process::{Resource, Rlimit, setrlimit};
use std::io::Write;
use std::path::PathBuf;

/// Address space limit of the worker, which stops a store that allocates without bound.
const MEMORY_BYTES: u64 = 4 * 1024 * 1024 * 1024;

#[derive(Args)]
pub(crate) struct Arguments {
    /// Number of the first corruption.
    #[arg(long)]
    pub(crate) from: u64,
    /// Stop before the corruption with this number.
    #[arg(long)]
    pub(crate) to: u64,
    /// Run only every n-th of the numbered corruptions.
    #[arg(long)]
    pub(crate) step: u64,
    /// Directory that contains the undamaged data directories.
    #[arg(long)]
    pub(crate) dir: PathBuf,
}

/// Tests each corruption and prints one line with its number, kind, verdict and location.
pub(crate) fn run(arguments: &Arguments) -> Result<bool, Failure> {
    setrlimit(Resource::As, Rlimit { current: Some(MEMORY_BYTES), maximum: Some(MEMORY_BYTES) })?;
    // A panic is a verdict.
    std::panic::set_hook(Box::new(|_| {}));
    let probe = Probe::new(&arguments.dir)?;
    let mut out = std::io::stdout().lock();
    let mut number = arguments.from;
    while number < arguments.to {
        let verdict = probe.run(number)?;
        let harm = probe.harm(number);
        let line = format!("{number}\t{}\t{verdict}\t{harm}", harm.name());
        writeln!(out, "{}", line.replace('\n', " "))?;
        out.flush()?;
        number += arguments.step;
    }
    Ok(true)
}
