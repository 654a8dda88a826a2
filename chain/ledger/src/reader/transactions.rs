//! Finds and proves single transactions.
//!
//! The index gives only a height and a position in the block. The first lookup in a block therefore reads the block's
//! records to make an [`Outline`], and further ones read only their own transaction and receipt.

use super::outline::Outline;
use super::{BlockCache, MerklePaths, Reader, TransactionRecord};
use crate::error::LedgerError;
use crate::locks::{Mutex, Rank};
use crate::state_and_index_updates::{BlockPlace, TransactionPlace};
use quorate_types::block::Header;
use quorate_types::certificate::CertifiedHeader;
use quorate_types::codec::encode;
use quorate_types::ids::{Height, TransactionId};
use quorate_types::proof::{Content, Proof};
use std::sync::Arc;

/// The data that is kept about the blocks in which transactions were recently looked up.
#[derive(Default)]
pub(super) struct LookupCaches {
    outlines: BlockCache<Outline>,
    provers: BlockCache<Prover>,
}

impl LookupCaches {
    pub(super) fn bytes(&self) -> usize {
        self.outlines.bytes() + self.provers.bytes()
    }
}

/// The data that the proofs of all transactions in a block share.
struct Prover {
    certified: CertifiedHeader,
    paths: Mutex<MerklePaths>,
}

impl Reader {
    /// Returns the ids that belong to no committed transaction, in their given order. It reads no block, and no page
    /// of the index twice. A transaction in a pruned block may or may not count as committed.
    ///
    /// # Errors
    /// Returns `NotIndexed` if this node keeps no transaction index, and otherwise fails if the index cannot be read.
    pub fn uncommitted(&self, ids: &[TransactionId]) -> Result<Vec<TransactionId>, LedgerError> {
        self.shared.unindexed(ids)
    }

    /// Returns the committed transaction with this id.
    ///
    /// # Errors
    /// Returns `NotIndexed` if this node keeps no transaction index, and otherwise fails if the journal or
    /// the store cannot be read.
    pub fn transaction(&self, id: TransactionId) -> Result<Option<TransactionRecord>, LedgerError> {
        Ok(self.indexed_transaction(id)?.filter(|found| found.transaction.id() == id))
    }

    /// Returns the committed native transaction that wraps the Ethereum transaction with this Keccak-256
    /// hash.
    ///
    /// # Errors
    /// Returns `NotIndexed` if this node keeps no transaction index, and otherwise fails if the journal or
    /// the store cannot be read.
    pub fn ethereum_transaction(
        &self,
        hash: quorate_types::Word,
    ) -> Result<Option<TransactionRecord>, LedgerError> {
        let key = TransactionId(hash.0);
        Ok(self.indexed_transaction(key)?.filter(|found| found.transaction.id() != key))
    }

    /// Looks up a key of the transaction index, which is a transaction id or an Ethereum transaction's hash.
    fn indexed_transaction(&self, id: TransactionId) -> Result<Option<TransactionRecord>, LedgerError> {
        let Some(place) = self.shared.transaction_place(id)? else { return Ok(None) };
        let found = match self.read_single(place)? {
            Some(found) => Some(found),
            None => match self.block(place.height)? {
                Some(committed) => committed.transaction(place.index),
                None => return Ok(None),
            },
        };
        let found = found.filter(|found| {
            let has_hash = |raw: &[u8]| quorate_types::Word::keccak(raw).0 == id.0;
            found.transaction.ethereum_raw().is_some_and(has_hash) || found.transaction.id() == id
        });
        found.map(Some).ok_or_else(|| {
            let what = format!("the index entry for the transaction {id} points to a different transaction");
            LedgerError::Damaged { height: place.height, what }
        })
    }

    /// Reads a transaction without decoding its block. Returns `None` if the whole block must be asked for instead,
    /// because it is in memory, pruned or damaged.
    fn read_single(&self, place: TransactionPlace) -> Result<Option<TransactionRecord>, LedgerError> {
        let TransactionPlace { height, index } = place;
        if self.recent_block(height).is_some() {
            return Ok(None);
        }
        let read = |block| self.outline(height, block)?.transaction(&self.shared.journal, block, index);
        let found = self.shared.read_block(height, |block| Ok(read(block)))?.flatten();
        if found.is_none() {
            // A repaired commit record can have another certificate, and therefore other offsets.
            self.lookups.outlines.remove(height);
        }
        Ok(found)
    }

    fn outline(&self, height: Height, block: BlockPlace) -> Option<Arc<Outline>> {
        self.lookups.outlines.get(height).or_else(|| {
            let outline = Outline::read(&self.shared.journal, block)?;
            let bytes = outline.heap_bytes();
            Some(self.lookups.outlines.insert(height, outline, bytes))
        })
    }

    /// Returns the header of a stored block if it is in memory, as it is after the lookup of one of its transactions.
    pub(super) fn cached_header(&self, height: Height) -> Option<Header> {
        if let Some(committed) = self.recent_block(height) {
            return Some(committed.block.header.clone());
        }
        let outline = self.lookups.outlines.get(height).filter(|_| height >= self.first_block())?;
        Some(outline.header.clone())
    }

    /// Proves a committed transaction and its receipt. Only the first proof in a block reads and hashes the whole
    /// block. Returns `None` if that block has been pruned.
    ///
    /// # Errors
    /// Fails if the journal or the store cannot be read.
    pub fn prove_transaction(&self, record: &TransactionRecord) -> Result<Option<Proof>, LedgerError> {
        let Some(prover) = self.prover(record.height)? else { return Ok(None) };
        let proven = prover.paths.lock().prove(record.clone());
        Ok(proven.map(|proven| Proof {
            block: prover.certified.clone(),
            content: Content::Transaction(Box::new(proven)),
        }))
    }

    fn prover(&self, height: Height) -> Result<Option<Arc<Prover>>, LedgerError> {
        if let Some(prover) = self.lookups.provers.get(height) {
            return Ok(Some(prover));
        }
        Ok(self.block(height)?.map(|committed| {
            let certified = committed.certified();
            let paths = MerklePaths::new(&committed);
            let bytes = encode(&certified).len() + paths.heap_bytes();
            let prover = Prover { certified, paths: Mutex::new(Rank::Blocks, paths) };
            self.lookups.provers.insert(height, prover, bytes)
        }))
    }
}
