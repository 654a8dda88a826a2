//! Signing secrets and the `v1` signatures of the Standard Webhooks specification.

use crate::error::WebhookError;
use base64::Engine;
use base64::engine::general_purpose::{STANDARD, STANDARD_NO_PAD};
use hmac::{Hmac, KeyInit, Mac};
use sha2::Sha256;
use std::ops::RangeInclusive;
use std::str::FromStr;

const PREFIX: &str = "whsec_";
/// The lengths of a secret that the specification allows, in bytes.
const LENGTHS: RangeInclusive<usize> = 24..=64;

/// A key that a node shares with one receiver, written as `whsec_` followed by Base64.
#[derive(Clone, derive_more::Debug)]
#[debug("Secret(redacted)")]
pub struct Secret {
    text: String,
    keyed: Hmac<Sha256>,
}

impl Secret {
    /// Generates a secret of 32 random bytes.
    ///
    /// # Errors
    /// Fails if the operating system provides no random bytes.
    pub fn generate() -> Result<Self, WebhookError> {
        let mut bytes = [0; 32];
        getrandom::fill(&mut bytes).map_err(|error| {
            WebhookError(format!("cannot get random bytes from the operating system for a secret: {error}"))
        })?;
        format!("{PREFIX}{}", STANDARD.encode(bytes)).parse()
    }

    /// Returns the secret in the form that a receiver's library accepts. Never log it.
    pub fn reveal(&self) -> &str {
        &self.text
    }

    /// Returns one entry of the `webhook-signature` header. `timestamp_s` is the time of the attempt in Unix seconds.
    pub fn sign(&self, id: &str, timestamp_s: u64, body: &[u8]) -> String {
        let mut mac = self.keyed.clone();
        mac.update(format!("{id}.{timestamp_s}.").as_bytes());
        mac.update(body);
        format!("v1,{}", STANDARD.encode(mac.finalize().into_bytes()))
    }
}

impl FromStr for Secret {
    type Err = WebhookError;

    fn from_str(text: &str) -> Result<Self, WebhookError> {
        let keyed = text
            .strip_prefix(PREFIX)
            .and_then(|encoded| STANDARD_NO_PAD.decode(encoded.trim_end_matches('=')).ok())
            .filter(|bytes| LENGTHS.contains(&bytes.len()))
            .and_then(|bytes| Hmac::new_from_slice(&bytes).ok());
        keyed.map(|keyed| Self { text: text.to_owned(), keyed }).ok_or_else(|| {
            WebhookError::new("a secret is invalid. It must be whsec_ followed by 24 to 64 bytes in Base64")
        })
    }
}
