//! A Byzantine validator. It uses its real keys and the real wire format, but has no node behind it.

mod attacks;
mod responses;

use super::endpoints::Doors;
use super::links::Wires;
use super::links::others;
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

/// Frames that it remembers, to send them again.
const HEARD_MAX: usize = 64;

/// How it answers requests.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Manner {
    /// As an honest node does.
    Truth,
    /// Not at all, and it says so.
    Refusal,
    /// Not at all.
    Silence,
    /// With the truth, shortly before it is given up.
    Late,
    /// With one block at a time, and each takes a while.
    Drip,
    /// With other things than it was asked for.
    Nonsense,
    /// It is the furthest of all.
    Boast,
    /// It reads nothing of what it is sent.
    Deaf,
}

impl Manner {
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

/// What it does unasked.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Misdeed {
    /// Frames of one byte and of none.
    TinyFrames,
    /// The longest frames that there are, of nothing.
    LongFrames,
    /// Relays transactions whose signatures do not hold.
    ForgedRelay,
    /// The same by gossip.
    ForgedGossip,
    /// Says that it is far ahead.
    FalseHeights,
    /// Votes for what is proposed, and for something else.
    TwoVotes,
    /// Votes in the names of all others.
    Impostor,
    /// As a primary it proposes two blocks.
    TwoBlocks,
    /// Sends what it has heard, again and again.
    Echo,
    /// Sound messages that are of no use: wishes for views, suspicions, questions.
    Chatter,
    /// Asks for everything, all the time.
    Questions,
}

impl Misdeed {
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
        Self::Questions,
    ];
}

/// A traitor at work. It ends when this is dropped.
pub(super) struct Traitor(Option<Runtime>);

impl Drop for Traitor {
    fn drop(&mut self) {
        self.0.take().into_iter().for_each(Runtime::shutdown_background);
    }
}

/// All that it has to work with.
#[derive(Clone)]
struct Means {
    network: Network,
    chain: ChainId,
    seat: ValidatorIndex,
    key: SecretKey,
    set: ValidatorSet,
    /// The other validators.
    others: Vec<NetworkKey>,
    /// It reads the chain from an honest node, as anybody can.
    doors: Doors,
    heard: Arc<Mutex<VecDeque<Bytes>>>,
    seed: u64,
}

impl Traitor {
    /// Takes the place of the node whose folder this is.
    pub(super) async fn start(
        (seat, home): (usize, &Path),
        (wires, doors): (&Wires, &Doors),
        (manner, misdeeds, seed): (Manner, &[Misdeed], u64),
    ) -> Self {
        let threads =
            Builder::new_multi_thread().worker_threads(1).thread_name("traitor").enable_all().build();
        let runtime = threads.unwrap();
        let config = NodeConfig::load(home, None, &Default::default()).unwrap();
        let (wires, doors, misdeeds) = (wires.clone(), doors.clone(), misdeeds.to_vec());
        runtime.spawn(async move {
            let chain = config.genesis.chain_id();
            let current = doors.furthest().map(|view| (*view.reader.tip().validators).clone());
            let set = current.unwrap_or_else(|| config.genesis.validator_set().clone());
            let keys = quorate_genesis::OwnKeys::load(&config.home).unwrap();
            let own = keys.network().iter().find(|key| key.public() == set.validators()[seat].network);
            let own = own.unwrap().secret();
            let peers = others(&set, own);
            let others = peers.iter().map(|peer| peer.key).collect();
            let (network, events) = wires.plug_in(seat, own, chain, peers).await;
            let (index, keys) = keys.seated(&set).unwrap();
            let key = keys.consensus().secret().clone();
            let means =
                Means { network, chain, seat: index, key, set, others, doors, heard: Arc::default(), seed };
            // Or nobody would ask it.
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

    async fn hear(self, mut events: mpsc::Receiver<Event>, manner: Manner) {
        if manner == Manner::Deaf {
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

    /// The last frames that it heard, decoded.
    fn last_heard(&self) -> Vec<Frame> {
        let heard: Vec<_> = self.heard.lock().unwrap().iter().cloned().collect();
        heard.iter().filter_map(|frame| decode(frame).ok()).collect()
    }

    fn send_all(&self, frame: &Bytes) {
        self.others.iter().for_each(|peer| self.network.send(*peer, frame.clone()));
    }
}
