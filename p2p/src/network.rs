//! The handle, and starting.

use crate::backlog::Backlog;
use crate::bans::Refusals;
use crate::behaviour::{GOSSIP_BATCH_BYTES_MAX, Names, REQUEST_TIMEOUT};
use crate::codec::REQUEST_BYTES_MAX;
use crate::command::Command;
use crate::dial::Dialer;
use crate::error::Error;
use crate::event::Event;
use crate::gossip_scoring::Standing;
use crate::key::{NetworkKey, PeerAddress};
use crate::link::Link;
use crate::peers::Peers;
use crate::session::Sessions;
use crate::setup::{MakeSwarm, keypair, listen, swarm, tcp};
use crate::stats::{Counters, Stats, add, count};
use crate::swarm::{COMMANDS_WAITING_MAX, ELSEWHERE_FOR, Elsewhere, Task};
use bytes::Bytes;
use futures::{AsyncRead, AsyncWrite};
use libp2p::Transport;
use libp2p::identity::Keypair;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::sync::atomic::Ordering;
use tokio::net::TcpListener;
use tokio::sync::mpsc::error::TrySendError;
use tokio::sync::{mpsc, oneshot, watch};
use zeroize::Zeroizing;

/// Events that wait to be read. A frame among them may have [`crate::FRAME_BYTES_MAX`] bytes.
const EVENTS_WAITING_MAX: usize = 64;

/// What a network is started with.
#[derive(Clone)]
pub struct Config {
    /// Seed of the own network key; [`start`] overwrites its copy.
    pub network_secret: [u8; 32],
    /// Part of every protocol's name, so that chains never mix; hex.
    pub chain: String,
    /// Where to listen; port 0 takes a free one.
    pub listen: SocketAddr,
    /// Who is admitted, and where they are; an entry for the own key is passed over.
    pub peers: Vec<PeerAddress>,
}

/// The network's handle; clones share one network, which ends when the last is dropped, when it is shut down,
/// or when the events' receiver is dropped.
#[derive(Clone, Debug)]
pub struct Network {
    local: NetworkKey,
    present: watch::Receiver<NetworkKey>,
    address: SocketAddr,
    pub(crate) peers: Peers,
    commands: mpsc::Sender<Command>,
    wanted: Arc<watch::Sender<Vec<PeerAddress>>>,
    connected: watch::Receiver<Vec<NetworkKey>>,
    elsewhere: watch::Receiver<Elsewhere>,
    unreached: watch::Receiver<BTreeMap<NetworkKey, String>>,
    counters: Arc<Counters>,
}

/// Listens, and starts the tasks. Events come until the network is shut down.
///
/// # Errors
/// [`Error::Setup`] when a key or the chain's name is unsound, [`Error::Listen`] when the address cannot be
/// listened on.
pub async fn start(config: Config) -> Result<(Network, mpsc::Receiver<Event>), Error> {
    let address = config.listen;
    // libp2p shares its port with any other process of the same user that does so: without this a second node
    // would start, and each get some of the connections.
    let free = TcpListener::bind(address).await;
    drop(free.map_err(|error| Error::Listen { address, reason: error.to_string() })?);
    start_with(config, Box::new(|key, names| swarm(key, names, tcp()))).await
}

/// [`start`] over another raw transport than TCP: whatever gives connections that can be read and written.
/// Noise and Yamux are put on top of it as they are on TCP. It is told addresses like `/ip4/10.0.0.1/tcp/7`,
/// from [`Config::listen`] and [`PeerAddress::address`], and must report where it listens in the same form. On such a
/// network [`Network::change_key`] fails: there is one transport.
///
/// # Errors
/// Those of [`start`].
pub async fn start_on<T>(config: Config, raw: T) -> Result<(Network, mpsc::Receiver<Event>), Error>
where
    T: Transport + Send + Unpin + 'static,
    T::Output: AsyncRead + AsyncWrite + Send + Unpin + 'static,
    T::Error: Send + Sync + 'static,
    T::Dial: Send,
    T::ListenerUpgrade: Send,
{
    let mut raw = Some(raw);
    let make = move |key: Keypair, names: &Names| {
        let why = "the network key cannot be changed, because the custom transport can be used only once. \
                   Start the network with `start_on_each` instead of `start_on`";
        let raw = raw.take().ok_or_else(|| Error::Setup(why.to_owned()))?;
        swarm(key, names, raw)
    };
    start_with(config, Box::new(make)).await
}

