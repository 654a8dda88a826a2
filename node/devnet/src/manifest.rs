//! The file `devnet.json`, which describes a running devnet to scripts.

use crate::directory::DevnetDirectory;
use crate::error::DevnetError;
use crate::paths::{account_path, genesis_path};
use crate::private_data::PrivateSetup;
use crate::topology::Plan;
use crate::validator_process::Validator;
use crate::wallets::{self, Wallet};
use quorate_genesis::Genesis;
use quorate_input::{FileKind, json};
use quorate_platform::ErrorContext;
use quorate_platform::files::{read_as, replace};
use quorate_types::contracts::ContractMode;
use quorate_types::{AccountId, ChainId};
use serde::{Deserialize, Serialize};
use std::path::{Path, PathBuf};

/// The content of `devnet.json`.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Manifest {
    /// The chain id.
    pub chain_id: ChainId,
    /// All validators. One that has exited keeps its last process id.
    pub validators: Vec<DevnetValidator>,
    /// The demo accounts.
    pub accounts: Vec<DemoAccount>,
    /// Whether the devnet was started with `--delay` or `--bandwidth`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_emulated_links: bool,
    /// The settings for Ethereum tools, if the chain started with protocol version 3 or later.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ethereum: Option<Ethereum>,
    /// The organisations, their private data vaults and their collection of records, if the devnet was
    /// created with `--private`.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub private: Option<PrivateSetup>,
}

/// The settings with which Ethereum tools use a devnet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Ethereum {
    /// The URL of the first validator that serves the Ethereum API, if any does.
    pub url: Option<String>,
    /// The EVM chain id in the genesis document.
    pub chain_id: u64,
    /// The contract mode (whether the EVM is enabled, and who may deploy contracts) in the genesis document.
    pub contracts: ContractMode,
    /// The BIP-39 phrase from which the accounts are derived.
    pub mnemonic: String,
    /// The funded accounts, which are those of Hardhat and anvil.
    pub accounts: Vec<Wallet>,
}

/// A validator of a devnet.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DevnetValidator {
    /// The validator's index.
    pub index: u16,
    /// The validator's name.
    pub name: String,
    /// The process id of the node.
    pub pid: u32,
    /// The URL of the client API.
    pub rpc: String,
    /// The `address:port` on which peers connect.
    pub p2p: String,
    /// The node's home directory.
    pub home: PathBuf,
    /// The URL of the Ethereum API, if the validator serves it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub ethereum: Option<String>,
}

/// A funded account whose key is in the devnet's directory.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct DemoAccount {
    /// The account's name.
    pub name: String,
    /// The account's address.
    pub address: AccountId,
    /// The account's key file.
    pub key_file: PathBuf,
}

impl Manifest {
    /// Describes a devnet that runs these validator processes.
    pub(crate) fn new(
        genesis: &Genesis,
        directory: &DevnetDirectory,
        plan: Plan,
        validators: &[Validator],
    ) -> Self {
        let ethereum_url =
            |validator: &Validator| validator.ethereum.map(|address| format!("http://{address}"));
        let member = |validator: &Validator| DevnetValidator {
            index: validator.index,
            name: Plan::name(validator.index),
            pid: validator.pid,
            rpc: plan.url(validator.index),
            p2p: plan.p2p(validator.index).to_string(),
            home: validator.home.clone(),
            ethereum: ethereum_url(validator),
        };
        let accounts = genesis.accounts().iter().filter_map(|account| {
            let name = account.name.as_ref()?.to_string();
            let key_file = account_path(&directory.absolute, &name);
            Some(DemoAccount { name, address: account.address, key_file })
        });
        Self {
            chain_id: genesis.chain_id(),
            validators: validators.iter().map(member).collect(),
            accounts: accounts.collect(),
            has_emulated_links: false,
            private: None,
            ethereum: genesis.contracts().map(|settings| Ethereum {
                url: validators.iter().find_map(ethereum_url),
                chain_id: settings.evm_chain_id,
                contracts: settings.mode,
                mnemonic: wallets::MNEMONIC.to_owned(),
                accounts: wallets::all().collect(),
            }),
        }
    }

    /// Returns the path of `devnet.json` in a devnet's directory.
    pub(crate) fn path(dir: &Path) -> PathBuf {
        dir.join("devnet.json")
    }

    /// Writes `devnet.json` atomically.
    pub(crate) fn write(&self, directory: &DevnetDirectory) -> Result<(), DevnetError> {
        let json =
            serde_json::to_string_pretty(self).map_err(|error| DevnetError::State(error.to_string()))?;
        Ok(replace(&Self::path(&directory.absolute), (json + "\n").as_bytes())?)
    }

    /// Reads `devnet.json` in a devnet's directory.
    pub(crate) fn load(dir: &Path) -> Result<Self, DevnetError> {
        Self::load_file(Self::path(dir))
    }

    /// Reads a `devnet.json` file.
    pub fn load_file(path: PathBuf) -> Result<Self, DevnetError> {
        let text = read_as(&path, FileKind::DEVNET)?;
        json::parse_extensible(&text, FileKind::DEVNET).map_err(|error| DevnetError::in_file(&path, error))
    }
}

/// Reads the devnet's genesis document.
pub(crate) fn load_genesis(directory: &DevnetDirectory) -> Result<Genesis, DevnetError> {
    Ok(Genesis::load(&genesis_path(&directory.absolute))?)
}
