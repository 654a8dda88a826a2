//! Reads the table of a payment file, and rejects rows whose cells may have moved to other columns.

use super::column_names::Role;
use super::file::{Options, Problem};
use super::header::Header;
use super::invalid_bytes;
use super::numbers::{Notation, Number};
use super::records::{Flag, Kind, ROW_BYTES_MAX, Record};
use super::report::is_result_header;
use super::table::Table;
use super::text::excerpt;
use super::titles::{Origin, Title};
use super::totals::{is_like_total, is_total};
use quorate_types::AccountId;
use std::collections::BTreeSet;

/// The maximum number of rows with content below the header.
pub(super) const ROWS_MAX: usize = 100_000;

/// The cells of one payment, as they are written.
pub(super) struct Line {
    pub(super) number: usize,
    pub(super) payee: String,
    pub(super) amount: String,
    /// Whether the amount is a workbook's number, whose notation is known.
    pub(super) is_amount_exact: bool,
    /// Whether the file ends in the amount without a line break, so that digits may be missing.
    pub(super) is_amount_open: bool,
    pub(super) reference: String,
    pub(super) asset: String,
    pub(super) memo: String,
}

/// The rows of a payment file whose cells are in place.
pub(super) struct Sheet {
    pub(super) table: Table,
    /// The free text around the payments, which must not contradict them.
    pub(super) titles: Vec<Title>,
    pub(super) header: Header,
    pub(super) lines: Vec<Line>,
    /// The last row, if it adds up the others.
    pub(super) total: Option<Line>,
    pub(super) ignored_columns: BTreeSet<usize>,
    pub(super) problems: Vec<Problem>,
}

impl Sheet {
    /// Reads a file, or fails with the problems that keep all its rows from being read.
    pub(super) fn read(bytes: &[u8], options: &Options) -> Result<Self, Vec<Problem>> {
        let table = Table::read(bytes, options.encoding).map_err(|problem| vec![problem])?;
        let header = Header::find(&table, &options.ignored_columns);
        invalid_bytes::check(&table, header.as_ref().ok()).map_err(|problem| vec![problem])?;
        let header = header?;
        // This command's own result file puts apostrophes before some references (idempotency keys), so those rows would be paid
        // again.
        if is_result_header(&header.record.cells) {
            return Err(vec![Problem::of_file(
                "this is a result file. Repeat the command with the original file",
            )]);
        }
        let below = table.records().skip_while(|record| record.number <= header.record.number);
        let ends: Vec<_> = below.take(ROWS_MAX + 1).map(|record| RowEnd::of(&record)).collect();
        if ends.is_empty() || ends.len() > ROWS_MAX {
            let message = format!("a file must have 1 to {ROWS_MAX} payments below its header");
            return Err(vec![Problem::of_file(message)]);
        }
        let is_rectangle = ends.iter().all(|end| end.width == ends[0].width);
        let mut titles = Vec::new();
        if let Table::Workbook(sheet) = &table {
            titles.push(Title::new(Origin::SheetName, std::slice::from_ref(&sheet.name)));
        }
        let mut lines = Vec::new();
        let mut total = None;
        let mut problems = Vec::new();
        let mut filled_columns = BTreeSet::new();
        for record in table.records() {
            check_size(&record).map_err(|problem| vec![problem])?;
            if record.number < header.record.number {
                if contains_rows(&record, table.separator()) || header.has_payment(&record) {
                    problems
                        .push(Problem::new(record.number, "a payment is above the header. Move it below"));
                } else {
                    titles.push(Title::new(Origin::AboveHeader(record.number), &record.cells));
                }
                continue;
            }
            if record.number == ends[ends.len() - 1].number && ends.len() > 1 && is_total(&header, &record) {
                titles.push(Title::new(Origin::Total(record.number), &record.cells));
                total = Some(Line::new(&header, &record));
                continue;
            }
            if let Err(cause) = check_row(&header, &record, table.separator(), is_rectangle) {
                problems.push(Problem::new(record.number, cause));
                continue;
            }
            if record.number > header.record.number {
                filled_columns.extend(filled(&record));
                lines.push(Line::new(&header, &record));
            }
        }
        let columns = filled(&header.record).chain(filled_columns.iter().copied());
        let ignored_columns = columns.filter(|column| !header.is_used(*column)).collect();
        titles.extend(header_notes(&header, &filled_columns));
        if table.has_open_end() {
            problems.extend(check_end(&header, &mut lines, &ends));
        }
        Ok(Self { table, titles, header, lines, total, ignored_columns, problems })
    }
}