/// Starts a network like [`start_on`], but calls `transport` again for each [`Network::change_key`].
///
/// # Errors
/// As [`start`].
pub async fn start_on_each<T>(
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
    let mut swarm = make(key, &names)?;
    let address = listen(&mut swarm, config.listen).await?;
    let control = swarm.behaviour().streams.new_control();
    let (command_tx, commands) = mpsc::channel(COMMANDS_WAITING_MAX);
    let (event_tx, events) = mpsc::channel(EVENTS_WAITING_MAX);
    let (connected_tx, connected) = watch::channel(Vec::new());
    let (elsewhere_tx, elsewhere) = watch::channel(BTreeMap::new());
    let (unreached_tx, unreached) = watch::channel(BTreeMap::new());
    let (wanted_tx, wanted) = watch::channel(config.peers);
    let (local_tx, present) = watch::channel(local);
    let (peers, counters) = (Peers::default(), Arc::new(Counters::default()));
    let mut task = Task {
        swarm,
        make,
        names,
        address,
        local,
        shown_local: local_tx,
        peers: peers.clone(),
        sessions: Sessions::default(),
        control,
        counters: Arc::clone(&counters),
        commands: command_tx.clone(),
        wanted,
        events: event_tx,
        connected: connected_tx,
        elsewhere: elsewhere_tx,
        unreached: unreached_tx,
        dialer: Dialer::new(local),
        standing: Standing::default(),
        refusals: Refusals::default(),
        full: HashSet::new(),
        behind: Backlog::default(),
        requests: HashMap::new(),
    };
    task.set_peers();
    task.accept()?;
    tokio::spawn(task.run(commands));
    let wanted = Arc::new(wanted_tx);
    let commands = command_tx;
    let network = Network {
        local,
        present,
        address,
        peers,
        commands,
        wanted,
        connected,
        elsewhere,
        unreached,
        counters,
    };
    Ok((network, events))
}

impl Network {
    /// The own key that it was started with.
    #[must_use]
    pub const fn local_key(&self) -> NetworkKey {
        self.local
    }

    /// The own key now: another one after [`Self::change_key`].
    #[must_use]
    pub fn present_key(&self) -> NetworkKey {
        *self.present.borrow()
    }

    /// Goes on with another key, at the same address: all connections end, and peers that admit the new key come back.
    ///
    /// # Errors
    /// [`Error::Setup`] when the key is unsound, and nothing has changed; [`Error::Listen`] when its own port was taken
    /// meanwhile: nobody can connect to it any more; [`Error::Stopped`].
    pub async fn change_key(&self, secret: [u8; 32]) -> Result<(), Error> {
        let (answer, answered) = oneshot::channel();
        let command = Command::ChangeKey { secret: Zeroizing::new(secret), answer };
        self.commands.send(command).await.map_err(|_| Error::Stopped)?;
        answered.await.map_err(|_| Error::Stopped)?
    }

    /// Where it listens, with the port that was found if 0 was asked for.
    #[must_use]
    pub const fn local_address(&self) -> SocketAddr {
        self.address
    }

    /// Queues a frame (at most [`crate::FRAME_BYTES_MAX`] bytes) for a peer. It is dropped, and counted, if it
    /// is too long, the peer is not connected or its queue is full. Never waits.
    pub fn send(&self, to: NetworkKey, frame: Bytes) {
        if !self.peers.push(to, frame) {
            count(&self.counters.frames_dropped);
        }
    }

    /// Returns the bytes of the frames that wait to be sent to a peer.
    #[must_use]
    pub fn queued_bytes(&self, peer: NetworkKey) -> usize {
        self.peers.waiting(peer).unwrap_or(0)
    }

    /// Queues a frame for every connected peer, as [`Network::send`] does.
    pub fn broadcast(&self, frame: Bytes) {
        add(&self.counters.frames_dropped, self.peers.push_all(&frame));
    }

    /// Gossips a batch to all. Whether it was sent shows in [`Stats::publish_failed`]; the same bytes are sent
    /// once a minute at most.
    ///
    /// # Errors
    /// [`Error::TooLarge`] when it is longer than [`GOSSIP_BATCH_BYTES_MAX`], [`Error::Busy`] when too much
    /// waits, [`Error::Stopped`].
    pub fn publish(&self, batch: Bytes) -> Result<(), Error> {
        let (bytes, max) = (batch.len(), GOSSIP_BATCH_BYTES_MAX);
        if bytes > max {
            return Err(Error::TooLarge { bytes, max });
        }
        self.peers.promise(bytes);
        self.commands.try_send(Command::Publish(batch)).map_err(|error| match error {
            TrySendError::Full(_) => Error::Busy,
            TrySendError::Closed(_) => Error::Stopped,
        })
    }

