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
const SNAPSHOTS: &str = "data/journal/chain/bases";
const SLED: &str = "data/state/sled";
const INDEXES: &str = "data/state/runs";
const STORE: &str = "data/state";
const HISTORY: &str = "data/history";
const SECTOR_BYTES: usize = 512;

/// Damage to a directory, or to a random file directly in it.
#[derive(Serialize, Deserialize)]
pub(super) struct Harm {
    pub(super) node: String,
    kind: Kind,
    directory: String,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
enum Kind {
    FlippedBit,
    ZeroedSector,
    TruncatedFile,
    DeletedFile,
    DeletedDirectory,
}

impl Harm {
    pub(super) fn generate(random: &mut Random, node: &str, is_stopped: bool) -> Self {
        let node = node.to_owned();
        // The manual requires a restart if the whole journal is deleted under a running node.
        if is_stopped && random.chance(0.15) {
            let directory = random.pick(&[JOURNAL, JOURNAL, STORE, SLED, INDEXES, HISTORY]).to_owned();
            return Self { node, kind: Kind::DeletedDirectory, directory };
        }
        let others = [SNAPSHOTS, SNAPSHOTS, SLED, SLED, INDEXES, INDEXES, STORE, HISTORY, "data"];
        let directory = if random.chance(0.45) { JOURNAL } else { random.pick(&others) };
        let coarse = [Kind::ZeroedSector, Kind::TruncatedFile, Kind::DeletedFile];
        let kind = if random.chance(0.5) { Kind::FlippedBit } else { random.pick(&coarse) };
        Self { node, kind, directory: directory.to_owned() }
    }

    pub(super) fn is_to_snapshots(&self) -> bool {
        self.directory == SNAPSHOTS
    }

    /// Damages one target that `copies` can spare, if there is one.
    pub(super) fn inflict(&self, node: &Node, copies: &mut Copies, random: &mut Random) {
        let mut targets = random.shuffled(self.targets(node)).into_iter();
        let Some(path) = targets.find(|path| copies.give_up(path)) else { return };
        let _suffering = node.suffer(Fault::damage_to(&path));
        let name = path.strip_prefix(&node.home).unwrap_or(&path).display();
        // A running node may have removed the file, and a full disk may refuse the write.
        match self.change(&path, random) {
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
        list(&directory).into_iter().filter(has_contents).collect()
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
        let offset = random.index(used_length(&bytes));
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

/// Returns the length without the preallocated sectors at the end.
fn used_length(bytes: &[u8]) -> usize {
    let last = bytes.chunks(SECTOR_BYTES).rposition(|sector| sector != [0; SECTOR_BYTES]);
    last.map_or(0, |last| bytes.len().min((last + 1) * SECTOR_BYTES))
}
