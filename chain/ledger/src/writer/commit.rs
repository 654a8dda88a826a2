//! Commits executed blocks.
//!
//! An *overlay* is a block that is executed but not committed, with its receipts and its version of the state.

use super::Ledger;
use super::speculative_execution::Overlay;
use crate::error::LedgerError;
use crate::journal_records::{CommitRef, length};
use crate::reader::CommittedBlock;
use crate::shared::Publication;
use crate::state_and_index_updates::{Commit, run_entries};
use crate::store::StoreCheckpoint;
use quorate_journal::Position;
use quorate_types::block::Header;
use quorate_types::certificate::{CommitCertificate, PATH_HEADERS_MAX, check_path};
use quorate_types::codec::List;
use quorate_types::ids::{BlockHash, Height, ResultHash};
use quorate_types::injected_bugs::InjectedBug;
use quorate_types::state::Version;
use std::sync::Arc;

/// Maximum number of blocks fetched from peers that share one journal sync. Unsynced blocks cannot be written to the store,
/// and the limit on the store's lag does not apply while there are any, so this bounds their memory.
const FETCHED_PER_SYNC: u64 = 32;
/// Journal bytes of unsynced blocks fetched from peers at which they are synced before another is added.
const FETCHED_BYTES_PER_SYNC: u64 = 1024 * 1024;

impl Ledger {
    /// Durably commits an executed child of the tip, by calling [`Self::settle`] and then [`Self::sync`].
    ///
    /// # Errors
    /// Returns the error of either call.
    pub fn commit(
        &mut self,
        hash: BlockHash,
        path: List<Header, 0, PATH_HEADERS_MAX>,
        certificate: CommitCertificate,
    ) -> Result<Arc<CommittedBlock>, LedgerError> {
        let committed = self.settle(hash, path, certificate)?;
        self.sync()?;
        Ok(committed)
    }

    /// Commits an executed child of the tip and makes it visible to readers, without waiting for the disk.
    ///
    /// The block becomes durable with the next [`Self::sync`], or before the next block is committed. A power
    /// loss therefore loses at most one block, which a quorum of validators holds with its prepared
    /// certificate and will present again (rule R47b in `docs/internals/protocol.md`). The last block of an epoch is durable
    /// when this call returns (R45).
    ///
    /// The caller must have verified the certificate's signatures. If the certificate is for a descendant,
    /// `path` holds the headers from the block's child to that descendant (R22).
    ///
    /// # Errors
    /// [`LedgerError::NotExecuted`], [`LedgerError::Certificate`] and [`LedgerError::Diverged`] change
    /// nothing, but the node must not vote after `Diverged` (R36). A full disk under the journal also changes
    /// nothing, and the call can be repeated once there is room. After any other error the node must stop.
    pub fn settle(
        &mut self,
        hash: BlockHash,
        path: List<Header, 0, PATH_HEADERS_MAX>,
        certificate: CommitCertificate,
    ) -> Result<Arc<CommittedBlock>, LedgerError> {
        self.shared.sync_commits()?;
        self.settle_fetched(hash, path, certificate)
    }

