//! The handle through which a node's parts write to the audit log, and the owner of its thread.

use super::event::{Actor, Event};
use super::format::Series;
use super::space::Space;
use super::writer::{Shared, Writer};
use quorate_journal::{Disk, FsDisk};
use std::io;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;
use tokio::sync::oneshot;
use tokio::time::timeout;

/// The target of this file's log lines. Operators name its prefix `quorate_rpc::audit` in their log filters.
const LOG_TARGET: &str = "quorate_rpc::audit::log";
/// The time for which a stopping node waits for its last entries.
const STOP_TIMEOUT: Duration = Duration::from_secs(3);

/// The error that an entry could not be written. The action that it describes must not happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("the node cannot write its audit log, so it has refused the request. Its log gives the cause")]
pub struct AuditError;

/// A handle to a node's audit log. The default is a disabled log, which accepts and discards every event.
#[derive(Clone, Debug, Default)]
pub struct AuditLog(Option<Arc<Shared>>);

impl AuditLog {
    /// Creates a log whose files are in `directory`. Events wait until [`Self::start`] is
    /// called, and no file is touched before that.
    #[must_use]
    pub fn new(directory: PathBuf, space: Space) -> Self {
        Self(Some(Arc::new(Shared::new(directory, space))))
    }

    /// Starts the thread that writes the entries. Call it once. The state of the files never makes it fail.
    ///
    /// # Errors
    /// Fails if the thread cannot be started.
    pub fn start(&self) -> io::Result<AuditThread> {
        self.start_on(Arc::new(FsDisk))
    }

    pub(crate) fn start_on(&self, disk: Arc<dyn Disk>) -> io::Result<AuditThread> {
        let (running, ended) = oneshot::channel::<()>();
        if let Some(shared) = &self.0 {
            let writer = Writer::new(Arc::clone(shared), disk);
            std::thread::Builder::new().name("audit".into()).spawn(move || {
                writer.run();
                drop(running);
            })?;
        }
        Ok(AuditThread { log: self.clone(), ended })
    }

    /// Returns whether the log records anything.
    #[must_use]
    pub const fn is_enabled(&self) -> bool {
        self.0.is_some()
    }

    /// Returns whether the last attempt to write has failed.
    #[must_use]
    pub fn is_failing(&self) -> bool {
        self.0.as_ref().is_some_and(|shared| shared.queues.lock().failing.is_some())
    }

    /// Returns a note for the health report if the log cannot be written, or will soon lack the space.
    #[must_use]
    pub fn warning(&self) -> Option<String> {
        let queues = self.0.as_ref()?.queues.lock();
        if let Some(series) = queues.failing {
            let effect = series.failure_effect();
            return Some(format!(
                "The audit log cannot be written, so {effect}. The node's log gives the cause."
            ));
        }
        let note = "The audit log will soon run out of disk space, and the node then refuses the private calls that it \
                    cannot record. Enlarge the disk, archive the log, or set `audit_bytes`.";
        queues.is_short_of_space.then(|| note.to_owned())
    }

    /// Returns whether damage that a power loss does not explain has been found since the start.
    #[must_use]
    pub fn is_damaged(&self) -> bool {
        self.0.as_ref().is_some_and(|shared| shared.queues.lock().is_damaged)
    }

    /// Records something that has happened, without waiting. While the disk fails, the event waits in memory.
    pub fn note(&self, event: Event) {
        if let Some(shared) = &self.0 {
            shared.change(|queues| queues.of(Series::of(&event)).push(event, None));
        }
    }

    /// Records something that is about to happen, and returns once the entry is on disk.
    ///
    /// # Errors
    /// Fails if the entry is not known to be on disk. It may still appear there later.
    pub async fn record(&self, event: Event) -> Result<(), AuditError> {
        let Some(shared) = &self.0 else { return Ok(()) };
        let (written, is_written) = oneshot::channel();
        shared.change(|queues| queues.of(Series::of(&event)).push(event, Some(written)));
        is_written.await.map_err(|_| AuditError)
    }

    /// Records a refusal without waiting, or only counts it if there have been too many in this minute.
    pub fn note_refusal(&self, actor: &Actor, event: impl FnOnce() -> Event) {
        let Some(shared) = &self.0 else { return };
        let is_admitted = shared.queues.lock().admit_refusal(actor.address);
        if is_admitted {
            let event = event().by(actor);
            shared.change(|queues| queues.of(Series::Refusals).push(event, None));
        }
    }
}

/// The owner of the audit log's thread. Dropping it closes the log without waiting for the last entries.
#[derive(Debug)]
#[must_use = "the audit log closes when this is dropped"]
pub struct AuditThread {
    log: AuditLog,
    /// Closes when the thread has released the files.
    ended: oneshot::Receiver<()>,
}

impl AuditThread {
    /// Writes a last event and closes the log. Waits up to three seconds for the disk.
    pub async fn stop(mut self, last: Event) {
        self.log.note(last);
        self.close();
        if timeout(STOP_TIMEOUT, &mut self.ended).await.is_err() {
            tracing::warn!(target: LOG_TARGET, "the last entries of the audit log may be lost, because the disk is too slow");
        }
    }

    /// Closes the log, and waits without a time limit until all entries are written.
    pub async fn finish(mut self) {
        self.close();
        let _ = (&mut self.ended).await;
    }

    fn close(&self) {
        if let Some(shared) = &self.log.0 {
            shared.change(|queues| queues.is_closed = true);
        }
    }
}

impl Drop for AuditThread {
    fn drop(&mut self) {
        self.close();
    }
}
