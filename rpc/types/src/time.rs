//! Dates and times in request parameters.

use crate::call::custom_schema;
use quorate_types::TimestampMs;
use serde::{Deserialize, Deserializer, Serialize, Serializer};
use serde_json::Value;
use std::fmt;
use std::str::FromStr;
use std::time::UNIX_EPOCH;

const DAY_MS: u64 = 86_400_000;
/// The first millisecond of the year 10000, which RFC 3339 cannot express.
const END_OF_TIME_MS: u64 = 253_402_300_800_000;

/// An instant, or a calendar year, month or day in UTC.
///
/// A period includes the whole of a year, month or day at either end, so `2026-03` to `2026-03` is all of March. An
/// instant at the end of a period is excluded, so consecutive periods do not overlap.
///
/// ```
/// use quorate_rpc_types::Time;
///
/// let march: Time = "2026-03".parse()?;
/// let midnight: Time = "2026-04-01T02:00:00+02:00".parse()?;
/// assert_eq!(march.end(), midnight.start());
/// # Ok::<(), String>(())
/// ```
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub struct Time {
    start_ms: u64,
    /// The length of the year, month or day, or 0 for an instant.
    days: u64,
}

impl Time {
    /// Returns the instant itself, or the first millisecond of a year, month or day.
    #[must_use]
    pub const fn start(self) -> TimestampMs {
        TimestampMs(self.start_ms)
    }

    /// Returns the first millisecond after a period that ends with this time.
    #[must_use]
    pub const fn end(self) -> TimestampMs {
        TimestampMs(self.start_ms + self.days * DAY_MS)
    }

    /// Returns the instant itself, or the last millisecond of a year, month or day.
    #[must_use]
    pub const fn last(self) -> TimestampMs {
        if self.days == 0 { self.start() } else { TimestampMs(self.end().0 - 1) }
    }

    fn parse(text: &str) -> Option<Self> {
        // A number of 12 digits or more is in Unix milliseconds.
        if text.len() >= 12 && text.bytes().all(|byte| byte.is_ascii_digit()) {
            return Some(Self { start_ms: text.parse().ok().filter(|ms| *ms < END_OF_TIME_MS)?, days: 0 });
        }
        let midnight = |rest: &str| utc_ms(&format!("{text}{rest}T00:00:00"));
        // The lengths are those of `2026`, `2026-03` and `2026-03-31`.
        let (start_ms, last_ms) = match text.len() {
            4 => (midnight("-01-01")?, midnight("-12-31")?),
            7 => (midnight("-01")?, ["-31", "-30", "-29", "-28"].into_iter().find_map(midnight)?),
            10 => (midnight("")?, midnight("")?),
            _ => return Some(Self { start_ms: instant_ms(text)?, days: 0 }),
        };
        Some(Self { start_ms, days: (last_ms - start_ms) / DAY_MS + 1 })
    }
}

fn utc_ms(text: &str) -> Option<u64> {
    // `humantime` indexes the text by bytes, and overflows on some long fractions of a second.
    let is_plain =
        text.len() <= 29 && text.bytes().all(|byte| byte.is_ascii_digit() || b"-T :.".contains(&byte));
    let time = humantime::parse_rfc3339_weak(is_plain.then_some(text)?).ok()?;
    u64::try_from(time.duration_since(UNIX_EPOCH).ok()?.as_millis()).ok()
}

/// Parses a date with a time of day. The seconds and the offset from UTC are optional. The time starts at byte 11, and ends
/// at byte 16 if it has no seconds.
fn instant_ms(text: &str) -> Option<u64> {
    let text = text.strip_suffix(" UTC").or_else(|| text.strip_suffix('Z')).unwrap_or(text);
    // A plus sign that was not escaped in a URL arrives as a space.
    let (local, offset_ms) = match text.get(11..)?.find(['+', '-', ' ']) {
        None => (text, 0),
        Some(at) => {
            let (local, offset) = text.split_at(11 + at);
            let length = i64::try_from(utc_ms(&format!("1970-01-01T{}:00", &offset[1..]))?).ok()?;
            (local, if offset.starts_with('-') { -length } else { length })
        }
    };
    let seconds = if local.len() == 16 { ":00" } else { "" };
    let local_ms = utc_ms(&format!("{local}{seconds}"))?;
    local_ms.checked_add_signed(-offset_ms).filter(|ms| *ms < END_OF_TIME_MS)
}

impl From<TimestampMs> for Time {
    /// Creates an instant. Times after the year 9999 become its last millisecond.
    fn from(time: TimestampMs) -> Self {
        Self { start_ms: time.0.min(END_OF_TIME_MS - 1), days: 0 }
    }
}

impl FromStr for Time {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        Self::parse(text.trim()).ok_or_else(|| {
            format!(
                "{text:?} is not a valid time. Write a month, day or instant from 1970 on, such as 2026-03, \
                 2026-03-31 or 2026-03-31T17:00:00+02:00, or give Unix milliseconds"
            )
        })
    }
}

impl fmt::Display for Time {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let text = self.start().utc();
        match self.days {
            0 => write!(f, "{}T{}Z", &text[..10], &text[11..23]),
            1 => f.write_str(&text[..10]),
            2..=31 => f.write_str(&text[..7]),
            _ => f.write_str(&text[..4]),
        }
    }
}

impl Serialize for Time {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        serializer.collect_str(self)
    }
}

impl<'de> Deserialize<'de> for Time {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        let parsed = match Value::deserialize(deserializer)? {
            Value::String(text) => text.parse(),
            other => other.to_string().parse(),
        };
        parsed.map_err(serde::de::Error::custom)
    }
}

custom_schema!(Time, {
    "description": "A year, month or day in UTC such as `2026-03`, an RFC 3339 instant, or Unix milliseconds.",
    "type": "string"
});
