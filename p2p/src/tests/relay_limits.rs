//! Tests of the requests for circuits that a relay and a target refuse.

use super::raw::{Faults, Raw};
use super::{CHAIN, DEADLINE, at, config, node, until};
use crate::behaviour::Names;
use crate::relay::transport::HANDSHAKES_PER_RELAY_MAX;
use libp2p::{Stream, StreamProtocol};
use tokio::time::{Duration, interval, timeout};

/// Repeats a request until it is granted. A node accepts no circuit in its first second.
async fn granted(raw: &Raw, protocol: &StreamProtocol, far_end: u8) -> Stream {
    let asking = async {
        let mut attempts = interval(Duration::from_millis(20));
        loop {
            attempts.tick().await;
            if let Some(stream) = raw.ask_for_circuit(protocol, far_end).await {
                return stream;
            }
        }
    };
    timeout(DEADLINE, asking).await.unwrap()
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_circuit_needs_ends_that_are_admitted_and_accept_it() {
    let source = 2;
    let target = 3;
    let stranger = 4;
    let older = 5;
    let absent = 6;
    let peers = [source, target, older, absent].map(|seed| at(seed, None));
    let relay = node(config(1, CHAIN, peers.into())).await;
    let target = node(config(target, CHAIN, vec![relay.address(), at(source, None)])).await;
    let source = Raw::connect(source, &relay, Faults::default()).await;
    // A raw peer does not know the protocol.
    let older_peer = Raw::connect(older, &relay, Faults::default()).await;
    let protocol = Names::of(CHAIN).unwrap().relay;
    let circuit = granted(&source, &protocol, target.seed).await;
    for refused in [stranger, older, absent, relay.seed] {
        assert!(source.ask_for_circuit(&protocol, refused).await.is_none(), "{refused}");
    }
    assert!(
        older_peer.ask_for_circuit(&protocol, target.seed).await.is_none(),
        "the target does not admit it"
    );
    drop(circuit);
    until("all circuits have ended", || relay.network.stats().circuits == 0).await;
    assert_eq!(relay.network.connected().len(), 3);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn unfinished_handshakes_of_one_relay_leave_room_for_another() {
    let faulty = 2;
    let sound = 3;
    let source = 4;
    let target = node(config(1, CHAIN, [faulty, sound, source].map(|seed| at(seed, None)).into())).await;
    let faulty = Raw::connect(faulty, &target, Faults::default()).await;
    let sound = Raw::connect(sound, &target, Faults::default()).await;
    let protocol = Names::of(CHAIN).unwrap().circuit;
    let mut held = Vec::new();
    // On a slow machine, the first handshakes time out meanwhile.
    while held.len() < HANDSHAKES_PER_RELAY_MAX {
        held.push(granted(&faulty, &protocol, source).await);
    }
    while let Some(stream) = faulty.ask_for_circuit(&protocol, source).await {
        held.push(stream);
        assert!(held.len() < 3 * HANDSHAKES_PER_RELAY_MAX);
    }
    assert!(sound.ask_for_circuit(&protocol, source).await.is_some());
    held.clear();
    granted(&faulty, &protocol, source).await;
    target.network.set_relaying(false);
    assert!(sound.ask_for_circuit(&protocol, source).await.is_none());
}
