//! Writes an account statement as text, CSV or JSON, one page at a time.
//!
//! The end of a statement is written only after all movements have led to the closing balance. A file gets its name only
//! after that.

use crate::cli::links::name;
use crate::cli::query::{ADDRESS_COLUMNS, bad_response};
use crate::error::CliError;
use clap::{Args, ValueEnum};
use quorate_platform::interruption::create_file;
use quorate_platform::output::{Output, table};
use quorate_platform::{ErrorContext, PlatformError};
use quorate_rpc_client::types::movements::display_text;
use quorate_rpc_client::types::statement::{Csv, Line, Statement};
use quorate_types::text::{is_hidden, shown};
use quorate_types::{AccountId, Amount, TimestampMs};
use serde::Deserialize;
use serde_json::{Value, json};
use std::io::{ErrorKind, Write};
use std::path::{Path, PathBuf};

/// Extensions of formats that users may expect, and that a text file must not pretend to have.
const UNSUPPORTED: [&str; 5] = ["html", "ods", "pdf", "xls", "xlsx"];

#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum)]
enum Format {
    Text,
    Csv,
    Json,
}

#[derive(Debug, Args)]
pub(crate) struct Export {
    /// The format of the statement [default: by the extension of --out, otherwise text].
    #[arg(long, ignore_case = true)]
    format: Option<Format>,
    /// Write CSV with decimal commas and semicolons, for spreadsheets in German and many other languages.
    #[arg(long)]
    decimal_comma: bool,
    /// Write the statement to this new file. The file appears only once it is complete.
    #[arg(long, value_name = "FILE")]
    out: Option<PathBuf>,
}

/// The grounds for trusting an account statement.
#[derive(Debug)]
pub(crate) enum Assurance {
    /// The account statement is what a node reported, without a proof.
    Node,
    /// The account statement is verified, apart from the claims in these sentences.
    Verified(Vec<String>),
}

/// Converts the value of a verified proof into its account statement and the limits of that proof.
pub(crate) fn verified_statement(value: &Value) -> Result<(Statement, Assurance), CliError> {
    let statement = Statement::deserialize(value).map_err(bad_response)?;
    let unproven = Vec::deserialize(&value["unproven"]).map_err(bad_response)?;
    Ok((statement, Assurance::Verified(unproven)))
}

impl Assurance {
    fn in_words(&self) -> String {
        match self {
            Self::Node => {
                "Not verified. To verify a statement, use --genesis or `quorate proof verify`.".to_owned()
            }
            Self::Verified(unproven) if unproven.is_empty() => {
                "Verified against the genesis document.".to_owned()
            }
            Self::Verified(unproven) => {
                format!(
                    "Verified against the genesis document, with these limits:\n- {}",
                    unproven.join("\n- ")
                )
            }
        }
    }

    fn add_to(&self, json: &mut Value) {
        json["verified"] = json!(matches!(self, Self::Verified(_)));
        if let Self::Verified(unproven) = self {
            json["unproven"] = json!(unproven);
        }
    }
}

impl Export {
    /// Returns whether any of the account statement's output options was given.
    pub(crate) const fn is_requested(&self) -> bool {
        self.format.is_some() || self.decimal_comma || self.out.is_some()
    }

    /// Rejects contradictory options and an existing file, before any work is done.
    pub(crate) fn check(&self, output: Output) -> Result<(), CliError> {
        match &self.out {
            Some(path) if path.symlink_metadata().is_ok() => {
                Err(PlatformError::OutputExists(path.clone()).into())
            }
            _ => self.format(output).map(drop),
        }
    }

    /// Returns whether `--out` names this file.
    pub(crate) fn writes_to(&self, path: &Path) -> bool {
        self.out.as_deref() == Some(path)
    }

    fn format(&self, output: Output) -> Result<Format, CliError> {
        let extension = self.out.as_ref().and_then(|path| path.extension()?.to_str());
        let is_unsupported = |found: &&str| UNSUPPORTED.iter().any(|known| found.eq_ignore_ascii_case(known));
        if let Some(extension) = extension.filter(is_unsupported).filter(|_| self.format.is_none()) {
            return Err(CliError::Usage(format!(
                "cannot write a statement as .{extension}. Use .csv for a spreadsheet, or print the explorer's page"
            )));
        }
        let format = self.format.or_else(|| Format::from_str(extension?, true).ok());
        let prints_json = output.is_json() && self.out.is_none();
        let default = match (self.decimal_comma, output.is_json()) {
            (true, _) => Format::Csv,
            (false, true) => Format::Json,
            (false, false) => Format::Text,
        };
        let usage = |message: &str| Err(CliError::Usage(message.to_owned()));
        match format.unwrap_or(default) {
            Format::Text | Format::Json if self.decimal_comma => {
                usage("--decimal-comma applies only to CSV. Remove it, or use --format csv")
            }
            Format::Text | Format::Csv if prints_json => {
                usage("--json cannot print a statement in another format. Remove it, or add --out FILE")
            }
            format => Ok(format),
        }
    }

