//! A board (the place where payment requests collect their approvers' signatures) in a directory, which several
//! machines can share without locks.
//!
//! Each copy of a request is a file `ID.HASH.json`, where the hash covers the content, so a file never changes. A post writes
//! the union of all signatures to a new file, and only then deletes the files that it has merged. Two concurrent posts
//! therefore leave two files, which readers merge. Finished requests move to the subdirectory `finished`.

use crate::board::{BoardSection, Listed, PayerKeys, merge_copy};
use crate::error::BoardError;
use crate::limits::{BOARD_REQUESTS_MAX, FINISHED_LISTED_MAX, REQUEST_FILE};
use quorate_platform::files::{read_bytes, sync_parent_directory, temporary_file_in};
use quorate_platform::{ErrorContext, PlatformError};
use quorate_sdk::requests::PaymentRequest;
use quorate_sdk::types::Digest;
use std::cmp::Reverse;
use std::collections::BTreeMap;
use std::fs::{self, DirEntry, Permissions};
use std::io::{self, ErrorKind, Write};
use std::os::unix::fs::PermissionsExt;
use std::path::{Path, PathBuf};

/// The maximum number of request files that one scan of a directory returns.
const SCANNED_FILES_MAX: usize = 100_000;
/// The maximum number of copies of one request that are read. There is usually one, because each post merges them.
pub(crate) const COPIES_MAX: usize = 32;
/// How often a request is read if its files disappear meanwhile, because others post or move it.
const READ_ATTEMPTS: usize = 4;
/// The mode of a request file. Every approver must be able to read it, so the directory's mode decides who has access.
const FILE_MODE: u32 = 0o644;

/// A board whose requests are files in a directory.
#[derive(Clone, Debug)]
pub struct DirectoryBoard {
    directory: PathBuf,
}

/// The copies of one request.
#[derive(Default)]
struct Copies {
    /// The union of the valid copies.
    merged: Option<PaymentRequest>,
    /// The files whose signatures are all in `merged`.
    sources: Vec<PathBuf>,
    /// The reason why each other file was ignored.
    problems: Vec<String>,
    /// Whether a file disappeared before it could be read.
    is_outdated: bool,
}

impl DirectoryBoard {
    /// Opens a board.
    ///
    /// # Errors
    /// Fails if the directory cannot be read. It is not created, because nobody would look at a board with a mistyped name.
    pub fn open(directory: &Path) -> Result<Self, BoardError> {
        fs::read_dir(directory).map_err(BoardError::file("open the board's directory", directory))?;
        Ok(Self { directory: directory.to_owned() })
    }

    /// Lists the requests without reading them, starting with the one that changed last.
    ///
    /// # Errors
    /// Fails if the directory cannot be read.
    pub fn list(&self, section: BoardSection) -> Result<Vec<Listed>, BoardError> {
        let mut requests: Vec<_> = self.scan(section, None)?.into_iter().collect();
        let changed = |path: &PathBuf| path.metadata().and_then(|file| file.modified()).ok();
        requests.sort_by_cached_key(|(_, paths)| Reverse(paths.iter().map(changed).max()));
        if section == BoardSection::Finished {
            requests.truncate(FINISHED_LISTED_MAX);
        }
        Ok(requests.into_iter().map(|(id, files)| Listed { id, version: version(&files), files }).collect())
    }

    /// Returns a request with the signatures of all its valid copies. `warn` receives the reason for each ignored file.
    ///
    /// # Errors
    /// Fails if the directory cannot be read, or if it has no valid copy.
    pub fn get(&self, id: Digest, warn: &dyn Fn(&str)) -> Result<PaymentRequest, BoardError> {
        self.read(id.into(), warn)
    }

    /// Returns a listed request as [`Self::get`] does. It scans the directory only if the listed files are gone.
    ///
    /// # Errors
    /// Fails in the same cases as [`Self::get`].
    pub fn read(&self, listed: Listed, warn: &dyn Fn(&str)) -> Result<PaymentRequest, BoardError> {
        let Listed { id, files, .. } = listed;
        let mut copies = Copies { is_outdated: files.is_empty(), ..Copies::default() };
        copies.add_all(id, files);
        let Copies { merged, problems, .. } = if copies.is_outdated { self.copies(id)? } else { copies };
        match merged {
            Some(request) => {
                problems.iter().for_each(|problem| warn(problem));
                Ok(request)
            }
            None if problems.is_empty() => Err(BoardError::NotFound(id)),
            None => Err(BoardError::Damaged(problems.join(". "))),
        }
    }

    /// Adds a request to the board, or adds its signatures to those that the board has, as [`merge_copy`] does.
    ///
    /// # Errors
    /// Fails if the directory cannot be written, or if the request is new and the board is full.
    pub fn post(&self, request: &PaymentRequest, payer_keys: &PayerKeys<'_>) -> Result<(), BoardError> {
        let id = request.id();
        let Copies { merged, sources, .. } = self.copies(id)?;
        let json = if let Some(mut merged) = merged {
            let before = merged.to_json();
            merge_copy(&mut merged, request, payer_keys)?;
            let after = merged.to_json();
            // A new file must have more than its sources, or two posts could each delete the other's.
            if after == before {
                return Ok(());
            }
            after
        } else {
            let open = self.scan(BoardSection::Open, None)?;
            if open.len() >= BOARD_REQUESTS_MAX && !open.contains_key(&id) {
                return Err(BoardError::Full);
            }
            request.to_json()
        };
        let hash = blake3::hash(json.as_bytes()).to_hex();
        let path = self.directory.join(format!("{id}.{}.json", &hash[..32]));
        self.write(&path, json.as_bytes())
            .map_err(BoardError::file("write to the board", &self.directory))?;
        for source in sources.iter().filter(|source| **source != path) {
            // A file that remains is merged again by each reader.
            let _ = fs::remove_file(source);
        }
        Ok(())
    }

