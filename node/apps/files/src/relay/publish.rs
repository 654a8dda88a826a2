//! Publishes (commits) the buffered changes of an open file, its draft. An append that loses a race with another writer
//! is applied again. Any other write that loses is kept as a separate file beside the original, the conflict copy.
//!
//! A draft is *diverted* once it has lost a conflict, and its writes then go to the conflict copy. Its *unsettled* writes
//! have timed out and may still commit. Its *merged* bytes are appends that were committed onto another machine's version.

use super::files::{Draft, OnFailure};
use super::{Handle, Relay};
use crate::error::{FileError, Result};
use crate::faults::{Fault, is_injected};
use crate::folder::{
    ATTEMPTS_MAX, Content, Durability, ModeAndTime, NameInDirectory, Target, Transfer, Version,
};
use quorate_rpc_types::folder::{InodeNumber, Kind, Name};
use std::time::Duration;

pub(super) const CONFLICT_MESSAGE: &str =
    "two writers changed the same file, so one version is kept as a conflict copy";
/// The longest pause between two tries to commit a write that has timed out.
const RETRY_PAUSE_MAX: Duration = Duration::from_secs(10);

fn retry_pauses() -> impl Iterator<Item = Duration> {
    std::iter::successors(Some(Duration::from_millis(250)), |pause| Some(RETRY_PAUSE_MAX.min(2 * *pause)))
}

/// The destination to which appended bytes were committed.
enum Appended {
    /// The bytes were appended to the file version that this machine had open, which gave this version.
    Onto(Version),
    /// The bytes were appended to another machine's version of the file, or stored in a conflict copy.
    Elsewhere(Result<()>),
}

impl Relay {
    /// Stores and logs a conflict copy, which is a separate file with the contents that lost to another
    /// writer's change.
    pub(super) fn keep_copy(
        &self,
        place: Option<&NameInDirectory>,
        content: &Content,
        metadata: ModeAndTime,
    ) -> Result<(NameInDirectory, Version)> {
        let (copy, version) = self.store_copy(place, content, metadata, "conflict copy")?;
        tracing::warn!(
            path = place.map(|place| self.path(place)),
            copy = self.path(&copy),
            "{CONFLICT_MESSAGE}"
        );
        Ok((copy, version))
    }

    /// Stores content next to the file that it was meant for, or in the root if that directory is gone.
    fn store_copy(
        &self,
        place: Option<&NameInDirectory>,
        content: &Content,
        metadata: ModeAndTime,
        label: &str,
    ) -> Result<(NameInDirectory, Version)> {
        let unnamed = Name::new("file").map(|name| NameInDirectory { directory: InodeNumber::ROOT, name });
        let place = place.or(unnamed.as_ref()).ok_or(FileError::BadName)?;
        let mut whole = content.clone();
        let mut label = label.to_owned();
        match whole.load_all(&self.folder) {
            // The nodes no longer have the unchanged parts of a large file.
            Err(FileError::Conflict) if content.held_bytes() > 0 => label = format!("partial {label}"),
            loaded => loaded?,
        }
        whole.drop_base();
        let store = |directory| {
            let copy = NameInDirectory { directory, ..place.for_copy(&label) };
            let target = Target::new_file(&copy, metadata);
            Ok((copy, self.folder.write(&target, &whole, None, &Durability::Committed)?))
        };
        let (copy, version) = match store(place.directory) {
            Err(FileError::Conflict) => store(InodeNumber::ROOT),
            stored => stored,
        }?;
        self.found(version.number, &copy);
        Ok((copy, version))
    }
}

#[allow(clippy::missing_errors_doc, reason = "documented once, at `Relay`")]
impl Handle {
    /// Returns once all that was written to the file is committed. With write-behind, that includes all earlier changes.
    pub fn sync(&self) -> Result<()> {
        self.publish(false)?;
        let number = self.file.draft().target.number;
        if self.relay.is_write_behind || self.relay.folder.is_pending(number)? {
            self.relay.settle()
        } else {
            Ok(())
        }
    }

    /// Commits the file's buffered changes for a `close`, which does not wait for the commit under
    /// write-behind.
    pub(crate) fn close(&self) -> Result<()> {
        let is_temporary = self.file.draft().is_temporary;
        self.publish(self.relay.is_write_behind || is_temporary)
    }

