//! What comes from the network, and how it is answered.

use crate::command::Command;
use crate::key::NetworkKey;
use crate::peer_memory_limits::{ANSWERS_BYTES_MAX, Budget};
use bytes::Bytes;
use libp2p::PeerId;
use libp2p::gossipsub::{MessageAcceptance, MessageId};
use libp2p::request_response::ResponseChannel;
use std::sync::Arc;
use tokio::sync::mpsc;

/// Something that came from the network.
///
/// What a peer may have waiting in this node is bounded in bytes ([`crate::PEER_BYTES_MAX`]), wherever it waits: the
/// bytes of a frame, batch or request count until their last clone is dropped. Whoever makes something else of them
/// that waits, a decoded message in a queue for instance, keeps a clone of the bytes beside it until that is done,
/// and drops it then: a peer with too much waiting is not read, its gossip is ignored, its requests go unanswered.
#[derive(Debug)]
pub enum Event {
    /// A peer has accepted a direct stream: frames to it are no longer dropped. Its own frames may come
    /// earlier. A peer that restarts unnoticed shows as [`Event::Disconnected`] and this one.
    Connected(NetworkKey),
    /// A peer is gone, and with it the frames that waited for it. Pairs of this and [`Event::Connected`] that
    /// are not read in time are left out.
    Disconnected(NetworkKey),
    /// A frame on a direct stream, in the order in which it was sent.
    Direct {
        /// Who sent it.
        from: NetworkKey,
        /// What it sent.
        frame: Bytes,
    },
    /// A gossip batch, seen for the first time.
    Gossip {
        /// Who passed it on; not necessarily who published it.
        from: NetworkKey,
        /// The batch.
        batch: Bytes,
        /// Decides whether it is passed on.
        verdict: GossipVerdict,
    },
    /// A request to be answered.
    Request {
        /// Who asks.
        from: NetworkKey,
        /// What it asks.
        request: Bytes,
        /// Where the answer goes; dropped, the asker is told that there is none.
        responder: Responder,
    },
}

impl Event {
    /// Whose coming or going this is.
    pub(crate) const fn presence(&self) -> Option<NetworkKey> {
        match self {
            Self::Connected(key) | Self::Disconnected(key) => Some(*key),
            Self::Direct { .. } | Self::Gossip { .. } | Self::Request { .. } => None,
        }
    }
}

/// Decides whether a gossip batch is passed on. Dropped without a word, it is ignored: gossipsub would
/// otherwise keep the batch until it is too old.
#[derive(Debug)]
pub struct GossipVerdict {
    message: MessageId,
    source: PeerId,
    acceptance: Acceptance,
    commands: mpsc::Sender<Command>,
}

#[derive(Clone, Copy, Debug)]
enum Acceptance {
    Accept,
    Ignore,
    Reject,
}

impl GossipVerdict {
    pub(crate) const fn new(message: MessageId, source: PeerId, commands: mpsc::Sender<Command>) -> Self {
        Self { message, source, acceptance: Acceptance::Ignore, commands }
    }

    /// Good: passed on.
    pub fn accept(mut self) {
        self.acceptance = Acceptance::Accept;
    }

    /// Neither passed on nor held against anybody.
    pub fn ignore(mut self) {
        self.acceptance = Acceptance::Ignore;
    }

    /// No honest peer would have passed it on. A peer that sends several such batches is not heard in gossip
    /// for a minute.
    pub fn reject(mut self) {
        self.acceptance = Acceptance::Reject;
    }
}

impl Drop for GossipVerdict {
    fn drop(&mut self) {
        let acceptance = match self.acceptance {
            Acceptance::Accept => MessageAcceptance::Accept,
            Acceptance::Ignore => MessageAcceptance::Ignore,
            Acceptance::Reject => MessageAcceptance::Reject,
        };
        let verdict = Command::Verdict { message: self.message.clone(), source: self.source, acceptance };
        // With a full queue the batch is just not passed on.
        drop(self.commands.try_send(verdict));
    }
}

/// Takes the answer to a request.
#[derive(Debug)]
pub struct Responder {
    pub(crate) answers: Arc<Budget>,
    pub(crate) channel: ResponseChannel<Bytes>,
    pub(crate) commands: mpsc::Sender<Command>,
}

impl Responder {
    /// Sends the answer, at most [`crate::RESPONSE_BYTES_MAX`] bytes; a longer one is not sent, nor one to a peer
    /// for which several of that length wait already because it does not take them.
    pub fn respond(self, response: Bytes) {
        if response.len() <= crate::RESPONSE_BYTES_MAX
            && let Some(share) = self.answers.take(response.len(), ANSWERS_BYTES_MAX)
        {
            let response = share.keep(response);
            drop(self.commands.try_send(Command::Respond { channel: self.channel, response }));
        }
    }
}