/// Returns the columns in which a row has content.
fn filled(record: &Record) -> impl Iterator<Item = usize> {
    (0..record.cells.len()).filter(|column| !record.cell(*column).is_empty())
}

/// Returns the names of the ignored columns as titles. A cell above an empty column can be the label of the next one.
fn header_notes(header: &Header, filled_columns: &BTreeSet<usize>) -> Vec<Title> {
    let note = |column: usize| {
        let label = column
            .checked_sub(1)
            .filter(|before| !filled_columns.contains(before) && !header.is_ignored_by_option(*before));
        let origin = Origin::Header { row: header.record.number, column };
        Title::new(origin, &header.record.cells[label.unwrap_or(column)..=column])
    };
    let is_ignored = |column: &usize| !header.is_used(*column) && !header.is_ignored_by_option(*column);
    filled(&header.record).filter(is_ignored).map(note).collect()
}

/// The end of a row below the header.
struct RowEnd {
    number: usize,
    width: usize,
    /// The number of characters in the last cell.
    length: usize,
}

impl RowEnd {
    fn of(record: &Record) -> Self {
        let length = record.cell(record.width - 1).chars().count();
        Self { number: record.number, width: record.width, length }
    }
}

/// Looks for signs that a file without a final line break ends in the middle of a cell. If that cell is an amount, this only sets
/// [`Line::is_amount_open`], because the check for missing digits needs the asset's decimals.
fn check_end(header: &Header, lines: &mut [Line], ends: &[RowEnd]) -> Option<Problem> {
    let (end, others) = ends.split_last()?;
    let last = lines.last_mut().filter(|last| last.number == end.number)?;
    let column = end.width - 1;
    let is_shortest = !others.is_empty() && others.iter().all(|other| other.length > end.length);
    if is_shortest && !header.is_ignored_by_option(column) {
        return Some(Problem::new(
            last.number,
            cut_off("its last cell is shorter than all others in that column"),
        ));
    }
    last.is_amount_open = header.column(Role::Amount) == Some(column);
    None
}

/// Describes a file that may have lost its end.
pub(super) fn cut_off(evidence: &str) -> String {
    format!(
        "the file seems to be cut off, because it has no final line break and {evidence}. Copy it again, or add the line break if \
         the row is complete"
    )
}

impl Line {
    /// Returns the notation of the amount. `of_text` is the one that the file uses for amounts that are written as text.
    pub(super) const fn notation(&self, of_text: Notation) -> Notation {
        if self.is_amount_exact { Notation::EXACT } else { of_text }
    }

    fn new(header: &Header, record: &Record) -> Self {
        let cell = |role| header.cell(record, role).to_owned();
        Self {
            number: record.number,
            payee: cell(Role::Payee),
            amount: cell(Role::Amount),
            is_amount_exact: header.column(Role::Amount).and_then(|column| record.kind(column)).is_some(),
            is_amount_open: false,
            reference: cell(Role::Reference),
            asset: cell(Role::Asset),
            memo: cell(Role::Memo),
        }
    }
}

fn check_size(record: &Record) -> Result<(), Problem> {
    if record.cells.iter().map(String::len).sum::<usize>() <= ROW_BYTES_MAX {
        return Ok(());
    }
    let message = format!("the row has more than {} KiB of text. Shorten or delete it", ROW_BYTES_MAX >> 10);
    Err(Problem::new(record.number, message))
}

/// Checks whether a cell of a CSV file contains other rows, as happens between two stray quotes.
fn contains_rows(record: &Record, separator: Option<char>) -> bool {
    let Some(separator) = separator else { return false };
    let has_address = |line: &str| line.split(separator).any(|part| part.trim().parse::<AccountId>().is_ok());
    let mut cells = record.cells.iter().filter(|cell| cell.contains('\n'));
    cells.any(|cell| cell.lines().any(|line| line.contains(separator) && has_address(line)))
}

