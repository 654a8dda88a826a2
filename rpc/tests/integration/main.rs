//! Tests of the API server over real sockets.

#![allow(clippy::unwrap_used, clippy::expect_used, clippy::panic, reason = "a test program")]

mod http;
mod native_api_v3;
