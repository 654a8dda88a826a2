//! Fetches or proves an account statement, and writes it as text, CSV or JSON, one page at a time.

use crate::error::Error;
use crate::links::{ADDRESS_COLUMNS, issuer_name, name};
use crate::proof_files::{save_part, statement_parts};
use crate::reads::{ask, bad_response, stale_note};
use crate::session::Session;
use quorate_platform::output::{plain_json, table};
use quorate_rpc_client::Client;
use quorate_rpc_client::types::display_symbol;
use quorate_rpc_client::types::movements::display_text;
use quorate_rpc_client::types::statement::{Csv, Evidence, Line, STATEMENT_PAGE_MAX, Statement, StatementOf};
use quorate_types::{Amount, TimestampMs};
use serde::Deserialize;
use serde_json::{Value, json};
use std::path::Path;

/// The format in which a statement is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Format {
    /// Columns for people.
    Text,
    /// Rows for a spreadsheet.
    Csv(Csv),
    /// One JSON object.
    Json,
}

/// An account statement whose further pages are fetched while it is written.
pub(crate) struct StatementPages {
    /// The balances, and the movements of the current page.
    pub page: Statement,
    /// The claims that a verified statement's proof does not cover, or `None` if nothing is verified.
    pub unproven: Option<Vec<String>>,
    /// The request for the next page.
    next: Option<(Client, StatementOf)>,
}

impl StatementPages {
    /// Fetches the first page without a proof. The statement's length then does not affect the memory use.
    pub(crate) fn fetch(session: &Session, mut call: StatementOf) -> Result<Self, Error> {
        call.limit = Some(STATEMENT_PAGE_MAX);
        let first = ask(&session.node, &call)?;
        if let Some(health) = first.stale {
            session.user.warn(&stale_note(health));
        }
        let page = first.statement;
        if let Some(start) = page.from_ms.filter(|start| page.closing.timestamp_ms < Some(*start))
            && !page.period_ended
        {
            session.user.progress(&format!(
                "warning: the period has not begun on the chain, which has no block at or after {}. Both balances are \
                 the current balance. Check --from",
                start.utc()
            ));
        }
        call.cursor = first.next;
        Ok(Self { page, unproven: None, next: Some((session.node.clone(), call)) })
    }

    /// Fetches the whole statement with its proofs, and saves those at `path`. If the session has a genesis document, each
    /// part is verified and then passed to `check`.
    pub(crate) fn prove(
        session: &Session,
        mut call: StatementOf,
        path: Option<&Path>,
        check: impl Fn(&Statement) -> Result<(), Error>,
    ) -> Result<Self, Error> {
        session.trusted()?;
        call.allow_other_payments |= path.is_none();
        let params = json!(call);
        let mut whole = None::<Self>;
        for (number, saved) in (1..).zip(statement_parts(session, params.clone())) {
            let saved = saved?;
            let part = match session.verify_saved(&saved)? {
                Some(verified) => Self::verified(&verified.value)?,
                None => Self::unverified(saved.result())?,
            };
            if part.unproven.is_some() {
                check(&part.page)?;
            }
            whole = Some(match whole {
                None => part,
                Some(earlier) => earlier.join(part)?,
            });
            if let Some(path) = path {
                session.user.progress(&save_part(path, &params, number, &saved)?.1);
            }
        }
        whole.ok_or_else(|| bad_response("it has no proof"))
    }

    /// Converts the value of a verified proof into its statement and the limits of that proof.
    pub(crate) fn verified(value: &Value) -> Result<Self, Error> {
        Self::of(value, Some(Vec::deserialize(&value["unproven"]).map_err(bad_response)?))
    }

    /// Reads a response with a proof, whose movements are only in its evidence.
    fn unverified(result: &Value) -> Result<Self, Error> {
        let mut part = Self::of(result, None)?;
        let evidence = Evidence::deserialize(&result["evidence"]).map_err(bad_response)?;
        evidence.add_movements(&mut part.page).map_err(bad_response)?;
        Ok(part)
    }

