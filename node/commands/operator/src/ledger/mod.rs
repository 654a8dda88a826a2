//! `quorate ledger`, which works on the ledger of a stopped node.

mod reports;
pub(crate) mod stopped;

use crate::error::{Error, reject};
use crate::progress::ProgressDisplay;
use clap::{Args, Subcommand};
use quorate_client_commands::{Terminal, User, format_bytes};
use quorate_evm::EvmExecutor;
use quorate_genesis::HotKeyFiles;
use quorate_ledger::tools::{ArchiveError, ArchiveFault, Exported, Part, Range, ToolError, VerifyOptions};
use quorate_ledger::{SnapshotCatalog, tools};
use quorate_platform::ErrorContext;
use quorate_platform::interruption::{Temporary, create_file};
use quorate_platform::output::{Output, table};
use quorate_signer::VoteJournal;
use quorate_types::Height;
use serde_json::json;
use std::fs::File;
use std::io;
use std::io::ErrorKind;
use std::os::unix::fs::OpenOptionsExt;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use stopped::{StoppedLedger, is_piped, open_input};

#[derive(Debug, Subcommand)]
pub enum LedgerCommand {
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
pub struct HomeArgs {
    /// The node directory, which contains genesis.json and data/. The node must be stopped.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
    home: PathBuf,
}

#[derive(Debug, Args)]
pub struct VerifyArgs {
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
pub struct ExportArgs {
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
pub struct ImportArgs {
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

pub(crate) fn run(command: &LedgerCommand, output: Output) -> Result<(), Error> {
    match command {
        LedgerCommand::Verify(args) => verify(args, output),
        LedgerCommand::RepairIndex(args) => repair(&args.home, output),
        LedgerCommand::Export(args) => export(args, output),
        LedgerCommand::Import(args) => import(args, output),
        LedgerCommand::Stats(args) => stats(&args.home, output),
    }
}

fn verify(args: &VerifyArgs, output: Output) -> Result<(), Error> {
    let VerifyArgs { from, to, execute, .. } = *args;
    if from.zip(to).is_some_and(|(from, to)| from > to) {
        return reject("--from must not be greater than --to");
    }
    let ledger = StoppedLedger::new(&args.home.home)?;
    let options = VerifyOptions { from, to, execute_in: execute.then(|| ledger.data.clone()) };
    let mut progress = ProgressDisplay::new(output)?;
    let register = || Temporary::register(ledger.data.join("verify-scratch"));
    let _scratch = execute.then(register).transpose()?;
    let options = options.with_executor(Arc::new(EvmExecutor::default()));
    let mut verified = options.verify(&ledger.data, &ledger.genesis, &mut progress)?;
    // An auditor may be allowed to read the ledger, but not the keys.
    let keys = HotKeyFiles::found(&args.home.home)
        .inspect_err(|error| Terminal::new(output).warn(&format!("the vote log is not verified: {error}")));
    for keys in keys.iter().flatten() {
        if let Some(what) = VoteJournal::find_damage(keys)? {
            verified.findings.add(Part::VoteLog, None, what);
        }
    }
    drop(progress);
    reports::verify(&verified, output)
}

fn stats(home: &Path, output: Output) -> Result<(), Error> {
    let ledger = StoppedLedger::new(home)?;
    let stats = tools::stats(&ledger.data, &ledger.genesis, &mut ProgressDisplay::new(output)?)?;
    reports::stats(&stats, &SnapshotCatalog::open(&ledger.data, &ledger.genesis)?, output)
}

fn repair(home: &Path, output: Output) -> Result<(), Error> {
    let ledger = StoppedLedger::new(home)?;
    let repaired = tools::repair_index(&ledger.data, &ledger.genesis, &mut ProgressDisplay::new(output)?)?;
    let mut rows =
        vec![("height", repaired.tip.to_string()), ("blocks applied", repaired.report.replayed.to_string())];
    if let Some(aside) = &repaired.aside {
        rows.push(("old store", format!("{} (you can delete it)", aside.display())));
    }
    let json = json!({ "height": repaired.tip, "blocks_applied": repaired.report.replayed, "old_store": repaired.aside });
    Ok(output.answer(&table(&rows), &json)?)
}

fn export(args: &ExportArgs, output: Output) -> Result<(), Error> {
    let to_stdout = is_piped(&args.to);
    let exported = write_archive(args, output);
    if to_stdout && matches!(&exported, Err(Error::LedgerTool(error)) if is_of_closed_pipe(error)) {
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
        ("length", format_bytes(exported.bytes)),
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

fn write_archive(args: &ExportArgs, output: Output) -> Result<Exported, Error> {
    let ExportArgs { ref to, resume, .. } = *args;
    let range = Range { from: args.from, to: args.to_height };
    let ledger = StoppedLedger::new(&args.home.home)?;
    if is_piped(to) && resume {
        return reject("--resume does not work with standard output. Use --to to name a file");
    }
    let opened = ledger.open(output)?;
    if !is_piped(to) && !resume && to.symlink_metadata().is_ok() {
        return reject(format!(
            "{} already exists. Add --resume to append to it, or choose another file",
            to.display()
        ));
    }
    let mut progress = ProgressDisplay::new(output)?;
    if is_piped(to) {
        let sink = io::stdout().lock();
        return Ok(tools::export(&opened.reader, &ledger.genesis, sink, range, &mut progress)?);
    }
    let mut append = |file: &mut File| {
        tools::resume_export(&opened.reader, &ledger.genesis, file, range, &mut progress).map_err(Error::from)
    };
    if resume {
        let file = File::options().read(true).write(true).create(true).truncate(false).mode(0o600).open(to);
        append(&mut file.map_err(Error::file("open", to))?)
    } else {
        create_file(to, 0o600, append)
    }
}

/// Checks whether an error means that the reader has closed the output pipe.
fn is_of_closed_pipe(error: &ToolError) -> bool {
    let ToolError::Archive(ArchiveError { fault: ArchiveFault::Io(error), .. }) = error else { return false };
    error.kind() == ErrorKind::BrokenPipe
}

fn import(args: &ImportArgs, output: Output) -> Result<(), Error> {
    let ledger = StoppedLedger::new(&args.home.home)?;
    let (archive, length) = open_input(&args.from)?;
    let mut opened = ledger.open(output)?;
    let imported = tools::import(&mut opened.ledger, archive, length, &mut ProgressDisplay::new(output)?);
    let imported = imported.map_err(Error::from).inspect_err(|_| {
        let height = opened.ledger.tip().height;
        output.progress(&format!(
            "the ledger is now at height {height}. Running the import again continues from there"
        ));
    })?;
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
