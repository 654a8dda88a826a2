//! The handle through which clients and other vaults use a vault. Rules such as P24 are in
//! `docs/internals/private-data.md`.

use crate::checked::CheckedContents;
use crate::error::{Result, VaultError};
use crate::metrics::VaultMetrics;
use crate::peer_requests::{Allowances, answer};
use crate::protocol::{Request, Response, View};
use crate::shared::Shared;
use crate::status::{self, PolledStatus};
use crate::worker::{Source, Worker};
use crate::write;
use quorate_rpc_types::private::{
    CollectionStatus, ExportedRecord, Fields, ImportOutcome, PrivateErase, PrivateEraseView, PrivateExport,
    PrivateExportView, PrivateGet, PrivateImport, PrivateImportView, PrivateList, PrivateListView,
    PrivatePut, PrivatePutView, PrivateRecord, PrivateStatus, PrivateStatusView,
};
use quorate_types::codec::decode;
use quorate_types::private::{CONTENTS_BYTES_MAX, Contents};
use quorate_types::{CollectionId, OrganisationId, PublicKey};
use std::sync::Arc;
use tokio::sync::{Semaphore, SemaphorePermit};

/// Maximum number of clients' calls that are under way.
const CALLS_MAX: usize = 1_024;
/// Maximum number of concurrent client calls that read contents. Each may hold 5 MiB.
const READS_MAX: usize = 4;
/// Maximum bytes of the records that clients are writing at a time.
const WRITING_BYTES_MAX: usize = 4 * CONTENTS_BYTES_MAX;

/// The state behind every clone of a [`Vault`]. The semaphores enforce the three limits above.
pub(crate) struct Inner {
    pub(crate) shared: Shared,
    pub(crate) polled: PolledStatus,
    allowances: Allowances,
    calls: Semaphore,
    reads: Semaphore,
    writing_bytes: Semaphore,
}

/// A handle to a running vault, which stores an organisation's private records. It does not authenticate
/// clients, so the caller must check their API tokens (P24).
///
/// Every call on records fails with [`VaultError::CatchingUp`], [`VaultError::Busy`], [`VaultError::Storage`]
/// or [`VaultError::Stopped`] while the vault cannot work. `min_height` in a request is left to the caller.
#[derive(Clone, derive_more::Debug)]
#[debug("Vault {{ key: {:?}, .. }}", self.key())]
pub struct Vault(pub(crate) Arc<Inner>);

impl Vault {
    pub(crate) fn new(shared: Shared) -> Self {
        Self(Arc::new(Inner {
            shared,
            polled: PolledStatus::default(),
            allowances: Allowances::default(),
            calls: Semaphore::new(CALLS_MAX),
            reads: Semaphore::new(READS_MAX),
            writing_bytes: Semaphore::new(WRITING_BYTES_MAX),
        }))
    }

    /// Returns the organisation to which the vault belongs.
    #[must_use]
    pub fn organisation(&self) -> OrganisationId {
        self.0.shared.organisation
    }

    /// Returns the vault's public key.
    #[must_use]
    pub fn key(&self) -> PublicKey {
        self.0.shared.key
    }

