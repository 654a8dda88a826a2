//! Tests of one index run (a file of sorted index entries): its bytes, searches in it, and damage to it.

use super::build::RunBuilder;
use super::file::{RunError, RunFile};
use super::page::{Address, PAGE_BYTES};
use crate::error::StoreError;
use crate::store::{Index, MemoryStore, Run, RunDirectory};
use quorate_journal::DiskFile;
use quorate_types::ids::Height;
use rustix::io::Errno;
use std::io;
use std::sync::Arc;

const RUN: Run =
    Run { index: Index::Transactions, first: Height(3), last: Height(0x0102), level: 1, entries: 0 };

fn hash(number: u32) -> [u8; 32] {
    *blake3::hash(&number.to_le_bytes()).as_bytes()
}

/// Builds an index file of `count` entries, whose values repeat the start of their keys.
fn built(count: u32) -> (MemoryStore, RunDirectory, Arc<RunFile>) {
    let store = MemoryStore::default();
    let directory = RunDirectory::of(&store).unwrap();
    let mut keys: Vec<_> = (0..count).map(hash).collect();
    keys.sort_unstable();
    let mut build = RunBuilder::new(&directory, RUN);
    keys.iter().for_each(|key| build.push(key, &key[..12]).unwrap());
    (store, directory, build.finish().unwrap().1.unwrap())
}

fn walked(file: Arc<RunFile>) -> Result<u64, StoreError> {
    let mut count = 0;
    file.walk(&mut |_, _| {
        count += 1;
        Ok(())
    })?;
    Ok(count)
}

#[test]
fn every_key_is_found_at_every_depth() {
    for count in [1, 90, 91, 92, 93, 500, 12_000] {
        let (_, _, file) = built(count);
        for key in (0..count).step_by(1 + count as usize / 500).map(hash) {
            assert_eq!(file.get(&key).unwrap().as_deref(), Some(&key[..12]), "{count}");
        }
        for absent in [[0; 32], hash(count), [u8::MAX; 32]] {
            assert_eq!(file.get(&absent).unwrap(), None);
        }
        let keys = [hash(0), hash(count), hash(count - 1)];
        assert_eq!(file.absent(keys.iter().map(|key| &key[..]).collect()).unwrap(), [&keys[1][..]]);
        assert!(file.disk_bytes() <= file.run.live_bytes() * 21 / 20 + 2 * PAGE_BYTES as u64);
        assert_eq!(walked(file).unwrap(), u64::from(count));
    }
}

#[test]
fn a_key_out_of_order_or_of_the_wrong_length_is_rejected() {
    let mut build = RunBuilder::new(&RunDirectory::of(&MemoryStore::default()).unwrap(), RUN);
    build.push(&[5; 32], &[0; 12]).unwrap();
    for (key, value) in [(&[5; 32][..], 12), (&[4; 32], 12), (&[6; 31], 12), (&[6; 32], 11)] {
        assert!(build.push(key, &vec![0; value]).is_err());
    }
    build.push(&[6; 32], &[0; 12]).unwrap();
    assert_eq!(build.finish().unwrap().0.entries, 2);
}

#[test]
fn a_flipped_bit_gives_an_error_and_never_a_wrong_answer() {
    let (store, directory, file) = built(300);
    let path = directory.path_of(&file.run);
    let intact = store.disk.contents(&path).unwrap();
    for at in (0..intact.len()).step_by(509) {
        store.disk.damage(&path, at as u64, &[intact[at] ^ 4]).unwrap();
        if let Ok(damaged) = RunFile::open(&directory, file.run) {
            let answers: Vec<_> = (0..300).map(hash).map(|key| (key, damaged.get(&key))).collect();
            assert!(answers.iter().any(|(_, answer)| answer.is_err()), "byte {at}");
            for (key, answer) in answers {
                assert!(answer.is_err() || answer == Ok(Some(key[..12].to_vec())), "byte {at}");
            }
            assert!(walked(damaged).is_err(), "byte {at}");
        }
        store.disk.damage(&path, at as u64, &intact[at..=at]).unwrap();
    }
}

/// A file whose first page cannot be read because of an error.
#[derive(Debug)]
struct Unreadable(Arc<dyn DiskFile>, Errno);

impl DiskFile for Unreadable {
    fn len(&self) -> io::Result<u64> {
        self.0.len()
    }

