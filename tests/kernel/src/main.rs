//! Runs a program under the simulated kernel.

use clap::Parser;
use quorate_kernel::Options;
use std::process::ExitCode;

fn main() -> ExitCode {
    quorate_kernel::run(&Options::parse())
}
