//! The pending governance proposals, `/explorer/proposals`. Validators post their approvals as data entries on the
//! chain, which together are called the board.

use crate::components::error_page::notice;
use crate::components::formatting::{full, time, with_commands};
use crate::components::layout::{self, facts};
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use maud::{Html, html};
use quorate_rpc_types::proposals::{ListProposals, PendingProposal};
use quorate_types::text::shown;

pub(crate) async fn page(explorer: Explorer) -> Result<Html> {
    let found = explorer.call_large(&ListProposals::default()).await?;
    let instructions = found.proposals.iter().map(|proposal| proposal.instruction.clone()).collect();
    let (warnings, failure) = match explorer.api.proposal_warnings(instructions).await {
        Ok(warnings) => (warnings, None),
        Err(error) => {
            (found.proposals.iter().map(|_| Ok(Vec::new())).collect(), Some(ExplorerError::from(error)))
        }
    };
    let content = html! {
        h1 { "Proposals" }
        p {
            "These governance proposals have at least one valid approval on the chain's board. To verify them on your own "
            "machine, run " code { "quorate validator proposals --genesis genesis.json" } "."
        }
        @if !found.complete {
            p role="alert" {
                strong { "This list may be incomplete," } " because the board has more posts than a node examines."
            }
        }
        @if let Some(error) = &failure { (notice("Cannot check the proposals for warnings", error)) }
        @if found.proposals.is_empty() { p { "No proposal is pending." } }
        @for (proposal, warnings) in found.proposals.iter().zip(warnings) { (section(proposal, warnings.map_err(ExplorerError::from))) }
        p.neighbours { a href="/v1/proposals" { "JSON" } }
    };
    Ok(layout::page("Proposals", &content))
}

fn section(proposal: &PendingProposal, warnings: Result<Vec<String>>) -> Html {
    let id = proposal.short_id();
    let names = |names: &[String]| html! { (shown(&names.join(", "))) };
    let effect = html! {
        @for effect in &proposal.effect { div { (effect.name) " " strong { (shown(&effect.change)) } } }
    };
    let mut rows = vec![("Effect", effect), ("Approved by", names(&proposal.approved))];
    if !proposal.not_approved.is_empty() {
        rows.push(("Not approved by", names(&proposal.not_approved)));
    }
    rows.extend([("First approval expires", time(proposal.expires_ms)), ("Id", full(&id))]);
    let title = match proposal.missing() {
        0 => "Ready to submit".to_owned(),
        _ => format!("{} of {} approvals", proposal.approved.len(), proposal.needed),
    };
    let warnings = match warnings {
        Ok(warnings) => html! {
            @for warning in &warnings { p.badge.warn { "⚠ Warning: " (with_commands(&shown(warning))) "." } }
        },
        Err(error) => notice("Cannot review this proposal", &error),
    };
    layout::part(&format!("proposal-{id}"), &title, &html! { (warnings) (facts(&rows)) })
}
