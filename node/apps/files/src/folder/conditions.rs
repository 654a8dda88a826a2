//! Preconditions of a change to a shared folder. They become part of its transaction, so that the chain
//! checks them.

use super::attempt::Attempt;
use super::leases::Unlocked;
use super::read::Identity;
use crate::error::{FileError, Result};
use crate::faults::{Fault, is_injected};
use quorate_rpc_types::folder::{Entries, Inode, InodeNumber, Key, Name};

/// A name in a directory.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct NameInDirectory {
    pub(crate) directory: InodeNumber,
    pub(crate) name: Name,
}

impl NameInDirectory {
    pub(crate) fn new(directory: InodeNumber, name: &Name) -> Self {
        Self { directory, name: name.clone() }
    }

    /// Returns a key for maps, which orders names by their directory.
    pub(crate) fn key(&self) -> (InodeNumber, String) {
        (self.directory, self.name.as_str().to_owned())
    }
}

/// The preconditions of a change. If one does not hold, the change fails with [`FileError::Conflict`].
#[derive(Clone, Debug, Default)]
pub(crate) struct Conditions {
    /// The names to check, each with the file version that it must refer to, or `None` if it must be free.
    pub(crate) names: Vec<(NameInDirectory, Option<Identity>)>,
    /// The paths that no other client may have locked.
    pub(crate) unlocked: Vec<Unlocked>,
}

impl Conditions {
    /// Returns these conditions with one more name to check.
    pub(crate) fn and(&self, place: &NameInDirectory, identity: Option<Identity>) -> Self {
        let mut more = self.clone();
        more.names.push((place.clone(), identity));
        more
    }
}

impl Attempt<'_> {
    /// Returns the inode that a name refers to, and makes it a precondition of the change that this stays so.
    /// A removed directory has no names.
    pub(super) fn pin_name(&mut self, place: &NameInDirectory) -> Result<Option<InodeNumber>> {
        match self.directory(place.directory) {
            Err(FileError::NotFound) => return Ok(None),
            found => found?,
        };
        let leaf = self.leaf(place.directory, &place.name)?;
        self.require(Key::Bucket(place.directory, leaf.number));
        Ok(leaf.get(&place.name).map(|child| child.inode))
    }

    /// Returns the file version that a name refers to, and makes it a precondition of the change that this
    /// stays so. A damaged inode has generation zero.
    pub(super) fn pin_version(&mut self, place: &NameInDirectory) -> Result<Option<Identity>> {
        let Some(number) = self.pin_name(place)? else { return Ok(None) };
        self.require(Key::Inode(number));
        let inode = self.get(Key::Inode(number))?.and_then(|entry| Inode::from_bytes(&entry.value));
        Ok(Some((number, inode.map_or(0, |inode| inode.contents.generation))))
    }

    pub(super) fn check(&mut self, conditions: &Conditions) -> Result<()> {
        for (place, identity) in &conditions.names {
            if self.pin_version(place)? != *identity && !is_injected(Fault::Conflicts) {
                return Err(FileError::Conflict);
            }
        }
        for unlocked in &conditions.unlocked {
            self.blocking_lease(unlocked)?.map_or(Ok(()), |_| Err(FileError::Conflict))?;
        }
        Ok(())
    }
}
