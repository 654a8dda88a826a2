//! `quorate ledger import`.

use super::arguments::HomeArgs;
use super::progress::Meter;
use super::reporting::{explain, locked, tell_opening};
use crate::error::CliError;
use clap::Args;
use quorate_evm::EvmExecutor;
use quorate_ledger::LedgerOptions;
use quorate_ledger::tools::import;
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use quorate_platform::output::table;
use serde_json::json;
use std::fs::File;
use std::io::BufReader;
use std::path::PathBuf;
use std::sync::Arc;

#[derive(Debug, Args)]
pub(crate) struct ImportArgs {
    #[command(flatten)]
    home: HomeArgs,
    /// The archive file to read, or `-` for standard input.
    #[arg(long, value_name = "FILE|-")]
    from: PathBuf,
}

pub(super) fn run(args: &ImportArgs, output: Output) -> Result<(), CliError> {
    let _owner = args.home.keep_owner();
    let genesis = args.home.genesis()?;
    let from_stdin = args.from.as_os_str() == "-";
    let file = if from_stdin {
        None
    } else {
        Some(File::open(&args.from).map_err(CliError::file("open", &args.from))?)
    };
    let options = LedgerOptions::default().with_executor(Arc::new(EvmExecutor::default()));
    let mut opened = options.open(&args.home.data(), &genesis).map_err(locked)?;
    tell_opening(&opened.report, output);
    let mut meter = Meter::new(output)?;
    let imported = match file {
        None => import(&mut opened.ledger, std::io::stdin().lock(), 0, &mut meter),
        Some(file) => {
            let total = file.metadata().map_err(CliError::file("read", &args.from))?.len();
            import(&mut opened.ledger, BufReader::new(file), total, &mut meter)
        }
    };
    meter.clear();
    let imported = imported.map_err(explain).inspect_err(|_| {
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
