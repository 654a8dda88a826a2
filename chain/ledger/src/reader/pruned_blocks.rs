//! Reads the data that remains after pruning: the last header of each epoch, and the headers stored with
//! state snapshots.

use super::{Reader, another_block};
use crate::error::{LedgerError, missing_block};
use crate::journal_records::decode_front;
use crate::snapshot::SnapshotCatalog;
use quorate_types::certificate::CertifiedHeader;
use quorate_types::proof::EpochEnd;
use quorate_types::{Epoch, Header, Height};

impl Reader {
    /// Returns the ledger's catalog of state snapshots.
    #[must_use]
    pub fn snapshot_catalog(&self) -> &SnapshotCatalog {
        &self.shared.catalog
    }

    /// Returns the lowest height whose block is kept, which is 1 on an archive node. Right after a state
    /// sync, it is the height above the tip.
    #[must_use]
    pub fn first_block(&self) -> Height {
        self.snapshot_catalog().first()
    }

    /// Returns the size of the journal's files. This call does no I/O.
    #[must_use]
    pub fn journal_size(&self) -> quorate_journal::Size {
        self.shared.journal.size()
    }

    /// Returns roughly how many bytes have been appended to the journal since a block, or `None` if that block is not
    /// kept. The bytes are counted before compression, so they are an upper bound for the space on disk.
    #[must_use]
    pub fn bytes_since(&self, height: Height) -> Option<u64> {
        let from = self.shared.block_place(height).ok()??.commit;
        Some(self.shared.journal.bytes_since(from))
    }

    /// Returns the error for a missing block at or below the tip: `Pruned` if it was pruned, and `Damaged`
    /// otherwise.
    pub(crate) fn lacks(&self, height: Height) -> LedgerError {
        match self.first_block() {
            first if height < first => LedgerError::Pruned { first, last: self.tip().height },
            _ => missing_block(height),
        }
    }

    /// Returns the header of a stored block, or of one of the last 64 blocks up to a state snapshot.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read.
    pub fn header(&self, height: Height) -> Result<Option<Header>, LedgerError> {
        if let Some(header) = self.cached_header(height).filter(|_| height <= self.tip().height) {
            return Ok(Some(header));
        }
        let kept = self.shared.read_block(height, |place| {
            let header: Header = decode_front(&self.shared.journal.read(place.body)?.1, place.body)?;
            if header.hash() == place.hash { Ok(header) } else { Err(another_block(height, place.hash)) }
        })?;
        let from_snapshot = || {
            let snapshots = self.snapshot_catalog().snapshots();
            snapshots
                .iter()
                .flat_map(|snapshot| snapshot.manifest.headers())
                .find(|one| one.height == height)
                .cloned()
        };
        Ok(kept.or_else(from_snapshot).filter(|_| height <= self.tip().height))
    }

    /// Returns the header, result and certificate of a stored block, or of the block at a state snapshot's
    /// height.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read.
    pub fn certified(&self, height: Height) -> Result<Option<CertifiedHeader>, LedgerError> {
        let from_snapshot = || self.snapshot_catalog().at(height).filter(|_| height <= self.tip().height);
        let kept = self.block(height)?.map(|block| block.certified());
        Ok(kept.or_else(|| from_snapshot().map(|snapshot| snapshot.manifest.certified.clone())))
    }

    /// Returns the certified last header of an epoch and the next validator set (rule R46 in `docs/internals/protocol.md`),
    /// even if the block is pruned. Returns `None` if the epoch has not ended.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read, or if the file that records the epoch's end is
    /// damaged.
    pub fn end_of(&self, epoch: Epoch) -> Result<Option<EpochEnd>, LedgerError> {
        let Some(next) = self.shared.epoch_start(epoch.next())? else { return Ok(None) };
        let last = match self.block(next.first.previous()) {
            Ok(Some(block)) => block.certified(),
            Ok(None) => self.snapshot_catalog().needed_end(epoch)?.0,
            // The state snapshots keep a second copy, with which a node can start while it repairs the block.
            Err(error) => {
                self.snapshot_catalog().end(epoch)?.filter(|(_, set)| *set == next.validators).ok_or(error)?.0
            }
        };
        Ok(Some(EpochEnd { last, validators: next.validators }))
    }
}
