//! The options that select a shared folder (a directory tree stored on the ledger) and the nodes that serve
//! it.

use crate::cli::node_address::Credentials;
use crate::cli::terminal::Terminal;
use crate::cli::trust::Trust;
use crate::error::CliError;
use clap::Args;
use quorate_files::{Age, Chain, Folder, Node, Settings};
use quorate_platform::output::Output;
use quorate_procedures::{Session, tx};
use quorate_rpc_client::Client;
use quorate_types::crypto::SecretKey;
use quorate_types::proof::LightClient;
use quorate_types::{AccountId, PublicKey};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// The time after which the check of consent tries the next node.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// The options that select the nodes to use, and the genesis document that their responses are verified
/// against.
#[derive(Debug, Args)]
#[command(mut_arg("genesis", |genesis| genesis.required(true).env("QUORATE_GENESIS")))]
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
    pub(super) credentials: Credentials,
    #[command(flatten)]
    pub(super) trust: Trust,
    /// The time that an operation waits for a node or for a quorum before it fails. A write that has timed
    /// out may still be committed later.
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = parse_patience)]
    pub(super) patience: Duration,
}

pub(crate) fn parse_patience(text: &str) -> Result<Duration, String> {
    let time = humantime::parse_duration(text)
        .map_err(|error| format!("{error}. Write a duration such as 60s or 10m"))?;
    let is_sound = (1..=86_400).contains(&time.as_secs());
    if is_sound { Ok(time) } else { Err("the duration must be between one second and one day".to_owned()) }
}

impl Network {
    pub(super) fn nodes(&self) -> Result<Vec<Node>, CliError> {
        let access = self.credentials.access()?;
        Ok(self.rpc.iter().map(|url| Node::new(url, access.clone())).collect::<Result<_, _>>()?)
    }

    /// Sends a request to each node in turn, and returns the first successful result.
    pub(super) fn first<T>(&self, ask: impl Fn(Client) -> Result<T, CliError>) -> Result<T, CliError> {
        let access = self.credentials.access()?;
        let mut answers = self.rpc.iter().map(|url| ask(Client::with_access(url, access.clone())?));
        let first = answers
            .next()
            .unwrap_or_else(|| Err(CliError::Usage("no node was given. Pass --rpc URL".to_owned())));
        first.or_else(|error| answers.find_map(Result::ok).ok_or(error))
    }

    /// Asks, warns or fails if a change that `keys` sign would give the consent of their own accounts or of the folder.
    pub(super) fn check_consent(
        &self,
        output: Output,
        folder: Option<AccountId>,
        keys: &[PublicKey],
    ) -> Result<(), CliError> {
        let node = self.first(|node| Ok(node.within(PROBE_TIMEOUT)?.status().map(|_| node)?));
        // If no node responds, the check reports that it has failed.
        let node = node.or_else(|_| self.first(|node| Ok(node.within(PROBE_TIMEOUT)?)))?;
        let session = Session::new(node, None).reporting(Terminal::new(output));
        tx::check_consent(&session, keys.iter().copied().map(AccountId::from).chain(folder), keys)
    }

    pub(super) fn trusted(&self) -> Result<LightClient, CliError> {
        self.first(|node| Session::new(node, self.trust.get()?).trusted())?.ok_or_else(|| {
            CliError::Usage(
                "--genesis is required, because all responses of the nodes are verified against it"
                    .to_owned(),
            )
        })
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
    pub(super) network: Network,
}

impl FolderArgs {
    /// Opens the folder. A command that may change it passes `consent`, on which its warnings appear.
    pub(super) fn open(
        &self,
        strict: bool,
        age: Option<Age>,
        consent: Option<Output>,
    ) -> Result<Folder, CliError> {
        let Self { folder, keys, network } = self;
        let keys: Vec<_> = keys.iter().map(|path| load_key(path)).collect::<Result<_, _>>()?;
        let signers: Vec<_> = keys.iter().map(SecretKey::public).collect();
        let (nodes, trusted, patience) = (network.nodes()?, network.trusted()?, network.patience);
        let chain = Chain::open(Settings { folder: *folder, nodes, trusted, keys, strict, patience })?;
        if let Some(consent) = consent.filter(|_| !signers.is_empty()) {
            network.check_consent(consent, Some(*folder), &signers)?;
        }
        Ok(Folder::new(chain, age))
    }
}

pub(crate) fn load_key(path: &Path) -> Result<SecretKey, CliError> {
    crate::cli::account_keys::Unlocking::default().secret(path)
}
