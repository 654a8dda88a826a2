//! [`Webhooks`]: starts and stops the targets' threads, saves their cursors and reports their lag.

use crate::progress::{Progress, SavedProgress};
use crate::read_budget::ReadBudget;
use crate::retention;
use crate::shared_target::{SharedTarget, Status};
use crate::target::Target;
use crate::worker::{self, SharedLedger, log_stop};
use parking_lot::{Mutex, RwLock};
use quorate_ledger::Reader;
use quorate_system::now;
use quorate_types::Height;
use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::thread::JoinHandle;
use std::time::{Duration, Instant};

/// The interval between two saves of the cursors. After a crash, the events of this interval are delivered again.
const SAVE_EVERY: Duration = Duration::from_secs(1);
/// The interval between two log lines about a lasting problem, and the lag that counts as one.
const REMIND_EVERY: Duration = Duration::from_secs(60);

/// The status of all targets at one moment.
#[derive(Clone, Debug, Default)]
pub struct Report {
    /// The node's last durable block.
    pub height: Height,
    /// The status of each target, by name.
    pub webhooks: BTreeMap<String, Status>,
}

/// A handle that returns the report of the last [`Webhooks::tick`], from any thread.
#[derive(Clone, Debug, Default)]
pub struct Monitor(Arc<Mutex<Report>>);

impl Monitor {
    /// Returns the latest report. This call does no I/O.
    pub fn report(&self) -> Report {
        self.0.lock().clone()
    }
}

struct Running {
    shared: Arc<SharedTarget>,
    thread: Option<JoinHandle<()>>,
}

/// The webhook delivery of one node. Its owner calls [`Self::tick`] a few times per second, on a thread that may block.
///
/// Dropping it saves the cursors and releases the ledger. It does not wait for requests in flight, whose events are
/// delivered again after the next start.
pub struct Webhooks {
    home: PathBuf,
    reader: Reader,
    ledger: SharedLedger,
    budget: Arc<ReadBudget>,
    running: BTreeMap<String, Running>,
    monitor: Monitor,
    /// The content of the cursor file `data/webhooks.json`, if there is a usable one.
    saved: Option<SavedProgress>,
    saved_at: Instant,
    reminded_at: Instant,
    /// The last logged problem that was caused by the node itself and not by a receiver.
    problem: Option<String>,
}

impl Webhooks {
    /// Loads the cursors in the node's directory `home`, and starts delivery. Call it before pruning or state sync can
    /// run, because it registers the blocks that they must keep.
    pub fn start(home: &Path, reader: Reader, targets: Vec<Target>, monitor: Monitor) -> Self {
        let saved = SavedProgress::load(home, reader.chain()).unwrap_or_else(|error| {
            tracing::error!(%error, "cannot load the webhook cursors, so every webhook starts again at its `since` setting");
            None
        });
        let mut webhooks = Self {
            home: home.to_owned(),
            ledger: Arc::new(RwLock::new(Some(reader.clone()))),
            budget: Arc::default(),
            reader,
            running: BTreeMap::new(),
            monitor,
            saved,
            saved_at: Instant::now(),
            reminded_at: Instant::now(),
            problem: None,
        };
        webhooks.configure(targets);
        webhooks
    }

    /// Replaces the set of targets. A target keeps its cursor unless its `since` or `revision` has changed.
    pub fn configure(&mut self, targets: Vec<Target>) {
        self.running.retain(|name, running| {
            let is_kept = targets.iter().any(|target| target.name() == name);
            if !is_kept {
                running.shared.close();
                tracing::info!(webhook = name, "removed a webhook");
            }
            is_kept
        });
        targets.into_iter().for_each(|target| self.apply(target));
        self.maintain();
        self.publish();
    }

    fn apply(&mut self, target: Target) {
        let name = target.name().to_owned();
        let chain = self.reader.chain();
        let progress = if let Some(running) = self.running.get(&name) {
            if !running.shared.replace(target, chain) {
                return;
            }
            running.shared.status().progress
        } else {
            let known = self.saved.as_ref().and_then(|saved| saved.webhooks.get(&name));
            let progress = Progress::for_target(&target, chain, known.cloned());
            let shared = Arc::new(SharedTarget::new(target, progress.clone()));
            self.running.insert(name.clone(), Running { shared, thread: None });
            progress
        };
        match progress.stopped {
            Some(stop) => log_stop(&name, stop),
            None => {
                tracing::info!(webhook = name, after = %progress.cursor, "delivering events to a webhook");
                self.warn_if_ahead(&name, &progress);
            }
        }
    }

