//! Maintenance operations in the node's directory.
//!
//! An intruder may have left symbolic links and other traps there. Each operation therefore runs in a process of the
//! supervisor's trusted copy of the program with the node's privileges, reads its request from standard input and
//! writes its result to standard output. Rules such as R46 are in `docs/internals/protocol.md`.

use crate::error::SupervisorError;
use crate::home_cleanup::clean_home;
use crate::ledger_repair::{SuspectedDamage, repair_ledger};
use quorate_config::{ConfigFile, api_tokens, load_genesis, webhooks};
use quorate_genesis::{HotKeys, member};
use quorate_platform::files::replace;
use quorate_types::PublicKey;
use quorate_types::validator::Card;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::path::Path;

/// The hidden subcommand with which the supervisor runs a maintenance operation.
pub const COMMAND: &str = "supervised-chore";

#[derive(Debug, Serialize, Deserialize)]
pub(crate) enum MaintenanceTask {
    /// Checks that a candidate executable can load the staged configuration, and returns `true`. It does not
    /// touch the node's directory.
    Trial,
    /// Cleans up the node's directory before the restart of a proactive recovery, and returns a description
    /// of each problem that it found.
    Tidy,
    /// Repairs the ledger after the restart of a proactive recovery has failed, and returns a description of
    /// each problem that it found.
    Mend(SuspectedDamage),
    /// Creates a new consensus key and network key, and returns their seeds.
    MakeKeys,
    /// Records that this validator descriptor is now in the validator set, and removes all other keys except
    /// the previous consensus key (the second field), which the node erases itself (R46).
    Settle(Box<Card>, PublicKey),
}

/// Runs the maintenance operation that standard input describes, and returns its result. `home` is the node's directory,
/// and `clean` is the directory with the supervisor's trusted copies of the node's program and configuration.
pub fn work(home: &Path, clean: &Path) -> Result<Value, SupervisorError> {
    let task = serde_json::from_reader(std::io::stdin().lock()).map_err(|error| {
        SupervisorError::Invalid(format!(
            "this program does not support the supervisor's maintenance request: {error}"
        ))
    })?;
    Ok(match task {
        MaintenanceTask::Trial => {
            ConfigFile::load(clean)?.validate()?;
            api_tokens::load(clean)?;
            webhooks::load(clean)?;
            load_genesis(clean)?;
            json!(true)
        }
        MaintenanceTask::Tidy => json!(clean_home(home, clean)?),
        MaintenanceTask::Mend(suspected) => json!(repair_ledger(home, clean, suspected)?),
        MaintenanceTask::MakeKeys => {
            let keys = HotKeys::make(home)?;
            json!([*keys.consensus().secret().seed(), *keys.network()?.secret().seed()])
        }
        MaintenanceTask::Settle(descriptor, before) => {
            replace(&member::card_path(home), &member::card_json(&descriptor)?)?;
            let is_other = |keys: &&HotKeys| {
                ![descriptor.validator.consensus, before].contains(&keys.consensus().public())
            };
            HotKeys::found(home)?.iter().filter(is_other).try_for_each(HotKeys::erase)?;
            crate::home_cleanup::remove_orphaned_network_keys(home)?;
            Value::Null
        }
    })
}
