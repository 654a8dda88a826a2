//! The operator's copies of damaged files that no peer can supply.

use super::files;
use super::node::{Node, SPACE_LIMIT};
use super::timeline::{count, note, retry};
use crate::{Result, lock};
use quorate_kernel::control::{Request, request};
use std::fs;
use std::path::{Path, PathBuf};

impl Node {
    /// Keeps a copy of a file that is about to be damaged, unless there is one already.
    pub(crate) fn keep_spare(&self, path: &Path) {
        if let Ok(contents) = fs::read(path) {
            lock(&self.spares).entry(path.to_owned()).or_insert(contents);
        }
    }

    /// Returns the files that have a copy, and have not been put back yet.
    pub(crate) fn spares(&self) -> Vec<PathBuf> {
        lock(&self.spares).keys().cloned().collect()
    }

    /// Puts the copies of these files back durably.
    pub(crate) fn put_back(&self, paths: &[PathBuf]) -> Result {
        for path in paths {
            let Some(contents) = lock(&self.spares).get(path).cloned() else { continue };
            self.write_durably(path, &contents)?;
            lock(&self.spares).remove(path);
            let name = self.relative(path);
            note(format_args!("{} gets {name} back", self.name));
            count(format_args!("operator: put back {}", files::family(&name)));
        }
        Ok(())
    }

    /// Replaces one of the node's files. It waits while the disk fails.
    pub(crate) fn write_durably(&self, path: &Path, contents: &[u8]) -> Result {
        retry(SPACE_LIMIT, || {
            fs::create_dir_all(path.parent().unwrap_or(path))?;
            files::replace(path, contents)
        })?;
        request(&self.name, &Request::Sync)?;
        Ok(())
    }
}
