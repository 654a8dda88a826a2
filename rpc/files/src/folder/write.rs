//! A new version of a file: the chunks that differ, then one transaction that publishes them. A small file is that one alone.

use super::Folder;
use super::attempt::Attempt;
use super::loose::{Dropped, Loose, What};
use super::read::Version;
use crate::error::{FileError, Result};
use crate::now;
use crate::store::{Change, Step};
use quorate_rpc_types::folder::{
    CHUNK_BYTES, Child, Contents, Entries, Inode, InodeNumber, Key, Kind, Name, PIECES_IN_LIST, Piece, digest,
};
use quorate_types::TimestampMs;
use quorate_types::codec::{List, encode};
use std::borrow::Cow;
use std::collections::BTreeSet;

/// Chunks of a transaction, and bytes of them that fit beside an inode and a directory's buckets.
const CHUNKS_AT_ONCE: usize = 2;
const INLINE_BYTES: usize = 16 * 1024;

/// Where bytes are to go.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum Target {
    /// Into a new inode, under a name that must be free.
    New { directory: InodeNumber, name: Name, kind: Kind },
    /// In the place of this version, and of no other.
    Version(u64),
}

/// What is set together with the bytes.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct Marks {
    /// `None`: as it was.
    pub(crate) mode: Option<u16>,
    /// `None`: the block's time.
    pub(crate) modified_ms: Option<TimestampMs>,
}

/// A version, cut into pieces.
struct Plan<'a> {
    number: InodeNumber,
    contents: Contents,
    /// What the version before does not have.
    fresh: Vec<(Key, Cow<'a, [u8]>)>,
    /// What only the version before has, its lists last.
    dropped: Vec<Key>,
    since_ms: TimestampMs,
}

impl<'a> Plan<'a> {
    fn new(
        number: InodeNumber,
        bytes: &'a [u8],
        plain_size: Option<u64>,
        old: Option<&Version>,
    ) -> Result<Self> {
        let (generation, size) = (rand::random(), bytes.len() as u64);
        let mut contents =
            Contents { generation, size, digest: digest(bytes), plain_size, pieces: List::default() };
        let old_chunks = old.map_or(&[][..], |old| &old.chunks);
        let old_lists =
            old.filter(|old| old.contents.has_lists()).map_or(&[][..], |old| &old.contents.pieces);
        let (mut fresh, mut kept) = (Vec::new(), BTreeSet::new());
        type KeyOf = fn(Piece, InodeNumber, usize) -> Key;
        let mut piece = |place: usize, bytes: Cow<'a, [u8]>, before: &[Piece], key_of: KeyOf| {
            let new = Piece { generation, digest: digest(&bytes) };
            if let Some(same) = before.get(place).filter(|old| old.digest == new.digest) {
                kept.insert(key_of(*same, number, place));
                return *same;
            }
            fresh.push((key_of(new, number, place), bytes));
            new
        };
        let chunks = bytes.chunks(CHUNK_BYTES).enumerate();
        let mut pieces: Vec<_> =
            chunks.map(|(at, chunk)| piece(at, chunk.into(), old_chunks, Piece::as_chunk)).collect();
        if contents.has_lists() {
            let lists = pieces.chunks(PIECES_IN_LIST).enumerate();
            pieces =
                lists.map(|(at, list)| piece(at, encode(list).into(), old_lists, Piece::as_list)).collect();
        }
        contents.pieces = List::new(pieces).map_err(|_| FileError::TooBig)?;
        if !contents.is_sound() {
            return Err(FileError::TooBig);
        }
        let chunks = old_chunks.iter().enumerate().map(|(place, chunk)| chunk.as_chunk(number, place));
        let lists = old_lists.iter().enumerate().map(|(place, list)| list.as_list(number, place));
        let dropped = chunks.chain(lists).filter(|key| !kept.contains(key)).collect();
        Ok(Self { number, contents, fresh, dropped, since_ms: now() })
    }

    /// Transactions before the one that publishes.
    fn uploads(&self) -> u32 {
        let bytes: usize = self.fresh.iter().map(|(_, bytes)| bytes.len()).sum();
        if bytes <= INLINE_BYTES { 0 } else { self.fresh.len().div_ceil(CHUNKS_AT_ONCE) as u32 }
    }

    /// What the slot says after so many of them.
    fn after(&self, done: u32) -> Loose {
        let (generation, chunks) = (self.contents.generation, self.contents.chunks() as u16);
        Loose { inode: self.number, since_ms: self.since_ms, what: What::Upload { generation, chunks, done } }
    }

    fn upload(&self, slot: Key, done: u32) -> Change {
        let before = (done > 0).then(|| digest(&encode(&self.after(done))));
        let chunks = self.fresh.iter().skip(done as usize * CHUNKS_AT_ONCE).take(CHUNKS_AT_ONCE);
        let count = [Step::Require(slot, before), Step::Put(slot, encode(&self.after(done + 1)))];
        count.into_iter().chain(chunks.map(|(key, bytes)| Step::Put(*key, bytes.to_vec()))).collect()
    }

    fn is_own(&self, loose: &Loose) -> bool {
        let own = self.contents.generation;
        matches!(loose.what, What::Upload { generation, .. } | What::Abandoned { generation, .. } if generation == own)
    }
}

