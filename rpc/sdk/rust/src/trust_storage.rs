//! The trait through which a trust file reaches the disk.

use crate::host::BoxFuture;
use std::io;
use std::path::Path;

/// The storage of a [`TrustFile`](crate::TrustFile). It only reads and writes text, and the SDK decides what to store.
pub trait TrustStorage: std::fmt::Debug + Send + Sync + 'static {
    /// Returns the path by which errors name the file.
    fn path(&self) -> &Path;

    /// Returns the file's text, or `None` if the file does not exist.
    fn read(&self) -> BoxFuture<'_, io::Result<Option<String>>>;

    /// Replaces the file atomically and durably. `old` is the result of the last read. A storage that can lock the file
    /// returns `false`, and writes nothing, if the file has changed since.
    fn replace<'a>(&'a self, old: Option<&'a str>, new: &'a str) -> BoxFuture<'a, io::Result<bool>>;
}
