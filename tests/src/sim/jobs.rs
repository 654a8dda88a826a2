//! Simulates a node's threads other than consensus: the executor, which runs one job at a time, and the vote
//! log writer, which syncs in groups. A write reaches the files at once, and is durable when a sync that
//! began after it has ended.

use super::chart::Mark;
use super::checker::Violation;
use super::clients::{self, BATCH_MAX};
use super::effects::Answer;
use super::executor::{Executor, Job};
use super::fault::Fault;
use super::node::{DiskFault, Process, SimNode};
use super::slip::Slip;
use super::world::{Event, World};
use quorate_consensus::{Input, PersistId, Record, Replica, SealedBlock};
use quorate_ledger::LedgerError;
use quorate_types::{CommitCertificate, Header};

/// Exclusive upper bound on the number of state entries that are written to the state store after a commit.
const SLICE_ENTRIES: usize = 23;
/// Percentage of commits that are followed by a checkpoint, which makes the state store durable.
const CHECKPOINT_PERCENT: u64 = 5;

/// Exclusive upper bound on the duration of a sync without faults, in milliseconds.
const SYNC_MS: u64 = 3;
/// Exclusive upper bound on the duration of a block execution without faults, in milliseconds.
const EXECUTE_MS: u64 = 3;

/// The kind of background work that has completed: an executor job or a vote log sync.
#[derive(Clone, Copy, Debug)]
pub(super) enum Done {
    Job,
    Sync,
}

impl World {
    pub(super) fn executor(&mut self, node: usize) -> Option<&mut Executor> {
        self.nodes[node].process.as_mut().map(|process| &mut process.executor)
    }

    /// Returns the time at which a disk sync that starts now will complete.
    fn synced_at(&mut self, node: usize) -> u64 {
        let slow_disk = &mut self.nodes[node].slow_disk;
        let (sync_ms, felt) = slow_disk.draw(self.now_ms, SYNC_MS, &mut self.random);
        if felt {
            self.fired(Fault::SlowDisk { node, sync_ms, for_ms: 0 }.kind());
        }
        if !self.one_disk {
            return self.now_ms + sync_ms;
        }
        let busy = &mut self.nodes[node].disk_busy_until_ms;
        *busy = self.now_ms.max(*busy) + sync_ms;
        *busy
    }

    pub(super) fn push_job(&mut self, node: usize, job: Job) -> Result<(), Violation> {
        if let Some(executor) = self.executor(node) {
            executor.jobs.push_back(job);
        }
        self.begin_job(node)
    }

    /// Starts the executor's next job, unless one is running.
    fn begin_job(&mut self, node: usize) -> Result<(), Violation> {
        let Some(executor) = self.executor(node).filter(|executor| executor.running.is_none()) else {
            return Ok(());
        };
        let Some(job) = executor.jobs.pop_front() else { return Ok(()) };
        if let Job::Store(block, _) = &job
            && let Err(error) = executor.append_body(block)
        {
            return self.storage_failed(node, &error);
        }
        let done_ms = match &job {
            Job::Store(..) | Job::Commit(..) => self.synced_at(node),
            Job::Execute(_) => {
                let slow_executor = &mut self.nodes[node].slow_executor;
                let (execute_ms, felt) = slow_executor.draw(self.now_ms, EXECUTE_MS, &mut self.random);
                if felt {
                    self.fired(Fault::SlowExecutor { node, execute_ms, for_ms: 0 }.kind());
                }
                self.now_ms + execute_ms
            }
            Job::Validate(_) | Job::Batch(..) => self.now_ms + self.random.below(2),
            Job::Discard(_) => self.now_ms,
        };
        if let Some(executor) = self.executor(node) {
            executor.running = Some(job);
        }
        self.done_at(node, done_ms, Done::Job);
        Ok(())
    }

    fn done_at(&mut self, node: usize, time_ms: u64, done: Done) {
        let start = self.nodes[node].start;
        self.at(time_ms, Event::Done { node, start, done });
    }

