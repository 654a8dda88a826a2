//! Turns the bytes of a payment file into text.

use encoding_rs::{UTF_8, WINDOWS_1252};
use std::str::FromStr;

/// The first bytes of the formats that people mistake for a payment file.
const OTHER_FORMATS: [(&[u8], &str); 3] = [
    (b"\xd0\xcf\x11\xe0", "an old Excel workbook (.xls), or has a password"),
    (b"%PDF", "a PDF document"),
    (b"\x1f\x8b", "compressed"),
];
const SAVE_AGAIN: &str = "Save the payments as .xlsx, .ods or CSV";
const ZERO_BYTES: &str = "the file has zero bytes, so it is damaged, is not text or is UTF-16 without a byte order mark. Save it \
    as CSV UTF-8, or name its encoding, such as --encoding utf-16le";
const ISO_20022: &str = "the file is an ISO 20022 message such as pain.001, which names bank accounts instead of this chain's \
    addresses. Export the same payment run as .xlsx or CSV, with the columns to (the payee's quorate1… address), amount \
    (InstdAmt), currency (Ccy), reference (EndToEndId) and memo (Ustrd). Do not also send the message to a bank";

/// A text encoding, named by a label of the WHATWG Encoding Standard such as `windows-1252` or `macintosh`.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Encoding(&'static encoding_rs::Encoding);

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
    /// Whether the text has U+FFFD in place of bytes that are invalid in its encoding.
    pub(super) has_invalid_bytes: bool,
}

/// Decodes a file by its byte order mark, or else with `encoding`, or else as UTF-8.
pub(super) fn decode(bytes: &[u8], encoding: Option<Encoding>) -> Result<Decoded, String> {
    if let Some((_, format)) = OTHER_FORMATS.iter().find(|(start, _)| bytes.starts_with(start)) {
        return Err(format!("the file is {format}. {SAVE_AGAIN}"));
    }
    let (text, _, has_invalid_bytes) = encoding.map_or(UTF_8, |named| named.0).decode(bytes);
    if text.contains('\0') {
        return Err(ZERO_BYTES.to_owned());
    }
    if text.trim_start().starts_with('<') && text.contains("urn:iso:std:iso:20022") {
        return Err(ISO_20022.to_owned());
    }
    if text.starts_with("<?xml") {
        return Err(format!("the file is an XML document. {SAVE_AGAIN}"));
    }
    // A program that converts line breaks twice writes `\r\r\n`.
    let text = text.replace("\r\r\n", "\n").replace("\r\n", "\n").replace('\r', "\n");
    Ok(Decoded { text, has_invalid_bytes })
}

/// Checks whether a program has lost characters of a text, or has read its UTF-8 as Windows-1252, as in `MÃ¤rz`.
pub(super) fn is_garbled(text: &str) -> bool {
    if text.is_ascii() {
        return false;
    }
    let (bytes, _, is_lossy) = WINDOWS_1252.encode(text);
    text.contains(char::REPLACEMENT_CHARACTER) || (!is_lossy && str::from_utf8(&bytes).is_ok())
}
