//! Creates, moves and removes directory entries, each in one transaction.
//!
//! A directory's names are in a binary trie of data entries, called buckets. Bucket 1 is the root, and the children of
//! bucket `b` are `2b` and `2b + 1`, so `b ^ 1` is its sibling. Only the leaves hold names.
//!
//! An `Attempt` builds one optimistic transaction. `Orphans` are the file chunks that are left to remove after its commit.

use super::attempt::Attempt;
use super::loose::Orphans;
use super::overlay::PENDING;
use super::{Conditions, Durability, Folder, NameInDirectory, new_number};
use crate::error::{FileError, Result};
use crate::now;
use quorate_rpc_types::folder::{
    BUCKET_BYTES_MAX, BUCKET_DEPTH_MAX, Bucket, Child, Entries, FILE_NAME_BYTES_MAX, Inode, InodeNumber, Key,
    Kind, Leaf, Name,
};
use quorate_types::codec::{List, encode};
use std::sync::Arc;
use std::sync::atomic::{AtomicBool, Ordering};

/// The size above which a bucket is split. Two siblings are merged if together they fit into `MERGE_BYTES`.
const SPLIT_BYTES: usize = BUCKET_BYTES_MAX / 2;
const MERGE_BYTES: usize = BUCKET_BYTES_MAX / 8;
/// The maximum number of trie levels that one removal merges. Each takes five of a transaction's 64 instructions.
const MERGES: usize = 3;
/// The maximum depth to which a directory can be moved. The transaction needs a condition for each ancestor
/// of the destination.
pub(crate) const MOVE_DEPTH_MAX: usize = 24;
/// The maximum number of buckets that are deleted in the same transaction as their empty directory.
const EMPTY_BUCKETS: usize = 3;

const FULL: FileError =
    FileError::NoRoom("the directory's hash bucket for this name is full. Choose another name");

impl Attempt<'_> {
    fn put_leaf(&mut self, directory: InodeNumber, Leaf { number, children }: Leaf) -> Result<()> {
        let bytes = encode(&Bucket::Names(List::new(children).map_err(|_| FULL)?));
        if bytes.len() > BUCKET_BYTES_MAX {
            return Err(FULL);
        }
        self.put_bytes(Key::Bucket(directory, number), bytes);
        // A time that was set on the directory holds only until its names change.
        if let Some((inode, _)) = self.inode(directory)?.filter(|(inode, _)| inode.modified_ms.is_some()) {
            self.put(Key::Inode(directory), &Inode { modified_ms: None, ..inode });
        }
        if number > 1 {
            // The height of the root bucket gives the directory's time. Its bytes do not change, so this
            // write causes no conflict.
            self.put(Key::Bucket(directory, 1), &Bucket::Split);
        }
        Ok(())
    }

    /// Adds a directory entry, or replaces the entry with the same name.
    pub(super) fn link(&mut self, directory: InodeNumber, child: Child) -> Result<()> {
        let mut leaf = self.leaf(directory, &child.name)?;
        match leaf.place(&child.name) {
            Ok(place) => leaf.children[place] = child,
            Err(place) => leaf.children.insert(place, child),
        }
        let number = leaf.number;
        if encode(&leaf.children).len() <= SPLIT_BYTES || number.ilog2() == BUCKET_DEPTH_MAX {
            return self.put_leaf(directory, leaf);
        }
        self.put(Key::Bucket(directory, number), &Bucket::Split);
        let (low, high) =
            leaf.children.into_iter().partition(|one| one.name.half(directory, number) == 2 * number);
        self.put_leaf(directory, Leaf { number: 2 * number, children: low })?;
        self.put_leaf(directory, Leaf { number: 2 * number + 1, children: high })
    }

    fn unlink(&mut self, directory: InodeNumber, name: &Name) -> Result<()> {
        let mut leaf = self.leaf(directory, name)?;
        leaf.children.retain(|child| child.name != *name);
        for _ in 0..MERGES {
            if leaf.number == 1 || encode(&leaf.children).len() > MERGE_BYTES {
                break;
            }
            let Bucket::Names(others) = self.bucket(directory, leaf.number ^ 1)? else { break };
            if encode(&(&leaf.children, &others)).len() > MERGE_BYTES {
                break;
            }
            self.delete(Key::Bucket(directory, leaf.number));
            self.delete(Key::Bucket(directory, leaf.number ^ 1));
            leaf.children.extend(others.into_inner());
            leaf.children.sort_unstable_by(|one, other| one.name.as_str().cmp(other.name.as_str()));
            leaf.number /= 2;
        }
        self.put_leaf(directory, leaf)
    }

    /// Returns the numbers of all buckets of an empty directory, deepest last. Fails if the directory is not empty.
    fn empty_buckets(&mut self, directory: InodeNumber) -> Result<Vec<u32>> {
        let mut numbers = vec![1];
        let mut next = 0;
        while let Some(&number) = numbers.get(next) {
            match self.bucket(directory, number)? {
                Bucket::Split => numbers.extend([2 * number, 2 * number + 1]),
                Bucket::Names(children) if children.is_empty() => {}
                Bucket::Names(_) => return Err(FileError::NotEmpty),
            }
            next += 1;
        }
        Ok(numbers)
    }

    /// Deletes an inode with its directory buckets or file chunks. A missing inode is no error, so that its
    /// name can still be removed.
    fn destroy(&mut self, child: &Child) -> Result<Orphans> {
        let number = child.inode;
        if child.kind == Kind::Directory {
            let buckets = self.empty_buckets(number)?;
            if buckets.len() > EMPTY_BUCKETS {
                return Err(FileError::Stale);
            }
            buckets.into_iter().for_each(|bucket| self.delete(Key::Bucket(number, bucket)));
        }
        let Some(entry) = self.get(Key::Inode(number))? else {
            self.require(Key::Inode(number));
            return Ok(Orphans::default());
        };
        self.delete(Key::Inode(number));
        let inode = Inode::from_bytes(&entry.value);
        inode.map_or(Ok(Orphans::default()), |inode| Orphans::all(self, number, &inode.contents))
    }

    /// Merges two buckets of an empty directory that has too many for one transaction to delete. Returns whether it
    /// did.
    fn shrink(&mut self, place: &NameInDirectory) -> Result<bool> {
        let child = self.child(place.directory, &place.name)?;
        let Some(number) = child.filter(|child| child.kind == Kind::Directory).map(|child| child.inode)
        else {
            return Ok(false);
        };
        let buckets = match self.empty_buckets(number) {
            Err(FileError::NotEmpty) => return Ok(false),
            buckets => buckets?,
        };
        let ([.., low, high], true) = (&buckets[..], buckets.len() > EMPTY_BUCKETS) else { return Ok(false) };
        [low, high].into_iter().for_each(|half| self.delete(Key::Bucket(number, *half)));
        self.put_leaf(number, Leaf { number: low / 2, children: Vec::new() })?;
        Ok(true)
    }

    /// Fails if `moved` is `directory` or one of its ancestors, and adds conditions so that this still holds
    /// at the commit.
    fn require_outside(&mut self, moved: InodeNumber, mut directory: InodeNumber) -> Result<()> {
        for _ in 0..=MOVE_DEPTH_MAX {
            if directory == moved {
                return Err(FileError::IntoItself);
            }
            if directory == InodeNumber::ROOT {
                return Ok(());
            }
            self.require(Key::Inode(directory));
            directory = self.directory(directory)?.parent;
        }
        Err(FileError::TooLong)
    }
}

