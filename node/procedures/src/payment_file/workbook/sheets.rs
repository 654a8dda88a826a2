//! Collects the cells of a workbook's sheets within a bound on memory, and selects the sheet with the payments.

use super::archive::{UNPACKED_BYTES_MAX, damaged, too_large};
use super::cell::Cell;
use crate::payment_file::column_names::find_header;
use crate::payment_file::records::{COLUMNS_MAX, Record};
use crate::payment_file::text::excerpt;

pub(super) const NO_RESULT: &str = "has no stored result. Open the workbook in a spreadsheet, and save it";

/// A sheet of a workbook.
pub(in crate::payment_file) struct Sheet {
    pub(in crate::payment_file) name: String,
    /// The rows that are not empty.
    pub(in crate::payment_file) records: Vec<Record>,
    is_hidden: bool,
}

/// The sheets that have been read so far.
#[derive(Default)]
pub(super) struct Sheets {
    list: Vec<Sheet>,
    /// The memory that the cells take. Repeated rows and shared strings can make it far larger than the unpacked file.
    bytes: usize,
}

/// The place of a cell in the current sheet.
#[derive(Clone, Copy)]
pub(super) struct Position {
    /// The number that a spreadsheet shows for the row.
    pub(super) row: usize,
    pub(super) column: usize,
    pub(super) is_row_hidden: bool,
}

impl Sheets {
    pub(super) fn begin(&mut self, name: String, is_hidden: bool) -> Result<(), String> {
        self.charge(size_of::<Sheet>() + name.len())?;
        self.list.push(Sheet { name, records: Vec::new(), is_hidden });
        Ok(())
    }

    /// Adds a cell that is not empty to the current sheet. Cells must arrive in the order of their positions.
    pub(super) fn add(&mut self, position: Position, cell: &Cell) -> Result<(), String> {
        let records = &mut self.list.last_mut().ok_or_else(|| damaged("a cell is in no sheet"))?.records;
        let mut bytes = cell.text.len();
        if records.last().is_none_or(|last| last.number < position.row) {
            bytes += size_of::<Record>();
            records.push(Record::new(position.row));
        }
        let is_next = |record: &&mut Record| record.number == position.row && record.width <= position.column;
        let record =
            records.last_mut().filter(is_next).ok_or_else(|| damaged("its cells are out of order"))?;
        bytes +=
            (position.column.min(COLUMNS_MAX) + 2).saturating_sub(record.cells.len()) * size_of::<String>();
        record.width = position.column;
        record.push(&cell.text);
        record.kinds.extend(cell.kind.map(|kind| (position.column, kind)));
        if position.is_row_hidden {
            record.damage = Some(
                "the row is hidden or filtered out. Show it if it is to be paid, and otherwise delete it",
            );
        }
        self.charge(bytes)
    }

    pub(super) fn charge(&mut self, bytes: usize) -> Result<(), String> {
        self.bytes += bytes;
        if self.bytes > UNPACKED_BYTES_MAX { Err(too_large()) } else { Ok(()) }
    }

    pub(super) fn into_payment_sheet(self) -> Result<Sheet, String> {
        let has_header = |sheet: &Sheet| find_header(sheet.records.iter().cloned()).is_some();
        let mut found = self.list.into_iter().filter(has_header);
        let mut sheet = found.next().ok_or(
            "no sheet has a header. Put a row with the names of the columns above the payments, such as: to, amount, \
             reference, memo",
        )?;
        if let Some(other) = found.next() {
            return Err(format!(
                "the sheets {} and {} can both have the payments. Save the one to pay as a file of its own",
                excerpt(&sheet.name),
                excerpt(&other.name)
            ));
        }
        if sheet.is_hidden {
            return Err(format!("the sheet {} with the payments is hidden. Show it", excerpt(&sheet.name)));
        }
        let width = sheet.records.iter().map(|record| record.width).max().unwrap_or(0);
        sheet.records.iter_mut().for_each(|record| record.width = width);
        Ok(sheet)
    }
}
