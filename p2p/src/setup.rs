//! Builds the libp2p swarm for a network key, with its transport, limits and listeners.

use crate::behaviour::{Behaviour, Names};
use crate::closing::Closing;
use crate::dial::multiaddr;
use crate::error::Error;
use crate::key::NetworkKey;
use crate::link::transport::PacedYamux;
use crate::relay::forwarding::CIRCUITS_PER_PEER_MAX;
use crate::relay::transport::{CircuitSender, CircuitTransport};
use futures::{AsyncRead, AsyncWrite, StreamExt};
use libp2p::core::upgrade::Version;
use libp2p::identity::Keypair;
use libp2p::multiaddr::Protocol;
use libp2p::swarm::SwarmEvent;
use libp2p::tcp::tokio::TcpStream;
use libp2p::{Multiaddr, Swarm, SwarmBuilder, Transport, noise, tcp, yamux};
use std::net::{Ipv4Addr, Ipv6Addr, SocketAddr};
use std::time::Duration;

/// The time that sent data may stay unacknowledged before TCP closes the connection. After an
/// outage, TCP's retransmission delay is as long as the outage was, so a new connection recovers
/// faster. A slow connection is not affected, because it keeps acknowledging.
#[cfg(target_os = "linux")]
const UNCONFIRMED_TIMEOUT: Duration = Duration::from_secs(4);
/// Maximum duration of a dial. The system's own retries back off, so starting a new dial is faster.
const DIAL_TIMEOUT: Duration = Duration::from_secs(5);
/// The idle timeout of a connection, which is effectively infinite. Pings detect dead connections instead.
const IDLE_TIMEOUT: Duration = Duration::from_secs(365 * 24 * 3600);
/// Maximum number of streams on one connection, which covers a few long-lived ones, the requests
/// in progress and the circuits.
pub(crate) const STREAMS_PER_CONNECTION_MAX: usize = 64 + CIRCUITS_PER_PEER_MAX;
/// Maximum time to wait for a listener to start.
const LISTEN_TIMEOUT: Duration = Duration::from_secs(5);

/// A function that builds a libp2p swarm for a network key, with the handle that passes it incoming relayed
/// connections (circuits).
pub(crate) type MakeSwarm =
    Box<dyn FnMut(Keypair, &Names) -> Result<(Swarm<Behaviour>, CircuitSender), Error> + Send>;

/// Derives the libp2p key pair from a seed, and erases the seed. The key pair erases its own copy
/// when it is dropped.
pub(crate) fn keypair(seed: &mut [u8; 32]) -> Result<(Keypair, NetworkKey), Error> {
    let key = Keypair::ed25519_from_bytes(seed).map_err(Error::setup)?;
    let local = key.public().try_into_ed25519().map_err(Error::setup)?;
    Ok((key, NetworkKey(local.to_bytes())))
}

/// Creates the TCP transport.
pub(crate) fn tcp()
-> impl Transport<Output = TcpStream, Error: Send + Sync + 'static, Dial: Send, ListenerUpgrade: Send>
+ Send
+ Unpin
+ 'static {
    tcp::tokio::Transport::new(tcp::Config::default().nodelay(true)).map(|stream, _| limit(stream))
}

