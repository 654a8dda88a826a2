//! Write-behind, in which a change to a shared folder is acknowledged before its commit, and the calls that wait for
//! such changes. If one fails later, its data is saved, usually as a separate file called a conflict copy. The *relay* is
//! the process that presents the folder as local files.

use super::{Handle, Relay};
use crate::error::{FileError, Result};
use crate::folder::{Durability, NameInDirectory};
use crate::threads::spawn_on_pool;
use parking_lot::{Condvar, Mutex};
use std::collections::{BTreeSet, VecDeque};
use std::sync::{Arc, Weak};
use std::time::Duration;

/// The pause between two tries to save the data of a write-behind change that failed after it was
/// acknowledged.
const RESCUE_PAUSE: Duration = Duration::from_secs(1);

type Rescue = dyn Fn(&Relay) -> Result<()> + Send + Sync;

/// A write-behind change that has failed after it was acknowledged, with the work that saves its data.
#[derive(Clone)]
struct Failed {
    place: Arc<Option<NameInDirectory>>,
    error: FileError,
    rescue: Arc<Rescue>,
    /// Whether the next `settle` reports the failure.
    is_reported: bool,
}

#[derive(Default)]
struct State {
    /// The file name of each acknowledged change. A reference expires when its change is committed or
    /// abandoned.
    uncommitted: Vec<Weak<Option<NameInDirectory>>>,
    /// The failed changes whose data must still be saved. One thread saves them in order.
    unsaved: VecDeque<Failed>,
    /// The error that has not been reported to a caller yet. It is a conflict only if nothing else has failed
    /// and no data is lost.
    error: Option<FileError>,
    /// The number of tries to save the data of a failed change that have timed out.
    stalls: u64,
}

impl State {
    fn report(&mut self, error: FileError) {
        if matches!(self.error, None | Some(FileError::Conflict)) {
            self.error = Some(error);
        }
    }
}

/// Returns the error for data that could not be saved. It is never a conflict, which would promise a copy.
fn loss(cause: FileError) -> FileError {
    match cause {
        FileError::Conflict => FileError::Node(
            "another writer has changed a file, and the copy of this relay's version could not be stored"
                .to_owned(),
        ),
        cause => cause,
    }
}

#[derive(Default, derive_more::Debug)]
pub(super) struct Failures {
    #[debug(skip)]
    state: Mutex<State>,
    changed: Condvar,
}

impl Relay {
    /// Returns the durability mode (write-behind) that acknowledges a change at once. If the change fails
    /// later, `rescue` saves the user's data and, if this relay has write-behind turned on, the next `settle`
    /// fails.
    ///
    /// While data is being saved, changes wait for their commit instead, which bounds the memory of that data.
    pub(super) fn write_behind(
        &self,
        place: Option<NameInDirectory>,
        rescue: impl Fn(&Self) -> Result<()> + Send + Sync + 'static,
    ) -> Durability {
        let mut state = self.shared.failures.state.lock();
        let place = Arc::new(place);
        if !state.unsaved.is_empty() {
            return Durability::Committed;
        }
        state.uncommitted.retain(|place| place.strong_count() > 0);
        state.uncommitted.push(Arc::downgrade(&place));
        let relay = self.clone();
        let rescue = Arc::new(rescue);
        Durability::Behind(Arc::new(move |error: FileError| {
            let mut state = relay.shared.failures.state.lock();
            let is_reported = relay.is_write_behind;
            if is_reported {
                state.report(error.clone());
            }
            state.unsaved.push_back(Failed {
                place: Arc::clone(&place),
                error,
                rescue: rescue.clone(),
                is_reported,
            });
            if state.unsaved.len() == 1 {
                let relay = relay.clone();
                spawn_on_pool(move || relay.rescue_all());
            }
        }))
    }

