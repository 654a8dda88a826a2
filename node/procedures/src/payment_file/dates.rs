//! Reads execution dates in the notation of any locale, to find those that have not come yet.

use super::cells::month_number;
use super::text::{excerpt, is_listed, plain};
use quorate_types::TimestampMs;

/// The names of a date before which a payment must not be made. A due date and a value date permit an earlier payment.
const EXECUTION_NAMES: &str = "executiondate execution executeon requestedexecutiondate reqdexctndt paymentdate paydate \
    payday payon paymenton dateofpayment scheduled scheduleddate scheduledfor notbefore releasedate transferdate \
    ausfuhrungsdatum ausfuehrungsdatum ausfuhrungstag ausfuhrungstermin ausfuhrung ausfuhrenam zahldatum zahlungsdatum \
    zahltag auszahlungsdatum datedexecution datedepaiement";
/// The words that ask for a payment at once.
const AT_ONCE: &str = "now today asap immediate immediately sofort heute immediat aujourdhui";

/// A day as the number `YYYYMMDD`.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Day(u32);

impl Day {
    /// Returns the day in UTC.
    pub(super) fn of(time: TimestampMs) -> Self {
        readings(&time.utc()).first().copied().unwrap_or(Self(0))
    }

    fn new(year: u32, month: u32, day: u32) -> Option<Self> {
        let year = if year < 100 { year + 2_000 } else { year };
        let is_valid =
            (1_900..10_000).contains(&year) && (1..=12).contains(&month) && (1..=31).contains(&day);
        is_valid.then(|| Self(year * 10_000 + month * 100 + day))
    }
}

/// Checks whether a name, in the form that [`plain`] returns, is that of an execution date.
pub(super) fn names_execution_date(name: &str) -> bool {
    is_listed(EXECUTION_NAMES, name)
}

/// Returns the reason why an execution date does not permit a payment today.
pub(super) fn objection(cell: &str, today: Day) -> Option<String> {
    let days = readings(cell);
    let later = days.iter().filter(|day| **day > today).count();
    let cause = match (days.len(), later) {
        (0, _) if is_listed(AT_ONCE, &plain(cell)) || !cell.contains(char::is_alphanumeric) => return None,
        (0, _) => "is not a date such as 2027-03-31",
        (_, 0) => return None,
        (2, 1) => "is in the future if its day and month are swapped. Write it as year-month-day",
        _ => "is in the future (by UTC), but payments are made at once. Pay on that day",
    };
    Some(format!("the execution date {} {cause}", excerpt(cell)))
}

/// Returns the days that a text can mean. A time after the date is ignored.
fn readings(text: &str) -> Vec<Day> {
    let runs = text.split(|sign: char| !sign.is_ascii_digit()).filter(|run| !run.is_empty());
    let numbers: Vec<u32> = runs.take(3).map(|run| run.parse().unwrap_or(u32::MAX)).collect();
    let month =
        text.split(|sign: char| !sign.is_alphabetic()).filter(|word| word.len() >= 3).find_map(month_number);
    let days = match (month, &numbers[..]) {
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
