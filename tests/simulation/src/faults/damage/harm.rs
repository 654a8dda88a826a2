//! One piece of damage to a file or a directory.

use super::copies::Copies;
use crate::plan::Choose;
use crate::world::files::list;
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, note};
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

const JOURNAL: &str = "data/journal/chain";
pub(crate) const SNAPSHOTS: &str = "data/journal/chain/bases";
const SLED: &str = "data/state/sled";
const INDEXES: &str = "data/state/runs";
const STORE: &str = "data/state";
const HISTORY: &str = "data/history";
const SECTOR_BYTES: usize = 512;
/// The start of a file in which its header's fields are.
const HEADER_BYTES: usize = 128;

/// Damage to a directory, or to a random file directly in it.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Harm {
    pub(super) node: String,
    kind: Kind,
    directory: String,
    /// An extension. If it is set, all files that have it are damaged.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    every: Option<String>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    FlippedBit,
    FlippedHeader,
    ZeroedSector,
    TruncatedFile,
    DeletedFile,
    DeletedDirectory,
}

impl Harm {
    fn new(node: &str, kind: Kind, directory: &str) -> Self {
        Self { node: node.to_owned(), kind, directory: directory.to_owned(), every: None }
    }

    pub(super) fn generate(random: &mut Random, node: &str, is_stopped: bool) -> Self {
        if is_stopped && random.chance(0.15) {
            let directory = random.pick(&[JOURNAL, JOURNAL, STORE, SLED, INDEXES, HISTORY]);
            return Self::new(node, Kind::DeletedDirectory, directory);
        }
        let others = [SNAPSHOTS, SNAPSHOTS, SLED, SLED, INDEXES, INDEXES, STORE, HISTORY, "data"];
        let directory = if random.chance(0.45) { JOURNAL } else { random.pick(&others) };
        let coarse = [Kind::FlippedHeader, Kind::ZeroedSector, Kind::TruncatedFile, Kind::DeletedFile];
        let kind = if random.chance(0.5) { Kind::FlippedBit } else { random.pick(&coarse) };
        Self::new(node, kind, directory)
    }

    /// Returns the loss of a stopped node's store, together with damage to the files from which it is rebuilt.
    pub(super) fn to_store_and_sources(random: &mut Random, node: &str) -> [Self; 2] {
        let snapshots =
            Self { every: Some("base".to_owned()), ..Self::new(node, Kind::FlippedBit, SNAPSHOTS) };
        let segment = Self::new(node, random.pick(&[Kind::FlippedBit, Kind::FlippedHeader]), JOURNAL);
        [Self::new(node, Kind::DeletedDirectory, STORE), random.pick(&[snapshots, segment])]
    }

    /// Returns a flipped bit in one of the node's journal segments.
    pub(crate) fn to_journal(node: &str) -> Self {
        Self::new(node, Kind::FlippedBit, JOURNAL)
    }

    /// Returns a flipped bit in the node's database.
    pub(crate) fn to_store(node: &str) -> Self {
        Self::new(node, Kind::FlippedBit, SLED)
    }

    pub(super) fn is_to_snapshots(&self) -> bool {
        self.directory == SNAPSHOTS
    }

    /// Damages a node whose blocks the archive node has too.
    pub(crate) fn inflict_on_copy(&self, node: &Node, random: &mut Random) {
        self.inflict(node, &mut Copies::default(), random);
    }

    /// Damages the targets, as far as `copies` can spare them.
    pub(super) fn inflict(&self, node: &Node, copies: &mut Copies, random: &mut Random) {
        let spare = random.shuffled(self.targets(node)).into_iter().filter(|path| copies.give_up(path));
        for path in spare.take(if self.every.is_some() { usize::MAX } else { 1 }) {
            self.damage(node, &path, random);
        }
    }

