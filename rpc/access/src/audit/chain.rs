//! Appends entries to one series of audit files, and rotates them. A *series* is a hash chain of one kind of events, such
//! as logins. Its *head* is the number and hash of its last entry. The file `heads` keeps a copy, which reveals a lost end.
//!
//! A process writes only to files that it has created. Damage therefore stays as it was found, and a symbolic link from
//! an intruder cannot direct entries into another of the node's files.

use super::event::Event;
use super::format::{DAMAGE_FOUND, Entry, FILES_REMOVED, HEADS_STARTED, Head, Series, is_torn};
use super::space::Space;
use quorate_journal::{Disk, FsDisk, ResourceShortage, read_exact_at, write_all_at};
use std::io::{self, ErrorKind};
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The target of this file's log lines. Operators name its prefix `quorate_rpc::audit` in their log filters.
const LOG_TARGET: &str = "quorate_rpc::audit::chain";
/// The part of a file's end in which its last entry is sought. It exceeds the largest single write.
const TAIL_BYTES: u64 = 1024 * 1024;

/// Lists the audit log's directory. If it is missing, this creates it for the node's user alone.
pub(super) fn list_or_create(disk: &dyn Disk, directory: &Path) -> io::Result<Vec<String>> {
    match disk.list(directory) {
        // Only the real file system has directories and permissions.
        Err(error) if error.kind() == ErrorKind::NotFound => {
            FsDisk.create_dir_all_with_mode(directory, 0o700).map(|()| Vec::new())
        }
        listed => listed,
    }
}

/// Something that is wrong with a file.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
enum Flaw {
    /// The last line is incomplete, as after a power loss.
    TornLine,
    /// The file or its last complete line cannot be read.
    Unreadable,
    /// Another process has removed the current file or changed its length.
    Changed,
    /// The files end before the entry that the file `heads` names, or have another one in its place.
    CutOff,
}

/// The file to which entries are appended.
#[derive(Debug)]
struct Current {
    path: PathBuf,
    /// The length of the part that is on disk.
    bytes: u64,
    /// The lines that follow. After a failure they are written again in the same place, which completes a
    /// partial write and replaces pages that the kernel has discarded after a failed sync.
    pending: Vec<u8>,
}

/// The writer of one series of files.
#[derive(Debug)]
pub(super) struct Chain {
    disk: Arc<dyn Disk>,
    directory: PathBuf,
    space: Space,
    /// The number and hash of the last entry, which may not be on disk yet.
    head: Head,
    /// The last entry that is on disk, or `None` until [`Self::resume`] has read the existing files.
    pub(super) durable: Option<Head>,
    /// The number of the last file that this process has created.
    number: u64,
    current: Option<Current>,
    /// The entry about a flaw or a missing head, until the next file has been created for it.
    unrecorded: Option<Event>,
    /// Whether this writer has found a flaw that a power loss does not explain.
    pub(super) is_damaged: bool,
}

impl Chain {
    pub(super) fn new(disk: Arc<dyn Disk>, directory: PathBuf, series: Series, space: Space) -> Self {
        Self {
            disk,
            directory,
            space,
            head: Head::empty(series),
            durable: None,
            number: 0,
            current: None,
            unrecorded: None,
            is_damaged: false,
        }
    }

    pub(super) const fn series(&self) -> Series {
        self.head.series
    }

    /// Returns whether an entry about the existing files waits for [`Self::prepare`].
    pub(super) const fn has_unrecorded_entry(&self) -> bool {
        self.unrecorded.is_some()
    }

    /// Completes a failed write, and makes sure that there is a file with room. Call it before each [`Self::append`].
    pub(super) fn prepare(&mut self) -> io::Result<()> {
        if self.current.is_some() && !self.is_unchanged()? {
            self.report_flaw(self.number, Flaw::Changed);
            self.current = None;
        }
        self.flush()?;
        let has_room = self.current.as_ref().is_some_and(|current| current.bytes < self.space.file_bytes());
        if has_room { Ok(()) } else { self.start_file() }
    }

