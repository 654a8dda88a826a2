//! Hashes several pairs of digests at once with BLAKE3, for the inner nodes of Merkle trees.
//!
//! A pair fills exactly one BLAKE3 block, so most of the cost of hashing it is the overhead around
//! the compression function. The `blake3` crate can compress up to 16 blocks in parallel, but only
//! through an unstable module. Its version is therefore pinned, and tests compare the result with
//! `blake3::keyed_hash`. Hashing a node with 16 children this way takes a third of the time of
//! hashing it pair by pair.

use blake3::IncrementCounter;
use blake3::platform::Platform;

/// A 32-byte BLAKE3 hash or key.
type Digest = [u8; 32];
/// One 64-byte BLAKE3 input block, which holds two concatenated digests.
pub(crate) type Block = [u8; 64];

/// The BLAKE3 flag for the first block of a chunk. The BLAKE3 paper lists all flags in §2.3, table 3.
const CHUNK_START: u8 = 1 << 0;
const CHUNK_END: u8 = 1 << 1;
const ROOT: u8 = 1 << 3;
const KEYED_HASH: u8 = 1 << 4;

/// Converts a key into the eight words with which the BLAKE3 compression function starts.
pub(crate) const fn key_words(key: &Digest) -> [u32; 8] {
    let mut words = [0; 8];
    let mut i = 0;
    while i < 8 {
        words[i] = u32::from_le_bytes([key[4 * i], key[4 * i + 1], key[4 * i + 2], key[4 * i + 3]]);
        i += 1;
    }
    words
}

/// Returns the keyed BLAKE3 hash of each block. Each block is hashed as a separate 64-byte message.
pub(crate) fn keyed_hashes<const N: usize>(key: &[u32; 8], blocks: &[Block; N]) -> [Digest; N] {
    let mut digests = [[0; 32]; N];
    let inputs = blocks.each_ref();
    let start = CHUNK_START;
    let end = CHUNK_END | ROOT;
    let out = digests.as_flattened_mut();
    Platform::detect().hash_many(&inputs, key, 0, IncrementCounter::No, KEYED_HASH, start, end, out);
    digests
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::array::from_fn;

    fn agree<const N: usize>(key: Digest) {
        let blocks: [Block; N] = from_fn(|n| from_fn(|i| (i * 7 + n * 31 + usize::from(key[0])) as u8));
        let singly = blocks.map(|block| *blake3::keyed_hash(&key, &block).as_bytes());
        assert_eq!(keyed_hashes(&key_words(&key), &blocks), singly);
    }

    #[test]
    fn side_by_side_is_the_keyed_hash_of_each() {
        for seed in 0..64 {
            let key = from_fn(|i| (i as u8).wrapping_mul(29) ^ seed);
            agree::<1>(key);
            agree::<2>(key);
            agree::<3>(key);
            agree::<4>(key);
            agree::<8>(key);
            agree::<16>(key);
        }
    }
}
