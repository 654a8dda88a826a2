//! Reads the addresses, references and memos of a payment file, and detects the damage that spreadsheets do to them.
//!
//! A *reference* is a payment's idempotency key, so a row whose reference changes between two runs would be paid twice. A
//! reference is therefore rejected both if a spreadsheet has changed it, and if one would change it without a trace.

use super::currency_names::is_usual_currency;
use super::decoding::is_garbled;
use super::text::{excerpt, is_listed, plain};
use crate::links::AccountArg;
use quorate_rpc_client::types::idempotency::IdempotencyKey;
use quorate_rpc_client::types::payees::Payee;
use quorate_types::AccountId;
use quorate_types::codec::Bytes;
use quorate_types::instruction::MEMO_BYTES_MAX;
use unicode_normalization::UnicodeNormalization;

/// The number of digits that a spreadsheet keeps of a number.
const EXACT_DIGITS: usize = 15;
/// The months in English, German and French, without accents. Each also stands for its first three or more letters.
const MONTHS: [&str; 12] = [
    "january janvier",
    "february fevrier",
    "march marz mrz mars",
    "april avril",
    "may mai",
    "june juni juin",
    "july juli juillet",
    "august aout",
    "september septembre",
    "october octobre oktober",
    "november novembre",
    "december decembre dezember",
];
/// The words that a spreadsheet takes for truth values, and translates.
const TRUTH_VALUES: [(bool, &str); 2] = [(true, "true wahr vrai"), (false, "false falsch faux")];

fn are_digits(text: &str) -> bool {
    !text.is_empty() && text.bytes().all(|byte| byte.is_ascii_digit())
}

/// Returns the truth value for which a word in lower case stands.
pub(super) fn truth_value(word: &str) -> Option<bool> {
    TRUTH_VALUES.iter().find(|(_, words)| is_listed(words, word)).map(|(value, _)| *value)
}

/// Checks whether a cell has a form such as `1.23E+11`.
pub(super) fn is_scientific(cell: &str) -> bool {
    cell.split_once(['e', 'E']).is_some_and(|(digits, exponent)| {
        are_digits(&digits.replacen(['.', ','], "", 1)) && are_digits(exponent.trim_start_matches(['+', '-']))
    })
}

/// Returns the unbroken runs of one kind of character.
fn runs(cell: &str, is_member: fn(char) -> bool) -> impl Iterator<Item = &str> {
    cell.split(move |c| !is_member(c)).filter(|run| !run.is_empty())
}

/// Returns the number of the month that a word names or abbreviates, from 1 to 12.
pub(super) fn month_number(word: &str) -> Option<u32> {
    let word = plain(word);
    let is_named = |names: &str| word.len() >= 3 && names.split(' ').any(|month| month.starts_with(&word));
    (1..).zip(MONTHS).find_map(|(number, names)| is_named(names).then_some(number))
}

fn is_month(word: &str) -> bool {
    month_number(word).is_some()
}

/// Checks whether a cell has a form such as `01.02.2027`, `2027-02`, `1/2`, `1-Feb` or `MARCH1`.
fn is_date(cell: &str) -> bool {
    let is_year = |number: &str| number.len() == 4 && number >= "1900";
    let numbers: Vec<_> = runs(cell, char::is_numeric).take(4).collect();
    let has_only_date_parts = cell.chars().all(|c| c.is_alphanumeric() || "./-, ".contains(c))
        && runs(cell, char::is_alphabetic).all(is_month)
        && numbers.iter().all(|number| number.len() <= 2 || is_year(number))
        && numbers.iter().filter(|number| is_year(number)).count() <= 1;
    has_only_date_parts
        && match (runs(cell, char::is_alphabetic).count(), numbers.len()) {
            // The pair counts the names of months and the numbers.
            (1, 1 | 2) | (0, 3) => true,
            (0, 2) => numbers.iter().any(|number| matches!(number.parse::<u16>(), Ok(1..=12))),
            _ => false,
        }
}

/// Checks whether a cell has a form such as `2027:17`, `5 PM` or `2027-02-01T10:00`.
fn is_time(cell: &str) -> bool {
    let is_half_day = |word: &str| word.eq_ignore_ascii_case("am") || word.eq_ignore_ascii_case("pm");
    let is_time_word = |word: &str| is_half_day(word) || is_month(word) || matches!(word, "T" | "Z");
    let has_half_day = cell.starts_with(char::is_numeric) && runs(cell, char::is_alphabetic).any(is_half_day);
    (cell.contains(':') || has_half_day) && runs(cell, char::is_alphabetic).all(is_time_word)
}

