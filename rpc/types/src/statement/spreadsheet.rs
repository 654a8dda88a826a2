//! Recognises text that a spreadsheet would not keep as it is when it opens a CSV file.

/// The words that can follow a digit in a number or a time, as in `1e5` and `9 pm`.
const SUFFIXES: &str = "e t z a p am pm";
/// The currencies that spreadsheets read as a part of an amount.
const CURRENCIES: &str = "chf eur usd gbp fr kr";
/// The names of months and days in English, German and French. Spreadsheets also read their first three or more letters.
const DATE_WORDS: &str = "january february march april may june july august september october november december \
    januar februar märz mrz mai juni juli oktober dezember janvier février mars avril juin juillet août septembre octobre \
    novembre décembre monday tuesday wednesday thursday friday saturday sunday";
/// The texts that become a truth value or an error value.
const CONSTANTS: &str = "true false wahr falsch vrai faux #n/a #name? #null! #num! #ref! #value! #div/0!";

/// Returns whether a text starts like a formula. Some spreadsheets accept the full-width forms of the signs too.
pub(super) fn is_formula(text: &str) -> bool {
    text.trim_start_matches([' ', '"']).starts_with(['=', '+', '-', '@', '＝', '＋', '－', '＠'])
}

/// Returns whether a text could become a number, a date, a time or a truth value.
pub(super) fn is_converted(text: &str) -> bool {
    let text = text.trim().to_lowercase();
    if CONSTANTS.split(' ').any(|constant| constant == text) {
        return true;
    }
    text.contains(char::is_numeric) && !text.contains(['#', '_']) && has_only_words_of_numbers(&text)
}

/// Checks whether every word of a lower-case text could be part of a number, an amount or a date.
fn has_only_words_of_numbers(mut text: &str) -> bool {
    while let Some(start) = text.find(char::is_alphabetic) {
        let (before, rest) = text.split_at(start);
        let end = rest.find(|character: char| !character.is_alphabetic()).unwrap_or(rest.len());
        let word = &rest[..end];
        let follows_digit = before.trim_end_matches([' ', '.', ',']).ends_with(char::is_numeric);
        let is_known = (follows_digit && SUFFIXES.split(' ').any(|known| known == word))
            || CURRENCIES.split(' ').any(|known| known == word)
            || (word.len() >= 3 && DATE_WORDS.split(' ').any(|name| name.starts_with(word)));
        if !is_known {
            return false;
        }
        text = &rest[end..];
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_text_that_a_spreadsheet_changes_is_recognised() {
        let is_changed = |text| is_formula(text) || is_converted(text);
        for text in
            ["=1+1", " -x", "@SUM(1)", "00123", "1,5", "1e5", "2026-03-31", "5%", "(5)", "$5", "9:30 pm"]
        {
            assert!(is_changed(text), "{text}");
        }
        for text in ["TRUE", "Wahr", "Jan 5", "5. März", "MARCH1", "#N/A", "5 EUR"] {
            assert!(is_changed(text), "{text}");
        }
        for text in
            ["", "2027-03-E01", "2026-03-salary", "INV-1042", "#1042", "(draft)", "3 boxes", "March", "💶"]
        {
            assert!(!is_changed(text), "{text}");
        }
    }
}
