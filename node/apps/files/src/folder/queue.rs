//! Group commit for a shared folder. Each change is built on the pending ones, and a thread commits them in
//! rounds of several transactions.
//!
//! A change is a function of the folder's data entries. If its transaction finds an entry changed, the
//! function runs again, and so do those of all later changes, in their order.

use super::ATTEMPTS_MAX;
use super::attempt::{Attempt, RECIPIENTS};
use super::batch::{Batch, encoded_bytes};
use super::overlay::{Overlay, View};
use crate::error::{FileError, Result};
use crate::store::{Change, Step, Store};
use parking_lot::{Condvar, Mutex, MutexGuard};
use std::collections::VecDeque;
use std::panic::{AssertUnwindSafe, catch_unwind};
use std::sync::Arc;
use std::time::Duration;

/// The number of changes that may be pending before a writer has to wait.
const PENDING_MAX: usize = 1_024;
/// How long write-behind changes and uploads wait for further changes to share their round of transactions,
/// unless a caller is waiting for them.
const LINGER: Duration = Duration::from_millis(50);
/// The time after which an idle committing thread ends.
const IDLE: Duration = Duration::from_secs(1);
/// The number of conflicts with other writers after which a change gets a transaction of its own, which has
/// fewer conditions.
const SHARED_TRIES: u32 = 4;

/// The caller's behaviour while its change is pending.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Mode {
    /// The caller waits for the outcome.
    Awaited,
    /// The caller continues, and the change stores chunks that no file refers to yet.
    Upload,
    /// The caller reports success at once (write-behind), so readers must already see the change.
    Behind,
}

/// A queued change with its completion callback, with the type of its result erased.
trait Operation: Send {
    fn build(&mut self, attempt: &mut Attempt<'_>) -> Result<()>;
    fn finish(self: Box<Self>, outcome: Result<()>);
}

/// The only [`Operation`]. `work` builds the change, and `finish` receives the `value` of its last run.
struct Typed<W, F, T> {
    work: W,
    finish: F,
    value: Result<T>,
}

impl<W, F, T> Operation for Typed<W, F, T>
where
    W: Fn(&mut Attempt<'_>) -> Result<T> + Send,
    F: FnOnce(Result<T>) + Send,
    T: Send,
{
    fn build(&mut self, attempt: &mut Attempt<'_>) -> Result<()> {
        self.value = Ok((self.work)(attempt)?);
        Ok(())
    }

    fn finish(self: Box<Self>, outcome: Result<()>) {
        (self.finish)(outcome.and(self.value));
    }
}

/// A change that is queued and not committed yet.
struct Pending {
    id: u64,
    operation: Box<dyn Operation>,
    mode: Mode,
    /// The conditions and writes to commit. They are empty if the change could not be rebuilt because no node
    /// responded.
    change: Change,
    tries: u32,
    /// The error with which the change is to be abandoned, if any.
    failure: Option<FileError>,
}

#[derive(Default)]
struct State {
    pending: VecDeque<Pending>,
    last_id: u64,
    /// The id of the latest change that a caller is waiting for.
    urgent: u64,
    /// Whether the committing thread is running.
    is_running: bool,
    /// The number of commit rounds that have timed out, and the latest one's error.
    stalls: u64,
    stall_error: Option<FileError>,
}

#[derive(derive_more::Debug)]
#[debug("Queue")]
pub(super) struct Queue {
    store: Arc<dyn Store>,
    /// Held while a change is built, which gives the changes their order.
    state: Mutex<State>,
    changed: Condvar,
    /// The entries that the pending changes write. Writers see all of them, and readers only those up to the latest change
    /// that was acknowledged before its commit.
    overlay: Mutex<Overlay>,
}

fn build(view: View<'_>, operation: &mut dyn Operation, tries: u32) -> Result<Change> {
    Attempt::run(view, |attempt| {
        attempt.tries += tries;
        operation.build(attempt)?;
        attempt.change()
    })
}

impl Queue {
    pub(super) fn new(store: Arc<dyn Store>) -> Self {
        Self { store, state: Mutex::default(), changed: Condvar::new(), overlay: Mutex::default() }
    }

    /// Returns the readers' view, which has the committed entries and the acknowledged changes.
    pub(super) fn view(&self) -> View<'_> {
        View { store: &*self.store, overlay: &self.overlay, sees_all: false }
    }

    pub(super) fn writers_view(&self) -> View<'_> {
        View { sees_all: true, ..self.view() }
    }

