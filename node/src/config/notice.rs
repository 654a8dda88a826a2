//! What a supervisor tells its node, in a file that the node cannot write.

use crate::error::NodeError;
use crate::files::{read_text, unnamed_in};
use quorate_rpc_client::types::recovery::Supervised;
use quorate_types::PublicKey;
use quorate_types::proof::Pin;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::fs::Permissions;
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

const FILE: &str = "notice.json";

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Notice {
    /// Whose seat is recovered.
    pub(crate) identity: PublicKey,
    /// For all to see. A node that starts during a recovery checks its ledger.
    pub(crate) supervised: Supervised,
    /// What the recovery has been waiting for; for the own operator only.
    pub(crate) waits: Option<String>,
    /// The window while all seats keep such turns.
    pub(crate) bound_ms: u64,
    /// The validators after the last recovery (R50).
    pub(crate) trust: Option<Pin>,
    /// Who is let in during a recovery, `KEY@HOST:PORT`: an old or empty ledger knows nobody's present key.
    pub(crate) peers: Vec<String>,
    /// The new network key, once it is said to have the seat and the node does not get on with the old one.
    pub(crate) network: Option<PublicKey>,
}

impl Notice {
    pub(crate) fn read(folder: &Path) -> Result<Self, NodeError> {
        let path = folder.join(FILE);
        serde_json::from_str(&read_text(&path)?).map_err(|error| NodeError::in_file(&path, error))
    }

    pub(crate) fn write(&self, folder: &Path) -> Result<(), NodeError> {
        let path = folder.join(FILE);
        let write = || {
            let mut file = unnamed_in(folder, 0o600)?;
            file.write_all(json!(self).to_string().as_bytes())?;
            // Whatever the supervisor's mask is: the folder says who may read. It is written again at each start.
            file.as_file().set_permissions(Permissions::from_mode(0o644))?;
            Ok(file.persist(&path).map(drop)?)
        };
        write().map_err(NodeError::file("write", &path))
    }
}
