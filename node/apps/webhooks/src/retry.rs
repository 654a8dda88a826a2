//! The result of a failed attempt, and the delay before the next one.

use std::time::{Duration, SystemTime};

/// The delay after the first failure. It doubles with each further failure.
const BACKOFF_FIRST: Duration = Duration::from_millis(500);
/// The longest delay that back-off reaches. It is short, because all later events wait behind the failing one.
pub const BACKOFF_MAX: Duration = Duration::from_secs(60);
/// The longest delay that a receiver can request with `Retry-After`.
pub const RETRY_AFTER_MAX: Duration = Duration::from_secs(3600);

/// A failed attempt to deliver a message.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{cause}")]
pub struct Failure {
    /// The cause in words. It contains neither the URL nor the response's body.
    pub cause: String,
    /// The HTTP status, if the receiver responded.
    pub status: Option<u16>,
    /// The delay that the receiver requested, up to [`RETRY_AFTER_MAX`].
    pub retry_after: Option<Duration>,
}

impl Failure {
    /// Describes an attempt that got no response.
    pub fn new(cause: impl Into<String>) -> Self {
        Self { cause: cause.into(), status: None, retry_after: None }
    }

    /// Describes a response with a status other than 2xx. `retry_after` is that header's value, in seconds or as a date.
    pub fn from_response(status: u16, retry_after: Option<&str>, now: SystemTime) -> Self {
        let note =
            if (300..400).contains(&status) { ". Redirects are not followed, so update the URL" } else { "" };
        let parse = |text: &str| match text.parse() {
            Ok(seconds) => Some(Duration::from_secs(seconds)),
            Err(_) => httpdate::parse_http_date(text).ok()?.duration_since(now).ok(),
        };
        Self {
            cause: format!("the receiver responded with HTTP status {status}{note}"),
            status: Some(status),
            retry_after: retry_after.map(str::trim).and_then(parse).map(|delay| delay.min(RETRY_AFTER_MAX)),
        }
    }

    /// Returns whether the receiver asked for no further requests, with the status 410 Gone.
    pub fn is_gone(&self) -> bool {
        self.status == Some(410)
    }

    /// Returns the delay after this failure, which is number `failures` in a row. `random` selects a point in the upper
    /// half of the back-off, so that several senders do not retry together.
    pub fn delay(&self, failures: u32, random: u32) -> Duration {
        let factor = 2_u32.saturating_pow(failures.saturating_sub(1));
        let half = BACKOFF_FIRST.saturating_mul(factor).min(BACKOFF_MAX) / 2;
        let backoff = half + half * random / u32::MAX;
        backoff.max(self.retry_after.unwrap_or_default())
    }
}
