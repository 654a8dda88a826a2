//! The wall clock, TCP listeners, outgoing connections and reserved threads that Quorate's servers and clients share.
//!
//! This crate is internal to Quorate and has no stable API.
//!
//! An outgoing connection takes its TLS configuration from the module `tls`, and its blocking HTTP client from `http`.

#[cfg(feature = "blocking-pool")]
pub mod blocking_pool;
#[cfg(feature = "http")]
pub mod http;
#[cfg(feature = "listener")]
pub mod listener;
#[cfg(feature = "tls")]
pub mod tls;

use quorate_types::TimestampMs;
use std::time::{SystemTime, UNIX_EPOCH};

/// Returns the current time of the system clock.
pub fn now() -> TimestampMs {
    timestamp(SystemTime::now())
}

/// Converts a time to milliseconds since 1970. An earlier time becomes 0.
pub fn timestamp(time: SystemTime) -> TimestampMs {
    let since = time.duration_since(UNIX_EPOCH).unwrap_or_default();
    TimestampMs(u64::try_from(since.as_millis()).unwrap_or(u64::MAX))
}
