//! Detects durations in which `m` could be meant as months.

/// Returns a warning if `text`, the value of `setting`, uses the unit `m` where a reader could take it for months. Next to
/// hours or seconds, as in `1h30m`, the unit is clear.
#[must_use]
pub fn ambiguity_warning(setting: &str, text: &str) -> Option<String> {
    let units = || text.split(|character: char| !character.is_alphabetic());
    let is_clear = units().any(|unit| unit.starts_with(['h', 's']));
    (units().any(|unit| unit == "m") && !is_clear).then(|| {
        format!(
            "{setting} is {text:?}, in which \"m\" means minutes, not months. Write \"months\" if you meant months, or \
             \"min\" to confirm minutes"
        )
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_bare_m_is_ambiguous() {
        for text in ["6m", "6 m", "1y6m", "1m 15d"] {
            assert!(
                ambiguity_warning("retain_time", text).unwrap().contains("minutes, not months"),
                "{text}"
            );
        }
        for text in ["6min", "6months", "6M", "500ms", "1h30m", "5m 30s", "90d"] {
            assert_eq!(ambiguity_warning("retain_time", text), None, "{text}");
        }
    }
}
