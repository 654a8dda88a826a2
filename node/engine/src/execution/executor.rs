//! The thread that owns the ledger. It stores, validates, executes and commits blocks.
//!
//! Blocks go to the journal, an append-only log that is synced (flushed to disk) separately. The state store follows
//! the journal.

mod block_jobs;

use super::journal_syncer::{JournalSyncer, SyncRequest};
use crate::error::EngineError;
use crate::mempool::transaction_cache::VerifiedTransactions;
use crate::messages::{BatchParent, BatchRequest, Committed, Job, MempoolJob};
use crate::runtime::contract_time::ContractTime;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::Mailbox;
use crate::telemetry::metrics::{Metrics, Stage};
use crate::telemetry::transaction_trace;
use quorate_consensus::Input;
use quorate_ledger::{Ledger, LedgerError, Workers};
use quorate_types::{BlockHash, Height};
use std::path::PathBuf;
use std::sync::mpsc::{Receiver, RecvTimeoutError, Sender, SyncSender, channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};

impl Job {
    /// Returns the stage under which the job is measured, and the height of its block.
    fn stage(&self) -> Option<(Stage, Height)> {
        match self {
            Self::Store(block) => Some((Stage::Store, block.height())),
            Self::Validate(block) => Some((Stage::Validate, block.height())),
            Self::Execute(block) => Some((Stage::Execute, block.height())),
            Self::Commit(block, ..) | Self::CommitFetched(block, ..) => Some((Stage::Commit, block.height())),
            Self::Discard(_) | Self::Batch(_) | Self::Body(..) | Self::Repair(_) | Self::Stop(_) => None,
        }
    }
}

/// A commit is synced with the next block's body, or when no job has arrived for this long.
const SYNC_AFTER: Duration = Duration::from_millis(10);
/// The time for which a stopping node writes its state. A supervisor kills it after ten seconds.
const STATE_WRITE_TIME: Duration = Duration::from_secs(5);
/// The time between two checks that the journal is still in place.
const JOURNAL_POLL: Duration = Duration::from_secs(2);

/// The executor's channels to other tasks, and the handles that it shares with them.
pub(crate) struct Links {
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) committed: watch::Sender<Height>,
    pub(crate) mempool: Mailbox<MempoolJob>,
    /// The channel that reports each committed block to the mempool's thread.
    pub(crate) commits: SyncSender<Committed>,
    /// Runs journal syncs on the executor's own thread.
    pub(crate) syncer: JournalSyncer,
    /// Requests journal syncs from the journal's thread.
    pub(crate) syncs: SyncSender<SyncRequest>,
    /// The cache of transactions whose signatures are already verified.
    pub(crate) known: VerifiedTransactions,
    pub(crate) workers: Workers,
    pub(crate) contract_time: ContractTime,
    pub(crate) metrics: Metrics,
}

pub(crate) struct Executor {
    pub(crate) ledger: Ledger,
    links: Links,
    /// The last executed block that holds a governance proposal.
    decision_block: Option<BlockHash>,
}

impl Executor {
    pub(crate) fn new(mut ledger: Ledger, links: Links) -> Self {
        ledger.set_workers(links.workers.clone());
        Self { ledger, links, decision_block: None }
    }

    /// Starts the block executor's thread. When it ends, it also ends the mempool's and the journal's
    /// threads, and waits for them.
    pub(crate) fn start(
        self,
        others: [JoinHandle<()>; 2],
        fatal: &Fatal,
    ) -> Result<(Sender<Job>, JoinHandle<()>), EngineError> {
        let (jobs, queue) = channel();
        let failed = fatal.clone();
        let run = move || {
            let mut this = self;
            // A panic must be reported before it closes the channels in `this`, which ends other threads.
            let _watched = failed.watch("executor");
            let mempool_file = this.run(&queue).unwrap_or_else(|error| {
                failed.failed("the ledger", &this.ledger.cause(error));
                None
            });
            let _ = this.links.mempool.send(MempoolJob::Stop(mempool_file));
            drop((queue, this.links));
            others.into_iter().for_each(|thread| drop(thread.join()));
        };
        Ok((jobs, fatal.thread("executor", run)?))
    }

