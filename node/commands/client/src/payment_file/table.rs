//! Gives the rows of a CSV file and of a workbook one form.

use super::column_names::find_header;
use super::csv::{Records, UNCLOSED_QUOTE};
use super::decoding::{Encoding, decode};
use super::file::Problem;
use super::records::Record;
use super::workbook;
use std::cmp::Reverse;

const SEPARATORS: [char; 4] = [',', ';', '\t', '|'];

/// The rows of a payment file.
pub(super) enum Table {
    /// A CSV file. Its rows are split again for each pass, because its ignored cells would take much memory.
    Text { text: String, separator: char, has_invalid_bytes: bool },
    /// The sheet of a workbook that has the payments.
    Workbook(workbook::Sheet),
}

impl Table {
    pub(super) fn read(bytes: &[u8], encoding: Option<Encoding>) -> Result<Self, Problem> {
        if workbook::is_workbook(bytes) {
            return workbook::read(bytes).map(Self::Workbook).map_err(Problem::of_file);
        }
        let decoded = decode(bytes, encoding).map_err(Problem::of_file)?;
        let (named, text) = split_separator_line(&decoded.text);
        let separator = named.unwrap_or_else(|| best_separator(text));
        if text.contains('"')
            && let Some(record) =
                Records::new(text, separator).find(|record| record.damage == Some(UNCLOSED_QUOTE))
        {
            return Err(Problem::new(record.number, UNCLOSED_QUOTE));
        }
        Ok(Self::Text { text: text.to_owned(), separator, has_invalid_bytes: decoded.has_invalid_bytes })
    }

    /// Returns the rows that are not empty.
    pub(super) fn records(&self) -> Box<dyn Iterator<Item = Record> + '_> {
        match self {
            Self::Text { text, separator, .. } => Box::new(Records::new(text, *separator)),
            Self::Workbook(sheet) => Box::new(sheet.records.iter().cloned()),
        }
    }

    pub(super) const fn separator(&self) -> Option<char> {
        match self {
            Self::Text { separator, .. } => Some(*separator),
            Self::Workbook(_) => None,
        }
    }

    pub(super) const fn has_invalid_bytes(&self) -> bool {
        matches!(self, Self::Text { has_invalid_bytes: true, .. })
    }

    /// Checks whether nothing marks the end of the last cell. Some programs write no line break after the last row.
    pub(super) fn has_open_end(&self) -> bool {
        matches!(self, Self::Text { text, .. } if !text.ends_with(['\n', '"']))
    }
}

/// Returns the separator that gives the header with the most known names.
fn best_separator(text: &str) -> char {
    let known_names = |separator: &char| find_header(Records::new(text, *separator)).map(|(count, _)| count);
    SEPARATORS.into_iter().min_by_key(|separator| Reverse(known_names(separator))).unwrap_or(SEPARATORS[0])
}

/// Removes a first line such as `sep=;`, which Excel neither shows nor counts.
fn split_separator_line(text: &str) -> (Option<char>, &str) {
    let (first, rest) = text.split_once('\n').unwrap_or_default();
    match first.trim_matches('"').to_ascii_lowercase().as_bytes() {
        [b's', b'e', b'p', b'=', sign] => (Some(char::from(*sign)), rest),
        _ => (None, text),
    }
}
