//! Runs unmodified Linux programs deterministically: the same seed gives the same execution.
//!
//! The simulated kernel traces a program and all its descendants with `ptrace`, and lets one of their threads
//! run at a time. When that thread makes a system call, the kernel answers it, and picks the next thread at
//! random. Time is virtual, and jumps ahead whenever all threads wait. Clocks, randomness, futexes, sockets,
//! pipes and `epoll` exist only in the kernel, so no packet leaves it. Files are real, in private memory file
//! systems, and the kernel records which of their contents are durable.
//!
//! The first program is the test. It uses [`control`] to create hosts, to start programs on them, and to
//! inject faults. The kernel knows nothing about Quorate.

pub mod control;
#[cfg(all(target_os = "linux", target_arch = "x86_64"))]
mod linux;
mod random;

pub use random::Random;

use std::ffi::OsString;
use std::path::PathBuf;
use std::process::ExitCode;

/// The exit status if the simulation itself fails, for example on a system call that it does not support.
pub const KERNEL_FAILED: u8 = 70;
/// The exit status if this machine cannot run simulations.
pub const UNAVAILABLE: u8 = 77;
/// The start of the last line on standard error, which identifies the execution by a digest of all system
/// calls, their times, the results that the kernel gave, and all written bytes.
pub const DIGEST_LINE: &str = "execution ";
/// The directory in which the simulated programs find the files of `--file`.
pub const FILES: &str = "/tmp/bin";

/// Run a program deterministically, with simulated time, network and disks
#[derive(Debug, clap::Parser)]
pub struct Options {
    /// The seed of all random choices
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Make PATH available as /tmp/bin/NAME, which is writable if it is a directory. The simulation has its own
    /// /tmp, and cannot change other files
    #[arg(long = "file", value_name = "NAME=PATH", value_parser = named_file)]
    files: Vec<(String, PathBuf)>,
    /// The processor to run on. By default, the current one
    #[arg(long)]
    cpu: Option<usize>,
    /// Fail after this many virtual seconds
    #[arg(long, default_value_t = 3600)]
    limit: u64,
    /// Write every system call to this file
    #[arg(long)]
    trace: Option<PathBuf>,
    /// At the end, copy the simulation's /tmp into this directory
    #[arg(long)]
    keep: Option<PathBuf>,
    /// The program and its arguments. It starts in /tmp with an empty environment
    #[arg(required = true, last = true)]
    command: Vec<OsString>,
}

fn named_file(text: &str) -> Result<(String, PathBuf), &'static str> {
    let (name, path) = text.split_once('=').ok_or("expected NAME=PATH")?;
    Ok((name.to_owned(), path.into()))
}

/// Runs the simulation until its first program ends, and returns that program's exit status.
///
/// The calling process must have one thread, and should exit afterwards, because it enters new namespaces.
/// It is killed when its parent ends.
pub fn run(options: &Options) -> ExitCode {
    #[cfg(all(target_os = "linux", target_arch = "x86_64"))]
    return linux::run(options);
    #[cfg(not(all(target_os = "linux", target_arch = "x86_64")))]
    {
        eprintln!("skipped: only Linux on x86-64 can simulate {:?}", options.command);
        ExitCode::from(UNAVAILABLE)
    }
}