    pub(super) fn done(&mut self, node: usize, start: u64, done: Done) -> Result<(), Violation> {
        if self.nodes[node].start != start {
            return Ok(());
        }
        match done {
            Done::Sync => self.sync_done(node),
            Done::Job => {
                let job = self.executor(node).and_then(|executor| executor.running.take());
                let Some(job) = job else { return Ok(()) };
                match self.finish(node, job) {
                    Ok(Ok(answer)) => {
                        self.begin_job(node)?;
                        answer.map_or(Ok(()), |input| self.step(node, input))
                    }
                    Ok(Err(error)) => self.storage_failed(node, &error),
                    Err(violation) => Err(violation),
                }
            }
        }
    }

    /// Completes an executor job and returns the resulting input for the core. The inner error is a disk
    /// error.
    fn finish(&mut self, node: usize, job: Job) -> Result<Result<Option<Input>, LedgerError>, Violation> {
        let verify = self.settings.verify;
        let clock = self.clock_for_changes(node);
        let is_lazy =
            self.slips(Slip::OpensUnsynced) && self.nodes[node].replica().is_some_and(Replica::is_opening);
        let Some(executor) = self.executor(node) else { return Ok(Ok(None)) };
        let answer = match job {
            Job::Store(block, _) if is_lazy => Ok(Some(Input::BodyStored(block.hash()))),
            Job::Store(block, told) => {
                let synced = executor.sync().map(|()| told.then(|| Input::BodyStored(block.hash())));
                self.note_durable(node);
                synced
            }
            Job::Validate(block) => {
                let verdict = executor.validate(&block, verify);
                if let Err(error) = &verdict {
                    self.note(Mark::At(node), || format!("finds h{} invalid: {error}", block.height()));
                }
                Ok(Some(Input::Validated { block: block.hash(), valid: verdict.is_ok() }))
            }
            Job::Execute(block) => executor.execute(&block).map(|executed| {
                let executed = executed?;
                let result = executed.hash();
                let ends_epoch = executed.ends_epoch;
                Some(Input::Executed { block: block.hash(), result, ends_epoch })
            }),
            Job::Batch(parent, height) => {
                let transactions = executor.batch(parent, height, clock);
                Ok(Some(Input::Batch { parent, transactions }))
            }
            Job::Discard(block) => {
                executor.discard(block);
                Ok(None)
            }
            Job::Commit(block, certificate, path) => return self.commit_job(node, &block, certificate, path),
        };
        Ok(answer)
    }

    fn commit_job(
        &mut self,
        node: usize,
        block: &SealedBlock,
        certificate: CommitCertificate,
        path: Vec<Header>,
    ) -> Result<Result<Option<Input>, LedgerError>, Violation> {
        // Each checkpoint copies the store, so chains with many epochs make fewer.
        let is_due = self.checker.height().0.is_multiple_of(1 + self.roster.last().0 / 300);
        let checkpoint = self.random.chance(CHECKPOINT_PERCENT) && is_due;
        let Some(process) = &mut self.nodes[node].process else { return Ok(Ok(None)) };
        let Process { replica, executor, .. } = process;
        let committed = executor.commit(block, certificate, path);
        // Write only part of the changed entries, and vary the number each time.
        let entries = (block.height().0 as usize * 7 + node) % SLICE_ENTRIES;
        let committed = committed.and_then(|one| executor.write_behind(entries).map(|()| one));
        let committed =
            committed.and_then(|one| if checkpoint { executor.checkpoint().map(|()| one) } else { Ok(one) });
        if let Err(error) = committed {
            return Ok(Err(error));
        }
        let tip = executor.tip().clone();
        if tip.height > self.balanced {
            self.balanced = tip.height;
            let (held, total) = clients::balances(executor.reader());
            if held != total {
                let height = tip.height;
                return Err(Violation(format!("S5: all accounts hold {held} at {height}, not {total}")));
            }
        }
        let ended = tip.epoch > replica.epoch();
        // The commit is synced with the next body or commit. A real node also syncs when idle, but here the
        // power may fail first.
        self.note_durable(node);
        if block.block().transactions.len() < BATCH_MAX && self.submissions.is_none() {
            self.reply(node, 0, Answer::Input(Box::new(Input::Room(block.height()))));
        }
        self.pending_later(node);
        self.fetch_more(node);
        if !ended {
            return Ok(Ok(None));
        }
        self.note(Mark::At(node), || format!("starts epoch {}", tip.epoch));
        let context = self.context_at(&tip)?;
        Ok(self.enter(node, context).map(Some))
    }

