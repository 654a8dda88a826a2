//! `quorate node`.

use super::log::{self, Log};
use crate::error::CliError;
use crate::version::COMMIT;
use clap::Args;
use quorate_config::{ConfigFile, NodeConfig};
use quorate_engine::Options;
use quorate_engine::process::run_until;
use quorate_platform::ErrorContext;
use quorate_platform::signals::{LEFT_OVER_TIMEOUT, stop_signals};
use quorate_types::proof::Pin;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::io::Read;
use std::net::SocketAddr;
use std::path::PathBuf;
use tokio::runtime::Builder;
use tokio::sync::oneshot;

/// Run a node: a validator, or an observer while it has no consensus key with a seat.
///
/// Flags override environment variables, and these override `HOME/config.toml`.
#[derive(Debug, Args)]
pub(crate) struct NodeArgs {
    /// The node's folder: config.toml, genesis.json, keys/, data/.
    #[arg(long, env = "QUORATE_HOME", value_name = "DIR", overrides_with = "home")]
    pub(super) home: PathBuf,
    /// Where `quorate supervise` has clean copies of configuration, genesis and tokens.
    #[arg(long, hide = true, value_name = "DIR")]
    clean: Option<PathBuf>,
    /// What people call the node [default: the name on its card].
    #[arg(long, env = "QUORATE_NAME")]
    name: Option<String>,
    /// Where clients are served [default: 127.0.0.1:26600].
    #[arg(long, env = "QUORATE_RPC_LISTEN", value_name = "ADDRESS:PORT")]
    rpc_listen: Option<SocketAddr>,
    /// Where peers are served. `[::]:PORT` accepts IPv6 and IPv4 [default: 0.0.0.0:26601].
    #[arg(long, env = "QUORATE_P2P_LISTEN", value_name = "ADDRESS:PORT")]
    p2p_listen: Option<SocketAddr>,
    /// Where the operator is served: log, peers, the state of consensus [default: nowhere]. The token is in admin.token.
    #[arg(long, env = "QUORATE_ADMIN_LISTEN", value_name = "ADDRESS:PORT")]
    admin_listen: Option<SocketAddr>,
    /// Where /livez and /readyz are answered as well, without TLS [default: only where clients are served].
    #[arg(long, env = "QUORATE_PROBE_LISTEN", value_name = "ADDRESS:PORT")]
    probe_listen: Option<SocketAddr>,
    /// Names by which clients may call the node, beside localhost and its addresses.
    #[arg(long = "rpc-host", env = "QUORATE_RPC_HOSTS", value_name = "NAME", value_delimiter = ',')]
    rpc_hosts: Option<Vec<String>>,
    /// Origins of web pages that may use the node, as in `https://wallet.example`, beside its own.
    #[arg(long = "rpc-origin", env = "QUORATE_RPC_ORIGINS", value_name = "ORIGIN", value_delimiter = ',')]
    rpc_origins: Option<Vec<String>>,
    /// Requests a second from one address, 0 for no limit [default: 1000; on a loopback address 0].
    #[arg(long, env = "QUORATE_RPC_REQUESTS_PER_SECOND", value_name = "COUNT")]
    rpc_requests_per_second: Option<u32>,
    /// PEM file with the certificate chain for TLS; read again when it changes.
    #[arg(long, env = "QUORATE_TLS_CERTIFICATE", value_name = "FILE", requires = "tls_key")]
    tls_certificate: Option<PathBuf>,
    /// PEM file with the certificate's key.
    #[arg(long, env = "QUORATE_TLS_KEY", value_name = "FILE", requires = "tls_certificate")]
    tls_key: Option<PathBuf>,
    /// PEM file with an authority's certificate: only clients that it has certified are served.
    #[arg(long, env = "QUORATE_TLS_CLIENT_CA", value_name = "FILE", requires = "tls_certificate")]
    tls_client_ca: Option<PathBuf>,
    /// Key file of an account from which everybody who reaches the explorer may send: only for networks to try things out.
    #[arg(long = "demo-account", env = "QUORATE_DEMO_ACCOUNTS", value_name = "FILE", value_delimiter = ',')]
    demo_accounts: Option<Vec<PathBuf>>,
    /// Peers beside the validators, by network key. This replaces `peers` in config.toml, which the node reloads while it runs.
    #[arg(long = "peer", env = "QUORATE_PEERS", value_name = "KEY[@HOST:PORT]", value_delimiter = ',')]
    peers: Option<Vec<String>>,
    /// Refuse a chain that has other validators in this epoch; a member reads it out from `quorate validator status`.
    #[arg(long, env = "QUORATE_TRUST", value_name = "EPOCH:HASH")]
    trust: Option<Pin>,
    /// Where `quorate signer` has this node's keys: the path of its socket, from HOME on, or `tls://HOST:PORT`.
    #[arg(long, env = "QUORATE_SIGNER", value_name = "ADDRESS")]
    signer: Option<String>,
    /// For TLS to the signer, from HOME on: PEM file with the node's certificate and, after it, its key.
    #[arg(long, env = "QUORATE_SIGNER_IDENTITY", value_name = "FILE")]
    signer_identity: Option<PathBuf>,
    /// For TLS to the signer, from HOME on: PEM file with the authority that has certified it.
    #[arg(long, env = "QUORATE_SIGNER_CA", value_name = "FILE")]
    signer_ca: Option<PathBuf>,
    /// Committed heights whose state can be read [default: 32].
    #[arg(long, env = "QUORATE_RETAIN_STATES", value_name = "HEIGHTS")]
    retain_states: Option<u32>,
    /// Prune old blocks, but keep at least so many [default: all are kept].
    #[arg(long, env = "QUORATE_RETAIN_BLOCKS", value_name = "BLOCKS")]
    retain_blocks: Option<u64>,
    /// Prune old blocks, but keep at least those of so much time, as in `90d` or `6months`; `m` means minutes [default: all are kept].
    #[arg(long, env = "QUORATE_RETAIN_TIME", value_name = "TIME")]
    retain_time: Option<String>,
    /// Far behind, take the state from peers and not the blocks before it [default: only if blocks are pruned].
    #[arg(long, env = "QUORATE_STATE_TRANSFER", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    state_transfer: Option<bool>,
    /// For auditors: verify the signatures of transactions in fetched blocks, too [default: false].
    #[arg(long, env = "QUORATE_VERIFY_ALL", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    verify_all: Option<bool>,
    /// What one peer is sent of bases in a second, at most [default: 33554432].
    #[arg(long, env = "QUORATE_TRANSFER_BYTES_PER_SECOND", value_name = "BYTES")]
    transfer_bytes_per_second: Option<u32>,
    /// Fewest bytes of changes between two bases; all nodes need the same [default: 67108864].
    #[arg(long, env = "QUORATE_BASE_DISTANCE_BYTES", value_name = "BYTES")]
    base_distance_bytes: Option<u64>,
    /// Memory for the ledger's caches [default: 536870912].
    #[arg(long, env = "QUORATE_CACHE_BYTES", value_name = "BYTES")]
    cache_bytes: Option<u64>,
    /// What is indexed: full, tx or none [default: full].
    #[arg(long, env = "QUORATE_INDEX", value_name = "LEVEL")]
    index: Option<String>,
    /// Seconds between two checks of everything that is stored, 0 for never [default: 86400].
    #[arg(long, env = "QUORATE_SCRUB_INTERVAL_S", value_name = "SECONDS")]
    scrub_interval_s: Option<u64>,
    /// Free bytes of the disk below which the node stops taking part, 0 for never [default: 536870912].
    #[arg(long, env = "QUORATE_DISK_RESERVE_BYTES", value_name = "BYTES")]
    disk_reserve_bytes: Option<u64>,
    /// Keep waiting transactions over a restart [default: true].
    #[arg(long, env = "QUORATE_KEEP_POOL", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true")]
    keep_pool: Option<bool>,
    /// What is logged, as in `info,quorate=debug` [default: info]. At SIGUSR1 the node reads `log` of config.toml anew.
    #[arg(long, env = "QUORATE_LOG", value_name = "FILTER")]
    log: Option<String>,
    /// Log JSON, one object a line.
    #[arg(
        long, env = "QUORATE_LOG_JSON", value_name = "BOOL", num_args = 0..=1, default_missing_value = "true"
    )]
    log_json: Option<bool>,
    /// Stop when standard input ends: a child ends with its parent.
    #[arg(long, overrides_with = "stop_on_stdin_eof")]
    stop_on_stdin_eof: bool,
}

