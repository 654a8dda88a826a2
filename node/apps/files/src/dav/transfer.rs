//! Implements WebDAV's COPY and MOVE. One transaction replaces the target, which stays unchanged if anything
//! fails before that.

use super::request::RequestState;
use crate::error::{FileError, Result};
use crate::folder::{
    Attributes, Conditions, Content, Durability, ModeAndTime, Move, NameInDirectory, Target,
};
use quorate_rpc_types::folder::{InodeNumber, Kind, Name};

impl RequestState {
    /// Copies or moves the request's path to the path `to`.
    pub(super) fn transfer(&self, to: &[Name]) -> Result<()> {
        if to.starts_with(&self.names) || self.names.starts_with(to) {
            return Err(FileError::IntoItself);
        }
        let source = self.show(&self.names)?;
        self.with_inode(&self.names, |number| {
            // The request's preconditions were evaluated for `source`, so they do not cover a replacement.
            if number == source.number { self.transfer_inode(source, to) } else { Err(FileError::Conflict) }
        })
    }

    /// Moves `source`, or copies it. A directory is copied under a temporary name, which then replaces the target.
    fn transfer_inode(&self, source: Attributes, to: &[Name]) -> Result<()> {
        let place = self.place(to)?;
        let target = match self.show(to) {
            Err(FileError::NotFound) => None,
            target => Some(target?),
        };
        let conditions = self.conditions()?;
        let is_directory = |one: &Attributes| one.kind == Kind::Directory;
        if self.method == "MOVE" {
            return self.replace(&self.place(&self.names)?, &source, &place, target, conditions);
        } else if source.kind == Kind::File && target.is_none_or(|target| target.kind == Kind::File) {
            let mut upload = self.relay.upload(place.directory, &place.name, false)?;
            upload.require(conditions, true);
            upload.copy_from(source.number)?;
            return upload.finish().map(drop);
        } else if self.is_shallow && is_directory(&source) && target.as_ref().is_some_and(is_directory) {
            return Ok(());
        }
        let unfinished = place.for_copy("unfinished copy");
        let copied = self.copy_tree(source.number, &unfinished).and_then(|number| {
            self.replace(&unfinished, &Attributes { number, ..source }, &place, target, conditions)
        });
        if copied.as_ref().is_err_and(|error| !error.is_transient()) {
            let _ = self.relay.remove_tree(&unfinished);
        }
        copied
    }

    /// Moves a file or directory onto a name, replacing its target. One transaction cannot remove a directory
    /// tree, so such a target is first moved aside.
    fn replace(
        &self,
        from: &NameInDirectory,
        moved: &Attributes,
        to: &NameInDirectory,
        target: Option<Attributes>,
        conditions: Conditions,
    ) -> Result<()> {
        let needs_aside =
            target.is_some_and(|target| target.kind == Kind::Directory || moved.kind == Kind::Directory);
        let aside = needs_aside.then(|| to.for_copy("replaced"));
        self.relay.move_name(Move {
            may_replace: target.is_some(),
            aside: aside.clone().map(|place| place.name),
            conditions,
            ..Move::new(from, to, moved.number)
        })?;
        if let Some(place) = aside
            && let Err(error) = self.relay.remove_tree(&place)
        {
            tracing::warn!(path = self.relay.path(&place), %error, "cannot remove what a COPY or MOVE has replaced");
        }
        Ok(())
    }

    /// Copies an inode with everything below it to a free name, and returns the copy's inode.
    fn copy_tree(&self, source: InodeNumber, to: &NameInDirectory) -> Result<InodeNumber> {
        let folder = self.relay.folder();
        let mut waiting = vec![(source, to.clone())];
        let mut top = None;
        while let Some((number, place)) = waiting.pop() {
            let Attributes { kind, mode, .. } = folder.attributes(number)?;
            let copy = if kind == Kind::Directory {
                let copy = self.relay.make_directory_if(&place, mode, &Conditions::default())?;
                let children = if self.is_shallow { Vec::new() } else { folder.list(number)? };
                for child in children {
                    waiting.push((child.inode, NameInDirectory { directory: copy, name: child.name }));
                }
                copy
            } else {
                let target = Target { kind, ..Target::new_file(&place, ModeAndTime::with_mode(mode)) };
                let content = Content::of(folder.version(number)?);
                folder.write(&target, &content, None, &Durability::Committed)?.number
            };
            top.get_or_insert(copy);
        }
        top.ok_or(FileError::NotFound)
    }
}
