//! Making, moving and removing names: each in one transaction.

use super::attempt::Attempt;
use super::loose::Dropped;
use super::{Folder, new_number};
use crate::error::{FileError, Result};
use crate::now;
use quorate_rpc_types::folder::{
    BUCKET_BYTES_MAX, BUCKET_DEPTH_MAX, Bucket, Child, Entries, Inode, InodeNumber, Key, Kind, Leaf, Name,
};
use quorate_types::codec::{List, encode};

/// A bucket of more bytes is split; two of less, together, become one.
const SPLIT_BYTES: usize = BUCKET_BYTES_MAX / 2;
const MERGE_BYTES: usize = BUCKET_BYTES_MAX / 8;
/// Levels that one removal merges: each takes five of a transaction's 64 steps.
const MERGES: usize = 3;
/// A directory is moved no deeper than this: the transaction requires all directories above it.
pub(crate) const MOVE_DEPTH_MAX: usize = 24;
/// Buckets of an empty directory that go with it.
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
        if number > 1 {
            // The top bucket's height is the directory's time. Its bytes stay, so this is in nobody's way.
            self.put(Key::Bucket(directory, 1), &Bucket::Split);
        }
        Ok(())
    }

    /// Adds a name, or gives it another inode.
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

    /// The numbers of all buckets of a directory, the deepest last, if it has no name.
    fn empty_buckets(&mut self, directory: InodeNumber) -> Result<Vec<u32>> {
        let (mut numbers, mut next) = (vec![1], 0);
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

    /// Removes an inode with all that it has. One that is missing takes nothing but its name along.
    fn destroy(&mut self, store: &dyn crate::Store, child: &Child, dropped: &mut Dropped) -> Result<()> {
        let number = child.inode;
        if child.kind == Kind::Directory {
            let buckets = self.empty_buckets(number)?;
            if let [.., low, high] = buckets[..]
                && buckets.len() > EMPTY_BUCKETS
            {
                // More than a transaction can remove: first make two of them one.
                let mut merge = Attempt::new(store);
                merge.empty_buckets(number)?;
                [low, high].into_iter().for_each(|half| merge.delete(Key::Bucket(number, half)));
                merge.put_leaf(number, Leaf { number: low / 2, children: Vec::new() })?;
                store.commit(&mut merge.change().into_iter())?;
                return Err(FileError::Stale);
            }
            buckets.into_iter().for_each(|bucket| self.delete(Key::Bucket(number, bucket)));
        }
        let Some(entry) = self.get(Key::Inode(number))? else {
            self.require(Key::Inode(number));
            return Ok(());
        };
        self.delete(Key::Inode(number));
        Inode::from_bytes(&entry.value).map_or(Ok(()), |inode| dropped.all(self, number, &inode.contents))
    }

    /// Fails if `moved` is `directory` or above it, now or when the change is made.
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

/// What a name must be of, for it to be removed or replaced.
const fn check_kind(child: &Child, is_directory: bool) -> Result<()> {
    match (child.kind, is_directory) {
        (Kind::Directory, false) => Err(FileError::IsADirectory),
        (Kind::File | Kind::Link, true) => Err(FileError::NotADirectory),
        _ => Ok(()),
    }
}

impl Folder {
    pub(crate) fn make_directory(&self, parent: InodeNumber, name: &Name, mode: u16) -> Result<InodeNumber> {
        let number = new_number();
        self.changing(|attempt| {
            if attempt.child(parent, name)?.is_some() {
                return Err(FileError::Exists);
            }
            attempt.put(Key::Inode(number), &Inode { parent, ..Inode::new(Kind::Directory, mode, now()) });
            attempt.put(Key::Bucket(number, 1), &Bucket::Names(List::default()));
            attempt.link(parent, Child { name: name.clone(), inode: number, kind: Kind::Directory })?;
            Ok(number)
        })
    }

    /// Gives the inode that is gone.
    pub(crate) fn remove(
        &self,
        directory: InodeNumber,
        name: &Name,
        is_directory: bool,
    ) -> Result<InodeNumber> {
        let mut dropped = Dropped::default();
        let gone = self.changing(|attempt| {
            dropped.begin();
            let child = attempt.child(directory, name)?.ok_or(FileError::NotFound)?;
            check_kind(&child, is_directory)?;
            attempt.destroy(self.store(), &child, &mut dropped)?;
            attempt.unlink(directory, name)?;
            Ok(child.inode)
        })?;
        self.finish(dropped);
        Ok(gone)
    }

    /// Gives the inode that was replaced, if one was.
    pub(crate) fn rename(
        &self,
        (from, old): (InodeNumber, &Name),
        (to, new): (InodeNumber, &Name),
        may_replace: bool,
    ) -> Result<Option<InodeNumber>> {
        let mut dropped = Dropped::default();
        let gone = self.changing(|attempt| {
            dropped.begin();
            let moved = attempt.child(from, old)?.ok_or(FileError::NotFound)?;
            let replaced = attempt.child(to, new)?;
            if replaced.is_some() && !may_replace {
                return Err(FileError::Exists);
            }
            if (from, old) == (to, new) {
                return Ok(None);
            }
            if moved.kind == Kind::Directory && from != to {
                attempt.require_outside(moved.inode, to)?;
                let (inode, height) =
                    attempt.inode(moved.inode)?.ok_or(FileError::Damaged(Key::Inode(moved.inode)))?;
                attempt.put(
                    Key::Inode(moved.inode),
                    &Inode { parent: to, contents_height: Some(height), ..inode },
                );
            }
            if let Some(replaced) = &replaced {
                check_kind(replaced, moved.kind == Kind::Directory)?;
                attempt.destroy(self.store(), replaced, &mut dropped)?;
            }
            attempt.unlink(from, old)?;
            attempt.link(to, Child { name: new.clone(), ..moved })?;
            Ok(replaced.map(|child| child.inode))
        })?;
        self.finish(dropped);
        Ok(gone)
    }
}
