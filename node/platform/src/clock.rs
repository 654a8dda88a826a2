//! The wall clock.

use quorate_types::TimestampMs;

/// Returns the milliseconds since 1970, or 0 if the clock is set before that.
pub fn now() -> TimestampMs {
    quorate_system::now()
}
