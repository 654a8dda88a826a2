//! Human-readable forms of amounts, with their decimals, and of timestamps.

use crate::ids::{Amount, TimestampMs};
use time::UtcDateTime;

impl Amount {
    /// Formats the amount with the given number of decimals. For example, 525 with two decimals is `5.25`.
    #[must_use]
    pub fn with_decimals(self, decimals: u8) -> String {
        let digits = self.0.to_string();
        let decimals = usize::from(decimals);
        if decimals == 0 {
            return digits;
        }
        let digits = format!("{digits:0>width$}", width = decimals + 1);
        let (whole, part) = digits.split_at(digits.len() - decimals);
        format!("{whole}.{part}")
    }

    /// Parses a decimal number such as `5.25` into the smallest units of an asset with the given number of
    /// decimals. Returns `None` if the text is not such a number, has too many decimals or is too large.
    #[must_use]
    pub fn from_decimal(text: &str, decimals: u8) -> Option<Self> {
        let (whole, part) = text.split_once('.').unwrap_or((text, "0"));
        let is_number = |digits: &str| !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
        if !is_number(whole) || !is_number(part) {
            return None;
        }
        let part = part.trim_end_matches('0');
        let decimals = usize::from(decimals);
        let digits = (part.len() <= decimals).then(|| format!("{whole}{part:0<decimals$}"))?;
        digits.parse().ok().map(Self)
    }
}

impl TimestampMs {
    /// Formats the time as `YYYY-MM-DD hh:mm:ss.mmm UTC`. A time after the year 9999 becomes its last millisecond.
    #[must_use]
    pub fn utc(self) -> String {
        let time = UtcDateTime::from_unix_timestamp_nanos(i128::from(self.0) * 1_000_000)
            .unwrap_or(UtcDateTime::MAX);
        let (year, month, day) = time.to_calendar_date();
        let (hour, minute, second, ms) = time.as_hms_milli();
        format!("{year:04}-{:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{ms:03} UTC", u8::from(month))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn times_are_utc() {
        for (ms, text) in [
            (0, "1970-01-01 00:00:00.000 UTC"),
            (951_827_696_789, "2000-02-29 12:34:56.789 UTC"),
            (951_868_800_000, "2000-03-01 00:00:00.000 UTC"),
            (1_735_689_599_999, "2024-12-31 23:59:59.999 UTC"),
            (4_107_542_400_000, "2100-03-01 00:00:00.000 UTC"),
            (u64::MAX, "9999-12-31 23:59:59.999 UTC"),
        ] {
            assert_eq!(TimestampMs(ms).utc(), text);
        }
    }

    #[test]
    fn amounts_have_their_decimals() {
        for (amount, decimals, text) in [
            (0, 2, "0.00"),
            (5, 2, "0.05"),
            (1_000, 2, "10.00"),
            (7, 0, "7"),
            (u128::MAX, 38, "3.40282366920938463463374607431768211455"),
        ] {
            assert_eq!(Amount(amount).with_decimals(decimals), text);
            assert_eq!(Amount::from_decimal(text, decimals), Some(Amount(amount)));
        }
        assert_eq!(Amount(1).with_decimals(u8::MAX).len(), 257);
    }

    #[test]
    fn an_amount_is_read_as_it_is_meant_or_not_at_all() {
        let read = |text: &str| Amount::from_decimal(text, 2).map(|amount| amount.0);
        for (text, amount) in [("5", 500), ("5.2", 520), ("5.250", 525), ("0.01", 1), ("007", 700)] {
            assert_eq!(read(text), Some(amount), "{text}");
        }
        for bad in ["5.255", "5,25", "1,000", "1 000", "", ".", "5.", ".5", "-5", "+5", "5e2", "5.2.5", "٥"]
        {
            assert_eq!(read(bad), None, "{bad}");
        }
        assert_eq!(read(&u128::MAX.to_string()), None, "more than there can be");
    }
}
