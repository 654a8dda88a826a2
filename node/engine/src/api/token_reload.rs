//! Applies changes of `tokens.toml` to the running API server, and reports changes of the private data
//! settings (`[vault]`), which need a restart.

use quorate_config::{TokenWatcher, VaultWatcher};
use quorate_rpc::LiveTokens;
use std::time::Duration;
use tokio::sync::watch;
use tokio::time::timeout;

/// The interval at which `tokens.toml` is polled. A change takes effect at the second poll that sees it.
const LOOK_EVERY: Duration = Duration::from_millis(250);

/// Applies the changes that were made while the ledger was being opened. Returns the task that applies later changes until
/// the sender of `stopped` is dropped.
pub(super) fn start(
    mut watcher: TokenWatcher,
    mut vault: VaultWatcher,
    tokens: LiveTokens,
    mut stopped: watch::Receiver<()>,
) -> impl Future<Output = ()> {
    let mut look = move || {
        vault.poll();
        if let Some(new) = watcher.poll() {
            tokens.replace(new);
        }
    };
    look();
    look();
    async move {
        while timeout(LOOK_EVERY, stopped.changed()).await.is_err() {
            look();
        }
    }
}
