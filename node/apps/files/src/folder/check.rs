//! The consistency check (`fsck`) of a shared folder, which reads every directory and every byte.

use super::{Folder, inode_keys};
use crate::error::{FileError, Result};
use quorate_rpc_types::folder::{Child, Entries, InodeNumber, Key, Kind};
use quorate_types::Digest;
use quorate_types::codec::encode;
use serde::Serialize;
use std::collections::HashSet;

/// The result of checking a shared folder with `fsck`.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    /// The number of directories, including the root.
    pub directories: u64,
    /// The number of files, including symbolic links.
    pub files: u64,
    /// The total stored size of all files, in bytes.
    pub bytes: u64,
    /// A hash of all paths, file types and stored contents. It does not cover modes, times or properties.
    pub digest: Digest,
    /// The number of uploads and removals that are in progress or whose file relay process (such as
    /// `quorate files serve`) ended before it finished them. They use space, but do no other harm.
    pub unfinished: usize,
    /// A description of each problem found, with its path.
    pub damage: Vec<String>,
}

impl Folder {
    /// Checks the whole folder, and calls `progress` with the report so far after each file. Files that
    /// others change during the check may be skipped.
    ///
    /// # Errors
    /// Fails if no node responds. Damage is listed in the report and is not an error.
    pub fn check(&self, mut progress: impl FnMut(&Report)) -> Result<Report> {
        let mut report = Report::default();
        let mut all = blake3::Hasher::new();
        let mut seen = HashSet::from([InodeNumber::ROOT]);
        let mut waiting = vec![(String::new(), InodeNumber::ROOT)];
        while let Some((above, directory)) = waiting.pop() {
            report.directories += 1;
            let Some(children) = report_damage(self.list(directory), &format!("{above}/"), &mut report)?
            else {
                continue;
            };
            self.store.entries(&inode_keys(&children))?;
            for child in children {
                let path = format!("{above}/{}", child.name.as_str());
                let Some((size, digest)) =
                    report_damage(self.check_one(directory, &child), &path, &mut report)?
                else {
                    continue;
                };
                if !seen.insert(child.inode) {
                    report.damage.push(format!("{path}: another path refers to the same inode"));
                    continue;
                }
                all.update(&encode(&(&path, child.kind, digest)));
                if child.kind == Kind::Directory {
                    waiting.push((path, child.inode));
                } else {
                    report.files += 1;
                    report.bytes += size;
                    progress(&report);
                }
            }
        }
        Ok(Report {
            digest: Digest(*all.finalize().as_bytes()),
            unfinished: self.taken_slots()?.len(),
            ..report
        })
    }

    /// Checks one directory entry and its inode, and returns the size and digest of its contents.
    fn check_one(&self, directory: InodeNumber, child: &Child) -> Result<(u64, Digest)> {
        let damaged = FileError::Damaged(Key::Inode(child.inode));
        let inode = self.reading(|attempt| {
            if attempt.child(directory, &child.name)?.as_ref() != Some(child) {
                // The entry was either removed since the listing, or is in the wrong bucket.
                let is_listed = attempt.children(directory)?.contains(child);
                return Err(if is_listed { damaged.clone() } else { FileError::NotFound });
            }
            let found = attempt.inode(child.inode)?.map(|(inode, _)| inode);
            let is_placed =
                |kind, parent| kind == child.kind && (kind != Kind::Directory || parent == directory);
            found.filter(|inode| is_placed(inode.kind, inode.parent)).ok_or_else(|| damaged.clone())
        })?;
        if inode.kind == Kind::Directory {
            return Ok((0, Digest::default()));
        }
        let version = self.version(child.inode)?;
        self.whole(&version)?;
        Ok((version.contents.size, version.contents.digest))
    }
}

/// Returns the value of a successful check. It adds damage to the report and skips concurrent changes,
/// returning `None` for both.
fn report_damage<T>(found: Result<T>, path: &str, report: &mut Report) -> Result<Option<T>> {
    match found {
        Ok(found) => return Ok(Some(found)),
        Err(FileError::NotFound | FileError::Conflict) => {}
        Err(FileError::Damaged(key)) => {
            report.damage.push(format!("{path}: the data entry {key:?} is missing or invalid"));
        }
        Err(error) => return Err(error),
    }
    Ok(None)
}
