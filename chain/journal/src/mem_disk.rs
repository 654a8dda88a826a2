//! A simulated in-memory disk that tracks which writes are durable, so that tests can simulate power loss.

mod file;

use super::disk::{Disk, DiskFile, DiskLock};
use super::layout::{SECTOR_BYTES, Sector};
use file::FileState;
use parking_lot::Mutex;
use std::collections::BTreeMap;
use std::io;
use std::path::{Path, PathBuf};
use std::sync::Arc;

const SECTOR: usize = SECTOR_BYTES as usize;

/// The content of one sector. `None` reads as zeros.
type Content = Option<Box<Sector>>;

/// Selects which unsynced writes survive a simulated power loss.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PowerLoss {
    /// Only synced data survives.
    Drop,
    /// All written data survives and stays unsynced. This simulates a killed process.
    Keep,
    /// Each unsynced sector keeps a random one of the contents that it has had since the last sync, and each
    /// unsynced file name randomly survives or not.
    Tear {
        /// The seed of the random choices. The same seed on the same disk gives the same result.
        seed: u64,
    },
}

/// A simulated disk. Clones share it.
///
/// File names and sectors are durable only after a sync. Tests can make the disk run full, fail syncs, lose
/// power during the n-th operation, or corrupt data. Directories are durable as soon as they are created, and
/// locks always succeed.
#[derive(Debug, Clone)]
pub struct MemDisk {
    state: Arc<Mutex<State>>,
}

#[derive(Debug, Default)]
struct State {
    random: u64,
    /// The number of the current power cycle. File handles from an earlier cycle fail.
    cycle: u64,
    next_file: u64,
    files: BTreeMap<u64, FileState>,
    names: BTreeMap<PathBuf, u64>,
    durable_names: BTreeMap<PathBuf, u64>,
    capacity_bytes: u64,
    write_budget_bytes: Option<u64>,
    sync_budget: Option<u64>,
    operation_budget: Option<u64>,
    operations: u64,
}

impl MemDisk {
    /// Creates an empty disk of unlimited size. The identities of its journals are derived from the seed.
    #[must_use]
    pub fn new(seed: u64) -> Self {
        let state = State { random: seed, capacity_bytes: u64::MAX, ..State::default() };
        Self { state: Arc::new(Mutex::new(state)) }
    }

    /// Simulates a power cycle or a killed process. Open files stop working, and scheduled faults are
    /// cancelled.
    pub fn power_loss(&self, loss: PowerLoss) {
        let mut state = self.state.lock();
        state.cycle += 1;
        state.write_budget_bytes = None;
        state.sync_budget = None;
        state.operation_budget = None;
        let mut random = match loss {
            PowerLoss::Keep => return,
            PowerLoss::Drop => None,
            PowerLoss::Tear { seed } => Some(seed),
        };
        let mut keep = |choices: usize| match &mut random {
            None => 0,
            Some(random) => (next_random(random) % choices as u64) as usize,
        };
        for file in state.files.values_mut() {
            file.power_loss(&mut keep);
        }
        let mut names = state.durable_names.clone();
        for (name, file) in &state.names {
            if state.durable_names.get(name) != Some(file) && keep(2) == 1 {
                names.insert(name.clone(), *file);
            }
        }
        for name in state.durable_names.keys() {
            if !state.names.contains_key(name) && keep(2) == 1 {
                names.remove(name);
            }
        }
        state.names.clone_from(&names);
        state.durable_names = names;
    }

    /// Limits the total length of all files. Growing beyond the limit returns `StorageFull`.
    pub fn set_capacity(&self, bytes: u64) {
        self.state.lock().capacity_bytes = bytes;
    }

    /// Makes writes fail after this many more bytes. A write is cut short at a sector boundary, and later
    /// ones return `StorageFull`. `None` disables the fault.
    pub fn fail_writes_after(&self, bytes: Option<u64>) {
        self.state.lock().write_budget_bytes = bytes;
    }

    /// Makes all syncs fail after this many more successful ones. `None` disables the fault. As on Linux,
    /// data that a failed sync did not write stays readable, and no later sync writes it.
    pub fn fail_syncs_after(&self, syncs: Option<u64>) {
        self.state.lock().sync_budget = syncs;
    }

    /// Cuts the power during the last of this many more modifying operations. That operation still takes
    /// effect, unless it is a sync, but it and all later ones return an error until
    /// [`power_loss`](Self::power_loss) is called. `None` disables the fault.
    pub fn cut_power_after(&self, operations: Option<u64>) {
        self.state.lock().operation_budget = operations;
    }

    /// Counts a modifying operation of another component that shares this disk's power supply, such as a
    /// state store.
    ///
    /// # Errors
    /// Fails if the power is already off, or is cut during this operation. In the latter case the operation
    /// takes effect, unsynced.
    pub fn operate(&self) -> io::Result<()> {
        if self.state.lock().operate()? { Ok(()) } else { Err(power_is_off()) }
    }

