//! The thread that owns the mempool. It inserts transactions, follows the commits and selects the transactions for proposals.
//!
//! This file has the state and the loop, and the submodules have the methods. A *decision* is a governance proposal,
//! and a *probe* is a transaction by which a backup measures how fast the primary proposes.

mod block_interval;
mod block_selection;
mod block_space;
mod commits;
mod governance_queue;
mod jobs;
mod links;
mod overdue;
mod probes;
mod queries;
mod replacement_rate;
mod submission_gate;
mod unproposed;
mod write_throttle;

use super::limits::{QUOTA_MARGIN_MS, mempool_limits};
use super::probe_offers::Probes;
use crate::error::EngineError;
use crate::messages::{Committed, MempoolJob, Pacing};
use crate::runtime::clock::now;
use crate::runtime::failure::Fatal;
use crate::runtime::mailbox::{Mailbox, Recipient};
use crate::telemetry::metrics::Stage;
use crate::telemetry::transaction_trace;
use governance_queue::GovernanceQueue;
use quorate_chain::Admission;
use quorate_consensus::Input;
use quorate_ledger::{BlockState, Ledger, Reader};
use quorate_mempool::{Limits, Mempool};
use quorate_types::execution::InvalidTransaction;
use quorate_types::state::StateReader;
use quorate_types::{AccountId, Height, Nonce, TimestampMs, Transaction, TransactionId};
use replacement_rate::ReplacementRate;
use std::sync::mpsc::{Receiver, RecvTimeoutError, SyncSender, sync_channel};
use std::sync::{Arc, Mutex};
use std::thread::JoinHandle;
use std::time::{Duration, Instant};
use submission_gate::SubmissionGate;
use unproposed::Unproposed;
use write_throttle::{RECHECK_INTERVAL, WriteThrottle};

pub(super) use block_space::claim_in;
#[cfg(test)]
pub(crate) use links::INSERTS_WAITING_MAX;
pub(crate) use links::{Links, MempoolHandles};
pub(crate) use write_throttle::is_too_heavy;

/// The number of commits by which the executor may be ahead of the mempool. It then waits.
pub(crate) const COMMITS_WAITING_MAX: usize = 4;
/// While fewer transactions than this are involved, a job is done by the thread that sends it.
const SMALL_BELOW: usize = if cfg!(test) { 4 } else { 32 };

pub(crate) struct MempoolService {
    pool: Mempool,
    /// The state after the last commit that the mempool has processed.
    tip: BlockState,
    reader: Reader,
    commits: Receiver<Committed>,
    /// The number of transactions in all commits since the node started.
    committed_transactions: u64,
    /// The governance proposals in the mempool.
    decisions: GovernanceQueue,
    /// The time of the last check, if that found a transaction that is not valid yet but will be soon.
    early_since: Option<Instant>,
    /// Delays the transactions that would cause far more disk writes than their size.
    pace: WriteThrottle,
    /// Limits submissions while the node is above its memory budget.
    gate: SubmissionGate,
    replacements: ReplacementRate,
    overdue: OverdueSearch,
    /// The state under the chain's minimum block interval.
    pacing: Pacing,
    /// Estimates whether the transactions that no block has taken yet would fill one, which then skips that interval.
    unproposed: Unproposed,
    /// The height of the last proposal for which transactions were selected under a block interval.
    selected_up_to: Height,
    /// The last search for a transaction that has waited for a whole block interval.
    delayed: OverdueSearch,
    probes: Probes,
    links: Links,
    /// Whether the core was last told that a transaction is pending.
    pending: bool,
    checked_proposal: Option<CheckedProposal>,
}

/// The last check of a pending governance proposal. It is kept because verifying the approvals takes milliseconds.
struct CheckedProposal {
    at: (TransactionId, Height),
    obstacle: Option<InvalidTransaction>,
}

/// The last search for an overdue transaction. It can visit every account, so its result is kept for a while.
#[derive(Default)]
struct OverdueSearch {
    found: Option<TransactionId>,
    again_at: TimestampMs,
}

impl MempoolService {
    /// Creates an empty mempool at the ledger's tip. Every later commit must be sent to the returned channel.
    pub(crate) fn new(ledger: &Ledger, links: Links) -> (Self, SyncSender<Committed>) {
        let (report, commits) = sync_channel(COMMITS_WAITING_MAX);
        let mut this = Self {
            pool: Mempool::new(mempool_limits()),
            tip: ledger.tip_state(),
            reader: ledger.reader(),
            commits,
            committed_transactions: 0,
            decisions: GovernanceQueue::default(),
            early_since: None,
            pace: WriteThrottle::new(),
            gate: SubmissionGate::new(),
            replacements: ReplacementRate::default(),
            overdue: OverdueSearch::default(),
            pacing: Pacing::default(),
            unproposed: Unproposed::default(),
            selected_up_to: Height::ZERO,
            delayed: OverdueSearch::default(),
            probes: Probes::default(),
            pending: false,
            checked_proposal: None,
            links,
        };
        this.read_interval();
        (this, report)
    }

    /// Sets the capacity of the mempool, which must still be empty.
    pub(crate) fn with_limits(self, limits: Limits) -> Self {
        Self { pool: Mempool::new(limits), ..self }
    }

