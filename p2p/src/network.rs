//! The [`Network`] handle, and the functions that start a network.

use crate::backlog::Backlog;
use crate::bans::Bans;
use crate::behaviour::{GOSSIP_BATCH_BYTES_MAX, Names, REQUEST_TIMEOUT};
use crate::codec::REQUEST_BYTES_MAX;
use crate::command::Command;
use crate::dial::Dialer;
use crate::error::Error;
use crate::event::Event;
use crate::gossip_scoring::GossipPenalties;
use crate::key::{NetworkKey, PeerAddress};
use crate::link::Link;
use crate::peers::Peers;
use crate::relay::state::Relaying;
use crate::session::Sessions;
use crate::setup::{MakeSwarm, keypair, listen, swarm, tcp};
use crate::stats::{Counters, Stats, add, count};
use crate::swarm::{COMMANDS_WAITING_MAX, OTHER_CHAIN_PERIOD, PeersOnOtherChains, Task};
use bytes::Bytes;
use futures::{AsyncRead, AsyncWrite};
use libp2p::Transport;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use tokio::net::TcpListener;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot, watch};
use zeroize::Zeroizing;

/// The capacity of the event channel. Each frame in it can have up to [`crate::FRAME_BYTES_MAX`] bytes.
const EVENTS_WAITING_MAX: usize = 64;

/// The configuration with which a network starts.
#[derive(Clone)]
pub struct Config {
    /// The Ed25519 seed of this node's network key. [`start`] erases its copy.
    pub network_secret: [u8; 32],
    /// The chain's identifier in hexadecimal. Every protocol name includes it, so that different
    /// chains never exchange messages.
    pub chain: String,
    /// The address on which to accept peers. Port 0 selects a free port.
    pub listen: SocketAddr,
    /// The allowlist of peers, with their addresses. An entry for this node's own key is ignored.
    pub peers: Vec<PeerAddress>,
}

/// A cloneable handle to a running network. The network stops when it is shut down, when the last
/// handle is dropped, or when the event receiver is dropped.
#[derive(Clone, Debug)]
pub struct Network {
    local: NetworkKey,
    current_key: watch::Receiver<NetworkKey>,
    address: SocketAddr,
    pub(crate) peers: Peers,
    commands: mpsc::Sender<Command>,
    wanted: watch::Sender<Vec<PeerAddress>>,
    connected: watch::Receiver<Vec<NetworkKey>>,
    on_other_chains: watch::Receiver<PeersOnOtherChains>,
    unreached: watch::Receiver<BTreeMap<NetworkKey, String>>,
    counters: Arc<Counters>,
}

/// Starts a network over TCP, and returns its handle and a receiver that yields events until it is shut down.
///
/// # Errors
/// Returns [`Error::Setup`] if a key or the chain's name is invalid, and [`Error::Listen`] if the
/// address cannot be bound.
pub async fn start(config: Config) -> Result<(Network, mpsc::Receiver<Event>), Error> {
    let address = config.listen;
    // libp2p shares its port with other processes of the same user. Without this check, a second
    // node would start, and each would get some of the connections.
    let free = TcpListener::bind(address).await;
    drop(free.map_err(|error| Error::Listen { address, reason: error.to_string() })?);
    start_with(config, Box::new(|key, names| swarm(key, names, tcp()))).await
}

/// Starts a network like [`start`], but over any transport that provides byte streams.
///
/// Noise and Yamux run on top of it, as they do on TCP. The transport receives addresses such as
/// `/ip4/10.0.0.1/tcp/7`, from [`Config::listen`] and [`PeerAddress::address`], and must report its
/// listen address in the same form. `transport` is called again for each [`Network::change_key`].
///
/// # Errors
/// Returns the same errors as [`start`].
pub async fn start_on<T>(
    config: Config,
    mut transport: impl FnMut() -> T + Send + 'static,
) -> Result<(Network, mpsc::Receiver<Event>), Error>
where
    T: Transport + Send + Unpin + 'static,
    T::Output: AsyncRead + AsyncWrite + Send + Unpin + 'static,
    T::Error: Send + Sync + 'static,
    T::Dial: Send,
    T::ListenerUpgrade: Send,
{
    start_with(config, Box::new(move |key, names| swarm(key, names, transport()))).await
}

