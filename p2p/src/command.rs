//! What the handle, the readers and the answers ask of the swarm task.

use crate::error::Error;
use crate::key::NetworkKey;
use bytes::Bytes;
use libp2p::gossipsub::{MessageAcceptance, MessageId};
use libp2p::request_response::ResponseChannel;
use libp2p::{Multiaddr, PeerId};
use tokio::sync::oneshot;
use zeroize::Zeroizing;

/// A thing to do.
pub(crate) enum Command {
    Publish(Bytes),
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
    /// A peer's addresses, or why there are none.
    Dial {
        key: NetworkKey,
        found: Result<Vec<Multiaddr>, String>,
    },
    Ready {
        key: NetworkKey,
        session: u64,
    },
    ChangeKey {
        secret: Zeroizing<[u8; 32]>,
        answer: oneshot::Sender<Result<(), Error>>,
    },
    Refuse {
        peer: NetworkKey,
        why: &'static str,
    },
    Stop(oneshot::Sender<()>),
}

impl std::fmt::Debug for Command {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str("Command")
    }
}
