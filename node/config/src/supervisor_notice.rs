//! The file through which the supervisor process (`quorate supervise`) instructs its node during proactive
//! recovery. A node that runs as another user (`--user`) can read it but cannot write it.
//! The node in turn marks its own directory as supervised, for the commands that change it.

use crate::error::ConfigError;
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_text, temporary_file_in};
use quorate_rpc_types::recovery::Supervised;
use quorate_types::PublicKey;
use quorate_types::proof::TrustedCheckpoint;
use serde::{Deserialize, Serialize};
use serde_json::json;
use std::fs::{self, File, Permissions};
use std::io::Write;
use std::os::unix::fs::PermissionsExt;
use std::path::Path;

const FILE: &str = "notice.json";
/// The empty file that shows that a node last ran under a supervisor, so that it obeys no file in its own directory.
const MARK: &str = "data/supervised";

/// Returns whether the node in `home` last ran under a supervisor.
#[must_use]
pub fn is_supervised(home: &Path) -> bool {
    home.join(MARK).symlink_metadata().is_ok()
}

/// Records whether the node in `home` runs under a supervisor.
///
/// # Errors
/// Fails if the record cannot be created or removed.
pub fn record_supervision(home: &Path, has_supervisor: bool) -> Result<(), ConfigError> {
    let path = home.join(MARK);
    match (is_supervised(home), has_supervisor) {
        (false, true) => File::create_new(&path).map(drop).map_err(ConfigError::file("create", &path)),
        (true, false) => fs::remove_file(&path).map_err(ConfigError::file("remove", &path)),
        _ => Ok(()),
    }
}

/// The status and instructions that the supervisor process (`quorate supervise`) writes for its node.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Notice {
    /// The identity key of the supervised validator.
    pub identity: PublicKey,
    /// The status of proactive recovery that the node publishes. A node that starts during a recovery audits
    /// its ledger.
    pub supervised: Supervised,
    /// The condition that the running proactive recovery is waiting for. It is shown only to the node's own
    /// operator.
    pub waits: Option<String>,
    /// The window of vulnerability in milliseconds, within which at most f validators may be compromised. It
    /// holds if all validators keep this schedule of proactive recoveries.
    pub bound_ms: u64,
    /// The trusted checkpoint (an epoch and the hash of its validator set) as of the last proactive recovery.
    pub trust: Option<TrustedCheckpoint>,
    /// Peers to admit during a proactive recovery, as `KEY@HOST:PORT`, because an old or empty ledger lacks
    /// their current keys.
    pub peers: Vec<String>,
    /// The network key to which the node should switch. It is set when the validator's key rotation is
    /// reported as committed and the node makes no progress with the old key.
    pub network: Option<PublicKey>,
}

impl Notice {
    /// Creates a notice that only reports the status of proactive recovery to the supervised node, without
    /// any instruction.
    pub const fn new(identity: PublicKey, supervised: Supervised, bound_ms: u64) -> Self {
        Self { identity, supervised, waits: None, bound_ms, trust: None, peers: Vec::new(), network: None }
    }

    /// Reads the notice from `folder`, in which the supervisor process keeps the files that its node may only
    /// read.
    pub fn read(folder: &Path) -> Result<Self, ConfigError> {
        let path = folder.join(FILE);
        serde_json::from_str(&read_text(&path)?).map_err(|error| ConfigError::in_file(&path, error))
    }

    /// Atomically replaces the notice in `folder`, in which the supervisor process keeps the files that its
    /// node may only read.
    pub fn write(&self, folder: &Path) -> Result<(), ConfigError> {
        let path = folder.join(FILE);
        let write = || {
            let mut file = temporary_file_in(folder, 0o600)?;
            file.write_all(json!(self).to_string().as_bytes())?;
            // Set the mode regardless of the supervisor's umask, because the directory controls who may read.
            // The file is rewritten at each start.
            file.as_file().set_permissions(Permissions::from_mode(0o644))?;
            Ok(file.persist(&path).map(drop)?)
        };
        write().map_err(ConfigError::file("write", &path))
    }
}
