//! Exports a ledger's blocks to an archive. Each block is verified before it is written.

use super::archive::damaged_tail::DamagedTail;
use super::archive::format::{ArchiveWriter, ArchivedBlock, END_BYTES, HEADER_BYTES};
use super::archive::{ArchiveError, ArchiveFault, ArchiveReader};
use crate::error::LedgerError;
use crate::reader::{CommittedBlock, Reader};
use crate::tip::Tip;
use crate::tools::chain_checks::{Link, LinkError};
use crate::tools::error::ToolError;
use crate::tools::{Progress, Stage, report_progress};
use quorate_types::genesis::GenesisState;
use quorate_types::ids::{BlockHash, Height};
use std::fs::File;
use std::io::{self, BufReader, BufWriter, Seek, SeekFrom, Write};
use std::sync::Arc;

/// Number of blocks between two syncs of the archive, and so the most that must be rewritten after a power
/// loss.
const SYNC_BLOCKS: u64 = 10_000;

/// The range of heights to export.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Range {
    /// The first height to export. It defaults to the lowest height that the ledger keeps.
    pub from: Option<Height>,
    /// The last height to export. It defaults to the tip.
    pub to: Option<Height>,
}

/// A summary of a finished export.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Exported {
    /// The archive's first height.
    pub first: Height,
    /// The archive's last height.
    pub last: Height,
    /// Number of blocks that a resumed archive already held.
    pub kept: u64,
    /// Number of blocks that this export wrote.
    pub written: u64,
    /// Length of the archive, bytes.
    pub bytes: u64,
    /// The byte offset from which a resumed archive was damaged and has been rewritten. An end that was merely cut off is
    /// no damage.
    pub repaired_from: Option<u64>,
}

/// Writes an archive of the heights in `range`.
///
/// # Errors
/// Returns [`ToolError::Heights`] for an invalid range, [`ToolError::Unproven`] if a block of this ledger
/// fails verification, or an error of the ledger or the sink. After any error or interruption, the sink holds
/// a valid prefix of the archive.
pub fn export<W: Write>(
    reader: &Reader,
    genesis: &GenesisState,
    sink: W,
    range: Range,
    progress: &mut dyn Progress,
) -> Result<Exported, ToolError> {
    let first = first_height(reader, range)?;
    let last = last_height(reader, first, range)?;
    let writer = ArchiveWriter::begin(BufWriter::new(sink), reader.chain(), first).map_err(failed(0))?;
    Blocks { reader, first, last, kept: 0 }.write(writer, genesis, progress, &mut |_| Ok(()))
}

/// Resumes the export into `file`, and replaces everything from its first incomplete or damaged record on. An
/// empty file starts a new archive. The file is synced periodically and at the end.
///
/// # Errors
/// Fails like [`export`]. After [`ToolError::OtherChain`], [`ToolError::Fork`] or an error in the existing
/// archive's header, the file is unchanged. It is also unchanged, and the call fails, if the ledger cannot supply
/// the blocks that the intact records after a damaged part hold or count, because the archive may be their only copy.
pub fn resume_export(
    reader: &Reader,
    genesis: &GenesisState,
    file: &mut File,
    range: Range,
    progress: &mut dyn Progress,
) -> Result<Exported, ToolError> {
    let Some(resume_point) = find_resume_point(reader, file, progress)? else {
        file.set_len(0).map_err(failed(0))?;
        file.rewind().map_err(failed(0))?;
        let first = first_height(reader, range)?;
        let last = last_height(reader, first, range)?;
        let sink = BufWriter::new(&*file);
        let writer = ArchiveWriter::begin(sink, reader.chain(), first).map_err(failed(0))?;
        let blocks = Blocks { reader, first, last, kept: 0 };
        return blocks.write(writer, genesis, progress, &mut |file| file.get_ref().sync_data());
    };
    let ResumePoint { first, blocks, last, has_bad_record, bytes, total, key } = resume_point;
    let next = Height(first.0 + blocks);
    if let Some(from) = range.from.filter(|from| *from != first) {
        return Err(ToolError::Heights { from, to: next.previous(), tip: reader.tip().height });
    }
    // `tail.last` is the highest block that an intact record after the valid prefix holds or counts.
    let tail = DamagedTail::scan(file, &key, first, bytes..total).map_err(failed(bytes))?;
    // A damaged length looks like a truncation, except that intact records follow it.
    let is_damaged = has_bad_record || tail.last >= next;
    let explained = |error| if is_damaged { explain_pruned(error, blocks, bytes) } else { error };
    if let Some((height, archived)) = last {
        check_same_block(reader, height, archived).map_err(explained)?;
    }
    let mut blocks = Blocks { reader, first, last: last_height(reader, first, range)?, kept: blocks };
    blocks.check_replaceable(genesis, &tail, bytes, progress).map_err(explained)?;
    blocks.last = blocks.last.max(next.previous()).max(tail.last);
    file.set_len(bytes).map_err(failed(bytes))?;
    file.seek(SeekFrom::Start(bytes)).map_err(failed(bytes))?;
    let writer = ArchiveWriter::resume(BufWriter::new(&*file), key, blocks.kept, bytes);
    let exported = blocks.write(writer, genesis, progress, &mut |file| file.get_ref().sync_data())?;
    Ok(Exported { repaired_from: is_damaged.then_some(bytes), ..exported })
}

