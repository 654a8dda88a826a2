//! Sends requests to peers, and handles their requests and responses.

use super::Task;
use crate::error::Error;
use crate::event::{Event, Responder};
use crate::key::NetworkKey;
use crate::peer_memory_limits::WITH_REQUEST_BYTES_MAX;
use crate::peers::Member;
use crate::stats::{add, count};
use bytes::Bytes;
use libp2p::request_response;
use tokio::sync::oneshot;

/// Maximum number of outgoing requests in progress.
pub(crate) const REQUESTS_MAX: usize = 128;

impl Task {
    pub(super) fn request(
        &mut self,
        to: NetworkKey,
        request: Bytes,
        answer: oneshot::Sender<Result<Bytes, Error>>,
    ) {
        let peer = to.peer_id().ok().filter(|_| self.peers.is_connected(to));
        let Some(peer) = peer else {
            let _ = answer.send(Err(Error::NotConnected(to)));
            return;
        };
        self.requests.retain(|_, (_, answer)| !answer.is_closed());
        if self.requests.len() >= REQUESTS_MAX {
            let _ = answer.send(Err(Error::Busy));
            return;
        }
        add(&self.counters.request_bytes_sent, request.len());
        let id = self.swarm.behaviour_mut().requests.send_request(&peer, request);
        self.requests.insert(id, (to, answer));
    }

    pub(super) fn on_request_event(&mut self, event: request_response::Event<Bytes, Bytes>) {
        match event {
            request_response::Event::Message { peer, message, .. } => match message {
                request_response::Message::Request { request, channel, .. } => {
                    add(&self.counters.request_bytes_received, request.len());
                    let Some(Member { key: from, budget, answers }) = self.peers.member(&peer) else {
                        return;
                    };
                    // Dropping the response channel makes the peer's request fail.
                    let Some(share) = budget.take(request.len(), WITH_REQUEST_BYTES_MAX) else {
                        return count(&self.counters.events_dropped);
                    };
                    let responder = Responder { channel, answers, commands: self.commands.clone() };
                    self.offer(Event::Request { from, request: share.keep(request), responder });
                }
                request_response::Message::Response { request_id, response } => {
                    add(&self.counters.request_bytes_received, response.len());
                    if let Some((_, answer)) = self.requests.remove(&request_id) {
                        let _ = answer.send(Ok(response));
                    }
                }
            },
            request_response::Event::OutboundFailure { request_id, error, .. } => {
                if let Some((peer, answer)) = self.requests.remove(&request_id) {
                    let _ = answer.send(Err(Error::NoAnswer { peer, reason: error.to_string() }));
                }
            }
            _ => {}
        }
    }
}
