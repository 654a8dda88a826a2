//! The traits through which the SDK reaches the network, the clock and keys.

use crate::error::Error;
use quorate_types::crypto::{SecretKey, SignatureCheck, strict};
use quorate_types::{PublicKey, Signature};
use std::pin::Pin;
use std::time::Duration;

/// The maximum size of a response that a [`Host`] reads, in bytes (64 MiB).
pub const RESPONSE_BYTES_MAX: usize = 64 * 1024 * 1024;

/// The future that a [`Host`] or a [`Signer`] returns.
pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// An HTTP POST request. Every request of the SDK can safely be repeated.
#[derive(Debug)]
#[non_exhaustive]
pub struct Request {
    /// The position of the node in the client's list of URLs.
    pub node: usize,
    /// The path to append to the node's URL, starting with a slash.
    pub path: &'static str,
    /// The value of the `Content-Type` header.
    pub content_type: &'static str,
    /// The request body.
    pub body: Vec<u8>,
    /// The time limit for the whole exchange.
    pub timeout: Duration,
}

/// An HTTP response of any status.
#[derive(Debug)]
#[non_exhaustive]
pub struct Response {
    /// The HTTP status code.
    pub status: u16,
    /// The response body.
    pub body: Vec<u8>,
}

impl Response {
    /// Creates a response.
    #[must_use]
    pub const fn new(status: u16, body: Vec<u8>) -> Self {
        Self { status, body }
    }
}

/// The environment in which a client runs.
pub trait Host: Send + Sync + 'static {
    /// Sends a request without following redirects. An error means that no complete response arrived.
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, String>>;

    /// Completes after the given time.
    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()>;

    /// Returns the reading of a monotonic clock.
    fn elapsed(&self) -> Duration;

    /// Returns the wall-clock time in Unix milliseconds.
    fn unix_ms(&self) -> u64;

    /// Returns a number that differs between calls and between processes.
    fn random(&self) -> u64;

    /// Returns the function that checks validators' signatures. It must agree with [`strict`] on every input.
    fn signature_check(&self) -> SignatureCheck {
        strict
    }
}

/// An Ed25519 key that signs transactions. Implement it to keep the key in a service of your own.
pub trait Signer: Send + Sync + 'static {
    /// Returns the public key.
    fn public_key(&self) -> PublicKey;

    /// Signs each message with plain Ed25519 (RFC 8032), and returns the signatures in the same order.
    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>>;
}

impl Signer for SecretKey {
    fn public_key(&self) -> PublicKey {
        self.public()
    }

    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>> {
        Box::pin(async move { Ok(messages.iter().map(|message| self.sign_bytes(message)).collect()) })
    }
}
