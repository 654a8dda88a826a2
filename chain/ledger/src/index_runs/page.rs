//! The encoding of one page of an index run (a B-tree file of sorted index entries).
//!
//! A page has a CRC-32, its depth (0 for a leaf), its number of entries, the entries in ascending order, and zeros up to
//! [`PAGE_BYTES`]. The entries have [`Encoding::Fixed`]. In an inner page, the key is a child's first key and the value is
//! its page number.

use crate::sorted_runs::{Encoding, PageReader};
use crate::store::{Index, Run};

/// Size of every page of an index run (a file of sorted index entries), in bytes.
pub(super) const PAGE_BYTES: usize = 4_096;
const CHECKSUM_BYTES: usize = 4;
const HEADER_BYTES: usize = CHECKSUM_BYTES + 3;

/// Returns the encoding of the entries in the pages at one depth of an index's B-tree.
const fn encoding(index: Index, depth: u8) -> Encoding {
    let (key_bytes, value_bytes) = index.widths();
    Encoding::Fixed { key_bytes, value_bytes: if depth == 0 { value_bytes } else { size_of::<u64>() } }
}

/// The fields of a page that follow its checksum.
#[derive(Clone, Copy, Debug)]
pub(super) struct Header {
    pub(super) depth: u8,
    count: u16,
}

impl Header {
    pub(super) fn of(page: &[u8]) -> Self {
        let [.., depth, low, high] = page.first_chunk::<HEADER_BYTES>().copied().unwrap_or_default();
        Self { depth, count: u16::from_le_bytes([low, high]) }
    }

    /// Starts a reader that holds the page with this header.
    pub(super) fn start(self, index: Index, reader: &mut PageReader) {
        reader.start(encoding(index, self.depth), HEADER_BYTES..PAGE_BYTES, self.count.into());
    }
}

/// The position of a page in the index files, which its checksum covers so that a page in the wrong place is
/// detected.
#[derive(Clone, Copy)]
pub(super) struct Address<'a> {
    pub(super) run: &'a Run,
    pub(super) number: u64,
    /// Whether the page is the root of the index file's B-tree. The root's checksum also covers the file's
    /// number of entries, so a truncated file has no valid root.
    pub(super) is_root: bool,
}

impl Address<'_> {
    pub(super) fn checksum(&self, body: &[u8]) -> [u8; CHECKSUM_BYTES] {
        let entries = if self.is_root { self.run.entries } else { 0 };
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(&self.run.name());
        hasher.update(&self.number.to_le_bytes());
        hasher.update(&entries.to_le_bytes());
        hasher.update(body);
        hasher.finalize().to_le_bytes()
    }

    /// Checks that `page` was written for this address.
    pub(super) fn matches(&self, page: &[u8]) -> bool {
        page.len() == PAGE_BYTES && page[..CHECKSUM_BYTES] == self.checksum(&page[CHECKSUM_BYTES..])
    }
}

/// A page of an index file that is being filled.
#[derive(Debug)]
pub(super) struct Encoder {
    encoding: Encoding,
    depth: u8,
    entries: Vec<u8>,
    count: u16,
    last_key: Vec<u8>,
}

impl Encoder {
    pub(super) const fn new(index: Index, depth: u8) -> Self {
        Self { encoding: encoding(index, depth), depth, entries: Vec::new(), count: 0, last_key: Vec::new() }
    }

    /// Returns the key that was added last, which is empty in an empty page.
    pub(super) fn last_key(&self) -> &[u8] {
        &self.last_key
    }

    /// Returns the first key of a page that is not empty.
    pub(super) fn first_key(&self) -> &[u8] {
        // The first entry starts with one byte for its shared prefix, which is empty, so its whole key follows.
        &self.entries[1..=self.last_key.len()]
    }

    /// Adds an entry, or returns `false` if the page has no room for it.
    pub(super) fn push(&mut self, key: &[u8], value: &[u8]) -> bool {
        let before = self.entries.len();
        self.encoding.append(&mut self.entries, &self.last_key, key, Some(value));
        if HEADER_BYTES + self.entries.len() > PAGE_BYTES {
            self.entries.truncate(before);
            return false;
        }
        self.last_key.clear();
        self.last_key.extend_from_slice(key);
        self.count += 1;
        true
    }

    /// Returns the finished page, and starts an empty one.
    pub(super) fn finish(&mut self, address: Address<'_>) -> Vec<u8> {
        let mut page = Vec::with_capacity(PAGE_BYTES);
        page.extend_from_slice(&[0; CHECKSUM_BYTES]);
        page.push(self.depth);
        page.extend_from_slice(&self.count.to_le_bytes());
        page.append(&mut self.entries);
        page.resize(PAGE_BYTES, 0);
        let (checksum, body) = page.split_at_mut(CHECKSUM_BYTES);
        checksum.copy_from_slice(&address.checksum(body));
        self.count = 0;
        self.last_key.clear();
        page
    }
}
