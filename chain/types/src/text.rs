//! Decoding of text files, and safe display of untrusted text.

use std::borrow::Cow;
use unicode_normalization::char::is_combining_mark;

/// The number of combining marks that one character may carry. Ordinary writing needs no more, and a taller stack would
/// cover the lines above and below.
const MARKS_MAX: usize = 5;
/// The flags of England, Scotland and Wales. Any other sequence of tag characters is invisible text.
const TAGGED_FLAGS: [&str; 3] = [
    "\u{1f3f4}\u{e0067}\u{e0062}\u{e0065}\u{e006e}\u{e0067}\u{e007f}",
    "\u{1f3f4}\u{e0067}\u{e0062}\u{e0073}\u{e0063}\u{e0074}\u{e007f}",
    "\u{1f3f4}\u{e0067}\u{e0062}\u{e0077}\u{e006c}\u{e0073}\u{e007f}",
];

/// The reason why a file cannot be decoded as text.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum TextError {
    /// The file is neither UTF-8 nor UTF-16, and may use a legacy code page.
    #[error("line {line} is not UTF-8, and may use a legacy code page. Save the file as UTF-8")]
    CodePage {
        /// The number of the line with the first invalid byte, starting at 1.
        line: usize,
    },
    /// The file is UTF-16, but contains an incomplete character.
    #[error("the file looks like UTF-16, but has an incomplete character. Save it as UTF-8")]
    Utf16,
    /// The file has a zero byte, which no text has.
    #[error(
        "the file has zero bytes, so it is damaged, or is UTF-32 or UTF-16 without a byte order mark. Save it as UTF-8"
    )]
    ZeroByte,
}

/// Decodes a file as UTF-16 if its byte order mark says so, and otherwise as UTF-8. The result has no byte order mark.
///
/// # Errors
/// Fails if the bytes have another encoding or contain an invalid character.
pub fn read(bytes: Vec<u8>) -> Result<String, TextError> {
    let text = match bytes.as_slice() {
        [0xff, 0xfe, units @ ..] => String::from_utf16le(units).map_err(|_| TextError::Utf16),
        [0xfe, 0xff, units @ ..] => String::from_utf16be(units).map_err(|_| TextError::Utf16),
        _ if bytes.contains(&0) => Err(TextError::ZeroByte),
        _ => utf8(bytes),
    }?;
    if text.as_bytes().contains(&0) { Err(TextError::ZeroByte) } else { Ok(text) }
}

fn utf8(bytes: Vec<u8>) -> Result<String, TextError> {
    let mut text = String::from_utf8(bytes).map_err(|error| {
        let good = error.as_bytes().iter().take(error.utf8_error().valid_up_to());
        TextError::CodePage { line: 1 + good.filter(|byte| **byte == b'\n').count() }
    })?;
    if text.starts_with('\u{feff}') {
        text.remove(0);
    }
    Ok(text)
}

/// Reads at most `max` bytes from a source and decodes them as [`read`] does.
///
/// # Errors
/// Fails if the source cannot be read, is longer than `max` bytes or is not valid text.
pub fn read_from(source: impl std::io::Read, max: usize) -> std::io::Result<String> {
    use std::io::{Error, ErrorKind, Read};
    let mut bytes = Vec::new();
    source.take(max as u64 + 1).read_to_end(&mut bytes)?;
    if bytes.len() > max {
        let what = format!("the input is longer than the {max} bytes that are allowed");
        return Err(Error::new(ErrorKind::FileTooLarge, what));
    }
    read(bytes).map_err(|error| Error::new(ErrorKind::InvalidData, error))
}

/// Returns whether a character is invisible or changes how other text is displayed. This covers control
/// characters, bidirectional marks and zero-width characters, which can disguise one text as another.
#[must_use]
pub const fn is_hidden(character: char) -> bool {
    matches!(character,
        '\0'..='\x1f' | '\x7f'..='\u{9f}' | '\u{ad}' | '\u{34f}' | '\u{61c}' | '\u{115f}' | '\u{1160}'
        | '\u{17b4}' | '\u{17b5}' | '\u{180b}'..='\u{180f}' | '\u{200b}'..='\u{200f}' | '\u{2028}'..='\u{202e}'
        | '\u{2060}'..='\u{206f}' | '\u{3164}' | '\u{feff}' | '\u{ffa0}' | '\u{fff0}'..='\u{fffb}'
        | '\u{13430}'..='\u{1343f}' | '\u{1bca0}'..='\u{1bca3}' | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}')
}

/// Escapes the [hidden characters](is_hidden) in untrusted text, so that it can be displayed safely on one
/// line.
///
/// A zero-width joiner or non-joiner stays where it is ordinary spelling: in a word of the Arabic script or an Indic one,
/// and in an emoji. Combining marks are escaped from the sixth in a row.
#[must_use]
pub fn shown(text: &str) -> Cow<'_, str> {
    shown_except(text, |_| false)
}

/// Escapes untrusted text as [`shown`] does, but keeps line feeds and tabs.
#[must_use]
pub fn shown_lines(text: &str) -> Cow<'_, str> {
    shown_except(text, |character| matches!(character, '\n' | '\t'))
}

