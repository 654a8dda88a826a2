//! Formats hashes, amounts, timestamps and bytes for display, and builds links to other pages.

use maud::{Html, html};
use quorate_ledger::Reader;
use quorate_rpc_types::movements::display_text;
use quorate_types::crypto::KeyKind;
use quorate_types::text::{shown, shown_lines};
use quorate_types::{
    AccountId, Amount, Height, PublicKey, TimestampMs, TransactionId, ValidatorIndex, ValidatorSet,
};

/// The number of digits shown at each end of a shortened hash.
const ENDS: usize = 8;
/// The start of every native address, and the number of digits after it that a shortened address shows.
const ADDRESS_PREFIX: &str = "quorate1";
const ADDRESS_DIGITS: usize = 5;
/// The maximum number of characters shown of a memo or key.
const SHOWN_MAX: usize = 256;

/// Shows the first and last digits of a hash, with the whole hash as a tooltip.
pub(crate) fn short(hash: &str) -> Html {
    html! { code.hash title=(hash) { (shortened(hash)) } }
}

/// Shows a hash in full.
pub(crate) fn full(hash: &str) -> Html {
    html! { code.hash { (hash) } }
}

/// Shows the name of a key, with its kind unless it is an Ed25519 key.
pub(crate) fn signing_key(key: PublicKey) -> Html {
    if let Some(address) = AccountId(key.0).wallet_address() {
        return html! { (full(&address.checksummed())) " (Ethereum key)" };
    }
    let kind = match KeyKind::of(key) {
        KeyKind::P256 => " (P-256 key)",
        KeyKind::Passkey => " (passkey)",
        _ => "",
    };
    html! { (full(&key.to_string())) (kind) }
}

/// Returns both ends of a hash or an address as plain text.
pub(crate) fn shortened(hash: &str) -> String {
    let start = if hash.starts_with(ADDRESS_PREFIX) { ADDRESS_PREFIX.len() + ADDRESS_DIGITS } else { ENDS };
    match (hash.get(..start), hash.len().checked_sub(ENDS).and_then(|from| hash.get(from..))) {
        (Some(head), Some(tail)) if hash.len() > start + ENDS + 1 => format!("{head}…{tail}"),
        _ => hash.to_owned(),
    }
}

pub(crate) fn transaction_link(id: TransactionId) -> Html {
    let id = id.to_string();
    html! { a href={ "/explorer/transactions/" (id) } { (short(&id)) } }
}

pub(crate) fn block_link(height: Height) -> Html {
    html! { a href={ "/explorer/blocks/" (height) } { (height) } }
}

/// Shows the block whose resulting state a value was read from, or genesis for height 0.
pub(crate) fn as_of(height: Height) -> Html {
    match height {
        Height::ZERO => html! { "genesis" },
        height => html! { "block " (block_link(height)) },
    }
}

/// Shows a transaction's `valid_until`.
pub(crate) fn expiry(valid_until: Height) -> Html {
    html! { @if valid_until == Height::ZERO { "no expiry" } @else { "block height " (valid_until) } }
}

/// Shows an amount with its decimals. The stylesheet separates the groups of three digits, so a copied amount has no
/// separators.
pub(crate) fn decimal(amount: Amount, decimals: u8) -> Html {
    grouped(&amount.with_decimals(decimals))
}

/// Shows a decimal number as [`decimal`] does.
pub(crate) fn grouped(text: &str) -> Html {
    let whole = text.find('.').unwrap_or(text.len());
    // The first group has one to three digits, so that the others have exactly three.
    let (first, rest) = text[..whole].split_at((whole + 2) % 3 + 1);
    html! {
        (first)
        @for start in (0..rest.len()).step_by(3) { span.group { (rest[start..start + 3]) } }
        (text[whole..])
    }
}

/// Returns the first `characters` of untrusted text, with its hidden characters escaped.
pub(crate) fn clipped(text: &str, characters: usize) -> String {
    match text.char_indices().nth(characters) {
        Some((end, _)) => format!("{}…", shown(&text[..end])),
        None => shown(text).into_owned(),
    }
}

