// The layout of the shadow directory. This file is compiled into the shim and into the code that restores a
// tree.
//
//   <shadow>/inodes/<key>   durable content of a regular file
//   <shadow>/names/<key>    durable entries of a directory
//
// Content is stored by inode and separately from names, because file systems lose them independently.

use std::fmt;

/// The subdirectory for the synced content of files in the shadow directory, which holds what a power loss
/// would leave.
pub(crate) const INODES: &str = "inodes";
/// The subdirectory for the synced entries of directories in the shadow directory, which holds what a power
/// loss would leave.
pub(crate) const NAMES: &str = "names";

/// A file's identity. It includes the creation time, to distinguish a later file that reuses the inode
/// number.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(crate) struct Key {
    pub(crate) inode: u64,
    /// Creation time in Unix seconds, or 0 if the file system does not record it.
    pub(crate) born_seconds: u64,
    pub(crate) born_nanoseconds: u32,
}

impl fmt::Display for Key {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}-{}-{}", self.inode, self.born_seconds, self.born_nanoseconds)
    }
}

impl Key {
    fn parse(text: &str) -> Option<Self> {
        let mut parts = text.split('-');
        let key = Self {
            inode: parts.next()?.parse().ok()?,
            born_seconds: parts.next()?.parse().ok()?,
            born_nanoseconds: parts.next()?.parse().ok()?,
        };
        parts.next().is_none().then_some(key)
    }
}

/// An entry of a directory. Symbolic links and other special files are not tracked through a power loss.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct Entry {
    pub(crate) directory: bool,
    pub(crate) key: Key,
    pub(crate) name: Vec<u8>,
}

/// Encodes directory entries. Each consists of `d` or `f`, the file's identity (`Key`) and its name, and ends
/// with a zero byte.
pub(crate) fn encode(entries: &[Entry]) -> Vec<u8> {
    let mut out = Vec::new();
    for entry in entries {
        let kind = if entry.directory { 'd' } else { 'f' };
        out.extend_from_slice(format!("{kind} {} ", entry.key).as_bytes());
        out.extend_from_slice(&entry.name);
        out.push(0);
    }
    out
}

/// Decodes the entries of a directory, or returns `None` if the bytes are not the output of `encode`.
// Only the restoring code decodes.
#[allow(dead_code)]
pub(crate) fn decode(bytes: &[u8]) -> Option<Vec<Entry>> {
    let mut entries = Vec::new();
    for line in bytes.split_inclusive(|byte| *byte == 0) {
        let mut parts = line.strip_suffix(&[0])?.splitn(3, |byte| *byte == b' ');
        let directory = match parts.next()? {
            b"d" => true,
            b"f" => false,
            _ => return None,
        };
        let key = Key::parse(std::str::from_utf8(parts.next()?).ok()?)?;
        entries.push(Entry { directory, key, name: parts.next()?.to_vec() });
    }
    Some(entries)
}
