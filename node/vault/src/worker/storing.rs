//! The vault's jobs that store private records before they are committed: those that its own organisation writes, and
//! those that other members offer (P17, P19). Rules such as P17 are in `docs/internals/private-data.md`.

use super::Worker;
use super::restoring::Source;
use crate::checked::CheckedContents;
use crate::directory::Contact;
use crate::error::{Result, VaultError};
use crate::protocol::{Offer, Refusal, View};
use crate::settings::millis;
use crate::store::{Record, charged_bytes};
use quorate_rpc_types::private::RecordState;
use quorate_types::private::{StorageClaim, VaultSignature, VaultStatement};
use quorate_types::{AccountId, CollectionId, Commitment, OrganisationId, PublicKey, TimestampMs};

/// The default time for which the vaults' signed receipts for storing a new record are valid, and within
/// which the record must be committed, in milliseconds.
const DEFAULT_DEADLINE_MS: u64 = 3_600_000;
/// The time after a member has replaced its vault descriptor during which a writer prefers other members'
/// storage receipts, in milliseconds.
const UNSETTLED_MS: u64 = 24 * 3_600_000;

/// The storage claim that a collection's members must sign to confirm that they hold a new private record,
/// and the members to ask.
pub(crate) struct WritePlan {
    pub(crate) claim: StorageClaim,
    pub(crate) copies: usize,
    pub(crate) members: Vec<Contact>,
    /// The versions of the collection's terms (members and rules) and of the members' vault descriptors that this vault
    /// knows. Another vault stores the record only if it has the same terms, and no older descriptor.
    pub(crate) view: View,
    /// The members that have just replaced their vault descriptors (key lists). Another replacement would
    /// invalidate the storage receipts that they sign.
    pub(crate) unsettled: Vec<OrganisationId>,
}

impl Worker {
    /// Checks a new private record that the vault's own organisation wants to write. The record must then be
    /// passed to [`Self::hold`].
    pub(crate) fn plan_write(
        &self,
        record: &CheckedContents,
        actor: AccountId,
        replaces: Option<Commitment>,
        until_ms: Option<TimestampMs>,
    ) -> Result<WritePlan> {
        let id = record.collection();
        let own = self.directory.own;
        let terms = &self.shared_collection(id)?.terms;
        if !terms.member(own).is_some_and(|member| member.writes) {
            return Err(VaultError::NotWriter(id));
        }
        if !self.directory.is_active(own) {
            return Err(VaultError::Frozen);
        }
        replaces.map(|commitment| self.check_replaceable(id, commitment)).transpose()?;
        let now = self.serving_time();
        let latest = self.latest_deadline();
        let until_ms = until_ms.unwrap_or(TimestampMs(now.0.saturating_add(DEFAULT_DEADLINE_MS)).min(latest));
        if until_ms <= now || until_ms > latest {
            let from = now.utc();
            return Err(VaultError::Invalid(if now < latest {
                format!("the deadline `until_ms` must be between {from} and {}", latest.utc())
            } else {
                format!(
                    "no deadline is possible, because the latest block has the time {from}. Check this node's clock"
                )
            }));
        }
        self.check_space(own, record.encoded().len(), true)?;
        let version = terms.version;
        let commitment = record.commitment();
        let claim = StorageClaim { collection: id, version, commitment, actor, replaces, until_ms };
        let members = self.directory.contacts(terms);
        let view = self.directory.view(self.chain, terms);
        let is_recent = |replaced_ms: TimestampMs| replaced_ms.0.abs_diff(self.host.now().0) < UNSETTLED_MS;
        let unsettled = members
            .iter()
            .filter(|one| one.details.replaced_ms.is_some_and(is_recent))
            .map(|one| one.id)
            .collect();
        Ok(WritePlan { claim, copies: terms.copies.into(), members, view, unsettled })
    }

    /// Checks that a new record may replace this one. A pending record is accepted too, because one
    /// transaction can commit a record and its replacement.
    fn check_replaceable(&self, id: CollectionId, commitment: Commitment) -> Result<()> {
        let record = self.describe(id, commitment)?;
        match record.state {
            _ if record.replaced_by.is_some() => Err(VaultError::Replaced(commitment)),
            state @ (RecordState::Unknown | RecordState::Erased | RecordState::Expired) => {
                Err(VaultError::Record { commitment, state })
            }
            _ => Ok(()),
        }
    }

    /// Returns the latest deadline for committing a pending record that the vault accepts. It bounds the
    /// record's timestamp, so the block time must not affect it.
    fn latest_deadline(&self) -> TimestampMs {
        TimestampMs(self.host.now().0.saturating_add(millis(self.settings.deadline_max)))
    }