    /// Commits the file's buffered changes. Reads continue in the meantime, while edits wait. With `is_behind`
    /// (write-behind), changes other than appends are only queued.
    pub(super) fn publish(&self, is_behind: bool) -> Result<()> {
        let mut streamed = self.file.edit_lock.lock();
        let draft = self.file.draft();
        if !self.file.is_dirty.get() || draft.is_removed {
            return Ok(());
        }
        let only_appends = draft.only_appends;
        let was_settled = draft.unsettled.is_empty();
        // The inode and offset of each attempted write, at which a retry looks for the bytes after a timeout.
        let mut tried = Vec::new();
        drop(draft);
        let outcome = if only_appends {
            self.publish_appends(&mut tried)
        } else {
            self.publish_content(streamed.take(), is_behind, &mut tried)
        };
        let mut draft = self.file.draft_mut();
        draft.has_lost_conflict |= outcome == Err(FileError::Conflict);
        let Some(error) = outcome.as_ref().err().filter(|_| self.file.is_dirty.get()) else {
            draft.unsettled.clear();
            return outcome;
        };
        let path = draft.target.place.as_ref().map(|place| self.relay.path(place));
        if error.is_transient() && draft.on_failure == OnFailure::RetryAndCopy {
            // If nothing was sent, an offset that no file has still marks the draft as unsettled.
            let last = tried.pop().unwrap_or((draft.target.number, u64::MAX));
            if !draft.unsettled.contains(&last) {
                draft.unsettled.push(last);
            }
            if was_settled {
                // The text of a timeout advises the user to try again, which could append twice.
                let error = matches!(error, FileError::Node(_)).then(|| error.to_string());
                tracing::warn!(
                    path,
                    error,
                    "a write is not committed yet. The relay keeps trying for as long as it runs, so do not repeat it"
                );
                self.keep_trying();
            }
        } else if *error != FileError::Conflict || draft.on_failure != OnFailure::Reject {
            draft.unsettled.clear();
            tracing::warn!(path, %error, "a write was refused");
        }
        outcome
    }

    /// Saves the file before the file relay stops. Changes that were acknowledged, appended or closed are
    /// committed. Others may be half of a file, so they are stored as a copy. A conflict is an error only if
    /// it has left no copy.
    pub(super) fn save_for_stop(&self) -> Result<()> {
        let edit_lock = self.file.edit_lock.lock();
        let draft = self.file.draft();
        if draft.only_appends || draft.infers_appends || draft.is_diverted || !draft.unsettled.is_empty() {
            drop((draft, edit_lock));
            return match self.publish(false) {
                Err(FileError::Conflict) if !self.file.is_dirty.get() => Ok(()),
                outcome => outcome,
            };
        }
        let has_bytes = self.file.is_dirty.get() && !draft.is_removed && draft.len() > 0;
        if has_bytes && !self.file.is_copied.get() {
            let metadata = ModeAndTime::with_mode(draft.attributes.mode);
            let place = draft.target.place.as_ref();
            let (copy, _) = self.relay.store_copy(place, &draft.content, metadata, "unfinished copy")?;
            self.file.is_copied.set(true);
            tracing::warn!(
                copy = self.relay.path(&copy),
                "a file is still being written, so its new bytes are kept as a copy"
            );
        }
        Ok(())
    }

    fn keep_trying(&self) {
        let own = self.relay.handle(&mut self.relay.shared.files.lock(), &self.file, true);
        crate::threads::spawn_on_pool(move || {
            for pause in retry_pauses() {
                std::thread::sleep(pause);
                if !own.publish(false).is_err_and(|error| error.is_transient()) {
                    return;
                }
            }
        });
    }