    /// Queues a change. Unless this fails, `finish` later receives the outcome, and must not block.
    pub(super) fn submit<T: Send + 'static>(
        self: &Arc<Self>,
        mode: Mode,
        work: impl Fn(&mut Attempt<'_>) -> Result<T> + Send + 'static,
        finish: impl FnOnce(Result<T>) + Send + 'static,
    ) -> Result<()> {
        let mut operation = Box::new(Typed { work, finish, value: Err(FileError::Stale) });
        for _ in 0..ATTEMPTS_MAX {
            // Errors must not depend on changes that may yet fail. This run also fills the cache outside the lock.
            match (mode != Mode::Upload).then(|| build(self.view(), &mut *operation, 0)) {
                Some(Ok(change)) if change.is_empty() => {
                    operation.finish(Ok(()));
                    return Ok(());
                }
                Some(Err(error)) if error != FileError::Stale => return Err(error),
                _ => {}
            }
            let mut state = self.state.lock();
            self.wait_until(&mut state, |state| self.has_room(state)).map_err(|_| FileError::Waiting)?;
            match build(self.writers_view(), &mut *operation, 0) {
                Ok(change) if !change.is_empty() => {
                    self.start(&mut state)?;
                    state.last_id += 1;
                    let id = state.last_id;
                    let mut overlay = self.overlay.lock();
                    overlay.add(id, &change);
                    match mode {
                        Mode::Awaited => state.urgent = id,
                        Mode::Behind => overlay.acknowledged = id,
                        // An upload waits for more chunks, or for the change that publishes it, whose proof
                        // then covers it.
                        Mode::Upload => {}
                    }
                    state.pending.push_back(Pending { id, operation, mode, change, tries: 0, failure: None });
                    self.changed.notify_all();
                    return Ok(());
                }
                Err(error) if error.is_transient() => return Err(error),
                _ => self.drain(state).map_err(|_| FileError::Waiting)?,
            }
        }
        Err(FileError::Stale)
    }

    /// Waits until all changes that are pending now have their outcome.
    pub(super) fn barrier(&self) -> Result<()> {
        self.drain(self.state.lock())
    }

    fn drain(&self, mut state: MutexGuard<'_, State>) -> Result<()> {
        let last = state.last_id;
        state.urgent = last;
        self.changed.notify_all();
        self.wait_until(&mut state, |state| state.pending.front().is_none_or(|first| first.id > last))
    }

    /// Returns whether the queue can take another change. It holds up to `PENDING_MAX` changes, and the bytes
    /// of two rounds of transactions or of 16 transactions, whichever is more.
    fn has_room(&self, state: &State) -> bool {
        let bytes: usize = state.pending.iter().map(|one| encoded_bytes(&one.change)).sum();
        state.pending.len() < PENDING_MAX
            && bytes < 2 * self.store.window().max(8) * self.store.transaction_bytes_max()
    }

    /// Waits for a condition, or until a round of transactions times out.
    fn wait_until(&self, state: &mut MutexGuard<'_, State>, holds: impl Fn(&State) -> bool) -> Result<()> {
        let stalls = state.stalls;
        self.changed.wait_while(state, |state| !holds(state) && state.stalls == stalls);
        if holds(state) { Ok(()) } else { Err(state.stall_error.clone().unwrap_or(FileError::Waiting)) }
    }

    fn start(self: &Arc<Self>, state: &mut State) -> Result<()> {
        if !state.is_running {
            let queue = Arc::clone(self);
            let thread = std::thread::Builder::new().name("commit".into()).spawn(move || queue.run());
            thread.map_err(|error| {
                FileError::Node(format!("cannot start the thread that commits changes: {error}"))
            })?;
            state.is_running = true;
        }
        Ok(())
    }

