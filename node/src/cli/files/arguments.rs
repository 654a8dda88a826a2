//! The options that select a shared folder (a directory tree stored on the ledger) and the nodes that serve
//! it.

use crate::cli::account_keys::Unlocking;
use crate::cli::node_address::Credentials;
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_files::{Age, Folder};
use quorate_procedures::folders::Nodes;
use quorate_types::AccountId;
use std::path::PathBuf;
use std::time::Duration;

/// The options that select the nodes to use, and the genesis document that their responses are verified
/// against.
#[derive(Debug, Args)]
#[command(mut_arg("genesis", |genesis| genesis.required(true)))]
pub(crate) struct Network {
    /// The API address of a node. If you name several, the next one is used when a node fails or returns an
    /// invalid proof.
    #[arg(
        long,
        env = "QUORATE_RPC",
        value_name = "URL",
        value_delimiter = ',',
        default_value = "http://127.0.0.1:26600"
    )]
    pub(super) rpc: Vec<String>,
    #[command(flatten)]
    credentials: Credentials,
    #[command(flatten)]
    pub(super) trust: Trust,
    /// The time that an operation waits for a node or for a quorum before it fails. A write that has timed
    /// out may still be committed later.
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = parse_patience)]
    patience: Duration,
}

fn parse_patience(text: &str) -> Result<Duration, String> {
    let time = quorate_input::duration::parse(text)?;
    let is_sound = (1..=86_400).contains(&time.as_secs());
    if is_sound { Ok(time) } else { Err("the duration must be between one second and one day".to_owned()) }
}

impl Network {
    pub(super) fn nodes(&self) -> Result<Nodes<'_>, CliError> {
        Ok(Nodes::new(&self.rpc, self.credentials.access()?, self.trust.get()?, self.patience))
    }
}

/// The options that select a shared folder and the writers' keys.
#[derive(Debug, Args)]
pub(crate) struct FolderArgs {
    /// The shared folder's address, as printed by `quorate files init`.
    #[arg(long, env = "QUORATE_FOLDER", value_name = "ADDRESS")]
    pub(super) folder: AccountId,
    /// The key file of a writer. Repeat the option if several writers must sign. Without it, the folder is
    /// read-only.
    #[arg(long = "key", value_name = "FILE")]
    pub(super) keys: Vec<PathBuf>,
    #[command(flatten)]
    network: Network,
}

impl FolderArgs {
    /// Returns whether the options include a writer's key or a credential for the API.
    pub(super) const fn has_secrets(&self) -> bool {
        !self.keys.is_empty() || self.network.credentials.has_secret()
    }

    pub(super) fn open(&self, strict: bool, age: Option<Age>, may_change: bool) -> Result<Folder, CliError> {
        let keys =
            self.keys.iter().map(|path| Unlocking::default().secret(path)).collect::<Result<_, _>>()?;
        self.network.nodes()?.open(self.folder, keys, strict, age, may_change)
    }
}
