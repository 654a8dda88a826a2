//! Turns a workbook's cell into text, and never takes a floating-point rounding error (*noise*) for a digit.
//!
//! A spreadsheet stores a number in binary, and shows it through a format. A number is accepted only if both give the same
//! decimal. Otherwise the cell is marked as *doubtful*, so that it cannot be a part of a payment.

use crate::payment_file::records::Kind;

/// The number of significant digits that a spreadsheet keeps.
const KEPT_DIGITS: usize = 15;
/// The number of significant digits that the rounding errors of formulas do not reach.
const CERTAIN_DIGITS: usize = 12;
/// The number of decimals that the rounding errors of formulas do not reach.
const CERTAIN_DECIMALS: usize = 9;
/// The difference between a stored and a shown number that counts as noise, in units of the last shown digit.
const NOISE: f64 = 1e-6;

const ROUNDED: &str = "has more decimals than it shows. Round it with ROUND, or show all its decimals";
const INEXACT: &str =
    "has more digits than a spreadsheet computes exactly. Round it with ROUND, or enter it as text";
pub(super) const DISGUISED: &str =
    "has a format that shows other digits or text than it holds. Give it a plain format";

/// The content of a cell.
#[derive(Clone, Default)]
pub(super) struct Cell {
    pub(super) text: String,
    /// It is `None` for plain text.
    pub(super) kind: Option<Kind>,
    pub(super) is_struck: bool,
    pub(super) has_formula: bool,
}

/// The way in which a cell shows its number.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(super) struct Appearance {
    /// The text before and after the digits, such as a currency.
    pub(super) affixes: [String; 2],
    /// The number of shown decimals, or `None` if it depends on the value.
    pub(super) decimals: Option<usize>,
    /// Whether the format does more than that, for example by dividing by 1,000.
    pub(super) is_disguised: bool,
}

impl Cell {
    pub(super) fn text(text: &str) -> Self {
        Self { text: text.trim().to_owned(), ..Self::default() }
    }

    /// Creates the cell of a date, whose `text` starts with its ISO form, or of a time.
    pub(super) fn date(text: &str) -> Self {
        Self::text(text).doubtful("is a date or a time. If it is meant as text, enter it as text")
    }

    pub(super) fn error(text: &str) -> Self {
        Self::text(text).doubtful("is the error of a formula")
    }

    pub(super) fn truth_value(value: bool) -> Self {
        Self::text(if value { "TRUE" } else { "FALSE" }).doubtful("is a truth value")
    }

    pub(super) fn number(value: f64, appearance: &Appearance) -> Self {
        if appearance.affixes.iter().any(|affix| affix.contains('%')) {
            let text = format!("{}%", kept(value * 100.0));
            return Self::text(&text).doubtful("is a percentage. Give it a plain format");
        }
        let stored = kept(value);
        let shown = appearance.decimals.map_or(stored, |decimals| round(stored, decimals));
        let noise = appearance.decimals.map_or(0.0, |decimals| NOISE / 10_f64.powf(decimals as f64));
        let is_rounded = (stored - shown).abs() > noise;
        // Rust writes the shortest decimal that has this binary value. Up to 15 digits, that is the one that was entered.
        let digits = if is_rounded { stored } else { shown }.to_string();
        let [before, after] = &appearance.affixes;
        let cell = Self { kind: Some(Kind::Number), ..Self::text(&format!("{before}{digits}{after}")) };
        if appearance.is_disguised {
            cell.doubtful(DISGUISED)
        } else if is_rounded {
            cell.doubtful(ROUNDED)
        } else if !value.is_finite() || !is_certain(&digits) {
            cell.doubtful(INEXACT)
        } else {
            cell
        }
    }

    pub(super) fn doubtful(self, cause: &'static str) -> Self {
        Self { kind: Some(Kind::Doubtful(cause)), ..self }
    }
}

/// Rounds a number to the digits that a spreadsheet keeps.
fn kept(value: f64) -> f64 {
    format!("{value:.*e}", KEPT_DIGITS - 1).parse().unwrap_or(value)
}

fn round(value: f64, decimals: usize) -> f64 {
    format!("{value:.*}", decimals.min(2 * KEPT_DIGITS)).parse().unwrap_or(value)
}

/// Checks that no digit of a decimal can be noise. A number with at most two decimals may have more digits, because a rounding
/// error would have left further decimals.
fn is_certain(digits: &str) -> bool {
    let decimals = digits.split_once('.').map_or(0, |(_, fraction)| fraction.len());
    let significant = digits.trim_start_matches(['-', '0', '.']).bytes().filter(u8::is_ascii_digit).count();
    // A spreadsheet cuts a longer number to 15 digits when it is entered, so the 15th is never known to be the last.
    let limit = if decimals <= 2 { KEPT_DIGITS - 1 } else { CERTAIN_DIGITS };
    decimals <= CERTAIN_DECIMALS && significant <= limit
}

impl Appearance {
    /// Derives the appearance of a number from the text that its cell shows, in any locale.
    pub(super) fn of_text(value: f64, text: &str) -> Self {
        let is_digit = |c: char| c.is_ascii_digit();
        let Some((first, last)) = text.find(is_digit).zip(text.rfind(is_digit)) else {
            return Self { is_disguised: true, ..Self::default() };
        };
        let shown: String = text.chars().filter(|c| is_digit(*c)).collect();
        let whole_digits = format!("{:.0}", (value.abs() + NOISE).floor()).len();
        let decimals = shown.len().saturating_sub(whole_digits).min(2 * KEPT_DIGITS);
        let expected = format!("{:.decimals$}", value.abs()).replace('.', "");
        let before = if value < 0.0 { text[..first].replace('-', "") } else { text[..first].to_owned() };
        // The shown digits may differ from the value by one in the last place, because a tie can be rounded either way.
        // `Cell::number` rejects such a number anyway, for its hidden decimal. The factor 1e-14 allows for the precision of `f64`.
        let is_disguised = shown
            .parse::<f64>()
            .ok()
            .zip(expected.parse::<f64>().ok())
            .is_none_or(|(shown, expected)| (shown - expected).abs() > 1.0 + expected * 1e-14);
        Self { affixes: [before, text[last + 1..].to_owned()], decimals: Some(decimals), is_disguised }
    }
}
