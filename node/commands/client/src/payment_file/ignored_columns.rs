//! Checks the *ignored* columns of a payment file, which are those without the payee, amount, reference, asset or memo.
//!
//! A cell there can have a *mark*, such as the status `cancelled`, that forbids its row's payment. Or the file's author may have
//! meant the cell to be a part of the payment. No list of column names covers every language and export format, so the content
//! decides that. A cell is doubtful if it could be an address, an amount or an asset, and differs from its row's payment.

use super::assets::Currency;
use super::cells;
use super::column_names::{Role, names_assets, names_identifiers};
use super::currency_names::{is_like_currency, is_usual_currency};
use super::dates::Day;
use super::file::{PaymentFile, Problem, Row};
use super::header::{Header, column_letters};
use super::marks::{Mark, Meaning};
use super::numbers::{Notation, Number};
use super::records::Record;
use super::sheet::Sheet;
use super::signals::Signal;
use super::text::excerpt;
use super::words::Words;
use quorate_sdk::requests::Payment;
use std::collections::BTreeMap;

/// The number of different cells of a column whose marks are remembered. A column with more seldom repeats one.
const CACHED_CELLS: usize = 64;

/// An ignored column, with the conclusions from its name and from its cells so far.
#[derive(Default)]
struct Column {
    position: usize,
    /// The column's letters and name.
    description: String,
    meaning: Meaning,
    /// The cached mark of each text that the column has had.
    marks: BTreeMap<String, Option<Mark>>,
    names_assets: bool,
    names_identifiers: bool,
    /// The number of the first row below the header, if the column is the first and has no name. Such a column may only count the
    /// rows from 0, as in an export of pandas.
    index_start: Option<usize>,
    /// Whether a status says that its row is to be paid, so that a row without a status may not be.
    has_payable: bool,
    rows_without_status: Vec<usize>,
    /// Whether a cell names a usual currency or an asset that the file pays.
    has_asset: bool,
    /// Whether the column has ordinary text, such as names.
    has_text: bool,
    /// The problem of the first cell that could replace a part of its payment.
    doubt: Option<Problem>,
    /// The problem of the first cell with a form such as `JPY`.
    code: Option<Problem>,
}

/// The result of comparing an ignored cell with its row's payment.
enum Finding {
    /// The cell repeats a part of the payment.
    Agrees,
    /// The cell could replace a part of the payment.
    Differs(Role),
    /// The cell has a form such as `JPY`. It is taken for an asset if its column has a known currency or no ordinary text.
    /// Otherwise it is probably a short name in capitals.
    Code,
    Text,
}

impl Column {
    fn new(header: &Header, position: usize) -> Self {
        let name = header.record.cell(position);
        let meaning = Meaning::of(name);
        Self {
            position,
            description: header.describe(position),
            meaning,
            names_assets: names_assets(name),
            names_identifiers: names_identifiers(name),
            index_start: (position == 0 && name.is_empty()).then_some(header.record.number + 1),
            has_text: meaning == Meaning::Label,
            ..Self::default()
        }
    }

    /// Takes note of the column's cell in a row. Returns a problem if the cell forbids the row's payment.
    fn read(&mut self, record: &Record, row: &mut Row, context: &Context) -> Option<Problem> {
        let cell = record.cell(self.position);
        if self.meaning == Meaning::Status && !cell.contains(char::is_alphanumeric) {
            self.rows_without_status.push(row.number);
        }
        if cell.is_empty() && self.meaning != Meaning::Approval {
            return None;
        }
        match self.mark(cell, context) {
            Some(Mark::Stop(cause)) => return Some(self.stop(row.number, &cause)),
            Some(Mark::Paid) => row.paid_mark = Some(self.position),
            Some(Mark::Payable) => self.has_payable = true,
            Some(Mark::LaterValueDate) => row.has_later_value_date = true,
            None => {}
        }
        let is_index = self.index_start.is_some_and(|start| cell.parse() == Ok(row.number - start));
        if self.doubt.is_some() || self.meaning.decides_payment() || is_index {
            return None;
        }
        self.has_asset |= is_usual_currency(cell) || context.assets.iter().any(|asset| asset.has_name(cell));
        let notation = if record.kind(self.position).is_some() { Notation::EXACT } else { context.notation };
        match self.compare(cell, &row.payment, &context.assets, notation) {
            Finding::Differs(role) => self.doubt = Some(self.problem(row, cell, role)),
            Finding::Code if self.code.is_none() => self.code = Some(self.problem(row, cell, Role::Asset)),
            Finding::Text => self.has_text |= cell.contains(char::is_alphanumeric),
            Finding::Agrees | Finding::Code => {}
        }
        None
    }