async fn start_with(
    mut config: Config,
    mut make: MakeSwarm,
) -> Result<(Network, mpsc::Receiver<Event>), Error> {
    let (key, local) = keypair(&mut config.network_secret)?;
    for peer in &config.peers {
        peer.key.peer_id().map_err(Error::Setup)?;
    }
    let names = Names::of(&config.chain)?;
    let (mut swarm, incoming_circuits) = make(key, &names)?;
    let address = listen(&mut swarm, config.listen).await?;
    let control = swarm.behaviour().streams.new_control();
    let relaying = Relaying::new(local, control.clone(), &names, incoming_circuits)?;
    let (command_tx, commands) = mpsc::channel(COMMANDS_WAITING_MAX);
    let (event_tx, events) = mpsc::channel(EVENTS_WAITING_MAX);
    let (wanted_tx, wanted) = watch::channel(config.peers);
    let mut task = Task {
        swarm,
        make,
        names,
        address,
        local,
        current_key: watch::Sender::new(local),
        peers: Peers::default(),
        sessions: Sessions::default(),
        control,
        counters: Arc::default(),
        commands: command_tx.clone(),
        wanted,
        events: event_tx,
        connected: watch::Sender::default(),
        on_other_chains: watch::Sender::default(),
        unreached: watch::Sender::default(),
        dialer: Dialer::new(local),
        dials: HashMap::new(),
        relaying,
        penalties: GossipPenalties::default(),
        bans: Bans::default(),
        over_budget: HashSet::new(),
        backlog: Backlog::default(),
        requests: HashMap::new(),
    };
    let network = Network {
        local,
        current_key: task.current_key.subscribe(),
        address,
        peers: task.peers.clone(),
        commands: command_tx,
        wanted: wanted_tx,
        connected: task.connected.subscribe(),
        on_other_chains: task.on_other_chains.subscribe(),
        unreached: task.unreached.subscribe(),
        counters: Arc::clone(&task.counters),
    };
    task.set_peers();
    task.accept()?;
    tokio::spawn(task.run(commands));
    Ok((network, events))
}

fn check_size(message: &[u8], max: usize) -> Result<(), Error> {
    if message.len() > max { Err(Error::TooLarge { bytes: message.len(), max }) } else { Ok(()) }
}

impl Network {
    /// Returns the network key with which this node started.
    #[must_use]
    pub const fn local_key(&self) -> NetworkKey {
        self.local
    }

    /// Returns this node's current network key, which [`Self::change_key`] replaces.
    #[must_use]
    pub fn present_key(&self) -> NetworkKey {
        *self.current_key.borrow()
    }

    /// Switches to another network key, and keeps listening on the same address. All connections
    /// close, and the peers that admit the new key reconnect.
    ///
    /// # Errors
    /// Returns [`Error::Setup`] if the key is invalid, in which case nothing changes. Returns
    /// [`Error::Listen`] if another process took the port meanwhile, in which case no peer can
    /// dial this node, but it still dials them with the new key. Returns [`Error::Stopped`] if the network has shut down.
    pub async fn change_key(&self, secret: [u8; 32]) -> Result<(), Error> {
        self.ask(|answer| Command::ChangeKey { secret: Zeroizing::new(secret), answer }).await
    }

    /// Sends a command to the swarm task, and waits for its result.
    async fn ask<T>(
        &self,
        command: impl FnOnce(oneshot::Sender<Result<T, Error>>) -> Command,
    ) -> Result<T, Error> {
        let (answer, answered) = oneshot::channel();
        self.commands.send(command(answer)).await.map_err(|_| Error::Stopped)?;
        answered.await.map_err(|_| Error::Stopped)?
    }

    /// Returns the address on which this node listens, with the actual port if port 0 was configured.
    #[must_use]
    pub const fn local_address(&self) -> SocketAddr {
        self.address
    }

    /// Queues a frame for a peer without blocking. The frame is dropped and counted if it exceeds
    /// [`crate::FRAME_BYTES_MAX`], if the peer is not connected, or if the peer's queue is full.
    pub fn send(&self, to: NetworkKey, frame: Bytes) {
        if !self.peers.push(to, frame) {
            count(&self.counters.frames_dropped);
        }
    }

    /// Returns the bytes of the frames that wait to be sent to a peer, plus 128 bytes of overhead for each.
    #[must_use]
    pub fn queued_bytes(&self, peer: NetworkKey) -> usize {
        self.peers.waiting(peer).unwrap_or(0)
    }

    /// Queues a frame for every connected peer, as [`Network::send`] does.
    pub fn broadcast(&self, frame: Bytes) {
        add(&self.counters.frames_dropped, self.peers.push_all(&frame));
    }

    /// Publishes a batch to all peers by gossip. A later failure is counted in
    /// [`Stats::publish_failed`]. Identical batches are sent at most once a minute.
    ///
    /// # Errors
    /// Returns [`Error::TooLarge`] if the batch exceeds [`GOSSIP_BATCH_BYTES_MAX`], [`Error::Busy`]
    /// if too many commands are pending, and [`Error::Stopped`] if the network has shut down.
    pub fn publish(&self, batch: Bytes) -> Result<(), Error> {
        check_size(&batch, GOSSIP_BATCH_BYTES_MAX)?;
        self.peers.promise(batch.len());
        self.commands.try_send(Command::Publish(batch)).map_err(|error| match error {
            TrySendError::Full(_) => Error::Busy,
            TrySendError::Closed(_) => Error::Stopped,
        })
    }

