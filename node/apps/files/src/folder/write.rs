//! Stores a new version of a file: the chunks that differ, then one transaction that publishes them. A small file needs only
//! that transaction.
//!
//! Before that transaction, a cleanup slot (a data entry) records the uploaded chunks, so that a periodic sweep can
//! delete them if the upload is never finished.

use super::attempt::Attempt;
use super::content::Content;
use super::loose::{Loose, Orphans};
use super::plan::Plan;
use super::read::Version;
use super::transfer::Transfer;
use super::{Conditions, Durability, Folder, NameInDirectory, hash_tree};
use crate::error::{FileError, Result};
use crate::faults::{Fault, is_injected};
use crate::now;
use quorate_rpc_types::folder::{Child, Entries, Inode, InodeNumber, Key, Kind};
use quorate_types::TimestampMs;
use std::borrow::Cow;

/// The maximum bytes of chunks that go into the publishing transaction itself, beside the inode and directory
/// buckets.
const INLINE_BYTES: usize = 16 * 1024;
/// How often an upload starts again because another file relay has freed or taken the cleanup slot that
/// tracks its chunks.
const UPLOADS_MAX: usize = 5;

/// The mode and modification time that are set together with a file's contents.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub(crate) struct ModeAndTime {
    /// The new permission bits, or `None` to keep the current ones.
    pub(crate) mode: Option<u16>,
    /// The modification time, or `None` to use the block's time.
    pub(crate) modified_ms: Option<TimestampMs>,
}

impl ModeAndTime {
    pub(crate) const fn with_mode(mode: u16) -> Self {
        Self { mode: Some(mode), modified_ms: None }
    }
}

/// The file that a new version is written to, with the preconditions of the write.
#[derive(Clone, Debug)]
pub(crate) struct Target {
    pub(crate) number: InodeNumber,
    pub(crate) kind: Kind,
    /// The file's name. A new file needs it to be free, and an existing one must still have it.
    pub(crate) place: Option<NameInDirectory>,
    /// The only version that may be replaced, or `None` for a new file.
    pub(crate) old: Option<Version>,
    pub(crate) metadata: ModeAndTime,
    pub(crate) conditions: Conditions,
}

impl Target {
    pub(crate) fn new_file(place: &NameInDirectory, metadata: ModeAndTime) -> Self {
        Self {
            number: super::new_number(),
            kind: Kind::File,
            place: Some(place.clone()),
            old: None,
            metadata,
            conditions: Conditions::default(),
        }
    }

    pub(crate) fn replacing(old: Version, place: Option<NameInDirectory>) -> Self {
        Self {
            number: old.number,
            kind: Kind::File,
            place,
            old: Some(old),
            metadata: ModeAndTime::default(),
            conditions: Conditions::default(),
        }
    }

    /// Checks all preconditions of the write, and returns the inode as it is before the write.
    fn check(&self, attempt: &mut Attempt<'_>, recipients: &[String]) -> Result<Inode> {
        attempt.check(&self.conditions)?;
        let named = self.place.as_ref().map(|place| attempt.pin_name(place)).transpose()?;
        let found = match (&self.old, &self.place) {
            (Some(old), _)
                if named.is_none_or(|named| named == Some(self.number)) || is_injected(Fault::Renames) =>
            {
                let inode = attempt.inode(self.number)?.map(|(inode, _)| inode);
                inode.filter(|inode| inode.contents.generation == old.contents.generation)
            }
            (None, Some(place)) if named == Some(None) => {
                attempt.inode(place.directory)?.map(|_| Inode::new(self.kind, 0o644, now()))
            }
            _ => None,
        };
        let has_same_recipients = attempt.recipients()? == recipients;
        found.filter(|_| has_same_recipients).ok_or(FileError::Conflict)
    }
}

/// The transaction that publishes a new file version, which makes it visible.
struct Publication {
    target: Target,
    plan: Plan,
    /// The `age` public keys for which the folder's files are encrypted. The list is empty if the folder is not encrypted.
    recipients: Vec<String>,
    /// The cleanup slot that tracks the upload's chunks, with its final value, or `None` if the chunks go
    /// into this transaction.
    slot: Option<(Key, Loose)>,
    clock_ms: TimestampMs,
}

