//! The bearer tokens that allow clients to read and to submit transactions.

use crate::rights::Rights;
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

/// A token that a server accepts.
#[derive(Debug, PartialEq, Eq)]
pub(crate) struct KnownToken {
    pub(crate) name: String,
    /// The BLAKE3 hash of the token, in lower-case hex.
    pub(crate) hash: String,
    pub(crate) rights: Rights,
}

/// The API tokens that a node accepts. By default, calls that do not concern private data need no token.
#[derive(Clone, Debug, Default)]
pub struct Tokens {
    /// Whether calls that do not concern private data need a token.
    are_required: bool,
    pub(crate) by_hash: Arc<BTreeMap<String, Arc<KnownToken>>>,
    /// The reason why there are no tokens for the time being.
    pub(crate) suspension: Option<&'static str>,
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
        let add = |all: Self, token: &Token| all.with_rights(token, Rights::new(token.read, token.submit));
        tokens.iter().fold(Self { are_required: true, ..Self::default() }, add)
    }

    /// Accepts no token and no anonymous client, and gives the rejected clients this reason.
    #[must_use]
    pub fn suspended(reason: &'static str) -> Self {
        Self { suspension: Some(reason), ..Self::only(&[]) }
    }

    /// Accepts a token with exactly these rights, in place of its own `read` and `submit`. If any of the rights
    /// concerns public data, every call needs a token from then on.
    #[must_use]
    pub fn with_rights(mut self, token: &Token, rights: Rights) -> Self {
        self.are_required |= rights.has_public();
        let hash = token.blake3.to_ascii_lowercase();
        let known = KnownToken { name: token.name.clone(), hash: hash.clone(), rights };
        Arc::make_mut(&mut self.by_hash).insert(hash, Arc::new(known));
        self
    }

    /// Returns whether calls that do not concern private data require a token.
    #[must_use]
    pub const fn are_required(&self) -> bool {
        self.are_required
    }

    /// Returns the token in an `Authorization` header, even if it has expired. It compares hashes, so that timing
    /// reveals nothing about a token.
    pub(crate) fn find(&self, header: &str) -> Option<&Arc<KnownToken>> {
        self.by_hash.get(blake3::hash(secret(header)?.as_bytes()).to_hex().as_str())
    }
}

/// Returns whether the header uses Basic authentication, which a browser may have sent automatically.
#[must_use]
pub fn is_password(header: &str) -> bool {
    header.split_once(' ').is_some_and(|(scheme, _)| scheme.eq_ignore_ascii_case("basic"))
}

/// Returns the bearer token in an `Authorization` header if it has the three parts of a JSON Web Token.
#[must_use]
pub fn bearer_jwt(header: &str) -> Option<String> {
    secret(header).filter(|secret| !is_password(header) && secret.matches('.').count() == 2)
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

    #[test]
    fn a_jwt_has_three_parts_and_is_never_a_password() {
        assert_eq!(bearer_jwt("Bearer a.b.c"), Some("a.b.c".to_owned()));
        let password = format!("Basic {}", BASE64_STANDARD.encode("ann:a.b.c"));
        for other in ["Bearer abc", "Bearer a.b.c.d", password.as_str()] {
            assert_eq!(bearer_jwt(other), None, "{other}");
        }
    }
}
