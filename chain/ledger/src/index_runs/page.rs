//! The encoding of one page of an index run (a B-tree file of sorted index entries).
//!
//! A page has a CRC-32, its depth (0 for a leaf), its number of entries, the entries in ascending order, and zeros up to
//! [`PAGE_BYTES`]. An entry starts with the number of bytes that its key shares with the previous key in the page. The
//! rest of the key and the value follow. In an inner page, the key is a child's first key and the value is its page number.

use crate::store::{Index, Run};

/// Size of every page of an index run (a file of sorted index entries), in bytes.
pub(super) const PAGE_BYTES: usize = 4_096;
const CHECKSUM_BYTES: usize = 4;
const HEADER_BYTES: usize = CHECKSUM_BYTES + 3;
/// Size in bytes of the largest entry of an index page, which is a key of the account history index with a
/// page number.
pub(super) const ENTRY_BYTES: usize = 52;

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
    entries: Vec<u8>,
    count: u16,
    last_key: Vec<u8>,
}

impl Encoder {
    pub(super) const fn new() -> Self {
        Self { entries: Vec::new(), count: 0, last_key: Vec::new() }
    }

    /// Returns the key that was added last, which is empty in an empty page.
    pub(super) fn last_key(&self) -> &[u8] {
        &self.last_key
    }

    /// Returns the first key of a page that is not empty.
    pub(super) fn first_key(&self) -> &[u8] {
        &self.entries[1..=self.last_key.len()]
    }

    /// Adds an entry, or returns `false` if the page has no room for it.
    pub(super) fn push(&mut self, key: &[u8], value: &[u8]) -> bool {
        let shared = key.iter().zip(&self.last_key).take_while(|(new, old)| new == old).count();
        if HEADER_BYTES + self.entries.len() + 1 + key.len() - shared + value.len() > PAGE_BYTES {
            return false;
        }
        self.entries.push(shared as u8);
        self.entries.extend_from_slice(&key[shared..]);
        self.entries.extend_from_slice(value);
        self.last_key.clear();
        self.last_key.extend_from_slice(key);
        self.count += 1;
        true
    }

    /// Appends the finished page to `output` and starts an empty page.
    pub(super) fn finish(&mut self, address: Address<'_>, depth: u8, output: &mut Vec<u8>) {
        let start = output.len();
        output.extend_from_slice(&[0; CHECKSUM_BYTES]);
        output.push(depth);
        output.extend_from_slice(&self.count.to_le_bytes());
        output.append(&mut self.entries);
        output.resize(start + PAGE_BYTES, 0);
        let (checksum, body) = output[start..].split_at_mut(CHECKSUM_BYTES);
        checksum.copy_from_slice(&address.checksum(body));
        self.count = 0;
        self.last_key.clear();
    }
}

/// The error for a page whose entries cannot be decoded.
#[derive(Debug)]
pub(super) struct Malformed;

/// A position among the entries of a page. It starts before the first entry.
#[derive(Debug)]
pub(super) struct Decoder {
    pub(super) depth: u8,
    key_bytes: usize,
    entry_bytes: usize,
    offset: usize,
    left: u16,
    entry: [u8; ENTRY_BYTES],
}

impl Decoder {
    /// Reads the header of a page. Anything shorter than a header has no entries.
    pub(super) fn new(index: Index, page: &[u8]) -> Self {
        let [.., depth, low, high] = page.first_chunk::<HEADER_BYTES>().copied().unwrap_or_default();
        let (key_bytes, value_bytes) = index.widths();
        let entry_bytes = key_bytes + if depth == 0 { value_bytes } else { size_of::<u64>() };
        let left = u16::from_le_bytes([low, high]);
        Self { depth, key_bytes, entry_bytes, offset: HEADER_BYTES, left, entry: [0; ENTRY_BYTES] }
    }

    /// Moves to the next entry of `page`, or returns `false` after the last one.
    pub(super) fn advance(&mut self, page: &[u8]) -> Result<bool, Malformed> {
        if self.left == 0 {
            return Ok(false);
        }
        let shared = page.get(self.offset).map(|shared| usize::from(*shared));
        let shared = shared.filter(|shared| *shared < self.key_bytes).ok_or(Malformed)?;
        let end = self.offset + 1 + self.entry_bytes - shared;
        self.entry[shared..self.entry_bytes]
            .copy_from_slice(page.get(self.offset + 1..end).ok_or(Malformed)?);
        self.offset = end;
        self.left -= 1;
        Ok(true)
    }

    pub(super) fn key(&self) -> &[u8] {
        &self.entry[..self.key_bytes]
    }

    pub(super) fn value(&self) -> &[u8] {
        &self.entry[self.key_bytes..self.entry_bytes]
    }

    /// Returns the key's first eight bytes, which decide most comparisons because keys start with a hash.
    pub(super) fn key_prefix(&self) -> u64 {
        self.entry.first_chunk().copied().map_or(0, u64::from_be_bytes)
    }
}
