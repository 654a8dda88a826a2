//! The hash of its metadata that solc appends to a contract's code.
//!
//! The code ends with a CBOR map, followed by the map's length in two bytes. Its entry `ipfs` is the IPFS hash of the
//! metadata. The EVM never checks this trailer, so a deployer can append any hash to any code.

use sha2::{Digest, Sha256};
use std::ops::Range;

/// The size of the blocks into which IPFS splits a file.
const BLOCK_BYTES: usize = 256 * 1024;

/// The result of comparing metadata with the trailer of a contract's code.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum HashCheck {
    /// The code carries the hash of this metadata. That does not show that the sources compile to the code.
    Matches,
    /// The code carries the hash of other metadata.
    Differs,
    /// The code has no trailer, or the trailer has no IPFS hash.
    NoHash,
}

/// Compares the hash of `metadata` with the one at the end of `code`.
#[must_use]
pub fn check_hash(code: &[u8], metadata: &str) -> HashCheck {
    match parse(code).and_then(|trailer| trailer.hash) {
        Some(hash) if hash == ipfs_hash(metadata.as_bytes()) => HashCheck::Matches,
        Some(_) => HashCheck::Differs,
        None => HashCheck::NoHash,
    }
}

/// The parts of solc's CBOR trailer at the end of a contract's code that can differ between builds of the
/// same program.
#[derive(Default)]
pub(super) struct Trailer<'a> {
    /// The IPFS hash of the metadata, if the trailer has one.
    pub(super) hash: Option<&'a [u8]>,
    /// The positions in the code of the metadata's digest and of the compiler's version.
    pub(super) variable: Vec<Range<usize>>,
}

/// Parses the trailer at the end of `code`. Returns `None` if there is none.
pub(super) fn parse(code: &[u8]) -> Option<Trailer<'_>> {
    let (rest, length) = code.split_last_chunk()?;
    let cbor = &rest[rest.len().checked_sub(u16::from_be_bytes(*length).into())?..];
    // In CBOR, the byte 0xa0 + n starts a map with n entries, for n up to 23.
    let (&map, mut fields) = cbor.split_first().filter(|(map, _)| matches!(map, 0xa1..=0xb7))?;
    let mut trailer = Trailer::default();
    for _ in 0xa0..map {
        let name = item(&mut fields)?;
        let value = item(&mut fields)?;
        if name == b"ipfs" {
            trailer.hash = Some(value);
        }
        // An IPFS multihash has a prefix of 2 bytes, `bzzr0` and `bzzr1` are older Swarm hashes, and `solc` is the version.
        let variable_bytes = match (name, value.len()) {
            (b"ipfs", 34) | (b"bzzr0" | b"bzzr1", 32) => 32,
            (b"solc", 3) => 3,
            _ => continue,
        };
        let end = rest.len() - fields.len();
        trailer.variable.push(end - variable_bytes..end);
    }
    fields.is_empty().then_some(trailer)
}

/// Takes a short string, a short byte string or a boolean from the start of `cbor`. Solc writes no other types.
fn item<'a>(cbor: &mut &'a [u8]) -> Option<&'a [u8]> {
    let length = match *cbor.split_off_first()? {
        // A byte string or a text with its length in the low five bits, then one with its length in the next byte, then
        // `false` and `true`.
        first @ (0x40..=0x57 | 0x60..=0x77) => first & 0x1f,
        0x58 | 0x78 => *cbor.split_off_first()?,
        0xf4 | 0xf5 => 0,
        _ => return None,
    };
    cbor.split_off(..usize::from(length))
}

/// Returns the multihash that `ipfs add` and solc compute for a file of up to 43 MiB.
#[must_use]
pub fn ipfs_hash(file: &[u8]) -> Vec<u8> {
    if file.len() <= BLOCK_BYTES {
        return multihash(&leaf(file));
    }
    // The root node has a link (field 2) to each block, with its hash, an empty name and its encoded size. Its data (field
    // 1) is a UnixFS file with the total size and the size (field 4) of each block.
    let mut node = Vec::new();
    let mut sizes = [number(1, 2), number(3, file.len())].concat();
    for block in file.chunks(BLOCK_BYTES) {
        let child = leaf(block);
        node.extend(field(
            2,
            &[field(1, &multihash(&child)), field(2, &[]), number(3, child.len())].concat(),
        ));
        sizes.extend(number(4, block.len()));
    }
    node.extend(field(1, &sizes));
    multihash(&node)
}

/// Encodes one block as a UnixFS file within a DAG-PB node. Both formats use Protocol Buffers. The fields of a UnixFS file
/// are its type (1, with the value 2), its data (2) and its size (3).
fn leaf(block: &[u8]) -> Vec<u8> {
    let data = if block.is_empty() { Vec::new() } else { field(2, block) };
    field(1, &[number(1, 2), data, number(3, block.len())].concat())
}

/// Returns the SHA-256 hash after its multihash prefix, which has the code of the algorithm and the length.
fn multihash(node: &[u8]) -> Vec<u8> {
    [&[0x12, 0x20], &Sha256::digest(node)[..]].concat()
}

/// Encodes a Protocol Buffers field of the wire type 0, a varint.
fn number(tag: u8, mut value: usize) -> Vec<u8> {
    let mut bytes = vec![tag << 3];
    while value >= 0x80 {
        bytes.push(value as u8 | 0x80);
        value >>= 7;
    }
    bytes.push(value as u8);
    bytes
}

/// Encodes a Protocol Buffers field of the wire type 2, which is a length followed by that many bytes.
fn field(tag: u8, contents: &[u8]) -> Vec<u8> {
    let mut bytes = number(tag, contents.len());
    bytes[0] |= 2;
    bytes.extend_from_slice(contents);
    bytes
}
