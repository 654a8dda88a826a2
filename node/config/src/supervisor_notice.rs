//! The file through which a supervisor instructs its node. The node can read it but cannot write it.

use crate::error::ConfigError;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_text, unnamed_in};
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

/// The status and instructions that a supervisor writes for its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[non_exhaustive]
pub struct Notice {
    /// The identity key of the supervised validator.
    pub identity: PublicKey,
    /// The public recovery status. A node that starts during a recovery audits its ledger.
    pub supervised: Supervised,
    /// The condition that the recovery is waiting for. It is shown only to the node's own operator.
    pub waits: Option<String>,
    /// The window of vulnerability in milliseconds, if all validators keep this schedule.
    pub bound_ms: u64,
    /// The trusted checkpoint as of the last recovery.
    pub trust: Option<Pin>,
    /// Peers to admit during a recovery, as `KEY@HOST:PORT`, because an old or empty ledger lacks their current keys.
    pub peers: Vec<String>,
    /// The new network key, set when the rotation is reported as committed and the node makes no progress with the old key.
    pub network: Option<PublicKey>,
}

impl Notice {
    /// Creates a notice that only reports the status, without any instruction for a recovery.
    pub const fn new(identity: PublicKey, supervised: Supervised, bound_ms: u64) -> Self {
        Self { identity, supervised, waits: None, bound_ms, trust: None, peers: Vec::new(), network: None }
    }

    /// Reads the notice in the directory of the supervisor's clean copies.
    pub fn read(folder: &Path) -> Result<Self, ConfigError> {
        let path = folder.join(FILE);
        serde_json::from_str(&read_text(&path)?).map_err(|error| ConfigError::in_file(&path, error))
    }

    /// Atomically replaces the notice in the directory of the supervisor's clean copies.
    pub fn write(&self, folder: &Path) -> Result<(), ConfigError> {
        let path = folder.join(FILE);
        let write = || {
            let mut file = unnamed_in(folder, 0o600)?;
            file.write_all(json!(self).to_string().as_bytes())?;
            // Set the mode regardless of the supervisor's umask, because the directory controls who may read.
            // The file is rewritten at each start.
            file.as_file().set_permissions(Permissions::from_mode(0o644))?;
            Ok(file.persist(&path).map(drop)?)
        };
        write().map_err(ConfigError::file("write", &path))
    }
}
