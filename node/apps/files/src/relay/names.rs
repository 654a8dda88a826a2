//! Creates, removes and moves names in a shared folder, and updates the open files that they refer to. Where that would
//! destroy a version that no local user has read, one file is kept under a new name as a conflict copy.
//!
//! The `Relay` is the folder together with this machine's open files. A *generation* identifies one version of a file's
//! contents. With *write-behind*, a change is acknowledged before it is committed.

use super::publish::CONFLICT_MESSAGE;
use super::{Handle, Relay};
use crate::error::{FileError, Result};
use crate::faults::{Fault, is_injected};
use crate::folder::{
    Attributes, Conditions, Content, Durability, Identity, ModeAndTime, Move, NameInDirectory, Target,
    Version,
};
use quorate_rpc_types::folder::{InodeNumber, Kind, Name};
use std::sync::Arc;

#[allow(clippy::missing_errors_doc, reason = "documented once, at the type")]
impl Relay {
    pub(super) fn check_free(&self, place: &NameInDirectory) -> Result<()> {
        self.number(place)?.map_or(Ok(()), |_| Err(FileError::Exists))
    }

    /// Creates a directory. Returns once it is committed, unless the file relay uses write-behind.
    pub fn make_directory(&self, parent: InodeNumber, name: &Name, mode: u16) -> Result<Attributes> {
        let place = NameInDirectory::new(parent, name);
        self.attributes(self.make_directory_if(&place, mode, &Conditions::default())?)
    }

    pub(crate) fn make_directory_if(
        &self,
        place: &NameInDirectory,
        mode: u16,
        conditions: &Conditions,
    ) -> Result<InodeNumber> {
        self.check_free(place)?;
        let number =
            self.folder.make_directory(place, mode & 0o777, conditions, &self.durability(Some(place)))?;
        self.found(number, place);
        Ok(number)
    }

    /// Makes a symbolic link. Returns once it is committed, unless the file relay uses write-behind.
    pub(crate) fn make_link(&self, place: &NameInDirectory, target: &[u8]) -> Result<Attributes> {
        self.check_free(place)?;
        let link = Target { kind: Kind::Link, ..Target::new_file(place, ModeAndTime::with_mode(0o777)) };
        self.write_new(&link, &Content::from_bytes(target), &self.durability(Some(place)))?;
        self.found(link.number, place);
        self.attributes(link.number)
    }

    /// Stores the first version of a file or link. It fails with `Exists` if another writer has taken the name.
    pub(super) fn write_new(
        &self,
        target: &Target,
        content: &Content,
        durability: &Durability,
    ) -> Result<Version> {
        let written = self.folder.write(target, content, None, durability);
        written.map_err(|error| if error == FileError::Conflict { FileError::Exists } else { error })
    }

    /// Removes a file, symbolic link or empty directory. Returns once that is committed, unless the file
    /// relay uses write-behind.
    pub(crate) fn remove(&self, place: &NameInDirectory, is_directory: bool) -> Result<()> {
        self.remove_if(place, is_directory, &Conditions::default())
    }

    pub(crate) fn remove_if(
        &self,
        place: &NameInDirectory,
        is_directory: bool,
        conditions: &Conditions,
    ) -> Result<()> {
        let number = self.number(place)?.ok_or(FileError::NotFound)?;
        self.check_nothing_is_written_in(number)?;
        let handles = self.handles_of([number]);
        let _editing: Vec<_> = handles.iter().map(|handle| handle.file.edit_lock.lock()).collect();
        // `named` finds a new file that is not on the chain yet. Removing such a file needs no transaction.
        if self.shared.files.lock().named(place) != Some(number) {
            handles.iter().for_each(Handle::keep_readable);
            // A removal that is applied later must not take a newer version with it.
            let pinned = self.is_write_behind.then(|| self.folder.identity(place)).transpose()?;
            let conditions =
                pinned.map_or_else(|| conditions.clone(), |identity| conditions.and(place, identity));
            if is_directory || !self.keep_moved_aside(place, number, &conditions)? {
                self.folder.remove(place, is_directory, &conditions, &self.durability(Some(place)))?;
            }
        } else if is_directory {
            return Err(FileError::NotADirectory);
        }
        handles.iter().for_each(Handle::mark_removed);
        self.shared.seen_names.lock().removed(place);
        Ok(())
    }