/// Shows a memo as text, or nothing if it is empty.
pub(crate) fn memo(bytes: &[u8]) -> Html {
    html! { @if !bytes.is_empty() { bdi.memo { (display_text(bytes)) } } }
}

/// Shows a payment's reference, which is its idempotency key.
pub(crate) fn reference(key: &impl ToString) -> Html {
    html! { bdi.reference { (shown(&key.to_string())) } }
}

/// Shows a payment's reference under its memo in a table cell, if it has one.
pub(crate) fn reference_line(key: Option<&impl ToString>) -> Html {
    html! { @if let Some(key) = key { " " small.line { "Reference " (reference(key)) } } }
}

/// Renders a sentence, and formats the text between backticks as code.
pub(crate) fn with_commands(sentence: &str) -> Html {
    html! { @for (place, part) in sentence.split('`').enumerate() { @if place % 2 == 1 { code { (part) } } @else { (part) } } }
}

/// Formats a count with its noun in the singular or plural, such as "1 transaction" or "2 transactions".
pub(crate) fn count(number: usize, one: &str) -> String {
    format!("{number} {one}{}", if number == 1 { "" } else { "s" })
}

/// Shows a time in UTC, to the millisecond.
pub(crate) fn time(at: TimestampMs) -> Html {
    let text = at.utc();
    html! { time datetime=(text.replacen(' ', "T", 1).replace(" UTC", "Z")) { (text) } }
}

/// Formats a time in UTC to the second, as plain text.
pub(crate) fn second(at: TimestampMs) -> String {
    at.utc().split('.').next().unwrap_or_default().to_owned()
}

/// Shows a time in UTC to the second, for tables.
pub(crate) fn moment(at: TimestampMs) -> Html {
    html! { time datetime=(at.utc().replacen(' ', "T", 1).replace(" UTC", "Z")) { (second(at)) } }
}

/// Shows a validator's name if the validator set of its epoch is given, and otherwise its index.
pub(crate) fn validator(index: ValidatorIndex, set: Option<&ValidatorSet>) -> Html {
    match set.and_then(|set| set.get(index)) {
        Some(validator) => html! { span title={ "Validator index " (index) } { (shown(&validator.name)) } },
        None => html! { "validator " (index) },
    }
}

/// Formats bytes as text if they are printable UTF-8, with invisible characters escaped, and otherwise as
/// hex.
pub(crate) fn readable(bytes: &[u8]) -> String {
    let is_unprintable = |character: char| character.is_control() && !matches!(character, '\n' | '\r' | '\t');
    let text = match str::from_utf8(bytes) {
        Ok(text) if !text.contains(is_unprintable) => format!("“{}”", shown_lines(text)),
        _ => format!("0x{}", hex::encode(bytes)),
    };
    if text.chars().count() <= SHOWN_MAX {
        return text;
    }
    text.chars().take(SHOWN_MAX).chain(['…']).collect()
}

/// Returns a note that names the oldest stored block, or `None` if the node has all blocks.
pub(crate) fn oldest_block_note(reader: &Reader) -> Option<String> {
    let first = reader.snapshot_catalog().is_pruned().then(|| reader.first_block())?;
    Some(format!(
        "This node stores only the blocks from height {first} onwards. Use an archive node for older blocks."
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bytes_are_text_only_where_they_can_be_shown() {
        assert_eq!(readable(b"rent <May>"), "“rent <May>”");
        assert_eq!(readable(&[0, 0xff]), "0x00ff");
        assert_eq!(readable(b"{\n\t\"a\": 'b'}\r\n"), "“{\n\t\"a\": 'b'}\\r\n”");
        assert_eq!(readable("a\u{202e}b".as_bytes()), "“a\\u{202e}b”");
        assert_eq!(readable(&[b'x'; 999]).chars().count(), SHOWN_MAX + 1);
    }

    #[test]
    fn hashes_are_shortened_and_kept() {
        let hash = "ab".repeat(32);
        let html = short(&hash).into_string();
        assert!(html.contains("abababab…abababab") && html.contains(&hash));
        assert_eq!(shortened("abc"), "abc");
        assert_eq!(shortened(&format!("quorate1{}", "qp".repeat(29))), "quorate1qpqpq…qpqpqpqp");
    }
}
