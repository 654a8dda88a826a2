//! The target of the search box, `/explorer/search?q=`.
//!
//! It resolves a height, hash, address or name and redirects to the matching page. If several items match, it lists them.
//! A `place` is the path of a page below `/explorer/`.

use crate::account_names::Names;
use crate::components::formatting::{clipped, oldest_block_note};
use crate::components::layout;
use crate::context::Explorer;
use crate::error::Result;
use crate::extractors::{Segment, UrlQuery};
use crate::filters::Filters;
use crate::pages::search_results::Results;
use crate::pages::{epochs, previous_chain, transaction_list, uncommitted_transaction};
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use maud::html;
use quorate_ledger::{LedgerError, Reader};
use quorate_rpc::SEARCH_TIME_MAX;
use quorate_rpc_types::contracts::{AnyAddress, EthereumAddressView};
use quorate_types::codec::Text;
use quorate_types::state::{Hold, StateKey, StateValue, asset_id};
use quorate_types::validator::Validator;
use quorate_types::{
    AccountId, AssetId, BlockHash, CollectionId, Digest, Epoch, Height, OrganisationId, TransactionId, Word,
};
use serde::Deserialize;
use std::time::{Duration, Instant};

/// The maximum number of characters of the search text that are echoed when nothing is found.
const SHOWN_MAX: usize = 128;

#[derive(Debug, Deserialize)]
pub(crate) struct SearchQuery {
    #[serde(default)]
    q: String,
}

pub(crate) async fn page(explorer: Explorer, UrlQuery(query): UrlQuery<SearchQuery>) -> Result<Response> {
    let text = query.q.trim().to_owned();
    let sought = text.clone();
    let shared = explorer.clone();
    let mut found = explorer.read(move |reader| find(reader, &shared.names, &sought)).await?;
    if let (None, Ok(Digest(hash))) = (&found, text.to_ascii_lowercase().parse()) {
        found = match uncommitted_transaction::status(&explorer, TransactionId(hash)).await {
            Ok(Some(_)) => Some(format!("transactions/{}", Digest(hash))),
            Err(error) if error.status() == StatusCode::SERVICE_UNAVAILABLE => return Err(error),
            _ => previous_chain::page_path(&explorer, hash).await,
        };
    }
    let is_id = text.to_ascii_lowercase().parse::<AccountId>().is_ok();
    let redirect = |place: &str| Ok(Redirect::to(&format!("/explorer/{place}")).into_response());
    let mut results = Results::default();
    if !is_id && !text.is_empty() {
        results.add_assets(&explorer, &text).await;
        // If the text is a block height, skip the organisations, because too many names contain a short number.
        if !found.as_ref().is_some_and(|place| place.starts_with("blocks/")) {
            results.add_organisations(&explorer, &text).await;
        }
    }
    let other = found.filter(|place| !results.places.contains(place));
    match (&other, results.places.as_slice()) {
        (Some(place), []) | (None, [place]) => return redirect(place),
        (None, []) if !text.is_empty() => {
            // Quotes keep a reference or a memo of digits from being read as a height.
            let words = text.strip_prefix('"').and_then(|rest| rest.strip_suffix('"')).unwrap_or(&text);
            if !is_id {
                results.add_accounts(&explorer, words).await;
            }
            results.add_transactions(&explorer, words).await;
        }
        _ => {}
    }
    let shown = clipped(&text, SHOWN_MAX);
    let sought: String = text.chars().take(SHOWN_MAX).collect();
    let (status, title) = if results.places.is_empty() {
        (StatusCode::NOT_FOUND, "No results")
    } else {
        (StatusCode::OK, "Search results")
    };
    let body = html! {
        h1 { (title) }
        @if results.places.is_empty() {
            @if !is_id && text.to_ascii_lowercase().starts_with("quorate1") {
                p.badge.warn {
                    "⚠ This looks like an address, but its checksum is wrong. Check it for a mistyped or missing character."
                }
            }
            p {
                "Nothing was found for “" bdi { (shown) } "”. You can search for a block height, for a hash, id, address, "
                "commitment or document digest of 64 hex digits, for an Ethereum address or hash, for an asset's symbol, "
                "for the name of an organisation, a validator or an account, for a payment's reference, "
                "or for whole words in a memo. Put a number in double quotes to search references and memos instead of blocks."
            }
            p.note { (transaction_list::ONLY_SUCCESSFUL) }
            @if let Some(note) = oldest_block_note(explorer.reader()) { p.badge.warn { "⚠ " (note) } }
        } @else {
            p { "These items match “" bdi { (shown) } "”." }
        }
        @for section in &results.sections { (section) }
        @if let Some(place) = other {
            h2 { "Other matches" }
            p { a href={ "/explorer/" (place) } { "Show the " (kind(&place)) } }
        }
    };
    Ok((status, layout::search_page(title, &sought, &body)).into_response())
}

/// Serves the paths with which wallets link to an explorer (EIP-3091), such as `/tx/{hash}`.
pub(crate) async fn wallet_link(Segment(text): Segment) -> Redirect {
    Redirect::to(&Filters::default().with("q", text).url("/explorer/search"))
}

/// Describes the item whose page is at `place`.
fn kind(place: &str) -> &'static str {
    match place.split('/').next() {
        Some("accounts") => "account with this name",
        Some("contracts") => "contract with this name",
        Some("assets") => "asset with this name",
        Some("organisations") => "organisation with this name",
        Some("blocks") => "block at this height",
        _ => "validator with this name",
    }
}

