//! Tests of opening a damaged journal, repairing its segments and setting them aside.

use std::ops::ControlFlow;

use super::*;
use crate::{Disk, PowerLoss};

/// Number of records in the test journal, which fill four segments and begin a fifth.
const RECORDS: u64 = 42;
const FILLER: u8 = 255;

fn go_on() -> ControlFlow<()> {
    ControlFlow::Continue(())
}

/// Returns a closed journal and its records. Segment 3 is compressed.
fn written() -> (MemDisk, Vec<Entry>) {
    let disk = MemDisk::new(1);
    let (mut journal, _) = open(&disk).unwrap();
    for index in 0..RECORDS {
        append(&mut journal, index, 300);
        journal.sync().unwrap();
    }
    assert!(journal.compressor(0).compress(3, &mut go_on).unwrap());
    let records = all(&journal);
    (disk, records)
}

fn open_damaged(disk: &MemDisk) -> Result<Journal, Error> {
    Ok(Journal::open_damaged(Arc::new(disk.clone()), Path::new(DIR), OWNER, SMALL)?.0)
}

fn flip(disk: &MemDisk, number: u64, offset: u64) {
    let byte = disk.contents(&segment(number)).unwrap()[offset as usize];
    disk.damage(&segment(number), offset, &[byte ^ 1]).unwrap();
}

/// Returns a callback that confirms exactly these records.
fn one_of(records: &[Entry]) -> impl Fn(Position, u8, &[u8]) -> bool {
    |position, kind, payload| {
        records.iter().any(|one| (one.position, one.kind, &one.payload[..]) == (position, kind, payload))
    }
}

/// Checks all segments, and repairs the damaged ones from `records`.
fn repair(journal: &mut Journal, records: &[Entry]) -> Result<(), Error> {
    let reader = journal.reader();
    reader.expect_from(1);
    let suspect = reader.damaged_segments();
    let others = (1..=journal.end().segment).filter(|number| !suspect.contains(number));
    others.for_each(|number| drop(reader.check_segment(number)));
    for number in reader.damaged_segments() {
        if number == journal.end().segment {
            journal.start_segment()?;
        }
        let mut repair = journal.repairer().begin(number, &one_of(records), &mut go_on)?;
        for record in records {
            if repair.require(record.position) {
                repair.supply(record.position, record.kind, &record.payload)?;
            }
        }
        repair.finish(FILLER, &mut go_on)?;
    }
    Ok(())
}

#[test]
fn a_flipped_bit_anywhere_before_the_last_record_is_repaired() {
    let (disk, records) = written();
    let last = records.last().unwrap().position;
    for number in 1..=last.segment {
        let bytes = disk.contents(&segment(number)).unwrap().len() as u64;
        let offsets = if number == last.segment { 512..last.offset } else { 0..bytes };
        for offset in offsets.step_by(41).chain((number < last.segment).then_some(8)) {
            let (disk, _) = written();
            flip(&disk, number, offset);
            let mut journal = open_damaged(&disk).unwrap();
            repair(&mut journal, &records).unwrap();
            assert_eq!(journal.reader().damaged_segments(), [0; 0], "{number}:{offset}");
            assert_eq!(all(&journal), records, "{number}:{offset}");
            drop(journal);
            assert_eq!(all(&open(&disk).unwrap().0), records, "{number}:{offset}");
        }
    }
}

#[test]
fn a_segment_that_shrinks_in_an_open_journal_loses_only_the_records_after_the_cut() {
    // Segment 1 is closed, and segment 5 is being written. Each cut is in the segment's second record.
    for (first, kept_bytes) in [(0, 0), (0, 100), (40, 0), (40, 100)] {
        let (disk, records) = written();
        let intact = &records[first];
        let lost = records[first + 1].position;
        let mut journal = open_damaged(&disk).unwrap();
        let path = segment(lost.segment);
        let cut = lost.offset + kept_bytes;
        disk.truncate(&path, cut);
        assert!(journal.reader().check_segment(lost.segment).unwrap_err().is_damage());

        assert_eq!(journal.read(intact.position).unwrap(), (intact.kind, intact.payload.clone()));
        assert!(journal.read(lost).unwrap_err().is_damage());
        let mut scan = journal.scan(intact.position);
        assert_eq!(&scan.next().unwrap().unwrap(), intact);
        assert!(scan.next().unwrap().unwrap_err().is_damage());

        repair(&mut journal, &records).unwrap();
        assert_eq!(journal.reader().damaged_segments(), [0; 0]);
        assert_eq!(all(&journal), records);
    }
}

