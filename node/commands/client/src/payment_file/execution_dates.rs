//! Decides whether the execution date in a payment file's cell or title permits a payment today.
//!
//! In the word lists, spaces separate the entries, and a phrase is written as one word in lower case without accents. An ambiguous
//! date such as `01/02/2027` has several *readings*.

use super::dates::{Date, Day, dates_in};
use super::text::{excerpt, is_listed, plain};
use super::words::Words;
use std::collections::BTreeMap;

/// The names of a date before which a payment must not be made. A due date and a value date permit an earlier payment.
pub(super) const EXECUTION_LABELS: &str = "executiondate execdate dateofexecution executeon reqdexctndt paymentdate \
    paydate payoutdate payday payon paymenton tobepaidon dateofpayment scheduleddate scheduledfor notbefore releasedate \
    transferdate ausfuhrungsdatum ausfuehrungsdatum ausfuhrungstag ausfuhrungstermin ausfuhrenam ausfuhrungam zahldatum \
    zahlungsdatum zahltag auszahlungsdatum datedexecution datedepaiement \
    auszahlungam auszahlungstag auszahlungstermin checkdate releasebefore datedevirement virementle";
/// The words that name an execution date only as a column's whole name, or in a title.
pub(super) const VAGUE_EXECUTION_LABELS: &str = "execution scheduled ausfuhrung";
/// The words that ask for a payment at once.
const AT_ONCE: &str = "now today asap immediate immediately sofort heute immediat aujourdhui";
/// The words that can stand between a label and its date.
const LEADING_WORDS: &str = "is on am le monday tuesday wednesday thursday friday mon tue wed thu fri montag dienstag mittwoch \
    donnerstag freitag lundi mardi mercredi jeudi vendredi";
/// The number of words of the longest date, such as `1st of May 2027`.
const DATE_WORDS: usize = 4;

/// Checks whether the first date of a cell is in the future in each of its readings.
pub(super) fn is_later(cell: &str, today: Day) -> bool {
    dates_in(cell, today).first().and_then(|date| date.days.iter().min()).is_some_and(|day| *day > today)
}

/// Returns the reason why the cell of an execution date does not permit a payment today.
pub(super) fn objection(cell: &str, today: Day) -> Option<String> {
    match dates_in(cell, today).first() {
        Some(date) if !date.days.is_empty() => objection_to(date, cell, today),
        _ if is_listed(AT_ONCE, &plain(cell)) || !cell.contains(char::is_alphanumeric) => None,
        _ => Some(format!("the execution date {} is not a date such as 2027-03-31", excerpt(cell))),
    }
}

/// Checks whether a title has a label such as `Execution date` that is not directly followed by today's or an earlier date. Any
/// date near such a label may be the execution date.
pub(super) fn has_open_label(words: &Words, today: Day) -> bool {
    let is_label =
        |phrase: &str| is_listed(EXECUTION_LABELS, phrase) || is_listed(VAGUE_EXECUTION_LABELS, phrase);
    // A longer label replaces the one with the same start, as `Execution date` does `Execution`.
    let labels: BTreeMap<_, _> =
        words.phrases().filter(|(_, phrase)| is_label(phrase)).map(|(run, _)| (run.start, run.end)).collect();
    labels
        .into_values()
        .any(|end| words.gap(end).contains('(') || !starts_today_or_past_date(words, end, today))
}

fn starts_today_or_past_date(words: &Words, first: usize, today: Day) -> bool {
    let index = first + (first..).take_while(|index| is_listed(LEADING_WORDS, words.plain(*index))).count();
    let text = words.quote(index..index + DATE_WORDS);
    let has_come = |date: &Date| {
        date.days.contains(&today) || (date.is_certain && date.days.iter().all(|day| *day < today))
    };
    is_listed(AT_ONCE, words.plain(index))
        || dates_in(text, today).first().is_some_and(|date| date.span.start == 0 && has_come(date))
}

/// Returns the objection to the first date of a text that may be in the future.
pub(super) fn objection_to_any_date(text: &str, today: Day) -> Option<String> {
    dates_in(text, today).iter().find_map(|date| objection_to(date, text, today))
}

fn objection_to(date: &Date, text: &str, today: Day) -> Option<String> {
    let later = date.days.iter().filter(|day| **day > today).count();
    if later == 0 || date.days.contains(&today) {
        return None;
    }
    let cause = if later == date.days.len() {
        "is in the future, but payments are made at once. Pay on that day"
    } else {
        "is in the future in one of its readings. Write it as year-month-day"
    };
    Some(format!("the execution date {} {cause}", excerpt(&text[date.span.clone()])))
}
