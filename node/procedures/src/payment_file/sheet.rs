//! Reads the table of a payment file, and rejects rows whose cells may have moved to other columns.

use super::decoding::decode;
use super::file::{Options, Problem};
use super::header::{Header, Role};
use super::numbers::Number;
use super::records::{Record, Records};
use super::report::is_result_header;
use super::text::{excerpt, plain};
use quorate_types::AccountId;
use std::collections::BTreeSet;

/// The maximum number of rows with content below the header.
pub(super) const ROWS_MAX: usize = 100_000;
/// The starts of the labels of a row that adds up the others.
const TOTALS: [&str; 7] = ["total", "subtotal", "grandtotal", "sum", "gesamt", "zwischensumme", "somme"];

/// The cells of one payment, as they are written.
pub(super) struct Line {
    pub(super) number: usize,
    pub(super) payee: String,
    pub(super) amount: String,
    pub(super) reference: String,
    pub(super) asset: String,
    pub(super) memo: String,
}

/// The rows of a payment file whose cells are in place.
pub(super) struct Sheet {
    text: String,
    pub(super) header: Header,
    pub(super) lines: Vec<Line>,
    pub(super) ignored_columns: BTreeSet<usize>,
    pub(super) is_encoding_guessed: bool,
    pub(super) problems: Vec<Problem>,
    pub(super) warnings: Vec<String>,
}

impl Sheet {
    /// Reads a file, or fails with the problems that keep all its rows from being read.
    pub(super) fn read(bytes: &[u8], options: &Options) -> Result<Self, Vec<Problem>> {
        let decoded = decode(bytes, options.encoding).map_err(|cause| vec![Problem::of_file(cause)])?;
        let (separator, text) = split_separator_line(&decoded.text);
        let header = Header::find(text, separator, &options.ignored_columns)?;
        // Its references have apostrophes, so they would count as new ones.
        if is_result_header(&header.record.cells) {
            return Err(vec![Problem::of_file(
                "this is a result file. Repeat the command with the original file",
            )]);
        }
        let records = || Records::new(text, header.separator);
        let below = || records().skip_while(|record| record.number <= header.record.number);
        let widths: Vec<_> = below().take(ROWS_MAX + 1).map(|record| record.width).collect();
        if widths.is_empty() || widths.len() > ROWS_MAX {
            let message = format!("a file must have 1 to {ROWS_MAX} payments below its header");
            return Err(vec![Problem::of_file(message)]);
        }
        let is_rectangle = widths.iter().all(|width| *width == widths[0]);
        let (mut lines, mut problems, mut ignored_columns) = (Vec::new(), Vec::new(), BTreeSet::new());
        for record in records() {
            if record.number < header.record.number {
                let swallows = record.cells.iter().any(|cell| holds_rows(cell, header.separator));
                if swallows || is_payment(&header, &record) {
                    problems
                        .push(Problem::new(record.number, "a payment is above the header. Move it below"));
                }
                continue;
            }
            if let Err(cause) = check_shape(&header, &record, is_rectangle) {
                problems.push(Problem::new(record.number, cause));
                continue;
            }
            let is_ignored = |column: &usize| !record.cell(*column).is_empty() && !header.is_used(*column);
            ignored_columns.extend((0..record.cells.len()).filter(is_ignored));
            if record.number > header.record.number {
                lines.push(Line::new(&header, &record));
            }
        }
        let is_encoding_guessed = decoded.is_guessed;
        let mut sheet = Self {
            text: text.to_owned(),
            header,
            lines,
            ignored_columns,
            is_encoding_guessed,
            problems,
            warnings: Vec::new(),
        };
        sheet.check_end(text);
        Ok(sheet)
    }

    /// Reads all rows again, with their ignored cells, which would take much memory to keep.
    pub(super) fn records(&self) -> Records<'_> {
        Records::new(&self.text, self.header.separator)
    }

    /// Looks for signs that the file ends in the middle of a cell. Some programs write no line break after the last row.
    fn check_end(&mut self, text: &str) {
        let Some((last, others)) = self.lines.split_last() else { return };
        let last_column = self.header.record.cells.len() - 1;
        if text.ends_with(['\n', '"', self.header.separator]) || !self.header.is_used(last_column) {
            return;
        }
        let has_cents =
            |line: &Line| matches!(line.amount.as_bytes(), [.., b'.' | b',', b'0'..=b'9', b'0'..=b'9']);
        let ends_with_amount = self.header.column(Role::Amount) == Some(last_column);
        if ends_with_amount && others.len() > 1 && others.iter().all(has_cents) && !has_cents(last) {
            let cause =
                "the file seems to be cut off, because it ends in the only amount without two decimals";
            self.problems.push(Problem::new(last.number, format!("{cause}. Save it again")));
        } else {
            let row = last.number;
            self.warnings
                .push(format!("the file ends without a line break. Check that row {row} is not cut off"));
        }
    }
}

