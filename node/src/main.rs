//! The `quorate` program. It parses the command line, calls a library and prints the result.
//!
//! `cli/` has one file or directory per command. The libraries are the crates beside `src/`, and `engine/` is the node itself.

mod cli;
mod error;
mod version;

use std::process::ExitCode;

/// The system's allocator takes a third of what the ledger does (docs/adr/0014-what-makes-the-ledger-cheaper.md).
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    cli::run()
}
