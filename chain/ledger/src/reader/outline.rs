//! Locates a block's transactions and receipts in its journal records, so that one of them can be read alone.
//!
//! Every failure here is `None`. The caller then reads the whole block, which reports the cause.

use super::TransactionRecord;
use crate::journal_records::{BODY, is_commit};
use crate::state_and_index_updates::BlockPlace;
use borsh::BorshDeserialize;
use quorate_journal::{self as journal, Position};
use quorate_types::block::{BlockResult, Header};
use quorate_types::certificate::{CommitCertificate, PATH_HEADERS_MAX};
use quorate_types::codec::{List, decode};
use quorate_types::ids::{BlockHash, Height};
use quorate_types::receipt::Receipt;
use quorate_types::transaction::Transaction;
use std::ops::Range;

/// The fields that precede the receipts in every kind of commit record.
type BeforeReceipts =
    (Height, BlockHash, Position, CommitCertificate, List<Header, 0, PATH_HEADERS_MAX>, BlockResult);

/// A block's header, and the locations of its transactions and receipts. It takes 12 bytes per transaction.
pub(super) struct Outline {
    pub(super) header: Header,
    transactions: Offsets,
    receipts: Offsets,
    /// The CRC-32 of each receipt, which in turn contains its transaction's hash.
    checksums: Vec<u32>,
}

impl Outline {
    /// Reads and verifies both records of a block. It decodes neither the transactions nor the state changes.
    pub(super) fn read(journal: &journal::Reader, place: BlockPlace) -> Option<Self> {
        let (_, body) = journal.read(place.body).ok().filter(|(kind, _)| *kind == BODY)?;
        let mut rest = &body[..];
        let header = Header::deserialize(&mut rest).ok()?;
        let transactions = Offsets::of_list(&body, rest, skip_transaction)?;

        let (_, commit) = journal.read(place.commit).ok().filter(|(kind, _)| is_commit(*kind))?;
        let mut rest = &commit[..];
        let (_, committed, ..) = BeforeReceipts::deserialize(&mut rest).ok()?;
        let receipts = Offsets::of_list(&commit, rest, skip_receipt)?;
        let checksums = receipts.items(&commit).map(crc32fast::hash).collect();

        let is_this_block = header.hash() == place.hash && committed == place.hash;
        is_this_block.then_some(Self { header, transactions, receipts, checksums })
    }

    /// Reads and verifies the transaction at an index in the block, and its receipt.
    pub(super) fn transaction(
        &self,
        journal: &journal::Reader,
        place: BlockPlace,
        index: u32,
    ) -> Option<TransactionRecord> {
        let at = index as usize;
        let receipt = journal.read_unverified(place.commit, self.receipts.range(at)?).ok()?;
        if crc32fast::hash(&receipt) != *self.checksums.get(at)? {
            return None;
        }
        let receipt: Receipt = decode(&receipt).ok()?;
        let transaction = journal.read_unverified(place.body, self.transactions.range(at)?).ok()?;
        let transaction: Transaction = decode(&transaction).ok()?;
        let is_intact = transaction.id() == receipt.transaction;
        is_intact.then_some(TransactionRecord { height: self.header.height, index, transaction, receipt })
    }

    pub(super) fn heap_bytes(&self) -> usize {
        size_of_val(&*self.transactions.0) + size_of_val(&*self.receipts.0) + size_of_val(&*self.checksums)
    }
}

/// The offset of each item of an encoded list in a record's payload, followed by the end of the last item.
struct Offsets(Box<[u32]>);

impl Offsets {
    /// Walks through the list at the start of `rest`, which is a suffix of `payload`. `skip` returns the bytes after an
    /// item.
    fn of_list(payload: &[u8], mut rest: &[u8], skip: fn(&[u8]) -> Option<&[u8]>) -> Option<Self> {
        let offset = |rest: &[u8]| u32::try_from(payload.len() - rest.len()).ok();
        let count = u32::deserialize(&mut rest).ok()?;
        let mut offsets = vec![offset(rest)?];
        for _ in 0..count {
            rest = skip(rest)?;
            offsets.push(offset(rest)?);
        }
        Some(Self(offsets.into()))
    }

    fn range(&self, index: usize) -> Option<Range<u32>> {
        Some(*self.0.get(index)?..*self.0.get(index + 1)?)
    }

    /// Returns the encoded items. `payload` must be the one in which these offsets were found.
    fn items<'a>(&self, payload: &'a [u8]) -> impl Iterator<Item = &'a [u8]> {
        self.0.windows(2).map(move |bounds| &payload[bounds[0] as usize..bounds[1] as usize])
    }
}

fn skip_transaction(mut bytes: &[u8]) -> Option<&[u8]> {
    let length = u32::deserialize(&mut bytes).ok()?;
    bytes.get(length as usize..)
}

/// Decodes a receipt to find its end, because it has no length prefix.
fn skip_receipt(mut bytes: &[u8]) -> Option<&[u8]> {
    Receipt::deserialize(&mut bytes).ok()?;
    Some(bytes)
}
