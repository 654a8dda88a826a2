//! The system calls of files, with the faults of their disks.
//!
//! The kernel has its own copy of each open file's descriptor, and writes through it, so that it knows what
//! has changed and can alter it.

use super::clock::START;
use super::descriptors::{Id, Object};
use super::disk::SECTOR_BYTES;
use super::mounts::alias;
use super::state::{Call, Handled, Kernel, MICROSECOND, MILLISECOND, OK, Outcome, SECOND, Time};
use super::tracee::{Errno, must};
use crate::control::{DiskFaults, Incident, IncidentKind};
use std::fs::{self, File};
use std::io::{Read, Seek, SeekFrom, Write};
use std::mem::offset_of;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::rc::Rc;
use std::time::Duration;

const SECTOR: u64 = SECTOR_BYTES as u64;
/// The most bytes that one `copy_file_range` copies.
const COPY_BYTES: u64 = 8 << 20;

pub(super) struct OpenFile {
    file: File,
    flags: i32,
    device: u64,
    inode: u64,
    /// The host on whose disk the file is.
    disk: Option<usize>,
}

impl OpenFile {
    fn path(&self) -> PathBuf {
        fs::read_link(alias(&self.file)).unwrap_or_default()
    }
}

impl Kernel {
    /// Handles `open` and `openat`.
    pub(super) fn open(&mut self, path: u64, flags: i32) -> Handled {
        self.check_descriptor_limit()?;
        let path = self.current.read_text(path)?;
        if let Some(object) = self.system_file(&path)? {
            return self.create(object, flags);
        }
        let descriptor = self.execute()? as i32;
        let id = self.adopt(descriptor, flags);
        if flags & libc::O_TRUNC != 0 {
            let file = self.file(id)?;
            self.erased(&file, 0..u64::MAX);
        }
        Ok(self.install(descriptor, id))
    }

    /// Describes a real descriptor of the current process.
    pub(super) fn adopt(&mut self, descriptor: i32, flags: i32) -> Id {
        let file = self.copy_descriptor(descriptor);
        let metadata = must("examine a file", file.metadata());
        let disk = self.hosts.iter().position(|host| host.disk.device == metadata.dev());
        let file = OpenFile { file, flags, device: metadata.dev(), inode: metadata.ino(), disk };
        self.describe(Object::File(Rc::new(file)))
    }

    fn file(&self, id: Id) -> Result<Rc<OpenFile>, Errno> {
        match &self.descriptions[id].object {
            Object::File(file) => Ok(Rc::clone(file)),
            _ => Err(Errno(libc::EINVAL)),
        }
    }

    fn file_of(&mut self, descriptor: u64) -> Result<Rc<OpenFile>, Errno> {
        let id = self.lookup(descriptor)?;
        self.file(id)
    }

    fn report(&mut self, kind: IncidentKind, path: &Path) {
        let incident = Incident { at: Duration::from_nanos(self.now), kind, path: path.to_owned() };
        self.host().incidents.push_back(incident);
    }

    /// Decides whether a fault hits the current call on a file.
    fn strikes(&mut self, kind: IncidentKind, file: &OpenFile) -> bool {
        let host = self.process().host;
        let faults = &mut self.hosts[host].disk_faults;
        let probability = match kind {
            IncidentKind::ReadError => faults.read_error,
            IncidentKind::WriteError => faults.write_error,
            IncidentKind::SyncError => faults.sync_error,
            IncidentKind::FlippedBit => faults.flipped_bit,
            IncidentKind::MisplacedWrite => faults.misplaced_write,
            IncidentKind::Crash => 0.0,
        };
        let strikes = file.disk == Some(host)
            && faults.count != Some(0)
            && self.random.chance(probability)
            && file.path().to_string_lossy().contains(&faults.path);
        if strikes {
            faults.count = faults.count.map(|count| count - 1);
            self.report(kind, &file.path());
        }
        strikes
    }

