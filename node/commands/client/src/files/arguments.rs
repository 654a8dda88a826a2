//! The options that select a shared folder (a directory tree stored on the ledger) and the nodes that serve
//! it.

use crate::error::{Error, reject};
use crate::options::keys::UnlockArgs;
use crate::options::node::Credentials;
use crate::options::trust::TrustArgs;
use crate::sdk::run;
use crate::session::Session;
use crate::trust::Trust;
use clap::Args;
use quorate_files::{Age, Chain, Folder, Node, Settings};
use quorate_rpc_client::{Access, Client, SavedProof, Verified};
use quorate_sdk::ErrorKind;
use quorate_types::crypto::SecretKey;
use quorate_types::proof::LightClient;
use quorate_types::{AccountId, PublicKey};
use serde_json::Value;
use std::path::PathBuf;
use std::sync::Arc;
use std::time::Duration;

const GENESIS_REQUIRED: &str =
    "--genesis is required, because all responses of the nodes are verified against it";

/// The time after which [`Nodes::check_consent`] tries the next node.
const PROBE_TIMEOUT: Duration = Duration::from_secs(5);

/// The options that select the nodes to use, and the genesis document that their responses are verified
/// against.
#[derive(Debug, Args)]
#[command(mut_arg("genesis", |genesis| genesis.required(true)))]
pub(super) struct NetworkArgs {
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
    pub(super) trust: TrustArgs,
    /// The time that an operation waits for a node or for a quorum before it fails. A write that has timed
    /// out may still be committed later.
    #[arg(long, value_name = "TIME", default_value = "60s", value_parser = parse_patience)]
    pub(super) patience: Duration,
}

fn parse_patience(text: &str) -> Result<Duration, String> {
    let time = quorate_input::duration::parse(text)?;
    let is_sound = (1..=86_400).contains(&time.as_secs());
    if is_sound { Ok(time) } else { Err("the duration must be between one second and one day".to_owned()) }
}

/// The options that select a shared folder and the writers' keys.
#[derive(Debug, Args)]
pub(super) struct FolderArgs {
    /// The shared folder's address, as printed by `quorate files init`.
    #[arg(long, env = "QUORATE_FOLDER", value_name = "ADDRESS")]
    pub(super) folder: AccountId,
    /// The key file of a writer. Repeat the option if several writers must sign. Without it, the folder is
    /// read-only.
    #[arg(long = "key", value_name = "FILE")]
    pub(super) keys: Vec<PathBuf>,
    #[command(flatten)]
    network: NetworkArgs,
}

impl FolderArgs {
    /// Returns whether the options include a writer's key or a credential for the API.
    pub(super) const fn has_secrets(&self) -> bool {
        !self.keys.is_empty() || self.network.credentials.has_secret()
    }

    /// Opens the folder, which is read-only without keys. With `strict`, each read reflects all earlier commits. `age` has the
    /// keys that encrypt files. Set `may_change` if the command can write, so that it first runs [`Nodes::check_consent`].
    pub(super) fn open(&self, strict: bool, age: Option<Age>, may_change: bool) -> Result<Folder, Error> {
        let keys: Vec<_> =
            self.keys.iter().map(|path| UnlockArgs::default().secret(path)).collect::<Result<_, _>>()?;
        let signers: Vec<_> = keys.iter().map(SecretKey::public).collect();
        let nodes = self.network.nodes()?;
        let chain = Chain::open(Settings {
            folder: self.folder,
            nodes: nodes.all()?,
            trusted: nodes.trusted()?,
            keys,
            strict,
            patience: self.network.patience,
        })?;
        if may_change && !signers.is_empty() {
            nodes.check_consent(Some(self.folder), &signers)?;
        }
        Ok(Folder::new(chain, age))
    }
}

/// The nodes that serve shared folders. The next one is used when a node fails or returns an invalid proof.
pub(super) struct Nodes<'a> {
    urls: &'a [String],
    access: Access,
    trust: Option<Trust>,
}

impl NetworkArgs {
    /// Reads the credentials, whose files may be pipes that can be read only once.
    pub(super) fn nodes(&self) -> Result<Nodes<'_>, Error> {
        Ok(Nodes { urls: &self.rpc, access: self.credentials.access()?, trust: self.trust.get()? })
    }
}

impl Nodes<'_> {
    pub(super) fn all(&self) -> Result<Vec<Node>, Error> {
        Ok(self.urls.iter().map(|url| Node::new(url, self.access.clone())).collect::<Result<_, _>>()?)
    }

    /// Sends a request to each node in turn, and returns the first successful result.
    pub(super) fn first<T>(&self, ask: impl Fn(Client) -> Result<T, Error>) -> Result<T, Error> {
        let mut answers = self.urls.iter().map(|url| ask(Client::with_access(url, self.access.clone())?));
        let first = answers.next().unwrap_or_else(|| reject("no node was given. Pass --rpc URL"));
        first.or_else(|error| answers.find_map(Result::ok).ok_or(error))
    }

    /// Fails if a transaction that `keys` sign would let an organisation take control of their own accounts or of the folder's. On
    /// some chains, an account's first signature counts as its *consent* to that.
    pub(super) fn check_consent(&self, folder: Option<AccountId>, keys: &[PublicKey]) -> Result<(), Error> {
        let node = self.first(|node| Ok(node.within(PROBE_TIMEOUT)?.status().map(|_| node)?));
        // If no node responds, any one is used, so that the check below reports the failure.
        let node = node.or_else(|_| self.first(|node| Ok(node.within(PROBE_TIMEOUT)?)))?;
        let session = Session::new(node, None);
        for account in keys.iter().copied().map(AccountId::from).chain(folder) {
            match run(session.sdk()?.check_first_signature(account, keys)) {
                // A writer's key need not have an account of its own.
                Err(Error::Sdk(error)) if error.kind() == ErrorKind::NotFound => {}
                checked => checked?,
            }
        }
        Ok(())
    }

    /// Sends a request to each node in turn through a session that verifies responses. Without `--genesis`, it sends none.
    fn first_verified<T>(&self, ask: impl Fn(Session) -> Result<Option<T>, Error>) -> Result<T, Error> {
        let verified = match &self.trust {
            Some(trust) => self.first(|node| ask(Session::new(node, Some(trust.clone()))))?,
            None => None,
        };
        verified.map_or_else(|| reject(GENESIS_REQUIRED), Ok)
    }

    /// Returns the light client with which responses are verified.
    pub(super) fn trusted(&self) -> Result<LightClient, Error> {
        self.first_verified(|session| session.trusted()).map(Arc::unwrap_or_clone)
    }

    /// Returns the first proof file that can be verified, and the response that it proves.
    pub(super) fn verified_proof(
        &self,
        method: &str,
        params: &Value,
    ) -> Result<(SavedProof, Verified<Value>), Error> {
        self.first_verified(|session| {
            let saved = session.node.save_proof(method, params.clone())?;
            Ok(session.verify_saved(&saved)?.map(|verified| (saved, verified)))
        })
    }
}