fn shown_except(text: &str, stays: fn(char) -> bool) -> Cow<'_, str> {
    let mut shown = String::new();
    // Byte offsets in `text`: the end of the part that was copied to `shown`, and the end of the last flag emoji.
    let mut copied = 0;
    let mut flag_end = 0;
    // The previous character, unless it was escaped.
    let mut before = None;
    let mut marks = 0;
    for (at, character) in text.char_indices() {
        let end = at + character.len_utf8();
        if let Some(flag) = TAGGED_FLAGS.iter().find(|flag| text[at..].starts_with(**flag)) {
            flag_end = at + flag.len();
        }
        let is_kept = if at < flag_end {
            true
        } else if is_hidden(character) {
            let after = text[end..].chars().next();
            stays(character)
                || (marks < MARKS_MAX && before.is_some_and(|before| is_spelling(before, character, after)))
        } else {
            marks = if is_combining_mark(character) { marks + 1 } else { 0 };
            marks <= MARKS_MAX
        };
        before = is_kept.then_some(character);
        if !is_kept {
            shown.push_str(&text[copied..at]);
            shown.extend(character.escape_default());
            copied = end;
        }
    }
    if copied == 0 { Cow::Borrowed(text) } else { Cow::Owned(shown + &text[copied..]) }
}

/// Checks whether a hidden character is a joiner that belongs to the spelling of a word or an emoji.
fn is_spelling(before: char, hidden: char, after: Option<char>) -> bool {
    let is_in_word = is_virama(before) || (is_joining(before) && after.is_some_and(is_joining));
    let is_in_emoji = (before == '\u{fe0f}' || is_pictograph(before)) && after.is_some_and(is_pictograph);
    match hidden {
        '\u{200c}' => is_in_word,
        '\u{200d}' => is_in_word || is_in_emoji,
        _ => false,
    }
}

/// Checks whether a character is a letter or mark of the Arabic script or an Indic one. Digits are not.
const fn is_joining(character: char) -> bool {
    match character {
        '\u{620}'..='\u{65f}' | '\u{66e}'..='\u{6d3}' | '\u{6d5}' | '\u{750}'..='\u{77f}' => true,
        // The Indic blocks have the same layout, in which punctuation and digits follow the letters.
        '\u{900}'..='\u{dff}' => character as u32 % 0x80 < 0x64,
        _ => false,
    }
}

/// Checks whether a character is an Indic virama, the mark that removes a consonant's vowel. It is at offset 0x4d of
/// each script's block, except in Sinhala. A joiner after it selects a letter's form, even at the end of a word.
const fn is_virama(character: char) -> bool {
    matches!((character, character as u32 % 0x80), ('\u{900}'..='\u{d7f}', 0x4d) | ('\u{dca}', _))
}

const fn is_pictograph(character: char) -> bool {
    matches!(character,
        '\u{2194}' | '\u{2195}' | '\u{2600}'..='\u{27bf}' | '\u{2b1b}' | '\u{1f300}'..='\u{1faff}')
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_the_same_however_it_was_saved() {
        let text = "{\"name\": \"Zürich 🏦\"}\r\n";
        let with_mark = format!("\u{feff}{text}");
        let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
        let saved: [Vec<u8>; 4] = [
            text.into(),
            with_mark.clone().into(),
            utf16(&with_mark, u16::to_le_bytes),
            utf16(&with_mark, u16::to_be_bytes),
        ];
        for bytes in saved {
            assert_eq!(read(bytes.clone()).as_deref(), Ok(text), "{bytes:x?}");
        }
        assert_eq!(read(Vec::new()).as_deref(), Ok(""));
    }

    #[test]
    fn what_is_no_text_is_named() {
        assert_eq!(
            read(b"name = \"a\"\nbank = \"Z\xfcrich\"".to_vec()),
            Err(TextError::CodePage { line: 2 })
        );
        assert_eq!(read(b"\xff\xfe{\0}".to_vec()), Err(TextError::Utf16));
        assert_eq!(read(b"\xff\xfe\0\0{\0\0\0".to_vec()), Err(TextError::ZeroByte));
        assert_eq!(read(b"{\0\xfc\0}\0".to_vec()), Err(TextError::ZeroByte));
    }

    #[test]
    fn a_source_is_read_up_to_a_length() {
        assert_eq!(read_from(&b"four"[..], 4).unwrap(), "four");
        let error = read_from(&b"fives"[..], 4).unwrap_err();
        assert!(error.to_string().contains("the 4 bytes"), "{error}");
    }

    #[test]
    fn what_is_hidden_is_written_out_and_letters_stay() {
        for plain in ["Zürich \"A\" 'b' \\ 山田　太郎 e\u{301} 🏦", "בנק", ""] {
            assert!(matches!(shown(plain), Cow::Borrowed(same) if same == plain));
        }
        assert_eq!(shown("a\u{200b}b\u{202e}c\x1b[2K\r\n"), r"a\u{200b}b\u{202e}c\u{1b}[2K\r\n");
        assert_eq!(shown_lines("a\nb\tc\r"), "a\nb\tc\\r");
    }

    /// The explorer's page that verifies files has the same rule in JavaScript, and its test reads the same cases.
    #[test]
    fn spelling_stays_and_disguises_are_escaped() {
        let cases: serde_json::Value =
            serde_json::from_str(include_str!("../../../tests/vectors/shown_text.json")).unwrap();
        for case in cases.as_array().unwrap() {
            let text = case["text"].as_str().unwrap();
            let expected = case["shown"].as_str().unwrap_or(text);
            assert_eq!(shown(text), expected, "{}", case["name"]);
            assert_eq!(shown(expected), expected, "{} is escaped twice", case["name"]);
        }
    }
}
