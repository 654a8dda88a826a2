//! A pool of threads whose tasks run in parallel and deliver their results in order.

use super::failure::Fatal;
use crate::error::EngineError;
#[cfg(test)]
use crate::injected_bugs::{InjectedBug, is_injected};
use crossbeam_channel::{Receiver, RecvTimeoutError, Sender, bounded};
use std::convert::Infallible;
use std::time::Duration;

/// Disconnects when a task has ended.
type Ended = Receiver<Infallible>;

/// The owner's end of the pool. The threads end when it is dropped.
pub(crate) struct WorkerPool {
    /// The channel to the worker threads. It has no buffer, so there are never more tasks than threads.
    tasks: Sender<Box<dyn FnOnce() + Send>>,
    last: Ended,
}

impl WorkerPool {
    /// Starts `count` threads, but at least one.
    pub(crate) fn start(name: &'static str, count: usize, fatal: &Fatal) -> Result<Self, EngineError> {
        let (tasks, queue) = bounded::<Box<dyn FnOnce() + Send>>(0);
        for queue in std::iter::repeat_n(queue, count.max(1)) {
            fatal.thread(name, move || queue.into_iter().for_each(|task| task()))?;
        }
        Ok(Self { tasks, last: bounded(0).1 })
    }

    /// Waits for a free thread and lets it call `compute`. That thread passes the result to `deliver` once all earlier tasks
    /// have delivered theirs (R63).
    pub(crate) fn run<T>(
        &mut self,
        compute: impl FnOnce() -> T + Send + 'static,
        deliver: impl FnOnce(T) + Send + 'static,
    ) {
        let (running, ended) = bounded(0);
        let previous = std::mem::replace(&mut self.last, ended);
        let task = move || {
            let result = compute();
            #[cfg(test)]
            let previous = if is_injected(InjectedBug::ResultsOutOfOrder) { bounded(0).1 } else { previous };
            let _ = previous.recv();
            deliver(result);
            drop(running);
        };
        // Without threads, the node is stopping.
        let _ = self.tasks.send(Box::new(task));
    }

    /// Waits up to `timeout` for all tasks to end, and returns whether they have.
    pub(crate) fn is_idle_within(&self, timeout: Duration) -> bool {
        matches!(self.last.recv_timeout(timeout), Err(RecvTimeoutError::Disconnected))
    }
}

impl Drop for WorkerPool {
    fn drop(&mut self) {
        let _ = self.last.recv();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::test_support::PATIENCE;

    #[test]
    fn r63_tasks_run_in_parallel_and_deliver_in_order() {
        let mut mempool = WorkerPool::start("test", 3, &Fatal::new().0).unwrap();
        let (release, released) = bounded::<()>(0);
        let (computed, count) = bounded(3);
        let (deliver, delivered) = bounded(3);
        for number in 0..3 {
            let released = released.clone();
            let computed = computed.clone();
            let deliver = deliver.clone();
            let compute = move || {
                computed.send(()).unwrap();
                (number == 0).then(|| released.recv());
                number
            };
            mempool.run(compute, move |number| deliver.send(number).unwrap());
        }
        let all_started = (0..3).all(|_| count.recv_timeout(PATIENCE).is_ok());
        // A pool that does not wait for the first task is idle as soon as the last one has ended.
        let was_idle = mempool.is_idle_within(if is_injected(InjectedBug::ResultsOutOfOrder) {
            PATIENCE
        } else {
            Duration::from_millis(20)
        });
        drop(release);
        assert!(all_started && !was_idle && mempool.is_idle_within(PATIENCE));
        assert_eq!(delivered.try_iter().collect::<Vec<_>>(), [0, 1, 2]);
    }
}
