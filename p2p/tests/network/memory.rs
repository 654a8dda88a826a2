//! An in-memory network for the nodes of one process. Its connections can be slow, silent, or
//! broken for one side only. It needs no sockets and no other test module, so other crates' tests
//! can include it with `#[path = "../../p2p/tests/network/memory.rs"]`.

use futures::future::{BoxFuture, FutureExt, Ready, ready};
use quorate_p2p::multiaddr::{Multiaddr, Protocol};
use quorate_p2p::transport::{DialOpts, ListenerId, Transport, TransportError, TransportEvent};
use std::collections::{BTreeMap, VecDeque};
use std::io;
use std::net::SocketAddr;
use std::pin::Pin;
use std::sync::{Arc, Mutex, PoisonError};
use std::task::{Context, Poll, ready};
use std::time::Duration;
use tokio::io::{AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, DuplexStream, ReadBuf, duplex};
use tokio::sync::{mpsc, watch};
use tokio::time::{Instant, sleep, sleep_until};

/// The size of a simulated socket's buffer, in bytes.
const BUFFER_BYTES: usize = 32 * 1024;
/// Maximum size of a simulated packet, in bytes.
const PACKET_BYTES: usize = 4 * 1024;
/// Maximum number of packets in transit in one direction of a connection.
const UNDER_WAY_MAX: usize = 1_024;

/// The conditions of the connections between two nodes, in both directions.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Link {
    /// The one-way delay of the link.
    pub(crate) delay: Duration,
    /// The link's bandwidth in bytes per second, or `None` for no limit.
    pub(crate) bytes_per_second: Option<u32>,
    /// Whether the link is cut, so that no data passes and neither side is notified.
    pub(crate) cut: bool,
}

/// The state that all connections between two nodes share.
#[derive(Clone, Copy, Debug, Default)]
struct State {
    link: Link,
    /// The number of times that the connections were broken. `broken_for` is the node that was notified last.
    breaks: u64,
    broken_for: Option<SocketAddr>,
}

/// A simulated network in memory. Clones refer to the same network.
#[derive(Clone, Default)]
pub(crate) struct Memory(Arc<Mutex<Table>>);

#[derive(Default)]
struct Table {
    listeners: BTreeMap<SocketAddr, mpsc::UnboundedSender<(SocketAddr, Socket)>>,
    links: BTreeMap<(SocketAddr, SocketAddr), watch::Sender<State>>,
}

impl Memory {
    fn table<T>(&self, with: impl FnOnce(&mut Table) -> T) -> T {
        with(&mut self.0.lock().unwrap_or_else(PoisonError::into_inner))
    }

    /// Returns the transport for the node that will listen on `address`, whose port must not be 0.
    pub(crate) fn transport(&self, address: SocketAddr) -> MemoryTransport {
        MemoryTransport { memory: self.clone(), address, listening: None, events: VecDeque::new() }
    }

    /// Sets the conditions of all current and future connections between two nodes.
    pub(crate) fn set(&self, one: SocketAddr, other: SocketAddr, link: Link) {
        self.table(|table| table.link(one, other).send_modify(|state| state.link = link));
    }

    /// Breaks the current connections between two nodes, and notifies only `told`. For the other
    /// node, they become silent.
    pub(crate) fn break_for(&self, told: SocketAddr, other: SocketAddr) {
        self.table(|table| {
            table.link(told, other).send_modify(|state| {
                state.breaks += 1;
                state.broken_for = Some(told);
            });
        });
    }

    async fn dial(self, from: SocketAddr, to: SocketAddr) -> io::Result<Socket> {
        let mut state = self.table(|table| table.link(from, to).subscribe());
        let _ = state.wait_for(|state| !state.link.cut).await;
        let delay = state.borrow_and_update().link.delay;
        sleep(delay).await;
        let (near, near_wire) = duplex(BUFFER_BYTES);
        let (far, far_wire) = duplex(BUFFER_BYTES);
        let taken = self.table(|table| {
            let listener = table.listeners.get(&to);
            listener.is_some_and(|listener| listener.send((from, Socket(far))).is_ok())
        });
        if !taken {
            return Err(io::ErrorKind::ConnectionRefused.into());
        }
        let near_wire = tokio::io::split(near_wire);
        let far_wire = tokio::io::split(far_wire);
        tokio::spawn(carry((from, near_wire.0), (to, far_wire.1), state.clone()));
        tokio::spawn(carry((to, far_wire.0), (from, near_wire.1), state));
        Ok(Socket(near))
    }
}

impl Table {
    fn link(&mut self, one: SocketAddr, other: SocketAddr) -> &watch::Sender<State> {
        let pair = (one.min(other), one.max(other));
        self.links.entry(pair).or_insert_with(|| watch::channel(State::default()).0)
    }
}

