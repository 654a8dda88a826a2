//! Decides which column of a payment file has each *role*: payee, amount, reference (idempotency key), asset or memo.

use super::column_names::{NAMES, Role, SEARCHED_ROWS, currency_in, find_header};
use super::file::Problem;
use super::numbers::is_payment;
use super::records::{COLUMNS_MAX, Record};
use super::table::Table;
use super::text::excerpt;
use quorate_types::AccountId;

/// Returns the letters with which a spreadsheet labels a column.
pub(super) fn column_letters(column: usize) -> String {
    let before = (column / 26).checked_sub(1).map(column_letters).unwrap_or_default();
    format!("{before}{}", char::from(b'A' + (column % 26) as u8))
}

/// The header row, and the position of each role's column.
pub(super) struct Header {
    pub(super) record: Record,
    /// Each role that the file has, with its column.
    pub(super) columns: Vec<(Role, usize)>,
    /// The columns that the user has named with `--ignore-column`.
    dismissed: Vec<usize>,
}

impl Header {
    /// Finds the header and its columns. `dismissed` has the values of `--ignore-column`.
    pub(super) fn find(table: &Table, dismissed: &[String]) -> Result<Self, Vec<Problem>> {
        let Some((_, record)) = find_header(table.records()) else {
            return Err(vec![Problem::of_file(
                "the file has no header. Put a row with the names of the columns above the payments, such as: \
                 to,amount,reference,memo",
            )]);
        };
        let mut header = Self { record, columns: Vec::new(), dismissed: Vec::new() };
        dismissed.iter().try_for_each(|name| header.dismiss(name)).map_err(|problem| vec![problem])?;
        let problems: Vec<_> =
            NAMES.iter().filter_map(|(role, _)| header.assign(*role, table).err()).collect();
        if problems.is_empty() { Ok(header) } else { Err(problems) }
    }

    /// Applies one `--ignore-column` to the columns with this name, or else to the column with these letters.
    fn dismiss(&mut self, name: &str) -> Result<(), Problem> {
        let has_name = |column: &usize| self.record.cell(*column).to_lowercase() == name.to_lowercase();
        let mut found: Vec<_> = (0..self.record.cells.len()).filter(has_name).collect();
        if found.is_empty() {
            let mut columns = 0..self.record.width.min(COLUMNS_MAX);
            found.extend(columns.find(|column| column_letters(*column) == name));
        }
        if found.is_empty() {
            let message = format!("the header has no column {}. Check --ignore-column", excerpt(name));
            return Err(Problem::new(self.record.number, message));
        }
        self.dismissed.extend(found);
        Ok(())
    }

    pub(super) fn is_ignored_by_option(&self, column: usize) -> bool {
        self.dismissed.contains(&column)
    }

    fn assign(&mut self, role: Role, table: &Table) -> Result<(), Problem> {
        let has_role = |column: &usize| {
            Role::of(self.record.cell(*column)) == Some(role) && !self.is_ignored_by_option(*column)
        };
        let mut candidates: Vec<_> = (0..self.record.cells.len()).filter(has_role).collect();
        if role == Role::Payee && candidates.len() > 1 {
            // "Payee" can be the person's name, and "Address" the street.
            let with_addresses = self.columns_with_addresses(table, &candidates);
            if !with_addresses.is_empty() {
                candidates = with_addresses;
            }
        }
        let row = self.record.number;
        let name = role.name();
        match candidates[..] {
            [column] => self.columns.push((role, column)),
            [] if matches!(role, Role::Asset | Role::Memo) => {}
            [] if role == Role::Reference => {
                let advice =
                    "Add it, and give each payment a text that you never use again, such as 2027-01-E0042";
                return Err(Problem::new(row, format!("the header has no column \"reference\". {advice}")));
            }
            [] => {
                return Err(Problem::new(
                    row,
                    format!("the header has no column {name:?}. Add or rename one"),
                ));
            }
            [first, second, ..] => {
                let [first, second] = [first, second].map(|column| self.describe(column));
                let message = format!(
                    "the columns {first} and {second} can both mean {name:?}. Name the wrong one with --ignore-column"
                );
                return Err(Problem::new(row, message));
            }
        }
        Ok(())
    }

    fn columns_with_addresses(&self, table: &Table, candidates: &[usize]) -> Vec<usize> {
        let below = table.records().skip_while(|record| record.number <= self.record.number);
        let rows: Vec<_> = below.take(SEARCHED_ROWS).collect();
        let has_address =
            |column: &usize| rows.iter().any(|row| row.cell(*column).parse::<AccountId>().is_ok());
        candidates.iter().copied().filter(has_address).collect()
    }

    /// Returns a column's letters, followed by its name if it has one.
    pub(super) fn describe(&self, column: usize) -> String {
        match self.record.cell(column) {
            "" => column_letters(column),
            name => format!("{} {}", column_letters(column), excerpt(name)),
        }
    }

    pub(super) fn column(&self, role: Role) -> Option<usize> {
        self.columns.iter().find(|(own, _)| *own == role).map(|(_, column)| *column)
    }

    pub(super) fn has_payment(&self, record: &Record) -> bool {
        is_payment(self.cell(record, Role::Payee), self.cell(record, Role::Amount))
    }

    pub(super) fn is_used(&self, column: usize) -> bool {
        self.columns.iter().any(|(_, used)| *used == column)
    }

    /// Returns a row's cell for a role, which is empty if the file has no such column.
    pub(super) fn cell<'a>(&self, record: &'a Record, role: Role) -> &'a str {
        self.column(role).map_or("", |column| record.cell(column))
    }

    /// Returns the currency in the name of the amount column.
    pub(super) fn currency(&self) -> Option<&str> {
        currency_in(self.cell(&self.record, Role::Amount))
    }
}
