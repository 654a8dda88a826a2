//! `quorate ledger export`.

use super::arguments::{HomeArgs, height};
use super::progress::Meter;
use super::reporting::{bytes, explain, locked, tell_opening};
use crate::error::CliError;
use clap::Args;
use quorate_ledger::Ledger;
use quorate_ledger::tools::{ArchiveError, ArchiveFault, Range, ToolError, export, resume_export};
use quorate_platform::ErrorContext;
use quorate_platform::interruption::create_file;
use quorate_platform::output::Output;
use quorate_platform::output::table;
use quorate_types::Height;
use serde_json::json;
use std::fs::{File, OpenOptions};
use std::io::ErrorKind;
use std::path::{Path, PathBuf};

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

pub(super) fn run(args: &ExportArgs, output: Output) -> Result<(), CliError> {
    let _owner = args.home.keep_owner();
    let genesis = args.home.genesis()?;
    let to_stdout = args.to.as_os_str() == "-";
    if to_stdout && args.resume {
        return Err(CliError::Usage(
            "--resume does not work with standard output. Use --to to name a file".into(),
        ));
    }
    let range = Range { from: args.from, to: args.to_height };
    let opened = Ledger::open(&args.home.data(), &genesis).map_err(locked)?;
    tell_opening(&opened.report, output);
    if !to_stdout && !args.resume && args.to.symlink_metadata().is_ok() {
        return Err(CliError::Usage(format!(
            "{} already exists. Add --resume to append to it, or choose another file",
            args.to.display()
        )));
    }
    let mut meter = Meter::new(output)?;
    let exported = if to_stdout {
        export(&opened.reader, &genesis, std::io::stdout().lock(), range, &mut meter).map_err(explain)
    } else if args.resume {
        let mut file = open_to_resume(&args.to)?;
        resume_export(&opened.reader, &genesis, &mut file, range, &mut meter).map_err(explain)
    } else {
        create_file(&args.to, 0o666, |file| {
            resume_export(&opened.reader, &genesis, file, range, &mut meter).map_err(explain)
        })
    };
    meter.clear();
    if to_stdout && matches!(&exported, Err(CliError::LedgerTool(error)) if is_of_closed_pipe(error)) {
        output.progress("the receiving program closed the pipe, so the export stopped early");
        return Ok(());
    }
    let exported = exported?;
    let (first, last) = (exported.first, exported.last);
    let rows = [
        ("archive", args.to.display().to_string()),
        ("heights", format!("{first} to {last}")),
        ("blocks", format!("{} written, {} already present", exported.written, exported.kept)),
        ("length", bytes(exported.bytes)),
    ];
    if to_stdout {
        output.progress(table(&rows).trim_end());
        return Ok(());
    }
    let json = json!({
        "archive": args.to, "first_height": first, "last_height": last, "blocks_written": exported.written,
        "blocks_kept": exported.kept, "bytes": exported.bytes,
    });
    Ok(output.answer(&table(&rows), &json)?)
}

/// Checks whether an error means that the reader has closed the output pipe.
fn is_of_closed_pipe(error: &ToolError) -> bool {
    let ToolError::Archive(ArchiveError { fault: ArchiveFault::Io(error), .. }) = error else { return false };
    error.kind() == ErrorKind::BrokenPipe
}

/// Opens a block archive file for appending in place, and creates it if necessary.
fn open_to_resume(path: &Path) -> Result<File, CliError> {
    let file = OpenOptions::new().read(true).write(true).create(true).truncate(false).open(path);
    file.map_err(CliError::file("open", path))
}
