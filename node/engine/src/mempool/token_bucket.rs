//! Spreads the gossip of clients' transactions evenly over time.
//!
//! A peer's acknowledgements queue behind the data that it sends, and then arrive together. A sender that is limited
//! only by its window would respond with a burst, which delays its own acknowledgements in turn, and the link would be
//! idle between the bursts.

use std::time::Instant;

/// The minimum burst size, which is the number of bytes that may be sent at once after a pause.
const BURST_BYTES: f64 = 16.0 * 1024.0;
/// The seconds for which an unused rate is saved up.
const BURST_SECONDS: f64 = 0.025;

/// A token bucket whose rate changes.
#[derive(Debug, Default)]
pub(super) struct TokenBucket {
    /// The bytes that were sent ahead of the rate.
    ahead: f64,
    looked_at: Option<Instant>,
}

impl TokenBucket {
    /// Returns the bytes that may be sent now at a rate in bytes per second. Without a rate, there is no limit.
    pub(super) fn room(&mut self, rate: Option<f64>, now: Instant) -> usize {
        let passed = now - self.looked_at.replace(now).unwrap_or(now);
        let Some(rate) = rate else {
            self.ahead = 0.0;
            return usize::MAX;
        };
        self.ahead = (self.ahead - rate * passed.as_secs_f64()).max(0.0);
        (BURST_BYTES.max(rate * BURST_SECONDS) - self.ahead) as usize
    }

    pub(super) fn spend(&mut self, bytes: usize) {
        self.ahead += bytes as f64;
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::time::Duration;

    #[test]
    fn a_greedy_sender_keeps_the_rate_and_a_pause_earns_only_a_small_burst() {
        let mut bucket = TokenBucket::default();
        let began = Instant::now();
        let mut sent = 0;
        for ms in 0..1_000 {
            while bucket.room(Some(1e6), began + Duration::from_millis(ms)) > 0 {
                bucket.spend(10_000);
                sent += 10_000;
            }
        }
        assert_eq!(sent, 1_030_000);
        let later = began + Duration::from_mins(1);
        assert_eq!(
            [Some(1e6), Some(1e3), None].map(|rate| bucket.room(rate, later)),
            [25_000, 16_384, usize::MAX]
        );
    }
}
