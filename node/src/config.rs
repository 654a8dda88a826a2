//! What a node runs with: `HOME/config.toml` < environment `QUORATE_…` < flags.
//!
//! | file in HOME | what |
//! | --- | --- |
//! | `config.toml` | optional; the keys of [`ConfigFile`] |
//! | `genesis.json` | the genesis document, the same for all |
//! | `keys/network.json` | opens connections |
//! | `keys/consensus.json` | signs votes; without it, or a seat, the node is an observer |
//! | `keys/…-ID.json` | the same two, once they were renewed; with a signer all keys are in its folder |
//! | `peers/` | cards of newcomers that are admitted |
//! | `tokens.toml` | optional; the tokens that clients need, made by `quorate token` |
//! | `admin.token` | what the operator's door wants, made by the node |
//! | `data/` | everything that the node writes |
//!
//! Under a supervisor, configuration, genesis and tokens are read from its copies.

mod keeping;
mod notice;

pub(crate) use keeping::{Keeping, TRANSFER_BYTES_PER_SECOND};
pub(crate) use notice::Notice;

use crate::error::NodeError;
use crate::files::read_if_there;
use crate::signer::Link;
use crate::tokens;
use quorate_genesis::{Genesis, GenesisError, KeyFile, KeyKind, OwnKeys, is_host_port, member};
use quorate_ledger::{GenesisState, LedgerOptions};
use quorate_rpc::{DemoAccount, ServerConfig, TlsFiles, Token, Tokens};
use quorate_types::PublicKey;
use quorate_types::proof::Pin;
use quorate_types::validator::Card;
use serde::Deserialize;
use std::net::{IpAddr, SocketAddr};
use std::path::{Path, PathBuf};
use std::str::FromStr;
use std::sync::Arc;
use url::Url;

/// Most peers that the configuration may add.
const CONFIGURED_PEERS_MAX: usize = 256;
/// Where clients are served if nothing says otherwise: this machine only.
const RPC_LISTEN: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 26600);
/// Requests a second from one address if nothing says otherwise, where others than this machine can reach the port.
const REQUESTS_PER_SECOND: u32 = 1_000;
/// Where peers are served if nothing says otherwise.
const P2P_LISTEN: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::UNSPECIFIED), 26601);
/// Room that a node keeps on its disk if nothing says otherwise: some segments of the journal, and a checkpoint.
const DISK_RESERVE_BYTES: u64 = 512 * 1024 * 1024;
/// What is logged if nothing says otherwise.
const LOG: &str = "info";

/// All that a node needs to run.
#[derive(Debug)]
pub(crate) struct NodeConfig {
    /// The node's folder.
    pub(crate) home: PathBuf,
    /// Its supervisor's, with clean copies of what it starts from, and the [`Notice`].
    pub(crate) clean: Option<PathBuf>,
    /// What people call the node.
    pub(crate) name: String,
    /// The chain's start.
    pub(crate) genesis: Genesis,
    /// The document as it is in the file, for `genesis` over RPC.
    pub(crate) genesis_json: Arc<str>,
    /// Who has the keys, if they are not in the node's folder.
    pub(crate) signer: Option<Link>,
    /// An epoch whose validators the chain must have (R50).
    pub(crate) trust: Option<Pin>,
    /// How clients are served.
    pub(crate) rpc: ServerConfig,
    /// Where the operator is served.
    admin_listen: Option<SocketAddr>,
    /// Where probes are answered as well.
    pub(crate) probe_listen: Option<SocketAddr>,
    /// Where peers are served.
    pub(crate) p2p_listen: SocketAddr,
    /// How the ledger keeps what it keeps.
    pub(crate) ledger: LedgerOptions,
    /// Bases, pruning and catching up.
    pub(crate) keeping: Keeping,
    /// Free bytes of the disk below which the node stops taking part; 0: it never looks.
    pub(crate) disk_reserve_bytes: u64,
    /// Whether what waits in the pool is kept over a restart.
    pub(crate) keep_pool: bool,
    /// Who may connect beside the validators, and where peers are whose cards say otherwise.
    pub(crate) configured: Vec<PeerConfig>,
}

/// A peer that is admitted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct PeerConfig {
    /// Its network key.
    pub(crate) network: PublicKey,
    /// Where it listens, `host:port`; without it the peer has to connect itself.
    pub(crate) address: Option<String>,
}

