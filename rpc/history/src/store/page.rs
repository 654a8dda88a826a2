//! The encoding of a page, which is the unit in which runs are read.
//!
//! ```text
//! page  = entry… crc32
//! entry = shared(u8) rest(u8) key_bytes[rest] size(LEB128) value_bytes[size − 1]     size 0 marks a deletion
//! ```
//!
//! `shared` is the number of leading bytes that a key has in common with the previous key on its page.

use std::ops::Range;

/// Appends a checksum.
pub(super) fn seal(bytes: &mut Vec<u8>) {
    bytes.extend(crc32fast::hash(bytes).to_le_bytes());
}

/// Returns the bytes before a valid checksum.
pub(super) fn unseal(bytes: &[u8]) -> Option<&[u8]> {
    let (content, checksum) = bytes.split_last_chunk()?;
    (crc32fast::hash(content).to_le_bytes() == *checksum).then_some(content)
}

/// Returns the number of leading bytes that two keys have in common.
#[inline]
fn common_length(one: &[u8], other: &[u8]) -> usize {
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

/// Appends an entry to a page whose last key is `previous`.
#[inline]
pub(super) fn append(page: &mut Vec<u8>, previous: &[u8], key: &[u8], value: Option<&[u8]>) {
    let shared = if page.is_empty() { 0 } else { common_length(key, previous) };
    page.extend_from_slice(&[shared as u8, (key.len() - shared) as u8]);
    page.extend_from_slice(&key[shared..]);
    let mut size = value.map_or(0, |value| value.len() + 1);
    while size >= 0x80 {
        page.push(size as u8 | 0x80);
        size >>= 7;
    }
    page.push(size as u8);
    if let Some(value @ [_, ..]) = value {
        page.extend_from_slice(value);
    }
}

/// An entry as it is stored, with ranges of its page.
struct Stored {
    shared: usize,
    rest: Range<usize>,
    value: Option<Range<usize>>,
}

impl Stored {
    /// Reads the entry at `at`, and moves `at` behind it. Returns `None` unless the whole entry is on the page.
    #[inline]
    fn at(content: &[u8], at: &mut usize) -> Option<Self> {
        let &[shared, length] = content.get(*at..)?.first_chunk()?;
        let rest = *at + 2..*at + 2 + usize::from(length);
        *at = rest.end;
        let mut size = 0;
        for shift in [0, 7, 14, 21] {
            let byte = *content.get(*at)?;
            *at += 1;
            size |= usize::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                break;
            }
        }
        let value = size.checked_sub(1).map(|length| *at..*at + length);
        *at += size.saturating_sub(1);
        (*at <= content.len()).then_some(Self { shared: shared.into(), rest, value })
    }
}

/// Decodes the entries of a page in ascending order. Methods that return `None` have found the page damaged.
#[derive(Debug, Default)]
pub(super) struct PageReader {
    content: Vec<u8>,
    /// The offset of the next entry.
    next: usize,
    /// The current key.
    pub(super) key: Vec<u8>,
    /// The range of the current value on the page, or `None` for a deletion.
    pub(super) value: Option<Range<usize>>,
}

impl PageReader {
    /// Starts before the first entry of a page of `length` bytes, which `read` supplies.
    pub(super) fn load(&mut self, length: usize, read: impl FnOnce(&mut [u8]) -> Option<()>) -> Option<()> {
        self.content.resize(length, 0);
        read(&mut self.content)?;
        let length = unseal(&self.content)?.len();
        self.content.truncate(length);
        self.next = 0;
        self.key.clear();
        Some(())
    }

    pub(super) fn bytes(&self, range: Range<usize>) -> &[u8] {
        &self.content[range]
    }

    pub(super) const fn has_next(&self) -> bool {
        self.next < self.content.len()
    }

    /// Moves to the next entry, which must exist.
    #[inline]
    pub(super) fn advance(&mut self) -> Option<()> {
        let entry =
            Stored::at(&self.content, &mut self.next).filter(|entry| entry.shared <= self.key.len())?;
        self.key.truncate(entry.shared);
        self.key.extend_from_slice(&self.content[entry.rest]);
        self.value = entry.value;
        Some(())
    }

    /// Moves from the start of the page to the first entry at or after `key`, which must exist. This does not assemble the
    /// keys that it passes.
    pub(super) fn seek(&mut self, key: &[u8]) -> Option<()> {
        // The keys before the result are lower than `key`, and the last of them has `equal` bytes in common with it.
        let mut equal = 0;
        loop {
            let entry = Stored::at(&self.content, &mut self.next)?;
            if entry.shared > equal {
                continue;
            }
            let (rest, wanted) = (&self.content[entry.rest], &key[entry.shared..]);
            let common = common_length(rest, wanted);
            if rest.get(common) >= wanted.get(common) {
                self.key = [&key[..entry.shared], rest].concat();
                self.value = entry.value;
                return Some(());
            }
            equal = entry.shared + common;
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use rand::rngs::StdRng;
    use rand::{RngExt, SeedableRng};

    fn short_key(random: &mut StdRng) -> Vec<u8> {
        (0..random.random_range(0..12)).map(|_| random.random_range(0..3)).collect()
    }

    /// Returns a page with a valid checksum in which some bytes are changed or missing.
    fn damaged_page(random: &mut StdRng) -> Vec<u8> {
        let mut keys: Vec<_> = (0..8).map(|_| short_key(random)).collect();
        keys.sort();
        let (mut page, mut previous) = (Vec::new(), &[][..]);
        for key in &keys {
            let value = vec![7; random.random_range(0..4)];
            append(&mut page, previous, key, random.random_bool(0.8).then_some(&value));
            previous = key;
        }
        for _ in 0..random.random_range(1..4) {
            let at = random.random_range(0..page.len());
            page[at] = random.random::<u8>() >> random.random_range(0..8);
        }
        page.truncate(page.len() - random.random_range(0..4));
        seal(&mut page);
        page
    }

    #[test]
    fn a_damaged_page_with_a_valid_checksum_is_never_read_beyond_its_end() {
        let (mut random, mut reader, mut rejected) = (StdRng::seed_from_u64(1), PageReader::default(), 0);
        for round in 0..20_000 {
            let page = damaged_page(&mut random);
            let read = |content: &mut [u8]| {
                content.copy_from_slice(&page);
                Some(())
            };
            reader.load(page.len(), read).unwrap();
            let mut step =
                if round % 2 == 0 { reader.advance() } else { reader.seek(&short_key(&mut random)) };
            while step.is_some() {
                assert!(reader.value.clone().is_none_or(|value| reader.bytes(value).len() < page.len()));
                if !reader.has_next() {
                    break;
                }
                step = reader.advance();
            }
            rejected += usize::from(step.is_none());
        }
        assert!((1_000..19_000).contains(&rejected), "{rejected} pages were rejected");
    }
}
