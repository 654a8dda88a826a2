//! Formats validators, names and durations for health reports.

use quorate_ledger::Tip;
use quorate_types::ValidatorIndex;
use quorate_types::text::shown;

/// Returns a validator's index and name.
pub(super) fn named(tip: &Tip, index: ValidatorIndex) -> String {
    let name = tip.validators.get(index).map_or_else(String::new, |seat| format!(" ({})", shown(&seat.name)));
    format!("validator {index}{name}")
}

/// Returns a validator's name for use in a shell command. Operators choose their own names, so anything
/// unusual becomes a placeholder.
pub(super) fn argument(name: &str) -> &str {
    let plain = name.starts_with(char::is_alphanumeric)
        && name.chars().all(|c| c.is_alphanumeric() || "-_.".contains(c));
    if plain { name } else { "NAME" }
}

/// Formats a duration in whole milliseconds, seconds, minutes, hours or days, rounded down.
pub(super) fn span(ms: u64) -> String {
    if ms < 1_000 { format!("{ms} ms") } else { quorate_rpc_types::recovery::span(ms) }
}
