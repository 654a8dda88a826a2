//! Imports an archive's blocks into a ledger. Each block is verified, executed and compared with its
//! certified result before it is committed.

use super::archive::ArchiveReader;
use super::archive::format::ArchivedBlock;
use crate::error::LedgerError;
use crate::tip::Tip;
use crate::tools::chain_checks::Link;
use crate::tools::error::ToolError;
use crate::tools::{Progress, Stage, report_progress};
use crate::writer::Ledger;
use quorate_types::ids::{BlockHash, Height};
use std::io::Read;

/// A summary of a finished import.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Imported {
    /// Blocks of the archive that the ledger had already.
    pub skipped: u64,
    /// Blocks that were committed.
    pub committed: u64,
    /// Number of transactions in the committed blocks.
    pub transactions: u64,
    /// The ledger's tip afterwards.
    pub tip: Height,
}

/// Commits the archive's blocks above the ledger's tip. `total` is the archive's length in bytes, or 0 if it
/// is unknown. Each committed block is durable, so an interrupted import can be resumed.
///
/// # Errors
/// Returns [`ToolError::OtherChain`], [`ToolError::Gap`], [`ToolError::Fork`], [`ToolError::Refused`],
/// [`ToolError::Import`] or [`ToolError::Archive`]. The blocks before the error stay committed, and nothing
/// else is stored.
pub fn import<R: Read>(
    ledger: &mut Ledger,
    source: R,
    total: u64,
    progress: &mut dyn Progress,
) -> Result<Imported, ToolError> {
    let mut archive = ArchiveReader::open(source)?;
    let expected = ledger.chain;
    let found = archive.chain();
    if expected != found {
        return Err(ToolError::OtherChain { expected, found });
    }
    let next = ledger.tip().height.next();
    if archive.first() > next {
        return Err(ToolError::Gap { first: archive.first(), next });
    }
    let mut done = Imported { skipped: 0, committed: 0, transactions: 0, tip: ledger.tip().height };
    let outcome = blocks(ledger, &mut archive, total, progress, &mut done);
    if done.committed > 0 {
        // Take a checkpoint even after an error, so that the next start has less to replay.
        ledger.checkpoint()?;
    }
    outcome.map(|()| done)
}

fn blocks<R: Read>(
    ledger: &mut Ledger,
    archive: &mut ArchiveReader<R>,
    total: u64,
    progress: &mut dyn Progress,
    done: &mut Imported,
) -> Result<(), ToolError> {
    // A block's hash covers all its ancestors, so only the last block that the ledger already has needs
    // comparing.
    let mut known: Option<(Height, BlockHash)> = None;
    loop {
        report_progress(progress, Stage::Import, archive.offset(), total)?;
        let record = archive.blocks();
        let offset = archive.offset();
        let archived = match archive.next_block() {
            Ok(Some(archived)) => archived,
            Ok(None) => return same_chain(ledger, known),
            Err(error) => return same_chain(ledger, known).and(Err(error.into())),
        };
        let height = archived.block.header.height;
        if height <= ledger.tip().height {
            known = Some((height, archived.block.hash()));
            done.skipped += 1;
            continue;
        }
        same_chain(ledger, known.take())?;
        done.transactions += archived.block.transactions.len() as u64;
        commit(ledger, archived, record, offset)?;
        done.committed += 1;
        done.tip = height;
    }
}

/// Checks that the ledger has the same block as the imported archive. `known` is that block's height and
/// hash.
fn same_chain(ledger: &Ledger, known: Option<(Height, BlockHash)>) -> Result<(), ToolError> {
    let Some((height, archived)) = known else { return Ok(()) };
    let Tip { height: tip, block, .. } = ledger.tip();
    let own = if height == *tip {
        *block
    } else {
        // A pruned block cannot be compared, but skipping it changes nothing in the ledger.
        ledger.reader().header(height)?.map_or(archived, |own| own.hash())
    };
    if own == archived { Ok(()) } else { Err(ToolError::Fork { height, archived, own }) }
}

/// Verifies, executes and commits one block. `record` and `offset` locate it in the archive, for error messages.
fn commit(ledger: &mut Ledger, archived: ArchivedBlock, record: u64, offset: u64) -> Result<(), ToolError> {
    let ArchivedBlock { block, result, certificate, path } = archived;
    let height = block.header.height;
    let proven = Link::tip(ledger.tip()).check(ledger.chain, &block, &result, &path, &certificate);
    proven.map_err(|why| ToolError::Refused { record, offset, height, why })?;
    let hash = block.hash();
    let mut take = || {
        let own = ledger.execute(&block)?.hash();
        let certified = result.hash();
        if own != certified {
            ledger.discard(hash);
            return Err(LedgerError::Diverged { height, own, certified });
        }
        ledger.commit(hash, path.clone(), certificate.clone()).map(|_| ())
    };
    take().map_err(|source| ToolError::Import { record, offset, height, source })
}