    fn read_at(&self, offset: u64, into: &mut [u8]) -> io::Result<usize> {
        if offset == 0 { Err(self.1.into()) } else { self.0.read_at(offset, into) }
    }

    fn write_at(&self, offset: u64, bytes: &[u8]) -> io::Result<usize> {
        self.0.write_at(offset, bytes)
    }

    fn sync_data(&self) -> io::Result<()> {
        self.0.sync_data()
    }

    fn sync_all(&self) -> io::Result<()> {
        self.0.sync_all()
    }
}

#[test]
fn an_unreadable_sector_is_damage_but_a_lack_of_memory_is_not() {
    for (errno, is_damage) in [(Errno::IO, true), (Errno::NOMEM, false)] {
        let (_, directory, intact) = built(300);
        let unreadable = Unreadable(directory.open(&intact.run).unwrap().unwrap(), errno);
        let file = RunFile::new(&directory, intact.run, Arc::new(unreadable)).unwrap();
        assert_eq!(matches!(file.get(&[0; 32]).unwrap_err(), RunError::Damaged { .. }), is_damage);
        assert_eq!((file.damage().is_some(), directory.refusal().is_none()), (is_damage, is_damage));
    }
}

#[test]
fn a_truncated_file_or_that_of_another_run_does_not_open() {
    let (store, directory, file) = built(300);
    let intact = store.disk.contents(&directory.path_of(&file.run)).unwrap();
    let opens = |run: Run, bytes: &[u8]| {
        directory.disk().create(&directory.path_of(&run), 0).unwrap().write_at(0, bytes).unwrap();
        RunFile::open(&directory, run).is_ok()
    };
    assert!(opens(file.run, &intact));
    assert!((0..intact.len()).step_by(PAGE_BYTES / 2).all(|length| !opens(file.run, &intact[..length])));
    assert!(!opens(Run { last: Height(4), ..file.run }, &intact));
    assert!(!opens(Run { entries: 299, ..file.run }, &intact));
}

#[test]
fn mutated_pages_with_valid_checksums_cause_no_panic_or_endless_search() {
    let (store, directory, file) = built(300);
    let path = directory.path_of(&file.run);
    let intact = store.disk.contents(&path).unwrap();
    let pages = intact.len() / PAGE_BYTES;
    let mut rejected = 0;
    for seed in 0..400 {
        let random = hash(seed);
        let number = usize::from(random[0]) % pages;
        let mut page = intact[number * PAGE_BYTES..][..PAGE_BYTES].to_vec();
        page[4 + usize::from(random[1] >> (random[2] % 8))] = random[3];
        let address = Address { run: &file.run, number: number as u64, is_root: number + 1 == pages };
        let checksum = address.checksum(&page[4..]);
        page[..4].copy_from_slice(&checksum);
        store.disk.damage(&path, 0, &intact).unwrap();
        store.disk.damage(&path, (number * PAGE_BYTES) as u64, &page).unwrap();
        let mutated = RunFile::open(&directory, file.run).unwrap();
        let searched = mutated.latest((&[0; 32], &[u8::MAX; 32]), 400, &mut Vec::new());
        rejected += u32::from(searched.is_err() | mutated.get(&random).is_err() | walked(mutated).is_err());
    }
    assert!(rejected > 20, "{rejected}");
}

/// Pins the encoding of an index file. Changing these bytes changes the on-disk format.
#[test]
fn golden_bytes() {
    let store = MemoryStore::default();
    let directory = RunDirectory::of(&store).unwrap();
    let mut build = RunBuilder::new(&directory, Run { index: Index::Hashes, ..RUN });
    build.push(&[7; 32], &[1; 8]).unwrap();
    build.push(&[&[7; 30][..], &[8, 9]].concat(), &[2; 8]).unwrap();
    let path = directory.path_of(&build.finish().unwrap().0);
    assert!(path.ends_with("hashes-3-258-1.run"));
    let body = format!("000200 00{}{} 1e0809{}", "07".repeat(32), "01".repeat(8), "02".repeat(8));
    let mut body = hex::decode(body.replace(' ', "")).unwrap();
    body.resize(PAGE_BYTES - 4, 0);
    let address = "00 0000000000000003 0000000000000102 0000000000000000 0200000000000000";
    let checksum = crc32fast::hash(&[&hex::decode(address.replace(' ', "")).unwrap()[..], &body].concat());
    assert_eq!(store.disk.contents(&path).unwrap(), [&checksum.to_le_bytes()[..], &body].concat());
}