    /// Returns the number of modifying operations (create, remove, rename, write, sync) so far.
    #[must_use]
    pub fn operations(&self) -> u64 {
        self.state.lock().operations
    }

    /// Returns a file's content as a process would read it, including unsynced writes.
    ///
    /// # Errors
    /// Returns `NotFound` if the file does not exist.
    pub fn contents(&self, path: &Path) -> io::Result<Vec<u8>> {
        let mut state = self.state.lock();
        let file = state.file(path)?;
        let mut out = vec![0; file.bytes as usize];
        file.read(0, &mut out);
        Ok(out)
    }

    /// Sets whether reads of a file fail with `EIO`. Its content does not change.
    ///
    /// # Errors
    /// Returns `NotFound` if the file does not exist.
    pub fn fail_reads(&self, path: &Path, fails: bool) -> io::Result<()> {
        self.state.lock().file(path)?.is_unreadable = fails;
        Ok(())
    }

    /// Durably overwrites part of a file, to simulate bit rot.
    ///
    /// # Errors
    /// Returns `NotFound` if the file does not exist.
    pub fn damage(&self, path: &Path, offset: u64, bytes: &[u8]) -> io::Result<()> {
        let mut state = self.state.lock();
        let file = state.file(path)?;
        // This write must not count as unsynced, so the lists of unsynced sectors and of those whose sync has failed
        // (`given_up`) are restored after it.
        let pending = (std::mem::take(&mut file.unsynced), std::mem::take(&mut file.given_up));
        file.write(offset, bytes);
        (file.unsynced, file.given_up) = pending;
        Ok(())
    }

    /// Durably shortens an existing file.
    #[cfg(test)]
    pub(crate) fn truncate(&self, path: &Path, bytes: u64) {
        self.state.lock().file(path).unwrap().bytes = bytes;
    }

    fn handle(&self, state: &State, number: u64) -> MemFile {
        let _keeps_file = state.files.get(&number).map(|file| Arc::clone(&file.handles));
        MemFile { disk: self.clone(), number, cycle: state.cycle, _keeps_file }
    }
}

impl State {
    fn file(&mut self, path: &Path) -> io::Result<&mut FileState> {
        let number = self.names.get(path).ok_or(io::ErrorKind::NotFound)?;
        self.files.get_mut(number).ok_or(io::ErrorKind::NotFound.into())
    }

    /// Counts a modifying operation. Returns `false` if the power is cut right after it takes effect.
    fn operate(&mut self) -> io::Result<bool> {
        if let Some(budget) = &mut self.operation_budget {
            *budget = budget.checked_sub(1).ok_or_else(power_is_off)?;
        }
        self.operations += 1;
        Ok(self.operation_budget != Some(0))
    }

    fn sync_allowed(&mut self) -> io::Result<()> {
        if let Some(budget) = &mut self.sync_budget {
            *budget = budget.checked_sub(1).ok_or_else(|| io::Error::other("simulated sync error"))?;
        }
        Ok(())
    }

    fn used_bytes(&self) -> u64 {
        self.names.values().filter_map(|number| self.files.get(number)).map(|file| file.bytes).sum()
    }
}

impl Disk for MemDisk {
    fn create_dir_all(&self, _dir: &Path) -> io::Result<()> {
        Ok(())
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        let state = self.state.lock();
        let names = state.names.keys().filter(|path| path.parent() == Some(dir));
        Ok(names.filter_map(|path| path.file_name()?.to_str().map(str::to_owned)).collect())
    }

    fn create(&self, path: &Path, bytes: u64) -> io::Result<Arc<dyn DiskFile>> {
        let mut state = self.state.lock();
        let stays_on = state.operate()?;
        state.names.remove(path);
        let number = state.next_file;
        state.next_file += 1;
        state.names.insert(path.to_path_buf(), number);
        let fits = state.used_bytes().saturating_add(bytes) <= state.capacity_bytes;
        let length = if fits { bytes } else { 0 };
        state.files.insert(number, FileState { bytes: length, ..FileState::default() });
        let file = self.handle(&state, number);
        match (stays_on, fits) {
            (false, _) => Err(power_is_off()),
            (true, false) => Err(io::ErrorKind::StorageFull.into()),
            (true, true) => Ok(Arc::new(file)),
        }
    }

    fn open(&self, path: &Path) -> io::Result<Arc<dyn DiskFile>> {
        let state = self.state.lock();
        let number = *state.names.get(path).ok_or(io::ErrorKind::NotFound)?;
        Ok(Arc::new(self.handle(&state, number)))
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        let mut state = self.state.lock();
        let stays_on = state.operate()?;
        state.names.remove(path).ok_or(io::ErrorKind::NotFound)?;
        if stays_on { Ok(()) } else { Err(power_is_off()) }
    }