impl FromStr for PeerConfig {
    type Err = String;

    /// `KEY@HOST:PORT`, or `KEY` alone.
    fn from_str(text: &str) -> Result<Self, String> {
        let (key, address) = match text.split_once('@') {
            Some((key, address)) => (key, Some(address.to_owned())),
            None => (text, None),
        };
        let network = key.parse().map_err(|error| format!("peer {text:?}: {error}"))?;
        match &address {
            Some(address) if !is_host_port(address) => Err(format!("peer {text:?}: not KEY@HOST:PORT")),
            _ => Ok(Self { network, address }),
        }
    }
}

/// The keys of `config.toml`; each may be left out.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
pub(crate) struct ConfigFile {
    /// What people call the node; a validator's default is the name on its card.
    pub(crate) name: Option<String>,
    /// Where clients are served, `address:port`.
    pub(crate) rpc_listen: Option<SocketAddr>,
    /// Where peers are served, `address:port`.
    pub(crate) p2p_listen: Option<SocketAddr>,
    /// Where the operator is served, `address:port`; nowhere if it is left out.
    pub(crate) admin_listen: Option<SocketAddr>,
    /// Where an orchestrator's probes are answered as well, `address:port`: without TLS, and nothing else.
    pub(crate) probe_listen: Option<SocketAddr>,
    /// Names by which clients may call the node, beside localhost and its addresses.
    pub(crate) rpc_hosts: Option<Vec<String>>,
    /// Origins of web pages that may use the node, beside its own.
    pub(crate) rpc_origins: Option<Vec<String>>,
    /// Requests a second from one address; 0: no limit.
    pub(crate) rpc_requests_per_second: Option<u32>,
    /// Certificate chain for TLS, PEM.
    pub(crate) tls_certificate: Option<PathBuf>,
    /// Its key, PEM.
    pub(crate) tls_key: Option<PathBuf>,
    /// Who signs the certificates of clients, PEM; others are not served.
    pub(crate) tls_client_ca: Option<PathBuf>,
    /// Keys of accounts from which everybody who reaches the explorer may send: for networks to play with.
    pub(crate) demo_accounts: Option<Vec<PathBuf>>,
    /// Peers beside the validators, `KEY@HOST:PORT` or `KEY`.
    pub(crate) peers: Option<Vec<String>>,
    /// An epoch and the hash of its validators, `EPOCH:HASH`.
    pub(crate) trust: Option<Pin>,
    /// Where `quorate signer` listens.
    pub(crate) signer: Option<String>,
    /// The certificate that it is shown, and its key, PEM.
    pub(crate) signer_identity: Option<PathBuf>,
    /// Who has certified it, PEM.
    pub(crate) signer_ca: Option<PathBuf>,
    /// Committed heights whose state can be read.
    pub(crate) retain_states: Option<u32>,
    /// Prune old blocks, but keep at least so many.
    pub(crate) retain_blocks: Option<u64>,
    /// Prune old blocks, but keep at least those of so much time, as in `90d`.
    pub(crate) retain_time: Option<String>,
    /// Far behind, take the state from peers and not the blocks before it.
    pub(crate) state_transfer: Option<bool>,
    /// For auditors: verify the signatures of transactions in fetched blocks, too.
    pub(crate) verify_all: Option<bool>,
    /// What one peer is sent of bases in a second, at most.
    pub(crate) transfer_bytes_per_second: Option<u32>,
    /// Fewest bytes of changes between two bases; all nodes need the same.
    pub(crate) base_distance_bytes: Option<u64>,
    /// Memory for the ledger's caches, bytes.
    pub(crate) cache_bytes: Option<u64>,
    /// What is indexed: `full`, `tx` or `none`.
    pub(crate) index: Option<String>,
    /// Seconds between two walks over everything that is stored; 0: never.
    pub(crate) scrub_interval_s: Option<u64>,
    /// Free bytes of the disk below which the node stops taking part; 0: never.
    pub(crate) disk_reserve_bytes: Option<u64>,
    /// Whether what waits in the pool when the node is stopped waits again after the next start.
    pub(crate) keep_pool: Option<bool>,
    /// What is logged, as in `info,quorate=debug`.
    pub(crate) log: Option<String>,
    /// Whether the log is JSON, one object a line.
    pub(crate) log_json: Option<bool>,
}

