//! Finds the dates of a text in English, German, French and numeric notation. A date such as `01/02/2027` has several *readings*,
//! all of which are kept.

use super::cells::month_number;
use super::text::is_listed;
use std::ops::Range;
use time::OffsetDateTime;

/// The words that can stand within a date, as in `1st of May`.
const FILLERS: &str = "st nd rd th er of 年 月 日";

/// A day as the number `YYYYMMDD`. It need not exist, so that a mistyped `31.04.2030` still counts as a future date.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub(super) struct Day(pub(super) u32);

impl Day {
    /// Returns the local day, or the day in UTC if the system has no time zone.
    pub(super) fn today() -> Self {
        let now = OffsetDateTime::now_local().unwrap_or_else(|_| OffsetDateTime::now_utc());
        Self(now.year().unsigned_abs() * 10_000 + now.month() as u32 * 100 + u32::from(now.day()))
    }

    fn new(year: u32, month: u32, day: u32) -> Option<Self> {
        let year = if year < 100 { year + 2_000 } else { year };
        let is_valid =
            (1_900..10_000).contains(&year) && (1..=12).contains(&month) && (1..=31).contains(&day);
        is_valid.then(|| Self(year * 10_000 + month * 100 + day))
    }

    /// Returns the days that a date without a year can mean, from six months before this month to nine months after it.
    fn without_year(self, month: u32, day: u32) -> Vec<Self> {
        let this_year = self.0 / 10_000;
        let this_month = this_year * 12 + self.0 / 100 % 100;
        let is_near = |year: &u32| (this_month - 6..=this_month + 9).contains(&(year * 12 + month));
        (this_year - 1..=this_year + 1)
            .filter(is_near)
            .filter_map(|year| Self::new(year, month, day))
            .collect()
    }

    /// Checks whether a two-digit number is this day's year, the one before or the one after. Any other number is more likely a
    /// count, a day or an hour.
    fn is_near_year(self, number: u32) -> bool {
        number.abs_diff(self.0 / 10_000 % 100) <= 1
    }
}

/// A date in a text.
pub(super) struct Date {
    /// The bytes of the date in its text.
    pub(super) span: Range<usize>,
    /// The days that the date can mean. A month without a day means its first day, or no day if that month has already begun.
    pub(super) days: Vec<Day>,
    /// Whether the date has a day, a month and a year, none of which can belong to the next date.
    pub(super) is_certain: bool,
}

/// A run of digits, a run of letters, or punctuation that no date contains.
struct Part<'a> {
    kind: Kind,
    span: Range<usize>,
    /// The spaces and the punctuation before the part.
    gap: &'a str,
}

#[derive(Clone, Copy)]
enum Kind {
    /// A number of one or two digits.
    Short(u32),
    /// A number of four digits from 1900.
    Year(u32),
    /// A number of eight digits.
    Compact(u32),
    /// The name of a month.
    Month(u32),
    Other,
}

/// Returns the dates of a text from left to right. Uncertain ones can overlap, as in `Q1 March 15`.
pub(super) fn dates_in(text: &str, today: Day) -> Vec<Date> {
    let parts = parts(text);
    let mut rest = &parts[..];
    let mut dates = Vec::new();
    while let [_, after @ ..] = rest {
        // If a complete date starts at the next part, this one may have borrowed from it, and so is uncertain. The 15 of `February
        // 15.03.2027` belongs to the next date, and the 26 of `Q1 March 26, 2027` probably does.
        let date = if complete_date(after, today).is_some() {
            complete_date(rest, today).map(|date| Date { is_certain: false, ..date })
        } else {
            complete_date(rest, today).or_else(|| incomplete_date(rest, today))
        };
        // The search continues after a certain date, and otherwise at the next part.
        let certain = date.as_ref().filter(|date| date.is_certain);
        rest =
            &after[certain.map_or(0, |date| after.partition_point(|part| part.span.start < date.span.end))..];
        dates.extend(date);
    }
    dates
}