/// Forwards the data of one direction of a connection, under the link's conditions.
async fn carry(
    from: (SocketAddr, impl AsyncRead + Unpin),
    to: (SocketAddr, impl AsyncWrite + Unpin),
    mut state: watch::Receiver<State>,
) {
    let (from, mut source) = from;
    let (to, mut sink) = to;
    let breaks = state.borrow().breaks;
    let (packets, mut arriving) = mpsc::channel::<(Instant, Vec<u8>)>(UNDER_WAY_MAX);
    let mut links = state.clone();
    let leaving = async {
        let mut packet = vec![0; PACKET_BYTES];
        while let Ok(bytes @ 1..) = source.read(&mut packet).await {
            let Ok(link) = links.wait_for(|state| !state.link.cut).await.map(|state| state.link) else {
                break;
            };
            if let Some(rate) = link.bytes_per_second {
                sleep(Duration::from_secs(1) * bytes as u32 / rate).await;
            }
            if packets.send((Instant::now() + link.delay, packet[..bytes].to_vec())).await.is_err() {
                break;
            }
        }
        drop(packets);
    };
    let arrival = async {
        while let Some((at, packet)) = arriving.recv().await {
            sleep_until(at).await;
            if sink.write_all(&packet).await.is_err() {
                return;
            }
        }
        let _ = sink.shutdown().await;
    };
    let broken = async { state.wait_for(|state| state.breaks > breaks).await.ok()?.broken_for };
    let told = tokio::select! {
        _ = async { tokio::join!(leaving, arrival) } => return,
        told = broken => told,
    };
    // Close the end that is notified, and keep the other one open.
    if told == Some(from) {
        drop(source);
        std::future::pending::<()>().await;
        drop(sink);
    } else if told == Some(to) {
        drop(sink);
        std::future::pending::<()>().await;
        drop(source);
    }
}

/// One node's libp2p transport on the in-memory network.
pub(crate) struct MemoryTransport {
    memory: Memory,
    address: SocketAddr,
    listening: Option<(ListenerId, mpsc::UnboundedReceiver<(SocketAddr, Socket)>)>,
    events: VecDeque<TransportEvent<Ready<io::Result<Socket>>, io::Error>>,
}

fn multiaddr(address: SocketAddr) -> Multiaddr {
    Multiaddr::from(address.ip()).with(Protocol::Tcp(address.port()))
}

fn socket_address(address: &Multiaddr) -> Option<SocketAddr> {
    let mut parts = address.iter();
    let ip = match parts.next()? {
        Protocol::Ip4(ip) => ip.into(),
        Protocol::Ip6(ip) => ip.into(),
        _ => return None,
    };
    let Protocol::Tcp(port) = parts.next()? else { return None };
    Some(SocketAddr::new(ip, port))
}

impl Transport for MemoryTransport {
    type Output = Socket;
    type Error = io::Error;
    type ListenerUpgrade = Ready<io::Result<Socket>>;
    type Dial = BoxFuture<'static, io::Result<Socket>>;

    fn listen_on(&mut self, id: ListenerId, address: Multiaddr) -> Result<(), TransportError<io::Error>> {
        if socket_address(&address) != Some(self.address) {
            return Err(TransportError::MultiaddrNotSupported(address));
        }
        let (incoming, listening) = mpsc::unbounded_channel();
        self.memory.table(|table| table.listeners.insert(self.address, incoming));
        self.listening = Some((id, listening));
        self.events.push_back(TransportEvent::NewAddress { listener_id: id, listen_addr: address });
        Ok(())
    }

    fn remove_listener(&mut self, id: ListenerId) -> bool {
        self.listening.take_if(|(listening, _)| *listening == id).is_some()
    }

    fn dial(&mut self, to: Multiaddr, _: DialOpts) -> Result<Self::Dial, TransportError<io::Error>> {
        let Some(address) = socket_address(&to) else {
            return Err(TransportError::MultiaddrNotSupported(to));
        };
        Ok(self.memory.clone().dial(self.address, address).boxed())
    }

    fn poll(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<TransportEvent<Self::ListenerUpgrade, io::Error>> {
        if let Some(event) = self.events.pop_front() {
            return Poll::Ready(event);
        }
        let local_addr = multiaddr(self.address);
        let Some((id, listening)) = &mut self.listening else { return Poll::Pending };
        let Some((from, socket)) = ready!(listening.poll_recv(cx)) else { return Poll::Pending };
        Poll::Ready(TransportEvent::Incoming {
            listener_id: *id,
            upgrade: ready(Ok(socket)),
            local_addr,
            send_back_addr: multiaddr(from),
        })
    }
}

/// One end of an in-memory connection.
pub(crate) struct Socket(DuplexStream);

impl futures::AsyncRead for Socket {
    fn poll_read(mut self: Pin<&mut Self>, cx: &mut Context<'_>, into: &mut [u8]) -> Poll<io::Result<usize>> {
        let mut buffer = ReadBuf::new(into);
        ready!(Pin::new(&mut self.0).poll_read(cx, &mut buffer))?;
        Poll::Ready(Ok(buffer.filled().len()))
    }
}

impl futures::AsyncWrite for Socket {
    fn poll_write(mut self: Pin<&mut Self>, cx: &mut Context<'_>, bytes: &[u8]) -> Poll<io::Result<usize>> {
        Pin::new(&mut self.0).poll_write(cx, bytes)
    }

    fn poll_flush(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_flush(cx)
    }

    fn poll_close(mut self: Pin<&mut Self>, cx: &mut Context<'_>) -> Poll<io::Result<()>> {
        Pin::new(&mut self.0).poll_shutdown(cx)
    }
}