    /// Moves a finished request aside, so that it no longer slows the list or counts towards the board's limit.
    ///
    /// # Errors
    /// Fails if the directory cannot be written.
    pub fn finish(&self, id: Digest) -> Result<(), BoardError> {
        let finished = self.path(BoardSection::Finished);
        if fs::create_dir(&finished).is_ok() {
            // The other approvers need the same access as to the board. Some shared drives have no modes.
            let _ = self
                .directory
                .metadata()
                .and_then(|board| fs::set_permissions(&finished, board.permissions()));
        }
        for path in self.scan(BoardSection::Open, Some(id))?.into_values().flatten() {
            match fs::rename(&path, finished.join(path.file_name().unwrap_or_default())) {
                Err(error) if error.kind() == ErrorKind::NotFound => {}
                moved => moved.map_err(BoardError::file("move", &path))?,
            }
        }
        Ok(())
    }

    fn path(&self, section: BoardSection) -> PathBuf {
        match section {
            BoardSection::Open => self.directory.clone(),
            BoardSection::Finished => self.directory.join("finished"),
        }
    }

    /// Returns the sorted files of each request, or of one.
    fn scan(
        &self,
        section: BoardSection,
        only: Option<Digest>,
    ) -> Result<BTreeMap<Digest, Vec<PathBuf>>, BoardError> {
        let directory = self.path(section);
        let entries = match fs::read_dir(&directory) {
            Err(_) if section == BoardSection::Finished && !directory.is_dir() => return Ok(BTreeMap::new()),
            entries => entries.map_err(BoardError::file("read", &directory))?,
        };
        let files = entries.flatten().filter_map(|entry| Some((request_id(&entry)?, entry.path())));
        Ok(by_request(files.filter(|(id, _)| only.is_none_or(|only| only == *id))))
    }

    fn copies(&self, id: Digest) -> Result<Copies, BoardError> {
        let mut copies = Copies::default();
        for _ in 0..READ_ATTEMPTS {
            copies = Copies::default();
            for section in [BoardSection::Open, BoardSection::Finished] {
                // The finished requests can be many, so they are searched only if necessary.
                if copies.merged.is_none() {
                    copies.add_all(id, self.scan(section, Some(id))?.remove(&id).unwrap_or_default());
                }
            }
            if !copies.is_outdated {
                break;
            }
        }
        Ok(copies)
    }

    fn write(&self, path: &Path, bytes: &[u8]) -> io::Result<()> {
        let mut file = temporary_file_in(&self.directory, FILE_MODE)?;
        // This overrides the umask. Some shared drives have no modes.
        let _ = file.as_file().set_permissions(Permissions::from_mode(FILE_MODE));
        file.write_all(bytes)?;
        file.as_file().sync_all()?;
        file.persist(path)?;
        sync_parent_directory(path)
    }
}

impl Copies {
    fn add_all(&mut self, id: Digest, paths: Vec<PathBuf>) {
        for path in paths.into_iter().take(COPIES_MAX) {
            match self.merge_file(id, &path) {
                Ok(()) => self.sources.push(path),
                Err(PlatformError::File { source, .. }) if source.kind() == ErrorKind::NotFound => {
                    self.is_outdated = true;
                }
                Err(error) => self.problems.push(format!("a file on the board was ignored: {error}")),
            }
        }
    }

    fn merge_file(&mut self, id: Digest, path: &Path) -> Result<(), PlatformError> {
        let invalid = |error| PlatformError::in_file(path, error);
        let copy = PaymentRequest::from_json(&read_bytes(path, REQUEST_FILE)?).map_err(invalid)?;
        if copy.id() != id {
            return Err(PlatformError::in_file(path, "it holds another request than its name states"));
        }
        match &mut self.merged {
            Some(merged) => merged.merge(&copy).map_err(invalid)?,
            None => self.merged = Some(copy),
        }
        Ok(())
    }
}

/// Groups files by their request, and sorts each group.
fn by_request(files: impl Iterator<Item = (Digest, PathBuf)>) -> BTreeMap<Digest, Vec<PathBuf>> {
    let mut requests = BTreeMap::<_, Vec<_>>::new();
    for (id, path) in files.take(SCANNED_FILES_MAX) {
        requests.entry(id).or_default().push(path);
    }
    requests.values_mut().for_each(|paths| paths.sort());
    requests
}

/// Returns the id in the name of a request file. Links and pipes are left out, because reading them could block.
fn request_id(entry: &DirEntry) -> Option<Digest> {
    let name = entry.file_name();
    let (id, _) = name.to_str()?.strip_suffix(".json")?.split_once('.')?;
    id.parse().ok().filter(|_| entry.file_type().is_ok_and(|kind| kind.is_file()))
}

/// Returns a text that changes whenever a request gets a signature, because each file's name has the hash of its content.
fn version(paths: &[PathBuf]) -> String {
    let mut hasher = blake3::Hasher::new();
    for name in paths.iter().filter_map(|path| path.file_name()) {
        hasher.update(name.as_encoded_bytes());
    }
    hasher.finalize().to_hex()[..32].to_owned()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_scan_of_endless_files_ends() {
        let id = Digest([1; 32]);
        assert_eq!(by_request(std::iter::repeat((id, PathBuf::new())))[&id].len(), SCANNED_FILES_MAX);
    }
}
