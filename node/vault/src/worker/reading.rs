//! The vault's jobs that read the contents of private records, for the vault's own clients and for the members' vaults
//! (P16, P18, P25). Rules such as P16 are in `docs/internals/private-data.md`.

use super::Worker;
use crate::directory::Collection;
use crate::error::{Result, VaultError};
use crate::host::Transfer;
use crate::protocol::{Fetched, PART_BYTES_MAX, Payload, Refusal, Response};
use crate::store::{Erasure, Record};
use futures::future::BoxFuture;
use quorate_rpc_types::private::{
    ExportedRecord, Fields, PRIVATE_PAGE_MAX, PendingRecord, PrivateExportView, PrivateGet, PrivateList,
    PrivateListView, PrivateRecord, RecordState, UnexaminedRecord,
};
use quorate_types::codec::{Bytes, List, decode, encode};
use quorate_types::private::{Contents, Member};
use quorate_types::state::PrivateReader;
use quorate_types::{CollectionId, Commitment, Digest, PublicKey, TimestampMs};
use zeroize::Zeroizing;

/// Maximum number of records that one page of a search examines.
const EXAMINED_RECORDS_MAX: u64 = 5_000;
/// The number of stored bytes after which one page of a list or search examines no further record.
const EXAMINED_BYTES: u64 = 16 * 1024 * 1024;
/// The number of stored bytes after which one page of results returns no further record.
const PAGE_BYTES: u64 = 1024 * 1024;

/// A private record's commit time, or its deadline for being committed while it is pending, and its encoded
/// contents.
type Readable = (Option<TimestampMs>, Zeroizing<Vec<u8>>);

/// A response to another vault, which is ready once the node's audit log has the records in it.
type Audited = BoxFuture<'static, Response>;

fn not_shared() -> Audited {
    Box::pin(async { Response::Refused(Refusal::NotShared) })
}

fn unexamined(record: &Record, state: RecordState) -> UnexaminedRecord {
    let mut entry = UnexaminedRecord::default();
    (entry.number, entry.commitment, entry.state) = (record.number.unwrap_or(0), record.commitment, state);
    entry
}

impl Worker {
    /// Returns a record's contents if the record's state allows the vault to serve them. With `retained`,
    /// this includes an erased record that the vault keeps because its organisation had left the collection.
    fn served(&self, record: &mut Record, retained: bool) -> Result<Option<Contents>> {
        let is_served = match self.state_of(record) {
            RecordState::Available | RecordState::Pending => true,
            RecordState::Erased => {
                retained && record.erasure == Erasure::Retained && !record.is_expired(self.serving_time())
            }
            _ => false,
        };
        let encoded = if is_served { self.read(record)? } else { None };
        let undecodable =
            |_| VaultError::Storage(format!("the record {} cannot be decoded", record.commitment));
        encoded.map(|encoded| decode(&encoded).map_err(undecodable)).transpose()
    }

    /// Returns a private record's database row. For a collection that the organisation never belonged to,
    /// there is none.
    fn row(&self, id: CollectionId, commitment: Commitment) -> Result<Option<Record>> {
        match self.known_collection(id) {
            Err(VaultError::NotMember(_)) => Ok(None),
            collection => self.store.record(collection?.row, commitment),
        }
    }

    /// Returns a private record's state and metadata, without its fields.
    pub(super) fn describe(&self, id: CollectionId, commitment: Commitment) -> Result<PrivateRecord> {
        self.view(id, commitment, self.row(id, commitment)?.as_ref())
    }

    /// Builds a client's description of a private record from its database row and its entry in the latest
    /// chain state, which can be a block ahead of the row.
    fn view(
        &self,
        id: CollectionId,
        commitment: Commitment,
        record: Option<&Record>,
    ) -> Result<PrivateRecord> {
        let mut view = PrivateRecord::default();
        view.commitment = commitment;
        if let Some(record) = record {
            (view.state, view.writer) = (self.state_of(record), Some(record.writer));
            view.retained = record.erasure == Erasure::Retained && record.has_contents();
            view.erasure_signers =
                self.consents(id, record)?.iter().map(|signed| signed.organisation).collect();
        }
        let Some(entry) = self.host.record_entry(id, commitment)? else {
            view.pending = record.and_then(|record| record.claim).map(|claim| {
                let mut pending = PendingRecord::default();
                (pending.actor, pending.replaces, pending.until_ms) =
                    (claim.actor, claim.replaces, claim.until_ms);
                pending
            });
            return Ok(view);
        };
        let terms = self.directory.collections.get(&id).map(|collection| &collection.terms);
        let may_read = terms.is_some_and(|terms| terms.may_read(self.directory.own, entry.time_ms));
        view.state = match view.state {
            _ if entry.erased => RecordState::Erased,
            RecordState::Unknown | RecordState::Pending if entry.is_expired(self.serving_time()) => {
                RecordState::Expired
            }
            RecordState::Unknown if may_read => RecordState::NotFetched,
            RecordState::Unknown => RecordState::NotReadable,
            RecordState::Pending => RecordState::Available,
            state => state,
        };
        view.current = entry.is_current(self.serving_time()) && view.state != RecordState::Erased;
        (view.writer, view.number, view.time_ms) =
            (Some(entry.writer), Some(entry.number), Some(entry.time_ms));
        view.expiry_ms = (entry.expiry_ms != TimestampMs::ZERO).then_some(entry.expiry_ms);
        view.replaced_by = entry.replaced_by.some();
        Ok(view)
    }