/// Names the damage at `record` and `offset` of an archive if `error` means that the blocks to repair it are pruned.
fn explain_pruned(error: ToolError, record: u64, offset: u64) -> ToolError {
    let ToolError::Ledger(LedgerError::Pruned { first, .. }) = error else { return error };
    let fault = ArchiveFault::Io(io::Error::other(format!(
        "the archive is damaged here, and this ledger cannot repair it, because it has pruned the blocks below {first}. \
         Nothing was changed. Keep the archive. Resume on a node that has the earlier blocks, or export to a new file"
    )));
    ArchiveError { record, offset, fault }.into()
}

fn first_height(reader: &Reader, range: Range) -> Result<Height, LedgerError> {
    match range.from {
        Some(from) if (Height(1)..reader.first_block()).contains(&from) => Err(reader.lacks(from)),
        from => Ok(from.unwrap_or_else(|| reader.first_block())),
    }
}

fn last_height(reader: &Reader, first: Height, range: Range) -> Result<Height, ToolError> {
    let tip = reader.tip().height;
    let to = range.to.unwrap_or(tip);
    // An archive of an empty chain has no blocks.
    let sound = first > Height::ZERO && to <= tip && first <= to.next();
    if sound { Ok(to) } else { Err(ToolError::Heights { from: first, to, tip }) }
}

fn failed(offset: u64) -> impl Fn(io::Error) -> ToolError {
    move |error| ArchiveError { record: 0, offset, fault: ArchiveFault::Io(error) }.into()
}

/// The valid prefix of an existing archive, from which an export resumes.
struct ResumePoint {
    first: Height,
    blocks: u64,
    /// The height and the hash of the prefix's last block.
    last: Option<(Height, BlockHash)>,
    /// Whether an invalid record follows the prefix, as opposed to the archive's end or a truncation.
    has_bad_record: bool,
    /// The length of the valid prefix, in bytes.
    bytes: u64,
    /// The length of the whole file, in bytes.
    total: u64,
    /// The key of the checksums of the archive's records, which is derived from its header.
    key: [u8; 32],
}

/// Reads an existing archive up to its end or its first incomplete or damaged record. Returns `None` if even
/// the header is incomplete.
fn find_resume_point(
    reader: &Reader,
    file: &mut File,
    progress: &mut dyn Progress,
) -> Result<Option<ResumePoint>, ToolError> {
    let total = file.metadata().map_err(failed(0))?.len();
    file.rewind().map_err(failed(0))?;
    let mut archive = match ArchiveReader::open(BufReader::new(&*file)) {
        Err(ArchiveError { fault: ArchiveFault::Cut, .. }) if total < HEADER_BYTES as u64 => return Ok(None),
        opened => opened?,
    };
    let expected = reader.chain();
    let found = archive.chain();
    if expected != found {
        return Err(ToolError::OtherChain { expected, found });
    }
    let mut last: Option<(Height, BlockHash)> = None;
    let has_bad_record = loop {
        report_progress(progress, Stage::Archive, archive.offset(), total)?;
        match archive.next_block() {
            Ok(Some(archived)) => last = Some((archived.block.header.height, archived.block.hash())),
            Ok(None) => break false,
            // Any error other than I/O is a torn or damaged record, so the valid prefix ends there.
            Err(ArchiveError { fault: ArchiveFault::Io(error), .. }) => {
                return Err(failed(archive.offset())(error));
            }
            Err(error) => break !matches!(error.fault, ArchiveFault::Cut),
        }
    };
    Ok(Some(ResumePoint {
        first: archive.first(),
        blocks: archive.blocks(),
        last,
        has_bad_record,
        bytes: archive.offset(),
        total,
        key: *archive.key(),
    }))
}

