//! Settings of the cluster test that environment variables or the build profile select.

use std::time::Duration;

/// The scale factor for the amount of test traffic. It is smaller in debug builds, which are slow.
pub(crate) const MUCH: u64 = if cfg!(debug_assertions) { 1 } else { 10 };

/// Returns the timeout for any event that must eventually happen. It allows for a busy machine.
pub(crate) fn patience() -> Duration {
    Duration::from_secs(number("QUORATE_PATIENCE").unwrap_or(120))
}

pub(crate) fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().expect("a number"))
}
