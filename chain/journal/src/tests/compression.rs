//! Tests that compressed segments read like their originals, whatever fails during compression.

use std::io;
use std::ops::ControlFlow;
use std::path::Path;
use std::sync::Arc;

use super::{DIR, OWNER, all, open, open_with, payload, segment};
use crate::compressed::{FRAME_BYTES_MAX, FRAME_BYTES_MIN};
use crate::format::{TEMPORARY_NAME, u64_at};
use crate::{
    CompressionBug, Compressor, Corruption, DamageScan, Disk, DiskFile, DiskLock, Entry, Error, FsDisk,
    Journal, MemDisk, Options, Position, PowerLoss, ScanItem,
};

const GROUP: u8 = 1;
/// Journal options whose segments have room for several compression frames.
const MEDIUM: Options = Options { segment_bytes: 256 * 1024, record_bytes_max: 128 * 1024 };

const fn go_on() -> ControlFlow<()> {
    ControlFlow::Continue(())
}

fn random(seed: u64, bytes: usize) -> Vec<u8> {
    let mut out = vec![0; bytes];
    blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof().fill(&mut out);
    out
}

/// Appends pairs of records, of which the second repeats the first, until `closed` segments are closed.
fn fill(journal: &mut Journal, closed: u64) -> Vec<Entry> {
    while journal.end().segment <= closed {
        let bytes = random(journal.next_sequence(), 700);
        journal.append(GROUP, &bytes).unwrap();
        journal.append(GROUP + 1, &bytes).unwrap();
    }
    journal.sync().unwrap();
    all(journal)
}

fn compress_all(compressor: &Compressor) -> Result<(), Error> {
    while let Some(number) = compressor.next_segment() {
        assert!(compressor.compress(number, &mut go_on)?);
    }
    Ok(())
}

fn records(disk: &MemDisk) -> Result<Vec<Entry>, Error> {
    let (journal, _) = open(disk)?;
    journal.scan(journal.first()).collect()
}

fn survey(disk: &MemDisk) -> DamageScan {
    DamageScan::open(Arc::new(disk.clone()), Path::new(DIR), OWNER).unwrap()
}

fn has_temporary_file(disk: &MemDisk) -> bool {
    disk.list(Path::new(DIR)).unwrap().iter().any(|name| name == TEMPORARY_NAME)
}

/// Returns the original and the stored length of each frame of a compressed segment.
fn frames(disk: &MemDisk, number: u64) -> Vec<(u64, u64)> {
    let file = disk.contents(&segment(number)).unwrap();
    let rows = file[u64_at(&file, 136) as usize..].chunks(8).map(|row| u64_at(row, 0));
    rows.map(|row| (row & 0xffff_ffff, row >> 32)).collect()
}

#[test]
fn compressed_segments_keep_every_record_at_its_position() {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open_with(&disk, MEDIUM).unwrap();
    let expected = fill(&mut journal, 2);
    let compressor = journal.compressor(GROUP);
    assert_eq!(compressor.next_segment(), Some(2));
    assert!(!compressor.compress(3, &mut go_on).unwrap(), "the last segment is still being written");
    compress_all(&compressor).unwrap();
    assert!(!compressor.compress(2, &mut go_on).unwrap());
    assert_eq!(frames(&disk, 1).len() as u64, MEDIUM.segment_bytes / FRAME_BYTES_MIN);

    let size = journal.reader().size();
    let on_disk: usize = (1..=3).map(|number| disk.contents(&segment(number)).unwrap().len()).sum();
    assert_eq!((size.disk_bytes, size.uncompressed_bytes), (on_disk as u64, 3 * MEDIUM.segment_bytes));
    assert_eq!(size.compressed_segments, 2);
    assert!(size.compressed_bytes < 2 * MEDIUM.segment_bytes * 6 / 10, "{size:?}");
    assert_eq!(all(&journal), expected);

    disk.power_loss(PowerLoss::Drop);
    let (mut journal, _) = open_with(&disk, MEDIUM).unwrap();
    assert_eq!((journal.reader().size(), journal.compressor(GROUP).next_segment()), (size, None));
    for entry in expected.iter().rev() {
        assert_eq!(journal.read(entry.position).unwrap(), (entry.kind, entry.payload.clone()));
    }
    assert_eq!(
        survey(&disk).map(|found| assert!(matches!(found, ScanItem::Record(_)))).count(),
        expected.len()
    );
    assert_eq!(journal.prune_before(journal.end()).unwrap(), size.compressed_bytes);
}

