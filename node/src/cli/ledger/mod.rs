//! `quorate ledger`: the ledger of a node that does not run.
//!
//! | file | what |
//! | --- | --- |
//! | `verify.rs` `repair.rs` `export.rs` `import.rs` `stats.rs` | one command each |
//! | `progress.rs` | how far it is, and Ctrl-C |

mod arguments;
mod export;
mod import;
mod progress;
mod repair;
mod reporting;
mod stats;
mod verify;

pub(super) use arguments::genesis_state;
pub(super) use progress::Meter;
pub(super) use reporting::{bytes, explain};

use crate::error::CliError;
use arguments::HomeArgs;
use clap::Subcommand;
use quorate_platform::output::Output;

#[derive(Debug, Subcommand)]
pub(crate) enum LedgerCommand {
    /// Check every block, certificate, root and index, and say what is damaged.
    ///
    /// The exit code is 1 if anything is. Nothing is changed.
    Verify(verify::VerifyArgs),
    /// Rebuild state and indexes from the journal.
    ///
    /// The journal is checked first; if it is damaged, nothing is changed. The old store is kept beside the new
    /// one. If you stop this with Ctrl-C, the next start of the node does the rest.
    RepairIndex(HomeArgs),
    /// Write blocks with their certificates into an archive.
    ///
    /// Every block is proven before it is written.
    Export(export::ExportArgs),
    /// Bring an archive's blocks into this ledger.
    ///
    /// Before a block is committed, its certificate is checked and the block is executed: the result must be the
    /// certified one. After a stop, run the same command again: it goes on where it was.
    Import(import::ImportArgs),
    /// Count what the ledger holds, and how much space it takes.
    Stats(HomeArgs),
}

pub(crate) fn run(command: LedgerCommand, output: Output) -> Result<(), CliError> {
    match command {
        LedgerCommand::Verify(args) => verify::run(&args, output),
        LedgerCommand::RepairIndex(args) => repair::run(&args, output),
        LedgerCommand::Export(args) => export::run(&args, output),
        LedgerCommand::Import(args) => import::run(&args, output),
        LedgerCommand::Stats(args) => stats::run(&args, output),
    }
}
