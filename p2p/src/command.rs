//! The commands that the network handle, the stream tasks and responders send to the swarm task.

use crate::error::Error;
use crate::key::NetworkKey;
use bytes::Bytes;
use libp2p::gossipsub::{MessageAcceptance, MessageId};
use libp2p::request_response::ResponseChannel;
use libp2p::{Multiaddr, PeerId};
use tokio::sync::oneshot;
use zeroize::Zeroizing;

/// A command for the task that owns the libp2p swarm.
pub(crate) enum Command {
    Publish(Bytes),
    /// Reports whether the application accepts a gossip message, so that it may be forwarded.
    Verdict {
        message: MessageId,
        source: PeerId,
        acceptance: MessageAcceptance,
    },
    Request {
        to: NetworkKey,
        request: Bytes,
        answer: oneshot::Sender<Result<Bytes, Error>>,
    },
    Respond {
        channel: ResponseChannel<Bytes>,
        response: Bytes,
    },
    /// Dials a peer at its resolved addresses, or reports why they could not be resolved.
    Dial {
        key: NetworkKey,
        found: Result<Vec<Multiaddr>, String>,
    },
    /// Reports that a peer has accepted this node's message stream. `session` numbers the period of being connected.
    Ready {
        key: NetworkKey,
        session: u64,
    },
    ChangeKey {
        secret: Zeroizing<[u8; 32]>,
        answer: oneshot::Sender<Result<(), Error>>,
    },
    /// Disconnects a peer and bans it temporarily.
    Refuse {
        peer: NetworkKey,
        why: &'static str,
    },
    Stop,
}
