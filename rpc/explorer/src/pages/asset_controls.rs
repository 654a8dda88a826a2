//! The section of an asset's page that shows the special powers over it, such as pausing it, and who holds them. The
//! powers belong to the asset's *office*, a role that starts with the issuer and can be handed to a successor.

use crate::components::formatting::decimal;
use crate::components::holds::party;
use crate::components::labels::Labels;
use crate::components::layout::{facts, number, table, text};
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::pages::verify;
use maud::{Html, html};
use quorate_rpc_types::system_state::{AssetControls, AssetControlsView, DelegateView};
use quorate_types::AssetId;
use quorate_types::state::{Power, Powers};

const MEANINGS: [(Power, &str); 5] = [
    (Power::Approve, "Only approved holders may receive the asset."),
    (Power::Pause, "All transfers except forced ones can be stopped."),
    (Power::Force, "Any balance can be moved without its holder's signature, with a public reason."),
    (Power::Mint, "The supply can be increased."),
    (Power::Freeze, "Holders can be frozen."),
];

/// Renders an asset's controls, or returns `None` if it has none.
pub(super) async fn section(explorer: &Explorer, id: AssetId) -> Result<Option<Html>> {
    if !explorer.labels().has_system_contracts() {
        return Ok(None);
    }
    match explorer.call(&AssetControls::new(id, None)).await {
        Ok(answer) => explorer.render(move |labels| render(labels, &answer.value)).await.map(Some),
        Err(ExplorerError::NotFound { .. }) => Ok(None),
        Err(error) => Err(error),
    }
}

fn render(labels: &Labels<'_>, controls: &AssetControlsView) -> Html {
    let id = controls.id;
    let successor = html! {
        @if let Some(successor) = controls.successor {
            (party(labels, successor)) ", who has not accepted the office yet"
        } @else { "none" }
    };
    let rows = [
        ("Powers", powers(controls.powers)),
        ("Paused", html! { @if controls.paused { "yes" } @else { "no" } }),
        ("Office held by", party(labels, controls.office)),
        ("Successor", successor),
    ];
    html! {
        section #controls {
            h2 { "Issuer's controls" }
            @if controls.paused { p.badge.warn { "⚠ This asset is paused. Only forced transfers can move it." } }
            @if controls.suspended {
                p.badge.warn {
                    "⚠ The office is suspended, because its account lacks the role " code { "issuer" }
                    " or cannot transact. Neither it nor a delegate can use a power."
                }
            }
            (facts(&rows))
            p.note { "The holder of the issuer's office has all these powers. It can delegate or renounce them, but never add one." }
            (delegates(labels, controls))
            (verify::json_and_proof(&format!("/v1/assets/{id}/controls"), "asset_controls", &format!("id={id}")))
        }
    }
}

fn powers(powers: Powers) -> Html {
    html! {
        @if powers == Powers::default() { "none" }
        @for (power, meaning) in MEANINGS.into_iter().filter(|(power, _)| powers.has(*power)) {
            div { strong { (Powers::from(vec![power])) } ": " (meaning) }
        }
    }
}

fn delegates(labels: &Labels<'_>, controls: &AssetControlsView) -> Html {
    if controls.delegates.is_empty() {
        return html! { p { "The office has no delegates." } };
    }
    let decimals = labels.unit(controls.id).decimals;
    let row = |one: &DelegateView| {
        let limit = html! { @if one.powers.has(Power::Mint) { (decimal(one.mint_limit, decimals)) } };
        [party(labels, one.delegate), html! { (one.powers) }, limit]
    };
    let columns = [text("Delegate"), text("Powers"), number("May still mint")];
    html! {
        (table("Delegates", columns, controls.delegates.iter().map(row)))
        p.note { "An admin who can replace a delegate's keys can also use its powers." }
    }
}
