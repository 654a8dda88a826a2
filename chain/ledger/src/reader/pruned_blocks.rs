//! What is still known of blocks that are pruned: the ends of epochs, and the headers up to a base.

use super::{Reader, another_block};
use crate::error::LedgerError;
use crate::journal_records::front;
use crate::snapshot::Shelf;
use quorate_types::certificate::CertifiedHeader;
use quorate_types::proof::EpochEnd;
use quorate_types::{Epoch, Header, Height};

impl Reader {
    /// The bases.
    #[must_use]
    pub fn shelf(&self) -> &Shelf {
        &self.shared.shelf
    }

    /// No block below this height is kept: 1 on an archive node. Right after a state transfer it is the one above the tip.
    #[must_use]
    pub fn first_block(&self) -> Height {
        self.shelf().first()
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
        let (from, end) = (self.shared.block_place(height).ok()??.commit, self.shared.journal.end());
        let segments = end.segment.saturating_sub(from.segment) * self.shared.options.segments.segment_bytes;
        Some((segments + end.offset).saturating_sub(from.offset))
    }

    /// Why there is no block at a height up to the tip.
    pub(crate) fn lacks(&self, height: Height) -> LedgerError {
        match self.first_block() {
            first if height < first => LedgerError::Pruned { first, last: self.tip().height },
            _ => LedgerError::Damaged { height, what: "the block is missing from the ledger".into() },
        }
    }

    /// The header of a block that is kept, or of one of the last 64 up to a base.
    ///
    /// # Errors
    /// When journal or store fail.
    pub fn header(&self, height: Height) -> Result<Option<Header>, LedgerError> {
        let kept = self.shared.read_block(height, |place| {
            let header: Header = front(&self.shared.journal.read(place.body)?.1, place.body)?;
            if header.hash() == place.hash { Ok(header) } else { Err(another_block(height, place.hash)) }
        })?;
        let noted = || {
            let bases = self.shelf().bases();
            bases.iter().flat_map(|base| base.note.headers()).find(|one| one.height == height).cloned()
        };
        Ok(kept.or_else(noted).filter(|_| height <= self.tip().height))
    }

    /// Header and result of a block that is kept, or of a base's, with what proves them.
    ///
    /// # Errors
    /// When journal or store fail.
    pub fn certified(&self, height: Height) -> Result<Option<CertifiedHeader>, LedgerError> {
        let noted = || self.shelf().at(height).filter(|_| height <= self.tip().height);
        let kept = self.block(height)?.map(|block| block.certified());
        Ok(kept.or_else(|| noted().map(|base| base.note.certified.clone())))
    }

    /// How an epoch ended (R46), whether its last block is kept or not; `None` if it goes on.
    ///
    /// # Errors
    /// When journal or store fail, or the end's own file is damaged.
    pub fn end_of(&self, epoch: Epoch) -> Result<Option<EpochEnd>, LedgerError> {
        let Some(next) = self.shared.epoch_start(epoch.next())? else { return Ok(None) };
        let last = match self.block(next.first.previous())? {
            Some(block) => block.certified(),
            None => self.shelf().needed_end(epoch)?.0,
        };
        Ok(Some(EpochEnd { last, validators: next.validators }))
    }
}
