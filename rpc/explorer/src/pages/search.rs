//! The target of the search box, `/explorer/search?q=`.
//!
//! It resolves a height, hash, address or name and redirects to the matching page.

use crate::account_names::Names;
use crate::components::error_page::PageError;
use crate::components::formatting::looked_from;
use crate::components::layout;
use crate::context::Explorer;
use crate::error::ExplorerError;
use crate::extractors::UrlQuery;
use crate::pages::{epochs, previous_chain, uncommitted_transaction};
use axum::extract::State;
use axum::http::StatusCode;
use axum::response::{IntoResponse, Redirect, Response};
use quorate_ledger::{LedgerError, Reader};
use quorate_types::codec::Text;
use quorate_types::state::{StateKey, StateValue, asset_id};
use quorate_types::validator::Validator;
use quorate_types::{AccountId, AssetId, BlockHash, Digest, Epoch, Height, OrganisationId, TransactionId};
use serde::Deserialize;
use std::time::{Duration, Instant};

/// Characters of the text that are repeated when nothing was found.
const SHOWN_MAX: usize = 128;

#[derive(Debug, Deserialize)]
pub(crate) struct SearchQuery {
    q: String,
}

pub(crate) async fn page(
    State(explorer): State<Explorer>,
    UrlQuery(query): UrlQuery<SearchQuery>,
) -> Result<Response, PageError> {
    let text = query.q.trim().to_owned();
    let (sought, shared) = (text.clone(), explorer.clone());
    let mut found =
        explorer.read(move |reader| find(reader, &shared.names, &sought, shared.config.search_time)).await?;
    if let (None, Ok(Digest(hash))) = (&found, text.to_ascii_lowercase().parse()) {
        found = match uncommitted_transaction::status(&explorer, TransactionId(hash)).await {
            Some(_) => Some(format!("transactions/{}", Digest(hash))),
            None => previous_chain::place(&explorer, hash).await,
        };
    }
    match found {
        Some(place) => Ok(Redirect::to(&format!("/explorer/{place}")).into_response()),
        None => {
            let shown: String = text.chars().take(SHOWN_MAX).collect();
            let mut message = format!(
                "No block, transaction, account, asset, organisation or validator matches “{shown}”. \
                 You can search for a block height, or for a hash, id or address of 64 hex digits. You can \
                 also enter the name of a validator, a validator's organisation or a genesis account, or the \
                 symbol of an asset that a genesis account issued."
            );
            message.extend(looked_from(explorer.reader()).map(|note| format!(" {note}")));
            Ok((StatusCode::NOT_FOUND, layout::message_page("No results", &message)).into_response())
        }
    }
}

/// The page of what a text names.
fn find(reader: &Reader, names: &Names, text: &str, time: Duration) -> Result<Option<String>, ExplorerError> {
    if let Ok(height) = text.parse() {
        return Ok(reader.block(Height(height))?.map(|_| format!("blocks/{height}")));
    }
    if let Ok(account) = text.to_ascii_lowercase().parse::<AccountId>() {
        return by_hash(reader, Digest(account.0), time);
    }
    by_name(reader, names, text, time)
}

/// Hashes, ids and addresses look alike, so each kind is tried.
fn by_hash(reader: &Reader, hash: Digest, time: Duration) -> Result<Option<String>, ExplorerError> {
    if let Some(committed) = reader.block_by_hash(BlockHash(hash.0))? {
        return Ok(Some(format!("blocks/{}", committed.block.header.height)));
    }
    let transaction = match reader.transaction(TransactionId(hash.0)) {
        // Then it is looked for in the state only.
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
    ];
    for (key, kind) in entries {
        if reader.get(&key)?.is_some() {
            return Ok(Some(format!("{kind}/{hash}")));
        }
    }
    by_seat(reader, time, |seat| {
        [seat.identity, seat.consensus, seat.network].iter().any(|key| key.0 == hash.0)
    })
}

fn by_name(
    reader: &Reader,
    names: &Names,
    text: &str,
    time: Duration,
) -> Result<Option<String>, ExplorerError> {
    if let Some(account) = names.account(text) {
        return Ok(Some(format!("accounts/{account}")));
    }
    let tip = reader.tip();
    for seat in tip.validators.validators() {
        if seat.name.eq_ignore_ascii_case(text) {
            return Ok(Some("validators".to_owned()));
        }
        let entry = reader.get(&StateKey::Organisation(seat.organisation))?;
        if let Some(StateValue::Organisation(organisation)) = entry
            && organisation.name.eq_ignore_ascii_case(text)
        {
            return Ok(Some(format!("organisations/{}", seat.organisation)));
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
    by_seat(reader, time, |seat| seat.name.eq_ignore_ascii_case(text))
}

/// The validators, if such a one has a seat; else the change that took its seat or its keys, as far back as the time allows.
fn by_seat(
    reader: &Reader,
    time: Duration,
    is_it: impl Fn(&Validator) -> bool,
) -> Result<Option<String>, ExplorerError> {
    let (began, last) = (Instant::now(), reader.tip().epoch);
    for epoch in (0..=last.0).rev().map(Epoch) {
        if reader.validators_of(epoch)?.is_some_and(|set| set.validators().iter().any(&is_it)) {
            return Ok(Some(if epoch == last {
                "validators".to_owned()
            } else {
                epochs::place(epoch.next())
            }));
        }
        if began.elapsed() > time {
            break;
        }
    }
    Ok(None)
}
