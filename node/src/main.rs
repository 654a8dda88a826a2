//! The `quorate` program. It parses the command line, calls a library and prints the result.
//!
//! `cli/` has one file or directory per command. The libraries are the crates beside `src/`, and `engine/` is the node itself.

mod cli;
mod error;
mod version;

use std::process::ExitCode;

/// The global allocator. With the system's allocator, allocation takes a third of the ledger's time
/// (`docs/adr/0014-what-makes-the-ledger-cheaper.md`).
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    cli::run()
}
