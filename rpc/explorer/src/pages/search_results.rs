//! The searches of the search box that can have several results: asset symbols, organisations' names, memos,
//! document hashes and the commitments of private records.

use crate::components::error_page::notice;
use crate::components::formatting::short;
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::filters::Filters;
use crate::pages::{asset_list, transaction_list};
use maud::{Markup, html};
use quorate_rpc_types::lists::ListOrganisations;
use quorate_rpc_types::state::{OrganisationView, PER_PAGE_MAX};
use quorate_types::Digest;

/// The number of pages of organisations whose names are compared. Names have no index.
const ORGANISATION_PAGES: u32 = 10;

/// The results of a search.
#[derive(Default)]
pub(crate) struct Results {
    /// The path of each result below `/explorer/`.
    pub(crate) places: Vec<String>,
    /// The lists of results, and a note for each search that failed or stopped early.
    pub(crate) sections: Vec<Markup>,
}

impl Results {
    /// Adds the assets whose symbol is `text`.
    pub(crate) async fn add_assets(&mut self, explorer: &Explorer, text: &str) {
        let filters = Filters::default().with("symbol", text);
        match asset_list::search(explorer, &filters).await {
            Ok(page) if page.items.is_empty() => {}
            Ok(page) => {
                self.places.extend(page.items.iter().map(|asset| format!("assets/{}", asset.id)));
                self.sections.push(
                    html! { h2 { "Assets" } (asset_list::results(&explorer.labels(), &filters, &page)) },
                );
            }
            Err(error) => self.sections.push(notice("Cannot search all assets", &error)),
        }
    }

    /// Adds the organisations whose name contains `text`, in any case.
    pub(crate) async fn add_organisations(&mut self, explorer: &Explorer, text: &str) {
        let (found, is_complete) = match organisations(explorer, &text.to_lowercase()).await {
            Ok(found) => found,
            Err(error) => return self.sections.push(notice("Cannot search all organisations", &error)),
        };
        self.places.extend(found.iter().map(|organisation| format!("organisations/{}", organisation.id)));
        let labels = explorer.labels();
        self.sections.push(html! {
            @if !found.is_empty() {
                h2 { "Organisations" }
                ul { @for one in &found { li { (labels.organisation(one.id)) " " (short(&one.id.to_string())) } } }
            }
            @if !is_complete {
                p.badge.warn {
                    "⚠ Only the first " (ORGANISATION_PAGES * PER_PAGE_MAX) " organisations were searched. Enter the "
                    "organisation's id, or " a href="/explorer/organisations" { "browse all organisations" } "."
                }
            }
        });
    }

    /// Adds the transactions that recorded the document with the digest `text`, that committed or erased the
    /// private record with that commitment, or that have its words in a memo.
    pub(crate) async fn add_transactions(&mut self, explorer: &Explorer, text: &str) {
        let text = text.to_ascii_lowercase();
        if text.parse::<Digest>().is_err() {
            return self
                .add_matches(explorer, "memo", &text, "Transactions with these words in a memo")
                .await;
        }
        self.add_matches(explorer, "digest", &text, "Transactions that anchored this document").await;
        if explorer.has_private_data() {
            let heading = "Transactions that committed or erased this private record";
            self.add_matches(explorer, "commitment", &text, heading).await;
        }
    }

    /// Adds the transactions for which the filter `name` has the value `text`.
    async fn add_matches(&mut self, explorer: &Explorer, name: &str, text: &str, heading: &str) {
        let filters = Filters::default().with(name, text);
        match transaction_list::search(explorer, &filters).await {
            Ok(page) if page.items.is_empty() && page.next.is_none() => {}
            Ok(page) => {
                self.places.extend(page.items.iter().map(|row| format!("transactions/{}", row.id)));
                let list =
                    transaction_list::results(explorer, "/explorer/transactions", &filters, &page, None);
                self.sections.push(html! { h2 { (heading) } (list) });
            }
            // The text has no words, or too many.
            Err(ExplorerError::BadParameters(_)) => {}
            Err(error) => self.sections.push(notice("Cannot search memos and documents", &error)),
        }
    }
}

/// Returns the matching organisations, and whether all organisations were compared.
async fn organisations(
    explorer: &Explorer,
    part: &str,
) -> Result<(Vec<OrganisationView>, bool), ExplorerError> {
    let mut call = ListOrganisations::default();
    call.limit = Some(PER_PAGE_MAX);
    let mut found = Vec::new();
    for _ in 0..ORGANISATION_PAGES {
        let page = explorer.call(&call).await?;
        found.extend(page.items.into_iter().filter(|one| one.name.to_lowercase().contains(part)));
        call.cursor = page.next;
        if call.cursor.is_none() {
            break;
        }
    }
    Ok((found, call.cursor.is_none()))
}
