//! The wall clock.

use quorate_types::TimestampMs;
use std::time::{SystemTime, UNIX_EPOCH};

/// Returns the milliseconds since 1970, or 0 if the clock is set before that.
pub fn now() -> TimestampMs {
    let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
    TimestampMs(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}
