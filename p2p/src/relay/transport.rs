//! The libp2p transport whose sockets are *circuits*, which are connections to a peer through a third one, the
//! relay. Its addresses have the form `/p2p/RELAY/p2p-circuit`.

use super::handshake;
use futures::FutureExt;
use futures::future::BoxFuture;
use libp2p::core::transport::{DialOpts, ListenerId, TransportEvent};
use libp2p::multiaddr::Protocol;
use libp2p::{Multiaddr, PeerId, Stream, StreamProtocol, Transport, TransportError};
use libp2p_stream::Control;
use std::collections::HashMap;
use std::io;
use std::pin::Pin;
use std::task::{Context, Poll};
use tokio::sync::mpsc;

/// Maximum number of incoming circuits from one relay that are in their handshake. It leaves room for other relays and for TCP.
pub(crate) const HANDSHAKES_PER_RELAY_MAX: usize = 16;

/// Returns the address at which peers are dialled through a relay.
pub(crate) fn through(relay: PeerId) -> Multiaddr {
    Multiaddr::from(Protocol::P2p(relay)).with(Protocol::P2pCircuit)
}

/// Returns the relay in a circuit's address, or `None` for any other address.
pub(crate) fn relay_of(address: &Multiaddr) -> Option<PeerId> {
    let mut parts = address.iter();
    match (parts.next()?, parts.next()?) {
        (Protocol::P2p(relay), Protocol::P2pCircuit) => Some(relay),
        _ => None,
    }
}

/// The handle that passes incoming circuits to a [`CircuitTransport`].
pub(crate) struct CircuitSender {
    circuits: mpsc::UnboundedSender<(PeerId, Stream)>,
    /// The number of unfinished handshakes of each relay that has any. This also bounds the channel.
    handshakes: HashMap<PeerId, usize>,
}

impl CircuitSender {
    /// Starts the handshake of an incoming circuit, unless its relay has too many.
    pub(crate) fn admit(&mut self, relay: PeerId, stream: Stream) {
        let handshakes = self.handshakes.entry(relay).or_default();
        if *handshakes < HANDSHAKES_PER_RELAY_MAX && self.circuits.send((relay, stream)).is_ok() {
            *handshakes += 1;
        }
    }

    /// Records that the handshake of an incoming connection at this address has succeeded or failed.
    pub(crate) fn finished(&mut self, local_address: &Multiaddr) {
        if let Some(handshakes) = relay_of(local_address).and_then(|relay| self.handshakes.get_mut(&relay)) {
            *handshakes = handshakes.saturating_sub(1);
            self.handshakes.retain(|_, handshakes| *handshakes > 0);
        }
    }
}

pub(crate) struct CircuitTransport {
    control: Control,
    /// The protocol of the streams from a source to a relay.
    protocol: StreamProtocol,
    listener_id: ListenerId,
    incoming: mpsc::UnboundedReceiver<(PeerId, Stream)>,
}

impl CircuitTransport {
    pub(crate) fn new(control: Control, protocol: StreamProtocol) -> (Self, CircuitSender) {
        let (circuits, incoming) = mpsc::unbounded_channel();
        let transport = Self { control, protocol, listener_id: ListenerId::next(), incoming };
        (transport, CircuitSender { circuits, handshakes: HashMap::new() })
    }
}

impl Transport for CircuitTransport {
    type Output = Stream;
    type Error = io::Error;
    type ListenerUpgrade = BoxFuture<'static, io::Result<Stream>>;
    type Dial = BoxFuture<'static, io::Result<Stream>>;

    fn listen_on(&mut self, _: ListenerId, address: Multiaddr) -> Result<(), TransportError<io::Error>> {
        Err(TransportError::MultiaddrNotSupported(address))
    }

    fn remove_listener(&mut self, _: ListenerId) -> bool {
        false
    }

    fn dial(&mut self, address: Multiaddr, _: DialOpts) -> Result<Self::Dial, TransportError<io::Error>> {
        // The swarm appends the id of the peer that it dials.
        if let (Some(relay), Some(Protocol::P2p(target))) = (relay_of(&address), address.iter().last()) {
            return Ok(handshake::open(self.control.clone(), self.protocol.clone(), relay, target).boxed());
        }
        Err(TransportError::MultiaddrNotSupported(address))
    }

    fn poll(
        mut self: Pin<&mut Self>,
        cx: &mut Context<'_>,
    ) -> Poll<TransportEvent<Self::ListenerUpgrade, io::Error>> {
        let Poll::Ready(Some((relay, stream))) = self.incoming.poll_recv(cx) else { return Poll::Pending };
        Poll::Ready(TransportEvent::Incoming {
            listener_id: self.listener_id,
            upgrade: handshake::accept(stream).boxed(),
            local_addr: through(relay),
            send_back_addr: through(relay),
        })
    }
}
