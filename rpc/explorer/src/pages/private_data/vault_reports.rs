//! The part of a private data collection's page that shows the last status that each member organisation's
//! vault (its store of private records) has reported.
//!
//! Visitors need no token for private data. The page therefore leaves out pending records, signed erasures that are not
//! committed, and the texts of the vault's errors.

use crate::components::formatting::short;
use crate::components::labels::Labels;
use crate::components::layout::{number, table, text};
use crate::components::private_data::member;
use maud::{Html, html};
use quorate_rpc::VaultAccess;
use quorate_rpc_types::private::MemberVault;
use quorate_types::CollectionId;
use quorate_types::private::Terms;

/// Shows the status reports of the private data vaults of a collection's members, or explains why this node
/// has none.
pub(super) fn reports(
    vault: Option<&dyn VaultAccess>,
    labels: &Labels<'_>,
    id: CollectionId,
    terms: &Terms,
) -> Html {
    let elsewhere =
        "Only members' vaults exchange reports, so open this page on a member's node to see them.";
    let Some(vault) = vault else {
        return html! { p { "This node runs no vault. " (elsewhere) } };
    };
    let own = vault.organisation();
    if terms.member(own).is_none() {
        return html! {
            p { "This node's vault belongs to " (member(labels, own)) ", which is not a member. " (elsewhere) }
        };
    }
    let Some(status) = vault.last_status(id).filter(|status| status.version == terms.version) else {
        return html! {
            p { "This node's vault has no reports for the current terms yet. Reload the page in a few seconds." }
        };
    };
    let exchanges = status.problem.is_none();
    let columns = [
        text("Member"),
        text("Vault key"),
        text("State"),
        number("Height"),
        number("Missing"),
        number("To delete"),
    ];
    let row = |vault: &MemberVault| {
        let report = vault.report.as_ref();
        [
            member(labels, vault.organisation),
            vault.key.map(|key| short(&key.to_string())).unwrap_or_default(),
            state(vault, exchanges),
            html! { @if let Some(report) = report { (report.height) } },
            html! { @if let Some(report) = report { (report.missing) } },
            html! { @if let Some(report) = report { (report.to_delete) } },
        ]
    };
    html! {
        @if !exchanges {
            p.badge.warn {
                "⚠ This node's vault does not exchange this collection's records. Its operator can see the reason with "
                code { "quorate private status" } "."
            }
        }
        (table("The vaults' own reports from a few seconds ago, which nothing proves", columns, status.vaults.iter().map(row)))
        p.note {
            "“Missing” counts the committed records that a vault may read but lacks. “To delete” counts the erased and "
            "expired records that it still stores."
        }
    }
}

fn state(vault: &MemberVault, exchanges: bool) -> Html {
    let (class, words) = match &vault.report {
        None if vault.key.is_none() => ("warn", "has no vault"),
        None if !exchanges => ("faint", "not asked"),
        None => ("bad", "does not respond"),
        Some(report) if report.catching_up => ("warn", "catching up"),
        Some(report) if report.missing > 0 => ("warn", "lacks records"),
        Some(report) if report.to_delete > 0 => ("warn", "deletions due"),
        Some(_) => ("ok", "complete"),
    };
    html! { span.tag.(class) { (words) } }
}
