//! The interface through which a vault reaches other vaults.

use crate::protocol::{Request, Response};
use futures::future::BoxFuture;
use quorate_types::{OrganisationId, PublicKey};

/// A vault of an organisation with which this vault shares a private data collection.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Peer {
    /// The vault's key.
    pub key: PublicKey,
    /// The organisation whose on-chain vault descriptor lists the key. Several descriptors can list the same
    /// key.
    pub organisation: OrganisationId,
    /// The network address that the organisation has published for this vault.
    pub address: String,
}

/// The reason why a request got no response.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
pub enum Unreachable {
    /// There is no connection to the vault, or it was lost.
    #[error("its vault is not reachable")]
    NotConnected,
    /// The vault did not respond in time.
    #[error("its vault did not respond in time")]
    Timeout,
    /// The response could not be decoded, or is not valid for the request.
    #[error("its vault sent an invalid response")]
    Invalid,
}

/// Authenticated and encrypted connections to other vaults. Pass their requests to [`Vault::answer`](crate::Vault::answer).
pub trait Transport: Send + Sync {
    /// Sends a request to the holder of a key, and to nobody else. The vault drops the future when it stops waiting.
    fn request(&self, to: PublicKey, request: Request) -> BoxFuture<'_, Result<Response, Unreachable>>;

    /// Replaces the vaults that may be connected. It is called on each change and at least once a second, with a sorted list.
    fn set_peers(&self, peers: &[Peer]);

    /// Returns the number of connected vaults.
    fn connected(&self) -> usize;
}