/// Checks that an entry to be removed or replaced is a directory exactly if `is_directory` is set.
const fn check_kind(child: &Child, is_directory: bool) -> Result<()> {
    match (child.kind, is_directory) {
        (Kind::Directory, false) => Err(FileError::IsADirectory),
        (Kind::File | Kind::Link, true) => Err(FileError::NotADirectory),
        _ => Ok(()),
    }
}

/// A request to give a file or directory another name.
#[derive(Clone, Debug)]
pub(crate) struct Move {
    pub(crate) from: NameInDirectory,
    pub(crate) to: NameInDirectory,
    /// The inode that `from` must refer to.
    pub(crate) moved: InodeNumber,
    pub(crate) may_replace: bool,
    /// A name to which an existing target is moved in the same transaction. Without it, the target is
    /// removed.
    pub(crate) aside: Option<Name>,
    pub(crate) conditions: Conditions,
}

impl Move {
    /// Creates a move without further conditions, which fails if `to` exists.
    pub(crate) fn new(from: &NameInDirectory, to: &NameInDirectory, moved: InodeNumber) -> Self {
        let conditions = Conditions::default();
        Self { from: from.clone(), to: to.clone(), moved, may_replace: false, aside: None, conditions }
    }

    fn apply(&self, attempt: &mut Attempt<'_>) -> Result<Orphans> {
        let Self { from, to, .. } = self;
        let moved = attempt.child(from.directory, &from.name)?.filter(|child| child.inode == self.moved);
        let moved = moved.ok_or(FileError::NotFound)?;
        let replaced = attempt.child(to.directory, &to.name)?;
        if replaced.is_some() && !self.may_replace {
            return Err(FileError::Exists);
        }
        attempt.check(&self.conditions)?;
        // This keeps the move behind a pending write of the same file.
        attempt.pin_version(from)?;
        if moved.kind == Kind::Directory && from.directory != to.directory {
            attempt.require_outside(moved.inode, to.directory)?;
            let key = Key::Inode(moved.inode);
            let (inode, height) = attempt.inode(moved.inode)?.ok_or(FileError::Damaged(key))?;
            // Rewriting the inode must keep the height at which its contents were written. `PENDING` means uncommitted.
            let contents_height = Some(height).filter(|height| *height != PENDING);
            attempt.put(key, &Inode { parent: to.directory, contents_height, ..inode });
        }
        let dropped = match (replaced, &self.aside) {
            (None, _) => Orphans::default(),
            (Some(replaced), Some(name)) => {
                attempt.link(to.directory, Child { name: name.clone(), ..replaced })?;
                Orphans::default()
            }
            (Some(replaced), None) => {
                check_kind(&replaced, moved.kind == Kind::Directory)?;
                attempt.destroy(&replaced)?
            }
        };
        attempt.unlink(from.directory, &from.name)?;
        attempt.link(to.directory, Child { name: to.name.clone(), ..moved })?;
        Ok(dropped)
    }
}

