//! Writes account statements as CSV for spreadsheets.

use super::spreadsheet::{is_converted, is_formula};
use super::{Line, Statement};
use crate::address::visible;
use crate::movements::display_text;
use quorate_types::{Amount, Height, TimestampMs};

/// A CSV dialect for account statements. Write [`Self::opening`], then [`Self::movements`] for each page,
/// then [`Self::closing`].
///
/// The text is UTF-8 with a byte order mark. Text that users wrote cannot become a formula or a number.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Csv {
    decimal_comma: bool,
}

const COLUMNS: &str = "date,time_utc,type,counterparty,memo,amount,balance,symbol,exact_amount,exact_balance,height,\
                       transaction,account,asset,details,reference,account_address,counterparty_address";

impl Csv {
    /// Creates a dialect with decimal points and commas between fields, or with decimal commas and semicolons between
    /// fields, as spreadsheets in German and many other languages expect.
    #[must_use]
    pub const fn new(decimal_comma: bool) -> Self {
        Self { decimal_comma }
    }

    /// Returns the column names and the row with the opening balance.
    #[must_use]
    pub fn opening(self, statement: &Statement) -> String {
        let opening = &statement.opening;
        let row =
            self.row(statement, "opening balance", statement.from_ms, opening.height, opening.balance, None);
        format!("\u{feff}{}\r\n{row}", COLUMNS.replace(',', self.separator()))
    }

    /// Returns one row for each debit or credit on a page of an account statement.
    #[must_use]
    pub fn movements(self, page: &Statement) -> String {
        let row = |line: &Line| {
            self.row(page, line.kind(), Some(line.timestamp_ms), line.height, line.balance, Some(line))
        };
        page.movements.iter().map(row).collect()
    }

    /// Returns the row with the closing balance. A file without this row is incomplete.
    #[must_use]
    pub fn closing(self, statement: &Statement) -> String {
        let closing = &statement.closing;
        let (kind, time) = match statement.to_ms.filter(|_| statement.period_ended) {
            Some(end) => ("closing balance", Some(TimestampMs(end.0.saturating_sub(1)))),
            None => ("closing balance (provisional)", closing.timestamp_ms),
        };
        self.row(statement, kind, time, closing.height, closing.balance, None)
    }

    /// Returns the text between two fields.
    #[must_use]
    pub const fn separator(self) -> &'static str {
        if self.decimal_comma { ";" } else { "," }
    }

    fn row(
        self,
        statement: &Statement,
        kind: &str,
        time: Option<TimestampMs>,
        height: Height,
        balance: Amount,
        line: Option<&Line>,
    ) -> String {
        let time = time.map(TimestampMs::utc).unwrap_or_default();
        let symbol = display_text(statement.symbol.as_bytes());
        let number = |amount| self.number(amount, statement.decimals);
        let amount =
            line.map(|line| format!("{}{}", if line.credit { "" } else { "-" }, number(line.amount)));
        // Spreadsheets round numbers to 15 digits, so the amounts are repeated as text.
        let exact = |number: &str| {
            Self::quoted(&format!("{symbol} {number}"), !symbol.starts_with(char::is_alphabetic))
        };
        let reference = line.and_then(|line| line.reference.as_ref());
        // The fields are in the order of `COLUMNS`. The time starts with `YYYY-MM-DD HH:MM:SS`.
        let fields = [
            time.get(..10).unwrap_or_default().to_owned(),
            time.get(11..19).unwrap_or_default().to_owned(),
            kind.to_owned(),
            line.and_then(|line| line.counterparty).map(|other| other.bech32m()).unwrap_or_default(),
            line.map(|line| Self::text_cell(&display_text(&line.memo))).unwrap_or_default(),
            amount.as_deref().map(|amount| self.number_cell(amount)).unwrap_or_default(),
            self.amount_cell(balance, statement.decimals),
            Self::text_cell(&symbol),
            amount.as_deref().map(exact).unwrap_or_default(),
            exact(&number(balance)),
            height.to_string(),
            line.map(|line| Self::id_cell(&line.transaction.to_string())).unwrap_or_default(),
            statement.account.bech32m(),
            Self::id_cell(&statement.asset.to_string()),
            line.map(|line| Self::text_cell(&line.details(statement.decimals))).unwrap_or_default(),
            reference.map(|key| Self::text_cell(&display_text(key.as_bytes()))).unwrap_or_default(),
            visible(statement.account),
            line.and_then(Line::counterparty_text).unwrap_or_default(),
        ];
        fields.join(self.separator()) + "\r\n"
    }

    /// Returns the field for an amount of an asset with `decimals`.
    #[must_use]
    pub fn amount_cell(self, amount: Amount, decimals: u8) -> String {
        self.number_cell(&self.number(amount, decimals))
    }

    /// Quotes a decimal comma, because LibreOffice splits at both commas and semicolons by default.
    fn number_cell(self, number: &str) -> String {
        if self.decimal_comma { format!("\"{number}\"") } else { number.to_owned() }
    }

    fn number(self, amount: Amount, decimals: u8) -> String {
        // With the wrong locale, a spreadsheet would read 1.500 as fifteen hundred. It leaves 1.5000 as text.
        let number = amount.with_decimals(decimals) + if decimals == 3 { "0" } else { "" };
        if self.decimal_comma { number.replace('.', ",") } else { number }
    }

    /// Returns a hexadecimal id. One that looks like a number, as the native asset's does, is marked as text.
    #[must_use]
    pub fn id_cell(hex: &str) -> String {
        if hex.bytes().all(|digit| digit.is_ascii_digit() || digit == b'e') {
            format!("'{hex}")
        } else {
            hex.to_owned()
        }
    }

    /// Quotes a user's text. An apostrophe precedes text that a spreadsheet would evaluate, or convert to a number or date.
    #[must_use]
    pub fn text_cell(text: &str) -> String {
        Self::quoted(text, is_formula(text) || is_converted(text))
    }

    /// Quotes a field. With `is_guarded`, it starts with an apostrophe, which makes a spreadsheet keep it as text.
    fn quoted(text: &str, is_guarded: bool) -> String {
        let mut field = String::from('"');
        if is_guarded {
            field.push('\'');
        }
        // A spreadsheet that expects the other separator ignores the quotes and starts a new cell after it.
        let mut after_separator = false;
        for character in text.chars() {
            if after_separator && matches!(character, '=' | '+' | '-' | '@') {
                field.push('\'');
            }
            after_separator =
                matches!(character, ',' | ';') || (after_separator && matches!(character, ' ' | '"'));
            if character == '"' {
                field.push('"');
            }
            field.push(character);
        }
        field + "\""
    }
}
