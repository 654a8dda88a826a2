//! The [`Transport`] on TCP, with libp2p's Noise handshake and the vault key as the peer identity (P16).
//!
//! It is a second instance of the node's peer-to-peer layer, with its own port, key and protocol names. Fetches use
//! that layer's requests, which are paced on slow links. All other messages are frames on its direct streams, so that
//! many offers can be under way and none waits behind a fetch. Rules such as P16 are in
//! `docs/internals/private-data.md`.

use crate::error::{Result, VaultError};
use crate::protocol::{Request, Response};
use crate::transport::{Peer, Transport, Unreachable};
use borsh::{BorshDeserialize, BorshSerialize};
use futures::future::BoxFuture;
use parking_lot::Mutex;
use quorate_p2p::{Config, Event, Network, NetworkKey, PeerAddress};
use quorate_types::codec::{decode, encode};
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, PublicKey};
use std::collections::{BTreeMap, BTreeSet};
use std::net::SocketAddr;
use std::sync::Arc;
use std::time::Instant;
use tokio::sync::{mpsc, oneshot};
use tokio::task::JoinSet;

/// The time for which the vault dials one address before it tries the next, if several addresses are
/// published for a peer vault's key, in seconds.
const SECONDS_PER_ADDRESS: u64 = 6;

/// A message on the ordered stream between two vaults. The sender of a request chooses the number, and the
/// response repeats it.
#[derive(BorshSerialize, BorshDeserialize)]
enum Frame {
    Request(u64, Request),
    Response(u64, Response),
}

#[derive(Default)]
struct State {
    last_number: u64,
    /// The admitted vaults.
    vaults: BTreeSet<NetworkKey>,
    /// The requests that wait for a response. The vault's limits on calls bound them.
    waiting: BTreeMap<(NetworkKey, u64), oneshot::Sender<Response>>,
}

/// The connections of a vault.
pub(crate) struct Connections {
    pub(crate) network: Network,
    /// The configured relays, each with its address.
    relays: BTreeMap<PublicKey, String>,
    state: Mutex<State>,
    started: Instant,
}

/// A guard that removes a request from the waiting ones when its caller stops waiting.
struct Waiting<'a>(&'a Connections, (NetworkKey, u64));

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.state.lock().waiting.remove(&self.1);
    }
}

/// Starts the peer-to-peer layer of a chain's vaults, with an allowlist that is still empty.
pub(crate) async fn join(
    key: &SecretKey,
    chain: ChainId,
    listen: SocketAddr,
) -> Result<(Network, mpsc::Receiver<Event>)> {
    let config =
        Config { network_secret: *key.seed(), chain: format!("{chain}/vault"), listen, peers: Vec::new() };
    quorate_p2p::start(config).await.map_err(|error| VaultError::Start(error.to_string()))
}

impl Connections {
    /// Starts to listen for other vaults. No peer is admitted yet.
    pub(crate) async fn listen(
        key: &SecretKey,
        chain: ChainId,
        listen: SocketAddr,
        relays: BTreeMap<PublicKey, String>,
    ) -> Result<(Self, mpsc::Receiver<Event>)> {
        let (network, events) = join(key, chain, listen).await?;
        Ok((Self { network, relays, state: Mutex::default(), started: Instant::now() }, events))
    }

    /// Returns whether a peer is admitted only to relay. Its requests are not answered.
    fn is_only_relay(&self, peer: NetworkKey) -> bool {
        self.relays.contains_key(&PublicKey(peer.0)) && !self.state.lock().vaults.contains(&peer)
    }

    async fn fetch(&self, to: NetworkKey, request: &Request) -> Result<Response, Unreachable> {
        let response = self.network.request(to, encode(request).into()).await;
        decode(&response.map_err(|_| Unreachable::NotConnected)?).map_err(|_| Unreachable::Invalid)
    }

