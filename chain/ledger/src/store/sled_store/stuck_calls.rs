//! Detects a call into sled that will never return.
//!
//! If sled's log has lost a record in the middle of a merge of two nodes, sled still opens, but any access to
//! those nodes retries the merge forever. Each call is therefore tracked, and one that uses too much CPU time
//! counts as stuck. Waiting does not count, so a slow disk or a busy or suspended machine never makes an
//! intact store look damaged.
//!
//! The processor time of a thread is read from `/proc`, so stuck calls are detected only on Linux.

use super::{StoreError, failed, files};
use crate::locks::{Mutex, Rank};
use rustix::param::clock_ticks_per_second;
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};
use std::time::Duration;

/// CPU time after which a call into sled counts as stuck. The longest normal calls take milliseconds.
const STUCK_AFTER: Duration = Duration::from_secs(10);
/// Maximum CPU time charged to a call into sled between two samples, because the clock of a suspended machine
/// may jump.
const STEP: Duration = Duration::from_millis(500);

type StuckHandler = Box<dyn Fn(StoreError) + Send + Sync>;

/// The handler for a call into sled that never returns. See [`super::SledStore::on_stuck_call`].
pub(super) static WHEN_STUCK: OnceLock<StuckHandler> = OnceLock::new();

thread_local! {
    /// The path of this thread's `stat` file in `/proc`, or an empty path if the system has none.
    static THREAD: Arc<Path> = {
        let thread = fs::canonicalize("/proc/thread-self");
        thread.map_or_else(|_| PathBuf::new(), |thread| thread.join("stat")).into()
    };
}

#[derive(Debug)]
struct Call {
    thread: Arc<Path>,
    /// The CPU time of the calling thread at the last sample.
    seen: Option<Duration>,
    taken: Duration,
}

/// The calls into sled that are in progress.
#[derive(Debug)]
pub(super) struct Watchdog {
    calls: Mutex<Vec<Call>>,
}

/// A guard that unregisters a call into sled when it ends, even if it panics.
struct CallGuard<'a>(&'a Watchdog, Arc<Path>);

impl Drop for CallGuard<'_> {
    fn drop(&mut self) {
        let mut calls = self.0.calls.lock();
        if let Some(at) = calls.iter().rposition(|call| Arc::ptr_eq(&call.thread, &self.1)) {
            calls.remove(at);
        }
    }
}

impl Watchdog {
    pub(super) fn new() -> Self {
        Self { calls: Mutex::new(Rank::Calls, Vec::new()) }
    }

    pub(super) fn track<T>(&self, call: impl FnOnce() -> T) -> T {
        // A destructor may read the store while its thread exits, when the thread-local path is already gone.
        let Ok(thread) = THREAD.try_with(Arc::clone) else { return call() };
        self.calls.lock().push(Call { thread: Arc::clone(&thread), seen: None, taken: Duration::ZERO });
        let _under_way = CallGuard(self, thread);
        call()
    }

    /// Samples the running calls into sled, and returns the most CPU time that any of them has used since its
    /// first sample.
    fn sample(&self) -> Duration {
        let mut longest = Duration::ZERO;
        for call in &mut *self.calls.lock() {
            let now = cpu_time(&call.thread);
            if let (Some(before), Some(now)) = (call.seen, now) {
                call.taken += now.saturating_sub(before).min(STEP);
            }
            call.seen = now;
            longest = longest.max(call.taken);
        }
        longest
    }
}

/// Returns a closure that checks for a stuck call. The first time it finds one, it marks the store as damaged
/// and calls the `on_stuck_call` handler.
pub(super) fn checker(watch: Arc<Watchdog>, directory: PathBuf) -> impl FnMut() + Send {
    let mut reported = false;
    move || {
        if reported || watch.sample() < STUCK_AFTER {
            return;
        }
        reported = true;
        let path = directory.display();
        let what =
            format!("a database operation in {path} has used {STUCK_AFTER:?} of CPU time without finishing");
        tracing::error!(what, "the state store is damaged and will be rebuilt at the next start");
        if let Err(error) = files::write_damaged(&directory, &what) {
            tracing::error!(%error, "cannot mark the state store as damaged");
        }
        if let Some(then) = WHEN_STUCK.get() {
            then(failed(what));
        }
    }
}

/// Returns a thread's CPU time in user mode, which is field 14 in proc_pid_stat(5). Parsing starts after
/// field 2, because that is a name with arbitrary characters.
fn cpu_time(stat: &Path) -> Option<Duration> {
    let stat = fs::read_to_string(stat).ok()?;
    let ticks: u64 = stat.rsplit_once(") ")?.1.split(' ').nth(11)?.parse().ok()?;
    Some(Duration::from_millis(ticks.saturating_mul(1_000) / clock_ticks_per_second().max(1)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Keeps the CPU busy until this thread has used `lasts` more CPU time.
    fn compute(lasts: Duration) {
        let now = || THREAD.with(|stat| cpu_time(stat)).unwrap();
        let until = now() + lasts;
        while now() < until {
            std::hint::black_box(blake3::hash(std::hint::black_box(&[0; 65_536])));
        }
    }

    #[test]
    fn a_call_is_charged_with_what_it_computes_and_with_nothing_else() {
        let watch = Watchdog::new();
        let some = Duration::from_millis(100);
        watch.track(|| {
            watch.sample();
            std::thread::scope(|scope| drop(scope.spawn(|| compute(2 * some))));
            assert!(watch.sample() < some, "it has waited for another thread");
            compute(some);
            assert!(watch.sample() >= some);
        });
        assert_eq!(watch.track(|| watch.sample()), Duration::ZERO, "the next call starts its own count");
    }

    #[test]
    fn a_call_that_panics_is_over() {
        let watch = Watchdog::new();
        let panics = std::panic::AssertUnwindSafe(|| watch.track(|| panic!("as sled does")));
        assert!(std::panic::catch_unwind(panics).is_err());
        assert!(watch.calls.lock().is_empty());
    }
}