    /// Starts the mempool's thread, which runs until it receives [`MempoolJob::Stop`].
    pub(crate) fn start(self, fatal: &Fatal) -> Result<(Mailbox<MempoolJob>, JoinHandle<()>), EngineError> {
        let (mut mailbox, jobs) = Mailbox::channel();
        let this = Arc::new(Mutex::new(self));
        let finished = mailbox.attach(&this);
        Ok((mailbox, fatal.thread("mempool", move || Self::run(&this, &jobs, finished))?))
    }

    fn run(this: &Mutex<Self>, jobs: &Receiver<MempoolJob>, finished: impl Fn()) {
        let mut timeout = Duration::MAX;
        loop {
            let job = jobs.recv_timeout(timeout);
            // If a sender has panicked during a job, the node is stopping.
            let Ok(mut this) = this.lock() else { return };
            match job {
                Ok(job @ MempoolJob::Stop(_)) => return this.work(job),
                Ok(job) => {
                    this.work(job);
                    finished();
                }
                Err(RecvTimeoutError::Timeout) => this.work(MempoolJob::CatchUp),
                Err(RecvTimeoutError::Disconnected) => return,
            }
            timeout = if this.needs_timer() { RECHECK_INTERVAL } else { Duration::MAX };
        }
    }

    /// Returns whether a waiting transaction may become ready for a block through the passing of time alone.
    const fn needs_timer(&self) -> bool {
        // `is_short` means that a transaction waits for the write throttle's token bucket to refill.
        self.pace.is_short() || self.early_since.is_some()
    }

    fn work(&mut self, job: MempoolJob) {
        self.catch_up();
        let (stage, height) = match &job {
            MempoolJob::Batch(request, _) => (Some(Stage::Batch), Some(request.height)),
            MempoolJob::Insert(..) => (Some(Stage::Insert), None),
            _ => (None, None),
        };
        let began = Instant::now();
        let span = stage.map(|stage| transaction_trace::span(stage, height).entered());
        self.work_on(job);
        if let Some(stage) = stage {
            self.links.metrics.stage(stage, began);
        }
        drop(span);
        if self.pace.is_recheck_due()
            || self.early_since.is_some_and(|since| since.elapsed() >= RECHECK_INTERVAL)
        {
            self.publish();
        }
    }

    fn work_on(&mut self, job: MempoolJob) {
        match job {
            MempoolJob::CatchUp | MempoolJob::Stop(None) => {}
            MempoolJob::Batch(request, parent) => self.batch(request, parent.as_deref()),
            MempoolJob::Insert(transactions, forward) => forward(self.insert(transactions)),
            MempoolJob::Waiting(first, age, answer) => {
                self.expire();
                let _ = answer.send(self.oldest(first, age));
            }
            MempoolJob::Pooled(ids, answer) => {
                let _ = answer.send(ids.into_iter().filter_map(|id| self.pool.get(id)).cloned().collect());
            }
            MempoolJob::Page(skip, take, answer) => {
                let _ = answer.send(self.pool.page(skip, take).cloned().collect());
            }
            MempoolJob::Query(query, _place) => self.respond(query),
            MempoolJob::Excuse(id) => {
                tracing::warn!(
                    transaction = %id,
                    "several successive primaries have left this transaction out of their blocks, so its \
                     delay no longer triggers a view change"
                );
                self.pool.excuse(id);
                self.publish();
            }
            MempoolJob::SentBefore(age, batches, answer) => {
                let _ = answer.send(self.sent_before(age, batches));
            }
            MempoolJob::Stop(Some(path)) => self.keep(&path),
        }
    }

    fn answer(&self, input: Input) {
        // Without a core the node is stopping.
        let _ = self.links.core.send(input);
    }

    const fn height(&self) -> Height {
        self.tip.block().height
    }

    /// Returns whether a quorum of the validators, including this one, can decode the transaction.
    fn is_readable(&self, transaction: &Transaction) -> bool {
        // Every release can decode the first generation of formats.
        let since = transaction.readable_since();
        since <= 1 || self.links.readers.make_quorum(self.tip.validators(), since)
    }

    /// Returns the validity checks that a transaction must pass to be in the next block.
    fn admission(&self) -> Admission<'_, BlockState> {
        Admission::new(&self.tip, self.tip.chain_parameters(), quota_time(&self.tip)).on(self.tip.chain())
    }
}

impl Recipient<MempoolJob> for MempoolService {
    fn is_small(&self, job: &MempoolJob) -> bool {
        let inserted = if let MempoolJob::Insert(transactions, _) = job { transactions.len() } else { 0 };
        self.pool.len() + inserted < SMALL_BELOW
    }

    fn work_for_sender(&mut self, job: MempoolJob) -> Option<MempoolJob> {
        let had_timer = self.needs_timer();
        self.work(job);
        // The thread must wake to set its timer.
        (self.needs_timer() && !had_timer).then_some(MempoolJob::CatchUp)
    }
}

/// Returns the time as of which waiting transactions count as includable in a child of `parent`. It is a second in the past,
/// so that a primary whose clock is slightly behind is not suspected of omitting them.
fn quota_time(parent: &BlockState) -> TimestampMs {
    TimestampMs(now().0.saturating_sub(QUOTA_MARGIN_MS)).max(parent.block().timestamp_ms.next())
}

fn next_nonce(state: &impl StateReader, account: AccountId) -> Option<Nonce> {
    state.account_entry(account).ok().flatten().map(|account| account.nonce)
}

#[cfg(test)]
mod test_pipeline;
#[cfg(test)]
mod tests;
