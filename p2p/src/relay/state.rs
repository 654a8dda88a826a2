//! The state of a libp2p swarm's *circuits*, which are connections between two peers through a third one, the relay.

use super::forwarding::Circuits;
use super::handshake::{Request, requests};
use super::routes::Routes;
use super::transport::CircuitSender;
use crate::behaviour::Names;
use crate::error::Error;
use crate::key::NetworkKey;
use futures::StreamExt;
use futures::stream::BoxStream;
use libp2p::StreamProtocol;
use libp2p_stream::Control;
use std::time::Instant;

/// The part that this node is asked to take in a circuit.
pub(crate) enum CircuitRole {
    Relay,
    Target,
}

/// The state of all circuits of one swarm.
pub(crate) struct Relaying {
    pub(crate) requests: BoxStream<'static, (CircuitRole, Request)>,
    pub(crate) incoming_circuits: CircuitSender,
    /// The choice of relays for the circuits that this node opens.
    pub(crate) routes: Routes,
    /// The circuits between other peers that this node relays.
    pub(crate) forwarded: Circuits,
    pub(crate) started: Instant,
}

impl Relaying {
    pub(crate) fn new(
        local: NetworkKey,
        mut control: Control,
        names: &Names,
        incoming_circuits: CircuitSender,
    ) -> Result<Self, Error> {
        let mut accept =
            |protocol: &StreamProtocol| control.accept(protocol.clone()).map(requests).map_err(Error::setup);
        let as_relay = accept(&names.relay)?.map(|request| (CircuitRole::Relay, request));
        let as_target = accept(&names.circuit)?.map(|request| (CircuitRole::Target, request));
        Ok(Self {
            requests: futures::stream::select(as_relay, as_target).boxed(),
            incoming_circuits,
            routes: Routes::new(local),
            forwarded: Circuits::default(),
            started: Instant::now(),
        })
    }
}