    /// Commits a block like [`Self::settle`], for a block that was fetched with its certificate. Several such
    /// blocks share one sync, because any that a power loss removes can be fetched again.
    ///
    /// # Errors
    /// Returns the same errors as `settle`.
    pub fn settle_fetched(
        &mut self,
        hash: BlockHash,
        path: List<Header, 0, PATH_HEADERS_MAX>,
        certificate: CommitCertificate,
    ) -> Result<Arc<CommittedBlock>, LedgerError> {
        self.bound_unsynced_commits()?;
        self.checkpoint_after_damage()?;
        let overlay = self.overlays.get(&hash).filter(|overlay| overlay.parent == self.tip.block);
        let overlay = overlay.ok_or(LedgerError::NotExecuted(hash))?;
        self.check_certified(hash, overlay, &path, &certificate)?;
        // Wait here, before anything is written, to bound the commits that are not in the store yet.
        self.write_behind.make_room()?;
        let before = self.shared.before(&overlay.version)?;
        let Some(overlay) = self.overlays.remove(&hash) else {
            return Err(LedgerError::NotExecuted(hash));
        };
        let write = |ledger: &mut Self| {
            let body = ledger.write_body(hash, &overlay.block)?;
            let record = record(hash, body, &overlay, (&path, &certificate));
            Ok::<_, LedgerError>((body, ledger.append_commit(&record, &overlay.block)?))
        };
        let workers = self.workers.for_items(overlay.receipts.len());
        let level = self.shared.options.index;
        let index = || run_entries(hash, &overlay.block, &overlay.receipts, level);
        let (runs, written) = workers.join(index, || write(self));
        let (body, (position, bytes)) = match written {
            Ok(written) => written,
            Err(error) => {
                self.overlays.insert(hash, overlay);
                return Err(error);
            }
        };
        let version = &overlay.version;
        let block = &overlay.block;
        let record = record(hash, body, &overlay, (&path, &certificate));
        self.context = overlay.context.clone();
        self.tip = self.tip.after(&block.header, &record);
        self.bodies.retain(|_, (at, _)| *at > record.height);
        self.version = Version::committed(version.tree().clone());
        self.rebase_overlays();
        let body = length(block);
        // Count the record twice, because the changes also go into the store, and the receipts add about
        // their size in indexes.
        self.written = body + 2 * bytes.saturating_sub(length(&(&path, &certificate)));
        self.journal_bytes += bytes + body;
        let publication = Publication {
            commit: Commit { record, position, block },
            runs,
            version,
            before,
            sync: self.journal.prepare_sync(),
            tip: self.tip.clone(),
            applied: self.applied(),
            journal_bytes: self.journal_bytes,
        };
        self.shared.publish(publication);
        if self.tip.ends_epoch && !InjectedBug::EndNotDurable.is_injected() {
            self.sync()?;
        }
        let Overlay { block, receipts, executed, .. } = overlay;
        let result = executed.result;
        let committed = Arc::new(CommittedBlock { block, result, certificate, path, receipts });
        self.reader.remember(&committed);
        Ok(committed)
    }

    /// Syncs the commits so far if no further block fetched from peers may share their sync.
    fn bound_unsynced_commits(&mut self) -> Result<(), LedgerError> {
        let commits = self.shared.inner().unsynced;
        let bytes = self.journal_bytes - self.synced_bytes;
        if commits == 0 || commits >= FETCHED_PER_SYNC || bytes >= FETCHED_BYTES_PER_SYNC {
            self.shared.sync_commits()?;
            self.synced_bytes = self.journal_bytes;
        }
        Ok(())
    }

    /// Estimates the bytes that the last commit writes to journal and store together, excluding its
    /// certificate. The result is 0 before the first commit since opening.
    #[must_use]
    pub const fn written(&self) -> u64 {
        self.written
    }

    /// Returns the checkpoint from which opening can start once the store holds everything up to the tip.
    pub(crate) fn applied(&self) -> StoreCheckpoint {
        let end = self.journal.end();
        let scan_from = self.bodies.values().map(|(_, position)| *position).min().unwrap_or(end).min(end);
        StoreCheckpoint { height: self.tip.height, scan_from, index: self.shared.options.index, state_lag: 0 }
    }

    /// Checks that the certificate proves this child of the tip, and that the certified result equals this
    /// node's result.
    fn check_certified(
        &self,
        hash: BlockHash,
        overlay: &Overlay,
        path: &[Header],
        certificate: &CommitCertificate,
    ) -> Result<(), LedgerError> {
        let header = &overlay.block.header;
        let certified = path.first().map_or(certificate.result_hash, |child| child.parent_result);
        let unfit = LedgerError::Certificate(hash);
        if check_path(header, certified, path, certificate).is_err() {
            return Err(unfit);
        }
        same_result(self.tip.height, self.tip.result.hash(), header.parent_result)?;
        same_result(header.height, overlay.executed.hash(), certified)?;
        let follows = header.height == self.tip.height.next() && header.epoch == self.tip.epoch;
        // The last block of an epoch has no child in that epoch, so it needs a certificate of its own (R45).
        let ended_before = overlay.executed.ends_epoch && !path.is_empty();
        if follows && !ended_before { Ok(()) } else { Err(unfit) }
    }
}

/// Builds the commit record of an executed block.
fn record<'a>(
    block: BlockHash,
    body: Position,
    overlay: &'a Overlay,
    (path, certificate): (&'a List<Header, 0, PATH_HEADERS_MAX>, &'a CommitCertificate),
) -> CommitRef<'a> {
    let Overlay { version, receipts, executed, .. } = overlay;
    CommitRef {
        height: overlay.height(),
        block,
        body,
        certificate,
        path,
        result: executed.result,
        receipts,
        changes: version.changes(),
    }
}

/// Fails with `Diverged` if this node's execution result differs from the certified one (R36).
fn same_result(height: Height, own: ResultHash, certified: ResultHash) -> Result<(), LedgerError> {
    if own == certified { Ok(()) } else { Err(LedgerError::Diverged { height, own, certified }) }
}
