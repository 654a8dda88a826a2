//! The ABI and the source of a contract, `/explorer/contracts/{address}/source`.
//!
//! The page shows one account's publication of them and one of its source files, and says what was checked.
//! The node never runs a compiler.

use super::header::{header, open};
use crate::components::decoded::{address, contract_path};
use crate::components::error_page::with_form;
use crate::components::formatting::{block_link, clipped, count};
use crate::components::forms::{form, text_field};
use crate::components::labels::Labels;
use crate::components::layout::{facts, table, text};
use crate::context::Explorer;
use crate::contract_data::code::{Contract, Proxy};
use crate::contract_data::publications::{Found, PublicationFinder, Published};
use crate::error::{ExplorerError, Result};
use crate::extractors::Segment;
use crate::filters::Filters;
use axum::response::Response;
use maud::{Html, html};
use quorate_abi::Abi;
use quorate_abi::published::{HashCheck, Metadata, Sources};
use quorate_ledger::Reader;
use quorate_rpc_types::publishers::PublisherRow;
use quorate_types::AccountId;
use quorate_types::text::shown_lines;

/// The maximum number of bytes of a source file on one page. A longer file has several parts.
const PART_BYTES_MAX: usize = 96 * 1024;
/// The maximum number of functions, events and errors that the page lists.
const DECLARATIONS_MAX: usize = 300;
/// The number of characters that the page shows of a path, a setting or a declaration.
const LINE_CHARACTERS: usize = 300;

pub(crate) async fn page(explorer: Explorer, Segment(text): Segment, filters: Filters) -> Result<Response> {
    let contract = open(&explorer, &text).await?;
    let top = header(&explorer, contract.address, &filters, "ABI and source");
    Ok(with_form("ABI and source", &top, body(&explorer, contract, filters).await))
}

async fn body(explorer: &Explorer, contract: Contract, filters: Filters) -> Result<Html> {
    if let Some(abi) = Abi::built_in(contract.address) {
        return Ok(html! {
            p { "Protocol version 4 defines this contract and its ABI, so the explorer ignores publications for it." }
            (declarations(abi, true))
        });
    }
    let chosen: Option<AccountId> = filters.parse("publisher")?;
    let found = PublicationFinder::new(explorer, chosen).find_source(&contract).await?;
    let shared = explorer.clone();
    let render = move |reader: &Reader| {
        let labels = shared.labels();
        let shown = found.used.as_ref().map(|used| publication(reader, &labels, &contract, used, &filters));
        Ok(html! {
            @if let Some((implementation, proxy)) = contract.implementation {
                p {
                    @if proxy == Proxy::Clone {
                        "This contract forwards every call to " (address(&labels, implementation)) ". "
                    } @else {
                        "This contract's storage names " (address(&labels, implementation)) " as its implementation. "
                        "It was not checked that it forwards calls. "
                    }
                    "The implementation has its own " a href={ (contract_path(implementation)) "/source" } { "ABI and source" } "."
                }
            }
            @if let Some(chosen) = chosen.filter(|one| found.used.as_ref().is_none_or(|used| used.publisher != *one)) {
                p.badge.warn { "⚠ " (labels.account(chosen)) " has no valid publication for this contract." }
            }
            @if let Some(shown) = shown.transpose()? { (shown) } @else if found.publishers.is_empty() {
                p { "Nobody has published an ABI or source for this contract." }
            } @else {
                p {
                    "No publication is known to match this contract's code or to come from its deployer, so the explorer "
                    "uses none. You can choose one below if you trust its publisher."
                }
            }
            (publishers(&labels, &contract, &found, &filters))
        })
    };
    explorer.read(render).await
}

fn publication(
    reader: &Reader,
    labels: &Labels<'_>,
    contract: &Contract,
    used: &Published,
    filters: &Filters,
) -> Result<Html> {
    let mut rows = vec![("Publisher", labels.account(used.publisher))];
    let Some((metadata, check)) = &used.metadata else {
        return Ok(html! {
            (not_checked("It is a bare ABI, which cannot be compared with the code."))
            (facts(&rows))
            (declarations(&used.abi, true))
        });
    };
    let line = |text: &str| html! { bdi { (clipped(text, LINE_CHARACTERS)) } };
    rows.push(("Contract name", line(metadata.target().1)));
    rows.push(("Compiler", line(metadata.compiler())));
    for (name, setting) in [("EVM version", "evmVersion"), ("Optimizer", "optimizer"), ("Via IR", "viaIR")] {
        let value = metadata.setting(setting);
        if !value.is_null() {
            rows.push((name, line(&value.as_str().map_or_else(|| value.to_string(), str::to_owned))));
        }
    }
    let sources = used.sources(reader, contract)?;
    let missing = metadata.paths().filter(|path| metadata.file(path, &sources).is_none()).count();
    Ok(html! {
        @match check {
            HashCheck::Matches => p.badge {
                strong { "Matches the hash in the code, but was not compiled. " }
                "The contract's code carries the hash of this ABI, these settings and these source files. That shows what "
                "the deployer committed to. It does not show that the source compiles to this code, because a deployer can "
                "append any hash."
            },
            HashCheck::Differs => (not_checked("The contract's code carries the hash of other sources or settings.")),
            _ => (not_checked("The contract's code carries no IPFS metadata hash to compare it with.")),
        }
        @if missing > 0 {
            p.badge.warn { "⚠ Incomplete: the publication lacks " (count(missing, "source file")) " with the right hash." }
        }
        (facts(&rows))
        p { "To compile the source on your own machine and compare it with the code, run:" }
        pre {
            "quorate contract verify-source " (contract.address.checksummed()) " --publisher " (used.publisher.bech32m())
            " --solc solc --genesis genesis.json"
        }
        (declarations(&used.abi, false))
        (files(contract, metadata, &sources, filters)?)
    })
}

