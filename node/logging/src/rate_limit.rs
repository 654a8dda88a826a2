//! Limits the log lines that peers and clients can cause.
//!
//! Each kind of line, per peer, gets a small burst and then one line per second. Suppressed lines are counted and reported
//! periodically.

use parking_lot::Mutex;
use std::collections::HashMap;
use std::fmt::{self, Debug, Write};
use std::hash::{DefaultHasher, Hash, Hasher};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tracing::callsite::Identifier;
use tracing::field::{Field, Visit};
use tracing::{Event, Level, Metadata};
use tracing_subscriber::layer::{Context, Filter};

/// The burst allowance for log lines of one kind about one peer.
const AT_ONCE_MAX: u32 = 60;
/// The interval at which one more log line of a kind is allowed once its burst is used up.
const ONE_EVERY: Duration = Duration::from_secs(1);
/// The maximum number of combinations of line kind and peer that are limited separately. All further ones
/// share one limit.
const KINDS_MAX: usize = 1_024;
/// Characters of a line that are kept to name its kind.
const TEXT_MAX: usize = 80;

/// The rate limiter for log lines. Clones share its state.
#[derive(Clone, Debug, Default)]
pub(super) struct Budget(Arc<Mutex<HashMap<Kind, Usage>>>);

/// The key by which log lines are limited: their call site and the peer that they concern. `None` is the
/// shared limit for keys beyond the maximum.
type Kind = Option<(Identifier, u64)>;

#[derive(Debug)]
struct Usage {
    /// The number of lines that counted against the limit at the time `at`.
    lines: u32,
    at: Instant,
    suppressed: u64,
    text: String,
}

/// A count of suppressed log lines of one kind.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Suppressed {
    pub(super) lines: u64,
    /// The message of the suppressed lines, without their fields.
    pub(super) text: String,
}

impl Usage {
    fn new(now: Instant) -> Self {
        Self { lines: 0, at: now, suppressed: 0, text: String::new() }
    }

    /// Restores the allowance that has accrued since the last update.
    fn refill(&mut self, now: Instant) {
        let earned = now.saturating_duration_since(self.at).as_secs() / ONE_EVERY.as_secs();
        self.lines = self.lines.saturating_sub(u32::try_from(earned).unwrap_or(u32::MAX));
        self.at += ONE_EVERY * u32::try_from(earned).unwrap_or(0);
    }
}

impl Budget {
    fn admits(&self, event: &Event<'_>, now: Instant) -> bool {
        let mut line = Line::default();
        event.record(&mut line);
        let mut kinds = self.0.lock();
        let mut kind = Some((event.metadata().callsite(), line.peer.finish()));
        if kinds.len() >= KINDS_MAX && !kinds.contains_key(&kind) {
            kinds.retain(|_, usage| {
                usage.refill(now);
                usage.lines > 0 || usage.suppressed > 0
            });
            kind = kind.filter(|_| kinds.len() < KINDS_MAX);
        }
        let usage = kinds.entry(kind).or_insert_with(|| Usage::new(now));
        usage.refill(now);
        let fits = usage.lines < AT_ONCE_MAX;
        if fits {
            usage.lines += 1;
        } else {
            usage.suppressed += 1;
            usage.text = line.text;
        }
        fits
    }

    /// Returns the lines that were suppressed since the last call.
    pub(super) fn suppressed(&self) -> Vec<Suppressed> {
        let mut kinds = self.0.lock();
        let some = kinds.values_mut().filter(|usage| usage.suppressed > 0);
        some.map(|usage| Suppressed {
            lines: std::mem::take(&mut usage.suppressed),
            text: std::mem::take(&mut usage.text),
        })
        .collect()
    }
}

impl<S> Filter<S> for Budget {
    fn enabled(&self, _: &Metadata<'_>, _: &Context<'_, S>) -> bool {
        true
    }

    /// Applies the rate limit to lines of level `info` and above. Lines of level `debug` and `trace` are
    /// never suppressed.
    fn event_enabled(&self, event: &Event<'_>, _: &Context<'_, S>) -> bool {
        *event.metadata().level() > Level::INFO || self.admits(event, Instant::now())
    }
}

/// The fields of a log line that the rate limiter uses.
#[derive(Default)]
struct Line {
    peer: DefaultHasher,
    text: String,
}

impl Visit for Line {
    fn record_debug(&mut self, field: &Field, value: &dyn Debug) {
        match field.name() {
            "peer" | "client" => format!("{value:?}").hash(&mut self.peer),
            "message" => {
                let _: fmt::Result = write!(self.text, "{value:?}");
                self.text = self.text.chars().take(TEXT_MAX).collect();
            }
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::sync::atomic::{AtomicU32, Ordering};
    use tracing_subscriber::layer::{Layer, SubscriberExt};

    /// A layer that counts the log lines that pass the rate limit.
    struct Count(Arc<AtomicU32>);

    impl<S: tracing::Subscriber> Layer<S> for Count {
        fn on_event(&self, _: &Event<'_>, _: Context<'_, S>) {
            self.0.fetch_add(1, Ordering::SeqCst);
        }
    }

    #[test]
    fn each_kind_of_line_about_each_peer_has_a_share_and_the_rest_is_counted() {
        let budget = Budget::default();
        let count = Arc::new(AtomicU32::new(0));
        let log = tracing_subscriber::registry().with(Count(Arc::clone(&count)).with_filter(budget.clone()));
        tracing::subscriber::with_default(log, || {
            for _ in 0..AT_ONCE_MAX + 7 {
                for peer in ["one", "two"] {
                    tracing::warn!(peer, "refused a frame");
                }
            }
            assert_eq!(count.swap(0, Ordering::SeqCst), 2 * AT_ONCE_MAX);
            let suppressed = || Suppressed { lines: 7, text: "refused a frame".to_owned() };
            assert_eq!(budget.suppressed(), [suppressed(), suppressed()]);
            assert_eq!(budget.suppressed(), []);
            tracing::warn!("something else");
            for _ in 0..2 * AT_ONCE_MAX {
                tracing::debug!("wanted");
            }
            assert_eq!(count.load(Ordering::SeqCst), 2 * AT_ONCE_MAX + 1);
            for peer in 0..2 * KINDS_MAX {
                tracing::warn!(peer, "one of many");
            }
            assert!(budget.0.lock().len() <= KINDS_MAX + 1);
        });
    }

    #[test]
    fn there_is_room_again_with_time() {
        let start = Instant::now();
        let mut usage = Usage { lines: AT_ONCE_MAX, ..Usage::new(start) };
        for (ms, lines) in [(999, 60), (1_999, 59), (2_000, 58), (2_500, 58), (3_000, 57), (100_000, 0)] {
            usage.refill(start + Duration::from_millis(ms));
            assert_eq!(usage.lines, lines, "{ms}");
        }
    }

    #[test]
    fn a_suppressed_line_is_reported_by_its_first_characters() {
        let budget = Budget::default();
        let log = tracing_subscriber::registry().with(Count(Arc::default()).with_filter(budget.clone()));
        let text = "é".repeat(TEXT_MAX + 1);
        tracing::subscriber::with_default(log, || {
            while budget.0.lock().values().all(|usage| usage.suppressed == 0) {
                tracing::warn!("{text}");
            }
        });
        assert_eq!(budget.suppressed(), [Suppressed { lines: 1, text: "é".repeat(TEXT_MAX) }]);
    }
}
