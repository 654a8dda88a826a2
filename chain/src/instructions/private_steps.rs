//! Executes the instructions for private data (rules P1 to P13 in `docs/internals/private-data.md`). Each function
//! makes its checks in the order of the error table in P13.
//!
//! Organisations share a *collection* of records under signed *terms*. The contents stay in their *vaults* (off-chain
//! stores), and the chain has only a salted hash of each record, its *commitment*.

use crate::pending_state::{Draft, Outcome, ensure};
use quorate_types::crypto::check_registrable;
use quorate_types::ids::{
    AccountId, ChainId, CollectionId, Commitment, OrganisationId, Signature, TimestampMs,
};
use quorate_types::private::{
    CollectionEntry, CollectionHead, ErasureConsent, RecordEntry, StorageClaim, Terms, TermsSignature,
    TermsSignatures, VaultDescriptor, VaultSignature, VaultStatement, VaultsEntry,
};
use quorate_types::receipt::{Event, ExecutionError as Failure};
use quorate_types::state::{AccountStatus, PrivateReader, StateKey, StateReader, StateValue};

pub(super) fn terms_of(draft: &Draft<'_>, collection: CollectionId) -> Outcome<Terms> {
    Ok(draft.collection_entry(collection)?.ok_or(Failure::UnknownCollection)?.terms)
}

fn record_value(record: RecordEntry) -> Option<StateValue> {
    Some(StateValue::PrivateRecord(Box::new(record)))
}

pub(super) fn require(draft: &Draft<'_>, collection: CollectionId, commitment: Commitment) -> Outcome {
    match draft.record_entry(collection, commitment)? {
        Some(record) => ensure(record.is_current(draft.timestamp_ms), Failure::RecordNotCurrent),
        // A collection's head (the end of its record list) exists exactly if the collection does. Both outcomes of this
        // second read fail the transaction, so a transaction makes it at most once.
        None if draft.get(&StateKey::CollectionHead(collection))?.is_some() => {
            Err(Failure::UnknownRecord.into())
        }
        None => Err(Failure::UnknownCollection.into()),
    }
}

pub(super) fn set_vaults(
    draft: &mut Draft<'_>,
    descriptor: &VaultDescriptor,
    signature: Signature,
) -> Outcome {
    let organisation = descriptor.organisation;
    ensure(draft.organisation_entry(organisation)?.is_some(), Failure::UnknownOrganisation)?;
    ensure(descriptor.vaults.iter().all(|vault| check_registrable(vault.key).is_ok()), Failure::WeakKey)?;
    let stored = draft.vaults_entry(organisation)?.map_or(0, |entry| entry.descriptor.serial);
    ensure(descriptor.serial > stored, Failure::StaleVersion)?;
    ensure(descriptor.verify(draft.required_chain_id()?, &signature), Failure::BadSignature)?;
    let entry = Box::new(VaultsEntry { descriptor: descriptor.clone(), signature });
    draft.put(StateKey::Vaults(organisation), Some(StateValue::Vaults(entry)))?;
    draft.emit(Event::VaultsSet { organisation });
    Ok(())
}

pub(super) fn set_collection(
    draft: &mut Draft<'_>,
    actor: AccountId,
    collection: CollectionId,
    terms: &Terms,
    signatures: &TermsSignatures,
) -> Outcome {
    for member in terms.members.iter() {
        ensure(draft.organisation_entry(member.organisation)?.is_some(), Failure::UnknownOrganisation)?;
    }
    let stored = draft.collection_entry(collection)?;
    let previous = stored.as_ref().map(|entry| &entry.terms);
    ensure(previous.is_some() || terms.version == 1, Failure::UnknownCollection)?;
    ensure(terms.check(draft.timestamp_ms).is_ok(), Failure::BadTerms)?;
    ensure(terms.version > 1 || terms.id() == collection, Failure::BadTerms)?;
    ensure(terms.version - 1 == previous.map_or(0, |terms| terms.version), Failure::StaleVersion)?;
    ensure(draft.timestamp_ms <= terms.until_ms, Failure::SignaturesExpired)?;
    check_terms_signatures(draft.required_chain_id()?, collection, terms, previous, signatures)?;

    let entry =
        Box::new(CollectionEntry { terms: terms.clone(), signatures: signatures.clone(), payer: actor });
    let payer_before = stored.map(|entry| entry.payer);
    draft.put_paid(
        StateKey::Collection(collection),
        Some(StateValue::Collection(entry)),
        actor,
        payer_before,
    )?;
    if payer_before.is_none() {
        let head = StateValue::CollectionHead(CollectionHead::default());
        draft.put_paid(StateKey::CollectionHead(collection), Some(head), actor, None)?;
    }
    draft.emit(Event::CollectionSet { collection, version: terms.version });
    Ok(())
}

