//! The thread of one webhook target (receiver). It reads durable blocks after the cursor and posts their events one at
//! a time.

use crate::message::Message;
use crate::progress::{Pending, Progress, Stop};
use crate::read_budget::ReadBudget;
use crate::retry::Failure;
use crate::sender::Sender;
use crate::shared_target::SharedTarget;
use crate::target::Target;
use parking_lot::RwLock;
use quorate_ledger::{CommittedBlock, Reader};
use quorate_rpc_types::query_language::Filter;
use quorate_rpc_types::search::Cursor;
use quorate_types::{ChainId, Height};
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The interval at which a target that has caught up looks for new blocks. Polling keeps all work off the commit path.
const POLL_EVERY: Duration = Duration::from_millis(50);
/// The interval at which a stopped target's thread wakes up, if its settings do not change.
const STOPPED_PAUSE: Duration = Duration::from_secs(60);

/// The ledger, for as long as the node runs. A thread that waits for a receiver holds no [`Reader`], so it cannot keep the
/// ledger open after the node has stopped.
pub(crate) type SharedLedger = Arc<RwLock<Option<Reader>>>;

/// The result of looking for a target's next block in the ledger.
enum Next {
    Block(Arc<CommittedBlock>),
    /// The query excludes all heights up to and including this one.
    SkipTo(Height),
    Lost(Stop),
    Nothing,
}

/// Delivers events until the webhook target is removed or the node stops.
pub(crate) fn run(shared: &SharedTarget, ledger: &SharedLedger, budget: &ReadBudget, chain: ChainId) {
    while let Some(target) = shared.target() {
        let worker = Worker { shared, ledger, budget, chain, sender: Sender::new(&target), target };
        while let Some(progress) = shared.progress_of(&worker.target) {
            let pause = worker.step(&progress).unwrap_or_else(|failure| worker.fail(&failure, &progress));
            if !pause.is_zero() {
                shared.pause(&worker.target, pause);
            }
        }
    }
}

/// Delivery with one version of a target's settings.
struct Worker<'a> {
    shared: &'a SharedTarget,
    ledger: &'a SharedLedger,
    budget: &'a ReadBudget,
    chain: ChainId,
    target: Arc<Target>,
    sender: Sender,
}

impl Worker<'_> {
    /// Handles the next block, and returns how long to pause afterwards.
    fn step(&self, progress: &Progress) -> Result<Duration, Failure> {
        if matches!(progress.stopped, Some(Stop::Gone | Stop::OtherChain)) {
            return Ok(STOPPED_PAUSE);
        }
        let started = Instant::now();
        let next = match &*self.ledger.read() {
            Some(reader) => read(reader, &self.target.filter, progress.next_block())?,
            None => Next::Nothing,
        };
        match next {
            Next::Block(block) => {
                self.shared.pause(&self.target, self.budget.charge(started, Instant::now()));
                self.deliver(&block, progress.cursor)?;
            }
            Next::SkipTo(height) => self.finish_block(height),
            Next::Lost(stop) => {
                // The range of missing blocks grows if pruning continues, so it is checked again.
                self.stop(stop, progress);
                return Ok(Duration::from_secs(1));
            }
            Next::Nothing => return Ok(POLL_EVERY),
        }
        Ok(Duration::ZERO)
    }

    fn deliver(&self, block: &CommittedBlock, after: Cursor) -> Result<(), Failure> {
        let header = &block.block.header;
        for mut notice in self.target.filter.notices(&block.block, &block.receipts, after) {
            // A contract's transfers name accounts by their Ethereum addresses, whose account ids are in the state.
            if notice.lacks_ids() {
                let ledger = self.ledger.read();
                let reader = ledger.as_ref().ok_or_else(|| Failure::new("the ledger is being replaced"))?;
                notice
                    .identify(reader)
                    .map_err(|error| Failure::new(format!("cannot read the state: {error}")))?;
            }
            let pending = Pending { cursor: notice.cursor(), timestamp_ms: header.timestamp_ms };
            if !self.shared.record(&self.target, |status| status.progress.pending = Some(pending)) {
                return Ok(());
            }
            let message = Message::from_notice(self.chain, &notice)
                .map_err(|error| Failure::new(format!("cannot write the event as JSON: {error}")))?;
            self.sender.send(&message)?;
            let mut failures = 0;
            self.shared.record(&self.target, |status| {
                status.delivered += 1;
                status.progress.cursor = pending.cursor;
                status.progress.pending = None;
                status.progress.last_error = None;
                failures = std::mem::take(&mut status.progress.failures);
            });
            if failures > 0 {
                tracing::info!(webhook = self.target.name(), failures, "webhook delivery works again");
            }
        }
        self.finish_block(header.height);
        Ok(())
    }

    fn finish_block(&self, height: Height) {
        self.shared.record(&self.target, |status| {
            let progress = &mut status.progress;
            progress.cursor = Cursor { height, index: None };
            progress.pending = None;
            progress.failures = 0;
            progress.last_error = None;
        });
    }

    /// Records a failure, and returns the delay before the next attempt.
    fn fail(&self, failure: &Failure, before: &Progress) -> Duration {
        let mut failures = 1;
        let is_current = self.shared.record(&self.target, |status| {
            status.failed += 1;
            status.progress.failures = status.progress.failures.saturating_add(1);
            status.progress.last_error = Some(failure.cause.clone());
            failures = status.progress.failures;
        });
        if failure.is_gone() {
            self.stop(Stop::Gone, before);
        } else if is_current && failures == 1 {
            tracing::warn!(
                webhook = self.target.name(),
                error = %failure,
                "a webhook delivery failed, and is retried until it succeeds"
            );
        }
        failure.delay(failures, getrandom::u32().unwrap_or(u32::MAX))
    }

    fn stop(&self, stop: Stop, before: &Progress) {
        let is_current = self.shared.record(&self.target, |status| status.progress.stopped = Some(stop));
        if is_current && before.stopped.is_none() {
            log_stop(self.target.name(), stop);
        }
    }
}

pub(crate) fn log_stop(name: &str, stop: Stop) {
    tracing::error!(webhook = name, "webhook delivery has stopped, because {stop}");
}

fn read(reader: &Reader, filter: &Filter, height: Height) -> Result<Next, Failure> {
    let durable = reader.durable_height();
    if height > durable {
        return Ok(Next::Nothing);
    }
    if !filter.covers(height) {
        let last_excluded = if height < filter.first { filter.first.previous() } else { durable };
        return Ok(Next::SkipTo(last_excluded.min(durable)));
    }
    let block = reader.block(height);
    // This comes after the read, because the block may be pruned while it is read.
    let first = reader.first_block();
    match block {
        Ok(Some(block)) => Ok(Next::Block(block)),
        _ if height < first => Ok(Next::Lost(Stop::BlocksLost { from: height, to: first.previous() })),
        Ok(None) => {
            Err(Failure::new(format!("cannot read block {height}, because the ledger does not return it")))
        }
        Err(error) => Err(Failure::new(format!("cannot read block {height}: {error}"))),
    }
}
