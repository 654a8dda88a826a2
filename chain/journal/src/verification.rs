//! Checks in small steps that an open journal could be opened and read again.

use super::error::{Corruption, Error};
use super::format::segment_path;
use super::layout::{RECORD_HEADER_BYTES, segment_number};
use super::reader::{Scan, Slot, Window, slot};
use super::writer::Journal;

/// The progress of a pass over a journal's records. The default value starts a pass.
#[derive(Debug, Default)]
pub struct Verification(Option<Scan>);

impl Verification {
    /// Checks the names, headers and lengths of all files, and then the next `records_max` records. The call after the one
    /// that reaches the last record starts another pass. Each pass reads the last segment from the medium.
    ///
    /// # Errors
    /// Returns the first damage, or the error that has kept a file from being read.
    pub fn step(&mut self, journal: &Journal, records_max: usize) -> Result<(), Error> {
        if self.0.is_none() {
            journal.durability.file.read().drop_cache();
        }
        check_files(journal)?;
        let mut scan = self.0.take().unwrap_or_else(|| journal.scan(journal.first()));
        for _ in 0..records_max {
            match scan.next() {
                None | Some(Err(Error::Pruned { .. })) => return Ok(()),
                Some(entry) => drop(entry?),
            }
        }
        self.0 = Some(scan);
        Ok(())
    }
}

fn check_files(journal: &Journal) -> Result<(), Error> {
    let reader = journal.reader();
    let shared = &reader.shared;
    let end = reader.end();
    shared.check_poison()?;
    let path = segment_path(&shared.dir, end.segment);
    if !journal.is_in_place() {
        return Err(Error::corrupt(&path, 0, Corruption::MissingSegment));
    }
    let expected = reader.first().segment..=end.segment;
    let names = shared.disk.list(&shared.dir).map_err(Error::io("list", &shared.dir))?;
    let mut numbers = names.iter().filter_map(|name| segment_number(name));
    if let Some(number) = numbers.find(|number| !expected.contains(number)) {
        return Err(Error::corrupt(&segment_path(&shared.dir, number), 0, Corruption::ForeignSegment));
    }
    for number in expected {
        shared.close(number);
        reader.check_header(number)?;
    }
    // Only zeros may follow the last record, because the next opening would treat other bytes as a damaged record.
    let file = shared.file(end.segment)?;
    let (segment, _) = shared.segment(end)?;
    let mut window = Window::default();
    let after = slot(&mut window, file.as_ref(), &segment, end.offset, RECORD_HEADER_BYTES as usize);
    match after.map_err(Error::io("read", &path))? {
        Slot::Empty => Ok(()),
        _ => Err(Error::corrupt(&path, end.offset, Corruption::RecordHeader)),
    }
}
