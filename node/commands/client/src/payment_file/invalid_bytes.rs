//! Decides whether the bytes of a CSV file that are invalid in its encoding matter. Each of them has been decoded as U+FFFD.
//!
//! They matter in the cells of a payment, and where they may hide a column's name, a currency sign or a reason not to pay. A
//! person's name or a note in an ignored column is harmless.

use super::file::Problem;
use super::header::Header;
use super::marks::Meaning;
use super::records::Record;
use super::table::Table;
use super::text::excerpt;
use std::char::REPLACEMENT_CHARACTER;

/// Fragments of the accented words that the other checks of a payment file search for, with `?` for each accented letter. They are
/// column names such as `Empfänger`, statuses such as `annulé`, labels of dates, and months. Spaces separate them.
const ACCENTED_WORDS: &str = "empf?ng beg?nst b?n?f r?f w?hrung libell? approuv? situa??o annul? rejet? bloqu? d?bit d?j? pay? \
    r?gl? pr?l?v ausgef?hrt ausf?hr ex?cut f?llig ?ch?ance m?r f?v ao?t d?c";

/// Returns a problem for the first cell in which invalid bytes matter. `header` is `None` if no valid header was found.
pub(super) fn check(table: &Table, header: Option<&Header>) -> Result<(), Problem> {
    if !table.has_invalid_bytes() {
        return Ok(());
    }
    for record in table.records() {
        if let Some(column) = (0..record.cells.len()).find(|column| matters(header, &record, *column)) {
            let message = format!(
                "the cell {} cannot be read, because the file is not valid in its encoding, which is UTF-8 by default. Save the file as \
                 CSV UTF-8, or name its encoding, such as --encoding windows-1252",
                excerpt(record.cell(column))
            );
            return Err(Problem::new(record.number, message));
        }
    }
    Ok(())
}

fn matters(header: Option<&Header>, record: &Record, column: usize) -> bool {
    let cell = record.cell(column);
    if cell.is_ascii() {
        return false;
    }
    let decides_payment = |meaning: Meaning| meaning == Meaning::Paid || meaning.decides_payment();
    match header.filter(|header| record.number >= header.record.number) {
        Some(header) if header.is_ignored_by_option(column) => false,
        // The file has another encoding, so even a cell that happens to be valid may mean something else.
        Some(header) if header.is_used(column) => true,
        Some(header) if decides_payment(Meaning::of(header.record.cell(column))) => true,
        Some(header) if record.number > header.record.number => may_hide_meaning(cell, false),
        _ => may_hide_meaning(cell, true),
    }
}

/// Checks whether the invalid bytes of a text may stand for an accent of a known word, or for a sign such as `£` or `T€`.
/// In a title or a column's name (`is_heading`), two invalid bytes after a word may be a no-break space and a sign, as in `en €`.
/// In a row, they are more likely the end of a name such as `Jiří`.
fn may_hide_meaning(text: &str, is_heading: bool) -> bool {
    let pattern = text.to_lowercase().replace('?', " ").replace(REPLACEMENT_CHARACTER, "?");
    let is_sign = |word: &str| word.contains('?') && word.len() <= 2;
    let ends_with_sign = |word: &str| is_heading && word.ends_with("??") && !word.starts_with('?');
    let mut words = pattern.split(|c: char| !c.is_alphabetic() && c != '?');
    words.any(|word| is_sign(word) || ends_with_sign(word))
        || ACCENTED_WORDS.split(' ').any(|part| pattern.contains(part))
}
