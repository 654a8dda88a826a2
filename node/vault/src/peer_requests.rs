//! Answers the requests of other organisations' private data vaults, within limits for each of them.

use crate::checked::CheckedContents;
use crate::error::{Result, VaultError};
use crate::protocol::{Offer, Refusal, Request, Response};
use crate::shared::Shared;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use quorate_types::PublicKey;
use std::collections::BTreeMap;
use std::sync::Arc;
use tokio::sync::Semaphore;

/// Maximum number of requests from one peer vault that are under way. An organisation has at most four
/// vaults.
const PEER_REQUESTS_MAX: usize = 128;
/// Maximum number of one peer vault's record downloads that are served at a time. The same limit applies to
/// the large records that it has offered and that this vault is downloading.
const PEER_TRANSFERS_MAX: usize = 2;

/// The remaining request capacity of one peer vault.
struct Allowance {
    requests: Semaphore,
    /// The permits for serving the peer's record downloads. They are separate from those for its offers of
    /// large records, because an offer waits for a download, and two vaults could otherwise block each other.
    fetches: Semaphore,
    large_offers: Semaphore,
}

/// The remaining request capacity of each peer vault that has requests under way.
#[derive(Default)]
pub(crate) struct Allowances(Mutex<BTreeMap<PublicKey, Arc<Allowance>>>);

impl Allowances {
    fn of(&self, key: PublicKey) -> Arc<Allowance> {
        let mut all = self.0.lock();
        if !all.contains_key(&key) {
            all.retain(|_, allowance| Arc::strong_count(allowance) > 1);
        }
        let new = || Allowance {
            requests: Semaphore::new(PEER_REQUESTS_MAX),
            fetches: Semaphore::new(PEER_TRANSFERS_MAX),
            large_offers: Semaphore::new(PEER_TRANSFERS_MAX),
        };
        Arc::clone(all.entry(key).or_insert_with(|| Arc::new(new())))
    }
}

/// Answers a request of the peer vault that has authenticated with the key `from`.
pub(crate) async fn answer(
    shared: &Shared,
    allowances: &Allowances,
    from: PublicKey,
    request: Request,
) -> Response {
    let allowance = allowances.of(from);
    let Ok(_request) = allowance.requests.try_acquire() else { return Response::Refused(Refusal::Busy) };
    let response = match request {
        Request::Offer(offer) => take_offer(shared, &allowance, from, *offer).await,
        Request::Fetch(collection, commitments) => {
            let _turn = allowance.fetches.acquire().await;
            audited(shared.read(move |worker| worker.serve(from, collection, &commitments)).await).await
        }
        Request::FetchPart(collection, commitment, offset) => {
            let _turn = allowance.fetches.acquire().await;
            let part = shared.read(move |worker| worker.serve_part(from, collection, commitment, offset));
            audited(part.await).await
        }
        Request::Erase(consent, signed) => {
            shared.write(move |worker| worker.receive_consent(from, &consent, &signed)).await
        }
        Request::Status(collection) => {
            let _turn = allowance.fetches.acquire().await;
            shared.read(move |worker| worker.serve_report(from, collection)).await
        }
    };
    response.unwrap_or_else(|error| {
        Response::Refused(match error {
            VaultError::CatchingUp => Refusal::CatchingUp,
            VaultError::StorageLimit(..) | VaultError::DiskFull => Refusal::NoSpace,
            VaultError::Storage(_) | VaultError::Stopped => Refusal::Failure,
            _ => Refusal::NotShared,
        })
    })
}

/// Waits until the node's audit log has the records in a response.
async fn audited(response: Result<BoxFuture<'static, Response>>) -> Result<Response> {
    Ok(response?.await)
}

async fn take_offer(
    shared: &Shared,
    allowance: &Allowance,
    from: PublicKey,
    mut offer: Offer,
) -> Result<Response> {
    let Offer { claim, writer, bytes, .. } = offer;
    let verify =
        |encoded: &[u8]| CheckedContents::verify(claim.collection, writer, claim.commitment, encoded);
    let (contents, _turn) = match offer.contents.take() {
        Some(inline) => (verify(&inline.0), None),
        None => {
            let turn = allowance.large_offers.acquire().await;
            let announced = offer.clone();
            if let Some(refusal) = shared.read(move |worker| worker.check_offer(from, &announced)).await? {
                return Ok(Response::Refused(refusal));
            }
            let fetched = shared.fetch_parts(from, claim.collection, claim.commitment, bytes).await;
            (fetched.ok().and_then(|encoded| verify(&encoded)), Some(turn))
        }
    };
    // The limits were checked for the announced size.
    let Some(contents) = contents.filter(|contents| contents.encoded().len() == bytes as usize) else {
        return Ok(Response::Refused(Refusal::Invalid));
    };
    let receipt = shared.write(move |worker| worker.accept_offer(from, &offer, &contents)).await?;
    Ok(receipt.map_or_else(Response::Refused, Response::Receipt))
}
