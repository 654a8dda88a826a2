//! `fsck`: reads every directory and every byte.

use super::Folder;
use crate::error::{FileError, Result};
use quorate_rpc_types::folder::{Child, Entries, InodeNumber, Key, Kind};
use quorate_types::Digest;
use quorate_types::codec::encode;
use serde::Serialize;
use std::collections::HashSet;

/// The result of a check.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
pub struct Report {
    /// The root among them.
    pub directories: u64,
    /// Links among them.
    pub files: u64,
    /// Of all files, as they are stored.
    pub bytes: u64,
    /// Over all paths and contents: who has the same sees the same folder.
    pub digest: Digest,
    /// Uploads and removals that go on, or whose relay has died. They take space and harm nothing.
    pub unfinished: usize,
    /// The faults, each with its path.
    pub damage: Vec<String>,
}

impl Folder {
    /// Tells `progress` what it has after each file. What others change meanwhile may be passed over.
    ///
    /// # Errors
    /// When no node answers; damage is no error.
    pub fn check(&self, mut progress: impl FnMut(&Report)) -> Result<Report> {
        let (mut report, mut all) = (Report::default(), blake3::Hasher::new());
        let mut seen = HashSet::from([InodeNumber::ROOT]);
        let mut waiting = vec![(String::new(), InodeNumber::ROOT)];
        while let Some((above, directory)) = waiting.pop() {
            report.directories += 1;
            let Some(children) = noted(self.list(directory), &format!("{above}/"), &mut report)? else {
                continue;
            };
            self.store.entries(&children.iter().map(|child| Key::Inode(child.inode)).collect::<Vec<_>>())?;
            for child in children {
                let path = format!("{above}/{}", child.name.as_str());
                let Some((size, digest)) = noted(self.check_one(directory, &child), &path, &mut report)?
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
                    (report.files, report.bytes) = (report.files + 1, report.bytes + size);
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

    /// Gives the size and the digest of its contents.
    fn check_one(&self, directory: InodeNumber, child: &Child) -> Result<(u64, Digest)> {
        let damaged = FileError::Damaged(Key::Inode(child.inode));
        let inode = self.reading(|attempt| {
            if attempt.child(directory, &child.name)?.as_ref() != Some(child) {
                // Gone since it was listed, or in a bucket where nobody looks for it.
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

/// Returns the value, unless it is damaged or has changed meanwhile.
fn noted<T>(found: Result<T>, path: &str, report: &mut Report) -> Result<Option<T>> {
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