impl ConfigFile {
    /// Reads `HOME/config.toml`; a missing file says nothing.
    ///
    /// # Errors
    /// When it cannot be read, has a key that there is not, or a value of the wrong form.
    pub(crate) fn load(home: &Path) -> Result<Self, NodeError> {
        let path = home.join("config.toml");
        let Some(text) = read_if_there(&path)? else { return Ok(Self::default()) };
        toml::from_str(&text)
            .map_err(|error| NodeError::Config { path, message: error.to_string().trim_end().to_owned() })
    }

    /// What `over` (flags and environment) says goes before what the file says.
    #[must_use]
    pub(crate) fn overridden_by(self, over: Self) -> Self {
        Self {
            name: over.name.or(self.name),
            rpc_listen: over.rpc_listen.or(self.rpc_listen),
            p2p_listen: over.p2p_listen.or(self.p2p_listen),
            admin_listen: over.admin_listen.or(self.admin_listen),
            probe_listen: over.probe_listen.or(self.probe_listen),
            rpc_hosts: over.rpc_hosts.or(self.rpc_hosts),
            rpc_origins: over.rpc_origins.or(self.rpc_origins),
            rpc_requests_per_second: over.rpc_requests_per_second.or(self.rpc_requests_per_second),
            tls_certificate: over.tls_certificate.or(self.tls_certificate),
            tls_key: over.tls_key.or(self.tls_key),
            tls_client_ca: over.tls_client_ca.or(self.tls_client_ca),
            demo_accounts: over.demo_accounts.or(self.demo_accounts),
            peers: over.peers.or(self.peers),
            trust: over.trust.or(self.trust),
            signer: over.signer.or(self.signer),
            signer_identity: over.signer_identity.or(self.signer_identity),
            signer_ca: over.signer_ca.or(self.signer_ca),
            retain_states: over.retain_states.or(self.retain_states),
            retain_blocks: over.retain_blocks.or(self.retain_blocks),
            retain_time: over.retain_time.or(self.retain_time),
            state_transfer: over.state_transfer.or(self.state_transfer),
            verify_all: over.verify_all.or(self.verify_all),
            transfer_bytes_per_second: over.transfer_bytes_per_second.or(self.transfer_bytes_per_second),
            base_distance_bytes: over.base_distance_bytes.or(self.base_distance_bytes),
            cache_bytes: over.cache_bytes.or(self.cache_bytes),
            index: over.index.or(self.index),
            scrub_interval_s: over.scrub_interval_s.or(self.scrub_interval_s),
            disk_reserve_bytes: over.disk_reserve_bytes.or(self.disk_reserve_bytes),
            keep_pool: over.keep_pool.or(self.keep_pool),
            log: over.log.or(self.log),
            log_json: over.log_json.or(self.log_json),
        }
    }

    /// How clients are served; files are named from `home` on.
    ///
    /// # Errors
    /// When a certificate lacks its key, or a key cannot be read.
    fn rpc(&self, home: &Path) -> Result<ServerConfig, NodeError> {
        let listen = self.rpc_listen();
        let tls = match (&self.tls_certificate, &self.tls_key) {
            (Some(certificate), Some(key)) => Some(TlsFiles {
                certificate: home.join(certificate),
                key: home.join(key),
                client_ca: self.tls_client_ca.as_ref().map(|path| home.join(path)),
            }),
            (None, None) if self.tls_client_ca.is_none() => None,
            _ => return Err(NodeError::Usage("TLS needs both tls_certificate and tls_key".to_owned())),
        };
        let demo_accounts = self.demo_accounts.iter().flatten().map(|path| demo_account(&home.join(path)));
        let rate = if listen.ip().is_loopback() { 0 } else { REQUESTS_PER_SECOND };
        self.rpc_hosts.iter().flatten().try_for_each(|host| check_host(host))?;
        self.rpc_origins.iter().flatten().try_for_each(|origin| check_origin(origin))?;
        Ok(ServerConfig {
            hosts: self.rpc_hosts.clone().unwrap_or_default(),
            origins: self.rpc_origins.clone().unwrap_or_default(),
            requests_per_second: self.rpc_requests_per_second.unwrap_or(rate),
            tls,
            demo_accounts: demo_accounts.collect::<Result<_, _>>()?,
            ..ServerConfig::new(listen)
        })
    }

