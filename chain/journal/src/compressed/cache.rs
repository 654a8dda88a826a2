//! The most recently used decompressed frames (separately compressed ranges) of a journal's segment files.

use std::collections::VecDeque;
use std::sync::Arc;

use parking_lot::Mutex;

/// Maximum total size of the cached frames, in bytes.
const CACHED_FRAME_BYTES_MAX: usize = 8 * 1024 * 1024;
/// Maximum number of cached frames. Each sequential reader needs only one or two.
const CACHED_FRAMES_MAX: usize = 16;

/// The number of a segment, and the offset of a frame's first byte in the original file.
type Key = (u64, u64);

/// A cache that lets neighbouring records share one decompression. The least recently used frame comes first.
#[derive(Debug, Default)]
pub(crate) struct FrameCache(Mutex<VecDeque<(Key, Arc<Vec<u8>>)>>);

impl FrameCache {
    pub(super) fn get(&self, key: Key) -> Option<Arc<Vec<u8>>> {
        let mut frames = self.0.lock();
        let index = frames.iter().position(|(cached, _)| *cached == key)?;
        let (_, bytes) = frames.remove(index)?;
        frames.push_back((key, Arc::clone(&bytes)));
        Some(bytes)
    }

    pub(super) fn insert(&self, key: Key, bytes: &Arc<Vec<u8>>) {
        let mut frames = self.0.lock();
        frames.retain(|(cached, _)| *cached != key);
        frames.push_back((key, Arc::clone(bytes)));
        while frames.len() > CACHED_FRAMES_MAX
            || frames.iter().map(|(_, bytes)| bytes.len()).sum::<usize>() > CACHED_FRAME_BYTES_MAX
        {
            frames.pop_front();
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_frame_cache_evicts_the_least_recently_used() {
        let cache = FrameCache::default();
        let small = Arc::new(vec![1]);
        (0..CACHED_FRAMES_MAX as u64).for_each(|start| cache.insert((1, start), &small));
        assert!(cache.get((1, 0)).is_some());
        cache.insert((2, 0), &small);
        assert_eq!([0, 1, 2].map(|start| cache.get((1, start)).is_some()), [true, false, true]);

        let half = Arc::new(vec![0; CACHED_FRAME_BYTES_MAX / 2]);
        (0..3).for_each(|start| cache.insert((3, start), &half));
        assert_eq!([0, 1, 2].map(|start| cache.get((3, start)).is_some()), [false, true, true]);
        assert_eq!(cache.get((2, 0)), None);
    }
}