    /// Saves the data of the write-behind changes that failed after they were acknowledged. After a timeout,
    /// it tries again for as long as the file relay runs.
    fn rescue_all(&self) {
        let Failures { state, changed } = &self.shared.failures;
        let mut next = state.lock().unsaved.front().cloned();
        while let Some(Failed { place, error, rescue, is_reported }) = &next {
            let path = (**place).as_ref().map(|place| self.path(place));
            match rescue(self) {
                Ok(()) => tracing::warn!(path, %error, "a change that was already acknowledged has failed"),
                Err(cause) if cause.is_transient() => {
                    tracing::warn!(
                        path,
                        "an acknowledged change is not committed yet. The relay keeps trying"
                    );
                    state.lock().stalls += 1;
                    changed.notify_all();
                    std::thread::sleep(RESCUE_PAUSE);
                    continue;
                }
                Err(cause) => {
                    tracing::error!(path, %error, %cause, "a change that was already acknowledged is lost");
                    if *is_reported {
                        state.lock().report(loss(cause));
                    }
                }
            }
            let mut state = state.lock();
            state.unsaved.pop_front();
            next = state.unsaved.front().cloned();
            changed.notify_all();
        }
    }

    /// Returns the durability mode (write-behind or not) for a change of names or attributes, which has no
    /// data to save if it fails.
    pub(super) fn durability(&self, place: Option<&NameInDirectory>) -> Durability {
        if self.is_write_behind {
            self.write_behind(place.cloned(), |_| Ok(()))
        } else {
            Durability::Committed
        }
    }

    /// Waits until all changes that were acknowledged early (write-behind) are committed, and reports if one
    /// has failed since the last call.
    pub(crate) fn settle(&self) -> Result<()> {
        self.folder.barrier()?;
        let Failures { state, changed } = &self.shared.failures;
        let mut state = state.lock();
        let stalls = state.stalls;
        changed.wait_while(&mut state, |state| !state.unsaved.is_empty() && state.stalls == stalls);
        if state.unsaved.is_empty() {
            state.error.take().map_or(Ok(()), Err)
        } else {
            Err(FileError::Waiting)
        }
    }

    /// Waits until every acknowledged change is committed. Call this before the file relay stops.
    ///
    /// A file that a program is still writing keeps its last version, and the new bytes are stored as an unfinished copy.
    ///
    /// # Errors
    /// Fails if a change could not be committed, unless it has lost a conflict with another writer and its
    /// data is kept as a copy. The log names the files.
    pub fn flush(&self) -> Result<()> {
        let mut files = self.shared.files.lock();
        let dirty: Vec<_> = files.dirty().cloned().collect();
        let handles: Vec<_> = dirty.iter().map(|file| self.handle(&mut files, file, false)).collect();
        drop(files);
        let (mut failures, mut places): (Vec<_>, Vec<_>) = save_in_parallel(&handles).into_iter().unzip();
        // A conflict has left a copy, so nothing is lost.
        failures.extend(self.settle().err().filter(|error| *error != FileError::Conflict));
        let Some(error) = failures.into_iter().next() else { return Ok(()) };
        let uncommitted = self.shared.failures.state.lock().uncommitted.clone();
        places.extend(uncommitted.iter().filter_map(Weak::upgrade).map(|place| (*place).clone()));
        for path in places.iter().flatten().map(|place| self.path(place)).collect::<BTreeSet<_>>() {
            tracing::error!(path, "the relay is stopping, and a change to this file is not committed");
        }
        let cause = if error.is_transient() && !matches!(error, FileError::Node(_)) {
            "the chain did not commit them in time".to_owned()
        } else {
            error.to_string()
        };
        Err(FileError::Node(format!("some changes may be lost, and the log names their files: {cause}")))
    }
}

/// Saves open files on up to 64 threads, because each waits for a commit. Returns each failure with the file's name.
fn save_in_parallel(handles: &[Handle]) -> Vec<(FileError, Option<NameInDirectory>)> {
    let save = |handle: &Handle| {
        let failure = loss(handle.save_for_stop().err()?);
        Some((failure, handle.file.draft().target.place.clone()))
    };
    let panicked = FileError::Node("the relay had an internal error while it saved a file".to_owned());
    std::thread::scope(|threads| {
        let mut started = Vec::new();
        for some in handles.chunks(handles.len().div_ceil(64).max(1)) {
            let work = move || some.iter().filter_map(save).collect::<Vec<_>>();
            // If no thread can be started, this one saves the files.
            started.push(std::thread::Builder::new().spawn_scoped(threads, work).map_err(|_| work()));
        }
        let failures = started.into_iter().flat_map(|thread| match thread {
            Ok(thread) => thread.join().unwrap_or_else(|_| vec![(panicked.clone(), None)]),
            Err(failures) => failures,
        });
        failures.collect()
    })
}
