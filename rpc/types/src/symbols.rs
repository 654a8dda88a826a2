//! Displays an asset's symbol so that it cannot pass for another.

use quorate_types::text::shown;
use unicode_normalization::{UnicodeNormalization, is_nfc};
use unicode_security::{GeneralSecurityProfile, MixedScript, skeleton};

/// Returns an asset's symbol for display. If it could be taken for a symbol with other characters, its exact spelling follows.
///
/// ```
/// use quorate_rpc_types::display_symbol;
///
/// assert_eq!(display_symbol("EUR"), "EUR");
/// assert_eq!(display_symbol("ЕUR"), r#"ЕUR (look-alike, spelt "\u{415}UR")"#);
/// ```
#[must_use]
pub fn display_symbol(symbol: &str) -> String {
    format!("{}{}", shown(symbol), look_alike_note(symbol))
}

/// Returns the symbols that result from mistaking one ASCII character for a similar one, in one place or in all.
/// [`display_symbol`] cannot mark these, because each is ordinary unless its issuer also has the other.
pub fn ascii_look_alikes(symbol: &str) -> impl Iterator<Item = String> {
    const SIMILAR: [(&str, &str); 5] = [("O", "0"), ("I", "l"), ("I", "1"), ("l", "1"), ("m", "rn")];
    let mistakes = SIMILAR.into_iter().flat_map(|(one, other)| [(one, other), (other, one)]);
    mistakes.filter(|(written, _)| symbol.contains(written)).flat_map(move |(written, read)| {
        let at_one_place = move |(at, _)| [&symbol[..at], read, &symbol[at + written.len()..]].concat();
        symbol.match_indices(written).map(at_one_place).chain([symbol.replace(written, read)])
    })
}

/// Returns the note that follows a symbol which could be taken for another, or an empty text.
pub(crate) fn look_alike_note(symbol: &str) -> String {
    if can_imitate(symbol) {
        format!(" (look-alike, spelt \"{}\")", symbol.escape_default())
    } else {
        String::new()
    }
}

/// Applies the tests of Unicode's security mechanisms (UTS 39), and finds spaces that a reader cannot see.
fn can_imitate(symbol: &str) -> bool {
    let has_unseen_space = symbol.trim() != symbol || symbol.contains("  ");
    if symbol.is_ascii() {
        return has_unseen_space;
    }
    let has_imitation = symbol.chars().filter(|character| !character.is_ascii()).any(is_imitation);
    has_unseen_space
        || has_imitation
        || !is_nfc(symbol)
        || !symbol.is_single_script()
        || skeleton(symbol).all(|character| character.is_ascii())
}

/// Checks whether a character is invisible, or is a letter or sign that only varies an ASCII one, such as `Ｅ`.
fn is_imitation(character: char) -> bool {
    let text = character.to_string();
    let is_variant =
        text.nfkc().all(|plain| plain.is_ascii()) || skeleton(&text).all(|plain| plain.is_ascii());
    // These are the zero-width joiners, the blank Braille pattern, the variation selectors, the object replacement
    // character and the null notehead.
    let is_invisible = matches!(
        character,
        '\u{200c}' | '\u{200d}' | '\u{2800}' | '\u{fe00}'..='\u{fe0f}' | '\u{fffc}' | '\u{1d159}'
    );
    is_invisible || (is_variant && !(character.is_alphabetic() && character.identifier_allowed()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_symbols_that_can_imitate_another_are_marked() {
        for plain in ["EUR", "BOND 2030", "€", "円", "РУБ", "ریال", "Zürich", "金-1"] {
            assert_eq!(display_symbol(plain), plain);
        }
        let twins = [
            "\u{415}UR",
            "СНЕ",
            "ＥＵＲ",
            "EUR ",
            "EUR\u{a0}",
            "EUR\u{fe0f}",
            "EUR\u{1d159}",
            "Zu\u{308}rich",
            "\u{3a1}УБ",
            "金\u{2010}1",
        ];
        for twin in twins {
            assert!(display_symbol(twin).starts_with(&format!("{twin} (look-alike, spelt ")), "{twin:?}");
        }
    }
}
