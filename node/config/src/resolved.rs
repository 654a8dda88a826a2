//! The validated configuration of a node, assembled from its settings, genesis document and keys.

use crate::call_gas::call_gas;
use crate::config_file::ConfigFile;
use crate::error::ConfigError;
use crate::home::load_genesis;
use crate::memory::MemoryBudget;
use crate::named_files::clean_copy;
use crate::peers::{PeerConfig, configured};
use crate::reload::{PeerWatcher, TokenWatcher, VaultWatcher, WebhookWatcher};
use crate::retention::{DISK_RESERVE_BYTES, Retention};
use crate::supervisor_notice::Notice;
use crate::vault::{VaultConfig, VaultRelayTable, VaultTable};
use crate::workers::workers;
use crate::{api_tokens, webhooks};
use quorate_access::audit::AuditLog;
use quorate_access::{ServerConfig, Token, Tokens};
use quorate_genesis::{Genesis, OwnKeys, member};
use quorate_ledger::{GenesisState, LedgerOptions};
use quorate_platform::certificate_expiry::Bundle;
use quorate_signer::SignerAddress;
use quorate_types::proof::TrustedCheckpoint;
use quorate_types::validator::Card;
use quorate_webhooks::Target;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};
use std::sync::Arc;
use std::time::Duration;

/// The default address for peer connections.
const P2P_LISTEN: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::UNSPECIFIED), 26601);

/// The default of `mempool_wait_ms`.
const MEMPOOL_WAIT_MS: u32 = 500;

/// The validated configuration from which a node starts.
#[derive(Debug)]
#[non_exhaustive]
pub struct NodeConfig {
    /// The node's home directory.
    pub home: PathBuf,
    /// The directory in which the supervisor process (`quorate supervise`) keeps tamper-proof copies of the
    /// node's configuration and its [`Notice`], if the node is supervised.
    pub clean: Option<PathBuf>,
    /// The node's display name.
    pub name: String,
    /// The genesis document.
    pub genesis: Genesis,
    /// The text of the genesis document, which the API returns unchanged.
    pub genesis_json: Arc<str>,
    /// The address of the remote signer, if the keys are not in the home directory.
    pub signer: Option<SignerAddress>,
    /// The trusted checkpoint (an epoch and the hash of its validator set) that the chain must match.
    pub trust: Option<TrustedCheckpoint>,
    /// The configuration of the client API.
    pub rpc: ServerConfig,
    /// Whether an API port that is not on a loopback address may serve clients without credentials.
    pub rpc_open: bool,
    /// The configuration of the Ethereum API, if it is enabled. It shares the tokens and the single sign-on of
    /// the client API.
    pub ethereum: Option<ServerConfig>,
    /// The gas of `eth_call`, or `None` if it has that of a transaction.
    pub ethereum_call_gas: Option<u64>,
    /// The address of the admin API, if it is enabled.
    admin_listen: Option<SocketAddr>,
    /// An additional address that serves only the health probes.
    pub probe_listen: Option<SocketAddr>,
    /// The address on which peers connect.
    pub p2p_listen: SocketAddr,
    /// The memory budget and the limits of its parts.
    pub memory: MemoryBudget,
    /// The options for opening the ledger.
    pub ledger: LedgerOptions,
    /// The settings for state snapshots, pruning and state transfer.
    pub retention: Retention,
    /// The free disk space below which the node pauses, in bytes. The value 0 disables the check.
    pub disk_reserve_bytes: u64,
    /// Whether the mempool is kept across a restart.
    pub keep_pool: bool,
    /// Whether the node relays for its peers, and uses them as relays.
    pub relaying: bool,
    /// The longest wait in an overloaded mempool for which submissions are accepted. Zero allows any.
    pub mempool_wait: Duration,
    /// Whether the node indexes historical state and transactions.
    pub history: bool,
    /// Whether the operator has set `history = false`, which alone deletes the history that the node has.
    pub deletes_history: bool,
    /// The number of threads that verify signatures, at least 1.
    pub workers: usize,
    /// The configured peers. Their addresses take precedence over those in validator descriptors.
    pub configured: Vec<PeerConfig>,
    /// Reloads the configured peers while the node runs. It is `None` if they do not come from `config.toml`.
    pub peer_watcher: Option<PeerWatcher>,
    /// Reloads the API tokens while the node runs.
    pub token_watcher: TokenWatcher,
    /// The webhook targets at the time when the configuration was loaded.
    pub webhooks: Vec<Target>,
    /// Reloads the webhook targets while the node runs.
    pub webhook_watcher: WebhookWatcher,
    /// The vault for private data, if the node has one.
    pub vault: Option<VaultConfig>,
    /// The relay for other nodes' vaults, if the node runs one.
    pub vault_relay: Option<VaultRelayTable>,
    /// Watches the `[vault]` table (the settings for private data), and logs that a change needs a restart.
    pub vault_watcher: VaultWatcher,
    /// The audit log, which may be disabled. It touches no file until the node starts.
    pub audit: AuditLog,
}

