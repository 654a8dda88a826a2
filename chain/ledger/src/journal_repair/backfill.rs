//! Fetches the blocks below the ledger's first one that the retention settings cover, from the newest to the oldest (rule
//! R77 in `docs/internals/protocol.md`).
//!
//! Each block has the hashes of its parent and of the parent's result, so the ledger's own first block authenticates all earlier
//! ones. The work can therefore end at any height, and trusts no peer's claim about which blocks exist.

use super::downloads::{Fetch, ProvenBlock};
use super::outcomes::{FetchOutcome, Outcome, OutcomeSources};
use crate::error::LedgerError;
use crate::fetched_blocks::{self, Batch, FetchedBlock};
use crate::journal_records::length;
use crate::reader::Reader;
use crate::shared::JournalDamage;
use crate::snapshot::{Kind, MISSING_BLOCKS_PREFIX, SnapshotCatalog, Throttle, pause_or_cancel};
use crate::snapshots_and_pruning::UpkeepOptions;
use quorate_types::block::Header;
use quorate_types::execution::Executed;
use quorate_types::ids::{BlockHash, Height, ResultHash, TimestampMs};

/// The size at which the fetched blocks in memory are written to a file, in bytes.
const BATCH_BYTES: u64 = 8 * 1024 * 1024;

/// The result of one [`Backfill::step`].
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum BackfillStep {
    /// One more block has been fetched.
    Fetched,
    /// The next block cannot be fetched now. The blocks so far are durable.
    Blocked,
    /// All blocks that the retention settings cover are fetched and durable.
    Complete,
    /// The retention settings no longer cover any block that the ledger lacks.
    Expired,
}

/// A block that the ledger lacks, as its child describes it.
#[derive(Clone, Copy, Debug)]
struct MissingBlock {
    height: Height,
    block: BlockHash,
    result: ResultHash,
    /// An upper bound for the block's time.
    time: TimestampMs,
}

impl MissingBlock {
    fn parent_of(child: &Header) -> Self {
        Self {
            height: child.height.previous(),
            block: child.parent,
            result: child.parent_result,
            time: child.timestamp_ms,
        }
    }

    /// Describes the block before the ledger's first one.
    fn newest(reader: &Reader) -> Result<Self, LedgerError> {
        let tip = reader.tip();
        let first = reader.first_block();
        if tip.height < first {
            let result = tip.result.hash();
            return Ok(Self { height: tip.height, block: tip.block, result, time: tip.timestamp_ms });
        }
        let mut newest = Self::parent_of(&reader.header(first)?.ok_or_else(|| reader.lacks(first))?);
        match reader.header(newest.height)? {
            Some(header) => newest.time = header.timestamp_ms,
            // Without a recorded gap, the block was pruned because it had expired.
            None if !reader.snapshot_catalog().directory.has_gap()? => newest.time = TimestampMs(0),
            None => {}
        }
        Ok(newest)
    }
}

/// Fetches the retained blocks that a ledger lacks below its first one, as after a state sync. They become part of the
/// ledger at the first opening after [`Self::prepare`].
/// [`SnapshotStatus::missing_blocks`](crate::SnapshotStatus::missing_blocks) reports the progress.
#[derive(derive_more::Debug)]
#[debug("Backfill {{ next: {next:?}, .. }}")]
pub struct Backfill {
    reader: Reader,
    options: UpkeepOptions,
    /// The block before the ledger's first one.
    newest: MissingBlock,
    /// The block that is fetched next.
    next: MissingBlock,
    /// The files of an earlier run that have not been checked yet, in ascending order.
    stored: Vec<u64>,
    batch: Batch,
    batch_bytes: u64,
    /// The size of all blocks that have been fetched, in bytes.
    fetched_bytes: u64,
    /// Whether an attempt to add the fetched blocks to the journal has failed or was interrupted.
    has_failed: bool,
    /// Whether the next opening adds the fetched blocks.
    is_ready: bool,
    /// The report's sentence about fetching.
    progress: String,
    /// The report's sentences about adding the fetched blocks, each after a space.
    merge_advice: String,
}

impl Backfill {
    /// Starts or resumes the backfill of a ledger that has just been opened. Returns `None` if it has all blocks that `options`
    /// retain. Without retention settings, only a recorded loss counts, because the operator may have chosen a short ledger.
    /// Only the thread that writes state snapshots may use the result.
    ///
    /// # Errors
    /// Fails if the ledger's first block cannot be read, or if the disk cannot be written.
    pub fn start(reader: &Reader, options: UpkeepOptions) -> Result<Option<Self>, LedgerError> {
        let catalog = reader.snapshot_catalog();
        if !catalog.is_pruned() || (options.is_archive() && !catalog.directory.has_gap()?) {
            return Self::give_up(catalog).map(|()| None);
        }
        let newest = MissingBlock::newest(reader)?;
        let mut backfill = Self {
            reader: reader.clone(),
            options,
            newest,
            next: newest,
            stored: catalog.directory.list(Kind::Blocks)?,
            batch: Batch::new(),
            batch_bytes: 0,
            fetched_bytes: 0,
            has_failed: catalog.directory.has(Kind::Attempt)?,
            is_ready: false,
            progress: String::new(),
            merge_advice: String::new(),
        };
        if !backfill.is_retained(newest) {
            return Self::give_up(catalog).map(|()| None);
        }
        // The *gap* marker file records that earlier blocks are missing although they have not expired. Its number is always 0.
        catalog.directory.mark(Kind::Gap, 0)?;
        backfill.report("It fetches them from the validators once it has caught up");
        Ok(Some(backfill))
    }

