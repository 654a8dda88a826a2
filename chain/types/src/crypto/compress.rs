//! Hashes many short messages at once with BLAKE3, for the nodes of Merkle trees.
//!
//! A pair of digests fills exactly one BLAKE3 block. The `blake3` crate can compress the blocks of up to 16 messages of one
//! length side by side, but only through an unstable module. Its version is therefore pinned, and tests compare the result
//! with `blake3::keyed_hash`.

use blake3::IncrementCounter;
use blake3::platform::Platform;

/// A 32-byte BLAKE3 hash or key.
type Digest = [u8; 32];
/// One 64-byte BLAKE3 input block, which holds two concatenated digests.
pub(crate) type Block = [u8; 64];

/// The BLAKE3 flag for the first block of a chunk. The BLAKE3 paper lists all flags in §2.3, table 3.
const CHUNK_START: u8 = 1 << 0;
const CHUNK_END: u8 = 1 << 1;
const PARENT: u8 = 1 << 2;
const ROOT: u8 = 1 << 3;
const KEYED_HASH: u8 = 1 << 4;

/// The number of blocks in a full chunk. BLAKE3 hashes each chunk separately, and combines the results in a binary tree.
const CHUNK_BLOCKS: usize = 16;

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

/// Returns the keyed BLAKE3 hash of each message.
///
/// # Panics
/// Panics unless all messages have the same length, from 1 to 32 blocks.
pub(crate) fn keyed_hashes_of_equal_length(key: &[u32; 8], messages: &[&[Block]]) -> Vec<Digest> {
    if messages.first().is_none_or(|message| message.len() <= CHUNK_BLOCKS) {
        return compress(key, messages, 0, [0, CHUNK_START, CHUNK_END | ROOT]);
    }
    let (first, second): (Vec<_>, Vec<_>) =
        messages.iter().map(|message| message.split_at(CHUNK_BLOCKS)).unzip();
    let left = compress(key, &first, 0, [0, CHUNK_START, CHUNK_END]);
    let right = compress(key, &second, 1, [0, CHUNK_START, CHUNK_END]);
    let both: Vec<[Digest; 2]> = left.into_iter().zip(right).map(Into::into).collect();
    let parents: Vec<&[Block]> = both.iter().map(|two| two.as_flattened().as_chunks().0).collect();
    compress(key, &parents, 0, [PARENT | ROOT, 0, 0])
}

/// Compresses inputs of one length, each of which is the chunk with the number `chunk`. The flags are for all blocks, for the
/// first one and for the last one.
fn compress(key: &[u32; 8], inputs: &[&[Block]], chunk: u64, flags: [u8; 3]) -> Vec<Digest> {
    // The library needs the length as a constant.
    macro_rules! for_length {
        ($($blocks:literal)*) => { [$(compress_fixed::<{ 64 * $blocks }>),*] };
    }
    let functions: [_; CHUNK_BLOCKS] = for_length!(1 2 3 4 5 6 7 8 9 10 11 12 13 14 15 16);
    inputs.first().map_or_else(Vec::new, |input| functions[input.len() - 1](key, inputs, chunk, flags))
}

fn compress_fixed<const BYTES: usize>(
    key: &[u32; 8],
    inputs: &[&[Block]],
    chunk: u64,
    [all, start, end]: [u8; 3],
) -> Vec<Digest> {
    let fixed: Vec<&[u8; BYTES]> =
        inputs.iter().filter_map(|input| input.as_flattened().as_array()).collect();
    assert_eq!(fixed.len(), inputs.len(), "all inputs must have the same length");
    let mut digests = vec![[0; 32]; inputs.len()];
    let out = digests.as_flattened_mut();
    Platform::detect().hash_many(&fixed, key, chunk, IncrementCounter::No, KEYED_HASH | all, start, end, out);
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
    fn messages_of_every_length_have_their_keyed_hashes() {
        let key = [7; 32];
        let blocks: Vec<Block> = (0..100).map(|n| from_fn(|i| (i * 7 + n * 31) as u8)).collect();
        for length in 1..=2 * CHUNK_BLOCKS {
            for count in [0, 1, 3, 8, 31] {
                let messages: Vec<_> = blocks.windows(length).take(count).collect();
                let singly =
                    messages.iter().map(|one| *blake3::keyed_hash(&key, one.as_flattened()).as_bytes());
                assert!(singly.eq(keyed_hashes_of_equal_length(&key_words(&key), &messages)), "{length}");
            }
        }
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
