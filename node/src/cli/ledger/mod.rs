//! `quorate ledger`, which works on the ledger of a stopped node.
//!
//! | File | Purpose |
//! | --- | --- |
//! | `verify.rs` `repair.rs` `export.rs` `import.rs` `stats.rs` | one command each |
//! | `progress.rs` | progress display and Ctrl-C handling |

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
    /// Check the ledger for corruption.
    ///
    /// The command verifies every block, commit certificate, Merkle root and index entry, and changes
    /// nothing. If it finds damage, it prints the remedy and exits with code 1.
    Verify(verify::VerifyArgs),
    /// Rebuild the state store and the indexes from the stored blocks.
    ///
    /// The command first checks the journal (the log of blocks), and changes nothing if that is damaged. The
    /// old state store is kept next to the new one. If you interrupt the command, the node finishes the
    /// rebuild at its next start.
    #[command(visible_alias = "reindex")]
    RepairIndex(HomeArgs),
    /// Export blocks with their commit certificates to an archive file.
    ///
    /// Each block is verified before it is written. Without --resume, the file appears only when the export
    /// is complete.
    Export(export::ExportArgs),
    /// Import the blocks of an archive file into the ledger.
    ///
    /// A block is committed only if its commit certificate is valid and executing it gives the certified
    /// result. To continue an interrupted import, run the same command again.
    Import(import::ImportArgs),
    /// Show the ledger's block, transaction and disk usage statistics.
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