    fn of(statement: &Value, unproven: Option<Vec<String>>) -> Result<Self, Error> {
        Ok(Self { page: Statement::deserialize(statement).map_err(bad_response)?, unproven, next: None })
    }

    /// Appends the statement of the next period. The limits of both proofs apply to the result.
    fn join(mut self, later: Self) -> Result<Self, Error> {
        self.page.join(later.page).map_err(bad_response)?;
        if let (Some(limits), Some(mut more)) = (&mut self.unproven, later.unproven) {
            more.retain(|limit| !limits.contains(limit));
            limits.extend(more);
        }
        Ok(self)
    }

    /// Replaces the movements with those of the next page. Returns `false` after the last page.
    fn advance(&mut self) -> Result<bool, Error> {
        let Some((node, call)) = self.next.as_mut().filter(|(_, call)| call.cursor.is_some()) else {
            return Ok(false);
        };
        let page = ask(node, call)?;
        if page.next == call.cursor {
            return Err(bad_response("it repeats its cursor"));
        }
        call.cursor = page.next;
        self.page.movements = page.statement.movements;
        Ok(true)
    }

    /// Describes the grounds for trusting the statement.
    pub(crate) fn assurance(&self) -> String {
        match self.unproven.as_deref() {
            None => {
                "Not verified. To verify a statement, use --genesis or `quorate proof verify`.".to_owned()
            }
            Some([]) => "Verified against the genesis document.".to_owned(),
            Some(limits) => {
                format!(
                    "Verified against the genesis document, with these limits:\n- {}",
                    limits.join("\n- ")
                )
            }
        }
    }

    /// Adds the fields `verified` and `unproven` to a JSON object.
    pub(crate) fn with_assurance(&self, mut json: Value) -> Value {
        json["verified"] = json!(self.unproven.is_some());
        if let Some(unproven) = &self.unproven {
            json["unproven"] = json!(unproven);
        }
        json
    }

    /// Passes the statement's text to `emit` until that returns `false`, and returns the number of movements. The end is
    /// written only after all movements have led to the closing balance.
    pub(crate) fn write(
        &mut self,
        format: Format,
        mut emit: impl FnMut(&[u8]) -> Result<bool, Error>,
    ) -> Result<usize, Error> {
        let unbalanced = || bad_response("the movements do not lead to the closing balance");
        let mut balance = self.page.opening.balance;
        let closing = self.page.closing.balance;
        let widest = self.page.movements.iter().map(|line| line.balance).fold(balance.max(closing), Ord::max);
        let writer = Writer { format, width: (widest.with_decimals(self.page.decimals).len() + 1).max(12) };
        // The movements are set aside, so that the JSON of the opening does not serialise them.
        let movements = std::mem::take(&mut self.page.movements);
        let mut has_reader = emit(writer.opening(self).as_bytes())?;
        self.page.movements = movements;
        let mut count = 0;
        while has_reader {
            balance = self.page.movements.iter().try_fold(balance, apply).ok_or_else(unbalanced)?;
            has_reader = emit(writer.movements(&self.page, count).as_bytes())?;
            count += self.page.movements.len();
            match self.advance()? {
                true => {}
                false if balance == closing => return emit(writer.closing(self).as_bytes()).map(|_| count),
                false => return Err(unbalanced()),
            }
        }
        Ok(count)
    }
}

struct Writer {
    format: Format,
    /// The width of the columns with amounts, in the text format.
    width: usize,
}

impl Writer {
    fn opening(&self, pages: &StatementPages) -> String {
        let statement = &pages.page;
        match self.format {
            Format::Csv(csv) => csv.opening(statement),
            Format::Json => {
                let mut fields = json!(statement);
                fields.as_object_mut().and_then(|fields| fields.remove("movements"));
                let text = plain_json(&pages.with_assurance(fields));
                format!("{},\"movements\":[", text.strip_suffix('}').unwrap_or(&text))
            }
            Format::Text => {
                let opening = statement.opening.balance.with_decimals(statement.decimals);
                let rest = format!("{:ADDRESS_COLUMNS$}  memo", "counterparty");
                let columns = self.row(["time (UTC)", "type", "amount", "balance", &rest]);
                heading(statement) + "\n" + &columns + &self.row(["opening balance", "", "", &opening, ""])
            }
        }
    }

