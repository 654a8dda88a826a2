//! A bounded cache of analysed contract code.

use hashlink::LruCache;
use revm::bytecode::Bytecode;
use revm::primitives::B256;
use std::sync::{Mutex, PoisonError};

/// Maximum number of cached contracts. With the largest code, they take about 14 MiB.
const CACHED_CONTRACTS_MAX: usize = 512;

/// Analysed code by hash. An entry depends only on its hash, so the cache is valid for every state.
#[derive(Debug)]
pub(crate) struct CodeCache(Mutex<LruCache<B256, Bytecode>>);

impl Default for CodeCache {
    fn default() -> Self {
        Self(Mutex::new(LruCache::new(CACHED_CONTRACTS_MAX)))
    }
}

impl CodeCache {
    /// Returns the code with this hash, and calls `load` if it is not cached.
    pub(crate) fn get<E>(
        &self,
        hash: B256,
        load: impl FnOnce() -> Result<Vec<u8>, E>,
    ) -> Result<Bytecode, E> {
        let cache = || self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if let Some(code) = cache().get(&hash) {
            return Ok(code.clone());
        }
        // Always legacy code, because EIP-7702 delegations do not exist here (C8).
        let code = Bytecode::new_legacy(load()?.into());
        cache().insert(hash, code.clone());
        Ok(code)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_least_recently_used_code_is_loaded_again() {
        let (cache, hash) = (CodeCache::default(), |n: usize| B256::left_padding_from(&n.to_be_bytes()));
        for n in 0..=CACHED_CONTRACTS_MAX {
            cache.get(hash(n), || Ok::<_, ()>(vec![0])).unwrap();
        }
        assert!(cache.get(hash(1), || Err(())).is_ok());
        assert!(cache.get(hash(0), || Err(())).is_err());
    }
}
