//! Raises the limit on open files, and fits a node's configuration to it.

use crate::error::Error;
use quorate_config::{ConfigFile, NodeConfig};
use quorate_platform::leftovers::remove_abandoned;
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use std::path::Path;

/// The number of file descriptors that are reserved for the journals, the state store, the log and the async
/// runtimes.
const LEDGER_FILES_MAX: usize = 96;

/// The number of file descriptors that are reserved for index files, all of which stay open. Each of the ledger's three
/// indexes has about eight per merge level, and reaches eight levels after a year of constant load. A rebuild of one
/// takes up to 32. The index of lists and history has up to 64, and a few more that are being written. Its rebuild
/// reads up to 64 of the previous index.
const INDEX_FILES: usize = 3 * 8 * 8 + 32 + 72 + 64;

/// The number of connections that are reserved per peer, because a peer may reconnect before its old
/// connection is closed.
const CONNECTIONS_PER_PEER: usize = 2;

/// The number of other organisations' private data vaults for whose connections a node with a vault keeps
/// file descriptors free.
const VAULT_PEERS: usize = 32;

/// The minimum number of client connections, however low the limit on open files is.
const CLIENTS_MIN: usize = 16;

/// `OPEN_MAX` on macOS, which may reject a higher soft limit even if the hard limit is unlimited.
const MACOS_FILES_MAX: u64 = 10_240;

/// Returns the soft limit on open files to request on macOS. It never lowers the current one.
fn macos_file_limit(limit: Rlimit) -> Option<u64> {
    let allowed = limit.maximum.unwrap_or(u64::MAX).min(MACOS_FILES_MAX);
    limit.current.map(|current| current.max(allowed))
}

/// Raises the limit on open files as far as the system allows, and returns the resulting limit.
pub(crate) fn raise_file_limit() -> usize {
    let limit = getrlimit(Resource::Nofile);
    let wanted = if cfg!(target_os = "macos") { macos_file_limit(limit) } else { limit.maximum };
    // If this fails, the node runs with the lower limit.
    let _ = setrlimit(Resource::Nofile, Rlimit { current: wanted, maximum: limit.maximum });
    let files = getrlimit(Resource::Nofile).current;
    files.and_then(|files| usize::try_from(files).ok()).unwrap_or(usize::MAX)
}

/// Returns how many of `files` file descriptors are left for client connections after the ledger, the
/// indexes and the peers.
fn clients_share(files: usize, peers: usize) -> usize {
    let left = files.saturating_sub(LEDGER_FILES_MAX + INDEX_FILES + CONNECTIONS_PER_PEER * peers);
    if left < CLIENTS_MIN {
        tracing::warn!(
            files,
            "the limit on open files is low, so the API accepts only a few connections at a time. Raise it \
             with ulimit -n"
        );
    }
    left.max(CLIENTS_MIN)
}

/// Loads the configuration from which a node starts. It raises the process's limit on open files, and allows as many client
/// connections as fit into it. Under a supervisor, `clean` is the directory with the trusted copies of the configuration files.
pub(super) fn load_config(
    home: &Path,
    clean: Option<&Path>,
    settings: &ConfigFile,
) -> Result<NodeConfig, Error> {
    let files = raise_file_limit();
    remove_abandoned(&home.join("data"));
    let mut config = NodeConfig::load(home, clean, settings)?;
    // Opening the ledger can take long, so a missing key is reported first. A supervised node runs without its vault.
    if let Some(vault) = config.vault.as_ref().filter(|_| clean.is_none()) {
        vault.load_key()?;
    }
    let vaults = if config.vault.is_some() { VAULT_PEERS } else { 0 };
    let share = clients_share(files, config.genesis.members().len() + config.configured.len() + vaults);
    let share = if config.ethereum.is_some() { share / 2 } else { share };
    for server in std::iter::once(&mut config.rpc).chain(&mut config.ethereum) {
        server.connections_max = server.connections_max.min(share);
    }
    Ok(config)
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
        assert_eq!(clients_share(1_024, 4), 560);
        assert_eq!(clients_share(64, 100), CLIENTS_MIN);
        assert!(clients_share(usize::MAX, 4) > 1 << 20);
    }
}