    /// Turns a file that is about to be removed into a conflict copy if it was moved aside with a version
    /// that nobody here has read. Returns whether it did. Office programs save by moving the old file aside,
    /// moving the new one to its name, and removing the old one.
    fn keep_moved_aside(
        &self,
        place: &NameInDirectory,
        moved: InodeNumber,
        conditions: &Conditions,
    ) -> Result<bool> {
        let Some(former) = self.shared.seen_names.lock().moved_unseen.get(&moved).cloned() else {
            return Ok(false);
        };
        let Some((_, generation)) = self.folder.identity(place)? else { return Ok(false) };
        let is_unseen = self.shared.seen_names.lock().is_unseen(place, generation);
        if !is_unseen || self.folder.identity(&former)?.is_none_or(|(successor, _)| successor == moved) {
            return Ok(false);
        }
        let to = former.for_copy("conflict copy");
        let copy = self.path(&to);
        let request = Move { conditions: conditions.clone(), ..Move::new(place, &to, moved) };
        self.folder.rename(request, &Durability::Committed)?;
        self.shared.seen_names.lock().moved_unseen.remove(&moved);
        tracing::warn!(path = self.path(&former), copy, "{CONFLICT_MESSAGE}");
        Ok(true)
    }

    /// Removes a name with everything below it.
    pub(crate) fn remove_tree(&self, place: &NameInDirectory) -> Result<()> {
        let mut found = vec![(place.clone(), self.lookup(place.directory, &place.name)?)];
        let mut next = 0;
        while let Some((_, Attributes { number, kind, .. })) = found.get(next).cloned() {
            for child in if kind == Kind::Directory { self.list(number)? } else { Vec::new() } {
                found.push((NameInDirectory::new(number, &child.name), self.attributes(child.inode)?));
            }
            next += 1;
        }
        found.iter().rev().try_for_each(|(place, one)| self.remove(place, one.kind == Kind::Directory))
    }

    /// Renames a file or directory. Returns once that is committed, unless the file relay uses write-behind.
    /// A new file that is still open is committed with it.
    ///
    /// It fails with a conflict if it would replace a version that is newer than the one that this relay has read. The moved
    /// file is then also kept as a conflict copy, because programs delete their temporary file after such an error.
    pub(crate) fn rename(
        &self,
        from: &NameInDirectory,
        to: &NameInDirectory,
        may_replace: bool,
    ) -> Result<()> {
        self.with_inode(from, |moved| {
            self.move_or_keep_copy(Move { may_replace, ..Move::new(from, to, moved) })
        })
    }

    fn move_or_keep_copy(&self, request: Move) -> Result<()> {
        let to = request.to.clone();
        let moved = request.moved;
        let mut outcome = self.move_name(request.clone());
        if outcome == Err(FileError::Conflict)
            && self.folder.identity(&to)?.is_some_and(|(other, _)| self.have_same_bytes(moved, other))
        {
            outcome = self.move_name(request);
        }
        if outcome == Err(FileError::Conflict) && self.folder.attributes(moved)?.kind == Kind::File {
            let metadata = ModeAndTime::with_mode(self.folder.attributes(moved)?.mode);
            self.keep_copy(Some(&to), &Content::of(self.folder.version(moved)?), metadata)?;
        }
        outcome
    }

    /// Moves a directory entry. The move is conditional on its target not changing before the commit.
    pub(crate) fn move_name(&self, mut request: Move) -> Result<()> {
        let from = request.from.clone();
        let to = request.to.clone();
        let moved = request.moved;
        if !request.may_replace {
            self.check_free(&to)?;
        } else if from == to {
            return Ok(());
        }
        for place in [&from, &to] {
            let unpublished = self.shared.files.lock().named(place);
            unpublished
                .and_then(|number| self.shared(number))
                .map_or(Ok(()), |handle| handle.publish(true))?;
        }
        let replaced = self.replaced_by(moved, &to)?;
        let source = self.folder.identity(&from)?;
        if request.may_replace {
            request.conditions = request.conditions.and(&to, replaced);
        }
        let handles = self.handles_of([moved].into_iter().chain(replaced.map(|(number, _)| number)));
        let _editing: Vec<_> = handles.iter().map(|handle| handle.file.edit_lock.lock()).collect();
        let (kept, gone): (Vec<_>, Vec<_>) = handles.iter().partition(|handle| handle.number() == moved);
        gone.iter().for_each(|handle| handle.keep_readable());
        self.folder.rename(request.clone(), &self.durability_of_move(request))?;
        gone.iter().for_each(|handle| handle.mark_removed());
        for handle in kept {
            let place = &mut handle.file.draft_mut().target.place;
            place.iter_mut().filter(|place| **place == from).for_each(|place| place.clone_from(&to));
        }
        self.found(moved, &to);
        let mut seen_names = self.shared.seen_names.lock();
        if source.is_some_and(|(_, generation)| seen_names.is_unseen(&from, generation)) {
            seen_names.moved_unseen.insert(moved, from.clone());
        }
        // The record of which version a user has read moves with the file. If only the target was read, the moved
        // version counts as read, so that another writer's later change of that name is noticed.
        let source_read = seen_names.removed(&from);
        let target_read = seen_names.removed(&to);
        let seen = source_read.or(target_read.and(source).map(|(_, generation)| generation));
        seen.into_iter().for_each(|generation| seen_names.read(&to, generation));
        Ok(())
    }

