//! The organisation page, `/explorer/organisations/{id}`.
//!
//! It shows the organisation's status, validators and use of state, its activity over time, its accounts, and its vaults
//! (stores of private records) and collections of such records.

use crate::components::error_page::section;
use crate::components::formatting::{as_of, full};
use crate::components::forms::{form, period_fields};
use crate::components::history_charts;
use crate::components::instructions_and_events::status_tag;
use crate::components::layout;
use crate::context::{CHART_INTERVALS, Explorer};
use crate::error::Result;
use crate::extractors::{Segment, parse_id};
use crate::filters::Filters;
use crate::pages::{account_list, organisation_list, verify};
use maud::{Html, html};
use quorate_rpc::ApiError;
use quorate_rpc_types::state::Organisation;
use quorate_types::OrganisationId;
use quorate_types::text::shown;

pub(crate) async fn page(explorer: Explorer, Segment(id): Segment, filters: Filters) -> Result<Html> {
    let id: OrganisationId = parse_id("id", &id)?;
    let tip = explorer.reader().tip();
    let validators = tip.validators.validators().iter().filter(|validator| validator.organisation == id);
    let names: Vec<_> = validators.map(|validator| shown(&validator.name).into_owned()).collect();
    let answer = match explorer.api.clone().state(Organisation::new(id)).await {
        // Genesis registers its members' organisations, but a validator that joins later registers none.
        Err(ApiError::NotFound { .. }) if !names.is_empty() => {
            let message = format!(
                "This organisation operates a validator ({}), but has no accounts because no admin has \
                 registered it on the chain yet.",
                names.join(", ")
            );
            return Ok(layout::message_page("Organisation", &message));
        }
        answer => answer?,
    };
    let path = format!("/explorer/organisations/{id}");
    let activity = organisation_list::activity(&explorer, id, &filters, CHART_INTERVALS).await;
    let activity = activity.map(|series| html! { div.card #chart { (history_charts::activity(&series)) } });
    let accounts = account_list::list(&explorer, &path, &filters, Some(id)).await;
    let private_data = crate::pages::private_data::organisation::sections(&explorer, id).await;
    let organisation = &answer.value;
    let rows = [
        ("Organisation id", full(&id.to_string())),
        ("Status", status_tag(organisation.status)),
        ("Validators", html! { @if names.is_empty() { "none" } @else { (names.join(", ")) } }),
        ("State storage used", html! { (organisation.state_bytes) " bytes, across all its accounts" }),
        ("As of", as_of(answer.height)),
    ];
    Ok(layout::page(
        "Organisation",
        &html! {
            h1 { "Organisation · " bdi { (shown(&organisation.name)) } }
            (layout::facts(&rows))
            (verify::json_and_proof(&format!("/v1/organisations/{id}"), "organisation", &format!("id={id}")))
            h2 { "Activity" }
            (form(&path, "Show activity", &period_fields(&filters)))
            (section("Cannot show the activity", activity))
            h2 { "Accounts" }
            (section("Cannot list the accounts", accounts))
            (private_data)
        },
    ))
}
