//! Fuzz targets for journal files. For any content, opening must return an error or a consistent journal, and
//! never panic.

use super::genuine::CHAIN;
use super::script::Script;
use quorate_journal::{
    Disk, Entry, Journal, MemDisk, Options, Owner, Position, RECORD_HEADER_BYTES, SEGMENT_HEADER_BYTES,
    VERSION,
};
use quorate_ledger::fixture::without_threads;
use quorate_ledger::{GenesisState, MemoryStore};
use quorate_types::TimestampMs;
use quorate_types::parameters::Parameters;
use quorate_types::validator::fixture::validator_set;
use std::collections::BTreeMap;
use std::ops::ControlFlow;
use std::path::{Path, PathBuf};
use std::sync::{Arc, LazyLock};

const SEGMENT_BYTES: u64 = 4096;
const OPTIONS: Options = Options { segment_bytes: SEGMENT_BYTES, record_bytes_max: 1024 };
/// Maximum number of journal segment files per fuzz input.
const SEGMENTS_MAX: u64 = 3;
const FOLDER: &str = "/journal";

fn segment(number: u64) -> PathBuf {
    Path::new(FOLDER).join(format!("{number:010}.journal"))
}

fn write(disk: &MemDisk, number: u64, bytes: &[u8]) {
    let file = disk.create(&segment(number), bytes.len() as u64).expect("a disk without limits");
    let mut at = 0;
    while at < bytes.len() {
        at += file.write_at(at as u64, &bytes[at..]).expect("a disk without limits");
    }
    file.sync_all().expect("a disk without limits");
}

/// Builds a journal segment whose fields are chosen by the fuzz input, but whose checksums are all valid.
fn forge(script: &mut Script<'_>, number: u64, sequence: &mut u64) -> Vec<u8> {
    let mut header = [0; SEGMENT_HEADER_BYTES as usize];
    let lies = script.byte();
    let bytes = if lies & 3 == 3 { SEGMENT_BYTES + 512 * u64::from(lies >> 4) } else { SEGMENT_BYTES };
    let first = if lies & 12 == 12 { u64::from(script.byte()) } else { *sequence };
    let identity = [if lies & 0x30 == 0x30 { lies } else { 7 }; 16];
    let said_number = if lies & 0xc0 == 0xc0 { u64::from(script.byte()) } else { number };
    header[..8].copy_from_slice(b"QUORJRNL");
    header[8..10].copy_from_slice(&VERSION.to_le_bytes());
    header[16..24].copy_from_slice(&said_number.to_le_bytes());
    header[24..32].copy_from_slice(&bytes.to_le_bytes());
    header[32..40].copy_from_slice(&first.to_le_bytes());
    header[40..56].copy_from_slice(&identity);
    // The owner is the chain journal, or an invalid value.
    header[56] = if lies == u8::MAX { script.byte() } else { 1 };
    header[57..89].copy_from_slice(&CHAIN.0);
    let checksum = blake3::hash(&header[..89]);
    header[89..105].copy_from_slice(&checksum.as_bytes()[..16]);
    let key = blake3::derive_key(
        "quorate journal segment key 2",
        &[&identity[..], &said_number.to_le_bytes(), &header[56..89]].concat(),
    );
    let mut out = header.to_vec();
    for _ in 0..script.below(12) {
        if out.len() as u64 + RECORD_HEADER_BYTES > SEGMENT_BYTES {
            break;
        }
        forge_record(script, &key, sequence, &mut out);
    }
    out.resize(SEGMENT_BYTES as usize, 0);
    out
}

fn forge_record(script: &mut Script<'_>, key: &[u8; 32], sequence: &mut u64, out: &mut Vec<u8>) {
    let lies = script.byte();
    let payload = script.take(usize::from(lies & 31));
    let start = out.len();
    let length = match lies >> 5 {
        7 => u32::MAX - u32::from(script.byte()),
        6 => 16 * u32::from(script.byte()),
        _ => payload.len() as u32,
    };
    let said = if lies >> 5 == 5 { u64::from(script.byte()) } else { *sequence };
    let synced = if lies >> 5 == 4 { u64::MAX - u64::from(script.byte()) } else { said.saturating_sub(1) };
    out.extend_from_slice(b"QREC");
    out.extend_from_slice(&length.to_le_bytes());
    out.extend_from_slice(&said.to_le_bytes());
    out.extend_from_slice(&synced.to_le_bytes());
    out.extend_from_slice(&[lies & 3, 0, 0, 0]);
    let check = blake3::keyed_hash(key, &out[start..]);
    out.extend_from_slice(&check.as_bytes()[..4]);
    let checksum = blake3::keyed_hash(key, &[&out[start..], payload].concat());
    out.extend_from_slice(&checksum.as_bytes()[..16]);
    out.extend_from_slice(payload);
    out.resize(out.len().next_multiple_of(8), 0);
    *sequence += 1;
}