    /// Writes an account statement whose first page is `first`. `next_page` returns `None` after the last
    /// page.
    pub(crate) fn write(
        &self,
        first: Statement,
        next_page: impl FnMut() -> Result<Option<Statement>, CliError>,
        assurance: &Assurance,
        output: Output,
    ) -> Result<(), CliError> {
        let format = self.format(output)?;
        let widest = first.movements.iter().map(|line| line.balance).max().unwrap_or_default();
        let widest = widest.max(first.opening.balance).max(first.closing.balance);
        let width = (widest.with_decimals(first.decimals).len() + 1).max(12);
        let writer = Writer { format, csv: Csv::new(self.decimal_comma), width, assurance };
        let Some(path) = &self.out else {
            writer.write_all(first, next_page, print)?;
            if format == Format::Csv && matches!(assurance, Assurance::Verified(_)) {
                output.progress(&assurance.in_words());
            }
            return Ok(());
        };
        let period_ended = first.period_ended;
        let movements = create_file(path, 0o644, |file| {
            writer.write_all(first, next_page, |text| {
                file.write_all(text.as_bytes()).map(|()| true).map_err(CliError::file("write", path))
            })
        })?;
        let mut json =
            json!({ "file": path.to_string_lossy(), "movements": movements, "period_ended": period_ended });
        assurance.add_to(&mut json);
        let kind = if period_ended { "statement" } else { "provisional statement" };
        let count = if movements == 1 { "1 movement".to_owned() } else { format!("{movements} movements") };
        let text = format!("Wrote a {kind} with {count} to {}.\n{}", path.display(), assurance.in_words());
        Ok(output.answer(&text, &json)?)
    }
}

/// Prints text unchanged, and returns whether standard output still has a reader.
fn print(text: &str) -> Result<bool, CliError> {
    let mut stdout = std::io::stdout().lock();
    match stdout.write_all(text.as_bytes()).and_then(|()| stdout.flush()) {
        Err(error) if error.kind() == ErrorKind::BrokenPipe => Ok(false),
        written => written.map(|()| true).map_err(CliError::system("cannot write to standard output")),
    }
}

struct Writer<'a> {
    format: Format,
    csv: Csv,
    /// The width of the columns with amounts, in the text format.
    width: usize,
    assurance: &'a Assurance,
}