    /// Where clients are served.
    pub(crate) fn rpc_listen(&self) -> SocketAddr {
        self.rpc_listen.unwrap_or(RPC_LISTEN)
    }

    /// What is logged.
    pub(crate) fn log(&self) -> &str {
        self.log.as_deref().filter(|log| !log.trim().is_empty()).unwrap_or(LOG)
    }
}

impl NodeConfig {
    /// The state at height 0.
    pub(crate) fn genesis_state(&self) -> Result<GenesisState, NodeError> {
        Ok(self.genesis.load_state(&self.clean.as_ref().unwrap_or(&self.home).join("genesis.json"))?)
    }

    /// Where what waits in the pool is kept over a restart.
    pub(crate) fn pool_file(&self) -> PathBuf {
        self.home.join("data/pool")
    }

    /// How the operator is served, if at all: by a token that is made at the first start.
    ///
    /// # Errors
    /// When the token can be neither read nor written.
    pub(crate) fn admin(&self) -> Result<Option<ServerConfig>, NodeError> {
        let Some(listen) = self.admin_listen else { return Ok(None) };
        let secret = tokens::admin(&self.home)?;
        let tokens = Tokens::new(&[Token::new("operator", &secret, true, true)]);
        Ok(Some(ServerConfig { tokens, tls: self.rpc.tls.clone(), ..ServerConfig::new(listen) }))
    }

    /// Reads genesis document and keys of `home`; `settings` is the file with what overrides it.
    ///
    /// # Errors
    /// When a file is missing or unsound, the keys are not of one card, or a consensus key lacks its vote
    /// record (R47).
    pub(crate) fn load(home: &Path, clean: Option<&Path>, settings: &ConfigFile) -> Result<Self, NodeError> {
        let (genesis, json) = load_genesis(clean.unwrap_or(home))?;
        let told = clean.map(Notice::read).transpose()?.and_then(|notice| notice.trust);
        let (identity, ca) = (settings.signer_identity.as_deref(), settings.signer_ca.as_deref());
        let signer =
            settings.signer.as_deref().map(|address| Link::new(address, home, identity, ca)).transpose()?;
        let own = member::load_card(&member::card_path(home)).ok();
        let card = if signer.is_some() { own } else { check_keys(home, &genesis, own, settings)? };
        let card_name = card.map(|card| card.validator.name.to_string());
        Ok(Self {
            home: home.to_owned(),
            clean: clean.map(Path::to_owned),
            name: settings.name.clone().or(card_name).unwrap_or_else(|| "observer".to_owned()),
            ledger: settings.ledger()?,
            keeping: settings.keeping()?,
            disk_reserve_bytes: settings.disk_reserve_bytes.unwrap_or(DISK_RESERVE_BYTES),
            keep_pool: settings.keep_pool.unwrap_or(true),
            configured: configured(settings)?,
            genesis_json: json.into(),
            signer,
            trust: told.into_iter().chain(settings.trust).max_by_key(|pin| pin.epoch),
            rpc: ServerConfig { tokens: tokens::load(clean.unwrap_or(home))?, ..settings.rpc(home)? },
            admin_listen: settings.admin_listen,
            probe_listen: settings.probe_listen,
            p2p_listen: settings.p2p_listen.unwrap_or(P2P_LISTEN),
            genesis,
        })
    }
}

/// The genesis document of a folder, and its text.
pub(crate) fn load_genesis(home: &Path) -> Result<(Genesis, String), NodeError> {
    let path = home.join("genesis.json");
    let json = read_if_there(&path)?.ok_or_else(|| {
        let path = path.display();
        NodeError::Usage(format!("there is no {path}: put the document there that all members have"))
    })?;
    let genesis =
        Genesis::from_json(&json).map_err(|e| GenesisError::InFile { path, source: Box::new(e) })?;
    Ok((genesis, json))
}

/// Where the cards of newcomers are that a node admits (R50).
pub(crate) fn newcomers_folder(home: &Path) -> PathBuf {
    home.join("peers")
}

