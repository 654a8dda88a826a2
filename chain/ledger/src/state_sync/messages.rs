//! What a node asks a source, and the answers. An empty one says that the source does not have it, or not whole.

use crate::error::LedgerError;
use crate::reader::Reader;
use crate::snapshot::{BaseId, End, Row, Shelf};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, encode};
use quorate_types::{Epoch, Header, Height};

/// Bases of an offer: two, and one that is about to replace the older.
const OFFERED: usize = 3;
const PAGE_ENDS: usize = 32;
const PAGE_HEADERS: usize = 512;
const PAGE_ROWS: usize = 8_192;

/// Answer to [`Ask::Ends`].
pub(super) type Ends = List<End, 1, PAGE_ENDS>;
/// Answer to [`Ask::Headers`].
pub(super) type Headers = List<Header, 1, PAGE_HEADERS>;
/// Answer to [`Ask::Table`].
pub(super) type Rows = List<Row, 1, PAGE_ROWS>;

/// What is asked about bases. No answer has much more than 1 MiB.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
#[non_exhaustive]
pub enum Ask {
    /// An [`Offer`].
    Offer = 1,
    /// The ends of epochs from this one on.
    Ends(Epoch) = 2,
    /// What certifies the base of a height.
    Note(Height) = 3,
    /// The first block of an epoch, certified, and the epoch's validators.
    Opening(Epoch) = 4,
    /// Headers from this height downward.
    Headers(Height) = 5,
    /// The rows of a base's table from this one on.
    Table(Height, u32) = 6,
    /// A range of a base, by its row.
    Range(Height, u32) = 7,
}

/// What a node says that it has.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Offer {
    /// Its first block.
    pub first: Height,
    /// Its bases, the newest first. Of a damaged one it still has most ranges.
    pub bases: List<BaseId, 0, OFFERED>,
}

fn page<T: BorshSerialize>(items: &[T]) -> Option<Vec<u8>> {
    (!items.is_empty()).then(|| encode(&items))
}

/// What cannot be read is not served.
fn served(found: Result<Option<Vec<u8>>, LedgerError>) -> Vec<u8> {
    found
        .inspect_err(|error| tracing::debug!(%error, "cannot answer a request for state snapshot data"))
        .ok()
        .flatten()
        .unwrap_or_default()
}

impl Shelf {
    /// Answers without blocks, as a node does whose ledger does not open.
    #[must_use]
    pub fn answer(&self, ask: Ask) -> Vec<u8> {
        served(self.find(ask))
    }

    pub(crate) fn find(&self, ask: Ask) -> Result<Option<Vec<u8>>, LedgerError> {
        match ask {
            Ask::Offer => {
                let bases = self.bases().iter().rev().take(OFFERED).map(|base| base.id).collect();
                Ok(List::new(bases).ok().map(|bases| encode(&Offer { first: self.first(), bases })))
            }
            Ask::Ends(from) => {
                let ends = (from.0..u64::MAX).take(PAGE_ENDS).map_while(|at| self.end(Epoch(at)).transpose());
                Ok(page(&ends.collect::<Result<Vec<_>, _>>()?))
            }
            Ask::Note(height) => Ok(self.at(height).map(|base| encode(&base.note))),
            Ask::Table(height, row) | Ask::Range(height, row) => {
                let Some(base) = self.at(height).filter(|base| row < base.id.ranges) else { return Ok(None) };
                base.judge(self.file(&base).and_then(|file| match ask {
                    Ask::Range(..) => file.range(row).map(Some),
                    _ => Ok(file.table()?[row as usize..].chunks(PAGE_ROWS).next().and_then(page)),
                }))
            }
            Ask::Opening(_) | Ask::Headers(_) => Ok(None),
        }
    }
}

impl Reader {
    /// Answers a peer that takes a base. Whatever is sent was checked as it was read.
    #[must_use]
    pub fn answer(&self, ask: Ask) -> Vec<u8> {
        served(self.find(ask))
    }

    fn find(&self, ask: Ask) -> Result<Option<Vec<u8>>, LedgerError> {
        match ask {
            Ask::Opening(epoch) => {
                let Some(end) = self.end_of(epoch.previous())? else { return Ok(None) };
                Ok(self
                    .certified(end.last.header.height.next())?
                    .map(|first| encode(&(first, end.validators))))
            }
            Ask::Headers(top) => {
                let headers =
                    (1..=top.0).rev().take(PAGE_HEADERS).map_while(|at| self.header(Height(at)).transpose());
                Ok(page(&headers.collect::<Result<Vec<_>, _>>()?))
            }
            _ => self.shelf().find(ask),
        }
    }
}
