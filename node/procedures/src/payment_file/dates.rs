//! Reads execution dates in the notation of any locale, to find those that have not come yet.

use super::cells::month_number;
use super::text::{excerpt, is_listed, plain};
use super::words::Words;
use chrono::Datelike;

/// The names of a date before which a payment must not be made. A due date and a value date permit an earlier payment.
pub(super) const EXECUTION_LABELS: &str = "executiondate execdate dateofexecution executeon reqdexctndt paymentdate \
    paydate payoutdate payday payon paymenton tobepaidon dateofpayment scheduleddate scheduledfor notbefore releasedate \
    transferdate ausfuhrungsdatum ausfuehrungsdatum ausfuhrungstag ausfuhrungstermin ausfuhrenam ausfuhrungam zahldatum \
    zahlungsdatum zahltag auszahlungsdatum datedexecution datedepaiement";
/// The words that name an execution date only as a column's whole name, or before a date.
pub(super) const VAGUE_EXECUTION_LABELS: &str = "execution scheduled ausfuhrung";
/// The number of words after a label at which its date can start, as in `Pay date is on Friday, 2 April`.
const DATE_DISTANCE: usize = 4;
const IS_LATER: &str = "is in the future, but payments are made at once. Pay on that day";
/// The words that ask for a payment at once.
const AT_ONCE: &str = "now today asap immediate immediately sofort heute immediat aujourdhui";

/// A day as the number `YYYYMMDD`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Day(pub(super) u32);

impl Day {
    /// Returns the local day.
    pub(super) fn today() -> Self {
        let now = chrono::Local::now();
        Self(now.year().unsigned_abs() * 10_000 + now.month() * 100 + now.day())
    }

    fn new(year: u32, month: u32, day: u32) -> Option<Self> {
        let year = if year < 100 { year + 2_000 } else { year };
        let is_valid =
            (1_900..10_000).contains(&year) && (1..=12).contains(&month) && (1..=31).contains(&day);
        is_valid.then(|| Self(year * 10_000 + month * 100 + day))
    }
}

/// Checks whether a cell is a date or a month that is in the future in each of its readings.
pub(super) fn is_later(cell: &str, today: Day) -> bool {
    let first_of_month = || match (named_month(cell), &numbers(cell)[..]) {
        (Some(month), &[year @ 100..=9_999])
        | (None, &[year @ 100..=9_999, month] | &[month, year @ 100..=9_999]) => Day::new(year, month, 1),
        _ => None,
    };
    readings(cell).into_iter().min().or_else(first_of_month).is_some_and(|day| day > today)
}

/// Returns the reason why the cell of an execution date does not permit a payment today.
pub(super) fn objection(cell: &str, today: Day) -> Option<String> {
    let days = readings(cell);
    if days.is_empty() && !is_listed(AT_ONCE, &plain(cell)) && cell.contains(char::is_alphanumeric) {
        return Some(format!("the execution date {} is not a date such as 2027-03-31", excerpt(cell)));
    }
    objection_to(cell, &days, today)
}

/// Returns the objection to a date that follows a label such as `Execution date`. Other text after a label has no effect.
pub(super) fn objection_in_title(words: &Words, today: Day) -> Option<String> {
    let is_label =
        |phrase: &str| is_listed(EXECUTION_LABELS, phrase) || is_listed(VAGUE_EXECUTION_LABELS, phrase);
    let date_at = |start: usize| {
        let text = words.quote(start..start + 3);
        let mut days = readings(text);
        if days.is_empty() {
            days.extend(day_without_year(words, start, today));
        }
        (!days.is_empty()).then_some((text, days))
    };
    let month_at = |start: usize| {
        let year = words.plain(start + 1).parse().ok().filter(|year| *year >= 100)?;
        Some((words.quote(start..start + 2), vec![Day::new(year, month_number(words.plain(start))?, 1)?]))
    };
    words.phrases().filter(|(_, phrase)| is_label(phrase)).find_map(|(label, _)| {
        let starts = label.end..label.end + DATE_DISTANCE;
        // In `February 2027: 29.03.2027`, the last day does not belong to the month.
        let is_only_month = |start: &usize| month_at(*start).is_some() && words.is_boundary(start + 2);
        let day = starts.clone().filter(|start| !is_only_month(start)).find_map(date_at);
        let month = starts.clone().find_map(month_at);
        day.into_iter().chain(month).find_map(|(text, days)| objection_to(text, &days, today))
    })
}

fn objection_to(text: &str, days: &[Day], today: Day) -> Option<String> {
    let later = days.iter().filter(|day| **day > today).count();
    if later == 0 || days.contains(&today) {
        return None;
    }
    let may_be_later = "is in the future if its day and month are swapped. Write it as year-month-day";
    Some(format!(
        "the execution date {} {}",
        excerpt(text),
        if later == days.len() { IS_LATER } else { may_be_later }
    ))
}

/// Reads two words such as `31 March` or `March 31st` as a day within half a year of today.
fn day_without_year(words: &Words, start: usize, today: Day) -> Option<Day> {
    let read = |day: usize, month: usize| {
        let day = words.plain(day).trim_end_matches(char::is_alphabetic).parse().ok()?;
        let month = month_number(words.plain(month))?;
        let half_a_year_ago = (today.0 / 10_000 * 12 + today.0 / 100 % 100).checked_sub(6)?;
        Day::new(half_a_year_ago.checked_sub(month)? / 12 + 1, month, day)
    };
    read(start, start + 1 + usize::from(words.plain(start + 1) == "of")).or_else(|| read(start + 1, start))
}

/// Returns the first three numbers of a text.
fn numbers(text: &str) -> Vec<u32> {
    let runs = text.split(|sign: char| !sign.is_ascii_digit()).filter(|run| !run.is_empty());
    runs.take(3).map(|run| run.parse().unwrap_or(u32::MAX)).collect()
}

fn named_month(text: &str) -> Option<u32> {
    text.split(|sign: char| !sign.is_alphabetic()).filter(|word| word.len() >= 3).find_map(month_number)
}

/// Returns the days that a text can mean. A time after the date is ignored.
fn readings(text: &str) -> Vec<Day> {
    let days = match (named_month(text), &numbers(text)[..]) {
        (Some(_), &[..100, ..100, ..]) if !second_is_year(text) => [None, None],
        (Some(month), &[year @ 100..=9_999, day, ..] | &[day, year, ..]) => {
            [Day::new(year, month, day), None]
        }
        (None, &[whole @ 10_000_000..=99_999_999, ..]) => {
            [Day::new(whole / 10_000, whole / 100 % 100, whole % 100), None]
        }
        (None, &[year @ 100..=9_999, month, day]) => [Day::new(year, month, day), None],
        (None, &[day, month, year]) if text.contains('.') => [Day::new(year, month, day), None],
        (None, &[first, second, year]) => [Day::new(year, second, first), Day::new(year, first, second)],
        _ => [None, None],
    };
    days.into_iter().flatten().collect()
}

/// Checks whether the second number of a text can be a year. In `31 March, 14 payments` and `31 March 10:00`, it cannot.
fn second_is_year(text: &str) -> bool {
    let is_digit = |sign: char| sign.is_ascii_digit();
    let after_first = text.trim_start_matches(|sign| !is_digit(sign)).trim_start_matches(is_digit);
    let (between, second) = after_first.split_at(after_first.find(is_digit).unwrap_or(0));
    !between.trim_end().ends_with([',', ':']) && !second.trim_start_matches(is_digit).starts_with(':')
}
