//! A relay for vaults that cannot dial each other. It has no vault key and no records, and cannot read what it forwards.

use crate::error::Result;
use crate::network::join;
use quorate_p2p::{Event, Network, NetworkKey, PeerAddress};
use quorate_types::crypto::SecretKey;
use quorate_types::state::{PrivateReader, StateError, StateReader};
use quorate_types::{ChainId, OrganisationId};
use std::net::SocketAddr;
use std::time::Duration;
use tokio::sync::mpsc;

/// The interval at which the organisations' vault descriptors are read again.
const POLL_INTERVAL: Duration = Duration::from_secs(1);

/// A listener through which vaults reach each other. Dropping it closes its port and its connections.
#[derive(Debug)]
pub struct VaultRelay {
    network: Network,
    events: mpsc::Receiver<Event>,
}

impl VaultRelay {
    /// Starts to listen, but admits no vault yet. The vaults name `key` in [`Settings::relays`](crate::Settings::relays).
    ///
    /// # Errors
    /// Returns [`VaultError::Start`](crate::VaultError::Start) if the address cannot be used.
    pub async fn listen(key: &SecretKey, chain: ChainId, listen: SocketAddr) -> Result<Self> {
        let (network, events) = join(key, chain, listen).await?;
        Ok(Self { network, events })
    }

    /// Admits the vaults that these organisations have published in `state`, and relays between them until the future is dropped.
    pub async fn serve(mut self, state: &(impl StateReader + Sync), organisations: &[OrganisationId]) {
        let mut interval = tokio::time::interval(POLL_INTERVAL);
        interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        loop {
            tokio::select! {
                _ = interval.tick() => match published(state, organisations) {
                    Ok(vaults) if vaults == self.network.admitted() => {}
                    Ok(vaults) => self.network.set_peers(vaults),
                    Err(error) => tracing::debug!(%error, "cannot read the vault descriptors, so the same vaults remain admitted"),
                },
                // The peer-to-peer layer relays by itself. Nothing that is addressed to the relay needs an answer.
                event = self.events.recv() => if event.is_none() { return },
            }
        }
    }
}

/// Returns the organisations' vaults without their addresses, because a relay dials nobody.
fn published(
    state: &impl StateReader,
    organisations: &[OrganisationId],
) -> Result<Vec<PeerAddress>, StateError> {
    let mut peers = Vec::new();
    for organisation in organisations {
        if let Some(entry) = state.vaults_entry(*organisation)? {
            let vaults = entry.descriptor.vaults.iter();
            peers.extend(vaults.map(|vault| PeerAddress { key: NetworkKey(vault.key.0), address: None }));
        }
    }
    Ok(peers)
}
