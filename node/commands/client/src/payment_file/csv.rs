//! Splits the text of a CSV file into rows and cells.
//!
//! `csv-core` parses the cells. It skips empty lines, so this module counts them to keep the row numbers of the spreadsheet. It
//! also repairs wrong quotes, so this module checks each cell as it is written.

use super::records::{COLUMNS_MAX, Record};
use csv_core::{ReadFieldResult, Reader, ReaderBuilder, Terminator};

/// The damage of a row that has swallowed the rest of its file.
pub(super) const UNCLOSED_QUOTE: &str = "a quote is never closed, so the file may be cut off. Save it again";
const TEXT_AFTER_QUOTE: &str =
    "text follows a closing quote. Put the whole cell in quotes, and double each quote in it";

/// The rows of a text that are not empty.
pub(super) struct Records<'a> {
    rest: &'a str,
    parser: Reader,
    /// Room for the content of one cell, which can be the whole text.
    cell: Vec<u8>,
    /// The number of the last row that was read.
    number: usize,
}

impl<'a> Records<'a> {
    /// Reads a text whose line breaks are line feeds. The separator must be ASCII.
    pub(super) fn new(text: &'a str, separator: char) -> Self {
        let parser =
            ReaderBuilder::new().delimiter(separator as u8).terminator(Terminator::Any(b'\n')).build();
        Self { rest: text, parser, cell: vec![0; text.len() + 1], number: 0 }
    }

    /// Adds the next cell to a row. Returns whether the row has more cells.
    fn read_cell(&mut self, record: &mut Record) -> bool {
        // People type a space between a separator and an opening quote.
        let unpadded = self.rest.trim_start_matches(' ');
        let input = if unpadded.starts_with('"') { unpadded } else { self.rest };
        let (result, consumed, length) = self.parser.read_field(input.as_bytes(), &mut self.cell);
        self.rest = &input[consumed..];
        let has_more = result == ReadFieldResult::Field { record_end: false };
        let written = &input[..consumed - usize::from(has_more)];
        record.push(&String::from_utf8_lossy(&self.cell[..length]));
        record.damage = quoting_error(written).or(record.damage);

        // Note each separator between two digits, because it may split an amount such as 1,000 that lacks its quotes.
        let is_digit = |c: char| c.is_ascii_digit();
        if written.ends_with(is_digit) && self.rest.starts_with(is_digit) && record.width <= COLUMNS_MAX {
            record.splits_between_digits.push(record.width - 1);
        }
        has_more
    }
}

fn quoting_error(written: &str) -> Option<&'static str> {
    match written.strip_prefix('"')?.replace("\"\"", "").split_once('"') {
        None => Some(UNCLOSED_QUOTE),
        Some((_, after)) => (!after.trim().is_empty()).then_some(TEXT_AFTER_QUOTE),
    }
}

impl Iterator for Records<'_> {
    type Item = Record;

    fn next(&mut self) -> Option<Record> {
        while !self.rest.is_empty() {
            self.number += 1;
            if let Some(rest) = self.rest.strip_prefix('\n') {
                self.rest = rest;
                continue;
            }
            let mut record = Record::new(self.number);
            while self.read_cell(&mut record) {}
            if !record.cells.is_empty() || record.damage.is_some() {
                return Some(record);
            }
        }
        None
    }
}
