//! Errors from starting the network and from sending to peers.

use crate::key::NetworkKey;
use std::net::SocketAddr;

/// The reason why the network could not start, or a message could not be sent.
#[derive(Debug, thiserror::Error)]
pub enum Error {
    /// A key or the chain's name is invalid, or a libp2p protocol or transport could not be set up.
    #[error("cannot set up peer-to-peer networking: {0}")]
    Setup(String),
    /// The listen address is already in use, or does not belong to this machine.
    #[error(
        "cannot listen for peers on {address}: {reason}. Check that the address belongs to this machine \
         and that no other process uses the port, or change `p2p_listen`. For a vault or its relay, change \
         `listen` in its table"
    )]
    Listen {
        /// The address on which the node tried to listen.
        address: SocketAddr,
        /// The operating system's error message.
        reason: String,
    },
    /// The message exceeds its size limit.
    #[error("the message is too large to send to peers: it has {bytes} bytes, and the limit is {max} bytes")]
    TooLarge {
        /// The size of the message, in bytes.
        bytes: usize,
        /// The maximum allowed size, in bytes.
        max: usize,
    },
    /// Too many outgoing messages or requests are already pending.
    #[error(
        "cannot send to peers, because too many outgoing messages or requests are pending. Try again later"
    )]
    Busy,
    /// The peer is not connected.
    #[error("cannot send a request to peer {0}, because it is not connected")]
    NotConnected(NetworkKey),
    /// The peer did not respond to a request in time, or refused it.
    #[error("peer {peer} did not answer a request: {reason}")]
    NoAnswer {
        /// The peer to which the request was sent.
        peer: NetworkKey,
        /// A description of why the request failed.
        reason: String,
    },
    /// The network has been shut down.
    #[error("this node's peer-to-peer networking has been shut down")]
    Stopped,
}

impl Error {
    pub(crate) fn setup(cause: impl ToString) -> Self {
        Self::Setup(cause.to_string())
    }

    /// Returns whether a retry, possibly with another peer, may succeed.
    #[must_use]
    pub const fn is_transient(&self) -> bool {
        matches!(self, Self::Busy | Self::NotConnected(_) | Self::NoAnswer { .. })
    }
}
