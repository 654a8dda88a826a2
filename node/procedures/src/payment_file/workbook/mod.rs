//! Reads the sheet with the payments from an `.xlsx` or `.ods` workbook.
//!
//! `archive` bounds the unpacked size. `xlsx` and `ods` pass each cell to [`Sheets`], and `cell` decides whether a cell's value
//! is the one that its author sees. Formulas are not evaluated. They count with the result that the spreadsheet has stored.

mod archive;
mod cell;
mod number_format;
mod ods;
mod xlsx;

use super::header::find_header;
use super::records::{COLUMNS_MAX, Record};
use super::text::excerpt;
use archive::Archive;
use cell::Cell;

/// The maximum size of all unpacked parts together, and of all cells in memory.
pub(super) const UNPACKED_BYTES_MAX: usize = 256 * 1024 * 1024;
const NO_RESULT: &str = "has no stored result. Open the workbook in a spreadsheet, and save it";

/// A sheet of a workbook.
pub(super) struct Sheet {
    pub(super) name: String,
    /// The rows that are not empty.
    pub(super) records: Vec<Record>,
    is_hidden: bool,
}

/// The sheets that have been read so far.
#[derive(Default)]
struct Sheets {
    list: Vec<Sheet>,
    /// The memory that the cells take. Repeated rows and shared strings can make it far larger than the unpacked file.
    bytes: usize,
}

/// The place of a cell in the current sheet.
#[derive(Clone, Copy)]
struct Position {
    /// The number that a spreadsheet shows for the row.
    row: usize,
    column: usize,
    is_row_hidden: bool,
}

pub(super) fn is_workbook(bytes: &[u8]) -> bool {
    bytes.starts_with(b"PK\x03\x04")
}

/// Returns the only sheet that has a header, or the reason why there is none.
pub(super) fn read(bytes: &[u8]) -> Result<Sheet, String> {
    let mut archive = Archive::open(bytes)?;
    let mut sheets = Sheets::default();
    if archive.has(xlsx::WORKBOOK) {
        xlsx::read(bytes, &mut archive, &mut sheets)?;
    } else if archive.has(ods::CONTENT) {
        ods::read(&mut archive, &mut sheets)?;
    } else {
        return Err(
            "the file is a ZIP archive, but no .xlsx or .ods workbook. Save it as .xlsx, .ods or CSV"
                .to_owned(),
        );
    }
    sheets.into_payment_sheet()
}

fn damaged(cause: impl std::fmt::Display) -> String {
    format!("the workbook is damaged or encrypted ({cause}). Save it again, without a password")
}

fn too_large() -> String {
    format!(
        "the workbook's content is larger than {} MiB. Copy the payments into a new workbook, or save them as CSV",
        UNPACKED_BYTES_MAX >> 20
    )
}

impl Sheets {
    fn begin(&mut self, name: String, is_hidden: bool) -> Result<(), String> {
        self.charge(size_of::<Sheet>() + name.len())?;
        self.list.push(Sheet { name, records: Vec::new(), is_hidden });
        Ok(())
    }

    /// Adds a cell that is not empty to the current sheet. Cells must arrive in the order of their positions.
    fn add(&mut self, position: Position, cell: &Cell) -> Result<(), String> {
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

    fn charge(&mut self, bytes: usize) -> Result<(), String> {
        self.bytes += bytes;
        if self.bytes > UNPACKED_BYTES_MAX { Err(too_large()) } else { Ok(()) }
    }

    fn into_payment_sheet(self) -> Result<Sheet, String> {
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
