//! `quorate audit`, which verifies the hash chain of a node's audit log. A *head* names an entry by its sequence number and hash,
//! so a copy of it that is kept elsewhere shows whether the log was rewritten.

use crate::error::Error;
use clap::Subcommand;
use quorate_access::audit::{DIRECTORY, Finding, Head, Report, verify};
use quorate_platform::ErrorContext;
use quorate_platform::output::{Output, table};
use serde_json::json;
use std::path::PathBuf;

#[derive(Debug, Subcommand)]
pub enum AuditCommand {
    /// Check the audit log for damage and tampering.
    ///
    /// The node may be running. The command exits with code 1 if it finds a problem. Without --head, it cannot
    /// detect that somebody has rewritten both the log and its file `heads`.
    Verify {
        /// The node directory, or another directory with a copy of its audit/.
        #[arg(long, env = "QUORATE_HOME", value_name = "DIR")]
        home: PathBuf,
        /// An entry that the log must contain, from the node's ordinary log or an earlier check. Repeat the
        /// option for several.
        #[arg(long, value_name = "KIND:SEQ:HASH")]
        head: Vec<Head>,
    },
}

pub(crate) fn run(command: &AuditCommand, output: Output) -> Result<(), Error> {
    let AuditCommand::Verify { home, head } = command;
    let directory = home.join(DIRECTORY);
    let absent = || {
        Error::Usage(format!(
            "there are no audit entries in {}. A node keeps an audit log only if it has a vault or the setting \
             `audit = true`. If this node should have one, it has been deleted or could not be written",
            directory.display()
        ))
    };
    if directory.try_exists().is_ok_and(|exists| !exists) {
        return Err(absent());
    }
    let report = verify(&directory, head).map_err(Error::file("list", &directory))?;
    let is_intact = report.problems.is_empty();
    if is_intact && report.entries == 0 {
        return Err(absent());
    }
    let mut json = json!(report);
    json["intact"] = json!(is_intact);
    output.answer(&text(&report, !head.is_empty()), &json)?;
    if is_intact { Ok(()) } else { Err(Error::Usage(failure(&report).to_owned())) }
}

fn is_only_end_unknown(report: &Report) -> bool {
    report.problems.iter().all(|problem| problem.kind == "end_unknown")
}

/// Returns the error message for a report with problems.
fn failure(report: &Report) -> &'static str {
    if is_only_end_unknown(report) {
        "the end of the audit log cannot be checked, because its file `heads` is missing or damaged. Release 0.6.0 did \
         not write that file. Pass the latest head of each kind from the node's ordinary log with --head"
    } else {
        "the audit log is damaged or has been tampered with. Copy it to another machine, and compare it with the \
         node's ordinary log"
    }
}

fn text(report: &Report, has_heads: bool) -> String {
    let shown = |finding: &Finding| format!("{}: {}", finding.place, finding.message);
    let mut rows = vec![("files", report.files.to_string()), ("entries", report.entries.to_string())];
    rows.extend(report.heads.iter().map(|head| ("head", head.to_string())));
    rows.extend(report.notes.iter().map(|note| ("note", shown(note))));
    rows.extend(report.problems.iter().map(|problem| ("problem", shown(problem))));
    let verdict = match (report.problems.is_empty(), has_heads) {
        (false, _) if is_only_end_unknown(report) => "no damage found, but the end cannot be checked",
        (false, _) => "not intact",
        (true, true) => "intact, and contains the given heads",
        (true, false) => "intact. Use --head to rule out a rewritten log",
    };
    rows.push(("verdict", verdict.to_owned()));
    table(&rows)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_unknown_end_alone_is_not_called_tampering() {
        let finding = |kind| Finding { kind, place: String::new(), message: String::new() };
        let mut report = Report { problems: vec![finding("end_unknown")], ..Report::default() };
        assert!(failure(&report).contains("--head") && text(&report, false).contains("cannot be checked"));
        report.problems.push(finding("broken_chain"));
        assert!(failure(&report).contains("tampered") && text(&report, false).contains("not intact"));
    }
}
