//! The options of `quorate node`, each of which overrides a setting of `config.toml`.

use crate::error::Error;
use clap::Args;
use quorate_config::ConfigFile;
use quorate_types::proof::TrustedCheckpoint;
use serde::Serialize;
use std::net::SocketAddr;
use std::path::PathBuf;

/// Run a validator or observer node.
///
/// The node votes if its consensus key is in the validator set. Otherwise it follows the chain as an
/// observer.
///
/// Options take precedence over environment variables, which take precedence over HOME/config.toml. Relative
/// paths in settings are resolved from the node directory.
#[derive(Debug, Args, Serialize)]
pub struct NodeArgs {
    /// The node directory (HOME), which contains config.toml, genesis.json, keys/ and data/.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR", overrides_with = "home")]
    #[serde(skip)]
    pub(crate) home: PathBuf,
    /// The directory with the supervisor's clean copies of the configuration, genesis document and tokens.
    #[arg(long, hide = true, value_name = "DIR")]
    #[serde(skip)]
    pub(super) clean: Option<PathBuf>,
    /// The display name of the node [default: the validator's name].
    #[arg(long, env = "QUORATE_NAME")]
    name: Option<String>,
    /// The address on which to serve the API, the explorer and /metrics [default: 127.0.0.1:26600].
    #[arg(long, env = "QUORATE_RPC_LISTEN", value_name = "ADDRESS:PORT")]
    rpc_listen: Option<SocketAddr>,
    /// Serve clients without credentials on an address other than loopback, unless the node has ever required credentials
    /// [default: false].
    #[arg(long, env = "QUORATE_RPC_OPEN", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    rpc_open: Option<bool>,
    /// The address on which to accept peer connections. `[::]:PORT` accepts IPv6 and IPv4 [default:
    /// 0.0.0.0:26601].
    #[arg(long, env = "QUORATE_P2P_LISTEN", value_name = "ADDRESS:PORT")]
    p2p_listen: Option<SocketAddr>,
    /// The address of the admin API, which shows peers and consensus state and changes the log filter. Its
    /// token is in HOME/admin.token [default: disabled].
    #[arg(long, env = "QUORATE_ADMIN_LISTEN", value_name = "ADDRESS:PORT")]
    admin_listen: Option<SocketAddr>,
    /// An additional address that serves the health probes /livez and /readyz without TLS [default:
    /// disabled].
    #[arg(long, env = "QUORATE_PROBE_LISTEN", value_name = "ADDRESS:PORT")]
    probe_listen: Option<SocketAddr>,
    /// The address on which to serve Ethereum's JSON-RPC API (eth_*) over HTTP and WebSocket, with the same
    /// tokens and TLS as --rpc-listen [default: disabled].
    #[arg(long, env = "QUORATE_ETHEREUM_LISTEN", value_name = "ADDRESS:PORT")]
    ethereum_listen: Option<SocketAddr>,
    /// The default and maximum gas of eth_call and debug_traceCall, from 21000 to 134217728 [default: the gas that one
    /// transaction may have, which is at most 16777216].
    #[arg(long, env = "QUORATE_ETHEREUM_CALL_GAS", value_name = "GAS")]
    ethereum_call_gas: Option<u64>,
    /// Host names that clients may use for the node, in addition to localhost and its IP addresses.
    #[arg(long = "rpc-host", env = "QUORATE_RPC_HOSTS", value_name = "NAME", value_delimiter = ',')]
    rpc_hosts: Option<Vec<String>>,
    /// Origins of other web pages that may call the API (CORS), such as `https://wallet.example`.
    #[arg(long = "rpc-origin", env = "QUORATE_RPC_ORIGINS", value_name = "ORIGIN", value_delimiter = ',')]
    rpc_origins: Option<Vec<String>>,
    /// The maximum number of API requests per second from one IP address. 0 disables the limit [default:
    /// 1000, or 0 on a loopback address].
    #[arg(long, env = "QUORATE_RPC_REQUESTS_PER_SECOND", value_name = "COUNT")]
    rpc_requests_per_second: Option<u32>,
    /// A PEM file with the API's TLS certificate chain. The node reloads it when it changes.
    #[arg(long, env = "QUORATE_TLS_CERTIFICATE", value_name = "FILE", requires = "tls_key")]
    #[serde(skip)]
    tls_certificate: Option<PathBuf>,
    /// A PEM file with the private key of the API's TLS certificate.
    #[arg(long, env = "QUORATE_TLS_KEY", value_name = "FILE", requires = "tls_certificate")]
    #[serde(skip)]
    tls_key: Option<PathBuf>,
    /// A PEM file with a certificate authority. API clients must then present a certificate that it has
    /// signed (mutual TLS).
    #[arg(long, env = "QUORATE_TLS_CLIENT_CA", value_name = "FILE", requires = "tls_certificate")]
    #[serde(skip)]
    tls_client_ca: Option<PathBuf>,
    /// A PEM file with a current certificate revocation list (CRL) of every authority of client certificates.
    #[arg(long, env = "QUORATE_TLS_CLIENT_CRL", value_name = "FILE")]
    #[serde(skip)]
    tls_client_crl: Option<PathBuf>,
    /// The key file of an account from which anyone who can reach the explorer may send transactions. Use
    /// this only on test networks.
    #[arg(long = "demo-account", env = "QUORATE_DEMO_ACCOUNTS", value_name = "FILE", value_delimiter = ',')]
    #[serde(skip)]
    demo_accounts: Option<Vec<PathBuf>>,
    /// Peers to admit in addition to the validators, each by its network key and optional address. This
    /// overrides `peers` in config.toml, and the node then does not reload that setting.
    #[arg(long = "peer", env = "QUORATE_PEERS", value_name = "KEY[@HOST:PORT]", value_delimiter = ',')]
    pub(super) peers: Option<Vec<String>>,
    /// A trusted checkpoint: a recent epoch and the hash of its validator set. The node rejects a chain that
    /// does not match. Get it from a member who runs `quorate validator status`.
    #[arg(long, env = "QUORATE_TRUST", value_name = "EPOCH:HASH")]
    trust: Option<TrustedCheckpoint>,
    /// The address of the remote signer (`quorate signer`) that holds this node's keys: a Unix socket path or
    /// `tls://HOST:PORT`.
    #[arg(long, env = "QUORATE_SIGNER", value_name = "ADDRESS")]
    signer: Option<String>,
    /// A PEM file with the certificate that the node presents to its remote signer, followed by its private
    /// key.
    #[arg(long, env = "QUORATE_SIGNER_IDENTITY", value_name = "FILE")]
    #[serde(skip)]
    signer_identity: Option<PathBuf>,
    /// A PEM file with the certificate authority that signed the remote signer's certificate.
    #[arg(long, env = "QUORATE_SIGNER_CA", value_name = "FILE")]
    #[serde(skip)]
    signer_ca: Option<PathBuf>,
    /// The number of recent heights whose state can be queried, from 2 to 4096 [default: 32, or 1024 with
    /// ethereum_listen].
    #[arg(long, env = "QUORATE_RETAIN_STATES", value_name = "HEIGHTS")]
    retain_states: Option<u32>,
    /// Index the history of all kept blocks, for statements, charts, fast searches and the state at any height
    /// [default: false, or true with ethereum_listen or if the node already has history].
    #[arg(long, env = "QUORATE_HISTORY", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    history: Option<bool>,
    /// The number of threads that verify signatures, from 1 to 256. Half as many compute the state root [default: the
    /// number of cores that the process may use, but at most 16].
    #[arg(long, env = "QUORATE_WORKERS", value_name = "THREADS")]
    workers: Option<u16>,
    /// Prune old blocks, but keep at least this many [default: no pruning].
    #[arg(long, env = "QUORATE_RETAIN_BLOCKS", value_name = "BLOCKS")]
    retain_blocks: Option<u64>,
    /// Prune old blocks, but keep them for at least this long, such as `90d` or `6months`
    /// [default: no pruning].
    #[arg(long, env = "QUORATE_RETAIN_TIME", value_name = "TIME")]
    retain_time: Option<String>,
    /// Use state sync when the node is far behind: download a state snapshot from peers instead of the blocks
    /// before it. An explicit `true` also lets the node delete retained blocks if no peer has its next block
    /// [default: true if the node prunes, within its retention settings].
    #[arg(long, env = "QUORATE_STATE_TRANSFER", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    #[arg(visible_alias = "state-sync")]
    state_transfer: Option<bool>,
    /// Also verify transaction signatures in blocks that are fetched while catching up, instead of relying on
    /// their commit certificates. This disables state sync [default: false].
    #[arg(long, env = "QUORATE_VERIFY_ALL", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    verify_all: Option<bool>,
    /// The maximum snapshot upload rate per peer, in bytes per second [default: 33554432].
    #[arg(long, env = "QUORATE_TRANSFER_BYTES_PER_SECOND", value_name = "BYTES")]
    transfer_bytes_per_second: Option<u32>,
    /// The minimum bytes of state changes between two state snapshots. All nodes need the same value
    /// [default: 67108864].
    #[arg(long, env = "QUORATE_BASE_DISTANCE_BYTES", value_name = "BYTES")]
    base_distance_bytes: Option<u64>,
    /// The memory budget of the node, in bytes. It must be at least 268435456 [default: half the memory of the machine or
    /// container, or three quarters up to 1.5 GiB].
    #[arg(long, env = "QUORATE_MEMORY_BYTES", value_name = "BYTES", value_parser = bytes)]
    memory_bytes: Option<u64>,
    /// The most memory that the state's entries may take, in bytes [default: derived from memory_bytes].
    #[arg(long, env = "QUORATE_CACHE_BYTES", value_name = "BYTES")]
    cache_bytes: Option<u64>,
    /// The transaction indexes to maintain: `full` (by id and by account), `tx` (by id) or `none` [default:
    /// full].
    #[arg(long, env = "QUORATE_INDEX", value_name = "LEVEL")]
    index: Option<String>,
    /// The seconds between two background integrity checks of all stored data. 0 disables them [default:
    /// 86400].
    #[arg(long, env = "QUORATE_SCRUB_INTERVAL_S", value_name = "SECONDS")]
    scrub_interval_s: Option<u64>,
    /// Store long values only once in the journal, and compress its full segments [default: true].
    #[arg(long, env = "QUORATE_COMPACT_JOURNAL", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    compact_journal: Option<bool>,
    /// The size of new journal segments in bytes, which is a multiple of 4096 up to 67108864 [default: 67108864].
    #[arg(long, env = "QUORATE_JOURNAL_SEGMENT_BYTES", value_name = "BYTES")]
    journal_segment_bytes: Option<u64>,
    /// The number of blocks after which the state store and the index of lists and history are saved
    /// [default: 2000 for the state store, and once a minute for the index].
    #[arg(long, env = "QUORATE_CHECKPOINT_BLOCKS", value_name = "BLOCKS")]
    checkpoint_blocks: Option<u32>,
    /// The free disk space in bytes below which the node pauses. 0 disables the check [default: 536870912].
    #[arg(long, env = "QUORATE_DISK_RESERVE_BYTES", value_name = "BYTES")]
    disk_reserve_bytes: Option<u64>,
    /// Save the mempool at a clean stop, and reload it at the next start [default: true].
    #[arg(long, env = "QUORATE_KEEP_POOL", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    #[arg(visible_alias = "keep-mempool")]
    keep_pool: Option<bool>,
    /// Relay between peers that cannot dial each other, and reach such peers through others [default: true].
    #[arg(long, env = "QUORATE_RELAYING", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    relaying: Option<bool>,
    /// Reject submissions that an overloaded network would leave waiting for longer than this, or never with 0 [default: 500].
    #[arg(long, env = "QUORATE_MEMPOOL_WAIT_MS", value_name = "MS")]
    mempool_wait_ms: Option<u32>,
    /// The log filter, such as `info,quorate=debug`. On SIGUSR1, the node reloads it from config.toml
    /// [default: info].
    #[arg(long, env = "QUORATE_LOG", value_name = "FILTER")]
    log: Option<String>,
    /// Log one JSON object per line instead of text [default: false].
    #[arg(
        long, env = "QUORATE_LOG_JSON", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true"
    )]
    log_json: Option<bool>,
    /// Keep an audit log [default: false, or true with a vault].
    #[arg(long, env = "QUORATE_AUDIT", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    audit: Option<bool>,
    /// Remove the oldest entries of the audit log above this many bytes [default: none, so the node removes no entry].
    #[arg(long, env = "QUORATE_AUDIT_BYTES", value_name = "BYTES", value_parser = bytes)]
    audit_bytes: Option<u64>,
    /// Stop when standard input is closed, so that the node exits together with its parent process.
    #[arg(long, overrides_with = "stop_on_stdin_eof")]
    #[serde(skip)]
    pub(super) stop_on_stdin_eof: bool,
}

