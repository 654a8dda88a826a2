//! The kinds of keys and their purposes.

use serde::{Deserialize, Serialize};
use std::fmt;
use std::path::{Path, PathBuf};

/// The purpose of a key. Each key has one purpose, and a key file of the wrong kind is rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "snake_case")]
pub enum KeyKind {
    /// Signs a member's validator descriptor and its approvals of governance proposals, including key
    /// rotations. Keep it offline once the descriptor exists.
    Identity,
    /// Signs proposals, votes and the other consensus messages.
    Consensus,
    /// Authenticates the node's connections to peers.
    Network,
    /// Signs an account's transactions.
    Account,
}

impl KeyKind {
    /// Returns the path of the key file of this kind in the node directory `home`.
    #[must_use]
    pub fn path(self, home: &Path) -> PathBuf {
        home.join("keys").join(format!("{self}.json"))
    }
}

impl fmt::Display for KeyKind {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self {
            Self::Identity => "identity",
            Self::Consensus => "consensus",
            Self::Network => "network",
            Self::Account => "account",
        })
    }
}
