//! Splits text into rows and cells, as RFC 4180 describes.
//!
//! CSV libraries skip empty lines and repair wrong quotes. The first would make row numbers differ from the spreadsheet's, and
//! the second lets one stray quote swallow the payments below it.

/// The number of cells of a row that can have content.
pub(super) const COLUMNS_MAX: usize = 1_024;
/// The maximum size of the text in one row.
pub(super) const ROW_BYTES_MAX: usize = 64 * 1024;

/// The kind of a workbook's cell that is not plain text.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Kind {
    /// An exact number, which is written with a decimal point and without grouping.
    Number,
    /// A cell that cannot be a part of a payment, for this reason.
    Doubtful(&'static str),
}

/// A property of a workbook's cell that is independent of its value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Flag {
    Struck,
    /// The cell has a formula, and its workbook has one that reads the clock or a random number.
    Volatile,
}

/// One row of a spreadsheet. It takes several lines if a quoted cell has line breaks.
#[derive(Clone)]
pub(super) struct Record {
    /// The number that a spreadsheet shows for the row.
    pub(super) number: usize,
    /// The cells up to the last one with content, without surrounding spaces.
    pub(super) cells: Vec<String>,
    /// The number of cells, including the empty ones at the end.
    pub(super) width: usize,
    /// The columns whose next separator stands between two digits, as in an amount that lacks its quotes.
    pub(super) digit_joints: Vec<usize>,
    /// The columns of the cells that are not plain text, in ascending order.
    pub(super) kinds: Vec<(usize, Kind)>,
    /// The flags of the cells, with their columns.
    pub(super) flags: Vec<(usize, Flag)>,
    /// The reason why the cells cannot be trusted.
    pub(super) damage: Option<&'static str>,
}

impl Record {
    pub(super) const fn new(number: usize) -> Self {
        Self {
            number,
            cells: Vec::new(),
            width: 0,
            digit_joints: Vec::new(),
            kinds: Vec::new(),
            flags: Vec::new(),
            damage: None,
        }
    }

    pub(super) fn kind(&self, column: usize) -> Option<Kind> {
        self.kinds.binary_search_by_key(&column, |(own, _)| *own).ok().map(|index| self.kinds[index].1)
    }

    pub(super) fn cell(&self, column: usize) -> &str {
        self.cells.get(column).map_or("", String::as_str)
    }

    pub(super) fn push(&mut self, cell: &str) {
        let cell = cell.trim();
        if !cell.is_empty() && self.width < COLUMNS_MAX {
            self.cells.resize(self.width, String::new());
            self.cells.push(cell.to_owned());
        } else if !cell.is_empty() {
            self.damage = Some("the row has too many cells");
        }
        self.width += 1;
    }
}

/// The rows of a text that are not empty.
pub(super) struct Records<'a> {
    rest: &'a str,
    separator: char,
    number: usize,
}

impl<'a> Records<'a> {
    pub(super) const fn new(text: &'a str, separator: char) -> Self {
        Self { rest: text, separator, number: 0 }
    }

    fn read_record(&mut self) -> Record {
        let is_digit = |sign: char| sign.is_ascii_digit();
        self.number += 1;
        let mut record = Record::new(self.number);
        loop {
            let start = self.rest;
            self.read_cell(&mut record);
            let Some(rest) = self.rest.strip_prefix(self.separator) else { break };
            let written = &start[..start.len() - self.rest.len()];
            if written.ends_with(is_digit) && rest.starts_with(is_digit) && record.width <= COLUMNS_MAX {
                record.digit_joints.push(record.width - 1);
            }
            self.rest = rest;
        }
        self.rest = self.rest.strip_prefix('\n').unwrap_or(self.rest);
        record
    }

    fn read_cell(&mut self, record: &mut Record) {
        let Some(quoted) = self.rest.trim_start_matches(' ').strip_prefix('"') else {
            return record.push(self.read_to_cell_end());
        };
        let Some(end) = closing_quote(quoted) else {
            record.damage = Some("a quote is never closed, so the file may be cut off. Save it again");
            return record.push(self.read_to_cell_end());
        };
        self.rest = &quoted[end + 1..];
        if !self.read_to_cell_end().trim().is_empty() {
            record.damage = Some(
                "text follows a closing quote. Put the whole cell in quotes, and double each quote in it",
            );
        }
        record.push(&quoted[..end].replace("\"\"", "\""));
    }

    fn read_to_cell_end(&mut self) -> &'a str {
        let end = self.rest.find([self.separator, '\n']).unwrap_or(self.rest.len());
        let (cell, rest) = self.rest.split_at(end);
        self.rest = rest;
        cell
    }
}

/// Returns the position of the first quote that is not doubled.
fn closing_quote(text: &str) -> Option<usize> {
    let mut start = 0;
    loop {
        let quote = start + text[start..].find('"')?;
        if !text[quote + 1..].starts_with('"') {
            return Some(quote);
        }
        start = quote + 2;
    }
}

impl Iterator for Records<'_> {
    type Item = Record;

    fn next(&mut self) -> Option<Record> {
        while !self.rest.is_empty() {
            let record = self.read_record();
            if !record.cells.is_empty() || record.damage.is_some() {
                return Some(record);
            }
        }
        None
    }
}