    /// Describes a record, and returns its contents if the vault serves them.
    pub(crate) fn get(&self, call: &PrivateGet) -> Result<(PrivateRecord, Option<Contents>)> {
        let mut record = self.row(call.collection, call.commitment)?;
        let contents =
            record.as_mut().map(|record| self.served(record, call.retained)).transpose()?.flatten();
        let view = self.view(call.collection, call.commitment, record.as_ref())?;
        let is_served = matches!(view.state, RecordState::Available | RecordState::Pending) || view.retained;
        Ok((view, contents.filter(|_| is_served)))
    }

    /// Passes the records after `after` to `visit`, which returns whether the page has room for more. Returns
    /// the start of the next page.
    fn page(
        &self,
        id: CollectionId,
        after: u64,
        limit: u64,
        mut visit: impl FnMut(Record) -> Result<bool>,
    ) -> Result<Option<u64>> {
        let records = self.store.records_after(self.known_collection(id)?.row, after, limit + 1)?;
        let mut last = after;
        let mut bytes = 0;
        let mut has_room = true;
        for (examined, record) in (0..).zip(records) {
            if !has_room || examined == limit || bytes >= EXAMINED_BYTES {
                return Ok(Some(last));
            }
            (last, bytes) = (record.number.unwrap_or(last), bytes + record.bytes);
            has_room = visit(record)?;
        }
        Ok(None)
    }

    pub(crate) fn list(&self, call: &PrivateList) -> Result<PrivateListView> {
        let limit = call.limit.unwrap_or(100);
        if !(1..=PRIVATE_PAGE_MAX).contains(&limit) {
            return Err(VaultError::Invalid(format!("`limit` must be between 1 and {PRIVATE_PAGE_MAX}")));
        }
        let wanted = call.matching.as_ref().filter(|fields| !fields.0.is_empty());
        let is_match = |contents: &Contents| {
            wanted
                .iter()
                .flat_map(|fields| &fields.0)
                .all(|(name, value)| contents.value(name) == Some(&value.0))
        };
        let examined = if wanted.is_some() || call.current { EXAMINED_RECORDS_MAX } else { limit.into() };
        let mut page = PrivateListView::default();
        let mut bytes = 0;
        let next = self.page(call.collection, call.after, examined, |mut record| {
            let contents = self.served(&mut record, false)?;
            if contents.as_ref().is_none_or(is_match) {
                let mut view = self.view(call.collection, record.commitment, Some(&record))?;
                view.fields =
                    contents.filter(|_| view.state == RecordState::Available).as_ref().map(Fields::from);
                match view.fields {
                    _ if call.current && !view.current => {}
                    None if wanted.is_some() => page.unexamined.push(unexamined(&record, view.state)),
                    _ => {
                        bytes += record.bytes;
                        page.records.push(view);
                    }
                }
            }
            let has_room =
                page.records.len() < limit as usize && page.unexamined.len() < PRIVATE_PAGE_MAX as usize;
            Ok(has_room && bytes < PAGE_BYTES)
        })?;
        (page.next, page.height) = (next, self.tip.height);
        Ok(page)
    }

    /// Returns whether the vault should have a record whose contents it could not serve. That includes a damaged
    /// record that it cannot fetch again, because the organisation has left the collection, and a record that has
    /// expired only by the node's clock, which may be fast.
    fn is_lacking(&self, record: &Record) -> bool {
        // A record has a `slot`, which holds its encryption key, if its contents are stored.
        let is_kept = record.erasure != Erasure::Erased && !record.is_expired(self.tip.time_ms);
        self.state_at(record, self.tip.time_ms) == RecordState::NotFetched
            || (is_kept && record.slot.is_some())
    }