pub(crate) fn swarm<T>(
    key: Keypair,
    names: &Names,
    raw: T,
) -> Result<(Swarm<Behaviour>, CircuitSender), Error>
where
    T: Transport + Send + Unpin + 'static,
    T::Output: AsyncRead + AsyncWrite + Send + Unpin + 'static,
    T::Error: Send + Sync + 'static,
    T::Dial: Send,
    T::ListenerUpgrade: Send,
{
    let behaviour = Behaviour::new(&key, names)?;
    let (circuits, incoming_circuits) =
        CircuitTransport::new(behaviour.streams.new_control(), names.relay.clone());
    let transport = |key: &Keypair| {
        let transport = circuits
            .or_transport(raw)
            .upgrade(Version::V1Lazy)
            .authenticate(noise::Config::new(key)?)
            .multiplex(PacedYamux(multiplexer()));
        Ok(transport.map(|(peer, muxer), _| (peer, Closing::new(muxer))))
    };
    let builder = SwarmBuilder::with_existing_identity(key)
        .with_tokio()
        .with_other_transport(transport)
        .map_err(Error::setup)?
        .with_behaviour(|_| behaviour)
        .map_err(Error::setup)?;
    // A stream's first bytes follow its protocol name at once, which saves each request a round trip.
    let builder = builder.with_swarm_config(|config| {
        config
            .with_idle_connection_timeout(IDLE_TIMEOUT)
            .with_substream_upgrade_protocol_override(Version::V1Lazy)
    });
    Ok((builder.with_connection_timeout(DIAL_TIMEOUT).build(), incoming_circuits))
}

/// Applies `UNCONFIRMED_TIMEOUT` to a socket. Only Linux supports this, so on other systems pings
/// detect a dead connection later.
fn limit(stream: TcpStream) -> TcpStream {
    #[cfg(target_os = "linux")]
    {
        let milliseconds = u32::try_from(UNCONFIRMED_TIMEOUT.as_millis()).unwrap_or(u32::MAX);
        if let Err(error) = rustix::net::sockopt::set_tcp_user_timeout(&stream.0, milliseconds) {
            tracing::debug!(
                %error,
                "cannot set the TCP user timeout on a peer connection. If the connection fails, pings will \
                 detect that more slowly"
            );
        }
    }
    stream
}

pub(crate) fn multiplexer() -> yamux::Config {
    let mut config = yamux::Config::default();
    config.set_max_num_streams(STREAMS_PER_CONNECTION_MAX);
    config
}

/// Listens on an address, and returns it with the port that was found. `[::]` accepts IPv4 too.
pub(crate) async fn listen(swarm: &mut Swarm<Behaviour>, address: SocketAddr) -> Result<SocketAddr, Error> {
    if address.ip() != Ipv6Addr::UNSPECIFIED {
        return listen_on(swarm, address).await;
    }
    // libp2p restricts its IPv6 sockets to IPv6, so IPv4 needs its own. That comes first, because a listener is reported
    // only once the host has an address of its family, and every host has 127.0.0.1.
    let port = listen_on(swarm, (Ipv4Addr::UNSPECIFIED, address.port()).into()).await?.port();
    let address = SocketAddr::new(address.ip(), port);
    match swarm.listen_on(multiaddr(&address)) {
        Ok(_) => Ok(address),
        Err(error) => Err(Error::Listen { address, reason: error.to_string() }),
    }
}

async fn listen_on(swarm: &mut Swarm<Behaviour>, address: SocketAddr) -> Result<SocketAddr, Error> {
    let failed = |reason: String| Error::Listen { address, reason };
    swarm.listen_on(multiaddr(&address)).map_err(|error| failed(error.to_string()))?;
    let listening = async {
        loop {
            match swarm.select_next_some().await {
                SwarmEvent::NewListenAddr { address: found, .. } => {
                    let port = port(&found).ok_or_else(|| {
                        failed(format!("the listener's address {found} contains no TCP port"))
                    })?;
                    return Ok(SocketAddr::new(address.ip(), port));
                }
                SwarmEvent::ListenerError { error, .. } => return Err(failed(error.to_string())),
                SwarmEvent::ListenerClosed { reason: Err(error), .. } => {
                    return Err(failed(error.to_string()));
                }
                _ => {}
            }
        }
    };
    let listened = tokio::time::timeout(LISTEN_TIMEOUT, listening).await;
    listened.map_err(|_| failed("timed out waiting for the listener to start".into()))?
}

fn port(address: &Multiaddr) -> Option<u16> {
    address.iter().find_map(|part| match part {
        Protocol::Tcp(port) => Some(port),
        _ => None,
    })
}