    fn mark(&mut self, cell: &str, context: &Context) -> Option<Mark> {
        if let Some(known) = self.marks.get(cell) {
            return known.clone();
        }
        let mark = self.meaning.mark(&self.description, cell, &context.assets, context.today);
        if self.marks.len() < CACHED_CELLS {
            self.marks.insert(cell.to_owned(), mark.clone());
        }
        mark
    }

    fn stop(&self, row: usize, cause: &str) -> Problem {
        let letters = column_letters(self.position);
        Problem::new(
            row,
            format!("{cause}. If the column means something else, pass --ignore-column {letters}"),
        )
    }

    fn problem(&self, row: &Row, cell: &str, role: Role) -> Problem {
        let message = format!(
            "the column {} has {}, so it can also mean {:?}. If it does, make it the only column with that name. Otherwise \
             pass --ignore-column {}",
            self.description,
            excerpt(cell),
            role.name(),
            column_letters(self.position),
        );
        Problem::new(row.number, message)
    }

    fn into_problems(self) -> Vec<Problem> {
        if self.has_payable {
            let cause = format!(
                "the column {} approves other rows, but not this one. Enter its status, or delete the row",
                self.description
            );
            return self.rows_without_status.iter().map(|row| self.stop(*row, &cause)).collect();
        }
        Vec::from_iter(self.doubt.or(self.code.filter(|_| self.has_asset || !self.has_text)))
    }

    fn compare(&self, cell: &str, payment: &Payment, assets: &[Currency], notation: Notation) -> Finding {
        let Some(paid) = assets.iter().find(|asset| asset.id == payment.asset) else { return Finding::Text };
        if paid.has_name(cell) {
            return Finding::Agrees;
        }
        if cells::is_like_address(cell) {
            let is_same = cells::payee(cell).is_ok_and(|payee| payee.account == payment.to);
            return if is_same { Finding::Agrees } else { Finding::Differs(Role::Payee) };
        }
        let has_digit = cell.contains(|c: char| c.is_ascii_digit());
        let number = has_digit.then(|| Number::parse(cell).ok()).flatten().filter(Number::is_like_money);
        match number {
            Some(_) if self.names_identifiers => Finding::Text,
            Some(_) if self.meaning == Meaning::Label && cell.bytes().all(|byte| byte.is_ascii_digit()) => {
                Finding::Text
            }
            Some(number) => {
                let has_same_asset =
                    number.currencies.iter().all(|name| name.is_empty() || paid.has_name(name));
                let is_same = has_same_asset && notation.read(&number, &paid.unit) == Ok(payment.amount);
                if is_same { Finding::Agrees } else { Finding::Differs(Role::Amount) }
            }
            None if self.names_assets || assets.iter().any(|asset| asset.has_name(cell)) => {
                Finding::Differs(Role::Asset)
            }
            None if is_like_currency(cell) => Finding::Code,
            None => Finding::Text,
        }
    }
}

/// The facts with which ignored cells are compared.
struct Context {
    assets: Vec<Currency>,
    notation: Notation,
    today: Day,
}

impl PaymentFile {
    /// Adds a problem for each cell that forbids its row's payment, and for the first doubtful cell of each column. The columns
    /// that the user has dismissed do not count.
    pub(super) fn check_ignored_columns(&mut self, sheet: &Sheet, notation: Notation, today: Day) {
        let positions =
            sheet.ignored_columns.iter().filter(|position| !sheet.header.is_ignored_by_option(**position));
        let mut columns: Vec<_> = positions.map(|position| Column::new(&sheet.header, *position)).collect();
        if columns.is_empty() {
            return;
        }
        let context = Context { assets: self.currencies(), notation, today };
        for record in sheet.table.records() {
            let Ok(index) = self.rows.binary_search_by_key(&record.number, |row| row.number) else {
                continue;
            };
            let row = &mut self.rows[index];
            self.problems.extend(columns.iter_mut().find_map(|column| column.read(&record, row, &context)));
        }
        self.problems.extend(columns.into_iter().flat_map(Column::into_problems));
    }

    /// Adds a problem for each row to pay that the file marks as paid, or whose memo is a mark. Call this once the paid rows are known.
    pub(super) fn check_paid_marks(&mut self) {
        for row in self.rows.iter().filter(|row| row.is_to_pay()) {
            let memo = String::from_utf8_lossy(&row.payment.memo);
            if Signal::is_memo(&Words::new(&memo)) {
                let message = format!(
                    "the memo is {}, so the row is not to be paid. Delete the row, or change the memo",
                    excerpt(&memo)
                );
                self.problems.push(Problem::new(row.number, message));
            }
            let Some(letters) = row.paid_mark.map(column_letters) else { continue };
            let message = format!(
                "the column {letters} marks the row as paid, but this account has not paid its reference. Delete the row if it \
                 was paid in another way. If the column means something else, pass --ignore-column {letters}"
            );
            self.problems.push(Problem::new(row.number, message));
        }
    }
}
