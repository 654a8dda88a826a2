//! The thread that owns the ledger and the mempool. It stores, validates, executes and commits blocks, and selects the
//! transactions for proposals.

mod block_selection;
mod block_space;
mod governance_queue;
mod mempool_jobs;
mod mempool_queries;
mod probes;
mod write_throttle;

use super::probe_offers::{PROBES_MAX, Probes};
use crate::error::EngineError;
use crate::mempool::limits::pool_limits;
use crate::mempool::transaction_cache::{Verdict, VerifiedTransactions};
use crate::messages::{Job, Probe, Progress};
use crate::network::transaction_broadcast::Readers;
use crate::runtime::clock::now;
use crate::runtime::contract_time::ContractTime;
use crate::runtime::failure::Fatal;
use crate::telemetry::metrics::{Metrics, Stage};
use crate::telemetry::transaction_trace;
use governance_queue::GovernanceQueue;
use quorate_consensus::message::EpochContext;
use quorate_consensus::{Input, SealedBlock};
use quorate_ledger::{CommittedBlock, ExecutedBlock, Ledger, LedgerError};
use quorate_mempool::Mempool;
use quorate_types::certificate::PATH_HEADERS_MAX;
use quorate_types::codec::List;
use quorate_types::execution::{Admission, BlockError};
use quorate_types::state::StateReader;
use quorate_types::{
    AccountId, BlockHash, CommitCertificate, Header, Height, Nonce, TimestampMs, Transaction,
};
use std::collections::HashSet;
use std::sync::Arc;
use std::sync::mpsc::{RecvTimeoutError, SyncSender, sync_channel};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, watch};
use write_throttle::{LOOK_AGAIN, Pace, is_too_heavy};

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

type Path = List<Header, 0, PATH_HEADERS_MAX>;
/// One of the ledger's ways to make a block final.
type Settle = fn(&mut Ledger, BlockHash, Path, CommitCertificate) -> Result<Arc<CommittedBlock>, LedgerError>;

/// Insertions of ingest that wait for the executor; ingest then waits too.
pub(crate) const INSERTS_WAITING_MAX: usize = 4;
/// A commit is synced with the next block's body, when nothing else has been asked for so long, or after [`IDLE`].
const SYNC_AFTER: Duration = Duration::from_millis(10);
/// No commit for so long makes a checkpoint cheap.
const IDLE: Duration = Duration::from_secs(2);

/// What the executor tells others, and what it shares with them.
pub(crate) struct Links {
    pub(crate) core: mpsc::UnboundedSender<Input>,
    pub(crate) committed: watch::Sender<Height>,
    /// The height of the last block that survives a power loss, for block streams.
    pub(crate) durable: watch::Sender<Height>,
    pub(crate) progress: watch::Sender<Progress>,
    pub(crate) probes: mpsc::Sender<Probe>,
    /// For each batch of insertions that ingest has sent.
    pub(crate) inserted: std::sync::mpsc::Receiver<()>,
    /// Nothing in it is verified again.
    pub(crate) known: VerifiedTransactions,
    /// Who can read what the validators decide.
    pub(crate) readers: Readers,
    pub(crate) contract_time: ContractTime,
    pub(crate) metrics: Metrics,
}

/// The other ends of [`Links`].
pub(crate) struct Ends {
    pub(crate) committed: watch::Receiver<Height>,
    pub(crate) durable: watch::Receiver<Height>,
    pub(crate) progress: watch::Receiver<Progress>,
    pub(crate) probes: mpsc::Receiver<Probe>,
    pub(crate) inserting: SyncSender<()>,
}

