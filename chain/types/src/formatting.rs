//! Human-readable forms of amounts, with their decimals, and of timestamps.

use crate::ids::{Amount, TimestampMs};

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
    /// Formats the time as `YYYY-MM-DD hh:mm:ss.mmm UTC`.
    #[must_use]
    pub fn utc(self) -> String {
        let days = self.0 / 86_400_000;
        let rest = self.0 % 86_400_000;
        let (year, month, day) = civil(days);
        let hour = rest / 3_600_000;
        let minute = rest / 60_000 % 60;
        let second = rest / 1000 % 60;
        let ms = rest % 1000;
        format!("{year:04}-{month:02}-{day:02} {hour:02}:{minute:02}:{second:02}.{ms:03} UTC")
    }
}

/// Converts a number of days since 1970-01-01 into year, month and day. The calculation starts each
/// year in March, so that the leap day comes last. An era is the 400 years after which the calendar
/// repeats.
const fn civil(days: u64) -> (u64, u64, u64) {
    const ERA_DAYS: u64 = 146_097;
    let days = days + 719_468;
    let era = days / ERA_DAYS;
    let day_of_era = days % ERA_DAYS;
    let year_of_era = (day_of_era - day_of_era / 1460 + day_of_era / 36_524 - day_of_era / 146_096) / 365;
    let day_of_year = day_of_era - (365 * year_of_era + year_of_era / 4 - year_of_era / 100);
    let month_from_march = (5 * day_of_year + 2) / 153;
    let day = day_of_year - (153 * month_from_march + 2) / 5 + 1;
    let month = if month_from_march < 10 { month_from_march + 3 } else { month_from_march - 9 };
    (era * 400 + year_of_era + (month <= 2) as u64, month, day)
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