impl Writer<'_> {
    /// Passes the account statement's text to `emit` until that returns `false`, and returns the number of
    /// movements.
    fn write_all(
        &self,
        mut statement: Statement,
        mut next_page: impl FnMut() -> Result<Option<Statement>, CliError>,
        mut emit: impl FnMut(&str) -> Result<bool, CliError>,
    ) -> Result<usize, CliError> {
        let unbalanced = || bad_response("the movements do not lead to the closing balance");
        let movements = std::mem::take(&mut statement.movements);
        let mut is_read = emit(&self.opening(&statement))?;
        statement.movements = movements;
        let mut balance = statement.opening.balance;
        let mut count = 0;
        while is_read {
            balance = statement.movements.iter().try_fold(balance, apply).ok_or_else(unbalanced)?;
            is_read = emit(&self.movements(&statement, count))?;
            count += statement.movements.len();
            match next_page()? {
                Some(page) => statement.movements = page.movements,
                None if balance == statement.closing.balance => {
                    is_read = emit(&self.closing(&statement)).map(|_| false)?
                }
                None => return Err(unbalanced()),
            }
        }
        Ok(count)
    }

    fn opening(&self, statement: &Statement) -> String {
        match self.format {
            Format::Csv => self.csv.opening(statement),
            Format::Json => {
                let mut fields = json!(statement);
                fields.as_object_mut().and_then(|fields| fields.remove("movements"));
                self.assurance.add_to(&mut fields);
                let text = escape_hidden(&fields.to_string());
                format!("{},\"movements\":[", text.strip_suffix('}').unwrap_or(&text))
            }
            Format::Text => {
                let opening = statement.opening.balance.with_decimals(statement.decimals);
                let rest = format!("{:ADDRESS_COLUMNS$}  memo", "counterparty");
                [
                    heading(statement),
                    "\n".to_owned(),
                    self.row(["time (UTC)", "type", "amount", "balance", &rest]),
                    self.row(["opening balance", "", "", &opening, ""]),
                ]
                .concat()
            }
        }
    }

    /// Formats a page of an account statement. `earlier` is the number of movements on earlier pages.
    fn movements(&self, page: &Statement, earlier: usize) -> String {
        let lines = page.movements.iter().zip(earlier..);
        match self.format {
            Format::Csv => self.csv.movements(page),
            Format::Json => lines
                .flat_map(|(line, number)| {
                    [if number == 0 { "" } else { "," }.to_owned(), json!(line).to_string()]
                })
                .collect(),
            Format::Text => lines.map(|(line, _)| self.text_line(line, page.decimals)).collect(),
        }
    }

    fn text_line(&self, line: &Line, decimals: u8) -> String {
        let time = line.timestamp_ms.utc();
        let amount =
            format!("{}{}", if line.credit { '+' } else { '-' }, line.amount.with_decimals(decimals));
        let counterparty = line.counterparty.map(name);
        let counterparty =
            counterparty.as_deref().unwrap_or(if line.contract { "(contract call)" } else { "" });
        let rest = format!("{counterparty:ADDRESS_COLUMNS$}  {}", display_text(&line.memo));
        self.row([
            time.get(..19).unwrap_or(&time),
            line.kind(),
            &amount,
            &line.balance.with_decimals(decimals),
            &rest,
        ])
    }

    fn closing(&self, statement: &Statement) -> String {
        match self.format {
            Format::Csv => self.csv.closing(statement),
            Format::Json => "]}\n".to_owned(),
            Format::Text => {
                let balance = statement.closing.balance.with_decimals(statement.decimals);
                let note = match statement.closing.timestamp_ms {
                    _ if statement.period_ended => String::new(),
                    Some(time) => format!("provisional, as of {}", time.utc()),
                    None => "provisional, as of genesis".to_owned(),
                };
                format!(
                    "{}\n{}\n",
                    self.row(["closing balance", "", "", &balance, &note]),
                    self.assurance.in_words()
                )
            }
        }
    }

    fn row(&self, [time, kind, amount, balance, rest]: [&str; 5]) -> String {
        let width = self.width;
        let row = format!("{time:19}  {kind:8}  {amount:>width$}  {balance:>width$}  {rest}");
        format!("{}\n", row.trim_end())
    }
}

/// Returns the balance after a movement (a credit or debit in an account statement), or `None` if the
/// movement states another balance.
fn apply(balance: Amount, line: &Line) -> Option<Amount> {
    let after =
        if line.credit { balance.0.checked_add(line.amount.0) } else { balance.0.checked_sub(line.amount.0) };
    after.map(Amount).filter(|after| *after == line.balance)
}

fn heading(statement: &Statement) -> String {
    let issuer = statement.issuer.map_or_else(|| "the genesis document".to_owned(), AccountId::bech32m);
    let from = statement.from_ms.map_or_else(|| "the start of the chain".to_owned(), TimestampMs::utc);
    let to = match (statement.to_ms, statement.closing.timestamp_ms) {
        (Some(end), _) => TimestampMs(end.0.saturating_sub(1)).utc(),
        (None, Some(closing)) if statement.from_ms <= Some(closing) => closing.utc(),
        (None, _) => "an open end".to_owned(),
    };
    let (opening, closing) = (statement.opening.height, statement.closing.height);
    table(&[
        ("account", name(statement.account)),
        ("asset", format!("{} ({})", shown(&statement.symbol), statement.asset)),
        ("issuer", issuer),
        ("period", format!("{from} to {to}")),
        (
            "blocks",
            if opening < closing { format!("{} to {closing}", opening.next()) } else { "none".to_owned() },
        ),
    ])
}

/// Escapes the invisible characters in JSON text, so that a terminal shows them.
fn escape_hidden(json: &str) -> String {
    let escape = |unit: u16| match char::from_u32(unit.into()).filter(|character| !is_hidden(*character)) {
        Some(character) => character.to_string(),
        None => format!("\\u{unit:04x}"),
    };
    json.encode_utf16().map(escape).collect()
}
