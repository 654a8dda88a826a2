//! Finds the copies of each block in uncompressed journals, as `docs/reference/formats.md` describes them.

use crate::Result;
use crate::world::files::list;
use crate::world::node::Node;
use crate::world::timeline::count;
use quorate_types::codec::decode;
use quorate_types::{Block, BlockHash, Height};
use std::collections::BTreeMap;
use std::fs;
use std::ops::Range;
use std::path::{Path, PathBuf};

const SEGMENT_HEADER_BYTES: usize = 512;
const RECORD_HEADER_BYTES: usize = 48;
/// The kind of a record with a block.
const BODY: u8 = 1;
/// The kind of a record with further state changes. All other kinds are commits.
const CHANGES: u8 = 3;
/// The place of the block's hash in a commit.
const COMMITTED_HASH: Range<usize> = 8..40;
/// The place of the certificate's height in a commit.
const CERTIFIED_HEIGHT: Range<usize> = 72..80;

/// The intact copies of all blocks. The default has none, so it lets any file be damaged.
#[derive(Default)]
pub(super) struct Copies(Vec<Replica>);

/// A block's body on one node, alone or with its commit.
struct Replica {
    block: BlockHash,
    /// The height of the commit's certificate. A later one makes the proof too long to repair an earlier one's place.
    certified_at: Option<Height>,
    segments: Vec<PathBuf>,
}

impl Copies {
    /// Reads the journals of the nodes.
    pub(super) fn find(nodes: &[&Node]) -> Result<Self> {
        let mut replicas = Vec::new();
        for node in nodes {
            let mut bodies = BTreeMap::new();
            let files = list(&node.home.join("data/journal/chain"));
            for segment in files.iter().filter(|path| path.extension().is_some_and(|end| end == "journal")) {
                for (kind, payload) in records(&fs::read(segment)?) {
                    if kind == BODY {
                        let Ok(block) = decode::<Block>(payload).map(|block| block.hash()) else { continue };
                        bodies.insert(block, segment);
                        replicas.push(Replica { block, certified_at: None, segments: vec![segment.clone()] });
                    } else if kind != CHANGES {
                        let block = decode(&payload[COMMITTED_HASH])?;
                        let Some(body) = bodies.get(&block) else { continue };
                        let segments = vec![(*body).clone(), segment.clone()];
                        replicas.push(Replica {
                            block,
                            certified_at: Some(decode(&payload[CERTIFIED_HEIGHT])?),
                            segments,
                        });
                    }
                }
            }
        }
        Ok(Self(replicas))
    }

    /// Returns the copies that an archive has, which no damage reaches. It lacks the blocks that are only prepared.
    pub(super) fn exported(mut self) -> Self {
        self.0.retain(|replica| replica.certified_at.is_some());
        self.0.iter_mut().for_each(|replica| replica.segments.clear());
        self
    }

    /// Adds further copies.
    pub(super) fn extend(&mut self, others: Self) {
        self.0.extend(others.0);
    }

    /// Forgets the copies in a file or directory, unless one of them is the last. Returns whether it has done so.
    pub(super) fn give_up(&mut self, path: &Path) -> bool {
        let is_lost = |replica: &Replica| replica.segments.iter().any(|segment| segment.starts_with(path));
        let has_substitute = |lost| self.0.iter().any(|other| other.can_replace(lost) && !is_lost(other));
        let is_spare = self.0.iter().filter(|replica| is_lost(replica)).all(has_substitute);
        if is_spare {
            self.0.retain(|replica| !is_lost(replica));
        } else {
            count("damage: spared a last copy");
        }
        is_spare
    }
}

impl Replica {
    fn can_replace(&self, other: &Self) -> bool {
        let is_proven_by = |height| self.certified_at.is_some_and(|own| own <= height);
        self.block == other.block && other.certified_at.is_none_or(is_proven_by)
    }
}

/// Returns the kind and the payload of each record in a segment.
fn records(segment: &[u8]) -> impl Iterator<Item = (u8, &[u8])> {
    let mut start = SEGMENT_HEADER_BYTES;
    std::iter::from_fn(move || {
        let (header, rest) = segment.get(start..)?.split_at_checked(RECORD_HEADER_BYTES)?;
        let length = u32::from_le_bytes(*header.strip_prefix(b"QREC")?.first_chunk()?) as usize;
        start += RECORD_HEADER_BYTES + length.next_multiple_of(8);
        Some((header[24], rest.get(..length)?))
    })
}