    /// Counts a disk operation of the current process, and crashes its host if it has waited for this one.
    fn crashes_at(&mut self, path: impl FnOnce() -> PathBuf) -> bool {
        let Some((crash, remaining)) = self.host().crash else { return false };
        self.host().crash = Some((crash, remaining - 1));
        if remaining == 1 {
            self.report(IncidentKind::Crash, &path());
            let host = self.process().host;
            self.crash(host, crash);
        }
        remaining == 1
    }

    /// Blocks the current call for a time that no wake-up shortens.
    fn take_time(&mut self, time: Time) -> Handled {
        let done = self.now + time;
        self.thread().stalled_until = done;
        Ok(Outcome::Block(done))
    }

    pub(super) fn read_file(&mut self, call: Call, file: &OpenFile) -> Handled {
        let host = self.process().host;
        let DiskFaults { slow_read, read_delay_ms, .. } = self.hosts[host].disk_faults;
        if !call.has_blocked && file.disk == Some(host) && self.random.chance(slow_read) {
            let delay = self.random.below(read_delay_ms * MILLISECOND);
            return self.take_time(delay);
        }
        if self.strikes(IncidentKind::ReadError, file) { Err(Errno(libc::EIO)) } else { Ok(Outcome::Pass) }
    }

    /// Writes to a file at an offset, or at its position.
    pub(super) fn write_file(&mut self, open: &OpenFile, offset: Option<u64>, mut bytes: Vec<u8>) -> Handled {
        let mut file = &open.file;
        self.touch(open);
        let Some(disk) = open.disk else {
            match offset {
                Some(offset) => file.write_all_at(&bytes, offset)?,
                None => file.write_all(&bytes)?,
            }
            return Ok(Outcome::Return(bytes.len() as u64));
        };
        if self.crashes_at(|| open.path()) {
            return Ok(Outcome::Gone);
        }
        if self.strikes(IncidentKind::WriteError, open) {
            return Err(Errno(libc::EIO));
        }
        if !bytes.is_empty() && self.strikes(IncidentKind::FlippedBit, open) {
            let at = self.random.index(bytes.len());
            bytes[at] ^= 1 << self.random.below(8);
        }
        let appends = open.flags & libc::O_APPEND != 0;
        let intended = match offset {
            _ if appends => file.metadata()?.len(),
            Some(offset) => offset,
            None => file.stream_position()?,
        };
        let mut start = intended;
        if !appends && intended >= SECTOR && self.strikes(IncidentKind::MisplacedWrite, open) {
            start -= SECTOR * (1 + self.random.below(intended / SECTOR));
            file.set_len(file.metadata()?.len().max(intended + bytes.len() as u64))?;
        }
        let count = file.write_at(&bytes, start)? as u64;
        if offset.is_none() {
            file.seek(SeekFrom::Start(intended + count))?;
        }
        let disk = &mut self.hosts[disk].disk;
        disk.written(open.inode, start..start + count);
        if open.flags & libc::O_DSYNC != 0 {
            must("sync a file", disk.sync(&alias(file)));
        }
        Ok(Outcome::Return(count))
    }

    fn touch(&mut self, file: &OpenFile) {
        let time = self.read_clock(libc::CLOCK_REALTIME);
        self.modified.insert((file.device, file.inode), time);
    }

    fn erased(&mut self, file: &OpenFile, range: std::ops::Range<u64>) {
        self.touch(file);
        if let Some(disk) = file.disk {
            self.hosts[disk].disk.erased(file.inode, range);
        }
    }

    /// Handles `copy_file_range`.
    pub(super) fn copy_file(&mut self, call: Call) -> Handled {
        let [source, 0, target, 0, length, _] = call.arguments else { return Err(Errno(libc::ENOSYS)) };
        let source = self.file_of(source)?;
        let target = self.file_of(target)?;
        if self.strikes(IncidentKind::ReadError, &source) {
            return Err(Errno(libc::EIO));
        }
        let start = (&source.file).stream_position()?;
        let mut bytes = Vec::new();
        (&source.file).take(length.min(COPY_BYTES)).read_to_end(&mut bytes)?;
        let handled = self.write_file(&target, None, bytes);
        let count = if let Ok(Outcome::Return(count)) = handled { count } else { 0 };
        (&source.file).seek(SeekFrom::Start(start + count))?;
        handled
    }

