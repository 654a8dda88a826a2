//! Finds a block by the hash that go-ethereum computes from its header (rule C35 in `docs/internals/contracts.md`).
//!
//! That hash cannot be indexed when the block is committed, because the header's `gasLimit` follows the current chain
//! parameters. But a client can compute it only from a header that it has received, so the API remembers the hashes of the
//! headers that it returns. An entry never becomes wrong, because blocks are final.

use hashlink::LruCache;
use parking_lot::Mutex;
use quorate_types::{Height, Word};

/// Maximum number of remembered hashes. They take about 3 MiB.
const COMPUTED_HASHES_MAX: usize = 32_768;

/// The heights of the most recently used headers, by their Ethereum hash.
#[derive(Debug)]
pub(super) struct ComputedHashes(Mutex<LruCache<Word, Height>>);

impl Default for ComputedHashes {
    fn default() -> Self {
        Self(Mutex::new(LruCache::new(COMPUTED_HASHES_MAX)))
    }
}

impl ComputedHashes {
    pub(super) fn remember(&self, hash: Word, height: Height) {
        self.0.lock().insert(hash, height);
    }

    pub(super) fn height_of(&self, hash: Word) -> Option<Height> {
        self.0.lock().get(&hash).copied()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_hash_is_forgotten() {
        let hashes = ComputedHashes::default();
        let hash = |n: u64| Word::from(u128::from(n));
        let last = COMPUTED_HASHES_MAX as u64;
        (0..last).for_each(|n| hashes.remember(hash(n), Height(n)));
        assert_eq!(hashes.height_of(hash(0)), Some(Height(0)));
        hashes.remember(hash(last), Height(last));
        let found = [0, 1, 2, last].map(|n| hashes.height_of(hash(n)));
        assert_eq!(found, [Some(Height(0)), None, Some(Height(2)), Some(Height(last))]);
    }
}