#[test]
fn a_long_record_spans_frames_and_incompressible_frames_are_stored_unchanged() {
    let disk = MemDisk::new(1);
    let long = FRAME_BYTES_MAX as usize + 100_000;
    let options = Options { segment_bytes: FRAME_BYTES_MAX + 256 * 1024, record_bytes_max: long as u64 };
    let (mut journal, _) = open_with(&disk, options).unwrap();
    journal.append(GROUP, &[payload(1, FRAME_BYTES_MAX as usize), random(1, 100_000)].concat()).unwrap();
    journal.append(GROUP, &random(2, 200_000)).unwrap();
    let expected = all(&journal);
    compress_all(&journal.compressor(GROUP)).unwrap();
    let frames = frames(&disk, 1);
    assert!(frames[0].0 == FRAME_BYTES_MAX && frames[0].1 < 10_000, "{frames:?}");
    assert_eq!(frames[1..], [(100_048, 100_048)]);
    assert!(all(&journal) == expected);
}

#[test]
fn long_random_values_that_an_older_release_stored_twice_are_compressed_to_one_copy() {
    let disk = MemDisk::new(1);
    let options = Options { segment_bytes: 2 * 1024 * 1024, record_bytes_max: 1024 * 1024 };
    let (mut journal, _) = open_with(&disk, options).unwrap();
    for block in 0..4 {
        let values: Vec<_> = (0..20).map(|index| random(100 * block + index, 16_384)).collect();
        journal.append(GROUP, &values.join(&random(block, 151)[..])).unwrap();
        let reordered: Vec<_> = (0..20).map(|index| &values[index * 7 % 20][..]).collect();
        journal.append(GROUP + 1, &reordered.join(&random(block, 45)[..])).unwrap();
    }
    let expected = all(&journal);
    compress_all(&journal.compressor(GROUP)).unwrap();
    let size = journal.reader().size();
    assert!(size.compressed_bytes < 3 * 20 * 16_384 * 11 / 10, "{size:?}");
    assert!(all(&journal) == expected);
}

/// Cuts the power at every operation of a compression, and returns the first loss of data.
fn first_loss_by_power(bug: Option<CompressionBug>) -> Option<String> {
    for operations in 1.. {
        let mut is_complete = false;
        let tears = (0..8).map(|seed| PowerLoss::Tear { seed });
        for loss in [PowerLoss::Drop, PowerLoss::Keep].into_iter().chain(tears) {
            let disk = MemDisk::new(1);
            let (mut journal, _) = open(&disk).unwrap();
            let expected = fill(&mut journal, 2);
            disk.cut_power_after(Some(operations));
            is_complete = compress_all(&journal.compressor(GROUP).with_bug(bug)).is_ok();
            disk.power_loss(loss);
            if records(&disk).ok().as_ref() != Some(&expected) {
                return Some(format!("{loss:?} at operation {operations}"));
            }
            assert!(!has_temporary_file(&disk));
            compress_all(&open(&disk).unwrap().0.compressor(GROUP)).unwrap();
            assert_eq!(records(&disk).unwrap(), expected);
        }
        if is_complete {
            break;
        }
    }
    None
}

#[test]
fn r67_a_power_loss_at_any_point_of_a_compression_loses_nothing() {
    assert_eq!(first_loss_by_power(None), None);
    assert!(first_loss_by_power(Some(CompressionBug::NoSync)).is_some(), "the injected bug was not found");
}

/// Compresses a segment on a disk that silently alters the copy, and returns whether all records survive.
fn survives_a_bad_write(bug: Option<CompressionBug>) -> bool {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open(&disk).unwrap();
    let expected = fill(&mut journal, 1);
    let compressor = journal.compressor(GROUP).with_bug(bug);
    let result = compressor.compress(1, &mut || {
        disk.damage(&Path::new(DIR).join(TEMPORARY_NAME), 800, b"wrong").unwrap();
        go_on()
    });
    assert_eq!(result.is_err_and(|error| error.is_corruption()), bug.is_none());
    assert!(compressor.next_segment().is_none() && !has_temporary_file(&disk));
    records(&disk).ok() == Some(expected)
}

#[test]
fn r68_a_copy_that_does_not_read_back_never_replaces_the_original() {
    assert!(survives_a_bad_write(None));
    assert!(!survives_a_bad_write(Some(CompressionBug::NoReadBack)), "the injected bug was not found");
}

