//! Receives everything that peers send, limits the work that each peer can cause, and responds to their requests.

pub(crate) mod dispatcher;
mod peer_rate_limit;
#[cfg(test)]
mod queue_tests;
pub(crate) mod request_server;
