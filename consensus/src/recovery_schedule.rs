//! The schedule for proactive recovery.
//!
//! In proactive recovery, each validator regularly restarts from a clean program, verifies its ledger and rotates its
//! keys, so that an undetected intruder loses control of the program and of the keys. It does not remove an intruder
//! who controls the supervisor or the identity key. A [`RecoverySchedule`] spreads these recoveries evenly over a
//! period, so that the validators take turns (R55). Rules such as R55 are in `docs/internals/protocol.md`.

use quorate_types::validator::KEYS_KEPT_MS;
use quorate_types::{TimestampMs, ValidatorIndex};

/// A proactive recovery schedule, which gives each validator one turn per period to restart from a clean
/// program and rotate its keys, at evenly spaced times.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct RecoverySchedule {
    /// The genesis time, from which the periods are counted.
    pub began: TimestampMs,
    /// The length of the period in which every validator goes through proactive recovery once, in
    /// milliseconds.
    pub every_ms: u64,
    /// The number of validators.
    pub seats: usize,
}

impl RecoverySchedule {
    /// Returns the time in milliseconds between the scheduled proactive recoveries of two consecutive
    /// validators.
    ///
    /// This is also the longest time for which a validator postpones its recovery while another validator is
    /// offline.
    #[must_use]
    pub fn share_ms(&self) -> u64 {
        self.every_ms / self.seats.max(1) as u64
    }

    /// Returns the time of the next proactive recovery (clean restart and key rotation) of validator `index`,
    /// whose last recovery was at `since`.
    ///
    /// The result is the validator's first scheduled time (turn) after `since`, but at least 10 minutes after
    /// `since`, which is the minimum interval between key rotations. That turn is at most one period away,
    /// even if an intruder has falsified the validator's index or the number of validators (R53, R55).
    #[must_use]
    pub fn due(&self, index: ValidatorIndex, since: TimestampMs) -> TimestampMs {
        // The validator's turns are at `turn` plus any multiple of the period. `left` is the time until the next one.
        let period = i128::from(self.every_ms.max(1));
        let turn = i128::from(self.began.0) + i128::from(self.share_ms()) * (i128::from(index.0) + 1);
        let left = period - (i128::from(since.0) - turn).rem_euclid(period);
        TimestampMs(since.0.saturating_add(KEYS_KEPT_MS.max(left as u64)))
    }

    /// Returns the time at which a proactive recovery (clean restart and key rotation) that is scheduled for
    /// `due` should begin.
    ///
    /// If another validator is offline, the recovery is postponed by [`Self::share_ms`]. The delay is limited
    /// because an intruder could falsely report a validator as offline.
    #[must_use]
    pub fn begins(&self, due: TimestampMs, is_any_offline: bool) -> TimestampMs {
        TimestampMs(due.0.saturating_add(if is_any_offline { self.share_ms() } else { 0 }))
    }

    /// Returns the window of vulnerability in milliseconds, the period within which at most f validators may be
    /// compromised.
    ///
    /// The result assumes that every validator keeps to the schedule and that no recovery takes longer than
    /// `recovery_ms`. It is the bound 2(T + T/n + Tr) of R55, for the period T, n validators and the recovery time Tr.
    #[must_use]
    pub fn window_ms(&self, recovery_ms: u64) -> u64 {
        self.every_ms.saturating_add(self.share_ms()).saturating_add(recovery_ms).saturating_mul(2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 86_400_000;
    const ROTA: RecoverySchedule =
        RecoverySchedule { began: TimestampMs(5 * DAY), every_ms: 28 * DAY, seats: 4 };

    #[test]
    fn r55_seats_take_turns_whenever_they_have_begun_and_however_late_they_were() {
        let days = |since| {
            [0, 1, 2, 3].map(|index| ROTA.due(ValidatorIndex(index), TimestampMs(since * DAY)).0 / DAY)
        };
        assert_eq!(days(5), [12, 19, 26, 33]);
        assert_eq!(days(12), [40, 19, 26, 33]);
        assert_eq!(days(302), [320, 327, 306, 313]);
        let just_before = 12 * DAY - 1;
        assert_eq!(ROTA.due(ValidatorIndex(0), TimestampMs(just_before)).0, just_before + KEYS_KEPT_MS);
        assert_eq!([false, true].map(|missing| ROTA.begins(TimestampMs(DAY), missing).0), [DAY, 8 * DAY]);
        assert_eq!(ROTA.window_ms(DAY), 72 * DAY);
    }

    #[test]
    fn r55_no_lie_about_the_seats_puts_a_turn_off() {
        for (index, seats) in [(0, 0), (0, 1), (u16::MAX, 1), (3, usize::MAX)] {
            for since in [0, 5 * DAY, 33 * DAY + 1, u64::MAX] {
                let due = RecoverySchedule { seats, ..ROTA }.due(ValidatorIndex(index), TimestampMs(since));
                assert!(due.0 - since <= ROTA.every_ms);
            }
        }
    }
}