/// Holds the keys against the genesis document; gives their card there, or else the own one.
fn check_keys(
    home: &Path,
    genesis: &Genesis,
    own: Option<Card>,
    settings: &ConfigFile,
) -> Result<Option<Card>, NodeError> {
    let keys = OwnKeys::load(home)?;
    let seat = keys.seated(genesis.validator_set()).map(|(index, _)| usize::from(index.0));
    if let Some(card) = seat.and_then(|seat| genesis.members().get(seat)) {
        if keys.network().iter().all(|key| key.public() != card.validator.network) {
            return Err(NodeError::NetworkKey { seat: card.validator.name.to_string() });
        }
        return Ok(Some(card.clone()));
    }
    // A newcomer has no seat there either; but whoever was replaced by an impostor must not follow in silence.
    let is_first_start =
        !home.join("data/chain").exists() && !keys.hot().is_empty() && settings.trust.is_none();
    let has_namesake = |own: &Card| {
        let mut seats = genesis.validator_set().validators().iter();
        seats.any(|seat| seat.name == own.validator.name && seat.identity != own.validator.identity)
    };
    match own {
        Some(own) if is_first_start && has_namesake(&own) => {
            Err(NodeError::NoSeat { name: own.validator.name.to_string() })
        }
        own => Ok(own),
    }
}

/// Refuses what no request can name.
fn check_host(host: &str) -> Result<(), NodeError> {
    let (name, port) = host.rsplit_once(':').unwrap_or((host, "1"));
    let is_name = name.bytes().all(|byte| byte.is_ascii_alphanumeric() || matches!(byte, b'.' | b'-' | b'_'));
    if host.is_empty() || is_name && port.parse::<u16>().is_ok() || host.parse::<IpAddr>().is_ok() {
        return Ok(());
    }
    let example = Url::parse(host).ok().and_then(|url| url.host_str().map(str::to_owned));
    let example = example.unwrap_or_else(|| "node.example".to_owned());
    Err(NodeError::Usage(format!(
        "rpc_hosts: {host:?} is no name that a request can have; write it as in {example:?}"
    )))
}

/// The same of web pages: browsers name them in one way.
fn check_origin(origin: &str) -> Result<(), NodeError> {
    let named = Url::parse(origin).ok().filter(|url| matches!(url.scheme(), "http" | "https"));
    let named = named.map(|url| url.origin().ascii_serialization());
    // Other programs than browsers' pages have schemes of their own.
    let is_other = origin.contains("://") && !origin.starts_with("http") && !origin.ends_with('/');
    if origin.is_empty() || is_other || matches!(origin, "*" | "null") || named.as_deref() == Some(origin) {
        return Ok(());
    }
    let example = named.unwrap_or_else(|| "https://wallet.example".to_owned());
    Err(NodeError::Usage(format!(
        "rpc_origins: no browser names a page {origin:?}; write it as in {example:?}"
    )))
}

/// It is called as its file.
fn demo_account(path: &Path) -> Result<DemoAccount, NodeError> {
    let name = path.file_stem().unwrap_or_default().to_string_lossy().into_owned();
    Ok(DemoAccount { name, key: KeyFile::load(path, KeyKind::Account)?.into_secret() })
}

fn configured(settings: &ConfigFile) -> Result<Vec<PeerConfig>, NodeError> {
    let texts = settings.peers.as_deref().unwrap_or_default();
    if texts.len() > CONFIGURED_PEERS_MAX {
        return Err(NodeError::Usage(format!(
            "{} peers, at most {CONFIGURED_PEERS_MAX} can be",
            texts.len()
        )));
    }
    let mut peers = Vec::new();
    for text in texts {
        let peer: PeerConfig = text.parse().map_err(NodeError::Usage)?;
        add(&mut peers, peer);
    }
    Ok(peers)
}