/// Checks that a row is the header or can be a payment. `is_rectangle` says that all rows below the header have one width.
fn check_row(
    header: &Header,
    record: &Record,
    separator: Option<char>,
    is_rectangle: bool,
) -> Result<(), String> {
    if let Some(damage) = record.damage {
        return Err(damage.to_owned());
    }
    if contains_rows(record, separator) {
        return Err("a quoted cell contains other rows. Remove the stray quote".to_owned());
    }
    if record.number > header.record.number && is_like_total(header, record) {
        return Err(
            "this is a total or a note, not a payment. Delete the row. Only the last row can be a total"
                .to_owned(),
        );
    }
    match separator {
        Some(separator) => check_shape(header, record, separator, is_rectangle),
        None => check_flags(header, record).and_then(|()| check_kinds(header, record)),
    }
}

/// Checks that no cell of a workbook's row is struck through, and that its reference stays the same.
fn check_flags(header: &Header, record: &Record) -> Result<(), String> {
    for &(column, flag) in &record.flags {
        let cause = match flag {
            Flag::StruckThrough if !header.is_ignored_by_option(column) => {
                "is struck through. Delete the row if it is not to be paid, and otherwise remove the line"
            }
            Flag::Volatile if header.column(Role::Reference) == Some(column) => {
                "has a formula, and the workbook has a function such as NOW, TODAY or RAND that changes by itself. A changed \
                 reference would be paid again. Copy the column, and paste only its values"
            }
            _ => continue,
        };
        return Err(cell_problem(header, record, column, cause));
    }
    Ok(())
}

fn cell_problem(header: &Header, record: &Record, column: usize, cause: &str) -> String {
    format!("the cell {} in the column {} {cause}", excerpt(record.cell(column)), header.describe(column))
}

/// Checks that the payment's cells in a workbook hold what they show.
fn check_kinds(header: &Header, record: &Record) -> Result<(), String> {
    for &(role, column) in &header.columns {
        let cell = record.cell(column);
        let cause = match record.kind(column) {
            Some(Kind::Doubtful(cause)) => cause,
            Some(Kind::Number) if role != Role::Amount && !cell.bytes().all(|byte| byte.is_ascii_digit()) => {
                "is a formatted number, which a spreadsheet may show in another way. Enter it as text"
            }
            _ => continue,
        };
        return Err(cell_problem(header, record, column, cause));
    }
    Ok(())
}

/// Checks that the cells of a CSV file's row are below their names.
fn check_shape(header: &Header, record: &Record, separator: char, is_rectangle: bool) -> Result<(), String> {
    // A record's `width` counts all its cells, whereas `cells` ends with the last one that has content.
    let width = record.width;
    let expected = header.record.width;
    if width < header.record.cells.len() {
        return Err(format!(
            "the row has only {width} of {expected} cells. It is cut off, lacks a separator ({separator:?}) or is no payment"
        ));
    }
    // Further empty cells are harmless, unless the comma in an amount such as 12,50 has caused them.
    let after_amount = header.column(Role::Amount).map_or("", |column| record.cell(column + 1));
    let may_be_split = separator == ',' && after_amount.starts_with(|c: char| c.is_ascii_digit());
    let has_only_padding = is_rectangle && record.cells.len() <= expected && !may_be_split;
    let is_longer = width > expected && !has_only_padding;
    if is_longer || (width != expected && record.cells.len() > header.record.cells.len()) {
        return Err(format!(
            "the row has {width} cells, but the header has {expected}. Put quotes around an amount or text with {separator:?}"
        ));
    }
    // A row has the expected width if its amount was split in two and it also omits its last cell.
    if let Some(whole) = split_amount(header, record, separator) {
        return Err(format!(
            "the amount can be {} or {}. Put quotes around it, write it with decimals, or save the file with semicolons",
            excerpt(header.cell(record, Role::Amount)),
            excerpt(&whole)
        ));
    }
    Ok(())
}

/// Returns the amount together with the next cell, if the two can be one number without quotes, as `1,250.00` and `12,50` can.
fn split_amount(header: &Header, record: &Record, separator: char) -> Option<String> {
    let column =
        header.column(Role::Amount).filter(|column| record.splits_between_digits.contains(column))?;
    let rest = record.cell(column + 1);
    let whole = format!("{}{separator}{rest}", record.cell(column));
    let is_short = rest.bytes().take_while(u8::is_ascii_digit).count() <= 3;
    (is_short && Number::parse(&whole).is_ok_and(|number| number.is_like_money())).then_some(whole)
}
