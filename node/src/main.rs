//! The `quorate` program, which chooses the allocator and runs the command line.

use std::process::ExitCode;

/// The global allocator. With the system's allocator, allocation takes a third of the ledger's time
/// (`docs/adr/0014-what-makes-the-ledger-cheaper.md`).
#[global_allocator]
static ALLOCATOR: quorate::Allocator = quorate::Allocator;

fn main() -> ExitCode {
    quorate::run()
}