    /// Handles `ftruncate` and `fallocate`.
    pub(super) fn resize_file(&mut self, call: Call) -> Handled {
        let [descriptor, length_or_mode, offset, length, ..] = call.arguments;
        let file = self.file_of(descriptor)?;
        if self.crashes_at(|| file.path()) {
            return Ok(Outcome::Gone);
        }
        if call.number == libc::SYS_ftruncate {
            self.erased(&file, length_or_mode..u64::MAX);
            return Ok(Outcome::Pass);
        }
        if length_or_mode as i32 & libc::FALLOC_FL_PUNCH_HOLE != 0 {
            self.erased(&file, offset..offset + length);
        }
        // Interrupting the thread to see whether it spins could make a passed `fallocate` fail.
        self.execute().map(Outcome::Return)
    }

    /// Handles the calls that create, rename or remove a directory entry.
    pub(super) fn change_directory(&mut self, path: u64) -> Handled {
        let tid = self.current;
        let has_crashed = self.crashes_at(|| tid.read_text(path).unwrap_or_default().into());
        Ok(if has_crashed { Outcome::Gone } else { Outcome::Pass })
    }

    /// Handles `fsync` and `fdatasync`.
    pub(super) fn sync_file(&mut self, call: Call) -> Handled {
        let file = self.file_of(call.arguments[0])?;
        let Some(disk) = file.disk else { return OK };
        // The sync takes effect in the middle of its time. It thus misses some of the writes that it overlaps.
        let longest = 800 * MICROSECOND + self.hosts[disk].disk_faults.sync_delay_ms * MILLISECOND;
        let half = (200 * MICROSECOND + self.random.below(longest)) / 2;
        let blocked = self.take_time(half);
        if !call.has_blocked {
            return blocked;
        }
        if self.crashes_at(|| file.path()) {
            return Ok(Outcome::Gone);
        }
        if self.strikes(IncidentKind::SyncError, &file) {
            self.hosts[disk].disk.fail_sync(file.inode);
            return Err(Errno(libc::EIO));
        }
        must("sync a file", self.hosts[disk].disk.sync(&alias(&file.file)));
        OK
    }

    /// Handles `flock`.
    pub(super) fn lock_file(&mut self, descriptor: u64, operation: u64) -> Handled {
        const NO_WAIT: u64 = libc::LOCK_NB as u64;
        if operation & NO_WAIT != 0 {
            return Ok(Outcome::Pass);
        }
        self.await_lock(libc::SYS_flock, [descriptor, operation | NO_WAIT, 0, 0])
    }

    /// Replaces a call that waits for a lock by one that does not, and repeats it until it has the lock.
    pub(super) fn await_lock(&mut self, number: libc::c_long, arguments: [u64; 4]) -> Handled {
        match self.execute_instead(number, arguments) {
            Err(Errno(libc::EAGAIN)) => Ok(Outcome::Restart(self.now + MILLISECOND)),
            result => result.map(Outcome::Return),
        }
    }

    /// Handles the calls that write a `stat` or `statx` to an address, and replaces its real times.
    pub(super) fn status(&mut self, call: Call, address: u64) -> Handled {
        self.execute()?;
        let tid = self.current;
        let field = |offset: usize| address + offset as u64;
        let (file, first_time, times) = if call.number == libc::SYS_statx {
            let [major, minor] = tid.read_value::<[i32; 2]>(field(offset_of!(libc::statx, stx_dev_major)))?;
            let inode = tid.read_value(field(offset_of!(libc::statx, stx_ino)))?;
            ((libc::makedev(major as u32, minor as u32), inode), offset_of!(libc::statx, stx_atime), 4)
        } else {
            let [device, inode] = tid.read_value::<[u64; 2]>(field(offset_of!(libc::stat, st_dev)))?;
            ((device, inode), offset_of!(libc::stat, st_atime), 3)
        };
        let time = self.modified.get(&file).copied().unwrap_or(START);
        tid.write_array(field(first_time), &vec![[time / SECOND, time % SECOND]; times])?;
        OK
    }
}
