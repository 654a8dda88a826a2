//! Computes the BLAKE3 digest of a new version without reading the parts of the file that have not changed.
//!
//! BLAKE3 is a Merkle tree. A hidden property of the inode stores the hashes of up to 73 subtrees, which cover all chunks
//! but the last. The property is only a hint: it is used if it leads to the version's digest, and ignored otherwise.

use super::Folder;
use super::content::Content;
use super::read::Version;
use crate::error::Result;
use blake3::hazmat::{
    ChainingValue, HasherExt, Mode, left_subtree_len, merge_subtrees_non_root, merge_subtrees_root,
};
use quorate_rpc_types::folder::{CHUNK_BYTES, Inode, PROPERTIES_BYTES_MAX, Property, digest};
use quorate_types::Digest;
use quorate_types::codec::{Bytes, List, encode};
use std::collections::BTreeMap;

/// The property's name. It is not valid in XML, so WebDAV neither shows nor sets it.
const NAME: &[u8] = b"blake3 subtrees";
/// The file size up to which no subtree hashes are stored, because reading the whole file is cheap.
const FILE_BYTES_MIN: u64 = 4 * CHUNK_BYTES as u64;
/// The equal subtrees have at least this size, and there are at most `SUBTREES` of them.
const SUBTREE_BYTES_MIN: u64 = 128 * 1024;
const SUBTREES: u64 = 64;

/// The start and end of a subtree's bytes.
type Span = (u64, u64);
type SubtreeHashes = BTreeMap<Span, ChainingValue>;
type Read<'a> = &'a dyn Fn(Span) -> Result<Vec<u8>>;

/// Returns the byte ranges of the BLAKE3 subtrees whose hashes are stored for a file. They have equal sizes
/// as far as those fit, followed by ever smaller ones.
fn spans(size: u64) -> Vec<Span> {
    let covered =
        if size <= FILE_BYTES_MIN { 0 } else { (size - 1) / CHUNK_BYTES as u64 * CHUNK_BYTES as u64 };
    let mut all = Vec::new();
    let mut start = 0;
    let mut length = size.div_ceil(SUBTREES).next_power_of_two().max(SUBTREE_BYTES_MIN);
    while start < covered {
        while start + length > covered {
            length /= 2;
        }
        all.push((start, start + length));
        start += length;
    }
    all
}

/// Returns the hashes of the two children of a node in the BLAKE3 tree.
fn halves(known: &SubtreeHashes, (start, end): Span, read: Read<'_>) -> Result<[ChainingValue; 2]> {
    let middle = start + left_subtree_len(end - start);
    Ok([subtree(known, (start, middle), read)?, subtree(known, (middle, end), read)?])
}

/// Returns the hash of a subtree. It reads only the bytes that no hash in `known` covers.
fn subtree(known: &SubtreeHashes, (start, end): Span, read: Read<'_>) -> Result<ChainingValue> {
    if let Some(value) = known.get(&(start, end)) {
        return Ok(*value);
    } else if known.range((start, 0)..(end, 0)).any(|((_, inner_end), _)| *inner_end <= end) {
        let [left, right] = halves(known, (start, end), read)?;
        return Ok(merge_subtrees_non_root(&left, &right, Mode::Hash));
    }
    Ok(blake3::Hasher::new().set_input_offset(start).update(&read((start, end))?).finalize_non_root())
}

fn root(known: &SubtreeHashes, size: u64, read: Read<'_>) -> Result<Digest> {
    if known.is_empty() {
        return Ok(digest(&read((0, size))?));
    }
    let [left, right] = halves(known, (0, size), read)?;
    Ok(Digest(*merge_subtrees_root(&left, &right, Mode::Hash).as_bytes()))
}

/// Returns the verified BLAKE3 subtrees of a file version that `content` has not changed.
fn unchanged(folder: &Folder, base: &Version, content: &Content) -> Result<SubtreeHashes> {
    let spans = spans(base.contents.size);
    let (values, rest) = base.tree.as_chunks::<32>();
    let is_unchanged = |(start, end): &Span| content.is_unchanged(*start as usize..*end as usize);
    if values.len() != spans.len() || !rest.is_empty() || !spans.iter().any(is_unchanged) {
        return Ok(SubtreeHashes::new());
    }
    let mut known: SubtreeHashes = spans.into_iter().zip(values.iter().copied()).collect();
    let read = |(start, end): Span| folder.stored(base, start as usize..end as usize, false);
    let is_true = root(&known, base.contents.size, &read)? == base.contents.digest;
    known.retain(|span, _| is_true && is_unchanged(span));
    Ok(known)
}

/// Returns the digest of the content, and the BLAKE3 subtree hashes to store with it.
pub(super) fn compute(folder: &Folder, content: &Content) -> Result<(Digest, Vec<u8>)> {
    let old =
        content.base.as_ref().map(|base| unchanged(folder, base, content)).transpose()?.unwrap_or_default();
    let read = |(start, end): Span| content.read(folder, start, (end - start) as usize, false);
    let new = spans(content.len()).into_iter().map(|span| Ok((span, subtree(&old, span, &read)?)));
    let new = new.collect::<Result<SubtreeHashes>>()?;
    Ok((root(&new, content.len(), &read)?, new.into_values().flatten().collect()))
}

pub(super) fn stored_in(inode: &Inode) -> Vec<u8> {
    inode.properties.iter().find(|one| *one.name == *NAME).map(|one| one.xml.to_vec()).unwrap_or_default()
}

/// Stores the BLAKE3 subtree hashes in an inode's hidden property. They are omitted if the user's properties
/// need the space.
pub(super) fn store_in(inode: &mut Inode, tree: &[u8]) {
    let mut all = inode.properties.to_vec();
    all.retain(|one| *one.name != *NAME);
    if let (false, Ok(name), Ok(xml)) =
        (tree.is_empty(), Bytes::new(NAME.to_vec()), Bytes::new(tree.to_vec()))
    {
        all.push(Property { namespace: Bytes::default(), name, xml });
        if encode(&all).len() > PROPERTIES_BYTES_MAX {
            all.pop();
        }
    }
    inode.properties = List::new(all).unwrap_or_default();
}
