//! Collects the cells of a workbook's sheets within a bound on memory, and selects the sheet with the payments.

use super::archive::{UNPACKED_BYTES_MAX, damaged, too_large};
use super::cell::Cell;
use crate::payment_file::column_names::{Role, find_header};
use crate::payment_file::numbers::is_payment;
use crate::payment_file::records::{COLUMNS_MAX, Flag, ROW_BYTES_MAX, Record};
use crate::payment_file::text::excerpt;
use quorate_types::AccountId;

pub(super) const NO_RESULT: &str = "has no stored result. Open the workbook in a spreadsheet, and save it";
/// The refusal of a workbook in which a formula decides whether a row is struck through.
pub(super) const CONDITIONAL_STRIKE: &str = "a conditional format can strike rows through, and the workbook does not show which \
    ones. Delete the rows that are not to be paid, and then that conditional format, on whichever sheet it is";
/// The calls of the functions whose result changes whenever a spreadsheet calculates.
const VOLATILE_CALLS: [&str; 5] = ["NOW(", "TODAY(", "RAND(", "RANDBETWEEN(", "RANDARRAY("];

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
    /// Whether a formula calls a volatile function. Any other formula can depend on that one.
    is_volatile: bool,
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
        if name.len() > ROW_BYTES_MAX {
            return Err(damaged("the name of a sheet is too long"));
        }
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
        // The empty cells before this one take a `String` each, and so does this one. One more is counted as a margin.
        bytes +=
            (position.column.min(COLUMNS_MAX) + 2).saturating_sub(record.cells.len()) * size_of::<String>();
        record.width = position.column;
        record.push(&cell.text);
        record.kinds.extend(cell.kind.map(|kind| (position.column, kind)));
        record.flags.extend(cell.is_struck.then_some((position.column, Flag::StruckThrough)));
        // `into_payment_sheet` removes this flag again unless the workbook has a volatile formula.
        record.flags.extend(cell.has_formula.then_some((position.column, Flag::Volatile)));
        if position.is_row_hidden {
            record.damage = Some(
                "the row is hidden or filtered out. Show it if it is to be paid, and otherwise delete it",
            );
        }
        self.charge(bytes)
    }

    /// Takes note of the text of a formula in any sheet.
    pub(super) fn add_formula(&mut self, formula: &str) {
        let formula = formula.to_ascii_uppercase();
        self.is_volatile |= VOLATILE_CALLS.iter().any(|call| formula.contains(call));
    }

    /// Counts memory against the workbook's limit, and fails once that is exceeded.
    pub(super) fn charge(&mut self, bytes: usize) -> Result<(), String> {
        self.bytes += bytes;
        if self.bytes > UNPACKED_BYTES_MAX { Err(too_large()) } else { Ok(()) }
    }

    pub(super) fn into_payment_sheet(mut self) -> Result<Sheet, String> {
        let index = self.payment_sheet()?;
        let mut sheet = self.list.remove(index);
        if sheet.is_hidden {
            return Err(format!("the sheet {} with the payments is hidden. Show it", excerpt(&sheet.name)));
        }
        self.check_continuations(&sheet)?;
        let width = sheet.records.iter().map(|record| record.width).max().unwrap_or(0);
        for record in &mut sheet.records {
            record.width = width;
            record.flags.retain(|(_, flag)| self.is_volatile || *flag != Flag::Volatile);
        }
        Ok(sheet)
    }

    /// Returns the index of the only sheet with payees and amounts. Without one, a sheet with any header explains what is missing.
    fn payment_sheet(&self) -> Result<usize, String> {
        let mut found: Vec<_> =
            self.list.iter().enumerate().filter(|(_, sheet)| sheet.payment_columns().is_some()).collect();
        // A summary can have payees and amounts too, but neither addresses nor references.
        if found.iter().any(|(_, sheet)| sheet.has_address()) {
            found.retain(|(_, sheet)| sheet.has_address() || sheet.has_references());
        }
        match found[..] {
            [(index, _)] => Ok(index),
            [(_, first), (_, second), ..] => Err(format!(
                "the sheets {} and {} can both have the payments. Save the one to pay as a file of its own",
                excerpt(&first.name),
                excerpt(&second.name)
            )),
            [] => self.list.iter().position(|sheet| sheet.header().is_some()).ok_or_else(|| {
                "no sheet has a header. Put a row with the names of the columns above the payments, such as: to, amount, \
                 reference, memo"
                    .to_owned()
            }),
        }
    }

    /// Checks that no other visible sheet has further payments. A row counts as one if it has a payee and an amount in the same
    /// columns as `paid`, or an address anywhere together with a numeric cell or a text with decimals.
    fn check_continuations(&self, paid: &Sheet) -> Result<(), String> {
        let Some((payees, amount)) = paid.payment_columns() else { return Ok(()) };
        let has_payment = |record: &&Record| {
            let is_continued =
                payees.iter().any(|payee| is_payment(record.cell(*payee), record.cell(amount)));
            let is_number =
                |column: &usize| record.kind(*column).is_some() || record.cell(*column).contains(['.', ',']);
            let mut amounts = (0..record.cells.len()).filter(is_number).map(|column| record.cell(column));
            is_continued
                || address_in(record).is_some_and(|payee| amounts.any(|amount| is_payment(payee, amount)))
        };
        for sheet in self.list.iter().filter(|sheet| !sheet.is_hidden) {
            if let Some(record) = sheet.records.iter().find(has_payment) {
                return Err(format!(
                    "row {} of the sheet {} looks like a payment, but only the sheet {} is paid. Move its payments there, \
                     or hide or delete the sheet if it has none",
                    record.number,
                    excerpt(&sheet.name),
                    excerpt(&paid.name)
                ));
            }
        }
        Ok(())
    }
}

fn address_in(record: &Record) -> Option<&String> {
    record.cells.iter().find(|cell| cell.parse::<AccountId>().is_ok())
}

impl Sheet {
    fn has_address(&self) -> bool {
        self.records.iter().any(|record| address_in(record).is_some())
    }

    /// Checks whether the sheet has a column of references, and is not an empty template.
    fn has_references(&self) -> bool {
        let Some((header, last)) = self.header().zip(self.records.last()) else { return false };
        header.number < last.number && header.cells.iter().any(|name| Role::of(name) == Some(Role::Reference))
    }

    fn header(&self) -> Option<Record> {
        find_header(self.records.iter().cloned()).map(|(_, header)| header)
    }

    /// Returns the columns whose names can mean the payee, and the column of the amount, if the header has both.
    fn payment_columns(&self) -> Option<(Vec<usize>, usize)> {
        let roles: Vec<_> = self.header()?.cells.iter().map(|name| Role::of(name)).collect();
        let amount = roles.iter().position(|role| *role == Some(Role::Amount))?;
        let payees: Vec<_> = (0..roles.len()).filter(|column| roles[*column] == Some(Role::Payee)).collect();
        (!payees.is_empty()).then_some((payees, amount))
    }
}