/// Checks whether a cell has a form such as `1,001`, `5%`, `(5)`, `5-`, `100 1/2` or `CHF 5`.
fn is_formatted_number(cell: &str) -> bool {
    let is_decoration = |c: char| ".,'’ %()+-".contains(c);
    let is_digit = |c: char| c.is_ascii_digit();
    let Some((first, last)) = cell.find(is_digit).zip(cell.rfind(is_digit)) else { return false };
    let mut around = [&cell[..first], &cell[last + 1..]].into_iter();
    let digits = &cell[first..=last];
    let is_inner = |c: char| is_digit(c) || ".,'’ ".contains(c) || (c == '/' && digits.contains(' '));
    !are_digits(cell)
        && (digits.chars().all(is_inner) || is_scientific(digits))
        && around.all(|text| {
            let word = text.trim_matches(is_decoration);
            word.is_empty() || is_usual_currency(word) || is_usual_currency(text.trim())
        })
}

/// Checks whether a cell has the result of a failed formula, such as `#REF!` or `#N/A`.
pub(super) fn is_formula_error(cell: &str) -> bool {
    // `#NV` is the German `#N/A`, and LibreOffice writes errors such as `Err:502`.
    matches!(cell, "#N/A" | "#NV")
        || (cell.starts_with('#') && cell.ends_with(['!', '?', '#']))
        || cell.strip_prefix("Err:").is_some_and(are_digits)
}

/// Checks whether a cell is an address, even a damaged one.
pub(super) fn is_like_address(cell: &str) -> bool {
    cell.starts_with("0x") || cell.to_lowercase().starts_with("quorate1") || cell.parse::<AccountId>().is_ok()
}

pub(super) fn payee(cell: &str) -> Result<Payee, String> {
    let fail = |cause: &str| Err(format!("the address {} {cause}", excerpt(cell)));
    match cell.parse() {
        Ok(AccountArg::Id(account)) => Ok(Payee::written(account, cell)),
        Ok(AccountArg::Reserved(_)) => fail("is an alias for contracts. Use the account's quorate1… address"),
        Err(_) if cell.is_empty() => Err("the address is missing".to_owned()),
        Err(_) if is_scientific(cell) || are_digits(cell) => fail(
            "is a number. If a spreadsheet has converted it, format the column as text and enter it again",
        ),
        Err(_) if is_like_address(cell) => {
            fail("has a typing error, is incomplete or is not an account's. Copy it again from its source")
        }
        Err(_) => fail("is not quorate1…, a wallet's 0x… or 64 lower-case hex digits"),
    }
}

/// Returns the way in which a spreadsheet has changed a reference, or would change it.
fn spreadsheet_damage(cell: &str) -> Option<&'static str> {
    if is_scientific(cell) {
        Some("is a number in scientific notation, which drops digits")
    } else if are_digits(cell) && cell.starts_with('0') {
        Some("is a number, so a spreadsheet drops its leading zeros")
    } else if are_digits(cell) && cell.len() > EXACT_DIGITS {
        Some("is a long number, which a spreadsheet rounds")
    } else if is_date(cell) || is_time(cell) {
        Some("looks like a date or a time, which a spreadsheet rewrites")
    } else if truth_value(&cell.to_ascii_lowercase()).is_some() {
        Some("is a truth value, which a spreadsheet rewrites")
    } else if is_formatted_number(cell) {
        Some("is a formatted number, which a spreadsheet rewrites")
    } else if cell.starts_with(['\'', '=', '+', '-', '@']) {
        Some("starts with a sign that a spreadsheet removes or takes for a formula")
    } else {
        None
    }
}

pub(super) fn reference(cell: &str) -> Result<IdempotencyKey, String> {
    let fail = |cause: &str| Err(format!("the reference {} {cause}", excerpt(cell)));
    if cell.is_empty() {
        return Err("the reference is missing".to_owned());
    }
    let composed: String = cell.nfc().collect();
    if let Some(damage) = spreadsheet_damage(&composed) {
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
    if cell.contains(|c: char| c.is_whitespace() && c != ' ') {
        return fail("has a line break, a tab or a special space. Use an ordinary space");
    }
    if !cell.nfc().eq(cell.nfkc()) {
        return fail(
            "has a variant of an ordinary character, such as a full-width digit. Type the ordinary one",
        );
    }
    composed.parse().or_else(|cause| fail(&format!("is invalid: {cause}")))
}

/// Checks whether a question mark may stand for a letter that the encoding lacks. Such a file can be pure ASCII.
pub(super) fn may_lack_letters(cell: &str, has_invalid_bytes: bool) -> bool {
    cell.split('?').skip(1).any(|after| has_invalid_bytes || after.starts_with(char::is_alphabetic))
}

pub(super) fn memo(cell: &str) -> Result<Bytes<MEMO_BYTES_MAX>, String> {
    let fail = |cause: &str| Err(format!("the memo {} {cause}", excerpt(cell)));
    if is_garbled(cell) {
        return fail("has characters that a wrong encoding has replaced. Save the original as CSV UTF-8");
    }
    let text: String = cell.nfc().collect();
    let length = text.len();
    Bytes::new(text.into_bytes())
        .or_else(|_| fail(&format!("has {length} bytes. Shorten it to {MEMO_BYTES_MAX}")))
}