/// Moves the bytes of up to three records as a bad disk does: to another offset, to another segment, or nowhere.
fn misplace(disk: &MemDisk, records: &[Entry], random: &mut impl FnMut(u64) -> u64) {
    let closed = |random: &mut dyn FnMut(u64) -> u64| [1, 2, 4][random(3) as usize];
    let number = closed(random);
    let first = &records[(number * 10 - 10 + random(10)) as usize];
    let record_bytes = crate::format::record_bytes(first.payload.len() as u64);
    let from = first.position.offset;
    let bytes = (1 + random(3)) * record_bytes;
    let bytes = bytes.min(SMALL.segment_bytes - from);
    let moved = disk.contents(&segment(number)).unwrap()[from as usize..][..bytes as usize].to_vec();
    disk.damage(&segment(number), from, &vec![0; moved.len()]).unwrap();
    let (target, offset) = match random(6) {
        0 => return,
        1 => (closed(random), from),
        2 | 3 => (number, records[random(10) as usize].position.offset),
        _ => (number, 8 * random(SMALL.segment_bytes / 8)),
    };
    let room = (SMALL.segment_bytes - offset).min(bytes);
    disk.damage(&segment(target), offset, &moved[..room as usize]).unwrap();
}

#[test]
fn misplaced_and_lost_writes_are_found_and_repaired_but_never_compressed() {
    for seed in 0..400_u64 {
        let mut stream = blake3::Hasher::new().update(&seed.to_le_bytes()).finalize_xof();
        let mut random = |below: u64| {
            let mut bytes = [0; 8];
            stream.fill(&mut bytes);
            u64::from_le_bytes(bytes) % below
        };
        let (disk, records) = written();
        let intact = [1, 2, 4].map(|number| (number, disk.contents(&segment(number)).unwrap()));
        (0..=seed % 3).for_each(|_| misplace(&disk, &records, &mut random));
        let mut journal = open_damaged(&disk).unwrap();
        for (number, bytes) in intact {
            let end = records[number as usize * 10 - 1].position.offset as usize + 348;
            if disk.contents(&segment(number)).unwrap()[..end] != bytes[..end] {
                assert!(!matches!(journal.compressor(0).compress(number, &mut go_on), Ok(true)), "{seed}");
            }
        }
        repair(&mut journal, &records).unwrap_or_else(|error| panic!("{seed}: {error}"));
        drop(journal);
        assert!(all(&open(&disk).unwrap().0) == records, "{seed}");
    }
}

#[test]
fn a_segment_that_has_lost_its_end_stays_repairable_if_its_broken_successor_is_repaired_first() {
    let (disk, records) = written();
    disk.damage(&segment(1), records[9].position.offset, &[0; 352]).unwrap();
    flip(&disk, 2, 20);
    let mut journal = open_damaged(&disk).unwrap();
    journal.repairer().begin(2, &one_of(&records), &mut go_on).unwrap().finish(FILLER, &mut go_on).unwrap();
    repair(&mut journal, &records).unwrap();
    assert_eq!(all(&journal), records);
}

#[test]
fn a_misplaced_record_is_never_taken_for_the_end() {
    // An earlier record lands after the last one, or the last one lands on an earlier one.
    for (from, to) in [(2, 7), (5, 2)] {
        let disk = MemDisk::new(1);
        let (mut journal, _) = open(&disk).unwrap();
        for index in 0..6 {
            append(&mut journal, index, 208);
            journal.sync().unwrap();
        }
        drop(journal);
        let offset = |index: u64| 512 + 256 * index;
        let moved = disk.contents(&segment(1)).unwrap()[offset(from) as usize..][..256].to_vec();
        disk.damage(&segment(1), offset(from), &[0; 256]).unwrap();
        disk.damage(&segment(1), offset(to), &moved).unwrap();
        assert_eq!(open(&disk).unwrap_err().corrupt_segment(), Some(1));
        assert_eq!(open_damaged(&disk).unwrap_err().corrupt_segment(), Some(1));
    }
}

#[test]
fn missing_segments_are_restored_and_the_others_stay_readable() {
    for missing in [&[1][..], &[3], &[1, 2], &[2, 3, 4]] {
        let (disk, records) = written();
        missing.iter().for_each(|number| disk.remove(&segment(*number)).unwrap());
        let mut journal = open_damaged(&disk).unwrap();
        for record in &records {
            let is_lost = missing.contains(&record.position.segment);
            assert_eq!(journal.read(record.position).is_err(), is_lost, "{missing:?}");
        }
        repair(&mut journal, &records).unwrap();
        drop(journal);
        assert_eq!(all(&open(&disk).unwrap().0), records, "{missing:?}");
    }
}

#[test]
fn a_read_reports_its_damaged_segment_and_a_damaged_header_hides_no_record() {
    let (disk, records) = written();
    flip(&disk, 4, 20);
    let journal = open_damaged(&disk).unwrap();
    assert!(records.iter().all(|record| journal.read(record.position).is_ok()));
    journal.reader().check_segment(3).unwrap();
    assert_eq!(journal.reader().damaged_segments(), [4]);
    flip(&disk, 1, 600);
    assert!(journal.read(records[0].position).unwrap_err().is_damage());
    assert_eq!(journal.reader().damaged_segments(), [1, 4]);
}