/// Converts each command-line option or environment variable into the setting that has the name of its field.
pub(crate) fn to_settings(args: NodeArgs) -> Result<ConfigFile, Error> {
    let by_name = serde_json::to_value(&args).and_then(serde_json::from_value);
    let mut settings: ConfigFile = by_name.map_err(Error::other)?;
    // Paths bypass serde, which rejects those that are not UTF-8.
    settings.tls_certificate = args.tls_certificate;
    settings.tls_key = args.tls_key;
    settings.tls_client_ca = args.tls_client_ca;
    settings.tls_client_crl = args.tls_client_crl;
    settings.demo_accounts = args.demo_accounts;
    settings.signer_identity = args.signer_identity;
    settings.signer_ca = args.signer_ca;
    Ok(settings)
}

fn bytes(text: &str) -> Result<u64, &'static str> {
    text.parse().map_err(|_| "write a number of bytes without a unit, such as 4294967296 for 4 GiB")
}

#[cfg(test)]
mod tests {
    use super::*;
    use clap::FromArgMatches;
    use std::ffi::OsString;
    use std::os::unix::ffi::OsStringExt;

    #[test]
    fn every_setting_but_the_tables_is_set_by_its_option() {
        let command = NodeArgs::augment_args(clap::Command::new("node"));
        let path = OsString::from_vec(b"caf\xe9".to_vec());
        let mut words = vec![OsString::from("node")];
        for option in command.get_arguments().filter(|option| option.get_env().is_some()) {
            let value: OsString = match option.get_value_names().map(|names| names[0].as_str()) {
                Some("FILE" | "DIR") => path.clone(),
                Some("ADDRESS:PORT") => "[::1]:7".into(),
                Some("BOOL") => "false".into(),
                Some("EPOCH:HASH") => format!("7:{}", "ab".repeat(32)).into(),
                _ => "7".into(),
            };
            words.extend([format!("--{}", option.get_long().unwrap()).into(), value]);
        }
        let matches = command.try_get_matches_from(words).unwrap();
        let settings = to_settings(NodeArgs::from_arg_matches(&matches).unwrap()).unwrap();
        let tables = ["vault", "vault_relay", "sso"];
        assert_eq!(format!("{settings:?}").matches("None").count(), tables.len(), "{settings:?}");
        assert_eq!((settings.workers, settings.history), (Some(7), Some(false)));
        assert_eq!(settings.tls_key, Some(PathBuf::from(path)));
    }
}
