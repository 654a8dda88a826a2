//! Tracks and deletes loose chunks, which are file chunks on the chain that no file refers to. The chain cannot list
//! keys, so one of a folder's 256 cleanup slots (data entries) records such chunks from before the first is written
//! until the last is deleted. If a relay dies, any other can then free the space, which is called a sweep.
//!
//! A *generation* is the random id of one file version. A large version refers to its chunks through *chunk lists*, which are
//! entries too. A *piece* is a reference to a chunk or to such a list.

use super::Folder;
use super::attempt::Attempt;
use crate::error::{FileError, Result};
use crate::now;
use crate::store::Step;
use borsh::{BorshDeserialize, BorshSerialize};
use quorate_rpc_types::folder::{Contents, Entries, InodeNumber, Key, PIECES_IN_LIST, Piece, digest};
use quorate_types::codec::{decode, encode};
use quorate_types::{Digest, TimestampMs};
use std::collections::BTreeSet;
use std::time::Duration;

/// The maximum number of chunks that are deleted in the transaction that orphans them. `DELETES_LATER` is the
/// limit for each follow-up transaction.
const DELETES_AT_ONCE: usize = 16;
const DELETES_LATER: usize = 60;
/// The number of cleanup slots (entries that track unreferenced chunks) that are fetched together in the
/// search for a free one.
const SLOTS_AT_ONCE: u8 = 16;

/// The record of an unfinished upload or removal, which is stored under [`Key::Loose`].
#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) struct Loose {
    pub(super) inode: InodeNumber,
    /// The time at which the record was written, by the writer's clock.
    pub(super) since_ms: TimestampMs,
    pub(super) what: LooseKind,
}

#[derive(Clone, Debug, PartialEq, Eq, BorshSerialize, BorshDeserialize)]
pub(super) enum LooseKind {
    /// An upload in progress, of which `done` transactions are committed. Each transaction requires the
    /// previous count.
    Upload { generation: u64, chunks: u16, done: u32 },
    /// An upload that was given up, so none of its remaining transactions can take effect.
    Abandoned { generation: u64, chunks: u16 },
    /// A file version that was replaced or removed. Its chunks that the current version does not reuse must
    /// be deleted.
    Replaced(Contents),
}

/// The chunks that a change leaves to be removed after its commit: the cleanup slot that names them, its
/// value, and their keys.
#[derive(Debug, Default)]
pub(super) struct Orphans(Option<(Key, Loose, Vec<Key>)>);

impl Orphans {
    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_none()
    }

    /// Deletes all chunks of a file version, as [`Self::some`] does.
    pub(super) fn all(attempt: &mut Attempt<'_>, inode: InodeNumber, old: &Contents) -> Result<Self> {
        let keys = attempt.keys_of(inode, old)?;
        Self::some(attempt, inode, old, keys, None)
    }

    /// Deletes a few unreferenced chunks in this change, or records a larger number in a cleanup slot (an
    /// entry that tracks them) for later. If `own`, the slot of an upload, is given, it is either reused or
    /// freed.
    pub(super) fn some(
        attempt: &mut Attempt<'_>,
        inode: InodeNumber,
        old: &Contents,
        keys: Vec<Key>,
        own: Option<Key>,
    ) -> Result<Self> {
        // Deleting a missing chunk would fail every attempt, so after several failures leave it to the sweep,
        // which checks first.
        if keys.is_empty() || (keys.len() <= DELETES_AT_ONCE && attempt.tries < 4) {
            keys.into_iter().chain(own).for_each(|key| attempt.delete(key));
            return Ok(Self(None));
        }
        let slot = own.map_or_else(|| attempt.free_slot(), Ok)?;
        let loose = Loose { inode, since_ms: now(), what: LooseKind::Replaced(old.clone()) };
        attempt.put(slot, &loose);
        Ok(Self(Some((slot, loose, keys))))
    }
}

impl Attempt<'_> {
    pub(super) fn free_slot(&mut self) -> Result<Key> {
        let first: u8 = rand::random();
        let slots: Vec<_> = (0..=u8::MAX).map(|count| Key::Loose(first.wrapping_add(count))).collect();
        // Most slots are free, so fetch the first one alone.
        for some in slots[..1].chunks(1).chain(slots[1..].chunks(SLOTS_AT_ONCE.into())) {
            self.prefetch(some)?;
            for slot in some {
                if self.get(*slot)?.is_none() {
                    return Ok(*slot);
                }
            }
        }
        Err(FileError::NoRoom(
            "the folder has reached its limit of 256 unfinished uploads and removals. Try again later, or run \
             `quorate files fsck --repair` to clean them up",
        ))
    }

    pub(super) fn loose(&mut self, slot: Key) -> Result<Option<Loose>> {
        self.get(slot)?.map(|entry| decode(&entry.value).map_err(|_| FileError::Damaged(slot))).transpose()
    }

    /// Returns the keys of a file version's chunks, followed by those of its chunk lists. A missing list is
    /// skipped, because its chunks were deleted before it or belong to another cleanup slot.
    pub(super) fn keys_of(&mut self, inode: InodeNumber, contents: &Contents) -> Result<Vec<Key>> {
        let pieces = contents.pieces.iter().enumerate();
        if !contents.has_lists() {
            return Ok(pieces.map(|(place, chunk)| chunk.as_chunk(inode, place)).collect());
        }
        let mut keys = Vec::new();
        for (place, list) in pieces.clone() {
            let listed = match self.piece(list.as_list(inode, place), *list) {
                Err(FileError::Damaged(_)) => None,
                bytes => contents.listed(place, &bytes?),
            };
            let chunks = (place * PIECES_IN_LIST..).zip(listed.unwrap_or_default());
            keys.extend(chunks.map(|(place, chunk)| chunk.as_chunk(inode, place)));
        }
        keys.extend(pieces.map(|(place, list)| list.as_list(inode, place)));
        Ok(keys)
    }

    /// Returns the chunks that a cleanup slot (the record of an unfinished upload or removal) names, as far
    /// as they may exist and belong to no file.
    fn unused(&mut self, Loose { inode, what, .. }: Loose) -> Result<Vec<Key>> {
        let mut keys = match what {
            LooseKind::Upload { .. } => return Err(FileError::Stale),
            LooseKind::Abandoned { generation, chunks } => {
                let piece = Piece { generation, digest: Digest::default() };
                let chunks = usize::from(chunks);
                let lists = (0..chunks.div_ceil(PIECES_IN_LIST)).map(|place| piece.as_list(inode, place));
                (0..chunks).map(|place| piece.as_chunk(inode, place)).chain(lists).collect()
            }
            LooseKind::Replaced(old) => self.keys_of(inode, &old)?,
        };
        if let Some((present, _)) = self.inode(inode)? {
            let chunks = self.chunks(inode, &present.contents)?.into_iter().enumerate();
            let lists =
                present.contents.pieces.iter().enumerate().map(|(place, list)| list.as_list(inode, place));
            let used: BTreeSet<_> =
                chunks.map(|(place, chunk)| chunk.as_chunk(inode, place)).chain(lists).collect();
            keys.retain(|key| !used.contains(key));
        }
        Ok(keys)
    }
}

