//! When a seat recovers, and what that buys (R55).

use quorate_types::validator::KEYS_KEPT_MS;
use quorate_types::{TimestampMs, ValidatorIndex};

/// The turns of all seats: each has one in every period, and they lie evenly apart.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Rota {
    /// The time of genesis, from which periods are counted.
    pub began: TimestampMs,
    /// T: the period, milliseconds.
    pub every_ms: u64,
    /// n.
    pub seats: usize,
}

impl Rota {
    /// T/n: from one seat's turn to the next one's. So long a seat waits for a missing validator.
    #[must_use]
    pub fn share_ms(&self) -> u64 {
        self.every_ms / self.seats.max(1) as u64
    }

    /// A seat's first turn after its last recovery, though not before it may have new keys (R53). Whatever is said of seat and
    /// seats, that is at most a period later.
    #[must_use]
    pub fn due(&self, seat: ValidatorIndex, since: TimestampMs) -> TimestampMs {
        let period = i128::from(self.every_ms.max(1));
        let turn = i128::from(self.began.0) + i128::from(self.share_ms()) * (i128::from(seat.0) + 1);
        let left = period - (i128::from(since.0) - turn).rem_euclid(period);
        TimestampMs(since.0.saturating_add(KEYS_KEPT_MS.max(left as u64)))
    }

    /// When a recovery that is due begins. An intruder can say that somebody is missing, so the wait has an end.
    #[must_use]
    pub fn begins(&self, due: TimestampMs, somebody_is_missing: bool) -> TimestampMs {
        TimestampMs(due.0.saturating_add(if somebody_is_missing { self.share_ms() } else { 0 }))
    }

    /// The window that holds while all seats keep their turns, and no recovery takes longer than this.
    #[must_use]
    pub fn window_ms(&self, recovery_ms: u64) -> u64 {
        self.every_ms.saturating_add(self.share_ms()).saturating_add(recovery_ms).saturating_mul(2)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const DAY: u64 = 86_400_000;
    const ROTA: Rota = Rota { began: TimestampMs(5 * DAY), every_ms: 28 * DAY, seats: 4 };

    #[test]
    fn r55_seats_take_turns_whenever_they_have_begun_and_however_late_they_were() {
        let days =
            |since| [0, 1, 2, 3].map(|seat| ROTA.due(ValidatorIndex(seat), TimestampMs(since * DAY)).0 / DAY);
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
        for (seat, seats) in [(0, 0), (0, 1), (u16::MAX, 1), (3, usize::MAX)] {
            for since in [0, 5 * DAY, 33 * DAY + 1, u64::MAX] {
                let due = Rota { seats, ..ROTA }.due(ValidatorIndex(seat), TimestampMs(since));
                assert!(due.0 - since <= ROTA.every_ms);
            }
        }
    }
}