impl Folder {
    /// Returns once it is committed; gives the new generation.
    pub(crate) fn write(
        &self,
        number: InodeNumber,
        target: &Target,
        bytes: &[u8],
        marks: Marks,
    ) -> Result<u64> {
        self.store.may_write()?;
        let old = match target {
            Target::New { .. } => None,
            Target::Version(generation) => Some(self.base(number, *generation)?),
        };
        let encrypted = self.age.as_ref().map(|age| age.encrypt(bytes)).transpose()?;
        let plain_size = encrypted.as_ref().map(|_| bytes.len() as u64);
        let new_plan = || Plan::new(number, encrypted.as_deref().unwrap_or(bytes), plain_size, old.as_ref());
        let (mut plan, mut slot, mut dropped) = (new_plan()?, None, Dropped::default());
        let written = self.attempting(|attempt| {
            dropped.begin();
            // A node may have denied what it has done.
            if dropped.is_again()
                && attempt.inode(number)?.is_some_and(|(inode, _)| inode.contents == plan.contents)
            {
                return Ok(());
            }
            let done = slot.map(|slot| self.progress(attempt, &plan, slot)).transpose()?.flatten();
            if done.is_none() && plan.uploads() > 0 {
                // Whoever sweeps the slot that was lost removes its generation.
                if slot.replace(attempt.free_slot()?).is_some() {
                    plan = new_plan()?;
                }
            }
            let before = publish(attempt, &plan, target, marks)?;
            match slot {
                Some(slot) => attempt.assume(slot, &plan.after(plan.uploads())),
                None => plan.fresh.iter().for_each(|(key, bytes)| attempt.put_bytes(*key, bytes.to_vec())),
            }
            dropped.some(attempt, number, &before, plan.dropped.clone(), slot)?;
            let uploads =
                (done.unwrap_or(0)..plan.uploads()).filter_map(|done| Some(plan.upload(slot?, done)));
            self.store.commit(&mut uploads.chain(attempt.change()))
        });
        match (&written, slot) {
            (Ok(()), _) => self.finish(dropped),
            // Nobody answers; or it may yet be published, which a later sweep will see.
            (Err(FileError::Unknown(_) | FileError::Waiting | FileError::Node(_)), _) | (_, None) => {}
            (Err(_), Some(slot)) => drop(self.sweep_slot(slot, |loose| plan.is_own(loose))),
        }
        written.map(|()| plan.contents.generation)
    }

    /// The version that the writer has seen, if it is still the present one.
    fn base(&self, number: InodeNumber, generation: u64) -> Result<Version> {
        match self.version(number) {
            Ok(version) if version.contents.generation == generation => Ok(version),
            Ok(_) | Err(FileError::NotFound) => Err(FileError::Conflict),
            Err(error) => Err(error),
        }
    }

    /// How many uploads are committed; `None`: the slot is lost.
    fn progress(&self, attempt: &mut Attempt<'_>, plan: &Plan<'_>, slot: Key) -> Result<Option<u32>> {
        match attempt.loose(slot)? {
            None => Ok(Some(0)),
            Some(loose) if !plan.is_own(&loose) => Ok(None),
            Some(Loose { what: What::Upload { done, .. }, .. }) => Ok(Some(done)),
            Some(_) => self.sweep_slot(slot, |_| false).map(|()| None),
        }
    }
}

/// Writes inode and name; gives the contents before.
fn publish(attempt: &mut Attempt<'_>, plan: &Plan<'_>, target: &Target, marks: Marks) -> Result<Contents> {
    let before = match target {
        Target::Version(generation) => {
            let found = attempt.inode(plan.number)?.map(|(inode, _)| inode);
            found.filter(|inode| inode.contents.generation == *generation).ok_or(FileError::Conflict)?
        }
        Target::New { directory, name, kind } => {
            match attempt.child(*directory, name) {
                Ok(None) => {}
                Ok(Some(_)) | Err(FileError::NotFound) => return Err(FileError::Conflict),
                Err(error) => return Err(error),
            }
            attempt.link(*directory, Child { name: name.clone(), inode: plan.number, kind: *kind })?;
            Inode::new(*kind, 0o644, plan.since_ms)
        }
    };
    let inode = Inode {
        mode: marks.mode.unwrap_or(before.mode),
        clock_ms: plan.since_ms,
        modified_ms: marks.modified_ms,
        contents_height: None,
        contents: plan.contents.clone(),
        ..before
    };
    attempt.put(Key::Inode(plan.number), &inode);
    Ok(before.contents)
}