    /// Asks a peer and waits for its answer, at most [`REQUEST_TIMEOUT`].
    ///
    /// # Errors
    /// [`Error::TooLarge`] when the request is longer than [`REQUEST_BYTES_MAX`], [`Error::NotConnected`],
    /// [`Error::NoAnswer`] when the peer goes, refuses or takes too long, [`Error::Busy`] when too many
    /// requests are under way, [`Error::Stopped`].
    pub async fn request(&self, to: NetworkKey, request: Bytes) -> Result<Bytes, Error> {
        let (bytes, max) = (request.len(), REQUEST_BYTES_MAX);
        if bytes > max {
            return Err(Error::TooLarge { bytes, max });
        }
        let (answer, answered) = oneshot::channel();
        let command = Command::Request { to, request, answer };
        let asking = async {
            self.commands.send(command).await.map_err(|_| Error::Stopped)?;
            answered.await.map_err(|_| Error::Stopped)?
        };
        let asked = tokio::time::timeout(REQUEST_TIMEOUT, asking).await;
        asked.unwrap_or_else(|_| Err(Error::NoAnswer { peer: to, reason: "the request timed out".into() }))
    }

    /// Who is connected now, ascending.
    #[must_use]
    pub fn connected(&self) -> Vec<NetworkKey> {
        self.connected.borrow().clone()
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

    /// Returns the peers that are currently admitted, with their addresses.
    #[must_use]
    pub fn admitted(&self) -> Vec<PeerAddress> {
        self.wanted.borrow().clone()
    }

    /// Which peers have just said that they are of another chain, and of which.
    #[must_use]
    pub fn elsewhere(&self) -> BTreeMap<NetworkKey, String> {
        let elsewhere = self.elsewhere.borrow();
        let recent = elsewhere.iter().filter(|(_, (_, at))| at.elapsed() < ELSEWHERE_FOR);
        recent.map(|(key, (chain, _))| (*key, chain.clone())).collect()
    }

    /// Peers that were dialled in vain the last time: where, and what came back.
    #[must_use]
    pub fn unreached(&self) -> BTreeMap<NetworkKey, String> {
        self.unreached.borrow().clone()
    }

    /// Admits exactly these from now on; others are disconnected at once. An unsound key is passed over.
    pub fn set_peers(&self, peers: Vec<PeerAddress>) {
        self.wanted.send_replace(peers);
    }

    /// Refuses a peer that has done what no honest node does: it is disconnected, and let in again after a while, ten
    /// seconds the first time, twice as long each time after that, an hour at most; what it did is forgotten after
    /// hours. Calls for a peer that is refused already change nothing, so each offence may be reported.
    ///
    /// `why` goes to the log, once for each refusal, and to [`Network::refused`]. It must be something that the peer
    /// itself did: what others signed or published, it may have passed on in good faith. A frame of a kind that is
    /// unknown here may come from a newer version.
    pub fn refuse(&self, peer: NetworkKey, why: &'static str) {
        // If too much waits, its next offence counts.
        drop(self.commands.try_send(Command::Refuse { peer, why }));
    }

    /// Who is refused now, and why.
    #[must_use]
    pub fn refused(&self) -> BTreeMap<NetworkKey, &'static str> {
        self.peers.refused()
    }

    /// How often a peer has been refused since the start.
    #[must_use]
    pub fn refusals(&self) -> u64 {
        self.counters.refusals.load(Ordering::Relaxed)
    }

    /// The most bytes that one peer has waiting in this node; [`crate::PEER_BYTES_MAX`] is the bound.
    #[must_use]
    pub fn most_waiting(&self) -> usize {
        self.peers.most_waiting()
    }

    /// The counters now.
    #[must_use]
    pub fn stats(&self) -> Stats {
        self.counters.read()
    }

    /// Closes all connections and the listener; returns when the port is free. The events end.
    pub async fn shutdown(&self) {
        let (done, stopped) = oneshot::channel();
        if self.commands.send(Command::Stop(done)).await.is_ok() {
            let _ = stopped.await;
        }
    }
}
