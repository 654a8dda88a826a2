//! The thread that owns the ledger and the mempool. It stores, validates, executes and commits blocks, and selects the
//! transactions for proposals.

mod block_jobs;
mod block_selection;
mod block_space;
mod governance_queue;
mod links;
mod mempool_jobs;
mod mempool_queries;
mod probes;
mod write_throttle;

use super::probe_offers::Probes;
use crate::error::EngineError;
use crate::mempool::limits::pool_limits;
use crate::messages::Job;
use crate::runtime::clock::now;
use crate::runtime::failure::Fatal;
use crate::telemetry::metrics::Stage;
use crate::telemetry::transaction_trace;
use governance_queue::GovernanceQueue;
use quorate_consensus::Input;
use quorate_ledger::{Ledger, LedgerError};
use quorate_mempool::Mempool;
use quorate_types::execution::Admission;
use quorate_types::state::StateReader;
use quorate_types::{AccountId, BlockHash, Height, Nonce, TimestampMs, Transaction};
use std::sync::mpsc::RecvTimeoutError;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use write_throttle::{LOOK_AGAIN, Pace};

#[cfg(test)]
pub(crate) use links::INSERTS_WAITING_MAX;
pub(crate) use links::{Ends, Links};

impl Job {
    const fn stage(&self) -> Option<Stage> {
        match self {
            Self::Store(_) => Some(Stage::Store),
            Self::Validate(_) => Some(Stage::Validate),
            Self::Execute(_) => Some(Stage::Execute),
            Self::Commit(..) | Self::CommitFetched(..) => Some(Stage::Commit),
            Self::Batch(..) => Some(Stage::Batch),
            Self::Insert(..) => Some(Stage::Insert),
            Self::Discard(_)
            | Self::Waiting(..)
            | Self::Page(..)
            | Self::Pooled(..)
            | Self::Query(..)
            | Self::SentBefore(..)
            | Self::Body(..)
            | Self::Excuse(_)
            | Self::Stop(_) => None,
        }
    }

    /// Returns the height of the block that the job concerns.
    fn height(&self) -> Option<Height> {
        match self {
            Self::Store(block)
            | Self::Validate(block)
            | Self::Execute(block)
            | Self::Commit(block, ..)
            | Self::CommitFetched(block, ..) => Some(block.height()),
            Self::Batch(request) => Some(request.height),
            _ => None,
        }
    }
}

/// A commit is synced with the next block's body, when nothing else has been asked for so long, or after [`IDLE`].
const SYNC_AFTER: Duration = Duration::from_millis(10);
/// No commit for so long makes a checkpoint cheap.
const IDLE: Duration = Duration::from_secs(2);

pub(crate) struct Executor {
    ledger: Ledger,
    pool: Mempool,
    /// The governance proposals in the mempool.
    decisions: GovernanceQueue,
    /// The last executed block that holds a governance proposal.
    decision_block: Option<BlockHash>,
    /// When the mempool was last examined, if a transaction in it was about to become due.
    early_since: Option<Instant>,
    pace: Pace,
    gas_excuse: block_space::GasExcuse,
    /// Whether gas limits filled much of the last committed block, and the core has not been told of waiting transactions since.
    was_limited_by_gas: bool,
    probes: Probes,
    links: Links,
    /// What the core was told last.
    pending: bool,
    uncheckpointed: bool,
    last_commit: Instant,
    checked_proposal: Option<CheckedProposal>,
}

/// The last check of a pending governance proposal. It is kept because verifying the approvals takes milliseconds.
struct CheckedProposal {
    at: (quorate_types::TransactionId, Height),
    obstacle: Option<quorate_types::execution::InvalidTransaction>,
}

impl Executor {
    pub(crate) fn new(ledger: Ledger, links: Links) -> Self {
        Self {
            ledger,
            pool: Mempool::new(pool_limits()),
            decisions: GovernanceQueue::default(),
            decision_block: None,
            early_since: None,
            pace: Pace::new(),
            gas_excuse: block_space::GasExcuse::default(),
            was_limited_by_gas: false,
            probes: Probes::default(),
            pending: false,
            uncheckpointed: false,
            last_commit: Instant::now(),
            checked_proposal: None,
            links,
        }
    }

    /// Starts its thread; gives where its jobs go.
    pub(crate) fn start(
        self,
        fatal: &Fatal,
    ) -> Result<(std::sync::mpsc::Sender<Job>, JoinHandle<()>), EngineError> {
        let ((jobs, queue), failed) = (std::sync::mpsc::channel(), fatal.clone());
        Ok((jobs, fatal.thread("executor", move || self.run(&queue, &failed))?))
    }

    /// Works until it is told to stop.
    pub(crate) fn run(mut self, jobs: &std::sync::mpsc::Receiver<Job>, fatal: &Fatal) {
        let mut last_work = Instant::now();
        loop {
            let durable = self.ledger.reader().durable_height();
            self.links.durable.send_if_modified(|known| std::mem::replace(known, durable) != durable);
            let (stop, done) = match jobs.recv_timeout(self.patience()) {
                // Clients that poll must not postpone the sync of the last commit.
                Ok(job @ (Job::Query(..) | Job::Pooled(..))) => {
                    let is_due = last_work.elapsed() >= SYNC_AFTER;
                    (false, self.work(job).and_then(|()| if is_due { self.sync() } else { Ok(()) }))
                }
                Ok(job) => {
                    let result = (matches!(job, Job::Stop(_)), self.work(job));
                    last_work = Instant::now();
                    result
                }
                Err(RecvTimeoutError::Timeout) => (false, self.sync()),
                Err(RecvTimeoutError::Disconnected) => return,
            };
            if let Err(error) = done.and_then(|()| self.tidy()) {
                return fatal.failed("the ledger", &self.ledger.cause(error));
            }
            if stop {
                return;
            }
        }
    }

