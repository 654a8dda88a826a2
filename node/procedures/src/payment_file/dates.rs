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
const DATE_DISTANCE: usize = 6;
/// The words after which `11/2027` is no month.
const WEEK_WORDS: &str = "cw kw wk week woche semaine";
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

    /// Returns the day without a year that is within half a year of this one.
    fn nearest(self, month: u32, day: u32) -> Option<Self> {
        let half_a_year_ago = (self.0 / 10_000 * 12 + self.0 / 100 % 100).checked_sub(6)?;
        Self::new(half_a_year_ago.checked_sub(month)? / 12 + 1, month, day)
    }
}

/// Checks whether a cell is a date or a month that is in the future in each of its readings.
pub(super) fn is_later(cell: &str, today: Day) -> bool {
    cell_readings(cell, today).into_iter().min().is_some_and(|day| day > today)
}

/// Returns the days that a cell can mean. A month counts only if it has not begun.
fn cell_readings(cell: &str, today: Day) -> Vec<Day> {
    let mut days = readings(cell, today);
    days.extend(first_of_month(cell, today).filter(|first| *first > today));
    days
}

/// Returns the reason why the cell of an execution date does not permit a payment today.
pub(super) fn objection(cell: &str, today: Day) -> Option<String> {
    let days = cell_readings(cell, today);
    if days.is_empty() && !is_listed(AT_ONCE, &plain(cell)) && cell.contains(char::is_alphanumeric) {
        return Some(format!("the execution date {} is not a date such as 2027-03-31", excerpt(cell)));
    }
    objection_to(cell, &days, today)
}

/// Returns the objection to a date that follows a label such as `Execution date`. Other text after a label has no effect.
pub(super) fn objection_in_title(words: &Words, today: Day) -> Option<String> {
    let is_label =
        |phrase: &str| is_listed(EXECUTION_LABELS, phrase) || is_listed(VAGUE_EXECUTION_LABELS, phrase);
    let mut labels = words.phrases().filter(|(_, phrase)| is_label(phrase));
    labels.find_map(|(label, _)| objection_after(words, label.end, today))
}

/// Returns the objection to the first whole date near a word, or to a part of one before it, as in `for May: 29.03.2027`.
fn objection_after(words: &Words, first: usize, today: Day) -> Option<String> {
    let is_end = |word: &str| is_listed(AT_ONCE, word) || is_listed("due value", word);
    let mut starts = (first..first + DATE_DISTANCE).take_while(|index| !is_end(words.plain(*index)));
    while let Some(start) = starts.find(|start| can_start_date(words, *start)) {
        let text = date_text(words, start, 3 + usize::from(words.plain(start + 1) == "of"));
        let days = readings(text, today);
        let month = date_text(words, start, 2);
        let can_be_month =
            !words.follows(start, WEEK_WORDS) && (days.is_empty() || words.is_boundary(start + 2));
        if let Some(day) = first_of_month(month, today).filter(|_| can_be_month) {
            if day > today {
                return objection_to(month, &[day], today);
            }
            starts.next();
        } else if !days.is_empty() {
            let objection = objection_to(text, &days, today);
            // A month's name can belong to a period, and its number to the date after it.
            let is_whole = words.plain(start).starts_with(char::is_numeric)
                || numbers(text).iter().any(|number| *number >= 1_900);
            if objection.is_some() || is_whole || days.contains(&today) {
                return objection;
            }
        }
    }
    None
}

/// Returns the text of some words, or of fewer if a label ends among them, as in `(week 4): 29/03/2027`.
fn date_text<'a>(words: &Words<'a>, start: usize, count: usize) -> &'a str {
    let follows_label =
        |index: &usize| *index >= words.indexes().end || words.gap(*index).contains([':', ')']);
    words.quote(start..(start + 1..start + count).find(follows_label).unwrap_or(start + count))
}

/// Checks whether a word is a number, or a month that belongs to the number after it. `Q1` is neither.
fn can_start_date(words: &Words, index: usize) -> bool {
    let is_number = |index| words.plain(index).starts_with(char::is_numeric);
    let has_number_after = is_number(index + 1) && !words.gap(index + 1).contains(':');
    let word = words.plain(index);
    let is_month = named_month(word).is_some() && (has_number_after || word.contains(char::is_numeric));
    is_number(index) || is_month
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

/// Returns the first three numbers of a text.
fn numbers(text: &str) -> Vec<u32> {
    let runs = text.split(|sign: char| !sign.is_ascii_digit()).filter(|run| !run.is_empty());
    runs.take(3).map(|run| run.parse().unwrap_or(u32::MAX)).collect()
}

fn named_month(text: &str) -> Option<u32> {
    text.split(|sign: char| !sign.is_alphabetic()).filter(|word| word.len() >= 3).find_map(month_number)
}

/// Reads a text such as `April 2027` or `04/2027`, or a spreadsheet's `Apr-27`.
fn first_of_month(text: &str, today: Day) -> Option<Day> {
    let is_short_year =
        |number: u32| number.abs_diff(today.0 / 10_000 % 100) <= 1 && text.ends_with(&format!("-{number}"));
    match (named_month(text), &numbers(text)[..]) {
        (Some(month), &[year]) if year >= 100 || is_short_year(year) => Day::new(year, month, 1),
        (None, &[year @ 100..=9_999, month] | &[month, year @ 100..=9_999]) => Day::new(year, month, 1),
        _ => None,
    }
}

/// Returns the days that a text can mean. A time after the date is ignored.
fn readings(text: &str, today: Day) -> Vec<Day> {
    let days = match (named_month(text), &numbers(text)[..]) {
        (Some(month), &[year @ 100..=9_999, day, ..]) => [Day::new(year, month, day), None],
        (Some(month), &[day, year, ..]) if year >= 1_900 || has_short_year(text, today) => {
            [Day::new(year, month, day), None]
        }
        (Some(month), &[day, ..]) if first_of_month(text, today).is_none() => {
            [today.nearest(month, day), None]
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

/// Checks whether the second number of a text is a year of two digits. In `31 March, 14 payments` and `31 March 10:00`, it is not.
fn has_short_year(text: &str, today: Day) -> bool {
    let is_digit = |sign: char| sign.is_ascii_digit();
    let after_first = text.trim_start_matches(|sign| !is_digit(sign)).trim_start_matches(is_digit);
    let (between, second) = after_first.split_at(after_first.find(is_digit).unwrap_or(0));
    let gap = between.rsplit(char::is_alphabetic).next().unwrap_or_default();
    let rest = second.trim_start_matches(is_digit);
    let digits = &second[..second.len() - rest.len()];
    let this_year = today.0 / 10_000 % 100;
    let is_recent =
        digits.parse().is_ok_and(|year| (this_year.saturating_sub(4)..=this_year + 1).contains(&year));
    let fits_gap = matches!(gap, "" | "-" | "/" | ".") || (matches!(gap, " " | ". ") && is_recent);
    digits.len() == 2 && fits_gap && !rest.starts_with([':', '.', 'h'])
}
