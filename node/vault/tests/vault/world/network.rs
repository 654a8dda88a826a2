//! A network in memory. It encodes every message, connects only vaults that admit each other, and records who receives
//! contents.

use super::faults::Fault;
use super::node::Node;
use futures::future::BoxFuture;
use quorate_types::codec::{decode, encode};
use quorate_types::{CollectionId, Commitment, Height, PublicKey};
use quorate_vault::protocol::{Fetched, Request, Response};
use quorate_vault::{Peer, Transport, Unreachable, Vault};
use std::collections::BTreeMap;
use std::ops::RangeInclusive;
use std::sync::{Arc, Mutex, MutexGuard};

/// The transmission of a record's contents, of a part of them, or of their size.
#[derive(Clone, Debug)]
pub(crate) struct Transmission {
    pub(crate) from: PublicKey,
    pub(crate) to: PublicKey,
    pub(crate) collection: CollectionId,
    pub(crate) commitment: Commitment,
    /// The range of heights that the sending vault's node had while that vault handled the request.
    pub(crate) heights: RangeInclusive<u64>,
}

/// One run of a vault, from its start to its stop.
pub(crate) struct Endpoint {
    network: Arc<Network>,
    key: PublicKey,
    node: Arc<Node>,
    /// The running vault, or `None` once it has stopped.
    vault: Mutex<Option<Vault>>,
    peers: Mutex<Vec<PublicKey>>,
}

#[derive(Default)]
pub(crate) struct Traffic {
    endpoints: BTreeMap<PublicKey, Arc<Endpoint>>,
    pub(crate) faults: BTreeMap<PublicKey, Fault>,
    pub(crate) transmissions: Vec<Transmission>,
    /// For each record, the version of its collection's terms and the height of the writer's node when it was
    /// first sent to another vault for storage.
    pub(crate) offers: BTreeMap<Commitment, (u32, Height)>,
    /// The number of records in each fetch between vaults.
    pub(crate) fetch_sizes: Vec<usize>,
    /// The number of messages that each kind of fault has affected.
    pub(crate) affected: BTreeMap<&'static str, u64>,
}

#[derive(Default)]
pub(crate) struct Network(Mutex<Traffic>);

impl Network {
    pub(crate) fn traffic(&self) -> MutexGuard<'_, Traffic> {
        self.0.lock().unwrap()
    }

    /// Creates the transport of a vault that is about to start.
    pub(crate) fn endpoint(self: &Arc<Self>, key: PublicKey, node: &Arc<Node>) -> Arc<Endpoint> {
        let network = Arc::clone(self);
        let node = Arc::clone(node);
        Arc::new(Endpoint { network, key, node, vault: Mutex::default(), peers: Mutex::default() })
    }

    pub(crate) fn attach(&self, endpoint: Arc<Endpoint>, vault: Vault) {
        *endpoint.vault.lock().unwrap() = Some(vault);
        self.traffic().endpoints.insert(endpoint.key, endpoint);
    }

    pub(crate) fn detach(&self, key: PublicKey) {
        let endpoint = self.traffic().endpoints.remove(&key);
        endpoint.inspect(|endpoint| *endpoint.vault.lock().unwrap() = None);
    }

    /// Returns whether the vault with the key `of` accepts connections from `key`.
    pub(crate) fn admits(&self, of: PublicKey, key: PublicKey) -> bool {
        self.traffic().endpoints.get(&of).is_some_and(|endpoint| endpoint.admits(key))
    }

    /// Passes a request to a vault even if it does not admit the sender, so that only its access checks apply.
    pub(crate) async fn deliver(&self, from: PublicKey, to: PublicKey, request: Request) -> Option<Response> {
        let receiver = self.traffic().endpoints.get(&to).cloned()?;
        let vault = receiver.vault()?;
        let height = receiver.node.height();
        let response = vault.answer(from, decode(&encode(&request)).unwrap()).await;
        // A vault that has crashed in the meantime sends nothing.
        receiver.vault()?;
        let later = receiver.node.height();
        for (collection, commitment) in served(&request, &response) {
            let heights = height.min(later).0..=height.max(later).0;
            let transmission = Transmission { from: to, to: from, collection, commitment, heights };
            self.traffic().transmissions.push(transmission);
        }
        Some(decode(&encode(&response)).unwrap())
    }

    fn count(&self, fault: Fault) {
        *self.traffic().affected.entry(fault.name()).or_default() += 1;
    }

    async fn exchange(&self, from: PublicKey, to: PublicKey, request: Request) -> Option<Response> {
        let Some(fault) = self.traffic().faults.get(&to).copied() else {
            return self.deliver(from, to, request).await;
        };
        if let Some(delay) = fault.delay() {
            tokio::time::sleep(delay).await;
        }
        let honest = self.deliver(from, to, request).await?;
        let response = fault.distort(&honest);
        if response.as_ref() != Some(&honest) || matches!(fault, Fault::Delay(_)) {
            self.count(fault);
        }
        response
    }
}