impl Folder {
    /// Deletes the chunks that a committed change has orphaned. A failure is only logged, because the change
    /// has already taken effect.
    pub(super) fn finish(&self, dropped: Orphans) {
        let Some((slot, loose, keys)) = dropped.0 else { return };
        let deleted = match self.delete_all(slot, &loose, &keys, None) {
            Err(FileError::Stale) => self.sweep_slot(slot, |_| false),
            deleted => deleted,
        };
        if let Err(error) = deleted {
            tracing::warn!(
                %error,
                "the change was committed, but deleting the file's old chunks failed. They take up space \
                 until a relay cleans them up or you run `quorate files fsck --repair`"
            );
        }
    }

    /// Deletes these chunk keys in batches, and deletes the cleanup slot that tracks them together with the
    /// last batch.
    fn delete_all(&self, slot: Key, loose: &Loose, keys: &[Key], condition: Option<&Step>) -> Result<()> {
        let conditions =
            [Step::Require(slot, Some(digest(&encode(loose))))].into_iter().chain(condition.cloned());
        for some in [keys, &[slot]].concat().chunks(DELETES_LATER) {
            let change = conditions.clone().chain(some.iter().copied().map(Step::Delete)).collect();
            self.store.commit(change)?;
        }
        Ok(())
    }

    /// Deletes the unused chunks of a cleanup slot (the record of an unfinished upload or removal), and frees
    /// the slot. An upload in progress is aborted first if `ends` returns true, and is otherwise left alone.
    pub(super) fn sweep_slot(&self, slot: Key, ends: impl Fn(&Loose) -> bool) -> Result<()> {
        self.attempting(|attempt| {
            let Some(mut loose) = attempt.loose(slot)? else { return Ok(()) };
            if let LooseKind::Upload { generation, chunks, .. } = loose.what {
                if !ends(&loose) {
                    return Ok(());
                }
                loose.what = LooseKind::Abandoned { generation, chunks };
                attempt.put(slot, &loose);
                self.store.commit(attempt.change()?)?;
            }
            let inode = Key::Inode(loose.inode);
            let present = Step::Require(inode, attempt.get(inode)?.map(|entry| digest(&entry.value)));
            let mut there = Vec::new();
            for some in attempt.unused(loose.clone())?.chunks(DELETES_LATER) {
                let found = some.iter().zip(self.store.entries(some)?);
                there.extend(found.filter_map(|(key, entry)| entry.map(|_| *key)));
            }
            self.delete_all(slot, &loose, &there, Some(&present))
        })
    }

    /// Returns the cleanup slots (records of unfinished uploads and removals) that are in use, each with the
    /// time of its last update.
    pub(super) fn taken_slots(&self) -> Result<Vec<(Key, TimestampMs)>> {
        let slots: Vec<_> = (0..=u8::MAX).map(Key::Loose).collect();
        let since = |bytes: &[u8]| decode::<Loose>(bytes).map_or(TimestampMs(0), |loose| loose.since_ms);
        let found = slots.iter().zip(self.store.entries(&slots)?);
        Ok(found.filter_map(|(slot, entry)| Some((*slot, since(&entry?.value)))).collect())
    }

    /// Frees the space of all unfinished uploads and removals that are at least `age` old, and returns their
    /// number. A file relay whose upload is still running starts it again.
    ///
    /// # Errors
    /// Fails if this relay may not write, or if no node responds.
    pub fn sweep(&self, age: Duration) -> Result<usize> {
        self.store.may_write()?;
        let is_old = |since: TimestampMs| u128::from(now().0.abs_diff(since.0)) >= age.as_millis();
        let old: Vec<_> = self.taken_slots()?.into_iter().filter(|(_, since)| is_old(*since)).collect();
        for (slot, _) in &old {
            match self.sweep_slot(*slot, |loose| is_old(loose.since_ms)) {
                Err(FileError::Damaged(key)) if key == *slot => self.changing(move |attempt| {
                    attempt.get(key)?.inspect(|_| attempt.delete(key));
                    Ok(())
                })?,
                swept => swept?,
            }
        }
        Ok(old.len())
    }
}
