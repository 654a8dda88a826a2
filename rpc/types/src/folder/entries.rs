//! Reads a shared folder from any source of data entries, such as a node's state, a proof or a file relay's
//! cache.

use super::{
    Bucket, Child, Contents, Inode, InodeNumber, Key, Kind, Leaf, MARK, MARK_ENCRYPTED, Name, Piece, digest,
};
use quorate_types::state::{StateError, StateReader};
use quorate_types::{AccountId, Height};

/// The value of a data entry, with the height at which it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// The bytes of the value.
    pub value: Vec<u8>,
    /// The height of the block that last wrote the entry.
    pub written: Height,
}

/// An error for a damaged shared folder. The entry with this key is malformed, or is missing although another entry
/// refers to it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Damage(pub Key);

/// A source of one shared folder's data entries, with methods that read files and directories from it.
///
/// Implement [`Self::get`], and the other methods follow from it. They return any error of [`Self::get`], and
/// [`Damage`] if an entry is missing or malformed.
#[allow(clippy::missing_errors_doc, reason = "documented once, above")]
pub trait Entries {
    /// The error for an entry that cannot be read or is damaged.
    type Error: From<Damage>;

    /// Returns the data entry with the given key, or `None` if it does not exist.
    fn get(&mut self, key: Key) -> Result<Option<Entry>, Self::Error>;

    /// Announces keys that will be read soon, so that the source can fetch them in one batch. The default does nothing.
    fn prefetch(&mut self, _keys: &[Key]) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Checks whether the account is a shared folder with the layout that this crate supports.
    fn is_folder(&mut self) -> Result<bool, Self::Error> {
        Ok(self.get(Key::Mark)?.is_some_and(|mark| mark.value == MARK || mark.value == MARK_ENCRYPTED))
    }

    /// Returns an inode and the height at which its contents were written, or `None` if it does not exist.
    fn inode(&mut self, number: InodeNumber) -> Result<Option<(Inode, Height)>, Self::Error> {
        let Some(entry) = self.get(Key::Inode(number))? else { return Ok(None) };
        let inode = Inode::from_bytes(&entry.value).ok_or(Damage(Key::Inode(number)))?;
        let height = inode.contents_height.unwrap_or(entry.written).min(entry.written);
        Ok(Some((inode, height)))
    }

    /// Returns a bucket (a node in the trie of names) of a directory. Fails with [`Damage`] if the bucket is
    /// missing or malformed.
    fn bucket(&mut self, directory: InodeNumber, number: u32) -> Result<Bucket, Self::Error> {
        let key = Key::Bucket(directory, number);
        Ok(self.get(key)?.and_then(|entry| Bucket::from_bytes(number, &entry.value)).ok_or(Damage(key))?)
    }

    /// Returns the leaf bucket of a directory's trie that contains a name, or that would contain it.
    fn leaf(&mut self, directory: InodeNumber, name: &Name) -> Result<Leaf, Self::Error> {
        // The root bucket has the number 1, and the halves of a split bucket n are 2n and 2n + 1.
        let mut number = 1;
        loop {
            match self.bucket(directory, number)? {
                Bucket::Names(children) => return Ok(Leaf { number, children: children.into_inner() }),
                Bucket::Split => number = name.half(directory, number),
            }
        }
    }

    /// Resolves a path to an inode number without following symbolic links. Returns `None` if the path does not exist.
    fn walk(&mut self, path: &[Name]) -> Result<Option<InodeNumber>, Self::Error> {
        let mut at = InodeNumber::ROOT;
        let mut kind = Kind::Directory;
        for name in path {
            if kind != Kind::Directory {
                return Ok(None);
            }
            let leaf = self.leaf(at, name)?;
            let Some(child) = leaf.get(name) else { return Ok(None) };
            (at, kind) = (child.inode, child.kind);
        }
        Ok(Some(at))
    }

    /// Returns all entries of a directory, sorted by name.
    fn children(&mut self, directory: InodeNumber) -> Result<Vec<Child>, Self::Error> {
        let mut all = Vec::new();
        let mut level = vec![1];
        while !level.is_empty() {
            self.prefetch(&level.iter().map(|number| Key::Bucket(directory, *number)).collect::<Vec<_>>())?;
            for number in std::mem::take(&mut level) {
                match self.bucket(directory, number)? {
                    Bucket::Names(children) => all.extend(children.into_inner()),
                    Bucket::Split => level.extend([2 * number, 2 * number + 1]),
                }
            }
        }
        all.sort_unstable_by(|one, other| one.name.as_str().cmp(other.name.as_str()));
        Ok(all)
    }

    /// Returns the bytes of a chunk or chunk list, after checking them against the digest in `piece`.
    fn piece(&mut self, key: Key, piece: Piece) -> Result<Vec<u8>, Self::Error> {
        let bytes = self.get(key)?.map(|entry| entry.value);
        Ok(bytes.filter(|bytes| digest(bytes) == piece.digest).ok_or(Damage(key))?)
    }

    /// Returns references to all chunks of a file version, in file order.
    fn chunks(&mut self, inode: InodeNumber, contents: &Contents) -> Result<Vec<Piece>, Self::Error> {
        if !contents.has_lists() {
            return Ok(contents.pieces.to_vec());
        }
        let mut all = Vec::with_capacity(contents.chunks());
        for (place, list) in contents.pieces.iter().enumerate() {
            let key = list.as_list(inode, place);
            all.extend(contents.listed(place, &self.piece(key, *list)?).ok_or(Damage(key))?);
        }
        Ok(all)
    }
}

/// An implementation of [`Entries`] that reads a shared folder from the chain's state.
#[derive(Debug)]
pub struct InState<'a, S> {
    state: &'a S,
    folder: AccountId,
    /// The error with which the state could not be read. [`Entries::get`] can only report it as [`Damage`].
    failed: Option<StateError>,
}

impl<'a, S: StateReader> InState<'a, S> {
    /// Runs the function `read` on the shared folder of the account `folder`.
    ///
    /// The inner result is the error [`Damage`] if a data entry of the folder is missing or malformed, which
    /// anyone who may write to the folder can cause. It is kept apart from the outer error so that a node
    /// does not mistake it for corruption of its own state.
    ///
    /// # Errors
    /// Fails if the state itself cannot be read.
    pub fn read<T>(
        state: &'a S,
        folder: AccountId,
        read: impl FnOnce(&mut Self) -> Result<T, Damage>,
    ) -> Result<Result<T, Damage>, StateError> {
        let mut entries = Self { state, folder, failed: None };
        let found = read(&mut entries);
        entries.failed.map_or(Ok(found), Err)
    }
}

impl<S: StateReader> Entries for InState<'_, S> {
    type Error = Damage;

    fn get(&mut self, key: Key) -> Result<Option<Entry>, Damage> {
        match self.state.data_entry(self.folder, &key.bytes()) {
            Ok(found) => Ok(found.map(|entry| Entry { value: entry.value.to_vec(), written: entry.height })),
            Err(error) => {
                self.failed = Some(error);
                Err(Damage(key))
            }
        }
    }
}
