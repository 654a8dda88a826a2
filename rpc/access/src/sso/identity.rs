//! A user or service that the identity provider has authenticated.

use crate::rights::Rights;
use crate::sso::error::JwtRefusal;
use crate::sso::keys::{Claims, Verified};
use crate::sso::rules::{self, Rule};
use serde_json::Value;
use std::sync::Arc;
use tokio::sync::watch;

/// The claims from which the displayed name is taken, in the order of preference.
const NAME_CLAIMS: [&str; 4] = ["name", "preferred_username", "email", "sub"];
/// The number of characters after which a displayed name is cut off.
const NAME_CHARACTERS: usize = 64;

/// The subject and the rights of a verified JWT, or of the session that it started.
#[derive(Clone, Debug)]
pub struct Identity {
    /// The claim `sub`, which the audit log records.
    pub subject: Arc<str>,
    /// The rights that the first matching rule gives.
    pub rights: Rights,
    /// The name that the explorer shows. Users can often choose it themselves.
    pub name: Arc<str>,
    /// The thumbprint of the key that signed the JWT.
    pub(super) key: Arc<str>,
    /// The channel that closes when the session ends. A bearer token has none.
    pub(super) session: Option<watch::Receiver<()>>,
}

impl Identity {
    /// Applies the rules to the claims of a token.
    pub(super) fn new(token: Verified, rules: &[Rule]) -> Result<Self, JwtRefusal> {
        let mut rights = rules::rights(rules, &token.claims, &token.subject)?;
        rights.expires = Some(token.expires);
        Ok(Self { subject: token.subject, rights, name: name(&token.claims), key: token.key, session: None })
    }
}

fn name(claims: &Claims) -> Arc<str> {
    let mut names = NAME_CLAIMS.iter().filter_map(|claim| claims.get(*claim).and_then(Value::as_str));
    let name = names.find(|name| !name.trim().is_empty()).unwrap_or_default();
    name.chars().filter(|character| !character.is_control()).take(NAME_CHARACTERS).collect::<String>().into()
}