    fn damage(&self, node: &Node, path: &Path, random: &mut Random) {
        let _suffering = node.suffer(Fault::damage_to(path));
        let name = path.strip_prefix(&node.home).unwrap_or(path).display();
        // A running node may have removed the file, and a full disk may refuse the write.
        match self.change(path, random) {
            Ok(offset) => {
                note(format_args!("{} suffers {:?} at {name}:{offset}", node.name, self.kind));
                count(format_args!("damage: {:?}", self.kind));
                count(format_args!("damage: in {}", self.directory));
            }
            Err(error) => note(format_args!("cannot damage {name} on {}: {error}", node.name)),
        }
    }

    fn targets(&self, node: &Node) -> Vec<PathBuf> {
        let directory = node.home.join(&self.directory);
        if self.kind == Kind::DeletedDirectory {
            return vec![directory];
        }
        // No peer can repair the other files in `data`, such as the webhooks' cursors.
        if self.directory == "data" {
            return vec![directory.join("chain")];
        }
        let has_contents =
            |path: &PathBuf| path.metadata().is_ok_and(|file| file.is_file() && file.len() > 0);
        let is_meant =
            |path: &PathBuf| self.every.as_ref().is_none_or(|end| path.extension() == Some(end.as_ref()));
        list(&directory).into_iter().filter(has_contents).filter(is_meant).collect()
    }

    /// Makes the change durably, and returns its offset.
    fn change(&self, path: &Path, random: &mut Random) -> io::Result<usize> {
        if matches!(self.kind, Kind::DeletedFile | Kind::DeletedDirectory) {
            if path.is_dir() { fs::remove_dir_all(path) } else { fs::remove_file(path) }?;
            File::open(path.parent().unwrap_or(path))?.sync_all()?;
            return Ok(0);
        }
        let file = File::options().write(true).open(path)?;
        let bytes = fs::read(path)?;
        let length = if self.kind == Kind::FlippedHeader { HEADER_BYTES } else { used_length(&bytes) };
        let offset = random.index(length);
        let byte = bytes.get(offset).ok_or(io::ErrorKind::UnexpectedEof)?;
        match self.kind {
            Kind::TruncatedFile => file.set_len(offset as u64)?,
            Kind::ZeroedSector => {
                let start = offset - offset % SECTOR_BYTES;
                file.write_all_at(&vec![0; SECTOR_BYTES.min(bytes.len() - start)], start as u64)?;
            }
            _ => file.write_all_at(&[byte ^ (1 << random.below(8))], offset as u64)?,
        }
        file.sync_all()?;
        Ok(offset)
    }
}

/// Changes every copy of a text in the database of a stopped node.
pub(crate) fn corrupt_value(node: &Node, text: &str) {
    let _suffering = node.suffer(Fault::StoreDamage);
    let database = node.home.join(SLED);
    for path in list(&database).into_iter().chain(list(&database.join("blobs"))).filter(|path| path.is_file())
    {
        match flip_copies(&path, text.as_bytes()) {
            Ok(0) => {}
            Ok(copies) => {
                note(format_args!("{copies} copies of {text:?} are corrupted in {}", path.display()));
                count("damage: a value in the state");
            }
            Err(error) => note(format_args!("cannot damage {}: {error}", path.display())),
        }
    }
}

/// Durably flips the first bit of every copy of a text in a file, and returns their number.
fn flip_copies(path: &Path, text: &[u8]) -> io::Result<usize> {
    let file = File::options().write(true).open(path)?;
    let bytes = fs::read(path)?;
    let offsets: Vec<_> = (0..bytes.len()).filter(|offset| bytes[*offset..].starts_with(text)).collect();
    for offset in &offsets {
        file.write_all_at(&[bytes[*offset] ^ 1], *offset as u64)?;
    }
    file.sync_all()?;
    Ok(offsets.len())
}

/// Returns the length without the preallocated sectors at the end.
fn used_length(bytes: &[u8]) -> usize {
    let last = bytes.chunks(SECTOR_BYTES).rposition(|sector| sector != [0; SECTOR_BYTES]);
    last.map_or(0, |last| bytes.len().min((last + 1) * SECTOR_BYTES))
}