/// Returns the records of which a response reveals contents.
fn served(request: &Request, response: &Response) -> Vec<(CollectionId, Commitment)> {
    match (request, response) {
        (Request::Fetch(id, asked), Response::Records(_, answers)) => {
            let sent = asked.iter().zip(answers.iter()).filter(|(_, answer)| **answer != Fetched::Absent);
            sent.map(|(commitment, _)| (*id, *commitment)).collect()
        }
        (Request::FetchPart(id, commitment, _), Response::Part(_)) => vec![(*id, *commitment)],
        (_, Response::Records(..) | Response::Part(_)) => panic!("contents in response to {request:?}"),
        _ => Vec::new(),
    }
}

impl Endpoint {
    fn vault(&self) -> Option<Vault> {
        self.vault.lock().unwrap().clone()
    }

    fn admits(&self, key: PublicKey) -> bool {
        self.vault.lock().unwrap().is_some() && self.peers.lock().unwrap().contains(&key)
    }

    fn is_cut_from(&self, key: PublicKey) -> bool {
        [self.key, key].iter().any(|end| self.network.traffic().faults.get(end) == Some(&Fault::Cut))
    }

    fn record(&self, to: PublicKey, request: &Request, is_sent: bool) {
        let height = self.node.height();
        let mut traffic = self.network.traffic();
        match request {
            Request::Offer(offer) => {
                let collection = offer.claim.collection;
                let commitment = offer.claim.commitment;
                let (_, first) = *traffic.offers.entry(commitment).or_insert((offer.claim.version, height));
                let heights = first.min(height).0..=first.max(height).0;
                let transmission = Transmission { from: self.key, to, collection, commitment, heights };
                traffic.transmissions.extend(is_sent.then_some(transmission));
            }
            Request::Fetch(_, asked) if is_sent => traffic.fetch_sizes.push(asked.len()),
            _ => {}
        }
    }
}

impl Transport for Endpoint {
    fn request(&self, to: PublicKey, request: Request) -> BoxFuture<'_, Result<Response, Unreachable>> {
        Box::pin(async move {
            let from = self.key;
            let network = Arc::clone(&self.network);
            let is_admitted = self.admits(to) && network.admits(to, from);
            let is_cut = self.is_cut_from(to);
            self.record(to, &request, is_admitted && !is_cut);
            if is_admitted && is_cut {
                network.count(Fault::Cut);
            }
            if !is_admitted || is_cut {
                return Err(Unreachable::NotConnected);
            }
            // A request that was sent is answered even if its sender stops waiting.
            let exchange = tokio::spawn(async move { network.exchange(from, to, request).await });
            match exchange.await.unwrap() {
                Some(response) => Ok(response),
                None if self.network.traffic().faults.get(&to) == Some(&Fault::Stall) => {
                    std::future::pending().await
                }
                None => Err(Unreachable::NotConnected),
            }
        })
    }

    fn set_peers(&self, peers: &[Peer]) {
        assert!(peers.is_sorted(), "the transport needs a sorted list");
        *self.peers.lock().unwrap() = peers.iter().map(|peer| peer.key).collect();
    }

    fn connected(&self) -> usize {
        let peers = self.peers.lock().unwrap().clone();
        peers.iter().filter(|key| self.network.admits(**key, self.key) && !self.is_cut_from(**key)).count()
    }
}
