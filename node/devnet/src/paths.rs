//! The paths of the keys and the genesis document in a devnet's directory.

use crate::topology::Plan;
use std::path::{Path, PathBuf};

/// Returns the path of the genesis document.
pub(crate) fn genesis_path(dir: &Path) -> PathBuf {
    dir.join("genesis.json")
}

/// Returns the path of the copy of a validator's identity key, which survives the deletion of the node's
/// directory.
pub(crate) fn identity_path(dir: &Path, index: u16) -> PathBuf {
    dir.join("identities").join(Plan::name(index) + ".json")
}

/// Returns the path of a demo account's key.
pub(crate) fn account_path(dir: &Path, name: &str) -> PathBuf {
    dir.join("accounts").join(format!("{name}.json"))
}