impl Line {
    fn new(header: &Header, record: &Record) -> Self {
        let cell = |role| header.cell(record, role).to_owned();
        Self {
            number: record.number,
            payee: cell(Role::Payee),
            amount: cell(Role::Amount),
            reference: cell(Role::Reference),
            asset: cell(Role::Asset),
            memo: cell(Role::Memo),
        }
    }
}

/// Removes a first line such as `sep=;`, which Excel neither shows nor counts.
fn split_separator_line(text: &str) -> (Option<char>, &str) {
    let (first, rest) = text.split_once('\n').unwrap_or_default();
    match first.trim_matches('"').to_ascii_lowercase().as_bytes() {
        [b's', b'e', b'p', b'=', sign] => (Some(char::from(*sign)), rest),
        _ => (None, text),
    }
}

/// Distinguishes a payment from a title, which may have the payer's address.
fn is_payment(header: &Header, record: &Record) -> bool {
    header.cell(record, Role::Payee).parse::<AccountId>().is_ok()
        && header.cell(record, Role::Amount).contains(|sign: char| sign.is_ascii_digit())
}

/// Checks whether a cell contains other rows, as happens between two stray quotes.
fn holds_rows(cell: &str, separator: char) -> bool {
    let has_address = |line: &str| line.split(separator).any(|part| part.trim().parse::<AccountId>().is_ok());
    cell.contains('\n') && cell.lines().any(|line| line.contains(separator) && has_address(line))
}

/// Checks that a row's cells are below their names. `is_rectangle` says that all rows below the header have one width.
fn check_shape(header: &Header, record: &Record, is_rectangle: bool) -> Result<(), String> {
    let (width, expected, separator) = (record.width, header.record.width, header.separator);
    if let Some(damage) = record.damage {
        return Err(damage.to_owned());
    }
    if record.cells.iter().any(|cell| holds_rows(cell, separator)) {
        return Err("a quoted cell contains other rows. Remove the stray quote".to_owned());
    }
    if record.number > header.record.number && is_total(header, record) {
        return Err("this is a total or a note, not a payment. Delete the row".to_owned());
    }
    if width < header.record.cells.len() {
        return Err(format!(
            "the row has only {width} of {expected} cells. It is cut off, lacks a separator ({separator:?}) or is no payment"
        ));
    }
    // Further empty cells are harmless, unless the comma in an amount such as 12,50 has caused them.
    let after_amount = header.column(Role::Amount).map_or("", |column| record.cell(column + 1));
    let may_be_split = separator == ',' && after_amount.starts_with(|sign: char| sign.is_ascii_digit());
    let has_only_padding = is_rectangle && record.cells.len() <= expected && !may_be_split;
    let is_longer = width > expected && !has_only_padding;
    if is_longer || (width != expected && record.cells.len() > header.record.cells.len()) {
        return Err(format!(
            "the row has {width} cells, but the header has {expected}. Put quotes around an amount or text with {separator:?}"
        ));
    }
    // A row that also omits its last cell has the right width.
    if let Some(whole) = split_amount(header, record) {
        return Err(format!(
            "the amount can be {} or {}. Put quotes around it, write it with decimals, or save the file with semicolons",
            excerpt(header.cell(record, Role::Amount)),
            excerpt(&whole)
        ));
    }
    Ok(())
}

/// Returns the amount together with the next cell, if the two can be one number without quotes, as `1,250.00` and `12,50` can.
fn split_amount(header: &Header, record: &Record) -> Option<String> {
    let column = header.column(Role::Amount).filter(|column| record.digit_joints.contains(column))?;
    let rest = record.cell(column + 1);
    let whole = format!("{}{}{rest}", record.cell(column), header.separator);
    let is_short = rest.bytes().take_while(u8::is_ascii_digit).count() <= 3;
    (is_short && Number::parse(&whole).is_ok_and(|number| number.is_like_money())).then_some(whole)
}

fn is_total(header: &Header, record: &Record) -> bool {
    let is_label = |cell: &String| TOTALS.iter().any(|start| plain(cell).starts_with(start));
    let is_empty = |role| header.cell(record, role).is_empty();
    let has_label = || record.cells.iter().any(is_label);
    match (is_empty(Role::Payee), is_empty(Role::Reference)) {
        (true, true) => !is_empty(Role::Amount),
        (true, false) => has_label(),
        (false, true) => !is_payment(header, record) && has_label(),
        (false, false) => false,
    }
}
