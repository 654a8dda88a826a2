//! Votes a devnet to protocol version 4, which no genesis document can name, with the command that real members use.

use crate::error::DevnetError;
use crate::keys_and_genesis::ACCOUNTS;
use crate::paths::{account_path, identity_path};
use crate::topology::Plan;
use crate::validator_process::run_program;
use quorate_platform::ErrorContext;
use quorate_platform::files::replace;
use serde_json::Value;
use std::ffi::OsString;
use std::path::{Path, PathBuf};

/// The number of proposals that an upgrade from the earliest version needs, including that of a service.
const ROUNDS: usize = 4;
/// The name of the file that records a completed vote.
const MARKER: &str = "upgraded";

/// Lets the validators approve in turn until the chain has the version, its recommended settings and the program's service.
///
/// A devnet completes this vote only once, so that a restart does not undo its user's later votes.
pub(crate) fn vote(dir: &Path, plan: Plan, rpc: &str) -> Result<(), DevnetError> {
    let marker = dir.join(MARKER);
    if marker.try_exists().map_err(DevnetError::file("check for", &marker))? {
        return Ok(());
    }
    let folder = dir.join("approvals");
    // An interrupted vote may have left files.
    let _ = std::fs::remove_dir_all(&folder);
    std::fs::create_dir_all(&folder).map_err(DevnetError::file("create the directory", &folder))?;
    let file = |index| folder.join(Plan::name(index) + ".yes");
    let mut failure =
        DevnetError::State("the approvals of the devnet's validators were not enough".to_owned());
    for index in (0..ROUNDS).flat_map(|_| plan.indices()) {
        let mut arguments = ["validator", "upgrade", "--json", "--rpc", rpc].map(OsString::from).to_vec();
        let key = account_path(dir, ACCOUNTS[0]);
        for (option, path) in
            [("--identity", identity_path(dir, index)), ("--out", file(index)), ("--key", key)]
        {
            arguments.extend([option.into(), path.into()]);
        }
        arguments.extend(plan.indices().map(file).filter(|path| path.exists()).map(PathBuf::into_os_string));
        match run_program(&arguments, false) {
            Ok(report)
                if serde_json::from_slice::<Value>(&report)
                    .is_ok_and(|report| report["complete"] == true) =>
            {
                std::fs::remove_dir_all(&folder).map_err(DevnetError::file("delete", &folder))?;
                return Ok(replace(&marker, &[])?);
            }
            Ok(_) => {}
            // This validator may have been removed, or another one may still be starting.
            Err(error) => failure = error,
        }
    }
    Err(failure)
}
