//! Closes a connection within a time limit, and silently if it was never used.
//!
//! A multiplexer flushes its buffered data before it closes. If the peer has died silently and the
//! data exceeds the socket's buffer, this takes until TCP times out, which is about 15 minutes.
//! During that time, the swarm would count the connection and use it for gossip and requests.
//!
//! A dial that finds another key than it expects is closed unused. Its proposal of the multiplexer is still
//! buffered then, because negotiation is lazy. If that were flushed, the other node would take the new
//! connection for a sign that this node has restarted, and drop their working one.

use libp2p::core::muxing::{StreamMuxer, StreamMuxerEvent};
use std::pin::Pin;
use std::task::{Context, Poll};
use std::time::Duration;
use tokio::time::{Sleep, sleep};

/// Maximum time for the graceful shutdown of a connection.
const CLOSE_TIMEOUT: Duration = Duration::from_secs(1);

/// A multiplexer that is dropped, together with its socket, if closing it takes too long.
#[derive(Debug)]
pub(crate) struct Closing<M> {
    muxer: M,
    /// Whether the swarm has accepted the connection and polled it.
    is_used: bool,
    /// The timer for `CLOSE_TIMEOUT`, which starts at the first attempt to close.
    close_timer: Option<Pin<Box<Sleep>>>,
}

impl<M: Unpin> Closing<M> {
    pub(crate) const fn new(muxer: M) -> Self {
        Self { muxer, is_used: false, close_timer: None }
    }

    fn used(&mut self) -> Pin<&mut M> {
        self.is_used = true;
        Pin::new(&mut self.muxer)
    }
}

impl<M: StreamMuxer + Unpin> StreamMuxer for Closing<M> {
    type Substream = M::Substream;
    type Error = M::Error;

    fn poll_inbound(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<M::Substream, M::Error>> {
        self.used().poll_inbound(cx)
    }

    fn poll_outbound(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<M::Substream, M::Error>> {
        self.used().poll_outbound(cx)
    }

    fn poll_close(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<(), M::Error>> {
        if !self.is_used {
            return Poll::Ready(Ok(()));
        }
        if let closed @ Poll::Ready(_) = Pin::new(&mut self.muxer).poll_close(cx) {
            return closed;
        }
        let close_timer = self.close_timer.get_or_insert_with(|| Box::pin(sleep(CLOSE_TIMEOUT)));
        close_timer.as_mut().poll(cx).map(Ok)
    }

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<StreamMuxerEvent, M::Error>> {
        self.used().poll(cx)
    }
}
