//! The chain parameters page, `/explorer/parameters`.
//!
//! It shows the protocol version, the settings and every parameter. The parameters' descriptions come from the doc comments
//! of `Parameters`.

use crate::components::formatting::as_of;
use crate::components::layout::{self, number, table, text};
use crate::context::Explorer;
use crate::error::Result;
use crate::pages::verify;
use maud::{Html, html};
use quorate_rpc_types::schemas::parameter_descriptions;
use quorate_rpc_types::state::{ConsensusParams, Rules};
use quorate_rpc_types::system_state::RegistrySettings;
use quorate_types::contracts::{ESCROW, REGISTRY};

pub(crate) async fn page(explorer: Explorer) -> Result<Html> {
    let answer = explorer.api.clone().state(ConsensusParams::new()).await?;
    let rules = explorer.api.clone().state(Rules::new()).await?.value;
    let values = serde_json::json!(answer.value);
    let row = |(name, description): (&str, String)| {
        [html! { code { (name) } }, html! { (values[name]) }, html! { (description) }]
    };
    let columns = [text("Parameter"), number("Value"), text("Description")];
    let settings = settings(&explorer).await?;
    Ok(layout::page(
        "Parameters",
        &html! {
            h1 { "Parameters" }
            p {
                "Chain parameters are stored on the ledger and apply to all nodes. These are the values as of "
                (as_of(answer.height)) ". Times are in milliseconds, and sizes are in bytes."
            }
            p {
                "The chain uses protocol version " strong { (rules.version) } ". A governance proposal that a quorum of the "
                "validators approves can change the parameters and the protocol version."
                @if rules.decided_ms.0 > 0 {
                    " The latest proposal that set them or appointed an admin was applied at " (rules.decided_ms.utc()) "."
                }
            }
            (settings)
            (table("Chain parameters", columns, parameter_descriptions().map(row)))
            (verify::json_and_proof("/v1/consensus_params", "consensus_params", ""))
        },
    ))
}

/// Describes the contract settings, and the registry's settings from protocol version 4.
async fn settings(explorer: &Explorer) -> Result<Html> {
    let labels = explorer.labels();
    let contracts = crate::components::contracts::current_settings(&labels);
    if !labels.has_system_contracts() {
        return Ok(contracts);
    }
    let settings = explorer.call(&RegistrySettings::new()).await?.value;
    Ok(html! {
        (contracts)
        p {
            "The " (labels.account(REGISTRY.account())) " handles membership and settings, and the "
            (labels.account(ESCROW.account())) " keeps holds."
        }
        @if let Some(service) = settings.service {
            p { "The chain runs the service " strong { (service) } "." }
        }
        p {
            "A contract's code may have " strong { (settings.code_bytes_max) } " bytes (" code { "code_bytes_max" } "). "
            "The minimum time between two blocks that are not full is " strong { (settings.block_interval_ms) } " ms ("
            code { "block_interval_ms" } ")."
        }
        p {
            "The setting " code { "explicit_consent" } " is "
            @if settings.explicit_consent {
                strong { "on" } ", so an account's first transaction is not consent to its organisation. "
            } @else {
                strong { "off" } ", so an account's first transaction lets its organisation's admins replace its keys. "
            }
            span.actions { (verify::links("registry_settings", "")) }
        }
    })
}
