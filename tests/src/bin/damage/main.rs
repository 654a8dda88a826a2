//! Runs damage campaigns against the ledger: power loss at any write, and corruption in any file.
//!
//! ```console
//! $ cargo run --profile optimised -p quorate-tests --bin damage -- crash-images --images 10000 --jobs 2
//! $ cargo run --profile optimised -p quorate-tests --bin damage -- crash-images --only 4711
//! $ cargo run --profile optimised -p quorate-tests --bin damage -- rot --flips 10000 --dir /dev/shm --jobs 2
//! ```
//!
//! The exit code is 1 if a check failed. `rot` tests one corruption at a time in worker processes, so that it
//! also detects hangs and unbounded memory growth.
//!
//! | File | Contents |
//! | --- | --- |
//! | `images.rs` | the `crash-images` command, which runs on several threads |
//! | `rot.rs` | the `rot` command, which runs in several processes |
//! | `worker.rs` | a worker process of `rot` |
//! | `report.rs` | the totals of the workers' verdicts |
//! | `store_writer.rs` | the processes that the tests of power loss run under the simulated kernel |

mod images;
mod report;
mod rot;
mod store_writer;
mod worker;

use clap::{Parser, Subcommand};
use quorate_tests::damage::Failure;
use std::process::ExitCode;

/// Damages ledgers and checks that they recover or report the damage.
#[derive(Parser)]
struct Arguments {
    #[command(subcommand)]
    campaign: Campaign,
}

#[derive(Subcommand)]
enum Campaign {
    /// Simulate a power loss at every write to the disk and the store, and during the recovery that follows.
    CrashImages(images::Arguments),
    /// Corrupt bits, bytes, sectors and whole files of a data directory.
    Rot(rot::Arguments),
    /// Run one worker process of the `rot` command.
    #[command(hide = true)]
    RotWorker(worker::Arguments),
    /// Run a test of power loss under the simulated kernel.
    #[command(hide = true)]
    Kernel(quorate_kernel::Options),
    /// Write to a state store until the process is killed.
    #[command(hide = true)]
    WriteStore(store_writer::Writing),
    /// Migrate the store of an old data directory.
    #[command(hide = true)]
    MigrateStore(store_writer::Migration),
}

fn main() -> ExitCode {
    let done: Result<bool, Failure> = match Arguments::parse().campaign {
        Campaign::CrashImages(arguments) => images::run(&arguments),
        Campaign::Rot(arguments) => rot::run(&arguments),
        Campaign::RotWorker(arguments) => worker::run(&arguments),
        Campaign::Kernel(options) => return quorate_kernel::run(&options),
        Campaign::WriteStore(arguments) => store_writer::write(&arguments),
        Campaign::MigrateStore(arguments) => store_writer::migrate(&arguments),
    };
    match done {
        Ok(true) => ExitCode::SUCCESS,
        Ok(false) => ExitCode::FAILURE,
        Err(error) => {
            eprintln!("error: {error}");
            ExitCode::FAILURE
        }
    }
}
