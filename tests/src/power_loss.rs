//! Simulates power loss for real processes by discarding data that was written but not synced.
//!
//! [`preload`] makes a command run under the shim (`tests/shim`), which keeps a *shadow* of what is durable. When the
//! process is dead, [`restore`] puts the file tree into the state that a power loss would have left. Then the
//! process can be started again, under the shim as before.

use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::fs::{self, File};
use std::io;
use std::os::unix::ffi::OsStrExt;
use std::os::unix::fs::{FileExt, MetadataExt};
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::OnceLock;
use std::time::UNIX_EPOCH;

use layout::{Entry, INODES, Key, NAMES};

#[path = "../shim/src/layout.rs"]
mod layout;

/// Size of a disk sector, the unit that storage writes atomically.
const SECTOR_BYTES: usize = 512;

/// Selects which unsynced writes survive a simulated power loss.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Loss {
    /// No unsynced write survives.
    Drop,
    /// Unsynced writes survive at random. Each changed sector keeps its old or its new content, and each
    /// unsynced creation, removal or rename of a file either happened or did not.
    Tear {
        /// The same seed on the same files gives the same result.
        seed: u64,
    },
    /// All data written to files survives, but no unsynced creation, removal or rename does.
    Names,
}

/// Returns the path of the shim, the `LD_PRELOAD` library that records which writes are durable. It is built
/// on first use, unless `QUORATE_TEST_SHIM` names it, as `tests/run` does.
///
/// # Errors
/// When cargo can't be run or the build fails.
pub fn shim_library() -> io::Result<PathBuf> {
    static LIBRARY: OnceLock<Result<PathBuf, String>> = OnceLock::new();
    let library = LIBRARY.get_or_init(|| find_or_build_shim().map_err(|error| error.to_string()));
    library.clone().map_err(io::Error::other)
}

fn find_or_build_shim() -> io::Result<PathBuf> {
    match std::env::var_os("QUORATE_TEST_SHIM") {
        Some(library) => fs::canonicalize(library),
        None => fs::canonicalize(crate::artifacts::build("quorate-shim")?.join("libquorate_shim.so")),
    }
}

/// Makes `command` run under the power-loss shim (an `LD_PRELOAD` library), which tracks the durable contents
/// of the files below `root` in the directory `shadow`. Both directories are created if needed. The contents
/// of `root` count as durable when `shadow` is created. `shadow` must lie outside `root`.
///
/// # Errors
/// Fails on a file system error, or if [`shim_library`] fails.
pub fn preload(command: &mut Command, root: &Path, shadow: &Path) -> io::Result<()> {
    fs::create_dir_all(root)?;
    if !shadow.exists() {
        baseline(root, shadow)?;
    }
    command.env("LD_PRELOAD", shim_library()?);
    command.env("QUORATE_SHIM_ROOT", fs::canonicalize(root)?);
    command.env("QUORATE_SHIM_SHADOW", fs::canonicalize(shadow)?);
    Ok(())
}

/// Recreates the shadow directory, which records what would survive a power loss, so that all current
/// contents of `root` count as durable.
///
/// # Errors
/// Fails on a file system error.
pub fn baseline(root: &Path, shadow: &Path) -> io::Result<()> {
    if shadow.exists() {
        fs::remove_dir_all(shadow)?;
    }
    fs::create_dir_all(shadow.join(INODES))?;
    fs::create_dir_all(shadow.join(NAMES))?;
    let mut folders = vec![root.to_path_buf()];
    while let Some(folder) = folders.pop() {
        let entries = live_entries(&folder)?;
        for entry in &entries {
            let path = folder.join(OsStr::from_bytes(&entry.name));
            if entry.directory {
                folders.push(path);
            } else {
                let mut copy = Copy::create(&durable_file(shadow, entry.key))?;
                copy.append(&fs::read(path)?)?;
                copy.finish()?;
            }
        }
        fs::write(shadow.join(NAMES).join(key_of(&folder)?.to_string()), layout::encode(&entries))?;
    }
    Ok(())
}

/// Simulates a power loss on the directory tree `live`, which no running process may be using. The tree keeps
/// the durable contents that `shadow` records, and the unsynced writes that `loss` lets survive. The result
/// becomes the new baseline of `shadow`.
///
/// # Errors
/// Fails on a file system error, or with `InvalidData` if the shadow is damaged. The tree may then be
/// incomplete.
pub fn restore(live: &Path, shadow: &Path, loss: Loss) -> io::Result<()> {
    let random = match loss {
        Loss::Drop | Loss::Names => None,
        Loss::Tear { seed } => Some(seed),
    };
    let mut index = BTreeMap::new();
    let mut folders = vec![live.to_path_buf()];
    while let Some(folder) = folders.pop() {
        for entry in live_entries(&folder)? {
            let path = folder.join(OsStr::from_bytes(&entry.name));
            if entry.directory {
                folders.push(path.clone());
            }
            index.insert(entry.key, path);
        }
    }
    let mut after = live.as_os_str().to_owned();
    after.push(".after-power-loss");
    let after = PathBuf::from(after);
    if after.exists() {
        fs::remove_dir_all(&after)?;
    }
    let root = key_of(live)?;
    index.insert(root, live.to_path_buf());
    Restore { shadow, live: index, random, keeps_content: loss == Loss::Names }.directory(root, &after)?;
    fs::remove_dir_all(live)?;
    fs::rename(&after, live)?;
    baseline(live, shadow)
}

struct Restore<'a> {
    shadow: &'a Path,
    /// The current path of each file that exists before the power loss.
    live: BTreeMap<Key, PathBuf>,
    /// State of the generator that chooses which unsynced writes survive. `None` drops everything unsynced.
    random: Option<u64>,
    /// Whether unsynced file contents survive in full.
    keeps_content: bool,
}

