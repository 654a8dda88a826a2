//! Writes a ledger's blocks, and the uncommitted final ones, as the block history file that disaster recovery
//! hands to the new chain. Every member organisation gets identical bytes.

use super::format::{HistoryError, NextRun, PastBlock, Row, head, row_at};
use crate::reader::{CommittedBlock, Reader};
use crate::tools::error::ToolError;
use crate::tools::{Progress, Stage, report_progress};
use quorate_types::codec::encode;
use quorate_types::{ChainId, Height};
use std::fs::File;
use std::os::unix::fs::FileExt;
use std::sync::Arc;

/// Fills an empty file with all blocks of a ledger and those of its [`End`](crate::tools::End), the last
/// blocks that were never committed.
///
/// # Errors
/// Fails if the ledger cannot be read or the file cannot be written. The file is then unusable.
pub fn write_history(
    reader: &Reader,
    above: &[PastBlock],
    file: &File,
    progress: &mut dyn Progress,
) -> Result<(), HistoryError> {
    let tip = reader.tip().height.0;
    let last = Height(tip + above.len() as u64);
    let committed = (1..=tip).map(Height).map(|height| {
        report_progress(progress, Stage::Export, height.0, last.0)?;
        let CommittedBlock { block, result, receipts, .. } =
            Arc::unwrap_or_clone(reader.block(height)?.ok_or_else(|| reader.lacks(height))?);
        Ok(PastBlock { block, result, receipts })
    });
    write(reader.chain(), last, committed.chain(above.iter().cloned().map(Ok)), file)
}

fn write(
    chain: ChainId,
    last: Height,
    blocks: impl Iterator<Item = Result<PastBlock, ToolError>>,
    file: &File,
) -> Result<(), HistoryError> {
    file.write_all_at(&head(chain, last), 0)?;
    let mut offset = row_at(last.0 + 1);
    let mut run = NextRun::default();
    for (height, past) in (1..).zip(blocks) {
        let past = past.map_err(Box::new)?;
        let mut bytes = encode(&past);
        let row = Row { header: past.block.header.clone(), offset, length: bytes.len() as u64 };
        file.write_all_at(&encode(&row), row_at(height))?;
        bytes.extend(run.after(&past.block, last).unwrap_or_default());
        file.write_all_at(&bytes, offset)?;
        offset += bytes.len() as u64;
    }
    Ok(())
}
