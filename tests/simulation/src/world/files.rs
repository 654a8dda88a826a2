//! Lists and copies directories, and replaces files.

use std::fs::{self, File};
use std::io::{self, Write};
use std::path::{Path, PathBuf};

/// Returns the entries of a directory in the order of their names. A missing directory has none.
pub fn list(directory: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(directory).into_iter().flatten().flatten();
    let mut paths: Vec<_> = entries.map(|entry| entry.path()).collect();
    paths.sort();
    paths
}

/// Returns a path with everything below it.
pub fn walk(path: &Path) -> Vec<PathBuf> {
    let below = list(path).into_iter().flat_map(|entry| walk(&entry));
    std::iter::once(path.to_owned()).chain(below).collect()
}

/// Returns a path without the numbers and ids that tell files of one kind apart.
pub fn family(path: &str) -> String {
    let is_id = |word: &&str| word.contains(|letter: char| letter.is_ascii_digit());
    let words = path.split_inclusive(['/', '.', '-']);
    words
        .map(|word| if is_id(&word) { word.trim_start_matches(char::is_alphanumeric) } else { word })
        .collect()
}

/// Replaces a file atomically and durably. Only its owner can read it.
pub fn replace(path: &Path, contents: impl AsRef<[u8]>) -> io::Result<()> {
    let directory = path.parent().unwrap_or(path);
    let mut file = tempfile::NamedTempFile::new_in(directory)?;
    file.write_all(contents.as_ref())?;
    file.as_file().sync_all()?;
    file.persist(path)?;
    File::open(directory)?.sync_all()
}

/// Copies a directory with everything in it.
pub fn copy(from: &Path, to: &Path) -> io::Result<()> {
    fs::create_dir_all(to)?;
    for path in list(from) {
        let target = to.join(path.file_name().unwrap_or_default());
        if path.is_dir() {
            copy(&path, &target)?;
        } else {
            fs::copy(path, target)?;
        }
    }
    Ok(())
}