impl Restore<'_> {
    fn directory(&mut self, key: Key, out: &Path) -> io::Result<()> {
        fs::create_dir(out)?;
        let durable = match fs::read(self.shadow.join(NAMES).join(key.to_string())) {
            Ok(bytes) => layout::decode(&bytes).ok_or(io::ErrorKind::InvalidData)?,
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            Err(error) => return Err(error),
        };
        let live = match self.live.get(&key) {
            Some(path) => live_entries(path)?,
            None => Vec::new(),
        };
        for entry in self.names(durable, live) {
            let path = out.join(OsStr::from_bytes(&entry.name));
            if entry.directory {
                self.directory(entry.key, &path)?;
            } else {
                self.file(entry.key, &path)?;
            }
        }
        Ok(())
    }

    /// Returns the entries that a directory has after the power loss, given its synced and its current
    /// entries.
    fn names(&mut self, durable: Vec<Entry>, live: Vec<Entry>) -> Vec<Entry> {
        if self.random.is_none() {
            return durable;
        }
        let by_name = |entries: Vec<Entry>| -> BTreeMap<Vec<u8>, Entry> {
            entries.into_iter().map(|entry| (entry.name.clone(), entry)).collect()
        };
        let (durable, live) = (by_name(durable), by_name(live));
        let mut kept = BTreeMap::new();
        for name in durable.keys().chain(live.keys()).collect::<BTreeSet<_>>() {
            let (before, after) = (durable.get(name), live.get(name));
            let chosen = if before == after || self.choose() { after } else { before };
            if let Some(entry) = chosen {
                kept.insert(name.clone(), entry.clone());
            }
        }
        // A rename happens or not; it does not lose the file.
        for entry in live.values().filter(|entry| durable.values().any(|before| before.key == entry.key)) {
            if !kept.values().any(|other| other.key == entry.key) {
                kept.insert(entry.name.clone(), entry.clone());
            }
        }
        kept.into_values().collect()
    }

    fn file(&mut self, key: Key, out: &Path) -> io::Result<()> {
        if let Some(path) = self.live.get(&key).filter(|_| self.keeps_content) {
            return fs::copy(path, out).map(drop);
        }
        let durable = match fs::read(durable_file(self.shadow, key)) {
            Err(error) if error.kind() == io::ErrorKind::NotFound => Vec::new(),
            other => other?,
        };
        let live = match self.live.get(&key) {
            Some(path) if self.random.is_some() => fs::read(path)?,
            _ => durable.clone(),
        };
        let bytes = if live.len() == durable.len() || self.choose() { live.len() } else { durable.len() };
        let mut copy = Copy::create(out)?;
        for start in (0..bytes).step_by(SECTOR_BYTES) {
            let end = bytes.min(start + SECTOR_BYTES);
            let (before, after) = (sector(&durable, start, end), sector(&live, start, end));
            let chosen = if before == after || self.choose() { after } else { before };
            copy.append(&chosen[..end - start])?;
        }
        copy.finish()
    }

    /// Returns a random bit from a SplitMix64 generator, or `false` if unsynced writes are all dropped.
    fn choose(&mut self) -> bool {
        let Some(state) = &mut self.random else { return false };
        *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
        let mut mixed = *state;
        mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
        mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
        (mixed ^ (mixed >> 31)) & 1 == 1
    }
}

/// Copies the bytes from `start` to `end` into a sector, padding with zeros beyond the end of the file.
fn sector(bytes: &[u8], start: usize, end: usize) -> [u8; SECTOR_BYTES] {
    let mut out = [0; SECTOR_BYTES];
    if let Some(there) = bytes.get(start..bytes.len().min(end)) {
        out[..there.len()].copy_from_slice(there);
    }
    out
}

/// Writes a file while skipping zeros, so that preallocated segments stay sparse.
struct Copy {
    file: File,
    bytes: u64,
}

impl Copy {
    fn create(path: &Path) -> io::Result<Self> {
        Ok(Self { file: File::create(path)?, bytes: 0 })
    }

    fn append(&mut self, bytes: &[u8]) -> io::Result<()> {
        // Comparing slices calls `memcmp`, which is fast even in a debug build.
        static ZEROS: [u8; 64 * 1024] = [0; 64 * 1024];
        for part in bytes.chunks(ZEROS.len()) {
            if *part != ZEROS[..part.len()] {
                self.file.write_all_at(part, self.bytes)?;
            }
            self.bytes += part.len() as u64;
        }
        Ok(())
    }

    fn finish(self) -> io::Result<()> {
        self.file.set_len(self.bytes)
    }
}

fn durable_file(shadow: &Path, key: Key) -> PathBuf {
    shadow.join(INODES).join(key.to_string())
}

/// Lists the regular files and subdirectories of a directory.
fn live_entries(folder: &Path) -> io::Result<Vec<Entry>> {
    let mut entries = Vec::new();
    for entry in fs::read_dir(folder)? {
        let entry = entry?;
        let kind = entry.file_type()?;
        if kind.is_file() || kind.is_dir() {
            let name = entry.file_name().as_bytes().to_vec();
            entries.push(Entry { directory: kind.is_dir(), key: key_of(&entry.path())?, name });
        }
    }
    entries.sort_by(|one, other| one.name.cmp(&other.name));
    Ok(entries)
}

fn key_of(path: &Path) -> io::Result<Key> {
    let metadata = fs::symlink_metadata(path)?;
    let born =
        metadata.created().ok().and_then(|time| time.duration_since(UNIX_EPOCH).ok()).unwrap_or_default();
    Ok(Key { inode: metadata.ino(), born_seconds: born.as_secs(), born_nanoseconds: born.subsec_nanos() })
}
