//! A bounded cache of analysed contract code.
//!
//! Numbers such as C8 are rules in `docs/internals/contracts.md`.

use hashlink::LruCache;
use parking_lot::Mutex;
use quorate_types::contracts::CODE_BYTES_MAX;
use revm::bytecode::Bytecode;
use revm::primitives::B256;

/// Maximum number of cached contracts.
const CACHED_CONTRACTS_MAX: usize = 512;
/// Maximum total size of the cached code, in bytes. With its analysis, it takes about 14 MiB.
const CACHED_BYTES_MAX: usize = CACHED_CONTRACTS_MAX * CODE_BYTES_MAX;

/// Analysed code by hash. An entry depends only on its hash, so the cache is valid for every state.
#[derive(Debug)]
pub(crate) struct CodeCache(Mutex<CachedCode>);

#[derive(Debug)]
struct CachedCode {
    codes: LruCache<B256, Bytecode>,
    /// The total size of `codes`.
    bytes: usize,
}

impl CachedCode {
    fn insert(&mut self, hash: B256, code: Bytecode) {
        self.bytes += code.original_byte_slice().len();
        // Another thread may have loaded the same code.
        self.bytes -= self.codes.insert(hash, code).map_or(0, |same| same.original_byte_slice().len());
        while (self.codes.len() > CACHED_CONTRACTS_MAX || self.bytes > CACHED_BYTES_MAX)
            && let Some((_, evicted)) = self.codes.remove_lru()
        {
            self.bytes -= evicted.original_byte_slice().len();
        }
    }
}

impl Default for CodeCache {
    fn default() -> Self {
        Self(Mutex::new(CachedCode { codes: LruCache::new_unbounded(), bytes: 0 }))
    }
}

impl CodeCache {
    /// Returns the code with this hash, and calls `load` if it is not cached.
    pub(crate) fn get<E>(
        &self,
        hash: B256,
        load: impl FnOnce() -> Result<Vec<u8>, E>,
    ) -> Result<Bytecode, E> {
        if let Some(code) = self.0.lock().codes.get(&hash) {
            return Ok(code.clone());
        }
        // Always legacy code, because EIP-7702 delegations do not exist here (C8).
        let code = Bytecode::new_legacy(load()?.into());
        self.0.lock().insert(hash, code.clone());
        Ok(code)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_types::contracts::CODE_SETTING_BYTES_MAX;

    #[test]
    fn the_least_recently_used_code_is_loaded_again() {
        let hash = |n: usize| B256::left_padding_from(&n.to_be_bytes());
        let largest = (CACHED_BYTES_MAX / CODE_SETTING_BYTES_MAX, CODE_SETTING_BYTES_MAX);
        for (capacity, bytes) in [(CACHED_CONTRACTS_MAX, 1), largest] {
            let cache = CodeCache::default();
            for n in 0..=capacity {
                cache.get(hash(n), || Ok::<_, ()>(vec![0; bytes])).unwrap();
            }
            assert!(cache.get(hash(1), || Err(())).is_ok());
            assert!(cache.get(hash(0), || Err(())).is_err());
        }
    }
}
