//! The in-memory network between the cluster test's simulated machines, whose links can be cut, delayed or
//! slowed.

#[path = "../../p2p/tests/network/memory.rs"]
pub(super) mod memory;

use memory::{Link, Memory};
use quorate_p2p::{Event, Network, NetworkKey, PeerAddress};
use quorate_types::crypto::SecretKey;
use quorate_types::{ChainId, ValidatorSet};
use std::net::{Ipv4Addr, SocketAddr};
use tokio::sync::mpsc;

/// Returns the network address of a validator's machine.
pub(super) fn address(validator: usize) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, validator as u16 + 1).into()
}

/// All simulated network links of a test cluster. Clones share them.
#[derive(Clone, Default)]
pub(super) struct Wires(Memory);

impl Wires {
    /// Starts a validator's real peer-to-peer stack on the simulated links.
    pub(super) async fn plug_in(
        &self,
        validator: usize,
        key: &SecretKey,
        chain: ChainId,
        peers: Vec<PeerAddress>,
    ) -> (Network, mpsc::Receiver<Event>) {
        let network_secret = *key.seed();
        let chain = chain.to_string();
        let listen = address(validator);
        let config = quorate_p2p::Config { network_secret, chain, listen, peers };
        let memory = self.0.clone();
        quorate_p2p::start_on(config, move || memory.transport(listen)).await.unwrap()
    }

    /// Sets the behaviour of the links between one validator and the `others`.
    pub(super) fn set(&self, validator: usize, others: &[usize], link: Link) {
        others.iter().for_each(|other| self.0.set(address(validator), address(*other), link));
    }

    /// Breaks the connections between one validator and the `others`. Only the others notice.
    pub(super) fn lose(&self, validator: usize, others: &[usize]) {
        others.iter().for_each(|other| self.0.break_for(address(*other), address(validator)));
    }
}

/// Returns all validators but the one with this key, each at the address of its machine.
pub(super) fn others(validators: &ValidatorSet, own: &SecretKey) -> Vec<PeerAddress> {
    let others =
        validators.validators().iter().enumerate().filter(|(_, validator)| validator.network != own.public());
    let peers =
        others.map(|(index, validator)| (NetworkKey(validator.network.0), address(index).to_string()));
    peers.map(|(key, address)| PeerAddress { key, address: Some(address) }).collect()
}