    /// Records the height that must survive any crash of the node (S3).
    fn note_durable(&mut self, node: usize) {
        if let Some(executor) = self.executor(node) {
            self.nodes[node].durable = executor.durable();
        }
    }

    pub(super) fn persist(&mut self, node: usize, id: PersistId, record: Record) -> Result<(), Violation> {
        let Some(process) = &mut self.nodes[node].process else { return Ok(()) };
        process.votes.waiting.push((id, record));
        if self.settings.slip() == Some(Slip::SendsBeforePersist) {
            self.reply(node, 0, Answer::Input(Box::new(Input::Persisted(id))));
        }
        self.begin_sync(node)
    }

    /// Writes the queued vote records and starts a sync, unless one is running.
    fn begin_sync(&mut self, node: usize) -> Result<(), Violation> {
        let Some(process) = &mut self.nodes[node].process else { return Ok(()) };
        let votes = &mut process.votes;
        if votes.syncing.is_some() || votes.waiting.is_empty() {
            return Ok(());
        }
        votes.syncing = votes.waiting.last().map(|(id, _)| *id);
        for (_, record) in std::mem::take(&mut votes.waiting) {
            if let Some(Err(error)) = votes.journal.as_mut().map(|journal| journal.append(record)) {
                return self.storage_failed(node, &error);
            }
        }
        if let Some((_, down_ms)) = self.nodes[node].crash_at_persist.take_if(|(synced, _)| !*synced) {
            self.crash_at_persist(node, down_ms);
            return Ok(());
        }
        let done_ms = self.synced_at(node);
        self.done_at(node, done_ms, Done::Sync);
        Ok(())
    }

    fn sync_done(&mut self, node: usize) -> Result<(), Violation> {
        let SimNode { process: Some(process), storage, .. } = &mut self.nodes[node] else { return Ok(()) };
        let done = process.votes.syncing.take();
        if let Some(journal) = &mut process.votes.journal {
            if let Err(error) = journal.sync() {
                return self.storage_failed(node, &error);
            }
            storage.keys.insert(journal.key, journal.synced());
        }
        if let Some((_, down_ms)) = self.nodes[node].crash_at_persist.take_if(|(synced, _)| *synced) {
            self.crash_at_persist(node, down_ms);
            return Ok(());
        }
        self.begin_sync(node)?;
        let told = done.filter(|_| self.settings.slip() != Some(Slip::SendsBeforePersist));
        told.map_or(Ok(()), |id| self.step(node, Input::Persisted(id)))
    }

    fn crash_at_persist(&mut self, node: usize, down_ms: u64) {
        self.fired(Fault::CrashAtPersist { node, synced: false, down_ms }.kind());
        self.crash(node, down_ms);
    }

    /// Stops a node whose ledger or vote log has failed. The failure must be one that the plan injected.
    pub(super) fn storage_failed(&mut self, node: usize, error: &LedgerError) -> Result<(), Violation> {
        let ordered = self.nodes[node].disk_fault;
        let is_full = error.to_string().contains("no storage space");
        let (kind, down_ms) = match ordered {
            Some(DiskFault::Full(until_ms)) if is_full => {
                let for_ms = until_ms.saturating_sub(self.now_ms);
                (Fault::FullDisk { node, more_bytes: 0, for_ms }.kind(), self.random.between(10, 1_000))
            }
            Some(DiskFault::Sync(down_ms)) if !is_full => {
                (Fault::FailedSync { node, down_ms }.kind(), down_ms)
            }
            Some(DiskFault::PowerCut(down_ms)) if !is_full => {
                (Fault::PowerCut { node, operation: 0, down_ms }.kind(), down_ms)
            }
            _ => return Err(Violation(format!("F: node {node} stops, and nothing is wrong: {error}"))),
        };
        self.fired(kind);
        self.note(Mark::At(node), || format!("stops: {error}"));
        self.crash(node, down_ms);
        Ok(())
    }
}