impl Folder {
    /// Creates a directory. If it was acknowledged before its commit (write-behind) and its name is then
    /// found taken, it gets the name of a conflict copy.
    pub(crate) fn make_directory(
        &self,
        place: &NameInDirectory,
        mode: u16,
        conditions: &Conditions,
        durability: &Durability,
    ) -> Result<InodeNumber> {
        let number = new_number();
        let NameInDirectory { directory: parent, name } = place.clone();
        let conditions = conditions.clone();
        let behind = durability.clone();
        let other_name =
            matches!(durability, Durability::Behind(_)).then(|| place.for_copy("conflict copy").name);
        // The closure runs again after each conflict. A taken name is an error only until the change is acknowledged.
        let is_queued = Arc::new(AtomicBool::new(false));
        let was_queued = Arc::clone(&is_queued);
        self.commit(durability, move |attempt| {
            let name = match (attempt.child(parent, &name)?, &other_name, &behind) {
                (None, ..) => &name,
                (Some(own), ..) if own.inode == number => return Ok(Orphans::default()),
                (Some(_), Some(other), Durability::Behind(failed)) if was_queued.load(Ordering::Relaxed) => {
                    failed(FileError::Exists);
                    other
                }
                (Some(_), ..) => return Err(FileError::Exists),
            };
            attempt.check(&conditions)?;
            attempt.put(Key::Inode(number), &Inode { parent, ..Inode::new(Kind::Directory, mode, now()) });
            attempt.put(Key::Bucket(number, 1), &Bucket::Names(List::default()));
            attempt.link(parent, Child { name: name.clone(), inode: number, kind: Kind::Directory })?;
            Ok(Orphans::default())
        })?;
        is_queued.store(true, Ordering::Relaxed);
        Ok(number)
    }

    pub(crate) fn remove(
        &self,
        place: &NameInDirectory,
        is_directory: bool,
        conditions: &Conditions,
        durability: &Durability,
    ) -> Result<()> {
        self.shrink(place)?;
        let NameInDirectory { directory, name } = place.clone();
        let conditions = conditions.clone();
        self.commit(durability, move |attempt| {
            let child = attempt.child(directory, &name)?.ok_or(FileError::NotFound)?;
            check_kind(&child, is_directory)?;
            attempt.check(&conditions)?;
            let dropped = attempt.destroy(&child)?;
            attempt.unlink(directory, &name)?;
            Ok(dropped)
        })
    }

    pub(crate) fn rename(&self, request: Move, durability: &Durability) -> Result<()> {
        if request.aside.is_none() {
            self.shrink(&request.to)?;
        }
        self.commit(durability, move |attempt| request.apply(attempt))
    }

    fn shrink(&self, place: &NameInDirectory) -> Result<()> {
        loop {
            let place = place.clone();
            if !self.changing(move |attempt| attempt.shrink(&place))? {
                return Ok(());
            }
        }
    }
}

impl NameInDirectory {
    /// Returns a new name in the same directory with the given label, such as
    /// `offer (conflict copy 2026-12-27 203000 7f3a91c2).docx` for `offer.docx`.
    pub(crate) fn for_copy(&self, label: &str) -> Self {
        let name = &self.name;
        let time = humantime::format_rfc3339_seconds(crate::system_time(now())).to_string();
        let time = time.replace('T', " ").replace([':', 'Z'], "");
        let (stem, extension) = match name.as_str().rfind('.') {
            Some(dot) if dot > 0 && name.as_str().len() - dot <= 16 => name.as_str().split_at(dot),
            _ => (name.as_str(), ""),
        };
        let end = format!(" ({label} {time} {:08x}){extension}", rand::random::<u32>());
        let stem = &stem[..stem.floor_char_boundary(FILE_NAME_BYTES_MAX - end.len())];
        Self::new(self.directory, Name::new(&format!("{stem}{end}")).as_ref().unwrap_or(name))
    }
}
