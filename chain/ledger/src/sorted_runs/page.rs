//! The entries of a page, which is the unit in which a run (an immutable file of sorted entries) is read.
//!
//! ```text
//! fixed    = shared(u8) key_bytes[key width − shared] value_bytes[value width]
//! variable = shared(u8) rest(u8) key_bytes[rest] size(LEB128) value_bytes[size − 1]     size 0 marks a deletion
//! ```
//!
//! `shared` is the number of leading bytes that a key has in common with the previous key on its page.

use std::ops::Range;

/// Returns the number of leading bytes that two keys have in common.
#[inline]
fn common_length(one: &[u8], other: &[u8]) -> usize {
    // Compare eight bytes at a time. In little-endian order, the lowest set bit of the XOR is in the first differing byte.
    let mut length = 0;
    for (one, other) in one.as_chunks().0.iter().zip(other.as_chunks().0) {
        let difference = u64::from_le_bytes(*one) ^ u64::from_le_bytes(*other);
        if difference != 0 {
            return length + difference.trailing_zeros() as usize / 8;
        }
        length += 8;
    }
    length + one[length..].iter().zip(&other[length..]).take_while(|(one, other)| one == other).count()
}

/// The way in which the entries of a page are stored.
#[derive(Clone, Copy, Debug, Default)]
pub enum Encoding {
    /// Each entry states its lengths, and may be a deletion. Keys are shorter than 256 bytes.
    #[default]
    Variable,
    /// All entries have the same lengths, and none is a deletion.
    Fixed { key_bytes: usize, value_bytes: usize },
}

/// An entry as it is stored, with ranges of its page.
struct Stored {
    shared: usize,
    rest: Range<usize>,
    value: Option<Range<usize>>,
}

impl Encoding {
    /// Appends an entry to the entries of a page, whose last key is `previous`. A value of `None` is a deletion.
    #[inline]
    pub fn append(self, page: &mut Vec<u8>, previous: &[u8], key: &[u8], value: Option<&[u8]>) {
        let shared = if page.is_empty() { 0 } else { common_length(key, previous) };
        match self {
            Self::Fixed { .. } => {
                page.push(shared as u8);
                page.extend_from_slice(&key[shared..]);
            }
            Self::Variable => {
                page.extend_from_slice(&[shared as u8, (key.len() - shared) as u8]);
                page.extend_from_slice(&key[shared..]);
                let mut size = value.map_or(0, |value| value.len() + 1);
                while size >= 0x80 {
                    page.push(size as u8 | 0x80);
                    size >>= 7;
                }
                page.push(size as u8);
            }
        }
        if let Some(value @ [_, ..]) = value {
            page.extend_from_slice(value);
        }
    }

    /// Reads the entry at `at`, and moves `at` behind it. Returns `None` unless the whole entry is on the page.
    #[inline]
    fn read(self, content: &[u8], at: &mut usize) -> Option<Stored> {
        let shared = usize::from(*content.get(*at)?);
        let (rest, value_bytes) = match self {
            Self::Fixed { key_bytes, value_bytes } => {
                let rest = *at + 1..*at + 1 + key_bytes.checked_sub(shared)?;
                *at = rest.end;
                (rest, Some(value_bytes))
            }
            Self::Variable => {
                let rest = *at + 2..*at + 2 + usize::from(*content.get(*at + 1)?);
                *at = rest.end;
                (rest, read_size(content, at)?.checked_sub(1))
            }
        };
        let value = value_bytes.map(|length| *at..*at + length);
        *at += value_bytes.unwrap_or(0);
        (*at <= content.len()).then_some(Stored { shared, rest, value })
    }
}

/// Reads a LEB128 number of at most four bytes at `at`, and moves `at` behind it.
#[inline]
fn read_size(content: &[u8], at: &mut usize) -> Option<usize> {
    let mut size = 0;
    for shift in [0, 7, 14, 21] {
        let byte = *content.get(*at)?;
        *at += 1;
        size |= usize::from(byte & 0x7f) << shift;
        if byte < 0x80 {
            break;
        }
    }
    Some(size)
}

/// Decodes the entries of a page in ascending order. Methods that return `None` have found the page malformed.
#[derive(Debug, Default)]
pub struct PageReader {
    pub(super) content: Vec<u8>,
    encoding: Encoding,
    /// The offset of the next entry.
    next: usize,
    /// The maximum number of further entries.
    left: usize,
    key: Vec<u8>,
    /// The range of the current value on the page, or `None` for a deletion.
    pub(super) value: Option<Range<usize>>,
}