fn not_checked(reason: &str) -> Html {
    html! {
        p.badge.warn {
            strong { "⚠ Not checked. " } "This publication is only its publisher's claim, and can be misleading. " (reason)
        }
    }
}

fn declarations(abi: &Abi, is_open: bool) -> Html {
    let items = abi.items();
    html! {
        h2 #abi { "ABI" }
        details open[is_open] {
            summary { (count(items.len(), "declaration")) }
            ul.declarations {
                @for item in items.iter().take(DECLARATIONS_MAX) {
                    li { code { (clipped(&item.to_string(), LINE_CHARACTERS)) } }
                }
                @if items.len() > DECLARATIONS_MAX { li { (count(items.len() - DECLARATIONS_MAX, "more declaration")) } }
            }
        }
    }
}

/// Lists the source files, and shows one part of the chosen one. URLs name a file by its position, because paths can be long.
fn files(contract: &Contract, metadata: &Metadata, sources: &Sources, filters: &Filters) -> Result<Html> {
    let paths: Vec<_> = metadata.paths().collect();
    let main = paths.iter().position(|path| *path == metadata.target().0);
    let chosen: usize = filters.parse("file")?.or(main).unwrap_or(0);
    let unknown = || ExplorerError::BadParameters(format!("file: the publication has no file {chosen}"));
    let path = paths.get(chosen).ok_or_else(unknown)?;
    let page = format!("{}/source", contract_path(contract.address));
    let link = |file: usize| filters.only(&["publisher"]).with("file", file);
    let from: usize = filters.parse("from")?.unwrap_or(0);
    Ok(html! {
        h2 #source { "Source" }
        details {
            summary { (count(paths.len(), "file")) }
            ul.declarations { @for (position, path) in paths.iter().enumerate() { li {
                a href={ (link(position).url(&page)) "#source" } aria-current=[(position == chosen).then_some("true")] {
                    (clipped(path, LINE_CHARACTERS))
                }
            } } }
        }
        h3 { bdi { (clipped(path, LINE_CHARACTERS)) } }
        @if let Some(contents) = metadata.file(path, sources) {
            @let start = contents.floor_char_boundary(from);
            @let end = contents.floor_char_boundary(start + PART_BYTES_MAX);
            pre.source { (shown_lines(&contents[start..end].replace("\r\n", "\n"))) }
            p.neighbours.pager {
                @if start > 0 { a href={ (link(chosen).url(&page)) "#source" } { "← Start of the file" } }
                @if end < contents.len() {
                    a rel="next" href={ (link(chosen).with("from", end).url(&page)) "#source" } { "The file continues →" }
                }
            }
        } @else { p { "This file was not published, or does not have the hash that the metadata records." } }
    })
}

fn publishers(labels: &Labels<'_>, contract: &Contract, found: &Found, filters: &Filters) -> Html {
    let page = format!("{}/source", contract_path(contract.address));
    let row = |row: &PublisherRow| {
        let is_shown = found.used.as_ref().is_some_and(|used| used.publisher == row.publisher);
        let link = html! { @if is_shown { "Shown above" } @else { a href={ (page) "?publisher=" (row.publisher) } { "Show" } } };
        [labels.account(row.publisher), block_link(row.written), link]
    };
    let columns = [text("Publisher"), text("Block"), text("Publication")];
    html! {
        @if !found.publishers.is_empty() {
            h2 #publishers { "Publishers" }
            (table("Up to 100 publishers, oldest first", columns, found.publishers.iter().map(row)))
            (form(&page, "Show", &text_field(filters, "publisher", "Another publisher", "Address")))
        }
        p.note {
            "Any account can publish with "
            code { "quorate contract publish " (contract.address.checksummed()) " ARTIFACT --key FILE" }
            ". A publication applies to all contracts with the same code."
        }
    }
}