/// Reads the date with a day, a month and a year at which the parts start.
fn complete_date(parts: &[Part], today: Day) -> Option<Date> {
    use Kind::{Compact, Month, Short, Year};
    if let Compact(number) = parts.first()?.kind {
        // Eight digits can be YYYYMMDD, DDMMYYYY or MMDDYYYY.
        let [first, second, last] = [number / 1_000_000, number / 10_000 % 100, number % 10_000];
        let readings = [
            Day::new(number / 10_000, last / 100, last % 100),
            Day::new(last, second, first),
            Day::new(last, first, second),
        ];
        // In YYYYMMDD, 100,000 is ten years. This limit excludes most account numbers that happen to be valid dates.
        let days = readings.into_iter().flatten().filter(|day| day.0.abs_diff(today.0) < 100_000);
        return Date::new(&parts[..1], days, true);
    }
    let [first, second, third] = parts.first_chunk()?;
    let has_equal_gaps = second.gap.trim() == third.gap.trim();
    let is_one_token = second.gap == third.gap && second.gap != " ";
    let readings = match (first.kind, second.kind, third.kind) {
        (Short(day), Month(month), Year(year))
        | (Month(month), Short(day), Year(year))
        | (Year(year), Month(month), Short(day)) => [Day::new(year, month, day), None],
        (Short(day), Month(month), Short(year)) | (Month(month), Short(day), Short(year))
            if is_one_token || (today.is_near_year(year) && matches!(third.gap, " " | ". ")) =>
        {
            [Day::new(year, month, day), None]
        }
        (Year(year), Short(month), Short(day)) if has_equal_gaps => [Day::new(year, month, day), None],
        (Short(day), Short(month), Short(year) | Year(year)) if has_equal_gaps => {
            let day_first = Day::new(year, month, day);
            let may_swap = day_first.is_none() || !second.gap.contains('.');
            [day_first, Day::new(year, day, month).filter(|_| may_swap)]
        }
        _ => return None,
    };
    let has_long_year = matches!((first.kind, third.kind), (Year(_), _) | (_, Year(_)));
    let is_this_year = matches!(third.kind, Short(year) if year == today.0 / 10_000 % 100);
    // A number that is attached to letters, such as the 1 of `Q1 March 27`, may not be a day.
    let starts_word = first.span.start == 0 || !first.gap.is_empty();
    let is_certain = has_long_year || is_one_token || (is_this_year && starts_word);
    Date::new(&parts[..3], readings.into_iter().flatten(), is_certain)
}

/// Reads the month, or the day without a year, at which the parts start.
fn incomplete_date(parts: &[Part], today: Day) -> Option<Date> {
    use Kind::{Month, Short, Year};
    let [first, second] = parts.first_chunk()?;
    let of_month = |year, month| {
        let mut date = Date::new(&parts[..2], Day::new(year, month, 1), false)?;
        date.days.retain(|day| *day > today);
        Some(date)
    };
    let days = match (first.kind, second.gap, second.kind) {
        (_, " - ", _) => return None,
        (Month(month), _, Year(year))
        | (Year(year), _, Month(month))
        | (Short(month), "-" | "/" | ".", Year(year))
        | (Year(year), "-" | "/" | ".", Short(month)) => return of_month(year, month),
        (Month(month), "-", Short(year)) if today.is_near_year(year) => return of_month(year, month),
        (Short(day), _, Month(month)) | (Month(month), _, Short(day)) | (Short(day), ".", Short(month)) => {
            today.without_year(month, day)
        }
        (Short(day), "/", Short(month)) => {
            [today.without_year(month, day), today.without_year(day, month)].concat()
        }
        _ => return None,
    };
    Date::new(&parts[..2], days, false)
}

impl Date {
    fn new(parts: &[Part], days: impl IntoIterator<Item = Day>, is_certain: bool) -> Option<Self> {
        let span = parts.first()?.span.start..parts.last()?.span.end;
        let days = Vec::from_iter(days);
        (!days.is_empty()).then_some(Self { span, days, is_certain })
    }
}

/// Splits a text into the parts from which dates are read.
fn parts(text: &str) -> Vec<Part<'_>> {
    let mut parts = Vec::new();
    let mut end = 0;
    while let Some(start) = text[end..].find(char::is_alphanumeric).map(|offset| end + offset) {
        let gap = &text[end..start];
        let is_number = text[start..].starts_with(char::is_numeric);
        let is_outside = |c: char| !c.is_alphanumeric() || c.is_numeric() != is_number;
        end = text[start..].find(is_outside).map_or(text.len(), |length| start + length);
        let word = &text[start..end];
        let kind = Kind::of(word);
        if gap.contains([':', '(', ')']) || (gap.contains(',') && !matches!(kind, Kind::Year(_))) {
            parts.push(Part { kind: Kind::Other, span: start - gap.len()..start, gap: "" });
        }
        if is_number || !is_listed(FILLERS, &word.to_ascii_lowercase()) {
            parts.push(Part { kind, span: start..end, gap });
        }
    }
    parts
}

impl Kind {
    fn of(word: &str) -> Self {
        match (word.parse(), word.len()) {
            (Ok(number), 1 | 2) => Self::Short(number),
            (Ok(number @ 1_900..), 4) => Self::Year(number),
            (Ok(number), 8) => Self::Compact(number),
            _ => month_number(word).map_or(Self::Other, Self::Month),
        }
    }
}
