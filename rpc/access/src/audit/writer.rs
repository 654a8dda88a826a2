//! The thread that writes the audit log. Events that arrive during a sync share the next one.

use super::chain::{Chain, list_or_create};
use super::format::{Head, Series};
use super::heads;
use super::queue::Queues;
use super::space::Space;
use parking_lot::{Condvar, Mutex};
use quorate_journal::{Disk, DiskLock, ResourceShortage};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::{Duration, Instant};

/// The target of this file's log lines. Operators name its prefix `quorate_rpc::audit` in their log filters.
const LOG_TARGET: &str = "quorate_rpc::audit::writer";
/// The longest pause of the thread, after which it repeats a failed write.
const TICK: Duration = Duration::from_secs(1);
/// The interval at which new heads (the number and hash of the last entry) are copied to the ordinary log, and the free
/// space is checked.
const ANCHOR_EVERY: Duration = Duration::from_secs(10);
/// The period to which the limits on refusals apply.
const MINUTE: Duration = Duration::from_secs(60);

/// The settings and queues of an audit log.
#[derive(Debug)]
pub(super) struct Shared {
    directory: PathBuf,
    space: Space,
    pub(super) queues: Mutex<Queues>,
    news: Condvar,
}

impl Shared {
    pub(super) fn new(directory: PathBuf, space: Space) -> Self {
        Self { directory, space, queues: Mutex::default(), news: Condvar::new() }
    }

    /// Changes the queues and wakes the thread, unless the log is closed.
    pub(super) fn change(&self, change: impl FnOnce(&mut Queues)) {
        let mut queues = self.queues.lock();
        if !queues.is_closed {
            change(&mut queues);
            queues.has_news = true;
            self.news.notify_one();
        }
    }

    /// Waits for work or the next tick. Returns whether the log is closed.
    fn wait(&self) -> bool {
        let mut queues = self.queues.lock();
        self.news.wait_while_for(&mut queues, |queues| !queues.has_news, TICK);
        queues.has_news = false;
        queues.is_closed
    }
}

/// One series of files, with what the ordinary log has reported about it.
struct Output {
    chain: Chain,
    /// The last head that was copied to the ordinary log.
    anchored: Option<Head>,
    is_failing: bool,
}

/// The state of the audit log's thread.
pub(super) struct Writer {
    shared: Arc<Shared>,
    disk: Arc<dyn Disk>,
    lock: Option<DiskLock>,
    outputs: [Output; Series::ALL.len()],
}

impl Writer {
    pub(super) fn new(shared: Arc<Shared>, disk: Arc<dyn Disk>) -> Self {
        let outputs = Series::ALL.map(|series| {
            let space = shared.space.share(series);
            let chain = Chain::new(Arc::clone(&disk), shared.directory.clone(), series, space);
            Output { chain, anchored: None, is_failing: false }
        });
        Self { shared, disk, lock: None, outputs }
    }

    /// Writes events until the log is closed, and then those that are left.
    pub(super) fn run(mut self) {
        let mut anchored = Instant::now();
        let mut minute = Instant::now();
        self.check_space();
        while !self.shared.wait() {
            if minute.elapsed() >= MINUTE {
                minute = Instant::now();
                self.shared.queues.lock().end_minute();
            }
            if self.round() {
                self.shared.queues.lock().has_news = true;
            }
            if anchored.elapsed() >= ANCHOR_EVERY {
                anchored = Instant::now();
                self.anchor();
                self.check_space();
            }
        }
        self.shared.queues.lock().end_minute();
        while self.round() {}
        self.anchor();
    }

    /// Writes one batch to each series. Returns whether more can be written at once.
    fn round(&mut self) -> bool {
        let mut has_more = false;
        for index in 0..self.outputs.len() {
            let Output { chain, is_failing, .. } = &self.outputs[index];
            let series = chain.series();
            if self.shared.queues.lock().of(series).is_empty() && !is_failing && !chain.has_unrecorded_entry()
            {
                continue;
            }
            let written = self.write_batch(index);
            self.report(index, written.as_ref().err());
            let mut queues = self.shared.queues.lock();
            if written.is_err() {
                queues.of(series).fail_waiting();
            }
            has_more |= written.is_ok() && !queues.of(series).is_empty();
        }
        has_more
    }

    /// Locks the directory, finds the end of each chain, and records those ends before any entry follows them.
    fn open(&mut self) -> io::Result<DiskLock> {
        let directory = &self.shared.directory;
        list_or_create(self.disk.as_ref(), directory)?;
        let lock = self.disk.lock(&directory.join("lock"))?;
        let recorded = match heads::load(self.disk.as_ref(), directory) {
            Err(error) if ResourceShortage::has_blocked_read(&error) => return Err(error),
            loaded => loaded.unwrap_or_default(),
        };
        for Output { chain, .. } in self.outputs.iter_mut().filter(|output| output.chain.durable.is_none()) {
            chain.resume(recorded.iter().copied().find(|head| head.series == chain.series()))?;
        }
        self.save_heads()?;
        self.disk.sync_dir(directory)?;
        Ok(lock)
    }

    fn save_heads(&self) -> io::Result<()> {
        let durable = self.outputs.iter().filter_map(|output| output.chain.durable);
        heads::save(self.disk.as_ref(), &self.shared.directory, durable)
    }

    fn write_batch(&mut self, index: usize) -> io::Result<()> {
        if self.lock.is_none() {
            self.lock = Some(self.open()?);
        }
        let chain = &mut self.outputs[index].chain;
        chain.prepare()?;
        let batch = self.shared.queues.lock().of(chain.series()).take_batch();
        chain.append(batch.iter().map(|job| &job.event))?;
        self.save_heads()?;
        for written in batch.into_iter().filter_map(|job| job.written) {
            // The request may have been cancelled.
            let _ = written.send(());
        }
        Ok(())
    }

    /// Logs when a series begins or ceases to fail, and publishes the state for the metrics and the health report.
    fn report(&mut self, index: usize, error: Option<&io::Error>) {
        let was_failing = std::mem::replace(&mut self.outputs[index].is_failing, error.is_some());
        let series = self.outputs[index].chain.series();
        let effect = series.failure_effect();
        match error {
            Some(error) if !was_failing => tracing::error!(
                target: LOG_TARGET,
                directory = %self.shared.directory.display(), %error,
                "cannot write the audit log, so {effect}. The node keeps running and trying. Check the directory's \
                 permissions and free space"
            ),
            None if was_failing => {
                tracing::info!(target: LOG_TARGET, kind = series.name(), "the audit log can be written again")
            }
            _ => {}
        }
        let mut queues = self.shared.queues.lock();
        queues.failing =
            self.outputs.iter().find(|output| output.is_failing).map(|output| output.chain.series());
        queues.is_damaged = self.outputs.iter().any(|output| output.chain.is_damaged);
    }

    /// Publishes whether a series is short of space. A directory that cannot be read is reported by the next write.
    fn check_space(&self) {
        let is_short = self.outputs.iter().any(|output| output.chain.is_short_of_space().unwrap_or(false));
        self.shared.queues.lock().is_short_of_space = is_short;
    }

    /// Copies new heads to the ordinary log, which an intruder cannot rewrite once it has left the machine.
    fn anchor(&mut self) {
        for output in &mut self.outputs {
            if let Some(head) = output.chain.durable.filter(|head| head.seq > 0)
                && output.anchored.replace(head) != Some(head)
            {
                tracing::info!(target: LOG_TARGET, %head, "the audit log has a new head");
            }
        }
    }
}
