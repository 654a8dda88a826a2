//! Collects the signatures of a collection's members that are needed to commit a new private record or to erase one
//! (P17, P23). Rules such as P17 are in `docs/internals/private-data.md`.

use crate::checked::CheckedContents;
use crate::directory::{Contact, NO_VAULT};
use crate::error::{Result, VaultError};
use crate::protocol::{INLINE_BYTES_MAX, Offer, PART_BYTES_MAX, Payload, Refusal, Request, Response};
use crate::shared::{PeerError, RESPONSE_TIMEOUT, Shared};
use crate::worker::{Consent, ErasurePlan, Worker, WritePlan};
use futures::future::join_all;
use futures::stream::{FuturesUnordered, StreamExt};
use quorate_rpc_types::private::{PrivateErase, PrivateEraseView, PrivatePut, PrivatePutView, SilentMember};
use quorate_types::codec::List;
use quorate_types::private::{StorageClaim, VaultSignature, VaultStatement};
use quorate_types::{Instruction, PublicKey};
use std::collections::BTreeMap;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// The additional time that another member's vault gets to confirm a write, for each part of a large record
/// that it must download.
const PART_TIME: Duration = Duration::from_millis(2_500);
/// How long a write that has enough storage receipts waits for one more. That one replaces the receipt of a
/// member whose vault descriptor has just changed, which another change would invalidate.
const PREFERENCE_TIME: Duration = Duration::from_millis(250);

/// Stores a private record here and in as many other vaults as its collection requires, and returns the
/// transaction step (instruction) that commits it.
pub(crate) async fn put(shared: &Shared, call: PrivatePut) -> Result<PrivatePutView> {
    let PrivatePut { collection, fields, actor, replaces, until_ms, .. } = call;
    let mut seed = [0; 32];
    getrandom::fill(&mut seed)?;
    let record = CheckedContents::new(collection, shared.organisation, &fields.into_contents(seed)?);
    let writer = record.writer();
    let digest = record.digest();
    let bytes = u32::try_from(record.encoded().len()).unwrap_or(u32::MAX);
    let contents = Payload::of(record.encoded());

    // The database thread (the worker) sends the plan before it syncs the record to disk. The offers can then go out at
    // once, so that all vaults sync at the same time.
    let (planned, plan) = oneshot::channel();
    let store = move |worker: &mut Worker| {
        let plan = worker.plan_write(&record, actor, replaces, until_ms)?;
        let claim = plan.claim;
        drop(planned.send(plan));
        worker.hold(&claim, &record)
    };
    let own_receipt = shared.queue(true, store).await?;
    let own_receipt = async { own_receipt.await.map_err(|_| VaultError::Stopped)? };
    let Ok(plan) = plan.await else { return Err(own_receipt.await.err().unwrap_or(VaultError::Stopped)) };

    let claim = plan.claim;
    let offer = Offer { claim, writer, view: plan.view.clone(), bytes, contents };
    let (others, own) = tokio::join!(collect_receipts(shared, &plan, offer), own_receipt);
    let mut receipts = match (others, own?) {
        (Ok(others), own) => others.into_iter().chain([own]).collect::<Vec<_>>(),
        (Err(error), _) => {
            shared.signals.count(|metrics| metrics.failed_writes_total += 1);
            // If this fails, the record is deleted at its deadline.
            let _ = shared.read(move |worker| worker.abandon(&claim)).await;
            return Err(error);
        }
    };
    receipts.sort_unstable_by_key(|receipt| receipt.organisation);
    let receipts = List::new(receipts).map_err(|error| VaultError::Invalid(error.0))?;
    let step = Instruction::PutPrivate {
        collection,
        written_by: writer,
        digest,
        replaces,
        until_ms: claim.until_ms,
        receipts,
    };
    Ok(PrivatePutView::new(claim.commitment, step.by(actor)))
}

