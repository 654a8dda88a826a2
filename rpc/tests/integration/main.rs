//! Tests of the API server over real sockets.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod http;
#[cfg(feature = "v0_5")]
mod native_api_v3;
