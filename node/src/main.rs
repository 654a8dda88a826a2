//! `quorate`: the node, and the commands around it.
//!
//! | folder | what |
//! | --- | --- |
//! | `cli/` | one file a command: arguments, output |
//! | `config.rs` | what a node runs with: file, environment, flags |
//! | `run/` | the node itself: consensus, execution, network, API |
//! | `signer/` | its hot keys and vote records, in its own process or another |
//! | `succession/` | from a chain that has lost its quorum to its successor |
//! | `supervise/` | the process above a node that recovers it by the clock |
//! | `members/` | what a node says of the validators, for whoever changes a seat |
//! | `epoch.rs` | a ledger's tip and epoch as consensus wants them |
//! | `devnet/` | several validators on this machine, each a child process |
//! | `bench/` | the load generator |
//! | `output.rs`, `files.rs`, `signals.rs`, `clock.rs` | words for people and programs, files, Ctrl-C, the time: for all of these |
//! | `error.rs` | how all of it fails |

mod bench;
mod cli;
mod clock;
mod config;
mod devnet;
mod epoch;
mod error;
mod files;
mod members;
#[cfg(test)]
mod mistakes;
mod output;
mod run;
mod signals;
mod signer;
mod succession;
mod supervise;
mod tokens;

use std::process::ExitCode;

/// What `--version` says.
pub(crate) const VERSION: &str =
    concat!(env!("CARGO_PKG_VERSION"), " (", env!("QUORATE_COMMIT"), ", ", env!("QUORATE_FEATURES"), ")");

/// The system's allocator takes a third of what the ledger does (docs/adr/0014-what-makes-the-ledger-cheaper.md).
#[global_allocator]
static ALLOCATOR: mimalloc::MiMalloc = mimalloc::MiMalloc;

fn main() -> ExitCode {
    cli::run()
}
