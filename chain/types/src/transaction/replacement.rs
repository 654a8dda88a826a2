//! The step by which a sender asks mempools to replace its pending transaction with the same nonce.
//!
//! The step is a `require_height_below` with a height that no chain reaches, so it has no effect under any protocol version.
//! The height contains the sender's clock, which gives all nodes the same signed order of several replacements.

use super::TransactionBody;
use crate::ids::{Height, TimestampMs};
use crate::instruction::{Instruction, Step};

/// The height to which a marker's time is added.
const BASE: u64 = 4_000_000_000_000_000;
/// The first time that a marker cannot hold. The heights stay below 2^52, because the SDKs use random heights from
/// there on to make transactions unique.
const END_MS: u64 = 100_000_000_000_000;
const _: () = assert!(BASE + END_MS <= 1 << 52);

/// Returns a step that has no effect, but makes its transaction replace the sender's pending one with the same nonce.
///
/// `now` is the sender's clock, and a later marker replaces an earlier one. A transaction with only this step is a
/// cancellation. The pending transaction can still be committed first.
#[must_use]
pub fn replacement_marker(now: TimestampMs) -> Step {
    Instruction::RequireHeightBelow { height: Height(BASE + now.0.clamp(1, END_MS - 1)) }.into()
}

impl Instruction {
    /// Returns the time in a [`replacement_marker`], or `None` for any other instruction.
    #[must_use]
    pub const fn replacement_time(&self) -> Option<TimestampMs> {
        match self {
            Self::RequireHeightBelow { height } if BASE < height.0 && height.0 < BASE + END_MS => {
                Some(TimestampMs(height.0 - BASE))
            }
            _ => None,
        }
    }
}

impl TransactionBody {
    /// Returns the time in the body's first [`replacement_marker`], if it has one.
    #[must_use]
    pub fn replacement_time(&self) -> Option<TimestampMs> {
        self.instructions.iter().find_map(|step| step.instruction.replacement_time())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_height_in_the_reserved_range_is_a_replacement_marker() {
        let below = |height| Instruction::RequireHeightBelow { height: Height(height) };
        let now = TimestampMs(1_800_000_000_000);
        assert_eq!(replacement_marker(now).instruction, below(4_001_800_000_000_000));
        for (clock, time) in [(now.0, now.0), (0, 1), (u64::MAX, END_MS - 1)] {
            let marker = replacement_marker(TimestampMs(clock));
            assert_eq!(marker.instruction.replacement_time(), Some(TimestampMs(time)));
        }
        for height in [1, BASE, BASE + END_MS, 1 << 52, u64::MAX] {
            assert_eq!(below(height).replacement_time(), None, "{height}");
        }
    }
}
