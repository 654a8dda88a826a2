//! The requests and responses of state sync. An empty response means that the peer lacks the data, or that
//! its copy is damaged.

use crate::error::LedgerError;
use crate::reader::Reader;
use crate::snapshot::{EpochBoundary, Row, SnapshotCatalog, SnapshotId};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::codec::{List, encode};
use quorate_types::{Epoch, Header, Height};

/// Maximum number of state snapshots that a peer lists as available: the two that a node keeps, and one that
/// is about to replace the older.
const OFFERED: usize = 3;
// The maximum numbers of epoch ends, block headers and table rows in one response.
const PAGE_ENDS: usize = 32;
const PAGE_HEADERS: usize = 512;
const PAGE_ROWS: usize = 8_192;

/// The response to the state sync request [`SnapshotRequest::Ends`]: the certified last headers of epochs, each with the
/// next validator set.
pub(super) type EpochEnds = List<EpochBoundary, 1, PAGE_ENDS>;
/// The response to the state sync request [`SnapshotRequest::Headers`]: block headers in descending order of height.
pub(super) type Headers = List<Header, 1, PAGE_HEADERS>;
/// The response to the state sync request [`SnapshotRequest::Table`]: rows that each give the location and digest of one
/// chunk of a snapshot.
pub(super) type Rows = List<Row, 1, PAGE_ROWS>;

/// A request for state snapshot data. No response is much larger than 1 MiB.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, BorshSerialize, BorshDeserialize)]
#[borsh(use_discriminant = true)]
#[repr(u8)]
pub enum SnapshotRequest {
    /// Requests the peer's [`Offer`], which lists its snapshots.
    Offer = 1,
    /// Requests the certified last headers of epochs and the next validator sets, starting with this epoch.
    Ends(Epoch) = 2,
    /// Requests the certified headers that prove the snapshot at this height.
    Note(Height) = 3,
    /// Requests the certified first header of an epoch, and the epoch's validator set.
    Opening(Epoch) = 4,
    /// Requests block headers from this height downwards.
    Headers(Height) = 5,
    /// Requests the table of ranges (chunks) of the state snapshot at this height, starting with this row.
    Table(Height, u32) = 6,
    /// Requests one range (chunk) of the state snapshot at this height, by its row in the table.
    Range(Height, u32) = 7,
}

/// The blocks and state snapshots that a node claims to have.
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub struct Offer {
    /// The lowest height whose block the node keeps.
    pub first: Height,
    /// The node's snapshots, newest first. Damaged ones are included, because most of their ranges (chunks)
    /// are still usable.
    pub bases: List<SnapshotId, 0, OFFERED>,
}

fn page<T: BorshSerialize>(items: &[T]) -> Option<Vec<u8>> {
    (!items.is_empty()).then(|| encode(&items))
}

/// Converts the result of a lookup into a response, which is empty if the data is missing or cannot be read.
fn served(found: Result<Option<Vec<u8>>, LedgerError>) -> Vec<u8> {
    found
        .inspect_err(|error| tracing::debug!(%error, "cannot answer a request for state snapshot data"))
        .ok()
        .flatten()
        .unwrap_or_default()
}

impl SnapshotCatalog {
    /// Answers a peer's state sync request from the snapshot files alone, which also works if the ledger
    /// cannot be opened. Requests that need blocks get an empty response.
    #[must_use]
    pub fn answer(&self, request: SnapshotRequest) -> Vec<u8> {
        served(self.find(request))
    }

    pub(crate) fn find(&self, request: SnapshotRequest) -> Result<Option<Vec<u8>>, LedgerError> {
        match request {
            SnapshotRequest::Offer => {
                let bases = self.snapshots().iter().rev().take(OFFERED).map(|snapshot| snapshot.id).collect();
                Ok(List::new(bases).ok().map(|bases| encode(&Offer { first: self.first(), bases })))
            }
            SnapshotRequest::Ends(from) => {
                let ends = (from.0..u64::MAX).take(PAGE_ENDS).map_while(|at| self.end(Epoch(at)).transpose());
                Ok(page(&ends.collect::<Result<Vec<_>, _>>()?))
            }
            SnapshotRequest::Note(height) => Ok(self.at(height).map(|snapshot| encode(&snapshot.manifest))),
            SnapshotRequest::Table(height, row) | SnapshotRequest::Range(height, row) => {
                let Some(snapshot) = self.at(height).filter(|snapshot| row < snapshot.id.ranges) else {
                    return Ok(None);
                };
                let file = self.file(&snapshot);
                // The snapshot may have been trimmed meanwhile.
                if self.at(height).is_none() {
                    return Ok(None);
                }
                snapshot.mark_if_damaged(file.and_then(|file| match request {
                    SnapshotRequest::Range(..) => file.range(row).map(Some),
                    _ => Ok(file.table()?[row as usize..].chunks(PAGE_ROWS).next().and_then(page)),
                }))
            }
            SnapshotRequest::Opening(_) | SnapshotRequest::Headers(_) => Ok(None),
        }
    }
}

impl Reader {
    /// Answers a request from a peer that downloads a state snapshot. All data is verified as it is read.
    #[must_use]
    pub fn answer(&self, request: SnapshotRequest) -> Vec<u8> {
        served(self.find(request))
    }

    fn find(&self, request: SnapshotRequest) -> Result<Option<Vec<u8>>, LedgerError> {
        match request {
            SnapshotRequest::Opening(epoch) => {
                let Some(end) = self.end_of(epoch.previous())? else { return Ok(None) };
                Ok(self
                    .certified(end.last.header.height.next())?
                    .map(|first| encode(&(first, end.validators))))
            }
            SnapshotRequest::Headers(top) => {
                let headers =
                    (1..=top.0).rev().take(PAGE_HEADERS).map_while(|at| self.header(Height(at)).transpose());
                Ok(page(&headers.collect::<Result<Vec<_>, _>>()?))
            }
            _ => self.snapshot_catalog().find(request),
        }
    }
}
