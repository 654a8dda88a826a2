//! Compares and quotes the text of cells.

use unicode_normalization::UnicodeNormalization;
use unicode_normalization::char::is_combining_mark;

/// The number of characters of a cell that a message quotes.
const QUOTED_CHARACTERS: usize = 80;

/// Quotes the start of a cell for a message.
pub(super) fn excerpt(cell: &str) -> String {
    let start: String = cell.chars().take(QUOTED_CHARACTERS).collect();
    format!("{start:?}{}", if start.len() < cell.len() { "…" } else { "" })
}

/// Returns a name's letters and digits in lower case, without accents.
pub(super) fn plain(name: &str) -> String {
    if name.is_ascii() {
        return name
            .chars()
            .filter(char::is_ascii_alphanumeric)
            .map(|letter| letter.to_ascii_lowercase())
            .collect();
    }
    let letters = name.nfd().filter(|letter| letter.is_alphanumeric() && !is_combining_mark(*letter));
    letters.flat_map(char::to_lowercase).collect()
}

/// Checks whether a word is in a list that spaces separate.
pub(super) fn is_listed(list: &str, word: &str) -> bool {
    // The search for a substring is much quicker than splitting the list.
    !word.is_empty() && list.contains(word) && list.split(' ').any(|known| known == word)
}
