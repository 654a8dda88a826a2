//! Compares the titles above the header, and the name of a workbook's sheet, with the payments.
//!
//! A title is free text. It counts only where it names a currency, a scale, an execution date or a reason not to pay.

use super::assets::{Currencies, Currency, is_usual_currency};
use super::dates::{self, Day, names_execution_date};
use super::file::{PaymentFile, Problem};
use super::marks::{PHRASE_WORDS, SCALE_WORDS, is_stop_word};
use super::text::{excerpt, is_listed, plain};
use crate::error::Error;
use std::collections::BTreeSet;

/// The codes of currencies that are no words or usual abbreviations, besides those of [`is_usual_currency`].
const CODES: &str = "AED ARS BDT BGN BHD BRL BTC CLP CZK DKK EGP EURC GHS HUF IDR ILS ISK JOD KES KRW KWD KZT LKR MXN MYR NGN \
    NOK OMR PKR PLN QAR RMB RSD RUB SEK THB TND TWD TZS UAH UGX USDC USDT UYU VND XAF XOF ZAR";
/// The codes that name a currency only after a word such as `in`.
const WORDLIKE_CODES: &str = "ALL AMD BAM BOB COP DOP ETH GEL MAD PEN PHP RON SAR TRY";
/// The names of currencies, with their signs. The singular counts only after a word such as `in`.
const NAMES: [(&str, &str, &str); 6] = [
    ("euro", "euros", "€"),
    ("dollar", "dollars", "$"),
    ("pound", "pounds", "£"),
    ("franken", "francs", "Fr."),
    ("rupee", "rupees", "₹"),
    ("yuan", "yen", "¥"),
];
/// The words after which a title names its currency.
const CURRENCY_LABELS: &str = "currency ccy wahrung waehrung devise monnaie";
/// The words that give a scale only next to a currency or after a word such as `in`.
const WEAK_SCALE_WORDS: &str =
    "thousand tausend million billion cent pence rappen k t m mn bn 000 1000 x1000";

/// The text of a row above the header, or the name of a sheet.
pub(super) struct Title {
    pub(super) row: Option<usize>,
    pub(super) cells: Vec<String>,
}

/// A word, a number or a currency sign of a title.
struct Word<'a> {
    written: &'a str,
    plain: String,
    /// Whether a label before the word, as in `Currency: USD`, says that it is a currency.
    is_labelled: bool,
    /// Whether the word follows one such as `in`.
    is_introduced: bool,
}

impl PaymentFile {
    /// Adds a problem for each title that contradicts the payments.
    pub(super) fn check_titles(
        &mut self,
        titles: &[Title],
        currencies: &mut Currencies,
        today: Day,
    ) -> Result<(), Error> {
        let paid = self.currencies();
        let mut named = BTreeSet::new();
        let mut naming_title = None;
        for title in titles {
            let text = title.text();
            let words = words(&text);
            let mut names = Vec::new();
            for word in &words {
                names.extend(word.currency(&paid, currencies)?);
            }
            let is_unpaid = |name: &&&str| !paid.is_empty() && !paid.iter().any(|asset| asset.has_name(name));
            let cause = if has_scale(&words) {
                Some(
                    "gives a scale, but amounts count whole coins. Write them out in full, and correct it"
                        .to_owned(),
                )
            } else if phrases(&words).any(|phrase| is_stop_word(&phrase) && phrase != "debit") {
                Some("says that these are no payments to make. If they are, correct it".to_owned())
            } else if let Some(name) = names.iter().find(is_unpaid) {
                Some(format!(
                    "names the currency {name}, but the file pays {}. Correct it or the asset",
                    symbols(&paid)
                ))
            } else {
                execution_date(&text)
                    .and_then(|date| dates::objection(date, today))
                    .map(|cause| format!("says that {cause}"))
            };
            if let Some(cause) = cause {
                self.problems.push(title.problem(&cause));
            } else if !names.is_empty() {
                naming_title = Some(title);
                named.extend(names.into_iter().map(str::to_owned));
            }
        }
        let unnamed = paid.iter().find(|asset| !named.iter().any(|name| asset.has_name(name)));
        if let Some((title, asset)) = naming_title.zip(unnamed) {
            let cause = format!("names a currency, but the file also pays {}. Correct it", asset.unit.symbol);
            self.problems.push(title.problem(&cause));
        }
        Ok(())
    }
}

impl Title {
    fn text(&self) -> String {
        let cells = self.cells.iter().map(String::as_str).filter(|cell| !cell.is_empty());
        cells.collect::<Vec<_>>().join(": ")
    }