impl Publication {
    fn apply(&self, attempt: &mut Attempt<'_>) -> Result<Orphans> {
        let &Target { number, metadata, kind, .. } = &self.target;
        let version = &self.plan.version;
        // An earlier try may have been committed although a node reported that it was rejected.
        if attempt.tries > 0
            && attempt.inode(number)?.is_some_and(|(inode, _)| inode.contents == version.contents)
        {
            return Ok(Orphans::default());
        }
        let before = self.target.check(attempt, &self.recipients)?;
        match &self.slot {
            Some((slot, last)) if attempt.loose(*slot)?.as_ref() != Some(last) => {
                return Err(FileError::Stale);
            }
            Some(_) => {}
            None => self.plan.fresh.iter().for_each(|(key, bytes)| attempt.put_bytes(*key, bytes.to_vec())),
        }
        if let (None, Some(place)) = (&self.target.old, &self.target.place) {
            attempt.link(place.directory, Child { name: place.name.clone(), inode: number, kind })?;
        }
        let own_slot = self.slot.as_ref().map(|(slot, _)| *slot);
        let dropped = Orphans::some(attempt, number, &before.contents, self.plan.dropped.clone(), own_slot)?;
        let mut inode = Inode {
            mode: metadata.mode.unwrap_or(before.mode),
            clock_ms: self.clock_ms,
            modified_ms: metadata.modified_ms,
            contents_height: None,
            contents: version.contents.clone(),
            ..before
        };
        hash_tree::store_in(&mut inode, &version.tree);
        attempt.put(Key::Inode(number), &inode);
        Ok(dropped)
    }
}

impl Folder {
    /// Stores a new file version and returns it. `streamed` is the upload that has run while the content was
    /// written, if any.
    pub(crate) fn write(
        &self,
        target: &Target,
        content: &Content,
        streamed: Option<Transfer>,
        durability: &Durability,
    ) -> Result<Version> {
        self.store.may_write()?;
        let recipients = self.recipients()?;
        let old = target.old.as_ref();
        // Fail before anything is read, encrypted or uploaded.
        self.reading(|attempt| target.check(attempt, &recipients))?;
        let is_based_on_old =
            content.base.as_ref().is_none_or(|base| old.is_some_and(|old| old.identity() == base.identity()));
        let (stored, plain_size) = if self.encrypts_with(&recipients, old)? {
            let encrypted = self.encrypt(&content.read(self, 0, usize::MAX, false)?, &recipients, old)?;
            (Cow::Owned(Content::from_bytes(&encrypted)), Some(content.len()))
        } else if is_based_on_old {
            (Cow::Borrowed(content), None)
        } else {
            (Cow::Owned(content.loaded(self)?), None)
        };
        let mut streamed = streamed.filter(|transfer| transfer.number == target.number);
        for _ in 0..UPLOADS_MAX {
            let mut transfer = streamed.take().unwrap_or_else(|| Transfer::new(self, target.number));
            let mut plan = Plan::new(self, target.number, transfer.generation, &stored, plain_size, old)?;
            if !transfer.skip_sent(&mut plan.fresh) {
                transfer.abandon();
                continue;
            }
            let version = plan.version.clone();
            let outcome = upload(&mut transfer, &mut plan).and_then(|()| {
                let target = target.clone();
                let recipients = recipients.clone();
                let slot = transfer.slot.clone();
                let publication = Publication { target, plan, recipients, slot, clock_ms: now() };
                self.commit(durability, move |attempt| publication.apply(attempt))
            });
            // The cleanup slot counts the upload's committed transactions. If one of them fails, the publication only sees a
            // wrong count and fails with `Stale`, so prefer the upload's own error.
            let cause = |error| transfer.failure().filter(|_| error == FileError::Stale).unwrap_or(error);
            match outcome.map_err(cause) {
                Ok(()) => {
                    transfer.slot = None;
                    return Ok(version);
                }
                Err(FileError::Stale) if transfer.slot.is_some() || transfer.failure().is_some() => {
                    transfer.abandon()
                }
                // No node responds, or the version may still be published. A later sweep cleans up if it is
                // not.
                Err(error) if error.is_transient() => {
                    transfer.slot = None;
                    return Err(error);
                }
                Err(error) => {
                    transfer.abandon();
                    return Err(error);
                }
            }
        }
        Err(FileError::Stale)
    }
}

/// Queues the upload of the new chunks and chunk lists in `plan`, unless they fit into the transaction that
/// publishes them.
fn upload(transfer: &mut Transfer, plan: &mut Plan) -> Result<()> {
    let bytes: usize = plan.fresh.iter().map(|(_, bytes)| bytes.len()).sum();
    if transfer.slot.is_none() && bytes <= INLINE_BYTES {
        return Ok(());
    }
    let fresh = std::mem::take(&mut plan.fresh);
    transfer.send(&fresh, plan.version.contents.chunks(), !plan.version.is_encrypted())
}
