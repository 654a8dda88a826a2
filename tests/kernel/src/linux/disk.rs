//! A host's disk: a memory file system, and an image of what a power loss would leave of it.
//!
//! Syncing a file makes its content and length durable, but not its name.
//! Syncing a directory makes its entries durable. Writes through `mmap` never become durable.

use super::mounts::mount;
use super::tracee::checked;
use crate::Random;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsString;
use std::fs::{self, File, Permissions};
use std::io;
use std::ops::Range;
use std::os::fd::AsRawFd;
use std::os::unix::fs::{DirEntryExt, FileExt, MetadataExt, PermissionsExt, symlink};
use std::path::{Path, PathBuf};

const PAGE_BYTES: u64 = 4096;
/// The unit that storage writes atomically.
pub(super) const SECTOR_BYTES: usize = 512;
const DISK_BYTES: u64 = 4 << 30;

type Page = [u8; PAGE_BYTES as usize];
const ZEROS: Page = [0; PAGE_BYTES as usize];

#[derive(Clone, Default)]
struct Image {
    length: u64,
    /// The durable pages by their number, except those that hold only zeros.
    pages: BTreeMap<u64, Box<Page>>,
    /// The pages that have changed since the last sync.
    dirty: BTreeSet<u64>,
}

#[derive(Clone, PartialEq, Eq)]
enum Kind {
    File,
    Directory,
    Link(PathBuf),
}

#[derive(Clone, PartialEq, Eq)]
struct Entry {
    inode: u64,
    kind: Kind,
    mode: u32,
}

type Entries = BTreeMap<OsString, Entry>;

/// Inode numbers identify files, because a memory file system does not reuse them.
pub(super) struct Disk {
    root: PathBuf,
    pub(super) device: u64,
    bytes: u64,
    files: BTreeMap<u64, Image>,
    directories: BTreeMap<u64, Entries>,
}

impl Disk {
    pub(super) fn create(root: PathBuf) -> io::Result<Self> {
        fs::create_dir_all(&root)?;
        mount("tmpfs", &root, 0, &format!("size={DISK_BYTES},nr_inodes=1000000,mode=755"))?;
        let device = root.metadata()?.dev();
        Ok(Self { root, device, bytes: DISK_BYTES, files: BTreeMap::new(), directories: BTreeMap::new() })
    }

    pub(super) fn set_free_bytes(&mut self, free: Option<u64>) -> io::Result<()> {
        let used = self.used_bytes()?;
        self.resize(free.map_or(DISK_BYTES, |free| used + free))
    }

    fn used_bytes(&self) -> io::Result<u64> {
        let root = File::open(&self.root)?;
        let mut status = std::mem::MaybeUninit::<libc::statfs>::uninit();
        // SAFETY: the call fills `status` if it succeeds.
        let status = unsafe {
            checked(libc::fstatfs(root.as_raw_fd(), status.as_mut_ptr()))?;
            status.assume_init()
        };
        Ok((status.f_blocks - status.f_bfree) * PAGE_BYTES)
    }

    fn resize(&mut self, bytes: u64) -> io::Result<()> {
        // A size of zero would mean no limit.
        self.bytes = bytes.max(PAGE_BYTES);
        mount("tmpfs", &self.root, libc::MS_REMOUNT, &format!("size={}", self.bytes))
    }

    pub(super) fn written(&mut self, inode: u64, bytes: Range<u64>) {
        self.files.entry(inode).or_default().dirty.extend(pages(bytes));
    }

    /// Notes that a range of a file, which may be huge, has been cut off or zeroed.
    pub(super) fn erased(&mut self, inode: u64, bytes: Range<u64>) {
        let image = self.files.entry(inode).or_default();
        image.dirty.extend(image.pages.range(pages(bytes)).map(|(number, _)| *number));
    }

    pub(super) fn fail_sync(&mut self, inode: u64) {
        self.files.entry(inode).or_default().dirty.clear();
    }

    /// Makes a file or the entries of a directory durable.
    pub(super) fn sync(&mut self, path: &Path) -> io::Result<()> {
        let file = File::open(path)?;
        let metadata = file.metadata()?;
        if metadata.is_dir() {
            return self.sync_directory(metadata.ino(), path);
        }
        let image = self.files.entry(metadata.ino()).or_default();
        image.length = metadata.len();
        image.flush(&file, || true)
    }

