//! The in-memory network between the machines, whose links can be cut, delayed or slowed.

#[path = "../../../../p2p/tests/network/memory.rs"]
pub(super) mod memory;

use memory::{Link, Memory};
use quorate_genesis::Genesis;
use quorate_p2p::NetworkKey;
use quorate_p2p::{Event, Network, PeerAddress};
use quorate_types::ChainId;
use quorate_types::crypto::SecretKey;
use quorate_types::validator::Card;
use std::net::{Ipv4Addr, SocketAddr};
use tokio::sync::mpsc;

/// The address of a seat's machine.
pub(super) fn address(seat: usize) -> SocketAddr {
    (Ipv4Addr::LOCALHOST, seat as u16 + 1).into()
}

/// All wires of a world. A clone shares them.
#[derive(Clone, Default)]
pub(super) struct Wires(Memory);

impl Wires {
    /// Starts the real network of a seat.
    pub(super) async fn plug_in(
        &self,
        seat: usize,
        key: &SecretKey,
        chain: ChainId,
        peers: Vec<PeerAddress>,
    ) -> (Network, mpsc::Receiver<Event>) {
        let (network_secret, chain, listen) = (*key.seed(), chain.to_string(), address(seat));
        let config = quorate_p2p::Config { network_secret, chain, listen, peers };
        quorate_p2p::start_on(config, self.0.transport(listen)).await.unwrap()
    }

    /// From now on the wires between a seat and these are like this.
    pub(super) fn set(&self, seat: usize, others: &[usize], link: Link) {
        others.iter().for_each(|other| self.0.set(address(seat), address(*other), link));
    }

    /// Ends the wires between a seat and these. Only the others are told.
    pub(super) fn lose(&self, seat: usize, others: &[usize]) {
        others.iter().for_each(|other| self.0.break_for(address(*other), address(seat)));
    }
}

/// All members but the one with this key, where genesis says that they are.
pub(super) fn others(genesis: &Genesis, own: &SecretKey) -> Vec<PeerAddress> {
    let others = genesis.members().iter().filter(|card| card.validator.network != own.public());
    let address = |card: &Card| PeerAddress {
        key: NetworkKey(card.validator.network.0),
        address: Some(card.address.to_string()),
    };
    others.map(address).collect()
}
