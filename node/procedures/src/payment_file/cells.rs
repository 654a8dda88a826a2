//! Reads addresses, references and memos, and detects the damage that spreadsheets do to them.
//!
//! A reference that changes between two runs would be paid twice. So a reference is rejected both if a spreadsheet has
//! changed it, and if one would change it without a trace.

use super::decoding::{is_garbled, survives_a_guess};
use super::header::plain;
use crate::links::AccountArg;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_types::AccountId;
use quorate_types::codec::Bytes;
use quorate_types::instruction::MEMO_BYTES_MAX;
use unicode_normalization::UnicodeNormalization;

/// The number of characters of a cell that a message quotes.
const QUOTED_CHARACTERS: usize = 80;
/// The number of digits that a spreadsheet keeps of a number.
const EXACT_DIGITS: usize = 15;
/// The short names of months in English, German and French, without accents.
const MONTHS: &str = "jan janv feb fevr mar mrz marz mars apr avr may mai jun juni juin jul juli juil aug aout sep sept oct okt nov dec dez";
const NAME_THE_ENCODING: &str = "The file is not Unicode, so its letters are uncertain. Save it as CSV UTF-8, or name its \
                                 encoding, such as --encoding windows-1252";

/// Quotes the start of a cell for a message.
pub(super) fn excerpt(cell: &str) -> String {
    let start: String = cell.chars().take(QUOTED_CHARACTERS).collect();
    format!("{start:?}{}", if start.len() < cell.len() { "…" } else { "" })
}

fn are_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Checks whether a cell has a form such as `1.23E+11`.
pub(super) fn is_scientific(cell: &str) -> bool {
    cell.split_once(['e', 'E']).is_some_and(|(digits, exponent)| {
        are_digits(&digits.replacen(['.', ','], "", 1)) && are_digits(exponent.trim_start_matches(['+', '-']))
    })
}

/// Checks whether a cell has a form such as `01.02.2027`, `2027-02-01`, `1-Feb` or `Feb 27`.
fn is_date(cell: &str) -> bool {
    let parts: Vec<_> = cell.split(['.', '/', '-', ' ']).filter(|part| !part.is_empty()).take(4).collect();
    let is_month = |part: &str| MONTHS.split(' ').any(|month| month == plain(part));
    let is_year = |part: &str| part.len() == 4 && part >= "1900";
    let is_number = |part: &str| are_digits(part) && (part.len() <= 2 || is_year(part));
    let months = parts.iter().filter(|part| is_month(part)).count();
    let numbers = parts.iter().filter(|part| is_number(part)).count();
    let years = parts.iter().filter(|part| is_number(part) && is_year(part)).count();
    months + numbers == parts.len() && years <= 1 && matches!((months, numbers), (1, 1 | 2) | (0, 3))
}

/// Checks whether a cell has the result of a failed formula, such as `#REF!` or `#N/A`.
pub(super) fn is_formula_error(cell: &str) -> bool {
    matches!(cell, "#N/A" | "#NV")
        || (cell.starts_with('#') && cell.ends_with(['!', '?', '#']))
        || cell.strip_prefix("Err:").is_some_and(are_digits)
}

/// The recipient of a payment.
#[derive(Clone, Copy)]
pub(super) struct Payee {
    pub(super) account: AccountId,
    /// Whether the address was written in a form that reveals typing errors.
    pub(super) has_checksum: bool,
}

pub(super) fn payee(cell: &str) -> Result<Payee, String> {
    let fail = |cause: &str| Err(format!("the address {} {cause}", excerpt(cell)));
    match cell.parse() {
        Ok(AccountArg::Id(account)) => {
            let has_checksum = match cell.strip_prefix("0x") {
                Some(digits) => digits.contains(char::is_uppercase) && digits.contains(char::is_lowercase),
                None => cell.len() != 64,
            };
            Ok(Payee { account, has_checksum })
        }
        Ok(AccountArg::Reserved(_)) => fail("is an alias for contracts. Use the account's quorate1… address"),
        Err(_) if cell.is_empty() => Err("the address is missing".to_owned()),
        Err(_) if is_scientific(cell) || are_digits(cell) => fail(
            "is a number. If a spreadsheet has converted it, format the column as text and enter it again",
        ),
        Err(_) if cell.starts_with("0x") || cell.to_lowercase().starts_with("quorate1") => {
            fail("has a typing error, is incomplete or is not an account's. Copy it again from its source")
        }
        Err(_) => fail("is not quorate1…, a wallet's 0x… or 64 lower-case hex digits"),
    }
}

/// Returns the way in which a spreadsheet has changed a reference, or would change it.
fn spreadsheet_damage(cell: &str) -> Option<&'static str> {
    let is_numeric = |sign: char| sign.is_ascii_digit() || ".,' ".contains(sign);
    if is_scientific(cell) {
        Some("is a number in scientific notation, which drops digits")
    } else if are_digits(cell) && cell.starts_with('0') {
        Some("is a number, so a spreadsheet drops its leading zeros")
    } else if are_digits(cell) && cell.len() > EXACT_DIGITS {
        Some("is a long number, which a spreadsheet rounds")
    } else if is_date(cell) {
        Some("looks like a date, which a spreadsheet rewrites")
    } else if cell.chars().all(is_numeric) && !are_digits(cell) {
        Some("is a formatted number, which a spreadsheet rewrites")
    } else if cell.starts_with(['\'', '=', '+', '-', '@']) {
        Some("starts with a sign that a spreadsheet removes or takes for a formula")
    } else {
        None
    }
}

pub(super) fn reference(cell: &str, is_encoding_guessed: bool) -> Result<IdempotencyKey, String> {
    let fail = |cause: &str| Err(format!("the reference {} {cause}", excerpt(cell)));
    if cell.is_empty() {
        return Err("the reference is missing".to_owned());
    }
    if let Some(damage) = spreadsheet_damage(cell) {
        return fail(&format!(
            "{damage}. A changed reference would be paid again. Put letters before it, such as INV-"
        ));
    }
    if is_formula_error(cell) {
        return fail("is the error of a formula");
    }
    // A program writes a question mark for a letter that the file's encoding lacks.
    if cell.contains('?') || is_garbled(cell) {
        return fail("has characters that a wrong encoding has replaced. Save the original as CSV UTF-8");
    }
    if is_encoding_guessed && !cell.is_ascii() {
        return fail(&format!("may be misread. {NAME_THE_ENCODING}"));
    }
    if cell.contains(|sign: char| sign.is_whitespace() && sign != ' ') {
        return fail("has a line break, a tab or a special space. Use an ordinary space");
    }
    if !cell.nfc().eq(cell.nfkc()) {
        return fail(
            "has a variant of an ordinary character, such as a full-width digit. Type the ordinary one",
        );
    }
    cell.nfc().collect::<String>().parse().or_else(|cause| fail(&format!("is invalid: {cause}")))
}

pub(super) fn memo(cell: &str, is_encoding_guessed: bool) -> Result<Bytes<MEMO_BYTES_MAX>, String> {
    let fail = |cause: &str| Err(format!("the memo {} {cause}", excerpt(cell)));
    if is_garbled(cell) {
        return fail("has characters that a wrong encoding has replaced. Save the original as CSV UTF-8");
    }
    if is_encoding_guessed && !survives_a_guess(cell) {
        return fail(&format!("may be misread. {NAME_THE_ENCODING}"));
    }
    let text: String = cell.nfc().collect();
    let length = text.len();
    Bytes::new(text.into_bytes())
        .or_else(|_| fail(&format!("has {length} bytes. Shorten it to {MEMO_BYTES_MAX}")))
}
