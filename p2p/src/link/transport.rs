//! Yamux with a [`Meter`]: the socket below it counts bytes, and the streams above it wait for room in the
//! connection's send window.

use super::Meter;
use futures::future::{MapOk, TryFutureExt};
use futures::{AsyncRead, AsyncWrite};
use libp2p::core::muxing::{StreamMuxer, StreamMuxerEvent};
use libp2p::core::upgrade::{InboundConnectionUpgrade, OutboundConnectionUpgrade, UpgradeInfo};
use libp2p::yamux;
use std::cell::RefCell;
use std::io;
use std::pin::Pin;
use std::sync::Arc;
use std::task::{Context, Poll, ready};

/// The number of bytes at the start of a stream that do not wait for the connection's send window. They cover
/// its negotiation and a short request or response.
const FREE_BYTES: usize = 4 * 1024;
/// The size of a ping in bytes. Writes of this size are not paced, so that a saturated connection
/// does not fail its pings.
const PING_BYTES: usize = 32;

tokio::task_local! {
    /// Set while a future runs in [`urgently`]. It receives the connection meter (byte counters and send
    /// window) of the stream that the future has used last.
    static URGENT: RefCell<Option<Arc<Meter>>>;
}

/// Runs a future whose writes do not wait for room in the connection's send window.
///
/// libp2p hides a stream's type and connection from its user, so a task-local variable is the only
/// way for the future and the [`Substream`] below it to exchange data.
pub(crate) fn urgently<F: Future>(future: F) -> impl Future<Output = F::Output> {
    URGENT.scope(RefCell::new(None), future)
}

/// Within [`urgently`], returns the meter (byte counters and send window) of the connection on which the
/// future has last read or written.
pub(super) fn last_meter() -> Option<Arc<Meter>> {
    URGENT.try_with(|meter| meter.borrow().clone()).ok().flatten()
}

/// The libp2p upgrade that multiplexes a connection with Yamux and paces its streams.
#[derive(Clone)]
pub(crate) struct PacedYamux(pub(crate) yamux::Config);

impl UpgradeInfo for PacedYamux {
    type Info = <yamux::Config as UpgradeInfo>::Info;
    type InfoIter = <yamux::Config as UpgradeInfo>::InfoIter;

    fn protocol_info(&self) -> Self::InfoIter {
        self.0.protocol_info()
    }
}

type Inner<C> = yamux::Muxer<Socket<C>>;
type Upgrading<C> =
    MapOk<futures::future::Ready<io::Result<Inner<C>>>, Box<dyn FnOnce(Inner<C>) -> Muxer<Inner<C>> + Send>>;

fn upgrade<C>(
    socket: C,
    multiplex: impl FnOnce(Socket<C>) -> futures::future::Ready<io::Result<Inner<C>>>,
) -> Upgrading<C> {
    let meter = Arc::new(Meter::new());
    multiplex(Socket { inner: socket, meter: Arc::clone(&meter) })
        .map_ok(Box::new(|inner| Muxer { inner, meter }))
}

impl<C: AsyncRead + AsyncWrite + Send + Unpin + 'static> InboundConnectionUpgrade<C> for PacedYamux {
    type Output = Muxer<Inner<C>>;
    type Error = io::Error;
    type Future = Upgrading<C>;

    fn upgrade_inbound(self, socket: C, info: Self::Info) -> Self::Future {
        upgrade(socket, |socket| self.0.upgrade_inbound(socket, info))
    }
}

impl<C: AsyncRead + AsyncWrite + Send + Unpin + 'static> OutboundConnectionUpgrade<C> for PacedYamux {
    type Output = Muxer<Inner<C>>;
    type Error = io::Error;
    type Future = Upgrading<C>;

    fn upgrade_outbound(self, socket: C, info: Self::Info) -> Self::Future {
        upgrade(socket, |socket| self.0.upgrade_outbound(socket, info))
    }
}

/// A socket wrapper that counts the bytes which a connection reads and writes.
pub(crate) struct Socket<C> {
    inner: C,
    meter: Arc<Meter>,
}

impl<C: AsyncRead + Unpin> AsyncRead for Socket<C> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, into: &mut [u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.inner).poll_read(cx, into).map_ok(|count| {
            self.meter.read(count);
            count
        })
    }
}

impl<C: AsyncWrite + Unpin> AsyncWrite for Socket<C> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.inner).poll_write(cx, bytes).map_ok(|count| {
            self.meter.wrote(count);
            count
        })
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_flush(cx)
    }

    fn poll_close(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_close(cx)
    }
}

