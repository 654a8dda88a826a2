//! Decoding of text files, and safe display of untrusted text.

use std::borrow::Cow;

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
    /// The file is UTF-32, which is not supported.
    #[error("the file is UTF-32, which is not supported. Save it as UTF-8")]
    Utf32,
}

/// Decodes the bytes of a UTF-8 or UTF-16 file, and removes any byte order mark.
///
/// # Errors
/// Fails if the bytes have another encoding or contain an invalid character.
pub fn read(bytes: Vec<u8>) -> Result<String, TextError> {
    match *bytes.as_slice() {
        [0xff, 0xfe, 0, 0, ..] | [0, 0, 0xfe, 0xff, ..] => Err(TextError::Utf32),
        [0xff, 0xfe, ref units @ ..] => utf16(units, u16::from_le_bytes),
        [0xfe, 0xff, ref units @ ..] => utf16(units, u16::from_be_bytes),
        // Without a byte order mark, detect UTF-16 from the first character, which is ASCII in all our files.
        [1..=u8::MAX, 0, 1..=u8::MAX, ..] => utf16(&bytes, u16::from_le_bytes),
        [0, 1..=u8::MAX, 0, ..] => utf16(&bytes, u16::from_be_bytes),
        _ => utf8(bytes),
    }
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

fn utf16(bytes: &[u8], unit: fn([u8; 2]) -> u16) -> Result<String, TextError> {
    let (units, rest) = bytes.as_chunks::<2>();
    let text = char::decode_utf16(units.iter().map(|pair| unit(*pair))).collect::<Result<String, _>>();
    text.ok().filter(|_| rest.is_empty()).ok_or(TextError::Utf16)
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
        | '\u{1d173}'..='\u{1d17a}' | '\u{e0000}'..='\u{e0fff}')
}

/// Escapes the [hidden characters](is_hidden) in untrusted text, so that it can be displayed safely on one
/// line.
#[must_use]
pub fn shown(text: &str) -> Cow<'_, str> {
    shown_but(text, |_| false)
}

/// Escapes untrusted text as [`shown`] does, but keeps line feeds and tabs.
#[must_use]
pub fn shown_lines(text: &str) -> Cow<'_, str> {
    shown_but(text, |character| matches!(character, '\n' | '\t'))
}

fn shown_but(text: &str, stays: fn(char) -> bool) -> Cow<'_, str> {
    let is_harmful = |character: char| is_hidden(character) && !stays(character);
    if !text.contains(is_harmful) {
        return Cow::Borrowed(text);
    }
    let mut shown = String::with_capacity(text.len() + 8);
    for character in text.chars() {
        if is_harmful(character) {
            shown.extend(character.escape_default());
        } else {
            shown.push(character);
        }
    }
    Cow::Owned(shown)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_text_is_the_same_however_it_was_saved() {
        let text = "{\"name\": \"Zürich 🏦\"}\r\n";
        let with_mark = format!("\u{feff}{text}");
        let utf16 = |text: &str, bytes: fn(u16) -> [u8; 2]| text.encode_utf16().flat_map(bytes).collect();
        let saved: [Vec<u8>; 6] = [
            text.into(),
            with_mark.clone().into(),
            utf16(&with_mark, u16::to_le_bytes),
            utf16(&with_mark, u16::to_be_bytes),
            utf16(text, u16::to_le_bytes),
            utf16(text, u16::to_be_bytes),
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
        assert_eq!(read(b"\xff\xfe\0\0{\0\0\0".to_vec()), Err(TextError::Utf32));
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
}