impl NodeConfig {
    /// Loads the node in `home` with the settings of its `config.toml`. Environment variables are not read.
    ///
    /// # Errors
    /// As [`ConfigFile::load`] and [`Self::load`].
    pub fn from_home(home: &Path) -> Result<Self, ConfigError> {
        Self::load(home, None, &ConfigFile::load(home)?)
    }

    /// Loads the state at height 0.
    pub fn genesis_state(&self) -> Result<GenesisState, ConfigError> {
        Ok(self.genesis.load_state(&self.clean.as_ref().unwrap_or(&self.home).join("genesis.json"))?)
    }

    /// Returns the file in which the mempool is kept across a restart.
    pub fn pool_file(&self) -> PathBuf {
        self.home.join("data/pool")
    }

    /// Returns the API's certificate files, each with the name of its setting.
    pub fn api_certificate_files(&self) -> Vec<(&'static str, PathBuf, Bundle)> {
        let Some(tls) = &self.rpc.tls else { return Vec::new() };
        let mut files = vec![("tls_certificate", tls.certificate.clone(), Bundle::Chain)];
        files.extend(tls.client_ca.clone().map(|path| ("tls_client_ca", path, Bundle::Authorities)));
        files
    }

    /// Returns the configuration of the admin API if it is enabled. Its token is generated on first use.
    ///
    /// # Errors
    /// Fails if the token cannot be read, or if it must be created and cannot be written.
    pub fn admin(&self) -> Result<Option<ServerConfig>, ConfigError> {
        let Some(listen) = self.admin_listen else { return Ok(None) };
        let secret = api_tokens::admin(&self.home)?;
        let tokens = Tokens::new(&[Token::new("operator", &secret, true, true)]);
        let tls = self.rpc.tls.clone();
        let sso = self.rpc.sso.clone();
        Ok(Some(ServerConfig { tokens, tls, sso, ..ServerConfig::new(listen) }))
    }

    /// Loads the genesis document and keys in `home`, and validates `settings` against them. `clean` is the directory of a
    /// supervisor's clean copies, and is `None` for a node without a supervisor.
    ///
    /// # Errors
    /// Fails if a file is missing or invalid, if the keys do not match the validator descriptor, or if a
    /// consensus key lacks its vote log.
    pub fn load(home: &Path, clean: Option<&Path>, settings: &ConfigFile) -> Result<Self, ConfigError> {
        crate::file_sizes::check(home, clean, settings)?;
        let config_directory = clean.unwrap_or(home);
        let (genesis, json) = load_genesis(config_directory)?;
        let token_watcher = TokenWatcher::new(config_directory);
        let supervisor_trust = clean.map(Notice::read).transpose()?.and_then(|notice| notice.trust);
        let [identity, ca] = [&settings.signer_identity, &settings.signer_ca].map(|named| {
            named.as_ref().map(|named| clean_copy(clean, named).unwrap_or_else(|| named.clone()))
        });
        let signer = settings
            .signer
            .as_deref()
            .map(|address| SignerAddress::new(address, home, identity.as_deref(), ca.as_deref()))
            .transpose()?;
        let with_history = settings.with_existing_history(home);
        let own = member::load_card(&member::card_path(home)).ok();
        let descriptor = if signer.is_some() { own } else { check_keys(home, &genesis, own, settings)? };
        let validator_name = descriptor.map(|descriptor| descriptor.validator.name.to_string());
        let tokens = api_tokens::load(config_directory)?;
        let rpc = ServerConfig { tokens, ..settings.rpc(home, clean)? };
        Ok(Self {
            home: home.to_owned(),
            clean: clean.map(Path::to_owned),
            name: settings.name.clone().or(validator_name).unwrap_or_else(|| "observer".to_owned()),
            memory: with_history.memory()?,
            ledger: settings.ledger()?,
            retention: settings.retention()?,
            disk_reserve_bytes: settings.disk_reserve_bytes.unwrap_or(DISK_RESERVE_BYTES),
            history: with_history.has_history(),
            deletes_history: settings.history == Some(false),
            workers: workers(settings.workers)?,
            keep_pool: settings.keep_pool.unwrap_or(true),
            relaying: settings.relaying.unwrap_or(true),
            mempool_wait: Duration::from_millis(settings.mempool_wait_ms.unwrap_or(MEMPOOL_WAIT_MS).into()),
            configured: configured(settings.peers.as_deref())?,
            peer_watcher: PeerWatcher::new(config_directory, settings),
            token_watcher,
            webhook_watcher: WebhookWatcher::new(config_directory),
            webhooks: webhooks::load(config_directory)?,
            vault: settings.vault_config(home)?,
            vault_relay: settings.vault_relay.clone(),
            vault_watcher: VaultWatcher::new(config_directory),
            audit: settings.audit_log(home)?,
            genesis_json: json.into(),
            signer,
            trust: supervisor_trust
                .into_iter()
                .chain(settings.trust)
                .max_by_key(|checkpoint| checkpoint.epoch),
            ethereum: settings.ethereum(&rpc),
            ethereum_call_gas: call_gas(settings.ethereum_call_gas)?,
            rpc,
            rpc_open: settings.rpc_open.unwrap_or(false),
            admin_listen: settings.admin_listen,
            probe_listen: settings.probe_listen,
            p2p_listen: settings.p2p_listen.unwrap_or(P2P_LISTEN),
            genesis,
        })
    }
}

