//! The messages that the `quorate ledger` and `quorate backup` commands share.

use crate::error::CliError;
use quorate_ledger::{LedgerError, OpenReport, tools::ToolError};
use quorate_platform::output::Output;

/// Converts a ledger tool's error, and adds advice if a running node holds the ledger.
pub(crate) fn explain(error: ToolError) -> CliError {
    match error {
        ToolError::Ledger(error) => locked(error),
        other => CliError::LedgerTool(Box::new(other)),
    }
}

pub(crate) fn locked(error: LedgerError) -> CliError {
    match error {
        LedgerError::Locked(path) => CliError::Usage(format!(
            "{} is in use by another process: stop the node first, and start it again afterwards",
            path.display()
        )),
        other => other.into(),
    }
}

/// Prints any recovery or other extra work that was done while the ledger was opened.
pub(crate) fn tell_opening(report: &OpenReport, output: Output) {
    if let Some(why) = &report.rebuilt {
        output.progress(&format!("rebuilt the state store from the journal: {why}"));
    } else if report.replayed > 0 {
        output
            .progress(&format!("replayed {} blocks from the journal into the state store", report.replayed));
    }
    if let Some(tail) = &report.torn_tail {
        output.progress(&format!(
            "discarded {} bytes of an incomplete write at the end of the journal ({})",
            tail.bytes, tail.position
        ));
    }
}

/// Formats a number of bytes for display, such as `1.50 MiB`.
pub(crate) fn bytes(count: u64) -> String {
    indicatif::BinaryBytes(count).to_string()
}