    /// Appends entries, and returns once they are on disk. After an error, [`Self::prepare`] writes them again.
    pub(super) fn append<'a>(&mut self, events: impl IntoIterator<Item = &'a Event>) -> io::Result<()> {
        let current = self.current.as_mut().ok_or(ErrorKind::NotFound)?;
        for event in events {
            current.pending.extend_from_slice(self.head.append(event).as_bytes());
        }
        self.flush()
    }

    fn path(&self, number: u64) -> PathBuf {
        self.directory.join(self.series().file_name(number))
    }

    /// Returns whether the current file is still there, with the length that this process has given it.
    fn is_unchanged(&self) -> io::Result<bool> {
        let Some(Current { path, bytes, pending }) = &self.current else { return Ok(true) };
        match self.disk.open(path) {
            Ok(file) => Ok((*bytes..=bytes + pending.len() as u64).contains(&file.len()?)),
            Err(error) if error.kind() == ErrorKind::NotFound => Ok(false),
            Err(error) => Err(error),
        }
    }

    /// Writes and syncs the pending lines. The file is opened by name each time, because an open file would keep
    /// accepting entries after its removal.
    fn flush(&mut self) -> io::Result<()> {
        let Some(current) = self.current.as_mut().filter(|current| !current.pending.is_empty()) else {
            return Ok(());
        };
        let file = self.disk.open(&current.path)?;
        write_all_at(file.as_ref(), current.bytes, &current.pending).map_err(|(_, error)| error)?;
        file.sync_data()?;
        if current.bytes == 0 {
            self.disk.sync_dir(&self.directory)?;
        }
        current.bytes += std::mem::take(&mut current.pending).len() as u64;
        self.durable = Some(self.head);
        Ok(())
    }

    /// Starts the next file, and removes the oldest ones if the size limit demands that.
    fn start_file(&mut self) -> io::Result<()> {
        let numbers = self.series().numbers(&list_or_create(self.disk.as_ref(), &self.directory)?);
        let number = numbers.last().map_or(self.number, |last| self.number.max(*last)).checked_add(1);
        let number = number.ok_or_else(|| io::Error::other("a file has the highest possible number"))?;
        let expired = &numbers[..self.count_expired(&numbers)?];
        let path = self.path(number);
        self.disk.create(&path, 0)?;
        (self.number, self.current) = (number, Some(Current { path, bytes: 0, pending: Vec::new() }));

        // The removal is recorded first, so that a verifier can tell it from a deletion by somebody else.
        let last_expired = expired.iter().rev().find_map(|number| self.read_tail(*number).ok()?.0);
        let removal = last_expired.map(|last| Event::new(FILES_REMOVED).with("through", last.seq));
        let events: Vec<_> = self.unrecorded.take().into_iter().chain(removal).collect();
        self.append(&events)?;
        for path in expired.iter().map(|number| self.path(*number)) {
            if let Err(error) = self.disk.remove(&path) {
                tracing::warn!(target: LOG_TARGET, file = %path.display(), %error, "cannot remove an old file of the audit log");
            }
        }
        Ok(())
    }

    /// Returns how many of the oldest files must go before another one begins. Fails if there is no room for it.
    fn count_expired(&self, numbers: &[u64]) -> io::Result<usize> {
        self.space.make_room(self.series(), &self.lengths(numbers), || self.disk.free_bytes(&self.directory))
    }

    /// Returns whether the series will soon be unable to start a file, for lack of disk space.
    pub(super) fn is_short_of_space(&self) -> io::Result<bool> {
        let lengths = self.lengths(&self.series().numbers(&self.disk.list(&self.directory)?));
        Ok(self.space.is_short(self.series(), &lengths, self.disk.free_bytes(&self.directory)?))
    }

    fn lengths(&self, numbers: &[u64]) -> Vec<u64> {
        let length = |number: &u64| self.disk.open(&self.path(*number)).and_then(|file| file.len());
        numbers.iter().map(|number| length(number).unwrap_or(0)).collect()
    }

    /// Continues the chain from the last entry that can be read. If the files end before the `recorded` head, it continues from
    /// that one, so that the gap stays visible. Call it before [`Self::prepare`].
    pub(super) fn resume(&mut self, recorded: Option<Head>) -> io::Result<()> {
        let numbers = self.series().numbers(&list_or_create(self.disk.as_ref(), &self.directory)?);
        for number in numbers.iter().rev().copied() {
            let (last, flaw) = match self.read_tail(number) {
                Err(error) if ResourceShortage::has_blocked_read(&error) => return Err(error),
                read => read.unwrap_or((None, Some(Flaw::Unreadable))),
            };
            if let Some(flaw) = flaw {
                self.report_flaw(number, flaw);
            }
            if let Some(last) = last {
                // A killed process may have left the entry unsynced. If this fails, the file's loss will show as a gap.
                let _ = self.disk.open(&self.path(number)).and_then(|file| file.sync_data());
                self.head = last;
                break;
            }
        }
        let newest = numbers.last().copied().unwrap_or(1);
        match recorded {
            Some(recorded) if recorded.seq >= self.head.seq && recorded != self.head => {
                self.report_flaw(newest, Flaw::CutOff);
                self.head = recorded;
            }
            None if self.head.seq > 0 && self.unrecorded.is_none() => {
                self.unrecorded = Some(Event::new(HEADS_STARTED))
            }
            _ => {}
        }
        self.durable = Some(self.head);
        Ok(())
    }

    /// Returns the last intact entry of a file, and what is wrong with the bytes after it.
    fn read_tail(&self, number: u64) -> io::Result<(Option<Head>, Option<Flaw>)> {
        let file = self.disk.open(&self.path(number))?;
        let length = file.len()?;
        let mut tail = vec![0; length.min(TAIL_BYTES) as usize];
        read_exact_at(file.as_ref(), length.saturating_sub(TAIL_BYTES), &mut tail)?;
        let mut flaw = None;
        for line in tail.split_inclusive(|byte| *byte == b'\n').rev() {
            if let Some((_, head)) = Entry::parse(self.series(), line) {
                return Ok((Some(head), flaw));
            }
            flaw = Some(if is_torn(line) { Flaw::TornLine } else { Flaw::Unreadable });
        }
        Ok((None, flaw))
    }

    fn report_flaw(&mut self, number: u64, flaw: Flaw) {
        let file = self.series().file_name(number);
        let kind = match flaw {
            Flaw::TornLine => "torn_line",
            Flaw::Unreadable => "unreadable",
            Flaw::Changed => "changed",
            Flaw::CutOff => "cut_off",
        };
        tracing::warn!(
            target: LOG_TARGET,
            file,
            kind,
            "a file of the audit log is incomplete or damaged, so the log continues in a new one. A torn line is \
             normal after a power loss. Run `quorate audit verify`"
        );
        self.is_damaged |= flaw != Flaw::TornLine;
        self.unrecorded = Some(Event::new(DAMAGE_FOUND).with("file", file).with("kind", kind));
    }
}
