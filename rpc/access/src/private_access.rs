//! The rights of an API token to private data, and the checks of a call that uses such data.

use quorate_types::CollectionId;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;
use std::fmt;
use std::str::FromStr;
use std::sync::Arc;

/// An operation on private records that a token can allow. No right implies another.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum PrivateRight {
    /// Reading, searching, disclosing and exporting private records, and reading the status of the vaults
    /// that store them.
    Read,
    /// Writing and importing private records.
    Write,
    /// Giving the organisation's consent to erase a private record, and deleting a removed member's own copy.
    Erase,
}

impl PrivateRight {
    /// All rights.
    pub const ALL: [Self; 3] = [Self::Read, Self::Write, Self::Erase];

    /// Returns the right's name in `tokens.toml` and on the command line.
    #[must_use]
    pub const fn name(self) -> &'static str {
        match self {
            Self::Read => "read",
            Self::Write => "write",
            Self::Erase => "erase",
        }
    }
}

impl FromStr for PrivateRight {
    type Err = &'static str;

    fn from_str(text: &str) -> Result<Self, Self::Err> {
        Self::ALL.into_iter().find(|right| right.name() == text).ok_or("the rights are read, write and erase")
    }
}

/// The private data collections to which an API token gives access. In `tokens.toml`, they are a list of ids
/// or `["all"]`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(try_from = "Vec<String>", into = "Vec<String>")]
pub enum Collections {
    /// Every private data collection, including those that are created later.
    All,
    /// The private data collections with these ids.
    Only(BTreeSet<CollectionId>),
}

impl Collections {
    /// Returns whether a private data collection is included.
    #[must_use]
    pub fn contains(&self, collection: CollectionId) -> bool {
        match self {
            Self::All => true,
            Self::Only(ids) => ids.contains(&collection),
        }
    }
}

impl TryFrom<Vec<String>> for Collections {
    type Error = String;

    fn try_from(names: Vec<String>) -> Result<Self, String> {
        if names == ["all"] {
            return Ok(Self::All);
        }
        let id = |name: &String| {
            name.parse().map_err(|_| {
                format!("{name:?} is not a collection id. Give ids of 64 hexadecimal digits, or `all` alone")
            })
        };
        names.iter().map(id).collect::<Result<_, _>>().map(Self::Only)
    }
}

impl From<Collections> for Vec<String> {
    fn from(collections: Collections) -> Self {
        match collections {
            Collections::All => vec!["all".to_owned()],
            Collections::Only(ids) => ids.iter().map(ToString::to_string).collect(),
        }
    }
}

/// A token's rights to private data.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(deny_unknown_fields)]
pub struct PrivateAccess {
    /// The private data collections to which the rights apply.
    pub collections: Collections,
    /// The allowed operations.
    pub rights: BTreeSet<PrivateRight>,
}

impl PrivateAccess {
    /// Creates an API token's rights to some private data collections.
    #[must_use]
    pub fn new(collections: Collections, rights: impl IntoIterator<Item = PrivateRight>) -> Self {
        Self { collections, rights: rights.into_iter().collect() }
    }
}

impl fmt::Display for PrivateAccess {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let rights: Vec<_> = self.rights.iter().map(|right| right.name()).collect();
        write!(f, "private {} in ", rights.join("+"))?;
        match &self.collections {
            Collections::All => f.write_str("all collections"),
            only => f.write_str(&Vec::from(only.clone()).join(" ")),
        }
    }
}

/// The reason why a request may not use private data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum PrivateAccessError {
    /// The request came over a connection that others could read.
    #[error(
        "private calls need TLS, except from the node's own machine. Use an https:// address. A reverse proxy must send \
         the header X-Forwarded-Proto: https. If this request had a token, revoke it, because it was sent unencrypted"
    )]
    TlsRequired,
    /// The request has no token.
    #[error(
        "private calls need an API token with rights to private data, and the request has none. Send one in the header \
         Authorization: Bearer TOKEN. {CREATE_TOKEN}"
    )]
    NoToken,
    /// The request's token is unknown, has expired, or has no rights to private data.
    #[error(
        "private calls need an API token with rights to private data, but the request's token is unknown to this node, \
         has expired or has no such rights. {CREATE_TOKEN}"
    )]
    UnsuitableToken,
    /// The token's rights do not cover this collection.
    #[error("the API token does not name the collection {0}. Ask the node's operator for another token")]
    OtherCollection(CollectionId),
    /// The token lacks this right.
    #[error("the API token lacks the private right `{}`. Ask the node's operator for another token", .0.name())]
    MissingRight(PrivateRight),
}

/// The remedy for a request without a suitable token.
const CREATE_TOKEN: &str =
    "The node's operator creates one with `quorate token add NAME --collection ID --private read`";

/// The access of one request to private data. The default has none.
#[derive(Clone, Debug, Default)]
pub struct PrivateGrant {
    /// The rights of the request's bearer token.
    pub access: Option<Arc<PrivateAccess>>,
    /// Whether the request has an `Authorization` header, valid or not.
    pub has_token: bool,
    /// Whether the request came over TLS or from this machine.
    pub is_confidential: bool,
}

impl PrivateGrant {
    /// Returns the token's rights to private data.
    ///
    /// # Errors
    /// Fails if the token has no such rights, or may not use them on this connection.
    pub fn authenticated(&self) -> Result<&PrivateAccess, PrivateAccessError> {
        match self.access.as_deref() {
            _ if !self.is_confidential => Err(PrivateAccessError::TlsRequired),
            Some(access) => Ok(access),
            None if self.has_token => Err(PrivateAccessError::UnsuitableToken),
            None => Err(PrivateAccessError::NoToken),
        }
    }

    /// Checks that the request's API token has a right to private data, for one collection if it is given.
    /// Returns all collections that the token names.
    ///
    /// # Errors
    /// Fails as [`Self::authenticated`] does, or if the token lacks the collection or the right. The error depends only on
    /// the token, so it reveals nothing about the collection or its records.
    pub fn check(
        &self,
        right: PrivateRight,
        collection: Option<CollectionId>,
    ) -> Result<&Collections, PrivateAccessError> {
        let access = self.authenticated()?;
        match collection {
            Some(id) if !access.collections.contains(id) => Err(PrivateAccessError::OtherCollection(id)),
            _ if !access.rights.contains(&right) => Err(PrivateAccessError::MissingRight(right)),
            _ => Ok(&access.collections),
        }
    }
}
