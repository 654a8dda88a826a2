//! Reading a folder: from a node's state, from a proof, or through a relay's cache.

use super::{Bucket, Child, Contents, Inode, InodeNumber, Key, Kind, Leaf, MARK, Name, Piece, digest};
use quorate_types::state::{StateError, StateReader};
use quorate_types::{AccountId, Height};

/// A value, and the height at which it was written.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Entry {
    /// Its bytes.
    pub value: Vec<u8>,
    /// The block that wrote it last.
    pub written: Height,
}

/// An entry is missing that others name, or is not what its key says.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Damage(pub Key);

/// The entries of one folder. Every method fails as [`Self::get`] does, and with [`Damage`].
#[allow(clippy::missing_errors_doc, reason = "said once, above")]
pub trait Entries {
    /// Why something cannot be read.
    type Error: From<Damage>;

    /// One entry.
    fn get(&mut self, key: Key) -> Result<Option<Entry>, Self::Error>;

    /// These will be asked for: it may be cheaper to get them together.
    fn foresee(&mut self, _keys: &[Key]) -> Result<(), Self::Error> {
        Ok(())
    }

    /// Whether the account is a folder of this layout.
    fn is_folder(&mut self) -> Result<bool, Self::Error> {
        Ok(self.get(Key::Mark)?.is_some_and(|mark| mark.value == MARK))
    }

    /// An inode, and the height at which its contents were written.
    fn inode(&mut self, number: InodeNumber) -> Result<Option<(Inode, Height)>, Self::Error> {
        let Some(entry) = self.get(Key::Inode(number))? else { return Ok(None) };
        let inode = Inode::from_bytes(&entry.value).ok_or(Damage(Key::Inode(number)))?;
        let height = inode.contents_height.unwrap_or(entry.written).min(entry.written);
        Ok(Some((inode, height)))
    }

    /// A bucket that must be there.
    fn bucket(&mut self, directory: InodeNumber, number: u32) -> Result<Bucket, Self::Error> {
        let key = Key::Bucket(directory, number);
        Ok(self.get(key)?.and_then(|entry| Bucket::from_bytes(number, &entry.value)).ok_or(Damage(key))?)
    }

    /// The bucket that has a name, or would have it.
    fn leaf(&mut self, directory: InodeNumber, name: &Name) -> Result<Leaf, Self::Error> {
        let mut number = 1;
        loop {
            match self.bucket(directory, number)? {
                Bucket::Names(children) => return Ok(Leaf { number, children: children.into_inner() }),
                Bucket::Split => number = name.half(directory, number),
            }
        }
    }

    /// The inode at the end of a path; links are not followed.
    fn walk(&mut self, path: &[Name]) -> Result<Option<InodeNumber>, Self::Error> {
        let (mut at, mut kind) = (InodeNumber::ROOT, Kind::Directory);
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

    /// All names of a directory, ascending.
    fn children(&mut self, directory: InodeNumber) -> Result<Vec<Child>, Self::Error> {
        let (mut all, mut level) = (Vec::new(), vec![1]);
        while !level.is_empty() {
            self.foresee(&level.iter().map(|number| Key::Bucket(directory, *number)).collect::<Vec<_>>())?;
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

    /// The bytes of a chunk or a list, held against their digest.
    fn piece(&mut self, key: Key, piece: Piece) -> Result<Vec<u8>, Self::Error> {
        let bytes = self.get(key)?.map(|entry| entry.value);
        Ok(bytes.filter(|bytes| digest(bytes) == piece.digest).ok_or(Damage(key))?)
    }

    /// All chunks of a version, in their order.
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

/// A folder in a state.
#[derive(Debug)]
pub struct InState<'a, S> {
    state: &'a S,
    folder: AccountId,
    failed: Option<StateError>,
}

impl<'a, S: StateReader> InState<'a, S> {
    /// What `read` finds. What writers have put there is never an error of the state, which a node would take for damage
    /// of its own.
    ///
    /// # Errors
    /// When the state cannot be read.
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