    /// Formats a page of an account statement. `earlier` is the number of movements on earlier pages.
    fn movements(&self, page: &Statement, earlier: usize) -> String {
        let lines = page.movements.iter().zip(earlier..);
        match self.format {
            Format::Csv(csv) => csv.movements(page),
            Format::Json => lines
                .map(|(line, number)| {
                    format!("{}{}", if number == 0 { "" } else { "," }, plain_json(&json!(line)))
                })
                .collect(),
            Format::Text => lines.map(|(line, _)| self.text_line(line, page.decimals)).collect(),
        }
    }

    fn text_line(&self, line: &Line, decimals: u8) -> String {
        let time = line.timestamp_ms.utc();
        let amount =
            format!("{}{}", if line.credit { '+' } else { '-' }, line.amount.with_decimals(decimals));
        let counterparty = line.counterparty_text();
        let counterparty =
            counterparty.as_deref().unwrap_or(if line.remainder { "(contract call)" } else { "" });
        let rest = format!("{counterparty:ADDRESS_COLUMNS$}  {}", display_text(&line.memo));
        let balance = line.balance.with_decimals(decimals);
        let mut row = self.row([time.get(..19).unwrap_or(&time), line.kind(), &amount, &balance, &rest]);
        // The reference and each action have a line of their own, which a memo cannot imitate.
        if let Some(reference) = &line.reference {
            row += &format!("    reference: {}\n", display_text(reference.as_bytes()));
        }
        line.actions.iter().fold(row, |text, action| text + "    " + &action.describe(Some(decimals)) + "\n")
    }

    fn closing(&self, pages: &StatementPages) -> String {
        let statement = &pages.page;
        match self.format {
            Format::Csv(csv) => csv.closing(statement),
            Format::Json => "]}\n".to_owned(),
            Format::Text => {
                let balance = statement.closing.balance.with_decimals(statement.decimals);
                let note = match statement.closing.timestamp_ms {
                    _ if statement.period_ended => String::new(),
                    Some(time) => format!("provisional, as of {}", time.utc()),
                    None => "provisional, as of genesis".to_owned(),
                };
                format!("{}\n{}\n", self.row(["closing balance", "", "", &balance, &note]), pages.assurance())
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
    let from = statement.from_ms.map_or_else(|| "the start of the chain".to_owned(), TimestampMs::utc);
    let to = match (statement.to_ms, statement.closing.timestamp_ms) {
        (Some(end), _) => TimestampMs(end.0.saturating_sub(1)).utc(),
        (None, Some(closing)) if statement.from_ms <= Some(closing) => closing.utc(),
        (None, _) => "an open end".to_owned(),
    };
    let opening = statement.opening.height;
    let closing = statement.closing.height;
    let blocks =
        if opening < closing { format!("{} to {closing}", opening.next()) } else { "none".to_owned() };
    table(&[
        ("account", name(statement.account)),
        ("asset", format!("{} ({})", display_symbol(&statement.symbol), statement.asset)),
        ("issuer", issuer_name(statement.issuer)),
        ("period", format!("{from} to {to}")),
        ("blocks", blocks),
    ])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_the_text_marks_a_look_alike_symbol() {
        for (format, is_marked) in
            [(Format::Text, true), (Format::Json, false), (Format::Csv(Csv::new(false)), false)]
        {
            let mut page = Statement::default();
            page.symbol = "\u{415}UR".to_owned();
            let mut written = Vec::new();
            let emit = |text: &[u8]| {
                written.extend_from_slice(text);
                Ok(true)
            };
            StatementPages { page, unproven: None, next: None }.write(format, emit).unwrap();
            assert_eq!(String::from_utf8(written).unwrap().contains("look-alike"), is_marked, "{format:?}");
        }
    }
}