    fn problem(&self, cause: &str) -> Problem {
        let place = if self.row.is_some() { "title" } else { "sheet's name" };
        Problem { row: self.row, message: format!("the {place} {} {cause}", excerpt(&self.text())) }
    }
}

impl<'a> Word<'a> {
    /// Returns the sign or the symbol of the currency that the word names.
    fn currency(&self, paid: &[Currency], currencies: &mut Currencies) -> Result<Option<&'a str>, Error> {
        let is_name = |(singular, plural, _): &&(&str, &str, &str)| {
            self.plain == *plural || (self.plain == *singular && (self.is_introduced || self.is_labelled))
        };
        if let Some((.., sign)) = NAMES.iter().find(is_name) {
            return Ok(Some(sign));
        }
        let is_symbol = self.written.len() > 2 && self.written.bytes().all(|byte| byte.is_ascii_uppercase());
        let is_currency = self.is_known_currency()
            || (self.is_labelled && (is_symbol || paid.iter().any(|asset| asset.has_name(self.written))))
            || (self.is_introduced && is_listed(WORDLIKE_CODES, self.written))
            || (self.is_introduced && is_symbol && currencies.look_up(self.written)?.is_ok());
        Ok(is_currency.then_some(self.written))
    }

    fn is_known_currency(&self) -> bool {
        is_usual_currency(self.written) || is_listed(CODES, self.written)
    }
}

/// Splits a text into words. A number keeps its separators, and a currency sign is a word of its own.
fn words(text: &str) -> Vec<Word<'_>> {
    let is_sign = |sign: char| "€£₹$¥".contains(sign);
    let is_inner = |position: usize, sign: char| {
        ".,'’ ".contains(sign)
            && text[..position].ends_with(char::is_numeric)
            && text[position + sign.len_utf8()..].starts_with("000")
    };
    let mut parts = Vec::new();
    let mut start = 0;
    for (position, sign) in text.char_indices() {
        if !sign.is_alphanumeric() && !is_inner(position, sign) {
            parts.push(&text[start..position]);
            start = position + sign.len_utf8();
            parts.extend(is_sign(sign).then_some(&text[position..start]));
        }
    }
    parts.push(&text[start..]);
    let mut words: Vec<Word> = Vec::new();
    for written in parts.into_iter().filter(|part| !part.is_empty()) {
        let before = words.last().map_or("", |word| &word.plain);
        let is_labelled = is_listed(CURRENCY_LABELS, before);
        let is_introduced = is_listed("in en us schweizer", before);
        words.push(Word { written, plain: plain(written), is_labelled, is_introduced });
    }
    words
}

/// Returns each word and each short run of words, without spaces.
fn phrases<'a>(words: &'a [Word]) -> impl Iterator<Item = String> + 'a {
    let runs = (1..=PHRASE_WORDS).flat_map(|length| words.windows(length));
    runs.map(|run| run.iter().map(|word| word.plain.as_str()).collect())
}

fn has_scale(words: &[Word]) -> bool {
    let is_weak = |word: &Word| is_listed(WEAK_SCALE_WORDS, &word.plain);
    // "EUR 1,000" is a sum, and "EUR '000" a scale.
    let is_unit = |word: &Word| is_weak(word) && word.plain != "1000";
    let is_pair = |one: &Word, other: &Word| is_unit(one) && other.is_known_currency();
    phrases(words).any(|phrase| is_listed(SCALE_WORDS, &phrase))
        || words.iter().any(|word| is_weak(word) && (word.is_introduced || word.plain == "x1000"))
        || words.windows(2).any(|pair| is_pair(&pair[0], &pair[1]) || is_pair(&pair[1], &pair[0]))
}

/// Returns the text after a label such as `Execution date`, if it has a digit.
fn execution_date(text: &str) -> Option<&str> {
    let mut ends = text.match_indices([' ', ':']).map(|(position, _)| position);
    let is_label = |end: &usize| {
        let mut label = String::new();
        text[..*end].rsplit([' ', ':']).take(PHRASE_WORDS).any(|word| {
            label.insert_str(0, &plain(word));
            names_execution_date(&label)
        })
    };
    let rest = text[ends.rfind(is_label)?..].trim_start_matches([' ', ':']);
    rest.contains(|sign: char| sign.is_ascii_digit()).then_some(rest)
}

fn symbols(assets: &[Currency]) -> String {
    assets.iter().map(|asset| asset.unit.symbol.as_str()).collect::<Vec<_>>().join(" and ")
}