    fn admit(&self) -> Result<SemaphorePermit<'_>> {
        self.0.calls.try_acquire().map_err(|_| VaultError::Busy)
    }

    async fn admit_read(&self) -> Result<[SemaphorePermit<'_>; 2]> {
        Ok([self.admit()?, self.0.reads.acquire().await.map_err(|_| VaultError::Stopped)?])
    }

    /// Stores a private record in as many members' vaults as its collection requires, and returns the
    /// transaction step (instruction) that commits it on the chain.
    ///
    /// # Errors
    /// Fails if the record is invalid, if the organisation may not write it, or if too few members store it.
    pub async fn put(&self, call: PrivatePut) -> Result<PrivatePutView> {
        let _call = self.admit()?;
        let bytes: usize = call.fields.0.values().map(|value| value.0.len()).sum();
        let bytes = u32::try_from(bytes.min(CONTENTS_BYTES_MAX)).unwrap_or(u32::MAX);
        let _bytes = self.0.writing_bytes.try_acquire_many(bytes).map_err(|_| VaultError::Busy)?;
        write::put(&self.0.shared, call).await
    }

    /// Returns the state of a record, and its fields if the vault serves them.
    ///
    /// # Errors
    /// Fails if the collection does not exist.
    pub async fn get(&self, call: PrivateGet) -> Result<PrivateRecord> {
        let (mut record, contents) = self.get_contents(call).await?;
        record.fields = contents.as_ref().map(Fields::from);
        Ok(record)
    }

    /// Returns a record like [`Self::get`], but with its contents in place of the fields, so that the caller
    /// can [open](Contents::open) them to prove chosen fields to an outsider (a disclosure).
    ///
    /// # Errors
    /// Fails if the collection does not exist.
    pub async fn get_contents(&self, call: PrivateGet) -> Result<(PrivateRecord, Option<Contents>)> {
        let _call = self.admit_read().await?;
        self.0.shared.read(move |worker| worker.get(&call)).await
    }

    /// Returns a page of a collection's records, or of those that match a search.
    ///
    /// # Errors
    /// Fails if the organisation has never been a member of the collection.
    pub async fn list(&self, call: PrivateList) -> Result<PrivateListView> {
        let _call = self.admit_read().await?;
        self.0.shared.read(move |worker| worker.list(&call)).await
    }

    /// Gives the organisation's consent to erasing a private record, and returns the transaction step
    /// (instruction) that erases it once enough members have agreed.
    ///
    /// # Errors
    /// Fails if the record is not committed, or if the organisation is not a member and does not ask to delete its copy.
    pub async fn erase(&self, call: PrivateErase) -> Result<PrivateEraseView> {
        let _call = self.admit()?;
        write::erase(&self.0.shared, call).await
    }

    /// Returns a page of a collection's records for a backup, with the random seeds from which their
    /// commitments can be recomputed.
    ///
    /// # Errors
    /// Fails if the organisation has never been a member of the collection.
    pub async fn export(&self, call: PrivateExport) -> Result<PrivateExportView> {
        let _call = self.admit_read().await?;
        self.0.shared.read(move |worker| worker.export(call.collection, call.after)).await
    }

    /// Restores exported records that the chain lists, and that are neither erased nor expired.
    ///
    /// # Errors
    /// Fails if the vault does not know the organisation as a present or former member of the collection.
    pub async fn import(&self, call: PrivateImport) -> Result<PrivateImportView> {
        let _call = self.admit_read().await?;
        let collection = call.collection;
        let check = |record: ExportedRecord| {
            let contents = record.fields.into_contents(record.seed.0).ok()?;
            let checked = CheckedContents::new(collection, record.writer, &contents);
            let (view, time_ms): (View, _) = decode(&record.origin).ok()?;
            (checked.commitment() == record.commitment).then_some((checked, view, time_ms))
        };
        let records: Vec<_> = call.records.into_inner().into_iter().map(check).collect();
        let restore = move |worker: &mut Worker| {
            worker.prepare_import(collection, records.iter().flatten().map(|(_, view, _)| view))?;
            let restore = |record: &Option<_>| match record {
                Some((contents, view, time_ms)) => worker.restore(contents, Source::Export(view), *time_ms),
                None => Ok(ImportOutcome::Invalid),
            };
            records.iter().map(restore).collect()
        };
        let mut view = PrivateImportView::default();
        view.outcomes = self.0.shared.write(restore).await?;
        Ok(view)
    }

    /// Returns the vault's state, and asks the members of the collections that are `visible` for theirs. It also works
    /// while the vault is catching up.
    ///
    /// # Errors
    /// Fails if the request names a collection of which the organisation has never been a member.
    pub async fn status(
        &self,
        call: PrivateStatus,
        visible: impl Fn(CollectionId) -> bool + Send + 'static,
    ) -> Result<PrivateStatusView> {
        let _call = self.admit()?;
        status::status(&self.0.shared, call, visible).await
    }

    /// Returns a collection's state as of the last poll of its members' vaults, which is a few seconds old.
    /// This call does not wait.
    #[must_use]
    pub fn last_status(&self, collection: CollectionId) -> Option<CollectionStatus> {
        self.0.polled.borrow().get(&collection).cloned()
    }

    /// Returns the numbers for metrics. This call does not wait.
    #[must_use]
    pub fn figures(&self) -> VaultMetrics {
        let shared = &self.0.shared;
        let mut metrics = shared.signals.metrics.borrow().clone();
        metrics.peers = shared.signals.peers.borrow().chunk_by(|a, b| a.key == b.key).count() as u64;
        metrics.connected = shared.transport.connected() as u64;
        metrics.ready &= !shared.messages.is_closed();
        metrics
    }

    /// Answers a request of another vault. The transport must have authenticated `from`.
    pub async fn answer(&self, from: PublicKey, request: Request) -> Response {
        answer(&self.0.shared, &self.0.allowances, from, request).await
    }
}
