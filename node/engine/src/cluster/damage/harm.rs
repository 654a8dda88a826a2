//! Damages the ledger files of stopped nodes at random.

use borsh::BorshDeserialize;
use quorate_journal::{Corruption, Error, Found, FsDisk, Owner, Position, Survey};
use quorate_types::{BlockHash, ChainId, CommitCertificate, Header, Height};
use rand::rngs::StdRng;
use rand::{RngExt, SeedableRng};
use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};
use std::sync::Arc;

/// The number of faults in each node's data directory.
const FAULTS: usize = 3;
/// The kind of a journal record that holds a block's body.
const BODY: u8 = 1;
/// The kind of a journal record that holds further state changes.
const CHANGES: u8 = 3;

/// Damages all data directories, and describes what it did. Every block keeps a copy with its shortest proof.
pub(super) fn all(directories: &[PathBuf], chain: ChainId, seed: u64) -> Vec<String> {
    let (mut random, mut told) = (StdRng::seed_from_u64(seed), Vec::new());
    let blocks = good_blocks(directories, chain);
    for node in (0..directories.len()).cycle().take(FAULTS * directories.len()) {
        loop {
            let Some((what, originals)) = one(&directories[node], &mut random) else { continue };
            if good_blocks(directories, chain) == blocks {
                told.push(format!("node {node} {what}"));
                break;
            }
            for (path, bytes) in originals {
                fs::create_dir_all(path.parent().unwrap()).unwrap();
                fs::write(path, bytes).unwrap();
            }
        }
    }
    told
}

/// The paths and contents of files.
type Files = Vec<(PathBuf, Vec<u8>)>;

/// Applies one fault. Returns its description and the affected files as they were, or `None` if it has no target.
fn one(data: &Path, random: &mut StdRng) -> Option<(String, Files)> {
    let (target, is_whole) = match random.random_range(0..20) {
        0 => ("journal/chain", true),
        1 => ("state", true),
        // The only file in the data directory itself is `chain`.
        2 => ("", false),
        3 => ("state", false),
        4..=6 => ("state/sled", false),
        7 | 8 => ("state/runs", false),
        9 | 10 => ("journal/chain/bases", false),
        _ => ("journal/chain", false),
    };
    let mut files = files(&data.join(target), is_whole);
    if is_whole {
        // The directory may be gone already.
        let _ = fs::remove_dir_all(data.join(target));
        return Some((format!("loses {target}"), files));
    }
    files.retain(|(_, bytes)| !bytes.is_empty());
    let index = (!files.is_empty()).then(|| random.random_range(0..files.len()))?;
    let (path, original) = files.swap_remove(index);
    let used = original.iter().rposition(|byte| *byte != 0).unwrap_or(0) + 1;
    let name = path.strip_prefix(data).ok()?.display().to_string();
    let (mut bytes, at) = (original.clone(), random.random_range(0..used));
    let what = match random.random_range(0..8) {
        0 => {
            fs::remove_file(&path).unwrap();
            return Some((format!("loses {name}"), vec![(path, original)]));
        }
        1 => {
            bytes.truncate(at);
            "an end"
        }
        2 => {
            bytes.iter_mut().skip(at / 512 * 512).take(512).for_each(|byte| *byte = 0);
            "a zeroed sector"
        }
        _ => {
            bytes[at] ^= 1 << random.random_range(0..8);
            "a flipped bit"
        }
    };
    fs::write(&path, bytes).unwrap();
    Some((format!("has {what} at {name}:{at}"), vec![(path, original)]))
}

/// Reads the files in a directory, in the order of their names.
fn files(directory: &Path, is_recursive: bool) -> Files {
    let entries = fs::read_dir(directory).into_iter().flatten();
    let mut files = Vec::new();
    for path in entries.map(|entry| entry.unwrap().path()).collect::<BTreeSet<_>>() {
        if !path.is_dir() {
            files.push((path.clone(), fs::read(path).unwrap()));
        } else if is_recursive {
            files.extend(self::files(&path, true));
        }
    }
    files
}

/// Returns the heights of which some node has an intact copy, each with the lowest height whose certificate proves it.
fn good_blocks(directories: &[PathBuf], chain: ChainId) -> BTreeMap<Height, Height> {
    let mut blocks = BTreeMap::new();
    for (height, certified) in directories.iter().flat_map(|data| intact_blocks(data, chain)) {
        let lowest = blocks.entry(height).or_insert(certified);
        *lowest = certified.min(*lowest);
    }
    blocks
}

/// Returns the height of each block whose body and commit are intact in a journal, and that of its certificate.
fn intact_blocks(data: &Path, chain: ChainId) -> Vec<(Height, Height)> {
    let Ok(survey) = Survey::open(Arc::new(FsDisk), &data.join("journal/chain"), Owner::Chain(chain)) else {
        return Vec::new();
    };
    let (mut bodies, mut blocks, mut headless) = (BTreeSet::new(), Vec::new(), None);
    for found in survey {
        let record = match found {
            Found::Record(record) if Some(record.position.segment) != headless => record,
            Found::Damaged(error @ Error::Corrupt { what: Corruption::SegmentHeader, .. }) => {
                headless = error.corrupt_segment();
                continue;
            }
            _ => continue,
        };
        if record.kind == BODY {
            bodies.insert(Header::deserialize(&mut &record.payload[..]).unwrap().hash());
        } else if record.kind != CHANGES {
            let front =
                <(Height, BlockHash, Position, CommitCertificate)>::deserialize(&mut &record.payload[..]);
            let (height, block, _, certificate) = front.unwrap();
            blocks.extend(bodies.contains(&block).then_some((height, certificate.height)));
        }
    }
    blocks
}