/// Asks every vault of the collection's active members to store a new record. Returns once `copies` − 1 other
/// members have signed a storage receipt. If one of them has just replaced its vault descriptor, it first
/// waits briefly for a receipt to use instead.
async fn collect_receipts(shared: &Shared, plan: &WritePlan, offer: Offer) -> Result<Vec<VaultSignature>> {
    let parts =
        if offer.bytes as usize > INLINE_BYTES_MAX { offer.bytes.div_ceil(PART_BYTES_MAX as u32) } else { 0 };
    let request = Request::Offer(Box::new(offer));
    let wait = RESPONSE_TIMEOUT + parts * PART_TIME;
    let mut offers = FuturesUnordered::new();
    // The members that have not signed a receipt, each with the reason that the client gets if too few do.
    let mut silent = BTreeMap::new();
    for member in &plan.members {
        let reason = if member.details.is_active { NO_VAULT } else { "it is frozen or closed" };
        silent.insert(member.id, member.silent(reason));
        for key in member.keys().filter(|key| member.details.is_active && *key != shared.key) {
            let request = &request;
            offers.push(async move {
                let response = shared.ask_with_retries(key, request, wait).await;
                (member, receipt(shared, member, &plan.claim, response))
            });
        }
    }
    silent.remove(&shared.organisation);
    let needed = plan.copies.saturating_sub(1);
    if needed == 0 {
        // Polling sends the offers, whose responses are not needed.
        let _ = futures::poll!(offers.next());
    }
    let is_unsettled = |receipt: &VaultSignature| plan.unsettled.contains(&receipt.organisation);
    let mut receipts: Vec<VaultSignature> = Vec::new();
    while receipts.iter().filter(|receipt| !is_unsettled(receipt)).count() < needed {
        let wait = if receipts.len() < needed { Duration::MAX } else { PREFERENCE_TIME };
        match timeout(wait, offers.next()).await {
            Ok(Some((member, Ok(receipt)))) => receipts.extend(silent.remove(&member.id).map(|_| receipt)),
            Ok(Some((member, Err(error)))) => {
                silent.entry(member.id).and_modify(|one| *one = member.silent(error));
            }
            Ok(None) | Err(_) => break,
        }
    }
    if receipts.len() < needed {
        let stored = receipts.len() + 1;
        let silent = silent.into_values().collect();
        return Err(VaultError::TooFewCopies { stored, needed: plan.copies, silent });
    }
    receipts.sort_by_key(is_unsettled);
    receipts.truncate(needed);
    Ok(receipts)
}

/// Verifies another vault's storage receipt, because a false one would make the writer's transaction fail.
fn receipt(
    shared: &Shared,
    member: &Contact,
    claim: &StorageClaim,
    response: Result<Response, PeerError>,
) -> Result<VaultSignature, PeerError> {
    match (response?, &member.details.descriptor) {
        (Response::Receipt(signed), Some(descriptor)) if claim.verify(shared.chain, descriptor, &signed) => {
            Ok(signed)
        }
        _ => Err(shared.invalid()),
    }
}

/// Gives this organisation's consent to erasing a private record, and exchanges it for that of the other
/// members.
pub(crate) async fn erase(shared: &Shared, call: PrivateErase) -> Result<PrivateEraseView> {
    let PrivateErase { collection, commitment, own_copy, .. } = call;
    let (silent, deleted) =
        match shared.write(move |worker| worker.consent(collection, commitment, own_copy)).await? {
            Consent::Given(plan) => {
                let outcome =
                    join_all(plan.members.iter().map(|member| send_consent_to_member(shared, &plan, member)))
                        .await;
                (outcome.into_iter().filter_map(Result::err).collect(), false)
            }
            Consent::NotNeeded { deleted } => (Vec::new(), deleted),
        };
    let mut view = shared.read(move |worker| worker.erasure(collection, commitment)).await?;
    (view.silent, view.deleted) = (silent, deleted);
    Ok(view)
}

/// Sends this vault's consent to an erasure to all vaults of a member. It is enough if one of them responds.
async fn send_consent_to_member(
    shared: &Shared,
    plan: &ErasurePlan,
    member: &Contact,
) -> Result<(), SilentMember> {
    let keys = member.keys().filter(|key| *key != shared.key);
    let outcome = join_all(keys.map(|key| send_consent_to_vault(shared, plan, key))).await;
    match outcome.first() {
        _ if member.id == shared.organisation || outcome.iter().any(Result::is_ok) => Ok(()),
        Some(Err(error)) => Err(member.silent(error)),
        _ => Err(member.silent(NO_VAULT)),
    }
}

async fn send_consent_to_vault(shared: &Shared, plan: &ErasurePlan, key: PublicKey) -> Result<(), PeerError> {
    let consent = plan.consent;
    let signed =
        match shared.ask_with_retries(key, &Request::Erase(consent, plan.signature), RESPONSE_TIMEOUT).await?
        {
            Response::Consent(None) => return Ok(()),
            Response::Consent(Some(signed)) => signed,
            _ => return Err(shared.invalid()),
        };
    match shared.write(move |worker| worker.receive_consent(key, &consent, &signed)).await {
        Ok(Response::Refused(Refusal::Invalid)) => Err(shared.invalid()),
        // A failure of this vault is not the other's fault. `erase` reports it when it reads the collected consent.
        _ => Ok(()),
    }
}