    /// After how long without a job there is something to do.
    fn patience(&self) -> Duration {
        if self.ledger.is_unsynced() {
            SYNC_AFTER
        } else if self.pace.is_short() || self.early_since.is_some() {
            LOOK_AGAIN
        } else {
            IDLE
        }
    }

    fn sync(&mut self) -> Result<(), LedgerError> {
        if self.ledger.is_unsynced() { self.ledger.sync() } else { Ok(()) }
    }

    /// What is left to do some time after the last commit, whatever else is asked for meanwhile.
    fn tidy(&mut self) -> Result<(), LedgerError> {
        if self.pace.is_time_to_look() || self.early_since.is_some_and(|since| since.elapsed() >= LOOK_AGAIN)
        {
            self.show();
        }
        if self.last_commit.elapsed() < IDLE {
            return Ok(());
        }
        self.sync()?;
        if self.uncheckpointed { self.checkpoint() } else { Ok(()) }
    }

    fn work(&mut self, job: Job) -> Result<(), LedgerError> {
        let (stage, began) = (job.stage(), Instant::now());
        let _span = stage.map(|stage| transaction_trace::span(stage, job.height()).entered());
        let done = self.work_on(job);
        if let Some(stage) = stage {
            self.links.metrics.stage(stage, began);
        }
        done
    }

    fn work_on(&mut self, job: Job) -> Result<(), LedgerError> {
        match job {
            Job::Store(block) => {
                self.store(&block)?;
                self.answer(Input::BodyStored(block.hash()));
            }
            Job::Validate(block) => {
                // Ahead of being asked: the core does as soon as it hears of the verdict.
                if self.validate(&block)
                    && let Err(error) = self.store(&block)
                    && error.is_fatal()
                {
                    return Err(error);
                }
            }
            Job::Execute(block) => self.execute(&block)?,
            Job::Discard(block) => self.ledger.discard(block),
            Job::Commit(block, certificate, path) => {
                self.commit(&block, certificate, path, Ledger::settle)?
            }
            Job::CommitFetched(block, certificate, path) => {
                self.commit(&block, certificate, path, Ledger::settle_fetched)?
            }
            Job::Batch(request) => self.batch(request),
            Job::Insert(transactions, forwarder) => forwarder.forward(self.insert(transactions)),
            Job::Waiting(first, age, answer) => {
                self.expire();
                let _ = answer.send(self.oldest(first, age));
            }
            Job::Pooled(ids, answer) => {
                let _ = answer.send(ids.into_iter().filter_map(|id| self.pool.get(id)).cloned().collect());
            }
            Job::Page(skip, take, answer) => {
                let _ = answer.send(self.pool.page(skip, take).cloned().collect());
            }
            Job::Query(query, _place) => self.respond(query),
            Job::Excuse(id) => {
                tracing::warn!(
                    transaction = %id,
                    "several successive primaries have left this transaction out of their blocks, so its \
                     delay no longer triggers a view change"
                );
                self.pool.excuse(id);
                self.show();
            }
            Job::SentBefore(age, batches, answer) => {
                let _ = answer.send(self.sent_before(age, batches));
            }
            Job::Body(hash, answer) => {
                let _ = answer.send(self.ledger.body(hash)?);
            }
            Job::Stop(keep) => {
                self.checkpoint()?;
                if let Some(path) = keep {
                    self.keep(&path);
                }
            }
        }
        Ok(())
    }

    fn answer(&self, input: Input) {
        // Without a core the node is stopping.
        let _ = self.links.core.send(input);
    }

    fn checkpoint(&mut self) -> Result<(), LedgerError> {
        self.uncheckpointed = false;
        self.ledger.checkpoint()
    }

    /// Whether a quorum of the validators can read it, this one among them, which leads.
    fn is_readable(&self, transaction: &Transaction) -> bool {
        let since = transaction.readable_since();
        since <= 1 || self.links.readers.make_quorum(&self.ledger.tip().validators, since)
    }

    fn admission<'a, R: StateReader>(&'a self, state: &'a R) -> Admission<'a, R> {
        let at = self.quota_time(self.ledger.tip().block);
        Admission::new(state, self.ledger.parameters(), at).on(self.ledger.reader().chain())
    }

    /// Returns the time as of which waiting transactions count as includable in a child of `parent`. It is a second in the
    /// past, so that a primary whose clock is slightly behind is not suspected of omitting them.
    fn quota_time(&self, parent: BlockHash) -> TimestampMs {
        let after = self.ledger.timestamp_at(parent).unwrap_or_default().next();
        TimestampMs(now().0.saturating_sub(crate::mempool::limits::QUOTA_MARGIN_MS)).max(after)
    }
}

/// What the state after a block lays down for its children, for the core.
pub(crate) fn parameters_after(ledger: &Ledger, block: BlockHash) -> Input {
    let parameters = ledger.parameters_at(block).unwrap_or_else(|| ledger.parameters()).clone();
    Input::Parameters { block, parameters: Box::new(parameters), rules: ledger.version_at(block) }
}

fn next_nonce(state: &impl StateReader, account: AccountId) -> Option<Nonce> {
    state.account_entry(account).ok().flatten().map(|account| account.nonce)
}

#[cfg(test)]
mod tests;