/// Fuzzes journal recovery with arbitrary segments, forged segments with valid checksums, or real (possibly
/// compressed) segments that were damaged. If the journal opens, every record must be readable, an append
/// must succeed, and all records must survive reopening.
pub fn journal(data: &[u8]) {
    let mut script = Script::new(data);
    let disk = MemDisk::new(1);
    let mut sequence = 1;
    match script.below(3) {
        0 => write(&disk, 1, script.rest()),
        1 => {
            for number in 1..=1 + script.below(SEGMENTS_MAX as usize) as u64 {
                let bytes = forge(&mut script, number, &mut sequence);
                write(&disk, number, &bytes);
            }
        }
        _ => written_and_damaged(&disk, &mut script),
    }
    let Ok((journal, recovered)) = open(&disk) else { return };
    let entries: Vec<_> = journal.scan(recovered.first).collect();
    // Only the last segment is checked by opening: damage in older ones shows here.
    let Ok(entries) = entries.into_iter().collect::<Result<Vec<Entry>, _>>() else { return };
    for entry in &entries {
        let read = journal.read(entry.position).expect("a record that a scan gave reads");
        assert_eq!(read, (entry.kind, entry.payload.clone()));
    }
    let _ = journal.read(Position { segment: 1, offset: u64::from(script.byte()) });
    drop(journal);
    let Ok((mut journal, again)) = open(&disk) else {
        panic!("a journal that was opened does not open again")
    };
    assert_eq!((again.records, again.torn_tail), (recovered.records, None), "opening changed the records");
    // Only a forged segment can make the sequence number implausibly large.
    if recovered.records < u64::MAX / 2 {
        let position = journal.append(9, b"one more").expect("a disk without limits");
        journal.sync().expect("a disk without limits");
        assert_eq!(journal.read(position).expect("the record that was just written").1, b"one more");
        let all: Result<Vec<Entry>, _> = journal.scan(recovered.first).collect();
        let all = all.expect("a whole journal");
        assert_eq!(all[..entries.len()], entries[..]);
        assert_eq!(all.len(), entries.len() + 1);
    }
}

fn open(disk: &MemDisk) -> Result<(Journal, quorate_journal::Recovered), quorate_journal::Error> {
    Journal::open(Arc::new(disk.clone()), Path::new(FOLDER), Owner::Chain(CHAIN), OPTIONS)
}

fn written_and_damaged(disk: &MemDisk, script: &mut Script<'_>) {
    let (mut journal, _) = open(disk).expect("an empty disk");
    for _ in 0..script.below(24) {
        let how = script.byte();
        let payload = vec![how; usize::from(how) * usize::from(how & 3)];
        journal.append(how & 7, &payload).expect("a disk without limits");
        if how & 0x30 == 0 {
            journal.sync().expect("a disk without limits");
        }
    }
    let compressor = journal.compressor(1);
    for number in (1..=SEGMENTS_MAX).filter(|_| script.byte() & 1 == 1) {
        compressor.compress(number, &mut || ControlFlow::Continue(())).expect("an intact journal");
    }
    drop(journal);
    while !script.is_empty() {
        let path = segment(1 + script.below(SEGMENTS_MAX as usize) as u64);
        let Ok(file) = disk.contents(&path) else { continue };
        let offset = script.below(file.len() - 2) as u64;
        disk.damage(&path, offset, script.take(3)).expect("the file exists");
        if file.len() as u64 != SEGMENT_BYTES && script.byte() & 1 == 1 {
            repair_checksums(disk, &path);
        }
    }
}

/// Makes the checksums of a compressed segment's table and header match their damaged content.
fn repair_checksums(disk: &MemDisk, path: &Path) {
    let mut file = disk.contents(path).expect("the file exists");
    let table_offset = u64::from_le_bytes(file[136..144].try_into().expect("eight bytes"));
    let table = blake3::hash(file.get(table_offset as usize..).unwrap_or_default());
    file[144..160].copy_from_slice(&table.as_bytes()[..16]);
    let header = blake3::hash(&file[..160]);
    file[160..176].copy_from_slice(&header.as_bytes()[..16]);
    disk.damage(path, 0, &file[..176]).expect("the file exists");
}

pub(super) static GENESIS: LazyLock<GenesisState> = LazyLock::new(|| {
    let parameters = Parameters::default();
    GenesisState::new(CHAIN, TimestampMs(1), validator_set(4), parameters, BTreeMap::new())
});

/// Fuzzes ledger recovery with journal records that have valid checksums and arbitrary content. Opening must
/// return an error, or a ledger at a height that its journal proves.
pub fn ledger(data: &[u8]) {
    let mut script = Script::new(data);
    let disk = MemDisk::new(1);
    let (mut journal, _) = open(&disk).expect("an empty disk");
    for _ in 0..4 {
        let kind = script.byte() % 6;
        let length = script.below(1025);
        let payload = script.take(length);
        journal.append(kind, payload).expect("a disk without limits");
    }
    journal.sync().expect("a disk without limits");
    drop(journal);
    let store = Box::new(MemoryStore::default());
    let Ok(opened) = without_threads().open_with(Arc::new(disk), Path::new(FOLDER), store, &GENESIS) else {
        return;
    };
    let tip = opened.ledger.tip();
    assert_eq!(opened.ledger.root(), tip.result.state_root);
    for block in &opened.uncommitted {
        assert!(block.header.height > tip.height);
    }
}
