//! One piece of damage to a file or a directory.

use super::limits::Limits;
use crate::plan::Choose;
use crate::world::files::{family, list, walk};
use crate::world::node::Node;
use crate::world::suffering::Fault;
use crate::world::timeline::{count, note};
use crate::world::tokens;
use quorate_kernel::Random;
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::fs::{self, File};
use std::io;
use std::os::unix::fs::FileExt;
use std::path::{Path, PathBuf};

pub(crate) const JOURNAL: &str = "data/journal/chain";
pub(crate) const SNAPSHOTS: &str = "data/journal/chain/bases";
pub(crate) const STORE: &str = "data/state";
const SLED: &str = "data/state/sled";
const SECTOR_BYTES: usize = 512;
/// The start of a file in which its header's fields are.
const HEADER_BYTES: usize = 128;

/// Damage to a random file or directory of a node.
#[derive(Clone, Serialize, Deserialize)]
pub(crate) struct Harm {
    pub(super) node: String,
    kind: Kind,
    /// The file or directory to damage, or the directory that directly contains the file. By default, it can be any.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    path: Option<String>,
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
    fn new(node: &str, kind: Kind, path: &str) -> Self {
        Self { node: node.to_owned(), kind, path: Some(path.to_owned()), every: None }
    }

    pub(super) fn generate(random: &mut Random, node: &str) -> Self {
        let rare = [Kind::FlippedHeader, Kind::ZeroedSector, Kind::TruncatedFile];
        let common = [Kind::FlippedBit, Kind::FlippedBit, Kind::DeletedFile, Kind::DeletedDirectory];
        let kind = if random.chance(0.25) { random.pick(&rare) } else { random.pick(&common) };
        // The journal has the most ways to be repaired.
        let path = random.chance(0.25).then(|| JOURNAL.to_owned());
        Self { node: node.to_owned(), kind, path, every: None }
    }

    /// Returns the loss of a stopped node's store, together with damage to the files from which it is rebuilt.
    pub(super) fn to_store_and_sources(random: &mut Random, node: &str) -> [Self; 2] {
        let snapshots =
            Self { every: Some("base".to_owned()), ..Self::new(node, Kind::FlippedBit, SNAPSHOTS) };
        let segment = Self::new(node, random.pick(&[Kind::FlippedBit, Kind::FlippedHeader]), JOURNAL);
        [Self::new(node, Kind::DeletedDirectory, STORE), random.pick(&[snapshots, segment])]
    }

    /// Returns the loss of a node's tokens.
    pub(super) fn to_tokens(random: &mut Random, node: &str) -> Self {
        Self::new(
            node,
            random.pick(&[Kind::DeletedFile, Kind::DeletedFile, Kind::TruncatedFile]),
            tokens::FILE,
        )
    }

    /// Returns a flipped bit in one of the node's journal segments.
    pub(crate) fn to_journal(node: &str) -> Self {
        Self::new(node, Kind::FlippedBit, JOURNAL)
    }

    /// Returns a flipped bit in the node's database.
    pub(crate) fn to_store(node: &str) -> Self {
        Self::new(node, Kind::FlippedBit, SLED)
    }

    /// Damages the ledger of a node whose blocks the archive node has too.
    pub(crate) fn inflict_on_copy(&self, node: &Node, random: &mut Random) {
        self.inflict(node, &mut Limits::default(), random);
    }

    /// Damages the targets, as far as the limits admit that.
    pub(super) fn inflict(&self, node: &Node, limits: &mut Limits, random: &mut Random) {
        for path in self.targets(node, random) {
            if limits.admit(node, &path) {
                self.damage(node, &path, limits, random);
                if self.every.is_none() {
                    return;
                }
            }
        }
    }

    fn damage(&self, node: &Node, path: &Path, limits: &Limits, random: &mut Random) {
        let files = walk(path);
        let _suffering: Vec<_> =
            files.iter().map(|file| node.suffer_in(file, limits.prepare(node, file))).collect();
        let name = node.relative(path);
        // A running node may have removed the file, and a full disk may refuse the write.
        match self.change(path, random) {
            Ok(offset) => {
                note(format_args!("{} suffers {:?} at {name}:{offset}", node.name, self.kind));
                count(format_args!("damage: {:?}", self.kind));
                count(format_args!("damage: to {}", family(&name)));
            }
            Err(error) => note(format_args!("cannot damage {name} on {}: {error}", node.name)),
        }
    }

    /// Returns the candidates in a random order. Each family of files is as likely to come first, however large it is.
    fn targets(&self, node: &Node, random: &mut Random) -> Vec<PathBuf> {
        let listing = match self.path.as_ref().map(|path| node.home.join(path)) {
            None => walk(&node.home).split_off(1),
            Some(path) if path.is_file() || self.kind == Kind::DeletedDirectory => vec![path],
            Some(directory) => list(&directory),
        };
        let mut families = BTreeMap::<_, Vec<_>>::new();
        for path in random.shuffled(listing).into_iter().filter(|path| self.applies_to(path)) {
            families.entry(family(&node.relative(&path))).or_default().push(path);
        }
        random.shuffled(families.into_values().collect()).concat()
    }

    fn applies_to(&self, path: &Path) -> bool {
        let is_meant = self.every.as_ref().is_none_or(|end| path.extension() == Some(end.as_ref()));
        is_meant
            && path.metadata().is_ok_and(|entry| match self.kind {
                Kind::DeletedDirectory => entry.is_dir(),
                Kind::DeletedFile => entry.is_file(),
                _ => entry.is_file() && entry.len() > 0,
            })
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
        let length = if self.kind == Kind::FlippedHeader {
            HEADER_BYTES.min(bytes.len())
        } else {
            used_length(&bytes)
        };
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
    let database = node.home.join(SLED);
    let _suffering = node.suffer_in(&database, Fault::StoreDamage);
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