    /// Accepts that a ledger lacks its earlier blocks, and removes those that have been fetched.
    ///
    /// # Errors
    /// Fails if the disk cannot be written.
    pub fn give_up(catalog: &SnapshotCatalog) -> Result<(), LedgerError> {
        fetched_blocks::discard(catalog)?;
        catalog.directory.remove_all(Kind::Gap)?;
        catalog.report_missing_blocks(None);
        Ok(())
    }

    /// Lets the next opening add the fetched blocks, unless the ledger is damaged or a disk lacks space. `store_free_bytes` is
    /// the free space for the state store. Returns whether the node may restart itself, which it may not after a failed attempt.
    ///
    /// # Errors
    /// Fails if the disk fails or `pace` cancels.
    pub fn prepare(&mut self, store_free_bytes: u64, pace: Throttle<'_>) -> Result<bool, LedgerError> {
        let catalog = self.reader.snapshot_catalog();
        // Checking the snapshots reads them whole, so it waits until nothing else is in the way.
        if !self.is_ready && self.merge_obstacle(store_free_bytes)?.is_none() {
            catalog.check(pace)?;
        }
        let obstacle = self.merge_obstacle(store_free_bytes)?;
        if obstacle.is_some() {
            self.is_ready = false;
            catalog.directory.remove_all(Kind::Ready)?;
        } else if !self.is_ready {
            catalog.directory.mark(Kind::Ready, self.newest.height.next().0)?;
            self.is_ready = true;
        }
        self.merge_advice = match obstacle {
            Some(obstacle) => format!(" It {obstacle} before it can serve the fetched blocks."),
            None if self.has_failed => {
                " Adding the fetched blocks failed or was interrupted. Check the log, and restart the node to try again.".to_owned()
            }
            None => " It serves the fetched blocks after a restart, and restarts itself if the validators can spare it.".to_owned(),
        };
        self.publish();
        Ok(self.is_ready && !self.has_failed)
    }

    /// Returns what the node must do before the fetched blocks can be added, if anything.
    fn merge_obstacle(&self, store_free_bytes: u64) -> Result<Option<String>, LedgerError> {
        let catalog = self.reader.snapshot_catalog();
        if catalog.cannot_rebuild_state() || self.reader.journal_damage() != JournalDamage::default() {
            return Ok(Some("must repair its ledger".to_owned()));
        }
        let index_bytes = self.fetched_bytes.saturating_add(self.options.reserve_bytes.saturating_mul(2));
        let needed = self.disk_bytes_needed();
        let lacks_space = catalog.directory.free_bytes()? < needed || store_free_bytes < index_bytes;
        Ok(lacks_space.then(|| format!("needs {} MiB of free disk space", needed.div_ceil(1 << 20))))
    }

    /// Returns the number of blocks that have been fetched.
    #[must_use]
    pub const fn fetched_blocks(&self) -> u64 {
        self.newest.height.0 - self.next.height.0
    }

    /// Tries to fetch one block. It asks the peers in the order of their indexes, and the callbacks are those of
    /// [`JournalRepair::repair`](crate::JournalRepair::repair).
    ///
    /// # Errors
    /// Fails if the disk fails or `pace` cancels. No error harms the ledger, and the next call tries again.
    pub fn step(
        &mut self,
        peers: usize,
        fetch: Fetch<'_>,
        outcome: FetchOutcome<'_>,
        pace: Throttle<'_>,
    ) -> Result<BackfillStep, LedgerError> {
        let agreeing_min = self.reader.tip().validators.quorum().one_honest();
        let step = self.advance(OutcomeSources::new(peers, agreeing_min, outcome), fetch, pace);
        if step.is_err() {
            self.report_obstacle("its own disk or ledger has failed, and its log gives the cause");
        }
        step
    }