/// Files that a node has open beside its connections: journals, store, log, the runtimes' own.
const LEDGER_FILES_MAX: usize = 96;
/// A peer that comes back connects before its old connection is gone.
const CONNECTIONS_PER_PEER: usize = 2;
/// Connections of clients, however few files there are.
const CLIENTS_MIN: usize = 16;

/// `OPEN_MAX` on macOS, which may reject a higher soft limit even if the hard limit is unlimited.
const MACOS_FILES_MAX: u64 = 10_240;

/// Returns the soft limit on open files to request on macOS. It never lowers the current one.
fn macos_file_limit(limit: Rlimit) -> Option<u64> {
    let allowed = limit.maximum.unwrap_or(u64::MAX).min(MACOS_FILES_MAX);
    limit.current.map(|current| current.max(allowed))
}

/// As many files and connections as the system lets this process have; gives how many those are.
fn raise_file_limit() -> usize {
    let limit = getrlimit(Resource::Nofile);
    let wanted = if cfg!(target_os = "macos") { macos_file_limit(limit) } else { limit.maximum };
    // It goes on with fewer.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: wanted, maximum: limit.maximum });
    let files = getrlimit(Resource::Nofile).current;
    files.and_then(|files| usize::try_from(files).ok()).unwrap_or(usize::MAX)
}

