//! Caches the ABIs with which lists of transactions name contract calls. Pages that refresh themselves need the same
//! ABIs every second.

use super::publications::{PublicationFinder, first_distinct};
use crate::context::Explorer;
use crate::decoder::{Decoder, KnownAbis};
use quorate_rpc::SEARCH_TIME_MAX;
use quorate_types::Address;
use std::time::{Duration, Instant};
use tokio::time::timeout;

/// The time after which the ABIs are looked up again.
const LIFETIME: Duration = Duration::from_secs(10);
/// The number of lookups after which the cache is emptied, because each can add the ABIs of a whole page.
const LOOKUPS: usize = 8;

/// Returns a decoder for these contracts. While it looks up missing ABIs, other requests wait up to `SEARCH_TIME_MAX`.
pub(crate) async fn decoder(explorer: &Explorer, contracts: Vec<Address>) -> Decoder {
    let Ok(mut known) = timeout(SEARCH_TIME_MAX, explorer.listed_abis.lock()).await else {
        return Decoder::default();
    };
    let contracts = first_distinct(contracts);
    let is_full =
        known.lookups == LOOKUPS && contracts.iter().any(|contract| !known.asked.contains(contract));
    if is_full || known.since.is_none_or(|since| since.elapsed() > LIFETIME) {
        *known = KnownAbis { since: Some(Instant::now()), ..KnownAbis::default() };
    }
    let new: Vec<_> = contracts.into_iter().filter(|contract| !known.asked.contains(contract)).collect();
    if !new.is_empty() {
        let lookup = PublicationFinder::new(explorer, None).decoder(new.clone(), Vec::new());
        // A list must not wait for an index that is behind.
        let found = timeout(SEARCH_TIME_MAX, lookup).await.unwrap_or_default();
        known.lookups += 1;
        known.asked.extend(new);
        known.abis.extend(found.abis);
    }
    let mut decoder = Decoder::default();
    decoder.abis.clone_from(&known.abis);
    decoder
}