    /// A move between two directories is atomic, so syncing either of them makes both of its halves durable.
    fn sync_directory(&mut self, inode: u64, path: &Path) -> io::Result<()> {
        let live = list(path)?;
        let before = self.directories.remove(&inode).unwrap_or_default();
        for (name, entry) in live.iter().filter(|(_, entry)| !has(&before, entry.inode)) {
            if entry.kind == Kind::Directory || path.join(name).symlink_metadata()?.nlink() == 1 {
                self.directories
                    .values_mut()
                    .for_each(|other| other.retain(|_, old| old.inode != entry.inode));
            }
        }
        let gone: Vec<_> = before.into_values().filter(|entry| !has(&live, entry.inode)).collect();
        let paths = if gone.is_empty() { BTreeMap::new() } else { self.paths()? };
        for entry in gone {
            if let Some((parent, name)) =
                paths.get(&entry.inode).and_then(|to| to.parent().zip(to.file_name()))
            {
                self.directories.entry(parent.metadata()?.ino()).or_default().insert(name.to_owned(), entry);
            }
        }
        self.directories.insert(inode, live);
        Ok(())
    }

    pub(super) fn sync_all(&mut self) -> io::Result<()> {
        self.paths()?.values().try_for_each(|path| self.sync(path))
    }

    /// Returns the path of each file and directory by its inode.
    fn paths(&self) -> io::Result<BTreeMap<u64, PathBuf>> {
        let mut paths = BTreeMap::from([(self.root.metadata()?.ino(), self.root.clone())]);
        let mut unlisted = vec![self.root.clone()];
        while let Some(directory) = unlisted.pop() {
            for entry in fs::read_dir(directory)? {
                let entry = entry?;
                match entry.file_type()? {
                    kind if kind.is_symlink() => continue,
                    kind if kind.is_dir() => unlisted.push(entry.path()),
                    _ => {}
                }
                paths.insert(entry.ino(), entry.path());
            }
        }
        Ok(paths)
    }

    /// Replaces the disk's contents by what is durable. With `tearing`, unsynced changes survive at random.
    pub(super) fn lose_power(&mut self, tearing: Option<&mut Random>) -> io::Result<()> {
        if let Some(random) = tearing {
            let names = random.bits();
            for (inode, path) in self.paths()? {
                if path.is_dir() {
                    self.tear_directory(inode, &path, names)?;
                } else {
                    self.files.entry(inode).or_default().tear(&File::open(path)?, random)?;
                }
            }
        }
        for (name, entry) in list(&self.root)? {
            let path = self.root.join(name);
            if entry.kind == Kind::Directory { fs::remove_dir_all(path)? } else { fs::remove_file(path)? }
        }
        let bytes = self.bytes;
        self.resize(DISK_BYTES)?;
        let root = self.root.clone();
        let mut restored = BTreeMap::new();
        self.restore(root.metadata()?.ino(), &root, &mut restored)?;
        self.files = restored;
        self.directories.clear();
        self.sync_all()?;
        self.resize(bytes.max(self.used_bytes()?))
    }

    /// Makes the unsynced changes to the names of some files durable. `seed` selects these files.
    fn tear_directory(&mut self, inode: u64, path: &Path, seed: u64) -> io::Result<()> {
        let survives = |entry: &Entry| Random::new(seed ^ entry.inode, "names").chance(0.5);
        let live = list(path)?;
        let durable = self.directories.entry(inode).or_default();
        let before = durable.clone();
        durable.retain(|name, entry| live.contains_key(name) || !survives(entry));
        durable.extend(live.clone().into_iter().filter(|(_, entry)| survives(entry)));
        // A file whose old name has gone to another file must have its new name.
        for (name, entry) in live {
            if has(&before, entry.inode) && !has(durable, entry.inode) {
                durable.insert(name, entry);
            }
        }
        Ok(())
    }

