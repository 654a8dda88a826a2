//! Makes a devnet's validators approve governance proposals, with the commands that the members of a real network use.
//!
//! The proposals upgrade an older chain to the latest protocol version, enable the replicated service that is compiled into this
//! program, if there is one, and apply the settings from the command line.

use crate::error::DevnetError;
use crate::keys_and_genesis::ACCOUNTS;
use crate::paths::{account_path, identity_path};
use crate::topology::Plan;
use crate::validator_process::run_program;
use quorate_platform::ErrorContext;
use quorate_platform::files::replace;
use quorate_rpc_client::Client;
use quorate_rpc_client::types::system_state::RegistrySettings;
use quorate_types::registry::Setting;
use serde_json::Value;
use std::ffi::OsString;
use std::path::PathBuf;

/// The number of proposals that an upgrade from the earliest version needs, including that of a service.
const ROUNDS: usize = 4;
/// The name of the file that records a completed vote.
const MARKER: &str = "upgraded";

/// The votes that a devnet's validators cast before it is ready.
pub(crate) struct Votes {
    /// The devnet's directory.
    pub(crate) dir: PathBuf,
    /// The settings that the chain is to have in addition to the recommended ones.
    pub(crate) settings: Vec<Setting>,
}

impl Votes {
    /// Votes for the latest protocol version, its recommended settings and the program's service, and then for `self.settings`.
    ///
    /// A devnet completes the first vote only once, so that a restart does not undo its user's later votes.
    pub(crate) fn cast(&self, plan: Plan, node: &Client) -> Result<(), DevnetError> {
        let marker = self.dir.join(MARKER);
        if !marker.try_exists().map_err(DevnetError::file("check for", &marker))? {
            let turns = (0..ROUNDS).flat_map(|_| plan.indices());
            self.in_turns(turns, |index| self.upgrade(plan, node, index))?;
            replace(&marker, &[])?;
        }
        for setting in &self.settings {
            if !node.ask(&RegistrySettings::new()).is_ok_and(|current| current.value.has(*setting)) {
                self.in_turns(plan.indices(), |index| self.set(*setting, plan, node, index))?;
            }
        }
        Ok(())
    }

    /// Lets the validators act in turn, until `act` reports that the vote is complete.
    fn in_turns(
        &self,
        turns: impl Iterator<Item = u16>,
        act: impl Fn(u16) -> Result<bool, DevnetError>,
    ) -> Result<(), DevnetError> {
        let directory = self.directory();
        // An interrupted vote may have left files.
        let _ = std::fs::remove_dir_all(&directory);
        std::fs::create_dir_all(&directory).map_err(DevnetError::file("create the directory", &directory))?;
        let mut failure =
            DevnetError::State("the approvals of the devnet's validators were not enough".to_owned());
        for index in turns {
            match act(index) {
                Ok(true) => {
                    std::fs::remove_dir_all(&directory).map_err(DevnetError::file("delete", &directory))?;
                    return Ok(());
                }
                Ok(false) => {}
                // The approvals may still be too few, this validator may have been removed, or another one may still be starting.
                Err(error) => failure = error,
            }
        }
        Err(failure)
    }

    /// Lets one validator approve the upgrade's next proposal, and returns whether the upgrade is complete.
    fn upgrade(&self, plan: Plan, node: &Client, index: u16) -> Result<bool, DevnetError> {
        let command = ["validator", "upgrade", "--json", "--rpc", node.url()].map(OsString::from);
        let report =
            run_program(&[command.to_vec(), self.signer(index), self.submission(plan)].concat(), false)?;
        Ok(serde_json::from_slice::<Value>(&report).is_ok_and(|report| report["complete"] == true))
    }

    /// Lets one validator approve a setting, and submits it. This fails until a quorum has approved.
    fn set(&self, setting: Setting, plan: Plan, node: &Client, index: u16) -> Result<bool, DevnetError> {
        let option = format!("--{}={}", setting.name().replace('_', "-"), setting.value());
        let approve = ["validator", "approve", option.as_str(), "--rpc", node.url()].map(OsString::from);
        run_program(&[approve.to_vec(), self.signer(index)].concat(), false)?;
        let apply = ["validator", "apply", "--rpc", node.url()].map(OsString::from);
        run_program(&[apply.to_vec(), self.submission(plan)].concat(), false).map(|_| true)
    }

    /// Returns the arguments with which a validator signs its approval file.
    fn signer(&self, index: u16) -> Vec<OsString> {
        let identity = identity_path(&self.dir, index);
        vec!["--identity".into(), identity.into(), "--out".into(), self.file(index).into()]
    }

    /// Returns the arguments with which a demo account submits the approval files that exist.
    fn submission(&self, plan: Plan) -> Vec<OsString> {
        let mut arguments: Vec<OsString> = vec!["--key".into(), account_path(&self.dir, ACCOUNTS[0]).into()];
        let files = plan.indices().map(|index| self.file(index)).filter(|path| path.exists());
        arguments.extend(files.map(PathBuf::into_os_string));
        arguments
    }

    fn directory(&self) -> PathBuf {
        self.dir.join("approvals")
    }

    fn file(&self, index: u16) -> PathBuf {
        self.directory().join(Plan::name(index) + ".yes")
    }
}