impl Links {
    /// New ones of a ledger at a height.
    pub(crate) fn new(
        core: mpsc::UnboundedSender<Input>,
        height: Height,
        known: VerifiedTransactions,
        readers: Readers,
        metrics: Metrics,
    ) -> (Self, Ends) {
        let (committed, sees_committed) = watch::channel(height);
        let (durable, sees_durable) = watch::channel(Height::ZERO);
        let (progress, sees_progress) = watch::channel(Progress::default());
        let (inserting, inserted) = sync_channel(INSERTS_WAITING_MAX);
        let (probes, sees_probes) = mpsc::channel(2 * PROBES_MAX);
        let ends = Ends {
            committed: sees_committed,
            durable: sees_durable,
            progress: sees_progress,
            probes: sees_probes,
            inserting,
        };
        let contract_time = ContractTime::default();
        (
            Self {
                core,
                committed,
                durable,
                progress,
                probes,
                inserted,
                known,
                readers,
                contract_time,
                metrics,
            },
            ends,
        )
    }
}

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

    /// Makes a body durable.
    fn store(&mut self, block: &SealedBlock) -> Result<(), LedgerError> {
        self.ledger.append_body(block.block())?;
        self.ledger.sync()
    }

    /// Whether the block may be prepared; says so to the core.
    fn validate(&self, block: &SealedBlock) -> bool {
        let transactions = &block.block().transactions;
        let unsure: Vec<_> = transactions.iter().filter(|one| !self.pool.contains(one.id())).collect();
        let verdicts = self.links.known.verify(self.ledger.reader().chain(), &unsure, &self.links.metrics);
        let forged = unsure.iter().zip(verdicts).filter(|(_, verdict)| *verdict == Verdict::Forged);
        let forged: HashSet<_> = forged.map(|(transaction, _)| transaction.id()).collect();
        let verdict = self.ledger.validate(block.block(), |id| !forged.contains(&id));
        if let Err(error) = &verdict {
            tracing::warn!(
                height = block.height().0,
                block = %block.hash(),
                %error,
                "refused a proposed block because it failed validation"
            );
        }
        // R6 in a stricter reading, for votes on fresh blocks only: what is certified is committed whatever it weighs.
        let parent = self.ledger.reader_at(block.header().parent);
        let heavy = verdict.is_ok() && parent.is_some_and(|state| is_too_heavy(&state, block.block()));
        if heavy {
            tracing::warn!(
                height = block.height().0,
                block = %block.hash(),
                "not voting for a proposed block, because it would cause far more disk writes than its size \
                 justifies"
            );
        }
        let has_parent = self.ledger.executed(block.header().parent).is_some();
        if heavy || has_parent && verdict.as_ref().is_err_and(BlockError::is_peer_fault) {
            self.links.metrics.invalid_proposals.inc();
        }
        let valid = verdict.is_ok() && !heavy;
        self.answer(Input::Validated { block: block.hash(), valid });
        valid
    }

    /// Executes a block in the ledger. The time that a block with contract calls takes does not count against the primary.
    fn execute_timed(&mut self, block: &SealedBlock) -> Result<ExecutedBlock, LedgerError> {
        let calls_contracts =
            block.block().transactions.iter().any(|transaction| transaction.gas_limit() > 0);
        let mut execute = || self.ledger.execute(block.block());
        if calls_contracts { self.links.contract_time.count(execute) } else { execute() }
    }

    fn execute(&mut self, block: &SealedBlock) -> Result<(), LedgerError> {
        match self.execute_timed(block) {
            Ok(executed) => {
                transaction_trace::tell(block.block().transactions.iter(), "executed", Some(block.height()));
                if block.block().transactions.iter().any(Transaction::is_decision) {
                    self.decision_block = Some(block.hash());
                    self.answer(parameters_after(&self.ledger, block.hash()));
                }
                self.answer(Input::Executed {
                    block: block.hash(),
                    result: executed.hash(),
                    ends_epoch: executed.ends_epoch,
                });
            }
            // Its parent was dropped by a commit or a view meanwhile, or ended the epoch: nobody waits for it.
            Err(error) if !error.is_fatal() => {
                tracing::debug!(
                    block = %block.hash(),
                    %error,
                    "skipped the execution of a block that is no longer needed"
                );
            }
            Err(error) => return Err(error),
        }
        Ok(())
    }

    fn commit(
        &mut self,
        block: &SealedBlock,
        certificate: CommitCertificate,
        path: Vec<Header>,
        settle: Settle,
    ) -> Result<(), LedgerError> {
        let path = Path::new(path)
            .map_err(|error| LedgerError::Damaged { height: block.height(), what: error.0 })?;
        self.execute_timed(block)?;
        // R47b: q Commits are enough to say so; the journal follows.
        let committed = settle(&mut self.ledger, block.hash(), path, certificate)?;
        self.last_commit = Instant::now();
        let height = block.height();
        self.pool.committed(height, &committed.block.transactions);
        self.pace.find_heavy_writers(&committed.block.transactions, &committed.receipts);
        self.pace.committed(&committed.block, self.ledger.written());
        self.links.known.committed(&committed.block.transactions);
        transaction_trace::tell(committed.block.transactions.iter(), "committed", Some(height));
        self.links.metrics.block(committed.block.transactions.len());
        self.links.metrics.contracts.committed(&committed.receipts);
        self.links.committed.send_replace(height);
        self.uncheckpointed = true;
        if self.ledger.tip().ends_epoch {
            self.begin_epoch();
        }
        if let Err(error) = self.ledger.rules() {
            // What was committed is good, and another program goes on from here.
            self.checkpoint()?;
            return Err(error.into());
        }
        self.review_probes(&committed.block);
        self.was_limited_by_gas =
            block_space::is_limited_by_gas(&committed.block.transactions, self.ledger.parameters());
        let waiting = self.waiting();
        if self.had_room(&committed.block, &waiting) {
            self.answer(Input::Room(height));
        }
        self.tell(waiting);
        Ok(())
    }

    /// R45: the certificate of the block that ended the epoch is durable; the core may vote in the next one.
    fn begin_epoch(&self) {
        let context = epoch_at_tip(&self.ledger);
        tracing::info!(
            epoch = context.epoch.0,
            validators = context.set.quorum().n(),
            "a new epoch has started with a changed validator set"
        );
        // The core's task knows which key has a seat.
        self.answer(Input::EpochStarted { context, me: None });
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

/// The epoch that begins with the child of the tip, which ended the one before.
fn epoch_at_tip(ledger: &Ledger) -> EpochContext {
    let tip = ledger.tip();
    EpochContext {
        chain: ledger.reader().chain(),
        epoch: tip.epoch,
        set: Arc::clone(&tip.validators),
        start_height: tip.height,
        start_block: tip.block,
        start_result: tip.result.hash(),
    }
}

fn next_nonce(state: &impl StateReader, account: AccountId) -> Option<Nonce> {
    state.account_entry(account).ok().flatten().map(|account| account.nonce)
}

#[cfg(test)]
mod tests;