    pub(super) fn check_space(
        &self,
        writer: OrganisationId,
        contents_bytes: usize,
        is_pending: bool,
    ) -> Result<()> {
        let totals = self.store.totals_of_writer(writer)?;
        let bytes = charged_bytes(contents_bytes);
        if totals.bytes.saturating_add(bytes) > self.settings.writer_bytes_max {
            return Err(VaultError::StorageLimit(writer, "writer_bytes_max"));
        }
        let excess =
            totals.pending_bytes.saturating_add(bytes).saturating_sub(self.settings.pending_bytes_max);
        // Records whose blocks a disaster recovery has lost (orphaned ones) stay pending without a deadline. They do not
        // count, because they would use up the quota for ever.
        if is_pending && excess > 0 && excess > self.store.orphaned_bytes(writer)? {
            return Err(VaultError::StorageLimit(writer, "pending_bytes_max"));
        }
        // The database's log holds a second copy for a while.
        let needed = self.settings.reserve_bytes.saturating_add(2 * bytes);
        if self.store.free_bytes()? < needed { Err(VaultError::DiskFull) } else { Ok(()) }
    }

    /// Stores an uncommitted private record until its deadline, and signs the storage receipt. The caller
    /// must sync this change to disk before it replies.
    pub(crate) fn hold(&self, claim: &StorageClaim, contents: &CheckedContents) -> Result<VaultSignature> {
        let row = self.shared_collection(claim.collection)?.row;
        let stored = self.store.record(row, claim.commitment)?;
        let mut record = stored.unwrap_or_else(|| Record::new(row, claim.commitment, contents.writer()));
        let is_stored = self.read(&mut record)?.is_some();
        record.claim = Some(*claim);
        // `due_ms` is the time from which the contents are deleted. A repeated offer must not shorten an earlier receipt's term.
        record.due_ms = record.due_ms.max(Some(claim.until_ms.next()));
        if is_stored {
            self.store.save(&mut record)?;
        } else {
            self.store.save_with_contents(&mut record, contents)?;
        }
        self.signals.count(|metrics| metrics.receipts_total += 1);
        self.sign(claim)
    }

    pub(super) fn sign(&self, statement: &impl VaultStatement) -> Result<VaultSignature> {
        let signed = statement.sign(self.chain, self.directory.own_descriptor()?, &self.settings.key);
        signed.ok_or(VaultError::KeyNotPublished(self.directory.key))
    }

    /// Deletes a record of a failed write. It cannot be committed, because the writer's own storage receipt,
    /// which the transaction needs, never left this vault.
    pub(crate) fn abandon(&self, claim: &StorageClaim) -> Result<()> {
        let stored = self.store.record(self.known_collection(claim.collection)?.row, claim.commitment)?;
        let Some(record) = stored.filter(|record| record.number.is_none()) else { return Ok(()) };
        let mut records = [record];
        self.store.destroy_contents(&mut records)?;
        self.store.remove(&records[0])
    }

    /// Checks whether the vault with the key `from` may ask this vault to store this new private record.
    /// Returns the refusal if it may not.
    pub(crate) fn check_offer(&self, from: PublicKey, offer: &Offer) -> Result<Option<Refusal>> {
        let Offer { claim, writer, bytes, .. } = *offer;
        let collection = self.shared_collection(claim.collection)?;
        let terms = &collection.terms;
        let directory = &self.directory;
        let is_writer = terms.member(writer).is_some_and(|member| member.writes)
            && directory.is_active(writer)
            && directory.lists(writer, from);
        let record = self.store.record(collection.row, claim.commitment)?;
        Ok(Some(match record {
            _ if !is_writer => Refusal::NotShared,
            Some(record) if record.time_ms.is_some() => Refusal::Committed,
            _ if claim.version > terms.version => Refusal::CatchingUp,
            _ if claim.version < terms.version => Refusal::TermsChanged,
            _ if !directory.covers(self.chain, terms, &offer.view) => Refusal::CatchingUp,
            _ if !(self.tip.time_ms..=self.latest_deadline()).contains(&claim.until_ms) => Refusal::Deadline,
            _ => return self.check_space(writer, bytes as usize, true).map(|()| None),
        }))
    }

    /// Stores a new private record that another member has offered, and signs a storage receipt for it. The
    /// caller must sync this change to disk before it replies.
    pub(crate) fn accept_offer(
        &self,
        from: PublicKey,
        offer: &Offer,
        contents: &CheckedContents,
    ) -> Result<Result<VaultSignature, Refusal>> {
        match self.check_offer(from, offer)? {
            None => self.hold(&offer.claim, contents).map(Ok),
            // The writer had enough receipts without this one, and the record was committed before the offer arrived.
            Some(Refusal::Committed) => self
                .restore(contents, Source::Vault(&offer.view), Some(offer.claim.until_ms))
                .map(|_| Err(Refusal::Committed)),
            Some(refusal) => Ok(Err(refusal)),
        }
    }
}
