//! The `quorate` program, which parses the command line and passes it to a command.
//!
//! The commands are in `node/commands`. Those in `client` need only a node's API, and those in `operator` set up, run and repair
//! a node. `help` adds the groups and examples to `--help`, and writes the man pages and shell completions.

mod command_line;
mod help;
#[cfg(test)]
mod tests;
mod version;

pub use command_line::run;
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