/// Adds a peer, or where it is if that was not known: what is configured goes before cards, as it is newer.
pub(crate) fn add(peers: &mut Vec<PeerConfig>, new: PeerConfig) {
    match peers.iter_mut().find(|peer| peer.network == new.network) {
        Some(known) if known.address.is_none() => known.address = new.address,
        Some(_) => {}
        None => peers.push(new),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use quorate_ledger::RETAIN_STATES_MAX;
    use quorate_types::crypto::SecretKey;

    #[test]
    fn flags_go_before_the_file_and_unknown_keys_are_named() {
        let home = tempfile::tempdir().unwrap();
        assert_eq!(ConfigFile::load(home.path()).unwrap(), ConfigFile::default());
        let path = home.path().join("config.toml");
        std::fs::write(&path, "name = \"bank\"\nrpc_listen = \"127.0.0.1:1\"\n").unwrap();
        let file = ConfigFile::load(home.path()).unwrap();
        let flags = ConfigFile { name: Some("flag".into()), ..ConfigFile::default() };
        let both = file.overridden_by(flags);
        assert_eq!((both.name.as_deref(), both.rpc_listen), (Some("flag"), "127.0.0.1:1".parse().ok()));
        std::fs::write(&path, "rcp_listen = \"127.0.0.1:1\"\n").unwrap();
        let error = ConfigFile::load(home.path()).unwrap_err().to_string();
        assert!(error.contains("rcp_listen") && error.contains("config.toml"), "{error}");
    }

    /// Debian's package brings it as /etc/quorate/config.toml.
    #[test]
    fn the_example_has_each_key_with_its_default() {
        let text = include_str!("../debian/config.toml");
        assert_eq!(toml::from_str::<ConfigFile>(text).unwrap(), ConfigFile::default());
        let settings =
            text.lines().filter_map(|line| line.strip_prefix('#')).filter(|line| !line.starts_with(' '));
        let example: ConfigFile = toml::from_str(&settings.collect::<Vec<_>>().join("\n")).unwrap();
        assert!(!format!("{example:?}").contains("None"), "a key is missing: {example:?}");
        assert_eq!((example.rpc_listen, example.p2p_listen), (Some(RPC_LISTEN), Some(P2P_LISTEN)));
        assert_eq!(example.rpc_requests_per_second, Some(REQUESTS_PER_SECOND));
        assert_eq!(example.disk_reserve_bytes, Some(DISK_RESERVE_BYTES));
        assert_eq!(example.log.as_deref(), Some(LOG));
        let (shown, default) = (example.ledger().unwrap(), LedgerOptions::default());
        assert_eq!(format!("{shown:?}"), format!("{default:?}"));
        assert_eq!(shown.scrub_interval, default.scrub_interval);
    }

    #[test]
    fn names_that_nobody_can_have_are_refused_with_the_right_ones() {
        for good in ["node.bank.example", "rpc.banks.svc:26600", "node_1", "10.0.0.7", "::1", ""] {
            assert!(check_host(good).is_ok(), "{good}");
        }
        for good in ["https://wallet.example", "http://localhost:3000", "*", "null", "chrome-extension://abc"]
        {
            assert!(check_origin(good).is_ok(), "{good}");
        }
        let host = |bad| check_host(bad).unwrap_err().to_string();
        assert!(host("https://node.example:443/").contains("as in \"node.example\""));
        assert!(host("node.example/").contains("rpc_hosts") && host("*").contains("rpc_hosts"));
        let origin = |bad| check_origin(bad).unwrap_err().to_string();
        for bad in ["https://wallet.example/", "https://Wallet.Example", "https://wallet.example:443"] {
            assert!(origin(bad).ends_with("as in \"https://wallet.example\""), "{bad}");
        }
        assert!(origin("wallet.example").contains("as in"));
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

    #[test]
    fn peers_are_a_key_with_or_without_an_address() {
        let key = SecretKey::from_seed(&[1; 32]).public();
        let parsed: PeerConfig = format!("{key}@bank.example:26601").parse().unwrap();
        assert_eq!((parsed.network, parsed.address.as_deref()), (key, Some("bank.example:26601")));
        assert_eq!(key.to_string().parse(), Ok(PeerConfig { network: key, address: None }));
        assert!("bank.example:26601".parse::<PeerConfig>().is_err());
        assert!(format!("{key}@bank.example").parse::<PeerConfig>().is_err());
    }

    #[test]
    fn peers_are_configured_up_to_a_number() {
        let configured = |count: usize| {
            let key =
                |i: usize| SecretKey::from_seed(&[(i / 256) as u8, i as u8].repeat(16).try_into().unwrap());
            let texts = (0..count).map(|i| key(i).public().to_string()).collect();
            configured(&ConfigFile { peers: Some(texts), ..ConfigFile::default() })
        };
        assert_eq!(configured(CONFIGURED_PEERS_MAX).unwrap().len(), CONFIGURED_PEERS_MAX);
        assert!(matches!(configured(CONFIGURED_PEERS_MAX + 1), Err(NodeError::Usage(_))));
    }
}
