//! Pauses the node when free disk space falls below the reserve, and resumes it when space is available again.
//!
//! Other validators see a paused validator. If a write has already failed for lack of space or of another resource, the node
//! must restart instead of resuming (`runtime/shortage.rs`).

use crate::messages::DiskLow;
use crate::runtime::failure::Fatal;
use crate::runtime::shortage::FreeSpace;
use crate::telemetry::memory_metrics::coarse;
use crate::telemetry::metrics::Metrics;
use prometheus_client::metrics::gauge::Gauge;
use std::time::Duration;
use tokio::sync::watch;

/// The interval at which the free disk space is measured.
const EVERY: Duration = Duration::from_secs(1);

/// Starts the task that monitors free disk space and publishes it as a metric. A reserve of 0 disables the
/// monitoring. The task also pauses the node during a resource shortage that requires a restart, and signals
/// when that shortage is over.
pub(crate) fn watch_disk(
    source: impl FreeSpace,
    reserve_bytes: u64,
    metrics: &Metrics,
    fatal: &Fatal,
) -> watch::Receiver<DiskLow> {
    metrics.disk_reserve.set(i64::try_from(reserve_bytes).unwrap_or(i64::MAX));
    let gauge = metrics.disk_free.clone();
    let (low, seen) = watch::channel(None);
    if reserve_bytes > 0 {
        poll(&source, reserve_bytes, &low, &gauge);
    }
    let mut shortage = fatal.shortage();
    let stop_handle = fatal.clone();
    tokio::spawn(fatal.task("disk", async move {
        let mut every = tokio::time::interval(EVERY);
        let found = loop {
            tokio::select! {
                Ok(found) = shortage.wait_for(Option::is_some) => break found.clone(),
                _ = every.tick(), if reserve_bytes > 0 => poll(&source, reserve_bytes, &low, &gauge),
                () = low.closed() => return,
            }
        };
        let Some(found) = found else { return };
        low.send_replace(Some(found.why.clone()));
        tokio::select! {
            () = found.wait_until_over(&source, reserve_bytes) => stop_handle.shortage_passed(),
            () = low.closed() => return,
        }
        low.closed().await;
    }));
    seen
}

/// Measures the free space, and pauses or resumes the node. Resuming requires an eighth more than the
/// reserve, so that the node does not flap.
fn poll(source: &impl FreeSpace, reserve_bytes: u64, low: &watch::Sender<DiskLow>, gauge: &Gauge) {
    let free = match source.free_bytes() {
        Ok(free) => free,
        // A failed measurement does not pause the node. If the disk is really full, the next sync fails.
        Err(error) => return tracing::warn!(%error, "cannot determine the free disk space"),
    };
    gauge.set(i64::try_from(coarse(free)).unwrap_or(i64::MAX));
    let was_low = low.borrow().is_some();
    if !was_low && free < reserve_bytes {
        let why = format!(
            "the disk has less than {} MiB free (disk_reserve_bytes) or lacks inodes, so this node has paused \
             voting and rejects transactions. If you make space on that disk, the node goes on by itself",
            reserve_bytes / 1024 / 1024
        );
        tracing::error!(free_bytes = free, "{why}");
        low.send_replace(Some(why));
    } else if was_low && free >= reserve_bytes.saturating_add(reserve_bytes / 8) {
        tracing::info!(
            free_bytes = free,
            "enough disk space is free again, so this node resumes voting and accepting transactions"
        );
        low.send_replace(None);
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::until;
    use quorate_ledger::LedgerError;
    use std::io;
    use std::sync::Arc;
    use std::sync::atomic::{AtomicU64, Ordering};

    struct Fake(Arc<AtomicU64>);

    impl FreeSpace for Fake {
        fn free_bytes(&self) -> io::Result<u64> {
            match self.0.load(Ordering::SeqCst) {
                u64::MAX => Err(io::Error::other("no such disk")),
                free => Ok(free),
            }
        }
    }

    #[test]
    fn the_node_steps_back_below_the_reserve_and_returns_well_above_it() {
        let free = Arc::new(AtomicU64::new(800));
        let (low, seen) = watch::channel(None);
        let steps = [(800, false), (799, true), (800, true), (899, true), (u64::MAX, true), (900, false)];
        for (bytes, expected) in steps.into_iter().chain([(800, false), (u64::MAX, false), (0, true)]) {
            free.store(bytes, Ordering::SeqCst);
            poll(&Fake(Arc::clone(&free)), 800, &low, &Gauge::default());
            assert_eq!(seen.borrow().is_some(), expected, "{bytes} bytes free");
        }
    }

    #[test]
    fn the_metric_hides_the_size_of_a_record() {
        let gauge = Gauge::default();
        let (low, _seen) = watch::channel(None);
        for free in [192 << 20, 196 << 20, (256 << 20) - 1] {
            poll(&Fake(Arc::new(AtomicU64::new(free))), 800, &low, &gauge);
            assert_eq!(gauge.get(), 192 << 20);
        }
    }

    #[tokio::test]
    async fn the_disk_is_watched_unless_nothing_is_reserved() {
        let free = Arc::new(AtomicU64::new(0));
        let (fatal, _failed) = Fatal::new();
        assert!(watch_disk(Fake(Arc::clone(&free)), 0, &Metrics::new(), &fatal).borrow().is_none());
        let low = watch_disk(Fake(Arc::clone(&free)), 800, &Metrics::new(), &fatal);
        assert!(low.borrow().as_ref().is_some_and(|why| why.contains("disk_reserve_bytes")));
        free.store(5_000, Ordering::SeqCst);
        until("it is seen that there is space", || low.borrow().is_none()).await;
    }

    #[tokio::test]
    async fn a_node_that_ran_out_of_space_stands_still_until_there_is_some() {
        let free = Arc::new(AtomicU64::new(0));
        let (fatal, mut failed) = Fatal::new();
        let mut low = watch_disk(Fake(Arc::clone(&free)), 0, &Metrics::new(), &fatal);
        let source = io::ErrorKind::StorageFull.into();
        fatal.failed("the ledger", &LedgerError::Io { path: "data".into(), source });
        let why = low.wait_for(Option::is_some).await.unwrap().clone().unwrap();
        assert!(why.contains("make space") && why.contains("by itself"), "{why}");
        let mut shortage = fatal.shortage();
        let before = fatal.shortage().borrow().clone();
        free.store(1 << 40, Ordering::SeqCst);
        shortage.changed().await.unwrap();
        let mut expected = before.unwrap();
        expected.over = true;
        assert_eq!(*shortage.borrow(), Some(expected));
        assert!(
            low.borrow().is_some() && failed.try_recv().is_err(),
            "it does not vote before it has begun anew"
        );
    }
}
