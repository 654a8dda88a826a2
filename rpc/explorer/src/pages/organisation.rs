//! The organisation page, `/explorer/organisations/{id}`.
//!
//! It shows the organisation's status, validators and use of state.

use crate::components::error_page::PageError;
use crate::components::formatting::{as_of, full};
use crate::components::instructions_and_events::state;
use crate::components::layout;
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::{Segment, parse_id};
use crate::pages::verify;
use axum::extract::State;
use maud::{Markup, html};
use quorate_rpc_types::state::Organisation;
use quorate_types::OrganisationId;
use quorate_types::text::shown;

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    Segment(id): Segment,
) -> Result<Markup, PageError> {
    let id: OrganisationId = parse_id("id", &id)?;
    let tip = explorer.reader().tip();
    let seats = tip.validators.validators().iter().filter(|seat| seat.organisation == id);
    let names: Vec<_> = seats.map(|seat| shown(&seat.name).into_owned()).collect();
    let answer = match explorer.backend.organisation(Organisation::new(id)).await {
        // Genesis registers its members' organisations; a seat that is taken later registers none.
        Err(ExplorerError::NotFound { .. }) if !names.is_empty() => {
            let said = format!(
                "This organisation operates a validator ({}), but has no accounts because no admin has \
                 registered it on the chain yet.",
                names.join(", ")
            );
            return Ok(layout::message_page("Organisation", &said));
        }
        answer => answer?,
    };
    let organisation = &answer.value;
    let rows = [
        ("Organisation id", full(&id.to_string())),
        ("Status", html! { (state(organisation.status)) }),
        ("Validators", html! { @if names.is_empty() { "none" } @else { (names.join(", ")) } }),
        ("State storage used", html! { (organisation.state_bytes) " bytes, across all its accounts" }),
        ("As of", as_of(answer.height)),
    ];
    Ok(layout::page(
        "Organisation",
        &html! {
            h1 { "Organisation " q { (shown(&organisation.name)) } }
            (layout::facts(&rows))
            p.neighbours {
                a href={ "/v1/organisations/" (id) } { "JSON" }
                (verify::links("organisation", &format!("id={id}")))
            }
        },
    ))
}
