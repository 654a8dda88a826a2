//! A list that is allocated in chunks.
//!
//! A large `Vec` briefly needs its memory twice when it grows, and keeps that memory when it shrinks. This list does neither,
//! so a cache can be resized while the node runs.

use std::ops::{Index, IndexMut};

/// The number of items in a full chunk.
const CHUNK_ITEMS: usize = 1_024;

/// A list that is allocated in chunks. Every chunk except the last one is full, and no chunk is empty.
pub(super) struct Slots<T>(Vec<Vec<T>>);

impl<T> Slots<T> {
    pub(super) const fn new() -> Self {
        Self(Vec::new())
    }

    pub(super) fn len(&self) -> usize {
        self.0.last().map_or(0, |last| (self.0.len() - 1) * CHUNK_ITEMS + last.len())
    }

    pub(super) const fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    pub(super) fn get(&self, at: usize) -> Option<&T> {
        self.0.get(at / CHUNK_ITEMS)?.get(at % CHUNK_ITEMS)
    }

    pub(super) fn push(&mut self, item: T) {
        match self.0.last_mut() {
            Some(last) if last.len() < CHUNK_ITEMS => last.push(item),
            _ => self.0.push(vec![item]),
        }
    }

    /// Removes an item, and moves the last item to its position. Returns `None` if the list is empty.
    pub(super) fn swap_remove(&mut self, at: usize) -> Option<T> {
        let last = self.0.last_mut()?.pop()?;
        self.0.pop_if(|chunk| chunk.is_empty());
        Some(if at == self.len() { last } else { std::mem::replace(&mut self[at], last) })
    }
}

impl<T> Index<usize> for Slots<T> {
    type Output = T;

    fn index(&self, at: usize) -> &T {
        &self.0[at / CHUNK_ITEMS][at % CHUNK_ITEMS]
    }
}

impl<T> IndexMut<usize> for Slots<T> {
    fn index_mut(&mut self, at: usize) -> &mut T {
        &mut self.0[at / CHUNK_ITEMS][at % CHUNK_ITEMS]
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_behaves_like_a_vector_and_releases_empty_chunks() {
        let mut slots = Slots::new();
        let mut model = Vec::from_iter(0..3 * CHUNK_ITEMS + 1);
        for item in &model {
            slots.push(*item);
        }
        while !model.is_empty() {
            assert_eq!((slots.len(), slots.0.len()), (model.len(), model.len().div_ceil(CHUNK_ITEMS)));
            let at = 7_919 % model.len();
            assert_eq!(slots.swap_remove(at), Some(model.swap_remove(at)));
            assert_eq!(slots.get(at), model.get(at));
        }
        assert!(slots.is_empty() && slots.swap_remove(0).is_none());
    }
}