#[test]
fn a_damaged_original_is_kept_as_it_is_and_the_others_are_compressed() {
    for offset in [20, 520, 700] {
        let disk = MemDisk::new(1);
        let (mut journal, _) = open(&disk).unwrap();
        fill(&mut journal, 2);
        disk.damage(&segment(2), offset, b"rot").unwrap();
        let damaged = disk.contents(&segment(2)).unwrap();
        let compressor = journal.compressor(GROUP);
        assert!(compress_all(&compressor).unwrap_err().is_corruption());
        compress_all(&compressor).unwrap();
        assert_eq!(disk.contents(&segment(2)).unwrap(), damaged);
        assert_eq!(journal.reader().size().compressed_segments, 1);
    }
}

#[test]
fn a_full_disk_or_a_cancellation_only_postpones_compression() {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open(&disk).unwrap();
    let expected = fill(&mut journal, 1);
    let compressor = journal.compressor(GROUP);
    disk.set_capacity(journal.disk_bytes() + 4_096);
    assert!(compress_all(&compressor).unwrap_err().is_transient(), "the writer's next segment comes first");
    disk.set_capacity(u64::MAX);
    for budget in [0, 600, 1_500] {
        disk.fail_writes_after(Some(budget));
        assert!(compress_all(&compressor).unwrap_err().is_transient());
        assert!(!has_temporary_file(&disk));
    }
    disk.fail_writes_after(None);
    assert!(!compressor.compress(1, &mut || ControlFlow::Break(())).unwrap());
    assert!(!has_temporary_file(&disk));
    compress_all(&compressor).unwrap();
    assert_eq!((all(&journal), journal.reader().size().compressed_segments), (expected, 1));
}

#[test]
fn a_segment_whose_compression_meets_a_disk_error_is_skipped_until_the_next_opening() {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open(&disk).unwrap();
    let expected = fill(&mut journal, 3);
    let compressor = journal.compressor(GROUP);
    // The first failure is the sync of segment 3's copy. The second is the directory's, after segment 2 was replaced.
    for syncs in [0, 1] {
        disk.fail_syncs_after(Some(syncs));
        assert!(matches!(compress_all(&compressor), Err(Error::Io { .. })));
    }
    disk.fail_syncs_after(None);
    compress_all(&compressor).unwrap();
    assert_eq!((all(&journal), journal.reader().size().compressed_segments), (expected, 2));
    assert_eq!(open(&disk).unwrap().0.compressor(GROUP).next_segment(), Some(3));
}

/// A `Disk` implementation that does not support `Disk::rename`.
#[derive(Debug)]
struct WithoutRename(MemDisk);

impl Disk for WithoutRename {
    fn create_dir_all(&self, dir: &Path) -> io::Result<()> {
        self.0.create_dir_all(dir)
    }

    fn list(&self, dir: &Path) -> io::Result<Vec<String>> {
        self.0.list(dir)
    }

    fn create(&self, path: &Path, bytes: u64) -> io::Result<Arc<dyn DiskFile>> {
        self.0.create(path, bytes)
    }

    fn open(&self, path: &Path) -> io::Result<Arc<dyn DiskFile>> {
        self.0.open(path)
    }

    fn remove(&self, path: &Path) -> io::Result<()> {
        self.0.remove(path)
    }

    fn sync_dir(&self, dir: &Path) -> io::Result<()> {
        self.0.sync_dir(dir)
    }

    fn lock(&self, path: &Path) -> io::Result<DiskLock> {
        self.0.lock(path)
    }

    fn free_bytes(&self, dir: &Path) -> io::Result<u64> {
        self.0.free_bytes(dir)
    }

    fn fresh_identity(&self) -> io::Result<[u8; 16]> {
        self.0.fresh_identity()
    }
}

#[test]
fn compression_stops_after_one_attempt_on_a_disk_that_cannot_rename() {
    let disk = Arc::new(WithoutRename(MemDisk::new(1)));
    let (mut journal, _) = Journal::open(disk, Path::new(DIR), OWNER, super::SMALL).unwrap();
    let expected = fill(&mut journal, 2);
    assert!(compress_all(&journal.compressor(GROUP)).is_err());
    assert_eq!((journal.compressor(GROUP).next_segment(), all(&journal)), (None, expected));
}

