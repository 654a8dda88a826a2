//! The vault's jobs that give, receive and collect the member organisations' consent to erase a private record (P10,
//! P23). Rules such as P10 are in `docs/internals/private-data.md`.

use super::Worker;
use crate::directory::Contact;
use crate::error::{Result, VaultError};
use crate::protocol::{Refusal, Response};
use crate::store::{Erasure, Record};
use quorate_rpc_types::private::{PrivateEraseView, RecordState};
use quorate_types::codec::List;
use quorate_types::private::{ErasureConsent, VaultSignature, VaultStatement};
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, Commitment, Instruction, PublicKey};
use std::collections::BTreeMap;

/// This vault's consent to erasing a private record, and the member organisations to send it to.
pub(crate) struct ErasurePlan {
    pub(crate) consent: ErasureConsent,
    pub(crate) signature: VaultSignature,
    pub(crate) members: Vec<Contact>,
}

/// The result of an operator's request to erase a record.
pub(crate) enum Consent {
    Given(Box<ErasurePlan>),
    /// The request needs no signed consent to an erasure. `deleted` tells whether the vault has deleted its
    /// own copy of the record instead.
    NotNeeded {
        deleted: bool,
    },
}

impl Worker {
    /// Returns whether the chain lists this private record as committed and not erased. The vault's own
    /// database row cannot answer that, because disaster recovery can lose the block that committed or erased
    /// a record.
    fn needs_erasure(&self, id: CollectionId, commitment: Commitment) -> Result<bool> {
        Ok(self.host.record_entry(id, commitment)?.is_some_and(|entry| !entry.erased))
    }

    /// Returns the database row of a private record that was committed on this chain or on the chain before a
    /// disaster recovery.
    fn committed(&self, id: CollectionId, commitment: Commitment) -> Result<Record> {
        match self.store.record(self.known_collection(id)?.row, commitment)? {
            Some(record) if record.time_ms.is_some() => Ok(record),
            record => {
                let state = record.map_or(RecordState::Unknown, |record| self.state_of(&record));
                Err(VaultError::Record { commitment, state })
            }
        }
    }

    /// Records the operator's consent to erase a private record, unless the chain has already erased it.
    /// Deletes the vault's own copy instead if the organisation has left the collection, or if a disaster
    /// recovery has lost the record's block. The caller must sync this change to disk before it replies.
    pub(crate) fn consent(
        &self,
        id: CollectionId,
        commitment: Commitment,
        own_copy: bool,
    ) -> Result<Consent> {
        let mut record = self.committed(id, commitment)?;
        let is_member = self.directory.is_member(&self.known_collection(id)?.terms);
        // `number` is the record's position on this chain, so a record whose block was lost has none. `own_copy` is set if
        // the operator has asked to delete only this vault's copy.
        let is_live = record.number.is_some() && record.erasure == Erasure::None;
        match (is_member, own_copy) {
            // Consent must never turn into a deletion, because the node may not know yet that the organisation has rejoined.
            (false, false) if is_live => return Err(VaultError::NotMember(id)),
            (true, true) => {
                let problem = "a member cannot delete only its own copy, because its vault would fetch the record again";
                return Err(VaultError::Invalid(problem.to_owned()));
            }
            _ => {}
        }
        if !is_member || record.number.is_none() {
            let deleted = self.store.destroy_contents(std::slice::from_mut(&mut record))?;
            self.signals.count(|metrics| metrics.deleted_total += deleted as u64);
            if record.erasure == Erasure::Retained || record.number.is_none() {
                record.erasure = Erasure::Erased;
            }
            record.due_ms = None;
            return self.store.save(&mut record).map(|()| Consent::NotNeeded { deleted: deleted > 0 });
        }
        if !self.needs_erasure(id, commitment)? {
            return Ok(Consent::NotNeeded { deleted: false });
        }
        let terms = &self.shared_collection(id)?.terms;
        let consent = ErasureConsent { collection: id, version: terms.version, commitment };
        let signature = self.sign(&consent)?;
        self.store.save_own_consent(&record, self.directory.own)?;
        Ok(Consent::Given(Box::new(ErasurePlan {
            consent,
            signature,
            members: self.directory.contacts(terms),
        })))
    }

    fn is_valid(&self, consent: &ErasureConsent, signed: &VaultSignature) -> bool {
        let descriptor = self.directory.descriptor(signed.organisation);
        descriptor.is_some_and(|descriptor| consent.verify(self.chain, descriptor, signed))
    }

    /// Stores the consent to an erasure from the vault with the key `from`, and responds with this vault's
    /// own consent, if it has been given.
    pub(crate) fn receive_consent(
        &self,
        from: PublicKey,
        consent: &ErasureConsent,
        signed: &VaultSignature,
    ) -> Result<Response> {
        let collection = self.shared_collection(consent.collection)?;
        let terms = &collection.terms;
        let is_member =
            terms.member(signed.organisation).is_some() && self.directory.lists(signed.organisation, from);
        let record =
            self.store.record(collection.row, consent.commitment)?.filter(|record| record.number.is_some());
        Ok(Response::Refused(match record {
            _ if !is_member => Refusal::NotShared,
            _ if consent.version < terms.version => Refusal::TermsChanged,
            None => Refusal::CatchingUp,
            _ if consent.version > terms.version => Refusal::CatchingUp,
            _ if !self.needs_erasure(consent.collection, consent.commitment)? => Refusal::Committed,
            _ if !self.is_valid(consent, signed) => Refusal::Invalid,
            Some(record) => {
                self.store.save_consent(&record, signed)?;
                // The store lists this vault's own consent as `None`, and it is signed when it is needed.
                let has_agreed = self.store.consents(&record)?.contains(&None);
                return Ok(Response::Consent(has_agreed.then(|| self.sign(consent)).transpose()?));
            }
        }))
    }

    /// Returns one signature for each member that has agreed to erase the record, in ascending order of
    /// organisation. Signatures of revoked keys are left out.
    pub(super) fn consents(&self, id: CollectionId, record: &Record) -> Result<Vec<VaultSignature>> {
        let Ok(collection) = self.directory.shared(id) else { return Ok(Vec::new()) };
        let consent = ErasureConsent {
            collection: id,
            version: collection.terms.version,
            commitment: record.commitment,
        };
        let mut valid = BTreeMap::new();
        for stored in self.store.consents(record)? {
            let signed = stored.map_or_else(|| self.sign(&consent), Ok)?;
            if self.is_valid(&consent, &signed) {
                valid.entry(signed.organisation).or_insert(signed);
            }
        }
        Ok(valid.into_values().collect())
    }

    /// Returns the consent to an erasure that the vault has collected, with the erasing instruction if enough
    /// members agree.
    pub(crate) fn erasure(&self, id: CollectionId, commitment: Commitment) -> Result<PrivateEraseView> {
        let record = self.committed(id, commitment)?;
        let mut signatures = self.consents(id, &record)?;
        let mut view = PrivateEraseView::default();
        view.erased = !self.needs_erasure(id, commitment)?;
        view.needed = self.known_collection(id)?.terms.erasers;
        view.signers = signatures.iter().map(|signed| signed.organisation).collect();
        if signatures.len() >= view.needed.into() {
            signatures.truncate(view.needed.into());
            let step =
                |signatures| Instruction::ErasePrivate { collection: id, commitment, signatures }.into();
            view.step = List::new(signatures).ok().map(step);
        }
        Ok(view)
    }
}
