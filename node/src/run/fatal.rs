//! What ends the node: a failure that somebody tells of, or a thread or task that ends though nobody asked it to. Without
//! one of them the others would go on answering with what they knew last.

use super::again::Shortage;
use crate::error::NodeError;
use quorate_ledger::LedgerError;
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};
use std::thread::JoinHandle;
use tokio::sync::{mpsc, watch};

/// Stops the node for a reason. The first reason counts. A clone is another handle.
#[derive(Clone, Debug)]
pub(super) struct Fatal(Arc<Shared>);

#[derive(Debug)]
struct Shared {
    reasons: mpsc::Sender<String>,
    /// Whatever ends now ends because the node does.
    stopping: AtomicBool,
    /// The process is to begin anew once the node has stopped.
    anew: AtomicBool,
    /// What the node lacks, if it waits for that.
    shortage: watch::Sender<Option<Shortage>>,
}

impl Fatal {
    /// The handle, and where the reason comes out.
    pub(super) fn new() -> (Self, mpsc::Receiver<String>) {
        let (reasons, reason) = mpsc::channel(1);
        let (stopping, shortage) = (AtomicBool::new(false), watch::Sender::new(None));
        (Self(Arc::new(Shared { reasons, stopping, anew: AtomicBool::new(false), shortage })), reason)
    }

    /// Stops the node.
    pub(super) fn stop(&self, reason: String) {
        if !self.0.stopping.swap(true, Ordering::SeqCst) {
            tracing::error!(reason, "the node stops");
            let _ = self.0.reasons.try_send(reason);
        }
    }

    /// Stops the node, so that its ledger is opened again.
    pub(super) fn begin_anew(&self, reason: &str) {
        if !self.0.stopping.swap(true, Ordering::SeqCst) {
            tracing::info!(reason, "the node opens its ledger again");
            self.0.anew.store(true, Ordering::SeqCst);
            let _ = self.0.reasons.try_send(reason.to_owned());
        }
    }

    pub(super) fn begins_anew(&self) -> bool {
        self.0.anew.load(Ordering::SeqCst)
    }

    /// A part of the node has failed. That stops the node, unless it was for want of something that comes back: then the node
    /// stands still until it can begin anew (`again.rs`), and whatever ends meanwhile ends because of that.
    pub(super) fn failed(&self, part: &str, error: &LedgerError) {
        match Shortage::of(part, error) {
            None => self.stop(format!("{part} failed: {error}")),
            Some(shortage) => self.stand_still(shortage),
        }
    }

    /// The same of a signer in another process, which may come back.
    pub(super) fn lost_signer(&self, error: &NodeError) {
        self.stand_still(Shortage::of_signer(error));
    }

    fn stand_still(&self, shortage: Shortage) {
        if !self.0.stopping.swap(true, Ordering::SeqCst) {
            tracing::error!(lacks = shortage.why, "the node stands still");
            self.0.shortage.send_replace(Some(shortage));
        }
    }

    /// What the node lacks, as soon as it does.
    pub(super) fn shortage(&self) -> watch::Receiver<Option<Shortage>> {
        self.0.shortage.subscribe()
    }

    /// There is again what the node lacked.
    pub(super) fn shortage_passed(&self) {
        self.0.shortage.send_modify(|shortage| *shortage = shortage.take().map(Shortage::passed));
    }

    /// The node is stopping: from now on whatever ends was asked to.
    pub(super) fn stopping(&self) {
        self.0.stopping.store(true, Ordering::SeqCst);
    }

    /// Starts a thread that lives as long as the node.
    pub(super) fn thread(
        &self,
        name: &'static str,
        run: impl FnOnce() + Send + 'static,
    ) -> Result<JoinHandle<()>, NodeError> {
        let watched = Watched { name, fatal: self.clone() };
        let run = move || {
            let _watched = watched;
            run();
        };
        std::thread::Builder::new()
            .name(name.to_owned())
            .spawn(run)
            .map_err(NodeError::system("cannot start a thread"))
    }

    /// The same of a task, for whoever spawns it.
    pub(super) fn task<F: Future>(
        &self,
        name: &'static str,
        task: F,
    ) -> impl Future<Output = F::Output> + use<F> {
        let watched = Watched { name, fatal: self.clone() };
        async move {
            let _watched = watched;
            task.await
        }
    }
}

/// Dropped when its thread or task ends, by a panic too.
struct Watched {
    name: &'static str,
    fatal: Fatal,
}

impl Drop for Watched {
    fn drop(&mut self) {
        let how = if std::thread::panicking() { "panicked" } else { "ended unasked" };
        self.fatal.stop(format!("\"{}\" {how}", self.name));
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn whatever_ends_unasked_ends_the_node_and_the_first_reason_counts() {
        let (fatal, mut reasons) = Fatal::new();
        assert!(fatal.thread("executor", || panic!("out of luck")).unwrap().join().is_err());
        tokio::spawn(fatal.task("dispatcher", async {})).await.unwrap();
        assert_eq!(reasons.try_recv().as_deref(), Ok("\"executor\" panicked"));
        assert!(reasons.try_recv().is_err());

        let (fatal, mut reasons) = Fatal::new();
        assert!(tokio::spawn(fatal.task("core", async { panic!("no luck") })).await.is_err());
        assert_eq!(reasons.try_recv().as_deref(), Ok("\"core\" panicked"));

        let (fatal, mut reasons) = Fatal::new();
        let task = tokio::spawn(fatal.task("sync", std::future::pending::<()>()));
        fatal.stopping();
        task.abort();
        assert!(task.await.is_err() && reasons.try_recv().is_err(), "it was asked to");
    }
}