impl ConfigFile {
    /// Validates the `[vault]` and `[vault_relay]` tables against the other settings of the node in `home`.
    ///
    /// # Errors
    /// Fails if another of the node's listening addresses needs the vault's port, or if a limit is 0.
    pub fn vault_config(&self, home: &Path) -> Result<Option<VaultConfig>, ConfigError> {
        let others = [
            ("rpc_listen", Some(self.rpc_listen())),
            ("p2p_listen", Some(self.p2p_listen.unwrap_or(P2P_LISTEN))),
            ("admin_listen", self.admin_listen),
            ("probe_listen", self.probe_listen),
            ("ethereum_listen", self.ethereum_listen),
        ];
        if let Some(relay) = &self.vault_relay {
            relay.check(
                &[&others[..], &[("[vault]", self.vault.as_ref().map(VaultTable::listen))]].concat(),
            )?;
        }
        self.vault.as_ref().map(|vault| vault.resolve(home, &others)).transpose()
    }
}

/// Checks the node's keys against the genesis document. Returns their validator descriptor (a `Card` with the signed name,
/// address and public keys) from that document, or else the node's own descriptor.
fn check_keys(
    home: &Path,
    genesis: &Genesis,
    own: Option<Card>,
    settings: &ConfigFile,
) -> Result<Option<Card>, ConfigError> {
    let keys = OwnKeys::load(home)?;
    let index = keys.seated(genesis.validator_set()).map(|(index, _)| usize::from(index.0));
    if let Some(descriptor) = index.and_then(|index| genesis.members().get(index)) {
        if keys.network().iter().all(|key| key.public() != descriptor.validator.network) {
            return Err(ConfigError::NetworkKey { seat: descriptor.validator.name.to_string() });
        }
        return Ok(Some(descriptor.clone()));
    }
    // A validator that joins later is not in the genesis document either. But if the document gives this node's name to
    // other keys, the node must not silently become an observer. The hot keys are the consensus keys.
    let is_first_start =
        !home.join("data/chain").exists() && !keys.hot().is_empty() && settings.trust.is_none();
    let has_namesake = |own: &Card| {
        let mut validators = genesis.validator_set().validators().iter();
        validators.any(|other| other.name == own.validator.name && other.identity != own.validator.identity)
    };
    match own {
        Some(own) if is_first_start && has_namesake(&own) => {
            Err(ConfigError::NoSeat { name: own.validator.name.to_string() })
        }
        own => Ok(own),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config_file::{LOG, RPC_LISTEN};
    use crate::rpc_server::REQUESTS_PER_SECOND;
    use quorate_ledger::RETAIN_STATES_MAX;

    /// The Debian package installs the example file as `/etc/quorate/config.toml`.
    #[test]
    fn the_example_has_each_key_with_its_default() {
        let text = include_str!("../../debian/config.toml");
        assert_eq!(toml::from_str::<ConfigFile>(text).unwrap(), ConfigFile::default());
        let settings =
            text.lines().filter_map(|line| line.strip_prefix('#')).filter(|line| !line.starts_with(' '));
        let example: ConfigFile = toml::from_str(&settings.collect::<Vec<_>>().join("\n")).unwrap();
        // The example of single sign-on has only the required keys.
        let sso = format!("{:?}", example.sso.as_ref().unwrap());
        assert!(!format!("{example:?}").replace(&sso, "").contains("None"), "a key is missing: {example:?}");
        assert_eq!((example.rpc_listen, example.p2p_listen), (Some(RPC_LISTEN), Some(P2P_LISTEN)));
        assert_eq!(example.rpc_requests_per_second, Some(REQUESTS_PER_SECOND));
        assert_eq!(example.disk_reserve_bytes, Some(DISK_RESERVE_BYTES));
        assert_eq!(example.log.as_deref(), Some(LOG));
        let shown = example.ledger().unwrap();
        let default = LedgerOptions::default();
        assert_eq!(format!("{shown:?}"), format!("{default:?}"));
        assert_eq!(shown.scrub_interval, default.scrub_interval);
    }

    #[test]
    fn the_ledger_is_set_by_keys_with_bounds() {
        let read = |text: &str| toml::from_str::<ConfigFile>(text).unwrap().ledger();
        let options =
            read("retain_states = 7\nindex = \"tx\"\ncache_bytes = 9\nscrub_interval_s = 5").unwrap();
        assert_eq!((options.retain_states, options.cache_bytes), (7, 9));
        assert_eq!((options.index.to_string().as_str(), options.scrub_interval.as_secs()), ("tx", 5));
        assert!(read(&format!("retain_states = {RETAIN_STATES_MAX}")).is_ok());
        for refused in [RETAIN_STATES_MAX + 1, 1] {
            let error = read(&format!("retain_states = {refused}")).unwrap_err().to_string();
            assert!(error.contains("retain_states"), "{error}");
        }
        assert!(read("index = \"all\"").unwrap_err().to_string().contains("full, tx or none"));
    }
}