/// Fails unless the ledger's block at `height` has the hash `archived`.
fn check_same_block(reader: &Reader, height: Height, archived: BlockHash) -> Result<(), ToolError> {
    let own = reader.header(height)?.map(|own| own.hash());
    if own.is_none() && height < reader.first_block() {
        return Err(reader.lacks(height).into());
    }
    let own = own.ok_or(ToolError::Heights { from: height, to: height, tip: reader.tip().height })?;
    if own == archived { Ok(()) } else { Err(ToolError::Fork { height, archived, own }) }
}

/// The blocks that an export writes to a block archive.
struct Blocks<'a> {
    reader: &'a Reader,
    first: Height,
    last: Height,
    /// Number of blocks that the archive already holds.
    kept: u64,
}

impl Blocks<'_> {
    fn write<W: Write>(
        &self,
        mut writer: ArchiveWriter<BufWriter<W>>,
        genesis: &GenesisState,
        progress: &mut dyn Progress,
        sync: &mut dyn FnMut(&mut BufWriter<W>) -> io::Result<()>,
    ) -> Result<Exported, ToolError> {
        let next = Height(self.first.0 + self.kept);
        let total = (self.last.0 + 1).saturating_sub(next.0);
        let mut link = self.link(genesis, next)?;
        let mut written = 0;
        while written < total {
            let height = Height(next.0 + written);
            let outcome = report_progress(progress, Stage::Export, written, total);
            let block = outcome.and_then(|()| self.proven(&mut link, height));
            if block.is_err() {
                writer.flush_and_sync(sync).map_err(failed(0))?;
            }
            let at = writer.bytes();
            writer.block(&block?).map_err(failed(at))?;
            written += 1;
            if written % SYNC_BLOCKS == 0 {
                writer.flush_and_sync(sync).map_err(failed(at))?;
            }
        }
        // Ignore a cancellation here, because all blocks are written.
        let _ = progress.at(Stage::Export, total, total);
        let at = writer.bytes();
        writer.end().and_then(|mut sink| sync(&mut sink)).map_err(failed(at))?;
        Ok(Exported {
            first: self.first,
            last: self.last,
            kept: self.kept,
            written,
            bytes: at + END_BYTES,
            repaired_from: None,
        })
    }

    /// Verifies that the ledger can replace all blocks of `tail`, which starts at the byte `offset` of the archive.
    fn check_replaceable(
        &self,
        genesis: &GenesisState,
        tail: &DamagedTail,
        offset: u64,
        progress: &mut dyn Progress,
    ) -> Result<(), ToolError> {
        if tail.last > self.reader.tip().height {
            let fault = ArchiveFault::Io(io::Error::other(
                "the archive is damaged here, and this ledger has too few blocks to replace the rest. Nothing \
                 was changed. Resume on a node that has all blocks of the archive, or export to a new file",
            ));
            return Err(ArchiveError { record: self.kept, offset, fault }.into());
        }
        if let Some((height, archived)) = tail.intact {
            check_same_block(self.reader, height, archived)?;
        }
        let next = Height(self.first.0 + self.kept);
        let mut link = self.link(genesis, next)?;
        for height in next.0..=tail.last.0 {
            report_progress(progress, Stage::Archive, height, tail.last.0)?;
            self.proven(&mut link, Height(height))?;
        }
        Ok(())
    }

    /// Returns the parent block and validator set against which the block at `next` is verified.
    fn link(&self, genesis: &GenesisState, next: Height) -> Result<Link, ToolError> {
        let mut link = Link::tip(&Tip::genesis(genesis)?);
        if next > Height(1) {
            link.height = next.previous();
            link.parent =
                self.reader.certified(link.height)?.map(|one| (one.header.hash(), one.result.hash()));
            let certifiers = self.reader.validators_at(next)?;
            link.certifiers = certifiers.map(|(epoch, validators)| (epoch, Arc::new(validators)));
        }
        Ok(link)
    }

    /// Reads the block at a height, and verifies it against its parent and its certificate.
    fn proven(&self, link: &mut Link, height: Height) -> Result<ArchivedBlock, ToolError> {
        let committed = self.reader.block(height)?.ok_or_else(|| self.reader.lacks(height))?;
        let CommittedBlock { block, result, certificate, path, .. } = &*committed;
        let unproven = |why: LinkError| ToolError::Unproven { height, why };
        link.check(self.reader.chain(), block, result, path, certificate).map_err(unproven)?;
        let epoch = block.header.epoch.next();
        let ends = link.certifiers.as_ref().is_some_and(|(_, set)| set.hash() != result.next_set_hash);
        let change = if ends { self.reader.validators_of(epoch)?.map(|set| (epoch, set)) } else { None };
        link.follow(block, result, change).map_err(unproven)?;
        Ok(ArchivedBlock {
            block: block.clone(),
            result: *result,
            certificate: certificate.clone(),
            path: path.clone(),
        })
    }
}