    /// Commits queued changes until there is nothing to do. After a panic, it fails the pending changes, so
    /// that nobody waits for ever.
    fn run(&self) {
        if catch_unwind(AssertUnwindSafe(|| while self.round() {})).is_err() {
            let error =
                FileError::Node("the relay had an internal error while it committed the change".to_owned());
            let mut state = self.state.lock();
            *self.overlay.lock() = Overlay::default();
            state.pending.drain(..).for_each(|one| one.operation.finish(Err(error.clone())));
            state.is_running = false;
            self.changed.notify_all();
        }
    }

    /// Commits the next transactions. Returns false if there has been nothing to do for a while.
    fn round(&self) -> bool {
        let Some((counts, changes)) = self.next_transactions() else { return false };
        let mut outcomes = self.store.commit_each(&changes);
        while let Some(Err(error @ FileError::Unknown(_))) = outcomes.last()
            && self.keeps_waiting(counts.iter().sum(), error)
        {
            outcomes = self.store.commit_each(&changes);
        }
        if outcomes.iter().all(Result::is_ok) && !changes.is_empty() {
            let mut state = self.state.lock();
            let done: Vec<_> = state.pending.drain(..counts.iter().sum::<usize>()).collect();
            self.overlay.lock().remove_up_to(done.last().map_or(0, |last| last.id));
            done.into_iter().for_each(|one| one.operation.finish(Ok(())));
        } else {
            let failed = changes.iter().zip(&outcomes).filter(|(_, outcome)| outcome.is_err());
            let required =
                failed.flat_map(|(change, _)| change).filter(|step| matches!(step, Step::Require(..)));
            let tries = self.state.lock().pending.front().map_or(0, |first| first.tries);
            // Back off randomly, so that two conflicting relays do not retry at the same time.
            std::thread::sleep(Duration::from_micros(rand::random_range(0..=u64::from(tries) * 2_000)));
            // Drop the cached entries that the failed changes required, and the folder's list of encryption recipients, so
            // that the rebuild reads them afresh.
            self.store.forget(&required.map(Step::key).chain([RECIPIENTS]).collect::<Vec<_>>());
            self.rebuild(&mut self.state.lock(), &counts, outcomes);
        }
        self.changed.notify_all();
        true
    }

    /// Waits for changes, and returns the next transactions with the number of changes in each.
    fn next_transactions(&self) -> Option<(Vec<usize>, Vec<Change>)> {
        let mut state = self.state.lock();
        self.changed.wait_while_for(&mut state, |state| state.pending.is_empty(), IDLE);
        let Some(first) = state.pending.front().map(|first| first.id) else {
            state.is_running = false;
            return None;
        };
        self.changed.wait_while_for(&mut state, |state| state.urgent < first && self.has_room(state), LINGER);
        let bytes_max = self.store.transaction_bytes_max();
        let mut counts = Vec::new();
        let mut batches = Vec::<Batch>::new();
        // Whether the last batch may take further changes.
        let mut is_open = false;
        for one in state.pending.iter().take_while(|one| !one.change.is_empty()) {
            let may_share = one.tries < SHARED_TRIES && one.mode != Mode::Upload;
            if !(is_open
                && may_share
                && batches.last_mut().is_some_and(|batch| batch.try_add(&one.change, bytes_max)))
            {
                if batches.len() >= self.store.window() {
                    break;
                }
                let mut batch = Batch::default();
                batch.try_add(&one.change, bytes_max);
                batches.push(batch);
                counts.push(0);
            }
            counts.last_mut().into_iter().for_each(|count| *count += 1);
            is_open = may_share;
        }
        Some((counts, batches.into_iter().map(|batch| batch.steps).collect()))
    }

