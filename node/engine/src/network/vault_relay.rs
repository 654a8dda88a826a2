//! Runs the relay for other nodes' vaults, if `config.toml` has a `[vault_relay]` table.
//!
//! A vault stores an organisation's private records. The relay connects vaults that cannot dial each other.

use crate::error::EngineError;
use quorate_config::NodeConfig;
use quorate_consensus::message::EpochContext;
use quorate_ledger::Reader;
use quorate_signer::HeldKeys;
use quorate_vault::VaultRelay;
use std::sync::Arc;
use tokio::sync::watch;

/// Starts the relay with the node's newest network key. It ends when the consensus core stops.
pub(crate) async fn start(
    config: &NodeConfig,
    held: &HeldKeys,
    reader: Reader,
    mut context: watch::Receiver<Arc<EpochContext>>,
) -> Result<(), EngineError> {
    let (Some(table), Some(key)) = (config.vault_relay.clone(), held.network.last()) else { return Ok(()) };
    let relay = VaultRelay::listen(key, reader.chain(), table.listen).await?;
    tracing::info!(vault_relay = %table.listen, key = %key.public(), "listening for vaults that need a relay");
    tokio::spawn(async move {
        tokio::select! {
            () = relay.serve(&reader, &table.organisations) => {}
            () = async { while context.changed().await.is_ok() {} } => {}
        }
    });
    Ok(())
}