/// Returns the path of the page for the item that a search text identifies, if there is one.
fn find(reader: &Reader, names: &Names, text: &str) -> Result<Option<String>> {
    // An id can consist of decimal digits, as that of the native asset does.
    if let Ok(height) = text.parse()
        && text.parse::<Digest>().is_err()
        && reader.block(Height(height))?.is_some()
    {
        return Ok(Some(format!("blocks/{height}")));
    }
    if let Some(place) = by_ethereum_form(reader, text)? {
        return Ok(Some(place));
    }
    if let Ok(account) = text.to_ascii_lowercase().parse::<AccountId>() {
        return by_hash(reader, Digest(account.0), SEARCH_TIME_MAX);
    }
    by_name(reader, names, text)
}

/// Finds the owner of a `0x` address, or the transaction or block with a `0x` hash.
fn by_ethereum_form(reader: &Reader, text: &str) -> Result<Option<String>> {
    if let Ok(address) = text.parse() {
        let owner = EthereumAddressView::read(&reader.latest()?, AnyAddress::Ethereum(address));
        let owner = owner.map_err(LedgerError::from)?;
        if owner.code_hash.is_some() && owner.asset.is_none() {
            return Ok(Some(format!("contracts/{}", owner.ethereum_address.checksummed())));
        }
        // An address without an account can still hold Solidity tokens.
        if owner.asset.is_none()
            && owner.account.is_none()
            && !address.is_reserved()
            && reader.get(&StateKey::Contracts)?.is_some()
        {
            return Ok(Some(format!("accounts/{}/tokens", address.account())));
        }
        let asset = owner.asset.map(|id| format!("assets/{id}"));
        return Ok(asset.or(owner.account.map(|id| format!("accounts/{id}"))));
    }
    let Ok(hash) = text.parse::<Word>() else { return Ok(None) };
    match reader.ethereum_transaction(hash) {
        Ok(Some(found)) => Ok(Some(format!("transactions/{}", found.transaction.id()))),
        Ok(None) | Err(LedgerError::NotIndexed { .. }) => by_hash(reader, Digest(hash.0), Duration::ZERO),
        Err(error) => Err(error.into()),
    }
}

/// Looks up a 32-byte value as each kind of hash, id and address, because they all look alike.
fn by_hash(reader: &Reader, hash: Digest, time: Duration) -> Result<Option<String>> {
    if let Some(committed) = reader.block_by_hash(BlockHash(hash.0))? {
        return Ok(Some(format!("blocks/{}", committed.block.header.height)));
    }
    let transaction = match reader.transaction(TransactionId(hash.0)) {
        // Without the index, search only the state.
        Err(LedgerError::NotIndexed { .. }) => None,
        found => found?,
    };
    if transaction.is_some() {
        return Ok(Some(format!("transactions/{hash}")));
    }
    let entries = [
        (StateKey::Account(AccountId(hash.0)), "accounts"),
        (StateKey::Asset(AssetId(hash.0)), "assets"),
        (StateKey::Organisation(OrganisationId(hash.0)), "organisations"),
        (StateKey::Collection(CollectionId(hash.0)), "collections"),
    ];
    for (key, kind) in entries {
        if reader.get(&key)?.is_some() {
            return Ok(Some(format!("{kind}/{hash}")));
        }
    }
    let id = Word(hash.0);
    if reader.at_tip(|state| state.convert_read(Hold::read(state, id)))?.is_some() {
        return Ok(Some(format!("holds/{id}")));
    }
    find_validator(reader, time, |validator| {
        [validator.identity, validator.consensus, validator.network].iter().any(|key| key.0 == hash.0)
    })
}

fn by_name(reader: &Reader, names: &Names, text: &str) -> Result<Option<String>> {
    if let Some(account) = names.account(text) {
        return Ok(Some(format!("accounts/{account}")));
    }
    let tip = reader.tip();
    for validator in tip.validators.validators() {
        if validator.name.eq_ignore_ascii_case(text) {
            return Ok(Some("validators".to_owned()));
        }
        let entry = reader.get(&StateKey::Organisation(validator.organisation))?;
        if let Some(StateValue::Organisation(organisation)) = entry
            && organisation.name.eq_ignore_ascii_case(text)
        {
            return Ok(Some(format!("organisations/{}", validator.organisation)));
        }
    }
    // An asset's id follows from its issuer and its symbol.
    if let Ok(symbol) = Text::new(text) {
        for issuer in names.accounts() {
            let id = asset_id(issuer, &symbol);
            if reader.get(&StateKey::Asset(id))?.is_some() {
                return Ok(Some(format!("assets/{id}")));
            }
        }
    }
    find_validator(reader, SEARCH_TIME_MAX, |validator| validator.name.eq_ignore_ascii_case(text))
}

/// Searches the validator sets from the newest back, until `time` is up. Returns the validators page for a
/// current validator, and for a former one the page of the change that removed it or its keys.
fn find_validator(
    reader: &Reader,
    time: Duration,
    matches: impl Fn(&Validator) -> bool,
) -> Result<Option<String>> {
    let started = Instant::now();
    let last = reader.tip().epoch;
    for epoch in (0..=last.0).rev().map(Epoch) {
        if reader.validators_of(epoch)?.is_some_and(|set| set.validators().iter().any(&matches)) {
            let place = if epoch == last { "validators".to_owned() } else { epochs::page_path(epoch.next()) };
            return Ok(Some(place));
        }
        if started.elapsed() > time {
            break;
        }
    }
    Ok(None)
}
