//! The 256-bit arithmetic that converting integers and computing storage slots need.

use quorate_types::Word;

/// Adds modulo 2²⁵⁶, as the EVM does.
pub(crate) fn add(mut word: Word, other: Word) -> Word {
    let mut carry = 0;
    for (byte, other) in word.0.iter_mut().zip(other.0).rev() {
        [carry, *byte] = (u16::from(*byte) + u16::from(other) + u16::from(carry)).to_be_bytes();
    }
    word
}

/// Returns the two's complement.
pub(crate) fn negate(word: Word) -> Word {
    add(Word(word.0.map(|byte| !byte)), Word::from(1))
}

/// Appends a digit, or returns `None` on overflow.
fn push_digit(mut word: Word, radix: u8, digit: u8) -> Option<Word> {
    let mut carry = digit;
    for byte in word.0.iter_mut().rev() {
        [carry, *byte] = (u16::from(*byte) * u16::from(radix) + u16::from(carry)).to_be_bytes();
    }
    (carry == 0).then_some(word)
}

fn digits(text: &str, radix: u8) -> Option<Word> {
    let start = (!text.is_empty()).then_some(Word::ZERO)?;
    text.chars().try_fold(start, |word, digit| {
        push_digit(word, radix, u8::try_from(digit.to_digit(radix.into())?).ok()?)
    })
}

/// Parses a whole number without a sign: `255`, `0xff`, `25e18` or `2.5e18`.
pub(crate) fn parse(text: &str) -> Option<Word> {
    if let Some(hexadecimal) = text.strip_prefix("0x") {
        return digits(hexadecimal, 16);
    }
    let Some((mantissa, exponent)) = text.split_once('e') else { return digits(text, 10) };
    let (whole, fraction) = mantissa.split_once('.').unwrap_or((mantissa, ""));
    let zeros = usize::from(exponent.parse::<u8>().ok()?).checked_sub(fraction.len())?;
    (0..zeros).try_fold(digits(&[whole, fraction].concat(), 10)?, |word, _| push_digit(word, 10, 0))
}

/// Converts an EVM word that holds a length or an offset, or returns `None` if it is too large.
pub(crate) fn to_usize(word: Word) -> Option<usize> {
    usize::try_from(word.to_u128()?).ok()
}