    /// Returns the file version that a move would replace, if any. Fails with a conflict if that is newer
    /// than the one that this file relay has read, unless it has the same bytes as the moved file.
    fn replaced_by(&self, moved: InodeNumber, to: &NameInDirectory) -> Result<Option<Identity>> {
        if self.folder.identity(to)?.is_none() {
            return Ok(None);
        }
        self.folder.refresh(std::slice::from_ref(to))?;
        let Some((number, generation)) = self.folder.identity(to)? else { return Ok(None) };
        self.check_nothing_is_written_in(number)?;
        let is_unseen =
            self.shared.seen_names.lock().is_unseen(to, generation) && !is_injected(Fault::Conflicts);
        // Directories and damaged inodes have generation 0, and no contents to lose.
        if is_unseen && generation != 0 && !self.have_same_bytes(moved, number) {
            return Err(FileError::Conflict);
        }
        Ok(Some((number, generation)))
    }

    fn have_same_bytes(&self, one: InodeNumber, other: InodeNumber) -> bool {
        let digest = |number| self.folder.version(number).ok().map(|version| version.contents.digest);
        digest(one).is_some_and(|own| Some(own) == digest(other))
    }

    /// Returns the durability mode (write-behind or not) for a move. Under write-behind, a file whose
    /// acknowledged move fails gets the name of a conflict copy.
    fn durability_of_move(&self, request: Move) -> Durability {
        if !self.is_write_behind {
            return Durability::Committed;
        }
        self.write_behind(Some(request.to.clone()), move |relay| {
            let to =
                NameInDirectory { directory: request.from.directory, ..request.to.for_copy("conflict copy") };
            let aside = Move { to: to.clone(), conditions: Conditions::default(), ..request.clone() };
            match relay.folder.rename(aside, &Durability::Committed) {
                Ok(()) => tracing::warn!(
                    copy = relay.path(&to),
                    "a file that could not be moved is kept as a conflict copy"
                ),
                Err(FileError::NotFound) => {}
                Err(error) => return Err(error),
            }
            Ok(())
        })
    }

    /// Returns a handle on each open version of these inodes, in the order in which their edit locks
    /// must be taken.
    fn handles_of(&self, numbers: impl IntoIterator<Item = InodeNumber>) -> Vec<Handle> {
        let mut files = self.shared.files.lock();
        let mut open: Vec<_> = numbers.into_iter().flat_map(|number| files.of(number)).cloned().collect();
        open.retain(|file| !file.is_upload.get());
        open.sort_unstable_by_key(Arc::as_ptr);
        open.dedup_by(|one, other| Arc::ptr_eq(one, other));
        open.iter().map(|file| self.handle(&mut files, file, false)).collect()
    }

    fn check_nothing_is_written_in(&self, directory: InodeNumber) -> Result<()> {
        self.shared.files.lock().children(directory).next().map_or(Ok(()), |_| Err(FileError::NotEmpty))
    }
}

/// The caller of these methods must hold the file's `edit_lock`.
impl Handle {
    /// Loads a file that is about to be removed into memory if it fits, so that its readers can continue.
    fn keep_readable(&self) {
        if self.file.is_shared.get() {
            let mut content = self.file.draft().content.clone();
            let has_room = self.file.draft_mut().reserve(content.len() as usize).is_ok();
            if has_room && content.load_all(&self.relay.folder).is_ok() {
                self.file.draft_mut().content = content;
            }
        }
    }

    fn mark_removed(&self) {
        let mut draft = self.file.draft_mut();
        draft.is_removed |= !draft.is_diverted;
        draft.unsettled.clear();
        self.relay.shared.files.lock().remove_name(self.number());
    }
}