    fn publish_content(
        &self,
        streamed: Option<Transfer>,
        is_behind: bool,
        tried: &mut Vec<(InodeNumber, u64)>,
    ) -> Result<()> {
        self.keep_unseen()?;
        let relay = &self.relay;
        let draft = self.file.draft();
        let mut target = draft.target.clone();
        let mut durability = Durability::Committed;
        if is_behind && !draft.is_diverted {
            // Otherwise the time would change when the block arrives, and programs would take that for an edit.
            target.metadata.modified_ms = Some(draft.attributes.modified_ms);
            let own = target.clone();
            let content = draft.content.clone();
            durability = relay.write_behind(target.place.clone(), move |relay| {
                match relay.folder.write(&own, &content, None, &Durability::Committed) {
                    Err(FileError::Conflict) => {
                        relay.keep_copy(own.place.as_ref(), &content, own.metadata).map(drop)
                    }
                    written => written.map(drop),
                }
            });
        }
        tried.push((target.number, 0));
        let (place, version) = match relay.folder.write(&target, &draft.content, streamed, &durability) {
            Err(FileError::Conflict) => match self.committed_version(&draft)? {
                Some(version) => (target.place, version),
                None if draft.on_failure == OnFailure::Reject => return Err(FileError::Conflict),
                // Two members have both created or truncated a lock file, so neither has any bytes to keep.
                None if draft.len() == 0 && self.is_empty_at(target.place.as_ref()) => {
                    self.mark_clean(true);
                    return Ok(());
                }
                None => {
                    let metadata = ModeAndTime { mode: Some(draft.attributes.mode), ..target.metadata };
                    let (copy, version) = relay.keep_copy(target.place.as_ref(), &draft.content, metadata)?;
                    (Some(copy), version)
                }
            },
            written => (target.place, written?),
        };
        drop(draft);
        self.published(place, version)
    }

    fn is_empty_at(&self, place: Option<&NameInDirectory>) -> bool {
        let found = place.and_then(|place| self.relay.folder.lookup(place.directory, &place.name).ok());
        found.is_some_and(|found| found.kind == Kind::File && found.size == 0)
    }

    /// Before an overwrite, keeps a copy of the stored version if it is newer than the one that this machine
    /// has read.
    fn keep_unseen(&self) -> Result<()> {
        let draft = self.file.draft();
        let (Some(place), Some(old), true) = (&draft.target.place, &draft.target.old, draft.replaces_unseen)
        else {
            return Ok(());
        };
        if draft.on_failure != OnFailure::Reject && !is_injected(Fault::Conflicts) {
            let metadata = ModeAndTime::with_mode(draft.attributes.mode);
            match self.relay.keep_copy(Some(place), &Content::of(old.clone()), metadata) {
                // That version has been replaced too, so the overwrite will become a conflict copy.
                Ok(_) | Err(FileError::Conflict) => {}
                Err(error) => return Err(error),
            }
        }
        self.relay.shared.seen_names.lock().read(place, old.contents.generation);
        drop(draft);
        self.file.draft_mut().replaces_unseen = false;
        Ok(())
    }

    /// Returns the stored version if it equals these buffered contents, because a transaction that timed out
    /// was committed after all.
    fn committed_version(&self, draft: &Draft) -> Result<Option<Version>> {
        let folder = &self.relay.folder;
        let version = match (!draft.unsettled.is_empty()).then(|| folder.version(draft.target.number)) {
            None | Some(Err(FileError::NotFound)) => return Ok(None),
            Some(version) => version?,
        };
        let is_same = version.contents.length() == draft.len()
            && folder.read(&version, 0, usize::MAX, false).ok() == draft.read(folder, 0, usize::MAX).ok();
        Ok(is_same.then_some(version))
    }

    /// Makes a committed version the base of the file's further edits. Fails with a conflict if that is a
    /// conflict copy.
    fn published(&self, place: Option<NameInDirectory>, version: Version) -> Result<()> {
        let stored = self.relay.folder.attributes(version.number).ok();
        let mut draft = self.file.draft_mut();
        draft.is_diverted |= version.number != draft.target.number;
        if let Some(place) = &place {
            self.relay.shared.seen_names.lock().wrote(place, draft.generation(), version.contents.generation);
        }
        draft.attributes =
            stored.filter(|stored| stored.tag == version.contents.generation).unwrap_or(draft.attributes);
        (draft.content, draft.appended, draft.only_appends) =
            (Content::of(version.clone()), Vec::new(), true);
        draft.target = Target::replacing(version, place);
        draft.reservation.resize(0)?;
        self.mark_clean(draft.is_diverted);
        if draft.is_diverted { Err(FileError::Conflict) } else { Ok(()) }
    }

    /// Records that the file has no uncommitted changes. If `is_detached`, later opens get a fresh version instead.
    fn mark_clean(&self, is_detached: bool) {
        let mut files = self.relay.shared.files.lock();
        files.remove_name(self.number());
        self.file.is_dirty.set(false);
        if is_detached {
            self.file.is_shared.set(false);
        }
    }

