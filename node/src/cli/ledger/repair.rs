//! `quorate ledger repair-index`.

use super::arguments::HomeArgs;
use super::progress::Meter;
use super::reporting::explain;
use crate::error::CliError;
use quorate_ledger::tools::repair_index;
use quorate_platform::output::Output;
use quorate_platform::output::table;
use serde_json::json;

pub(super) fn run(args: &HomeArgs, output: Output) -> Result<(), CliError> {
    let _owner = args.keep_owner();
    let genesis = args.genesis()?;
    let mut meter = Meter::new(output)?;
    let repaired = repair_index(&args.data(), &genesis, &mut meter);
    meter.clear();
    let repaired = repaired.map_err(explain)?;
    let mut rows =
        vec![("height", repaired.tip.to_string()), ("blocks applied", repaired.report.replayed.to_string())];
    if let Some(aside) = &repaired.aside {
        rows.push(("old store", format!("{} (you can delete it)", aside.display())));
    }
    let json = json!({ "height": repaired.tip, "blocks_applied": repaired.report.replayed, "old_store": repaired.aside });
    Ok(output.answer(&table(&rows), &json)?)
}
