//! Turns the bytes of a payment file into text.

use encoding_rs::WINDOWS_1252;
use quorate_types::text::{self, TextError};
use std::str::FromStr;

/// The first bytes of the formats that people mistake for a payment file.
const OTHER_FORMATS: [(&[u8], &str); 3] = [
    (b"\xd0\xcf\x11\xe0", "an old Excel workbook (.xls), or has a password"),
    (b"%PDF", "a PDF document"),
    (b"\x1f\x8b", "compressed"),
];
const SAVE_AGAIN: &str = "Save the payments as .xlsx, .ods or CSV";
const ISO_20022: &str = "the file is an ISO 20022 message such as pain.001, which names bank accounts instead of this chain's \
    addresses. Export the same payment run as .xlsx or CSV, with the columns to (the payee's quorate1… address), amount \
    (InstdAmt), currency (Ccy), reference (EndToEndId) and memo (Ustrd). Do not also send the message to a bank";

/// A text encoding, named by a label of the WHATWG Encoding Standard such as `windows-1252` or `macintosh`.
#[derive(Clone, Copy, Debug)]
pub struct Encoding(&'static encoding_rs::Encoding);

impl FromStr for Encoding {
    type Err = &'static str;

    fn from_str(label: &str) -> Result<Self, Self::Err> {
        let known = encoding_rs::Encoding::for_label_no_replacement(label.as_bytes());
        known.map(Self).ok_or("expected an encoding such as utf-8, windows-1252, windows-1250 or macintosh")
    }
}

/// The text of a file. Every line break is a line feed.
pub(super) struct Decoded {
    pub(super) text: String,
    /// Whether the file is not Unicode, and was read as Windows-1252 because the user named no encoding.
    pub(super) is_guessed: bool,
}

/// Decodes a file. A byte order mark takes precedence over `encoding`.
pub(super) fn decode(bytes: &[u8], encoding: Option<Encoding>) -> Result<Decoded, String> {
    if let Some((_, format)) = OTHER_FORMATS.iter().find(|(start, _)| bytes.starts_with(start)) {
        return Err(format!("the file is {format}. {SAVE_AGAIN}"));
    }
    let has_mark = encoding_rs::Encoding::for_bom(bytes).is_some();
    let (text, is_guessed) = match encoding.filter(|_| !has_mark) {
        Some(Encoding(encoding)) => (decode_as(encoding, bytes)?, false),
        None => match text::read(bytes.to_vec()) {
            Ok(text) => (text, false),
            Err(TextError::CodePage { .. }) if !has_mark => (decode_as(WINDOWS_1252, bytes)?, true),
            Err(error) => return Err(error.to_string()),
        },
    };
    if text.contains('\0') {
        return Err(
            "the file has zero bytes, so it is damaged or is not text. Save it again as CSV".to_owned()
        );
    }
    if text.trim_start().starts_with('<') && text.contains("urn:iso:std:iso:20022") {
        return Err(ISO_20022.to_owned());
    }
    if text.starts_with("<?xml") {
        return Err(format!("the file is an XML document. {SAVE_AGAIN}"));
    }
    // Programs that convert line breaks twice write the first of these.
    let text = text.replace("\r\r\n", "\n").replace("\r\n", "\n").replace('\r', "\n");
    Ok(Decoded { text, is_guessed })
}

fn decode_as(encoding: &'static encoding_rs::Encoding, bytes: &[u8]) -> Result<String, String> {
    let text = encoding.decode_without_bom_handling_and_without_replacement(bytes);
    text.map(String::from)
        .ok_or_else(|| format!("the file is not valid {}. Check --encoding", encoding.name()))
}

/// Checks whether a program has lost characters of a text, or has read its UTF-8 as Windows-1252, as in `MÃ¤rz`.
pub(super) fn is_garbled(text: &str) -> bool {
    if text.is_ascii() {
        return false;
    }
    let (bytes, _, is_lossy) = WINDOWS_1252.encode(text);
    text.contains(char::REPLACEMENT_CHARACTER) || (!is_lossy && str::from_utf8(&bytes).is_ok())
}

/// Checks that a text is the same in the Western and the Central European code page of Windows. The other code pages have
/// signs or rare letters at these bytes.
pub(super) fn survives_a_guess(text: &str) -> bool {
    text.chars().all(|character| character.is_ascii() || "äöüÄÖÜßáâçéëíîóôú€–".contains(character))
}
