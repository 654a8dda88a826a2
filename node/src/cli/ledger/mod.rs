//! `quorate ledger`, which works on the ledger of a stopped node.

mod reports;

use super::progress::bytes;
use super::terminal::Terminal;
use crate::error::{CliError, reject};
use clap::{Args, Subcommand};
use quorate_ledger::tools::{ArchiveError, ArchiveFault, Range, ToolError};
use quorate_platform::output::{Output, table};
use quorate_procedures::ledger::{StoppedLedger, is_piped};
use quorate_types::Height;
use serde_json::json;
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

#[derive(Debug, Subcommand)]
pub(crate) enum LedgerCommand {
    /// Check the ledger for corruption.
    ///
    /// The command verifies every block, commit certificate, Merkle root and index entry, and changes
    /// nothing. If it finds damage, it prints the remedy and exits with code 1.
    Verify(VerifyArgs),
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
    Export(ExportArgs),
    /// Import the blocks of an archive file into the ledger.
    ///
    /// A block is committed only if its commit certificate is valid and executing it gives the certified
    /// result. To continue an interrupted import, run the same command again.
    Import(ImportArgs),
    /// Show the ledger's block, transaction and disk usage statistics.
    Stats(HomeArgs),
}

#[derive(Debug, Args)]
pub(crate) struct HomeArgs {
    /// The node directory, which contains genesis.json and data/. The node must be stopped.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    home: PathBuf,
}

#[derive(Debug, Args)]
pub(crate) struct VerifyArgs {
    #[command(flatten)]
    home: HomeArgs,
    /// The first height to verify. Earlier blocks are read, but not verified.
    #[arg(long, value_name = "HEIGHT", value_parser = height)]
    from: Option<Height>,
    /// The last height to verify. If it is below the latest block, the state and the indexes are not checked.
    #[arg(long, value_name = "HEIGHT", value_parser = height)]
    to: Option<Height>,
    /// Also execute every block again and compare the results. This temporarily needs as much free space as
    /// the ledger, in HOME/data/verify-scratch.
    #[arg(long)]
    execute: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ExportArgs {
    #[command(flatten)]
    home: HomeArgs,
    /// The archive file to write, or `-` for standard output. An existing file is never overwritten.
    #[arg(long, value_name = "FILE|-")]
    to: PathBuf,
    /// The first height to export [default: the oldest block in the ledger, or the start of the resumed
    /// archive].
    #[arg(long, value_name = "HEIGHT", value_parser = height)]
    from: Option<Height>,
    /// The last height to export [default: the latest block].
    #[arg(long, value_name = "HEIGHT", value_parser = height)]
    to_height: Option<Height>,
    /// Append to the archive after its last complete block, or create it if it does not exist. With this
    /// option, an interrupted export keeps the blocks that it has written.
    #[arg(long)]
    resume: bool,
}

#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    home: HomeArgs,
    /// The archive file to read, or `-` for standard input.
    #[arg(long, value_name = "FILE|-")]
    from: PathBuf,
}

/// Parses a block height argument, which must be at least 1.
fn height(text: &str) -> Result<Height, String> {
    match text.parse() {
        Ok(height) if height > 0 => Ok(Height(height)),
        _ => Err("expected a block height, which is a whole number of at least 1".into()),
    }
}

pub(crate) fn run(command: LedgerCommand, output: Output) -> Result<(), CliError> {
    let user = &Terminal::new(output);
    match command {
        LedgerCommand::Verify(VerifyArgs { home, from, to, execute }) => {
            if from.zip(to).is_some_and(|(from, to)| from > to) {
                return reject("--from must not be greater than --to");
            }
            reports::verify(
                &StoppedLedger::new(&home.home)?.verify(Range { from, to }, execute, user)?,
                output,
            )
        }
        LedgerCommand::RepairIndex(args) => repair(&args.home, output),
        LedgerCommand::Export(args) => export(&args, output),
        LedgerCommand::Import(args) => import(&args, output),
        LedgerCommand::Stats(args) => {
            let (counted, shelf) = StoppedLedger::new(&args.home)?.stats(user)?;
            reports::stats(&counted, &shelf, output)
        }
    }
}

fn repair(home: &Path, output: Output) -> Result<(), CliError> {
    let repaired = StoppedLedger::new(home)?.repair_index(&Terminal::new(output))?;
    let mut rows =
        vec![("height", repaired.tip.to_string()), ("blocks applied", repaired.report.replayed.to_string())];
    if let Some(aside) = &repaired.aside {
        rows.push(("old store", format!("{} (you can delete it)", aside.display())));
    }
    let json = json!({ "height": repaired.tip, "blocks_applied": repaired.report.replayed, "old_store": repaired.aside });
    Ok(output.answer(&table(&rows), &json)?)
}

fn export(args: &ExportArgs, output: Output) -> Result<(), CliError> {
    let range = Range { from: args.from, to: args.to_height };
    let to_stdout = is_piped(&args.to);
    let exported =
        StoppedLedger::new(&args.home.home)?.export(&args.to, range, args.resume, &Terminal::new(output));
    if to_stdout && matches!(&exported, Err(CliError::LedgerTool(error)) if is_of_closed_pipe(error)) {
        output.progress("the receiving program closed the pipe, so the export stopped early");
        return Ok(());
    }
    let exported = exported?;
    let first = exported.first;
    let last = exported.last;
    let mut rows = vec![
        ("archive", args.to.display().to_string()),
        ("heights", format!("{first} to {last}")),
        ("blocks", format!("{} written, {} already present", exported.written, exported.kept)),
        ("length", bytes(exported.bytes)),
    ];
    rows.extend(exported.repaired_from.map(|offset| {
        (
            "repaired",
            format!("the archive was damaged at byte {offset}, and is rewritten from there. Check its disk"),
        )
    }));
    if to_stdout {
        output.progress(table(&rows).trim_end());
        return Ok(());
    }
    let json = json!({
        "archive": args.to, "first_height": first, "last_height": last, "blocks_written": exported.written,
        "blocks_kept": exported.kept, "bytes": exported.bytes, "repaired_from_byte": exported.repaired_from,
    });
    Ok(output.answer(&table(&rows), &json)?)
}

/// Checks whether an error means that the reader has closed the output pipe.
fn is_of_closed_pipe(error: &ToolError) -> bool {
    let ToolError::Archive(ArchiveError { fault: ArchiveFault::Io(error), .. }) = error else { return false };
    error.kind() == ErrorKind::BrokenPipe
}

fn import(args: &ImportArgs, output: Output) -> Result<(), CliError> {
    let imported = StoppedLedger::new(&args.home.home)?.import(&args.from, &Terminal::new(output))?;
    let rows = [
        ("height", imported.tip.to_string()),
        ("blocks", format!("{} committed, {} already present", imported.committed, imported.skipped)),
        ("transactions", imported.transactions.to_string()),
    ];
    let json = json!({
        "height": imported.tip, "blocks_committed": imported.committed, "blocks_kept": imported.skipped,
        "transactions": imported.transactions,
    });
    Ok(output.answer(&table(&rows), &json)?)
}
