//! Stops the node when a task reports a failure or exits unexpectedly.
//!
//! Without this, the remaining tasks would keep serving stale data.

use super::shortage::Shortage;
use crate::error::EngineError;
use parking_lot::Mutex;
use quorate_ledger::LedgerError;
use quorate_platform::ErrorContext;
use std::sync::{Arc, OnceLock};
use std::thread::JoinHandle;
use tokio::sync::{mpsc, watch};

/// A cloneable handle that stops the node with a reason. Only the first reason is reported.
#[derive(Clone, Debug)]
pub(crate) struct Fatal(Arc<Shared>);

/// The part of its life in which a node is. It decides what happens when a task ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Phase {
    /// A task that ends is reported only if the start succeeds.
    Starting,
    /// A task that ends stops the node.
    Running,
    /// The node is stopping or has paused for a shortage, so a task that ends is not reported as a failure.
    Stopping,
    /// Like `Stopping`, but the process must restart once the node has stopped.
    Restarting,
}

#[derive(Debug)]
struct Shared {
    reasons: mpsc::Sender<String>,
    phase: Mutex<Phase>,
    /// The resource shortage for which the node has paused, if any.
    shortage: watch::Sender<Option<Shortage>>,
    /// The first storage error, even if it only paused the node or came during its shutdown.
    storage_error: OnceLock<String>,
}

impl Fatal {
    /// Creates the handle and the channel on which the reason for a stop arrives.
    pub(crate) fn new() -> (Self, mpsc::Receiver<String>) {
        let (reasons, reason) = mpsc::channel(1);
        let shared = Shared {
            reasons,
            phase: Mutex::new(Phase::Running),
            shortage: watch::Sender::new(None),
            storage_error: OnceLock::new(),
        };
        (Self(Arc::new(shared)), reason)
    }

    /// Enters a phase, unless the node is already stopping or restarting. Returns whether it has.
    fn enter(&self, next: Phase) -> bool {
        let mut phase = self.0.phase.lock();
        let can_change = matches!(*phase, Phase::Starting | Phase::Running);
        if can_change {
            *phase = next;
        }
        can_change
    }

    fn phase(&self) -> Phase {
        *self.0.phase.lock()
    }

    /// Stops the node.
    pub(crate) fn stop(&self, reason: String) {
        if self.enter(Phase::Stopping) {
            tracing::error!(reason, "the node is shutting down because of a fatal error");
            let _ = self.0.reasons.try_send(reason);
        }
    }

    /// Stops the node and requests a restart, so that its ledger is reopened.
    pub(crate) fn request_restart(&self, reason: &str) {
        if self.enter(Phase::Restarting) {
            tracing::info!(reason, "the node is restarting to reopen its ledger");
            let _ = self.0.reasons.try_send(reason.to_owned());
        }
    }

    pub(crate) fn must_restart(&self) -> bool {
        self.phase() == Phase::Restarting
    }

    /// Reports a storage failure in a part of the node, which stops the node. If the cause is a temporary
    /// resource shortage, the node pauses instead until it can restart (`shortage.rs`). Tasks that end during
    /// that pause are not reported as further failures.
    pub(crate) fn failed(&self, part: &str, error: &LedgerError) {
        let reason = format!("{part} failed: {error}");
        let _ = self.0.storage_error.set(reason.clone());
        match Shortage::of(part, error) {
            None => self.stop(reason),
            Some(shortage) => self.pause_for(shortage),
        }
    }

    /// Returns the first error that was passed to [`Self::failed`].
    pub(crate) fn storage_error(&self) -> Option<String> {
        self.0.storage_error.get().cloned()
    }

    /// Pauses the node until a missing resource, such as its remote signer, is available again.
    pub(crate) fn pause_for(&self, shortage: Shortage) {
        if self.enter(Phase::Stopping) {
            tracing::error!(
                lacks = shortage.why,
                "the node has paused until a resource that it needs is available again"
            );
            self.0.shortage.send_replace(Some(shortage));
        }
    }

    /// Subscribes to the resource shortage for which the node has paused, if any.
    pub(crate) fn shortage(&self) -> watch::Receiver<Option<Shortage>> {
        self.0.shortage.subscribe()
    }

    /// Waits until the node has paused for a shortage and that shortage is over. Returns its description.
    pub(crate) async fn shortage_over(&self) -> String {
        let mut shortage = self.shortage();
        loop {
            if let Some(over) = shortage.borrow_and_update().as_ref().filter(|shortage| shortage.over) {
                return over.why.clone();
            }
            // This cannot fail, because `self` holds the sender.
            let _ = shortage.changed().await;
        }
    }

    /// Records that the missing resource is available again.
    pub(crate) fn shortage_passed(&self) {
        self.0.shortage.send_modify(|shortage| shortage.iter_mut().for_each(|shortage| shortage.over = true));
    }

