//! Settings of the cluster test that environment variables or the build profile select.

use std::time::Duration;

/// How much there is of what is there in numbers: a debug build takes long for each.
pub(crate) const MUCH: u64 = if cfg!(debug_assertions) { 1 } else { 10 };

/// How long anything may take that has to happen: on a busy machine all of it takes longer.
pub(crate) fn patience() -> Duration {
    Duration::from_secs(number("QUORATE_PATIENCE").unwrap_or(120))
}

pub(crate) fn number(name: &str) -> Option<u64> {
    std::env::var(name).ok().map(|text| text.parse().expect("a number"))
}
