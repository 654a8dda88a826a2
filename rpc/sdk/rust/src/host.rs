//! The traits through which the SDK reaches the network, the clock and keys.

use crate::causes::RequestError;
use crate::error::{Error, ErrorKind};
use quorate_keys::AccountSecret;
use quorate_rpc_types::key_signature::{plain_signature, witness_of};
use quorate_types::crypto::{KeyKind, SecretKey, SignatureCheck, strict};
use quorate_types::transaction::KeyWitness;
use quorate_types::{PublicKey, Signature};
use std::pin::Pin;
use std::task::{Context, Poll, Waker};
use std::time::Duration;

/// The maximum size of a response that a [`Host`] reads, in bytes (64 MiB).
pub const RESPONSE_BYTES_MAX: usize = 64 * 1024 * 1024;

/// The future that a [`Host`] or a [`Signer`] returns.
pub type BoxFuture<'a, T> = Pin<Box<dyn Future<Output = T> + Send + 'a>>;

/// An HTTP POST request. Every request of the SDK can safely be repeated.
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
pub struct Response {
    /// The HTTP status code.
    pub status: u16,
    /// The response body.
    pub body: Vec<u8>,
}

// The bodies are left out, because they can contain private records.
impl std::fmt::Debug for Request {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Request").field("node", &self.node).field("path", &self.path).finish_non_exhaustive()
    }
}

impl std::fmt::Debug for Response {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Response").field("status", &self.status).finish_non_exhaustive()
    }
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
    fn request(&self, request: Request) -> BoxFuture<'_, Result<Response, RequestError>>;

    /// Completes after the given time.
    fn sleep(&self, time: Duration) -> BoxFuture<'_, ()>;

    /// Returns the reading of a monotonic clock.
    fn elapsed(&self) -> Duration;

    /// Returns the wall-clock time in Unix milliseconds.
    fn unix_ms(&self) -> u64;

    /// Returns a number that differs between calls and between processes. A verified query of a service is current only if no
    /// node can predict it.
    fn random(&self) -> u64;

    /// Returns the function that checks validators' signatures. It must agree with [`strict`] on every input.
    fn signature_check(&self) -> SignatureCheck {
        strict
    }

    /// Checks whether one call may have several requests under way, and drop those that it no longer needs.
    fn is_concurrent(&self) -> bool {
        false
    }
}

/// Runs a future whose I/O blocks the thread, so that it never has to wait for a runtime.
pub fn block_on<F: Future>(future: F) -> F::Output {
    let mut future = Box::pin(future);
    loop {
        if let Poll::Ready(output) = future.as_mut().poll(&mut Context::from_waker(Waker::noop())) {
            return output;
        }
        std::thread::yield_now();
    }
}

/// A key that signs transactions. Implement it to keep the key in a service of your own.
pub trait Signer: Send + Sync + 'static {
    /// Returns the key's name, which is the public key for Ed25519. [`key_name`](crate::keys::key_name) computes it.
    fn public_key(&self) -> PublicKey;

    /// Signs each message, and returns the signatures in the same order.
    ///
    /// An Ed25519 key signs the message itself (RFC 8032). An ECDSA key signs the digest that
    /// [`signing_input`](crate::api::key_signature::signing_input) returns, and its signature is `r` followed by `s`.
    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>>;

    /// Signs each message, and returns the witnesses in the same order. The SDK calls only this method.
    ///
    /// By default, it calls [`Self::sign`]. Override it for a passkey or for DER signatures, and convert them with
    /// [`KeySignature::to_witness`](crate::api::building::KeySignature::to_witness).
    fn witnesses(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<KeyWitness>, Error>> {
        Box::pin(async move {
            let key = self.public_key();
            let signatures = self.sign(messages.clone()).await?;
            let witness = |(signature, message): (Signature, &Vec<u8>)| match KeyKind::of(key) {
                KeyKind::Ed25519 => Ok(KeyWitness::Ed25519 { key, signature }),
                _ => witness_of(key, &signature.0, message)
                    .map_err(|cause| Error::new(ErrorKind::Signer, cause)),
            };
            signatures.into_iter().zip(&messages).map(witness).collect()
        })
    }
}

impl Signer for AccountSecret {
    fn public_key(&self) -> PublicKey {
        self.public()
    }

    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>> {
        Box::pin(async move { Ok(self.witnesses(messages).await?.iter().map(plain_signature).collect()) })
    }

    fn witnesses(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<KeyWitness>, Error>> {
        Box::pin(async move { Ok(messages.iter().map(|message| self.witness(message)).collect()) })
    }
}

impl Signer for SecretKey {
    fn public_key(&self) -> PublicKey {
        self.public()
    }

    fn sign(&self, messages: Vec<Vec<u8>>) -> BoxFuture<'_, Result<Vec<Signature>, Error>> {
        Box::pin(async move { Ok(messages.iter().map(|message| self.sign_bytes(message)).collect()) })
    }
}
