//! Parses the durations in settings and on the command line.

use std::time::Duration;

/// Parses a duration such as `90d`, `6months` or `30min`.
///
/// The units `m` and `M` are refused, because people write both for minutes and for months, and the wrong reading can
/// delete data or keep a credential valid. `m` is accepted as minutes next to hours or seconds, as in `1h30m`.
///
/// # Errors
/// Returns the cause and the next step, without the text itself.
pub fn parse(text: &str) -> Result<Duration, String> {
    let units = || text.split(|character: char| !character.is_alphabetic());
    let has_clock_unit = units().any(|unit| unit.starts_with(['h', 's']));
    if let Some(unit) = units().find(|unit| *unit == "M" || (*unit == "m" && !has_clock_unit)) {
        return Err(format!(
            "the unit {unit:?} can mean minutes or months. Write \"min\" or \"months\" instead"
        ));
    }
    humantime::parse_duration(text).map_err(|error| {
        // The library would suggest seconds or milliseconds, which are rarely meant.
        let is_bare = text.trim().parse::<u64>().is_ok();
        let cause = if is_bare { "it has no unit".to_owned() } else { error.to_string() };
        format!("{cause}. Write a duration such as 90d, 12h or 30min")
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_unit_that_can_mean_minutes_or_months_is_refused() {
        for text in ["6m", "6 m", "1.5m", "1y6m", "1m 15d", "6M", "1h30M"] {
            assert!(parse(text).unwrap_err().contains("minutes or months"), "{text}");
        }
        for (text, seconds) in
            [("6min", 360), ("1month", 2_630_016), ("2000ms", 2), ("1h30m", 5_400), ("5m 30s", 330)]
        {
            assert_eq!(parse(text), Ok(Duration::from_secs(seconds)), "{text}");
        }
    }
}