    async fn exchange_frames(&self, to: NetworkKey, request: Request) -> Result<Response, Unreachable> {
        let (sender, response) = oneshot::channel();
        let number = {
            let mut state = self.state.lock();
            state.last_number += 1;
            let number = state.last_number;
            state.waiting.insert((to, number), sender);
            number
        };
        let _waiting = Waiting(self, (to, number));
        if !self.network.connected().contains(&to) {
            return Err(Unreachable::NotConnected);
        }
        self.network.send(to, encode(&Frame::Request(number, request)).into());
        response.await.map_err(|_| Unreachable::NotConnected)
    }

    /// Passes requests to `answer`, and responses to their callers, until the network is shut down.
    ///
    /// Each task keeps the received bytes, so that they count towards the sender's memory limit in the peer-to-peer layer.
    pub(crate) async fn serve<F: Future<Output = Response> + Send + 'static>(
        self: Arc<Self>,
        mut events: mpsc::Receiver<Event>,
        answer: impl Fn(PublicKey, Request) -> F,
    ) {
        let mut tasks = JoinSet::new();
        while let Some(event) = events.recv().await {
            while tasks.try_join_next().is_some() {}
            match event {
                Event::Direct { from, .. } | Event::Request { from, .. } if self.is_only_relay(from) => {}
                Event::Direct { from, frame } => match decode(&frame) {
                    Ok(Frame::Request(_, Request::Fetch(..) | Request::FetchPart(..))) | Err(_) => {}
                    Ok(Frame::Request(number, request)) => {
                        let response = answer(PublicKey(from.0), request);
                        let network = self.network.clone();
                        tasks.spawn(async move {
                            network.send(from, encode(&Frame::Response(number, response.await)).into());
                            drop(frame);
                        });
                    }
                    Ok(Frame::Response(number, response)) => {
                        let caller = self.state.lock().waiting.remove(&(from, number));
                        let _ = caller.map(|caller| caller.send(response));
                    }
                },
                Event::Request { from, request: bytes, responder } => {
                    let Ok(request) = decode(&bytes) else { continue };
                    let response = answer(PublicKey(from.0), request);
                    tasks.spawn(async move {
                        responder.respond(encode(&response.await).into());
                        drop(bytes);
                    });
                }
                Event::Disconnected(key) => self.state.lock().waiting.retain(|(to, _), _| *to != key),
                Event::Gossip { verdict, .. } => verdict.reject(),
                Event::Connected(_) => {}
            }
        }
    }
}

impl Transport for Connections {
    fn request(&self, to: PublicKey, request: Request) -> BoxFuture<'_, Result<Response, Unreachable>> {
        Box::pin(async move {
            match request {
                Request::Fetch(..) | Request::FetchPart(..) => self.fetch(NetworkKey(to.0), &request).await,
                _ => self.exchange_frames(NetworkKey(to.0), request).await,
            }
        })
    }

    /// Sets the vaults that may connect. A member can list another member's key under a false address, so all
    /// claimed addresses are tried in turn. A relay keeps its configured address.
    fn set_peers(&self, peers: &[Peer]) {
        let turn = (self.started.elapsed().as_secs() / SECONDS_PER_ADDRESS) as usize;
        let chosen = peers.chunk_by(|a, b| a.key == b.key).map(|claims| &claims[turn % claims.len()]);
        let vaults =
            chosen.map(|peer| (&peer.key, &peer.address)).filter(|(key, _)| !self.relays.contains_key(*key));
        let entry = |(key, address): (&PublicKey, &String)| PeerAddress {
            key: NetworkKey(key.0),
            address: Some(address.clone()),
        };
        let wanted: Vec<_> = vaults.chain(&self.relays).map(entry).collect();
        self.state.lock().vaults = peers.iter().map(|peer| NetworkKey(peer.key.0)).collect();
        if wanted != self.network.admitted() {
            self.network.set_peers(wanted);
        }
    }

    fn connected(&self) -> usize {
        self.network.connected().into_iter().filter(|peer| !self.is_only_relay(*peer)).count()
    }
}