    fn advance(
        &mut self,
        mut outcome_sources: OutcomeSources<'_>,
        fetch: Fetch<'_>,
        pace: Throttle<'_>,
    ) -> Result<BackfillStep, LedgerError> {
        if !self.is_retained(self.newest) {
            return Self::give_up(self.reader.snapshot_catalog()).map(|()| BackfillStep::Expired);
        }
        // Without the marker file, the next start would assume that the operator has chosen to drop the missing blocks.
        if !self.reader.snapshot_catalog().directory.has(Kind::Gap)? {
            self.reader.snapshot_catalog().directory.mark(Kind::Gap, 0)?;
        }
        if let Some(lowest) = self.stored.last().copied() {
            self.resume(lowest)?;
            self.stored.pop();
            return Ok(BackfillStep::Fetched);
        }
        if !self.is_retained(self.next) {
            self.save()?;
            self.report("It has fetched them");
            return Ok(BackfillStep::Complete);
        }
        if self.batch_bytes >= BATCH_BYTES {
            self.save()?;
        }
        let needed = self.disk_bytes_needed();
        if self.batch.is_empty() && self.reader.snapshot_catalog().directory.free_bytes()? < needed {
            return self.block(&format!("that needs {} MiB of free disk space", needed.div_ceil(1 << 20)));
        }
        let Some(fetched) = self.download(&mut outcome_sources, fetch, pace)? else {
            return self.block(&format!(
                "fewer than {} other validators supply it. They may be unreachable, have pruned it or run release 0.6.0",
                outcome_sources.agreeing_min
            ));
        };
        self.report(&format!("It is fetching them, and has reached block {}", self.next.height));
        self.next = MissingBlock::parent_of(&fetched.block.header);
        self.batch_bytes += length(&fetched);
        self.batch.push(fetched);
        Ok(BackfillStep::Fetched)
    }

    /// Takes over a file of an earlier run if it is intact and starts with the next block, and removes it otherwise.
    fn resume(&mut self, lowest: u64) -> Result<(), LedgerError> {
        let directory = &self.reader.snapshot_catalog().directory;
        let batch: Batch = directory.read(Kind::Blocks, lowest)?.unwrap_or_default();
        match batch.first().zip(batch.last()) {
            Some((newest, oldest)) if newest.block.hash() == self.next.block => {
                self.next = MissingBlock::parent_of(&oldest.block.header);
                self.fetched_bytes += length(&batch);
                Ok(())
            }
            _ => directory.remove(Kind::Blocks, lowest),
        }
    }

    /// Checks whether the retention settings cover a block.
    fn is_retained(&self, block: MissingBlock) -> bool {
        let tip = self.reader.tip();
        let age_ms = u128::from(tip.timestamp_ms.0.saturating_sub(block.time.0));
        let by_count =
            self.options.retain_blocks.is_some_and(|blocks| tip.height.0 - block.height.0 < blocks);
        let by_time = self.options.retain_time.is_some_and(|time| age_ms <= time.as_millis());
        block.height > Height::ZERO && (self.options.is_archive() || by_count || by_time)
    }

    /// Returns the free space for a further batch, and for the new journal's copy of the fetched blocks and the ledger's own.
    /// The indexes of the fetched blocks later take the place of their files.
    fn disk_bytes_needed(&self) -> u64 {
        let own_bytes = self.reader.journal_size().uncompressed_bytes;
        (2 * BATCH_BYTES + self.fetched_bytes + own_bytes)
            .saturating_add(self.options.reserve_bytes.saturating_mul(2))
    }

    fn download(
        &self,
        outcome_sources: &mut OutcomeSources<'_>,
        fetch: Fetch<'_>,
        pace: Throttle<'_>,
    ) -> Result<Option<FetchedBlock>, LedgerError> {
        let Some(Outcome { executed, result }) =
            outcome_sources.outcome(self.next.height, self.next.result, pace)?
        else {
            return Ok(None);
        };
        for peer in 0..outcome_sources.order.len() {
            pause_or_cancel(pace)?;
            let Some((block, path, certificate)) = fetch(peer, self.next.height).into_iter().next() else {
                continue;
            };
            let copy = ProvenBlock { block, path, certificate };
            if copy.certified_result() == self.next.result && copy.is_valid(self.next.block, &self.reader)? {
                let ProvenBlock { block, path, certificate } = copy;
                let Executed { receipts, changes } = executed;
                return Ok(Some(FetchedBlock { block, path, certificate, result, receipts, changes }));
            }
        }
        Ok(None)
    }

    fn save(&mut self) -> Result<(), LedgerError> {
        fetched_blocks::save(self.reader.snapshot_catalog(), &self.batch)?;
        self.batch.clear();
        self.fetched_bytes += std::mem::take(&mut self.batch_bytes);
        Ok(())
    }

    fn block(&mut self, obstacle: &str) -> Result<BackfillStep, LedgerError> {
        self.save()?;
        self.report_obstacle(obstacle);
        Ok(BackfillStep::Blocked)
    }

    fn report_obstacle(&mut self, obstacle: &str) {
        self.report(&format!("It cannot fetch block {}: {obstacle}", self.next.height));
    }

    fn report(&mut self, progress: &str) {
        progress.clone_into(&mut self.progress);
        self.publish();
    }

    fn publish(&self) {
        let Self { progress, merge_advice, .. } = self;
        let first = self.newest.height.next();
        let report = format!(
            "{MISSING_BLOCKS_PREFIX} {first} that its retention settings cover. {progress}.{merge_advice}"
        );
        self.reader.snapshot_catalog().report_missing_blocks(Some(report));
    }
}
