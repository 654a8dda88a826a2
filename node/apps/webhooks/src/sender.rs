//! Signs a message and posts it to a target.

use crate::message::Message;
use crate::retry::Failure;
use crate::secret::Secret;
use crate::target::Target;
use quorate_system::tls::RejectedCertificate;
use quorate_system::{http, now};
use std::io::{self, Read};
use std::time::{Duration, SystemTime};
use ureq::Agent;
use ureq::http::Uri;

/// The time limit of a whole attempt. The Standard Webhooks specification recommends 15 to 30 seconds.
const TIMEOUT: Duration = Duration::from_secs(20);
/// How long a response's body may take after its headers. A later body is not read, and its connection is closed.
const BODY_WAIT: Duration = Duration::from_millis(10);
/// The maximum size of a response's headers, and the most that is read of its body, in bytes.
pub const RESPONSE_BYTES_MAX: usize = 64 * 1024;

/// An HTTP client for one target. It keeps its connection open between messages.
pub struct Sender {
    agent: Agent,
    uri: Uri,
    secrets: Vec<Secret>,
}

impl Sender {
    /// Creates the client. It connects when the first message is sent.
    pub fn new(target: &Target) -> Self {
        let agent = http::agent(target.tls.clone(), |config| {
            config
                .timeout_global(Some(TIMEOUT))
                .timeout_recv_body(Some(BODY_WAIT))
                .max_response_header_size(RESPONSE_BYTES_MAX)
        });
        Self { agent, uri: target.uri.clone(), secrets: target.secrets.clone() }
    }

    /// Makes one attempt with a fresh timestamp and signature, and returns the HTTP status. Blocks for up to 20 seconds.
    ///
    /// # Errors
    /// Fails unless the receiver responds with a status from 200 to 299.
    pub fn send(&self, message: &Message) -> Result<u16, Failure> {
        let timestamp_s = now().0 / 1_000;
        let sign = |secret: &Secret| secret.sign(&message.id, timestamp_s, &message.body);
        let signatures: Vec<_> = self.secrets.iter().map(sign).collect();
        let request = self
            .agent
            .post(self.uri.clone())
            .header("content-type", "application/json")
            .header("webhook-id", &message.id)
            .header("webhook-timestamp", timestamp_s)
            .header("webhook-signature", signatures.join(" "));
        let response = request.send(&message.body[..]).map_err(describe)?;
        let (head, body) = response.into_parts();
        // The status alone decides. The body is read only so that the connection can be used again.
        let _ = io::copy(&mut body.into_reader().take(RESPONSE_BYTES_MAX as u64), &mut io::sink());
        if head.status.is_success() {
            return Ok(head.status.as_u16());
        }
        let retry_after = head.headers.get("retry-after").and_then(|value| value.to_str().ok());
        Err(Failure::from_response(head.status.as_u16(), retry_after, SystemTime::now()))
    }
}

fn describe(error: ureq::Error) -> Failure {
    Failure::new(match error {
        ureq::Error::Timeout(_) => format!("the receiver did not respond within {} s", TIMEOUT.as_secs()),
        ureq::Error::HostNotFound => "the receiver's host name was not found".to_owned(),
        ureq::Error::Io(error) => match RejectedCertificate::find(&error) {
            Some(rejected) => rejected.with_remedy("--receiver-ca"),
            None => format!("the connection to the receiver failed: {error}"),
        },
        // These messages can quote the URL or the response.
        ureq::Error::BadUri(_) => "the URL is invalid".to_owned(),
        ureq::Error::Protocol(_) => "the receiver's response is not valid HTTP/1.1".to_owned(),
        error => format!("the request failed: {error}"),
    })
}