#[test]
fn unneeded_records_become_fillers_and_a_shorter_record_keeps_the_positions() {
    for unneeded in [&[][..], &[0], &[4, 5], &[9]] {
        let (disk, mut records) = written();
        for index in unneeded.iter().chain(&[2]) {
            flip(&disk, 1, records[*index].position.offset + 60);
        }
        records[2].payload.truncate(234);
        let needed = records.iter().enumerate().filter(|(index, _)| !unneeded.contains(index));
        let needed: Vec<_> = needed.map(|(_, record)| record.clone()).collect();
        let mut journal = open_damaged(&disk).unwrap();
        repair(&mut journal, &needed).unwrap();
        assert!(journal.compressor(0).compress(1, &mut go_on).unwrap());
        drop(journal);
        let mut found = all(&open(&disk).unwrap().0);
        assert_eq!(found.len() as u64, RECORDS);
        found.retain(|record| record.kind != FILLER);
        let contents = |records: Vec<Entry>| {
            records
                .into_iter()
                .map(|record| (record.position, record.kind, record.payload))
                .collect::<Vec<_>>()
        };
        assert_eq!(contents(found), contents(needed), "{unneeded:?}");
    }
}

#[test]
fn a_repair_that_lacks_a_record_or_room_for_it_changes_nothing() {
    let (disk, records) = written();
    let position = records[2].position;
    flip(&disk, 1, position.offset + 60);
    let damaged = disk.contents(&segment(1)).unwrap();
    let journal = open_damaged(&disk).unwrap();
    let mut repair = journal.repairer().begin(1, &one_of(&records), &mut go_on).unwrap();
    assert!(!repair.knows_all_records());
    assert!(repair.require(position) && !repair.require(records[3].position));
    assert!(repair.knows_all_records());
    assert!(repair.fits(position, &[1; 304]) && !repair.fits(records[3].position, &[]));
    repair.supply(position, 1, &[1; 305]).unwrap_err();
    repair.finish(FILLER, &mut go_on).unwrap_err();
    assert_eq!(disk.contents(&segment(1)).unwrap(), damaged);
    assert_eq!(disk.list(Path::new(DIR)).unwrap().len(), 5);
}

#[test]
fn r70_a_power_loss_during_a_repair_loses_no_intact_record() {
    for cut in 1.. {
        let mut is_done = false;
        for loss in [PowerLoss::Drop, PowerLoss::Keep, PowerLoss::Tear { seed: cut }] {
            let (disk, records) = written();
            let damaged = [&records[12], &records[40]];
            damaged
                .iter()
                .for_each(|record| flip(&disk, record.position.segment, record.position.offset + 60));
            let mut journal = open_damaged(&disk).unwrap();
            disk.cut_power_after(Some(cut));
            is_done = repair(&mut journal, &records).is_ok();
            drop(journal);
            disk.power_loss(loss);
            let mut journal = open_damaged(&disk).unwrap();
            for record in records.iter().filter(|record| is_done || !damaged.contains(record)) {
                assert_eq!(journal.read(record.position).unwrap().1, record.payload, "{cut} {loss:?}");
            }
            repair(&mut journal, &records).unwrap();
            assert_eq!(all(&journal), records, "{cut} {loss:?}");
        }
        if is_done {
            break;
        }
    }
}

#[test]
fn damage_to_the_end_is_refused_and_no_record_is_lost_by_setting_segments_aside() {
    for cut in 1..=6 {
        let (disk, mut records) = written();
        let last = records.pop().unwrap().position;
        flip(&disk, last.segment, last.offset + 60);
        assert_eq!(open_damaged(&disk).unwrap_err().corrupt_segment(), Some(5));
        disk.cut_power_after(Some(cut));
        let _ = Journal::set_aside(&disk, Path::new(DIR), 4);
        disk.power_loss(PowerLoss::Drop);
        Journal::set_aside(&disk, Path::new(DIR), 4).unwrap();

        // The journal now ends with a compressed segment, which gets a new successor.
        let mut journal = open_damaged(&disk).unwrap();
        let mut payloads: Vec<_> = all(&journal).into_iter().map(|record| record.payload).collect();
        for mut aside in journal.repairer().set_aside_segments().unwrap() {
            let mut offsets = Vec::new();
            aside.walk(&mut |offset, _, _| offsets.push(offset), &mut go_on).unwrap();
            payloads.extend(offsets.into_iter().map(|offset| aside.read(offset).unwrap().1));
        }
        assert!(payloads.iter().eq(records.iter().map(|record| &record.payload)), "{cut}");
        assert_eq!(append(&mut journal, 0, 1), Position::start_of(4));
        drop(journal);
        Journal::set_aside(&disk, Path::new(DIR), 4).unwrap();
        assert_eq!(open_damaged(&disk).unwrap().repairer().set_aside_segments().unwrap().len(), 3);
    }
}
