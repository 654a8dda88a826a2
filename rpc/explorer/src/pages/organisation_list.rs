//! The list of organisations with their activity in a period, `/explorer/organisations?from=&to=`.

use crate::components::charts::bars;
use crate::components::error_page::{notice, with_form};
use crate::components::formatting::{second, short};
use crate::components::forms::{form, missing_history, period_fields};
use crate::components::instructions_and_events::status_tag;
use crate::components::layout::{number, table, text};
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::filters::Filters;
use crate::listing::{List, Sort};
use axum::response::Response;
use maud::{Html, html};
use quorate_rpc_types::history::{ActivityPoint, OrganisationActivity, Series};
use quorate_rpc_types::lists::ListOrganisations;
use quorate_rpc_types::state::OrganisationView;
use quorate_types::OrganisationId;

const PATH: &str = "/explorer/organisations";
/// The number of bars in the small activity chart of each row.
const BARS: u32 = 24;
const SORTS: [Sort<OrganisationView>; 1] = [Sort {
    parameter: "name",
    name: "Name",
    compare: |one, other| one.name.to_lowercase().cmp(&other.name.to_lowercase()),
}];

pub(crate) async fn page(explorer: Explorer, filters: Filters) -> Response {
    let top = html! { h1 { "Organisations" } (form(PATH, "Show activity", &period_fields(&filters))) };
    with_form("Organisations", &top, list(&explorer, &filters).await)
}

/// Counts the transactions of an organisation in each of `intervals` parts of the filters' period.
pub(crate) async fn activity(
    explorer: &Explorer,
    id: OrganisationId,
    filters: &Filters,
    intervals: u32,
) -> Result<Series<ActivityPoint>> {
    let mut call = OrganisationActivity::default();
    call.id = id;
    call.from = filters.parse("from")?;
    call.to = filters.parse("to")?;
    call.points = Some(intervals);
    explorer.call(&call).await
}

async fn activities(
    explorer: &Explorer,
    organisations: &[OrganisationView],
    filters: &Filters,
) -> Result<Vec<Series<ActivityPoint>>> {
    let mut all = Vec::new();
    for organisation in organisations {
        all.push(activity(explorer, organisation.id, filters, BARS).await?);
    }
    Ok(all)
}

async fn list(explorer: &Explorer, filters: &Filters) -> Result<Html> {
    let list = List { path: PATH, noun: "organisation", key: "Id", sorts: &SORTS };
    let page = list.load(explorer, &ListOrganisations::default(), filters).await?;
    let (series, note) = match activities(explorer, &page.items, filters).await {
        Ok(series) => {
            let note = missing_history(series.iter().find_map(|one| one.first_block));
            (series, note)
        }
        Err(error @ ExplorerError::BadParameters(_)) => return Err(error),
        Err(error) => (Vec::new(), notice("Cannot show the activity", &error)),
    };
    let largest =
        series.iter().flat_map(|one| &one.points).map(|point| point.transactions).max().unwrap_or(0);
    let period = series.first().and_then(|one| one.points.first().zip(one.points.last()));
    let caption = period.map_or_else(String::new, |(first, last)| {
        format!("Activity from {} to {}", second(first.from_ms), second(last.to_ms))
    });
    let labels = explorer.labels();
    let row = |(position, organisation): (usize, &OrganisationView)| {
        let counts: Option<Vec<_>> =
            series.get(position).map(|one| one.points.iter().map(|point| point.transactions).collect());
        let chart =
            |counts: &Vec<u64>| bars(&format!("Transactions per interval: {counts:?}"), counts, largest);
        [
            html! { (labels.organisation(organisation.id)) " " small.line { (short(&organisation.id.to_string())) } },
            status_tag(organisation.status),
            counts.as_ref().filter(|counts| !counts.is_empty()).map(chart).unwrap_or_default(),
            html! { @if let Some(counts) = &counts { (counts.iter().sum::<u64>()) } },
        ]
    };
    let columns = [text("Organisation"), text("Status"), text("Activity"), number("Transactions")];
    let table = table(&caption, columns, page.items.iter().enumerate().map(row));
    Ok(html! { (note) (page.render("No organisations found.", &table)) })
}