    pub(crate) fn export(&self, id: CollectionId, after: u64) -> Result<PrivateExportView> {
        let mut page = PrivateExportView::default();
        let mut bytes = 0;
        // This view names the versions of the terms and of the members' vault keys by which this vault decides who may read.
        let view = self.directory.view(self.chain, &self.known_collection(id)?.terms);
        let next = self.page(id, after, PRIVATE_PAGE_MAX.into(), |mut record| {
            if let Some(contents) = self.served(&mut record, true)? {
                let mut exported = ExportedRecord::default();
                (exported.commitment, exported.writer) = (record.commitment, record.writer);
                (exported.seed, exported.fields) = (Digest(*contents.seed()), Fields::from(&contents));
                exported.origin = Bytes::new(encode(&(&view, record.time_ms))).unwrap_or_default();
                page.records.push(exported);
                bytes += record.bytes;
            } else if self.is_lacking(&record) {
                page.missing.push(unexamined(&record, RecordState::NotFetched));
            }
            Ok(bytes < PAGE_BYTES)
        })?;
        page.next = next;
        Ok(page)
    }

    /// Returns the active member organisations of the collection for which the vault with the key `from`
    /// acts.
    fn readers(&self, collection: &Collection, from: PublicKey) -> Vec<Member> {
        let members = self.directory.members_with(&collection.terms, from);
        members.filter(|member| self.directory.is_active(member.organisation)).copied().collect()
    }

    /// Returns a record's time and encoded contents if one of the member organisations in `readers` may read
    /// them.
    fn read_for(
        &self,
        collection: &Collection,
        readers: &[Member],
        commitment: Commitment,
    ) -> Result<Option<Readable>> {
        let Some(mut record) = self.store.record(collection.row, commitment)? else { return Ok(None) };
        let may_read = match self.state_of(&record) {
            RecordState::Available => readers.iter().any(|member| Some(member.since_ms) <= record.time_ms),
            // Under later terms, the record has other readers and can no longer be committed.
            RecordState::Pending => {
                record.claim.is_some_and(|claim| claim.version == collection.terms.version)
            }
            _ => false,
        };
        let encoded = if may_read { self.read(&mut record)? } else { None };
        let time_ms = record.time_ms.or(record.claim.map(|claim| claim.until_ms));
        Ok(encoded.map(|encoded| (time_ms, encoded)))
    }

    /// Holds back a response until the node has recorded who receives these records.
    fn audited(
        &self,
        vault: PublicKey,
        readers: &[Member],
        collection: CollectionId,
        records: Vec<Commitment>,
        response: Response,
    ) -> Audited {
        if records.is_empty() {
            return Box::pin(async move { response });
        }
        let organisations = readers.iter().map(|member| member.organisation).collect();
        let recorded = self.host.record_transfer(Transfer { vault, organisations, collection, records });
        Box::pin(async move { if recorded.await { response } else { Response::Refused(Refusal::Failure) } })
    }

    /// Answers another vault's request for records, with as many of them as fit into one response.
    pub(crate) fn serve(
        &self,
        from: PublicKey,
        id: CollectionId,
        commitments: &[Commitment],
    ) -> Result<Audited> {
        let collection = self.shared_collection(id)?;
        let readers = self.readers(collection, from);
        if readers.is_empty() {
            return Ok(not_shared());
        }
        let mut answers = Vec::new();
        let mut sent = Vec::new();
        let mut room = PART_BYTES_MAX;
        for commitment in commitments {
            let Some((time_ms, encoded)) = self.read_for(collection, &readers, *commitment)? else {
                answers.push(Fetched::Absent);
                continue;
            };
            let Some(payload) = Payload::of(&encoded) else {
                answers.push(Fetched::Large(time_ms, u32::try_from(encoded.len()).unwrap_or(u32::MAX)));
                break;
            };
            let Some(left) = room.checked_sub(encoded.len()) else { break };
            room = left;
            answers.push(Fetched::Contents(time_ms, payload));
            sent.push(*commitment);
        }
        let view = self.directory.view(self.chain, &collection.terms);
        let response = Response::Records(view, List::new(answers).unwrap_or_default());
        Ok(self.audited(from, &readers, id, sent, response))
    }

    /// Answers another vault's request for the part of a large record that starts at `offset`.
    pub(crate) fn serve_part(
        &self,
        from: PublicKey,
        id: CollectionId,
        commitment: Commitment,
        offset: u32,
    ) -> Result<Audited> {
        let collection = self.shared_collection(id)?;
        let readers = self.readers(collection, from);
        let is_valid = !readers.is_empty() && (offset as usize).is_multiple_of(PART_BYTES_MAX);
        let encoded = if is_valid { self.read_for(collection, &readers, commitment)? } else { None };
        let rest = encoded.as_ref().and_then(|(_, encoded)| encoded.get(offset as usize..));
        let part = rest.and_then(|rest| Payload::of(&rest[..rest.len().min(PART_BYTES_MAX)]));
        let Some(part) = part else { return Ok(not_shared()) };
        Ok(self.audited(from, &readers, id, vec![commitment], Response::Part(part)))
    }
}