    /// Sends a request to a peer, and waits up to [`REQUEST_TIMEOUT`] for the response.
    ///
    /// # Errors
    /// - [`Error::TooLarge`] if the request exceeds [`REQUEST_BYTES_MAX`].
    /// - [`Error::NotConnected`] if the peer is not connected.
    /// - [`Error::NoAnswer`] if the peer disconnects, refuses the request or takes too long.
    /// - [`Error::Busy`] if too many requests are in progress.
    /// - [`Error::Stopped`] if the network has shut down.
    pub async fn request(&self, to: NetworkKey, request: Bytes) -> Result<Bytes, Error> {
        check_size(&request, REQUEST_BYTES_MAX)?;
        let asking = self.ask(|answer| Command::Request { to, request, answer });
        let asked = tokio::time::timeout(REQUEST_TIMEOUT, asking).await;
        asked.unwrap_or_else(|_| Err(Error::NoAnswer { peer: to, reason: "the request timed out".into() }))
    }

    /// Returns the keys of the connected peers in ascending order.
    #[must_use]
    pub fn connected(&self) -> Vec<NetworkKey> {
        self.connected.borrow().clone()
    }

    /// Sets whether this node relays for its peers and uses them as relays, which it does by default. Relayed connections
    /// (circuits) that are already open remain.
    pub fn set_relaying(&self, is_on: bool) {
        self.peers.set_relaying(is_on);
    }

    /// Returns the value of [`Self::set_relaying`].
    #[must_use]
    pub fn is_relaying(&self) -> bool {
        self.peers.is_relaying()
    }

    /// Returns the connected peers that have no direct connection, each with the peer that relays its traffic.
    #[must_use]
    pub fn relayed(&self) -> BTreeMap<NetworkKey, NetworkKey> {
        self.peers.relayed()
    }

    /// Returns the measurements of the connection to a peer.
    ///
    /// Returns `None` if the peer is not connected, or runs a release that does not acknowledge data. A new connection is
    /// measured after one round trip.
    #[must_use]
    pub fn link(&self, peer: NetworkKey) -> Option<Link> {
        self.peers.link(peer)
    }

    /// Returns [`Self::link`] for all peers that have one.
    #[must_use]
    pub fn links(&self) -> BTreeMap<NetworkKey, Link> {
        self.peers.links()
    }

    /// Returns a receiver that is notified whenever [`Self::connected`] changes.
    #[must_use]
    pub fn watch_connected(&self) -> watch::Receiver<Vec<NetworkKey>> {
        self.connected.clone()
    }

    /// Returns the allowlist as it was last set. It includes peers that are temporarily banned, and any entry
    /// for this node's own key.
    #[must_use]
    pub fn admitted(&self) -> Vec<PeerAddress> {
        self.wanted.borrow().clone()
    }

    /// Returns the peers that have recently identified themselves as being on another chain, each
    /// with that chain's name.
    #[must_use]
    pub fn on_other_chains(&self) -> BTreeMap<NetworkKey, String> {
        let on_other_chains = self.on_other_chains.borrow();
        let recent = on_other_chains.iter().filter(|(_, (_, at))| at.elapsed() < OTHER_CHAIN_PERIOD);
        recent.map(|(key, (chain, _))| (*key, chain.clone())).collect()
    }

    /// Returns the peers whose last dial failed, each with a text that gives the address and the reason.
    #[must_use]
    pub fn unreached(&self) -> BTreeMap<NetworkKey, String> {
        self.unreached.borrow().clone()
    }

    /// Replaces the allowlist, and immediately disconnects the peers that are no longer on it.
    /// Invalid keys are ignored.
    pub fn set_peers(&self, peers: Vec<PeerAddress>) {
        self.wanted.send_replace(peers);
    }

    /// Disconnects and temporarily bans a peer that has violated the protocol.
    ///
    /// The first ban lasts ten seconds, and each further one twice as long, up to an hour. Offences
    /// are forgotten after some hours. A call for a peer that is already banned has no effect, so
    /// you can report every offence.
    ///
    /// `why` is logged once per ban, and appears in [`Network::refused`]. Ban a peer only for its
    /// own actions, because it may have forwarded other nodes' messages in good faith. A frame of
    /// an unknown kind may come from a newer release.
    pub fn refuse(&self, peer: NetworkKey, why: &'static str) {
        // If the command queue is full, the peer is banned at its next offence.
        drop(self.commands.try_send(Command::Refuse { peer, why }));
    }

    /// Returns the peers that are currently banned, each with the reason.
    #[must_use]
    pub fn refused(&self) -> BTreeMap<NetworkKey, &'static str> {
        self.peers.refused()
    }

    /// Returns the largest number of bytes that any one peer's unprocessed messages occupy. The
    /// limit is [`crate::PEER_BYTES_MAX`].
    #[must_use]
    pub fn most_waiting(&self) -> usize {
        self.peers.most_waiting()
    }

    /// Returns the current values of the traffic counters.
    #[must_use]
    pub fn stats(&self) -> Stats {
        self.counters.read()
    }

    /// Closes all connections, the listener and the event channel. Returns once the port is free.
    pub async fn shutdown(&self) {
        let _ = self.commands.send(Command::Stop).await;
        self.commands.closed().await;
    }
}