#[test]
fn a_segment_that_is_pruned_during_its_compression_stays_deleted() {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open(&disk).unwrap();
    fill(&mut journal, 2);
    let replaced = journal.compressor(GROUP).compress(1, &mut || {
        journal.prune_before(Position::start_of(3)).unwrap();
        go_on()
    });
    assert!(!replaced.unwrap());
    assert_eq!(disk.list(Path::new(DIR)).unwrap(), ["0000000003.journal"]);
}

#[test]
fn readers_of_this_and_of_another_process_continue_across_a_replacement() {
    let directory = tempfile::tempdir().unwrap();
    let disks: [Arc<dyn Disk>; 2] = [Arc::new(FsDisk), Arc::new(MemDisk::new(1))];
    for disk in disks {
        let options = Options { segment_bytes: 2 * MEDIUM.segment_bytes, ..MEDIUM };
        let (mut journal, _) = Journal::open(Arc::clone(&disk), directory.path(), OWNER, options).unwrap();
        let expected = fill(&mut journal, 2);
        let outside = DamageScan::open_unlocked(disk, directory.path(), OWNER).unwrap();
        let mut scans = [journal.scan(journal.first()), outside.scan(outside.first())];
        scans.iter_mut().for_each(|scan| assert_eq!(scan.next().unwrap().unwrap(), expected[0]));
        compress_all(&journal.compressor(GROUP)).unwrap();
        for scan in scans {
            assert!(scan.collect::<Result<Vec<_>, _>>().unwrap() == expected[1..]);
        }
    }
}

#[test]
fn any_damaged_byte_of_a_compressed_segment_is_corruption_or_harmless() {
    let disk = MemDisk::new(1);
    let expected = fill(&mut open(&disk).unwrap().0, 1);
    compress_all(&open(&disk).unwrap().0.compressor(GROUP)).unwrap();
    let file = disk.contents(&segment(1)).unwrap();
    let mut harmless = 0;
    for (offset, byte) in file.iter().enumerate() {
        disk.damage(&segment(1), offset as u64, &[byte ^ (1 << (offset % 8))]).unwrap();
        match records(&disk) {
            Ok(found) => {
                assert_eq!(found, expected);
                harmless += 1;
            }
            Err(Error::Version { .. }) => assert!((8..10).contains(&offset)),
            Err(error) => {
                assert!(error.is_corruption(), "byte {offset}: {error}");
                assert!(survey(&disk).any(|found| matches!(found, ScanItem::Damaged(_))), "byte {offset}");
            }
        }
        disk.damage(&segment(1), offset as u64, &[*byte]).unwrap();
    }
    assert!(harmless < 8, "only unused bits of zstd's headers may change, but {harmless} did");
}

#[test]
fn a_damaged_frame_costs_only_its_own_records() {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open_with(&disk, MEDIUM).unwrap();
    let expected = fill(&mut journal, 1);
    compress_all(&journal.compressor(GROUP)).unwrap();
    disk.damage(&segment(1), 512, b"not a frame").unwrap();
    let lost = ..Position { segment: 1, offset: 512 + frames(&disk, 1)[0].0 };
    let found: Vec<_> = survey(&disk).collect();
    assert!(matches!(&found[0], ScanItem::Damaged(error) if error.is_corruption()));
    assert_eq!(found.len() - 1, expected.iter().filter(|entry| !lost.contains(&entry.position)).count());
    assert!(found[1..].iter().all(|found| matches!(found, ScanItem::Record(_))));
}

#[test]
fn a_truncated_compressed_segment_and_a_lost_successor_are_corruption() {
    let disk = MemDisk::new(1);
    fill(&mut open(&disk).unwrap().0, 1);
    compress_all(&open(&disk).unwrap().0.compressor(GROUP)).unwrap();
    let file = disk.contents(&segment(1)).unwrap();
    let assert_found = |expected| {
        assert!(matches!(open(&disk), Err(Error::Corrupt { what, .. }) if what == expected));
        assert!(
            matches!(survey(&disk).next(), Some(ScanItem::Damaged(Error::Corrupt { what, .. })) if what == expected)
        );
    };
    disk.create(&segment(1), 0).unwrap().write_at(0, &file[..file.len() - 1]).unwrap();
    assert_found(Corruption::SegmentLength);
    disk.damage(&segment(1), 0, &file).unwrap();
    disk.remove(&segment(2)).unwrap();
    assert_found(Corruption::MissingSegment);
}
