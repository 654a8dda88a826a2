//! A Byzantine validator. It uses its real keys and the real wire format, but has no node behind it.

mod attacks;
mod responses;

use super::endpoints::Endpoints;
use super::links::{Wires, others};
use crate::network::wire_format::{Frame, Request};
use bytes::Bytes;
use quorate_config::NodeConfig;
use quorate_p2p::{Event, Network, NetworkKey};
use quorate_types::codec::decode;
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, ValidatorIndex, ValidatorSet};
use rand::SeedableRng;
use rand::rngs::StdRng;
use std::collections::VecDeque;
use std::path::Path;
use std::sync::{Arc, Mutex};
use tokio::runtime::{Builder, Runtime};
use tokio::sync::mpsc;

/// The maximum number of received frames that the Byzantine validator keeps in order to replay them.
const HEARD_MAX: usize = 64;

/// The way in which the Byzantine validator responds to requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ResponseMode {
    /// Responds correctly, as an honest node does.
    Truth,
    /// Explicitly refuses every request.
    Refusal,
    /// Never responds.
    Silence,
    /// Responds correctly, but only just before the requester times out.
    Late,
    /// Returns one block per response, each after a delay.
    Drip,
    /// Responds with data other than what was requested.
    Nonsense,
    /// Claims to have the highest possible block height.
    Boast,
    /// Never reads the messages that it is sent.
    Deaf,
}

impl ResponseMode {
    pub(super) const ALL: [Self; 8] = [
        Self::Truth,
        Self::Refusal,
        Self::Silence,
        Self::Late,
        Self::Drip,
        Self::Nonsense,
        Self::Boast,
        Self::Deaf,
    ];
}

/// An attack that the Byzantine validator starts on its own initiative.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Attack {
    /// Sends frames of zero bytes and of one byte.
    TinyFrames,
    /// Sends frames of the maximum length without meaningful content.
    LongFrames,
    /// Relays transactions with invalid signatures.
    ForgedRelay,
    /// Gossips transactions with invalid signatures.
    ForgedGossip,
    /// Reports heights far ahead of the chain.
    FalseHeights,
    /// Votes both for the proposed block and for a conflicting one.
    TwoVotes,
    /// Forges votes of all other validators.
    Impostor,
    /// Proposes two conflicting blocks when it is the primary.
    TwoBlocks,
    /// Replays received frames repeatedly.
    Echo,
    /// Sends valid but useless consensus messages, such as view change requests, suspicions and queries.
    Chatter,
    /// Floods its peers with requests of every kind.
    RequestFlood,
}

impl Attack {
    pub(super) const ALL: [Self; 11] = [
        Self::TinyFrames,
        Self::LongFrames,
        Self::ForgedRelay,
        Self::ForgedGossip,
        Self::FalseHeights,
        Self::TwoVotes,
        Self::Impostor,
        Self::TwoBlocks,
        Self::Echo,
        Self::Chatter,
        Self::RequestFlood,
    ];
}

/// A running Byzantine validator, which stops when this value is dropped.
pub(super) struct ByzantineValidator(Option<Runtime>);

impl Drop for ByzantineValidator {
    fn drop(&mut self) {
        self.0.take().into_iter().for_each(Runtime::shutdown_background);
    }
}

/// The keys, network handle and chain data that the Byzantine validator's attacks use.
#[derive(Clone)]
struct Means {
    network: Network,
    chain: ChainId,
    seat: ValidatorIndex,
    key: SecretKey,
    set: ValidatorSet,
    /// The other validators.
    others: Vec<NetworkKey>,
    /// The client endpoints of the honest nodes, from which the attacker reads the chain as any client can.
    doors: Endpoints,
    heard: Arc<Mutex<VecDeque<Bytes>>>,
    seed: u64,
}

impl ByzantineValidator {
    /// Starts a Byzantine validator in place of the node that owns the given home directory.
    pub(super) async fn start(
        (validator, home): (usize, &Path),
        (wires, doors): (&Wires, &Endpoints),
        (manner, misdeeds, seed): (ResponseMode, &[Attack], u64),
    ) -> Self {
        let threads =
            Builder::new_multi_thread().worker_threads(1).thread_name("byzantine").enable_all().build();
        let runtime = threads.unwrap();
        let config = NodeConfig::load(home, None, &Default::default()).unwrap();
        let wires = wires.clone();
        let doors = doors.clone();
        let misdeeds = misdeeds.to_vec();
        runtime.spawn(async move {
            let chain = config.genesis.chain_id();
            let current = doors.furthest().map(|view| (*view.reader.tip().validators).clone());
            let set = current.unwrap_or_else(|| config.genesis.validator_set().clone());
            let keys = quorate_genesis::OwnKeys::load(&config.home).unwrap();
            let own = keys.network().iter().find(|key| key.public() == set.validators()[validator].network);
            let own = own.unwrap().secret();
            let peers = others(&set, own);
            let others = peers.iter().map(|peer| peer.key).collect();
            let (network, events) = wires.plug_in(validator, own, chain, peers).await;
            let (index, keys) = keys.seated(&set).unwrap();
            let key = keys.consensus().secret().clone();
            let means =
                Means { network, chain, seat: index, key, set, others, doors, heard: Arc::default(), seed };
            // Peers send requests only to a node that appears to be up to date.
            tokio::spawn(means.clone().keep_up());
            for misdeed in misdeeds {
                tokio::spawn(means.clone().commit(misdeed));
            }
            means.hear(events, manner).await;
        });
        Self(Some(runtime))
    }
}

impl Means {
    fn random(&self) -> StdRng {
        StdRng::seed_from_u64(self.seed)
    }

    async fn hear(self, mut events: mpsc::Receiver<Event>, manner: ResponseMode) {
        if manner == ResponseMode::Deaf {
            std::future::pending::<()>().await;
        }
        while let Some(event) = events.recv().await {
            match event {
                Event::Direct { frame, .. } => {
                    let mut heard = self.heard.lock().unwrap();
                    if heard.len() >= HEARD_MAX {
                        heard.pop_front();
                    }
                    heard.push_back(frame);
                }
                Event::Request { request, responder, .. } => {
                    let this = self.clone();
                    tokio::spawn(async move {
                        if let Ok(asked) = decode::<Request>(&request) {
                            this.answer(manner, asked, responder).await;
                        }
                    });
                }
                Event::Connected(_) | Event::Disconnected(_) | Event::Gossip { .. } => {}
            }
        }
    }

    /// Returns the most recently received frames, decoded.
    fn last_heard(&self) -> Vec<Frame> {
        let heard: Vec<_> = self.heard.lock().unwrap().iter().cloned().collect();
        heard.iter().filter_map(|frame| decode(frame).ok()).collect()
    }

    fn send_all(&self, frame: &Bytes) {
        self.others.iter().for_each(|peer| self.network.send(*peer, frame.clone()));
    }
}
