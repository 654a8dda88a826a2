//! [`Merged`], which reads several cursors as one.

use super::cursor::Cursor;
use std::cmp::Ordering;

/// Returns the first 16 bytes of a key, padded with zeros. Keys with different prefixes are ordered like their prefixes.
#[inline]
fn prefix(key: &[u8]) -> u128 {
    let padded = || std::array::from_fn(|at| key.get(at).copied().unwrap_or(0));
    u128::from_be_bytes(key.first_chunk().copied().unwrap_or_else(padded))
}

/// The entries of several cursors in key order. Of equal keys, only the entry of the newest cursor is returned.
#[derive(Debug)]
pub struct Merged<C> {
    /// The cursors, oldest first.
    cursors: Vec<C>,
    reverse: bool,
    /// The key prefix and the index of each unfinished cursor. Their keys differ, and the current one is the last.
    queue: Vec<(u128, usize)>,
}

impl<C: Cursor> Merged<C> {
    /// Combines cursors that are ordered from oldest to newest, and that all move in the given direction.
    pub fn new(cursors: Vec<C>, reverse: bool) -> Result<Self, C::Error> {
        let mut merged = Self { queue: Vec::with_capacity(cursors.len()), cursors, reverse };
        (0..merged.cursors.len()).try_for_each(|index| merged.enqueue(index))?;
        Ok(merged)
    }

    /// Returns the current key and value, or `None` after the last entry.
    pub fn entry(&self) -> Option<(&[u8], Option<&[u8]>)> {
        let cursor = &self.cursors[self.queue.last()?.1];
        Some((cursor.key()?, cursor.value()))
    }

    /// Moves to the next entry, if there is a current one.
    pub fn advance(&mut self) -> Result<(), C::Error> {
        let Some((_, index)) = self.queue.pop() else { return Ok(()) };
        self.cursors[index].advance()?;
        self.enqueue(index)
    }

    /// Inserts a cursor into the queue. If another cursor is at the same key, the older of the two advances and is inserted again.
    fn enqueue(&mut self, mut index: usize) -> Result<(), C::Error> {
        while let Some(key) = self.cursors[index].key() {
            let prefix = prefix(key);
            let compare = |(other_prefix, other): &(u128, usize)| {
                let order = prefix.cmp(other_prefix).then_with(|| Some(key).cmp(&self.cursors[*other].key()));
                if self.reverse { order.reverse() } else { order }
            };
            // Consecutive entries often come from the same cursor.
            if self.queue.last().is_none_or(|next| compare(next) == Ordering::Less) {
                self.queue.push((prefix, index));
                break;
            }
            match self.queue.binary_search_by(compare) {
                Err(at) => {
                    self.queue.insert(at, (prefix, index));
                    break;
                }
                Ok(at) => {
                    let other = self.queue[at].1;
                    self.queue[at].1 = index.max(other);
                    index = index.min(other);
                    self.cursors[index].advance()?;
                }
            }
        }
        Ok(())
    }
}
