//! The settings of `config.toml`, and their precedence below environment variables and command-line options.

use crate::error::ConfigError;
use crate::vault::{VaultRelayTable, VaultTable};
use quorate_access::sso::SsoSettings;
use quorate_input::FileKind;
use quorate_platform::ErrorContext;
use quorate_platform::files::read_optional;
use quorate_types::proof::TrustedCheckpoint;
use serde::Deserialize;
use std::net::SocketAddr;
use std::path::{Path, PathBuf};

/// The default address of the client API, which is reachable only from this machine.
pub(crate) const RPC_LISTEN: SocketAddr =
    SocketAddr::new(std::net::IpAddr::V4(std::net::Ipv4Addr::LOCALHOST), 26600);

/// The default log filter.
pub(crate) const LOG: &str = "info";

/// The settings of `config.toml`. Every setting is optional, and relative paths start at the node directory.
///
/// `docs/reference/configuration.md` is generated from the comments of the fields.
#[derive(Clone, Debug, Default, PartialEq, Eq, Deserialize)]
#[serde(deny_unknown_fields)]
#[non_exhaustive]
pub struct ConfigFile {
    /// The display name of the node. An observer without this setting is named `observer`.
    ///
    /// Default: the validator's name.
    pub name: Option<String>,
    /// The address on which the node serves the API, the explorer and `/metrics`.
    ///
    /// Default: `127.0.0.1:26600`.
    pub rpc_listen: Option<SocketAddr>,
    /// Whether a node without tokens, single sign-on and client certificates serves everyone on an `rpc_listen` or
    /// `ethereum_listen` that is not a loopback address, or behind a proxy. It never opens a node that has required
    /// credentials. See `docs/operating/api-access.md`.
    ///
    /// Default: `false`.
    pub rpc_open: Option<bool>,
    /// The address on which the node accepts peer connections. `[::]:26601` accepts IPv6 and IPv4.
    ///
    /// Default: `0.0.0.0:26601`.
    pub p2p_listen: Option<SocketAddr>,
    /// The address of the admin API. Its token is in the file `admin.token`.
    ///
    /// Default: disabled.
    pub admin_listen: Option<SocketAddr>,
    /// An additional address that serves `/livez` and `/readyz` without TLS. Both are also served on
    /// `rpc_listen`.
    ///
    /// Default: disabled.
    pub probe_listen: Option<SocketAddr>,
    /// The address on which the node serves Ethereum's JSON-RPC API (`eth_*`) over HTTP and WebSocket. It
    /// uses the same tokens, TLS certificate, hosts, origins and rate limit as `rpc_listen`.
    ///
    /// Default: disabled.
    pub ethereum_listen: Option<SocketAddr>,
    /// The default and maximum gas of `eth_call` and `debug_traceCall`, from 21000 to 134217728. The time and memory that one
    /// call can take grow with it. Gas estimates stay within the gas of a transaction.
    ///
    /// Default: the gas that one transaction may have, which is at most 16777216.
    pub ethereum_call_gas: Option<u64>,
    /// Host names that clients may use for the node, in addition to `localhost` and its IP addresses.
    ///
    /// Default: none.
    pub rpc_hosts: Option<Vec<String>>,
    /// Origins of web pages that may call the node, in addition to its own and those of `localhost`. `*`
    /// allows all origins.
    ///
    /// Default: none.
    pub rpc_origins: Option<Vec<String>>,
    /// The maximum number of requests per second from one IP address. Set it to 0 to disable the limit.
    ///
    /// Default: 1000, or 0 on a loopback address.
    pub rpc_requests_per_second: Option<u32>,
    /// The PEM file with the API's TLS certificate chain. The node reloads it within seconds of a change. It
    /// requires `tls_key`.
    ///
    /// Default: none.
    pub tls_certificate: Option<PathBuf>,
    /// The PEM file with the private key of `tls_certificate`. The node reloads it within seconds of a
    /// change.
    ///
    /// Default: none.
    pub tls_key: Option<PathBuf>,
    /// The PEM file of a certificate authority. If it is set, clients must present a certificate signed by
    /// this authority.
    ///
    /// Default: none.
    pub tls_client_ca: Option<PathBuf>,
    /// The PEM file with a current certificate revocation list (CRL) of every authority of client certificates.
    /// The node reloads it within seconds of a change, and disconnects revoked clients.
    ///
    /// Default: none.
    pub tls_client_crl: Option<PathBuf>,
    /// Key files of accounts from which anyone who can reach the explorer may send transactions. Use this
    /// only on test networks. A devnet has two such accounts.
    ///
    /// Default: none.
    pub demo_accounts: Option<Vec<PathBuf>>,
    /// Peers to admit in addition to the validators, each as `KEY` or `KEY@HOST:PORT`, where `KEY` is the
    /// peer's network key. The node reloads this setting from `config.toml` while it runs.
    ///
    /// Default: none.
    pub peers: Option<Vec<String>>,
    /// A trusted checkpoint as `EPOCH:HASH`. The node reports that it is catching up until it reaches that
    /// epoch, and stops if the epoch has a different validator set. See
    /// `docs/concepts/trusted-checkpoints.md`.
    ///
    /// Default: none.
    pub trust: Option<TrustedCheckpoint>,
    /// The address of the remote signer, which is a Unix socket path or `tls://HOST:PORT`. See
    /// `docs/operating/remote-signer.md`.
    ///
    /// Default: none.
    pub signer: Option<String>,
    /// The PEM file with the certificate and private key that the node presents to its remote signer over
    /// TLS.
    ///
    /// Default: none.
    pub signer_identity: Option<PathBuf>,
    /// The PEM file with the certificate authority that signed the remote signer's TLS certificate.
    ///
    /// Default: none.
    pub signer_ca: Option<PathBuf>,
    /// The number of recent heights whose state can be queried, from 2 to 4096. The node keeps fewer if they
    /// take more than 64 MiB or a sixteenth of `memory_bytes`. After a start, only the latest height is
    /// available.
    ///
    /// Default: 32, or 1024 with `ethereum_listen`.
    pub retain_states: Option<u32>,
    /// Whether the node indexes the history of all blocks that it keeps. Statements, charts, fast searches and
    /// queries for heights beyond `retain_states` need it. A devnet turns it on. See
    /// `docs/operating/history.md`.
    ///
    /// Default: `false`, or `true` with `ethereum_listen` or if the node already has history.
    pub history: Option<bool>,
    /// The minimum number of recent blocks to keep. Setting it enables pruning. See
    /// `docs/operating/pruning.md`.
    ///
    /// Default: no pruning.
    pub retain_blocks: Option<u64>,
    /// The minimum period for which blocks are kept, such as `"90d"` or `"12h"`. Setting it enables pruning.
    ///
    /// Default: no pruning.
    pub retain_time: Option<String>,
    /// Whether a node that is far behind uses state sync, which downloads a state snapshot instead of the
    /// blocks before it. An explicit `true` also lets the node delete retained blocks if no peer has its next
    /// block. See `docs/operating/state-sync.md`.
    ///
    /// Default: `true` if the node prunes, within its retention settings.
    pub state_transfer: Option<bool>,
    /// Whether the node also verifies transaction signatures in blocks that it fetches while catching up.
    /// This disables state sync.
    ///
    /// Default: `false`.
    pub verify_all: Option<bool>,
    /// The maximum snapshot upload rate per peer, in bytes per second. It must be at least 524288.
    ///
    /// Default: 33554432.
    pub transfer_bytes_per_second: Option<u32>,
    /// The minimum bytes of state changes between two state snapshots. All nodes need the same value, so
    /// change it only for experiments.
    ///
    /// Default: 67108864.
    pub base_distance_bytes: Option<u64>,
    /// The memory budget of the node, in bytes. The limits of the state in memory, the mempool and the indexes follow from it.
    /// It must be at least 268435456. Set it if other programs or nodes share the machine, as a devnet does. See
    /// `docs/operating/memory.md`.
    ///
    /// Default: half the memory of the machine or container, or three quarters up to 1.5 GiB.
    pub memory_bytes: Option<u64>,
    /// The most memory that the state's entries may take, in bytes. Prefer `memory_bytes`, which limits the whole node.
    ///
    /// Default: derived from `memory_bytes`.
    pub cache_bytes: Option<u64>,
    /// The number of threads that verify signatures, from 1 to 256. Half as many compute the state root. Results are the same for
    /// any number.
    ///
    /// Default: the number of cores that the process may use, but at most 16.
    pub workers: Option<u16>,
    /// The transaction indexes to maintain: `full` (by id and by account), `tx` (by id) or `none`. After a
    /// change, the next start builds missing indexes from the journal, logging its progress, or drops
    /// unneeded ones.
    ///
    /// Default: `full`.
    pub index: Option<String>,
    /// The seconds between two background integrity checks of all stored data. Set it to 0 to disable them.
    ///
    /// Default: 86400.
    pub scrub_interval_s: Option<u64>,
    /// Whether the journal stores long values only once, and its full segments are compressed in the background.
    ///
    /// Default: true.
    pub compact_journal: Option<bool>,
    /// The size of new journal segments in bytes, which is a multiple of 4096 up to 67108864. Pruning, compression
    /// and repair work on whole segments. A record that does not fit gets a larger segment. Sizes below 1048576 make
    /// so many files that they suit only test networks.
    ///
    /// Default: 67108864.
    pub journal_segment_bytes: Option<u64>,
    /// The number of blocks after which the state store and the index of lists and history are saved, which is at
    /// least 1. A start after a crash replays the later blocks, and pruning keeps them. For a state above 262,144 entries,
    /// their number grows with its size. A small value makes the node write more, and commits wait whenever the state store is
    /// that many blocks behind.
    ///
    /// Default: 2000 for the state store, and once a minute for the index.
    pub checkpoint_blocks: Option<u32>,
    /// The free disk space in bytes below which the node pauses. Set it to 0 to disable the check.
    ///
    /// Default: 536870912.
    pub disk_reserve_bytes: Option<u64>,
    /// Whether the node saves its mempool at a clean stop and reloads it at the next start. A killed node
    /// saves nothing.
    ///
    /// Default: `true`.
    pub keep_pool: Option<bool>,
    /// Whether the node relays between peers that cannot dial each other, and reaches such peers through others. See
    /// `docs/operating/relays.md`.
    ///
    /// Default: `true`.
    pub relaying: Option<bool>,
    /// The longest time in milliseconds for which an overloaded network should leave a transaction waiting. The node
    /// rejects further submissions with `pool_full`. With 0, it accepts them until the mempool is full. A backlog of
    /// 2,048 transactions is always allowed, and so is the first second of a burst.
    ///
    /// Default: `500`.
    pub mempool_wait_ms: Option<u32>,
    /// The log filter: `error`, `warn`, `info`, `debug`, `trace` or `off`, optionally per module, as in
    /// `info,quorate=debug`. The node reloads it from `config.toml` on SIGUSR1.
    ///
    /// Default: `info`.
    pub log: Option<String>,
    /// Whether the node logs one JSON object per line instead of text.
    ///
    /// Default: `false`.
    pub log_json: Option<bool>,
    /// Whether the node records the use of private records, administrative actions and refused credentials in
    /// `audit/`. See `docs/operating/audit-log.md`.
    ///
    /// Default: `false`, or `true` with a vault.
    pub audit: Option<bool>,
    /// The disk space for the audit log in bytes, which is at least 16777216. The node removes the oldest entries
    /// to stay within it.
    ///
    /// Default: none, so the node removes no entry.
    pub audit_bytes: Option<u64>,
    /// The vault, which stores an organisation's private data. Write it as a `[vault]` table at the end of the
    /// file. A change needs a restart. See `docs/operating/vaults.md`.
    ///
    /// `organisation` is the organisation's id, and is the only required key. `listen` is the address on which the
    /// vault accepts other vaults. `key_file` and `directory` must be outside `data/`, `keys/` and `peers/`.
    ///
    /// `deadline_max_ms` limits how far ahead the deadline of a pending record may be. `writer_bytes_max` and
    /// `pending_bytes_max` limit all stored bytes and the pending bytes of each writing organisation.
    /// `scrub_pause_ms` is the pause between two integrity checks of all records. The example shows the defaults.
    /// `relays` lists up to 16 relays for vaults that cannot dial each other, each as `KEY@HOST:PORT`.
    ///
    /// Default: no vault.
    pub vault: Option<VaultTable>,
    /// A relay for other nodes' vaults that cannot dial each other. Write it as a `[vault_relay]` table at the end of the
    /// file. A change needs a restart. See `docs/operating/relays.md`.
    ///
    /// `listen` is the address on which the relay accepts vaults. `organisations` lists the ids of up to 128 organisations
    /// whose vaults may connect. Both are required.
    ///
    /// Default: none.
    pub vault_relay: Option<VaultRelayTable>,
    /// Single sign-on with an OpenID Connect provider. Write it as an `[sso]` table at the end of the file. With it, the
    /// API needs a JWT, a login or an API token for every request. A change needs a restart.
    ///
    /// `issuer`, `audience` and at least one `rule` are required. See `docs/operating/single-sign-on.md`.
    ///
    /// Default: none.
    pub sso: Option<SsoSettings>,
}

