//! The nodes under load, and the key that funds the sending accounts.

use crate::error::BenchError;
use crate::options::Options;
use quorate_devnet::Manifest;
use quorate_genesis::{Genesis, KeyFile, KeyKind};
use quorate_platform::ErrorContext;
use quorate_platform::output::Output;
use quorate_rpc_client::Client;
use quorate_types::crypto::SecretKey;
use quorate_types::crypto::ecdsa::Secp256k1Key;
use quorate_types::{AccountId, ChainId};
use std::path::{Path, PathBuf};
use std::time::Duration;

/// How long a node may take to answer.
const ANSWER_TIMEOUT: Duration = Duration::from_secs(15);
/// The default directory of a devnet.
const DEFAULT_DEVNET: &str = ".quorate/devnet";

/// A node that the benchmark sends transactions to.
#[derive(Debug)]
pub(crate) struct Node {
    /// The node's name in the results.
    pub(crate) name: String,
    /// The client for the node's API.
    pub(crate) client: Client,
    /// The node's process id and home directory, if it comes from a devnet's `devnet.json`. It is `None` for
    /// a node given with `--rpc`, even a local one.
    pub(crate) process: Option<(u32, PathBuf)>,
}

/// The network under test, with its nodes and its funding account.
#[derive(Debug)]
pub(crate) struct Network {
    /// The nodes that answer. There is at least one.
    pub(crate) nodes: Vec<Node>,
    /// The id of the chain that the nodes belong to.
    pub(crate) chain: ChainId,
    /// The key of the account that funds the sending accounts.
    pub(crate) funder: SecretKey,
    /// A devnet's last Ethereum account, which pays the funding account if that has too little.
    pub(crate) reserve: Option<Secp256k1Key>,
}

impl Network {
    /// Connects to the nodes that the options name.
    ///
    /// # Errors
    /// Fails if no node responds, or if the nodes belong to different chains.
    pub(crate) fn open(options: &Options, output: Output) -> Result<Self, BenchError> {
        let (all, key, reserve) = match (options.rpc.is_empty(), &options.key) {
            (false, Some(key)) => (by_urls(&options.rpc)?, key.clone(), None),
            _ => devnet(options.network.as_deref())?,
        };
        let funder = KeyFile::load(&key, KeyKind::Account)?.into_secret();
        let mut chain =
            options.genesis.as_deref().map(Genesis::load).transpose()?.map(|genesis| genesis.chain_id());
        let mut nodes = Vec::new();
        let mut last = None;
        for node in all {
            match node.client.status() {
                Ok(status) if *chain.get_or_insert(status.chain_id) != status.chain_id => {
                    return Err(BenchError::Invalid(format!(
                        "the node {} is on chain {}, but the genesis document or the nodes listed before it have a \
                         different chain. List only nodes of one network, and check QUORATE_GENESIS",
                        node.name, status.chain_id
                    )));
                }
                Ok(_) => nodes.push(node),
                Err(error) => {
                    output.progress(&format!(
                        "skipping the node {}, which did not return its status: {error}",
                        node.name
                    ));
                    last = Some(error);
                }
            }
        }
        match (chain.filter(|_| !nodes.is_empty()), last) {
            (Some(chain), _) => Ok(Self { nodes, chain, funder, reserve }),
            (None, Some(error)) => Err(BenchError::Invalid(format!(
                "no node responds. Check that the network is running, or start one with `quorate devnet`. \
                 The last error was: {error}"
            ))),
            (None, None) => Err(BenchError::Invalid("there are no nodes to send transactions to".to_owned())),
        }
    }

    /// Returns the node through which the runs are prepared.
    pub(crate) fn first_node(&self) -> &Node {
        &self.nodes[0]
    }

    /// Returns the address of the account that funds the sending accounts.
    pub(crate) fn funder_address(&self) -> AccountId {
        self.funder.public().into()
    }
}

fn by_urls(urls: &[String]) -> Result<Vec<Node>, BenchError> {
    let node = |url: &String| {
        let client = Client::with_timeout(url, ANSWER_TIMEOUT)?;
        Ok(Node { name: url.clone(), client, process: None })
    };
    urls.iter().map(node).collect()
}

fn devnet(given: Option<&Path>) -> Result<(Vec<Node>, PathBuf, Option<Secp256k1Key>), BenchError> {
    let path = given.unwrap_or(Path::new(DEFAULT_DEVNET));
    let path = if path.is_dir() { path.join("devnet.json") } else { path.to_owned() };
    if !path.exists() {
        return Err(BenchError::Invalid(format!(
            "{} does not exist. Start a devnet with `quorate devnet --dir DIR` and pass DIR/devnet.json \
             with --network, or specify the nodes with --rpc and a funding account with --key",
            path.display()
        )));
    }
    let manifest = Manifest::load_file(path.clone())?;
    let Some(account) = manifest.accounts.into_iter().next() else {
        let message =
            "the file lists no account that could fund the benchmark. Use --rpc and --key instead".to_owned();
        return Err(BenchError::in_file(&path, message));
    };
    let node = |validator: quorate_devnet::DevnetValidator| {
        let client = Client::with_timeout(&validator.rpc, ANSWER_TIMEOUT)?;
        Ok(Node { name: validator.name, client, process: Some((validator.pid, validator.home)) })
    };
    let nodes = manifest.validators.into_iter().map(node).collect::<Result<_, BenchError>>()?;
    let wallet = manifest.ethereum.and_then(|mut ethereum| ethereum.accounts.pop());
    Ok((nodes, account.key_file, wallet.and_then(|wallet| Secp256k1Key::from_bytes(&wallet.private_key.0))))
}
