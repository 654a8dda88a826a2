//! Changes that are acknowledged before their commit, and the barriers that wait for them.

use super::Relay;
use crate::error::{FileError, Result};
use crate::folder::{Durability, OnFailure, Place};
use crate::lock;
use crate::threads::apart;
use std::sync::{Arc, Condvar, Mutex, PoisonError};

#[derive(Debug, Default)]
pub(super) struct Failures {
    /// The number of failed changes whose data is being saved, and the first error that nobody has been told.
    state: Mutex<(usize, Option<FileError>)>,
    saved: Condvar,
}

impl Relay {
    /// Acknowledges a change at once. If it fails later, `rescue` saves the user's data and the next barrier fails.
    pub(super) fn behind(
        &self,
        place: Option<Place>,
        rescue: impl Fn(&Self) -> Result<()> + Send + Sync + 'static,
    ) -> Durability {
        let (relay, rescue) = (self.clone(), Arc::new(rescue));
        Durability::Behind(OnFailure(Arc::new(move |error: FileError| {
            let mut state = lock(&relay.shared.failures.state);
            state.0 += 1;
            if relay.is_write_behind {
                state.1.get_or_insert(error.clone());
            }
            let (relay, rescue, place) = (relay.clone(), Arc::clone(&rescue), place.clone());
            apart(move || {
                let path = place.map(|place| relay.path(&place));
                match rescue(&relay) {
                    Ok(()) => {
                        tracing::warn!(path, %error, "a change that was already acknowledged has failed")
                    }
                    Err(cause) => {
                        tracing::error!(path, %error, %cause, "a change that was already acknowledged is lost")
                    }
                }
                lock(&relay.shared.failures.state).0 -= 1;
                relay.shared.failures.saved.notify_all();
            });
        })))
    }

    /// Returns the durability of a change of names or attributes, which has no data to save if it fails.
    pub(super) fn durability(&self, place: Option<Place>) -> Durability {
        if self.is_write_behind { self.behind(place, |_| Ok(())) } else { Durability::Committed }
    }

    /// Waits for all acknowledged changes, and reports if one has failed since the last call.
    pub(crate) fn settle(&self) -> Result<()> {
        self.folder.barrier()?;
        let Failures { state, saved } = &self.shared.failures;
        let state = saved.wait_while(lock(state), |(saving, _)| *saving > 0);
        state.unwrap_or_else(PoisonError::into_inner).1.take().map_or(Ok(()), Err)
    }

    /// Publishes all open files and waits until every change is committed. Call this before the relay stops.
    ///
    /// # Errors
    /// Fails if a change could not be committed. The log names the files.
    pub fn flush(&self) -> Result<()> {
        let mut files = lock(&self.shared.files);
        let dirty: Vec<_> = files.dirty().cloned().collect();
        let handles: Vec<_> = dirty.iter().map(|file| self.handle(&mut files, file, false)).collect();
        drop(files);
        let publish = |handle: &super::Handle| handle.publish(false);
        let outcomes: Vec<_> = std::thread::scope(|threads| {
            let publishing = handles.chunks(handles.len().div_ceil(64).max(1));
            let all: Vec<_> = publishing
                .map(|some| threads.spawn(move || some.iter().map(publish).collect::<Vec<_>>()))
                .collect();
            all.into_iter().flat_map(|thread| thread.join().unwrap_or_default()).collect()
        });
        // A conflict has left a copy, so nothing is lost.
        outcomes
            .into_iter()
            .chain([self.settle()])
            .filter(|outcome| *outcome != Err(FileError::Conflict))
            .collect()
    }
}