impl ConfigFile {
    /// Reads `HOME/config.toml`. A missing file gives the defaults.
    ///
    /// # Errors
    /// Fails if the file cannot be read, or has an unknown key or an invalid value.
    pub fn load(home: &Path) -> Result<Self, ConfigError> {
        let path = home.join("config.toml");
        let Some(text) = read_optional(&path, FileKind::CONFIG)? else { return Ok(Self::default()) };
        toml::from_str(&text).map_err(|error| {
            let before = error.span().and_then(|span| text.get(..span.start)).unwrap_or_default();
            let is_size =
                before.trim_end().strip_suffix('=').is_some_and(|key| key.trim_end().ends_with("_bytes"));
            let hint = if is_size {
                "\nWrite a number of bytes without quotes or a unit, such as 4294967296 for 4 GiB"
            } else {
                ""
            };
            ConfigError::in_file(&path, format!("{}{hint}", error.to_string().trim_end()))
        })
    }

    /// Returns these settings, with those that `over` sets taking precedence.
    #[must_use]
    pub fn overridden_by(self, over: Self) -> Self {
        // Builds the result from a list of all fields. The compiler rejects a list that lacks one.
        macro_rules! merged {
            ($($field:ident),*) => { Self { $($field: over.$field.or(self.$field)),* } };
        }
        merged! {
            name, rpc_listen, rpc_open, p2p_listen, admin_listen, probe_listen, ethereum_listen, ethereum_call_gas,
            rpc_hosts, rpc_origins, rpc_requests_per_second, tls_certificate, tls_key, tls_client_ca, tls_client_crl,
            demo_accounts, peers, trust, signer, signer_identity, signer_ca, retain_states, history, retain_blocks,
            retain_time, state_transfer, verify_all, transfer_bytes_per_second, base_distance_bytes, workers,
            memory_bytes, cache_bytes, index, scrub_interval_s, compact_journal, journal_segment_bytes,
            checkpoint_blocks, disk_reserve_bytes, keep_pool, relaying, mempool_wait_ms, log, log_json, audit,
            audit_bytes, vault, vault_relay, sso
        }
    }

    /// Returns the address of the client API, or its default.
    pub fn rpc_listen(&self) -> SocketAddr {
        self.rpc_listen.unwrap_or(RPC_LISTEN)
    }

    /// Returns the log filter, or its default.
    pub fn log(&self) -> &str {
        self.log.as_deref().filter(|log| !log.trim().is_empty()).unwrap_or(LOG)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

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
}
