//! The searches of the search box that can have several results: asset symbols, the names of organisations and
//! accounts, references, memos, document hashes and the commitments of private records.

use crate::account_names::Directory;
use crate::components::error_page::notice;
use crate::components::formatting::short;
use crate::context::Explorer;
use crate::error::{ExplorerError, Result};
use crate::filters::Filters;
use crate::pages::{asset_list, transaction_list};
use maud::{Html, html};
use quorate_rpc_types::account_names::AccountNameView;
use quorate_rpc_types::lists::{ListAccounts, ListOrganisations};
use quorate_rpc_types::state::{OrganisationView, PER_PAGE_MAX};
use quorate_types::{AccountId, Digest};
use std::time::Instant;

/// The number of pages of organisations whose names are compared. Names have no index.
const ORGANISATION_PAGES: u32 = 10;
/// The number of pages of organisations' accounts whose display names are compared. They have no index either.
const ACCOUNT_PAGES: usize = 50;

/// The results of a search.
#[derive(Default)]
pub(crate) struct Results {
    /// The path of each result below `/explorer/`.
    pub(crate) places: Vec<String>,
    /// The lists of results, and a note for each search that failed or stopped early.
    pub(crate) sections: Vec<Html>,
}

impl Results {
    /// Adds the assets whose symbol is `text`.
    pub(crate) async fn add_assets(&mut self, explorer: &Explorer, text: &str) {
        let filters = Filters::default().with("symbol", text);
        match asset_list::load(explorer, &filters).await {
            Ok(page) if page.items.is_empty() => {}
            Ok(page) => {
                self.places.extend(page.items.iter().map(|asset| format!("assets/{}", asset.id)));
                self.sections
                    .push(html! { h2 { "Assets" } (asset_list::results(&explorer.labels(), &page)) });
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

    /// Adds the accounts whose display name, together with the organisation's, contains `text` in any case. Display names are not
    /// unique, so the search box lists even a single match.
    pub(crate) async fn add_accounts(&mut self, explorer: &Explorer, text: &str) {
        let (found, is_complete) = match accounts(explorer, text.to_lowercase()).await {
            Ok(found) => found,
            Err(error) => return self.sections.push(notice("Cannot search the names of accounts", &error)),
        };
        self.places.extend(found.iter().map(|(account, _)| format!("accounts/{account}")));
        self.sections.push(html! {
            @if !found.is_empty() {
                h2 { "Accounts" }
                ul { @for (_, link) in &found { li { (link) } } }
            }
            @if !is_complete || found.len() == PER_PAGE_MAX as usize {
                p.note { "Only some accounts' display names were searched. To find another account, enter its address." }
            }
        });
    }

    /// Adds the transactions that have a payment with the reference `text`, that recorded the document with that digest, that
    /// committed or erased the private record with that commitment, or that have its words in a memo.
    pub(crate) async fn add_transactions(&mut self, explorer: &Explorer, text: &str) {
        self.add_matches(explorer, "reference", text, "Transactions with this reference").await;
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
                    transaction_list::results(explorer, "/explorer/transactions", &filters, page, None).await;
                self.sections.push(html! { h2 { (heading) } (list) });
            }
            // The text is no reference, or has no words or too many.
            Err(ExplorerError::BadParameters(_)) => {}
            Err(error) if name == "reference" => {
                self.sections.push(notice("Cannot search references", &error))
            }
            Err(error) => self.sections.push(notice("Cannot search memos and documents", &error)),
        }
    }
}

/// Returns the accounts whose display name contains `part`, each with its link, and whether all names were compared.
async fn accounts(explorer: &Explorer, part: String) -> Result<(Vec<(AccountId, Html)>, bool)> {
    let directory = explorer.names.directory.get(Instant::now(), directory(explorer)).await?;
    let shared = explorer.clone();
    let search = move |_: &_| {
        let labels = shared.labels();
        let has_part = |name: &AccountNameView| name.to_string().to_lowercase().contains(&part);
        let found = directory.names.iter().filter(|name| has_part(name)).take(PER_PAGE_MAX as usize);
        // A name may have changed since the directory was read.
        let current = found.filter_map(|name| labels.display_name(name.address)).filter(has_part);
        let links = current.map(|name| (name.address, labels.account(name.address)));
        Ok((links.collect(), directory.is_complete))
    };
    explorer.read(search).await
}

/// Reads the display names of the organisations' accounts.
async fn directory(explorer: &Explorer) -> Result<Directory> {
    let (accounts, is_complete) = members(explorer).await?;
    let shared = explorer.clone();
    let read = move |_: &_| {
        let labels = shared.labels();
        let names = accounts.into_iter().filter_map(|account| labels.display_name(account)).collect();
        Ok(Directory { names, is_complete })
    };
    explorer.read(read).await
}

/// Returns accounts that belong to an organisation, and whether those are all of them.
async fn members(explorer: &Explorer) -> Result<(Vec<AccountId>, bool)> {
    let (organisations, is_complete) = organisations(explorer, "").await?;
    let mut pages = 0..ACCOUNT_PAGES;
    let mut found = Vec::new();
    for organisation in organisations {
        let mut call = ListAccounts::default();
        call.organisation = Some(organisation.id);
        call.limit = Some(PER_PAGE_MAX);
        loop {
            if pages.next().is_none() {
                return Ok((found, false));
            }
            let page = explorer.call(&call).await?;
            found.extend(page.items.iter().map(|row| row.address));
            call.cursor = page.next;
            if call.cursor.is_none() {
                break;
            }
        }
    }
    Ok((found, is_complete))
}

/// Returns the matching organisations, and whether all organisations were compared.
async fn organisations(explorer: &Explorer, part: &str) -> Result<(Vec<OrganisationView>, bool)> {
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
