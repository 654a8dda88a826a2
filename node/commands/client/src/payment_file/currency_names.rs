//! Finds the signs, codes and names of currencies in a payment file's free text, such as a title or a note. A text *announces* a
//! currency if it has a form such as `in USD`. Each word list is a string in which spaces separate the words.

use super::column_names::Role;
use super::text::is_listed;
use super::words::Words;

/// The currencies that spreadsheets recognise: each sign, the codes for which it can stand, and its names in the singular.
const USUAL: [(&str, &[&str], &str); 6] = [
    ("€", &["EUR"], "euro"),
    ("£", &["GBP"], "pound sterling"),
    ("₹", &["INR"], "rupee"),
    ("Fr.", &["CHF"], "franc franken"),
    ("$", &["USD", "AUD", "CAD", "HKD", "NZD", "SGD"], "dollar"),
    ("¥", &["JPY", "CNY"], "yen yuan"),
];
/// The codes of further currencies. None is also a word or a usual abbreviation, so in capitals they count anywhere in a text.
const CODES: &str = "AED ARS BDT BGN BHD BRL BTC CLP CZK DKK EGP EURC GHS HRK HUF IDR ILS ISK JOD KES KRW KWD KZT LKR MXN MYR \
    NGN NOK OMR PKR PLN QAR RMB RSD RUB SEK THB TND TWD TZS UAH UGX USDC USDT UYU VND XAF XOF ZAR";
/// The currency codes that are also words, names or abbreviations. They count only where the text announces a currency.
const WORDLIKE_CODES: &str = "ALL AMD BAM BOB COP DOP ETH GEL MAD PEN PHP RON SAR TRY";
/// The words next to which a name such as `dollar` means the currency, as in `Dollar payroll`.
const PAYMENT_WORDS: &str = "payroll payment payments salaries wages amounts invoices run";
/// The words before which a code does not mean a currency, as in `CAD department`.
const TEAM_WORDS: &str = "department dept team abteilung";

/// Returns the codes for which a sign can stand.
pub(super) fn symbols_of(sign: &str) -> &'static [&'static str] {
    USUAL.iter().find(|(known, ..)| *known == sign).map_or(&[], |(_, symbols, _)| symbols)
}

/// Checks whether a text is the sign or the symbol of a usual currency, which spreadsheets recognise.
pub(super) fn is_usual_currency(text: &str) -> bool {
    !symbols_of(text).is_empty()
        || USUAL.iter().flat_map(|(_, symbols, _)| *symbols).any(|one| one.eq_ignore_ascii_case(text))
}

pub(super) fn is_known_currency(text: &str) -> bool {
    is_usual_currency(text) || is_listed(CODES, text)
}

/// Checks whether a text is a usual currency, or has the form of a symbol such as `PLN` or `USDC`.
pub(super) fn is_like_currency(text: &str) -> bool {
    is_usual_currency(text)
        || (matches!(text.len(), 3 | 4) && text.bytes().all(|byte| byte.is_ascii_uppercase()))
}

/// Checks whether the word at `index` follows a label such as `Currency`.
pub(super) fn is_labelled(words: &Words, index: usize) -> bool {
    words.follows(index, Role::Asset.names())
}

/// Checks whether a word stands where a currency would, as in `in USD`, `Currency: USD` and `Payroll (USD)`.
pub(super) fn is_announced(words: &Words, index: usize) -> bool {
    let is_in_brackets =
        words.gap(index).ends_with(['(', '[']) && words.gap(index + 1).starts_with([')', ']']);
    is_in_brackets || words.follows(index, "in en us swiss schweizer") || is_labelled(words, index)
}

/// Returns the sign or the code of the known currency that the word at `index` names. A name in the singular needs some context,
/// because it can be part of a company's name.
pub(super) fn currency_at<'a>(words: &Words<'a>, index: usize) -> Option<&'a str> {
    let word = words.plain(index);
    let next = words.plain(index + 1);
    let singular = word.strip_suffix('s').unwrap_or(word);
    if let Some((sign, ..)) = USUAL.iter().find(|(.., names)| is_listed(names, singular)) {
        let is_about_payments = words.follows(index, PAYMENT_WORDS) || is_listed(PAYMENT_WORDS, next);
        return (singular != word || is_about_payments || is_announced(words, index)).then_some(sign);
    }
    let written = words.written(index);
    let is_doubtful_code =
        is_listed(WORDLIKE_CODES, written) || is_listed(CODES, &written.to_ascii_uppercase());
    let is_code = is_known_currency(written) || (is_doubtful_code && is_announced(words, index));
    (is_code && !is_listed(TEAM_WORDS, next)).then_some(written)
}