    /// Records whether the node is starting. A start that fails ends the tasks that it has begun, before its own
    /// error is known, so the end of a task is not logged meanwhile, unless it has panicked.
    pub(crate) fn set_starting(&self, is_starting: bool) {
        self.enter(if is_starting { Phase::Starting } else { Phase::Running });
    }

    /// Records that the node is stopping, so that tasks that end from now on are not reported as failures.
    pub(crate) fn stopping(&self) {
        self.enter(Phase::Stopping);
    }

    /// Returns a guard that stops the node when it is dropped.
    pub(crate) fn watch(&self, name: &'static str) -> ExitGuard {
        ExitGuard { name, fatal: self.clone() }
    }

    /// Starts a thread that must live as long as the node. If it ends earlier, the node stops.
    pub(crate) fn thread(
        &self,
        name: &'static str,
        run: impl FnOnce() + Send + 'static,
    ) -> Result<JoinHandle<()>, EngineError> {
        let watched = self.watch(name);
        #[cfg(test)]
        let clock = super::clock::SimulatedClock::current();
        let run = move || {
            #[cfg(test)]
            clock.enter();
            let _watched = watched;
            run();
        };
        std::thread::Builder::new()
            .name(name.to_owned())
            .spawn(run)
            .map_err(EngineError::system("cannot start a thread"))
    }

    /// Wraps a task that must live as long as the node, so that its end stops the node. The caller spawns it.
    pub(crate) fn task<F: Future>(
        &self,
        name: &'static str,
        task: F,
    ) -> impl Future<Output = F::Output> + use<F> {
        let watched = self.watch(name);
        async move {
            let _watched = watched;
            task.await
        }
    }
}

/// A guard that stops the node when its thread or task ends, including by a panic.
pub(crate) struct ExitGuard {
    name: &'static str,
    fatal: Fatal,
}

impl Drop for ExitGuard {
    fn drop(&mut self) {
        let has_panicked = std::thread::panicking();
        let how = if has_panicked { "panicked" } else { "exited unexpectedly" };
        let reason = format!("the internal task \"{}\" {how}", self.name);
        if !has_panicked && self.fatal.phase() == Phase::Starting {
            let _ = self.fatal.0.reasons.try_send(reason);
        } else {
            self.fatal.stop(reason);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_storage_error_during_shutdown_is_kept_for_the_owner() {
        let (fatal, mut reasons) = Fatal::new();
        fatal.stopping();
        assert_eq!(fatal.storage_error(), None);
        fatal.failed("the ledger", &LedgerError::Failed("the last sync".into()));
        assert!(reasons.try_recv().is_err() && fatal.storage_error().unwrap().contains("the last sync"));
    }

    #[test]
    fn a_panic_during_the_start_stops_the_node() {
        let (fatal, mut reasons) = Fatal::new();
        fatal.set_starting(true);
        assert!(fatal.thread("executor", || panic!("on purpose")).unwrap().join().is_err());
        assert_eq!(fatal.phase(), Phase::Stopping);
        assert_eq!(reasons.try_recv().as_deref(), Ok("the internal task \"executor\" panicked"));
    }

    #[test]
    fn a_task_that_ends_during_the_start_is_left_to_the_main_loop() {
        let (fatal, mut reasons) = Fatal::new();
        fatal.set_starting(true);
        drop(fatal.task("rpc", async {}));
        assert_eq!(fatal.phase(), Phase::Starting, "no fatal error is logged");
        assert_eq!(reasons.try_recv().as_deref(), Ok("the internal task \"rpc\" exited unexpectedly"));
        fatal.set_starting(false);
        drop(fatal.task("rpc", async {}));
        assert_eq!(fatal.phase(), Phase::Stopping);
    }

    #[tokio::test]
    async fn whatever_ends_unasked_ends_the_node_and_the_first_reason_counts() {
        let (fatal, mut reasons) = Fatal::new();
        assert!(fatal.thread("executor", || panic!("out of luck")).unwrap().join().is_err());
        tokio::spawn(fatal.task("dispatcher", async {})).await.unwrap();
        assert_eq!(reasons.try_recv().as_deref(), Ok("the internal task \"executor\" panicked"));
        assert!(reasons.try_recv().is_err());

        let (fatal, mut reasons) = Fatal::new();
        assert!(tokio::spawn(fatal.task("core", async { panic!("no luck") })).await.is_err());
        assert_eq!(reasons.try_recv().as_deref(), Ok("the internal task \"core\" panicked"));

        let (fatal, mut reasons) = Fatal::new();
        let task = tokio::spawn(fatal.task("sync", std::future::pending::<()>()));
        fatal.stopping();
        task.abort();
        assert!(task.await.is_err() && reasons.try_recv().is_err(), "it was asked to");
    }
}