    /// Decides whether to keep waiting for the first `sent` changes after a timeout. Acknowledged changes are never given up
    /// while their transactions may still commit, but the callers that wait are released.
    fn keeps_waiting(&self, sent: usize, error: &FileError) -> bool {
        let mut state = self.state.lock();
        if !state.pending.iter().any(|one| one.mode == Mode::Behind) {
            return false;
        }
        for (place, one) in state.pending.iter_mut().enumerate().filter(|(_, one)| one.mode == Mode::Awaited)
        {
            let error = if place < sent { error.clone() } else { FileError::Waiting };
            // Fail the waiting caller now, and keep its place in the queue with an operation that does nothing.
            let released =
                Box::new(Typed { work: |_: &mut Attempt<'_>| Ok(()), finish: drop, value: Ok(()) });
            std::mem::replace::<Box<dyn Operation>>(&mut one.operation, released).finish(Err(error.clone()));
            if place >= sent {
                (one.change, one.failure) = (Change::new(), Some(error));
            }
        }
        state.stalls += 1;
        state.stall_error = Some(error.clone());
        self.changed.notify_all();
        true
    }

    /// Finishes the changes that have succeeded or cannot succeed, and builds the others again on the present data
    /// entries. `counts` and `outcomes` have the number of changes in each sent transaction, and its result.
    fn rebuild(&self, state: &mut State, counts: &[usize], outcomes: Vec<Result<()>>) {
        let is_stall = |error: &FileError| error.is_transient() && *error != FileError::Stale;
        let mut stall = outcomes.iter().find_map(|outcome| outcome.clone().err().filter(is_stall));
        let outcomes = counts.iter().zip(outcomes);
        let mut outcomes = outcomes.flat_map(|(count, outcome)| vec![(outcome, *count > 1); *count]);
        let overlay = Mutex::<Overlay>::default();
        let mut finished = Vec::new();
        let view = View { overlay: &overlay, ..self.writers_view() };
        let mut read_timeout = None;
        for mut one in std::mem::take(&mut state.pending) {
            match outcomes.next() {
                Some((Ok(()), _)) => {
                    finished.push((one.operation, Ok(())));
                    continue;
                }
                Some((Err(error), shared_transaction)) => one.fail(error, shared_transaction),
                None => {}
            }
            if one.failure.is_none() {
                // After one read has timed out, the other changes need not wait for the same.
                let built =
                    read_timeout.clone().map_or_else(|| build(view, &mut *one.operation, one.tries), Err);
                one.change = match built {
                    Ok(change) if change.is_empty() => {
                        finished.push((one.operation, Ok(())));
                        continue;
                    }
                    Ok(change) => change,
                    Err(error) if is_stall(&error) => {
                        (read_timeout, stall) = (Some(error.clone()), Some(error.clone()));
                        one.fail(error, false);
                        overlay.lock().add(one.id, &one.change);
                        Change::new()
                    }
                    Err(error) => {
                        one.failure = Some(error);
                        Change::new()
                    }
                };
            }
            if let Some(error) = one.failure {
                finished.push((one.operation, Err(error)));
            } else {
                overlay.lock().add(one.id, &one.change);
                state.pending.push_back(one);
            }
        }
        let mut overlay = overlay.into_inner();
        let mut shown = self.overlay.lock();
        overlay.acknowledged = shown.acknowledged;
        *shown = overlay;
        drop(shown);
        finished.into_iter().for_each(|(operation, outcome)| operation.finish(outcome));
        if stall.is_some() {
            state.stalls += 1;
            state.stall_error = stall;
        }
    }
}

impl Pending {
    /// Counts a failed attempt to commit this change, and abandons the change unless a retry can succeed.
    fn fail(&mut self, error: FileError, shared_transaction: bool) {
        self.tries += 1;
        let may_retry = if error.is_transient() {
            error == FileError::Stale || self.mode == Mode::Behind
        } else {
            // The fault may be in another change of the same transaction.
            self.tries = self.tries.max(SHARED_TRIES);
            shared_transaction
        };
        if !may_retry || self.tries >= ATTEMPTS_MAX {
            self.failure = Some(error);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_rpc_types::folder::{InodeNumber, Key};

    #[test]
    fn a_full_queue_has_no_room_for_another_change() {
        let queue = Arc::new(Queue::new(crate::tests::empty()));
        // No thread starts, so nothing is committed.
        queue.state.lock().is_running = true;
        for number in 0..PENDING_MAX as u64 {
            assert!(queue.has_room(&queue.state.lock()));
            let work = move |attempt: &mut Attempt<'_>| {
                attempt.put(Key::Inode(InodeNumber(2 + number)), &number);
                Ok(())
            };
            queue.submit(Mode::Behind, work, drop).unwrap();
        }
        assert!(!queue.has_room(&queue.state.lock()));
    }
}
