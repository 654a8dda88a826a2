//! The command line of the `quorate` program. It parses the arguments, calls a library and prints the result.
//!
//! `cli/` has one file or directory per command. The libraries are the crates beside `src/`: `procedures/` does the work of
//! most commands, and `engine/` is the node itself.

mod cli;
mod error;
mod version;

pub use cli::run;
/// The memory allocator of the `quorate` program. Make it the `#[global_allocator]` of a program with a service too, because the
/// node's speed and its memory budget rely on it.
pub use mimalloc::MiMalloc as Allocator;

/// The items with which a program implements and tests a replicated service.
pub mod service {
    pub use quorate_types::service::{
        Divergence, Error, Operation, Payment, Service, Services, Store, check_determinism,
    };
    pub use quorate_types::{AccountId, Amount, AssetId, TimestampMs};
}

/// Runs the command line as [`run`] does, in a program whose nodes and tools can execute these services.
///
/// Call it first in `main`, and print nothing before, because some commands start the program again as a child process.
///
/// # Panics
/// Panics if a service's name is invalid, or if the program is built with `panic = "abort"`.
pub fn run_with(services: impl Into<service::Services>) -> std::process::ExitCode {
    quorate_evm::register_services(services);
    run()
}
