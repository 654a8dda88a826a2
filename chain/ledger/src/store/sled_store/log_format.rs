//! Decoding of sled's log and of its snapshot, as far as they show which blobs (files of large records) each
//! page consists of.
//!
//! The encodings are those of `serialization.rs` and `pagecache/logger.rs` in sled 0.34.7. sled's own log iterator is not
//! used, because it reads every blob that it passes.

/// Size of a segment of the log, which is sled's default.
pub(super) const SEGMENT_BYTES: u64 = 512 * 1024;
/// Size of a segment's header.
pub(super) const SEGMENT_HEADER_BYTES: u64 = sled::SEG_HEADER_LEN as u64;

/// A change of one of sled's pages.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Record {
    pub(super) page: u64,
    /// Whether the record replaces or frees the whole page. Otherwise it is appended to the page's earlier records.
    pub(super) replaces: bool,
    /// The name of the blob that holds the record's content, if it is too large for the log.
    pub(super) blob: Option<u64>,
}

fn fixed<const N: usize>(bytes: &mut &[u8]) -> Option<[u8; N]> {
    bytes.split_off(..N)?.try_into().ok()
}

/// Reads sled's variable-length integer, whose first byte either is the value or selects how many bytes follow.
fn varint(bytes: &mut &[u8]) -> Option<u64> {
    let [first] = fixed(bytes)?.map(u64::from);
    Some(match first {
        0..=240 => first,
        241..=248 => 240 + 256 * (first - 241) + u64::from(fixed::<1>(bytes)?[0]),
        249 => 2_288 + u64::from(u16::from_be_bytes(fixed(bytes)?)),
        _ => {
            let digits = bytes.split_off(..first as usize - 247)?;
            digits.iter().rev().fold(0, |number, digit| number << 8 | u64::from(*digit))
        }
    })
}

/// Decodes `bytes`, which are sled's log from the position `from` up to at most the end of that segment.
/// Returns `None` if a record is invalid or belongs to another segment.
pub(super) fn decode_log(mut bytes: &[u8], from: u64) -> Option<Vec<Record>> {
    let beyond = (SEGMENT_BYTES - from % SEGMENT_BYTES).checked_sub(bytes.len() as u64)?;
    let mut records = Vec::new();
    // sled leaves the end of a segment empty if the longest header would not fit.
    while !bytes.is_empty() && bytes.len() as u64 + beyond >= sled::MAX_MSG_HEADER_LEN as u64 {
        let checksum = u32::from_le_bytes(fixed(&mut bytes)?);
        let header = bytes;
        let [kind] = fixed(&mut bytes)?;
        let length = varint(&mut bytes)?;
        let segment = varint(&mut bytes)?;
        let page = varint(&mut bytes)?;
        let header = &header[..header.len() - bytes.len()];
        let mut body = bytes.split_off(..usize::try_from(length).ok()?)?;
        let mut hasher = crc32fast::Hasher::new();
        hasher.update(body);
        hasher.update(header);
        if !hasher.finalize() != checksum || segment != from / SEGMENT_BYTES {
            return None;
        }
        // The numbers and names are those of sled's `MessageKind`.
        let (replaces, is_blob) = match kind {
            // Canceled, BatchManifest
            1 | 3 => continue,
            // Cap, which pads the segment
            2 => break,
            // Free, Counter, InlineMeta, InlineNode
            4..=6 | 8 => (true, false),
            // BlobMeta, BlobNode
            7 | 9 => (true, true),
            // InlineLink
            10 => (false, false),
            // BlobLink
            11 => (false, true),
            _ => return None,
        };
        let blob = if is_blob { Some(u64::from_le_bytes(fixed(&mut body)?)) } else { None };
        records.push(Record { page, replaces, blob });
    }
    Some(records)
}

/// The page table that sled saves when it opens.
#[derive(Debug, Default, PartialEq, Eq)]
pub(super) struct Snapshot {
    /// The first position of the log that the snapshot does not include.
    pub(super) end: u64,
    /// Each blob (file of a large log record) that sled needs, as a pair of its page id and its file name.
    pub(super) blobs: Vec<(u64, u64)>,
}

/// Decodes a snapshot file, or returns `None` if it is invalid.
pub(super) fn decode_snapshot(file: &[u8]) -> Option<Snapshot> {
    let (rest, checksum) = file.split_last_chunk()?;
    let (mut bytes, _length) = rest.split_last_chunk::<8>()?;
    // Unlike the checksum of a record, sled does not invert this one.
    if crc32fast::hash(bytes) != u32::from_le_bytes(*checksum) {
        return None;
    }
    let bytes = &mut bytes;
    // An optional position is stored plus one.
    let end = u64::from_le_bytes(fixed(bytes)?).saturating_sub(1);
    let _active_segment = varint(bytes)?;
    let mut blobs = Vec::new();
    for page in 0.. {
        let Some([records]) = fixed(bytes) else { break };
        // A free page has the count 0, and one record without a size.
        for _ in 0..records.max(1) {
            let _position = fixed::<8>(bytes)?;
            let [is_blob] = fixed(bytes).filter(|[tag]| *tag <= 1)?;
            let _offset = varint(bytes)?;
            if is_blob == 1 {
                blobs.push((page, u64::from_le_bytes(fixed(bytes)?)));
            }
            if records > 0 {
                let _size = varint(bytes)?;
            }
        }
    }
    Some(Snapshot { end, blobs })
}

/// Passes a fuzzer's bytes to the decoders of sled's log and of its snapshot, to the second with a valid
/// checksum.
#[cfg(debug_assertions)]
pub(crate) fn decode_sled_files(bytes: &[u8]) {
    drop(decode_log(bytes, SEGMENT_HEADER_BYTES));
    drop(decode_snapshot(&[bytes, &[0; 8], &crc32fast::hash(bytes).to_le_bytes()].concat()));
}