impl PageReader {
    /// Returns a buffer into which to read a page of this length. The reader has no entries until [`Self::start`].
    pub fn buffer(&mut self, length: usize) -> &mut [u8] {
        self.left = 0;
        self.content.resize(length, 0);
        &mut self.content
    }

    /// Starts before the first entry of the page in the buffer. The entries lie in the range `bytes`, and there are
    /// at most `count`.
    pub fn start(&mut self, encoding: Encoding, bytes: Range<usize>, count: usize) {
        self.content.truncate(bytes.end);
        self.encoding = encoding;
        self.next = bytes.start;
        self.left = count;
        self.key.clear();
    }

    /// Returns the current key.
    #[inline]
    #[must_use]
    pub fn key(&self) -> &[u8] {
        &self.key
    }

    /// Returns the current value, or `None` for a deletion.
    #[inline]
    #[must_use]
    pub fn value(&self) -> Option<&[u8]> {
        self.value.clone().map(|range| &self.content[range])
    }

    #[inline]
    pub(crate) const fn has_next(&self) -> bool {
        self.left > 0 && self.next < self.content.len()
    }

    #[inline]
    fn read_next(&mut self) -> Option<Stored> {
        self.left = self.left.checked_sub(1)?;
        self.encoding.read(&self.content, &mut self.next)
    }

    /// Moves to the next entry, which must exist.
    #[inline]
    pub(crate) fn advance(&mut self) -> Option<()> {
        let entry = self.read_next().filter(|entry| entry.shared <= self.key.len())?;
        self.key.truncate(entry.shared);
        self.key.extend_from_slice(&self.content[entry.rest]);
        self.value = entry.value;
        Some(())
    }

    /// Moves from the start of the page to the first entry at or after `key`, and returns whether there is one. This
    /// does not assemble the keys that it passes.
    pub(crate) fn seek(&mut self, key: &[u8]) -> Option<bool> {
        // The keys before the result are lower than `key`, and the last of them has `equal` bytes in common with it.
        let mut equal = 0;
        while self.has_next() {
            let entry = self.read_next()?;
            if entry.shared > equal {
                continue;
            }
            let rest = &self.content[entry.rest];
            let wanted = &key[entry.shared..];
            let common = common_length(rest, wanted);
            if rest.get(common) >= wanted.get(common) {
                self.key = [&key[..entry.shared], rest].concat();
                self.value = entry.value;
                return Some(true);
            }
            equal = entry.shared + common;
        }
        Some(false)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use proptest::collection::{btree_set, vec};
    use proptest::prelude::*;

    const ENCODINGS: [Encoding; 2] = [Encoding::Variable, Encoding::Fixed { key_bytes: 10, value_bytes: 2 }];

    fn reader(encoding: Encoding, page: &[u8]) -> PageReader {
        let mut reader = PageReader::default();
        reader.buffer(page.len()).copy_from_slice(page);
        reader.start(encoding, 0..page.len(), usize::MAX);
        reader
    }

    proptest! {
        #[test]
        fn a_search_finds_the_first_entry_at_or_after_its_key(
            keys in btree_set(vec(0..2_u8, 10), 0..40),
            wanted in vec(0..2_u8, 0..12),
        ) {
            for encoding in ENCODINGS {
                let mut page = Vec::new();
                let mut previous = &[][..];
                for key in &keys {
                    encoding.append(&mut page, previous, key, Some(&key[8..]));
                    previous = key;
                }
                let mut reader = reader(encoding, &page);
                let found = reader.seek(&wanted).unwrap().then(|| (reader.key(), reader.value()));
                let expected = keys.iter().find(|key| **key >= wanted);
                prop_assert_eq!(found, expected.map(|key| (&key[..], Some(&key[8..]))));
            }
        }

        #[test]
        fn a_malformed_page_is_never_read_beyond_its_end(
            page in vec(prop_oneof![9 => 0..4_u8, 1 => any::<u8>()], 0..80),
            wanted in vec(0..4_u8, 0..12),
        ) {
            for encoding in ENCODINGS {
                let mut reader = reader(encoding, &page);
                let mut has_entry = reader.seek(&wanted) == Some(true);
                while has_entry {
                    prop_assert!(reader.value().is_none_or(|value| value.len() < page.len()));
                    has_entry = reader.has_next() && reader.advance().is_some();
                }
            }
        }
    }
}