    fn publish_appends(&self, tried: &mut Vec<(InodeNumber, u64)>) -> Result<()> {
        let draft = self.file.draft();
        let appended = self.append(&draft, tried)?;
        let place = draft.target.place.clone();
        drop(draft);
        match appended {
            Appended::Onto(version) => self.published(place, version),
            Appended::Elsewhere(outcome) => {
                let mut draft = self.file.draft_mut();
                let merged = draft.appended.len();
                (draft.merged, draft.target.metadata) = (merged, ModeAndTime::default());
                draft.reservation.resize(merged as u64)?;
                self.mark_clean(true);
                outcome
            }
        }
    }

    /// Appends the buffered bytes to whichever file has the open file's name now, and creates the file if
    /// none has.
    fn append(&self, draft: &Draft, tried: &mut Vec<(InodeNumber, u64)>) -> Result<Appended> {
        let folder = &self.relay.folder;
        let bytes = &draft.appended[draft.merged..];
        let place = draft.target.place.as_ref();
        for attempt in 0..u64::from(ATTEMPTS_MAX) {
            let target = match self.append_target(draft) {
                Ok(Some(target)) => target,
                Ok(None) | Err(FileError::NotFound | FileError::IsADirectory) => break,
                Err(error) => return Err(error),
            };
            // Whether the append goes onto exactly the version that this machine has open.
            let is_direct = draft.merged == 0
                && target.number == draft.target.number
                && target.old.as_ref().map(|old| old.contents.generation) == draft.generation();
            if let Some(old) = &target.old {
                let offsets = draft.unsettled.iter().filter(|(number, _)| *number == old.number);
                let is_there = |(_, at): &(_, u64)| {
                    folder.read(old, *at, bytes.len(), false).is_ok_and(|read| read == bytes)
                };
                if bytes.is_empty()
                    || offsets.clone().any(is_there)
                    || (is_injected(Fault::Appends) && !is_direct)
                {
                    return Ok(Appended::Elsewhere(Ok(())));
                }
            }
            if !is_direct && draft.infers_appends && !self.continues(draft, target.old.as_ref())? {
                break;
            }
            let mut content = target.old.clone().map(Content::of).unwrap_or_default();
            tried.push((target.number, content.len()));
            let written = content.write(folder, content.len(), bytes);
            match written.and_then(|()| folder.write(&target, &content, None, &Durability::Committed)) {
                Ok(version) if is_direct => return Ok(Appended::Onto(version)),
                Ok(_) => return Ok(Appended::Elsewhere(Ok(()))),
                Err(FileError::Conflict) => {
                    std::thread::sleep(Duration::from_micros(rand::random_range(0..=attempt * 1_000)));
                    folder.refresh(place.map(std::slice::from_ref).unwrap_or_default())?;
                }
                Err(error) => return Err(error),
            }
        }
        let mut whole = draft.content.clone();
        let is_whole = draft.infers_appends && whole.write(folder, whole.len(), &draft.appended).is_ok();
        let content = if is_whole { whole } else { Content::from_bytes(bytes) };
        self.relay.keep_copy(place, &content, ModeAndTime::default())?;
        Ok(Appended::Elsewhere(Err(FileError::Conflict)))
    }

    /// Checks whether another file version begins with the bytes of the version that this machine has open.
    fn continues(&self, draft: &Draft, other: Option<&Version>) -> Result<bool> {
        let Some((own, other)) = draft.target.old.as_ref().zip(other) else { return Ok(false) };
        match self.relay.folder.starts_with(other, own) {
            Err(FileError::Conflict) => Ok(false),
            answer => answer,
        }
    }

    /// Returns the write target for an append to the open file's name, or `None` if that name no longer
    /// refers to a regular file.
    fn append_target(&self, draft: &Draft) -> Result<Option<Target>> {
        let folder = &self.relay.folder;
        let own = &draft.target;
        let number = match &own.place {
            None => own.number,
            Some(place) => match folder.child(place)? {
                Some(child) if child.kind == Kind::File => child.inode,
                Some(_) => return Ok(None),
                None if own.old.is_none() && draft.merged == 0 => return Ok(Some(own.clone())),
                None => {
                    let metadata = ModeAndTime { mode: Some(draft.attributes.mode), ..own.metadata };
                    return Ok(Some(Target::new_file(place, metadata)));
                }
            },
        };
        let metadata = if number == own.number { own.metadata } else { ModeAndTime::default() };
        Ok(Some(Target { metadata, ..Target::replacing(folder.version(number)?, own.place.clone()) }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retries_never_end_and_have_a_longest_pause() {
        assert_eq!(retry_pauses().nth(1_000), Some(RETRY_PAUSE_MAX));
    }
}