    /// Works until it is told to stop, and returns the file in which the mempool is to be saved.
    fn run(&mut self, jobs: &Receiver<Job>) -> Result<Option<PathBuf>, LedgerError> {
        let mut journal_checked = Instant::now();
        loop {
            if journal_checked.elapsed() >= JOURNAL_POLL {
                self.ledger.keep_journal_in_place()?;
                journal_checked = Instant::now();
            }
            let timeout = if self.ledger.is_unsynced() { SYNC_AFTER } else { JOURNAL_POLL };
            // This comes second, because another thread may sync the journal at any moment.
            self.links.syncer.announce_durable(self.ledger.reader().durable_height());
            match jobs.recv_timeout(timeout) {
                Ok(Job::Stop(keep)) => return self.checkpoint().map(|()| keep),
                Ok(job) => self.work(job)?,
                Err(RecvTimeoutError::Timeout) if self.ledger.is_unsynced() => self.sync(None)?,
                Err(RecvTimeoutError::Timeout) => {}
                Err(RecvTimeoutError::Disconnected) => return Ok(None),
            }
        }
    }

    fn work(&mut self, job: Job) -> Result<(), LedgerError> {
        let stage = job.stage();
        let began = Instant::now();
        let _span = stage.map(|(stage, height)| transaction_trace::span(stage, Some(height)).entered());
        let done = self.work_on(job);
        if let Some((stage, _)) = stage {
            self.links.metrics.stage(stage, began);
        }
        done
    }

    fn work_on(&mut self, job: Job) -> Result<(), LedgerError> {
        match job {
            Job::Store(block) => self.store(&block, Some(block.hash()))?,
            Job::Validate(block) => {
                // The core will ask for a valid block's body to be stored, so that begins now.
                if self.validate(&block)
                    && let Err(error) = self.store(&block, None)
                    && error.is_fatal()
                {
                    return Err(error);
                }
            }
            Job::Execute(block) => self.execute(&block)?,
            Job::Discard(block) => self.ledger.discard(block),
            Job::Commit(block, certificate, path) => {
                self.commit(&block, certificate, path, Ledger::settle)?;
                // The next commit must wait until this one is durable (rule R47b in `docs/internals/protocol.md`). Its
                // block is already executed, so it may arrive before the next body causes a sync.
                if self.ledger.has_executed_blocks() {
                    self.sync_later(None);
                }
            }
            Job::CommitFetched(block, certificate, path) => {
                self.commit(&block, certificate, path, Ledger::settle_fetched)?
            }
            Job::Batch(request) => {
                self.links.mempool.send_or_do(MempoolJob::Batch(request, self.parent_of(request)));
            }
            Job::Body(hash, answer) => match self.ledger.body(hash) {
                // The peer receives no answer, and asks another node.
                Err(error) if error.is_under_repair() => {}
                body => {
                    let _ = answer.send(body?);
                }
            },
            Job::Repair(step) => step(&mut self.ledger),
            Job::Stop(_) => {}
        }
        Ok(())
    }

    pub(crate) fn parent_of(&self, request: BatchRequest) -> Option<Box<BatchParent>> {
        let has_decision = self.decision_block == Some(request.parent);
        self.ledger.state_after(request.parent).map(|state| Box::new(BatchParent { state, has_decision }))
    }

    /// Syncs the journal, and then tells the core that the body of `stored` is durable.
    fn sync(&self, stored: Option<BlockHash>) -> Result<(), LedgerError> {
        self.links.syncer.sync(&[(self.ledger.prepare_sync(), stored)])
    }

    /// Asks the journal's thread to sync, and then to tell the core that the body of `stored` is durable.
    fn sync_later(&self, stored: Option<BlockHash>) {
        // If that thread has failed, the node is stopping.
        let _ = self.links.syncs.send((self.ledger.prepare_sync(), stored));
    }

    fn answer(&self, input: Input) {
        // Without a core the node is stopping.
        let _ = self.links.core.send(input);
    }

    fn checkpoint(&mut self) -> Result<(), LedgerError> {
        self.ledger.checkpoint_within(STATE_WRITE_TIME)?;
        self.links.syncer.announce_durable(self.ledger.tip().height);
        Ok(())
    }
}

/// Returns the input that tells the consensus core which chain parameters and protocol version apply to the
/// children of a block.
pub(crate) fn parameters_after(ledger: &Ledger, block: BlockHash) -> Input {
    let parameters = ledger.parameters_at(block).unwrap_or_else(|| ledger.parameters()).clone();
    Input::Parameters { block, parameters: Box::new(parameters), rules: ledger.version_at(block) }
}
