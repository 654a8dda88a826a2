//! The failures of the settings and of the provider, and the reasons for refusing a JWT or a login.

use std::sync::Arc;
use url::Url;

/// An invalid setting of single sign-on, or a failed request to the identity provider.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct SsoError(pub(super) String);

/// The reason why a JWT gives no access. The messages repeat nothing from the token.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum JwtRefusal {
    /// The token cannot be parsed, or lacks a required claim.
    #[error("the token is too long, is not a signed JWT, or lacks one of the claims iss, sub, aud and exp")]
    Malformed,
    /// The signature is invalid, or its algorithm is symmetric.
    #[error("the token does not have a valid signature by a public key")]
    Signature,
    /// The signing key is not among the published ones.
    #[error("the token is signed by a key that the identity provider does not publish")]
    UnknownKey,
    /// The node has no keys of the provider.
    #[error("the node cannot get the identity provider's keys. Try again later")]
    NoKeys,
    /// The time in the claim `exp` has passed.
    #[error("the token has expired. Get a new one from the identity provider")]
    Expired,
    /// The token's validity starts in the future.
    #[error("the token is not valid yet. Check the clocks of the node and the identity provider")]
    NotYetValid,
    /// The claim `iss` is wrong.
    #[error("the token comes from another issuer than the node's identity provider")]
    Issuer,
    /// The claim `aud` or `azp` is wrong.
    #[error("the token is addressed to another audience than this node")]
    Audience,
    /// The token has the claim `cnf`.
    #[error("the token is bound to a client's key (the claim cnf), which the node cannot check")]
    Bound,
    /// The claim `nonce` of an ID token is wrong.
    #[error("the ID token belongs to another login")]
    Nonce,
    /// The token is genuine, but no rule gives rights to this subject.
    #[error("no rule of this node gives you any rights. Ask the node's operator for access")]
    NoRights(Arc<str>),
    /// The token is genuine, but lacks a valid account limit for this subject.
    #[error(
        "the claim with your accounts or organisation is missing or invalid. Ask the operator of the identity \
         provider to correct it"
    )]
    Limit(Arc<str>),
}

impl JwtRefusal {
    /// Returns the name of the reason in the audit log.
    #[must_use]
    pub const fn reason(&self) -> &'static str {
        match self {
            Self::Malformed => "malformed",
            Self::Signature => "bad_signature",
            Self::UnknownKey => "unknown_key",
            Self::NoKeys => "provider_unavailable",
            Self::Expired => "expired",
            Self::NotYetValid => "not_yet_valid",
            Self::Issuer => "wrong_issuer",
            Self::Audience => "wrong_audience",
            Self::Bound => "bound_token",
            Self::Nonce => "wrong_nonce",
            Self::NoRights(_) => "no_rights",
            Self::Limit(_) => "bad_limit",
        }
    }

    /// Returns the token's subject, if the provider has signed it for this node.
    #[must_use]
    pub fn subject(&self) -> Option<&str> {
        match self {
            Self::NoRights(subject) | Self::Limit(subject) => Some(subject),
            _ => None,
        }
    }
}

/// The reason why a login to the explorer has failed. The visitor sees the message.
#[derive(Debug, thiserror::Error)]
pub enum LoginError {
    /// The provider's response belongs to no login that this browser has started.
    #[error("it took too long, or it was not started in this browser tab. Log in again")]
    WrongState,
    /// The provider has returned this OAuth error code instead of an authorization code.
    #[error("the identity provider returned the error {0:?}")]
    DeniedByProvider(String),
    /// The node knows no usable endpoint of the provider.
    #[error(
        "the node cannot reach the identity provider, or the provider offers no login over HTTPS. Try again later"
    )]
    ProviderUnavailable,
    /// Too many logins are waiting for the provider.
    #[error("too many logins are under way. Try again shortly")]
    Busy,
    /// The provider has not exchanged the authorization code for an ID token.
    #[error(transparent)]
    CodeRefused(SsoError),
    /// The ID token gives no access.
    #[error("{refusal}")]
    Token {
        /// The fault of the token.
        refusal: JwtRefusal,
        /// The URL at which a user without rights can log out at the provider, in order to log in under another name.
        provider_logout: Option<Box<Url>>,
    },
    /// The operating system has provided no random bytes. The log has the cause.
    #[error("the node cannot generate a secret")]
    NoRandomness,
}

impl LoginError {
    /// Returns the name of the reason in the audit log.
    #[must_use]
    pub fn reason(&self) -> &'static str {
        match self {
            Self::WrongState => "wrong_state",
            Self::DeniedByProvider(_) => "denied_by_provider",
            Self::ProviderUnavailable => JwtRefusal::NoKeys.reason(),
            Self::Busy => "busy",
            Self::CodeRefused(_) => "code_refused",
            Self::Token { refusal, .. } => refusal.reason(),
            Self::NoRandomness => "internal",
        }
    }
}
