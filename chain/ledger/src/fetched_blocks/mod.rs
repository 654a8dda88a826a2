//! The blocks below the ledger's first one that a [`Backfill`](crate::Backfill) has fetched, until they join the journal
//! (rule R77 in `docs/internals/protocol.md`).
//!
//! ```text
//!  bases/N.blocks ──┬─► merging/ ─► merged/ ─► moving/ ─► the journal
//!  the journal ─────┘
//! ```
//!
//! A journal grows only at its end, so the fetched blocks wait in files beside the state snapshots. Once the running node has marked
//! them as ready, opening the ledger writes a new journal with them and the ledger's own blocks (`merge.rs`). It then verifies that
//! journal and puts it in the place of the old one (`replace.rs`).

mod merge;
mod replace;

pub(crate) use merge::merge;
pub(crate) use replace::{is_replacing, replace_journal};

use crate::error::LedgerError;
use crate::file_io::remove_directory;
use crate::snapshot::{Kind, SnapshotCatalog};
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_types::block::{Block, BlockResult, Header};
use quorate_types::certificate::{CommitCertificate, PATH_HEADERS_MAX};
use quorate_types::codec::List;
use quorate_types::receipt::Receipt;
use quorate_types::state::Changes;
use std::path::Path;

/// The subdirectory of the journal in which its successor is written.
const MERGING: &str = "merging";
/// The name of that subdirectory once the successor is complete and durable.
const MERGED: &str = "merged";
/// The name of that subdirectory once the old segments are removed.
const MOVING: &str = "moving";

/// A committed block with everything that the journal stores about it.
#[derive(Debug, BorshSerialize, BorshDeserialize)]
pub(crate) struct FetchedBlock {
    pub(crate) block: Block,
    pub(crate) path: List<Header, 0, PATH_HEADERS_MAX>,
    pub(crate) certificate: CommitCertificate,
    pub(crate) result: BlockResult,
    pub(crate) receipts: Vec<Receipt>,
    pub(crate) changes: Changes,
}

/// The content of one file: consecutive blocks in descending order of height.
pub(crate) type Batch = Vec<FetchedBlock>;

/// Durably stores a batch under the height of its lowest block. An empty batch needs no file.
pub(crate) fn save(catalog: &SnapshotCatalog, batch: &Batch) -> Result<(), LedgerError> {
    let Some(lowest) = batch.last() else { return Ok(()) };
    catalog.directory.write_once(Kind::Blocks, lowest.block.header.height.0, batch)?;
    catalog.directory.sync()
}

/// Removes all fetched blocks, and the markers that refer to them.
pub(crate) fn discard(catalog: &SnapshotCatalog) -> Result<(), LedgerError> {
    [Kind::Ready, Kind::Blocks, Kind::Attempt]
        .into_iter()
        .try_for_each(|kind| catalog.directory.remove_all(kind))
}

/// Logs why the fetched blocks were not added, and removes the new journal in `successor`.
fn abandon(successor: &Path, error: &LedgerError) -> Result<(), LedgerError> {
    tracing::warn!(%error, "cannot add the fetched earlier blocks, so the node continues with its old journal");
    remove_directory(successor)
}
