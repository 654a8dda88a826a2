//! `quorate private status`, which shows whether the members' *vaults* (stores of private records) are up to date.

use super::arguments::VaultArgs;
use super::organisation::{labelled, quote};
use super::vault::{find_collection, vault_status};
use crate::error::{Error, reject};
use clap::Args;
use quorate_platform::output::{Output, table};
use quorate_rpc_client::types::private::{CollectionStatus, MemberVault, PrivateStatusView};
use quorate_types::text::shown;
use serde_json::json;
use std::collections::BTreeSet;

/// Ask the vaults of all members whether they are up to date.
///
/// The command exits with code 1 if a vault does not respond, is catching up, lacks records or has yet to delete some. Each
/// report is the vault's own claim, which nothing proves.
#[derive(Debug, Args)]
pub struct StatusArgs {
    /// The collection's id or name [default: all collections of the vault that the token may read].
    collection: Option<String>,
    #[command(flatten)]
    vault: VaultArgs,
}

pub(super) fn status(args: &StatusArgs, output: Output) -> Result<(), Error> {
    let vault = args.vault.client()?;
    let collection = args.collection.as_ref().map(|text| find_collection(&vault, text)).transpose()?;
    // The status is not only local, so it waits for the reports of the other members' vaults.
    let view = vault_status(&vault, collection, false)?;
    let mut problems = problems(&view);
    if let Some(id) = collection.filter(|_| view.collections.is_empty()) {
        problems.insert(format!("this vault does not have the collection {id}"));
    }
    let mut rows = vec![
        ("organisation", view.organisation.to_string()),
        ("vault key", view.key.to_string()),
        ("height", view.height.to_string()),
    ];
    rows.extend(view.collections.is_empty().then(|| ("collections", "none".to_owned())));
    let mut sections = vec![table(&rows)];
    sections.extend(view.collections.iter().map(section));
    let mut result = json!(view);
    result["healthy"] = json!(problems.is_empty());
    output.answer(&sections.join("\n"), &result)?;
    if problems.is_empty() {
        return Ok(());
    }
    reject(format!("not all vaults are up to date:\n  {}", Vec::from_iter(problems).join("\n  ")))
}

fn section(status: &CollectionStatus) -> String {
    let CollectionStatus { collection, name, version, stored, pending, retained, .. } = status;
    let mut rows = vec![
        ("collection", format!("{collection} ({}, version {version})", quote(name))),
        ("records", format!("{stored} stored here, of which {pending} pending and {retained} retained")),
    ];
    rows.extend(status.problem.as_deref().map(|problem| ("problem", shown(problem).into_owned())));
    for vault in &status.vaults {
        let mut lines = vec![labelled(vault.organisation, &vault.name)];
        lines.extend(vault.key.map(|key| format!("  key {key}")));
        let height =
            vault.report.as_ref().map(|report| format!("height {}, ", report.height)).unwrap_or_default();
        lines.push(format!("  {height}{}", problem(vault).unwrap_or_else(|| "up to date".to_owned())));
        let signed = vault.report.iter().flat_map(|report| &report.erasures_signed);
        lines.extend(signed.map(|record| format!("  has agreed to erase {record}")));
        rows.push(("vault", lines.join("\n")));
    }
    table(&rows)
}

/// Returns one line for each problem in the status of a private data vault. Collections of records that the
/// organisation has left are skipped.
fn problems(view: &PrivateStatusView) -> BTreeSet<String> {
    let mut problems =
        BTreeSet::from_iter(view.problem.as_deref().map(|problem| shown(problem).into_owned()));
    for status in view.collections.iter().filter(|status| status.member) {
        problems.extend(status.problem.as_deref().map(|problem| shown(problem).into_owned()));
        for vault in &status.vaults {
            let member = labelled(vault.organisation, &vault.name);
            problems.extend(problem(vault).map(|problem| format!("{member}: {problem}")));
        }
    }
    problems
}

/// Describes why a member's vault is not up to date, or returns `None` if it is.
fn problem(vault: &MemberVault) -> Option<String> {
    let Some(report) = &vault.report else {
        return Some(format!(
            "no report, because {}",
            shown(vault.problem.as_deref().unwrap_or("it did not respond"))
        ));
    };
    let findings = [
        report.catching_up.then(|| "catching up with the chain".to_owned()),
        (report.missing > 0).then(|| format!("missing records: {}", report.missing)),
        (report.to_delete > 0).then(|| format!("records to delete: {}", report.to_delete)),
    ];
    findings.into_iter().flatten().reduce(|all, one| format!("{all}, {one}"))
}
