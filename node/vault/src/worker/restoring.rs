//! The jobs that find and store the committed records which the vault lacks (P15, P20). Rules such as P15 are in
//! `docs/internals/private-data.md`.

use super::Worker;
use crate::checked::CheckedContents;
use crate::directory::Contact;
use crate::error::{Result, VaultError};
use crate::protocol::{FETCH_RECORDS_MAX, View};
use crate::store::{Erasure, Record};
use quorate_rpc_types::private::ImportOutcome;
use quorate_types::{CollectionId, PublicKey, TimestampMs};

/// A page of the records that the vault lacks, newest first, and the vaults that may have them.
pub(crate) struct MissingRecords {
    pub(crate) records: Vec<Record>,
    pub(crate) sources: Vec<PublicKey>,
}

/// The origin of a record's contents, which is a peer vault or an export, with the collection terms and vault
/// descriptors that this origin knew.
#[derive(Clone, Copy)]
pub(crate) enum Source<'a> {
    Vault(&'a View),
    /// An exported record that the operator imports. It may restore a record that the vault would not fetch
    /// from its peers.
    Export(&'a View),
}

impl Worker {
    /// Stores the contents of a committed record. `time_ms` is the record's time as the supplying vault or
    /// export reports it.
    pub(crate) fn restore(
        &self,
        contents: &CheckedContents,
        source: Source<'_>,
        time_ms: Option<TimestampMs>,
    ) -> Result<ImportOutcome> {
        let collection = self.known_collection(contents.collection())?;
        let stored = self
            .store
            .record(collection.row, contents.commitment())?
            .filter(|record| record.number.is_some());
        let Some(mut record) = stored else { return Ok(ImportOutcome::Unknown) };
        if record.erasure != Erasure::None {
            return Ok(ImportOutcome::Erased);
        }
        if record.is_expired(self.settled_time()) {
            return Ok(ImportOutcome::Expired);
        }
        if self.read(&mut record)?.is_some() {
            return Ok(ImportOutcome::AlreadyStored);
        }
        // A member may read only the records from its `since_ms` on. Storing the record under a later time than the
        // source's could therefore reveal it to more members.
        // This vault's verified descriptors (in `directory`) must be no older than those that the source knew (its `view`).
        // `covers` also demands the same collection terms, whereas `follows` accepts newer ones.
        let is_up_to_date = match source {
            Source::Vault(_) if !record.wanted => return Ok(ImportOutcome::Unknown),
            Source::Vault(view) => {
                record.time_ms <= time_ms && self.directory.covers(self.chain, &collection.terms, view)
            }
            Source::Export(view) => {
                record.time_ms = record.time_ms.min(time_ms);
                time_ms.is_some() && self.directory.follows(self.chain, collection, view)
            }
        };
        if !is_up_to_date {
            return Ok(ImportOutcome::Behind);
        }
        match self.check_space(record.writer, contents.encoded().len(), false) {
            Err(VaultError::StorageLimit(..) | VaultError::DiskFull) => return Ok(ImportOutcome::NoSpace),
            checked => checked?,
        }
        record.due_ms = record.expiry();
        self.store.save_with_contents(&mut record, contents)?;
        self.signals.count(|metrics| metrics.repaired_total += 1);
        Ok(ImportOutcome::Stored)
    }

    /// Prepares an import of exported private records. It looks up the vault descriptors that the exports
    /// name, because a former member among them may join the collection again.
    pub(crate) fn prepare_import<'a>(
        &mut self,
        id: CollectionId,
        views: impl Iterator<Item = &'a View>,
    ) -> Result<()> {
        self.known_collection(id)?;
        for named in views.flat_map(|view| view.descriptors.iter()).map(|descriptor| descriptor.organisation)
        {
            if !self.directory.organisations.contains_key(&named)
                && self.host.organisation_entry(named)?.is_some()
            {
                self.refresh(named)?;
            }
        }
        Ok(())
    }

    /// Returns the private data collections in which the vault lacks records that it may fetch from its
    /// peers.
    pub(crate) fn incomplete_collections(&self) -> Result<Vec<CollectionId>> {
        self.ready()?;
        let mut incomplete = Vec::new();
        for id in self.directory.collections.keys() {
            if let Ok(collection) = self.shared_collection(*id)
                && !self.store.wanted_before(collection.row, u64::MAX, 1)?.is_empty()
            {
                incomplete.push(*id);
            }
        }
        Ok(incomplete)
    }

    /// Returns the next page of missing records, which have numbers below `before`.
    pub(crate) fn wanted(&self, id: CollectionId, before: u64) -> Result<MissingRecords> {
        let collection = self.shared_collection(id)?;
        let records = self.store.wanted_before(collection.row, before, FETCH_RECORDS_MAX as u64)?;
        let members = self.directory.contacts(&collection.terms);
        let sources =
            members.iter().flat_map(Contact::keys).filter(|key| *key != self.directory.key).collect();
        Ok(MissingRecords { records, sources })
    }
}
