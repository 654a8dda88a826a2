//! Runs the node's vault for private data, and connects it to the ledger, the API and the metrics.
//!
//! The vault's tasks are not among the node's fatal tasks, so a failure of a running vault never stops the node.

mod access;
mod catch_up;
pub(crate) mod metrics;
mod notes;

use crate::error::EngineError;
use crate::telemetry::api_monitoring::append_metrics;
pub(crate) use access::NodeVault;
use catch_up::CatchUp;
use futures::future::BoxFuture;
use parking_lot::Mutex;
use quorate_access::audit::{AuditLog, Event};
use quorate_config::NodeConfig;
use quorate_config::vault::VaultConfig;
use quorate_rpc::NodeView;
use quorate_types::state::StateReader;
use quorate_vault::{LedgerHost, RunningVault, Settings, Transfer, VaultError};
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::runtime::Handle;

/// The time for which a node under `quorate supervise` waits for its private data vault to start. A database
/// that an intruder has planted could block it for ever.
const START_TIMEOUT: Duration = Duration::from_secs(30);

/// Starts the private data vault on the runtime `clients` if the node has one, and makes `/metrics` include
/// it. Returns the vault's owner and the handle for the API.
///
/// A supervised node continues if its vault cannot start. An intruder could otherwise defeat every recovery by damaging one
/// of the vault's files.
pub(crate) async fn start(
    config: &Arc<NodeConfig>,
    view: &mut NodeView,
    clients: &Handle,
) -> Result<(Option<RunningVault>, Option<NodeVault>), EngineError> {
    let Some(vault) = &config.vault else { return Ok((None, None)) };
    let running = match open(config, vault, view, clients).await {
        // `clean` is the supervisor's directory of trusted files, so only a supervised node has it.
        Err(error) if config.clean.is_some() => {
            tracing::error!(%error, "the node runs without its vault. Remove the cause, and restart the node");
            Err(error)
        }
        opened => Ok(opened?),
    };
    let handle = running.as_ref().map(RunningVault::vault).map_err(Clone::clone);
    let handle = NodeVault { organisation: vault.organisation, vault: handle };
    let shown = handle.clone();
    let limit = vault.writer_bytes_max;
    append_metrics(view, move || metrics::text(&shown.figures(), limit));
    Ok((running.ok(), Some(handle)))
}

async fn open(
    config: &Arc<NodeConfig>,
    vault: &VaultConfig,
    view: &NodeView,
    clients: &Handle,
) -> Result<RunningVault, VaultError> {
    let key = vault.load_key().map_err(|error| VaultError::Start(error.to_string()))?;
    let mut settings = Settings::new(&vault.directory, vault.organisation, key);
    settings.predecessor = config.genesis.predecessor().map(|predecessor| predecessor.chain);
    settings.deadline_max = vault.deadline_max;
    settings.writer_bytes_max = vault.writer_bytes_max;
    settings.pending_bytes_max = vault.pending_bytes_max;
    settings.scrub_pause = vault.scrub_pause;
    settings.relays = vault.relays.clone();
    // The vault stops storing records before the disk is so full that the node pauses.
    settings.reserve_bytes = config.disk_reserve_bytes.saturating_mul(2);
    let mut starting =
        clients.spawn(RunningVault::start(settings, Arc::new(host(config, view)), vault.listen));
    let timeout = if config.clean.is_some() { START_TIMEOUT } else { Duration::MAX };
    let Ok(started) = tokio::time::timeout(timeout, &mut starting).await else {
        starting.abort();
        let cause = format!("its files did not open within {} seconds", timeout.as_secs());
        return Err(VaultError::Start(cause));
    };
    let running = started.map_err(|error| VaultError::Start(error.to_string()))??;
    tracing::info!(
        vault = %running.local_address().unwrap_or(vault.listen), key = %running.vault().key(),
        organisation = %vault.organisation, "listening for other vaults"
    );
    if view.reader.parameters().is_ok_and(|parameters| parameters.max_idle_ms == 0) {
        tracing::warn!(
            "the chain parameter max_idle_ms is 0, so expired and abandoned private records stay on the disk \
             while the chain is idle. Set it with a governance proposal"
        );
    }
    Ok(running)
}

fn host(config: &Arc<NodeConfig>, view: &NodeView) -> LedgerHost {
    let audit = config.audit.clone();
    let config = Arc::clone(config);
    let genesis = move || config.genesis_state().map_err(|error| error.to_string());
    let reader = view.reader.clone();
    let status = view.status.clone();
    let catch_up = Mutex::new(CatchUp::default());
    let is_current = move || {
        let seen = catch_up::PeerHeights::of(&status.borrow());
        let mut catch_up = catch_up.lock();
        catch_up.is_current(seen, reader.tip().height, Instant::now())
    };
    LedgerHost::new(view.reader.clone(), genesis, is_current)
        .with_audit(move |transfer| record_transfer(audit.clone(), transfer))
}

fn record_transfer(audit: AuditLog, transfer: Transfer) -> BoxFuture<'static, bool> {
    let Transfer { vault, organisations, collection, records, .. } = transfer;
    let event = Event::new("private_transfer").with("vault", vault).with("organisations", organisations);
    let event = event.with("collection", collection).with("records", records);
    Box::pin(async move { audit.record(event).await.is_ok() })
}
