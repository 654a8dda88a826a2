//! Makes sled's cache notice large nodes in time.
//!
//! The cache has 256 shards, and a shard evicts only after every 64th access. Until then, the nodes that were accessed stay in
//! memory without being counted. With values of 16 KiB, that is over 250 MiB beyond the cache's capacity. Reading a large value's
//! key repeatedly fills the batch of its shard, and costs little compared with handling the value.

/// Minimum size in bytes of a value whose key is read repeatedly, to make sled's cache evict in time.
const LARGE_BYTES: usize = 4 * 1024;
/// The number of accesses after which a shard of sled's cache evicts.
const BATCH_ACCESSES: usize = 64;
/// The approximate number of values in one of sled's nodes.
const VALUES_PER_NODE: usize = 8;

/// Makes sled's cache account for a value of size `bytes` that has just been written.
pub(super) fn written(tree: &sled::Tree, key: &[u8], bytes: usize) {
    touch(tree, key, accesses(bytes));
}

/// Iterates over the rows from a key on, and makes sled's cache account for each large value.
///
/// The first row loads a whole node, even if no other row is read. The later ones share the cost of their nodes.
pub(super) fn scan<'a>(
    tree: &'a sled::Tree,
    from: &[u8],
) -> impl Iterator<Item = sled::Result<(sled::IVec, sled::IVec)>> + use<'a> {
    let mut rows_per_node = 1;
    tree.range(from..).inspect(move |row| {
        if let Ok((key, value)) = row {
            touch(tree, key, accesses(value.len()) / rows_per_node);
        }
        rows_per_node = VALUES_PER_NODE;
    })
}

/// Returns the number of extra reads that make sled's cache account for a value of this size. It is a whole
/// batch of accesses for 16 KiB, and proportionally fewer below that.
fn accesses(bytes: usize) -> usize {
    if bytes < LARGE_BYTES { 0 } else { (bytes / 256).min(BATCH_ACCESSES) }
}

fn touch(tree: &sled::Tree, key: &[u8], times: usize) {
    // The caller has just accessed this node, and its next real access reports any failure.
    let _ = (0..times).try_for_each(|_| tree.contains_key(key).map(drop));
}

#[cfg(test)]
mod tests {
    use super::*;

    const SHARDS: usize = 256;
    /// The distance between two large values, which is more rows than a node can have.
    const STRIDE: usize = 17;

    #[test]
    fn single_reads_of_large_values_leave_one_node_in_each_shard() {
        let directory = tempfile::tempdir().unwrap();
        let config = sled::Config::new().path(directory.path()).cache_capacity(SHARDS as u64);
        let tree = config.flush_every_ms(None).open().unwrap();
        let keys: Vec<_> = (0..4 * SHARDS * STRIDE).map(usize::to_be_bytes).collect();
        for (place, key) in keys.iter().enumerate() {
            let bytes = if place.is_multiple_of(STRIDE) { 16 * 1024 } else { 1 };
            tree.insert(key, vec![0; bytes]).unwrap();
        }
        let cached_after = |read: &dyn Fn(&[u8]) -> sled::IVec| {
            let large: Vec<_> = keys.iter().step_by(STRIDE).map(|key| (key, read(key))).collect();
            // A value keeps its address for as long as its node is cached.
            let address = |key: &[u8]| tree.get(key).unwrap().unwrap().as_ptr();
            large.iter().filter(|(key, value)| address(*key) == value.as_ptr()).count()
        };
        assert!(cached_after(&|key| tree.get(key).unwrap().unwrap()) > 2 * SHARDS, "sled alone keeps more");
        assert!(cached_after(&|key| scan(&tree, key).next().unwrap().unwrap().1) <= SHARDS);
    }
}
