//! What can go wrong when sending.

use crate::key::NetworkKey;
use std::net::SocketAddr;

/// Why something could not be sent or started.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// The secret is no ed25519 seed, or a protocol could not be set up.
    #[error("cannot set up peer-to-peer networking: {0}")]
    Setup(String),
    /// The listen address is taken or not this machine's.
    #[error(
        "cannot listen for peers on {address}: {reason}. Check that the address belongs to this machine \
         and that no other process uses the port, or change `p2p_listen`"
    )]
    Listen {
        /// Which address.
        address: SocketAddr,
        /// What the system says.
        reason: String,
    },
    /// More bytes than allowed.
    #[error("the message is too large to send to peers: it has {bytes} bytes, and the limit is {max} bytes")]
    TooLarge {
        /// How many there are.
        bytes: usize,
        /// How many may be.
        max: usize,
    },
    /// Too much waits to be sent already.
    #[error(
        "cannot send to peers, because too many outgoing messages or requests are pending. Try again later"
    )]
    Busy,
    /// The peer is not connected.
    #[error("cannot send a request to peer {0}, because it is not connected")]
    NotConnected(NetworkKey),
    /// The peer did not answer in time, or refused.
    #[error("peer {peer} did not answer a request: {reason}")]
    NoAnswer {
        /// Which peer.
        peer: NetworkKey,
        /// What went wrong.
        reason: String,
    },
    /// The network has been shut down.
    #[error("this node's peer-to-peer networking has been shut down")]
    Stopped,
}

impl Error {
    /// Whether trying again, perhaps with another peer, may help.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        matches!(self, Self::Busy | Self::NotConnected(_) | Self::NoAnswer { .. })
    }
}