    fn rename(&self, from: &Path, to: &Path) -> io::Result<()> {
        let mut state = self.state.lock();
        let stays_on = state.operate()?;
        let number = state.names.remove(from).ok_or(io::ErrorKind::NotFound)?;
        state.names.insert(to.to_path_buf(), number);
        if stays_on { Ok(()) } else { Err(power_is_off()) }
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        let mut state = self.state.lock();
        if !state.operate()? {
            return Err(power_is_off());
        }
        state.sync_allowed()?;
        let current = state.names.iter().filter(|(path, _)| path.parent() == Some(dir));
        let current: Vec<_> = current.map(|(path, file)| (path.clone(), *file)).collect();
        state.durable_names.retain(|path, _| path.parent() != Some(dir));
        state.durable_names.extend(current);
        // A file is gone once it is closed and has no name, now or after a power loss.
        let named: Vec<u64> = state.names.values().chain(state.durable_names.values()).copied().collect();
        state.files.retain(|number, file| named.contains(number) || Arc::strong_count(&file.handles) > 1);
        Ok(())
    }

    fn lock(&self, _path: &Path) -> io::Result<DiskLock> {
        Ok(DiskLock { file: None })
    }

    fn free_bytes(&self, _dir: &Path) -> io::Result<u64> {
        let state = self.state.lock();
        Ok(state.capacity_bytes.saturating_sub(state.used_bytes()))
    }

    fn fresh_identity(&self) -> io::Result<[u8; 16]> {
        let mut state = self.state.lock();
        let mut identity = [0; 16];
        identity[..8].copy_from_slice(&next_random(&mut state.random).to_le_bytes());
        identity[8..].copy_from_slice(&next_random(&mut state.random).to_le_bytes());
        Ok(identity)
    }
}

#[derive(Debug)]
struct MemFile {
    disk: MemDisk,
    number: u64,
    cycle: u64,
    _keeps_file: Option<Arc<()>>,
}

impl MemFile {
    fn with<T>(&self, act: impl FnOnce(&mut State, u64) -> io::Result<T>) -> io::Result<T> {
        let mut state = self.disk.state.lock();
        if state.cycle != self.cycle {
            return Err(power_is_off());
        }
        act(&mut state, self.number)
    }
}

impl DiskFile for MemFile {
    fn len(&self) -> io::Result<u64> {
        self.with(|state, number| Ok(state.files.get(&number).ok_or(io::ErrorKind::NotFound)?.bytes))
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        self.with(|state, number| {
            let file = state.files.get(&number).ok_or(io::ErrorKind::NotFound)?;
            if file.is_unreadable { Err(rustix::io::Errno::IO.into()) } else { Ok(file.read(offset, into)) }
        })
    }

    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<usize> {
        self.with(|state, number| {
            let stays_on = state.operate()?;
            let mut count = bytes.len() as u64;
            if let Some(budget) = &mut state.write_budget_bytes {
                if *budget < count {
                    // A kernel ends a short write at a page boundary, so never in the middle of a sector.
                    let end = (offset + *budget) / SECTOR_BYTES * SECTOR_BYTES;
                    count = end.saturating_sub(offset);
                    *budget = 0;
                } else {
                    *budget -= count;
                }
            }
            let file = state.files.get_mut(&number).ok_or(io::ErrorKind::NotFound)?;
            file.write(offset, &bytes[..count as usize]);
            match (stays_on, count) {
                (false, _) => Err(power_is_off()),
                (true, 0) if !bytes.is_empty() => Err(io::ErrorKind::StorageFull.into()),
                (true, _) => Ok(count as usize),
            }
        })
    }

    fn sync_data(&self) -> io::Result<()> {
        self.with(|state, number| {
            if !state.operate()? {
                return Err(power_is_off());
            }
            let allowed = state.sync_allowed();
            let file = state.files.get_mut(&number).ok_or(io::ErrorKind::NotFound)?;
            allowed.inspect(|()| file.sync()).inspect_err(|_| file.give_up())
        })
    }

    fn sync_all(&self) -> io::Result<()> {
        self.sync_data()
    }

    fn is_at(&self, path: &Path) -> bool {
        self.disk.state.lock().names.get(path) == Some(&self.number)
    }

    fn is_deleted(&self) -> bool {
        !self.disk.state.lock().names.values().any(|number| *number == self.number)
    }
}

fn power_is_off() -> io::Error {
    io::Error::other("simulated power loss")
}

/// Returns the next value of SplitMix64, a generator that only needs to be reproducible here.
fn next_random(state: &mut u64) -> u64 {
    *state = state.wrapping_add(0x9e37_79b9_7f4a_7c15);
    let mut mixed = *state;
    mixed = (mixed ^ (mixed >> 30)).wrapping_mul(0xbf58_476d_1ce4_e5b9);
    mixed = (mixed ^ (mixed >> 27)).wrapping_mul(0x94d0_49bb_1331_11eb);
    mixed ^ (mixed >> 31)
}