/// Checks that a private data collection's new terms (members and rules) are signed by all their member
/// organisations, by more than half of the previous members, and by nobody else (P3).
fn check_terms_signatures(
    chain: ChainId,
    collection: CollectionId,
    terms: &Terms,
    previous: Option<&Terms>,
    signatures: &[TermsSignature],
) -> Outcome {
    let is_in = |terms: &Terms, signed: &TermsSignature| terms.member(signed.organisation).is_some();
    for signed in signatures {
        let is_entitled = is_in(terms, signed) || previous.is_some_and(|previous| is_in(previous, signed));
        ensure(is_entitled && terms.verify(chain, collection, signed), Failure::BadSignature)?;
    }
    // Decoding has checked that the signers are distinct.
    let signers = |terms: &Terms| signatures.iter().filter(|signed| is_in(terms, signed)).count();
    let has_majority = previous.is_none_or(|previous| 2 * signers(previous) > previous.members.len());
    ensure(signers(terms) == terms.members.len() && has_majority, Failure::TooFewSignatures)
}

/// Checks that each signature was made by a current key of a vault (private data store) of one of the
/// collection's member organisations (P5).
fn check_vault_signatures(
    draft: &Draft<'_>,
    terms: &Terms,
    statement: &impl VaultStatement,
    signatures: &[VaultSignature],
) -> Outcome {
    let chain = draft.required_chain_id()?;
    for signed in signatures {
        ensure(terms.member(signed.organisation).is_some(), Failure::BadSignature)?;
        let vaults = draft.vaults_entry(signed.organisation)?.ok_or(Failure::BadSignature)?;
        ensure(statement.verify(chain, &vaults.descriptor, signed), Failure::BadSignature)?;
    }
    Ok(())
}

/// Checks that enough active member organisations, including the writer, have signed unexpired receipts for
/// storing a private record, and that the writer may write to the collection (P7).
pub(super) fn check_receipts(
    draft: &Draft<'_>,
    terms: &Terms,
    claim: &StorageClaim,
    writer: OrganisationId,
    receipts: &[VaultSignature],
) -> Outcome {
    ensure(draft.timestamp_ms <= claim.until_ms, Failure::SignaturesExpired)?;
    check_vault_signatures(draft, terms, claim, receipts)?;
    let mut active = Vec::with_capacity(receipts.len());
    for receipt in receipts {
        let organisation = draft.organisation_entry(receipt.organisation)?;
        if organisation.is_some_and(|organisation| organisation.status == AccountStatus::Active) {
            active.push(receipt.organisation);
        }
    }
    ensure(active.len() >= usize::from(terms.copies) && active.contains(&writer), Failure::TooFewSignatures)?;
    ensure(terms.member(writer).is_some_and(|member| member.writes), Failure::NotPermitted)
}

/// Adds a private record to the end of its collection, and marks the one that it replaces (P8, P9, P11).
pub(super) fn append(
    draft: &mut Draft<'_>,
    claim: &StorageClaim,
    writer: OrganisationId,
    lifetime_ms: u64,
) -> Outcome {
    let StorageClaim { collection, commitment, actor, replaces, .. } = *claim;
    ensure(draft.record_entry(collection, commitment)?.is_none(), Failure::RecordExists)?;
    if let Some(replaced) = replaces {
        let record = draft.record_entry(collection, replaced)?.ok_or(Failure::UnknownRecord)?;
        ensure(record.is_current(draft.timestamp_ms), Failure::RecordNotCurrent)?;
        let record = RecordEntry { replaced_by: commitment, ..record };
        draft.put(StateKey::PrivateRecord(collection, replaced), record_value(record))?;
    }
    let head = draft.collection_head(collection)?;
    let time_ms = draft.timestamp_ms;
    let record = RecordEntry {
        number: head.count.saturating_add(1),
        previous: head.last,
        writer,
        time_ms,
        expiry_ms: TimestampMs(if lifetime_ms == 0 { 0 } else { time_ms.0.saturating_add(lifetime_ms) }),
        replaced_by: Commitment::NONE,
        erased: false,
    };
    draft.put_paid(StateKey::PrivateRecord(collection, commitment), record_value(record), actor, None)?;
    let head = CollectionHead { count: record.number, last: commitment };
    draft.put(StateKey::CollectionHead(collection), Some(StateValue::CollectionHead(head)))?;
    draft.emit(Event::PrivatePut { collection, commitment });
    Ok(())
}

/// Marks a private record as erased. Repeating the instruction succeeds, but changes nothing and has no event
/// (P10).
pub(super) fn erase(
    draft: &mut Draft<'_>,
    collection: CollectionId,
    commitment: Commitment,
    signatures: &[VaultSignature],
) -> Outcome {
    let terms = terms_of(draft, collection)?;
    let consent = ErasureConsent { collection, version: terms.version, commitment };
    check_vault_signatures(draft, &terms, &consent, signatures)?;
    ensure(signatures.len() >= usize::from(terms.erasers), Failure::TooFewSignatures)?;
    let record = draft.record_entry(collection, commitment)?.ok_or(Failure::UnknownRecord)?;
    if !record.erased {
        let erased = record_value(RecordEntry { erased: true, ..record });
        draft.put(StateKey::PrivateRecord(collection, commitment), erased)?;
        draft.emit(Event::PrivateErased { collection, commitment });
    }
    Ok(())
}
