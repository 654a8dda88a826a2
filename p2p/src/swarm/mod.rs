//! The task that owns the libp2p swarm. It never blocks on the application's reading of events.
//!
//! This file has the task's loop, which passes commands and swarm events to the modules below.

mod circuits;
mod connections;
mod gossip;
pub(crate) mod requests;

use crate::backlog::Backlog;
use crate::bans::Bans;
use crate::behaviour::{Behaviour, BehaviourEvent, Names};
use crate::command::Command;
use crate::dial::{Dialer, POLL_INTERVAL, reason};
use crate::direct_messages::Acceptor;
use crate::error::Error;
use crate::event::Event;
use crate::gossip_scoring::GossipPenalties;
use crate::key::{NetworkKey, PeerAddress};
use crate::link::acknowledgements;
use crate::peers::Peers;
use crate::relay::state::Relaying;
use crate::session::Sessions;
use crate::setup::{MakeSwarm, keypair, listen};
use crate::stats::{Counters, add, count};
use bytes::Bytes;
use futures::StreamExt;
use libp2p::request_response::OutboundRequestId;
use libp2p::swarm::{ConnectionId, SwarmEvent};
use libp2p::{PeerId, Swarm, gossipsub, identify, ping};
use libp2p_stream::Control;
use std::collections::{BTreeMap, HashMap, HashSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::{Duration, Instant};
use tokio::sync::{mpsc, oneshot, watch};
use zeroize::Zeroizing;

/// Maximum number of commands that are queued for the swarm task.
pub(crate) const COMMANDS_WAITING_MAX: usize = 512;

/// The time for which a peer is reported as being on another chain. Such a peer is dialled again
/// every few seconds, which renews the report.
pub(crate) const OTHER_CHAIN_PERIOD: Duration = Duration::from_secs(10);

/// The peers that are on another chain, each with that chain's name and the time of its last report.
pub(crate) type PeersOnOtherChains = BTreeMap<NetworkKey, (String, Instant)>;

/// The state of the swarm's task. Its `watch` senders publish values that the `Network` handle reads.
pub(crate) struct Task {
    pub(crate) swarm: Swarm<Behaviour>,
    pub(crate) make: MakeSwarm,
    pub(crate) names: Names,
    pub(crate) address: SocketAddr,
    pub(crate) local: NetworkKey,
    pub(crate) current_key: watch::Sender<NetworkKey>,
    pub(crate) peers: Peers,
    pub(crate) sessions: Sessions,
    pub(crate) control: Control,
    pub(crate) counters: Arc<Counters>,
    pub(crate) commands: mpsc::Sender<Command>,
    /// The allowlist, as the application has last set it.
    pub(crate) wanted: watch::Receiver<Vec<PeerAddress>>,
    pub(crate) events: mpsc::Sender<Event>,
    pub(crate) connected: watch::Sender<Vec<NetworkKey>>,
    pub(crate) on_other_chains: watch::Sender<PeersOnOtherChains>,
    /// The peers whose last dial failed, each with the address and the reason.
    pub(crate) unreached: watch::Sender<BTreeMap<NetworkKey, String>>,
    pub(crate) dialer: Dialer,
    /// The dials in progress, each with its peer and whether it goes through a relay.
    pub(crate) dials: HashMap<ConnectionId, (NetworkKey, bool)>,
    /// The state of relayed connections (circuits).
    pub(crate) relaying: Relaying,
    pub(crate) penalties: GossipPenalties,
    pub(crate) bans: Bans,
    /// The peers whose gossip is ignored because their unprocessed messages take too much memory.
    pub(crate) over_budget: HashSet<PeerId>,
    /// The events that wait for room in the event channel.
    pub(crate) backlog: Backlog,
    pub(crate) requests: HashMap<OutboundRequestId, (NetworkKey, oneshot::Sender<Result<Bytes, Error>>)>,
}

impl Task {
    pub(crate) async fn run(self, mut commands: mpsc::Receiver<Command>) {
        // `shutdown` waits until the channel closes, and its caller may then reuse the port. A local variable is
        // dropped before the parameter `commands`, also after a panic.
        let mut task = self;
        task.serve(&mut commands).await;
        task.peers.clear();
        task.sessions.clear();
        task.connected.send_replace(Vec::new());
    }

    /// Runs the swarm until it is shut down, all handles are dropped, or the event receiver is dropped.
    async fn serve(&mut self, commands: &mut mpsc::Receiver<Command>) {
        let mut interval = tokio::time::interval(POLL_INTERVAL);
        interval.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let events = self.events.clone();
        loop {
            tokio::select! {
                permit = events.reserve(), if !self.backlog.is_empty() => match (permit, self.backlog.pop()) {
                    (Ok(permit), Some(event)) => permit.send(event),
                    _ => return,
                },
                event = self.swarm.select_next_some() => self.on_swarm(event),
                Some((role, request)) = self.relaying.requests.next() => self.on_circuit(role, request),
                command = commands.recv() => match command {
                    Some(Command::Stop) | None => return,
                    Some(Command::ChangeKey { secret, answer }) => {
                        let _ = answer.send(self.change_key(secret).await);
                    }
                    Some(command) => self.on_command(command),
                },
                changed = self.wanted.changed() => match changed {
                    Ok(()) => self.set_peers(),
                    Err(_) => return,
                },
                () = events.closed() => return,
                _ = interval.tick() => {
                    self.dial();
                    self.maintain_circuits();
                    self.lift_penalties();
                    self.readmit();
                    self.suspend_lazy_gossip();
                }
            }
        }
    }

    /// Starts the tasks that accept incoming streams. They run for as long as the current swarm exists.
    pub(crate) fn accept(&mut self) -> Result<(), Error> {
        let incoming = self.control.accept(self.names.direct.clone()).map_err(Error::setup)?;
        let acceptor = Acceptor {
            peers: self.peers.clone(),
            events: self.events.clone(),
            commands: self.commands.clone(),
            counters: Arc::clone(&self.counters),
        };
        tokio::spawn(acceptor.run(incoming));
        let incoming = self.control.accept(self.names.link.clone());
        tokio::spawn(acknowledgements::serve(incoming.map_err(Error::setup)?));
        Ok(())
    }

    /// Replaces the swarm with one for a new network key, which closes all connections.
    async fn change_key(&mut self, mut secret: Zeroizing<[u8; 32]>) -> Result<(), Error> {
        let (key, local) = keypair(&mut secret)?;
        let (swarm, incoming_circuits) = (self.make)(key, &self.names)?;
        for peer in self.sessions.peers() {
            self.end_session(peer);
        }
        for (_, (peer, answer)) in self.requests.drain() {
            let reason = "this node closed the connection to switch to a different network key".into();
            let _ = answer.send(Err(Error::NoAnswer { peer, reason }));
        }
        // The old swarm must release its listener first.
        drop(std::mem::replace(&mut self.swarm, swarm));
        self.control = self.swarm.behaviour().streams.new_control();
        self.accept()?;
        self.relaying = Relaying::new(local, self.control.clone(), &self.names, incoming_circuits)?;
        self.dials.clear();
        (self.local, self.dialer) = (local, Dialer::new(local));
        self.current_key.send_replace(local);
        let listening = listen(&mut self.swarm, self.address).await;
        // Without a listener, the node can still reach its peers by dialling them.
        self.set_peers();
        listening?;
        tracing::info!(key = %local, "switched to a different network key. Reconnecting to all peers");
        Ok(())
    }

    fn on_command(&mut self, command: Command) {
        let behaviour = self.swarm.behaviour_mut();
        match command {
            Command::Publish(batch) => {
                let bytes = batch.len();
                match behaviour.gossip.publish(self.names.topic.clone(), batch) {
                    Ok(_) => {
                        count(&self.counters.gossip_published);
                        add(&self.counters.gossip_bytes_published, bytes);
                    }
                    Err(error) => {
                        count(&self.counters.publish_failed);
                        tracing::debug!(%error, "cannot gossip a batch of transactions to peers");
                    }
                }
            }
            Command::Verdict { message, source, acceptance } => {
                self.on_verdict(&message, source, acceptance);
            }
            Command::Request { to, request, answer } => self.request(to, request, answer),
            Command::Respond { channel, response } => {
                add(&self.counters.request_bytes_sent, response.len());
                // The requester may have disconnected.
                let _ = behaviour.requests.send_response(channel, response);
            }
            Command::Dial { key, found } => {
                self.dialer.lookup_finished(key);
                match found {
                    Ok(addresses) => self.start_dial(key, addresses, false),
                    Err(why) => self.record_failed_dial(key, &why),
                }
            }
            Command::Ready { key, session } => self.on_ready(key, session),
            Command::Refuse { peer, why } => self.refuse(peer, why),
            Command::Stop | Command::ChangeKey { .. } => unreachable!(
                "internal error: the network task's main loop must handle Stop and ChangeKey commands"
            ),
        }
    }

    fn on_swarm(&mut self, event: SwarmEvent<BehaviourEvent>) {
        match event {
            SwarmEvent::ConnectionEstablished {
                peer_id, connection_id, endpoint, established_in, ..
            } => {
                self.on_connection(peer_id, connection_id, &endpoint, established_in);
            }
            SwarmEvent::ConnectionClosed { peer_id, connection_id, cause, num_established, .. } => {
                tracing::debug!(%peer_id, ?cause, "a connection to a peer has closed");
                if num_established > 0 {
                    self.resubscribe();
                }
                if let Some(key) = self.peers.key(&peer_id)
                    && self.sessions.leave(key, connection_id)
                {
                    // A peer that dials this address for another key may close at once. That must not postpone dials to it.
                    if self.peers.is_direct(key) {
                        self.dialer.disconnected(Instant::now(), key);
                    }
                    self.end_session(key);
                }
            }
            SwarmEvent::OutgoingConnectionError { peer_id, connection_id, error } => {
                tracing::debug!(?peer_id, %error, "an outgoing connection to a peer failed");
                if let Some((key, false)) = self.dials.remove(&connection_id) {
                    self.record_failed_dial(key, &reason(&error));
                }
            }
            SwarmEvent::IncomingConnectionError { local_addr, send_back_addr, error, .. } => {
                self.relaying.incoming_circuits.finished(&local_addr);
                tracing::debug!(
                    %send_back_addr,
                    %error,
                    "an incoming peer connection was rejected or failed during the handshake"
                );
            }
            SwarmEvent::ListenerClosed { reason, .. } => tracing::error!(
                ?reason,
                "the peer-to-peer listener has closed, so peers cannot open new connections to it. \
                 Restart the node to listen again"
            ),
            SwarmEvent::Behaviour(event) => self.on_behaviour(event),
            _ => {}
        }
    }

    fn on_behaviour(&mut self, event: BehaviourEvent) {
        match event {
            BehaviourEvent::Gossip(gossipsub::Event::Message { propagation_source, message_id, message }) => {
                self.on_gossip(propagation_source, message_id, message.data);
            }
            BehaviourEvent::Gossip(gossipsub::Event::SlowPeer { peer_id, failed_messages }) => {
                add(&self.counters.gossip_dropped, failed_messages.priority + failed_messages.non_priority);
                tracing::debug!(
                    %peer_id,
                    "dropped transaction gossip for a peer that is reading it too slowly"
                );
            }
            BehaviourEvent::Requests(event) => self.on_request_event(event),
            BehaviourEvent::Identify(identify::Event::Received { peer_id, connection_id, info }) => {
                self.on_chain(peer_id, connection_id, &info.protocol_version);
            }
            BehaviourEvent::Ping(ping::Event { peer, connection, result: Ok(_) }) => {
                let Some(key) = self.peers.key(&peer) else { return };
                for other in self.sessions.superfluous(key, connection) {
                    self.swarm.close_connection(other);
                }
            }
            BehaviourEvent::Ping(ping::Event { peer, connection, result: Err(error) }) => {
                tracing::debug!(
                    %peer,
                    %error,
                    "closing the connection to a peer that does not respond to pings"
                );
                self.swarm.close_connection(connection);
            }
            _ => {}
        }
    }

    fn offer(&mut self, event: Event) {
        if !self.backlog.offer(event) {
            count(&self.counters.events_dropped);
        }
    }
}
