//! The events that the network delivers to the application, and the handles for responding to them.

use crate::command::Command;
use crate::key::NetworkKey;
use crate::peer_memory_limits::{ANSWERS_BYTES_MAX, Budget};
use bytes::Bytes;
use libp2p::PeerId;
use libp2p::gossipsub::{MessageAcceptance, MessageId};
use libp2p::request_response::ResponseChannel;
use std::sync::Arc;
use tokio::sync::mpsc;

/// A message from a peer, or a change in a peer's connection.
///
/// The memory that one peer's messages occupy is limited to [`crate::PEER_BYTES_MAX`]. A frame,
/// batch or request counts until the last clone of its bytes is dropped. If you convert the bytes
/// into something that waits, such as a decoded message in a queue, keep a clone with it until it
/// is processed. While a peer is over its limit, its stream is not read, its gossip is ignored and
/// its requests are not answered.
#[derive(Debug)]
pub enum Event {
    /// A peer has accepted this node's ordered message stream, so frames (messages) can now be sent to it.
    /// The peer's own frames may arrive before this event. An unnoticed restart of a peer is reported as
    /// [`Event::Disconnected`] followed by this event.
    Connected(NetworkKey),
    /// A peer has disconnected, and the frames that were queued for it are dropped. If events are
    /// read too slowly, pairs of this event and [`Event::Connected`] are omitted.
    Disconnected(NetworkKey),
    /// A frame has arrived on a peer's direct stream. Frames arrive in the order in which they were sent.
    Direct {
        /// The peer that sent the frame.
        from: NetworkKey,
        /// The contents of the frame.
        frame: Bytes,
    },
    /// A gossip batch has arrived for the first time.
    Gossip {
        /// The peer that forwarded the batch, which is not necessarily its publisher.
        from: NetworkKey,
        /// The contents of the gossip batch.
        batch: Bytes,
        /// The handle with which the application decides whether the batch is forwarded to other peers.
        verdict: GossipVerdict,
    },
    /// A peer has sent a request, and waits for the response.
    Request {
        /// The peer that sent the request.
        from: NetworkKey,
        /// The contents of the request.
        request: Bytes,
        /// The handle for sending the response. If it is dropped, the peer's request fails.
        responder: Responder,
    },
}

impl Event {
    /// Returns the peer of a `Connected` or `Disconnected` event, or `None` for any other event.
    pub(crate) const fn presence(&self) -> Option<NetworkKey> {
        match self {
            Self::Connected(key) | Self::Disconnected(key) => Some(*key),
            Self::Direct { .. } | Self::Gossip { .. } | Self::Request { .. } => None,
        }
    }
}

/// The application's decision on whether a gossip batch is forwarded. Dropping it discards the batch
/// without penalising its sender. gossipsub would otherwise keep the batch until it expires.
#[derive(Debug)]
pub struct GossipVerdict {
    message: MessageId,
    source: PeerId,
    acceptance: MessageAcceptance,
    commands: mpsc::Sender<Command>,
}

impl GossipVerdict {
    pub(crate) const fn new(message: MessageId, source: PeerId, commands: mpsc::Sender<Command>) -> Self {
        Self { message, source, acceptance: MessageAcceptance::Ignore, commands }
    }

    /// Marks the gossip batch as valid, so that it is advertised to other peers and forwarded to those that
    /// request it.
    pub fn accept(mut self) {
        self.acceptance = MessageAcceptance::Accept;
    }

    /// Discards a gossip batch that no honest peer would have forwarded. If a peer sends several
    /// such batches, its gossip is ignored for a minute.
    pub fn reject(mut self) {
        self.acceptance = MessageAcceptance::Reject;
    }
}

impl Drop for GossipVerdict {
    fn drop(&mut self) {
        let Self { source, acceptance, .. } = *self;
        let verdict = Command::Verdict { message: self.message.clone(), source, acceptance };
        // If the command queue is full, the batch is simply not forwarded.
        drop(self.commands.try_send(verdict));
    }
}

/// A handle for sending the response to a peer's request.
#[derive(Debug)]
pub struct Responder {
    pub(crate) answers: Arc<Budget>,
    pub(crate) channel: ResponseChannel<Bytes>,
    pub(crate) commands: mpsc::Sender<Command>,
}

impl Responder {
    /// Sends the response. It is dropped if it exceeds [`crate::RESPONSE_BYTES_MAX`], or if the
    /// peer has not read several earlier responses of that size.
    pub fn respond(self, response: Bytes) {
        if response.len() <= crate::RESPONSE_BYTES_MAX
            && let Some(share) = self.answers.take(response.len(), ANSWERS_BYTES_MAX)
        {
            let response = share.keep(response);
            drop(self.commands.try_send(Command::Respond { channel: self.channel, response }));
        }
    }
}
