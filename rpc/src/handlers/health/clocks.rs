//! Compares this node's clock with those of the validators.

use super::words::{named, span};
use crate::view::NodeStatus;
use quorate_ledger::Tip;
use quorate_types::{TimestampMs, ValidatorIndex};

/// The clock difference above which the health report has a note, in milliseconds. It is half of the default
/// `max_ahead_ms`.
const CLOCK_APART_MS: u64 = 1_000;
/// How long a validator's reported clock reading stays valid, in milliseconds.
pub(super) const STATUS_FRESH_MS: u64 = 5_000;

/// Returns how far each validator's clock is ahead, where the difference exceeds both `CLOCK_APART_MS` and
/// the error of the measurement.
fn clocks(node: &NodeStatus, now: TimestampMs) -> Vec<(ValidatorIndex, i64)> {
    let statuses = node.peers.iter().filter_map(|peer| Some((peer.validator?, peer.said.as_ref()?)));
    let fresh = statuses.filter(|(_, status)| now.0.saturating_sub(status.at_ms.0) <= STATUS_FRESH_MS);
    // The error of a measurement is half of the round trip, converted to milliseconds.
    let apart = fresh.filter(|(_, status)| {
        status.clock_ahead_ms.unsigned_abs() > CLOCK_APART_MS.max(status.round_trip_us / 2_000)
    });
    apart.map(|(index, status)| (index, status.clock_ahead_ms)).collect()
}

/// Returns the offset between this node's clock and the others' if f + 1 validators confirm it, so that at
/// least one of them is honest.
fn own_clock(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Option<i64> {
    let mut apart: Vec<_> = clocks(node, now).into_iter().map(|(_, ahead)| ahead).collect();
    apart.sort_unstable();
    let f = tip.validators.quorum().f();
    let last = apart.len().checked_sub(1)?;
    let ahead = last.checked_sub(f).map(|at| apart[at]).filter(|ahead| *ahead > 0);
    ahead.or_else(|| apart.get(f).copied().filter(|ahead| *ahead < 0))
}

/// Returns a note if this node's own clock is wrong. It gives each validator's offset, because they may differ.
pub(super) fn own_clock_note(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Option<String> {
    let is_behind = own_clock(node, tip, now)? > 0;
    let way = if is_behind { "behind" } else { "ahead of" };
    let mut others = clocks(node, now);
    others.retain(|(_, ahead)| (*ahead > 0) == is_behind);
    others.sort_by_key(|(_, ahead)| ahead.unsigned_abs());

    let offsets: Vec<(String, String)> =
        others.into_iter().map(|(index, ahead)| (span(ahead.unsigned_abs()), named(tip, index))).collect();
    let mut parts = Vec::new();
    for group in offsets.chunk_by(|one, other| one.0 == other.0) {
        let names: Vec<&str> = group.iter().map(|(_, name)| name.as_str()).collect();
        parts.push(format!("{} {way} that of {}", group[0].0, names.join(", ")));
    }
    Some(format!("This node's clock is {}. Synchronise it with NTP.", parts.join(", and ")))
}

/// Returns a note for each clock that differs, if they are too few to show that this node's clock is wrong.
pub(super) fn single_clocks(node: &NodeStatus, tip: &Tip, now: TimestampMs) -> Vec<String> {
    let few = own_clock(node, tip, now).is_none();
    let note = |(index, ahead): (ValidatorIndex, i64)| {
        let way = if ahead > 0 { "ahead of" } else { "behind" };
        let apart = span(ahead.unsigned_abs());
        format!("The clock of {} is {apart} {way} this node's. Synchronise both with NTP.", named(tip, index))
    };
    clocks(node, now).into_iter().filter(|_| few).map(note).collect()
}