/// A multiplexer whose streams wait for room in the connection's send window.
pub(crate) struct Muxer<M> {
    inner: M,
    meter: Arc<Meter>,
}

impl<M> Muxer<M> {
    fn paced<S>(&self, inner: S) -> Substream<S> {
        Substream { inner, meter: Arc::clone(&self.meter), free_bytes: FREE_BYTES }
    }
}

impl<M> Drop for Muxer<M> {
    fn drop(&mut self) {
        self.meter.release();
    }
}

impl<M: StreamMuxer<Substream: Unpin> + Unpin> StreamMuxer for Muxer<M> {
    type Substream = Substream<M::Substream>;
    type Error = M::Error;

    fn poll_inbound(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Result<Self::Substream, M::Error>> {
        Pin::new(&mut self.inner).poll_inbound(cx).map_ok(|stream| self.paced(stream))
    }

    fn poll_outbound(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<Result<Self::Substream, M::Error>> {
        Pin::new(&mut self.inner).poll_outbound(cx).map_ok(|stream| self.paced(stream))
    }

    fn poll_close(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<(), M::Error>> {
        Pin::new(&mut self.inner).poll_close(cx)
    }

    fn poll(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<Result<StreamMuxerEvent, M::Error>> {
        Pin::new(&mut self.inner).poll(cx)
    }
}

/// A stream whose writes wait for the connection's send window, unless they are urgent or short.
pub(crate) struct Substream<S> {
    inner: S,
    meter: Arc<Meter>,
    free_bytes: usize,
}

impl<S> Substream<S> {
    /// Records this stream's connection for the current future, if that runs in `urgently` and so bypasses
    /// the send window. Returns whether it does.
    fn register_if_urgent(&self) -> bool {
        URGENT.try_with(|meter| meter.replace(Some(Arc::clone(&self.meter)))).is_ok()
    }
}

impl<S: AsyncRead + Unpin> AsyncRead for Substream<S> {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, into: &mut [u8]) -> Poll<io::Result<usize>> {
        self.register_if_urgent();
        Pin::new(&mut self.inner).poll_read(cx, into)
    }
}

impl<S: AsyncWrite + Unpin> AsyncWrite for Substream<S> {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        if self.register_if_urgent() || bytes.len() <= self.free_bytes.max(PING_BYTES) {
            let count = ready!(Pin::new(&mut self.inner).poll_write(cx, bytes))?;
            self.free_bytes = self.free_bytes.saturating_sub(count);
            return Poll::Ready(Ok(count));
        }
        let room = ready!(self.meter.poll_room(cx, bytes.len()));
        let count = ready!(Pin::new(&mut self.inner).poll_write(cx, &bytes[..room]))?;
        self.meter.granted(count);
        Poll::Ready(Ok(count))
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_flush(cx)
    }

    fn poll_close(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.inner).poll_close(cx)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::{AsyncWriteExt, FutureExt};

    #[test]
    fn bulk_data_waits_for_the_window_and_urgent_data_does_not() {
        let muxer = Muxer { inner: (), meter: Arc::new(Meter::new()) };
        let meter = &muxer.meter;
        let bulk = vec![0; 1 << 20];
        let write = |stream: &mut Substream<Vec<u8>>, bytes: usize| {
            stream.write(&bulk[..bytes]).now_or_never().map(Result::unwrap)
        };
        assert!(meter.acknowledge(meter.report()));
        let mut stream = muxer.paced(Vec::new());
        let window = meter.link().unwrap().window_bytes as usize;
        assert_eq!([write(&mut stream, bulk.len()), write(&mut stream, bulk.len())], [Some(window), None]);
        assert!(meter.link().unwrap().is_saturated);
        let short = [FREE_BYTES, PING_BYTES + 1, PING_BYTES];
        assert_eq!(short.map(|bytes| write(&mut stream, bytes)), [Some(FREE_BYTES), None, Some(PING_BYTES)]);
        assert_eq!(urgently(async { write(&mut stream, 9_000) }).now_or_never(), Some(Some(9_000)));
        meter.wrote(window);
        meter.read(window);
        assert!(meter.acknowledge(meter.report()) && write(&mut stream, 9_000).is_some());
        meter.release();
        assert_eq!(
            (write(&mut stream, bulk.len()), meter.link()),
            (Some(bulk.len()), None),
            "a peer without acknowledgements is not paced"
        );
    }
}