/// Connections that clients may have of so many files: the ledger and the peers come first.
fn clients_share(files: usize, peers: usize) -> usize {
    let left = files.saturating_sub(LEDGER_FILES_MAX + CONNECTIONS_PER_PEER * peers);
    if left < CLIENTS_MIN {
        tracing::warn!(
            files,
            "this process may open few files (ulimit -n): clients may have to wait for a place"
        );
    }
    left.max(CLIENTS_MIN)
}

/// What flags and environment say.
pub(super) fn flags(args: NodeArgs) -> ConfigFile {
    let mut settings = ConfigFile::default();
    settings.name = args.name;
    settings.rpc_listen = args.rpc_listen;
    settings.p2p_listen = args.p2p_listen;
    settings.admin_listen = args.admin_listen;
    settings.probe_listen = args.probe_listen;
    settings.rpc_hosts = args.rpc_hosts;
    settings.rpc_origins = args.rpc_origins;
    settings.rpc_requests_per_second = args.rpc_requests_per_second;
    settings.tls_certificate = args.tls_certificate;
    settings.tls_key = args.tls_key;
    settings.tls_client_ca = args.tls_client_ca;
    settings.demo_accounts = args.demo_accounts;
    settings.peers = args.peers;
    settings.trust = args.trust;
    settings.signer = args.signer;
    settings.signer_identity = args.signer_identity;
    settings.signer_ca = args.signer_ca;
    settings.retain_states = args.retain_states;
    settings.retain_blocks = args.retain_blocks;
    settings.retain_time = args.retain_time;
    settings.state_transfer = args.state_transfer;
    settings.verify_all = args.verify_all;
    settings.transfer_bytes_per_second = args.transfer_bytes_per_second;
    settings.base_distance_bytes = args.base_distance_bytes;
    settings.cache_bytes = args.cache_bytes;
    settings.index = args.index;
    settings.scrub_interval_s = args.scrub_interval_s;
    settings.disk_reserve_bytes = args.disk_reserve_bytes;
    settings.keep_pool = args.keep_pool;
    settings.log = args.log;
    settings.log_json = args.log_json;
    settings
}

/// Runs until it is told to stop.
pub(crate) fn run(args: NodeArgs) -> Result<(), CliError> {
    let (home, clean, stop_on_stdin_eof) = (args.home.clone(), args.clean.clone(), args.stop_on_stdin_eof);
    let files = raise_file_limit();
    let configured_in = clean.clone().unwrap_or_else(|| home.clone());
    let has_peer_option = args.peers.is_some();
    let settings = ConfigFile::load(&configured_in)?.overridden_by(flags(args));
    let (log, _written) = Log::start(&settings)?;
    let mut config = NodeConfig::load(&home, clean.as_deref(), &settings)?;
    config.peer_watcher.take_if(|_| has_peer_option);
    let share = clients_share(files, config.genesis.members().len() + config.configured.len());
    config.rpc.connections_max = config.rpc.connections_max.min(share);
    let options = Options::default().dedicated_process().build(COMMIT).on_set_log(log.setter());
    let runtime = Builder::new_current_thread().enable_all().build();
    let runtime = runtime.map_err(CliError::system("cannot start the threads"))?;
    let ended = runtime.block_on(async {
        let stop = stop_signals()?;
        tokio::spawn(log.follow(log::signals()?, configured_in));
        let end = stop_on_stdin_eof.then(stdin_end).transpose()?;
        let shutdown = async move {
            match end {
                Some(end) => tokio::select! { () = stop.received() => (), _ = end => () },
                None => stop.received().await,
            }
            tracing::info!("stopping");
        };
        Ok(run_until(config, options, shutdown).await?)
    });
    #[cfg(feature = "otel")]
    super::otel::flush();
    runtime.shutdown_timeout(LEFT_OVER_TIMEOUT);
    ended
}

/// Waits for the end of standard input on a thread of its own: the runtime would wait for its own blocking
/// reads before it ends.
fn stdin_end() -> Result<oneshot::Receiver<()>, CliError> {
    let (sender, receiver) = oneshot::channel();
    let wait = move || {
        let mut buffer = [0; 256];
        while std::io::stdin().read(&mut buffer).is_ok_and(|bytes| bytes > 0) {}
        // The receiver is gone when the node is stopping anyway.
        let _ = sender.send(());
    };
    let spawned = std::thread::Builder::new().name("stdin".into()).spawn(wait);
    spawned.map_err(CliError::system("cannot start a thread"))?;
    Ok(receiver)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_file_limit_on_macos_is_raised_to_open_max_at_most() {
        let wanted = |current, maximum| macos_file_limit(Rlimit { current: Some(current), maximum });
        assert_eq!(wanted(256, None), Some(MACOS_FILES_MAX));
        assert_eq!(wanted(256, Some(1_000)), Some(1_000));
        assert_eq!(wanted(MACOS_FILES_MAX + 1, None), Some(MACOS_FILES_MAX + 1));
    }

    #[test]
    fn clients_have_what_ledger_and_peers_leave() {
        assert_eq!(clients_share(256, 4), 152);
        assert_eq!(clients_share(64, 100), CLIENTS_MIN);
        assert!(clients_share(usize::MAX, 4) > 1 << 20);
    }
}