    /// Writes the durable contents of a directory to `path`, and collects the images of the new files.
    fn restore(&self, inode: u64, path: &Path, restored: &mut BTreeMap<u64, Image>) -> io::Result<()> {
        for (name, entry) in self.directories.get(&inode).into_iter().flatten() {
            let path = path.join(name);
            match &entry.kind {
                Kind::Link(target) => {
                    symlink(target, &path)?;
                    continue;
                }
                Kind::Directory => {
                    fs::create_dir(&path)?;
                    self.restore(entry.inode, &path, restored)?;
                }
                Kind::File => {
                    let mut image = self.files.get(&entry.inode).cloned().unwrap_or_default();
                    let file = File::create(&path)?;
                    image.write_to(&file)?;
                    restored.insert(file.metadata()?.ino(), image);
                }
            }
            fs::set_permissions(&path, Permissions::from_mode(entry.mode))?;
        }
        Ok(())
    }
}

impl Image {
    /// Makes a random part of the unsynced changes durable.
    fn tear(&mut self, file: &File, random: &mut Random) -> io::Result<()> {
        const SHARES: [f64; 5] = [0.0, 0.1, 0.5, 0.9, 1.0];
        let length = file.metadata()?.len();
        if random.chance(0.5) {
            self.length = length;
        } else if length < self.length {
            // If a truncation is lost, the old contents stay.
            self.dirty.retain(|number| *number < length / PAGE_BYTES);
        }
        let share = SHARES[random.index(SHARES.len())];
        self.flush(file, || random.chance(share))
    }

    /// Copies the sectors of the dirty pages for which `survives` returns true.
    fn flush(&mut self, file: &File, mut survives: impl FnMut() -> bool) -> io::Result<()> {
        for number in std::mem::take(&mut self.dirty) {
            let mut live = ZEROS;
            // A memory file system reads short only at the end of a file.
            let _short = file.read_at(&mut live, number * PAGE_BYTES)?;
            let mut page = self.pages.remove(&number).unwrap_or_else(|| Box::new(ZEROS));
            for (durable, live) in page.chunks_mut(SECTOR_BYTES).zip(live.chunks(SECTOR_BYTES)) {
                if survives() {
                    durable.copy_from_slice(live);
                }
            }
            if *page != ZEROS {
                self.pages.insert(number, page);
            }
        }
        Ok(())
    }

    /// Writes the image to an empty file, and drops whatever lies beyond its length.
    fn write_to(&mut self, file: &File) -> io::Result<()> {
        const STEP: u64 = 256 * 1024;
        // A preallocated file must stay writable on a full disk. Small steps fit between two ticks of the timer.
        let mut allocated = 0;
        while allocated < self.length {
            let step = STEP.min(self.length - allocated);
            // SAFETY: it takes no pointer.
            match checked(unsafe { libc::fallocate(file.as_raw_fd(), 0, allocated as i64, step as i64) }) {
                Err(error) if error.kind() == io::ErrorKind::Interrupted => {}
                result => allocated += result.map(|_| step)?,
            }
        }
        self.pages.retain(|number, _| number * PAGE_BYTES < self.length);
        for (number, page) in &mut self.pages {
            let used = (self.length - number * PAGE_BYTES).min(PAGE_BYTES) as usize;
            page[used..].fill(0);
            file.write_all_at(&page[..used], number * PAGE_BYTES)?;
        }
        self.dirty.clear();
        Ok(())
    }
}

fn has(entries: &Entries, inode: u64) -> bool {
    entries.values().any(|entry| entry.inode == inode)
}

fn pages(bytes: Range<u64>) -> Range<u64> {
    bytes.start / PAGE_BYTES..bytes.end.div_ceil(PAGE_BYTES)
}

fn list(directory: &Path) -> io::Result<Entries> {
    let mut entries = Entries::new();
    for entry in fs::read_dir(directory)? {
        let entry = entry?;
        let metadata = entry.metadata()?;
        let kind = match metadata.file_type() {
            kind if kind.is_dir() => Kind::Directory,
            kind if kind.is_symlink() => Kind::Link(fs::read_link(entry.path())?),
            _ => Kind::File,
        };
        entries.insert(entry.file_name(), Entry { inode: metadata.ino(), kind, mode: metadata.mode() });
    }
    Ok(entries)
}
