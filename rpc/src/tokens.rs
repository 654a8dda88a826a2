//! The bearer tokens that allow clients to read and to submit transactions.

use crate::errors::ApiError;
use crate::permission::Allowed;
#[cfg(feature = "v0_5")]
use crate::private_access::PrivateAccess;
use base64::prelude::{BASE64_STANDARD, Engine};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;
use std::sync::Arc;

/// The hash and permissions of an API token. The node never stores the token itself.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct Token {
    /// A label by which the operator identifies the token's holder.
    pub name: String,
    /// The BLAKE3 hash of the token, in hex.
    pub blake3: String,
    /// Whether the token allows reading.
    #[serde(default)]
    pub read: bool,
    /// Whether the token allows submitting transactions.
    #[serde(default)]
    pub submit: bool,
}

impl Token {
    /// Creates the entry for a token by hashing its secret.
    #[must_use]
    pub fn new(name: &str, secret: &str, read: bool, submit: bool) -> Self {
        let blake3 = blake3::hash(secret.as_bytes()).to_hex().to_string();
        Self { name: name.to_owned(), blake3, read, submit }
    }
}

/// The API tokens that a node accepts. By default, calls that do not concern private data need no token.
#[derive(Clone, Debug, Default)]
pub struct Tokens {
    /// The permissions for calls that do not concern private data, by the hash of each token, or `None` if
    /// those calls need no token.
    public: Option<Arc<BTreeMap<String, Allowed>>>,
    /// The rights to private data by the hash of each token.
    #[cfg(feature = "v0_5")]
    private: Arc<BTreeMap<String, Arc<PrivateAccess>>>,
}

impl Tokens {
    /// Accepts the given tokens. If the list is empty, calls that do not concern private data need no token.
    #[must_use]
    pub fn new(tokens: &[Token]) -> Self {
        if tokens.is_empty() { Self::default() } else { Self::only(tokens) }
    }

    /// Accepts only the given tokens. If the list is empty, every request except the liveness and readiness
    /// probes is rejected.
    #[must_use]
    pub fn only(tokens: &[Token]) -> Self {
        let one = |token: &Token| {
            (token.blake3.to_ascii_lowercase(), Allowed { read: token.read, submit: token.submit })
        };
        Self {
            public: Some(Arc::new(tokens.iter().map(one).collect())),
            #[cfg(feature = "v0_5")]
            private: Arc::default(),
        }
    }

    /// Gives a token rights to private data. This does not change who may make public calls. If those need a token, `token`
    /// must also be among the tokens from which this value was created.
    #[cfg(feature = "v0_5")]
    #[must_use]
    pub fn with_private(mut self, token: &Token, access: PrivateAccess) -> Self {
        Arc::make_mut(&mut self.private).insert(token.blake3.to_ascii_lowercase(), Arc::new(access));
        self
    }

    /// Returns the rights to private data of an `Authorization` header. A token that is sent as a Basic
    /// authentication password has none, because a browser sends it by itself.
    #[cfg(feature = "v0_5")]
    pub(crate) fn private(&self, header: Option<&str>) -> Option<Arc<PrivateAccess>> {
        self.private.get(&hash(header.filter(|header| !is_password(header))?)?).cloned()
    }

    /// Returns whether calls that do not concern private data require a token.
    pub(crate) const fn are_wanted(&self) -> bool {
        self.public.is_some()
    }

    /// Returns the permissions of a request's `Authorization` header. It compares hashes, so that timing
    /// reveals nothing about a token.
    pub(crate) fn allow(&self, header: Option<&str>) -> Result<Allowed, ApiError> {
        let Some(tokens) = &self.public else { return Ok(Allowed { read: true, submit: true }) };
        header.and_then(hash).and_then(|hash| tokens.get(&hash).copied()).ok_or(ApiError::Unauthenticated)
    }
}

/// Returns the hash of the token in a header.
fn hash(header: &str) -> Option<String> {
    secret(header).map(|secret| blake3::hash(secret.as_bytes()).to_hex().to_string())
}

/// Returns whether the header uses Basic authentication, which a browser may have sent automatically.
pub(crate) fn is_password(header: &str) -> bool {
    header.split_once(' ').is_some_and(|(scheme, _)| scheme.eq_ignore_ascii_case("basic"))
}

/// Extracts the token from an `Authorization` header. With Basic authentication (RFC 7617), which browsers
/// use, the token is the password.
fn secret(header: &str) -> Option<String> {
    let (scheme, secret) = header.split_once(' ')?;
    if scheme.eq_ignore_ascii_case("bearer") {
        return Some(secret.trim().to_owned());
    }
    let basic = is_password(header).then(|| BASE64_STANDARD.decode(secret.trim()).ok())??;
    let (_, password) = std::str::from_utf8(&basic).ok()?.split_once(':')?;
    Some(password.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_token_comes_alone_or_as_a_password() {
        assert_eq!(secret("Bearer  abc "), Some("abc".to_owned()));
        assert_eq!(secret("basic YW5uOmE6Yg=="), Some("a:b".to_owned()), "ann:a:b");
        for bad in ["", "Bearer", "Basic !", "Basic YW5u", "Basic /w==", "Digest abc"] {
            assert_eq!(secret(bad), None, "{bad}");
        }
    }
}