    fn warn_if_ahead(&self, name: &str, progress: &Progress) {
        let height = self.reader.tip().height;
        if progress.cursor.height > height {
            tracing::warn!(
                webhook = name,
                cursor = %progress.cursor,
                height = height.0,
                "a webhook's cursor is ahead of this node, so nothing is delivered until the node reaches it. \
                 If that is not intended, run `quorate webhook resume` with --since"
            );
        }
    }

    /// Updates the report. When it is due, also saves the cursors, lets pruning advance and logs lasting problems.
    pub fn tick(&mut self) {
        if self.saved_at.elapsed() >= SAVE_EVERY {
            self.maintain();
        }
        if self.reminded_at.elapsed() >= REMIND_EVERY {
            self.remind();
        }
        self.publish();
    }

    fn report(&self) -> Report {
        let statuses = self.running.iter().map(|(name, running)| (name.clone(), running.shared.status()));
        Report { webhooks: statuses.collect(), height: self.reader.durable_height() }
    }

    fn publish(&self) {
        *self.monitor.0.lock() = self.report();
    }

    /// Does the periodic work of webhook delivery that can fail, such as saving the cursors. A failure does
    /// not stop the node, and the work is repeated a second later.
    fn maintain(&mut self) {
        let results = [self.save(), self.retain_blocks(), self.start_threads()];
        let problem = results.into_iter().find_map(Result::err);
        if let Some(problem) = problem.as_ref().filter(|_| problem != self.problem) {
            tracing::error!("{problem}");
        }
        self.problem = problem;
        self.saved_at = Instant::now();
    }

    fn save(&mut self) -> Result<(), String> {
        let Report { height, webhooks } = self.report();
        let webhooks: BTreeMap<_, _> =
            webhooks.into_iter().map(|(name, status)| (name, status.progress)).collect();
        if webhooks.is_empty() && self.saved.as_ref().is_none_or(|saved| saved.webhooks.is_empty()) {
            return Ok(());
        }
        let current = SavedProgress { chain_id: self.reader.chain(), height, webhooks };
        if self.saved.as_ref() != Some(&current) {
            current.save(&self.home).map_err(|error| {
                format!("cannot save the webhook cursors, so a restart would deliver events again: {error}")
            })?;
            self.saved = Some(current);
        }
        Ok(())
    }

    /// Retains the blocks that each target would need after a crash.
    fn retain_blocks(&self) -> Result<(), String> {
        let durable = self.running.iter().filter_map(|(name, running)| {
            let saved = self.saved.as_ref().and_then(|saved| saved.webhooks.get(name));
            let target = running.shared.target()?;
            Some((name.clone(), Progress::for_target(&target, self.reader.chain(), saved.cloned())))
        });
        retention::update(&self.reader, &durable.collect()).map_err(|error| {
            format!("cannot protect the undelivered blocks of a webhook from pruning: {error}")
        })
    }

    fn start_threads(&mut self) -> Result<(), String> {
        let chain = self.reader.chain();
        for running in self.running.values_mut() {
            if running.thread.as_ref().is_none_or(JoinHandle::is_finished) {
                let shared = Arc::clone(&running.shared);
                let ledger = Arc::clone(&self.ledger);
                let budget = Arc::clone(&self.budget);
                let thread = std::thread::Builder::new()
                    .name("webhook".into())
                    .spawn(move || worker::run(&shared, &ledger, &budget, chain))
                    .map_err(|error| format!("cannot start the thread of a webhook: {error}"))?;
                running.thread = Some(thread);
            }
        }
        Ok(())
    }

    fn remind(&mut self) {
        self.reminded_at = Instant::now();
        // Forgetting a problem makes the next attempt log it again.
        self.problem = None;
        let Report { height, webhooks } = self.report();
        for (name, Status { progress, .. }) in &webhooks {
            let lag_seconds = progress.lag_seconds(now());
            if let Some(stop) = progress.stopped {
                log_stop(name, stop);
            } else if progress.failures > 0 || lag_seconds >= REMIND_EVERY.as_secs() {
                tracing::warn!(
                    webhook = name,
                    lag_blocks = progress.lag_blocks(height),
                    lag_seconds,
                    failures = progress.failures,
                    error = progress.last_error,
                    "a webhook is behind. Run `quorate webhook list` for its status"
                );
            } else {
                self.warn_if_ahead(name, progress);
            }
        }
    }
}

impl Drop for Webhooks {
    fn drop(&mut self) {
        self.running.values().for_each(|running| running.shared.close());
        *self.ledger.write() = None;
        if let Err(problem) = self.save() {
            tracing::warn!("{problem}");
        }
    }
}
